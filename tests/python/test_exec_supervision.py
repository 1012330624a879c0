"""`lockstep exec` with real process trees, terminals, nohup, and as process 1."""

import contextlib
import os
import pathlib
import pty
import shlex
import signal
import subprocess
import sys
import termios

import pytest
from test_daily_commands import PROGRAM, VARIABLES, failure, lockstep, run
from waiting import SECONDS_MAX, wait_for

# Logs its start, its signals and the lines of a terminal. After SIGTERM, it exits unless the file `hold` exists.
SERVER = """
import os, select, signal, sys
def log(text):
    with open("log", "a") as file:
        file.write(text + "\\n")
seen = []
def handle(number, _):
    seen.append(number)
    log(signal.Signals(number).name)
for number in (signal.SIGTERM, signal.SIGINT, signal.SIGUSR1):
    signal.signal(number, handle)
with open("pids", "w") as file:
    file.write(f"{os.getpid()} {os.getppid()}")
log(os.environ["WORD"])
while os.path.exists("server.py") and (signal.SIGTERM not in seen or os.path.exists("hold")):
    if select.select([0] if os.isatty(0) else [], [], [], 0.02)[0]:
        log(input())
sys.exit(7)
"""
PAUSE = """
import pathlib, signal
signal.signal(signal.SIGINT, signal.SIG_DFL)
pathlib.Path("log").write_text("ready")
signal.pause()
"""
SERVE = [sys.executable, "server.py"]
WRAPPED = ["sh", "-c", f"{shlex.join(SERVE)}; exit"]


class App:
    def __init__(self, secret, directory):
        self.secret, self.directory = secret, directory
        self.follow = [PROGRAM, "exec", "--follow", "--secret", secret, "--"]
        self.expected, self.process = [], None

    def put(self, word):
        lockstep("secret", "put", self.secret, f'{{"word": "{word}"}}')

    def start(self, *words, **streams):
        # The test runner itself may ignore signals.
        command = ["env", "--default-signal", "setsid", *words]
        variables = {**os.environ, **VARIABLES, "HISTFILE": ""}
        self.process = subprocess.Popen(command, env=variables, cwd=self.directory, **{"stdin": subprocess.DEVNULL, **streams})

    def logs(self, *lines):
        self.expected += lines
        log = wait_for(lambda: (self.directory / "log").read_text().splitlines(), lambda log: len(log) >= len(self.expected))
        assert log == self.expected

    def pids(self):
        return [int(pid) for pid in (self.directory / "pids").read_text().split()]


@pytest.fixture
def app(unique, tmp_path):
    (tmp_path / "server.py").write_text(SERVER)
    app = App(unique, tmp_path)
    app.put("one")
    yield app
    (tmp_path / "server.py").unlink()
    app.process.kill()
    app.process.wait()


def status(pid, name):
    return pathlib.Path(f"/proc/{pid}/status").read_text().split(f"{name}:")[1].split()[0]


@contextlib.contextmanager
def on_terminal(app, *words):
    screen, terminal = pty.openpty()
    with open(screen, "r+b", buffering=0) as user, open(terminal, "rb"):
        app.start("--ctty", *words, stdin=terminal, stdout=terminal, stderr=terminal)
        yield user


@pytest.mark.parametrize("needs_kill", [False, True])
def test_a_restart_ends_the_whole_tree_first(app, tmp_path, needs_kill):
    if needs_kill:
        (tmp_path / "hold").touch()
    app.start(*app.follow, *WRAPPED)
    app.logs("one")
    previous = app.pids()
    app.put("two")
    app.logs("SIGTERM", "two")
    assert not any(os.path.exists(f"/proc/{pid}") for pid in previous)


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_a_signal_in_the_grace_period_cancels_the_restart(app, tmp_path, number):
    (tmp_path / "hold").touch()
    app.start(*app.follow, *SERVE)
    app.logs("one")
    app.put("two")
    app.logs("SIGTERM")
    app.process.send_signal(number)
    app.logs(number.name)
    (tmp_path / "hold").unlink()
    assert app.process.wait(SECONDS_MAX) == 7
    app.logs()


def test_each_signal_arrives_once(app):
    app.start(*app.follow, *SERVE)
    app.logs("one")
    for send in (os.kill, os.killpg) * 2:
        for number in (signal.SIGINT, signal.SIGUSR1):
            send(app.process.pid, number)
            app.logs(number.name)
    os.killpg(app.process.pid, signal.SIGTERM)
    assert app.process.wait(SECONDS_MAX) == 7
    app.logs("SIGTERM")


def test_nohup_holds_across_restarts(app):
    app.start("nohup", *app.follow, *SERVE)
    app.logs("one")
    os.killpg(app.process.pid, signal.SIGHUP)
    app.put("two")
    app.logs("SIGTERM", "two")
    assert int(status(app.pids()[0], "SigIgn"), 16) & 1


@pytest.mark.parametrize("script", [[], ["sh", "-c", '"$@"; exit', "sh"]])
def test_job_control_works_across_restarts(app, script):
    with on_terminal(app, "bash", "--norc", "--noediting", "-i") as user:
        user.write(shlex.join([*script, *app.follow, *SERVE]).encode() + b"\n")
        app.logs("one")
        user.write(b"first\n")
        app.logs("first")
        app.put("two")
        app.logs("SIGTERM", "two")
        assert int(status(app.pids()[0], "SigBlk"), 16) == 0
        user.write(b"second\n")
        app.logs("second")
        user.write(b"\x03")
        app.logs("SIGINT")
        user.write(b"\x1a")
        wait_for(lambda: [status(pid, "State") for pid in app.pids()] == ["T", "T"])
        user.write(b"fg\nthird\n")
        app.logs("third")


def test_a_script_gets_its_terminal_back(app):
    read = "read line; echo $line >> log"
    with on_terminal(app, "sh", "-c", f'"$@"; {read}', "sh", *app.follow, "sh", "-c", read) as user:
        user.write(b"command\nscript\n")
        app.logs("command", "script")


def test_sigkill_leaves_no_command_behind(app):
    app.start(*app.follow, *SERVE, stdout=subprocess.PIPE)
    app.logs("one")
    # A forwarded signal shows that the start is complete.
    app.process.send_signal(signal.SIGUSR1)
    app.logs("SIGUSR1")
    os.killpg(app.process.pid, signal.SIGKILL)
    # The pipe ends when the command has ended.
    app.process.communicate(timeout=SECONDS_MAX)


@pytest.mark.parametrize("first", ["true", "stty -echo"])
def test_ctrl_c_ends_a_script_and_restores_the_terminal(app, first):
    command = ["sh", "-c", f"{first}; exec {shlex.quote(sys.executable)} -c {shlex.quote(PAUSE)}"]
    with on_terminal(app, "bash", "-c", '"$@"; echo next >> log', "bash", *app.follow, *command) as user:
        app.logs("ready")
        user.write(b"\x03")
        assert app.process.wait(SECONDS_MAX) == -signal.SIGINT
        assert termios.tcgetattr(user)[3] & termios.ECHO
        app.logs()


def test_ctrl_c_cancels_a_restart(app, tmp_path):
    (tmp_path / "hold").touch()
    with on_terminal(app, *app.follow, *SERVE) as user:
        app.logs("one")
        app.put("two")
        app.logs("SIGTERM")
        user.write(b"\x03")
        app.logs("SIGINT")
        (tmp_path / "hold").unlink()
        assert app.process.wait(SECONDS_MAX) == 7


def test_process_1_reaps_orphans(app):
    # A zombie stays a target of `kill -0` until it is reaped.
    orphan = "pid=$(setsid sleep 0.1 & echo $!); while kill -0 $pid; do sleep 0.05; done; echo $PPID >> log; exit 3"
    app.start("unshare", "--user", "--map-root-user", "--pid", "--kill-child", *app.follow, "sh", "-c", orphan)
    app.logs("1")
    assert app.process.wait(SECONDS_MAX) == 3


BROKEN_JSON = ['{"password": "hidden",}', '{"password": "hidden', "{'password': 'hidden'}\n"]


@pytest.mark.parametrize("value, reason", [*((value, "not valid JSON") for value in BROKEN_JSON), ("{}", "no members")])
def test_require_rejects_a_secret_without_members(unique, value, reason):
    lockstep("secret", "put", unique, value)
    message = failure("exec", "--require", "--secret", unique, "--", "echo", "started")
    assert reason in message and "hidden" not in message
    warned = run("exec", "--secret", unique, "--", "true")
    assert warned.returncode == 0 and reason in warned.stderr.decode()


@pytest.mark.parametrize("value", ["{word:x}", "{x7#q:Z!}", "{SSHA}a:b}", "{{resolve:ssm:a}}"])
def test_require_accepts_a_password_in_braces(unique, value):
    lockstep("secret", "put", unique, value)
    assert f"={value}\n".encode() in lockstep("exec", "--require", "--secret", unique, "--", "env")


def test_keep_case_keeps_names_and_the_check_of_loaders(unique):
    lockstep("parameter", "put", f"/{unique}/TF_VAR_db-password", "1")
    lockstep("secret", "put", unique, '{"a": 2, "A": 3}')
    words = ["exec", "--keep-case", "--path", f"/{unique}", "--secret", unique, "--", "printenv", "TF_VAR_db_password", "a", "A"]
    assert lockstep(*words) == b"1\n2\n3\n"
    lockstep("secret", "put", unique, '{"node_options": "x"}')
    assert "--allow-variable node_options" in failure(*words)
