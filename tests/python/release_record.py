"""Creates resources and credentials for the archive of a release. release_replay.py uses them with each later version.

tests/cluster/recorded.rs runs both scripts.
"""

import datetime
import http.server
import ipaddress
import json
import os
import pathlib
import ssl
import threading
import time
import urllib.parse

import authorities
import identities
import issuers
import jwt
import release_record_level_4
import release_record_level_5
import stacks
import trust_anchors
import wires
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from release_calls import (
    IAM,
    PARAMETER,
    ROOT,
    VALUE,
    assume,
    caller,
    changes_until,
    create_role,
    create_watched,
    lockstep,
    post,
    stack_template,
    watch,
)
from waiting import wait_for

SETTINGS = json.loads(os.environ["LOCKSTEP_SETTINGS"])
EC = ("EC_prime256v1", "SHA256WITHECDSA")


def test_record(tmp_path):
    # The peer cluster accepts the root user's key once it has copied the identities.
    peer = Peer(region=SETTINGS["peer"]["region"])
    wait_for(peer.kms.ListKeys)

    ROOT.ssm.PutParameter(Name=PARAMETER, Type="String", Value=VALUE)
    session = record_session()
    resources = {
        "session": session,
        "bearer_tokens": {"root": lockstep("token", "--service", "ssm"), "session": lockstep("token", wire=caller(session["credentials"]))},
        "stack": record_stack(),
        "sign_in": record_sign_in(tmp_path),
        "trust_anchor": record_trust_anchor(),
        "secret_replica": record_secret_replica(),
        "regional_secret": record_regional_secret(),
        "ca_replicas": record_ca_replicas(peer),
        "watch": {service: record_watch(service) for service in ("ssm", "secretsmanager")},
        # Before level 4, which has to make the last change of an identity.
        "level_5": release_record_level_5.record(),
    }

    provider = Provider(SETTINGS["provider_address"], tmp_path)
    resources["level_4"] = release_record_level_4.record(tmp_path, provider, peer)
    provider.shutdown()
    pathlib.Path(SETTINGS["output"]).write_text(json.dumps(resources, default=str))


def record_session():
    """A session that a managed policy limits to GetParameter."""
    user = IAM.CreateUser(UserName="release")["User"]["Arn"]
    role = create_role("release-session", identities.trust(user))
    policy = IAM.CreatePolicy(PolicyName="release", PolicyDocument=identities.policy("ssm:GetParameter"))["Policy"]["Arn"]
    sts = wires.Service(identities.signer(IAM, "release"), "sts")
    assumed = sts.AssumeRole(RoleArn=role, RoleSessionName="release", PolicyArns=[{"arn": policy}])
    return {"credentials": assumed["Credentials"], "policy": policy}


def record_stack():
    """A stack with a service role, an export, a hidden parameter and a pending change set."""
    stack = stacks.Stack("release")
    role = create_role("release-stack", json.dumps(stacks.trusting("cloudformation")))
    assert stack.create(stack_template("first"), Parameters=stacks.values(Password="first"), RoleARN=role) == "CREATE_COMPLETE"

    change_set = {"StackName": stack.name, "ChangeSetName": "pending"}
    stack.api.CreateChangeSet(**change_set, TemplateBody=stack_template("second"), Parameters=stacks.values(Password="second"))
    wait_for(lambda: stack.api.DescribeChangeSet(**change_set)["ExecutionStatus"] == "AVAILABLE")
    return {"id": stack.id, "resources": stack.ids(), "events": [event["EventId"] for event in stack.events()]}


class ProviderHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = self.server.url
        if self.path == "/keys":
            key = jwt.algorithms.RSAAlgorithm.to_jwk(self.server.key.public_key(), as_dict=True)
            self.respond({"keys": [key | {"kid": "1"}]})
        else:
            self.respond({"issuer": url, "jwks_uri": f"{url}/keys", "authorization_endpoint": url, "token_endpoint": f"{url}/token"})

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        token = self.server.token(aud="lockstep", **json.loads(form["code"]))
        self.respond({"access_token": "a", "token_type": "Bearer", "id_token": token})

    def respond(self, document):
        body = json.dumps(document).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Provider(http.server.ThreadingHTTPServer):
    """An OpenID provider whose authorization code is the claims. That of sso.py needs a development cluster."""

    def __init__(self, address, directory):
        super().__init__((address, 0), ProviderHandler)
        self.host = f"{address}:{self.server_port}"
        self.url = f"https://{self.host}"
        self.key = issuers.rsa_key()

        authority = issuers.Authority("provider CA")
        self.thumbprint = authority.certificate.fingerprint(hashes.SHA1()).hex()
        names = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(address))])
        certificate = authority.sign(x509.Name.from_rfc4514_string("CN=provider"), self.key, [(names, False)])
        (directory / "server.pem").write_bytes(issuers.key_pem(self.key) + issuers.pem(certificate, authority.certificate))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(directory / "server.pem")
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def token(self, **claims):
        """Returns a signed ID token."""
        now = int(time.time())
        return jwt.encode({"iss": self.url, "iat": now, "exp": now + 600, **claims}, self.key, "RS256", {"kid": "1"})

    def sign_in(self, person):
        started = post("LockstepSignIn.StartSignIn", {"Url": self.url, "RedirectUri": "http://localhost:8251/callback"})
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(started["AuthorizationUrl"]).query))
        claims = {"sub": person, "nonce": query["nonce"], "groups": ["developers"]}
        callback = urllib.parse.urlencode({"state": query["state"], "code": json.dumps(claims)})
        return post("LockstepSignIn.FinishSignIn", {"Flow": started["Flow"], "Callback": callback})["SignInToken"]


def record_sign_in(directory):
    """Three people with a sign-in and a session each. One signs out, and one is revoked."""
    provider = Provider(SETTINGS["provider_address"], directory)
    (directory / "secret").write_text("client secret")
    client = ["--client-id", "lockstep", "--client-secret-file", directory / "secret"]
    lockstep("sso", "connect", provider.url, *client, "--name", "Recorded", "--thumbprint", provider.thumbprint)

    principal = {"Federated": f"arn:aws:iam::{wires.ACCOUNT}:oidc-provider/{provider.host}"}
    condition = {"ForAnyValue:StringEquals": {f"{provider.host}:groups": "developers"}}
    trust = stacks.allow("sts:AssumeRoleWithWebIdentity", Principal=principal, Condition=condition)
    role = create_role("release-sign-in", json.dumps(trust))

    tokens = {person: provider.sign_in(person) for person in ("active", "signed-out", "revoked")}
    sessions = {person: assume(token, role) for person, token in tokens.items()}
    post("LockstepSignIn.EndSignIn", {"SignInToken": tokens["signed-out"]})
    lockstep("sessions", "revoke", "--person", "revoked")
    provider.shutdown()
    return {"url": provider.url, "role": role, "tokens": tokens, "sessions": sessions}


def record_trust_anchor():
    """A trust anchor with a profile, a session, and a revocation list that has one of two certificates."""
    authority = issuers.Authority("workloads", root := issuers.Authority("release"))
    trusted = trust_anchors.Trusted("release-anchor", root)
    key, valid = trust_anchors.client(authority)
    _, revoked = trust_anchors.client(authority, key=key)

    now = datetime.datetime.now(datetime.UTC)
    entry = x509.RevokedCertificateBuilder(revoked.serial_number, now).build()
    crl = x509.CertificateRevocationListBuilder(authority.name, now, now + issuers.DAY).add_revoked_certificate(entry)
    data = issuers.pem(crl.sign(authority.key, hashes.SHA256()))
    ROOT.anywhere.ImportCrl(name="release", crlData=data, trustAnchorArn=trusted.anchor, enabled=True)
    return {
        "members": trusted.members(),
        "key": issuers.key_pem(key).decode(),
        "valid": issuers.pem(valid, authority.certificate).decode(),
        "revoked": issuers.pem(revoked, authority.certificate).decode(),
        "session": trust_anchors.create_session("aws", key, [valid, authority.certificate], trusted.members()),
    }


def record_secret_replica():
    access_key, secret_key = SETTINGS["other_account_key"]
    credentials = {"AccessKeyId": access_key, "SecretAccessKey": secret_key}
    other = caller(credentials)
    key = wires.create_key(other)["Arn"]
    other.kms.CreateGrant(KeyId=key, GranteePrincipal=wires.ACCOUNT, Operations=["Encrypt"])

    primary = ROOT.secrets.CreateSecret(Name="release/primary", SecretString=VALUE)["ARN"]
    replica = other.secrets.CreateSecret(Name="release/replica", CrossAccountPrimaryARN=primary, KmsKeyId=key)["ARN"]
    link = ROOT.secrets.AssociateCrossAccountReplica(SecretId=primary, CrossAccountReplicaARN=replica, ReplicaRestriction="NoRestriction")
    assert link["ReplicationStatus"] == "InSync"
    return {"primary": primary, "replica": replica, "credentials": credentials}


def record_regional_secret():
    """A secret with a replica in the other Region. It stores its requester: a session with a managed policy."""
    user = IAM.GetUser(UserName="release")["User"]["Arn"]
    role = create_role("release-replication", identities.trust(user))
    policies = [{"arn": "arn:aws:iam::aws:policy/SecretsManagerReadWrite"}]
    assumed = identities.signer(IAM, "release").call("sts", "AssumeRole", RoleArn=role, RoleSessionName="release", PolicyArns=policies)

    region = SETTINGS["peer"]["region"]
    secrets = identities.session(assumed).secrets
    arn = secrets.CreateSecret(Name="release/regional", SecretString=VALUE, AddReplicaRegions=[{"Region": region}])["ARN"]
    replica = wait_for(lambda: secrets.DescribeSecret(SecretId=arn)["ReplicationStatus"][0], lambda now: now["Status"] != "InProgress")
    assert replica["Status"] == "InSync", replica
    return {"arn": arn, "region": region}


class Peer(wires.Aws):
    """Calls the cluster of the other Region."""

    data = SETTINGS["peer"]["data"]

    def client(self, service):
        session = wires.session(self.access_key, self.secret_key, region=self.region)
        return session.client(service, endpoint_url=SETTINGS["peer"]["endpoint"])


def record_ca_replicas(peer):
    """The recorded cluster has the primary of one CA, and the replica of another."""
    return {"outgoing": replicate_ca(ROOT, peer.region), "incoming": replicate_ca(peer, ROOT.region)}


def replicate_ca(wire, region):
    primary = authorities.root(wire, *EC)
    replica = wire.pca.CreateCertificateAuthorityReplica(CertificateAuthorityArn=primary, ReplicaRegion=region)["Replica"]["Arn"]
    wait_for(lambda: wire.pca.ListCertificateAuthorityReplicas(CertificateAuthorityArn=primary)["Replicas"][0]["Status"] == "ACTIVE")
    certificate = wire.pca.GetCertificateAuthorityCertificate(CertificateAuthorityArn=primary)["Certificate"]
    return {"primary": primary, "replica": replica, "certificate": certificate}


def record_watch(service):
    with watch(service) as messages:
        next(messages)
        for name in ("first", "second", "third"):
            create_watched(service, name)
        changes = changes_until(messages, "third")
    assert len(changes) == 3
    return changes
