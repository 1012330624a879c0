"""What a step is: a function that acts for a user, and states what that user asks for.

The rules know nothing else about a step. So a step states only what its arguments say, and never what the product is known to do.
"""

import dataclasses
import json
from collections.abc import Callable
from typing import NamedTuple

from .cluster import CallError
from .world import ABROAD, ADMIN, EVE, HOME, MOVING, SITES, Guard, Place


class Inapplicable(Exception):
    """The step makes no sense in this state, and has done nothing."""


class Failed(Exception):
    """A call or a command of the step has failed."""


class Kind(NamedTuple):
    #: An operation such as `ssm:PutParameter`, or a command such as `parameter copy`. A variant follows after ` --` or in parentheses.
    name: str
    #: A theme of `search` gives each subject a share of the steps.
    subject: str
    run: Callable
    #: For each argument, a list to choose from, or a function of `choices.Dice`. An argument that is None or false is left out.
    choices: dict
    weight: float
    actors: tuple[str, ...]

    @property
    def covered(self):
        return self.name.split(" --")[0].split(" (")[0]


KINDS = {}
#: Who takes a step, and how often.
ONLY_ADMIN = (ADMIN,)
MOSTLY_ADMIN = (ADMIN,) * 5 + (EVE,)
EITHER = (ADMIN, EVE)
MOSTLY_EVE = (ADMIN, EVE, EVE)


def step(name, subject, weight=1, actors=MOSTLY_ADMIN, **choices):
    """Registers a function as a kind of step. It gets a `Turn`, and its arguments by name."""

    def register(function):
        assert name not in KINDS, name
        KINDS[name] = Kind(name, subject, function, choices, weight, actors)
        return function

    return register


class Step(NamedTuple):
    """One line of a list of steps. It has no id, ARN or marker, so it means the same in every world."""

    actor: str
    name: str
    arguments: dict

    def __str__(self):
        return f"{self.actor} {self.name} {json.dumps(self.arguments)}"

    @classmethod
    def parse(cls, line):
        actor, _, rest = line.partition(" ")
        name, _, members = rest.partition(" {")
        arguments = json.loads("{" + members)
        places = {key: Place(text) for key, text in arguments.items() if isinstance(text, str) and text.partition(":")[0] in SITES}
        return cls(actor, name, arguments | {key: place for key, place in places.items() if place.name})


def parse_steps(text):
    return [Step.parse(line.strip()) for line in text.splitlines() if line.strip() and not line.startswith("#")]


class Lift(NamedTuple):
    """A guard that a step is meant to remove."""

    guard: Guard
    #: The value or folder that loses it.
    scope: Place
    #: Only from the versions under this key.
    key: str | None = None
    #: Only from this marker.
    marker: str | None = None

    def applies(self, guard, holder, marker):
        # The moving alias may have named any key.
        has_key = self.key is None or self.key in holder.version.keys or MOVING in holder.version.keys
        # A replica in another Region has the tags and the policy of its primary secret.
        follows_primary = holder.value.primary and holder.place.site == ABROAD and guard not in (Guard.KEY, Guard.GRANT)
        is_in_scope = self.scope.covers(holder.value.primary if follows_primary else holder.place)
        return guard is self.guard and is_in_scope and has_key and self.marker in (None, marker)


@dataclasses.dataclass
class Intent:
    """What the user asks for."""

    is_dry_run: bool = False
    lifts: list[Lift] = dataclasses.field(default_factory=list)
    #: Each takes a value and one of its versions, and returns true if the user asks for the loss of that version.
    deletions: list[Callable] = dataclasses.field(default_factory=list)
    #: The new markers in the request.
    supplied: set[str] = dataclasses.field(default_factory=set)
    #: False if the request lets the product leave some of them out.
    stores_all: bool = True
    #: Takes a value, and returns true if its current marker has to stay the current one.
    keeps_current: Callable = lambda _: False
    #: Takes a value, and returns true if the step's verdict is that Eve cannot read it.
    excludes_eve: Callable = lambda _: False
    #: True if it gives values other names, or brings them to another site.
    moves: bool = False
    #: If it restores a backup: how many steps came before that was saved.
    restores_from: int | None = None


class Turn:
    """One step while it runs, and its record afterwards."""

    def __init__(self, world, trail, step):
        self.world, self.trail, self.step = world, trail, step
        self.actor = step.actor
        self.before = trail.observations[-1]
        self.after = None
        #: The observation that the verdict is about, if the step has gone on afterwards.
        self.at_verdict = None
        self.intent = Intent()
        #: What the user has seen: the lines of commands, and the entries of responses.
        self.output = []
        self.has_failed = False

    @property
    def has_succeeded(self):
        """False for a dry run, too."""
        return not (self.has_failed or self.intent.is_dry_run)

    def play(self):
        kind = KINDS[self.step.name]
        try:
            kind.run(self, **dict.fromkeys(kind.choices) | self.step.arguments)
        except Failed:
            self.has_failed = True
        except CallError as error:
            # Users and keys are created at their first use, which a suspended account rejects.
            if not self.world.suspended_accounts:
                raise
            raise Inapplicable from error

    def value(self, place):
        """Returns the value as it was before the step."""
        require(place in self.before.values)
        return self.before.values[place]

    def version(self, place, age):
        """Returns the version that has `age` newer ones."""
        versions = self.value(place).versions
        require((age or 0) < len(versions))
        return versions[-1 - (age or 0)]

    def new_marker(self):
        marker = self.world.new_marker()
        self.intent.supplied.add(marker)
        return marker

    def new_text(self, place, member=None):
        """Returns a text with a new marker. That of a secret is a JSON object."""
        return self.new_marker() if place.is_parameter else json.dumps({member or "password": self.new_marker()})

    def lifts(self, scope, *guards, **limits):
        self.intent.lifts += [Lift(guard, scope, **limits) for guard in guards]

    def chooses_key(self, place):
        """The request names the key or the type of its new markers."""
        for marker in self.intent.supplied:
            self.lifts(place, Guard.KEY, Guard.TYPE, marker=marker)

    def deletes(self, scope, condition=lambda value, version: True):
        self.intent.deletions.append(lambda value, version: scope.covers(value.place) and condition(value, version))

    def asks_for_loss(self, value, version):
        return any(deletion(value, version) for deletion in self.intent.deletions)

    def dry_run(self, is_dry_run):
        """Returns the option for it."""
        self.intent.is_dry_run = bool(is_dry_run)
        return ["--dry-run"] if is_dry_run else []

    def call(self, site, action, **members):
        try:
            response = self.world.call(self.actor, site, action, **members)
        except CallError as error:
            self.fail(str(error))

        for member in response.values() if isinstance(response, dict) else [response]:
            self.output += map(json.dumps, member if isinstance(member, list) else [member])
        return response

    def run(self, site, *words):
        """Runs the program. Each word is a string or a list of them."""
        words = [part for word in words for part in (word if isinstance(word, list) else [word])]
        process = self.world.run(self.actor, site, words)
        self.output += (process.stderr + process.stdout).splitlines()
        if process.returncode != 0:
            self.fail(f"exit code {process.returncode}")

    def run_as_operator(self, *words):
        self.run(HOME, "operator", *words, "--node", str(self.world.cluster.data))

    def write_file(self, name, text):
        (self.world.directory / name).write_text(text)
        return name

    def fail(self, cause):
        self.output.append(cause)
        raise Failed


def require(condition):
    if not condition:
        raise Inapplicable


def option(name, value):
    """Returns the words of an option, or none. True stands for a flag."""
    if not value:
        return []
    return [name] if value is True else [name, value]
