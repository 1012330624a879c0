"""Private CAs with replicas in other Regions. The cluster has us-east-1 and eu-west-1, and no other Region."""

import pytest
from authorities import activate, create, end_entity, issue, root, text, verify
from cryptography import x509
from waiting import wait_for
from wires import REGION, code_of

OTHER = "eu-west-1"
DISABLED = "ap-south-1"
EC = ("EC_prime256v1", "SHA256WITHECDSA")


@pytest.fixture
def there(wire):
    """Returns the same protocol in the other Region."""
    return type(wire)(region=OTHER)


def statuses(wire, primary):
    return [replica["Status"] for replica in wire.pca.ListCertificateAuthorityReplicas(CertificateAuthorityArn=primary)["Replicas"]]


def role_of(wire, arn):
    described = wire.pca.DescribeCertificateAuthority(CertificateAuthorityArn=arn)["CertificateAuthority"]
    return described.get("MultiRegionConfiguration", {}).get("MultiRegionType")


def replicate(wire, primary):
    """Returns the ARN of an active replica."""
    replica = wire.pca.CreateCertificateAuthorityReplica(CertificateAuthorityArn=primary, ReplicaRegion=OTHER)["Replica"]
    assert replica == {"Arn": primary.replace(REGION, OTHER), "Region": OTHER, "Status": "CREATING"}
    wait_for(lambda: statuses(wire, primary) == ["ACTIVE"])
    return replica["Arn"]


@pytest.mark.parametrize("key, algorithm", [EC, ("RSA_2048", "SHA256WITHRSA")])
def test_a_replica_issues_certificates_below_the_same_root(wire, there, tmp_path, key, algorithm):
    top, primary = root(wire, *EC), create(wire, "SUBORDINATE", key, algorithm)
    activate(wire, primary, top, "SubordinateCACertificate_PathLen0")
    assert role_of(wire, primary) is None
    replica = replicate(wire, primary)
    assert (role_of(wire, primary), role_of(there, replica)) == ("PRIMARY", "REPLICA")
    chain = issue(wire, primary, end_entity("us.example.com"))["CertificateChain"]
    wire.pca.UpdateCertificateAuthority(CertificateAuthorityArn=primary, Status="DISABLED")
    issued = issue(there, replica, end_entity("eu.example.com"))
    assert verify(tmp_path, {"Certificate": issued["Certificate"], "CertificateChain": chain}) == "eu.example.com"
    assert issued["CertificateChain"] == chain


def test_a_certificate_names_the_region_that_can_revoke_it(wire, there, tmp_path):
    lists = {"Enabled": True, "ExpirationInDays": 7, "S3BucketName": "lists", "CustomCname": "crl.example.com"}
    ocsp = {"Enabled": True, "OcspCustomCname": "ocsp.example.com"}
    primary = create(wire, "ROOT", *EC, RevocationConfiguration={"CrlConfiguration": lists, "OcspConfiguration": ocsp})
    activate(wire, primary, primary, "RootCACertificate")
    replica = replicate(wire, primary)
    certificate = issue(there, replica, end_entity("eu.example.com"))["Certificate"]
    shown = str(text(tmp_path, certificate))
    assert f"http://lists.s3.{OTHER}.amazonaws.com/crl/" in shown and f"http://ocsp.acm-pca.{OTHER}.amazonaws.com" in shown
    serial = x509.load_pem_x509_certificate(certificate.encode()).serial_number
    revocation = {"CertificateSerial": f"{serial:x}", "RevocationReason": "SUPERSEDED"}
    assert code_of(wire.pca.RevokeCertificate, CertificateAuthorityArn=primary, **revocation) == "ResourceNotFoundException"
    there.pca.RevokeCertificate(CertificateAuthorityArn=replica, **revocation)


def test_the_primary_lists_the_status_of_its_replica(wire, there):
    primary = root(wire, *EC)
    replica = replicate(wire, primary)
    again = {"CertificateAuthorityArn": primary, "ReplicaRegion": OTHER}
    assert code_of(wire.pca.CreateCertificateAuthorityReplica, **again) == "ConflictException"
    assert code_of(there.pca.ListCertificateAuthorityReplicas, CertificateAuthorityArn=replica) == "InvalidArgsException"
    there.pca.UpdateCertificateAuthority(CertificateAuthorityArn=replica, Status="DISABLED")
    wait_for(lambda: statuses(wire, primary) == ["DISABLED"])
    there.pca.DeleteCertificateAuthority(CertificateAuthorityArn=replica)
    wait_for(lambda: statuses(wire, primary) == [])
    there.pca.RestoreCertificateAuthority(CertificateAuthorityArn=replica)
    wait_for(lambda: statuses(wire, primary) == ["DISABLED"])


def test_a_batch_has_a_result_for_each_region(wire, there):
    tags = [{"Key": "site", "Value": "eu"}]
    entries = [{"ReplicaRegion": OTHER, "IdempotencyToken": "a", "Tags": tags}, {"ReplicaRegion": DISABLED, "IdempotencyToken": "b"}]
    batch, pending, primary = wire.pca.BatchCreateCertificateAuthorityReplica, create(wire, "ROOT", *EC), root(wire, *EC)
    assert code_of(batch, CertificateAuthorityArn=pending, Replicas=entries) == "InvalidStateException"
    assert code_of(batch, CertificateAuthorityArn=primary, Replicas=entries[:1] * 2) == "InvalidArgsException"
    for _ in range(2):
        response = batch(CertificateAuthorityArn=primary, Replicas=entries)
        assert [replica["Arn"] for replica in response["Successful"]] == [primary.replace(REGION, OTHER)]
        assert [(failed["Region"], failed["FailureReason"]) for failed in response["Failed"]] == [(DISABLED, "OTHER")]
    wait_for(lambda: statuses(wire, primary) == ["ACTIVE"])
    assert there.pca.ListTags(CertificateAuthorityArn=primary.replace(REGION, OTHER))["Tags"] == tags
    response = batch(CertificateAuthorityArn=primary, Replicas=[{"ReplicaRegion": OTHER, "IdempotencyToken": "c"}])
    assert response["Failed"][0]["FailureReason"] == "CONFLICT"
