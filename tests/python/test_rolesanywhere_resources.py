"""Trust anchors, profiles and revocation lists. test_client_certificates.py shows their effect."""

import datetime
import json
import uuid

import authorities
import identities
import issuers
import pytest
import wires
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from wires import ACCOUNT, code_of, refusal

ROLE = f"arn:aws:iam::{ACCOUNT}:role/app-{uuid.uuid4().hex}"
ROOT = issuers.Authority("root")


@pytest.fixture(scope="session", autouse=True)
def role():
    trust = {"Effect": "Allow", "Principal": {"Service": "rolesanywhere.amazonaws.com"}, "Action": "sts:AssumeRole"}
    document = json.dumps({"Version": "2012-10-17", "Statement": [trust]})
    identities.service().CreateRole(RoleName=ROLE.partition("/")[2], AssumeRolePolicyDocument=document)


def bundle(text):
    return {"sourceType": "CERTIFICATE_BUNDLE", "sourceData": {"x509CertificateData": text}}


def crl(issuer, encoding=serialization.Encoding.DER):
    now = datetime.datetime.now(datetime.UTC)
    builder = x509.CertificateRevocationListBuilder(issuer.name, now, now + issuers.DAY)
    return builder.sign(issuer.key, hashes.SHA256()).public_bytes(encoding)


def anchor(wire, **members):
    return wire.anywhere.CreateTrustAnchor(name="a", source=bundle(issuers.pem(ROOT.certificate).decode()), **members)["trustAnchor"]


CREATE = {
    "TrustAnchor": anchor,
    "Profile": lambda wire, **members: wire.anywhere.CreateProfile(name="a", roleArns=[ROLE], **members)["profile"],
    "Crl": lambda wire, **members: wire.anywhere.ImportCrl(
        name="a", crlData=crl(ROOT), trustAnchorArn=anchor(wire)["trustAnchorArn"], **members)["crl"],
}


@pytest.mark.parametrize("kind", CREATE)
def test_life_of_a_resource(wire, kind):
    member = kind[0].lower() + kind[1:]
    created, other = CREATE[kind](wire, tags=[{"key": "team", "value": "a"}]), CREATE[kind](wire, enabled=True)
    own, arn = created[f"{member}Id"], created[f"{member}Arn"]

    def call(verb, named=own, through=wire, **members):
        return getattr(through.anywhere, verb + kind)(**{f"{member}Id": named}, **members)[member]

    assert (created["enabled"], other["enabled"]) == (False, True)
    assert call("Get") == call("Get", arn) == created
    assert [call(verb)["enabled"] for verb in ("Enable", "Get", "Disable", "Get")] == [True, True, False, False]
    assert call("Update", name="b")["name"] == "b"
    listed, token = [], {}
    while token is not None:
        page = getattr(wire.anywhere, f"List{kind}s")(pageSize=1, **token)
        assert len(page[f"{member}s"]) == 1
        listed += page[f"{member}s"]
        token = {"nextToken": page["nextToken"]} if "nextToken" in page else None
    assert other in listed
    assert code_of(getattr(wire.anywhere, f"List{kind}s"), nextToken="wrong") == "ValidationException"

    wire.anywhere.TagResource(resourceArn=arn, tags=[{"key": "stage", "value": "b"}])
    wire.anywhere.UntagResource(resourceArn=arn, tagKeys=["team"])
    assert wire.anywhere.ListTagsForResource(resourceArn=arn)["tags"] == [{"key": "stage", "value": "b"}]
    many = [{"key": str(number), "value": ""} for number in range(50)]
    assert code_of(wire.anywhere.TagResource, resourceArn=arn, tags=many) == "TooManyTagsException"
    assert code_of(call, verb="Delete", named=arn, through=wires.other_account(wire)[0]) == "AccessDeniedException"

    assert call("Delete")["name"] == "b"
    for verb in "Get", "Enable", "Disable", "Update", "Delete":
        assert code_of(call, verb=verb) == "ResourceNotFoundException"
    assert code_of(wire.anywhere.ListTagsForResource, resourceArn=arn) == "ResourceNotFoundException"
    assert code_of(wire.anywhere.UntagResource, resourceArn=arn, tagKeys=["a"]) == "ResourceNotFoundException"


def test_sources_of_trust_anchors(wire):
    text, create = issuers.pem(ROOT.certificate).decode(), wire.anywhere.CreateTrustAnchor
    for saved in "\ufeff" + text, text.replace("\n", "\r\n"), "subject=CN = root\n" + text.strip():
        assert create(name="a", source=bundle(saved))["trustAnchor"]["source"] == bundle(saved)
    private = {"sourceType": "AWS_ACM_PCA", "sourceData": {"acmPcaArn": authorities.root(wire, "EC_prime256v1", "SHA256WITHECDSA")}}
    own = create(name="a", source=private)["trustAnchor"]
    assert own["source"] == private
    assert wire.anywhere.UpdateTrustAnchor(trustAnchorId=own["trustAnchorId"], source=bundle(text))["trustAnchor"]["source"] == bundle(text)
    assert "private CA of this account" in refusal(wires.other_account(wire)[0].anywhere.CreateTrustAnchor, name="a", source=private)[1]
    for members, cause in [
        ({"source": bundle(text + issuers.key_pem(ROOT.key).decode())}, "PRIVATE KEY"),
        ({"source": bundle(issuers.pem(ROOT.server("a.example", key=ROOT.key)[0]).decode())}, "CA:TRUE"),
        ({"source": bundle(text[:-30])}, "incomplete"),
        ({"source": bundle("nothing")}, "1 to 10 certificates"),
        ({"source": {**bundle(text), "sourceType": "AWS_ACM_PCA"}}, "acmPcaArn"),
        ({"source": bundle(text), "crlDpRevocationEnabled": True}, "does not offer"),
        ({"source": bundle(text), "aliasName": "a"}, "does not offer"),
    ]:
        code, message = refusal(create, name="a", **members)
        assert code == "ValidationException" and cause in message, message


def test_revocation_lists(wire):
    own = anchor(wire)

    def load(data):
        return wire.anywhere.ImportCrl(name="a", crlData=data, trustAnchorArn=own["trustAnchorArn"])["crl"]

    pem = crl(ROOT, serialization.Encoding.PEM)
    for data, cause in [(crl(issuers.Authority("root")), "another key"), (crl(ROOT)[:-9], "not a certificate revocation list"),
                        (pem + issuers.key_pem(ROOT.key), "nothing else"), (issuers.pem(ROOT.certificate), "X509 CRL is expected")]:
        assert cause in refusal(load, data=data)[1]
    first, _ = load(pem.replace(b"\n", b"\r\n")), load(crl(ROOT))
    assert "at most 2" in refusal(load, data=pem)[1]
    assert wire.anywhere.UpdateCrl(crlId=first["crlId"], crlData=pem)["crl"]["crlData"] == pem
    wire.anywhere.DeleteTrustAnchor(trustAnchorId=own["trustAnchorId"])
    assert code_of(wire.anywhere.GetCrl, crlId=first["crlId"]) == "ResourceNotFoundException"
    assert code_of(load, data=pem) == "ValidationException"


def test_profiles(wire, unique):
    for members in [{"roleArns": ["arn:aws:iam::999999999999:role/app"]}, {"roleArns": [ROLE], "sessionPolicy": "{"},
                    {"roleArns": [ROLE], "managedPolicyArns": ["ReadOnlyAccess"]}, {"roleArns": [ROLE + "x"]}]:
        assert code_of(wire.anywhere.CreateProfile, name="a", **members) == "ValidationException"
    own = CREATE["Profile"](wire)["profileId"]
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    iam.PutUserPolicy(UserName=unique, PolicyName="p", PolicyDocument=identities.policy("rolesanywhere:*"))
    key = iam.CreateAccessKey(UserName=unique)["AccessKey"]
    user = type(wire)(key["SecretAccessKey"], key["AccessKeyId"])
    assert "iam:PassRole" in refusal(user.anywhere.CreateProfile, name="a", roleArns=[ROLE])[1]
    assert "iam:PassRole" in refusal(user.anywhere.UpdateProfile, profileId=own, sessionPolicy=identities.policy("*"))[1]
    mapping = {"profileId": own, "certificateField": "x509Subject"}
    assert "iam:PassRole" in refusal(user.anywhere.DeleteAttributeMapping, **mapping)[1]
    assert "iam:PassRole" in refusal(user.anywhere.PutAttributeMapping, **mapping, mappingRules=[{"specifier": "CN"}])[1]
    assert wires.Aws().anywhere.UpdateProfile(profileId=own, roleArns=[])["profile"]["roleArns"] == []


def test_trusted_identity_propagation_cannot_be_enabled(wire, unique):
    enabled, profile = {"tipConfiguration": {"status": "ENABLED"}}, {"name": unique, "roleArns": [ROLE]}
    assert code_of(wire.anywhere.CreateProfile, **profile, **enabled) == "ValidationException"
    profile_id = wire.anywhere.CreateProfile(**profile, tipConfiguration={"status": "DISABLED"})["profile"]["profileId"]
    assert code_of(wire.anywhere.UpdateProfile, profileId=profile_id, **enabled) == "ValidationException"
    wire.anywhere.DeleteProfile(profileId=profile_id)
