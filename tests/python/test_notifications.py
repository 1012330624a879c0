"""Subscriptions of SNS: confirmed, filtered and signed, by HTTP, HTTPS and e-mail. Rules of EventBridge have a topic and a command as
targets, and alarms of CloudWatch a topic."""

import json
import os
import pathlib
import re
import urllib.error
import urllib.request

import pytest
from conftest import make_client
from cryptography.exceptions import InvalidSignature
from databases import certify
from domain_owner import Mailboxes
from identities import policy, service
from receivers import Receiver, verify
from waiting import wait_for
from wires import ACCOUNT, REGION, code_of


@pytest.fixture(scope="module")
def server():
    server = Receiver(int(os.environ["LOCKSTEP_WEBHOOK_PORT"]))
    yield server
    server.close()


@pytest.fixture(scope="module")
def mailboxes():
    server = Mailboxes(int(os.environ["LOCKSTEP_MAIL_PORT"]))
    yield server
    server.close()


@pytest.fixture
def receiver(server):
    server.clear()
    return server


@pytest.fixture
def topic(wire, unique):
    topic = wire.sns.CreateTopic(Name=unique)["TopicArn"]
    yield topic
    wire.sns.DeleteTopic(TopicArn=topic)


def is_confirmed(wire, subscription):
    return wire.sns.GetSubscriptionAttributes(SubscriptionArn=subscription)["Attributes"]["PendingConfirmation"] == "false"


def subscribe(wire, topic, receiver, **attributes):
    subscription = wire.sns.Subscribe(
        TopicArn=topic, Protocol=receiver.protocol, Endpoint=receiver.url, Attributes=attributes,
        ReturnSubscriptionArn=True)["SubscriptionArn"]
    wait_for(lambda: is_confirmed(wire, subscription))
    return subscription


def test_signed_messages_arrive_in_their_order(wire, topic, receiver):
    subscription = subscribe(wire, topic, receiver)
    for version in ("1", "2"):
        receiver.clear()
        wire.sns.SetTopicAttributes(TopicArn=topic, AttributeName="SignatureVersion", AttributeValue=version)
        texts = [f"{number} \u00fc\n" for number in range(10)]
        ids = [wire.sns.Publish(TopicArn=topic, Message=text, Subject="s")["MessageId"] for text in texts]
        wait_for(lambda: len(receiver.messages) >= 10)
        assert receiver.texts() == texts and [message["MessageId"] for message in receiver.messages] == ids
        assert {message["SignatureVersion"] for message in receiver.messages} == {version}
        with pytest.raises(InvalidSignature):
            verify({**receiver.messages[0], "Message": "forged"})
    (listed,) = wire.sns.ListSubscriptionsByTopic(TopicArn=topic)["Subscriptions"]
    assert listed == {"SubscriptionArn": subscription, "TopicArn": topic, "Owner": ACCOUNT, "Protocol": "http", "Endpoint": receiver.url}
    assert listed in wire.sns.ListSubscriptions()["Subscriptions"]
    # The receiver itself can end the subscription, and restore it.
    urllib.request.urlopen(receiver.messages[0]["UnsubscribeURL"], timeout=30).close()
    assert code_of(wire.sns.GetSubscriptionAttributes, SubscriptionArn=subscription) == "NotFound"
    wait_for(lambda: receiver.messages[-1]["Type"] == "UnsubscribeConfirmation")
    urllib.request.urlopen(receiver.messages[-1]["SubscribeURL"], timeout=30).close()
    assert is_confirmed(wire, subscription)
    # The owner finds out who has used the link.
    cloudtrail, attributes = make_client("cloudtrail"), [{"AttributeKey": "ResourceName", "AttributeValue": subscription}]
    wait_for(lambda: "Unsubscribe" in [event["EventName"] for event in cloudtrail.lookup_events(LookupAttributes=attributes)["Events"]])


def test_messages_arrive_over_tls(wire, topic, tmp_path):
    receiver = Receiver(0, certify(tmp_path, os.environ["LOCKSTEP_DATABASE_CA"]))
    try:
        subscribe(wire, topic, receiver)
        wire.sns.Publish(TopicArn=topic, Message="m")
        wait_for(receiver.texts)
        # Another authority has signed the certificate, so that the server does not get the next message.
        certify(tmp_path, os.environ["LOCKSTEP_DATABASE_CA"])
        wire.sns.Publish(TopicArn=topic, Message="secret")
        with pytest.raises(AssertionError):
            wait_for(lambda: len(receiver.texts()) > 1, seconds=3)
    finally:
        receiver.close()


def test_a_subscription_is_confirmed_with_its_token(wire, topic, receiver):
    receiver.confirms = False
    arguments = {"TopicArn": topic, "Protocol": "http", "Endpoint": receiver.url}
    assert wire.sns.Subscribe(**arguments) == {"SubscriptionArn": "pending confirmation"}
    wait_for(lambda: receiver.messages)
    assert wire.sns.ListSubscriptionsByTopic(TopicArn=topic)["Subscriptions"][0]["SubscriptionArn"] == "PendingConfirmation"
    token = receiver.messages[0]["Token"]
    confirmed = wire.sns.ConfirmSubscription(TopicArn=topic, Token=token, AuthenticateOnUnsubscribe="true")["SubscriptionArn"]
    assert wire.sns.Subscribe(**arguments) == {"SubscriptionArn": confirmed}
    wire.sns.Publish(TopicArn=topic, Message="m")
    wait_for(receiver.texts)
    with pytest.raises(urllib.error.HTTPError) as refused:
        urllib.request.urlopen(receiver.messages[-1]["UnsubscribeURL"], timeout=30)
    assert refused.value.code == 403
    wire.sns.Unsubscribe(SubscriptionArn=confirmed)
    assert code_of(wire.sns.GetSubscriptionAttributes, SubscriptionArn=confirmed) == "NotFound"


def test_filters_select_messages_and_raw_ones_have_no_envelope(wire, topic, receiver):
    subscription = subscribe(wire, topic, receiver, FilterPolicy=json.dumps({"size": [{"numeric": [">", 5]}]}))

    def publish(size, message="{}"):
        wire.sns.Publish(TopicArn=topic, Message=message, MessageAttributes={"size": {"DataType": "Number", "StringValue": size}})

    publish("5", "small")
    publish("6", "large")
    wait_for(receiver.texts)
    assert receiver.texts() == ["large"]
    assert receiver.messages[-1]["MessageAttributes"] == {"size": {"Type": "Number", "Value": "6"}}
    for name, value in [("FilterPolicyScope", "MessageBody"), ("FilterPolicy", '{"kind": {"name": ["a"]}}'), ("RawMessageDelivery", "true")]:
        wire.sns.SetSubscriptionAttributes(SubscriptionArn=subscription, AttributeName=name, AttributeValue=value)
    receiver.clear()
    publish("6", '{"kind": "a"}')
    publish("6", '{"kind": {"name": "a"}}')
    wait_for(lambda: receiver.requests)
    assert [body for _, body in receiver.requests] == ['{"kind": {"name": "a"}}']


def test_a_receiver_that_is_down_gets_its_messages_later(wire, topic, receiver):
    subscribe(wire, topic, receiver)
    receiver.status = 503
    for text in ("a", "b"):
        wire.sns.Publish(TopicArn=topic, Message=text)
    wait_for(lambda: receiver.refused)
    receiver.status = 200
    wire.sns.Publish(TopicArn=topic, Message="c")
    wait_for(lambda: len(receiver.texts()) >= 3)
    assert receiver.texts() == ["a", "b", "c"]


def test_a_person_subscribes_by_e_mail(wire, topic, unique, mailboxes):
    address = f"{unique}@example.com"
    subscription = wire.sns.Subscribe(
        TopicArn=topic, Protocol="email", Endpoint=address, ReturnSubscriptionArn=True)["SubscriptionArn"]

    def link(number):
        mine = wait_for(lambda: [text for recipients, text in mailboxes.emails if recipients == [address]][number:])
        return mine[0], re.search(r"http\S+", mine[0]).group()

    _, confirm = link(0)
    # A mail filter opens the link. Only a person sends the form.
    assert b"<form" in urllib.request.urlopen(confirm, timeout=30).read() and not is_confirmed(wire, subscription)
    urllib.request.urlopen(confirm, b"", timeout=30).close()
    assert is_confirmed(wire, subscription)
    wire.sns.Publish(TopicArn=topic, Message="Hello", Subject="s")
    text, unsubscribe = link(1)
    assert text.startswith("Hello")
    urllib.request.urlopen(unsubscribe, b"", timeout=30).close()
    assert code_of(wire.sns.GetSubscriptionAttributes, SubscriptionArn=subscription) == "NotFound"


def written(unique):
    """The details of the events that the command has got and that name the test."""
    output = pathlib.Path(os.environ["LOCKSTEP_COMMAND_OUTPUT"])
    lines = output.read_text().splitlines() if output.exists() else []
    return [json.loads(line)["detail"] for line in lines if unique in line]


def test_an_alarm_tells_its_topic_and_a_rule(wire, topic, receiver, unique):
    subscribe(wire, topic, receiver)
    pattern = {"source": ["aws.cloudwatch"], "detail-type": ["CloudWatch Alarm State Change"], "detail": {"alarmName": [unique]}}
    wire.events.PutRule(Name=unique, EventPattern=json.dumps(pattern))
    wire.events.PutTargets(Rule=unique, Targets=[{"Id": "command", "Arn": f"arn:aws:ssm:{REGION}:{ACCOUNT}:document/write"}])
    # Without data, an evaluation keeps the state.
    wire.cloudwatch.PutMetricAlarm(
        AlarmName=unique, AlarmDescription="too many", Namespace="Test", MetricName="failures", Statistic="Sum", Period=60,
        EvaluationPeriods=1, Threshold=5.0, ComparisonOperator="GreaterThanThreshold", TreatMissingData="ignore",
        AlarmActions=[topic], OKActions=[topic])

    def change(state):
        wire.cloudwatch.SetAlarmState(AlarmName=unique, StateValue=state, StateReason=f"a test of {state}")

    change("ALARM")
    wire.cloudwatch.DisableAlarmActions(AlarmNames=[unique])
    change("OK")
    wire.cloudwatch.EnableAlarmActions(AlarmNames=[unique])
    change("ALARM")
    wait_for(lambda: len(receiver.texts()) >= 2)
    told = [json.loads(text) for text in receiver.texts()]
    states = [(message["OldStateValue"], message["NewStateValue"]) for message in told]
    assert states == [("INSUFFICIENT_DATA", "ALARM"), ("OK", "ALARM")]
    assert receiver.messages[-1]["Subject"] == f'ALARM: "{unique}" in US East (N. Virginia)'
    assert (told[0]["AlarmDescription"], told[0]["NewStateReason"], told[0]["AWSAccountId"], told[0]["Trigger"]["Statistic"]) == (
        "too many", "a test of ALARM", ACCOUNT, "SUM")
    wait_for(lambda: len(written(unique)) >= 3)
    assert [event["state"]["value"] for event in written(unique)] == ["ALARM", "OK", "ALARM"]
    # It is written after the topic has the message.
    history = lambda: wire.cloudwatch.DescribeAlarmHistory(AlarmName=unique, HistoryItemType="Action")["AlarmHistoryItems"]
    wait_for(lambda: len(history()) >= 2)
    assert [item["HistorySummary"] for item in history()] == [f"Successfully executed action {topic}"] * 2
    wire.events.RemoveTargets(Rule=unique, Ids=["command"])
    wire.events.DeleteRule(Name=unique)


def test_a_rule_sends_events_to_a_topic_and_to_a_command(wire, topic, receiver, unique):
    subscribe(wire, topic, receiver)
    wire.events.PutRule(Name=unique, EventPattern=json.dumps({"detail": {"name": [{"prefix": f"/{unique}/"}]}}))
    command = f"arn:aws:ssm:{REGION}:{ACCOUNT}:document/write"
    targets = [{"Id": "topic", "Arn": topic}, {"Id": "command", "Arn": command}]
    assert wire.events.PutTargets(Rule=unique, Targets=targets)["FailedEntryCount"] == 0
    names = [f"/{unique}/{number}" for number in range(5)]
    for name in names:
        wire.ssm.PutParameter(Name=name, Value="v", Type="String")
    wait_for(lambda: len(receiver.texts()) >= 5)
    assert [json.loads(text)["detail"]["name"] for text in receiver.texts()] == names
    wait_for(lambda: len(written(unique)) >= 5)
    assert [event["name"] for event in written(unique)] == names
    wire.events.RemoveTargets(Rule=unique, Ids=["topic", "command"])
    wire.events.DeleteRule(Name=unique)


def test_only_callers_who_may_use_a_target_send_messages_there(wire, topic, unique):
    iam, function = service(), f"arn:aws:lambda:{REGION}:{ACCOUNT}:function:tell"
    iam.CreateUser(UserName=unique)
    key = iam.CreateAccessKey(UserName=unique)["AccessKey"]
    user = type(wire)(key["SecretAccessKey"], key["AccessKeyId"])
    # It replaces the default policy, which lets all users of the account publish.
    closed = {"Effect": "Allow", "Principal": {"Service": "events.amazonaws.com"}, "Action": "sns:Publish", "Resource": topic}
    closed = json.dumps({"Version": "2012-10-17", "Statement": [closed]})
    wire.sns.SetTopicAttributes(TopicArn=topic, AttributeName="Policy", AttributeValue=closed)
    iam.PutUserPolicy(UserName=unique, PolicyName="p", PolicyDocument=policy(["events:*", "sns:Subscribe"]))
    user.events.PutRule(Name=unique, EventPattern=json.dumps({"source": [unique]}))
    for arn in (topic, function):
        assert code_of(user.events.PutTargets, Rule=unique, Targets=[{"Id": "t", "Arn": arn}]) == "AccessDeniedException"
    subscription = {"TopicArn": topic, "Protocol": "lambda", "Endpoint": function}
    assert code_of(user.sns.Subscribe, **subscription) == "AuthorizationError"
    allowed = policy(["events:*", "sns:Subscribe", "sns:Publish", "lambda:InvokeFunction"])
    iam.PutUserPolicy(UserName=unique, PolicyName="p", PolicyDocument=allowed)
    for arn in (topic, function):
        assert user.events.PutTargets(Rule=unique, Targets=[{"Id": "t", "Arn": arn}])["FailedEntryCount"] == 0
    assert user.sns.Subscribe(**subscription)["SubscriptionArn"].startswith(topic)
    wire.events.RemoveTargets(Rule=unique, Ids=["t"])
    wire.events.DeleteRule(Name=unique)
