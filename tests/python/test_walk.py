"""Random steps of an administrator and a denied user open no value and lose none. `walk/__init__.py` has the rules.

The seeds are the same for every commit, so that a rare finding does not fail an unrelated change. A soak tries others: it sets
LOCKSTEP_TEST_SEED, and asks for more walks by LOCKSTEP_WALKS.
"""

import collections
import itertools
import os
import pathlib

import pytest
from walk.search import THEMES, best_theme_for, replay, theme_of, walk_from_seed
from walk.shrinking import describe
from walk.step import KINDS, parse_steps
from walk.world import start_servers

WALKS = int(os.environ.get("LOCKSTEP_WALKS") or 156)
#: The rounds of a soak are 100 seeds apart, and each needs more than that.
FIRST_SEED = int(os.environ.get("LOCKSTEP_TEST_SEED") or 0) * 100
#: Further walks, of the themes that have a step without a success.
FURTHER_WALKS_MAX = 200
CASES = sorted((pathlib.Path(__file__).parent / "walk" / "cases").iterdir())


@pytest.fixture(scope="module")
def servers():
    with start_servers(os.environ["LOCKSTEP_TEST_PROGRAM"]) as started:
        yield started


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.stem)
def test_a_fault_that_was_found_stays_fixed(servers, case):
    steps = parse_steps(case.read_text())
    walk = replay(servers, steps)
    assert not [str(finding) for finding, _ in walk.findings]

    # The fix may be that the last step fails.
    assert walk.steps == steps
    assert not [str(turn.step) for turn in walk.trail.turns[:-1] if turn.has_failed]


def check(servers, seed):
    """Returns the steps that have succeeded."""
    print(f"seed {seed}")
    walk = walk_from_seed(servers, seed)
    for finding, _ in walk.findings:
        hint = "To repeat it, save these lines, and run `python -m walk PROGRAM --replay FILE` in tests/python."
        pytest.fail(f"{hint}\n{describe(servers, seed, walk, finding)}", pytrace=False)
    return walk.succeeded


# OpenBao is a large download, so a run can select the walks that need it, or the others.
@pytest.mark.parametrize("has_vault", [False, True], ids=["cluster", "vault"])
def test_walks_break_no_rule_and_every_step_succeeds(servers, has_vault):
    themes = [theme for theme in THEMES if ("vault" in theme.shares) == has_vault]
    kinds = [kind for kind in KINDS.values() if (kind.subject == "vault") == has_vault]

    succeeded = collections.Counter()
    for seed in range(FIRST_SEED, FIRST_SEED + WALKS):
        if theme_of(seed) in themes:
            succeeded += check(servers, seed)

    further_seeds = itertools.count(FIRST_SEED + WALKS)
    for _ in range(FURTHER_WALKS_MAX):
        if wanted := [best_theme_for(kind.subject) for kind in kinds if kind.name not in succeeded]:
            succeeded += check(servers, next(seed for seed in further_seeds if theme_of(seed) in wanted))
    assert not [kind.name for kind in kinds if kind.name not in succeeded], "a step that never succeeds tests nothing"
