"""Seeds of the generated tests of stacks and access. LOCKSTEP_TEST_SEED replaces the first, as in each round of a soak."""

import os


def seeds(count, first):
    start = int(os.environ.get("LOCKSTEP_TEST_SEED") or first)
    return range(start, start + count)
