"""Public certificates from an ACME server: Let's Encrypt's Pebble. Its challenges are answered in a zone that the cluster may change."""

import json
import os
import shutil
import ssl
import subprocess
import urllib.request

import pytest
from cryptography import x509
from databases import certify
from domain_owner import Dns
from openssl import openssl
from ports import free_port
from test_acm_requests import described
from waiting import wait_for
from wires import Aws, code_of
from zones import Zones

PEBBLE = os.environ.get("LOCKSTEP_TEST_PEBBLE") or shutil.which("pebble")
DNS_PORT, ACME_PORT, ROOTS_PORT = free_port(), free_port(), free_port()
KEY = 'key "lockstep" {\n\talgorithm hmac-sha256;\n\tsecret "bG9ja3N0ZXAtbG9ja3N0ZXAtbG9ja3N0ZXA=";\n};\n'
CONFIG = """
[public_certificates]
issuer = "https://localhost:{port}/dir"
contact = "operator@example.net"
ca = "{folder}/authority.pem"
zone = {{ name = "acme.example.net", server = "127.0.0.1:{dns}", key = "{folder}/dns.key" }}
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("pebble")
    certify(folder, folder / "authority.pem")
    (folder / "dns.key").write_text(KEY)
    return folder


@pytest.fixture(scope="module")
def domains():
    server = Dns(DNS_PORT, {"lockstep.": "bG9ja3N0ZXAtbG9ja3N0ZXAtbG9ja3N0ZXA="})
    yield server
    server.close()


@pytest.fixture(scope="module")
def pebble(folder, domains):
    """The URL at which Pebble shows its root certificate."""
    address, management = f"127.0.0.1:{ACME_PORT}", f"127.0.0.1:{ROOTS_PORT}"
    files = {"certificate": str(folder / "server.pem"), "privateKey": str(folder / "server.key")}
    config = {"listenAddress": address, "managementListenAddress": management, "httpPort": 5002, "tlsPort": 5001, **files}
    (folder / "pebble.json").write_text(json.dumps({"pebble": config}))
    command = [PEBBLE, "-config", folder / "pebble.json", "-dnsserver", f"127.0.0.1:{DNS_PORT}"]
    # By default it refuses one nonce of 20, to test clients. One request of 8,000 would fail three times in a row.
    process = subprocess.Popen(command, env={**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0"})
    try:
        wait_for(lambda: fetch(folder, f"https://localhost:{ACME_PORT}/dir"))
        wait_for(lambda: fetch(folder, f"https://localhost:{ROOTS_PORT}/roots/0"))
        yield f"https://localhost:{ROOTS_PORT}"
    finally:
        process.terminate()
        process.wait()


def fetch(folder, url):
    """Content of a page of Pebble."""
    trusting = ssl.create_default_context(cafile=folder / "authority.pem")
    return urllib.request.urlopen(url, context=trusting, timeout=60).read()


@pytest.fixture(scope="module")
def zones(folder, pebble):
    zones = Zones()
    zones.configure(CONFIG.format(port=ACME_PORT, dns=DNS_PORT, folder=folder), DNS_PORT)
    yield zones
    zones.close()


def test_an_acme_server_issues_public_certificates(wire, zones, folder, domains, pebble, unique, tmp_path):
    name = f"{unique}.example.com"
    arn = wire.acm.RequestCertificate(DomainName=name, SubjectAlternativeNames=[f"*.{name}"], ValidationMethod="DNS",
                                      Options={"Export": "ENABLED"})["CertificateArn"]
    detail = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]
    record = detail["DomainValidationOptions"][0]["ResourceRecord"]
    assert record["Name"] == f"_acme-challenge.{name}." and record["Value"].endswith(".acme.example.net.")
    domains.add(record)
    detail = described(wire, arn)
    assert detail["Status"] == "ISSUED", detail
    assert not [place for place in domains.records if place[1] == "TXT"], "answers to challenges are removed"

    exported = wire.acm.ExportCertificate(CertificateArn=arn, Passphrase=b"hunter2")
    (leaf,) = x509.load_pem_x509_certificates(exported["Certificate"].encode())
    names = leaf.extensions.get_extension_for_class(x509.SubjectAlternativeName).value.get_values_for_type(x509.DNSName)
    assert sorted(names) == sorted([name, f"*.{name}"])
    root = fetch(folder, f"{pebble}/roots/0")
    files = {"leaf": exported["Certificate"].encode(), "chain": exported["CertificateChain"].encode(), "root": root}
    assert b"leaf: OK" in openssl(tmp_path, "verify", "-CAfile", "root", "-untrusted", "chain", "leaf", **files)

    assert wire.acm.RevokeCertificate(CertificateArn=arn, RevocationReason="SUPERSEDED") == {"CertificateArn": arn}
    serial = f"{leaf.serial_number:x}"
    assert json.loads(fetch(folder, f"{pebble}/cert-status-by-serial/{serial}"))["Status"] == "Revoked"


def test_e_mails_are_refused(zones, unique):
    assert code_of(Aws().acm.RequestCertificate, DomainName=f"{unique}.example.com", ValidationMethod="EMAIL") == (
        "InvalidParameterException")
