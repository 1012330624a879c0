"""Steps that change Eve's identity policies in the home account."""

from ..choices import PARAMETER, RARELY, SOMETIMES, folder
from ..step import ONLY_ADMIN, Failed, require, step
from ..world import ABROAD, EVE, HOME, READS, Guard, Place, arn_patterns, document, statement


def policy_of(turn, place):
    turn.world.caller(EVE, HOME)
    return {"UserName": EVE, "PolicyName": place.folder.name.strip("/").replace("/", "-")}


@step("iam:PutUserPolicy", "access", 0.7, place=folder(site=HOME))
def deny_folder(turn, place):
    name = place.name.strip("/")
    denial = document(statement("Deny", READS, arn_patterns(f"{name}/*")))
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


def change_grant(turn, verb, grant, dry):
    """Grants or revokes, by the command or the operation that is the step's name. A grant is not meant to lift any Deny."""
    access, path = grant
    turn.world.caller(EVE, HOME)
    if ":" in turn.step.name:
        turn.dry_run(dry)
        turn.call(HOME, turn.step.name, Grantee={"Kind": "user", "Name": EVE}, Path=path, Access=access, DryRun=dry)
    else:
        turn.run(HOME, "access", verb, f"--{access}", path, "--user", EVE, turn.dry_run(dry))


@step("access grant", "access", 2, place=folder(PARAMETER, HOME), writes=SOMETIMES, dry=RARELY)
@step("access_review:GrantAccess", "access", 2, place=folder(PARAMETER, HOME), writes=SOMETIMES, dry=RARELY)
def grant(turn, place, writes, dry):
    granted = ("write" if writes else "read", place.argument)
    change_grant(turn, "grant", granted, dry)
    if not dry:
        turn.world.grants.add(granted)


@step("access revoke", "access", 2, ONLY_ADMIN, dry=RARELY)
@step("access_review:RevokeAccess", "access", 2, ONLY_ADMIN, dry=RARELY)
def revoke(turn, dry):
    require(turn.world.grants)
    revoked = min(turn.world.grants)
    try:
        change_grant(turn, "revoke", revoked, dry)
    except Failed:
        # The command also fails after it has done its work, because Eve's own policy still lets her read.
        if not any(line.startswith("Detached") for line in turn.output):
            raise
    if not dry:
        turn.world.grants.remove(revoked)
