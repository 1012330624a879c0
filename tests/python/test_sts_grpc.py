"""STS over gRPC. The other scenarios of STS use AWS Query."""

import identities
import pytest
import wires
from wires import ACCOUNT, code_of


@pytest.fixture
def user(unique):
    iam = identities.service()
    arn = iam.CreateUser(UserName=unique)["User"]["Arn"]
    iam.PutUserPolicy(UserName=unique, PolicyName="sts", PolicyDocument=identities.policy("sts:*"))
    key = iam.CreateAccessKey(UserName=unique)["AccessKey"]
    caller = wires.Grpc(key["SecretAccessKey"], key["AccessKeyId"])
    caller.arn = arn
    return caller


def test_temporary_credentials(user, unique):
    sts = wires.Service(user, "sts")
    role = identities.service().CreateRole(RoleName=unique, AssumeRolePolicyDocument=identities.trust(user.arn))["Role"]["Arn"]
    for answer, arn in [
        (sts.AssumeRole(RoleArn=role, RoleSessionName="s1"), f"arn:aws:sts::{ACCOUNT}:assumed-role/{unique}/s1"),
        (sts.GetSessionToken(), user.arn),
        (sts.GetFederationToken(Name="bob"), f"arn:aws:sts::{ACCOUNT}:federated-user/bob"),
    ]:
        own = answer["Credentials"]
        session = wires.Grpc(own["SecretAccessKey"], own["AccessKeyId"], own["SessionToken"])
        assert session.call("sts", "GetCallerIdentity")["Arn"] == arn
    assert code_of(sts.AssumeRole, RoleArn=role + "x", RoleSessionName="s1") in ("AccessDenied", "AccessDeniedException")
    assert code_of(sts.GetSessionToken, DurationSeconds=1) == "ValidationException"
    assert code_of(sts.GetFederationToken, Name="b") == "ValidationException"


def test_lookups(user):
    sts = wires.Service(user, "sts")
    assert sts.GetAccessKeyInfo(AccessKeyId=user.access_key)["Account"] == ACCOUNT
    assert code_of(sts.GetAccessKeyInfo, AccessKeyId="short") == "ValidationException"
    assert code_of(wires.Service(wires.Grpc("wrong"), "sts").GetCallerIdentity) == "InvalidSignatureException"
    message = wires.refusal(user.kms.ListKeys)[1].split("Encoded authorization failure message: ")[1]
    assert "kms:ListKeys" in sts.DecodeAuthorizationMessage(EncodedMessage=message)["DecodedMessage"]
    assert code_of(sts.DecodeAuthorizationMessage, EncodedMessage="x") == "InvalidAuthorizationMessageException"
