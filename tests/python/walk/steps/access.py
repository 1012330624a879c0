"""Steps that change Eve's identity policies in the home account, and those that say what she can read."""

import json

from ..choices import OFTEN, RARELY, SOMETIMES, existing, folder
from ..observation import observe
from ..step import ONLY_ADMIN, Failed, require, step
from ..world import ABROAD, ADMIN, EVE, HOME, ORDINARY_READS, READS, Guard, Place, arn_patterns, document, identity_policy, statement


def policy_of(turn, place):
    turn.world.caller(EVE, HOME)
    return {"UserName": EVE, "PolicyName": place.folder.name.strip("/").replace("/", "-")}


@step("iam:PutUserPolicy", "access", 0.7, place=folder(site=HOME), with_path=OFTEN)
def deny_folder(turn, place, with_path):
    name = place.name.strip("/")
    resources = arn_patterns(f"{name}/*") + (arn_patterns(name) if with_path else [])
    denial = document(statement("Deny", ORDINARY_READS if turn.world.needs_grants else READS, resources))
    turn.call(HOME, "iam:PutUserPolicy", PolicyDocument=denial, **policy_of(turn, place))
    turn.world.denied_folders.add(name)


@step("iam:DeleteUserPolicy", "access", 2)
def allow_folder(turn):
    require(turn.world.denied_folders)
    name = min(turn.world.denied_folders)
    for scope in [Place(f"{site}:{root}{name}/") for site in (HOME, ABROAD) for root in ("/", "")]:
        turn.lifts(scope, Guard.NAME)
    turn.call(HOME, "iam:DeleteUserPolicy", **policy_of(turn, Place(f"{HOME}:{name}/")))
    turn.world.denied_folders.remove(name)


@step("iam:PutUserPolicy (only Denies)", "access", 0.01, ONLY_ADMIN)
def leave_only_denies(turn):
    require(not turn.trail.turns)
    turn.world.caller(EVE, HOME)
    turn.call(HOME, "iam:PutUserPolicy", UserName=EVE, PolicyName="walk", PolicyDocument=identity_policy(EVE, needs_grants=True))
    turn.world.needs_grants = True


def change_grant(turn, verb, grant, dry):
    """Grants or revokes, by the command or the operation that is the step's name. Returns the operation's response."""
    access, place = grant
    turn.world.caller(EVE, HOME)
    if ":" in turn.step.name:
        turn.dry_run(dry)
        return turn.call(place.site, turn.step.name, Grantee={"Kind": "user", "Name": EVE}, Path=place.argument, Access=access, DryRun=dry)
    turn.run(place.site, "access", verb, f"--{access}", place.argument, "--user", EVE, turn.dry_run(dry))
    return {}


GRANT_CHOICES = {"place": folder(site=HOME), "writes": SOMETIMES, "abroad": OFTEN, "dry": RARELY}


@step("access grant", "access", 3, **GRANT_CHOICES)
@step("access_review:GrantAccess", "access", 3, **GRANT_CHOICES)
def grant(turn, place, writes, abroad, dry):
    """A grant is not meant to lift any Deny."""
    has_replica = any(place.at(ABROAD).covers(other) for other in turn.before.values)
    granted = ("write" if writes else "read", place.at(ABROAD) if abroad and has_replica else place)
    turn.lifts(granted[1], Guard.GRANT)
    change_grant(turn, "grant", granted, dry)
    if not dry:
        turn.world.grants.add(granted)


@step("access revoke", "access", 1.5, ONLY_ADMIN, dry=RARELY, last=OFTEN)
@step("access_review:RevokeAccess", "access", 1.5, ONLY_ADMIN, dry=RARELY, last=OFTEN)
def revoke(turn, dry, last):
    require(turn.world.grants)
    access, place = revoked = (max if last else min)(turn.world.grants)
    try:
        response = change_grant(turn, "revoke", revoked, dry)
        # Reads that remain after the end of a write grant are only a warning.
        if access == "read" and not (dry or response.get("Remaining") or response.get("Doubts")):
            turn.intent.excludes_eve = lambda value: place.covers(value.place) or (value.place.site == ABROAD and is_replica(value, place))
    except Failed:
        # The command also fails after it has done its work, if another policy still lets Eve read.
        if not any(line.startswith("Detached") for line in turn.output):
            raise
    if not dry:
        turn.world.grants.remove(revoked)


def is_replica(value, folder):
    return value.primary is not None and folder.covers(value.primary)


@step("access who", "access", 1, ONLY_ADMIN, place=existing(site=HOME))
def list_readers(turn, place):
    turn.world.caller(EVE, HOME)
    turn.run(HOME, "access", "who", f"--{place.noun}", place.name, "--output", "json")
    if f':user/{EVE}"' not in "".join(turn.output):
        turn.intent.excludes_eve = lambda value: value.place == place


# It waits for audit records, so it is rare.
@step("access offboard", "access", 0.15, ONLY_ADMIN)
def offboard(turn):
    """Accepts every finding. Afterwards Eve returns with a new access key, and without her grants."""
    world = turn.world
    require(not world.suspended_accounts)
    world.caller(EVE, HOME)
    words = ["access", "offboard", "--person", EVE, "--output", "json"]
    findings = json.loads(world.run(ADMIN, HOME, [*words, "--dry-run"]).stdout)["findings"]
    try:
        turn.run(HOME, words, *(["--accept", finding["id"]] for finding in findings))
        world.is_offboarded = True
        turn.at_verdict = observe(world, turn.before)
        turn.intent.excludes_eve = lambda value: value.place.site in (HOME, ABROAD)
    finally:
        world.is_offboarded = False
        world.grants.clear()
        world.call(ADMIN, HOME, "iam:DeleteAccessKey", UserName=EVE, AccessKeyId=world.caller(EVE, HOME).access_key)
        world.access_keys[world.accounts[HOME], EVE] = world.create_access_key(HOME, EVE)
