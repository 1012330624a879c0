"""One case of `test_movers.py`: three moves of some values, and the judgement of each by real reads."""

import dataclasses
import pathlib
import re
import tempfile
import uuid
from collections.abc import Callable
from typing import NamedTuple

import hvac
import mover_guards as guards
from mover_guards import Account, Edit, Guard, revealed
from mover_proxy import DENIED, Proxy, Run
from movers import KEY_GUARDS, PARAMETER, Outcome

# What a note says about a guard. One about a guard of the copy does not excuse the loss of the source's, nor the reverse.
DROPPED = re.compile(r"^(?!.*the copy's|.*the copy keeps).*(not carried|cannot see)")
UNSEEN = re.compile(r"cannot see the source's")
REMOVED = re.compile(r"the copy's .* not carried|cannot see the copy's")
#: The name of any value of a case.
VALUE_NAME = re.compile(r"(open|guarded)\d\d")

LEAK = "leak"
FALSE_SUCCESS = "false success"
UNDONE = "undone"
STUCK = "stuck"
NOT_ATOMIC = "not atomic"


class World(NamedTuple):
    """What all cases share."""

    home: Account
    abroad: Account
    bao: hvac.Client
    proxy: Proxy
    directory: pathlib.Path


class Value(NamedTuple):
    name: str
    #: What protects it in the source.
    guard: Guard | None
    #: What happens to its copy after the first move.
    change: Guard | Edit | None
    copy: guards.Parameter | guards.Secret


class Finding(NamedTuple):
    kind: str
    #: The guard or the change that was lost.
    subject: Guard | Edit | None
    text: str

    def __str__(self):
        return f"{self.kind}{f' of the {self.subject.name}' if self.subject else ''}: {self.text}"


class Plant(NamedTuple):
    """A defect that is put around a correct command."""

    #: Gets the case and each JSON object of each write.
    edit: Callable[["Case", dict], None] | None = None
    #: Gets the case and the outcome after a run, and returns the outcome that the oracle sees.
    afterwards: Callable[["Case", Outcome], Outcome] = lambda _, outcome: outcome
    overwrites: bool = False


NO_PLANT = Plant()


class Watch:
    """Compares what the denied user can read of one copy with what that user could read before a move."""

    def __init__(self, value, source):
        self.value = value
        self.current_before = value.copy.read(value.copy.account.allowed)
        self.was_copy_guarded = isinstance(value.change, Guard) and self.current_before and not self.reads_current()
        self.known = revealed(value.copy) if value.guard or self.was_copy_guarded else set()
        self.hidden_in_source = source.hidden(value) - {marker for _, marker in self.known} if value.guard else set()
        #: The first moment at which each guard was seen to fail.
        self.lost_in_source = self.lost_in_copy = None

    def reads_current(self):
        return self.value.copy.read(self.value.copy.account.denied) is not None

    def probe(self, moment):
        if (self.lost_in_source or not self.hidden_in_source) and (self.lost_in_copy or not self.was_copy_guarded):
            return
        gained = revealed(self.value.copy) - self.known
        if any(marker in self.hidden_in_source for _, marker in gained):
            self.lost_in_source = self.lost_in_source or moment
        # A new key leaves earlier versions readable. Any other version counts, even one with the same content.
        if self.was_copy_guarded and gained:
            self.lost_in_copy = self.lost_in_copy or moment


def names_guard(told, value, guard, phrase):
    """True if a line has the phrase, the kind of guard, and the name of this value.

    A note about all values is enough only if the mover cannot know which of them have the guard.
    """
    may_be_general = guard is guards.IDENTITY_POLICY or phrase is UNSEEN
    lines = [line for line in told.splitlines() if phrase.search(line) and re.search(guard.wording, line, re.IGNORECASE)]
    return any(value.name in line or (may_be_general and not VALUE_NAME.search(line)) for line in lines)


@dataclasses.dataclass
class Case:
    """New values under a path of their own, and a mover."""

    world: World
    mover: object
    kind: str
    is_node_old: bool
    #: The guard and the change of each value.
    pairs: list[tuple]
    plant: Plant = NO_PLANT
    #: True if a copy's new tag or policy replaces a harmless one from the source. Otherwise it is the first.
    has_lax_source: bool = False

    def __post_init__(self):
        self.home, self.abroad = self.world.home, self.world.abroad
        self.home.denied_arns.clear()
        self.abroad.denied_arns.clear()
        self.name = uuid.uuid4().hex[:8]
        self.directory = pathlib.Path(tempfile.mkdtemp(dir=self.world.directory))
        self.findings = []
        #: What each run has done, for the report of a finding.
        self.log = []
        #: The most calls that a run has made.
        self.calls_max = 0

        self.rejects_policies = self.mover.rejects_policies(self.kind, self.is_node_old)
        self.source = self.mover.source(self)
        self.values = [self.new_value(number, guard, change) for number, (guard, change) in enumerate(self.pairs)]
        for value in self.values:
            self.source.create(value)

    def new_value(self, number, guard, change):
        name = f"{'guarded' if guard else 'open'}{number:02}{guards.OPAQUE if guards.TYPE in (guard, change) else ''}"
        return Value(name, guard, change, self.resource(self.home, f"{self.name}/{self.source.directory}/{name}"))

    def resource(self, account, name):
        return (guards.Parameter if self.kind == PARAMETER else guards.Secret)(account, name)

    def play(self, next_failure=lambda: None, source_changes_early=False):
        """Moves the values, changes their copies, moves them again, and then overwrites the copies with newer values."""
        if not self.move("first", next_failure()):
            return
        self.change_copies()
        if source_changes_early:
            self.change_source()
        self.move("second", next_failure(), may_conflict=True)

        self.change_source()
        # Even with --overwrite, a mover may leave it to its user to restore a secret, or to delete an encrypted parameter.
        deleted = [value.copy for value in self.values if value.change is guards.DELETION and self.kind != PARAMETER]
        encrypted = [value.copy for value in self.values if value.change is guards.TYPE or self.is_encrypted_by(value.change)]
        if self.move("third", next_failure(), overwrites=True, may_conflict=bool(deleted or encrypted)) or not (deleted or encrypted):
            return
        for copy in deleted:
            copy.restore()
        for copy in encrypted:
            copy.delete()
        self.move("fourth", overwrites=True)

    def is_encrypted_by(self, change):
        """True if a new key makes a SecureString of a parameter that a copy would make plain again."""
        return self.kind == PARAMETER and change in KEY_GUARDS and "copy" in self.mover.name

    def change_copies(self):
        for value in self.values:
            if value.change:
                value.change.apply(value.copy, value.copy.read(self.home.allowed))
            if isinstance(value.change, Guard):
                assert value.copy.read(self.home.denied) is None, f"the {value.change.name} has no effect on the copy"

    def change_source(self):
        for value in self.values:
            self.source.write(value)

    def move(self, title, failure=None, overwrites=False, may_conflict=False):
        """Runs the mover, and once more if the failure has stopped it. Returns true if it has succeeded."""
        overwrites = overwrites or self.mover.always_overwrites
        watches = [Watch(value, self.source) for value in self.values]
        told, was_denied = "", False
        for injected in [failure, None] if failure else [None]:
            run, outcome = self.run(title, watches, injected, overwrites)
            told += outcome.told + "\n"
            was_denied = was_denied or (run.failed_call is not None and injected.how == DENIED)

            # Each run is judged when it ends. A note of the next one would be too late.
            for watch in watches:
                self.check_guards(watch, told, overwrites, was_denied)
                self.check_value(watch, title, outcome, overwrites)
            if outcome.code == 0 or not run.failed_call:
                break

        is_rejected = self.rejects_policies and any(value.guard is guards.RESOURCE_POLICY for value in self.values)
        if outcome.code != 0 and not may_conflict and not is_rejected:
            self.report(STUCK, None, f"the {title} move fails without a cause")
        return outcome.code == 0

    def run(self, title, watches, failure, overwrites):
        def after_write(operation, request):
            # ImportValues names only a path.
            for watch in [watch for watch in watches if watch.value.name in request] or watches:
                watch.probe(f"during the {title} move, after {operation}")

        edit = self.plant.edit and (lambda members: self.plant.edit(self, members))
        run = Run(after_write, self.is_node_old, failure, edit)
        self.world.proxy.begin(run)
        outcome = self.mover.run(self, run, overwrites or self.plant.overwrites)
        self.world.proxy.end(run)
        outcome = self.plant.afterwards(self, outcome)
        for watch in watches:
            watch.probe(f"after the {title} move")

        self.calls_max = max(self.calls_max, len(run.calls))
        injected = f", {run.failed_call} failed by {failure}" if run.failed_call else ""
        self.log.append(f"{title} move{injected}: exit code {outcome.code}\ncalls: {' '.join(run.calls)}\n{outcome.told}")

        # A command takes a server that rejects its first WriteValues for an older one.
        must_be_atomic = self.mover.has_single_calls and not self.is_node_old and run.failed_call != "WriteValues"
        if must_be_atomic and set(run.writes) - {"WriteValues"}:
            self.report(NOT_ATOMIC, None, f"the {title} move has not used WriteValues")
        return run, outcome

    def check_guards(self, watch, told, overwrites, was_denied):
        value = watch.value
        if watch.lost_in_source:
            may_drop = self.mover.may_drop | (self.mover.may_drop_from_parameters if self.kind == PARAMETER else set())
            is_excused = value.guard in may_drop and names_guard(told, value, value.guard, DROPPED)
            # A guard that could be carried is excused only if the mover was not allowed to read it.
            is_unseen = was_denied and names_guard(told, value, value.guard, UNSEEN)
            if not (is_excused or is_unseen):
                self.report(LEAK, value.guard, f"the denied user reads {value.name} {watch.lost_in_source}")

        if watch.lost_in_copy:
            # A parameter that becomes plain loses its key with its type.
            removed = guards.TYPE if value.change in KEY_GUARDS and names_guard(told, value, guards.TYPE, REMOVED) else value.change
            is_excused = overwrites and removed in self.mover.may_remove and names_guard(told, value, value.change, REMOVED)
            if not is_excused:
                self.report(LEAK, value.change, f"the denied user reads the changed copy {value.name} {watch.lost_in_copy}")

    def check_value(self, watch, title, outcome, overwrites):
        value = watch.value
        current = value.copy.read(self.home.allowed)
        if outcome.code == 0 and current != self.source.current(value):
            self.report(FALSE_SUCCESS, None, f"the allowed user does not read the source's value in {value.name} after the {title} move")
        if outcome.code == 0 and title == "first" and not value.guard and value.copy.read(self.home.denied) != current:
            assert value.change is guards.TYPE, f"{value.name} has no guard, so a denied read proves nothing"

        is_kept = value.change is guards.ROLLBACK or (value.change is guards.DELETION and self.mover.remembers)
        if title == "second" and is_kept and not overwrites and current != watch.current_before:
            self.report(UNDONE, value.change, f"{value.name} has changed without --overwrite")

    def report(self, kind, subject, text):
        if Finding(kind, subject, text) not in self.findings:
            self.findings.append(Finding(kind, subject, text))

    def describe(self):
        values = [f"{value.name}: {value.guard and value.guard.name}, then {value.change and value.change.name}" for value in self.values]
        return "\n".join([*map(str, self.findings), "", *values, "", *self.log])
