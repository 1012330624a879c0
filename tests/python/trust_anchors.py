"""Trust anchors with their roles, and CreateSession. botocore cannot sign it.

https://docs.aws.amazon.com/rolesanywhere/latest/userguide/authentication-sign-process.html
"""

import base64
import dataclasses
import datetime
import hashlib
import json
import os
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request

import grpc
import identities
import issuers
import protos
import wires
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from google.protobuf import json_format, message_factory

ADMIN = wires.Aws()
SPIFFE = "spiffe://example/app"
TLS = ssl.create_default_context(cafile=os.environ.get("AWS_CA_BUNDLE"))


def client(issuer, name="app", extensions=(), key=None, **validity):
    """Returns a key and its certificate."""
    key, subject = key or issuers.curve_key(), x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    names = x509.SubjectAlternativeName([x509.UniformResourceIdentifier(f"spiffe://example/{name}")])
    return key, issuer.sign(subject, key, [(names, False), *extensions], **validity)


def trust(anchor, tag="x509SAN/URI", value=SPIFFE):
    condition = {"ArnEquals": {"aws:SourceArn": anchor}, "StringEquals": {f"aws:PrincipalTag/{tag}": value}}
    return json.dumps({"Version": "2012-10-17", "Statement": {
        "Effect": "Allow", "Principal": {"Service": "rolesanywhere.amazonaws.com"}, "Condition": condition,
        "Action": ["sts:AssumeRole", "sts:TagSession", "sts:SetSourceIdentity"]}})


class Trusted:
    """A trust anchor, and a role with its profile."""

    def __init__(self, name, source, wire=ADMIN, **rule):
        if isinstance(source, issuers.Authority):
            source = {"sourceType": "CERTIFICATE_BUNDLE", "sourceData": {"x509CertificateData": issuers.pem(source.certificate).decode()}}
        self.anchor = wire.anywhere.CreateTrustAnchor(name=name, source=source, enabled=True)["trustAnchor"]["trustAnchorArn"]
        self.role = wire.call("iam", "CreateRole", RoleName=name, AssumeRolePolicyDocument=trust(self.anchor, **rule))["Role"]["Arn"]
        wire.call("iam", "PutRolePolicy", RoleName=name, PolicyName="p", PolicyDocument=identities.policy(["ssm:*", "kms:*"]))
        self.profile = wire.anywhere.CreateProfile(name=name, roleArns=[self.role], enabled=True)["profile"]["profileArn"]

    def members(self):
        return {"trustAnchorArn": self.anchor, "profileArn": self.profile, "roleArn": self.role}


@dataclasses.dataclass
class Signer:
    key: object
    serial: int
    certificates: list
    algorithm: str
    age_minutes: int = 0
    signed_suffix: bytes = b""

    def headers(self, path, query, body):
        now = (datetime.datetime.now(datetime.UTC) - datetime.timedelta(minutes=self.age_minutes)).strftime("%Y%m%dT%H%M%SZ")
        own = [("x-amz-date", now), ("x-amz-x509", self.certificates[0]), ("x-amz-x509-chain", ",".join(self.certificates[1:]))]
        lines = "".join(f"{name}:{value}\n" for name, value in [("host", protos.AUTHORITY), *own])
        names, scope = ";".join(["host", *dict(own)]), f"{now[:8]}/{wires.REGION}/rolesanywhere/aws4_request"
        canonical = f"POST\n{path}\n{query}\n{lines}\n{names}\n{hashlib.sha256(body + self.signed_suffix).hexdigest()}"
        text = f"{self.algorithm}\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}".encode()
        scheme = (padding.PKCS1v15(), hashes.SHA256()) if isinstance(self.key, rsa.RSAPrivateKey) else (ec.ECDSA(hashes.SHA256()),)
        parameters = f"Credential={self.serial}/{scope}, SignedHeaders={names}, Signature={self.key.sign(text, *scheme).hex()}"
        return [*own, ("authorization", f"{self.algorithm} {parameters}")]


def bad_signatures():
    """Returns changes of the Signer of an EC key, each with a part of its error."""
    return [
        ({"key": issuers.curve_key()}, "Invalid signature"),
        ({"signed_suffix": b" "}, "Invalid signature"),
        ({"algorithm": "AWS4-X509-RSA-SHA256"}, "has not signed it with AWS4-X509-RSA-SHA256"),
        ({"algorithm": "AWS4-X509-NONE"}, "Unsupported AWS 'algorithm'"),
        ({"algorithm": "AWS4-HMAC-SHA256"}, "needs a signature by the key of a certificate"),
        ({"serial": 7}, "serial number"),
        ({"age_minutes": 10}, "Signature expired"),
        ({"age_minutes": -10}, "Signature not yet current"),
        ({"certificates": ["AAAA", "AAAA"]}, "it is malformed"),
        ({"certificates": ["*", "AAAA"]}, "DER in Base64"),
        ({"certificates": ["AAAA"] * 7}, "too many certificates"),
    ]


def create_session(wire, key, chain, members, change=None):
    """Returns the session, or raises wires.Refused."""
    certificates = [base64.b64encode(one.public_bytes(serialization.Encoding.DER)).decode() for one in chain]
    algorithm = f"AWS4-X509-{'RSA' if isinstance(key, rsa.RSAPrivateKey) else 'ECDSA'}-SHA256"
    signer = dataclasses.replace(Signer(key, chain[0].serial_number, certificates, algorithm), **change or {})
    # test_operation_lists.py knows only the operations of botocore's model.
    wires.note("rolesanywhere", "CreateSession", wire, "offered")
    for attempt in range(1, wires.ATTEMPTS + 1):
        try:
            (session,) = {"aws": send_rest, "grpc": send_grpc}[wire](signer, members)["credentialSet"]
        except wires.Refused as refused:
            if refused.code in wires.BUSY and attempt < wires.ATTEMPTS:
                time.sleep(wires.PAUSE_SECONDS)
                continue
            wires.note("rolesanywhere", "CreateSession", wire, "refusal", refused.code)
            raise
        wires.note("rolesanywhere", "CreateSession", wire, "success")
        return session


def send_rest(signer, members):
    """Sends the ARNs in the query string, as AWS's credential helper does."""
    query = urllib.parse.urlencode(sorted((name, value) for name, value in members.items() if name.endswith("Arn")))
    body = json.dumps({name: value for name, value in members.items() if not name.endswith("Arn")}).encode()
    headers = {"Content-Type": "application/json", **dict(signer.headers("/sessions", query, body))}
    request = urllib.request.Request(f"{protos.ENDPOINT}/sessions?{query}", body, headers)
    try:
        with urllib.request.urlopen(request, timeout=60, context=TLS) as response:
            assert response.status == 201
            return json.load(response)
    except urllib.error.HTTPError as error:
        assert error.code != 500
        raise wires.Refused(error.headers["x-amzn-errortype"], json.load(error)["message"]) from None


def send_grpc(signer, members):
    method = wires.grpc_service("rolesanywhere").methods_by_name["CreateSession"]
    request, response = map(message_factory.GetMessageClass, (method.input_type, method.output_type))
    path, body = f"/{method.containing_service.full_name}/CreateSession", protos.serialize(json_format.ParseDict(members, request()))
    with grpc.insecure_channel(protos.AUTHORITY) as channel:
        try:
            created = channel.unary_unary(path)(body, timeout=60, metadata=signer.headers(path, "", body))
        except grpc.RpcError as error:
            code, _, text = protos.error_of(error)
            raise wires.Refused(code, text) from None
    return json_format.MessageToDict(response.FromString(created))
