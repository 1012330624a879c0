"""The recorded peer cluster serves from its rekeyed disk and its copy of the identities, without their home.

tests/cluster/recorded.rs runs this once for every archive after 0.3.0.
"""

import json
import os

import pytest
from conftest import make_client, refusal
from release_calls import ROOT, VALUE, caller, operator
from wires import code_of

RECORDED = json.loads(os.environ["LOCKSTEP_RESOURCES"])["level_4"]


def test_a_rekeyed_disk_has_the_values_from_before_and_after_the_rekey():
    for name in ("/release/before-rekey", "/release/after-rekey"):
        assert ROOT.ssm.GetParameter(Name=name, WithDecryption=True)["Parameter"]["Value"] == VALUE
    assert code_of(ROOT.ssm.GetParameter, Name="/release/shredded") == "ParameterNotFound"

    # This reads every row.
    operator("quota", "recount")


def test_replica_secrets_decrypt():
    for name in ("release/regional", RECORDED["web_identities"]["replicated"]):
        assert ROOT.secrets.GetSecretValue(SecretId=name)["SecretString"] == VALUE


def test_the_copy_accepts_a_user_unless_it_is_offboarded():
    users = RECORDED["users"]
    assert caller(users["active"]["key"]).secrets.GetSecretValue(SecretId="release/regional")["SecretString"] == VALUE
    assert code_of(caller(users["offboarded"]["key"]).secrets.ListSecrets) == "UnrecognizedClientException"


@pytest.mark.parametrize("state", ["suspended", "closing"])
def test_the_copy_rejects_a_stopped_account(state):
    assert code_of(caller(RECORDED[state]).secrets.ListSecrets) == "AccessDeniedException"


def test_the_copy_creates_no_user():
    assert refusal(make_client("iam").create_user, UserName="replayed")[0] == "UnmodifiableEntity"
