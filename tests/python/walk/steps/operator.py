"""Steps of the operator: restores, suspensions, a quota, and the clock of a development cluster."""

import re
from typing import NamedTuple

from .. import choices
from ..choices import PARAMETER, RARELY, SECRET, folder, name
from ..step import ONLY_ADMIN, option, require, step
from ..world import HOME, OTHER

RESTORE_OPTIONS = {"ignores_guards": RARELY, "dry": [None] * 9 + [True]}


class Saved(NamedTuple):
    """A snapshot file, or a scheduled backup."""

    #: How many steps came before it.
    step_count: int
    #: The options of `restore` that select it.
    options: list[str]


@step("operator snapshot save", "restores", 1.5, ONLY_ADMIN)
def save_snapshot(turn):
    require(not turn.world.suspended_accounts)
    file = str(turn.world.directory / "snapshot")
    turn.run_as_operator("snapshot", "save", file)
    turn.world.snapshot = Saved(len(turn.trail.turns), ["--from", file])


# It takes seconds, so it is rare.
@step("operator backup now", "restores", 0.3, ONLY_ADMIN)
def save_backup(turn):
    require(not turn.world.suspended_accounts)
    turn.run_as_operator("backup", "now", "--output", "json")
    saved_at = re.search('"saved_at": *"(.*?)"', "".join(turn.output))[1]
    turn.world.backup = Saved(len(turn.trail.turns), ["--at", saved_at])


def restore(turn, saved, selection, ignores_guards=None, dry=None):
    """`--ignore-guards` lifts no guard in silence: the command still has to list the differences of each value."""
    require(saved and not turn.world.suspended_accounts)
    turn.intent.restores_from = saved.step_count
    options = [*saved.options, *option("--ignore-guards", ignores_guards), *turn.dry_run(dry)]
    turn.run_as_operator("restore", "--account", turn.world.accounts[HOME], selection, options)


@step("operator restore --parameter", "restores", 2, ONLY_ADMIN, place=name(PARAMETER, HOME), **RESTORE_OPTIONS)
@step("operator restore --secret", "restores", 2, ONLY_ADMIN, place=name(SECRET, HOME), **RESTORE_OPTIONS)
def restore_value(turn, place, **options):
    restore(turn, turn.world.snapshot, [f"--{place.noun}", place.name], **options)


@step("operator restore --path", "restores", 1, ONLY_ADMIN, place=folder(PARAMETER, HOME), **RESTORE_OPTIONS)
def restore_folder(turn, place, **options):
    restore(turn, turn.world.snapshot, ["--path", place.argument], **options)


@step("operator restore --account", "restores", 3, ONLY_ADMIN, **RESTORE_OPTIONS)
def restore_account(turn, **options):
    restore(turn, turn.world.backup, [], **options)


@step("operator restore --key", "restores", 0.7, ONLY_ADMIN, key=choices.real_key)
def restore_key(turn, key):
    require((HOME, key) in turn.world.keys)
    restore(turn, turn.world.snapshot, ["--key", turn.world.key_arn(HOME, key)])


@step("clock", "time", 2, ONLY_ADMIN, duration=["3d", "8d", "31d"])
def advance_clock(turn, duration):
    with turn.world.rotation.serving(turn.world):
        turn.world.cluster.advance_clock(duration)


@step("operator account suspend", "time", 1, ONLY_ADMIN, site=[HOME, OTHER])
def suspend(turn, site):
    require(site in turn.world.used_sites and not turn.world.suspended_accounts)
    turn.run_as_operator("account", "suspend", turn.world.accounts[site])
    turn.world.suspended_accounts.add(turn.world.accounts[site])


@step("operator account resume", "time", 1, ONLY_ADMIN)
def resume(turn):
    world = turn.world
    require(world.suspended_accounts)
    with world.rotation.serving(world):
        turn.run_as_operator("account", "resume", world.suspended_accounts.pop())
        # This waits for the work that became due during the suspension.
        world.cluster.advance_clock("1s")


@step("operator quota set", "time", 0.7, ONLY_ADMIN)
def limit_versions(turn):
    turn.world.versions_max = 2
    turn.run_as_operator("quota", "set", "--account", turn.world.accounts[HOME], "ssm-versions-per-parameter", str(turn.world.versions_max))
