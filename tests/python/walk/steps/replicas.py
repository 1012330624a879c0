"""Steps that replicate a secret of the home account to the second Region, or to the other account. A replica has the same name."""

from .. import choices
from ..choices import RARELY, SECRET, existing
from ..cluster import SECOND_REGION
from ..step import ONLY_ADMIN, require, step
from ..world import ABROAD, ADMIN, HOME, OTHER


def replica(site):
    return existing(SECRET, site, lambda value: value.primary)


@step("secretsmanager:ReplicateSecretToRegions", "replicas", 3, place=existing(SECRET, HOME), key=choices.key_or_none, overwrites=RARELY)
def replicate(turn, place, key, overwrites):
    turn.world.used_sites.add(ABROAD)
    if overwrites:
        turn.deletes(place.at(ABROAD))
    regions = [{"Region": SECOND_REGION, "KmsKeyId": turn.world.key_id(place.at(ABROAD), key)}]
    turn.call(HOME, turn.step.name, SecretId=place.name, AddReplicaRegions=regions, ForceOverwriteReplicaSecret=overwrites)


@step("secretsmanager:RemoveRegionsFromReplication", "replicas", place=replica(ABROAD))
def remove_region(turn, place):
    turn.deletes(place)
    turn.call(HOME, turn.step.name, SecretId=place.name, RemoveReplicaRegions=[SECOND_REGION])


@step("secretsmanager:StopReplicationToReplica", "replicas", 0.7, place=replica(ABROAD))
@step("secretsmanager:StopReplicationToReplica (other account)", "replicas", 0.4, place=replica(OTHER))
def promote(turn, place):
    turn.call(place.site, "secretsmanager:StopReplicationToReplica", SecretId=place.name)


@step("secretsmanager:CreateSecret (replica)", "replicas", 2, ONLY_ADMIN, place=existing(SECRET, HOME), key=["open", "strict"])
def create_replica(turn, place, key):
    world = turn.world
    require(place.at(OTHER) not in turn.before.values)
    key_arn = world.key_arn(OTHER, key)
    world.call(ADMIN, OTHER, "kms:CreateGrant", KeyId=key_arn, GranteePrincipal=world.accounts[HOME], Operations=["Encrypt"])
    turn.call(OTHER, "secretsmanager:CreateSecret", Name=place.name, CrossAccountPrimaryARN=turn.value(place).arn, KmsKeyId=key_arn)


@step("secretsmanager:AssociateCrossAccountReplica", "replicas", 3, place=replica(OTHER))
def associate(turn, place):
    turn.call(HOME, turn.step.name, SecretId=place.name, CrossAccountReplicaARN=turn.value(place).arn, ReplicaRestriction="NoRestriction")


@step("secretsmanager:DisassociateCrossAccountReplica", "replicas", place=replica(OTHER))
def disassociate(turn, place):
    turn.call(HOME, turn.step.name, SecretId=place.name, CrossAccountReplicaARN=turn.value(place).arn)
