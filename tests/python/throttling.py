"""Makes a node throttle calls."""

import contextlib
import os
import subprocess

from waiting import SECONDS_MAX
from wires import ACCOUNT


@contextlib.contextmanager
def one_call_a_second(node, rate):
    """Lowers a request rate of the test's account. `node` is the value of `--node`."""

    def change(task, *value):
        command = [os.environ["LOCKSTEP_TEST_PROGRAM"], "operator", "--node", node, "rate", task, "--account", ACCOUNT, rate, *value]
        subprocess.run(command, check=True, timeout=SECONDS_MAX)

    change("set", "1")
    try:
        yield
    finally:
        change("reset")
