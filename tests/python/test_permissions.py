"""Random combinations of callers, resources and operations of two accounts. The cluster must decide like the reference
evaluator."""

import json
import random
import uuid

import policy_reference as reference
import pytest
import wires
from seeds import seeds
from wires import ACCOUNT, Refused

TEAMS = ["red", "blue"]
KEY_ACTIONS = {
    "kms:DescribeKey": lambda wire, key: wire.kms.DescribeKey(KeyId=key),
    "kms:Encrypt": lambda wire, key: wire.kms.Encrypt(KeyId=key, Plaintext=b"p"),
    "kms:GenerateDataKeyWithoutPlaintext": lambda wire, key: wire.kms.GenerateDataKeyWithoutPlaintext(
        KeyId=key, KeySpec="AES_256"),
}
SECRET_ACTIONS = {
    "secretsmanager:DescribeSecret": lambda wire, secret: wire.secrets.DescribeSecret(SecretId=secret),
    "secretsmanager:ListSecretVersionIds": lambda wire, secret: wire.secrets.ListSecretVersionIds(SecretId=secret),
}
ACTION_PATTERNS = ["*", "kms:*", "kms:Enc*", "kms:D*", "kms:GenerateDataKey*", "secretsmanager:*", "secretsmanager:Describe*"]
RESOURCE_PATTERNS = ["*", "*", "*", f"arn:aws:kms:*:{ACCOUNT}:key/*", "arn:aws:secretsmanager:*:*:secret:matrix/*"]


class Draw:
    """Creates policies that name existing resources."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.pick = self.random.choice

    def statement(self):
        drawn = {"Effect": self.pick(["Allow"] * 4 + ["Deny"]), "Action": self.pick(ACTION_PATTERNS)}
        drawn["Resource"] = self.pick(RESOURCE_PATTERNS)
        if self.random.random() < 0.4 or drawn["Effect"] == "Deny":
            operator = self.pick(["StringEquals", "StringNotEquals", "StringEqualsIfExists"])
            drawn["Condition"] = {operator: {"aws:PrincipalTag/Team": self.pick(TEAMS)}}
        return drawn

    def policy(self, principals=None):
        statements = [self.statement() for _ in range(self.random.randint(1, 3))]
        for statement in statements if principals else ():
            statement.update(Principal=self.pick(["*", *({"AWS": name} for name in principals)]), Resource="*")
        return {"Version": "2012-10-17", "Statement": statements}


class Caller:
    """A root user, a user or a role's session: its protocol, and its policies in the format of the reference evaluator."""

    def __init__(self, wire, kind, policies=(), boundary=None, team=None, behind=None):
        self.wire, self.policies, self.boundary = wire, list(policies), boundary
        identity = wire.call("sts", "GetCallerIdentity")
        self.principal = {
            "account": identity["Account"], "kind": kind, "arn": identity["Arn"], "user_id": identity["UserId"],
            "tags": {"Team": team} if team else {}, **({"behind": behind} if behind else {})}


def make_user(root, draw, boundary=None):
    name, team = f"matrix-{uuid.uuid4().hex[:12]}", draw.pick(TEAMS)
    root.call("iam", "CreateUser", UserName=name, Tags=[{"Key": "Team", "Value": team}])
    policies = [draw.policy() for _ in range(draw.random.randint(1, 2))]
    for number, policy in enumerate(policies):
        root.call("iam", "PutUserPolicy", UserName=name, PolicyName=f"p{number}", PolicyDocument=json.dumps(policy))
    if boundary:
        made = root.call("iam", "CreatePolicy", PolicyName=name, PolicyDocument=json.dumps(boundary))["Policy"]
        root.call("iam", "PutUserPermissionsBoundary", UserName=name, PermissionsBoundary=made["Arn"])
    key = root.call("iam", "CreateAccessKey", UserName=name)["AccessKey"]
    return Caller(wires.Aws(key["SecretAccessKey"], key["AccessKeyId"]), "user", policies, boundary, team)


def make_session(root, draw):
    name, team = f"matrix-{uuid.uuid4().hex[:12]}", draw.pick(TEAMS)
    # A user without policies: a drawn one could deny sts:AssumeRole.
    user = root.call("iam", "CreateUser", UserName=name)["User"]
    key = root.call("iam", "CreateAccessKey", UserName=name)["AccessKey"]
    trust = {"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Principal": {"AWS": user["Arn"]}, "Action": "sts:AssumeRole"}]}
    role = root.call("iam", "CreateRole", RoleName=name, AssumeRolePolicyDocument=json.dumps(trust),
                     Tags=[{"Key": "Team", "Value": team}])["Role"]
    policy = draw.policy()
    root.call("iam", "PutRolePolicy", RoleName=name, PolicyName="own", PolicyDocument=json.dumps(policy))
    trusted = wires.Aws(key["SecretAccessKey"], key["AccessKeyId"])
    given = trusted.call("sts", "AssumeRole", RoleArn=role["Arn"], RoleSessionName="matrix")["Credentials"]
    wire = wires.Aws(given["SecretAccessKey"], given["AccessKeyId"], given["SessionToken"])
    return Caller(wire, "session", [policy], team=team, behind=role["Arn"])


def is_allowed(call, wire, resource):
    try:
        call(wire, resource)
        return True
    except Refused as refused:
        assert refused.code in ("AccessDeniedException", "ResourceNotFoundException"), refused
        return False


@pytest.mark.parametrize("seed", seeds(2))
def test_the_cluster_decides_as_the_reference_does(seed):
    draw = Draw(seed)
    root, (other, _) = wires.Aws(), wires.other_account(wires.Aws())
    users = [make_user(root, draw), make_user(root, draw), make_user(root, draw, boundary=draw.policy())]
    callers = [Caller(root, "root"), Caller(other, "root"), *users, make_session(root, draw), make_user(other, draw)]
    names = [caller.principal.get("behind", caller.principal["arn"]) for caller in callers]

    asked = []
    for _ in range(5):
        policy = draw.policy(names)
        key = wires.create_key(root, Policy=json.dumps(policy), BypassPolicyLockoutSafetyCheck=True)["Arn"]
        asked += [(key, policy, action, call) for action, call in KEY_ACTIONS.items()]
        secret = root.secrets.CreateSecret(Name=f"matrix/{uuid.uuid4().hex[:12]}", SecretString="s")["ARN"]
        policy = draw.policy(names) if draw.random.random() < 0.8 else None
        if policy:
            root.secrets.PutResourcePolicy(SecretId=secret, ResourcePolicy=json.dumps(policy))
        asked += [(secret, policy, action, call) for action, call in SECRET_ACTIONS.items()]

    answers = set()
    for resource, policy, action, call in asked:
        for caller in callers:
            policies = {
                "identity": caller.policies, "boundary": caller.boundary, "session": None, "service_control": [],
                "resource": policy, "is_key": action.startswith("kms:"), "grantee": None}
            request = {
                "principal": caller.principal, "action": action, "resource": resource, "resource_account": ACCOUNT, "keys": {}}
            expected = reference.decide(policies, request) == "allowed"
            found = is_allowed(call, caller.wire, resource)
            told = f"seed {seed}: {caller.principal['arn']} {action} {resource}\n{json.dumps(policies, indent=1)}"
            assert found == expected, f"{'allowed' if found else 'denied'}: {told}"
            answers.add(found)
    assert answers == {True, False}, f"seed {seed} draws both"
