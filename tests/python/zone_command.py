"""Runs `lockstep zone` on the development cluster of a test."""

import json
import subprocess

from waiting import SECONDS_MAX
from zones import FOLDER, PROGRAM


def zone(*words):
    """Returns the zones and links after the command."""
    command = [PROGRAM, "zone", *words, "--data", FOLDER / "data", "--output", "json"]
    return json.loads(subprocess.check_output(command, timeout=SECONDS_MAX))
