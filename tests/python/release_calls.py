"""Calls that release_record.py and release_replay.py share."""

import contextlib
import importlib
import json
import urllib.error
import urllib.request

import grpc
import protos
import stacks
import wires
from waiting import SECONDS_MAX

ROOT = wires.Aws()
PARAMETER, VALUE = "/release/value", "recorded"
WATCHED = "/release/watched"


def post(target, members, token=None):
    """Calls AWS JSON with a bearer token, or without credentials."""
    headers = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": target}
    if token:
        headers["Authorization"] = f"Bearer {token}"
    request = urllib.request.Request(protos.ENDPOINT, json.dumps(members).encode(), headers)
    try:
        with urllib.request.urlopen(request, timeout=SECONDS_MAX) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        body = json.load(error)
        raise wires.Refused(body["__type"].split("#")[-1], body.get("message") or body.get("Message")) from None


def assume(token, role):
    """Returns the credentials for a sign-in token."""
    return post("LockstepSignIn.AssumeRoleWithSignIn", {"SignInToken": token, "RoleArn": role})


def caller(credentials):
    return wires.Aws(credentials["SecretAccessKey"], credentials["AccessKeyId"], credentials.get("SessionToken"))


def stack_template(value):
    resources = {
        "Parameter": stacks.parameter("/release/stack", value),
        "Secret": stacks.resource("SecretsManager::Secret", Name="release/stack", SecretString=stacks.ref("Password")),
    }
    outputs = {"Secret": {"Value": stacks.ref("Secret"), "Export": {"Name": "release-secret"}}}
    return stacks.template(resources, Parameters={"Password": {"Type": "String", "NoEcho": True}}, Outputs=outputs)


@contextlib.contextmanager
def watch(service, position=None):
    """Yields the messages about the parameters or secrets below WATCHED."""
    if service == "ssm":
        module = importlib.import_module("watch.v1.watch_pb2")
        request = module.WatchRequest(path=WATCHED, from_position=position)
    else:
        module = importlib.import_module("secret_watch.v1.secret_watch_pb2")
        request = module.WatchRequest(name_prefix=WATCHED, from_position=position)

    method = f"/lockstep.{service}.watch.v1.WatchService/Watch"
    body = protos.serialize(request)
    metadata = protos.Signer(service, ROOT.access_key, ROOT.secret_key, wires.REGION).sign(method, body)
    with grpc.insecure_channel(protos.AUTHORITY) as channel:
        call = channel.unary_stream(method, response_deserializer=module.WatchResponse.FromString)
        yield call(body, metadata=metadata, timeout=SECONDS_MAX)


def create_watched(service, name):
    if service == "ssm":
        ROOT.ssm.PutParameter(Name=f"{WATCHED}/{name}", Type="String", Value=VALUE)
    else:
        ROOT.secrets.CreateSecret(Name=f"{WATCHED}/{name}", SecretString=VALUE)


def changes_until(messages, name):
    """Returns the changes up to that of this name."""
    changes = []
    for message in messages:
        changes += [{"operation": change.operation, "name": change.name, "position": change.position} for change in message.changes]
        if changes and changes[-1]["name"] == f"{WATCHED}/{name}":
            return changes
    raise AssertionError(f"the stream ended after {changes}")
