"""Every way to become a role, and every way to call as one, at a development cluster with TLS and a VPC endpoint.

PYTEST_DONT_REWRITE: scripts import this plugin before pytest loads it.
"""

import dataclasses
import http.client
import json
import os
import ssl
import subprocess
import tomllib
import urllib.parse
import uuid

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import identities
import issuers
import protos
import pytest
import sso
import trust_anchors
import wires
from ports import free_port
from stacks import Stack, parameter, template
from zones import FOLDER, PROGRAM

ADDRESS, AGENT = "127.0.0.2", "sweep"
VPCE, VPC = "vpce-1a2b3c4d", "vpc-1a2b3c4d"
PROBED = ["kms:DescribeKey", "ssm:PutParameter"]


@pytest.fixture(scope="session", autouse=True)
def routes(zones):
    """The two ports of the last node. All other calls go to the first node."""
    authority = issuers.Authority("nodes")
    certificate, key = authority.server("localhost", key=issuers.curve_key())
    files = {"ca": issuers.pem(authority.certificate), "node": issuers.pem(certificate), "key": issuers.key_pem(key)}
    for name, content in files.items():
        (FOLDER / f"{name}.pem").write_bytes(content)
        (FOLDER / f"{name}.pem").chmod(0o600)
    first, *_, last = sorted((FOLDER / "data").glob("*.toml"))
    port = free_port()
    tls = f'\n[tls]\ncertificate = "{FOLDER}/node.pem"\nkey = "{FOLDER}/key.pem"\nclient_certificates = true\n'
    last.write_text(f'{last.read_text()}{tls}[[endpoints]]\nid = "{VPCE}"\nvpc = "{VPC}"\nlisten = "127.0.0.1:{port}"\n')
    zones.restart()
    protos.AUTHORITY, main = (tomllib.loads(config.read_text())["listen"]["clients"] for config in (first, last))
    protos.ENDPOINT = sso.ENDPOINT = f"http://{protos.AUTHORITY}"
    return {"main": int(main.split(":")[1]), "endpoint": port}


def send(port, method, path, headers, body=b"", certificate=None):
    tls = ssl.create_default_context(cafile=FOLDER / "ca.pem")
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if certificate:
        tls.load_cert_chain(certificate)
    connection = http.client.HTTPSConnection("localhost", port, context=tls, source_address=(ADDRESS, 0), timeout=60)
    connection.request(method, path, body, {"User-Agent": AGENT, **headers})
    response = connection.getresponse()
    text = response.read().decode()
    connection.close()
    assert response.status < 500, text
    return response.status, text


def signed(caller, port, service, headers, body):
    request = botocore.awsrequest.AWSRequest("POST", f"https://localhost:{port}/", headers, body)
    credentials = botocore.credentials.Credentials(caller.access_key, caller.secret_key, caller.session_token)
    botocore.auth.SigV4Auth(credentials, service, wires.REGION).add_auth(request)
    return dict(request.headers)


def token(caller, command):
    variables = {"AWS_ACCESS_KEY_ID": caller.access_key, "AWS_SECRET_ACCESS_KEY": caller.secret_key, "AWS_REGION": wires.REGION}
    variables |= {"AWS_ENDPOINT_URL": protos.ENDPOINT} | ({"AWS_SESSION_TOKEN": caller.session_token} if caller.session_token else {})
    return subprocess.check_output([PROGRAM, command], env=os.environ | variables, text=True).strip()


DESCRIBE = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": "TrentService.DescribeKey"}
KEY = json.dumps({"KeyId": "alias/probe"}).encode()


# Each of these returns a probe: a function that calls at a port, and returns True if the call was allowed.
def by_signature(caller):
    return lambda port: send(port, "POST", "/", signed(caller, port, "kms", DESCRIBE, KEY), KEY)[0] == 200


def by_bearer_token(caller):
    headers = DESCRIBE | {"Authorization": f"Bearer {token(caller, 'token')}"}
    return lambda port: send(port, "POST", "/", headers, KEY)[0] == 200


def by_vault_token(caller):
    headers = {"X-Vault-Token": token(caller, "vault-token")}
    return lambda port: send(port, "GET", "/v1/transit/keys/probe", headers)[0] == 200


def by_certificate(path, role):
    return lambda port: send(port, "POST", "/", DESCRIBE | {"lockstep-role-arn": role}, KEY, path)[0] == 200


def by_stack(caller, **members):
    def probe(port):
        name = f"s{uuid.uuid4().hex}"
        form = {"Action": "CreateStack", "Version": "2010-05-15", "StackName": name, "TemplateBody": template({"A": parameter(f"/{name}")})}
        body = urllib.parse.urlencode(form | members).encode()
        headers = signed(caller, port, "cloudformation", {"Content-Type": "application/x-www-form-urlencoded"}, body)
        return send(port, "POST", "/", headers, body)[0] == 200 and Stack(name).wait() == "CREATE_COMPLETE"

    return probe


@dataclasses.dataclass
class Origin:
    caller: wires.Aws
    person: str


class Role:
    """A role that everything can assume, with a session from each origin."""

    def __init__(self, name, provider):
        self.name, self.provider, self.iam = name, provider, identities.service()
        authority = issuers.Authority(name)
        self.anchored = trust_anchors.Trusted(name, authority)
        self.arn = self.anchored.role
        self.trust()
        self.iam.PutRolePolicy(RoleName=name, PolicyName="p", PolicyDocument=identities.policy("*"))
        self.iam.AddClientIDToOpenIDConnectProvider(OpenIDConnectProviderArn=provider.arn, ClientID="lockstep")

        key, certificate = trust_anchors.client(authority, name)
        self.certificate = FOLDER / f"{name}.pem"
        self.certificate.write_bytes(issuers.key_pem(key) + issuers.pem(certificate))
        self.create_session = lambda: trust_anchors.create_session("aws", key, [certificate], self.anchored.members())
        issued = self.create_session()["credentials"]
        login = provider.person("developers")
        provider.command("fault", {"claims": {"https://aws.amazon.com/source_identity": f"web-{name}"}})
        self.sign_in = provider.sign_in(login)
        provider.command("fault", {})
        self.iam.CreateUser(UserName=name)
        self.user = identities.signer(self.iam, name)
        self.origins = {
            "access key": Origin(chain(self.user, self.arn, SourceIdentity=name), name),
            "certificate": Origin(wires.Aws(issued["secretAccessKey"], issued["accessKeyId"], issued["sessionToken"]), f"CN={name}"),
            "sign-in": Origin(sso.assume(self.sign_in, self.arn), login),
            "web identity": Origin(self.by_id_token(), f"web-{name}"),
        }

    def by_id_token(self):
        members = {"RoleArn": self.arn, "RoleSessionName": "web", "WebIdentityToken": self.provider.command("idToken")}
        return identities.session(wires.Aws().call("sts", "AssumeRoleWithWebIdentity", **members))

    def trust(self, **denied):
        services = ["rolesanywhere.amazonaws.com", "cloudformation.amazonaws.com"]
        allowed = {"Effect": "Allow", "Action": "sts:*", "Principal": {"AWS": "*", "Service": services, "Federated": self.provider.arn}}
        statements = [allowed, allowed | {"Effect": "Deny", "Condition": denied}] if denied else [allowed]
        self.iam.UpdateAssumeRolePolicy(RoleName=self.name, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": statements}))

    def deny(self, *conditions):
        statements = [{"Effect": "Deny", "Action": PROBED, "Resource": "*", "Condition": condition} for condition in conditions]
        document = json.dumps({"Version": "2012-10-17", "Statement": statements})
        self.iam.PutRolePolicy(RoleName=self.name, PolicyName="deny", PolicyDocument=document)


def chain(caller, role, **members):
    return identities.session(caller.call("sts", "AssumeRole", RoleArn=role, RoleSessionName="chained", **members))
