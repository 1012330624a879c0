"""Random walks find each defect of `walk/planted.py`."""

import itertools
import os

import pytest
from walk.planted import PLANTS
from walk.search import palette_of, theme_of, walk_from_seed
from walk.world import start_servers

FIRST_SEED = int(os.environ.get("LOCKSTEP_TEST_SEED") or 0)
WALKS_MAX = 100


@pytest.fixture(scope="module")
def servers():
    with start_servers(os.environ["LOCKSTEP_TEST_PROGRAM"]) as started:
        yield started


@pytest.mark.parametrize("name", PLANTS)
def test_a_planted_defect_is_found(servers, name):
    plant = PLANTS[name]
    seeds = (seed for seed in itertools.count(FIRST_SEED) if theme_of(seed).name == plant.theme and palette_of(seed) == plant.palette)
    walks = (walk_from_seed(servers, seed, plant) for seed in itertools.islice(seeds, WALKS_MAX))
    assert any(plant.is_found_by(finding) for walk in walks for finding, _ in walk.findings)
