"""Imported key material: wrapped outside Lockstep, used, deleted, expired and imported again."""

import datetime
import hashlib
import hmac
import os

import pytest
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from key_wrapping import wrap
from waiting import wait_for
from wires import code_of, create_key, flatten, refusal

FOREVER = {"ExpirationModel": "KEY_MATERIAL_DOES_NOT_EXPIRE"}
DIRECT, BY_AES = "RSAES_OAEP_SHA_256", "RSA_AES_KEY_WRAP_SHA_256"
CURVES = {"ECC_NIST_P256": ec.SECP256R1, "ECC_NIST_P384": ec.SECP384R1, "ECC_NIST_P521": ec.SECP521R1,
          "ECC_SECG_P256K1": ec.SECP256K1}


def request(wire, key_id, material, algorithm=DIRECT, spec="RSA_2048", **arguments):
    """Returns the arguments that import the material without an expiration."""
    parameters = wire.kms.GetParametersForImport(KeyId=key_id, WrappingAlgorithm=algorithm, WrappingKeySpec=spec)
    encrypted = wrap(parameters["PublicKey"], algorithm, material)
    return {"KeyId": key_id, "ImportToken": parameters["ImportToken"], "EncryptedKeyMaterial": encrypted,
            **FOREVER, **arguments}


def import_material(wire, key_id, material, *wrapping, **arguments):
    """Imports material. Returns its id."""
    return wire.kms.ImportKeyMaterial(**request(wire, key_id, material, *wrapping, **arguments)).get("KeyMaterialId")


def external_key(wire, **arguments):
    """Returns a key without material."""
    key = create_key(wire, Origin="EXTERNAL", **arguments)
    assert (key["KeyState"], key["Enabled"], key["Origin"]) == ("PendingImport", False, "EXTERNAL")
    return key


def state_of(wire, key_id):
    return wire.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"]


def pkcs8(private_key):
    return private_key.private_bytes(
        serialization.Encoding.DER, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())


def public_der(private_key):
    return private_key.public_key().public_bytes(
        serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)


@pytest.mark.parametrize("spec", ["RSA_2048", "RSA_3072", "RSA_4096"])
@pytest.mark.parametrize("algorithm", ["RSAES_OAEP_SHA_1", "RSAES_OAEP_SHA_256"])
def test_a_symmetric_key_works_after_its_import(wire, algorithm, spec):
    key = external_key(wire)
    encrypt = {"KeyId": key["KeyId"], "Plaintext": b"p"}
    assert refusal(wire.kms.Encrypt, **encrypt) == ("KMSInvalidStateException", f"{key['Arn']} is pending import.")
    parameters = wire.kms.GetParametersForImport(
        KeyId=key["Arn"], WrappingAlgorithm=algorithm, WrappingKeySpec=spec)
    assert parameters["KeyId"] == key["Arn"]
    size = serialization.load_der_public_key(parameters["PublicKey"]).key_size
    assert size == int(spec[4:])
    valid_for = parameters["ParametersValidTo"] - datetime.datetime.now(datetime.timezone.utc)
    assert abs(valid_for - datetime.timedelta(days=1)) < datetime.timedelta(minutes=2)

    material = os.urandom(32)
    arguments = {"KeyId": key["KeyId"], "ImportToken": parameters["ImportToken"], **FOREVER}
    first = wire.kms.ImportKeyMaterial(
        **arguments, EncryptedKeyMaterial=wrap(parameters["PublicKey"], algorithm, material))
    assert first["KeyId"] == key["Arn"]
    described = wire.kms.DescribeKey(KeyId=key["KeyId"])["KeyMetadata"]
    assert (described["KeyState"], described["Enabled"]) == ("Enabled", True)
    assert described["ExpirationModel"] == "KEY_MATERIAL_DOES_NOT_EXPIRE" and "ValidTo" not in described
    assert described["CurrentKeyMaterialId"] == first["KeyMaterialId"]
    sealed = wire.kms.Encrypt(**encrypt)["CiphertextBlob"]
    opened = wire.kms.Decrypt(CiphertextBlob=sealed)
    assert (opened["Plaintext"], opened["KeyMaterialId"]) == (b"p", first["KeyMaterialId"])
    again = wire.kms.ImportKeyMaterial(
        **arguments, EncryptedKeyMaterial=wrap(parameters["PublicKey"], algorithm, material))
    assert again == first, "a token serves several imports"


def test_deleted_material_is_imported_again_and_no_other(wire):
    key = external_key(wire)
    key_id, material = key["KeyId"], os.urandom(32)
    identifier = import_material(wire, key_id, material)
    sealed = wire.kms.Encrypt(KeyId=key_id, Plaintext=b"p")["CiphertextBlob"]
    for _ in range(2):
        deleted = wire.kms.DeleteImportedKeyMaterial(KeyId=key_id)
        assert deleted == {"KeyId": key["Arn"], "KeyMaterialId": identifier}
        assert state_of(wire, key_id) == "PendingImport"
        assert code_of(wire.kms.Decrypt, CiphertextBlob=sealed) == "KMSInvalidStateException"
    assert refusal(wire.kms.ImportKeyMaterial, **request(wire, key_id, os.urandom(32))) == (
        "IncorrectKeyMaterialException",
        f"Imported key material does not have the expected identifier ({identifier}).")
    assert state_of(wire, key_id) == "PendingImport"
    assert import_material(wire, key_id, material, "RSAES_OAEP_SHA_1", KeyMaterialId=identifier) == identifier
    assert wire.kms.Decrypt(CiphertextBlob=sealed)["Plaintext"] == b"p"


def test_material_expires(wire):
    key_id, material = external_key(wire)["KeyId"], os.urandom(32)
    imported = request(wire, key_id, material)
    wire.kms.ImportKeyMaterial(**imported)
    sealed = wire.kms.Encrypt(KeyId=key_id, Plaintext=b"p")["CiphertextBlob"]
    valid_to = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0) + datetime.timedelta(seconds=6)
    # KEY_MATERIAL_EXPIRES is the default.
    wire.kms.ImportKeyMaterial(**{name: value for name, value in imported.items() if name != "ExpirationModel"},
                               ValidTo=valid_to)
    described = wire.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]
    assert (described["ExpirationModel"], described["ValidTo"]) == ("KEY_MATERIAL_EXPIRES", valid_to)
    wait_for(lambda: state_of(wire, key_id) == "PendingImport")
    assert datetime.datetime.now(datetime.timezone.utc) >= valid_to
    assert code_of(wire.kms.Decrypt, CiphertextBlob=sealed) == "KMSInvalidStateException"
    wire.kms.ImportKeyMaterial(**imported)
    assert wire.kms.Decrypt(CiphertextBlob=sealed)["Plaintext"] == b"p"


def test_a_symmetric_key_rotates_to_imported_material(wire):
    key = external_key(wire)
    key_id, materials = key["KeyId"], [os.urandom(32) for _ in range(3)]
    first = import_material(wire, key_id, materials[0], KeyMaterialDescription="the first")
    sealed = wire.kms.Encrypt(KeyId=key_id, Plaintext=b"old")["CiphertextBlob"]
    assert refusal(wire.kms.RotateKeyOnDemand, KeyId=key_id) == (
        "KMSInvalidStateException", f"No available key material pending rotation for the key: {key['Arn']}.")

    new = {"ImportType": "NEW_KEY_MATERIAL"}
    second = import_material(wire, key_id, materials[1], **new)
    code, message = refusal(wire.kms.ImportKeyMaterial, **request(wire, key_id, materials[2], **new))
    assert code == "KMSInvalidStateException"
    assert message.endswith(f"because another key material (id: {second}) is pending rotation.")
    everything = {"KeyId": key_id, "IncludeKeyMaterial": "ALL_KEY_MATERIAL"}
    listed = flatten(wire.kms.pages("ListKeyRotations", **everything))
    shown = [(entry["KeyMaterialId"], entry["KeyMaterialState"], entry["ImportState"]) for entry in listed]
    assert shown == [(first, "CURRENT", "IMPORTED"), (second, "PENDING_ROTATION", "IMPORTED")]
    assert listed[0]["KeyMaterialDescription"] == "the first" and "KeyMaterialDescription" not in listed[1]
    assert all(entry["ExpirationModel"] == FOREVER["ExpirationModel"] for entry in listed)
    assert wire.kms.ListKeyRotations(KeyId=key_id)["Rotations"] == [], "nothing was rotated yet"

    wire.kms.RotateKeyOnDemand(KeyId=key_id)
    data_key = wire.kms.GenerateDataKeyWithoutPlaintext(KeyId=key_id, KeySpec="AES_256")
    assert data_key["KeyMaterialId"] == second
    assert wire.kms.Decrypt(CiphertextBlob=sealed)["KeyMaterialId"] == first
    (rotation,) = wire.kms.ListKeyRotations(KeyId=key_id)["Rotations"]
    assert (rotation["KeyMaterialId"], rotation["RotationType"]) == (second, "ON_DEMAND") and rotation["RotationDate"]
    assert code_of(wire.kms.ImportKeyMaterial, **request(wire, key_id, materials[0], **new)) == (
        "IncorrectKeyMaterialException"), "this material is not new"

    wire.kms.DeleteImportedKeyMaterial(KeyId=key_id, KeyMaterialId=first)
    assert state_of(wire, key_id) == "PendingImport", "a key needs all of its material"
    listed = flatten(wire.kms.pages("ListKeyRotations", **everything))
    assert [entry["ImportState"] for entry in listed] == ["PENDING_IMPORT", "IMPORTED"]
    import_material(wire, key_id, materials[0])
    assert wire.kms.Decrypt(CiphertextBlob=sealed)["Plaintext"] == b"old"


def test_an_hmac_key(wire):
    key = external_key(wire, KeySpec="HMAC_384", KeyUsage="GENERATE_VERIFY_MAC")
    key_id, material = key["KeyId"], os.urandom(48)
    assert import_material(wire, key_id, material) is None, "AWS shows the id for symmetric keys alone"
    made = wire.kms.GenerateMac(KeyId=key_id, Message=b"message", MacAlgorithm="HMAC_SHA_384")["Mac"]
    assert made == hmac.new(material, b"message", hashlib.sha384).digest()
    for length in (48, 32):
        other = request(wire, key_id, os.urandom(length))
        assert code_of(wire.kms.ImportKeyMaterial, **other) == "IncorrectKeyMaterialException"
    assert code_of(wire.kms.ImportKeyMaterial, **request(
        wire, key_id, material, ImportType="EXISTING_KEY_MATERIAL")) == "UnsupportedOperationException"
    assert wire.kms.DeleteImportedKeyMaterial(KeyId=key_id) == {"KeyId": key["Arn"]}
    import_material(wire, key_id, material)
    again = wire.kms.GenerateMac(KeyId=key_id, Message=b"message", MacAlgorithm="HMAC_SHA_384")["Mac"]
    assert again == made


@pytest.mark.parametrize("bits, length", [(224, 32), (256, 33), (256, 64), (384, 100), (512, 128)])
def test_hmac_material_can_be_longer_than_its_hash(wire, bits, length):
    key_id = external_key(wire, KeySpec=f"HMAC_{bits}", KeyUsage="GENERATE_VERIFY_MAC")["KeyId"]
    for wrong_length in bits // 8 - 1, 129:
        wrong = request(wire, key_id, os.urandom(wrong_length))
        assert code_of(wire.kms.ImportKeyMaterial, **wrong) == "IncorrectKeyMaterialException"

    material = os.urandom(length)
    expected = hmac.digest(material, b"message", f"sha{bits}")
    message = {"KeyId": key_id, "Message": b"message", "MacAlgorithm": f"HMAC_SHA_{bits}"}
    import_material(wire, key_id, material)
    assert wire.kms.GenerateMac(**message)["Mac"] == expected

    wire.kms.DeleteImportedKeyMaterial(KeyId=key_id)
    # HMAC-SHA-256, which derives the id of material, takes a long key and its padded hash for the same.
    other = request(wire, key_id, hashlib.sha256(material).digest().ljust(64, b"\0"))
    assert code_of(wire.kms.ImportKeyMaterial, **other) == "IncorrectKeyMaterialException"
    import_material(wire, key_id, material)
    assert wire.kms.VerifyMac(**message, Mac=expected)["MacValid"]


def test_an_rsa_key_signs_and_decrypts(wire):
    private_key = rsa.generate_private_key(65537, 2048)
    signing = external_key(wire, KeySpec="RSA_2048", KeyUsage="SIGN_VERIFY")["KeyId"]
    import_material(wire, signing, pkcs8(private_key), BY_AES)
    assert wire.kms.GetPublicKey(KeyId=signing)["PublicKey"] == public_der(private_key)
    signature = wire.kms.Sign(KeyId=signing, SigningAlgorithm="RSASSA_PSS_SHA_256", Message=b"message")["Signature"]
    scheme = padding.PSS(padding.MGF1(hashes.SHA256()), 32)
    private_key.public_key().verify(signature, b"message", scheme, hashes.SHA256())

    opening = external_key(wire, KeySpec="RSA_2048", KeyUsage="ENCRYPT_DECRYPT")["KeyId"]
    import_material(wire, opening, pkcs8(private_key), "RSA_AES_KEY_WRAP_SHA_1")
    sealed = wrap(public_der(private_key), DIRECT, b"sealed outside")
    opened = wire.kms.Decrypt(KeyId=opening, CiphertextBlob=sealed, EncryptionAlgorithm=DIRECT)
    assert opened["Plaintext"] == b"sealed outside"


@pytest.mark.parametrize("spec", CURVES)
def test_a_key_of_each_curve_signs(wire, spec):
    private_key = ec.generate_private_key(CURVES[spec]())
    key_id = external_key(wire, KeySpec=spec, KeyUsage="SIGN_VERIFY")["KeyId"]
    # A P-521 key is too long for a wrapping key of 2048 bits.
    wrapping = (DIRECT, "RSA_3072") if spec == "ECC_NIST_P521" else ()
    import_material(wire, key_id, pkcs8(private_key), *wrapping)
    assert wire.kms.GetPublicKey(KeyId=key_id)["PublicKey"] == public_der(private_key)
    bits = {"ECC_NIST_P384": 384, "ECC_NIST_P521": 512}.get(spec, 256)
    signed = wire.kms.Sign(KeyId=key_id, SigningAlgorithm=f"ECDSA_SHA_{bits}", Message=b"message")["Signature"]
    private_key.public_key().verify(signed, b"message", ec.ECDSA(getattr(hashes, f"SHA{bits}")()))


def test_an_ed25519_key_signs(wire):
    private_key = ed25519.Ed25519PrivateKey.generate()
    key_id = external_key(wire, KeySpec="ECC_NIST_EDWARDS25519", KeyUsage="SIGN_VERIFY")["KeyId"]
    import_material(wire, key_id, pkcs8(private_key))
    signed = wire.kms.Sign(KeyId=key_id, SigningAlgorithm="ED25519_SHA_512", Message=b"message")["Signature"]
    assert signed == private_key.sign(b"message"), "Ed25519 draws nothing"


def test_private_keys_of_another_kind_are_refused(wire):
    key_id = external_key(wire, KeySpec="RSA_2048", KeyUsage="SIGN_VERIFY")["KeyId"]
    good = rsa.generate_private_key(65537, 2048)
    others = [rsa.generate_private_key(65537, 3072), ec.generate_private_key(ec.SECP256R1())]
    for material in [*map(pkcs8, others), pkcs8(good)[:-1], os.urandom(32)]:
        refused = request(wire, key_id, material, BY_AES)
        assert code_of(wire.kms.ImportKeyMaterial, **refused) == "IncorrectKeyMaterialException"
    import_material(wire, key_id, pkcs8(good), BY_AES)
    other = request(wire, key_id, pkcs8(rsa.generate_private_key(65537, 2048)), BY_AES)
    assert code_of(wire.kms.ImportKeyMaterial, **other) == "IncorrectKeyMaterialException", "its material is fixed"
    assert wire.kms.GetPublicKey(KeyId=key_id)["PublicKey"] == public_der(good)


@pytest.mark.parametrize("arguments, algorithm, spec", [
    ({}, "RSAES_PKCS1_V1_5", "RSA_2048"), ({}, "SM2PKE", "SM2"), ({}, BY_AES, "RSA_3072"),
    ({"KeySpec": "HMAC_256", "KeyUsage": "GENERATE_VERIFY_MAC"}, BY_AES, "RSA_4096"),
    ({"KeySpec": "RSA_2048", "KeyUsage": "SIGN_VERIFY"}, "RSAES_OAEP_SHA_256", "RSA_4096"),
    ({"KeySpec": "ECC_NIST_P521", "KeyUsage": "SIGN_VERIFY"}, "RSAES_OAEP_SHA_1", "RSA_2048"),
])
def test_wrappings_that_aws_does_not_offer(wire, arguments, algorithm, spec):
    key_id = external_key(wire, **arguments)["KeyId"]
    wrapping = {"WrappingAlgorithm": algorithm, "WrappingKeySpec": spec}
    assert refusal(wire.kms.GetParametersForImport, KeyId=key_id, **wrapping) == (
        "ValidationException", f"Wrapping algorithm {algorithm} and wrapping key spec {spec} cannot be used to import a "
        f"{arguments.get('KeySpec', 'SYMMETRIC_DEFAULT')} key.")


def test_keys_without_imported_material(wire):
    key = create_key(wire)
    refused = ("UnsupportedOperationException", f"{key['Arn']} origin is AWS_KMS which is not valid for this operation.")
    wrapping = {"WrappingAlgorithm": DIRECT, "WrappingKeySpec": "RSA_2048"}
    assert refusal(wire.kms.GetParametersForImport, KeyId=key["KeyId"], **wrapping) == refused
    assert refusal(wire.kms.DeleteImportedKeyMaterial, KeyId=key["KeyId"]) == refused
    good = request(wire, external_key(wire)["KeyId"], os.urandom(32))
    assert refusal(wire.kms.ImportKeyMaterial, **{**good, "KeyId": key["KeyId"]}) == refused
    for name, code in [("12345678-1234-1234-1234-123456789012", "NotFoundException"),
                       ("alias/none", "InvalidArnException")]:
        assert code_of(wire.kms.GetParametersForImport, KeyId=name, **wrapping) == code
        assert code_of(wire.kms.ImportKeyMaterial, **{**good, "KeyId": name}) == code
        assert code_of(wire.kms.DeleteImportedKeyMaterial, KeyId=name) == code


def test_imports_that_are_refused(wire):
    key_id = external_key(wire)["KeyId"]
    good = request(wire, key_id, os.urandom(32))
    other = request(wire, external_key(wire)["KeyId"], os.urandom(32))
    now = datetime.datetime.now(datetime.timezone.utc)
    expires = {"ExpirationModel": "KEY_MATERIAL_EXPIRES"}
    for changed, code in [
        ({"ImportToken": other["ImportToken"]}, "InvalidImportTokenException"),
        ({"ImportToken": b"token"}, "InvalidImportTokenException"),
        ({"EncryptedKeyMaterial": other["EncryptedKeyMaterial"]}, "InvalidCiphertextException"),
        ({"EncryptedKeyMaterial": b"material"}, "ValidationException"),
        ({"ImportType": "EXISTING_KEY_MATERIAL"}, "IncorrectKeyMaterialException"),
        ({"KeyMaterialId": "0" * 64}, "IncorrectKeyMaterialException"),
        ({"KeyMaterialId": "0" * 64, "ImportType": "NEW_KEY_MATERIAL"}, "ValidationException"),
        ({"ImportType": "OLD"}, "ValidationException"), ({"KeyMaterialDescription": "?"}, "ValidationException"),
        (expires, "ValidationException"), ({"ValidTo": now + datetime.timedelta(days=1)}, "ValidationException"),
        ({**expires, "ValidTo": now - datetime.timedelta(days=1)}, "ValidationException"),
        ({**expires, "ValidTo": now + datetime.timedelta(days=366)}, "ValidationException"),
    ]:
        assert code_of(wire.kms.ImportKeyMaterial, **{**good, **changed}) == code, changed
        assert state_of(wire, key_id) == "PendingImport", changed
    for length in (16, 31, 33):
        wrong = request(wire, key_id, os.urandom(length))
        assert code_of(wire.kms.ImportKeyMaterial, **wrong) == "IncorrectKeyMaterialException"
    assert code_of(wire.kms.DeleteImportedKeyMaterial, KeyId=key_id, KeyMaterialId="0" * 64) == "NotFoundException"
    wire.kms.ScheduleKeyDeletion(KeyId=key_id)
    assert code_of(wire.kms.ImportKeyMaterial, **good) == "KMSInvalidStateException"
    wire.kms.CancelKeyDeletion(KeyId=key_id)
    assert state_of(wire, key_id) == "PendingImport"
    wire.kms.ImportKeyMaterial(**good)
    assert state_of(wire, key_id) == "Enabled"


def test_imported_material_has_no_schedule(wire):
    key = external_key(wire)
    import_material(wire, key["KeyId"], os.urandom(32))
    for operation in (wire.kms.EnableKeyRotation, wire.kms.DisableKeyRotation, wire.kms.GetKeyRotationStatus):
        assert refusal(operation, KeyId=key["KeyId"]) == (
            "UnsupportedOperationException",
            f"{key['Arn']} origin is EXTERNAL which is not valid for this operation.")
