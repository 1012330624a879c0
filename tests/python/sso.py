"""Fixtures of the tests of single sign-on: npm's oidc-provider, people who use its pages, and Lockstep's unsigned operations.

PYTEST_DONT_REWRITE: scripts import this plugin before pytest loads it.
"""

import hashlib
import http.cookiejar
import json
import os
import pathlib
import re
import ssl
import subprocess
import urllib.error
import urllib.parse
import urllib.request
import uuid

import issuers
import pytest
import wires
from conftest import ACCOUNT, ENDPOINT, REGION
from cryptography.hazmat.primitives import serialization
from identities import policy, service
from ports import free_port
from waiting import SECONDS_MAX, wait_for
from zones import FOLDER, PROGRAM, Zones, are_ready, leader

OTHER_ACCOUNT = "444455556666"
CONSOLE_CALLBACK = f"{ENDPOINT}/console/callback"
LOGIN_PORT = free_port()
SECRET, VALUE = "shop/database", "correct horse"
MARKUP = "<img src=x onerror=alert(1)>"


def lockstep(*arguments, account=ACCOUNT):
    """Runs a command as an account's root user. Returns its output."""
    variables = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": account}
    done = subprocess.run([PROGRAM, *arguments], env=variables, capture_output=True, text=True, timeout=SECONDS_MAX)
    assert done.returncode == 0, done.stderr
    return done.stdout


def call(operation, **members):
    """Calls an operation that needs no signature. An error has the `request_id` of its audit record."""
    headers = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": f"LockstepSignIn.{operation}"}

    def send():
        try:
            response = urllib.request.urlopen(urllib.request.Request(ENDPOINT, json.dumps(members).encode(), headers), timeout=SECONDS_MAX)
        except urllib.error.HTTPError as error:
            response = error
        return response.status, response.headers["x-amzn-requestid"], json.load(response)

    status, request_id, body = wait_for(send, lambda response: response[0] != 503)
    if status == 200:
        return body
    error = wires.Refused(body["__type"].split("#")[-1], body.get("message") or body["Message"])
    error.request_id = request_id
    raise error


def assume(sign_in, role):
    """Returns a caller with credentials of the role."""
    issued = call("AssumeRoleWithSignIn", SignInToken=sign_in["SignInToken"], RoleArn=role)
    return wires.Aws(issued["SecretAccessKey"], issued["AccessKeyId"], issued["SessionToken"])


def read_secret(caller):
    return caller.secrets.GetSecretValue(SecretId=SECRET)["SecretString"]


def is_revoked(caller):
    """True if the cluster no longer accepts the caller's credentials."""
    return wires.code_of(read_secret, caller=caller) == "UnrecognizedClientException"


def node_records():
    """The audit records in the files of the nodes, as lines of JSON. They include those that belong to no account."""
    nodes = [path.parent for path in (FOLDER / "data").glob("*/audit")]
    return {line for node in nodes for line in lockstep("audit", "print", node).splitlines()}


def records(**attribute):
    """The account's newest audit records with one lookup attribute."""
    attributes = [{"AttributeKey": key, "AttributeValue": value} for key, value in attribute.items()]
    return [json.loads(event["CloudTrailEvent"]) for event in wires.Aws().cloudtrail.LookupEvents(LookupAttributes=attributes)["Events"]]


class Provider:
    """A process of tests/clients/node/provider.cjs, connected to an account. Its roles trust groups and may read secrets."""

    def __init__(self, directory, account, name, client_secret=None):
        self.directory, self.account, self.name, self.client_secret = directory, account, name, client_secret
        authority = issuers.Authority("provider CA")
        certificate, key = authority.server("localhost", key=issuers.curve_key())
        (directory / "server.pem").write_bytes(issuers.key_pem(key) + issuers.pem(certificate, authority.certificate))
        self.thumbprint = hashlib.sha1(authority.certificate.public_bytes(serialization.Encoding.DER)).hexdigest()
        self.tls = ssl.create_default_context(cadata=issuers.pem(authority.certificate).decode())
        self.tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        port = free_port()
        self.host, self.url = f"localhost:{port}", f"https://localhost:{port}"
        self.arn = f"arn:aws:iam::{account}:oidc-provider/{self.host}"
        self.root = wires.Aws(access_key=account)
        client = {"client_id": "lockstep", "redirect_uris": [CONSOLE_CALLBACK, f"http://localhost:{LOGIN_PORT}/callback"]}
        client |= {"client_secret": client_secret} if client_secret else {"token_endpoint_auth_method": "none"}
        reader, writer = os.pipe()
        settings = {"port": port, "pem": str(directory / "server.pem"), "client": client, "replies": writer}
        script = pathlib.Path(__file__).parents[1] / "clients/node/provider.cjs"
        self.process = subprocess.Popen(
            [os.environ["LOCKSTEP_TEST_NODE"], script, json.dumps(settings)], stdin=subprocess.PIPE, text=True, pass_fds=[writer],
            env={**os.environ, "NODE_PATH": os.environ["LOCKSTEP_TEST_NODE_MODULES"]})
        os.close(writer)
        self.replies = os.fdopen(reader)
        self.command("listen")

    def command(self, name, argument=None):
        print(json.dumps([name, argument]), file=self.process.stdin, flush=True)
        return json.loads(self.replies.readline())

    def stop(self):
        self.process.stdin.close()
        self.process.wait(SECONDS_MAX)

    def connect(self):
        options = ["--client-id", "lockstep", "--name", self.name, "--thumbprint", self.thumbprint]
        if self.client_secret:
            (self.directory / "secret").write_text(f"{self.client_secret}\n")
            options += ["--client-secret-file", self.directory / "secret"]
        lockstep("sso", "connect", self.url, *options, "--scope", "email", "--scope", "groups", account=self.account)

    def role(self, name, group):
        trust = {"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity", "Principal": {"Federated": self.arn},
                 "Condition": {"ForAnyValue:StringEquals": {f"{self.host}:groups": group}}}
        iam = service(self.root)
        created = iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))
        iam.PutRolePolicy(RoleName=name, PolicyName="read", PolicyDocument=policy(["secretsmanager:*", "cloudtrail:*", "sts:*"]))
        return created["Role"]["Arn"]

    def person(self, *groups, **claims):
        """Adds a person. Returns the login, which is also the e-mail address."""
        login = f"ada-{uuid.uuid4().hex[:8]}@example.com"
        self.command("person", {"login": login, "claims": {"email": login, "email_verified": True, "groups": groups, **claims}})
        return login

    def visit(self, url, login):
        """Submits the provider's forms as a browser does. Returns the redirect to the client, or None after the device flow."""
        class StayAtProvider(urllib.request.HTTPRedirectHandler):
            def redirect_request(_, *arguments):
                return super().redirect_request(*arguments) if arguments[-1].startswith(f"{self.url}/") else None

        cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
        opener = urllib.request.build_opener(StayAtProvider, cookies, urllib.request.HTTPSHandler(context=self.tls))
        fields = None
        for _ in range(6):
            try:
                page = opener.open(url, fields, SECONDS_MAX).read().decode()
            except urllib.error.HTTPError as error:
                if error.status == 303:
                    return error.headers["Location"]
                raise wires.Refused(error.status, error.read().decode()) from error
            if "Sign-in Success" in page:
                return None
            url = urllib.parse.urljoin(url, re.search('<form[^>]* action="(.*?)"', page)[1])
            hidden = dict(re.findall('type="hidden" name="(.*?)" value="(.*?)"', page))
            fields = urllib.parse.urlencode({**hidden, "login": login, "password": "any"}).encode()
        raise AssertionError(f"the provider's pages do not end: {page}")

    def start(self, redirect=CONSOLE_CALLBACK):
        return call("StartSignIn", Account=self.account, Url=self.url, RedirectUri=redirect)

    def authorize(self, login):
        """Returns the members of FinishSignIn."""
        started = self.start()
        return {"Flow": started["Flow"], "Callback": urllib.parse.urlsplit(self.visit(started["AuthorizationUrl"], login)).query}

    def sign_in(self, login):
        return call("FinishSignIn", **self.authorize(login))


def serve(*arguments):
    provider = Provider(*arguments)
    try:
        provider.connect()
        provider.reader, provider.auditor = provider.role("Reader", "developers"), provider.role("Auditor", "auditors")
        provider.root.secrets.CreateSecret(Name=SECRET, SecretString=VALUE)
        yield provider
    finally:
        provider.stop()


@pytest.fixture(scope="session")
def provider(tmp_path_factory):
    """The cluster's account is a confidential client of this provider. The secret needs encoding in HTTP Basic."""
    yield from serve(tmp_path_factory.mktemp("provider"), ACCOUNT, "Example Corp", f"{uuid.uuid4().hex}+/:%")


@pytest.fixture(scope="session")
def partner(tmp_path_factory):
    """Another account is a public client of this provider."""
    yield from serve(tmp_path_factory.mktemp("partner"), OTHER_ACCOUNT, MARKUP)


@pytest.fixture(scope="session")
def zones():
    zones = Zones()
    yield zones
    zones.close()


@pytest.fixture
def kill_leader(zones):
    """A function that kills the leader. The node starts again after the test."""
    killed = []

    def kill():
        killed.append(leader())
        zones.kill(killed[-1])

    yield kill
    for place in killed:
        zones.start(place)
    wait_for(are_ready)
