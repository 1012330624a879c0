"""Builds, starts and drives the agents of the client packages. tests/interop/agents/README.md has their protocol."""

import json
import os
import pathlib
import queue
import shlex
import shutil
import subprocess
import sys
import threading

from waiting import PROGRAM_SECONDS_MAX, SECONDS_MAX

SOURCES = pathlib.Path(__file__).parents[1] / "interop/agents"
PACKAGES = pathlib.Path(os.environ["LOCKSTEP_TEST_CLIENTS"])

if OLDEST := os.environ.get("LOCKSTEP_TEST_OLDEST_CLIENTS"):
    INSTALLED = ["python", "asyncio", "node"]
    PYTHON = [f"{OLDEST}/python/bin/python", "-IB"]
    NODE, NODE_MODULES = f"{OLDEST}/node/node", pathlib.Path(OLDEST, "node/node_modules")
else:
    INSTALLED = ["python", "asyncio", "node", "go", "java", "rust"]
    PYTHON = ["env", f"PYTHONPATH={PACKAGES / 'python'}", sys.executable, "-BP"]
    NODE, NODE_MODULES = os.environ["LOCKSTEP_TEST_NODE"], PACKAGES / "node/node_modules"
LANGUAGES = os.environ.get("LOCKSTEP_TEST_LANGUAGES", "").split() or INSTALLED


def build(language, directory):
    """Returns the command that starts the agent of a language."""
    match language:
        case "python" | "asyncio":
            script = "agent.py" if language == "python" else "agent_asyncio.py"
            return [*PYTHON, SOURCES / script]
        case "node":
            (directory / "node_modules").symlink_to(NODE_MODULES)
            return [NODE, shutil.copy(SOURCES / "agent.mjs", directory)]
        case "go":
            compile_with(PACKAGES / "go/go", "vet", SOURCES / "agent.go")
            compile_with(PACKAGES / "go/go", "build", "-o", directory / "agent", SOURCES / "agent.go")
            return [directory / "agent"]
        case "java":
            java = [PACKAGES / "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"]
            options = ["-proc:none", "-Xlint:all,-path,-classfile", "-Werror"]
            compile_with(*java, "com.sun.tools.javac.Main", *options, "-d", directory, SOURCES / "Agent.java")
            launcher = shlex.split((PACKAGES / "java").read_text())
            jars = launcher[launcher.index("-cp") + 1]
            return [*java, "-cp", f"{directory}:{jars}", "Agent"]
        case "rust":
            return [os.environ["LOCKSTEP_TEST_RUST_AGENT"], "--exact", "rust_agent::agent", "--ignored", "--nocapture", "--quiet"]
    raise AssertionError(f"no agent for {language}")


def compile_with(*command):
    subprocess.run(command, check=True, timeout=PROGRAM_SECONDS_MAX)


class CallError(AssertionError):
    """An error of a package. As a failed assertion, it also ends `wait_for`."""

    def __init__(self, error):
        super().__init__(error)
        self.status = error.get("status")
        self.code = error.get("code")
        self.message = error["message"]


class Agent:
    """A running agent. It logs to the output of the test."""

    def __init__(self, command, variables):
        variables = {"PATH": os.environ["PATH"], **variables}
        self.process = subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.replies = queue.Queue()
        threading.Thread(target=self.read_replies, daemon=True).start()

    def read_replies(self):
        for line in self.process.stdout:
            if line.startswith("{"):
                self.replies.put(line)
        self.replies.put(None)

    def call(self, operation, **members):
        """Returns the reply, or raises CallError."""
        print(json.dumps({"op": operation, **members}), file=self.process.stdin, flush=True)
        line = self.replies.get(timeout=SECONDS_MAX)
        assert line, f"the agent exited with {self.process.wait()}"

        reply = json.loads(line)
        if "error" in reply:
            raise CallError(reply["error"])
        return reply

    def stop(self):
        self.process.kill()
        self.process.wait()
