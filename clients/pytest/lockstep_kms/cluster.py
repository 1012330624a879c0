"""Starts `lockstep dev` and controls its nodes and its clock."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import http.client
import importlib
import importlib.metadata
import json
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

#: A cluster starts, elects and resets within seconds. The rest is for busy machines.
TIMEOUT_SECONDS = 120
POLL_SECONDS = 0.05
#: Enough attempts for a call to outlast an election.
ATTEMPTS_MAX = 10

T = TypeVar("T")


@dataclasses.dataclass(frozen=True)
class Node:
    """A node's process."""

    name: str
    pid: int


class Cluster:
    """A development cluster with its data and log in `directory`. It ends with `close`, or with this process."""

    def __init__(self, directory: pathlib.Path, options: Sequence[str] = ()) -> None:
        self._program, self._data, self._log = _program(), directory / "data", directory / "lockstep.log"
        self._killed: list[Node] = []
        self._paused: list[Node] = []
        self._restarted: dict[int, subprocess.Popen[bytes]] = {}
        #: True after `advance`. The clock never goes back, not even with `reset`.
        self.is_ahead = False
        ready_file = directory / "ready.json"
        # The cluster ends with its command, and `cat` ends when this process closes the pipe or dies.
        self._process = self._spawn(
            [self._program, "dev", "--port", "0", "--data", str(self._data), "--ready-file", str(ready_file), *options, "--", "cat"])
        try:
            self._wait("the cluster to start", ready_file.exists)
        except BaseException:
            self.close()
            raise
        ready = json.loads(ready_file.read_text())
        self.endpoint: str = ready["endpoint"]
        self.region: str = ready["region"]
        self.account: str = ready["account"]
        self._start_commands: dict[str, list[str]] = {node["name"]: node["start"] for node in ready["nodes"]}

    @property
    def environment(self) -> dict[str, str]:
        """The variables that point AWS's clients and `lockstep` at this cluster."""
        return {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": self.region, "AWS_DEFAULT_REGION": self.region,
                "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "LOCKSTEP_NODE": str(self._data)}

    def client(self, service: str, **options: Any) -> Any:
        """Returns a boto3 client of the account's root user that retries across a failover. `options` override its arguments."""
        boto3, config = importlib.import_module("boto3"), importlib.import_module("botocore.config")
        retries = config.Config(retries={"mode": "standard", "total_max_attempts": ATTEMPTS_MAX})
        defaults = {"endpoint_url": self.endpoint, "region_name": self.region, "config": retries,
                    "aws_access_key_id": "test", "aws_secret_access_key": "test"}
        return boto3.client(service, **{**defaults, **options})

    def reset(self) -> None:
        """Deletes all resources."""
        self._request("POST", "reset")

    def now(self) -> datetime.datetime:
        """Returns the cluster's time, in whole seconds."""
        seconds = re.sub(r"(\.\d+)?Z", "+00:00", self._request("GET", "clock")["time"])
        return datetime.datetime.fromisoformat(seconds)

    def advance(self, **duration: float) -> None:
        """Advances the clock by the arguments of a `timedelta`, such as `days=8`. Returns after everything that became due is done."""
        self.is_ahead = True
        self._request("POST", "clock", f"{round(datetime.timedelta(**duration).total_seconds())}s")

    def leader(self) -> Node:
        """Waits until the first Region has a leader, and returns it."""
        leaders = self._wait("a leader", lambda: [node for node in self._nodes() if node["role"] == "leader" and node["ready"]])
        return Node(leaders[0]["name"], leaders[0]["pid"])

    def kill_leader(self) -> Node:
        """Kills the leader with SIGKILL. Does not wait for the next one."""
        node = self.leader()
        os.kill(node.pid, signal.SIGKILL)
        self._killed.append(node)
        if node.pid in self._restarted:
            self._restarted.pop(node.pid).wait()
        self._wait(f"{node.name} to end", lambda: not os.path.exists(f"/proc/{node.pid}"))
        return node

    def pause_leader(self) -> Node:
        """Stops the leader with SIGSTOP: its connections stay open and silent."""
        node = self.leader()
        os.kill(node.pid, signal.SIGSTOP)
        self._paused.append(node)
        return node

    def heal(self) -> None:
        """Resumes paused nodes, restarts killed ones, and waits until all are ready."""
        self._resume()
        while self._killed:
            process = self._spawn(self._start_commands[self._killed.pop().name], {"LOCKSTEP_DEV_PARENT": str(os.getpid())})
            self._restarted[process.pid] = process
        self._wait("all nodes", lambda: sum(node["ready"] for node in self._nodes()) == len(self._start_commands))

    def close(self) -> None:
        """Ends all processes."""
        self._resume()
        processes = [*self._restarted.values(), self._process]
        for process in processes:
            process.terminate()
        for process in processes:
            process.communicate(timeout=TIMEOUT_SECONDS)

    def _resume(self) -> None:
        while self._paused:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self._paused.pop().pid, signal.SIGCONT)

    def _spawn(self, command: Sequence[str], variables: dict[str, str] | None = None) -> subprocess.Popen[bytes]:
        # In a session of its own, the cluster survives a ^C in the debugger.
        with self._log.open("ab") as log:
            return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log, start_new_session=True,
                                    env={**os.environ, **(variables or {})})

    def _nodes(self) -> list[dict[str, Any]]:
        command = [self._program, "status", "--output", "json", "--data", str(self._data)]
        # The exit code is not 0 while a node is down.
        status = subprocess.run(command, capture_output=True, text=True, check=False, timeout=TIMEOUT_SECONDS)
        if not status.stdout:
            raise RuntimeError(status.stderr)
        return list(json.loads(status.stdout)["nodes"])

    def _request(self, method: str, name: str, body: str | None = None) -> Any:
        # Unlike urllib, http.client ignores HTTP_PROXY.
        with contextlib.closing(http.client.HTTPConnection(self.endpoint.removeprefix("http://"), timeout=TIMEOUT_SECONDS)) as server:
            server.request(method, f"/_lockstep/{name}", body, {f"x-lockstep-{name}": "1"})
            response = server.getresponse()
            document = json.load(response)
        if response.status != http.HTTPStatus.OK:
            raise RuntimeError(f"/_lockstep/{name} failed: {document['message']}")
        return document

    def _wait(self, what: str, condition: Callable[[], T]) -> T:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not (found := condition()):
            if self._process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"failed to wait for {what}. The log ends with:\n{self._log.read_text(errors='replace')[-2000:]}")
            time.sleep(POLL_SECONDS)
        return found


def _program() -> str:
    """Returns the program of this wheel, which is not on PATH unless its environment is activated."""
    with contextlib.suppress(importlib.metadata.PackageNotFoundError):
        for file in importlib.metadata.files("lockstep-kms") or []:
            if file.name == "lockstep" and os.path.isfile(path := str(file.locate())):
                return path
    return "lockstep"
