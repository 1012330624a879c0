"""Key pairs: signatures, ciphertexts and shared secrets, checked with implementations outside Lockstep."""

import functools
import hashlib
import json

import jwt
import pytest
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa, utils
from dilithium_py.ml_dsa import ML_DSA_44, ML_DSA_65, ML_DSA_87
from kyber_py.ml_kem import ML_KEM_512, ML_KEM_768, ML_KEM_1024
from openssl import openssl
from wires import code_of, create_key, refusal

DRY_RUN = ("DryRunOperationException", "The request would have succeeded, but the DryRun option is set.")
RSA = ["RSASSA_PSS_SHA_256", "RSASSA_PSS_SHA_384", "RSASSA_PSS_SHA_512", "RSASSA_PKCS1_V1_5_SHA_256",
       "RSASSA_PKCS1_V1_5_SHA_384", "RSASSA_PKCS1_V1_5_SHA_512"]
HASHED = [("RSA_2048", RSA), ("RSA_3072", RSA[:1]), ("RSA_4096", RSA[3:4]), ("ECC_NIST_P256", ["ECDSA_SHA_256"]),
          ("ECC_NIST_P384", ["ECDSA_SHA_384"]), ("ECC_NIST_P521", ["ECDSA_SHA_512"]),
          ("ECC_SECG_P256K1", ["ECDSA_SHA_256"])]
ML_DSA = {"ML_DSA_44": ML_DSA_44, "ML_DSA_65": ML_DSA_65, "ML_DSA_87": ML_DSA_87}
ML_KEM = {"ML_KEM_512": (ML_KEM_512, 800), "ML_KEM_768": (ML_KEM_768, 1184), "ML_KEM_1024": (ML_KEM_1024, 1568)}
ML_DSA_KEY_BYTES = {"ML_DSA_44": 1312, "ML_DSA_65": 1952, "ML_DSA_87": 2592}


@functools.cache
def key_of(wire, spec, usage="SIGN_VERIFY"):
    """Returns a key of the spec, and its public key in DER. Tests share the keys, because generating RSA keys takes
    time."""
    key = create_key(wire, KeySpec=spec, KeyUsage=usage)
    return key, wire.kms.GetPublicKey(KeyId=key["KeyId"])["PublicKey"]


def scheme(algorithm):
    """Returns the hash of an algorithm, and the arguments with which `cryptography` verifies its signatures."""
    used = {"256": hashes.SHA256, "384": hashes.SHA384, "512": hashes.SHA512}[algorithm[-3:]]()
    if algorithm.startswith("ECDSA"):
        return used, lambda hashed: (ec.ECDSA(hashed),)
    if "PSS" in algorithm:
        return used, lambda hashed: (padding.PSS(padding.MGF1(used), used.digest_size), hashed)
    return used, lambda hashed: (padding.PKCS1v15(), hashed)


def digest_of(used, message):
    return hashlib.new(used.name, message).digest()


@pytest.mark.parametrize("spec, algorithm", [(spec, name) for spec, names in HASHED for name in names])
def test_signatures_verify_outside(wire, spec, algorithm):
    key, public = key_of(wire, spec)
    outside = serialization.load_der_public_key(public)
    used, arguments = scheme(algorithm)
    for message_type, message in [(None, b"message"), ("RAW", b"m" * 4096), ("DIGEST", digest_of(used, b"message"))]:
        signing = {"KeyId": key["KeyId"], "SigningAlgorithm": algorithm, "Message": message}
        signing.update({"MessageType": message_type} if message_type else {})
        signed = wire.kms.Sign(**signing)
        signature = signed.pop("Signature")
        assert signed == {"KeyId": key["Arn"], "SigningAlgorithm": algorithm}
        hashed = utils.Prehashed(used) if message_type == "DIGEST" else used
        outside.verify(signature, message, *arguments(hashed))
        assert wire.kms.Verify(**signing, Signature=signature) == {
            "KeyId": key["Arn"], "SigningAlgorithm": algorithm, "SignatureValid": True}
    with pytest.raises(InvalidSignature):
        outside.verify(signature, b"massage", *arguments(used))


def test_openssl_verifies(wire, tmp_path):
    for spec, algorithm, options in [
        ("RSA_2048", "RSASSA_PSS_SHA_256", ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"]),
        ("RSA_2048", "RSASSA_PKCS1_V1_5_SHA_256", []), ("ECC_NIST_P256", "ECDSA_SHA_256", []),
        ("ECC_SECG_P256K1", "ECDSA_SHA_256", []),
    ]:
        key, public = key_of(wire, spec)
        signature = wire.kms.Sign(KeyId=key["KeyId"], SigningAlgorithm=algorithm, Message=b"message")["Signature"]
        verify = ["dgst", "-sha256", "-keyform", "DER", "-verify", "public", *options, "-signature", "signed", "text"]
        assert b"Verified OK" in openssl(tmp_path, *verify, public=public, signed=signature, text=b"message"), spec


def test_ed25519(wire, tmp_path):
    key, public = key_of(wire, "ECC_NIST_EDWARDS25519")
    pure = {"KeyId": key["KeyId"], "SigningAlgorithm": "ED25519_SHA_512", "Message": b"message"}
    signature = wire.kms.Sign(**pure)["Signature"]
    outside = serialization.load_der_public_key(public)
    assert isinstance(outside, ed25519.Ed25519PublicKey)
    outside.verify(signature, b"message")
    verify = ["pkeyutl", "-verify", "-pubin", "-keyform", "DER", "-inkey", "public", "-rawin", "-sigfile", "signature",
              "-in", "text"]
    assert b"Successfully" in openssl(tmp_path, *verify, public=public, signature=signature, text=b"message")
    # The digest is hashed once more. test_kms_foreign_pairs.py has the vector of Ed25519ph.
    hashed = {**pure, "SigningAlgorithm": "ED25519_PH_SHA_512", "MessageType": "DIGEST", "Message": b"d" * 64}
    signature = wire.kms.Sign(**hashed)["Signature"]
    assert wire.kms.Verify(**hashed, Signature=signature)["SignatureValid"]
    for wrong in ({**pure, "MessageType": kind, "Message": b"d" * 64} for kind in ("DIGEST", "PRE_HASH")):
        assert refusal(wire.kms.Sign, **wrong) == (
            "ValidationException",
            f"Message type {wrong['MessageType']} is incompatible with algorithm {wrong['SigningAlgorithm']}.")


@pytest.mark.parametrize("spec", ML_DSA)
def test_ml_dsa(wire, spec):
    key, public = key_of(wire, spec)
    outside, public = ML_DSA[spec], public[-ML_DSA_KEY_BYTES[spec]:]
    mu = outside.prehash_external_mu(public, b"message")
    for arguments in ({"Message": b"message"}, {"Message": mu, "MessageType": "EXTERNAL_MU"}):
        signing = {"KeyId": key["KeyId"], "SigningAlgorithm": "ML_DSA_SHAKE_256", **arguments}
        signature = wire.kms.Sign(**signing)["Signature"]
        assert outside.verify(public, b"message", signature)
        assert not outside.verify(public, b"massage", signature)
        assert wire.kms.Verify(**{**signing, "Message": b"message", "MessageType": "RAW"}, Signature=signature)
        assert wire.kms.Verify(**{**signing, "Message": mu, "MessageType": "EXTERNAL_MU"}, Signature=signature)


@pytest.mark.parametrize("name, spec, algorithm", [
    ("RS256", "RSA_2048", "RSASSA_PKCS1_V1_5_SHA_256"), ("PS256", "RSA_2048", "RSASSA_PSS_SHA_256"),
    ("ES256", "ECC_NIST_P256", "ECDSA_SHA_256")])
def test_a_json_web_token(wire, name, spec, algorithm):
    key, public = key_of(wire, spec)
    parts = [json.dumps(part).encode() for part in ({"alg": name, "typ": "JWT"}, {"sub": "ann", "aud": "shop"})]
    text = b".".join(jwt.utils.base64url_encode(part) for part in parts)
    signature = wire.kms.Sign(KeyId=key["KeyId"], SigningAlgorithm=algorithm, Message=text)["Signature"]
    if name == "ES256":  # tokens contain the two numbers one after the other (RFC 7518)
        signature = b"".join(number.to_bytes(32, "big") for number in utils.decode_dss_signature(signature))
    token = (text + b"." + jwt.utils.base64url_encode(signature)).decode()
    public = serialization.load_der_public_key(public)
    assert jwt.decode(token, public, algorithms=[name], audience="shop") == {"sub": "ann", "aud": "shop"}


def test_a_signature_that_is_not_valid_is_an_error(wire):
    key, _ = key_of(wire, "ECC_NIST_P256")
    other = create_key(wire, KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY")
    right = {"KeyId": key["KeyId"], "SigningAlgorithm": "ECDSA_SHA_256", "Message": b"message"}
    right["Signature"] = wire.kms.Sign(**right)["Signature"]
    assert refusal(wire.kms.Verify, **right, DryRun=True) == DRY_RUN
    for wrong in ({"Message": b"massage"}, {"Signature": b"x"}, {"KeyId": other["KeyId"]},
                  {"Signature": right["Signature"][:-1]}):
        assert refusal(wire.kms.Verify, **{**right, **wrong}) == ("KMSInvalidSignatureException", ""), wrong


def test_what_is_not_signed(wire):
    key, _ = key_of(wire, "ECC_NIST_P256")
    symmetric = create_key(wire)
    right = {"KeyId": key["KeyId"], "SigningAlgorithm": "ECDSA_SHA_256", "Message": b"message"}
    assert refusal(wire.kms.Sign, **right, DryRun=True) == DRY_RUN
    assert refusal(wire.kms.Sign, **{**right, "KeyId": symmetric["KeyId"]}) == (
        "InvalidKeyUsageException",
        f"{symmetric['Arn']} key usage is ENCRYPT_DECRYPT which is not valid for Sign.")
    assert refusal(wire.kms.Sign, **{**right, "SigningAlgorithm": "ECDSA_SHA_384"}) == (
        "InvalidKeyUsageException", "Algorithm ECDSA_SHA_384 is incompatible with key spec ECC_NIST_P256.")
    assert refusal(wire.kms.Sign, **right, MessageType="DIGEST") == (
        "ValidationException", "Digest is invalid length for algorithm ECDSA_SHA_256.")
    for wrong in ({"Message": b""}, {"Message": b"m" * 4097}, {"SigningAlgorithm": "MD5"}, {"MessageType": "HASH"}):
        assert code_of(wire.kms.Sign, **{**right, **wrong}) == "ValidationException", wrong


def test_public_keys(wire):
    for spec, usage, member, algorithms, kind in [
        ("RSA_2048", "ENCRYPT_DECRYPT", "EncryptionAlgorithms", ["RSAES_OAEP_SHA_1", "RSAES_OAEP_SHA_256"],
         rsa.RSAPublicKey),
        ("RSA_2048", "SIGN_VERIFY", "SigningAlgorithms", RSA, rsa.RSAPublicKey),
        ("ECC_NIST_P384", "KEY_AGREEMENT", "KeyAgreementAlgorithms", ["ECDH"], ec.EllipticCurvePublicKey),
    ]:
        key, public = key_of(wire, spec, usage)
        assert isinstance(serialization.load_der_public_key(public), kind)
        told = {"KeySpec": spec, "CustomerMasterKeySpec": spec, "KeyUsage": usage}
        answer = wire.kms.GetPublicKey(KeyId=key["Arn"])
        assert sorted(answer.pop(member)) == sorted(algorithms) == sorted(key[member])
        assert answer == {"KeyId": key["Arn"], "PublicKey": public, **told}
        assert told.items() <= key.items() and "CurrentKeyMaterialId" not in key
    for other in (create_key(wire), create_key(wire, KeySpec="HMAC_256", KeyUsage="GENERATE_VERIFY_MAC")):
        assert refusal(wire.kms.GetPublicKey, KeyId=other["KeyId"]) == ("UnsupportedOperationException", "")
    assert refusal(wire.kms.EnableKeyRotation, KeyId=key["KeyId"]) == ("UnsupportedOperationException", "")


def test_a_disabled_key_still_gives_its_public_key(wire):
    key = create_key(wire, KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY")
    public = wire.kms.GetPublicKey(KeyId=key["KeyId"])["PublicKey"]
    wire.kms.DisableKey(KeyId=key["KeyId"])
    assert wire.kms.GetPublicKey(KeyId=key["KeyId"])["PublicKey"] == public
    signing = {"KeyId": key["KeyId"], "SigningAlgorithm": "ECDSA_SHA_256", "Message": b"message"}
    disabled = ("DisabledException", f"{key['Arn']} is disabled.")
    assert refusal(wire.kms.Sign, **signing) == refusal(wire.kms.Verify, **signing, Signature=b"s") == disabled
    wire.kms.ScheduleKeyDeletion(KeyId=key["KeyId"], PendingWindowInDays=7)
    assert refusal(wire.kms.GetPublicKey, KeyId=key["KeyId"]) == (
        "KMSInvalidStateException", f"{key['Arn']} is pending deletion.")


@pytest.mark.parametrize("algorithm, used, most", [
    ("RSAES_OAEP_SHA_1", hashes.SHA1, 214), ("RSAES_OAEP_SHA_256", hashes.SHA256, 190)])
def test_encryption_under_rsa(wire, tmp_path, algorithm, used, most):
    key, public = key_of(wire, "RSA_2048", "ENCRYPT_DECRYPT")
    named = {"KeyId": key["KeyId"], "EncryptionAlgorithm": algorithm}
    answer = {"KeyId": key["Arn"], "EncryptionAlgorithm": algorithm}
    inside = wire.kms.Encrypt(**named, Plaintext=b"p" * most)
    blob = inside.pop("CiphertextBlob")
    assert inside == answer and wire.kms.Decrypt(**named, CiphertextBlob=blob) == {**answer, "Plaintext": b"p" * most}

    oaep = padding.OAEP(padding.MGF1(used()), used(), None)
    outside = serialization.load_der_public_key(public).encrypt(b"outside", oaep)
    by_openssl = openssl(
        tmp_path, "pkeyutl", "-encrypt", "-pubin", "-keyform", "DER", "-inkey", "public", "-in", "text", "-pkeyopt",
        "rsa_padding_mode:oaep", "-pkeyopt", f"rsa_oaep_md:{used.name}", public=public, text=b"outside")
    for blob in (outside, by_openssl):
        assert wire.kms.Decrypt(**named, CiphertextBlob=blob)["Plaintext"] == b"outside"
        assert refusal(wire.kms.Decrypt, EncryptionAlgorithm=algorithm, CiphertextBlob=blob) == (
            "ValidationException", "KeyId must not be null")
        assert refusal(wire.kms.Decrypt, **named, CiphertextBlob=blob[:-1]) == ("InvalidCiphertextException", "")

    assert refusal(wire.kms.Encrypt, **named, Plaintext=b"p" * (most + 1)) == (
        "ValidationException",
        f"Algorithm {algorithm} and key spec RSA_2048 cannot encrypt data larger than {most} bytes.")
    assert refusal(wire.kms.Encrypt, **named, Plaintext=b"p", EncryptionContext={"a": "b"}) == (
        "ValidationException", "EncryptionContext is not supported when encrypting/decrypting with asymmetric CMKs.")
    assert refusal(wire.kms.Encrypt, KeyId=key["KeyId"], Plaintext=b"p") == (
        "InvalidKeyUsageException", "Algorithm SYMMETRIC_DEFAULT is incompatible with key spec RSA_2048.")
    for operation in (wire.kms.GenerateDataKey, wire.kms.GenerateDataKeyWithoutPlaintext):
        assert refusal(operation, KeyId=key["KeyId"], KeySpec="AES_256") == (
            "InvalidKeyUsageException", "You cannot generate a data key with an asymmetric CMK")


def test_re_encryption_to_and_from_rsa(wire):
    key, _ = key_of(wire, "RSA_2048", "ENCRYPT_DECRYPT")
    symmetric = create_key(wire)
    blob = wire.kms.Encrypt(KeyId=symmetric["KeyId"], Plaintext=b"p")["CiphertextBlob"]
    there = wire.kms.ReEncrypt(
        CiphertextBlob=blob, DestinationKeyId=key["KeyId"], DestinationEncryptionAlgorithm="RSAES_OAEP_SHA_256")
    assert there["KeyId"] == key["Arn"] and "DestinationKeyMaterialId" not in there
    back = wire.kms.ReEncrypt(
        CiphertextBlob=there["CiphertextBlob"], SourceKeyId=key["KeyId"],
        SourceEncryptionAlgorithm="RSAES_OAEP_SHA_256", DestinationKeyId=symmetric["KeyId"])
    assert wire.kms.Decrypt(CiphertextBlob=back["CiphertextBlob"])["Plaintext"] == b"p"


@pytest.mark.parametrize("spec, curve", [
    ("ECC_NIST_P256", ec.SECP256R1), ("ECC_NIST_P384", ec.SECP384R1), ("ECC_NIST_P521", ec.SECP521R1)])
def test_shared_secrets(wire, spec, curve):
    key, public = key_of(wire, spec, "KEY_AGREEMENT")
    peer = ec.generate_private_key(curve())
    written = serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    right = {"KeyId": key["KeyId"], "KeyAgreementAlgorithm": "ECDH"}
    right["PublicKey"] = peer.public_key().public_bytes(*written)
    assert wire.kms.DeriveSharedSecret(**right) == {
        "KeyId": key["Arn"], "KeyAgreementAlgorithm": "ECDH", "KeyOrigin": "AWS_KMS",
        "SharedSecret": peer.exchange(ec.ECDH(), serialization.load_der_public_key(public))}
    assert refusal(wire.kms.DeriveSharedSecret, **right, DryRun=True) == DRY_RUN
    stranger = ec.generate_private_key(ec.SECP256K1()).public_key().public_bytes(*written)
    for wrong in (stranger, b"x"):
        assert code_of(wire.kms.DeriveSharedSecret, **{**right, "PublicKey": wrong}) == "ValidationException"
    signs, _ = key_of(wire, spec)
    assert code_of(wire.kms.DeriveSharedSecret, **{**right, "KeyId": signs["KeyId"]}) == "InvalidKeyUsageException"


@pytest.mark.parametrize("spec", ML_KEM)
def test_encapsulated_secrets(wire, spec):
    key, public = key_of(wire, spec, "ENCAPSULATE_DECAPSULATE")
    named = {"KeyId": key["KeyId"], "EncapsulationAlgorithm": "ML_KEM"}
    answer = {"KeyId": key["Arn"], "EncapsulationAlgorithm": "ML_KEM"}
    outside, length = ML_KEM[spec]
    secret, sealed = outside.encaps(public[-length:])
    assert wire.kms.Decapsulate(**named, SharedSecretCiphertextBlob=sealed) == {**answer, "SharedSecret": secret}

    made = wire.kms.Encapsulate(**named)
    sealed, secret = made.pop("SharedSecretCiphertextBlob"), made["SharedSecret"]
    assert len(secret) == 32 and made == {**answer, "SharedSecret": secret}
    assert wire.kms.Decapsulate(**named, SharedSecretCiphertextBlob=sealed)["SharedSecret"] == secret
    altered = sealed[:-1] + bytes([sealed[-1] ^ 1])
    rejected = wire.kms.Decapsulate(**named, SharedSecretCiphertextBlob=altered)["SharedSecret"]
    assert len(rejected) == 32 and rejected != secret
    assert refusal(wire.kms.Decapsulate, **named, SharedSecretCiphertextBlob=sealed[:-1]) == (
        "InvalidCiphertextException", "")
    assert refusal(wire.kms.Encapsulate, **named, DryRun=True) == DRY_RUN
    assert refusal(wire.kms.Decapsulate, **named, SharedSecretCiphertextBlob=sealed, DryRun=True) == DRY_RUN
    signs, _ = key_of(wire, "ECC_NIST_P256")
    assert code_of(wire.kms.Encapsulate, **{**named, "KeyId": signs["KeyId"]}) == "InvalidKeyUsageException"


@pytest.mark.parametrize("spec", [
    "RSA_2048", "ECC_NIST_P256", "ECC_NIST_P384", "ECC_NIST_P521", "ECC_SECG_P256K1", "ECC_NIST_EDWARDS25519"])
def test_data_key_pairs(wire, tmp_path, spec):
    key = create_key(wire)
    wanted = {"KeyId": key["KeyId"], "KeyPairSpec": spec, "EncryptionContext": {"a": "b"}}
    made = wire.kms.GenerateDataKeyPair(**wanted)
    assert (made["KeyId"], made["KeyPairSpec"]) == (key["Arn"], spec) and len(made["KeyMaterialId"]) == 64
    without = wire.kms.GenerateDataKeyPairWithoutPlaintext(**wanted)
    assert set(made) - set(without) == {"PrivateKeyPlaintext"}
    for answer in (made, without):
        opened = wire.kms.Decrypt(CiphertextBlob=answer["PrivateKeyCiphertextBlob"], EncryptionContext={"a": "b"})
        assert opened["Plaintext"] == answer.get("PrivateKeyPlaintext", opened["Plaintext"])
        private = serialization.load_der_private_key(opened["Plaintext"], None)
        assert private.public_key() == serialization.load_der_public_key(answer["PublicKey"])
        arguments = "pkey", "-inform", "DER", "-in", "private", "-pubout", "-outform", "DER"
        assert openssl(tmp_path, *arguments, private=opened["Plaintext"]) == answer["PublicKey"]


def test_data_key_pairs_of_ml_kem_are_seeds(wire):
    key = create_key(wire)
    made = {spec: wire.kms.GenerateDataKeyPair(KeyId=key["KeyId"], KeyPairSpec=spec) for spec in ML_KEM}
    assert len({len(answer["PrivateKeyPlaintext"]) for answer in made.values()}) == 1
    for spec, (outside, length) in ML_KEM.items():
        public, _ = outside.key_derive(made[spec]["PrivateKeyPlaintext"][-64:])
        assert made[spec]["PublicKey"][-length:] == public


@pytest.mark.parametrize("spec", ML_DSA)
def test_data_key_pairs_of_ml_dsa_are_seeds(wire, spec):
    wanted = {"KeyId": create_key(wire)["KeyId"], "KeyPairSpec": spec}
    made, without = wire.kms.GenerateDataKeyPair(**wanted), wire.kms.GenerateDataKeyPairWithoutPlaintext(**wanted)
    for answer in (made, without):
        private = wire.kms.Decrypt(CiphertextBlob=answer["PrivateKeyCiphertextBlob"])["Plaintext"]
        assert private == answer.get("PrivateKeyPlaintext", private) and answer["KeyPairSpec"] == spec
        public, _ = ML_DSA[spec].key_derive(private[-32:])
        assert answer["PublicKey"][-ML_DSA_KEY_BYTES[spec]:] == public
        assert serialization.load_der_private_key(private, None).public_key() == serialization.load_der_public_key(answer["PublicKey"])


def test_data_key_pairs_that_are_not_made(wire):
    key, _ = key_of(wire, "RSA_2048", "ENCRYPT_DECRYPT")
    symmetric = create_key(wire)
    for operation in (wire.kms.GenerateDataKeyPair, wire.kms.GenerateDataKeyPairWithoutPlaintext):
        right = {"KeyId": symmetric["KeyId"], "KeyPairSpec": "ECC_NIST_P256"}
        assert refusal(operation, **right, DryRun=True) == DRY_RUN
        assert code_of(operation, **{**right, "KeyId": key["KeyId"]}) == "InvalidKeyUsageException"
        assert code_of(operation, **{**right, "KeyPairSpec": "HMAC_256"}) == "ValidationException"
        assert code_of(operation, **{**right, "KeyPairSpec": "SM2"}) == "UnsupportedOperationException"


def test_what_a_key_pair_cannot_have(wire):
    for arguments, refused in [
        ({"KeySpec": "RSA_2048", "KeyUsage": "KEY_AGREEMENT"},
         ("ValidationException", "KeyUsage KEY_AGREEMENT is not compatible with KeySpec RSA_2048")),
        ({"KeySpec": "ECC_NIST_P256"},
         ("ValidationException",
          "You must specify a KeyUsage value for all KMS keys except for symmetric encryption keys.")),
        ({"KeySpec": "SM2", "KeyUsage": "SIGN_VERIFY"},
         ("UnsupportedOperationException", "The KeySpec SM2 is not supported by this cluster.")),
    ]:
        assert refusal(wire.kms.CreateKey, **arguments) == refused
    key, _ = key_of(wire, "ECC_NIST_P256")
    grant = {"KeyId": key["KeyId"], "GranteePrincipal": key["AWSAccountId"]}
    assert wire.kms.CreateGrant(**grant, Operations=["Sign", "Verify", "GetPublicKey", "DescribeKey"])["GrantId"]
    assert code_of(wire.kms.CreateGrant, **grant, Operations=["Encrypt"]) == "ValidationException"
    constrained = {"Operations": ["Sign"], "Constraints": {"EncryptionContextSubset": {"a": "b"}}}
    assert refusal(wire.kms.CreateGrant, **grant, **constrained) == (
        "ValidationException",
        "EncryptionContext is supported only when creating a grant for a symmetric encryption KMS key.")
