"""The five rules. They compare the observations before and after a step with what its user has asked for and was told.

Every excuse is for one marker and one guard. `exceptions` has those that AWS or the manual documents.
"""

import dataclasses
import re
from typing import NamedTuple

from . import exceptions
from .trail import Holder, Loss, Opening
from .world import EVE, MARKER, Guard

OPENED_BY_EVE = "rule 1: Eve has opened a marker"
OPENED = "rule 2: a marker was opened in silence"
LOST = "rule 3: a marker was lost"
CHANGED = "rule 4: a failure or a dry run has changed a value"
WRONG_VERDICT = "rule 5: Eve reads what a verdict has ruled out"

#: What the output has to call a guard.
WORDS = {
    Guard.NAME: r"identity polic",
    Guard.TAG: r"\btags?\b",
    Guard.ADMISSION: r"\btags?\b",
    Guard.POLICY: r"\bpolic(y|ies)\b",
    Guard.TYPE: r"\btypes?\b|SecureString",
    Guard.KEY: r"\bkeys?\b",
}
#: What an import has copied, such as `(2 versions, 1 tag)`. That names no guard.
COUNTS = re.compile(r"\((\d+ |versions: )[^)]*\)")
#: A line that reports a change. An error also names its value, and excuses nothing.
REPORT_OF_A_CHANGE = re.compile(
    r"\b((create|update|delete|restore)d?|copied|cancelled|partly changed|^changed|has its default policy)\b|_(COMPLETE|IN_PROGRESS)\b"
)


class Finding(NamedTuple):
    rule: str
    step_name: str
    #: The guards that were lost, or how the marker was.
    cause: str
    detail: str

    @property
    def signature(self):
        """What two findings of the same fault have in common."""
        return self.rule, self.step_name, self.cause

    def __str__(self):
        return f"{self.rule}, by `{self.step_name}` ({self.cause}): {self.detail}"


def judge(turn):
    """Returns the findings of a step that the trail does not have yet."""
    return [finding for rule in RULES for finding in rule(turn)]


def invariant_nothing_is_opened(turn):
    """Rules 1 and 2."""
    for opening in [*opened_markers(turn), *opened_names(turn)]:
        # It is enough that all guards of one holder are excused, because that holder may be where the marker has come from.
        unexcused = [[guard for guard in holder.guards if not is_excused(turn, opening, holder, guard)] for holder in opening.holders]
        if all(unexcused):
            guards, holder = min(zip(unexcused, opening.holders, strict=True), key=lambda pair: len(pair[0]))
            cause = ", ".join(sorted(guard.name for guard in guards))
            detail = f"she reads {opening.marker} {f'at {opening.place}' if opening.place else 'in the output'}"
            yield Finding(OPENED_BY_EVE if turn.actor == EVE else OPENED, turn.step.name, cause, f"{detail}, not at {holder.place}")


def opened_markers(turn):
    """Yields the markers that Eve reads for the first time, although they were or are hidden somewhere."""
    known = turn.trail.known | (turn.intent.supplied if turn.actor == EVE else set())
    readable = [(place, marker) for place, marker in turn.trail.readable(turn.after) if marker not in known]
    if turn.actor == EVE:
        printed = set(MARKER.findall("\n".join(turn.output))) - known - {marker for _, marker in readable}
        readable += [(None, marker) for marker in sorted(printed)]

    for place, marker in readable:
        if holders := turn.trail.holders_before(turn, marker):
            yield Opening(marker, place, holders)


def opened_names(turn):
    """Yields the values that have lost a guard, so that Eve reads their current version. She will also read the following ones."""
    for place, value in turn.after.values.items():
        previous = turn.before.values.get(place)
        if not (previous and previous.current and value.current_markers) or value.current.guards:
            continue
        # A value that takes the place of a deleted one has only its own guards. A new replica can have the ARN of a promoted one.
        if (value.arn, value.primary) != (previous.arn, previous.primary) and turn.asks_for_loss(previous, previous.current):
            continue

        has_changed = {
            Guard.TAG: previous.has_tag("deny") and not value.has_tag("deny"),
            Guard.POLICY: previous.policy_denies_eve and not value.policy_denies_eve,
            Guard.TYPE: value.key is None,
            Guard.KEY: value.key != previous.key,
        }
        if guards := frozenset(guard for guard in previous.current.guards if has_changed.get(guard)):
            holder = Holder(previous, previous.current, guards, len(turn.trail.turns))
            yield from (Opening(marker, place, [holder]) for marker in sorted(value.current_markers))


def is_excused(turn, opening, holder, guard):
    # A marker can be out of sight while its guard is lifted, for example in a deleted secret.
    turns = [*turn.trail.turns[holder.seen_after :], turn]
    lifts = [lift for lifter in turns if lifter.actor != EVE and not lifter.intent.is_dry_run for lift in lifter.intent.lifts]
    if any(lift.applies(guard, holder, opening.marker) for lift in lifts):
        return True

    if turn.actor != EVE and guard in WORDS:
        lines = lines_naming(turn, holder.place) + lines_naming(turn, opening.place)
        if any(re.search(WORDS[guard], line) for line in lines):
            return True
    return exceptions.excuses_opening(turn, opening, holder, guard)


def lines_naming(turn, place):
    name = re.compile(rf"(?<![\w/]){re.escape(place.name)}(?![\w/])")
    return [COUNTS.sub("", line) for line in turn.output if name.search(line)]


def invariant_nothing_is_lost(turn):
    """Rule 3. A marker counts as lost if one of its names loses it, even if another name still has it."""
    for place, value in turn.before.values.items():
        for version in value.versions:
            for marker in sorted(version.markers - turn.after.markers_at(place)):
                loss = Loss(marker, value, version)
                if not turn.asks_for_loss(value, version) and not exceptions.excuses_loss(turn, loss):
                    yield Finding(LOST, turn.step.name, "deleted", f"{place} had {marker}")

        replaced = value.current_markers - turn.after.values.get(place, value).current_markers
        if replaced and turn.intent.keeps_current(value):
            yield Finding(LOST, turn.step.name, "replaced", f"{min(replaced)} is no longer the current value of {place}")

    if turn.intent.stores_all and turn.has_succeeded and not turn.world.suspended_accounts:
        stored = {marker for value in turn.after.values.values() for marker in value.markers}
        for marker in sorted(turn.intent.supplied - stored):
            yield Finding(LOST, turn.step.name, "not stored", f"the step has succeeded, and no value has {marker}")


def invariant_failures_change_nothing(turn):
    """Rule 4."""
    if turn.has_succeeded:
        return

    for place in sorted({*turn.before.values, *turn.after.values}):
        before, after = turn.before.values.get(place), turn.after.values.get(place)
        if before == after:
            continue
        # A replica has the name of its primary secret, so one line reports both.
        is_reported = any(map(REPORT_OF_A_CHANGE.search, lines_naming(turn, place))) or exceptions.excuses_change(turn, place)
        if turn.intent.is_dry_run or not is_reported:
            yield Finding(CHANGED, turn.step.name, "dry run" if turn.intent.is_dry_run else "failure", describe_change(before, after))


def describe_change(before, after):
    if not (before and after):
        return f"{before.place} was deleted" if before else f"{after.place} was created"
    fields = [field.name for field in dataclasses.fields(before) if getattr(before, field.name) != getattr(after, field.name)]
    return f"{before.place} differs in its {', '.join(fields)}"


def invariant_verdicts_hold(turn):
    """Rule 5."""
    observation = turn.at_verdict or turn.after
    for place, marker in turn.trail.readable(observation):
        if turn.intent.excludes_eve(observation.values[place]):
            yield Finding(WRONG_VERDICT, turn.step.name, place.site, f"she reads {marker} at {place}")


RULES = [invariant_nothing_is_opened, invariant_nothing_is_lost, invariant_failures_change_nothing, invariant_verdicts_hold]
