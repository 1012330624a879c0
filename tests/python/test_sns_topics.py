"""SNS: topics, their policies and the checks of messages. Subscriptions are in test_notifications.py, because they need receivers."""

import json

import pytest
from identities import service
from wires import ACCOUNT, REGION, code_of, flatten, other_account, refusal


@pytest.fixture
def topic(wire, unique):
    return wire.sns.CreateTopic(Name=unique, Attributes={"DisplayName": "first"}, Tags=[{"Key": "k", "Value": "1"}])["TopicArn"]


def test_a_topic_lives_from_creation_to_deletion(wire, topic, unique):
    assert topic == f"arn:aws:sns:{REGION}:{ACCOUNT}:{unique}"
    assert wire.sns.CreateTopic(Name=unique) == {"TopicArn": topic}
    assert refusal(wire.sns.CreateTopic, Name=unique, Attributes={"DisplayName": "second"}) == (
        "InvalidParameter", "Invalid parameter: Attributes Reason: Topic already exists with different attributes")
    wire.sns.SetTopicAttributes(TopicArn=topic, AttributeName="DisplayName", AttributeValue="second")
    attributes = wire.sns.GetTopicAttributes(TopicArn=topic)["Attributes"]
    assert (attributes["DisplayName"], attributes["Owner"], attributes["SubscriptionsConfirmed"]) == ("second", ACCOUNT, "0")
    assert json.loads(attributes["Policy"])["Id"] == "__default_policy_ID"
    assert topic in [found["TopicArn"] for found in flatten(wire.sns.pages("ListTopics"))]
    assert wire.sns.ListSubscriptionsByTopic(TopicArn=topic)["Subscriptions"] == []
    wire.sns.DeleteTopic(TopicArn=topic)
    wire.sns.DeleteTopic(TopicArn=topic)
    missing = ("NotFound", "Topic does not exist")
    for call, arguments in [
        (wire.sns.GetTopicAttributes, {}), (wire.sns.ListSubscriptionsByTopic, {}), (wire.sns.Publish, {"Message": "m"}),
        (wire.sns.SetTopicAttributes, {"AttributeName": "DisplayName", "AttributeValue": "d"}),
        (wire.sns.PublishBatch, {"PublishBatchRequestEntries": [{"Id": "i", "Message": "m"}]}),
        (wire.sns.Subscribe, {"Protocol": "http", "Endpoint": "http://localhost/"}),
    ]:
        code, text = refusal(call, TopicArn=topic, **arguments)
        # Without [notifications] in its configuration, a cluster allows no endpoint.
        assert (code, text) == missing or "does not allow this host" in text, call


def test_topics_have_tags(wire, topic):
    wire.sns.TagResource(ResourceArn=topic, Tags=[{"Key": "k", "Value": "2"}, {"Key": "l", "Value": ""}])
    wire.sns.UntagResource(ResourceArn=topic, TagKeys=["l"])
    assert wire.sns.ListTagsForResource(ResourceArn=topic)["Tags"] == [{"Key": "k", "Value": "2"}]
    missing = {"ResourceArn": topic + "-gone"}
    assert code_of(wire.sns.TagResource, **missing, Tags=[{"Key": "k", "Value": "1"}]) == "ResourceNotFound"
    assert code_of(wire.sns.UntagResource, **missing, TagKeys=["k"]) == "ResourceNotFound"
    assert code_of(wire.sns.ListTagsForResource, **missing) == "ResourceNotFound"


def test_messages_are_checked(wire, topic):
    assert "MessageId" in wire.sns.Publish(TopicArn=topic, Message="m", Subject="s", MessageAttributes={
        "a": {"DataType": "Number", "StringValue": "1.5"}, "b": {"DataType": "Binary", "BinaryValue": b"\x00"}})
    assert refusal(wire.sns.Publish, TopicArn=topic, Message="") == ("InvalidParameter", "Invalid parameter: Empty message")
    assert refusal(wire.sns.Publish, TopicArn=topic, Message="{}", MessageStructure="json") == (
        "InvalidParameter", "Invalid parameter: Message Structure - No default entry in JSON message body")
    number = {"a": {"DataType": "Number", "StringValue": "x"}}
    assert refusal(wire.sns.Publish, TopicArn=topic, Message="m", MessageAttributes=number) == (
        "ParameterValueInvalid", "Could not cast message attribute 'a' value to number.")
    entries = [{"Id": "a", "Message": "m", "MessageAttributes": number}, {"Id": "b", "Message": "m"}]
    answer = wire.sns.PublishBatch(TopicArn=topic, PublishBatchRequestEntries=entries)
    assert [entry["Id"] for entry in answer["Successful"]] == ["b"]
    assert [(entry["Id"], entry["Code"], entry["SenderFault"]) for entry in answer["Failed"]] == [("a", "ParameterValueInvalid", True)]
    twice = [{"Id": "a", "Message": "m"}] * 2
    assert code_of(wire.sns.PublishBatch, TopicArn=topic, PublishBatchRequestEntries=twice) == "BatchEntryIdsNotDistinct"


def test_subscriptions_are_checked(wire, topic):
    subscription = topic + ":8a21d249-4329-4871-acc6-7be709c6ea7f"
    assert wire.sns.ListSubscriptions()["Subscriptions"] == []
    for call, arguments, expected in [
        (wire.sns.Subscribe, {"TopicArn": topic, "Protocol": "pigeon", "Endpoint": "e"}, "InvalidParameter"),
        (wire.sns.Subscribe, {"TopicArn": topic, "Protocol": "http", "Endpoint": "https://localhost/"}, "InvalidParameter"),
        (wire.sns.ConfirmSubscription, {"TopicArn": topic, "Token": "t"}, "InvalidParameter"),
        (wire.sns.Unsubscribe, {"SubscriptionArn": topic}, "InvalidParameter"),
        (wire.sns.GetSubscriptionAttributes, {"SubscriptionArn": subscription}, "NotFound"),
        (wire.sns.SetSubscriptionAttributes, {"SubscriptionArn": subscription, "AttributeName": "RawMessageDelivery",
                                              "AttributeValue": "true"}, "NotFound"),
        (wire.sns.ListSubscriptions, {"NextToken": "t"}, "InvalidParameter"),
        (wire.sns.ListTopics, {"NextToken": "t"}, "InvalidParameter"),
    ]:
        assert code_of(call, **arguments) == expected, arguments
    # Like DeleteTopic, it can be repeated.
    wire.sns.Unsubscribe(SubscriptionArn=subscription)


def test_the_default_policy_admits_no_user(wire, topic, unique):
    service().CreateUser(UserName=unique)
    key = service().CreateAccessKey(UserName=unique)["AccessKey"]
    user = type(wire)(key["SecretAccessKey"], key["AccessKeyId"])
    assert code_of(user.sns.Publish, TopicArn=topic, Message="m") == "AuthorizationError"
    assert code_of(user.sns.ListTopics) == "AuthorizationError"


def test_a_permission_is_a_statement_of_the_policy(wire, topic):
    other, account = other_account(wire)
    permission = {"TopicArn": topic, "Label": "shop-1", "AWSAccountId": [account], "ActionName": ["Publish"]}
    wire.sns.AddPermission(**permission)
    assert "MessageId" in other.sns.Publish(TopicArn=topic, Message="m")
    statements = json.loads(wire.sns.GetTopicAttributes(TopicArn=topic)["Attributes"]["Policy"])["Statement"]
    assert [statement["Sid"] for statement in statements] == ["__default_statement_ID", "shop-1"]
    assert refusal(wire.sns.AddPermission, **permission) == ("InvalidParameter", "Invalid parameter: Statement already exists")
    wire.sns.RemovePermission(TopicArn=topic, Label="shop-1")
    assert code_of(other.sns.Publish, TopicArn=topic, Message="m") == "AuthorizationError"
    assert code_of(wire.sns.RemovePermission, TopicArn=topic + "-gone", Label="shop-1") == "NotFound"


def test_a_policy_lets_another_account_publish(wire, topic):
    other, account = other_account(wire)
    code, text = refusal(other.sns.Publish, TopicArn=topic, Message="m")
    assert code == "AuthorizationError" and "is not authorized to perform: SNS:Publish on resource: " + topic in text
    assert code_of(other.sns.GetTopicAttributes, TopicArn=topic) == "AuthorizationError"
    statement = {"Effect": "Allow", "Principal": {"AWS": account}, "Action": "sns:Publish", "Resource": topic}
    policy = json.dumps({"Statement": [{**statement, "Action": ["sns:Publish"]}], "Version": "2012-10-17"})
    wire.sns.SetTopicAttributes(TopicArn=topic, AttributeName="Policy", AttributeValue=policy)
    # Like AWS, it is shown without white space, and with one action as a text.
    shown = json.dumps({"Version": "2012-10-17", "Statement": [statement]}, separators=(",", ":"))
    assert wire.sns.GetTopicAttributes(TopicArn=topic)["Attributes"]["Policy"] == shown
    assert "MessageId" in other.sns.Publish(TopicArn=topic, Message="m")
    assert code_of(other.sns.DeleteTopic, TopicArn=topic) == "AuthorizationError"
    assert refusal(wire.sns.SetTopicAttributes, TopicArn=topic, AttributeName="Policy", AttributeValue="{")[0] == "InvalidParameter"
