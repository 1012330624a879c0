"""The claims of a sign-in are condition keys in the policies of its roles and of resources."""

import json

import pytest
import sso
import wires
from identities import service, session

pytest_plugins = ["sso"]


def document(statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def reads(caller):
    try:
        return sso.read_secret(caller) == sso.VALUE
    except wires.Refused as refused:
        if refused.code != "AccessDeniedException":
            raise
        return False


@pytest.fixture
def deny(provider):
    """A function that gives the secret a Deny on one value of a claim."""

    def put(claim, value):
        condition = {"ForAnyValue:StringEquals": {f"{provider.host}:{claim}": value}}
        statement = {"Effect": "Deny", "Principal": "*", "Action": "secretsmanager:GetSecretValue", "Resource": "*", "Condition": condition}
        provider.root.secrets.PutResourcePolicy(SecretId=sso.SECRET, ResourcePolicy=document(statement))

    yield put
    provider.root.secrets.DeleteResourcePolicy(SecretId=sso.SECRET)


def test_a_deny_on_groups_applies_to_every_session_of_a_sign_in(provider, deny, unique):
    iam = service(provider.root)
    trust = {"Effect": "Allow", "Action": "sts:*", "Principal": {"AWS": provider.account}}
    second_role = iam.CreateRole(RoleName=unique, AssumeRolePolicyDocument=document(trust))["Role"]["Arn"]
    iam.PutRolePolicy(RoleName=unique, PolicyName="all", PolicyDocument=document({"Effect": "Allow", "Action": "*", "Resource": "*"}))
    deny("groups", "contractors")

    for groups, expected in [(["developers"], True), (["developers", "contractors"], False)]:
        sign_in = provider.sign_in(provider.person(*groups))
        first, renewed = sso.assume(sign_in, provider.reader), sso.assume(sign_in, provider.reader)
        chained = session(first.call("sts", "AssumeRole", RoleArn=second_role, RoleSessionName="chained"))
        assert [reads(caller) for caller in (first, renewed, chained)] == [expected] * 3


def test_other_claims_of_a_sign_in_are_withheld(provider, deny):
    caller = sso.assume(provider.sign_in(provider.person("developers")), provider.reader)
    deny("sub", "somebody else")
    assert reads(caller)
    deny("email", "somebody@example.com")
    assert not reads(caller)


def test_groups_that_do_not_fit_into_the_token_are_withheld(provider, deny):
    groups = [f"department-{number:04}" for number in range(220)]
    caller = sso.assume(provider.sign_in(provider.person("developers", *groups)), provider.reader)
    deny("sub", "somebody else")
    assert reads(caller)
    deny("groups", "contractors")
    assert not reads(caller)
