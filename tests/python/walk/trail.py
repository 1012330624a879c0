"""What a walk has done and seen so far."""

from typing import NamedTuple

from .observation import Observation, Value, Version
from .world import EVE, MARKER, Guard, Place


class Holder(NamedTuple):
    """A version that has a marker, and that Eve cannot read."""

    value: Value
    version: Version
    guards: frozenset[Guard]
    #: How many steps came before its observation.
    seen_after: int

    @property
    def place(self):
        return self.value.place


class Opening(NamedTuple):
    marker: str
    #: Where Eve reads it. None if that is only the output of her step.
    place: Place | None
    holders: list[Holder]


class Loss(NamedTuple):
    marker: str
    #: As they were before the step.
    value: Value
    version: Version


class Trail:
    def __init__(self):
        self.turns = []
        #: The first, and one after each turn.
        self.observations = [Observation()]
        #: The markers that Eve has ever read or written. No guard makes her forget one.
        self.known = set()

    def append(self, turn):
        self.turns.append(turn)
        self.observations.append(turn.after)
        self.known |= {marker for _, marker in self.readable(turn.after)}
        if turn.actor == EVE:
            self.known |= turn.intent.supplied | set(MARKER.findall("\n".join(turn.output)))

    @staticmethod
    def readable(observation):
        """Returns each place and marker that Eve can read."""
        pairs = {(place, marker) for place, markers in observation.listed.items() for marker in markers}
        for place, value in observation.values.items():
            pairs |= {(place, marker) for version in value.versions if not version.guards for marker in version.markers}
        return sorted(pairs)

    def holders_before(self, turn, marker):
        """Returns where a marker may have come from in a turn that is not appended yet. None has it if it is new and open everywhere."""
        for count in reversed(range(len(self.observations))):
            if holders := holders_in(self.observations[count], marker, count):
                saved = turn.intent.restores_from
                return holders if saved is None else holders + holders_in(self.observations[saved], marker, saved)

        # A new marker of a secret reaches its replicas in the same step.
        return [holder for holder in holders_in(turn.after, marker, len(self.turns)) if not holder.value.primary]


def holders_in(observation, marker, seen_after):
    versions = [(value, version) for value in observation.values.values() for version in value.versions if version.guards]
    return [Holder(value, version, version.guards, seen_after) for value, version in versions if marker in version.markers]
