"""Public certificates from a private CA that stands for the public one: domains are validated by DNS and by e-mail."""

import re
import urllib.error
import urllib.parse
import urllib.request

import authorities
import pytest
from conftest import ENDPOINT, make_client
from domain_owner import Dns, Mailboxes
from openssl import openssl
from ports import free_port
from suspension import suspended
from test_acm_requests import ACTIONS, described
from test_development import clock
from waiting import SECONDS_MAX, wait_for
from wires import Aws, code_of, refusal
from zones import Zones, are_ready, leader

DNS_PORT, MAIL_PORT = free_port(), free_port()
CONFIG = """
[public_certificates]
issuer = "{authority}"

[public_certificates.mail]
url = "smtp://127.0.0.1:{port}"
from = "Certificates <certificates@example.net>"
"""


@pytest.fixture(scope="module")
def domains():
    server = Dns(DNS_PORT)
    yield server
    server.close()


@pytest.fixture(scope="module")
def mailboxes():
    server = Mailboxes(MAIL_PORT)
    yield server
    server.close()


@pytest.fixture(scope="module", autouse=True)
def zones(domains, mailboxes):
    """The servers start first: another program could take their ports meanwhile."""
    authority = authorities.root(Aws(), "EC_prime256v1", "SHA256WITHECDSA")
    Aws().pca.CreatePermission(CertificateAuthorityArn=authority, Principal="acm.amazonaws.com", Actions=ACTIONS)
    zones = Zones()
    zones.configure(CONFIG.format(authority=authority, port=MAIL_PORT), DNS_PORT)
    yield zones
    zones.close()


def request(wire, name, method="DNS", **arguments):
    return wire.acm.RequestCertificate(
        DomainName=name, ValidationMethod=method, KeyAlgorithm="EC_prime256v1", **arguments)["CertificateArn"]


def status(wire, arn):
    return wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]["Status"]


def record_of(wire, arn):
    detail = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]
    return detail["DomainValidationOptions"][0]["ResourceRecord"]


def test_one_record_validates_a_domain_and_its_wildcard(wire, domains, unique, tmp_path):
    name = f"{unique}.example.com"
    arn = request(wire, name, SubjectAlternativeNames=[f"*.{name}"], Options={"Export": "ENABLED"})
    detail = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]
    own, wildcard = detail["DomainValidationOptions"]
    assert own["ResourceRecord"] == wildcard["ResourceRecord"] and own["ValidationStatus"] == "PENDING_VALIDATION"
    assert code_of(wire.acm.GetCertificate, CertificateArn=arn) == "RequestInProgressException"
    domains.add(own["ResourceRecord"])
    make_client("acm").get_waiter("certificate_validated").wait(CertificateArn=arn, WaiterConfig={"Delay": 1, "MaxAttempts": SECONDS_MAX})
    exported = wire.acm.ExportCertificate(CertificateArn=arn, Passphrase=b"hunter2")
    files = {"leaf": exported["Certificate"].encode(), "chain": exported["CertificateChain"].encode()}
    assert b"leaf: OK" in openssl(tmp_path, "verify", "-CAfile", "chain", "leaf", **files)
    # The record stays, so that another request needs nothing more.
    assert described(wire, request(wire, name))["Status"] == "ISSUED"
    assert wire.acm.RevokeCertificate(CertificateArn=arn, RevocationReason="SUPERSEDED") == {"CertificateArn": arn}


def open_link(link, data=None):
    """The status and the text of the page at a link. The cluster's own port leads to a node that is there."""
    try:
        answer = urllib.request.urlopen(ENDPOINT + urllib.parse.urlparse(link).path, data, timeout=30)
    except urllib.error.HTTPError as error:
        answer = error
    return answer.status, answer.read().decode()


def test_the_owner_of_a_domain_approves_by_e_mail(wire, mailboxes, unique):
    name, parent = f"www.{unique}.example.com", f"{unique}.example.com"
    options = [{"DomainName": name, "ValidationDomain": parent}]
    arn = request(wire, name, "EMAIL", DomainValidationOptions=options)
    mine = lambda: [email for email in mailboxes.emails if arn.rsplit("/", 1)[1] in email[1]]
    (recipients, text), *_ = wait_for(mine)
    expected = [f"{box}@{parent}" for box in ("admin", "administrator", "hostmaster", "postmaster", "webmaster")]
    detail = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]["DomainValidationOptions"][0]
    assert sorted(recipients) == expected == sorted(detail["ValidationEmails"])

    resend = {"CertificateArn": arn, "Domain": name, "ValidationDomain": name}
    wire.acm.ResendValidationEmail(**resend)
    wait_for(lambda: f"admin@{name}" in mine()[-1][0])
    for changed, code in [
        ({"Domain": "example.org"}, "InvalidDomainValidationOptionsException"),
        ({"ValidationDomain": "example.org"}, "InvalidDomainValidationOptionsException"),
        ({"CertificateArn": arn[:-4] + "0000"}, "ResourceNotFoundException"),
        ({"CertificateArn": arn.replace(":acm:", ":kms:")}, "ValidationException"),
    ]:
        assert code_of(wire.acm.ResendValidationEmail, **{**resend, **changed}) == code, changed

    link = re.search(r"http\S+/certificate-approval/\S+", text).group()
    code, page = open_link(link)
    assert code == 200 and name in page and status(wire, arn) == "PENDING_VALIDATION"
    assert open_link(link[:-1] + ("A" if link[-1] != "A" else "B"), b"")[0] == 404
    with suspended():
        assert (open_link(link)[0], open_link(link, b"")[0]) == (403, 403)
    assert open_link(link, b"")[0] == 200
    assert described(wire, arn)["Status"] == "ISSUED"
    assert open_link(link, b"")[0] == 404
    assert refusal(wire.acm.ResendValidationEmail, **resend)[0] == "InvalidStateException"


def test_a_certificate_is_issued_although_the_leader_dies(zones, domains, unique):
    wire = Aws()
    arn = request(wire, f"{unique}.example.com")
    record, killed = record_of(wire, arn), leader()
    zones.kill(killed)
    domains.add(record)
    zones.start(killed)
    wait_for(are_ready)
    assert described(wire, arn)["Status"] == "ISSUED"


def test_a_renewal_waits_for_a_record_that_is_gone(domains, unique):
    wire = Aws()
    arn = request(wire, f"{unique}.example.com", Options={"Export": "ENABLED"})
    record = record_of(wire, arn)
    domains.add(record)
    first = described(wire, arn)
    wire.acm.ExportCertificate(CertificateArn=arn, Passphrase=b"hunter2")
    domains.remove(record)
    forgotten = request(wire, f"other.{unique}.example.com")
    clock("137d")
    detail = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]
    assert detail["RenewalEligibility"] == "ELIGIBLE" and "RenewalSummary" not in detail
    assert status(wire, forgotten) == "VALIDATION_TIMED_OUT"
    clock("2d")
    waits = described(wire, arn, lambda detail: "RenewalSummary" in detail)["RenewalSummary"]
    assert waits["RenewalStatus"] == "PENDING_VALIDATION"
    assert waits["DomainValidationOptions"][0]["ValidationStatus"] == "PENDING_VALIDATION"
    domains.add(record)
    clock("1h")
    renewed = described(wire, arn, lambda detail: detail["RenewalSummary"]["RenewalStatus"] == "SUCCESS")
    assert renewed["Serial"] != first["Serial"] and renewed["CertificateArn"] == arn
