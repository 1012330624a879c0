"""A proxy between a command and the cluster. It reports each write, fails a chosen call, and can play an older node.

It signs each request again, so a test can change it. The commands speak HTTP/2, which the harness translates: they call
LOCKSTEP_PROXY_ENDPOINT, and the proxy listens on LOCKSTEP_PROXY_PORT.
"""

import dataclasses
import http.server
import json
import os
import re
import threading
import uuid
from collections.abc import Callable
from typing import NamedTuple

from botocore.credentials import Credentials
from conftest import ENDPOINT
from plain_wire import CONTENT_TYPE, Response, post

PROXY_ENDPOINT = os.environ["LOCKSTEP_PROXY_ENDPOINT"]
FORWARDED_HEADERS = ("accept", "amz-sdk-invocation-id", "amz-sdk-request", "content-type", "lockstep-if-match", "x-amz-target")
READ_PREFIXES = ("BatchGet", "Describe", "Get", "List")

#: The call is not forwarded, and fails as if a policy denied it.
DENIED = "denied"
#: The call is forwarded, and its response is replaced by HTTP 503.
LOST = "lost"
#: The call is forwarded, and the command is killed before it sees the response.
KILLED = "killed"
#: No attempt of the call is forwarded. Each gets HTTP 503.
MISSED = "missed"


class Failure(NamedTuple):
    """Which call of a run fails, and how."""

    how: str
    #: The number of calls before it.
    step: int
    counts_only_writes: bool = False


def error(code, status=400):
    return Response(status, json.dumps({"__type": code, "message": "injected by the proxy"}).encode())


@dataclasses.dataclass
class Run:
    """The calls of one run of a command."""

    #: Is called with the operation and the request after each write that was forwarded, and before the command sees the response.
    after_write: Callable[[str, str], None]
    is_node_old: bool = False
    failure: Failure | None = None
    #: Changes a write's request in place. It gets each JSON object of the request.
    edit: Callable[[dict], None] | None = None
    kill: Callable[[], None] = lambda: None

    #: The command's session token, which tells its calls from late calls of a command that was killed.
    token: str = dataclasses.field(default_factory=lambda: uuid.uuid4().hex)
    calls: list[str] = dataclasses.field(default_factory=list)
    writes: list[str] = dataclasses.field(default_factory=list)
    failed_call: str | None = None
    #: The invocation ids of the calls that are MISSED.
    missed_invocations: set[str] = dataclasses.field(default_factory=set)
    is_over: bool = False
    #: An exception in a thread of the proxy, which the test has to raise.
    crash: BaseException | None = None

    def respond(self, headers, body, forward):
        target, invocation = headers.get("x-amz-target", ""), headers.get("amz-sdk-invocation-id")
        if self.is_over or invocation in self.missed_invocations:
            return error("ServiceUnavailableException", 503)
        if self.is_node_old and target.startswith("LockstepValues."):
            return error("UnknownOperationException")

        # The only call without a target is GetCallerIdentity, in AWS Query.
        operation = target.partition(".")[2] or "GetCallerIdentity"
        is_write = not operation.startswith(READ_PREFIXES) and not json.loads(body).get("DryRun")
        how = self.count(operation, is_write)
        if how == DENIED:
            return error("AccessDeniedException")
        if how == MISSED:
            self.missed_invocations.add(invocation)
            return error("ServiceUnavailableException", 503)

        if is_write and self.edit:
            body = json.dumps(json.loads(body, object_hook=lambda members: self.edit(members) or members)).encode()
        response = forward(body)
        if how == KILLED:
            self.is_over = True
            self.kill()
        if is_write:
            self.after_write(operation, body.decode())
        return error("ServiceUnavailableException", 503) if how else response

    def count(self, operation, is_write):
        """Records a call. Returns how it has to fail, or None."""
        step, write_step = len(self.calls), len(self.writes) if is_write else None
        self.calls.append(operation)
        if is_write:
            self.writes.append(operation)

        if not self.failure or self.failure.step != (write_step if self.failure.counts_only_writes else step):
            return None
        self.failed_call = operation
        return self.failure.how


class Proxy(http.server.ThreadingHTTPServer):
    """Forwards one call at a time, so that each write can be examined before the next."""

    request_queue_size = 128

    def __init__(self, secret_keys):
        super().__init__(("127.0.0.1", int(os.environ["LOCKSTEP_PROXY_PORT"])), Handler)
        self.secret_keys = secret_keys
        self.runs = {}
        self.turn = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def begin(self, run):
        self.runs[run.token] = run

    def end(self, run):
        """Waits for the run's last call."""
        with self.turn:
            run.is_over = True
        if run.crash:
            raise run.crash

    def forward(self, headers, body):
        access_key, service = re.search(r"Credential=([^/]+)/[^/]+/[^/]+/([^/]+)/", headers["authorization"]).groups()
        kept = {name: headers[name] for name in FORWARDED_HEADERS if name in headers}
        return post(ENDPOINT, Credentials(access_key, self.secret_keys[access_key]), service, kept, body)

    def handle_error(self, *_):
        """A command that is killed resets its connections. All other errors are in `Run.crash`."""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        run = self.server.runs[self.headers["x-amz-security-token"]]
        with self.server.turn:
            try:
                response = run.respond(self.headers, body, lambda sent: self.server.forward(self.headers, sent))
            except BaseException as crash:
                run.crash = crash
                response = error("ProxyCrashed")

        self.send_response_only(response.status)
        self.send_header("content-type", CONTENT_TYPE)
        self.send_header("content-length", str(len(response.body)))
        self.end_headers()
        self.wfile.write(response.body)
