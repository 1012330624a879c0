"""Replicas in other accounts: one account creates the replica, and the other associates it."""

import json

import identities
import pytest
from wires import ACCOUNT, REGION, code_of, create_key, other_account, refusal

REPLICA = f"arn:aws:secretsmanager:{REGION}:777788889999:secret:replica-AbCdEf"
WRONG = ("InvalidParameterException", "CrossAccountReplicaARN must be the complete ARN of a secret in another account and in the "
         "same Region.")


@pytest.mark.parametrize("operation", ["AssociateCrossAccountReplica", "DisassociateCrossAccountReplica"])
def test_only_a_replica_of_the_secret_can_be_named(wire, unique, operation):
    call = getattr(wire.secrets, operation)
    assert refusal(call, SecretId=unique, CrossAccountReplicaARN=REPLICA) == (
        "ResourceNotFoundException", "Secrets Manager can't find the specified secret.")
    own = wire.secrets.CreateSecret(Name=unique, SecretString="v")["ARN"]
    assert refusal(call, SecretId=unique, CrossAccountReplicaARN=REPLICA) == (
        "InvalidRequestException", f"The secret {REPLICA} isn't a replica.")
    for arn in own, REPLICA.replace(REGION, "mars-1"), REPLICA.replace(":secret:", ":key:"):
        assert refusal(call, SecretId=unique, CrossAccountReplicaARN=arn) == WRONG
    assert refusal(call, SecretId=unique, CrossAccountReplicaARN="short")[0] in {
        "InvalidParameterException", "ValidationException"}
    described = wire.secrets.DescribeSecret(SecretId=own)
    assert "CrossAccountReplicas" not in described and ACCOUNT in described["ARN"]


class Pair:
    """A secret, and its pending replica in the other account. The account of the secret may encrypt with the replica's key."""

    def __init__(self, wire, name):
        self.wire, (self.other, self.account) = wire, other_account(wire)
        self.primary = wire.secrets.CreateSecret(Name=name, SecretString="1", Description="d")["ARN"]
        self.key = create_key(self.other)["Arn"]
        self.grant = self.other.kms.CreateGrant(KeyId=self.key, GranteePrincipal=ACCOUNT, Operations=["Encrypt"])["GrantId"]
        self.replica = self.other.secrets.CreateSecret(Name=f"copy-{name}", CrossAccountPrimaryARN=self.primary, KmsKeyId=self.key)["ARN"]
        self.link = {"SecretId": self.primary, "CrossAccountReplicaARN": self.replica}

    def associate(self, **members):
        return self.wire.secrets.AssociateCrossAccountReplica(**self.link, ReplicaRestriction="NoRestriction", **members)

    def put(self, value):
        self.wire.secrets.PutSecretValue(SecretId=self.primary, SecretString=value)

    def state(self):
        """Returns the status at the secret and at the replica, and the replica's value."""
        [here] = self.wire.secrets.DescribeSecret(SecretId=self.primary).get("CrossAccountReplicas", [{}])
        there = self.other.secrets.DescribeSecret(SecretId=self.replica).get("CrossAccountPrimary", {})
        value = self.other.secrets.GetSecretValue(SecretId=self.replica)["SecretString"]
        return here.get("ReplicationStatus"), there.get("ReplicationStatus"), value


@pytest.fixture
def pair(wire, unique):
    return Pair(wire, unique)


def test_a_replica_follows_until_it_is_disassociated(wire, pair):
    assert pair.associate() == {"ARN": pair.primary, "CrossAccountReplicaARN": pair.replica, "ReplicationStatus": "InSync"}
    assert pair.state() == ("InSync", "InSync", "1")
    pair.put("2")
    assert pair.state() == ("InSync", "InSync", "2")
    here, there = wire.secrets.DescribeSecret(SecretId=pair.primary), pair.other.secrets.DescribeSecret(SecretId=pair.replica)
    assert (there["VersionIdsToStages"], there["Description"], there["KmsKeyId"]) == (here["VersionIdsToStages"], "d", pair.key)
    assert code_of(wire.secrets.GetSecretValue, SecretId=pair.replica) == "AccessDeniedException"
    assert code_of(pair.other.secrets.PutSecretValue, SecretId=pair.replica, SecretString="x") == "InvalidRequestException"
    assert code_of(wire.secrets.DeleteSecret, SecretId=pair.primary) == "InvalidRequestException"
    assert wire.secrets.DisassociateCrossAccountReplica(**pair.link) == {"ARN": pair.primary, "CrossAccountReplicaARN": pair.replica}
    pair.put("3")
    assert pair.state() == (None, "Detached", "2")


def test_a_promoted_replica_is_a_secret_of_its_own(pair):
    pair.associate()
    assert pair.other.secrets.StopReplicationToReplica(SecretId=pair.replica) == {"ARN": pair.replica}
    pair.other.secrets.PutSecretValue(SecretId=pair.replica, SecretString="own")
    pair.put("2")
    assert pair.state() == ("Detached", None, "own")


def test_a_grant_to_the_service_keeps_a_replica_current(pair):
    pair.associate()
    pair.other.kms.RevokeGrant(KeyId=pair.key, GrantId=pair.grant)
    pair.put("2")
    assert pair.state() == ("Failed", "Failed", "1")
    pair.other.kms.CreateGrant(KeyId=pair.key, GranteeServicePrincipal="secretsmanager.amazonaws.com", RetiringPrincipal=pair.account,
                               Operations=["Encrypt"], Constraints={"SourceArn": pair.primary})
    pair.put("3")
    assert pair.state() == ("InSync", "InSync", "3")


def test_a_role_copies_with_its_own_rights(pair, unique):
    iam = identities.service()
    trusted = {"Effect": "Allow", "Principal": {"Service": "secretsmanager.amazonaws.com"}, "Action": "sts:AssumeRole",
               "Condition": {"ArnEquals": {"aws:SourceArn": pair.primary}}}
    document = json.dumps({"Version": "2012-10-17", "Statement": [trusted]})
    role = iam.CreateRole(RoleName=unique, AssumeRolePolicyDocument=document)["Role"]["Arn"]
    assert code_of(pair.associate, ReplicationRoleARN=role) == "InvalidRequestException"
    actions = ["secretsmanager:GetSecretValue", "secretsmanager:AcceptCrossAccountReplication", "kms:Encrypt"]
    iam.PutRolePolicy(RoleName=unique, PolicyName="copy", PolicyDocument=identities.policy(actions))
    pair.associate(ReplicationRoleARN=role)
    pair.put("2")
    assert pair.state() == ("InSync", "InSync", "2")
    iam.DeleteRolePolicy(RoleName=unique, PolicyName="copy")
    pair.put("3")
    assert pair.state() == ("Failed", "Failed", "2")
