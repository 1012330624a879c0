"""Users and roles in practice: boto3 and the AWS CLI with access keys of five users, and boto3 with a role that it assumes."""

import datetime
import json

import boto3
import pytest
from conftest import ACCOUNT, ENDPOINT, REGION, Cli, make_client, refusal

DENIED = ("AccessDenied", "AccessDeniedException")


def allow(actions, resource="*"):
    return {"Effect": "Allow", "Action": actions, "Resource": resource}


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


@pytest.fixture(scope="module")
def iam():
    return make_client("iam")


@pytest.fixture
def make_user(iam, unique):
    """Creates a user with a policy of these statements, and returns its access key."""
    made = []

    def make(name, *statements):
        name = f"{name}-{unique}"
        iam.create_user(UserName=name)
        made.append(name)
        if statements:
            iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=policy(*statements))
        return iam.create_access_key(UserName=name)["AccessKey"]

    yield make
    for name in made:
        for key in iam.list_access_keys(UserName=name)["AccessKeyMetadata"]:
            iam.delete_access_key(UserName=name, AccessKeyId=key["AccessKeyId"])
        for inline in iam.list_user_policies(UserName=name)["PolicyNames"]:
            iam.delete_user_policy(UserName=name, PolicyName=inline)
        for attached in iam.list_attached_user_policies(UserName=name)["AttachedPolicies"]:
            iam.detach_user_policy(UserName=name, PolicyArn=attached["PolicyArn"])
        iam.delete_user(UserName=name)


def test_five_users(make_user, key, ssm, unique):
    parameter, secret = f"/{unique}/url", f"{unique}/password"
    ssm.put_parameter(Name=parameter, Value="first", Type="String")
    make_client("secretsmanager").create_secret(Name=secret, SecretString="first")
    calls = {
        "list keys": ("kms", "list_keys", {}),
        "encrypt": ("kms", "encrypt", {"KeyId": key["KeyId"], "Plaintext": b"hello"}),
        "read parameter": ("ssm", "get_parameter", {"Name": parameter}),
        "write parameter": ("ssm", "put_parameter", {"Name": parameter, "Value": "second", "Overwrite": True}),
        "describe secret": ("secretsmanager", "describe_secret", {"SecretId": secret}),
        "read secret": ("secretsmanager", "get_secret_value", {"SecretId": secret}),
    }
    parameters = f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter/{unique}/*"
    users = {
        "nobody": ([], set()),
        "developer": ([allow("ssm:*Parameter", parameters)], {"read parameter", "write parameter"}),
        "encrypter": ([allow("kms:Encrypt", key["Arn"])], {"encrypt"}),
        "keeper": (
            [allow("secretsmanager:*"), {"Effect": "Deny", "Action": "secretsmanager:GetSecretValue", "Resource": "*"}],
            {"describe secret"}),
        "administrator": ([allow("*")], set(calls)),
    }
    for user, (statements, allowed) in users.items():
        access_key = make_user(user, *statements)
        credentials = access_key["AccessKeyId"], access_key["SecretAccessKey"]
        named = f"User: arn:aws:iam::{ACCOUNT}:user/{user}-{unique} is not authorized to perform: "
        for name, (service, operation, arguments) in calls.items():
            call = getattr(make_client(service, *credentials), operation)
            if name in allowed:
                call(**arguments)
            else:
                code, message = refusal(call, **arguments)
                assert code == "AccessDeniedException" and named in message, f"{user}: {name}: {code}: {message}"
        cli = Cli(**dict(zip(("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"), credentials)))
        if "encrypt" in allowed:
            cli("kms", "encrypt", "--key-id", key["KeyId"], "--plaintext", "hello")
        else:
            refused = cli.refused("kms", "encrypt", "--key-id", key["KeyId"], "--plaintext", "hello")
            assert "AccessDeniedException" in refused and named in refused, f"{user}: {refused}"


def test_a_role_that_boto3_assumes_again_before_it_expires(make_user, iam, unique, tmp_path, monkeypatch):
    access_key = make_user("assumer", allow("sts:AssumeRole"))
    role = f"app-{unique}"
    trust = policy({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}})
    arn = iam.create_role(RoleName=role, AssumeRolePolicyDocument=trust)["Role"]["Arn"]
    iam.put_role_policy(RoleName=role, PolicyName="own", PolicyDocument=policy(allow("kms:ListKeys")))

    (tmp_path / "config").write_text(
        f"[profile app]\nrole_arn = {arn}\nsource_profile = user\nduration_seconds = 900\nrole_session_name = shop\n")
    (tmp_path / "credentials").write_text(
        f"[user]\naws_access_key_id = {access_key['AccessKeyId']}\naws_secret_access_key = {access_key['SecretAccessKey']}\n")
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.delenv(name)
    monkeypatch.setenv("AWS_CONFIG_FILE", str(tmp_path / "config"))
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", str(tmp_path / "credentials"))
    monkeypatch.setenv("AWS_ENDPOINT_URL", ENDPOINT)
    session = boto3.session.Session(profile_name="app", region_name=REGION)
    kms, sts = session.client("kms"), session.client("sts")
    # botocore requests new credentials in their last five minutes. With its clock ahead, it does so before each call.
    ahead = datetime.timedelta(minutes=11)
    monkeypatch.setattr(session.get_credentials(), "_time_fetcher", lambda: datetime.datetime.now(datetime.timezone.utc) + ahead)
    seen = set()
    for _ in range(2):
        assert kms.list_keys()["ResponseMetadata"]["HTTPStatusCode"] == 200
        assert sts.get_caller_identity()["Arn"] == f"arn:aws:sts::{ACCOUNT}:assumed-role/{role}/shop"
        seen.add(session.get_credentials().get_frozen_credentials().access_key)
    assert len(seen) == 2, "the role was assumed again"
    with pytest.raises(kms.exceptions.ClientError) as refused:
        kms.create_key()
    assert refused.value.response["Error"]["Code"] in DENIED
    iam.delete_role_policy(RoleName=role, PolicyName="own")
    iam.delete_role(RoleName=role)
    with pytest.raises(kms.exceptions.ClientError):
        kms.list_keys()
