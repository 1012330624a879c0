"""A rule sends events to a bus without a role only if its creator may put events there."""

import json

import pytest
import wires
from identities import policy, service, signer
from wires import ACCOUNT, REGION, code_of


@pytest.mark.parametrize("region, account", [(REGION, ACCOUNT), (REGION, "777788889999"), ("eu-west-1", ACCOUNT)])
def test_a_bus_target_needs_the_permission_to_put_events(unique, region, account):
    owner = wires.Aws()
    iam = service(owner)
    bus = f"arn:aws:events:{region}:{account}:event-bus/{unique}"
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
