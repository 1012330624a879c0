"""Private CA: authorities, their certificates, and the certificates that they issue. OpenSSL verifies every chain."""

import json
import re

import pytest
from authorities import TEMPLATE, activate, create, end_entity, issue, root, text, verify
from cryptography import x509
from dilithium_py.ml_dsa import ML_DSA_65
from openssl import openssl
from pyasn1.codec.der.decoder import decode as decode_der
from wires import ACCOUNT, REGION, code_of, flatten, other_account, refusal

EC = ("EC_prime256v1", "SHA256WITHECDSA")
ALGORITHMS = [EC, ("EC_secp384r1", "SHA384WITHECDSA"), ("EC_secp521r1", "SHA256WITHECDSA"), ("RSA_2048", "SHA256WITHRSA"),
              ("RSA_2048", "SHA512WITHRSA_PSS")]


@pytest.mark.parametrize("key, algorithm", ALGORITHMS)
def test_a_chain_of_three_is_verified_by_openssl(wire, tmp_path, key, algorithm):
    top = root(wire, key, algorithm)
    middle = create(wire, "SUBORDINATE", key, algorithm)
    activate(wire, middle, top, "SubordinateCACertificate_PathLen0")
    issued = issue(wire, middle, end_entity("a.example.com"))
    assert verify(tmp_path, issued) == "a.example.com"
    own = wire.pca.GetCertificateAuthorityCertificate(CertificateAuthorityArn=middle)
    assert issued["CertificateChain"] == own["Certificate"] + "\n" + own["CertificateChain"]
    assert "CertificateChain" not in wire.pca.GetCertificateAuthorityCertificate(CertificateAuthorityArn=top)
    described = wire.pca.DescribeCertificateAuthority(CertificateAuthorityArn=middle)["CertificateAuthority"]
    assert (described["Status"], described["Type"], described["OwnerAccount"]) == ("ACTIVE", "SUBORDINATE", ACCOUNT)
    assert described["Serial"] == str(x509.load_pem_x509_certificate(own["Certificate"].encode()).serial_number)


def test_an_authority_signs_with_ml_dsa(wire):
    top = root(wire, "ML_DSA_65", "ML_DSA_65")
    certificate = issue(wire, top, end_entity("a.example.com"), SigningAlgorithm="ML_DSA_65")
    leaf = x509.load_pem_x509_certificate(certificate["Certificate"].encode())
    issuer = x509.load_pem_x509_certificate(certificate["CertificateChain"].encode())
    # cryptography does not support the keys of ML-DSA.
    public_key = decode_der(issuer.tbs_certificate_bytes)[0][6][1].asOctets()
    assert ML_DSA_65.verify(public_key, leaf.tbs_certificate_bytes, leaf.signature)


def test_a_certificate_is_as_its_template_says(wire, tmp_path):
    top = root(wire, *EC)
    csr = end_entity("csr.example.com")
    shown = text(tmp_path, issue(wire, top, csr)["Certificate"])
    assert "CA:FALSE" in shown and "TLS Web Server Authentication, TLS Web Client Authentication" in shown
    assert "DNS:csr.example.com" in shown and "CN = csr.example.com" in shown
    added = {
        "Subject": {"CommonName": "api.example.com", "Country": "DE"},
        "Extensions": {
            "KeyUsage": {"DigitalSignature": True, "KeyAgreement": True},
            "ExtendedKeyUsage": [{"ExtendedKeyUsageType": "CODE_SIGNING"}, {"ExtendedKeyUsageObjectIdentifier": "1.2.3.4"}],
            "SubjectAlternativeNames": [{"DnsName": "api.example.com"}, {"IpAddress": "10.0.0.1"}],
            "CertificatePolicies": [{"CertPolicyId": "1.2.3", "PolicyQualifiers": [
                {"PolicyQualifierId": "CPS", "Qualifier": {"CpsUri": "https://example.com/cps"}}]}],
            "CustomExtensions": [{"ObjectIdentifier": "1.2.3.5", "Value": "BAEB", "Critical": False}],
        },
    }
    blank = issue(wire, top, csr, TemplateArn=TEMPLATE.format("BlankEndEntityCertificate_APIPassthrough"), ApiPassthrough=added)
    shown = text(tmp_path, blank["Certificate"])
    for part in ("CN = api.example.com", "DNS:api.example.com, IP Address:10.0.0.1", "Digital Signature, Key Agreement",
                 "Code Signing, 1.2.3.4", "https://example.com/cps", "1.2.3.5"):
        assert part in shown, f"{part} is not in {shown}"
    assert "csr.example.com" not in shown
    assert verify(tmp_path, blank) == "api.example.com"


def test_certificates_name_where_revocations_are_told(wire, tmp_path):
    top = root(wire, *EC)
    configuration = {
        "CrlConfiguration": {"Enabled": True, "ExpirationInDays": 7, "S3BucketName": "lists", "CustomCname": "crl.example.com"},
        "OcspConfiguration": {"Enabled": True, "OcspCustomCname": "ocsp.example.com"},
    }
    wire.pca.UpdateCertificateAuthority(CertificateAuthorityArn=top, RevocationConfiguration=configuration)
    described = wire.pca.DescribeCertificateAuthority(CertificateAuthorityArn=top)["CertificateAuthority"]
    configuration["CrlConfiguration"]["S3ObjectAcl"] = "PUBLIC_READ"
    assert described["RevocationConfiguration"] == configuration
    issued = issue(wire, top, end_entity("a.example.com"))
    shown = text(tmp_path, issued["Certificate"])
    assert f"URI:http://crl.example.com/crl/{top.split('/')[-1]}.crl" in shown and "OCSP - URI:http://ocsp.example.com" in shown

    serial = re.search(r"Serial Number:\s+([0-9a-f:]+)", shown).group(1)
    revoke = {"CertificateAuthorityArn": top, "CertificateSerial": serial, "RevocationReason": "SUPERSEDED"}
    wire.pca.RevokeCertificate(**revoke)
    assert code_of(wire.pca.RevokeCertificate, **revoke) == "RequestAlreadyProcessedException"
    own = {**revoke, "CertificateSerial": f"{int(described['Serial']):x}"}
    assert code_of(wire.pca.RevokeCertificate, **own) == "InvalidRequestException"


def test_an_authority_is_disabled_deleted_and_restored(wire):
    top = root(wire, *EC)
    named = {"CertificateAuthorityArn": top}
    status = lambda: wire.pca.DescribeCertificateAuthority(**named)["CertificateAuthority"]["Status"]
    assert code_of(wire.pca.DeleteCertificateAuthority, **named) == "InvalidStateException"
    assert code_of(wire.pca.RestoreCertificateAuthority, **named) == "InvalidStateException"
    wire.pca.UpdateCertificateAuthority(**named, Status="DISABLED")
    assert code_of(issue, wire=wire, authority=top, csr=end_entity("a")) == "InvalidStateException"
    wire.pca.DeleteCertificateAuthority(**named, PermanentDeletionTimeInDays=7)
    assert status() == "DELETED"
    assert refusal(wire.pca.UpdateCertificateAuthority, **named, Status="ACTIVE") == (
        "InvalidStateException", "The certificate authority must be in the ACTIVE or DISABLED state to be updated")
    assert code_of(wire.pca.GetCertificateAuthorityCsr, **named) == "InvalidStateException"
    assert code_of(wire.pca.GetCertificateAuthorityCertificate, **named) == "InvalidStateException"
    wire.pca.RestoreCertificateAuthority(**named)
    assert status() == "DISABLED"
    wire.pca.UpdateCertificateAuthority(**named, Status="ACTIVE")
    issue(wire, top, end_entity("a"))


def test_what_is_not_valid_is_refused(wire):
    top = root(wire, *EC)
    csr = end_entity("a.example.com")
    refused = lambda **changed: code_of(issue, wire=wire, authority=top, **{"csr": csr, **changed})
    assert refused(csr=b"-") == "MalformedCSRException"
    assert refused(csr=csr.replace(b"A", b"B", 1)) == "MalformedCSRException"
    assert refused(SigningAlgorithm="SHA256WITHRSA") == "InvalidArgsException"
    assert refused(TemplateArn=TEMPLATE.format("NoCertificate")) == "InvalidArgsException"
    assert refused(Validity={"Type": "YEARS", "Value": 50}) == "ValidationException"
    unknown = {"CertificateAuthorityArn": top[:-12] + "0" * 12}
    for operation in ("DescribeCertificateAuthority", "GetCertificateAuthorityCsr", "ListTags", "ListPermissions",
                      "GetCertificateAuthorityCertificate", "DeleteCertificateAuthority", "RestoreCertificateAuthority"):
        assert code_of(getattr(wire.pca, operation), **unknown) == "ResourceNotFoundException", operation
    assert code_of(wire.pca.DescribeCertificateAuthority, CertificateAuthorityArn=top + "/x") == "InvalidArnException"
    configuration = {"KeyAlgorithm": "RSA_2048", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": "x"}}
    code, message = refusal(wire.pca.CreateCertificateAuthority, CertificateAuthorityType="ROOT",
                            CertificateAuthorityConfiguration=configuration)
    assert code == "InvalidArgsException"
    assert message.startswith("Signing algorithm SHA256WITHECDSA cannot be used with key type RSA_2048. Valid signing "
                              "algorithms are: SHA256WITHRSA, SHA384WITHRSA, SHA512WITHRSA")
    imported = {"CertificateAuthorityArn": top, "Certificate": b"x"}
    assert code_of(wire.pca.ImportCertificateAuthorityCertificate, **imported) == "MalformedCertificateException"
    certificate = {"CertificateAuthorityArn": top, "CertificateArn": top + "/certificate/" + "40" * 16}
    assert code_of(wire.pca.GetCertificate, **certificate) == "ResourceNotFoundException"


def test_tags_and_permissions(wire):
    top = create(wire, "ROOT", *EC, Tags=[{"Key": "team", "Value": "shop"}])
    named = {"CertificateAuthorityArn": top}
    wire.pca.TagCertificateAuthority(**named, Tags=[{"Key": "a", "Value": "1"}])
    assert flatten(wire.pca.pages("ListTags", size=1, **named)) == [{"Key": "a", "Value": "1"}, {"Key": "team", "Value": "shop"}]
    wire.pca.UntagCertificateAuthority(**named, Tags=[{"Key": "a"}])
    assert len(wire.pca.ListTags(**named)["Tags"]) == 1
    assert code_of(wire.pca.TagCertificateAuthority, **named, Tags=[{"Key": "aws:x", "Value": ""}]) == "InvalidTagException"
    unknown = {"CertificateAuthorityArn": top[:-12] + "0" * 12}
    assert code_of(wire.pca.UntagCertificateAuthority, **unknown, Tags=[{"Key": "a"}]) == "ResourceNotFoundException"

    permission = {**named, "Principal": "acm.amazonaws.com"}
    actions = ["IssueCertificate", "GetCertificate", "ListPermissions"]
    wire.pca.CreatePermission(**permission, Actions=actions)
    assert code_of(wire.pca.CreatePermission, **permission, Actions=actions) == "PermissionAlreadyExistsException"
    (found,) = wire.pca.ListPermissions(**named)["Permissions"]
    assert (found["Principal"], found["Actions"], found["SourceAccount"]) == ("acm.amazonaws.com", actions, ACCOUNT)
    assert json.loads(found["Policy"])["Statement"][0]["Resource"] == top
    wire.pca.DeletePermission(**permission)
    assert code_of(wire.pca.DeletePermission, **permission) == "ResourceNotFoundException"
    assert wire.pca.ListPermissions(**named)["Permissions"] == []


def test_another_account_issues_when_the_policy_lets_it(wire, tmp_path):
    other, account = other_account(wire)
    top = root(wire, *EC)
    csr = end_entity("other.example.com")
    assert code_of(issue, wire=other, authority=top, csr=csr) == "AccessDeniedException"
    actions = ["acm-pca:IssueCertificate", "acm-pca:GetCertificate", "acm-pca:DescribeCertificateAuthority"]
    statement = {"Effect": "Allow", "Principal": {"AWS": account}, "Action": actions, "Resource": top}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    wire.pca.PutPolicy(ResourceArn=top, Policy=document)
    assert json.loads(wire.pca.GetPolicy(ResourceArn=top)["Policy"]) == json.loads(document)
    assert verify(tmp_path, issue(other, top, csr)) == "other.example.com"
    shared = flatten(other.pca.pages("ListCertificateAuthorities", size=10, ResourceOwner="OTHER_ACCOUNTS"))
    assert top in [found["Arn"] for found in shared]
    assert code_of(wire.pca.PutPolicy, ResourceArn=top, Policy="{}") == "InvalidPolicyException"
    refused = refusal(wire.pca.PutPolicy, ResourceArn=top, Policy=document.replace("Allow", "Deny"))
    assert refused == ("InvalidPolicyException", "InvalidPolicy: The supplied policy does not match RAM managed permissions")
    wire.pca.DeletePolicy(ResourceArn=top)
    assert code_of(wire.pca.GetPolicy, ResourceArn=top) == "ResourceNotFoundException"
    assert code_of(wire.pca.DeletePolicy, ResourceArn=top[:-12] + "0" * 12) == "ResourceNotFoundException"
    assert code_of(issue, wire=other, authority=top, csr=csr) == "AccessDeniedException"


def test_another_account_issues_from_a_shared_authority(wire, unique):
    other, account = other_account(wire)
    top, csr = root(wire, *EC), end_entity("other.example.com")
    made = wire.ram.CreateResourceShare(name=unique, resourceArns=[top], principals=[account])
    share = made["resourceShare"]["resourceShareArn"]
    (invitation,) = other.ram.GetResourceShareInvitations(resourceShareArns=[share])["resourceShareInvitations"]
    assert code_of(issue, wire=other, authority=top, csr=csr) == "AccessDeniedException"
    other.ram.AcceptResourceShareInvitation(resourceShareInvitationArn=invitation["resourceShareInvitationArn"])
    issue(other, top, csr)
    shared = flatten(other.pca.pages("ListCertificateAuthorities", size=10, ResourceOwner="OTHER_ACCOUNTS"))
    assert top in [found["Arn"] for found in shared]
    # The default permission of a share is for one template.
    template = TEMPLATE.format("CodeSigningCertificate")
    assert code_of(issue, wire=other, authority=top, csr=csr, TemplateArn=template) == "AccessDeniedException"
    wire.ram.DeleteResourceShare(resourceShareArn=share)
    assert code_of(issue, wire=other, authority=top, csr=csr) == "AccessDeniedException"


def test_the_permission_of_a_share_names_its_template(wire, unique):
    other, account = other_account(wire)
    top, csr = root(wire, *EC), end_entity("other.example.com")
    revoke = {"CertificateAuthorityArn": top, "CertificateSerial": "01:02", "RevocationReason": "SUPERSEDED"}
    templates = {"DefaultPermission": "EndEntityCertificate",
                 "SubordinateCACertificatePathLen0Issuance": "SubordinateCACertificate_PathLen0"}
    for permission in [*templates, "RevokeCertificate"]:
        arn = f"arn:aws:ram::aws:permission/AWSRAM{permission}CertificateAuthority"
        made = wire.ram.CreateResourceShare(name=unique, resourceArns=[top], principals=[account], permissionArns=[arn])
        share = made["resourceShare"]["resourceShareArn"]
        (invitation,) = other.ram.GetResourceShareInvitations(resourceShareArns=[share])["resourceShareInvitations"]
        other.ram.AcceptResourceShareInvitation(resourceShareInvitationArn=invitation["resourceShareInvitationArn"])
        for owner, template in templates.items():
            named = {"TemplateArn": TEMPLATE.format(template)}
            if owner == permission:
                issue(other, top, csr, **named)
            else:
                assert code_of(issue, wire=other, authority=top, csr=csr, **named) == "AccessDeniedException", permission
        may_revoke = code_of(other.pca.RevokeCertificate, **revoke) == "ResourceNotFoundException"
        assert may_revoke == (permission == "RevokeCertificate")
        wire.ram.DeleteResourceShare(resourceShareArn=share)


def test_authorities_are_listed_in_pages(wire):
    made = {create(wire, "SUBORDINATE", *EC) for _ in range(3)}
    listed = [found["Arn"] for found in flatten(wire.pca.pages("ListCertificateAuthorities", size=2))]
    assert made <= set(listed) and len(listed) == len(set(listed))
    assert all(arn.startswith(f"arn:aws:acm-pca:{REGION}:{ACCOUNT}:certificate-authority/") for arn in listed)
    assert code_of(wire.pca.ListCertificateAuthorities, NextToken="x") == "InvalidNextTokenException"


def test_an_authority_certifies_only_the_names_that_its_certificate_permits(wire):
    top, below = root(wire, *EC), create(wire, "SUBORDINATE", *EC)
    csr = wire.pca.GetCertificateAuthorityCsr(CertificateAuthorityArn=below)["Csr"].encode()
    # It permits DNS names that end with .permitted.test.
    constraints = {"ObjectIdentifier": "2.5.29.30", "Value": "MBWgEzARgg8ucGVybWl0dGVkLnRlc3Q=", "Critical": True}
    own = issue(wire, top, csr, TemplateArn=TEMPLATE.format("SubordinateCACertificate_PathLen0_APIPassthrough"),
                Validity={"Type": "DAYS", "Value": 365}, ApiPassthrough={"Extensions": {"CustomExtensions": [constraints]}})
    wire.pca.ImportCertificateAuthorityCertificate(
        CertificateAuthorityArn=below, Certificate=own["Certificate"].encode(), CertificateChain=own["CertificateChain"].encode())
    issue(wire, below, end_entity("a.permitted.test"))
    assert code_of(issue, wire=wire, authority=below, csr=end_entity("a.example.com")) == "ValidationException"


def test_an_audit_report_is_written_to_a_bucket(wire):
    top = root(wire, *EC)
    named, made = {"CertificateAuthorityArn": top}, {"AuditReportResponseFormat": "JSON", "S3BucketName": "reports"}
    report = wire.pca.CreateCertificateAuthorityAuditReport(**named, **made)
    assert report["S3Key"] == f"audit-report/{top.split('/')[-1]}/{report['AuditReportId']}.json"
    described = wire.pca.DescribeCertificateAuthorityAuditReport(**named, AuditReportId=report["AuditReportId"])
    assert (described["AuditReportStatus"], described["S3Key"]) == ("SUCCESS", report["S3Key"])
    assert code_of(wire.pca.CreateCertificateAuthorityAuditReport, **named, **made) == "RequestInProgressException"
    unknown = {**made, "S3BucketName": "No_Bucket", "CertificateAuthorityArn": root(wire, *EC)}
    assert code_of(wire.pca.CreateCertificateAuthorityAuditReport, **unknown) == "ResourceNotFoundException"
    pending = {**made, "CertificateAuthorityArn": create(wire, "ROOT", *EC)}
    assert code_of(wire.pca.CreateCertificateAuthorityAuditReport, **pending) == "InvalidStateException"
    none = "00000000-0000-0000-0000-000000000000"
    assert code_of(wire.pca.DescribeCertificateAuthorityAuditReport, **named, AuditReportId=none) == "ResourceNotFoundException"


def test_the_signing_request_of_an_authority_is_openssls(wire, tmp_path):
    arn = create(wire, "SUBORDINATE", "RSA_2048", "SHA384WITHRSA")
    csr = wire.pca.GetCertificateAuthorityCsr(CertificateAuthorityArn=arn)["Csr"].encode()
    shown = openssl(tmp_path, "req", "-in", "csr", "-noout", "-text", "-verify", csr=csr).decode()
    assert "sha384WithRSAEncryption" in shown and "CN = authority" in shown
    assert re.search(r"X509v3 Basic Constraints: critical\s+CA:TRUE\n", shown)


def test_the_certificate_can_be_in_the_response(wire, tmp_path):
    authority = root(wire, *EC)
    request = {"CertificateAuthorityArn": authority, "SigningAlgorithm": EC[1], "Validity": {"Type": "DAYS", "Value": 1}}
    assert set(wire.pca.IssueCertificate(**request, Csr=end_entity("a.example.com"), ReturnValues="ARN")) == {"CertificateArn"}
    request |= {"ReturnValues": "CERTIFICATE", "IdempotencyToken": "once"}
    issued = wire.pca.IssueCertificate(**request, Csr=end_entity("b.example.com"))
    assert verify(tmp_path, issued) == "b.example.com"
    assert wire.pca.IssueCertificate(**request, Csr=end_entity("c.example.com")) == issued
    assert wire.pca.GetCertificate(CertificateAuthorityArn=authority, CertificateArn=issued.pop("CertificateArn")) == issued
    other, account = other_account(wire)
    statement = {"Effect": "Allow", "Principal": {"AWS": account}, "Action": "acm-pca:IssueCertificate", "Resource": authority}
    wire.pca.PutPolicy(ResourceArn=authority, Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    code, message = refusal(other.pca.IssueCertificate, **request, Csr=end_entity("d.example.com"))
    assert code == "AccessDeniedException" and "acm-pca:GetCertificate" in message
    assert other.pca.IssueCertificate(**request | {"ReturnValues": "ARN"}, Csr=end_entity("d.example.com"))["CertificateArn"]


def test_service_affiliation_is_rejected(wire):
    for members in ({"UsageMode": "SERVICE_AFFILIATED"}, {"ServiceAffiliation": {"ServiceAffiliationCode": "X"}}):
        assert code_of(lambda: create(wire, "ROOT", *EC, **members)) == "InvalidArgsException"
    permission = {"Principal": "acm.amazonaws.com", "Actions": ["IssueCertificate", "DescribeCertificateAuthority"]}
    assert refusal(wire.pca.CreatePermission, CertificateAuthorityArn=root(wire, *EC), **permission) == (
        "ValidationException", "Lockstep does not offer a permission for DescribeCertificateAuthority.")
