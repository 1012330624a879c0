"""`lockstep login` with a real provider, and the AWS CLI with nothing but the profile that it writes."""

import json
import os
import pathlib
import shutil
import stat
import subprocess
import sys
import urllib.error
import urllib.request

import pytest
import sso
import wires
from conftest import ACCOUNT, ENDPOINT
from sso import LOGIN_PORT, OTHER_ACCOUNT, SECRET, VALUE
from waiting import SECONDS_MAX, wait_for
from zones import PROGRAM

pytest_plugins = ["sso"]

PORT = ["--port", str(LOGIN_PORT)]
OTHER_PROFILES = "# mine\n[default]\nregion = eu-west-1\ns3 =\n  addressing_style = path\n\n[profile other]\noutput=text\n"


class Terminal:
    """A person's shell, without any credentials."""

    def __init__(self, home):
        self.home, self.config, self.cache = home, home / ".aws/config", home / ".aws/lockstep/cache"
        self.variables = {"HOME": str(home), "PATH": os.environ["PATH"], "AWS_EC2_METADATA_DISABLED": "true"}
        self.variables["BROWSER"] = shutil.which("true")
        self.processes = []

    def run(self, *command, **variables):
        return subprocess.run(command, env=self.variables | variables, capture_output=True, text=True, timeout=SECONDS_MAX)

    def start_login(self, provider, *options, **variables):
        """Returns the provider's URL that the command prints."""
        command = [PROGRAM, "login", "--endpoint", ENDPOINT, *options]
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        self.processes.append(subprocess.Popen(command, env=self.variables | variables, text=True, **pipes))
        printed = []
        for line in self.processes[-1].stdout:
            if line.strip().startswith(f"{provider.url}/"):
                return line.strip()
            printed.append(line)
        raise AssertionError(f"no URL: {printed}")

    def finish_login(self):
        """Returns the exit code and the rest of the output."""
        output = self.processes[-1].stdout.read()
        return self.processes[-1].wait(SECONDS_MAX), output

    def login(self, provider, login, *options):
        follow(provider.visit(self.start_login(provider, *PORT, *options), login))
        return self.finish_login()

    def get_secret_value(self, profile="lockstep"):
        aws = pathlib.Path(sys.executable).with_name("aws")
        query = ["--secret-id", SECRET, "--query", "SecretString", "--output", "text"]
        return self.run(sys.executable, aws, "secretsmanager", "get-secret-value", *query, AWS_PROFILE=profile)

    def check_reads_secret(self, profile="lockstep"):
        done = self.get_secret_value(profile)
        assert done.stdout == f"{VALUE}\n", done.stderr

    def credentials(self):
        """A caller with what the profile's credential_process prints."""
        (command,) = [line.split("=", 1)[1] for line in self.config.read_text().splitlines() if line.startswith("credential_process")]
        done = self.run("sh", "-c", command)
        assert done.returncode == 0, done.stderr
        printed = json.loads(done.stdout)
        return wires.Aws(printed["SecretAccessKey"], printed["AccessKeyId"], printed["SessionToken"])


def follow(redirect):
    """Opens the command's loopback port as a browser does, which also shows pages of errors."""
    try:
        urllib.request.urlopen(redirect, timeout=SECONDS_MAX).read()
    except urllib.error.HTTPError as error:
        error.read()


@pytest.fixture
def terminal(tmp_path):
    terminal = Terminal(tmp_path / "a home")
    terminal.home.mkdir()
    yield terminal
    for process in terminal.processes:
        process.kill()
        process.wait()


def test_login_writes_a_profile_for_the_aws_cli_and_logout_ends_it(terminal, provider):
    terminal.config.parent.mkdir()
    terminal.config.write_text(OTHER_PROFILES)
    browser, opened = terminal.home.parent / "browser", terminal.home.parent / "opened"
    browser.write_text(f"#!/bin/sh\nprintf %s \"$1\" > '{opened}'\n")
    browser.chmod(0o700)
    login = provider.person("developers")
    url = terminal.start_login(provider, *PORT, BROWSER=str(browser))
    wait_for(lambda: opened.read_text() == url)
    follow(provider.visit(url, login))
    code, output = terminal.finish_login()
    assert code == 0 and login in output, output
    terminal.check_reads_secret()
    assert terminal.config.read_text().startswith(OTHER_PROFILES)
    assert stat.S_IMODE((terminal.cache / "lockstep.json").stat().st_mode) == 0o600
    assert not [path for path in [terminal.cache, *terminal.cache.iterdir()] if path.stat().st_mode & 0o077]
    whoami = terminal.run(PROGRAM, "whoami", AWS_PROFILE="lockstep")
    assert all(part in whoami.stdout for part in (login, "Reader", ACCOUNT)), whoami

    written, replaced = terminal.config.read_text(), terminal.credentials()
    assert terminal.login(provider, login)[0] == 0
    assert terminal.config.read_text() == written
    copied = terminal.credentials()
    assert copied.access_key != replaced.access_key and sso.read_secret(copied) == VALUE

    token = json.loads((terminal.cache / "lockstep.json").read_text())["sign_in"]["token"]
    assert terminal.run(PROGRAM, "logout").returncode == 0
    assert not [path for path in terminal.home.rglob("*") if path.is_file() and token in path.read_text()]
    assert sso.is_revoked(copied)
    for failed in (terminal.get_secret_value(), terminal.run(PROGRAM, "whoami", AWS_PROFILE="lockstep")):
        assert failed.returncode != 0 and "lockstep login" in failed.stderr, failed


def test_over_ssh_the_device_flow_signs_in(terminal, partner):
    options = ["--account", OTHER_ACCOUNT, "--profile", "partner", "--role", "Auditor"]
    url = terminal.start_login(partner, *options, SSH_CONNECTION="127.0.0.1 50000 127.0.0.1 22")
    assert partner.visit(url, partner.person("developers", "auditors")) is None
    code, output = terminal.finish_login()
    assert code == 0, output
    terminal.check_reads_secret("partner")
    assert "Auditor" in terminal.run(PROGRAM, "whoami", "--profile", "partner").stdout


def test_a_failed_login_says_why_and_writes_nothing(terminal, provider):
    for groups, options, expected in (
        (["guests"], [], "groups=guests"),
        (["developers"], ["--role", "Auditor"], "Reader"),
        (["developers", "auditors"], [], "--role"),
    ):
        code, output = terminal.login(provider, provider.person(*groups), *options)
        assert code != 0 and expected in output, output
        assert not terminal.config.exists() and not (terminal.cache / "lockstep.json").exists()
