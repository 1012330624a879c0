"""A request with several faults gets the error that AWS checks first."""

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
    for blob, expected in (good, "IncorrectKeyException"), (b"no ciphertext", "InvalidKeyUsageException"):
        assert code_of(wire.kms.Decrypt, CiphertextBlob=blob, KeyId=other) == expected
        assert code_of(wire.kms.ReEncrypt, CiphertextBlob=blob, SourceKeyId=other, DestinationKeyId=own) == expected
    assert code_of(wire.kms.ReEncrypt, CiphertextBlob=good, DestinationKeyId=other) == "InvalidKeyUsageException"


@OTHER_KINDS
def test_rotation_checks_the_state_before_the_spec(wire, kind):
    key = create_key(wire, **kind)["KeyId"]

    def codes():
        calls = wire.kms.RotateKeyOnDemand, wire.kms.EnableKeyRotation, wire.kms.DisableKeyRotation
        return {code_of(call, KeyId=key) for call in calls}

    assert codes() == {"UnsupportedOperationException"}
    wire.kms.DisableKey(KeyId=key)
    assert codes() == {"DisabledException"}
    wire.kms.ScheduleKeyDeletion(KeyId=key)
    assert codes() == {"KMSInvalidStateException"}
