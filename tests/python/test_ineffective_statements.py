"""The warnings of ListReaders and CheckPolicy over AWS JSON. Real calls show whether each Deny applies."""

import json
import os
import pathlib
import re

import boto3
import botocore.auth
import botocore.awsrequest
import pytest
import requests
from botocore.exceptions import ClientError
from conftest import ACCOUNT, ENDPOINT, REGION, make_client
from waiting import SECONDS_MAX

CRATES = pathlib.Path(__file__).parents[2] / "crates"
OWNER = {"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "kms:*", "Resource": "*"}
ALIAS = "its Resource names an alias, but calls are authorized on the ARN of the key"
UNKNOWN = "its Action matches no known action"


def review(operation, **request):
    body = json.dumps(request).encode()
    headers = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": f"LockstepAccessReview.{operation}"}
    signed = botocore.awsrequest.AWSRequest("POST", f"{ENDPOINT}/", headers, body)
    credentials = boto3.Session(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]).get_credentials()
    botocore.auth.SigV4Auth(credentials, "lockstep", REGION).add_auth(signed)
    response = requests.post(signed.url, data=body, headers=dict(signed.headers.items()), timeout=SECONDS_MAX)
    assert response.ok, response.text
    return response.json().get("Warnings", [])


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def deny(action, resource, **more):
    return {"Sid": "No", "Effect": "Deny", "Action": action, "Resource": resource, **more}


def is_denied(call, **request):
    try:
        call(**request)
    except ClientError as error:
        if not error.response["Error"]["Code"].startswith("AccessDenied"):
            raise
        return True
    return False


def sentences(number, cause):
    return [f'Statement {number} ("No") can never apply: {cause}.'] if cause else []


def check_readers(expected, **resource):
    """Each warning of ListReaders also names its policy."""
    warnings = review("ListReaders", **resource)
    assert len(warnings) == len(expected), warnings
    assert all(sentence in warning for sentence, warning in zip(expected, warnings, strict=True)), warnings


@pytest.mark.parametrize(("action", "resource", "cause"), [
    ("kms:Decrypt", "{alias}", ALIAS),
    ("kms:Decrypt", "arn:aws:kms:*:*:alias/*", ALIAS),
    ("kms:Decrypt", "{key}0", "its Resource does not match this key"),
    ("kms: Decrypt", "*", "its Action has a space, and matches no action"),
    ("kms:Decrpyt", "*", UNKNOWN),
    ("secretsmanager:GetSecretValue", "*", "its Action matches no action that this key's policy decides"),
    ("kms:Decrypt", "{key}", None),
    ("KMS:de?rypt", f"arn:aws:kms:{REGION}:{ACCOUNT}", None),
    (["kms:Decrpyt", "kms:Decrypt"], "*", None),
])
def test_a_deny_of_a_key_policy_is_named_unless_it_applies(kms, key, unique, action, resource, cause):
    alias = f"alias/{unique}"
    kms.create_alias(AliasName=alias, TargetKeyId=key["KeyId"])
    secret = make_client("secretsmanager").create_secret(Name=unique, SecretString="x", KmsKeyId=key["Arn"])["ARN"]
    resource = resource.format(key=key["Arn"], alias=f"arn:aws:kms:{REGION}:{ACCOUNT}:{alias}")
    policy = document(OWNER, deny(action, resource, Principal="*"))
    kms.put_key_policy(KeyId=key["KeyId"], Policy=policy)

    blob = kms.encrypt(KeyId=alias, Plaintext=b"x")["CiphertextBlob"]
    assert is_denied(kms.decrypt, KeyId=alias, CiphertextBlob=blob) == (cause is None)
    assert review("CheckPolicy", Policy=policy, Kind="key", Arn=key["Arn"]) == sentences(2, cause)
    check_readers(sentences(2, cause), KeyId=alias)
    check_readers(sentences(2, cause), SecretId=secret)


@pytest.mark.parametrize(("action", "resource", "cause"), [
    ("GetSecretValue", "{partial}", "its Resource does not match this secret"),
    ("GetSecretVaule", "*", UNKNOWN),
    ("BatchGetSecretValue", "*", "its Action matches no action that this secret's policy decides"),
    ("GetSecretValue", "{partial}-??????", None),
])
def test_a_deny_of_a_secret_is_named_unless_it_applies(unique, action, resource, cause):
    secrets = make_client("secretsmanager")
    arn = secrets.create_secret(Name=unique, SecretString="x")["ARN"]
    policy = document(deny(f"secretsmanager:{action}", resource.format(partial=arn[:-7]), Principal="*"))
    secrets.put_resource_policy(SecretId=arn, ResourcePolicy=policy)

    assert is_denied(secrets.get_secret_value, SecretId=arn) == (cause is None)
    assert len(secrets.batch_get_secret_value(SecretIdList=[arn])["SecretValues"]) == (1 if cause else 0)
    assert review("CheckPolicy", Policy=policy, Kind="resource", Arn=arn) == sentences(1, cause)
    check_readers(sentences(1, cause), SecretId=arn)


@pytest.mark.parametrize(("suffix", "cause"), [("/*", "its Resource does not match this parameter"), ("", None)])
def test_a_deny_of_a_parameter_is_named_unless_it_applies(ssm, unique, suffix, cause):
    ssm.put_parameter(Name=unique, Value="x", Type="String", Tier="Advanced")
    arn = ssm.get_parameter(Name=unique)["Parameter"]["ARN"]
    policy = document(deny("ssm:GetParameter", arn + suffix, Principal="*"))
    ssm.put_resource_policy(ResourceArn=arn, Policy=policy)

    assert is_denied(ssm.get_parameter, Name=unique) == (cause is None)
    assert review("CheckPolicy", Policy=policy, Kind="resource", Arn=arn) == sentences(1, cause)
    check_readers(sentences(1, cause), ParameterName=unique)


@pytest.mark.parametrize(("resource", "cause"), [("alias/*", ALIAS), ("key/*", None)])
def test_a_deny_of_a_user_is_named_unless_it_applies(kms, key, unique, resource, cause):
    iam = make_client("iam")
    kms.create_alias(AliasName=f"alias/{unique}", TargetKeyId=key["KeyId"])
    policy = document({"Effect": "Allow", "Action": "kms:*", "Resource": "*"}, deny("kms:Encrypt", f"arn:aws:kms:*:*:{resource}"))
    iam.create_user(UserName=unique)
    iam.put_user_policy(UserName=unique, PolicyName="own", PolicyDocument=policy)
    access_key = iam.create_access_key(UserName=unique)["AccessKey"]
    user = make_client("kms", access_key["AccessKeyId"], access_key["SecretAccessKey"])

    assert is_denied(user.encrypt, KeyId=f"alias/{unique}", Plaintext=b"x") == (cause is None)
    assert review("CheckPolicy", Policy=policy, Kind="identity") == sentences(2, cause)


def test_policies_that_are_not_stored_are_checked():
    incomplete = {"Sid": "No", "Effect": "Deny", "Principal": {"AWS": "*"}, "Action": "kms:Decrypt"}
    assert review("CheckPolicy", Policy=document(OWNER, incomplete), Kind="key") == sentences(2, "it has no Resource")
    for action, cause in [("sts:AsumeRole", UNKNOWN), ("sts:AssumeRoleWithSAML", None)]:
        assert review("CheckPolicy", Policy=document({**incomplete, "Action": action}), Kind="trust") == sentences(1, cause)


def test_the_server_and_the_console_know_the_same_actions():
    """A name that fails here is missing in unimplemented_actions.txt or policy_names.js."""
    script = (CRATES / "gateway/console/assets/policy_names.js").read_text().split("export const CONDITION_KEYS")[0]
    services = re.findall(r"^  '?([\w-]+)'?: \[(.*?)\],$", script, re.DOTALL | re.MULTILINE)
    actions = sorted(f"{service}:{name}" for service, names in services for name in re.findall(r"\w+", names))
    lines = (CRATES / "security/access/src/policy/unimplemented_actions.txt").read_text().splitlines()
    rows = [line.split() for line in lines if not line.startswith("#")]
    assert {"ssm:SendCommand"} < {f"{service}:{name}" for service, *names in rows for name in names} <= set(actions)

    statements = [{"Effect": "Deny", "Action": action, "Resource": "*"} for action in actions]
    assert review("CheckPolicy", Policy=document(*statements), Kind="identity") == []
