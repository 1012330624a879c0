"""A topic's policy sees a service that publishes as that service, and not as the account that it calls for."""

import json

import pytest
import wires
from waiting import wait_for
from wires import ACCOUNT, other_account

ALARMS = {"Service": "cloudwatch.amazonaws.com"}


def statement(effect, principal):
    return {"Effect": effect, "Principal": principal, "Action": "SNS:Publish", "Resource": "*"}


@pytest.mark.parametrize("is_own, statements, is_published", [
    (True, None, True),
    (True, [statement("Allow", ALARMS)], True),
    (True, [statement("Allow", {"AWS": ACCOUNT})], False),
    (True, [statement("Allow", {"Service": "events.amazonaws.com"})], False),
    (True, [statement("Allow", {"AWS": "*"}), statement("Deny", ALARMS)], False),
    (False, None, False),
    (False, [statement("Allow", ALARMS)], True),
    (False, [statement("Allow", {"AWS": ACCOUNT})], False),
])
def test_an_alarm_publishes_as_its_service(unique, is_own, statements, is_published):
    wire = wires.Aws()
    owner = wire if is_own else other_account(wire)[0]
    attributes = {"Policy": json.dumps({"Version": "2012-10-17", "Statement": statements})} if statements else {}
    topic = owner.sns.CreateTopic(Name=unique, Attributes=attributes)["TopicArn"]
    # The alarm is evaluated at once, and missing data sets it off.
    wire.cloudwatch.PutMetricAlarm(
        AlarmName=unique, Namespace=f"Test/{unique}", MetricName="none", Statistic="Sum", Period=60, EvaluationPeriods=1,
        Threshold=1.0, ComparisonOperator="GreaterThanThreshold", TreatMissingData="breaching", AlarmActions=[topic])
    (action,) = wait_for(
        lambda: wire.cloudwatch.DescribeAlarmHistory(AlarmName=unique, HistoryItemType="Action")["AlarmHistoryItems"])
    wire.cloudwatch.DeleteAlarms(AlarmNames=[unique])
    owner.sns.DeleteTopic(TopicArn=topic)
    assert action["HistorySummary"].startswith("Successfully" if is_published else "Failed"), action
