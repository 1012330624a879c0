"""What release_record_level_5.py has created still works, and what it has revoked or denied stays so.

tests/cluster/recorded.rs runs this after release_replay.py, for every archive after 0.4.0.
"""

import json
import os

from release_calls import ROOT, VALUE, caller, operator
from waiting import wait_for
from wires import code_of

RECORDED = json.loads(os.environ["LOCKSTEP_RESOURCES"])["level_5"]


def secret(credentials, name):
    return caller(credentials).secrets.GetSecretValue(SecretId=name)["SecretString"]


def test_a_grant_token_names_its_grant():
    recorded = RECORDED["grant_token"]
    assert [grant["GrantId"] for grant in ROOT.kms.ListGrants(KeyId=recorded["key"])["Grants"]] == [recorded["id"]]
    ROOT.kms.RetireGrant(GrantToken=recorded["token"])
    assert ROOT.kms.ListGrants(KeyId=recorded["key"])["Grants"] == []


def test_an_access_grant_allows_no_way_around_a_deny():
    recorded = RECORDED["binding_grant"]
    ssm, path = caller(recorded["credentials"]).ssm, recorded["path"]
    versions = ssm.GetParameterHistory(Name=f"{path}/allowed", WithDecryption=True)["Parameters"]
    assert [version["Value"] for version in versions] == ["first", VALUE]

    assert code_of(ssm.GetParameterHistory, Name=f"{path}/denied") == "AccessDeniedException"
    assert code_of(ssm.GetParametersByPath, Path=path) == "AccessDeniedException"


def test_the_revoked_sessions_of_an_account_stay_revoked():
    recorded = RECORDED["revoked_account"]
    assert (secret(recorded["key"], "kept"), secret(recorded["later"], "kept")) == (VALUE, VALUE)
    assert code_of(caller(recorded["earlier"]).secrets.ListSecrets) == "UnrecognizedClientException"


def test_a_replica_follows_its_secret_until_its_account_leaves_the_organization():
    owners = RECORDED["organization_replica"]
    secrets = caller(owners["primary"]).secrets
    secrets.PutSecretValue(SecretId="shared", SecretString="for members")
    wait_for(lambda: secret(owners["replica"], "shared") == "for members")

    operator("account", "set", owners["replica"]["Account"], "--organization", "o-otherplace")
    secrets.PutSecretValue(SecretId="shared", SecretString="after leaving")
    wait_for(lambda: secrets.DescribeSecret(SecretId="shared")["CrossAccountReplicas"][0]["ReplicationStatus"] == "Failed")
    assert secret(owners["replica"], "shared") == "for members"
