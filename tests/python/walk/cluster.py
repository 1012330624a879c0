"""A development cluster of two Regions, and signed calls to it.

A walk makes tens of thousands of calls, so they use one connection and no SDK.
"""

import contextlib
import datetime
import hashlib
import hmac
import http.client
import json
import pathlib
import subprocess
import tempfile
import time
import urllib.parse
from typing import NamedTuple

from waiting import SECONDS_MAX, wait_for

HOME_REGION, SECOND_REGION = "us-east-1", "eu-west-1"

#: For each service of AWS JSON, the name in signatures and the prefix of X-Amz-Target.
JSON_SERVICES = {
    "kms": ("kms", "TrentService"),
    "ssm": ("ssm", "AmazonSSM"),
    "secretsmanager": ("secretsmanager", "secretsmanager"),
    "secret_versions": ("secretsmanager", "LockstepSecretVersions"),
    "values": ("lockstep", "LockstepValues"),
    "import_values": ("lockstep", "LockstepImport"),
    "access_review": ("lockstep", "LockstepAccessReview"),
}
#: For each service of AWS Query, the version of its API.
QUERY_SERVICES = {"iam": "2010-05-08", "cloudformation": "2010-05-15"}


class Caller(NamedTuple):
    access_key: str
    secret_key: str
    region: str


def root_of(account, region):
    """In a development cluster, the number of an account is the access key of its root user."""
    return Caller(account, "anything", region)


class CallError(Exception):
    """A call that the cluster has rejected."""


class Client:
    """One connection, for one thread."""

    def __init__(self, endpoint):
        self.host = urllib.parse.urlparse(endpoint).netloc
        self.connection = http.client.HTTPConnection(self.host, timeout=SECONDS_MAX)

    def call(self, caller, action, **members):
        """Calls an action such as `ssm:GetParameter`, without the members that are None. Returns a dictionary, or the XML of AWS Query."""
        service, operation = action.split(":")
        members = without_none(members)
        if service in QUERY_SERVICES:
            body = urllib.parse.urlencode({"Action": operation, "Version": QUERY_SERVICES[service], **flatten(members)})
            headers = {"content-type": "application/x-www-form-urlencoded"}
            return self.post("/", self.sign(caller, service, headers, body), body)

        signing_name, prefix = JSON_SERVICES[service]
        body = json.dumps(members)
        headers = {"content-type": "application/x-amz-json-1.1", "x-amz-target": f"{prefix}.{operation}"}
        return json.loads(self.post("/", self.sign(caller, signing_name, headers, body), body) or "{}")

    def sign(self, caller, service, headers, body):
        """Returns the headers with a signature of version 4."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        headers = dict(sorted({**headers, "host": self.host, "x-amz-date": now}.items()))
        names = ";".join(headers)
        lines = [f"{name}:{value}" for name, value in headers.items()]
        canonical_request = "\n".join(["POST", "/", "", *lines, "", names, sha256(body)])

        scope = f"{now[:8]}/{caller.region}/{service}/aws4_request"
        digest = f"AWS4{caller.secret_key}".encode()
        for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{sha256(canonical_request)}"]:
            digest = hmac.digest(digest, part.encode(), "sha256")

        authorization = f"AWS4-HMAC-SHA256 Credential={caller.access_key}/{scope}, SignedHeaders={names}, Signature={digest.hex()}"
        return headers | {"authorization": authorization}

    def post(self, path, headers, body):
        try:
            response = self.send(path, headers, body)
        except ConnectionError:
            # A node closes idle connections.
            self.connection.close()
            response = self.send(path, headers, body)

        text = response.read().decode()
        assert response.status < 500, f"HTTP {response.status} for {body}: {text}"
        if response.status != 200:
            raise CallError(text)
        return text

    def send(self, path, headers, body):
        self.connection.request("POST", path, body.encode(), headers)
        return self.connection.getresponse()


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


def without_none(value):
    if isinstance(value, dict):
        return {name: without_none(member) for name, member in value.items() if member is not None}
    if isinstance(value, list):
        return [without_none(item) for item in value if item is not None]
    return value


def flatten(members, prefix=""):
    """Returns the members as the fields of AWS Query. A list is one of structures."""
    fields = {}
    for name, member in members.items():
        if isinstance(member, list):
            for number, item in enumerate(member, 1):
                fields |= flatten(item, f"{prefix}{name}.member.{number}.")
        else:
            fields[prefix + name] = json.dumps(member) if isinstance(member, bool) else member
    return fields


class Cluster:
    """A running `lockstep dev`."""

    def __init__(self, program, directory, endpoint):
        self.program, self.endpoint = program, endpoint
        self.data = directory / "data"
        self.client = Client(endpoint)

    def reset(self):
        self.client.post("/_lockstep/reset", {"x-lockstep-reset": "1"}, "")

    def advance_clock(self, duration):
        """Takes a duration such as `8d`. Returns the cluster's new time, once everything that became due is done."""
        response = json.loads(self.client.post("/_lockstep/clock", {"x-lockstep-clock": "1"}, duration))
        return datetime.datetime.fromisoformat(response["time"])


@contextlib.contextmanager
def start_cluster(program, nodes, rotation_url):
    with tempfile.TemporaryDirectory(prefix="walk-") as name:
        directory = pathlib.Path(name)
        ready_file, log_file = directory / "ready.json", directory / "dev.log"
        command = [program, "dev", "--nodes", str(nodes), "--regions", f"{HOME_REGION},{SECOND_REGION}", "--port", "0"]
        command += ["--data", directory / "data", "--rotation-function", rotation_url]

        # No option of `dev` turns on backups, so a first start writes the configurations.
        first_start = subprocess.run([*command, "--", "true"], capture_output=True, text=True, timeout=SECONDS_MAX)
        assert first_start.returncode == 0, first_start.stderr
        configure_backups(directory)

        command += ["--ready-file", ready_file]
        with log_file.open("w") as log, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process:
            try:
                wait_for(lambda: ready_file.exists() or process.poll() is not None)
                assert ready_file.exists(), log_file.read_text()
                yield Cluster(program, directory, json.loads(ready_file.read_text())["endpoint"])
            finally:
                process.terminate()


def configure_backups(directory):
    buckets = directory / "buckets"
    (buckets / "backups").mkdir(parents=True)
    for config in (directory / "data").glob("*.toml"):
        config.write_text(f'buckets = "{buckets}"\n{config.read_text()}\n[backup]\nbucket = "backups"\n')
