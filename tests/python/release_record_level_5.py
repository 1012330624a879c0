"""The part of release_record.py that needs feature level 5. release_replay_level_5.py uses its resources.

The other parts already leave the terms of the log, the times of transactions and the names of people who have signed in.
Not recorded are the details of a rotation, which need other servers, and a revert, which needs a fork.
"""

import identities
import wires
from release_calls import IAM, ROOT, VALUE, caller, create_access_key, create_account, lockstep, operator

REVOKED, PRIMARY, REPLICA = "500000000001", "500000000002", "500000000003"
ORGANIZATION = "o-recorded0500"


def record():
    return {
        "grant_token": record_grant_token(),
        "binding_grant": record_binding_grant(),
        "revoked_account": record_revoked_account(),
        "organization_replica": record_organization_replica(),
    }


def record_grant_token():
    key = wires.create_key(ROOT)["Arn"]
    grant = ROOT.kms.CreateGrant(KeyId=key, GranteePrincipal=wires.ACCOUNT, Operations=["Encrypt"])
    return {"key": key, "id": grant["GrantId"], "token": grant["GrantToken"]}


def record_binding_grant():
    """A user may write below a path, and has overwritten and deleted there. A later Deny names one read of one parameter."""
    user, path = "release-bound", "/release/bound"
    lockstep("access", "grant", "--write", path, "--user", user)
    credentials = create_access_key(user)

    ssm = caller(credentials).ssm
    for name in ("allowed", "denied", "deleted"):
        ROOT.ssm.PutParameter(Name=f"{path}/{name}", Type="SecureString", Value="first")
        ssm.PutParameter(Name=f"{path}/{name}", Type="SecureString", Value=VALUE, Overwrite=True)
    ssm.DeleteParameter(Name=f"{path}/deleted")

    denied = ROOT.ssm.GetParameter(Name=f"{path}/denied")["Parameter"]["ARN"]
    IAM.PutUserPolicy(UserName=user, PolicyName="deny", PolicyDocument=identities.policy("ssm:GetParameter", "Deny", denied))
    return {"path": path, "credentials": credentials}


def record_revoked_account():
    """An account with a session from before the operator has revoked them all, and one from after."""
    key = create_account(REVOKED)
    sts = wires.Service(caller(key), "sts")
    earlier = sts.GetSessionToken()["Credentials"]
    caller(earlier).secrets.GetSecretValue(SecretId="kept")

    operator("account", "revoke-sessions", REVOKED)
    return {"key": key, "earlier": earlier, "later": sts.GetSessionToken()["Credentials"]}


def record_organization_replica():
    """A replica secret in another account, which gets values only while both accounts are in one organization."""
    owners = {"primary": create_account(PRIMARY), "replica": create_account(REPLICA)}
    for account in (PRIMARY, REPLICA):
        operator("account", "set", account, "--organization", ORGANIZATION)

    secrets, other = caller(owners["primary"]).secrets, caller(owners["replica"])
    key = wires.create_key(other)["Arn"]
    other.kms.CreateGrant(KeyId=key, GranteePrincipal=PRIMARY, Operations=["Encrypt"])

    primary = secrets.CreateSecret(Name="shared", SecretString=VALUE)["ARN"]
    replica = other.secrets.CreateSecret(Name="shared", CrossAccountPrimaryARN=primary, KmsKeyId=key)["ARN"]
    link = secrets.AssociateCrossAccountReplica(SecretId=primary, CrossAccountReplicaARN=replica, ReplicaRestriction="SameOrg")
    assert link["ReplicationStatus"] == "InSync"
    return owners
