"""Key pairs that are created outside Lockstep. After their import, KMS verifies and decrypts what was signed and
encrypted outside."""

import hashlib
import os

import pytest
from dilithium_py.ml_dsa import ML_DSA_44, ML_DSA_65, ML_DSA_87
from key_wrapping import wrap
from kyber_py.ml_kem import ML_KEM_512, ML_KEM_768, ML_KEM_1024
from openssl import openssl
from wires import create_key, refusal

WRAPPING = {"WrappingAlgorithm": "RSA_AES_KEY_WRAP_SHA_256", "WrappingKeySpec": "RSA_2048"}
PSS = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"]
# OpenSSL's arguments for creating a key, and for signing with each algorithm of KMS.
PAIRS = [
    ("RSA_2048", "rsa_keygen_bits:2048", [
        ("RSASSA_PSS_SHA_256", "-sha256", PSS), ("RSASSA_PSS_SHA_384", "-sha384", PSS),
        ("RSASSA_PSS_SHA_512", "-sha512", PSS), ("RSASSA_PKCS1_V1_5_SHA_256", "-sha256", []),
        ("RSASSA_PKCS1_V1_5_SHA_384", "-sha384", []), ("RSASSA_PKCS1_V1_5_SHA_512", "-sha512", [])]),
    ("ECC_NIST_P256", "ec_paramgen_curve:P-256", [("ECDSA_SHA_256", "-sha256", [])]),
    ("ECC_NIST_P384", "ec_paramgen_curve:P-384", [("ECDSA_SHA_384", "-sha384", [])]),
    ("ECC_NIST_P521", "ec_paramgen_curve:P-521", [("ECDSA_SHA_512", "-sha512", [])]),
    ("ECC_SECG_P256K1", "ec_paramgen_curve:secp256k1", [("ECDSA_SHA_256", "-sha256", [])]),
]
# The implementation, and the last byte of the algorithm's identifier.
ML_DSA = [("ML_DSA_44", ML_DSA_44, 17), ("ML_DSA_65", ML_DSA_65, 18), ("ML_DSA_87", ML_DSA_87, 19)]
ML_KEM = [("ML_KEM_512", ML_KEM_512, 1), ("ML_KEM_768", ML_KEM_768, 2), ("ML_KEM_1024", ML_KEM_1024, 3)]


def imported(wire, spec, usage, pkcs8):
    """Returns the id of a KMS key with this private key."""
    key_id = create_key(wire, KeySpec=spec, KeyUsage=usage, Origin="EXTERNAL")["KeyId"]
    parameters = wire.kms.GetParametersForImport(KeyId=key_id, **WRAPPING)
    encrypted = wrap(parameters["PublicKey"], WRAPPING["WrappingAlgorithm"], pkcs8)
    wire.kms.ImportKeyMaterial(KeyId=key_id, ImportToken=parameters["ImportToken"], EncryptedKeyMaterial=encrypted,
                               ExpirationModel="KEY_MATERIAL_DOES_NOT_EXPIRE")
    return key_id


def verifies_this_message_only(wire, **signed):
    assert wire.kms.Verify(**signed, Message=b"message")["SignatureValid"]
    assert refusal(wire.kms.Verify, **signed, Message=b"massage") == ("KMSInvalidSignatureException", "")


@pytest.mark.parametrize("spec, option, signatures", PAIRS, ids=[pair[0] for pair in PAIRS])
def test_openssls_signatures(wire, tmp_path, spec, option, signatures):
    openssl(tmp_path, "genpkey", "-algorithm", spec[:3].replace("ECC", "EC"), "-pkeyopt", option, "-out", "key")
    pkcs8 = openssl(tmp_path, "pkcs8", "-topk8", "-nocrypt", "-in", "key", "-outform", "DER")
    key_id = imported(wire, spec, "SIGN_VERIFY", pkcs8)
    for algorithm, used, options in signatures:
        signature = openssl(tmp_path, "dgst", used, "-sign", "key", *options, "text", text=b"message")
        verifies_this_message_only(wire, KeyId=key_id, SigningAlgorithm=algorithm, Signature=signature)


def test_ed25519ph_signs_the_vector_of_rfc_8032(wire):
    pkcs8 = bytes.fromhex("302e020100300506032b657004220420833fe62409237b9d62ec77587520911e9a759cec1d19755b7da901b96dca3d42")
    expected = bytes.fromhex("98a70222f0b8121aa9d30f813d683f809e462b469c7ff87639499bb94e6dae41"
                             "31f85042463c2a355a2003d062adf5aaa10b8c61e636062aaad11c2a26083406")
    key = {"KeyId": imported(wire, "ECC_NIST_EDWARDS25519", "SIGN_VERIFY", pkcs8), "SigningAlgorithm": "ED25519_PH_SHA_512"}
    digest = hashlib.sha512(b"abc").digest()
    for kind, message in (("RAW", b"abc"), ("PRE_HASH", digest)):
        assert wire.kms.Sign(**key, MessageType=kind, Message=message)["Signature"] == expected
        assert wire.kms.Verify(**key, MessageType=kind, Message=message, Signature=expected)["SignatureValid"]
    # DIGEST hashes its message again.
    assert refusal(wire.kms.Verify, **key, MessageType="DIGEST", Message=digest, Signature=expected)[0] == "KMSInvalidSignatureException"
    twice = wire.kms.Sign(**key, MessageType="DIGEST", Message=digest)["Signature"]
    assert twice == wire.kms.Sign(**key, MessageType="PRE_HASH", Message=hashlib.sha512(digest).digest())["Signature"]


@pytest.mark.parametrize("spec, outside, number", ML_DSA, ids=[row[0] for row in ML_DSA])
def test_ml_dsa_signatures(wire, spec, outside, number):
    seed = os.urandom(32)
    # A seed in PKCS#8 (RFC 9881).
    pkcs8 = bytes.fromhex(f"3034020100300b06096086480165030403{number:02x}04228020") + seed
    key_id = imported(wire, spec, "SIGN_VERIFY", pkcs8)
    public, private = outside.key_derive(seed)
    assert wire.kms.GetPublicKey(KeyId=key_id)["PublicKey"].endswith(public)
    signature = outside.sign(private, b"message")
    verifies_this_message_only(wire, KeyId=key_id, SigningAlgorithm="ML_DSA_SHAKE_256", Signature=signature)


@pytest.mark.parametrize("spec, outside, number", ML_KEM, ids=[row[0] for row in ML_KEM])
def test_ml_kem_secrets(wire, spec, outside, number):
    seed = os.urandom(64)
    # A seed in PKCS#8 (RFC 9935).
    pkcs8 = bytes.fromhex(f"3054020100300b06096086480165030404{number:02x}04428040") + seed
    named = {"KeyId": imported(wire, spec, "ENCAPSULATE_DECAPSULATE", pkcs8), "EncapsulationAlgorithm": "ML_KEM"}
    public, private = outside.key_derive(seed)
    secret, sealed = outside.encaps(public)
    assert wire.kms.Decapsulate(**named, SharedSecretCiphertextBlob=sealed)["SharedSecret"] == secret
    made = wire.kms.Encapsulate(**named)
    assert outside.decaps(private, made["SharedSecretCiphertextBlob"]) == made["SharedSecret"]
