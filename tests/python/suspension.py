"""Suspends accounts of a development cluster."""

import contextlib
import json
import subprocess

import wires
from waiting import SECONDS_MAX
from zones import FOLDER, PROGRAM


def operator(*arguments):
    """Runs an operator's command, and returns its document."""
    command = [PROGRAM, "operator", *arguments, "--node", FOLDER / "data", "--output", "json"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@contextlib.contextmanager
def suspended(account=wires.ACCOUNT):
    """Yields the command's document, and resumes the account afterwards."""
    document = operator("account", "suspend", account)
    try:
        yield document
    finally:
        operator("account", "resume", account)


def assert_suspended(call, *values, **members):
    code, message = wires.refusal(call, *values, **members)
    assert code.startswith("AccessDenied"), (code, message)
    assert "is suspended" in message
