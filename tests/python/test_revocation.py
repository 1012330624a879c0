"""Revocation lists and OCSP, as OpenSSL sees them. For a development cluster; LOCKSTEP_REVOCATION names the port of one of its nodes."""

import os
import subprocess
import urllib.error
import urllib.parse
import urllib.request

import authorities
import pytest
from cryptography import x509
from openssl import openssl
from openssl_pki import AUTHORITY, key, run, self_signed
from wires import refusal

SERVER = os.environ["LOCKSTEP_REVOCATION"]
EC = ("EC_prime256v1", "SHA256WITHECDSA")
CA_EXTENSIONS = f"{AUTHORITY}\nkeyUsage=critical,keyCertSign,cRLSign"
PARTITIONED = {"CrlType": "PARTITIONED"}


@pytest.fixture(params=["COMPLETE", "PARTITIONED"])
def authority(request, wire):
    lists = {"Enabled": True, "ExpirationInDays": 7, "S3BucketName": "lists", "CrlType": request.param}
    configuration = {"CrlConfiguration": lists, "OcspConfiguration": {"Enabled": True}}
    arn = authorities.create(wire, "ROOT", "EC_prime256v1", "SHA256WITHECDSA", RevocationConfiguration=configuration)
    authorities.activate(wire, arn, arn, "RootCACertificate", days=3650)
    return arn


def revocation_list(leaf, by_name=True):
    """The list that a certificate names, from a node. `by_name` asks as if the host in the certificate resolved to the node."""
    (point,) = leaf.extensions.get_extension_for_class(x509.CRLDistributionPoints).value
    url = urllib.parse.urlparse(point.full_name[0].value)
    request = urllib.request.Request(SERVER + url.path, headers={"Host": url.netloc} if by_name else {})
    return urllib.request.urlopen(request, timeout=30).read()


def settings(**members):
    """Returns a RevocationConfiguration with OCSP and lists."""
    lists = {"Enabled": True, "ExpirationInDays": 7, "S3BucketName": "lists", **members}
    return {"CrlConfiguration": lists, "OcspConfiguration": {"Enabled": True}}


def verdict(issued, chain=None, by_name=True):
    """Returns `good` or `revoked`, if OpenSSL says so by both the certificate's list and OCSP."""
    leaf = issued["Certificate"].encode()
    listed = run("crl -inform DER -in list", list=revocation_list(x509.load_pem_x509_certificate(leaf), by_name))
    files = {"leaf": leaf, "chain": chain or issued["CertificateChain"].encode(), "list": listed}
    try:
        run("verify -crl_check -CAfile chain -CRLfile list leaf", **files)
        by_list = "good"
    except subprocess.CalledProcessError as failure:
        assert b"certificate revoked" in failure.stderr, failure.stderr
        by_list = "revoked"

    assert f"leaf: {by_list}" in run(f"ocsp -issuer chain -cert leaf -url {SERVER} -CAfile chain", **files).decode()
    return by_list


def revoke(wire, authority, issued):
    serial = x509.load_pem_x509_certificate(issued["Certificate"].encode()).serial_number
    wire.pca.RevokeCertificate(CertificateAuthorityArn=authority, RevocationReason="SUPERSEDED", CertificateSerial=f"{serial:x}")


def test_openssl_sees_a_revocation_at_once(wire, authority, tmp_path):
    issued = authorities.issue(wire, authority, authorities.end_entity("a.example"))
    leaf, chain = issued["Certificate"].encode(), issued["CertificateChain"].encode()
    certificate = x509.load_pem_x509_certificate(leaf)

    def status():
        answer = openssl(tmp_path, "ocsp", "-issuer", "chain", "-cert", "leaf", "-url", SERVER, "-CAfile", "chain",
                         chain=chain, leaf=leaf)
        return answer.decode().split("leaf: ")[1].split()[0]

    def listed():
        found = revocation_list(certificate)
        openssl(tmp_path, "crl", "-inform", "DER", "-in", "list", "-CAfile", "chain", "-noout", list=found, chain=chain)
        parsed = x509.load_der_x509_crl(found)
        assert parsed.is_signature_valid(x509.load_pem_x509_certificates(chain)[0].public_key())
        return parsed.get_revoked_certificate_by_serial_number(certificate.serial_number) is not None

    assert (status(), listed()) == ("good", False)
    wire.pca.RevokeCertificate(CertificateAuthorityArn=authority, RevocationReason="SUPERSEDED",
                               CertificateSerial=f"{certificate.serial_number:x}")
    assert (status(), listed()) == ("revoked", True)
    assert urllib.request.urlopen(urllib.request.Request(SERVER + "/", data=b"x"), timeout=30).read() == b"0\x03\n\x01\x01"


@pytest.mark.parametrize(("before", "after"), [
    ({}, PARTITIONED),
    (PARTITIONED, {}),
    ({}, {"CustomPath": "moved"}),
    (PARTITIONED, {**PARTITIONED, "CustomPath": "moved"}),
    (PARTITIONED, {**PARTITIONED, "CustomCname": "crl.example.com"}),
], ids=["to partitions", "from partitions", "path", "path of partitions", "host of partitions"])
def test_earlier_certificates_keep_their_list_when_the_settings_change(wire, before, after):
    arn = authorities.create(wire, "ROOT", *EC, RevocationConfiguration=settings(**before))
    authorities.activate(wire, arn, arn, "RootCACertificate")
    earlier = authorities.issue(wire, arn, authorities.end_entity("a.example"))
    wire.pca.UpdateCertificateAuthority(CertificateAuthorityArn=arn, RevocationConfiguration=settings(**after))
    later = authorities.issue(wire, arn, authorities.end_entity("b.example"))
    assert (verdict(earlier), verdict(later)) == ("good", "good")

    revoke(wire, arn, earlier)
    assert (verdict(earlier), verdict(later)) == ("revoked", "good")
    revoke(wire, arn, later)
    assert (verdict(later), verdict(later, by_name=False)) == ("revoked", "revoked")

    wire.pca.UpdateCertificateAuthority(CertificateAuthorityArn=arn, RevocationConfiguration={"CrlConfiguration": {"Enabled": False}})
    with pytest.raises(urllib.error.HTTPError, match="404"):
        verdict(later)


def request_with_subject(name, mask):
    """Returns a signing request whose common name has one of these string types."""
    config = f"[req]\nprompt=no\nstring_mask=MASK:{mask}\ndistinguished_name=name\n[name]\nCN={name}"
    return run("req -new -key key -config config", key=key("P-256"), config=config.encode())


@pytest.mark.parametrize(("change", "expected"), [
    ({"name": "other"}, "subject of the present one"),
    ({"mask": "0x2"}, "string types"),
    ({"extensions": f"{CA_EXTENSIONS}\nsubjectKeyIdentifier=01:02:03:04"}, "subject key identifier"),
    ({"extensions": f"{AUTHORITY}\nkeyUsage=critical,keyCertSign"}, "cRLSign"),
], ids=["subject", "string type", "key identifier", "key usage"])
def test_a_renewed_certificate_of_an_authority_must_fit_earlier_certificates(wire, change, expected):
    arn = authorities.create(wire, "SUBORDINATE", *EC, RevocationConfiguration=settings())
    csr = wire.pca.GetCertificateAuthorityCsr(CertificateAuthorityArn=arn)["Csr"].encode()
    outside = self_signed("P-256", extensions=CA_EXTENSIONS)

    def install(name="issuing", mask="0x2000", extensions=CA_EXTENSIONS, days=45):
        """Imports a certificate for the authority's key, and returns it with the root."""
        certificate = run(f"x509 -req -in named -force_pubkey public -CA ca -CAkey key -days {days} -extfile extensions",
                          named=request_with_subject(name, mask), public=run("req -in csr -noout -pubkey", csr=csr),
                          ca=outside.certificate, key=outside.key, extensions=extensions.encode())
        wire.pca.ImportCertificateAuthorityCertificate(
            CertificateAuthorityArn=arn, Certificate=certificate, CertificateChain=outside.certificate)
        return certificate + outside.certificate

    # Until it has issued a certificate, anything can change.
    install()
    install(**change)
    install()
    earlier = authorities.issue(wire, arn, authorities.end_entity("a.example"))
    code, message = refusal(install, **change)
    assert code == "CertificateMismatchException" and expected in message, message
    assert verdict(earlier) == "good"

    renewed = install(days=50)
    assert (verdict(earlier), verdict(earlier, renewed)) == ("good", "good")
    revoke(wire, arn, earlier)
    assert (verdict(earlier), verdict(earlier, renewed)) == ("revoked", "revoked")
