"""Multi-Region keys: one key in several Regions. The cluster has us-east-1 and eu-west-1, and no other Region."""

import json

import pytest
from aws_cryptographic_material_providers.mpl import AwsCryptographicMaterialProviders
from aws_cryptographic_material_providers.mpl.config import MaterialProvidersConfig
from aws_cryptographic_material_providers.mpl.models import (
    CreateAwsKmsMrkDiscoveryKeyringInput, CreateAwsKmsMrkKeyringInput, DiscoveryFilter,
)
from aws_encryption_sdk import CommitmentPolicy, EncryptionSDKClient
from conftest import make_client
from key_wrapping import wrap
from waiting import wait_for
from wires import ACCOUNT, REGION, code_of, create_key, refusal

OTHER = "eu-west-1"
DISABLED = "ap-south-1"
CONTEXT = {"tenant": "a"}


def arn_in(region, key_id):
    return f"arn:aws:kms:{region}:{ACCOUNT}:key/{key_id}"


def related(wire, key_id):
    """Returns the type of a key, the primary key's Region, and those of the replicas."""
    related = wire.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["MultiRegionConfiguration"]
    replicas = related["ReplicaKeys"]
    for key in [related["PrimaryKey"], *replicas]:
        assert key["Arn"] == arn_in(key["Region"], key_id)
    return related["MultiRegionKeyType"], related["PrimaryKey"]["Region"], sorted(key["Region"] for key in replicas)


@pytest.fixture
def there(wire):
    """Returns the same protocol in the other Region."""
    return type(wire)(region=OTHER)


@pytest.fixture
def key_id(wire):
    return create_key(wire, MultiRegion=True)["KeyId"]


@pytest.fixture
def replicated(wire, there, key_id):
    wire.kms.ReplicateKey(KeyId=key_id, ReplicaRegion=OTHER)
    wait_for(lambda: there.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"] == "Enabled")
    return key_id


def test_a_new_key_is_the_primary_key(wire):
    key = create_key(wire, MultiRegion=True)
    assert key["MultiRegion"] and key["KeyId"].startswith("mrk-") and len(key["KeyId"]) == 36
    assert key["MultiRegionConfiguration"] == {
        "MultiRegionKeyType": "PRIMARY", "PrimaryKey": {"Arn": key["Arn"], "Region": REGION}}
    assert "MultiRegionConfiguration" not in create_key(wire)


def test_a_replica_has_the_same_id_and_its_own_settings(wire, there, key_id):
    answer = wire.kms.ReplicateKey(
        KeyId=arn_in(REGION, key_id), ReplicaRegion=OTHER, Description="replica",
        Tags=[{"TagKey": "a", "TagValue": "b"}])
    replica = answer["ReplicaKeyMetadata"]
    assert (replica["Arn"], replica["KeyState"], replica["Description"]) == (
        arn_in(OTHER, key_id), "Creating", "replica")
    assert answer["ReplicaTags"] == [{"TagKey": "a", "TagValue": "b"}]
    assert "Enable IAM User Permissions" in answer["ReplicaPolicy"]
    wait_for(lambda: there.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"] == "Enabled")
    assert related(wire, key_id) == ("PRIMARY", REGION, [OTHER])
    assert related(there, key_id) == ("REPLICA", REGION, [OTHER])
    assert there.kms.ListResourceTags(KeyId=key_id)["Tags"] == [{"TagKey": "a", "TagValue": "b"}]
    assert wire.kms.ListResourceTags(KeyId=key_id)["Tags"] == []


@pytest.mark.parametrize("member", ["Action", "Resource"])
def test_a_replica_is_not_created_with_a_statement_without_action_or_resource(wire, there, key_id, member):
    owner = {"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "kms:*", "Resource": "*"}
    deny = {**owner, "Effect": "Deny"}
    del deny[member]
    policy = json.dumps({"Statement": [owner, deny]})
    assert refusal(wire.kms.ReplicateKey, KeyId=key_id, ReplicaRegion=OTHER, Policy=policy) == (
        "MalformedPolicyDocumentException", f"Policy statement must contain {member.lower()}s.")
    assert related(wire, key_id) == ("PRIMARY", REGION, [])
    assert code_of(there.kms.DescribeKey, KeyId=key_id) == "NotFoundException"


def test_what_one_region_encrypts_the_other_decrypts(wire, there, replicated):
    for here, elsewhere in [(wire, there), (there, wire)]:
        sealed = here.kms.Encrypt(KeyId=replicated, Plaintext=b"secret", EncryptionContext=CONTEXT)["CiphertextBlob"]
        opened = elsewhere.kms.Decrypt(CiphertextBlob=sealed, EncryptionContext=CONTEXT)
        assert opened["Plaintext"] == b"secret" and opened["KeyId"].endswith(replicated)
        assert code_of(elsewhere.kms.Decrypt, CiphertextBlob=sealed) == "InvalidCiphertextException"


def test_a_ciphertext_of_a_single_region_key_opens_in_its_region_alone(wire, there):
    sealed = wire.kms.Encrypt(KeyId=create_key(wire)["KeyId"], Plaintext=b"secret")["CiphertextBlob"]
    assert code_of(there.kms.Decrypt, CiphertextBlob=sealed) == "AccessDeniedException"


def test_macs_verify_in_both_regions(wire, there):
    key_id = create_key(wire, MultiRegion=True, KeySpec="HMAC_256", KeyUsage="GENERATE_VERIFY_MAC")["KeyId"]
    wire.kms.ReplicateKey(KeyId=key_id, ReplicaRegion=OTHER)
    wait_for(lambda: there.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"] == "Enabled")
    macs = [here.kms.GenerateMac(KeyId=key_id, Message=b"m", MacAlgorithm="HMAC_SHA_256")["Mac"]
            for here in (wire, there)]
    assert macs[0] == macs[1]


def test_a_signature_of_one_region_verifies_in_the_other(wire, there):
    key_id = create_key(wire, MultiRegion=True, KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY")["KeyId"]
    wire.kms.ReplicateKey(KeyId=key_id, ReplicaRegion=OTHER)
    wait_for(lambda: there.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"] == "Enabled")
    assert wire.kms.GetPublicKey(KeyId=key_id)["PublicKey"] == there.kms.GetPublicKey(KeyId=key_id)["PublicKey"]
    message = {"KeyId": key_id, "Message": b"m", "SigningAlgorithm": "ECDSA_SHA_256"}
    for here, elsewhere in [(wire, there), (there, wire)]:
        signature = here.kms.Sign(**message)["Signature"]
        assert elsewhere.kms.Verify(**message, Signature=signature)["SignatureValid"]


def test_the_primary_key_changes_and_changes_back(wire, there, replicated):
    wire.kms.UpdatePrimaryRegion(KeyId=replicated, PrimaryRegion=OTHER)
    wait_for(lambda: related(there, replicated) == ("PRIMARY", OTHER, [REGION]))
    wait_for(lambda: wire.kms.DescribeKey(KeyId=replicated)["KeyMetadata"]["KeyState"] == "Enabled")
    assert related(wire, replicated) == ("REPLICA", OTHER, [REGION])
    assert refusal(wire.kms.ReplicateKey, KeyId=replicated, ReplicaRegion=DISABLED) == (
        "UnsupportedOperationException", f"{arn_in(REGION, replicated)} is not a multi-region primary key.")
    assert refusal(there.kms.ReplicateKey, KeyId=replicated, ReplicaRegion=DISABLED) == (
        "UnsupportedOperationException", f"The Region {DISABLED} is not enabled.")
    there.kms.UpdatePrimaryRegion(KeyId=replicated, PrimaryRegion=REGION)
    wait_for(lambda: related(wire, replicated) == ("PRIMARY", REGION, [OTHER]))


def test_a_rotation_reaches_the_replica(wire, there, replicated):
    def material(here):
        return here.kms.DescribeKey(KeyId=replicated)["KeyMetadata"]["CurrentKeyMaterialId"]

    first = material(wire)
    assert material(there) == first
    old = wire.kms.Encrypt(KeyId=replicated, Plaintext=b"old")["CiphertextBlob"]
    wire.kms.RotateKeyOnDemand(KeyId=replicated)
    wait_for(lambda: material(wire) != first and material(there) == material(wire))
    new = wire.kms.Encrypt(KeyId=replicated, Plaintext=b"new")["CiphertextBlob"]
    assert [there.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] for blob in (old, new)] == [b"old", b"new"]

    wire.kms.EnableKeyRotation(KeyId=replicated, RotationPeriodInDays=100)
    wait_for(lambda: there.kms.GetKeyRotationStatus(KeyId=replicated)["KeyRotationEnabled"])
    assert there.kms.GetKeyRotationStatus(KeyId=replicated)["RotationPeriodInDays"] == 100
    for operation in ("RotateKeyOnDemand", "EnableKeyRotation", "DisableKeyRotation"):
        assert refusal(getattr(there.kms, operation), KeyId=replicated) == (
            "UnsupportedOperationException", f"{arn_in(OTHER, replicated)} is not a multi-region primary key.")


def import_material(wire, key_id, material, **arguments):
    """Imports material without an expiration. Returns its id."""
    algorithm = "RSAES_OAEP_SHA_256"
    parameters = wire.kms.GetParametersForImport(KeyId=key_id, WrappingAlgorithm=algorithm, WrappingKeySpec="RSA_2048")
    return wire.kms.ImportKeyMaterial(
        KeyId=key_id, ImportToken=parameters["ImportToken"], ExpirationModel="KEY_MATERIAL_DOES_NOT_EXPIRE",
        EncryptedKeyMaterial=wrap(parameters["PublicKey"], algorithm, material), **arguments)["KeyMaterialId"]


def test_imported_material_is_imported_into_each_region(wire, there):
    def state(here):
        return here.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"]

    def materials(here):
        rotations = here.kms.ListKeyRotations(KeyId=key_id, IncludeKeyMaterial="ALL_KEY_MATERIAL")["Rotations"]
        return [(material["KeyMaterialState"], material["ImportState"]) for material in rotations]

    def opens(blob, here):
        return here.kms.Decrypt(CiphertextBlob=blob)["Plaintext"]

    key = create_key(wire, MultiRegion=True, Origin="EXTERNAL")
    key_id, first, second = key["KeyId"], b"1" * 32, b"2" * 32
    assert refusal(wire.kms.ReplicateKey, KeyId=key_id, ReplicaRegion=OTHER) == (
        "KMSInvalidStateException", f"{key['Arn']} is pending import.")
    material = import_material(wire, key_id, first)
    wire.kms.ReplicateKey(KeyId=key_id, ReplicaRegion=OTHER)
    wait_for(lambda: related(wire, key_id) == ("PRIMARY", REGION, [OTHER]))
    wait_for(lambda: code_of(there.kms.Encrypt, KeyId=key_id, Plaintext=b"x") == "KMSInvalidStateException")
    assert state(there) == "PendingImport"
    assert code_of(import_material, wire=there, key_id=key_id, material=second) == "IncorrectKeyMaterialException"
    assert import_material(there, key_id, first) == material
    assert (state(wire), state(there)) == ("Enabled", "Enabled")
    old = wire.kms.Encrypt(KeyId=key_id, Plaintext=b"old")["CiphertextBlob"]
    assert opens(old, there) == b"old"

    assert code_of(import_material, wire=there, key_id=key_id, material=second, ImportType="NEW_KEY_MATERIAL") == \
        "UnsupportedOperationException"
    new = import_material(wire, key_id, second, ImportType="NEW_KEY_MATERIAL")
    waits = "PENDING_MULTI_REGION_IMPORT_AND_ROTATION"
    wait_for(lambda: materials(there) == [("CURRENT", "IMPORTED"), (waits, "PENDING_IMPORT")])
    assert materials(wire) == [("CURRENT", "IMPORTED"), (waits, "IMPORTED")]
    assert refusal(wire.kms.RotateKeyOnDemand, KeyId=key_id) == (
        "KMSInvalidStateException", f"No available key material pending rotation for the key: {key['Arn']}.")
    assert import_material(there, key_id, second, ImportType="EXISTING_KEY_MATERIAL") == new
    wait_for(lambda: materials(wire) == [("CURRENT", "IMPORTED"), ("PENDING_ROTATION", "IMPORTED")])
    wire.kms.RotateKeyOnDemand(KeyId=key_id)
    wait_for(lambda: there.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["CurrentKeyMaterialId"] == new)
    assert opens(there.kms.Encrypt(KeyId=key_id, Plaintext=b"new")["CiphertextBlob"], wire) == b"new"
    assert opens(old, there) == b"old"

    there.kms.DeleteImportedKeyMaterial(KeyId=key_id)
    assert (state(wire), state(there)) == ("Enabled", "PendingImport")
    assert import_material(there, key_id, second) == new
    assert state(there) == "Enabled"


def test_a_primary_key_waits_for_its_replicas(wire, there, replicated):
    answer = wire.kms.ScheduleKeyDeletion(KeyId=replicated, PendingWindowInDays=7)
    assert answer == {
        "KeyId": arn_in(REGION, replicated), "KeyState": "PendingReplicaDeletion", "PendingWindowInDays": 7}
    waiting = wire.kms.DescribeKey(KeyId=replicated)["KeyMetadata"]
    assert waiting["PendingDeletionWindowInDays"] == 7 and "DeletionDate" not in waiting
    assert code_of(wire.kms.Encrypt, KeyId=replicated, Plaintext=b"x") == "KMSInvalidStateException"
    assert there.kms.Encrypt(KeyId=replicated, Plaintext=b"x")["CiphertextBlob"]
    answer = there.kms.ScheduleKeyDeletion(KeyId=replicated, PendingWindowInDays=7)
    assert answer["KeyState"] == "PendingDeletion" and "DeletionDate" in answer
    for here in (wire, there):
        here.kms.CancelKeyDeletion(KeyId=replicated)
        here.kms.EnableKey(KeyId=replicated)
    assert wire.kms.DescribeKey(KeyId=replicated)["KeyMetadata"]["KeyState"] == "Enabled"


def test_keys_that_are_not_replicated(wire, there, replicated):
    single = create_key(wire)
    exists = ("AlreadyExistsException", "You can create only one replica of each primary key in each AWS Region.")
    for call, key_id, region, expected in [
        (wire, replicated, OTHER, exists),
        (wire, replicated, REGION, exists),
        (there, replicated, REGION, (
            "UnsupportedOperationException", f"{arn_in(OTHER, replicated)} is not a multi-region primary key.")),
        (wire, single["KeyId"], OTHER, (
            "UnsupportedOperationException", f"{single['Arn']} is not a multi-region primary key.")),
        (wire, replicated, DISABLED, (
            "UnsupportedOperationException", f"The Region {DISABLED} is not enabled.")),
        (wire, replicated, "us-nowhere-7", (
            "ValidationException", "The Region us-nowhere-7 does not exist in this partition.")),
    ]:
        assert refusal(call.kms.ReplicateKey, KeyId=key_id, ReplicaRegion=region) == expected
    assert code_of(wire.kms.ReplicateKey, KeyId=replicated, ReplicaRegion="Nowhere") == "ValidationException"
    wire.kms.DisableKey(KeyId=replicated)
    assert code_of(wire.kms.ReplicateKey, KeyId=replicated, ReplicaRegion=OTHER) == "DisabledException"


def test_keys_that_do_not_become_the_primary_key(wire, there, key_id, replicated):
    unreplicated = create_key(wire, MultiRegion=True)["KeyId"]
    for call, key_id, region, expected in [
        (wire, replicated, REGION, (
            "UnsupportedOperationException", f"{arn_in(REGION, replicated)} is already the primary key.")),
        (wire, unreplicated, OTHER, ("NotFoundException", f"Key '{arn_in(OTHER, unreplicated)}' does not exist")),
        (there, replicated, REGION, (
            "KMSInvalidStateException", f"{arn_in(OTHER, replicated)} is not a multi-Region primary key.")),
        (there, replicated, OTHER, (
            "KMSInvalidStateException", f"{arn_in(OTHER, replicated)} is not a multi-Region primary key.")),
    ]:
        assert refusal(call.kms.UpdatePrimaryRegion, KeyId=key_id, PrimaryRegion=region) == expected


def test_a_ciphertext_and_key_of_another_region_are_denied(wire, there):
    arn, own = create_key(wire)["Arn"], create_key(there)["Arn"]
    blob = wire.kms.Encrypt(KeyId=arn, Plaintext=b"p")["CiphertextBlob"]
    unnamed = refusal(there.kms.Decrypt, CiphertextBlob=blob)
    assert unnamed[0] == "AccessDeniedException"
    assert refusal(there.kms.Decrypt, CiphertextBlob=blob, KeyId=arn) == unnamed
    assert code_of(there.kms.ReEncrypt, CiphertextBlob=blob, SourceKeyId=arn, DestinationKeyId=own) == "AccessDeniedException"
    assert refusal(wire.kms.Decrypt, CiphertextBlob=blob, KeyId=own) == ("NotFoundException", f"Invalid arn {OTHER}")


def test_the_encryption_sdk_opens_a_message_in_the_other_region(wire, replicated):
    sdk = EncryptionSDKClient(commitment_policy=CommitmentPolicy.REQUIRE_ENCRYPT_REQUIRE_DECRYPT)
    library = AwsCryptographicMaterialProviders(config=MaterialProvidersConfig())

    def keyring(region):
        client = make_client("kms", region=region)
        return library.create_aws_kms_mrk_keyring(
            CreateAwsKmsMrkKeyringInput(kms_key_id=arn_in(region, replicated), kms_client=client))

    message, _ = sdk.encrypt(source=b"text" * 1000, encryption_context=CONTEXT, keyring=keyring(REGION))
    assert sdk.decrypt(source=message, keyring=keyring(OTHER))[0] == b"text" * 1000
    discovery = library.create_aws_kms_mrk_discovery_keyring(CreateAwsKmsMrkDiscoveryKeyringInput(
        kms_client=make_client("kms", region=OTHER), region=OTHER,
        discovery_filter=DiscoveryFilter(account_ids=[ACCOUNT], partition="aws")))
    assert sdk.decrypt(source=message, keyring=discovery)[0] == b"text" * 1000


@pytest.mark.parametrize("spec, usage, operation, arguments", [
    ("ECC_NIST_P256", "SIGN_VERIFY", ("Sign", "Verify"), {"SigningAlgorithm": "ECDSA_SHA_256", "Message": b"m"}),
    ("RSA_2048", "SIGN_VERIFY", ("Sign", "Verify"), {"SigningAlgorithm": "RSASSA_PSS_SHA_256", "Message": b"m"}),
    ("HMAC_256", "GENERATE_VERIFY_MAC", ("GenerateMac", "VerifyMac"), {"MacAlgorithm": "HMAC_SHA_256", "Message": b"m"}),
])
def test_what_one_region_signs_the_other_verifies(wire, there, spec, usage, operation, arguments):
    key_id = create_key(wire, MultiRegion=True, KeySpec=spec, KeyUsage=usage)["KeyId"]
    wire.kms.ReplicateKey(KeyId=key_id, ReplicaRegion=OTHER)
    wait_for(lambda: there.kms.DescribeKey(KeyId=key_id)["KeyMetadata"]["KeyState"] == "Enabled")
    if usage == "SIGN_VERIFY":
        assert wire.kms.GetPublicKey(KeyId=key_id)["PublicKey"] == there.kms.GetPublicKey(KeyId=key_id)["PublicKey"]
    make, check = operation
    member = "Signature" if make == "Sign" else "Mac"
    for one, other in ((wire, there), (there, wire)):
        made = getattr(one.kms, make)(KeyId=key_id, **arguments)[member]
        assert getattr(other.kms, check)(KeyId=key_id, **arguments, **{member: made})[f"{member}Valid"]
