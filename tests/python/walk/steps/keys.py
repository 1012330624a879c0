"""Steps that change who can use a key of the home account, and whether anybody can."""

from .. import choices
from ..step import ONLY_ADMIN, require, step
from ..world import ADMIN, EVE, HOME, MOVING, MOVING_ALIAS, RESTRICTED_ALIAS, WITNESS, Guard, Place, key_policy

#: A copy in another account can be under a key of this one.
EVERYTHING = [Place(f"{site}:{root}app/") for site in ("home", "other") for root in ("/", "")]


def lifts_key(turn, key):
    for folder in EVERYTHING:
        turn.lifts(folder, Guard.KEY, key=key)


def ends_key(turn, key):
    """The versions stay, and cannot be decrypted."""

    def is_under_key(value, version):
        is_listed = version.id in [remaining.id for remaining in turn.after.values[value.place].versions]
        return is_listed and bool({key, MOVING} & set(version.keys))

    for folder in EVERYTHING:
        turn.deletes(folder, lambda value, version: value.place in turn.after.values and is_under_key(value, version))


def call_on_key(turn, key, **members):
    return turn.call(HOME, turn.step.name, KeyId=turn.world.key_arn(HOME, key), **members)


def key_in_state(turn, state):
    """Returns the name of a key that is in this state. Of several, it is the first by name, because ids differ between runs."""
    require(not turn.world.is_suspended(HOME))
    key_ids = [listed["KeyId"] for listed in turn.world.call(ADMIN, HOME, "kms:ListKeys").get("Keys", [])]
    keys = [turn.world.call(ADMIN, HOME, "kms:DescribeKey", KeyId=key_id)["KeyMetadata"] for key_id in key_ids]
    names = [turn.world.key_name(key["Arn"]) for key in keys if key["KeyState"] == state]
    require(names)
    return min(names)


@step("kms:PutKeyPolicy", "keys", 2, key=choices.real_key, like=["open", "strict", "scoped"])
def put_key_policy(turn, key, like):
    if like != "strict":
        lifts_key(turn, key)
    call_on_key(turn, key, Policy=key_policy(turn.world.accounts[HOME], like))


@step("kms:UpdateAlias", "keys", 3, key=choices.real_key)
def move_alias(turn, key):
    turn.world.key_arn(HOME, "strict")
    turn.call(HOME, "kms:UpdateAlias", AliasName=MOVING_ALIAS, TargetKeyId=turn.world.key_arn(HOME, key))


@step("kms:DeleteAlias", "keys")
def delete_restricted_alias(turn):
    turn.world.key_arn(HOME, "aliased")
    lifts_key(turn, "aliased")
    turn.call(HOME, "kms:DeleteAlias", AliasName=RESTRICTED_ALIAS)


@step("kms:CreateAlias", "keys", 3)
def create_restricted_alias(turn):
    require(any(earlier.step.name == "kms:DeleteAlias" for earlier in turn.trail.turns))
    turn.call(HOME, "kms:CreateAlias", AliasName=RESTRICTED_ALIAS, TargetKeyId=turn.world.key_arn(HOME, "aliased"))


@step("kms:TagResource", "keys", key=choices.real_key)
def tag_key(turn, key):
    call_on_key(turn, key, Tags=[{"TagKey": "restricted", "TagValue": "yes"}])


@step("kms:UntagResource", "keys", key=choices.real_key)
def untag_key(turn, key):
    lifts_key(turn, key)
    call_on_key(turn, key, TagKeys=["restricted"])


@step("kms:CreateGrant", "keys")
def create_grant(turn):
    lifts_key(turn, "closed")
    for user in (EVE, WITNESS):
        turn.world.caller(user, HOME)
        call_on_key(turn, "closed", GranteePrincipal=f"arn:aws:iam::{turn.world.accounts[HOME]}:user/{user}", Operations=["Decrypt"])


@step("kms:RevokeGrant", "keys", 2, ONLY_ADMIN)
def revoke_grants(turn):
    require((HOME, "closed") in turn.world.keys)
    grants = turn.call(HOME, "kms:ListGrants", KeyId=turn.world.key_arn(HOME, "closed"))["Grants"]
    require(grants)
    for grant in grants:
        call_on_key(turn, "closed", GrantId=grant["GrantId"])


@step("kms:RotateKeyOnDemand", "keys", 0.7, key=choices.real_key)
def rotate_key(turn, key):
    call_on_key(turn, key)


@step("kms:DisableKey", "keys", 0.7, key=choices.real_key)
@step("kms:ScheduleKeyDeletion", "keys", 0.7, key=choices.real_key)
def end_key(turn, key):
    ends_key(turn, key)
    call_on_key(turn, key)


@step("kms:EnableKey", "keys", 5)
def enable_key(turn):
    call_on_key(turn, key_in_state(turn, "Disabled"))


@step("kms:CancelKeyDeletion", "keys", 4)
def cancel_key_deletion(turn):
    call_on_key(turn, key_in_state(turn, "PendingDeletion"))
