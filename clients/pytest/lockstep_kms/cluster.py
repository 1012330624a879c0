"""Starts `lockstep dev` and controls its zones and its clock."""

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
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any, Literal, TypeVar

#: A cluster starts, elects and resets within seconds. This outlasts the timeouts of `lockstep dev`, whose errors name the cause.
TIMEOUT_SECONDS = 180
POLL_SECONDS = 0.05
#: Enough attempts for a call to outlast an election.
ATTEMPTS_MAX = 10

T = TypeVar("T")
#: Which messages a fault affects, as seen from its zone.
Direction = Literal["both", "in", "out"]


@dataclasses.dataclass(frozen=True)
class Node:
    """A node's process."""

    name: str
    pid: int


class Cluster:
    """A development cluster with its data and log in `directory`. It ends with `close`, or with this process.

    A fault takes the name of a zone, "leader" or "follower". It returns the zone's name when it holds, and lasts until `heal`.
    """

    def __init__(self, directory: pathlib.Path, options: Sequence[str] = ()) -> None:
        self._data = directory / "data"
        self._log = directory / "lockstep.log"
        #: True after `advance`. The clock never goes back, not even with `reset`.
        self.is_ahead = False
        ready_file = directory / "ready.json"
        # The cluster ends with its command, and `cat` ends when this process closes the pipe or dies.
        command = [_program(), "dev", "--port", "0", "--data", str(self._data), "--ready-file", str(ready_file), *options, "--", "cat"]
        with self._log.open("ab") as log:
            # In a session of its own, the cluster survives a ^C in the debugger.
            self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log, start_new_session=True)
        try:
            self._wait("the cluster to start", ready_file.exists)
        except BaseException:
            self.close()
            raise
        ready = json.loads(ready_file.read_text())
        self.endpoint: str = ready["endpoint"]
        self.region: str = ready["region"]
        self.account: str = ready["account"]
        #: The endpoint of each zone, by its name. Unlike `endpoint`, these do not hide a failed zone.
        self.zones: dict[str, str] = {node["name"]: node["endpoint"] for node in ready["nodes"]}

    @property
    def environment(self) -> dict[str, str]:
        """The variables that point AWS's clients and `lockstep` at this cluster."""
        return {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": self.region, "AWS_DEFAULT_REGION": self.region,
                "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "LOCKSTEP_NODE": str(self._data),
                "LOCKSTEP_ZONE_ENDPOINTS": ",".join(self.zones.values())}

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
        return self._wait("a leader", self._leaders)[0]

    def partition(self, zone: str, *, direction: Direction = "both", peer: str | None = None) -> str:
        """Cuts a zone's links with all other zones, or only with `peer`. Clients still reach it."""
        return self._inject(action="partition", zone=zone, direction=direction, peer=peer)

    def delay(self, zone: str, *, milliseconds: int, direction: Direction = "both", peer: str | None = None) -> str:
        """Delays each message on a zone's links with all other zones, or only with `peer`."""
        return self._inject(action="delay", zone=zone, delay_ms=milliseconds, direction=direction, peer=peer)

    def kill(self, zone: str) -> str:
        """Kills a zone's process with SIGKILL."""
        return self._inject(action="kill", zone=zone)

    def pause(self, zone: str) -> str:
        """Stops a zone's process with SIGSTOP: its connections stay open and silent."""
        return self._inject(action="pause", zone=zone)

    def kill_leader(self) -> Node:
        """Kills the leader, and returns its process. Does not wait for the next one."""
        node = self.leader()
        self.kill(node.name)
        return node

    def pause_leader(self) -> Node:
        """Pauses the leader, and returns its process."""
        node = self.leader()
        self.pause(node.name)
        return node

    def heal(self) -> None:
        """Ends all faults, and waits until all nodes are ready."""
        self._request("POST", "zones", json.dumps({"action": "heal"}))

    def close(self) -> None:
        """Ends all processes."""
        self._process.terminate()
        self._process.communicate(timeout=TIMEOUT_SECONDS)

    def _inject(self, **fault: object) -> str:
        return str(self._request("POST", "zones", json.dumps(fault))["zone"])

    def _leaders(self) -> list[Node]:
        network = self._request("GET", "zones")
        claimants = [zone for zone in network["zones"] if zone["role"] == "leader" and zone["ready"]]
        # A leader that was just cut off does not know it yet.
        return [Node(zone["name"], zone["pid"]) for zone in claimants if _reaches_majority(zone["name"], network)]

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


def _reaches_majority(name: str, network: dict[str, Any]) -> bool:
    """Returns true if a zone can exchange messages with a majority, itself included."""
    cut = [{link["from"], link["to"]} for link in network["links"] if link["cut"]]
    reached = [zone for zone in network["zones"] if zone["process"] == "running" and {name, zone["name"]} not in cut]
    return 2 * len(reached) > len(network["zones"])


def _program() -> str:
    """Returns the program of this wheel, which is not on PATH unless its environment is activated."""
    with contextlib.suppress(importlib.metadata.PackageNotFoundError):
        for file in importlib.metadata.files("lockstep-kms") or []:
            if file.name == "lockstep" and os.path.isfile(path := str(file.locate())):
                return path
    return "lockstep"
