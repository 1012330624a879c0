"""Seeds of the generated tests. They come from the commit, as in tests/src/seed.rs, so that a rerun repeats them.

LOCKSTEP_TEST_SEED replaces the first, as in each round of a soak.
"""

import os

SEED = int(os.environ.get("LOCKSTEP_TEST_SEED") or int(os.environ.get("LOCKSTEP_COMMIT", "")[:8] or "1", 16))


def seeds(count):
    return range(SEED, SEED + count)
