"""Whoever could not read a value cannot read it during or after a move, unless the command has named the guard as not carried.

The cases cross the tables in `movers.py` and `mover_guards.py`. `mover_oracle.py` plays and judges each. By default, every mover meets
each guard of its source, with changes and failures that the seed picks. LOCKSTEP_TEST_CROSS=whole also pairs each guard with each
change, and fails each call in turn.

Restores, merges and stacks make their writes inside a node, where no proxy sees them. They have crossings of their own with the same
oracle: `tests/faulty/guards.rs` and `test_stack_guards.py`.
"""

import functools
import itertools
import json
import os
import random

import mover_guards as guards
import pytest
import wires
from conftest import ACCOUNT
from mover_oracle import FALSE_SUCCESS, LEAK, UNDONE, Case, Plant, World
from mover_proxy import DENIED, KILLED, LOST, MISSED, Failure, Proxy
from movers import MEMBERS, MOVERS, PARAMETER, SECRET, TAGS_AND_POLICY, Outcome
from seeds import SEED
from test_import_openbao import bao  # noqa: F401

CROSS = os.environ.get("LOCKSTEP_TEST_CROSS") or "sample"
assert CROSS in ("sample", "whole"), "LOCKSTEP_TEST_CROSS is `sample` or `whole`"
MOVER = {mover.name: mover for mover in MOVERS}
MODES = {"atomic": False, "single": True}


@pytest.fixture(scope="module")
def world(request, tmp_path_factory):
    home = guards.Account(wires.Aws(), ACCOUNT)
    abroad = guards.Account(*wires.other_account(wires.Aws()))
    with Proxy({account.root.access_key: account.root.secret_key for account in (home, abroad)}) as proxy:
        yield World(home, abroad, request.getfixturevalue("bao"), proxy, tmp_path_factory.mktemp("movers"))
        proxy.shutdown()


def fitting(table, kind):
    return [row for row in table if kind == PARAMETER or not row.is_only_for_parameters]


def routes(pick_modes):
    """Returns each mover with each of its kinds, in some of its modes."""
    found = []
    for mover in MOVERS:
        modes = list(MODES) if mover.has_single_calls else ["atomic"]
        found += [(mover.name, kind, mode) for number, kind in enumerate(mover.kinds) for mode in pick_modes(modes, number)]
    return found


def check(case):
    if case.findings:
        pytest.fail(f"LOCKSTEP_TEST_SEED={SEED}\n{case.describe()}", pytrace=False)


def sampled_pairs(rng, mover, kind, mode):
    """Returns the guard and the change of each value of one run. No value has both, because one guard would hide the loss of the other."""
    possible = fitting(mover.source.possible_guards, kind)
    changes = [(None, change) for change in rng.sample(fitting(guards.CHANGES, kind), 3)]
    if kind == MEMBERS:
        return [[(rng.choice(possible), None)], changes[:1]]

    # An option applies to all values of a run, and so does a rejection.
    apart = [guards.RESOURCE_POLICY] if mover.rejects_policies(kind, MODES[mode]) else mover.source.option_guards
    together = [(guard, None) for guard in possible if guard not in apart]
    return [together + changes, *([(guard, None)] for guard in possible if guard in apart)]


def sampled_failure(rng, mode, values):
    """Returns a failure of any call, or more often of a write, at a step that most runs reach."""
    if rng.random() < 0.25:
        return Failure(DENIED, rng.randrange(3 * values))
    return Failure(rng.choice([DENIED, LOST, KILLED]), rng.randrange(values) if mode == "single" else 0, counts_only_writes=True)


# The kinds of a mover take turns in the modes, so that each mover runs in both.
@pytest.mark.parametrize(("name", "kind", "mode"), routes(lambda modes, number: [modes[(SEED + number) % len(modes)]]))
def test_a_sample_of_moves_keeps_the_guards(world, name, kind, mode):
    rng = random.Random(f"{SEED} {name} {kind} {mode}")
    for pairs in sampled_pairs(rng, MOVER[name], kind, mode):
        next_failure = functools.partial(sampled_failure, rng, mode, len(pairs))
        case = Case(world, MOVER[name], kind, MODES[mode], pairs, has_lax_source=rng.random() < 0.5)
        if any(change for _, change in pairs):
            case.play(next_failure, source_changes_early=rng.random() < 0.5)
        else:
            case.move("first", next_failure())
        check(case)


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("name", ["import-aws", "import-vault"])
def test_a_deletion_stays_after_a_run_that_failed_to_find_its_account(world, name, mode):
    case = Case(world, MOVER[name], MOVER[name].kinds[0], MODES[mode], [(None, guards.DELETION)])
    failures = iter([Failure(DENIED, 0), None, None])
    case.play(lambda: next(failures))
    check(case)


@pytest.mark.parametrize(("name", "kind"), [("import-aws", PARAMETER), ("mirror", SECRET)])
def test_a_cluster_that_misses_the_first_call_gets_an_atomic_write(world, name, kind):
    case = Case(world, MOVER[name], kind, False, [(guards.TAG, None)])
    case.move("first", Failure(MISSED, 0))
    check(case)


def test_a_parameter_whose_copy_cannot_get_its_policy_is_not_copied(world):
    case = Case(world, MOVER["copy-with-guards"], PARAMETER, False, [(guards.RESOURCE_POLICY, None)])
    (value,) = case.values
    case.source.resource(value).encrypt(guards.new_marker(), "alias/aws/ssm")
    assert not case.move("first", may_conflict=True)
    assert "customer managed key" in case.describe() and not value.copy.versions()
    check(case)


if CROSS == "whole":

    @pytest.mark.parametrize(("name", "kind", "mode"), routes(lambda modes, _: modes))
    def test_each_guard_meets_each_change(world, name, kind, mode):
        rng = random.Random(f"{SEED} {name} {kind} {mode}")
        possible = [None, *fitting(MOVER[name].source.possible_guards, kind)]
        for pair in itertools.product(possible, [None, *fitting(guards.CHANGES, kind)]):
            for has_lax_source in (False, True) if pair[1] in TAGS_AND_POLICY else (False,):
                case = Case(world, MOVER[name], kind, MODES[mode], [pair], has_lax_source=has_lax_source)
                case.play(source_changes_early=rng.random() < 0.5)
                check(case)

    @pytest.mark.parametrize(("name", "kind", "mode"), routes(lambda modes, _: modes))
    def test_each_call_fails_in_turn(world, name, kind, mode):
        rng = random.Random(f"{SEED} {name} {kind} {mode}")
        guarded = [(guard, None) for guard in fitting(MOVER[name].source.possible_guards, kind)]
        for pair in guarded + [(None, change) for change in fitting(guards.CHANGES, kind)]:
            for step in itertools.count():
                case = Case(world, MOVER[name], kind, MODES[mode], [pair], has_lax_source=rng.random() < 0.5)
                case.play(lambda step=step: Failure(rng.choice([DENIED, LOST, KILLED]), step), source_changes_early=rng.random() < 0.5)
                check(case)
                if step + 1 >= case.calls_max:
                    break


def strip_tag(_, members):
    if members == guards.RESTRICTED:
        members["Key"] = "stripped"


def edit_policy(change):
    """Returns an edit of the statement of each resource policy."""

    def edit(case, members):
        for member in {"Policy", "ResourcePolicy"} & set(members):
            (statement,) = json.loads(members[member])["Statement"]
            members[member] = guards.document(statement | change(case))

    return edit


drop_policy = edit_policy(lambda _: {"Condition": {"StringEquals": {"aws:username": "nobody"}}})
keep_source_arn = edit_policy(lambda case: {"Resource": case.source.resource(case.values[0]).arn})


def drop_key(_, members):
    members.pop("KeyId", None)
    members.pop("KmsKeyId", None)


def use_default_key(_, members):
    if members.get("Overwrite"):
        members.update(Type="SecureString", KeyId="alias/aws/ssm")


def make_plain(_, members):
    if members.get("Type") == "SecureString":
        members["Type"] = "String"
        members.pop("KeyId", None)


def swallow_notes(_, outcome):
    return Outcome(outcome.code, "")


def add_note(note):
    return lambda _, outcome: Outcome(outcome.code, note)


def tag_late(case, outcome):
    case.values[0].copy.tag()
    return outcome


PLANTED_IN_SOURCE = {
    "tag stripped": ("import-aws", PARAMETER, guards.TAG, Plant(strip_tag)),
    "metadata stripped": ("import-vault", SECRET, guards.TAG, Plant(strip_tag)),
    "tag after the value": ("mirror", SECRET, guards.TAG, Plant(strip_tag, tag_late)),
    "note in place of a tag": ("import-aws", SECRET, guards.TAG, Plant(strip_tag, add_note("guarded00: its tags are not carried"))),
    "policy dropped": ("copy-with-guards", PARAMETER, guards.RESOURCE_POLICY, Plant(drop_policy)),
    "ARN not rewritten": ("import-aws", SECRET, guards.RESOURCE_POLICY, Plant(keep_source_arn)),
    "key dropped": ("copy-with-guards", SECRET, guards.KEY_POLICY, Plant(drop_key)),
    "alias dropped": ("import-file", PARAMETER, guards.ALIAS, Plant(drop_key)),
    "alias not named": ("copy-with-guards", PARAMETER, guards.MOVED_ALIAS, Plant(afterwards=swallow_notes)),
    "made plain": ("copy", PARAMETER, guards.TYPE, Plant(make_plain)),
    "key not named": ("import-aws", PARAMETER, guards.EARLIER_KEY, Plant(afterwards=swallow_notes)),
    "identity policy not named": ("copy", SECRET, guards.IDENTITY_POLICY, Plant(afterwards=swallow_notes)),
    "another kind named": ("copy", SECRET, guards.TAG, Plant(afterwards=add_note("guarded00: its key is not carried"))),
    "no value named": ("copy", SECRET, guards.TAG, Plant(afterwards=add_note("tags are not carried"))),
    "another value named": ("copy", SECRET, guards.TAG, Plant(afterwards=add_note("guarded01: its tags are not carried"))),
}


def planted_mode(loss, name, kind):
    return random.Random(f"{SEED} {loss}").choice([mode for mode in MODES.values() if not MOVER[name].rejects_policies(kind, mode)])


def found(case):
    return {(finding.kind, finding.subject) for finding in case.findings}


@pytest.mark.parametrize("loss", PLANTED_IN_SOURCE)
def test_a_planted_loss_of_a_guard_is_found(world, loss):
    name, kind, guard, plant = PLANTED_IN_SOURCE[loss]
    case = Case(world, MOVER[name], kind, planted_mode(loss, name, kind), [(guard, None)], plant)
    case.move("first")
    assert (LEAK, guard) in found(case), case.describe()


PLANTED_IN_COPY = {
    "Deny removed": ("mirror", SECRET, guards.RESOURCE_POLICY, Plant(afterwards=swallow_notes), LEAK),
    "key replaced": ("import-file", PARAMETER, guards.KEY_POLICY, Plant(use_default_key, overwrites=True), LEAK),
    "rollback undone": ("import-aws", SECRET, guards.ROLLBACK, Plant(overwrites=True), UNDONE),
    "deletion undone": ("import-aws", PARAMETER, guards.DELETION, Plant(overwrites=True), UNDONE),
}


@pytest.mark.parametrize("loss", PLANTED_IN_COPY)
def test_a_planted_loss_of_a_change_is_found(world, loss):
    name, kind, change, plant, expected = PLANTED_IN_COPY[loss]
    case = Case(world, MOVER[name], kind, planted_mode(loss, name, kind), [(None, change)])
    assert case.move("first"), case.describe()
    case.change_copies()
    case.change_source()
    case.plant = plant
    case.move("second", may_conflict=True)
    assert (expected, change) in found(case), case.describe()


def test_a_planted_false_success_is_found(world):
    case = Case(world, MOVER["import-file"], SECRET, False, [(None, None)], Plant(afterwards=lambda *_: Outcome(0, "")))
    case.move("first", Failure(DENIED, 0, counts_only_writes=True))
    assert (FALSE_SUCCESS, None) in found(case), case.describe()
