"""A retried write compares values only for a caller who may know the stored one. No other account uses the default key."""

import json
import uuid

import pytest
import wires
from identities import policy, service, signer
from wires import create_key, other_account, refusal

WRITES = ["CreateSecret", "PutSecretValue", "UpdateSecret"]
DEFAULT_KEY = (
    "InvalidRequestException",
    "You can't access a secret from a different AWS account if you encrypt the secret with the default KMS service key.")


@pytest.fixture(scope="module")
def owner():
    return wires.Aws()


@pytest.fixture(scope="module")
def users(owner):
    """Returns a user who may only write, one who is denied reading, and one who may also read."""
    iam = service(owner)
    everything = policy("secretsmanager:*")
    documents = {
        "writes": [policy([f"secretsmanager:{write}" for write in WRITES])],
        "denied": [everything, policy("secretsmanager:GetSecretValue", "Deny")],
        "reads": [everything],
    }
    callers = {}
    for kind, own in documents.items():
        name = f"{kind}-{uuid.uuid4().hex[:12]}"
        iam.CreateUser(UserName=name)
        for number, document in enumerate(own):
            iam.PutUserPolicy(UserName=name, PolicyName=f"own-{number}", PolicyDocument=document)
        callers[kind] = signer(iam, name)
    return callers


def writer(caller, operation, name, token):
    """Returns a function that writes a value with the token."""
    named = {"Name" if operation == "CreateSecret" else "SecretId": name}
    return lambda value: getattr(caller.secrets, operation)(ClientRequestToken=token, SecretString=value, **named)


@pytest.mark.parametrize("operation", WRITES)
def test_only_a_reader_learns_whether_a_guess_is_right(owner, users, unique, operation):
    token = owner.secrets.CreateSecret(Name=unique, SecretString="right")["VersionId"]
    for kind in "writes", "denied":
        guess = writer(users[kind], operation, unique, token)
        right, wrong = refusal(guess, value="right"), refusal(guess, value="wrong")
        assert right == wrong and right[0] == "ResourceExistsException", kind
    assert writer(users["reads"], operation, unique, token)("right")["VersionId"] == token


@pytest.mark.parametrize("operation", WRITES)
@pytest.mark.parametrize("kind", ["writes", "denied"])
def test_a_caller_who_cannot_read_retries_its_own_write(owner, users, unique, operation, kind):
    if operation != "CreateSecret":
        owner.secrets.CreateSecret(Name=unique, SecretString="first")
    token = str(uuid.uuid4())
    write = writer(users[kind], operation, unique, token)
    assert [write("own")["VersionId"] for _ in range(2)] == [token, token]
    assert refusal(write, value="other")[0] == "ResourceExistsException"


def test_another_account_cannot_use_a_secret_under_the_default_key(wire, unique):
    other, account = other_account(wire)

    def open_to_other(action):
        statement = {"Effect": "Allow", "Principal": {"AWS": [account, wires.ACCOUNT]}, "Action": action, "Resource": "*"}
        return json.dumps({"Version": "2012-10-17", "Statement": [statement]})

    arn = wire.secrets.CreateSecret(Name=unique, SecretString="one")["ARN"]
    assert refusal(other.secrets.GetSecretValue, SecretId=arn)[0] == "AccessDeniedException"
    wire.secrets.PutResourcePolicy(SecretId=arn, ResourcePolicy=open_to_other("secretsmanager:*"))
    for key in None, wire.kms.DescribeKey(KeyId="alias/aws/secretsmanager")["KeyMetadata"]["Arn"]:
        if key:
            wire.secrets.UpdateSecret(SecretId=arn, KmsKeyId=key)
        assert refusal(other.secrets.GetSecretValue, SecretId=arn) == DEFAULT_KEY
        assert refusal(other.secrets.PutSecretValue, SecretId=arn, SecretString="two") == DEFAULT_KEY
        assert refusal(other.secrets.UpdateSecret, SecretId=arn, SecretString="two") == DEFAULT_KEY
    (error,) = other.secrets.BatchGetSecretValue(SecretIdList=[arn])["Errors"]
    assert (error["ErrorCode"], error["Message"]) == DEFAULT_KEY
    assert other.secrets.DescribeSecret(SecretId=arn)["ARN"] == arn

    wire.secrets.UpdateSecret(SecretId=arn, KmsKeyId=create_key(wire, Policy=open_to_other("kms:*"))["Arn"])
    assert other.secrets.GetSecretValue(SecretId=arn)["SecretString"] == "one"
