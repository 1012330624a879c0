"""Grants: what they allow to another account, how they are found, and how they end."""

import pytest
from wires import ACCOUNT, REGION, code_of, create_key, other_account, refusal

DENIED = "AccessDeniedException"
ROOT = f"arn:aws:iam::{ACCOUNT}:root"


def listed(wire, key_id, **arguments):
    return [grant["GrantId"] for grant in wire.kms.ListGrants(KeyId=key_id, **arguments)["Grants"]]


def test_a_grant_lets_another_account_use_a_key_until_it_is_revoked(wire):
    other, account = other_account(wire)
    key = create_key(wire)
    encrypt = {"KeyId": key["Arn"], "Plaintext": b"p"}
    stranger = refusal(other.kms.Encrypt, **encrypt)
    assert stranger[0] == DENIED
    grant = wire.kms.CreateGrant(
        KeyId=key["KeyId"], GranteePrincipal=f"arn:aws:iam::{account}:root", Operations=["Encrypt", "Decrypt"])
    blob = other.kms.Encrypt(**encrypt, GrantTokens=[grant["GrantToken"]])["CiphertextBlob"]
    assert other.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"
    assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"
    assert code_of(other.kms.DescribeKey, KeyId=key["Arn"]) == DENIED
    assert code_of(other.kms.RevokeGrant, KeyId=key["Arn"], GrantId=grant["GrantId"]) == DENIED

    assert wire.kms.RevokeGrant(KeyId=key["KeyId"], GrantId=grant["GrantId"]) == {}
    assert refusal(other.kms.Encrypt, **encrypt, GrantTokens=[grant["GrantToken"]]) == stranger
    assert code_of(other.kms.Decrypt, CiphertextBlob=blob) == DENIED
    assert refusal(wire.kms.RevokeGrant, KeyId=key["KeyId"], GrantId=grant["GrantId"]) == (
        "NotFoundException", f"Grant ID {grant['GrantId']} not found")


@pytest.mark.parametrize("constraint, context, allowed", [
    ("EncryptionContextEquals", {"app": "shop"}, True),
    ("EncryptionContextEquals", {"app": "shop", "stage": "x"}, False),
    ("EncryptionContextEquals", {}, False),
    ("EncryptionContextSubset", {"app": "shop", "stage": "x"}, True),
    ("EncryptionContextSubset", {"app": "till"}, False),
])
def test_a_constraint_looks_at_the_encryption_context(wire, constraint, context, allowed):
    other, account = other_account(wire)
    key = create_key(wire)
    wire.kms.CreateGrant(
        KeyId=key["KeyId"], GranteePrincipal=account, Operations=["Encrypt"], Constraints={constraint: {"app": "shop"}})
    encrypt = {"KeyId": key["Arn"], "Plaintext": b"p", "EncryptionContext": context}
    if allowed:
        assert other.kms.Encrypt(**encrypt)["KeyId"] == key["Arn"]
    else:
        assert code_of(other.kms.Encrypt, **encrypt) == DENIED


def test_a_grant_is_shown_as_it_was_created(wire):
    key = create_key(wire)
    assert listed(wire, key["KeyId"]) == []
    constraints = {"EncryptionContextSubset": {"app": "shop"}}
    request = {"KeyId": key["KeyId"], "GranteePrincipal": ROOT, "RetiringPrincipal": ROOT, "Name": "shop",
               "Operations": ["DescribeKey", "RetireGrant", "Encrypt", "Decrypt"], "Constraints": constraints}
    grant = wire.kms.CreateGrant(**request)
    (entry,) = wire.kms.ListGrants(KeyId=key["Arn"])["Grants"]
    assert entry.pop("CreationDate")
    assert entry == {
        "KeyId": key["Arn"], "GrantId": grant["GrantId"], "Name": "shop", "GranteePrincipal": ROOT,
        "RetiringPrincipal": ROOT, "IssuingAccount": ROOT,
        "Operations": ["Decrypt", "Encrypt", "RetireGrant", "DescribeKey"],
        "Constraints": constraints}
    again = wire.kms.CreateGrant(**request)
    assert again["GrantId"] == grant["GrantId"] and again["GrantToken"] != grant["GrantToken"]
    assert wire.kms.CreateGrant(**{**request, "Operations": ["Encrypt"]})["GrantId"] != grant["GrantId"]
    assert len(listed(wire, key["KeyId"])) == 2


def test_grants_come_in_pages(wire):
    other, account = other_account(wire)
    key_id = create_key(wire)["KeyId"]
    ids = [wire.kms.CreateGrant(KeyId=key_id, GranteePrincipal=grantee, Operations=["Encrypt"])["GrantId"]
           for grantee in (ACCOUNT, account, ACCOUNT)]
    pages = [[grant["GrantId"] for grant in page] for page in wire.kms.pages("ListGrants", 2, KeyId=key_id)]
    assert pages == [sorted(ids)[:2], sorted(ids)[2:]]
    assert listed(wire, key_id, GranteePrincipal=account) == [ids[1]]
    assert listed(wire, key_id, GrantId=ids[2]) == [ids[2]]
    assert code_of(wire.kms.ListGrants, KeyId=key_id, Marker="x") == "InvalidMarkerException"


def test_a_grant_is_retired_by_token_or_by_id_by_whom_it_names(wire):
    other, account = other_account(wire)
    key = create_key(wire)
    request = {"KeyId": key["KeyId"], "GranteePrincipal": ACCOUNT, "Operations": ["Encrypt"]}
    kept, first, second = [
        wire.kms.CreateGrant(**request, **retiring) for retiring in ({}, *[{"RetiringPrincipal": account}] * 2)]
    retirable = [grant["GrantId"] for page in other.kms.pages("ListRetirableGrants", 100, RetiringPrincipal=account)
                 for grant in page if grant["KeyId"] == key["Arn"]]
    assert retirable == sorted([first["GrantId"], second["GrantId"]])
    assert code_of(wire.kms.ListRetirableGrants, RetiringPrincipal=account) == DENIED

    assert code_of(other.kms.RetireGrant, GrantToken=kept["GrantToken"]) == DENIED
    assert other.kms.RetireGrant(GrantToken=first["GrantToken"]) == {}
    assert other.kms.RetireGrant(KeyId=key["Arn"], GrantId=second["GrantId"]) == {}
    assert listed(wire, key["KeyId"]) == [kept["GrantId"]]
    # AWS does not reveal whether there is such a grant.
    assert code_of(wire.kms.RetireGrant, KeyId=key["Arn"], GrantId="0" * 64) == DENIED
    assert wire.kms.RetireGrant(KeyId=key["KeyId"], GrantId=kept["GrantId"]) == {}, "Terraform names the key by its id"
    assert listed(wire, key["KeyId"]) == []
    assert code_of(wire.kms.RetireGrant, GrantToken="forged") == "InvalidGrantTokenException"
    encrypt = {"KeyId": key["KeyId"], "Plaintext": b"p"}
    assert code_of(wire.kms.Encrypt, **encrypt, GrantTokens=["forged"]) == "InvalidGrantTokenException"
    assert wire.kms.Encrypt(**encrypt, GrantTokens=[first["GrantToken"]]), "its grant is gone"
    for operation in ("ListGrants", "RetireGrant", "RevokeGrant"):
        assert code_of(getattr(wire.kms, operation), KeyId=key["Arn"], GrantId="forged") == "InvalidGrantIdException"


def test_a_grantee_passes_on_no_more_than_it_has(wire):
    other, account = other_account(wire)
    key = create_key(wire)
    wire.kms.CreateGrant(KeyId=key["KeyId"], GranteePrincipal=account, Operations=["Encrypt", "CreateGrant"])
    passed_on = {"KeyId": key["Arn"], "GranteePrincipal": ACCOUNT}
    assert other.kms.CreateGrant(**passed_on, Operations=["Encrypt"])["GrantId"]
    assert code_of(other.kms.CreateGrant, **passed_on, Operations=["Encrypt", "Decrypt"]) == DENIED


@pytest.mark.parametrize("change, code", [
    ({"GranteePrincipal": f"arn:aws:iam::{ACCOUNT}:role/none"}, "InvalidArnException"),
    ({"GranteePrincipal": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/k"}, "InvalidArnException"),
    ({"Operations": ["Sign"]}, "ValidationException"),
    ({"Operations": ["CreateGrant"]}, "ValidationException"),
    ({"Operations": ["ListGrants"]}, "ValidationException"),
    ({"Constraints": {"EncryptionContextEquals": {"a": "b"}, "EncryptionContextSubset": {"a": "b"}}},
     "ValidationException"),
    ({"DryRun": True}, "DryRunOperationException"),
])
def test_what_is_no_grant_is_refused(wire, change, code):
    key_id = create_key(wire)["KeyId"]
    request = {"KeyId": key_id, "GranteePrincipal": ACCOUNT, "Operations": ["Encrypt"], **change}
    assert code_of(wire.kms.CreateGrant, **request) == code
    assert listed(wire, key_id) == []


def test_a_grant_to_a_service_needs_a_source_and_is_listed(wire, unique):
    key, service = create_key(wire)["KeyId"], f"{unique}.amazonaws.com"
    grant = {"GranteeServicePrincipal": service, "RetiringServicePrincipal": service, "Operations": ["Encrypt"]}
    assert code_of(wire.kms.CreateGrant, KeyId=key, **grant) == "ValidationException"
    grant["Constraints"] = {"SourceArn": f"arn:aws:secretsmanager:{REGION}:{ACCOUNT}:secret:a-AbCdEf"}
    grant_id = wire.kms.CreateGrant(KeyId=key, **grant)["GrantId"]
    wire.kms.CreateGrant(KeyId=key, GranteePrincipal=ROOT, Operations=["Encrypt"])
    assert listed(wire, key, GranteeServicePrincipal=service) == [grant_id]
    [entry] = wire.kms.ListRetirableGrants(RetiringServicePrincipal=service)["Grants"]
    assert {name: entry[name] for name in grant} == grant and "GranteePrincipal" not in entry
    wire.kms.RevokeGrant(KeyId=key, GrantId=grant_id)
    assert wire.kms.ListRetirableGrants(RetiringServicePrincipal=service)["Grants"] == []
