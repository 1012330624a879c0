"""A rule sends events to a bus without a role only if its creator may put events there."""

import json

import pytest
import wires
from identities import policy, service, signer
from wires import ACCOUNT, REGION, code_of, other_account, refusal


@pytest.mark.parametrize("account", [ACCOUNT, "777788889999"])
def test_a_bus_target_needs_the_permission_to_put_events(unique, account):
    owner = wires.Aws()
    iam = service(owner)
    bus = f"arn:aws:events:{REGION}:{account}:event-bus/{unique}"
    owner.events.PutRule(Name=unique, EventPattern=json.dumps({"source": [unique]}))
    iam.CreateUser(UserName=unique)
    put = signer(iam, unique).events.PutTargets
    request = {"Rule": unique, "Targets": [{"Id": "bus", "Arn": bus}]}

    def attach(name, document):
        iam.PutUserPolicy(UserName=unique, PolicyName=name, PolicyDocument=document)

    attach("targets", policy("events:PutTargets"))
    assert code_of(put, **request) == "AccessDeniedException"
    attach("events", policy("events:PutEvents"))
    assert put(**request)["FailedEntryCount"] == 0
    attach("denied", policy("events:*", "Deny", bus))
    assert code_of(put, **request) == "AccessDeniedException"
    owner.events.RemoveTargets(Rule=unique, Ids=["bus"])
    owner.events.DeleteRule(Name=unique)


def administrator(name):
    iam = service()
    arn = iam.CreateUser(UserName=name)["User"]["Arn"]
    iam.PutUserPolicy(UserName=name, PolicyName="all", PolicyDocument=policy("*"))
    return arn, signer(iam, name).events


def test_a_user_needs_a_role_for_a_bus_of_another_region(unique):
    _, events = administrator(unique)
    bus = f"arn:aws:events:eu-west-1:{ACCOUNT}:event-bus/{unique}"
    events.PutRule(Name=unique, EventPattern=json.dumps({"source": [unique]}))
    found = refusal(events.PutTargets, Rule=unique, Targets=[{"Id": "bus", "Arn": bus}])
    assert found == ("ValidationException", f"RoleArn is required for target {bus}.")
    events.DeleteRule(Name=unique)


def test_a_deny_in_the_policy_of_another_accounts_bus_holds(unique):
    user, events = administrator(unique)
    other, _ = other_account(wires.Aws())
    bus = other.events.CreateEventBus(Name=unique)["EventBusArn"]
    statements = [
        {"Sid": effect, "Effect": effect, "Principal": {"AWS": principal}, "Action": "events:PutEvents", "Resource": bus}
        for effect, principal in [("Allow", f"arn:aws:iam::{ACCOUNT}:root"), ("Deny", user)]
    ]
    other.events.PutPermission(EventBusName=unique, Policy=json.dumps({"Version": "2012-10-17", "Statement": statements}))
    events.PutRule(Name=unique, EventPattern=json.dumps({"source": [unique]}))
    assert code_of(events.PutTargets, Rule=unique, Targets=[{"Id": "bus", "Arn": bus}]) == "AccessDeniedException"
    events.DeleteRule(Name=unique)
    other.events.DeleteEventBus(Name=unique)
