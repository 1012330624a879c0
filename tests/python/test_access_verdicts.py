"""Compares the verdicts of `lockstep access grant` and `revoke` with real calls, for generated users and roles.

- A grant opens no denied value.
- "Blocked" means that a read fails for every caller. No warning means that every read works.
- "Nothing remains" means that no caller can read, whatever its session tags. A remaining read without conditions works.
- A dry run changes nothing, and has the verdict of the real run.
"""

import collections
import json
import os
import random
import re
import subprocess

import pytest
from conftest import ENDPOINT, REGION
from seeds import SEED
from verdict_cases import ADMIN, BY_AGENT, OUTSIDE_REGION, PARAMETER, RED_CALLER, SCOPE, Case, generate, statement
from verdict_world import NAME, World
from waiting import SECONDS_MAX
from zones import PROGRAM, Zones

VERDICTS = {"sure", "conditional", "blocked", "nothing remains", "remains"}
# Cases are generated until each verdict has occurred. The maximum is reached only if the generator can no longer reach one.
CASES_MIN, CASES_MAX = 6, 100


def access(world, command, *words):
    """Returns the exit code, the JSON output if there is one, and the errors."""
    variables = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": world.account}
    line = [PROGRAM, "access", command, "--read", SCOPE, "-o", "json", *words]
    done = subprocess.run(line, env=variables, capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
    return done.returncode, done.stdout and json.loads(done.stdout), done.stderr


def change(world, command, *words):
    """Runs the command for the case's identity, after a dry run that must agree with it."""
    words = (f"--{world.case.kind}", NAME, *words)
    attached = world.attached()
    dry_code, planned, dry_errors = access(world, command, *words, "--dry-run")
    assert world.attached() == attached, "the dry run has changed the account"

    code, output, errors = access(world, command, *words)
    expected = planned and {**planned, "dry_run": False}
    assert (code, output) == (dry_code, expected), f"verdict of the dry run differs: {planned} {dry_errors}, then {output} {errors}"
    assert output or errors == dry_errors, f"verdict of the dry run differs: {dry_errors}, then {errors}"
    return code, output, errors


def check_grant(world):
    """Returns the verdict."""
    before = {caller: world.past_deny(caller) for caller in world.callers + world.federated}
    code, output, errors = change(world, "grant", *(["--no-console"] if world.case.no_console else []))
    assert code == 0, errors

    warnings = output["warnings"]
    assert not any("cannot tell" in warning for warning in warnings), warnings
    opened = {name for caller, earlier in before.items() for name in world.past_deny(caller) - earlier}
    assert not opened, f"verdict {warnings}, but the grant has opened {opened}"

    # A warning that another policy bypasses a Deny does not say whether reads work.
    warnings = [warning for warning in warnings if "bypass" not in warning]
    if any("blocks" in warning for warning in warnings):
        assert set.intersection(*map(world.failing, world.callers)), f"verdict {warnings}, but every read works for some caller"
        return "blocked"
    if warnings:
        assert all("depend" in warning for warning in warnings), warnings
        assert not world.case.is_fixed(), f"verdict {warnings}, but no condition depends on the request"
        return "conditional"

    # A federation token has a session policy, which the verdict does not cover.
    for failing in map(world.failing, world.callers):
        assert not failing, f"verdict without a warning, but {failing} fail"
    return "sure"


def check_revocation(world):
    """Returns the verdict."""
    [grant] = [arn for arn in world.attached() if "/lockstep-access/" in arn]
    if world.case.group_shares_grant:
        world.iam.AttachGroupPolicy(GroupName="group", PolicyArn=grant)

    code, output, errors = change(world, "revoke")
    assert output and grant not in world.attached(), errors
    remaining = output["remaining"]
    assert code == (1 if remaining else 0), errors

    listed = {call_of(read) for read in remaining}
    certain = {call_of(read) for read in remaining if not read["depends_on"] and is_stored(read)}
    for caller in world.callers + world.federated:
        revealing = world.revealing(caller)
        assert revealing <= listed, f"verdict omits {revealing - listed}, which still read: {remaining}"
        assert caller in world.federated or certain <= revealing, f"verdict lists {certain - revealing}, which fail: {remaining}"
    return "remains" if remaining else "nothing remains"


def call_of(read):
    """The action and the name or path of a remaining read. The ARN of a secret ends in six random characters."""
    parameter, secret = re.search(r":parameter(/.*)$|:secret:(.*?)(?:-\w{6})?$", read["resource"]).groups()
    return read["action"], parameter or secret


def is_stored(read):
    """False for the patterns that stand for future values."""
    return not read["resource"].endswith(("*", "?"))


def check(case):
    """Returns the verdicts of the grant and of the revocation."""
    try:
        world = World(case)
        return check_grant(world), check_revocation(world)
    except Exception as error:
        error.add_note(repr(case))
        raise


def test_generated_verdicts_agree_with_real_calls():
    reached = collections.Counter()
    for number in range(CASES_MAX):
        print(f"seed {SEED}, case {number}, after {dict(reached)}")
        reached.update(check(generate(random.Random(f"{SEED} {number}"))))
        if number + 1 >= CASES_MIN and set(reached) == VERDICTS:
            break
    assert set(reached) == VERDICTS


def test_a_deny_outside_the_region_does_not_hide_another():
    case = Case(inline=[statement("Deny", "ssm:*", PARAMETER + ADMIN)], managed=[statement("Deny", "*", "*", OUTSIDE_REGION)])
    assert check(case) == ("blocked", "nothing remains")


def test_a_read_by_a_session_tag_remains():
    case = Case(kind="role", has_session_tags=True, inline=[statement("Allow", "secretsmanager:GetSecretValue", "*", RED_CALLER)])
    assert check(case) == ("sure", "remains")


def test_a_read_of_the_path_remains_for_the_values_beside_a_denied_one():
    case = Case(group=[statement("Deny", "ssm:*", PARAMETER + ADMIN)], group_shares_grant=True)
    assert check(case) == ("blocked", "remains")


def test_a_deny_of_recursive_reads_is_not_bypassed_by_other_reads():
    case = Case(inline=[statement("Deny", "*", "*", {"Bool": {"ssm:Recursive": "true"}})])
    assert check(case) == ("blocked", "nothing remains")


def test_a_deny_of_recursive_reads_of_one_value_blocks_the_read_of_its_path():
    case = Case(inline=[statement("Deny", "ssm:*", PARAMETER + ADMIN, {"Bool": {"ssm:Recursive": "true"}})])
    assert check(case) == ("blocked", "nothing remains")


@pytest.fixture(scope="module")
def zones():
    zones = Zones()
    yield zones
    zones.close()


READS_BY_AGENT = Case(inline=[statement("Allow", "secretsmanager:GetSecretValue", "*", BY_AGENT)])
BUGS = [("plan-unknown-as-absent", READS_BY_AGENT, "verdict")]


@pytest.mark.parametrize(("bug", "case", "violated"), BUGS)
def test_a_planted_bug_is_found(zones, bug, case, violated):
    assert check(case) == ("sure", "remains")
    with zones.planted(bug), pytest.raises(AssertionError, match=f"^{violated}"):
        check(case)
