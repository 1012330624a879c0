"""ACME endpoints: how they are managed, and what their clients may do."""

import json

import acme_client
import pytest
from acme_client import problem
from wires import ACCOUNT, REGION, code_of

NOT_FOUND = "ResourceNotFoundException"
AUTHORITY = f"arn:aws:acm-pca:{REGION}:{ACCOUNT}:certificate-authority/11111111-2222-3333-4444-555555555555"
PUBLIC = {"PublicCertificateAuthority": {"AllowedKeyAlgorithms": ["EC_prime256v1"]}}
TRUST = {"Version": "2012-10-17", "Statement": {
    "Effect": "Allow", "Principal": {"Service": "acm-acme.amazonaws.com"}, "Action": "sts:AssumeRole"}}


def create(wire, **members):
    members = {"AuthorizationBehavior": "PRE_APPROVED", "CertificateAuthority": PUBLIC,
               "Tags": [{"Key": "lockstep:certificate-authority", "Value": AUTHORITY}], **members}
    return wire.acm.CreateAcmeEndpoint(**members)["AcmeEndpointArn"]


@pytest.fixture
def endpoint(wire):
    arn = create(wire)
    yield arn
    wire.acm.DeleteAcmeEndpoint(AcmeEndpointArn=arn)


@pytest.fixture(scope="session")
def role(make_role):
    return make_role("acme-clients", TRUST)


@pytest.fixture(scope="session")
def make_role():
    from conftest import make_client

    iam, names = make_client("iam"), []

    def make(name, trust):
        names.append(name)
        return iam.create_role(RoleName=name, AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"]

    yield make
    for name in names:
        iam.delete_role(RoleName=name)


def bind(wire, endpoint, role, **members):
    made = wire.acm.CreateAcmeExternalAccountBinding(AcmeEndpointArn=endpoint, RoleArn=role, **members)
    return made["ExternalAccountBinding"]


def client_of(wire, endpoint, binding=None):
    """A client of the endpoint, registered if there is a binding."""
    shown = wire.acm.DescribeAcmeEndpoint(AcmeEndpointArn=endpoint)["AcmeEndpoint"]
    client = acme_client.Client(shown["EndpointUrl"])
    if binding:
        arn = binding["AcmeExternalAccountBindingArn"]
        credentials = wire.acm.GetAcmeExternalAccountBindingCredentials(AcmeExternalAccountBindingArn=arn)
        status, answer = client.register(credentials["KeyId"], credentials["MacKey"], contact=["mailto:a@b.example"])
        assert status == 201, answer
    return client


def test_an_endpoint_is_made_changed_and_deleted(wire, unique):
    tags = [{"Key": "lockstep:certificate-authority", "Value": AUTHORITY}, {"Key": "team", "Value": unique}]
    arn = create(wire, IdempotencyToken=unique, Tags=tags, CertificateTags=[{"Key": "a", "Value": "b"}])
    assert create(wire, IdempotencyToken=unique, Tags=tags, CertificateTags=[{"Key": "a", "Value": "b"}]) == arn
    assert code_of(create, wire=wire, IdempotencyToken=unique) == "ConflictException"
    shown = wire.acm.DescribeAcmeEndpoint(AcmeEndpointArn=arn)["AcmeEndpoint"]
    assert (shown["Status"], shown["Contact"], shown["CertificateAuthority"]) == ("ACTIVE", "NOT_REQUIRED", PUBLIC)
    assert arn in [one["AcmeEndpointArn"] for page in wire.acm.pages("ListAcmeEndpoints", size=1) for one in page]
    wire.acm.UpdateAcmeEndpoint(AcmeEndpointArn=arn, Contact="REQUIRED")
    assert wire.acm.DescribeAcmeEndpoint(AcmeEndpointArn=arn)["AcmeEndpoint"]["Contact"] == "REQUIRED"
    wire.acm.DeleteAcmeEndpoint(AcmeEndpointArn=arn)
    wire.acm.DeleteAcmeEndpoint(AcmeEndpointArn=arn)
    assert code_of(wire.acm.DescribeAcmeEndpoint, AcmeEndpointArn=arn) == NOT_FOUND
    assert code_of(wire.acm.UpdateAcmeEndpoint, AcmeEndpointArn=arn, Contact="REQUIRED") == NOT_FOUND
    assert acme_client.send("GET", shown["EndpointUrl"])[0] == 404


def test_endpoints_and_what_belongs_to_them_have_tags(wire, endpoint, unique):
    domain = wire.acm.CreateAcmeDomainValidation(
        AcmeEndpointArn=endpoint, DomainName=f"{unique}.example", PrevalidationOptions={"DnsPrevalidation": {}})
    for arn in (endpoint, domain["AcmeDomainValidationArn"]):
        before = wire.acm.ListTagsForResource(ResourceArn=arn).get("Tags", [])
        wire.acm.TagResource(ResourceArn=arn, Tags=[{"Key": "team", "Value": unique}])
        assert {"Key": "team", "Value": unique} in wire.acm.ListTagsForResource(ResourceArn=arn)["Tags"]
        wire.acm.UntagResource(ResourceArn=arn, TagKeys=["team"])
        assert wire.acm.ListTagsForResource(ResourceArn=arn).get("Tags", []) == before
        assert code_of(wire.acm.TagResource, ResourceArn=arn, Tags=[{"Key": "aws:a", "Value": "b"}]) == "ValidationException"
    # It names the private CA.
    assert code_of(wire.acm.UntagResource, ResourceArn=endpoint, TagKeys=["lockstep:certificate-authority"]) == (
        "ValidationException")
    gone = endpoint[:-4] + "0000"
    assert code_of(wire.acm.ListTagsForResource, ResourceArn=gone) == NOT_FOUND
    assert code_of(wire.acm.TagResource, ResourceArn=gone, Tags=[{"Key": "a", "Value": "b"}]) == NOT_FOUND
    assert code_of(wire.acm.UntagResource, ResourceArn=gone, TagKeys=["a"]) == NOT_FOUND


def test_an_endpoint_needs_a_private_authority(wire):
    for tags in ([], [{"Key": "lockstep:certificate-authority", "Value": "public"}]):
        assert code_of(create, wire=wire, Tags=tags) == "ValidationException"
    assert code_of(create, wire=wire, CertificateAuthority={}) == "ValidationException"
    assert code_of(create, wire=wire, AuthorizationBehavior="ANY") == "ValidationException"


def test_arns_and_page_sizes_are_validated(wire):
    by_endpoint = [wire.acm.DeleteAcmeEndpoint, wire.acm.ListAcmeAccounts, wire.acm.ListAcmeExternalAccountBindings]
    for operation, arguments in [
        *((operation, {"AcmeEndpointArn": "endpoint"}) for operation in by_endpoint),
        (wire.acm.DeleteAcmeDomainValidation, {"AcmeDomainValidationArn": "validation"}),
        (wire.acm.DeleteAcmeExternalAccountBinding, {"AcmeExternalAccountBindingArn": "binding"}),
        (wire.acm.ListAcmeEndpoints, {"MaxResults": 0}),
    ]:
        assert code_of(operation, **arguments) == "ValidationException", arguments


def test_a_domain_validation_shows_its_dns_record(wire, endpoint, unique):
    scope = {"ExactDomain": "ENABLED", "Subdomains": "DISABLED", "Wildcards": "ENABLED"}
    options = {"DnsPrevalidation": {"DomainScope": scope}}
    domain = f"{unique}.example"
    made = wire.acm.CreateAcmeDomainValidation(
        AcmeEndpointArn=endpoint, DomainName=domain, PrevalidationOptions=options)
    named = {"AcmeDomainValidationArn": made["AcmeDomainValidationArn"]}
    shown = wire.acm.DescribeAcmeDomainValidation(**named)["AcmeDomainValidation"]
    details = shown["PrevalidationDetails"]["DnsPrevalidation"]
    assert (shown["Status"], shown["DomainName"], details["DomainScope"]) == ("VALIDATING", domain, scope)
    assert details["ResourceRecord"]["Name"].endswith(f".{domain}.")
    changed = {**scope, "Subdomains": "ENABLED"}
    wire.acm.UpdateAcmeDomainValidation(
        **named, PrevalidationOptions={"DnsPrevalidation": {"DomainScope": changed}})
    (listed,) = wire.acm.ListAcmeDomainValidations(AcmeEndpointArn=endpoint)["AcmeDomainValidations"]
    assert listed["PrevalidationDetails"]["DnsPrevalidation"]["DomainScope"] == changed
    wire.acm.DeleteAcmeDomainValidation(**named)
    assert code_of(wire.acm.DescribeAcmeDomainValidation, **named) == NOT_FOUND
    assert code_of(wire.acm.UpdateAcmeDomainValidation, **named, PrevalidationOptions=options) == NOT_FOUND
    gone = endpoint[:-1] + ("0" if endpoint[-1] != "0" else "1")
    create_in_gone = {"AcmeEndpointArn": gone, "DomainName": domain, "PrevalidationOptions": options}
    assert code_of(wire.acm.CreateAcmeDomainValidation, **create_in_gone) == NOT_FOUND
    assert code_of(wire.acm.ListAcmeDomainValidations, AcmeEndpointArn=gone) == NOT_FOUND


def test_a_binding_lets_clients_register_until_it_is_revoked(wire, endpoint, role):
    binding = bind(wire, endpoint, role, Expiration={"Value": 7, "Type": "DAYS"})
    named = {"AcmeExternalAccountBindingArn": binding["AcmeExternalAccountBindingArn"]}
    assert binding["RoleArn"] == role and binding["ExpiresAt"] > binding["CreatedAt"]
    client = client_of(wire, endpoint, binding)
    shown = wire.acm.DescribeAcmeExternalAccountBinding(**named)["ExternalAccountBinding"]
    assert shown["LastUsedAt"]
    (listed,) = wire.acm.ListAcmeExternalAccountBindings(AcmeEndpointArn=endpoint)["ExternalAccountBindings"]
    assert listed == shown
    credentials = wire.acm.GetAcmeExternalAccountBindingCredentials(**named)

    wire.acm.RevokeAcmeExternalAccountBinding(**named)
    status, answer = client_of(wire, endpoint).register(credentials["KeyId"], credentials["MacKey"])
    assert (status, problem(answer)) == (403, "unauthorized")
    assert code_of(wire.acm.GetAcmeExternalAccountBindingCredentials, **named) == "ValidationException"
    assert client.post(client.account)[0] == 200, "its accounts stay"
    wire.acm.DeleteAcmeExternalAccountBinding(**named)
    for operation in ("DescribeAcme", "RevokeAcme"):
        assert code_of(getattr(wire.acm, f"{operation}ExternalAccountBinding"), **named) == NOT_FOUND
    unknown = {"AcmeEndpointArn": endpoint, "RoleArn": role + "-unknown"}
    assert code_of(wire.acm.CreateAcmeExternalAccountBinding, **unknown) == "ValidationException"


def test_an_account_is_shown_and_revoked(wire, endpoint, role):
    client = client_of(wire, endpoint, bind(wire, endpoint, role))
    named = {"AcmeEndpointArn": endpoint, "AccountUrl": client.account}
    shown = wire.acm.DescribeAcmeAccount(**named)["AcmeAccount"]
    assert (shown["Status"], shown["PublicKeyThumbprint"]) == ("VALID", client.thumbprint())
    assert shown["Contacts"] == ["mailto:a@b.example"]
    assert [one["Status"] for one in wire.acm.ListAcmeAccounts(AcmeEndpointArn=endpoint)["AcmeAccounts"]] == ["VALID"]
    wire.acm.RevokeAcmeAccount(**named)
    assert wire.acm.DescribeAcmeAccount(**named)["AcmeAccount"]["Status"] == "REVOKED"
    status, _, answer = client.order("a.example")
    assert (status, problem(answer)) == (403, "unauthorized")
    unknown = {**named, "AccountUrl": client.account + "0"}
    assert code_of(wire.acm.DescribeAcmeAccount, **unknown) == NOT_FOUND
    assert code_of(wire.acm.RevokeAcmeAccount, **unknown) == NOT_FOUND


def test_an_order_is_for_names_that_a_domain_validation_covers(wire, endpoint, role, unique):
    client = client_of(wire, endpoint, bind(wire, endpoint, role))
    domain = f"{unique}.example"
    status, _, answer = client.order(domain)
    assert (status, problem(answer)) == (400, "rejectedIdentifier")
    options = {"DnsPrevalidation": {"DomainScope": {"ExactDomain": "ENABLED", "Subdomains": "ENABLED"}}}
    wire.acm.CreateAcmeDomainValidation(AcmeEndpointArn=endpoint, DomainName=domain, PrevalidationOptions=options)
    status, url, order = client.order(domain, f"www.{domain}")
    assert (status, order["status"], len(order["authorizations"])) == (201, "pending", 2)
    assert client.post(url)[2] == order
    status, _, answer = client.order(f"*.{domain}")
    assert (status, problem(answer)) == (400, "rejectedIdentifier")
    _, _, authorization = client.post(order["authorizations"][0])
    offered = sorted(challenge["type"] for challenge in authorization["challenges"])
    assert offered == ["dns-01", "http-01", "tls-alpn-01"]
    status, _, answer = client.post(order["finalize"], {"csr": "AAAA"})
    assert (status, problem(answer)) == (403, "orderNotReady")


def test_requests_are_refused_with_the_errors_of_rfc_8555(wire, endpoint, role, unique):
    options = {"DnsPrevalidation": {"DomainScope": {"ExactDomain": "ENABLED"}}}
    name = f"{unique}.example"
    wire.acm.CreateAcmeDomainValidation(AcmeEndpointArn=endpoint, DomainName=name, PrevalidationOptions=options)
    binding = bind(wire, endpoint, role)
    client, other = (client_of(wire, endpoint, binding) for _ in range(2))
    new_order, order = client.directory["newOrder"], {"identifiers": [{"type": "dns", "value": name}]}

    def refused(answer, status, kind):
        assert (answer[0], problem(answer[2])) == (status, kind), answer
        assert answer[1]["Content-Type"] == "application/problem+json" and answer[1]["Replay-Nonce"]

    refused(client.post(new_order, order, nonce="AAAA"), 400, "badNonce")
    refused(client.post(new_order, order, url=client.directory["newAccount"]), 403, "unauthorized")
    refused(client.post(new_order, order, alg="ES384"), 400, "badSignatureAlgorithm")
    refused(client.post(new_order, order, kid=other.account), 400, "malformed")
    refused(client.post(new_order, order, kid=client.account + "0"), 400, "accountDoesNotExist")
    refused(client.post(new_order, {"identifiers": [{"type": "ip", "value": "10.0.0.1"}]}), 400, "unsupportedIdentifier")
    refused(client_of(wire, endpoint).post(client.directory["newAccount"], {}), 403, "externalAccountRequired")
    status, url, made = client.order(name)
    assert status == 201
    for foreign in (url, made["finalize"], made["authorizations"][0]):
        refused(other.post(foreign), 403, "unauthorized")

    request = client.sign(new_order, order)
    (_, first, _), (status, again, _) = (acme_client.send("POST", new_order, request) for _ in range(2))
    assert status == 400 or first["Location"] == again["Location"], "a repeated request makes no second order"


def test_a_request_with_the_nonce_of_another_never_gets_its_outcome(wire, endpoint, role):
    client = client_of(wire, endpoint, bind(wire, endpoint, role))
    nonce = acme_client.send("HEAD", client.directory["newNonce"])[1]["Replay-Nonce"]
    assert client.post(client.account, {"contact": ["mailto:c@d.example"]}, nonce=nonce)[0] == 200

    status, _, account = client.post(client.account, {"status": "deactivated"}, nonce=nonce)

    assert (status, account["status"]) == (200, "deactivated")
    assert problem(client.post(client.account)[2]) == "unauthorized"
