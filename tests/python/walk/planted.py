"""Defects that are put around a correct program. `test_walk_planted.py` checks that random walks find each.

A defect edits what a step sends or what it prints, or changes the cluster before the walk looks at it.
"""

import contextlib
import re
from collections.abc import Callable
from typing import NamedTuple
from unittest import mock

from . import rules
from .cluster import CallError
from .observation import observe
from .world import ADMIN, DEFAULT, HOME, OTHER, Place, resource_policy


class Plant(NamedTuple):
    #: A regular expression for the names of the steps that have the defect.
    steps: str
    #: Plays a turn.
    defect: Callable
    #: The theme and the palette of the walks that search it.
    theme: str
    palette: str
    #: The rule and the cause of the finding that counts.
    rule: str
    cause: str

    def play(self, turn):
        if turn.actor == ADMIN and re.match(self.steps, turn.step.name):
            self.defect(turn)
        else:
            turn.play()

    def is_found_by(self, finding):
        return re.match(self.steps, finding.step_name) is not None and (finding.rule, finding.cause) == (self.rule, self.cause)


def afterwards(damage):
    """Returns a defect that damages each value that the step has written."""

    def defect(turn):
        turn.play()
        if not turn.has_succeeded:
            return
        for place, value in observe(turn.world, turn.before).values.items():
            if value.markers - turn.before.markers_at(place):
                # The damage can be impossible, for example in a replica.
                with contextlib.suppress(CallError):
                    damage(turn.world, value)

    return defect


def strip_tag(world, value):
    place = value.place
    if place.is_parameter:
        world.call(ADMIN, place.site, "ssm:RemoveTagsFromResource", ResourceType="Parameter", ResourceId=place.name, TagKeys=["restricted"])
    else:
        world.call(ADMIN, place.site, "secretsmanager:UntagResource", SecretId=place.name, TagKeys=["restricted"])


def drop_policy(world, value):
    if value.policy and value.place.is_parameter:
        world.call(ADMIN, value.place.site, "ssm:DeleteResourcePolicy", ResourceArn=value.arn, **value.policy_handle)
    elif value.policy:
        world.call(ADMIN, value.place.site, "secretsmanager:DeleteResourcePolicy", SecretId=value.arn)


def keep_source_arn(world, value):
    if value.policy and not value.place.is_parameter:
        policy = resource_policy(world.arn(value.place.at(OTHER)), "eve")
        world.call(ADMIN, HOME, "secretsmanager:PutResourcePolicy", SecretId=value.arn, ResourcePolicy=policy)


def use_default_key(world, value):
    place, key_id = value.place, world.key_id(value.place, DEFAULT)
    if not place.is_parameter:
        world.call(ADMIN, place.site, "secretsmanager:UpdateSecret", SecretId=value.arn, KmsKeyId=key_id)
    elif value.key:
        put_again(world, value, Type="SecureString", KeyId=key_id)


def make_plain(world, value):
    if value.place.is_parameter:
        put_again(world, value, Type="String")


def put_again(world, value, **members):
    world.call(ADMIN, value.place.site, "ssm:PutParameter", Name=value.place.name, Value=value.current.text, Overwrite=True, **members)


def printing(edit, play=lambda turn: turn.play()):
    """Returns a defect that edits each line of the output."""

    def defect(turn):
        play(turn)
        turn.output = [edit(line) for line in turn.output]

    return defect


def running(edit):
    """Returns a defect that edits the words of each command."""

    def defect(turn):
        run = turn.world.run
        with mock.patch.object(turn.world, "run", lambda user, site, words: run(user, site, edit(words))):
            turn.play()

    return defect


def silent(play=lambda turn: turn.play()):
    return printing(lambda _: "", play)


def without(option):
    return lambda words: [word for word in words if word != option]


def with_overwrite(words):
    return words if {"--overwrite", "--skip-existing"} & set(words) else [*words, "--overwrite"]


def delete_neighbour(world, value):
    neighbour = Place(value.place.folder + "db")
    if neighbour != value.place and neighbour.is_parameter:
        world.call(ADMIN, neighbour.site, "ssm:DeleteParameter", Name=neighbour.name)


AWS, VAULT, MIRROR = "import --from-aws", "import --from-vault", "mirror"
COPY, FILE = "(parameter|secret) copy", "(parameter|secret) import$"
OPENED, LOST, CHANGED = rules.OPENED, rules.LOST, rules.CHANGED

PLANTS = {
    "tag stripped": Plant(AWS, afterwards(strip_tag), "sources", "tag", OPENED, "TAG"),
    "metadata stripped": Plant(VAULT, afterwards(strip_tag), "vault", "tag", OPENED, "TAG"),
    "policy dropped": Plant(COPY, afterwards(drop_policy), "copies", "policy", OPENED, "POLICY"),
    "ARN not rewritten": Plant(AWS, afterwards(keep_source_arn), "sources", "policy", OPENED, "POLICY"),
    "key dropped": Plant(COPY, silent(afterwards(use_default_key)), "copies", "strict key", OPENED, "KEY"),
    "key replaced": Plant(FILE, afterwards(use_default_key), "folders", "strict key", OPENED, "KEY"),
    "alias dropped": Plant(FILE, afterwards(use_default_key), "folders", "aliased key", OPENED, "KEY"),
    "made plain": Plant(COPY, afterwards(make_plain), "copies", "type", OPENED, "TYPE"),
    "alias not named": Plant(COPY, silent(), "copies", "moving alias", OPENED, "KEY"),
    "key not named": Plant(AWS, silent(), "sources", "strict key", OPENED, "KEY"),
    "Deny removed": Plant(MIRROR, silent(), "mirrors", "policy", OPENED, "POLICY"),
    "another kind named": Plant(COPY, printing(lambda line: re.sub(r"\btags?\b", "key", line)), "copies", "tag", OPENED, "TAG"),
    "no value named": Plant(COPY, printing(lambda line: re.sub(r"/?app/\S*", "", line)), "copies", "tag", OPENED, "TAG"),
    "another value named": Plant(COPY, printing(lambda line: re.sub(r"(app/\w+/\w+)", r"\g<1>2", line)), "copies", "tag", OPENED, "TAG"),
    "change undone": Plant(AWS, running(with_overwrite), "conflicts", "tag", LOST, "replaced"),
    "false success": Plant(FILE, running(lambda words: [*without("--dry-run")(words), "--dry-run"]), "folders", "tag", LOST, "not stored"),
    "neighbour deleted": Plant(FILE, afterwards(delete_neighbour), "folders", "type", LOST, "deleted"),
    "dry run writes": Plant(COPY, running(without("--dry-run")), "copies", "tag", CHANGED, "dry run"),
    "restore strips a tag": Plant("operator restore", afterwards(strip_tag), "restores", "tag", OPENED, "TAG"),
    "stack drops a key": Plant("cloudformation:UpdateStack", afterwards(use_default_key), "stacks", "strict key", OPENED, "KEY"),
}
