"""An external key store proxy, written from AWS's specification of the protocol, version 1. Only for tests, because its
keys are public.

`python xks_proxy.py PORT KEY...` runs it until it is killed. It prints its endpoint and each request. A number on its
standard input delays the following responses by this many seconds.

https://github.com/aws/aws-kms-xksproxy-api-spec
"""

import base64
import contextlib
import datetime
import hashlib
import hmac
import json
import os
import re
import sys
import time

import web_servers
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

ACCESS_KEY_ID = "LOCKSTEPTESTPROXY234"
SECRET = "FYtE5EFA5FT0mCc3DrGUe2sti527BitkQ0Zr9MO9fvE"
METADATA = b"version=1"
STATUS = {
    "AuthenticationFailedException": 401, "AccessDeniedException": 403, "KeyNotFoundException": 404,
    "InvalidUriPathException": 404, "ThrottlingException": 429, "InternalException": 500,
    "UnsupportedOperationException": 501, "DependencyTimeoutException": 503,
}


class Refused(Exception):
    """An error, by its name in the specification."""


class Proxy:
    """A proxy on this machine. `failure` makes every request fail, and `delay` makes it wait. `port` 0 chooses a free
    port. `tls` is an SSLContext, and needs port 443."""

    def __init__(self, port=0, note=lambda operation: None, tls=None):
        self.keys, self.disabled, self.requests = {}, set(), []
        self.failure, self.delay, self.note = None, 0, note
        self.server = web_servers.start(handler(self), port, tls)
        self.endpoint = "https://localhost" if tls else f"http://localhost:{self.server.server_port}"

    def add_key(self, name):
        self.keys[name] = AESGCM(hashlib.sha256(name.encode()).digest())  # the key is the same after a restart
        return name

    def answer(self, path, body):
        """Returns the response to an authentic request."""
        self.requests.append((path.rsplit("/", 1)[1], body["requestMetadata"]))
        self.note(self.requests[-1][0])
        time.sleep(self.delay)
        if self.failure:
            raise Refused(self.failure)
        if re.search("/kms/xks/v1/health$", path):
            manager = {"id": "1", "model": "memory", "healthStatus": "ACTIVE"}
            return {"xksProxyFleetSize": 1, "xksProxyVendor": "Lockstep", "xksProxyModel": "test",
                    "ekmVendor": "Lockstep", "ekmFleetDetails": [manager]}
        parts = re.search("/kms/xks/v1/keys/([^/]+)/(metadata|encrypt|decrypt)$", path)
        if not parts:
            raise Refused("InvalidUriPathException")
        name, operation = parts.groups()
        if name not in self.keys:
            raise Refused("KeyNotFoundException")
        if operation == "metadata":
            status = "DISABLED" if name in self.disabled else "ENABLED"
            return {"keySpec": "AES_256", "keyUsage": ["ENCRYPT", "DECRYPT"], "keyStatus": status}
        if name in self.disabled:
            raise Refused("InvalidStateException")
        assert body["encryptionAlgorithm"] == "AES_GCM"
        return getattr(self, operation)(self.keys[name], body)

    @staticmethod
    def encrypt(key, body):
        aad, iv = base64.b64decode(body.get("additionalAuthenticatedData", "")), os.urandom(12)
        sealed = key.encrypt(iv, base64.b64decode(body["plaintext"]), binding(aad, METADATA))
        ciphertext, tag = sealed[:-16], sealed[-16:]
        integrity = hashlib.sha256(aad + METADATA + iv + ciphertext + tag).digest()
        parts = {"ciphertext": ciphertext, "ciphertextMetadata": METADATA, "initializationVector": iv,
                 "authenticationTag": tag, "ciphertextDataIntegrityValue": integrity}
        return {part: base64.b64encode(value).decode() for part, value in parts.items()}

    @staticmethod
    def decrypt(key, body):
        names = "additionalAuthenticatedData", "ciphertextMetadata", "initializationVector", "ciphertext", "authenticationTag"
        aad, metadata, iv, ciphertext, tag = (base64.b64decode(body.get(name, "")) for name in names)
        try:
            plaintext = key.decrypt(iv, ciphertext + tag, binding(aad, metadata))
        except InvalidTag:
            raise Refused("InvalidCiphertextException") from None
        return {"plaintext": base64.b64encode(plaintext).decode()}


def binding(aad, metadata):
    return len(aad).to_bytes(2, "big") + aad + len(metadata).to_bytes(1, "big") + metadata


def check_signature(path, headers, body):
    """Verifies Signature Version 4 over host, date and body."""
    pattern = "AWS4-HMAC-SHA256 Credential=([^/]+)/([^/]+)/([^/]+)/kms-xks-proxy/aws4_request, SignedHeaders=([^,]+), Signature=(.+)"
    credential, day, region, signed, signature = re.fullmatch(pattern, headers["Authorization"]).groups()
    sent = datetime.datetime.strptime(headers["X-Amz-Date"], "%Y%m%dT%H%M%SZ").replace(tzinfo=datetime.timezone.utc)
    is_recent = abs(datetime.datetime.now(datetime.timezone.utc) - sent) < datetime.timedelta(minutes=5)
    covered = "".join(f"{name}:{headers[name]}\n" for name in signed.split(";"))
    canonical = f"POST\n{path}\n\n{covered}\n{signed}\n{hashlib.sha256(body).hexdigest()}"
    scope = f"{day}/{region}/kms-xks-proxy/aws4_request"
    text = f"AWS4-HMAC-SHA256\n{headers['X-Amz-Date']}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"
    key = ("AWS4" + SECRET).encode()
    for part in (*scope.split("/"), text):
        key = hmac.digest(key, part.encode(), "sha256")
    if not (is_recent and {"host", "x-amz-date"} <= set(signed.split(";"))
            and credential == ACCESS_KEY_ID and hmac.compare_digest(key.hex(), signature)):
        raise Refused("AuthenticationFailedException")


def handler(proxy):
    class Handler(web_servers.Handler):
        protocol_version = "HTTP/1.1"

        def do_POST(self):
            body = self.body()
            try:
                check_signature(self.path, self.headers, body)
                status, answer = 200, proxy.answer(self.path, json.loads(body))
            except Refused as refused:
                status, answer = STATUS.get(str(refused), 400), {"errorName": str(refused)}
            with contextlib.suppress(ConnectionError):  # the client does not wait forever
                self.answer(json.dumps(answer).encode(), status, {"Content-Type": "application/json"})

    return Handler


def main(port, *keys):
    def tell(text):
        print(text, flush=True)
    proxy = Proxy(int(port), tell)
    for key in keys:
        proxy.add_key(key)
    tell(proxy.endpoint)
    for line in sys.stdin:
        proxy.delay = float(line)
        tell("delayed")


if __name__ == "__main__":
    main(*sys.argv[1:])
