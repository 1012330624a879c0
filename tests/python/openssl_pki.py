"""Keys, signing requests and certificates as OpenSSL's commands produce them."""

import dataclasses
import functools
import pathlib
import tempfile

from openssl import openssl

KEYS = {
    "rsa": "RSA -pkeyopt rsa_keygen_bits:2048",
    "rsa1024": "RSA -pkeyopt rsa_keygen_bits:1024",
    "rsa-pss": "RSA-PSS -pkeyopt rsa_keygen_bits:2048",
    "explicit": "EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit",
    "ed25519": "ED25519",
    "ed448": "ED448",
}
PSS = "-sigopt rsa_padding_mode:pss"
AUTHORITY = "basicConstraints=critical,CA:TRUE"
SERVER = "subjectAltName=DNS:www.example.com"


def run(command: str, **files: bytes) -> bytes:
    """Runs a command of OpenSSL in a directory with these files, and returns its output."""
    with tempfile.TemporaryDirectory() as directory:
        return bytes(openssl(pathlib.Path(directory), *command.split(), **files))


@functools.cache
def key(kind: str, owner: str = "") -> bytes:
    """Returns a key of a kind in KEYS, or on a curve. Each owner has one of each kind."""
    return run("genpkey -algorithm " + KEYS.get(kind, f"EC -pkeyopt ec_paramgen_curve:{kind}"))


def request(private_key: bytes, name: str = "www.example.com", options: str = "", **files: bytes) -> bytes:
    return run(f"req -new -key key -subj /CN={name} {options}", key=private_key, **files)


@dataclasses.dataclass
class Holder:
    """A certificate and its private key."""

    certificate: bytes
    key: bytes

    def sign(self, csr: bytes, extensions: str, options: str = "", days: int = 30) -> bytes:
        files = {"csr": csr, "ca": self.certificate, "key": self.key, "extensions": extensions.encode()}
        return run(f"x509 -req -in csr -CA ca -CAkey key -days {days} -extfile extensions {options}", **files)

    def issue(self, kind: str = "P-256", name: str = "www.example.com", extensions: str = SERVER, options: str = "") -> "Holder":
        own = key(kind, name)
        return Holder(self.sign(request(own, name), extensions, options), own)


def self_signed(kind: str, options: str = "", name: str = "root", extensions: str = AUTHORITY) -> Holder:
    own = key(kind, name)
    files = {"csr": request(own, name), "key": own, "extensions": extensions.encode()}
    return Holder(run(f"x509 -req -in csr -key key -days 60 -extfile extensions {options}", **files), own)


def version_1(name: str) -> Holder:
    """Returns a self-signed certificate of X.509 version 1."""
    own = key("P-256", name)
    certificate = run("x509 -req -in csr -key key -days 60", csr=request(own, name), key=own)
    if b"Version: 1" not in run("x509 -in own -noout -text", own=certificate):  # OpenSSL 3.2 and later
        certificate = run(f"req -new -x509v1 -config /dev/null -key key -subj /CN={name} -days 60", key=own)
    return Holder(certificate, own)


#: What editors and other tools do to PEM files.
LAYOUTS = {
    "crlf": lambda text: text.replace(b"\n", b"\r\n"),
    "byte order marks": lambda text: text.replace(b"-----BEGIN", b"\xef\xbb\xbf-----BEGIN"),
    "indented": lambda text: b"  " + text.replace(b"\n", b" \n  "),
    "no last line ends": lambda text: text.replace(b"-----\n-----", b"----------").rstrip(),
    "latin-1 around": lambda text: b"Bag Attributes\n    friendlyName: M\xfcller\n" + text + b"\n\n# end\n",
}
