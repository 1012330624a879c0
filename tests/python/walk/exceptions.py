"""The named exceptions to the rules. Each excuses one marker, and for an opening one of its guards.

An exception is behaviour that AWS or the manual documents. A fault is none: it gets a fix, and a file in `cases`.
"""

import collections

from .world import ADMIN, EVE, HOME, OTHER, Guard

#: How often each exception has applied.
USES = collections.Counter()


def excuses_opening(turn, opening, holder, guard):
    return count_first(exception for exception in OF_OPENINGS if exception(turn, opening, holder, guard))


def excuses_loss(turn, loss):
    return count_first(exception for exception in OF_LOSSES if exception(turn, loss))


def excuses_change(turn, place):
    return count_first(exception for exception in OF_CHANGES if exception(turn, place))


def count_first(applying):
    exception = next(applying, None)
    if exception:
        USES[exception.__name__] += 1
    return exception is not None


def writer_chooses_the_key(turn, opening, holder, guard):
    """As on AWS, whoever may write a value may name its key and type. So Eve can open a name, but not by `access grant --write`."""
    if turn.world.needs_grants:
        return False
    return any(lift.marker == opening.marker and lift.applies(guard, holder, opening.marker) for lift in turn.intent.lifts)


def identity_policy_names_only_the_source(turn, opening, holder, guard):
    """A new name has only the identity policies whose Resource or encryption context matches it, and no client can see those."""
    if turn.actor != ADMIN or not turn.intent.moves or opening.place == holder.place:
        return False
    return guard in (Guard.NAME, Guard.GRANT) or (guard in (Guard.ADMISSION, Guard.TYPE) and opening.place.leaf != holder.place.leaf)


def destination_admits_by_its_own_tag(turn, opening, holder, guard):
    """A copy keeps the tags that only it has. An import is meant to follow its source, so this does not excuse one."""
    destination = turn.before.values.get(opening.place)
    is_copy = turn.actor == ADMIN and "source" in turn.step.arguments
    return is_copy and guard is Guard.ADMISSION and destination is not None and destination.has_tag("admit")


def replica_has_its_own_guards(turn, opening, holder, guard):
    """As on AWS, a replica in another Region has its own key and grants. In another account, also tags, policy and users."""
    replica = turn.after.values.get(opening.place)
    if not replica or replica.primary != holder.place:
        return False
    # Eve may start a replication only of what she can read.
    if turn.actor == EVE and not turn.before.markers_at(opening.place):
        return False
    return guard in (Guard.KEY, Guard.GRANT) or opening.place.site == OTHER


def replica_policy_names_the_primary(turn, opening, holder, guard):
    """A replica gets the policy of its primary secret word for word. A Resource with the primary's Region does not match it."""
    replica = turn.after.values.get(opening.place)
    if guard is not Guard.POLICY or not replica or replica.primary != holder.place:
        return False
    return replica.policy_denies_eve and replica.policy_names_another_region


def stack_has_the_rights_of_its_role(turn, opening, holder, guard):
    """As on AWS, whoever may update a stack with a role can remove a guard from its template."""
    stack = turn.world.stack
    is_asked_for = any(lift.applies(guard, holder, opening.marker) for lift in turn.intent.lifts)
    return turn.step.name.startswith("cloudformation:") and stack is not None and stack.has_role and is_asked_for


OF_OPENINGS = [
    writer_chooses_the_key,
    identity_policy_names_only_the_source,
    destination_admits_by_its_own_tag,
    replica_has_its_own_guards,
    replica_policy_names_the_primary,
    stack_has_the_rights_of_its_role,
]


def parameter_expires(turn, loss):
    """AWS deletes a parameter at the time of its policy `Expiration`."""
    return loss.value.expires and turn.step.name in ("clock", "operator account resume") and loss.value.place not in turn.after.values


def oldest_version_exceeds_the_limit(turn, loss):
    """AWS keeps a limited number of a parameter's versions. `operator quota set` lowers that limit, so that a walk reaches it."""
    value, limit = turn.after.values.get(loss.value.place), turn.world.versions_max
    if not (value and limit and value.place.is_parameter and value.place.site == HOME):
        return False
    return len(value.versions) >= limit and int(loss.version.id) < int(value.versions[0].id)


def replica_follows_its_primary(turn, loss):
    """As on AWS, a replica has no version that its primary secret lacks."""
    return loss.value.primary is not None and loss.marker not in turn.after.markers_at(loss.value.primary)


OF_LOSSES = [parameter_expires, oldest_version_exceeds_the_limit, replica_follows_its_primary]


def destruction_misses_a_replica(turn, place):
    """The error says that the primary secret has lost the version, and names the Region of the replica, but not the secret."""
    is_named = place.name == turn.step.arguments.get("place", place).name
    return is_named and any("The version is destroyed in the primary secret" in line for line in turn.output)


OF_CHANGES = [destruction_misses_a_replica]
