"""What `lockstep dev` tells a person and where it listens, and the progress that long commands show on a terminal."""

import contextlib
import json
import os
import pty
import re
import shutil
import subprocess
import sys
import termios

from conftest import ACCOUNT, ENDPOINT, REGION, make_client
from documents import PROGRAM
from waiting import PROGRAM_SECONDS_MAX, wait_for
from zones import FOLDER

#: An address for documentation (RFC 5737). It exists only in the test's network namespace.
OUTER = "192.0.2.1"
GET_CLOCK = f"""
import http.client
for host in ("127.0.0.1", "{OUTER}"):
    server = http.client.HTTPConnection(host, 4566)
    try:
        server.request("GET", "/_lockstep/clock")
        print(server.getresponse().status)
    except ConnectionRefusedError:
        print("refused")
"""


def dev_in_a_namespace(*options):
    ip = os.environ.get("LOCKSTEP_TEST_IP") or shutil.which("ip", path=f"{os.environ['PATH']}:/usr/sbin:/sbin")
    network = f'"$0" link set lo up; "$0" address add {OUTER}/32 dev lo; exec "$@"'
    command = ["unshare", "--user", "--map-root-user", "--net", "sh", "-ec", network, ip,
               PROGRAM, "dev", "--nodes", "1", *options, "--", sys.executable, "-c", GET_CLOCK]
    ran = subprocess.run(command, capture_output=True, text=True, timeout=PROGRAM_SECONDS_MAX)
    return ran.stdout.split(), ran.stderr


def test_dev_listens_beyond_loopback_only_on_request_and_warns():
    statuses, errors = dev_in_a_namespace()
    assert statuses == ["200", "refused"] and "warning" not in errors, errors
    for address in ("0.0.0.0", OUTER):
        statuses, errors = dev_in_a_namespace("--listen", address)
        assert statuses == ["200", "200"] and f"warning: listening on {address}:4566" in errors, errors
    statuses, errors = dev_in_a_namespace("--listen", "192.0.2.2")
    assert statuses == [] and "choose another with --listen" in errors, errors


def test_dev_says_that_it_is_not_optimized_and_how_to_run_it(tmp_path):
    """`cargo xtask test` does not optimize the program."""
    ready = tmp_path / "ready.json"
    command = [PROGRAM, "dev", "--nodes", "1", "--port", "0", "--ready-file", ready]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env={**os.environ, "PATH": str(tmp_path)}) as dev:
        try:
            wait_for(ready.exists)
            with open(json.loads(ready.read_text())["nodes"][0]["log"]) as log:
                assert "this build is not optimized" in log.read()
        finally:
            dev.terminate()
        welcome = dev.stdout.read()
    assert "`cargo xtask package` makes an optimized one" in welcome
    [line] = [line for line in welcome.splitlines() if "export PATH=" in line]
    found = subprocess.check_output(["sh", "-c", f"{line}; command -v lockstep"], text=True)
    assert os.path.samefile(found.strip(), PROGRAM)


def run_twice(*words):
    """Returns what a command writes to standard error if that is a terminal, and if it is a pipe."""
    options = {"env": {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, "TERM": "xterm"}, "stdout": subprocess.DEVNULL}
    screen, terminal = pty.openpty()
    termios.tcsetwinsize(terminal, (24, 100))
    shown = b""
    with subprocess.Popen([PROGRAM, *words], stderr=terminal, **options) as process:
        os.close(terminal)
        with contextlib.suppress(OSError):  # EIO, after the process has ended
            while more := os.read(screen, 4096):
                shown += more
    os.close(screen)
    assert process.returncode == 0, shown
    return shown.decode(), subprocess.run([PROGRAM, *words], stderr=subprocess.PIPE, text=True, check=True, **options).stderr


def test_a_snapshot_shows_progress_only_on_a_terminal(tmp_path):
    node = json.loads((FOLDER / "ready.json").read_text())["nodes"][0]["data"]
    shown, piped = run_twice("operator", "--node", node, "snapshot", "save", tmp_path / "snapshot")
    assert "Saving: 0 B" in shown and "Saving" not in piped


def test_a_backup_and_a_restore_show_progress_only_on_a_terminal(unique):
    nodes = [node["data"] for node in json.loads((FOLDER / "ready.json").read_text())["nodes"]]
    for config in (FOLDER / "data").glob("*.toml"):
        config.write_text(config.read_text() + '\n[backup]\nbucket = "backups"\n')
    for node in nodes:
        subprocess.run([PROGRAM, "operator", "--node", node, "reload"], check=True)
    ssm = make_client("ssm")
    for number in range(500):
        ssm.put_parameter(Name=f"/{unique}/{number}", Value="v", Type="String")
    shown, piped = run_twice("operator", "--node", nodes[0], "backup", "now")
    assert "Saving and testing a backup: " in shown and "Saving" not in piped
    for number in range(500):
        ssm.delete_parameter(Name=f"/{unique}/{number}")
    shown, piped = run_twice("operator", "--node", nodes[0], "restore", "--account", ACCOUNT)
    assert re.search(r"Restoring, [1-9]\d* of 5\d\d resources: ", shown) and "Restoring" not in piped


def test_an_import_shows_progress_only_on_a_terminal(unique, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    source = make_client("ssm", region="eu-west-1")
    for number in range(3):
        source.put_parameter(Name=f"/{unique}/{number}", Value="v", Type="String")
    shown, piped = run_twice("import", "--from-aws", "--from-endpoint", ENDPOINT, "--from-region", "eu-west-1", "--path", f"/{unique}")
    assert "Parameters: 0 of 3" in shown and "3 compared, 3 copied" in shown and "Parameters:" not in piped


def test_put_warns_of_broken_json_and_takes_a_tier(unique):
    def lockstep(*words):
        variables = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION}
        return subprocess.run([PROGRAM, *words], env=variables, capture_output=True, text=True, timeout=PROGRAM_SECONDS_MAX)

    assert "warning" not in lockstep("secret", "put", unique, "{SHA}abc").stderr
    assert "no previous version" in lockstep("secret", "diff", unique).stderr
    errors = lockstep("secret", "put", unique, '{"a": "hidden",}').stderr
    assert "not valid JSON" in errors and "line 1 column 16" in errors and "hidden" not in errors
    assert lockstep("parameter", "put", f"/{unique}-large", "x" * 5000, "--tier", "Advanced").returncode == 0
    assert len(lockstep("parameter", "get", f"/{unique}-large").stdout) == 5000
    assert "Exit codes" in lockstep("--help").stdout
