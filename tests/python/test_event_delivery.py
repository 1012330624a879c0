"""Rules of EventBridge send events to webhooks and functions. Both are in this script. The webhook checks signatures as
https://www.standardwebhooks.com describes, and the function answers like Lambda's Invoke."""

import base64
import hashlib
import hmac
import json
import os
import pathlib
import subprocess

import conftest
import pytest
import web_servers
from waiting import wait_for
from wires import ACCOUNT, REGION, refusal

KEY = b"of-the-test"
TARGET = f"arn:aws:events:{REGION}:{ACCOUNT}:api-destination/webhook"
FUNCTION = f"arn:aws:lambda:{REGION}:{ACCOUNT}:function:tell"
CALL = "AWS API Call via CloudTrail"
UNKNOWN_KEY = "00000000-0000-0000-0000-000000000000"


class Webhook(web_servers.Handler):
    """Keeps the events that it accepts."""

    status = 200
    ids, events = [], []
    # The status codes of the events that it refused.
    refused = []
    # What the function got, and whether it raises an exception. Events of calls are apart.
    invocations, calls, fails = [], [], False

    def invoke(self, event):
        headers = {"X-Amz-Function-Error": "Unhandled"} if self.fails else None  # before a test sees the event
        (self.calls if event["detail-type"] == CALL else self.invocations).append(event)
        self.answer(headers=headers)

    def do_POST(self):
        body = self.body()
        if self.path == "/function":
            return self.invoke(json.loads(body))
        signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
        signature = "v1," + base64.b64encode(hmac.digest(KEY, signed, hashlib.sha256)).decode()
        status = self.status if signature == self.headers["webhook-signature"] else 400
        if status == 200:
            self.ids.append(self.headers["webhook-id"])
            self.events.append(json.loads(body))
        else:
            self.refused.append(status)
        self.answer(status=status)


@pytest.fixture(scope="module", autouse=True)
def webhook():
    pathlib.Path(os.environ["LOCKSTEP_WEBHOOK_KEY"]).write_text("whsec_" + base64.b64encode(KEY).decode())
    server = web_servers.start(Webhook, os.environ["LOCKSTEP_WEBHOOK_PORT"])
    yield
    web_servers.stop(server)


@pytest.fixture(scope="module", autouse=True)
def call(webhook):
    """A refused call that a rule selects. Its record is signed within a minute, while the other tests run."""
    events = conftest.make_client("events")
    events.put_rule(Name="calls", EventPattern=json.dumps({"detail-type": [CALL], "detail": {"eventName": ["DisableKey"]}}))
    events.put_targets(Rule="calls", Targets=[{"Id": "t", "Arn": FUNCTION}])
    return conftest.refusal(conftest.make_client("kms").disable_key, KeyId=UNKNOWN_KEY)[0]


@pytest.fixture
def rule(wire, unique):
    """A rule for the parameters of the test, with the webhook as its target."""
    Webhook.status = 200
    Webhook.ids.clear()
    Webhook.events.clear()
    Webhook.refused.clear()
    pattern = {"source": ["aws.ssm"], "detail": {"name": [{"prefix": f"/events/{unique}/"}]}}
    wire.events.PutRule(Name=unique, EventPattern=json.dumps(pattern))
    answer = wire.events.PutTargets(Rule=unique, Targets=[{"Id": "t", "Arn": TARGET}])
    assert (answer["FailedEntryCount"], answer["FailedEntries"]) == (0, [])
    yield unique
    assert wire.events.RemoveTargets(Rule=unique, Ids=["t"])["FailedEntryCount"] == 0
    wire.events.DeleteRule(Name=unique)


def put(wire, rule, names):
    for name in names:
        wire.ssm.PutParameter(Name=f"/events/{rule}/{name}", Value="v", Type="String")


def told():
    return [event["detail"]["name"].rsplit("/", 1)[1] for event in Webhook.events]


def test_changes_are_told_in_their_order(wire, rule):
    wire.ssm.PutParameter(Name=f"/{rule}", Value="of no interest", Type="String")
    names = [f"p{number}" for number in range(20)]
    put(wire, rule, names)
    wait_for(lambda: len(Webhook.events) >= 20)
    assert told() == names and len(set(Webhook.ids)) == 20
    event = Webhook.events[0]
    assert (event["version"], event["source"], event["detail-type"], event["account"], event["region"], event["resources"]) == (
        "0", "aws.ssm", "Parameter Store Change", ACCOUNT, REGION,
        [f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter/events/{rule}/p0"])
    assert wire.events.ListRuleNamesByTarget(TargetArn=TARGET)["RuleNames"] == [rule]
    assert wire.events.ListTargetsByRule(Rule=rule)["Targets"] == [{"Id": "t", "Arn": TARGET}]
    assert refusal(wire.events.DeleteRule, Name=rule) == ("ValidationException", "Rule can't be deleted since it has targets.")


def test_the_move_of_a_secrets_label_is_an_event(wire, rule):
    pattern = {"source": ["aws.secretsmanager"], "detail-type": ["Secret Label Updated"], "detail": {"name": [rule]}}
    wire.events.PutRule(Name=rule, EventPattern=json.dumps(pattern))
    created = wire.secrets.CreateSecret(Name=rule, SecretString="canary-1")
    first = created["VersionId"]
    second = wire.secrets.PutSecretValue(SecretId=rule, SecretString="canary-2")["VersionId"]

    # None of these has an event: a retry, metadata, and AWSPENDING.
    wire.secrets.PutSecretValue(SecretId=rule, SecretString="canary-2", ClientRequestToken=second)
    wire.secrets.UpdateSecret(SecretId=rule, Description="other")
    third = wire.secrets.PutSecretValue(SecretId=rule, SecretString="canary-3", VersionStages=["AWSPENDING"])["VersionId"]

    wire.secrets.UpdateSecretVersionStage(SecretId=rule, VersionStage="AWSCURRENT", MoveToVersionId=third, RemoveFromVersionId=second)
    wire.secrets.UpdateSecretVersionStage(SecretId=rule, VersionStage="blue", MoveToVersionId=first)
    wait_for(lambda: any(event["detail"]["labelUpdated"] == "blue" for event in Webhook.events))
    moves = [("AWSCURRENT", first), ("AWSCURRENT", second), ("AWSCURRENT", third), ("blue", first)]
    assert [event["detail"] for event in Webhook.events] == [
        {"name": rule, "labelUpdated": label, "versionId": version} for label, version in moves]
    assert all(event["resources"] == [created["ARN"]] for event in Webhook.events)
    assert "canary" not in json.dumps(Webhook.events)


def test_a_webhook_that_is_down_gets_its_events_later(wire, rule):
    Webhook.status = 503
    put(wire, rule, ["a", "b"])
    wait_for(lambda: 503 in Webhook.refused)
    assert Webhook.events == []
    Webhook.status = 200
    put(wire, rule, ["c"])
    wait_for(lambda: len(Webhook.events) >= 3)
    assert told() == ["a", "b", "c"]


def test_what_a_webhook_refuses_is_kept_for_people(wire, rule):
    Webhook.status = 422
    put(wire, rule, ["a"])

    def shown(*options):
        command = [os.environ["LOCKSTEP_TEST_PROGRAM"], "events", "--undelivered", "--node", os.environ["LOCKSTEP_DEV_NODE"], *options]
        return subprocess.run(command, capture_output=True, check=True, text=True).stdout

    def undelivered():
        lines = shown("--output", "json").splitlines()
        return [found for found in map(json.loads, lines) if found["RULE_ARN"].endswith(f"rule/{rule}")]

    (found,) = wait_for(undelivered)
    assert (found["TARGET_ARN"], found["RETRY_ATTEMPTS"], found["event"]["detail"]["name"]) == (TARGET, 0, f"/events/{rule}/a")
    assert found["ERROR_MESSAGE"].startswith("it answered 422")
    (line,) = [line for line in shown().splitlines() if f"parameter/events/{rule}/a" in line]
    assert "Parameter Store Change" in line and TARGET in line and "it answered 422" in line
    Webhook.status = 200
    put(wire, rule, ["b"])
    wait_for(lambda: Webhook.events)
    assert told() == ["b"]


def test_a_function_gets_its_events_until_it_takes_them(wire, rule):
    wire.events.PutTargets(Rule=rule, Targets=[{"Id": "t", "Arn": FUNCTION}])
    Webhook.invocations.clear()
    Webhook.fails = True
    put(wire, rule, ["a"])
    wait_for(lambda: Webhook.invocations)
    Webhook.fails = False
    put(wire, rule, ["b"])
    names = lambda: [event["detail"]["name"].rsplit("/", 1)[1] for event in Webhook.invocations]
    wait_for(lambda: names()[-1] == "b")
    assert set(names()[:-1]) == {"a"} and len(names()) > 2 and Webhook.events == []


def test_a_target_gets_what_its_template_says(wire, rule):
    transformer = {"InputPathsMap": {"name": "$.detail.name"}, "InputTemplate": '{"text": "<name> has changed"}'}
    target = {"Id": "t", "Arn": TARGET, "InputTransformer": transformer}
    wire.events.PutTargets(Rule=rule, Targets=[target])
    put(wire, rule, ["a"])
    wait_for(lambda: Webhook.events)
    assert Webhook.events == [{"text": f"/events/{rule}/a has changed"}]
    assert refusal(wire.events.PutTargets, Rule=rule, Targets=[{**target, "Input": "{}"}]) == (
        "ValidationException", "Only one of Input, InputPath, or InputTransformer must be provided for target t.")


def test_a_webhook_gets_the_events_of_another_bus(wire, rule):
    bus = wire.events.CreateEventBus(Name=rule)["EventBusArn"]
    wire.events.PutRule(Name=rule, EventBusName=rule, EventPattern=json.dumps({"account": [ACCOUNT]}))
    wire.events.PutTargets(Rule=rule, EventBusName=rule, Targets=[{"Id": "t", "Arn": TARGET}])
    wire.events.PutTargets(Rule=rule, Targets=[{"Id": "t", "Arn": bus}])
    put(wire, rule, ["a", "b"])
    wait_for(lambda: len(Webhook.events) >= 2)
    assert told() == ["a", "b"]
    event = Webhook.events[0]
    assert (event["source"], event["resources"]) == ("aws.ssm", [f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter/events/{rule}/a"])


def test_a_rule_gets_the_record_of_a_call(call):
    wait_for(lambda: Webhook.calls)
    event = Webhook.calls[0]
    assert (event["source"], event["detail"]["errorCode"], event["detail"]["requestParameters"]) == ("aws.kms", call, {"keyId": UNKNOWN_KEY})
