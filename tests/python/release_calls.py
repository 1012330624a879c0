"""Calls that the scripts release_record*.py and release_replay*.py share."""

import contextlib
import importlib
import json
import os
import subprocess
import urllib.error
import urllib.request

import grpc
import identities
import protos
import stacks
import wires
from waiting import SECONDS_MAX

ROOT = wires.Aws()
IAM = identities.service()
DATA = os.environ["LOCKSTEP_DATA"]
PARAMETER, VALUE = "/release/value", "recorded"
WATCHED, ATOMIC = "/release/watched", "/release/atomic"
PREVIOUS_PASSWORD = [{"ParameterKey": "Password", "UsePreviousValue": True}]


def lockstep(*arguments, wire=ROOT, exit_codes=(0,)):
    variables = {"AWS_ENDPOINT_URL": protos.ENDPOINT, "AWS_REGION": wires.REGION}
    variables |= {"AWS_ACCESS_KEY_ID": wire.access_key, "AWS_SECRET_ACCESS_KEY": wire.secret_key}
    if wire.session_token:
        variables["AWS_SESSION_TOKEN"] = wire.session_token
    line = [os.environ["LOCKSTEP_TEST_PROGRAM"], *arguments]
    done = subprocess.run(line, env=os.environ | variables, capture_output=True, text=True, timeout=SECONDS_MAX)
    assert done.returncode in exit_codes, (arguments, done.returncode, done.stdout, done.stderr)
    return done.stdout.strip()


def operator(*arguments, data=DATA, exit_codes=(0,)):
    """Runs an operator's command at the node with this data directory, and returns its document."""
    return json.loads(lockstep("operator", *arguments, "--node", data, "--output", "json", exit_codes=exit_codes))


def label_events(secret):
    """Returns the details of the events `Secret Label Updated` of a secret."""
    events = [json.loads(line)["event"] for line in lockstep("events", "--node", DATA).splitlines()]
    details = [event["detail"] for event in events if event["detail-type"] == "Secret Label Updated"]
    return [detail for detail in details if detail["name"] == secret]


def create_access_key(user):
    key = IAM.CreateAccessKey(UserName=user)["AccessKey"]
    return {"AccessKeyId": key["AccessKeyId"], "SecretAccessKey": key["SecretAccessKey"]}


def create_account(account):
    """Returns the number and the root user's access key of a new account with the secret `kept`."""
    key = operator("credential", "create", "--account", account)
    credentials = {"Account": account, "AccessKeyId": key["access_key_id"], "SecretAccessKey": key["secret_access_key"]}
    caller(credentials).secrets.CreateSecret(Name="kept", SecretString=VALUE)
    return credentials


def create_role(name, trust):
    arn = IAM.CreateRole(RoleName=name, AssumeRolePolicyDocument=trust)["Role"]["Arn"]
    IAM.PutRolePolicy(RoleName=name, PolicyName="values", PolicyDocument=identities.policy(["ssm:*", "secretsmanager:*"]))
    return arn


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


def inheriting_template(text):
    """A secret whose value is `text`, with the hidden parameter in place of ${Password}."""
    secret = stacks.resource("SecretsManager::Secret", Name="release/inherited", SecretString={"Fn::Sub": text})
    return stacks.template({"Login": secret}, Parameters={"Password": {"Type": "String", "NoEcho": True}})


@contextlib.contextmanager
def watch(service, position=None, path=WATCHED):
    """Yields the messages about the parameters or secrets below `path`."""
    if service == "ssm":
        module = importlib.import_module("watch.v1.watch_pb2")
        request = module.WatchRequest(path=path, from_position=position)
    else:
        module = importlib.import_module("secret_watch.v1.secret_watch_pb2")
        request = module.WatchRequest(name_prefix=path, from_position=position)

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


def changes_until(messages, name, path=WATCHED):
    """Returns the changes up to that of this name."""
    changes = []
    for message in messages:
        changes += [{"operation": change.operation, "name": change.name, "position": change.position} for change in message.changes]
        if changes and changes[-1]["name"] == f"{path}/{name}":
            return changes
    raise AssertionError(f"the stream ended after {changes}")
