"""Resource policies of secrets, and secrets that two accounts use."""

import json

import pytest
from conftest import make_client
from identities import service, signer
from wires import ACCOUNT, code_of, create_key, other_account, refusal

PUBLIC = ("PublicPolicyException", "You can not attach a resource policy that grants Public access to your secret.")
NO_KEY = ("AccessDeniedException", "Access to KMS is not allowed")


def policy(*statements):
    """Returns a policy of statements, each with an effect, an account, an action and conditions."""
    return json.dumps({"Version": "2012-10-17", "Statement": [
        {"Effect": effect, "Principal": {"AWS": account}, "Action": action, "Resource": "*", "Condition": conditions}
        for effect, account, action, conditions in statements]})


def allow(account, action="secretsmanager:*", **conditions):
    return policy(("Allow", account, action, conditions))


@pytest.fixture
def name(wire, unique):
    name = f"policies/{unique}"
    wire.secrets.CreateSecret(Name=name, SecretString="one")
    return name


def test_a_policy_comes_and_goes(wire, name):
    arn = wire.secrets.DescribeSecret(SecretId=name)["ARN"]
    told = {"ARN": arn, "Name": name, "PolicyName": "default"}
    assert wire.secrets.GetResourcePolicy(SecretId=name) == told
    assert wire.secrets.ListResourcePolicies(SecretId=name) == {"ResourcePolicies": []}
    document = " " + allow(ACCOUNT)
    assert wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=document) == told
    assert wire.secrets.GetResourcePolicy(SecretId=arn) == {**told, "ResourcePolicy": document}
    assert wire.secrets.ListResourcePolicies(SecretId=name) == {"ResourcePolicies": [{"PolicyName": "default"}]}
    for _ in range(2):
        assert wire.secrets.DeleteResourcePolicy(SecretId=name) == told
    assert wire.secrets.GetResourcePolicy(SecretId=name) == told


@pytest.mark.parametrize("document, fault", [
    ("no JSON", "a syntax error"), ("{}", "a syntax error"),
    (allow(ACCOUNT, StringEqual={"aws:username": "x"}), "a syntax error"),
    (allow(f"arn:aws:iam::{ACCOUNT}:role/none"), "an unsupported principal"),
])
def test_what_is_no_policy_is_refused(wire, name, document, fault):
    refused = ("MalformedPolicyDocumentException", f"This resource policy contains {fault}.")
    assert refusal(wire.secrets.PutResourcePolicy, SecretId=name, ResourcePolicy=document) == refused
    assert refusal(wire.secrets.ValidateResourcePolicy, ResourcePolicy=document) == refused


def test_a_statement_without_actions_is_a_finding_and_is_not_attached(wire, name):
    statement = {"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Resource": "*"}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    finding = {"CheckName": "SyntaxCheck", "ErrorMessage": "Policy statement must contain actions."}
    for secret in {}, {"SecretId": name}:
        assert wire.secrets.ValidateResourcePolicy(ResourcePolicy=document, **secret) == {
            "PolicyValidationPassed": False, "ValidationErrors": [finding]}
    assert code_of(wire.secrets.PutResourcePolicy, SecretId=name, ResourcePolicy=document) == "MalformedPolicyDocumentException"


def test_a_policy_is_for_one_user_and_not_for_the_next_of_that_name(wire, name, unique):
    iam, user = service(), f"reader-{unique}"
    arn = iam.CreateUser(UserName=user)["User"]["Arn"]
    reader = signer(iam, user)
    assert code_of(reader.secrets.GetSecretValue, SecretId=name) == "AccessDeniedException"
    document = allow(arn, "secretsmanager:GetSecretValue")
    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=document)
    assert wire.secrets.GetResourcePolicy(SecretId=name)["ResourcePolicy"] == document
    assert reader.secrets.GetSecretValue(SecretId=name)["SecretString"] == "one"

    iam.DeleteAccessKey(UserName=user, AccessKeyId=reader.access_key)
    iam.DeleteUser(UserName=user)
    iam.CreateUser(UserName=user)
    assert code_of(signer(iam, user).secrets.GetSecretValue, SecretId=name) == "AccessDeniedException"
    (statement,) = json.loads(wire.secrets.GetResourcePolicy(SecretId=name)["ResourcePolicy"])["Statement"]
    assert statement["Principal"]["AWS"].startswith("AIDA")


def test_a_denial_names_the_secret_that_was_not_created(unique):
    iam, user = service(), f"creator-{unique}"
    iam.CreateUser(UserName=user)
    code, text = refusal(signer(iam, user).secrets.CreateSecret, Name=unique, SecretString="v")
    assert code == "AccessDeniedException"
    assert f"secretsmanager:CreateSecret on resource: {unique} because no identity-based policy allows" in text


def test_public_policies_are_blocked_on_demand(wire, name):
    put = {"SecretId": name, "BlockPublicPolicy": True}
    assert refusal(wire.secrets.PutResourcePolicy, **put, ResourcePolicy=allow("*")) == PUBLIC
    of_account = {"StringEquals": {"aws:PrincipalAccount": ACCOUNT}}
    wire.secrets.PutResourcePolicy(**put, ResourcePolicy=allow("*", **of_account))
    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=allow("*"))

    answer = wire.secrets.ValidateResourcePolicy(ResourcePolicy=allow("*"))
    assert answer == {"PolicyValidationPassed": False, "ValidationErrors": [
        {"CheckName": "BlockPublicPolicyCheck", "ErrorMessage": PUBLIC[1]}]}
    locked = policy(("Deny", "*", "secretsmanager:*", {}))
    (error,) = wire.secrets.ValidateResourcePolicy(SecretId=name, ResourcePolicy=locked)["ValidationErrors"]
    assert error["ErrorMessage"] == "This resource policy will not allow you to manage this secret in the future."
    assert wire.secrets.ValidateResourcePolicy(SecretId=name, ResourcePolicy=allow(ACCOUNT))["PolicyValidationPassed"]


def test_a_valid_policy_has_an_empty_list_of_errors():
    """Only over AWS's own protocol, because protobuf does not distinguish an empty list from an absent one."""
    answer = make_client("secretsmanager").validate_resource_policy(ResourcePolicy=allow(ACCOUNT))
    assert (answer["PolicyValidationPassed"], answer["ValidationErrors"]) == (True, [])


@pytest.mark.parametrize("operation, arguments, code", [
    ("PutResourcePolicy", {"ResourcePolicy": allow(ACCOUNT), "PolicyName": "other"}, "InvalidParameterException"),
    ("DeleteResourcePolicy", {"PolicyName": "other"}, "InvalidParameterException"),
    ("GetResourcePolicy", {"PolicyName": "other"}, "ResourceNotFoundException"),
    ("ListResourcePolicies", {"NextToken": "x"}, "InvalidNextTokenException"),
])
def test_a_secret_has_one_policy(wire, name, operation, arguments, code):
    assert code_of(getattr(wire.secrets, operation), SecretId=name, **arguments) == code
    assert code_of(getattr(wire.secrets, operation), SecretId=f"{name}-none", **{
        key: value for key, value in arguments.items() if key == "ResourcePolicy"}) == "ResourceNotFoundException"


def test_the_policy_of_a_secret_that_waits_for_its_deletion(wire, name):
    wire.secrets.DeleteSecret(SecretId=name)
    assert code_of(wire.secrets.GetResourcePolicy, SecretId=name) == "InvalidRequestException"


def test_a_denial_wins_and_looks_at_conditions(wire, name):
    wire.secrets.PutSecretValue(SecretId=name, SecretString="two")
    former = {"StringEquals": {"secretsmanager:VersionStage": "AWSPREVIOUS"}}
    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=policy(
        ("Deny", "*", "secretsmanager:GetSecretValue", former)))
    arn = wire.secrets.GetSecretValue(SecretId=name)["ARN"]
    # AWS names the secret as the request did: https://github.com/cloud-custodian/cloud-custodian/pull/10055
    for secret in (name, arn):
        code, text = refusal(wire.secrets.GetSecretValue, SecretId=secret, VersionStage="AWSPREVIOUS")
        assert code == "AccessDeniedException"
        assert f"on resource: {secret} with an explicit deny in a resource-based policy" in text


def test_nobody_loses_a_secret_by_its_tags(wire, name):
    wire.secrets.TagResource(SecretId=name, Tags=[{"Key": "team", "Value": "a"}])
    untagged = {"Null": {"aws:ResourceTag/team": "true"}}
    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=policy(("Deny", "*", "secretsmanager:*", untagged)))
    assert code_of(wire.secrets.UntagResource, SecretId=name, TagKeys=["team"]) == "AccessDeniedException"
    wire.secrets.UntagResource(SecretId=name, TagKeys=["other"])


def test_another_account_uses_a_secret_that_is_open_to_it(wire, name):
    other, account = other_account(wire)
    both = policy(("Allow", [ACCOUNT, account], "kms:*", {}))
    key = create_key(wire, Policy=both)
    arn = wire.secrets.UpdateSecret(SecretId=name, KmsKeyId=key["KeyId"])["ARN"]
    stranger = refusal(other.secrets.GetSecretValue, SecretId=arn)
    assert stranger[0] == "AccessDeniedException"
    unknown = arn.replace("policies/", "unknown/")
    code, text = refusal(other.secrets.GetSecretValue, SecretId=unknown)
    assert (code, text.replace("unknown/", "policies/")) == stranger

    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=allow(account))
    assert other.secrets.GetSecretValue(SecretId=arn)["SecretString"] == "one"
    other.secrets.PutSecretValue(SecretId=arn, SecretString="two")
    assert wire.secrets.GetSecretValue(SecretId=name)["SecretString"] == "two"
    assert code_of(other.secrets.GetSecretValue, SecretId=name) == "ResourceNotFoundException"

    wire.secrets.UpdateSecret(SecretId=name, KmsKeyId="alias/aws/secretsmanager")
    assert other.secrets.GetSecretValue(SecretId=arn)["SecretString"] == "two", "the former key still opens it"
    wire.secrets.PutSecretValue(SecretId=name, SecretString="three")
    assert code_of(other.secrets.GetSecretValue, SecretId=arn) == "InvalidRequestException"
    wire.secrets.DeleteResourcePolicy(SecretId=name)
    assert refusal(other.secrets.GetSecretValue, SecretId=arn) == stranger


def test_a_secret_is_encrypted_under_a_key_of_another_account(wire, unique):
    other, account = other_account(wire)
    key = create_key(other)["Arn"]
    create = {"Name": f"policies/{unique}", "SecretString": "v", "KmsKeyId": key}
    assert refusal(wire.secrets.CreateSecret, **create) == NO_KEY
    other.kms.PutKeyPolicy(KeyId=key, Policy=policy(("Allow", [ACCOUNT, account], "kms:*", {})))
    wire.secrets.CreateSecret(**create)
    assert wire.secrets.GetSecretValue(SecretId=create["Name"])["SecretString"] == "v"


@pytest.mark.parametrize("condition", ["aws:ResourceTag/team", "secretsmanager:ResourceTag/team"])
def test_tags_decide_who_reads(wire, name, condition):
    other, account = other_account(wire)
    arn = wire.secrets.DescribeSecret(SecretId=name)["ARN"]
    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=allow(account, StringEquals={condition: "a"}))
    for value, allowed in [(None, False), ("b", False), ("a", True)]:
        if value:
            wire.secrets.TagResource(SecretId=name, Tags=[{"Key": "team", "Value": value}])
        if allowed:
            assert other.secrets.DescribeSecret(SecretId=arn)["Name"] == name
        else:
            assert code_of(other.secrets.DescribeSecret, SecretId=arn) == "AccessDeniedException"


def test_tags_of_the_request_decide(wire, name):
    wire.secrets.PutResourcePolicy(SecretId=name, ResourcePolicy=policy(
        ("Deny", "*", "secretsmanager:TagResource", {"StringNotEquals": {"aws:RequestTag/team": ["a", "b"]}}),
        ("Deny", "*", "secretsmanager:*tagResource", {"ForAnyValue:StringEquals": {"aws:TagKeys": ["owner"]}})))

    def tag(**tags):
        return wire.secrets.TagResource(
            SecretId=name, Tags=[{"Key": key, "Value": value} for key, value in tags.items()])

    assert tag(team="a") == {} and tag(team="b", cost="1") == {}
    for refused in [{"team": "c"}, {"cost": "1"}, {"team": "a", "owner": "x"}]:
        assert code_of(tag, **refused) == "AccessDeniedException"
    assert code_of(wire.secrets.UntagResource, SecretId=name, TagKeys=["owner"]) == "AccessDeniedException"
    assert wire.secrets.UntagResource(SecretId=name, TagKeys=["cost"]) == {}
