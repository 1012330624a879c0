"""Every operation that changes something, and every command, is a step of the walk or is exempt with a reason.

So a new one fails here until somebody decides. `walk/steps` has the steps, and `walk/exemptions.py` the reasons.
"""

import re
import subprocess

import walk.steps  # noqa: F401 (the steps register themselves)
import wires
from documents import PROGRAM
from test_operation_lists import offered
from waiting import SECONDS_MAX
from walk import exemptions
from walk.step import KINDS

#: The steps that are neither an operation nor a command of the program.
OUTSIDE = {"clock", "vault"}
STEPS = {kind.covered for kind in KINDS.values()} - OUTSIDE


def changes_something(operation):
    return not operation.partition(":")[2].startswith(exemptions.READ_VERBS)


def operations_of_aws():
    """Asks a node which operations of AWS's models it has."""
    wire = wires.Aws()
    for service in wires.SERVICES:
        for name in wires.model(service).operation_names:
            operation = f"{wires.PACKAGES.get(service, service)}:{name}"
            if changes_something(operation) and offered(wire, service, name):
                yield operation


def own_operations():
    """The services that AWS does not have are generated from these files."""
    for file in wires.API.parent.glob("*/v1/*.proto"):
        for name in re.findall(r"^ *rpc (\w+)", file.read_text(), re.MULTILINE):
            yield f"{file.parents[1].name}:{name}"


def commands_below(words):
    """Yields the leaves of the command tree, as `--help` lists them."""
    text = subprocess.run([PROGRAM, *words, "--help"], capture_output=True, text=True, timeout=SECONDS_MAX, check=True).stdout
    # The top level sorts its commands under headings of its own.
    listing = text.partition("Commands:\n" if words else "Usage:")[2].partition("Options:")[0]
    names = [name for name in re.findall(r"^  ([a-z][a-z-]*)  ", listing, re.MULTILINE) if name != "help"]
    for name in names:
        yield from commands_below([*words, name])
    if not names:
        yield " ".join(words)


def check(existing, steps, exemption_list):
    exempt = [name for _, names in exemption_list for name in names]
    problems = {
        "neither a step nor exempt": existing - steps - set(exempt),
        "not in the program": (steps | set(exempt)) - existing,
        "a step, and exempt too": steps & set(exempt),
        "exempt twice": {name for name in exempt if exempt.count(name) > 1},
    }
    report = [f"{problem}: {', '.join(sorted(names))}" for problem, names in problems.items() if names]
    assert not report, "\n".join(report)


def test_every_operation_is_a_step_or_exempt():
    existing = set(filter(changes_something, [*operations_of_aws(), *own_operations()]))
    check(existing, {name for name in STEPS if ":" in name and changes_something(name)}, exemptions.OPERATIONS)


def test_every_command_is_a_step_or_exempt():
    check(set(commands_below([])), {name for name in STEPS if ":" not in name}, exemptions.COMMANDS)
