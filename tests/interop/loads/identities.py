"""Gives the role `app` an OpenID Connect provider and a trust anchor, writes the token and the certificate, and serves the provider.

The provider is a mock of OpenID Connect Discovery 1.0. It needs the credentials of an administrator, and its own address as the argument.
"""

import base64
import http.server
import json
import ssl
import sys
import time
from pathlib import Path

import boto3
import issuers
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding

HOST, ACCOUNT = "provider.example", "111122223333"
ISSUER = f"https://{HOST}"


def encode(data):
    return base64.urlsafe_b64encode(json.dumps(data).encode() if isinstance(data, dict) else data).decode().rstrip("=")


root, signer, key = issuers.Authority("root"), issuers.rsa_key(), issuers.curve_key()
claims = {"iss": ISSUER, "sub": "workload", "aud": "lockstep", "exp": int(time.time()) + 3600}
signed = f"{encode({'alg': 'RS256', 'kid': 'a'})}.{encode(claims)}"
Path("token").write_text(f"{signed}.{encode(signer.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256()))}\n")
Path("app.pem").write_bytes(issuers.pem(root.sign(x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "app")]), key, [
    (x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.CLIENT_AUTH]), False)])))
Path("app.key").write_bytes(issuers.key_pem(key))
certificate, server_key = root.server(HOST)
Path("provider.pem").write_bytes(issuers.key_pem(server_key) + issuers.pem(certificate, root.certificate))

iam, anywhere = boto3.client("iam"), boto3.client("rolesanywhere")
provider = iam.create_open_id_connect_provider(
    Url=ISSUER, ClientIDList=["lockstep"], ThumbprintList=[root.certificate.fingerprint(hashes.SHA1()).hex()])
principal = {"AWS": ACCOUNT, "Federated": provider["OpenIDConnectProviderArn"], "Service": "rolesanywhere.amazonaws.com"}
trust = {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Principal": principal, "Action": "sts:*"}}
iam.update_assume_role_policy(RoleName="app", PolicyDocument=json.dumps(trust))
source = {"sourceType": "CERTIFICATE_BUNDLE", "sourceData": {"x509CertificateData": issuers.pem(root.certificate).decode()}}
anywhere.create_trust_anchor(name="app", source=source, enabled=True)
anywhere.create_profile(name="app", roleArns=[f"arn:aws:iam::{ACCOUNT}:role/app"], enabled=True)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        public = {"kid": "a", "kty": "RSA", "e": "AQAB", "n": encode(signer.public_key().public_numbers().n.to_bytes(256))}
        body = json.dumps({"keys": [public]} if self.path == "/keys" else {"issuer": ISSUER, "jwks_uri": f"{ISSUER}/keys"}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), http.server.ThreadingHTTPServer((sys.argv[1], 443), Handler)
context.load_cert_chain("provider.pem")
server.socket = context.wrap_socket(server.socket, server_side=True)
Path("serving").touch()
server.serve_forever()
