"""What release_record.py has created with a release still works, and what it has revoked stays revoked.

tests/cluster/recorded.rs sets the clocks of this process and of the node to the time of the recording.
"""

import json
import os

import authorities
import identities
import pytest
import stacks
import trust_anchors
import wires
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from release_calls import PARAMETER, ROOT, VALUE, assume, caller, changes_until, create_watched, post, watch
from waiting import wait_for
from wires import code_of, refusal

RECORDED = json.loads(os.environ["LOCKSTEP_RESOURCES"])
# From feature level 4 on, a restore starts a new comparison with the other Region, which the replay cannot reach.
AWAITS_COMPARISON = "level_4" in RECORDED and os.environ["LOCKSTEP_REPLAY_SOURCE"] != "directory"


def read(wire, name=PARAMETER):
    return wire.ssm.GetParameter(Name=name)["Parameter"]["Value"]


@pytest.mark.parametrize("owner", ["root", "session"])
def test_a_bearer_token_keeps_its_scope(owner):
    token = RECORDED["bearer_tokens"][owner]
    assert post("AmazonSSM.GetParameter", {"Name": PARAMETER}, token)["Parameter"]["Value"] == VALUE
    assert refusal(post, "secretsmanager.ListSecrets", {}, token)[0] == "AccessDeniedException"


def test_a_session_follows_its_managed_policy():
    session = caller(RECORDED["session"]["credentials"])
    assert read(session) == VALUE
    assert code_of(session.ssm.GetParameterHistory, Name=PARAMETER) == "AccessDeniedException"

    document = identities.policy("ssm:Get*")
    identities.service().CreatePolicyVersion(PolicyArn=RECORDED["session"]["policy"], PolicyDocument=document, SetAsDefault=True)
    assert session.ssm.GetParameterHistory(Name=PARAMETER)["Parameters"][0]["Value"] == VALUE


def test_a_stack_executes_its_change_set_and_deletes_its_resources():
    recorded = RECORDED["stack"]
    stack = stacks.Stack("release")
    stack.id = recorded["id"]
    secret = recorded["resources"]["Secret"]
    assert stack.ids() == recorded["resources"]
    assert [event["EventId"] for event in stack.events()] == recorded["events"]
    assert [(export["Name"], export["Value"]) for export in stack.api.ListExports()["Exports"]] == [("release-secret", secret)]
    assert read(ROOT, "/release/stack") == "first"

    stack.api.ExecuteChangeSet(StackName=stack.name, ChangeSetName="pending")
    assert stack.wait() == "UPDATE_COMPLETE"
    assert read(ROOT, "/release/stack") == "second"
    assert ROOT.secrets.GetSecretValue(SecretId=secret)["SecretString"] == "second"

    assert stack.delete() == "DELETE_COMPLETE"
    assert refusal(read, ROOT, "/release/stack")[0] == "ParameterNotFound"


def test_a_sign_in_keeps_its_session_and_starts_another():
    recorded = RECORDED["sign_in"]
    (provider,) = post("LockstepSignIn.ListSignInProviders", {})["Providers"]
    assert (provider["Url"], provider["Name"]) == (recorded["url"], "Recorded")
    assert read(caller(recorded["sessions"]["active"])) == VALUE

    refreshed = assume(recorded["tokens"]["active"], recorded["role"])
    assert refreshed["Person"] == "active"
    assert read(caller(refreshed)) == VALUE


@pytest.mark.parametrize("person", ["signed-out", "revoked"])
def test_an_ended_sign_in_stays_ended(person):
    recorded = RECORDED["sign_in"]
    assert refusal(assume, recorded["tokens"][person], recorded["role"])[0] == "ExpiredTokenException"
    assert refusal(read, caller(recorded["sessions"][person]))[0] == "UnrecognizedClientException"


def test_a_trust_anchor_accepts_a_certificate_unless_it_is_revoked():
    recorded = RECORDED["trust_anchor"]
    key = serialization.load_pem_private_key(recorded["key"].encode(), None)

    def create_session(chain):
        return trust_anchors.create_session("aws", key, x509.load_pem_x509_certificates(chain.encode()), recorded["members"])

    for session in (recorded["session"], create_session(recorded["valid"])):
        credentials = session["credentials"]
        assert read(wires.Aws(credentials["secretAccessKey"], credentials["accessKeyId"], credentials["sessionToken"])) == VALUE
    assert "is revoked" in refusal(create_session, recorded["revoked"])[1]


def test_a_replica_in_another_account_follows_its_secret():
    recorded = RECORDED["secret_replica"]
    other = caller(recorded["credentials"])
    assert other.secrets.GetSecretValue(SecretId=recorded["replica"])["SecretString"] == VALUE

    ROOT.secrets.PutSecretValue(SecretId=recorded["primary"], SecretString="changed")
    wait_for(lambda: other.secrets.GetSecretValue(SecretId=recorded["replica"])["SecretString"] == "changed")


def test_a_secret_lists_its_replica_in_another_region():
    recorded = RECORDED["regional_secret"]
    (replica,) = ROOT.secrets.DescribeSecret(SecretId=recorded["arn"])["ReplicationStatus"]
    assert (replica["Region"], replica["Status"]) == (recorded["region"], "InProgress" if AWAITS_COMPARISON else "InSync")


def test_a_ca_lists_its_replica():
    recorded = RECORDED["ca_replicas"]["outgoing"]
    (replica,) = ROOT.pca.ListCertificateAuthorityReplicas(CertificateAuthorityArn=recorded["primary"])["Replicas"]
    assert (replica["Arn"], replica["Status"]) == (recorded["replica"], "ACTIVE")


def test_a_ca_replica_signs_with_the_key_of_its_primary(tmp_path):
    recorded = RECORDED["ca_replicas"]["incoming"]
    issued = authorities.issue(ROOT, recorded["replica"], authorities.end_entity("replayed.example.com"))
    assert authorities.verify(tmp_path, issued | {"CertificateChain": recorded["certificate"]}) == "replayed.example.com"


@pytest.mark.parametrize("service", ["ssm", "secretsmanager"])
def test_watch_resumes_after_a_recorded_position(service):
    first, *later = RECORDED["watch"][service]
    create_watched(service, "new")
    with watch(service, first["position"]) as messages:
        *replayed, new = changes_until(messages, "new")
    assert replayed == later
    assert new["position"] > later[-1]["position"]
