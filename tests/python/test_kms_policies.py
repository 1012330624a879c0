"""Key policies: reading and replacing them, and what they allow to an account and to another one."""

import json

import pytest
from wires import ACCOUNT, REGION, code_of, create_key, other_account, refusal

LOCKED = "The new key policy will not allow you to update the key policy in the future."


def policy(*statements):
    """Returns a policy of statements, each with an effect, an account, an action and conditions."""
    return json.dumps({"Version": "2012-10-17", "Statement": [
        {"Effect": effect, "Principal": {"AWS": account}, "Action": action, "Resource": "*", "Condition": conditions}
        for effect, account, action, conditions in statements]})


OWNER = ("Allow", ACCOUNT, "kms:*", {})


def test_a_new_key_has_the_default_policy(wire):
    key_id = create_key(wire)["KeyId"]
    assert wire.kms.ListKeyPolicies(KeyId=key_id)["PolicyNames"] == ["default"]
    answer = wire.kms.GetKeyPolicy(KeyId=key_id)
    (statement,) = json.loads(answer["Policy"])["Statement"]
    assert answer["PolicyName"] == "default" and statement == {
        "Sid": "Enable IAM User Permissions", "Effect": "Allow", "Action": "kms:*", "Resource": "*",
        "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}}


def test_a_policy_is_read_in_the_layout_of_aws(wire):
    first, second = policy(OWNER), policy(("Allow", [ACCOUNT], ["kms:*"], {}))
    key_id = create_key(wire, Policy=first)["KeyId"]
    read = wire.kms.GetKeyPolicy(KeyId=key_id, PolicyName="default")["Policy"]
    assert read.startswith('{\n  "Version" : "2012-10-17",\n  "Statement" : [ {\n    "Effect" : "Allow",')
    assert json.loads(read) == json.loads(first)
    assert wire.kms.PutKeyPolicy(KeyId=key_id, Policy=second) == {}
    # A list with one principal is returned as a text, and other lists are unchanged.
    (statement,) = json.loads(wire.kms.GetKeyPolicy(KeyId=key_id)["Policy"])["Statement"]
    assert (statement["Principal"], statement["Action"]) == ({"AWS": ACCOUNT}, ["kms:*"])


@pytest.mark.parametrize("member", ["Action", "Resource"])
def test_a_statement_without_action_or_resource_is_rejected(wire, member):
    document = json.loads(policy(OWNER, ("Deny", "*", "kms:ScheduleKeyDeletion", {})))
    del document["Statement"][1][member]
    incomplete = json.dumps(document)
    rejected = ("MalformedPolicyDocumentException", f"Policy statement must contain {member.lower()}s.")
    key_id = create_key(wire, Policy=policy(OWNER))["KeyId"]

    assert refusal(wire.kms.CreateKey, Policy=incomplete) == rejected
    assert refusal(wire.kms.PutKeyPolicy, KeyId=key_id, Policy=incomplete) == rejected
    assert json.loads(wire.kms.GetKeyPolicy(KeyId=key_id)["Policy"]) == json.loads(policy(OWNER))


@pytest.mark.parametrize("wrong", [
    "no JSON", "{}", policy(("Allow", f"arn:aws:iam::{ACCOUNT}:role/none", "kms:*", {})),
    policy(("Allow", ACCOUNT, "kms:*", {"StringEqual": {"kms:ViaService": "x"}})),
])
def test_what_is_no_policy_is_refused(wire, wrong):
    assert code_of(wire.kms.CreateKey, Policy=wrong) == "MalformedPolicyDocumentException"
    assert code_of(wire.kms.PutKeyPolicy, KeyId=create_key(wire)["KeyId"], Policy=wrong) == (
        "MalformedPolicyDocumentException")


def test_nobody_locks_a_key_by_mistake(wire):
    locked = policy(("Allow", ACCOUNT, "kms:GetKeyPolicy", {}))
    refused = ("MalformedPolicyDocumentException", LOCKED)
    assert refusal(wire.kms.CreateKey, Policy=locked) == refused
    key_id = create_key(wire)["KeyId"]
    assert refusal(wire.kms.PutKeyPolicy, KeyId=key_id, Policy=locked) == refused
    wire.kms.PutKeyPolicy(KeyId=key_id, Policy=locked, BypassPolicyLockoutSafetyCheck=True)
    assert json.loads(wire.kms.GetKeyPolicy(KeyId=key_id)["Policy"]) == json.loads(locked)
    assert code_of(wire.kms.PutKeyPolicy, KeyId=key_id, Policy=policy(OWNER)) == "AccessDeniedException"
    assert code_of(wire.kms.ListKeyPolicies, KeyId=key_id) == "AccessDeniedException"


def test_a_denial_wins_and_looks_at_conditions(wire):
    shop = {"StringEquals": {"kms:EncryptionContext:app": "shop"}}
    key_id = create_key(wire, Policy=policy(OWNER, ("Deny", "*", "kms:Encrypt", shop)))["KeyId"]
    encrypt = {"KeyId": key_id, "Plaintext": b"p"}
    assert wire.kms.Encrypt(**encrypt, EncryptionContext={"app": "till"})["CiphertextBlob"]
    code, text = refusal(wire.kms.Encrypt, **encrypt, EncryptionContext={"app": "shop"})
    assert code == "AccessDeniedException" and "with an explicit deny in a resource-based policy" in text


def test_another_account_uses_a_key_that_is_open_to_it(wire):
    other, account = other_account(wire)
    key = create_key(wire)
    encrypt = {"KeyId": key["Arn"], "Plaintext": b"p"}
    stranger = refusal(other.kms.Encrypt, **encrypt)
    assert stranger[0] == "AccessDeniedException"
    unknown = f"arn:aws:kms:{REGION}:{ACCOUNT}:key/12345678-1234-1234-1234-123456789012"
    assert refusal(other.kms.Encrypt, KeyId=unknown, Plaintext=b"p") == stranger

    wire.kms.PutKeyPolicy(KeyId=key["KeyId"], Policy=policy(OWNER, ("Allow", account, "kms:*", {})))
    blob = other.kms.Encrypt(**encrypt)["CiphertextBlob"]
    assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"
    assert other.kms.Decrypt(CiphertextBlob=blob)["KeyId"] == key["Arn"]
    assert other.kms.Decrypt(KeyId=key["KeyId"], CiphertextBlob=blob)["KeyId"] == key["Arn"]
    assert other.kms.DescribeKey(KeyId=key["Arn"])["KeyMetadata"]["AWSAccountId"] == ACCOUNT
    # AWS offers these operations only in the key's own account.
    assert code_of(other.kms.GetKeyPolicy, KeyId=key["Arn"]) == "AccessDeniedException"
    assert code_of(other.kms.DisableKey, KeyId=key["Arn"]) == "AccessDeniedException"
    assert code_of(other.kms.Encrypt, KeyId=key["KeyId"], Plaintext=b"p") == "NotFoundException"

    wire.kms.PutKeyPolicy(KeyId=key["KeyId"], Policy=policy(OWNER))
    assert refusal(other.kms.Encrypt, **encrypt) == stranger
    assert code_of(other.kms.Decrypt, CiphertextBlob=blob) == "AccessDeniedException"


def test_services_use_a_key_as_its_policy_says(wire, unique):
    through_ssm = {"StringEquals": {"kms:ViaService": f"ssm.{REGION}.amazonaws.com"}}
    management = ("Allow", ACCOUNT, ["kms:PutKeyPolicy", "kms:DescribeKey"], {})
    key_id = create_key(wire, Policy=policy(management, ("Allow", ACCOUNT, "kms:*crypt", through_ssm)))["KeyId"]
    assert code_of(wire.kms.Encrypt, KeyId=key_id, Plaintext=b"p") == "AccessDeniedException"
    name = f"/policies/{unique}"
    wire.ssm.PutParameter(Name=name, Value="v", Type="SecureString", KeyId=key_id)
    assert wire.ssm.GetParameter(Name=name, WithDecryption=True)["Parameter"]["Value"] == "v"
    assert code_of(wire.secrets.CreateSecret, Name=name, SecretString="v", KmsKeyId=key_id) == "AccessDeniedException"

    wire.kms.PutKeyPolicy(KeyId=key_id, Policy=policy(management))
    assert code_of(wire.ssm.GetParameter, Name=name, WithDecryption=True) == "AccessDeniedException"
