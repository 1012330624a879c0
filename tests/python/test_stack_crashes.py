"""Nodes of `lockstep-faulty` crash again and again while they run a stack's operations: after a call, and after a commit.

LOCKSTEP_CRASHES_AFTER lists how often a node passes the point first, in turn. With `1,2,3,4,0`, nearly every step has a crash.
"""

import contextlib
import itertools
import os
import subprocess
import threading

import pytest
import wires
from stack_types import CREATED, DELETED, body, everything, inventory
from stacks import Stack, broken
from waiting import wait_for
from zones import Zones, are_ready

PASSES = os.environ.get("LOCKSTEP_CRASHES_AFTER", "23,17,29").split(",")
POINTS = ["cloudformation.call.returned", "cloudformation.run.committed"]


@contextlib.contextmanager
def crashing():
    """Starts each node with a crash point, and again with the next one whenever it has crashed. Gives the points of the crashes."""
    zones, armed, crashes, done = Zones(), {}, [], threading.Event()
    plans = zip(itertools.cycle(POINTS), itertools.cycle(PASSES))

    def start(place):
        armed[place], passes = next(plans)
        environment = {**os.environ, "LOCKSTEP_CRASH_AT": f"{armed[place]}:{passes}"}
        zones.processes[place] = subprocess.Popen(zones.commands[place], env=environment, stderr=subprocess.DEVNULL)

    def watch():
        while not done.wait(0.05):
            for place in [place for place, process in zones.processes.items() if process.poll() is not None]:
                crashes.append(armed[place])
                start(place)

    for place in range(len(zones.commands)):
        zones.kill(place)
        start(place)
    wait_for(are_ready)
    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        yield crashes
    finally:
        done.set()
        watcher.join()
        zones.close()


@pytest.fixture(autouse=True)
def patient(monkeypatch):
    """Two nodes can be down at once."""
    monkeypatch.setattr(wires, "ATTEMPTS", 1000)


def test_operations_continue_and_create_nothing_twice():
    aws = wires.Aws()
    stack = Stack("app", aws)
    with crashing() as crashes:
        assert (stack.create(body(1)), inventory(aws)) == ("CREATE_COMPLETE", CREATED)
        versions = aws.secrets.ListSecretVersionIds(SecretId=stack.ids()["Secret"], IncludeDeprecated=True)["Versions"]
        assert len([version for version in versions if "AWSPENDING" not in version.get("VersionStages", [])]) == 2
        assert set(map(tuple, map(stack.statuses, set(stack.ids()) - {"Certificate"}))) == {("CREATE_IN_PROGRESS", "CREATE_COMPLETE")}
        assert stack.update(body(2, Broken=broken(*everything(2)))) == "UPDATE_ROLLBACK_COMPLETE"
        assert (list(stack.failures()), inventory(aws)) == (["Broken"], CREATED)
        assert (stack.delete(), inventory(aws)) == ("DELETE_COMPLETE", DELETED)
    print(len(crashes), "crashes")
    assert set(crashes) == set(POINTS)
