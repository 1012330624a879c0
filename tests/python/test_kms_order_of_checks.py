"""A request with several faults gets the error that AWS checks first."""

import identities
import pytest
from wires import code_of, create_key

HMAC = {"KeySpec": "HMAC_256", "KeyUsage": "GENERATE_VERIFY_MAC"}
RSA = {"KeySpec": "RSA_2048", "KeyUsage": "ENCRYPT_DECRYPT"}
SIGNING = {"KeySpec": "ECC_NIST_P256", "KeyUsage": "SIGN_VERIFY"}
OTHER_KINDS = pytest.mark.parametrize("kind", [HMAC, RSA, SIGNING], ids=["hmac", "rsa", "signing"])


@OTHER_KINDS
def test_another_key_than_that_of_the_ciphertext_is_incorrect_whatever_its_kind(wire, kind):
    own, other = create_key(wire)["KeyId"], create_key(wire, **kind)["KeyId"]
    good = wire.kms.Encrypt(KeyId=own, Plaintext=b"x")["CiphertextBlob"]
    of_garbage = "InvalidCiphertextException" if kind == RSA else "InvalidKeyUsageException"
    for blob, expected in (good, "IncorrectKeyException"), (b"no ciphertext", of_garbage):
        assert code_of(wire.kms.Decrypt, CiphertextBlob=blob, KeyId=other) == expected
        assert code_of(wire.kms.ReEncrypt, CiphertextBlob=blob, SourceKeyId=other, DestinationKeyId=own) == expected
    assert code_of(wire.kms.ReEncrypt, CiphertextBlob=good, DestinationKeyId=other) == "InvalidKeyUsageException"


@OTHER_KINDS
def test_rotation_checks_the_state_before_the_spec(wire, kind):
    key = create_key(wire, **kind)["KeyId"]

    def codes():
        calls = wire.kms.RotateKeyOnDemand, wire.kms.EnableKeyRotation, wire.kms.DisableKeyRotation
        return {code_of(call, KeyId=key) for call in calls}

    for call in wire.kms.RotateKeyOnDemand, wire.kms.EnableKeyRotation:
        assert code_of(call, KeyId=key) == "UnsupportedOperationException"
    assert wire.kms.DisableKeyRotation(KeyId=key) == {}
    wire.kms.DisableKey(KeyId=key)
    assert codes() == {"DisabledException"}
    wire.kms.ScheduleKeyDeletion(KeyId=key)
    assert codes() == {"KMSInvalidStateException"}


def test_get_public_key_checks_the_state_before_the_spec(wire):
    key = create_key(wire, **HMAC)["KeyId"]
    assert code_of(wire.kms.GetPublicKey, KeyId=key) == "UnsupportedOperationException"
    wire.kms.ScheduleKeyDeletion(KeyId=key)
    assert code_of(wire.kms.GetPublicKey, KeyId=key) == "KMSInvalidStateException"


def test_the_usage_is_checked_before_the_state(wire):
    key = create_key(wire, **HMAC)["KeyId"]
    wire.kms.DisableKey(KeyId=key)
    assert code_of(wire.kms.Sign, KeyId=key, Message=b"m", SigningAlgorithm="ECDSA_SHA_256") == "InvalidKeyUsageException"
    assert code_of(wire.kms.GenerateMac, KeyId=key, Message=b"m", MacAlgorithm="HMAC_SHA_256") == "DisabledException"


def test_an_rsa_ciphertext_is_invalid_without_its_algorithm(wire):
    key = create_key(wire, **RSA)["KeyId"]
    blob = wire.kms.Encrypt(KeyId=key, Plaintext=b"x", EncryptionAlgorithm="RSAES_OAEP_SHA_256")["CiphertextBlob"]
    assert code_of(wire.kms.Decrypt, CiphertextBlob=blob, KeyId=key) == "InvalidCiphertextException"
    assert code_of(wire.kms.Decrypt, CiphertextBlob=blob) == "InvalidCiphertextException"


def test_a_denied_caller_learns_neither_the_usage_nor_the_state(wire, unique):
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    denied = identities.signer(iam, unique).kms
    hmac_key = create_key(wire, **HMAC)["KeyId"]
    rsa_key = create_key(wire, **RSA)["KeyId"]

    assert code_of(denied.DisableKeyRotation, KeyId=hmac_key) == "AccessDeniedException"
    assert code_of(denied.Decrypt, KeyId=rsa_key, CiphertextBlob=b"no ciphertext") == "AccessDeniedException"
    wire.kms.ScheduleKeyDeletion(KeyId=hmac_key)
    assert code_of(denied.GetPublicKey, KeyId=hmac_key) == "AccessDeniedException"
    assert code_of(denied.Sign, KeyId=hmac_key, Message=b"m", SigningAlgorithm="ECDSA_SHA_256") == "AccessDeniedException"
