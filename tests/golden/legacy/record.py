"""Records 40f41c3.tar.gz with the program of commit 40f41c3. The archive is final; this script documents how it was made.

    python3 tests/golden/legacy/record.py PROGRAM

The secrets in the archive are test data. Clocks are set back by more than a year, so the nodes' certificates have expired.

    zone-a   has the whole log. Its last entry is not committed, and its keyring has a version that is not committed.
    zone-b   has a snapshot and a purged log. It renewed its key.
    zone-c   stopped early: it lacks most entries and a version of the keyring.
    cluster.snapshot   was saved by zone-a, with its uncommitted keyring.
    recording.json     has the access keys, and calls with their responses: see tests/cluster/legacy.rs.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import os
import shutil
import struct
import subprocess
import sys
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]

HERE = Path(__file__).resolve().parent
DIRECTORY = Path("/tmp/lockstep-legacy")
REGION = "eu-central-1"
ACCOUNT, OTHER = "111122223333", "222233334444"
ZONES = {"zone-a": "127.40.41.1", "zone-b": "127.40.41.2", "zone-c": "127.40.41.3", "zone-d": "127.40.41.4"}
TARGETS = {"kms": "TrentService", "ssm": "AmazonSSM", "secretsmanager": "secretsmanager"}
DAY_SECONDS = 24 * 60 * 60
PLAINTEXT = base64.b64encode(b"recorded\x00\xff").decode()


class Recorder:
    """Runs the nodes, and collects the recording."""

    def __init__(self, program: str) -> None:
        self.program = program
        self.days_ago = 0
        self.nodes: dict[str, subprocess.Popen[bytes]] = {}
        self.credentials: dict[str, list[str]] = {}
        self.reads: list[tuple[str, str, str, Json]] = []
        shim = HERE.parents[1] / "shim/faults.c"
        subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", DIRECTORY / "shim.so", shim], check=True)

    def configure(self, zone: str, snapshot_entries: int) -> None:
        """Writes a configuration with every section that a server of that commit can have without TLS."""
        host = ZONES[zone]
        subprocess.run([self.program, "operator", "seal-key", DIRECTORY / f"{zone}.seal"], check=True)
        (DIRECTORY / f"{zone}.toml").write_text(
            f'name = "{zone}"\nzone = "{REGION}{zone[-1]}"\nregion = "{REGION}"\ndata_dir = "{DIRECTORY / zone}"\n'
            f'[listen]\nclients = "{host}:3700"\npeers = "{host}:3701"\npeers_advertised = "{host}:3701"\n'
            f'metrics = "{host}:3702"\nclients_in_clear = true\n'
            f'[seal]\nkind = "file"\npath = "{DIRECTORY / zone}.seal"\n'
            f"[limits]\nconnections = 500\ndrain_ms = 1000\nsnapshot_entries = {snapshot_entries}\n"
            "log_tail_entries = 10\nrequest_rates = false\ndisk_reserve_bytes = 1048576\n"
            "[process]\nrequire_locked_memory = false\n"
            '[log]\nformat = "json"\nfilter = "info,openraft=error"\n'
        )

    def set_clock(self, days_ago: int) -> None:
        """Sets the clock of the nodes that start from now on. Slot 4 of the shim's control file is the offset."""
        self.days_ago = days_ago
        slots = [0] * 64
        slots[4] = -days_ago * DAY_SECONDS * 10**9
        (DIRECTORY / "clock").write_bytes(struct.pack("64q", *slots))

    def start(self, zone: str) -> None:
        environment = os.environ | {
            "LD_PRELOAD": str(DIRECTORY / "shim.so"),
            "LOCKSTEP_FAULTS_CONTROL": str(DIRECTORY / "clock"),
            "LOCKSTEP_FAULTS_FOLDER": str(DIRECTORY / zone),
        }
        with (DIRECTORY / f"{zone}.log").open("ab") as log:
            command = [self.program, "server", "--config", f"{DIRECTORY / zone}.toml"]
            self.nodes[zone] = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
        until(lambda: "phase" in self.status(zone))

    def stop(self, zone: str, *, kill: bool = False) -> None:
        node = self.nodes.pop(zone)
        if kill:
            node.kill()
        else:
            node.terminate()
        node.wait()

    def status(self, zone: str) -> Json:
        command = [self.program, "status", "--node", str(DIRECTORY / zone), "--output", "json"]
        return dict(json.loads(subprocess.run(command, capture_output=True, check=False).stdout)["nodes"][0])

    def wait_ready(self) -> None:
        until(lambda: all(self.status(zone).get("ready") for zone in self.nodes))

    def operator(self, zone: str, *words: str) -> Json:
        command = [self.program, "operator", *words, "--node", str(DIRECTORY / zone), "--output", "json"]
        return dict(json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout))

    def call(self, account: str, service: str, operation: str, request: Json, attempt: int = 1) -> Json:
        """Calls zone-a. An error is returned as {"error": code}."""
        body, host = json.dumps(request).encode(), f"{ZONES['zone-a']}:3700"
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(time.time() - self.days_ago * DAY_SECONDS))
        headers = {
            "amz-sdk-invocation-id": str(uuid.uuid4()),
            "amz-sdk-request": f"attempt={attempt}",
            "content-type": "application/x-amz-json-1.1",
            "host": host,
            "x-amz-date": now,
            "x-amz-target": f"{TARGETS[service]}.{operation}",
        }
        headers["authorization"] = sign(self.credentials[account], service, headers, body)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(urllib.request.Request(f"http://{host}/", body, headers)) as response:
                return dict(json.loads(response.read() or "{}"))
        except urllib.error.HTTPError as error:
            return {"error": json.load(error)["__type"].split("#")[-1]}

    def caller(self, account: str, service: str) -> Callable[..., Json]:
        """Returns a function for calls that must succeed, or fail with the code `error`."""

        def call(operation: str, error: str | None = None, **request: Any) -> Json:
            # The log has the errors of retried calls only.
            response = self.call(account, service, operation, request, attempt=2 if error else 1)
            assert response.get("error") == error, (operation, request, response)
            return response

        return call

    def read(self, service: str, operation: str, **request: Any) -> None:
        """Adds a call that is made and recorded at the end."""
        self.reads.append((ACCOUNT, service, operation, request))


def sign(credential: list[str], service: str, headers: dict[str, str], body: bytes) -> str:
    """Returns the Authorization header of Signature Version 4. `headers` are sorted."""
    names, scope = ";".join(headers), f"{headers['x-amz-date'][:8]}/{REGION}/{service}/aws4_request"
    lines = "".join(f"{name}:{value}\n" for name, value in headers.items())
    canonical = f"POST\n/\n\n{lines}\n{names}\n{hashlib.sha256(body).hexdigest()}"
    text = f"AWS4-HMAC-SHA256\n{headers['x-amz-date']}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"
    key = f"AWS4{credential[1]}".encode()
    for part in [*scope.split("/"), text]:
        key = hmac.digest(key, part.encode(), "sha256")
    return f"AWS4-HMAC-SHA256 Credential={credential[0]}/{scope}, SignedHeaders={names}, Signature={key.hex()}"


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, "timeout"
        time.sleep(0.5)


def tags(**pairs: str) -> list[Json]:
    return [{"Key": key, "Value": value} for key, value in pairs.items()]


def version_id(number: int) -> str:
    return f"00000000-0000-4000-8000-{number:012}"


def write_keys(recorder: Recorder, prefix: str) -> None:
    kms = recorder.caller(ACCOUNT, "kms")

    def encrypt(key: str) -> None:
        blob = kms("Encrypt", KeyId=key, Plaintext=PLAINTEXT, EncryptionContext={"app": prefix})["CiphertextBlob"]
        recorder.read("kms", "Decrypt", CiphertextBlob=blob, EncryptionContext={"app": prefix})

    statement = {"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "kms:*", "Resource": "*"}
    # That commit accepted both. Today's parser rejects the second one.
    policies = [
        {"Version": "2012-10-17", "Id": "own id", "Statement": [statement | {"Sid": "Own Sid"}]},
        {"Version": "2020-01-01", "Id": 7, "Statement": statement | {"Effect": ["Allow"], "Sid": None}},
    ]
    keys = [kms("CreateKey", Policy=json.dumps(policy))["KeyMetadata"]["KeyId"] for policy in policies]
    keys += [kms("CreateKey", Tags=[{"TagKey": "a", "TagValue": "1"}])["KeyMetadata"]["KeyId"] for _ in range(2)]
    for key in keys:
        encrypt(key)
        recorder.read("kms", "DescribeKey", KeyId=key)
    first, second, rotated, disabled = keys
    kms("RotateKeyOnDemand", KeyId=rotated)
    encrypt(rotated)
    blob = kms("GenerateDataKey", KeyId=rotated, KeySpec="AES_256")["CiphertextBlob"]
    recorder.read("kms", "Decrypt", CiphertextBlob=blob)
    kms("UpdateKeyDescription", KeyId=rotated, Description="rotated on demand")
    kms("TagResource", KeyId=rotated, Tags=[{"TagKey": key, "TagValue": "2"} for key in "abc"])
    kms("UntagResource", KeyId=rotated, TagKeys=["b"])
    kms("EnableKeyRotation", KeyId=first, RotationPeriodInDays=90)
    kms("DisableKey", KeyId=first)
    kms("EnableKey", KeyId=first)
    kms("DisableKeyRotation", KeyId=first)
    for name in ["kept", "moved", "deleted"]:
        kms("CreateAlias", AliasName=f"alias/{prefix}/{name}", TargetKeyId=first)
    kms("CreateAlias", "AlreadyExistsException", AliasName=f"alias/{prefix}/kept", TargetKeyId=second)
    kms("UpdateAlias", AliasName=f"alias/{prefix}/moved", TargetKeyId=second)
    kms("DeleteAlias", AliasName=f"alias/{prefix}/deleted")
    kms("ScheduleKeyDeletion", KeyId=disabled)
    kms("CancelKeyDeletion", KeyId=disabled)
    kms("RotateKeyOnDemand", "DisabledException", KeyId=disabled)
    kms("CreateKey", "ValidationException", KeyUsage="SIGN_VERIFY")
    for operation in ["ListAliases", "ListResourceTags", "ListKeyRotations", "GetKeyRotationStatus"]:
        for key in [first, second, rotated]:
            recorder.read("kms", operation, KeyId=key)


def write_parameters(recorder: Recorder, prefix: str) -> None:
    ssm = recorder.caller(ACCOUNT, "ssm")
    plain, listed, standard, advanced = names = [f"/{prefix}/{name}" for name in ["plain", "list", "std", "adv"]]
    ssm("PutParameter", Name=plain, Value="1", Type="String", AllowedPattern="^\\d+$", Tags=tags(env=prefix, x="1"))
    for number in range(2, 8):
        ssm("PutParameter", Name=plain, Value=str(number), Overwrite=True, Description=f"version {number}")
    ssm("LabelParameterVersion", Name=plain, ParameterVersion=3, Labels=["oldest", "removed"])
    ssm("LabelParameterVersion", Name=plain, Labels=["newest"])
    ssm("UnlabelParameterVersion", Name=plain, ParameterVersion=3, Labels=["removed", "unknown"])
    ssm("PutParameter", "ParameterMaxVersionLimitExceeded", Name=plain, Value="8", Overwrite=True)
    ssm("PutParameter", "ParameterAlreadyExists", Name=plain, Value="8", Type="String")
    ssm("PutParameter", Name=listed, Value="a,b", Type="StringList")
    ssm("PutParameter", Name=standard, Value="first\nline", Type="SecureString", Tags=tags(env=prefix))
    ssm("PutParameter", Name=standard, Value="second", KeyId=f"alias/{prefix}/kept", Overwrite=True)
    ssm("PutParameter", Name=advanced, Value="standard at first", Type="SecureString")
    ssm("PutParameter", Name=advanced, Value="\u00e4" * 3000, Tier="Intelligent-Tiering", Overwrite=True)
    ssm("AddTagsToResource", ResourceType="Parameter", ResourceId=plain, Tags=tags(x="2", y="3", empty=""))
    ssm("RemoveTagsFromResource", ResourceType="Parameter", ResourceId=plain, TagKeys=["y"])
    deleted = [f"/{prefix}/deleted/{number}" for number in range(2)]
    for name in deleted * 2:
        ssm("PutParameter", Name=name, Value="deleted", Type="String", Overwrite=True)
    ssm("DeleteParameters", Names=[*deleted, "/unknown"])
    for name in names:
        recorder.read("ssm", "GetParameterHistory", Name=name, WithDecryption=True)
        recorder.read("ssm", "ListTagsForResource", ResourceType="Parameter", ResourceId=name)
    recorder.read("ssm", "GetParameter", Name=f"{plain}:oldest")
    recorder.read("ssm", "GetParametersByPath", Path=f"/{prefix}", Recursive=True, WithDecryption=True)
    recorder.read("ssm", "DescribeParameters", ParameterFilters=[{"Key": "tag:env", "Values": [prefix]}])


def write_secrets(recorder: Recorder, prefix: str) -> None:
    secrets = recorder.caller(ACCOUNT, "secretsmanager")
    text, binary, empty = names = [f"{prefix}/{name}" for name in ["text", "binary", "empty"]]
    token = version_id(1)
    secrets("CreateSecret", Name=text, SecretString="first", ClientRequestToken=token, Tags=tags(env=prefix, x="1"))
    secrets("PutSecretValue", SecretId=text, SecretString="second", ClientRequestToken=version_id(2))
    stages = ["AWSPENDING", "own"]
    secrets("PutSecretValue", SecretId=text, SecretString="3", ClientRequestToken=version_id(3), VersionStages=stages)
    move = {"SecretId": text, "VersionStage": "AWSCURRENT", "MoveToVersionId": version_id(3)}
    secrets("UpdateSecretVersionStage", "InvalidParameterException", **move)
    secrets("UpdateSecretVersionStage", RemoveFromVersionId=version_id(2), **move)
    secrets("UpdateSecretVersionStage", SecretId=text, VersionStage="own", RemoveFromVersionId=version_id(3))
    secrets("UpdateSecret", SecretId=text, KmsKeyId=f"alias/{prefix}/kept", Description="under another key")
    secrets("TagResource", SecretId=text, Tags=tags(x="2", y="3", empty=""))
    secrets("UntagResource", SecretId=text, TagKeys=["y"])
    secrets("CreateSecret", Name=binary, SecretBinary=PLAINTEXT, ClientRequestToken=token)
    secrets("UpdateSecret", SecretId=binary, SecretBinary="AAH+", ClientRequestToken=version_id(2))
    secrets("DeleteSecret", SecretId=binary)
    secrets("RestoreSecret", SecretId=binary)
    secrets("CreateSecret", Name=empty, Tags=tags(env=prefix))
    secrets("CreateSecret", Name=f"{prefix}/deleted", SecretString="deleted", ClientRequestToken=token)
    secrets("DeleteSecret", SecretId=f"{prefix}/deleted", ForceDeleteWithoutRecovery=True)
    for name in names:
        recorder.read("secretsmanager", "DescribeSecret", SecretId=name)
    for name, versions in [(text, 3), (binary, 2)]:
        recorder.read("secretsmanager", "ListSecretVersionIds", SecretId=name, IncludeDeprecated=True)
        for number in range(1, versions + 1):
            recorder.read("secretsmanager", "GetSecretValue", SecretId=name, VersionId=version_id(number))
    recorder.read("secretsmanager", "ListSecrets", Filters=[{"Key": "tag-value", "Values": [prefix]}])
    recorder.read("ssm", "GetParameter", Name=f"/aws/reference/secretsmanager/{text}", WithDecryption=True)


def schedule_work(recorder: Recorder, name: str) -> list[Json]:
    """Schedules deletions and a rotation in the other account. Returns calls with their responses afterwards."""
    kms, secrets = recorder.caller(OTHER, "kms"), recorder.caller(OTHER, "secretsmanager")
    deleted, rotated = (kms("CreateKey")["KeyMetadata"]["KeyId"] for _ in range(2))
    kms("CreateAlias", AliasName=f"alias/{name}", TargetKeyId=deleted)
    kms("ScheduleKeyDeletion", KeyId=deleted, PendingWindowInDays=7)
    kms("EnableKeyRotation", KeyId=rotated, RotationPeriodInDays=90)
    secrets("CreateSecret", Name=name, SecretString="deleted", ClientRequestToken=version_id(1), Tags=tags(a="b"))
    secrets("DeleteSecret", SecretId=name, RecoveryWindowInDays=7)
    rotation = {"Rotations": [{"RotationType": "AUTOMATIC"}]}
    return [
        entry(OTHER, "kms", "DescribeKey", {"KeyId": deleted}, {"error": "NotFoundException"}),
        entry(OTHER, "kms", "ListKeyRotations", {"KeyId": rotated, "Limit": 1}, rotation),
        entry(OTHER, "secretsmanager", "DescribeSecret", {"SecretId": name}, {"error": "ResourceNotFoundException"}),
    ]


def entry(account: str, service: str, operation: str, request: Json, response: Json) -> Json:
    return {"account": account, "service": service, "operation": operation, "request": request, "response": response}


def comparable(operation: str, response: Any) -> Any:
    """Removes what version 0.1.0 presents differently from the same data: key ids as ARNs, SourceResult, the order of labels."""
    if isinstance(response, dict):
        changed = "KeyId" if operation in {"ListKeyRotations", "GetKeyRotationStatus"} else "SourceResult"
        return {name: comparable(operation, value) for name, value in response.items() if name != changed}
    if isinstance(response, list):
        return sorted(response) if "AWSCURRENT" in response else [comparable(operation, item) for item in response]
    return response


def bootstrap(recorder: Recorder) -> None:
    """Makes a cluster of three nodes. A fourth one joins and is removed."""
    for zone in ZONES:
        recorder.configure(zone, 100 if zone == "zone-b" else 100_000)
    recorder.start("zone-a")
    first = recorder.operator("zone-a", "init", "--account", ACCOUNT)
    other = recorder.operator("zone-a", "credential", "create", "--account", OTHER)
    for account, credential in [(ACCOUNT, first), (OTHER, other)]:
        recorder.credentials[account] = [credential["access_key_id"], credential["secret_access_key"]]
    for zone in list(ZONES)[1:]:
        recorder.start(zone)
        recorder.operator(zone, "join", "--token", recorder.operator("zone-a", "token")["token"])
        recorder.wait_ready()
    recorder.operator("zone-a", "remove", "4", "--force")
    recorder.stop("zone-d")
    recorder.operator("zone-a", "quota", "profile", "aws")
    for name, limit in [("ssm-versions-per-parameter", "5"), ("kms-keys", "77"), ("secrets", "1")]:
        recorder.operator("zone-a", "quota", "set", "--account", ACCOUNT, name, limit)
    recorder.operator("zone-a", "quota", "reset", "--account", ACCOUNT, "secrets")
    recorder.operator("zone-a", "quota", "set", "--account", OTHER, "versions-per-secret", "3")


def write_all(recorder: Recorder, prefix: str) -> None:
    write_keys(recorder, prefix)
    recorder.operator("zone-a", "rotate-keyring")
    write_parameters(recorder, prefix)
    write_secrets(recorder, prefix)


def record(recorder: Recorder) -> Json:
    recorder.set_clock(days_ago=500)
    bootstrap(recorder)
    write_all(recorder, "early")
    done = schedule_work(recorder, "done")
    pruned = recorder.caller(OTHER, "secretsmanager")
    pruned("CreateSecret", Name="pruned")
    for number in range(3):
        pruned("PutSecretValue", SecretId="pruned", SecretString="old", ClientRequestToken=version_id(number))
    for zone in list(recorder.nodes):
        recorder.stop(zone)

    recorder.set_clock(days_ago=400)
    for zone in ["zone-a", "zone-b"]:
        recorder.start(zone)
    recorder.wait_ready()
    if recorder.status("zone-a")["role"] != "leader":
        recorder.operator("zone-a", "transfer", "--to", "1")
    recorder.operator("zone-b", "renew-certificate")
    pruned("PutSecretValue", SecretId="pruned", SecretString="new", ClientRequestToken=version_id(3))
    recorder.reads.append((OTHER, "secretsmanager", "GetSecretValue", {"SecretId": "pruned"}))
    write_all(recorder, "late")
    overdue = done + schedule_work(recorder, "overdue")
    recorder.caller(ACCOUNT, "ssm")("PutParameter", Name="doomed", Value="x", Type="String", Tags=tags(fate="deleted"))
    recorder.caller(ACCOUNT, "secretsmanager")("CreateSecret", Name="doomed", Tags=tags(fate="deleted"))
    for order in ["asc", "desc"]:
        recorder.read("secretsmanager", "ListSecrets", SortOrder=order, Filters=[{"Key": "name", "Values": ["!doomed"]}])
    recorder.read("kms", "ListKeys")
    reads = [entry(*read, comparable(read[2], recorder.call(*read))) for read in recorder.reads]
    quotas = recorder.operator("zone-a", "quota", "--account", ACCOUNT)

    # zone-b cannot store the next keyring, so only zone-a has it.
    obstacle = DIRECTORY / "zone-b/keyring.tmp"
    obstacle.mkdir()
    rotation = [recorder.program, "operator", "rotate-keyring", "--node", str(DIRECTORY / "zone-a")]
    assert b"a majority is needed" in subprocess.run(rotation, capture_output=True, check=False).stderr
    obstacle.rmdir()
    recorder.operator("zone-a", "snapshot", "save", str(DIRECTORY / "cluster.snapshot"))

    assert recorder.status("zone-a")["role"] == "leader"
    recorder.stop("zone-b", kill=True)
    put = {"Name": "uncommitted", "Value": "appended", "Type": "String"}
    assert "error" in recorder.call(OTHER, "ssm", "PutParameter", put)
    recorder.stop("zone-a", kill=True)
    uncommitted = [entry(OTHER, "ssm", "GetParameter", {"Name": "uncommitted"}, {"Parameter": put})]
    calls = {"reads": reads, "overdue": overdue, "uncommitted": uncommitted}
    return {"credentials": recorder.credentials, "quotas": quotas, **calls}


def main() -> None:
    DIRECTORY.mkdir(mode=0o700)
    recorder = Recorder(sys.argv[1])
    try:
        (DIRECTORY / "recording.json").write_text(json.dumps(record(recorder), indent=1))
    finally:
        for zone in list(recorder.nodes):
            recorder.stop(zone, kill=True)
    files = [zone + extension for zone in list(ZONES)[:3] for extension in ["", ".seal", ".toml"]]
    # RocksDB never reads its own logs and options.
    excluded = [f"--exclude={name}" for name in ["reserve", "admin.sock", "LOG*", "OPTIONS-*"]]
    tar = ["tar", "--create", "--gzip", "--owner=0", "--group=0", "--file", str(HERE / "40f41c3.tar.gz"), *excluded]
    subprocess.run([*tar, "--directory", DIRECTORY, *files, "cluster.snapshot", "recording.json"], check=True)
    shutil.rmtree(DIRECTORY)


if __name__ == "__main__":
    main()
