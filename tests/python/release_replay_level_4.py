"""What release_record_level_4.py has created still works, and what it has revoked or denied stays so.

tests/cluster/recorded.rs runs this after release_replay.py, for every archive after 0.3.0.
"""

import hmac
import json
import os

import pytest
import stacks
from release_calls import (
    ATOMIC,
    IAM,
    PARAMETER,
    PREVIOUS_PASSWORD,
    ROOT,
    VALUE,
    caller,
    changes_until,
    inheriting_template,
    label_events,
    lockstep,
    operator,
    watch,
)
from waiting import wait_for
from wires import code_of, refusal

RECORDED = json.loads(os.environ["LOCKSTEP_RESOURCES"])["level_4"]
IS_RESTORED = os.environ["LOCKSTEP_REPLAY_SOURCE"] != "directory"
DENIED, REVOKED = "AccessDeniedException", "UnrecognizedClientException"


def parameter(wire, name=PARAMETER):
    return wire.ssm.GetParameter(Name=name, WithDecryption=True)["Parameter"]["Value"]


def secret(wire, name, **version):
    return wire.secrets.GetSecretValue(SecretId=name, **version)["SecretString"]


def test_an_atomic_write_is_complete():
    for name in (f"{ATOMIC}/first", f"{ATOMIC}/last"):
        assert (parameter(ROOT, name), secret(ROOT, name)) == (VALUE, VALUE)
    assert refusal(parameter, ROOT, f"{ATOMIC}/deleted")[0] == "ParameterNotFound"


@pytest.mark.parametrize("service", ["ssm", "secretsmanager"])
def test_watch_resumes_within_an_atomic_write(service):
    first, *later = RECORDED["atomic_write"][service]
    with watch(service, first["position"], ATOMIC) as messages:
        assert changes_until(messages, "last", ATOMIC) == later


def test_label_events_stay_and_continue():
    recorded = RECORDED["labels"]
    third = ROOT.secrets.PutSecretValue(SecretId=recorded["name"], SecretString="third")["VersionId"]
    *replayed, new = label_events(recorded["name"])
    for now, then in zip(replayed, recorded["events"], strict=True):
        assert now.items() >= then.items()
    assert (new["labelUpdated"], new["versionId"]) == ("AWSCURRENT", third)


def test_a_secret_that_was_deleted_twice_keeps_its_first_date():
    recorded = RECORDED["second_deletion"]
    assert refusal(secret, ROOT, recorded["arn"])[0] == "InvalidRequestException"
    assert ROOT.secrets.DeleteSecret(SecretId=recorded["arn"])["DeletionDate"].timestamp() == recorded["deletion_date"]

    ROOT.secrets.RestoreSecret(SecretId=recorded["arn"])
    assert secret(ROOT, recorded["arn"]) == VALUE


def test_long_hmac_material_gives_the_same_mac():
    recorded = RECORDED["long_mac_key"]
    mac = ROOT.kms.GenerateMac(KeyId=recorded["key"], Message=b"message", MacAlgorithm="HMAC_SHA_256")["Mac"]
    assert mac == hmac.digest(bytes.fromhex(recorded["material"]), b"message", "sha256")


def test_a_restored_secret_keeps_its_versions_and_its_deny():
    recorded = RECORDED["restored"]
    arn = recorded["secret"]
    assert (secret(ROOT, arn, VersionStage="first"), secret(ROOT, arn)) == ("first", "second")
    assert "destroyed" in refusal(secret, ROOT, arn, VersionId=recorded["destroyed_version"])[1]
    assert refusal(secret, caller(RECORDED["reader"]), arn)[0] == DENIED


def test_a_restored_parameter_keeps_its_versions_and_its_deny():
    name = RECORDED["restored"]["parameter"]
    reader = caller(RECORDED["reader"])
    assert (parameter(ROOT, f"{name}:first"), parameter(ROOT, name)) == ("first", "second")
    assert parameter(reader) == VALUE
    assert refusal(parameter, reader, name)[0] == DENIED


def test_a_reset_policy_stays_removed():
    assert secret(caller(RECORDED["reader"]), RECORDED["policy_reset"]) == VALUE


def test_grants_allow_only_reads_of_their_paths():
    recorded = RECORDED["grants"]
    grantee = caller(recorded["credentials"])
    assert parameter(grantee, recorded["parameter"]) == VALUE
    assert refusal(parameter, grantee)[0] == DENIED
    assert code_of(grantee.ssm.DeleteParameter, Name=recorded["parameter"]) == DENIED

    listed = lockstep("access", "list", "--user", recorded["user"], "--output", "json")
    assert [path for path in recorded["paths"] if f'"{path}"' not in listed] == []


def test_revoked_sessions_of_a_user_stay_revoked():
    active, revoked = RECORDED["users"]["active"], RECORDED["users"]["revoked"]
    for credentials in (*active["sessions"], revoked["key"]):
        assert parameter(caller(credentials)) == VALUE
    for credentials in revoked["sessions"]:
        assert refusal(parameter, caller(credentials))[0] == REVOKED

    # A recorded session still names its origin.
    lockstep("sessions", "revoke", "--person", "release-active")
    for credentials in active["sessions"]:
        assert refusal(parameter, caller(credentials))[0] == REVOKED


def test_an_offboarded_user_has_no_key_session_or_grant():
    recorded = RECORDED["users"]["offboarded"]
    for credentials in (recorded["key"], *recorded["sessions"]):
        assert refusal(parameter, caller(credentials))[0] == REVOKED
    assert IAM.ListAttachedUserPolicies(UserName="release-offboarded")["AttachedPolicies"] == []


def test_web_identities_keep_their_claims_and_revocations():
    recorded = RECORDED["web_identities"]
    active, denied, revoked = (caller(recorded["sessions"][state]) for state in ("active", "denied", "revoked"))
    assert secret(active, recorded["secret"]) == VALUE
    assert secret(denied, recorded["replicated"]) == VALUE
    assert refusal(secret, denied, recorded["secret"])[0] == DENIED
    assert refusal(secret, revoked, recorded["secret"])[0] == REVOKED


def test_a_stack_writes_its_inherited_password_but_not_over_a_newer_one():
    stack = stacks.Stack(RECORDED["inheriting_stack"])
    name = "release/inherited"
    assert stack.update(inheriting_template("third ${Password}"), Parameters=PREVIOUS_PASSWORD) == "UPDATE_COMPLETE"
    assert secret(ROOT, name) == f"third {VALUE}"

    ROOT.secrets.PutSecretValue(SecretId=name, SecretString="newer")
    assert stack.update(inheriting_template("fourth ${Password}"), Parameters=PREVIOUS_PASSWORD) == "UPDATE_ROLLBACK_COMPLETE"
    assert secret(ROOT, name) == "newer"


def test_an_account_keeps_its_name_and_organization():
    credentials = RECORDED["limited"]["credentials"]
    member = caller(credentials)
    assert secret(member, "members-only") == VALUE
    assert refusal(secret, member, "outsiders-only")[0] == DENIED

    names = {entry["account"]: entry.get("name") for entry in operator("account", "list", "--details")["accounts"]}
    assert names[credentials["Account"]] == "limited"


def test_an_account_keeps_its_stored_bytes_and_their_limit():
    credentials = RECORDED["limited"]["credentials"]
    quotas = {quota["name"]: quota for quota in operator("quota", "--account", credentials["Account"])["quotas"]}
    assert quotas["storage-bytes"]["limit"] == RECORDED["limited"]["limit"]
    assert code_of(caller(credentials).secrets.CreateSecret, Name="large", SecretString="x" * 4096) == "LimitExceededException"

    # This fails if a counter differs from the rows.
    operator("quota", "recount")


def test_a_suspended_account_waits_until_it_is_resumed():
    recorded = RECORDED["suspended"]
    owner = caller(recorded)
    code, message = refusal(secret, owner, "kept")
    assert code == DENIED and "is suspended" in message

    operator("account", "resume", recorded["Account"])
    assert secret(owner, "kept") == VALUE
    wait_for(lambda: owner.ssm.GetParameters(Names=["parked"])["InvalidParameters"])


def test_a_closing_account_keeps_its_data_until_it_is_resumed():
    recorded = RECORDED["closing"]
    owner = caller(recorded)
    assert refusal(secret, owner, "kept")[0] == DENIED

    # A restore may have lost a `resume`, so the closure needs a new confirmation.
    closure = operator("account", "closure", recorded["Account"], exit_codes=(0, 3))
    assert closure["stage"] == ("unconfirmed" if IS_RESTORED else "waiting")

    operator("account", "resume", recorded["Account"])
    assert secret(owner, "kept") == VALUE
