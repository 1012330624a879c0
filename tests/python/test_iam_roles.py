"""Roles of IAM: trust policies, settings, and sessions that end with their role."""

import json

import boto3
import pytest
import wires
from identities import document, policy, service, signer, trust
from wires import ACCOUNT, REGION, code_of, refusal


@pytest.fixture
def iam():
    return service()


@pytest.fixture
def name(unique):
    return f"Role-{unique}"


@pytest.fixture
def user(iam, unique):
    """Returns a user who may assume roles. An account's root user may not."""
    iam.CreateUser(UserName=f"u-{unique}")
    iam.PutUserPolicy(UserName=f"u-{unique}", PolicyName="p", PolicyDocument=policy("sts:AssumeRole"))
    return signer(iam, f"u-{unique}")


def assume(user, name):
    """Returns a client of KMS with a session of the role."""
    arn = f"arn:aws:iam::{ACCOUNT}:role/{name}"
    answer = user.call("sts", "AssumeRole", RoleArn=arn, RoleSessionName="one")["Credentials"]
    return boto3.client("kms", region_name=REGION, endpoint_url=wires.protos.ENDPOINT,
                        aws_access_key_id=answer["AccessKeyId"], aws_secret_access_key=answer["SecretAccessKey"],
                        aws_session_token=answer["SessionToken"])


def test_a_role_comes_changes_and_goes(iam, name):
    trusted = trust(f"arn:aws:iam::{ACCOUNT}:root")
    request = {"RoleName": name, "Path": "/ops/", "AssumeRolePolicyDocument": trusted, "Description": "d"}
    made = iam.CreateRole(**request)["Role"]
    assert made["Arn"] == f"arn:aws:iam::{ACCOUNT}:role/ops/{name}" and made["RoleId"].startswith("AROA")
    assert document(made["AssumeRolePolicyDocument"]) == trusted
    assert refusal(iam.CreateRole, **request) == ("EntityAlreadyExists", f"Role with name {name} already exists.")
    iam.UpdateRole(RoleName=name, MaxSessionDuration=7200)
    found = iam.GetRole(RoleName=name)["Role"]
    assert (found["MaxSessionDuration"], found["Description"], found["RoleLastUsed"]) == (7200, "d", {})
    iam.UpdateAssumeRolePolicy(RoleName=name, PolicyDocument=trust("*"))
    assert document(iam.GetRole(RoleName=name)["Role"]["AssumeRolePolicyDocument"]) == trust("*")
    iam.TagRole(RoleName=name, Tags=[{"Key": "a", "Value": "1"}])
    assert iam.ListRoleTags(RoleName=name)["Tags"] == [{"Key": "a", "Value": "1"}]
    iam.UntagRole(RoleName=name, TagKeys=["a"])
    assert name in [role["RoleName"] for page in iam.pages("ListRoles", PathPrefix="/ops/") for role in page]
    assert iam.ListInstanceProfilesForRole(RoleName=name)["InstanceProfiles"] == []
    iam.DeleteRole(RoleName=name)
    assert code_of(iam.GetRole, RoleName=name) == "NoSuchEntity"


@pytest.mark.parametrize("trusted", ["{}", "no JSON", policy("sts:AssumeRole"),
                                     trust(f"arn:aws:iam::{ACCOUNT}:user/none-{ACCOUNT}")])
def test_what_is_no_trust_policy_is_refused(iam, name, trusted):
    request = {"RoleName": name, "AssumeRolePolicyDocument": trusted}
    assert code_of(iam.CreateRole, **request) == "MalformedPolicyDocument"
    assert code_of(iam.GetRole, RoleName=name) == "NoSuchEntity"


def test_a_trust_policy_is_about_sts(iam, name):
    other = trust(ACCOUNT).replace("sts:AssumeRole", "kms:Decrypt")
    assert refusal(iam.CreateRole, RoleName=name, AssumeRolePolicyDocument=other) == (
        "MalformedPolicyDocument", "AssumeRole policy may only specify STS AssumeRole actions.")
    iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=trust(ACCOUNT).replace("sts:AssumeRole", "STS:*"))


def test_boto3_reads_the_policies_as_dictionaries(iam, name):
    trusted = trust(f"arn:aws:iam::{ACCOUNT}:root")
    iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=trusted)
    iam.PutRolePolicy(RoleName=name, PolicyName="p", PolicyDocument=policy("kms:*"))
    client = boto3.client("iam", region_name=REGION, endpoint_url=wires.protos.ENDPOINT)
    assert client.get_role(RoleName=name)["Role"]["AssumeRolePolicyDocument"] == json.loads(trusted)
    assert client.get_role_policy(RoleName=name, PolicyName="p")["PolicyDocument"] == json.loads(policy("kms:*"))


def test_sessions_follow_the_policies_of_their_role_and_end_with_it(iam, user, name):
    iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=trust(ACCOUNT))
    session = assume(user, name)
    with pytest.raises(session.exceptions.ClientError, match="AccessDenied"):
        session.list_keys()
    iam.PutRolePolicy(RoleName=name, PolicyName="p", PolicyDocument=policy("kms:ListKeys"))
    session.list_keys()
    iam.DeleteRolePolicy(RoleName=name, PolicyName="p")
    with pytest.raises(session.exceptions.ClientError, match="AccessDenied"):
        session.list_keys()
    iam.PutRolePolicy(RoleName=name, PolicyName="p", PolicyDocument=policy("kms:ListKeys"))
    session.list_keys()
    iam.DeleteRolePolicy(RoleName=name, PolicyName="p")
    iam.DeleteRole(RoleName=name)
    iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=trust(ACCOUNT))
    iam.PutRolePolicy(RoleName=name, PolicyName="p", PolicyDocument=policy("kms:ListKeys"))
    with pytest.raises(session.exceptions.ClientError):
        session.list_keys()  # the session belongs to an earlier role with the same name
    assume(user, name).list_keys()


def test_a_boundary_and_a_description(iam, unique):
    name, boundary = f"r-{unique}", "arn:aws:iam::aws:policy/ReadOnlyAccess"
    iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=trust(ACCOUNT))
    iam.PutRolePermissionsBoundary(RoleName=name, PermissionsBoundary=boundary)
    assert iam.GetRole(RoleName=name)["Role"]["PermissionsBoundary"]["PermissionsBoundaryArn"] == boundary
    iam.DeleteRolePermissionsBoundary(RoleName=name)
    assert "PermissionsBoundary" not in iam.GetRole(RoleName=name)["Role"]
    assert iam.UpdateRoleDescription(RoleName=name, Description="of the shop")["Role"]["Description"] == "of the shop"


def test_groups_are_listed_by_path(iam, unique):
    iam.CreateGroup(GroupName=f"g-{unique}", Path=f"/{unique}/")
    (group,) = iam.ListGroups(PathPrefix=f"/{unique}/")["Groups"]
    assert group["GroupName"] == f"g-{unique}"
    iam.UpdateGroup(GroupName=f"g-{unique}", NewGroupName=f"h-{unique}")
    (group,) = iam.ListGroups(PathPrefix=f"/{unique}/")["Groups"]
    assert group["GroupName"] == f"h-{unique}"
    assert code_of(iam.UpdateGroup, GroupName=f"g-{unique}", NewPath="/") == "NoSuchEntity"


def test_the_role_of_a_service(iam):
    role = iam.CreateServiceLinkedRole(AWSServiceName="ssm.amazonaws.com")["Role"]
    assert (role["RoleName"], role["Path"]) == ("AWSServiceRoleForAmazonSSM", "/aws-service-role/ssm.amazonaws.com/")
    assert code_of(iam.CreateServiceLinkedRole, AWSServiceName="ssm.amazonaws.com") == "InvalidInput"
    assert code_of(iam.DeleteRole, RoleName=role["RoleName"]) == "UnmodifiableEntity"
    task = iam.DeleteServiceLinkedRole(RoleName=role["RoleName"])["DeletionTaskId"]
    assert task.startswith("task/aws-service-role/ssm.amazonaws.com/AWSServiceRoleForAmazonSSM/")
    assert iam.GetServiceLinkedRoleDeletionStatus(DeletionTaskId=task)["Status"] == "SUCCEEDED"
    assert code_of(iam.GetServiceLinkedRoleDeletionStatus, DeletionTaskId=task + "x") == "NoSuchEntity"
    assert code_of(iam.DeleteServiceLinkedRole, RoleName=role["RoleName"]) == "NoSuchEntity"


def test_a_service_with_several_roles(iam, unique):
    role = iam.CreateServiceLinkedRole(AWSServiceName="autoscaling.amazonaws.com", CustomSuffix=unique)["Role"]
    assert role["RoleName"] == f"AWSServiceRoleForAutoScaling_{unique}"
    task = iam.DeleteServiceLinkedRole(RoleName=role["RoleName"])["DeletionTaskId"]
    assert iam.GetServiceLinkedRoleDeletionStatus(DeletionTaskId=task)["Status"] == "SUCCEEDED"
    refused = refusal(iam.CreateServiceLinkedRole, AWSServiceName="ecs.amazonaws.com", CustomSuffix=unique)
    assert refused == ("InvalidInput", "Custom suffix is not allowed for ecs.amazonaws.com")


def test_settings_for_signing_in_to_aws_are_rejected(iam, unique):
    role = {"RoleName": unique, "AssumeRolePolicyDocument": trust(ACCOUNT)}
    rejected = ("InvalidInput", "Lockstep does not offer MaxSigninSessionDuration.")
    assert refusal(iam.CreateRole, **role, MaxSigninSessionDuration=3600) == rejected
    iam.CreateRole(**role)
    assert refusal(iam.UpdateRole, RoleName=unique, MaxSigninSessionDuration=3600)[1] == rejected[1]
    iam.UpdateRole(RoleName=unique, ResetMaxSigninSessionDuration=True)
    for name, value in (("ContextProvider", {"SubjectSourceKey": "sub"}), ("IdentityCenterInstanceArn", "arn:aws:sso:::instance/a")):
        assert refusal(iam.CreateOpenIDConnectProvider, Url=f"https://{unique}.invalid", **{name: value}) == (
            "InvalidInput", f"Lockstep does not offer {name}.")
