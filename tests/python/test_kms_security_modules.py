"""Custom key stores in a security module: SoftHSM, which the nodes of the cluster load."""

import pytest
import wires
from wires import code_of, create_key

MODULE = "cluster-abcdefghijk"


@pytest.fixture(scope="module")
def module():
    """Returns a connected store in SoftHSM, which `cargo xtask test` configures. Both protocols share it, because a
    module can have only one store."""
    wire = wires.Aws()
    stores = wire.kms.DescribeCustomKeyStores()["CustomKeyStores"]
    present = [store["CustomKeyStoreId"] for store in stores if store.get("CloudHsmClusterId") == MODULE]
    if present:
        return present[0]
    store = wire.kms.CreateCustomKeyStore(
        CustomKeyStoreName="module", CloudHsmClusterId=MODULE, KeyStorePassword="lockstep-pin",
        TrustAnchorCertificate="none")["CustomKeyStoreId"]
    wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=store)
    return store


def test_a_key_in_a_security_module(wire, module):
    key = create_key(wire, Origin="AWS_CLOUDHSM", CustomKeyStoreId=module)
    assert (key["Origin"], key["CustomKeyStoreId"], key["CloudHsmClusterId"]) == ("AWS_CLOUDHSM", module, MODULE)
    context = {"app": "shop"}
    blob = wire.kms.Encrypt(KeyId=key["KeyId"], Plaintext=b"p" * 4096, EncryptionContext=context)["CiphertextBlob"]
    assert wire.kms.Decrypt(CiphertextBlob=blob, EncryptionContext=context)["Plaintext"] == b"p" * 4096
    assert code_of(wire.kms.Decrypt, CiphertextBlob=blob) == "InvalidCiphertextException"
    drawn = wire.kms.GenerateDataKey(KeyId=key["KeyId"], KeySpec="AES_256")
    assert wire.kms.Decrypt(CiphertextBlob=drawn["CiphertextBlob"])["Plaintext"] == drawn["Plaintext"]
    assert code_of(wire.kms.EnableKeyRotation, KeyId=key["KeyId"]) == "UnsupportedOperationException"
    assert len(wire.kms.GenerateRandom(NumberOfBytes=20, CustomKeyStoreId=module)["Plaintext"]) == 20


def test_a_security_module_that_is_disconnected(wire, module):
    key = create_key(wire, Origin="AWS_CLOUDHSM", CustomKeyStoreId=module)["KeyId"]
    wire.kms.DisconnectCustomKeyStore(CustomKeyStoreId=module)
    assert wire.kms.DescribeKey(KeyId=key)["KeyMetadata"]["KeyState"] == "Unavailable"
    assert code_of(wire.kms.Encrypt, KeyId=key, Plaintext=b"p") == "KMSInvalidStateException"
    for password, state in (("another-pin", "FAILED"), ("lockstep-pin", "CONNECTED")):
        wire.kms.UpdateCustomKeyStore(CustomKeyStoreId=module, KeyStorePassword=password)
        wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=module)
        (described,) = wire.kms.DescribeCustomKeyStores(CustomKeyStoreId=module)["CustomKeyStores"]
        assert described["ConnectionState"] == state
        if state == "FAILED":
            assert described["ConnectionErrorCode"] == "INVALID_CREDENTIALS"
            wire.kms.DisconnectCustomKeyStore(CustomKeyStoreId=module)
    wire.kms.Encrypt(KeyId=key, Plaintext=b"p")


def test_an_unknown_security_module(wire, unique):
    assert code_of(
        wire.kms.CreateCustomKeyStore, CustomKeyStoreName=unique, CloudHsmClusterId="cluster-unknownunkn",
        KeyStorePassword="1234567") == "CloudHsmClusterNotFoundException"
