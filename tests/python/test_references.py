"""`lockstep render` and `lockstep exec`: parameters and secrets for scripts, with the credentials of the AWS CLI."""

import json
import os
import signal
import subprocess
import time

import pytest
from conftest import ENDPOINT, REGION, make_client
from waiting import SECONDS_MAX

PROGRAM = os.environ["LOCKSTEP_TEST_PROGRAM"]


def lockstep(*arguments, text=None, **variables):
    environment = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, **variables}
    return subprocess.run([PROGRAM, *arguments], env=environment, input=text, capture_output=True, text=True,
                          timeout=SECONDS_MAX)


def render(text, **variables):
    result = lockstep("render", "-", text=text, **variables)
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def path():
    """Returns a path with parameters below it, and a secret with the same name."""
    path = f"/references/{os.getpid()}-{time.time_ns()}"
    ssm = make_client("ssm")
    for name, kind, value in [
        ("port", "String", "5432"), ("db/pass-word", "SecureString", "s3cret"), ("hosts", "StringList", "a,b"),
    ]:
        ssm.put_parameter(Name=f"{path}/{name}", Type=kind, Value=value)
    ssm.put_parameter(Name=f"{path}/port", Value="6543", Overwrite=True)
    secret = json.dumps({"user": "ann", "port": 1})
    make_client("secretsmanager").create_secret(Name=path, SecretString=secret)
    return path


def test_references_are_replaced_by_values(path):
    assert render(
        f"port={{{{ssm:{path}/port}}}} was {{{{ ssm:{path}/port:1 }}}}\n"
        f"password={{{{ssm-secure:{path}/db/pass-word}}}}\n"
        f"user={{{{resolve:secretsmanager:{path}:SecretString:user}}}}\n"
        f"all={{{{resolve:secretsmanager:{path}}}}}\n"
        "kept={{ user }}"
    ) == 'port=6543 was 5432\npassword=s3cret\nuser=ann\nall={"user": "ann", "port": 1}\nkept={{ user }}'


@pytest.mark.parametrize("reference, reason", [
    ("{{ssm:PATH/db/pass-word}}", "the parameter is a SecureString, which ssm-secure reads"),
    ("{{ssm:PATH/none}}", "ParameterNotFound"),
    ("{{resolve:secretsmanager:PATH:SecretString:none}}", "the secret has no such key"),
    ("{{resolve:secretsmanager:PATH/none}}", "ResourceNotFoundException"),
])
def test_without_a_value_nothing_is_printed(path, reference, reason):
    reference = reference.replace("PATH", path)
    result = lockstep("render", "-", text=f"a {reference}")
    assert (result.returncode, result.stdout) == (1, "")
    assert reference in result.stderr and reason in result.stderr


def test_a_json_secret_may_begin_with_a_byte_order_mark(path):
    make_client("secretsmanager").create_secret(Name=f"{path}/marked", SecretString='\ufeff{"user": "ann"}')
    assert render(f"{{{{resolve:secretsmanager:{path}/marked:SecretString:user}}}}") == "ann"


def test_the_access_key_may_come_from_a_profile(path, tmp_path):
    (tmp_path / "credentials").write_text(
        f"[ops]\naws_access_key_id={os.environ['AWS_ACCESS_KEY_ID']}\n"
        f"aws_secret_access_key={os.environ['AWS_SECRET_ACCESS_KEY']}\n")
    files = {"AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "credentials"), "AWS_CONFIG_FILE": str(tmp_path / "none")}
    none = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}
    assert render(f"{{{{ssm:{path}/port}}}}", AWS_PROFILE="ops", **files, **none) == "6543"
    unknown = lockstep("render", "--profile", "other", "-", text="a", **files)
    assert (unknown.returncode, unknown.stdout) == (1, "")
    assert "The config profile (other) could not be found" in unknown.stderr


def test_a_command_has_the_parameters_as_variables(path):
    result = lockstep("exec", "--path", path, "--", "sh", "-c", 'echo "$PORT $DB_PASS_WORD $HOSTS $KEPT"; exit 7',
                      KEPT="kept", PORT="before")
    assert (result.returncode, result.stdout) == (7, "6543 s3cret a,b kept\n"), result.stderr


def test_a_signal_reaches_the_command(path):
    environment = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION}
    command = ["sh", "-c", "trap 'echo ended; exit 3' TERM; echo ready; while :; do sleep 0.05; done"]
    with subprocess.Popen([PROGRAM, "exec", "--path", path, "--", *command], env=environment, stdout=subprocess.PIPE,
                          text=True) as running:
        assert running.stdout.readline() == "ready\n"
        running.send_signal(signal.SIGTERM)
        assert (running.stdout.read(), running.wait(timeout=SECONDS_MAX)) == ("ended\n", 3)


def test_a_command_that_does_not_exist_ends_as_in_a_shell(path):
    assert lockstep("exec", "--path", path, "--", "no-such-command").returncode == 127
    assert lockstep("exec", "--path", path, "--", "/").returncode == 126
    assert lockstep("exec", "--path", "no-path", "--", "true").returncode == 1
