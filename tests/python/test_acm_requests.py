"""Certificates that Certificate Manager gets from a private CA: requested, exported, renewed and revoked."""

import identities
import pytest
from authorities import root
from openssl import openssl
from waiting import wait_for
from wires import code_of, other_account, refusal

ACTIONS = ["IssueCertificate", "GetCertificate", "ListPermissions"]
PENDING = "PENDING_VALIDATION"


@pytest.fixture
def authority(wire):
    arn = root(wire, "EC_prime256v1", "SHA256WITHECDSA")
    wire.pca.CreatePermission(CertificateAuthorityArn=arn, Principal="acm.amazonaws.com", Actions=ACTIONS)
    return arn


def described(wire, arn, is_there=lambda detail: detail["Status"] != PENDING):
    """Returns the certificate as soon as the condition is true."""
    return wait_for(lambda: wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"], is_there)


def request(wire, authority, name, **arguments):
    arguments = {"DomainName": name, "CertificateAuthorityArn": authority, "KeyAlgorithm": "EC_prime256v1", **arguments}
    return wire.acm.RequestCertificate(**arguments)["CertificateArn"]


def test_a_private_certificate_is_issued_exported_and_renewed(wire, authority, unique, tmp_path):
    names = [f"{unique}.example.com", f"*.{unique}.example.com"]
    arn = request(wire, authority, names[0], SubjectAlternativeNames=names[1:], IdempotencyToken=unique)
    assert request(wire, authority, names[0], SubjectAlternativeNames=names[1:], IdempotencyToken=unique) == arn
    detail = described(wire, arn)
    assert (detail["Status"], detail["Type"], detail["SubjectAlternativeNames"]) == ("ISSUED", "PRIVATE", names)
    assert (detail["CertificateAuthorityArn"], detail["RenewalEligibility"]) == (authority, "INELIGIBLE")
    assert code_of(wire.acm.RenewCertificate, CertificateArn=arn) == "ValidationException"

    exported = wire.acm.ExportCertificate(CertificateArn=arn, Passphrase=b"hunter2")
    files = {"leaf": exported["Certificate"].encode(), "chain": exported["CertificateChain"].encode(),
             "key": exported["PrivateKey"].encode()}
    assert b"leaf: OK" in openssl(tmp_path, "verify", "-CAfile", "chain", "leaf", **files)
    own = openssl(tmp_path, "pkey", "-in", "key", "-passin", "pass:hunter2", "-pubout")
    assert own == openssl(tmp_path, "x509", "-in", "leaf", "-noout", "-pubkey")
    assert code_of(wire.acm.ExportCertificate, CertificateArn=arn, Passphrase=b"pa$$") == "ValidationException"

    assert described(wire, arn)["RenewalEligibility"] == "ELIGIBLE"
    wire.acm.RenewCertificate(CertificateArn=arn)
    renewed = described(wire, arn, lambda found: found["Serial"] != detail["Serial"])
    assert renewed["RenewalSummary"]["RenewalStatus"] == "SUCCESS" and renewed["Status"] == "ISSUED"


def test_a_renewal_needs_a_permission_and_the_first_certificate_does_not(wire, unique):
    arn = request(wire, root(wire, "EC_prime256v1", "SHA256WITHECDSA"), f"{unique}.example.com")
    assert described(wire, arn)["Status"] == "ISSUED"
    wire.acm.ExportCertificate(CertificateArn=arn, Passphrase=b"hunter2")
    wire.acm.RenewCertificate(CertificateArn=arn)
    renewal = described(wire, arn, lambda found: "RenewalStatusReason" in found["RenewalSummary"])["RenewalSummary"]
    assert (renewal["RenewalStatus"], renewal["RenewalStatusReason"]) == ("PENDING_AUTO_RENEWAL", "PCA_ACCESS_DENIED")


def test_the_first_certificate_needs_the_rights_of_its_requester(wire, unique):
    # It ends before a certificate would. Only a caller with permission may learn that.
    authority = root(wire, "EC_prime256v1", "SHA256WITHECDSA", days=30)
    unknown, (stranger, _) = authority[:-12] + "0" * 12, other_account(wire)
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    iam.PutUserPolicy(UserName=unique, PolicyName="p", PolicyDocument=identities.policy("acm:*"))
    key = iam.CreateAccessKey(UserName=unique)["AccessKey"]
    user = type(wire)(key["SecretAccessKey"], key["AccessKeyId"])
    for caller, named, admits, reason in [
        (user, authority, False, "PCA_ACCESS_DENIED"),
        (wire, authority, False, "PCA_INVALID_DURATION"),
        (user, authority, True, "PCA_ACCESS_DENIED"),
        (wire, unknown, False, "PCA_RESOURCE_NOT_FOUND"),
        (stranger, authority, False, "PCA_ACCESS_DENIED"),
        (stranger, unknown, False, "PCA_ACCESS_DENIED"),
    ]:
        if admits:
            wire.pca.CreatePermission(CertificateAuthorityArn=named, Principal="acm.amazonaws.com", Actions=ACTIONS)
        arn = request(caller, named, f"{unique}.example.com")
        detail = described(caller, arn)
        assert (detail["Status"], detail["FailureReason"]) == ("FAILED", reason), (caller is wire, named)
        assert code_of(caller.acm.GetCertificate, CertificateArn=arn) == "ValidationException"


def test_a_private_certificate_is_revoked(wire, authority, unique):
    arn = request(wire, authority, f"{unique}.example.com")
    described(wire, arn)
    assert wire.acm.RevokeCertificate(CertificateArn=arn, RevocationReason="SUPERSEDED") == {"CertificateArn": arn}
    detail = wire.acm.DescribeCertificate(CertificateArn=arn)["Certificate"]
    assert (detail["Status"], detail["RevocationReason"]) == ("REVOKED", "SUPERSEDED")
    assert code_of(wire.acm.RevokeCertificate, CertificateArn=arn, RevocationReason="SUPERSEDED") == "ConflictException"


def test_requests_that_are_refused(wire, authority, unique):
    name = f"{unique}.example.com"
    other = [{"DomainName": name, "ValidationDomain": "example.org"}]
    for arguments, code in [
        ({"DomainName": f"{'a' * 60}.example.com"}, "InvalidDomainValidationOptionsException"),
        ({"KeyAlgorithm": "RSA_4096"}, "InvalidParameterException"),
        ({"ValidationMethod": "HTTP"}, "InvalidParameterException"),
        ({"SubjectAlternativeNames": [f"{number}.{name}" for number in range(10)]}, "LimitExceededException"),
        ({"Tags": [{"Key": "aws:a"}]}, "InvalidTagException"),
        ({"Options": {"Export": "DISABLED"}}, "ValidationException"),
    ]:
        assert code_of(request, wire=wire, authority=authority, **{"name": name, **arguments}) == code, arguments
    assert refusal(wire.acm.RequestCertificate, DomainName=name, DomainValidationOptions=other)[0] == (
        "InvalidDomainValidationOptionsException")


def test_amazons_n2_roots_are_rejected_and_select_nothing(wire, authority, unique):
    described(wire, request(wire, authority, f"{unique}.example.com", KeyAlgorithm="RSA_2048"))
    for members in ({"RootHierarchyType": "N2_AMAZON_MANAGED"}, {"CertificateUsage": "CLIENT_AUTH_ONLY"}):
        assert refusal(wire.acm.RequestCertificate, DomainName="a.example.com", ValidationMethod="DNS", **members) == (
            "ValidationException", "Lockstep does not offer RootHierarchyType and CertificateUsage.")
    assert wire.acm.ListCertificates()["CertificateSummaryList"]
    assert wire.acm.ListCertificates(RootHierarchyTypes=["N2_AMAZON_MANAGED"])["CertificateSummaryList"] == []
    of_root = {"Filter": {"AcmCertificateMetadataFilter": {"RootHierarchyType": "N2_AMAZON_MANAGED"}}}
    assert not wire.acm.SearchCertificates(FilterStatement=of_root).get("Results")
