"""CreateSession and attribute mappings. test_client_certificates.py has the same with AWS's client for Python, which needs TLS."""

import datetime
import json
import os
import subprocess
import time

import identities
import issuers
import pytest
import wires
from conftest import ENDPOINT
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from trust_anchors import ADMIN, Trusted, bad_signatures, client, create_session, trust
from waiting import wait_for
from wires import ACCOUNT, code_of, refusal


class Machine:
    """A certificate below an intermediate CA, and the role that it gets."""

    def __init__(self, wire, name):
        self.wire, self.middle = wire, issuers.Authority("middle", root := issuers.Authority(name))
        self.trusted = Trusted(name, root)
        self.key, self.certificate = client(self.middle)

    def call(self, own=None, change=None, **members):
        key, certificate = own or (self.key, self.certificate)
        return create_session(self.wire.name, key, [certificate, self.middle.certificate], self.trusted.members() | members, change)

    def session(self, **members):
        credentials = self.call(**members)["credentials"]
        return type(self.wire)(credentials["secretAccessKey"], credentials["accessKeyId"], credentials["sessionToken"])

    def update(self, **members):
        ADMIN.anywhere.UpdateProfile(profileId=self.trusted.profile, **members)

    def records(self):
        found = [{"AttributeKey": "ResourceName", "AttributeValue": self.trusted.anchor}]
        events = ADMIN.cloudtrail.LookupEvents(LookupAttributes=found).get("Events", [])
        return [one["CloudTrailEvent"] for one in events if one["EventName"] == "CreateSession"]


@pytest.fixture
def machine(wire, unique):
    return Machine(wire, unique)


def test_a_session_has_the_role_the_tags_and_the_policies_of_its_profile(machine, unique):
    statement = {"Effect": "Allow", "Action": ["ssm:PutParameter", "ssm:DeleteParameter"],
                 "Resource": "arn:aws:ssm:*:*:parameter/${aws:PrincipalTag/x509Subject/CN}/*",
                 "Condition": {"StringEquals": {"aws:SourceIdentity": "CN=app"}}}
    document = json.dumps({"Version": "2012-10-17", "Statement": statement})
    identities.service().PutRolePolicy(RoleName=unique, PolicyName="p", PolicyDocument=document)
    created, session, put = machine.call(), machine.session(), {"Value": "v", "Type": "String", "Overwrite": True}
    serial = machine.certificate.serial_number
    arn = f"arn:aws:sts::{ACCOUNT}:assumed-role/{unique}/{serial.to_bytes((serial.bit_length() + 7) // 8).hex()}"
    assert (created["assumedRoleUser"]["arn"], created["sourceIdentity"], created["roleArn"]) == (arn, "CN=app", machine.trusted.role)
    assert session.call("sts", "GetCallerIdentity")["Arn"] == arn
    session.ssm.PutParameter(Name=f"/app/{unique}", **put)
    assert code_of(session.ssm.PutParameter, Name=f"/other/{unique}", **put) == "AccessDeniedException"

    managed = identities.service().CreatePolicy(PolicyName=unique, PolicyDocument=identities.policy("ssm:DeleteParameter"))["Policy"]
    machine.update(sessionPolicy=identities.policy("ssm:PutParameter"))
    assert "no session policy allows" in refusal(machine.session().ssm.DeleteParameter, Name=f"/app/{unique}")[1]
    machine.update(sessionPolicy=identities.policy("kms:*"), managedPolicyArns=[managed["Arn"]])
    assert "no session policy allows" in refusal(machine.session().ssm.PutParameter, Name=f"/app/{unique}", **put)[1]
    machine.session().ssm.DeleteParameter(Name=f"/app/{unique}")
    machine.update(sessionPolicy=identities.policy([f"ssm:Get{number}" for number in range(400)]))
    assert "of the space in a session token" in refusal(machine.call)[1]

    credentials = created["credentials"]
    (record,) = wait_for(lambda: [one for one in machine.records() if credentials["accessKeyId"] in one])
    assert "CN=app" in record and credentials["secretAccessKey"] not in record and credentials["sessionToken"] not in record


def test_duration_name_and_keys(machine, unique):
    def minutes(**members):
        end = datetime.datetime.fromisoformat(machine.call(**members)["credentials"]["expiration"])
        return round((end.timestamp() - time.time()) / 900) * 15

    assert [minutes(), minutes(durationSeconds=900), minutes(durationSeconds=7_200)] == [60, 15, 60]
    machine.update(durationSeconds=10_800)
    assert minutes() == 60, "the role's maximum"
    identities.service().UpdateRole(RoleName=unique, MaxSessionDuration=14_400)
    assert [minutes(), minutes(durationSeconds=7_200), minutes(durationSeconds=43_200)] == [180, 120, 180]
    assert code_of(machine.call, durationSeconds=899) == "ValidationException"

    assert "acceptRoleSessionName" in refusal(machine.call, roleSessionName="web-1")[1]
    machine.update(acceptRoleSessionName=True)
    assert machine.call(roleSessionName="web-1")["assumedRoleUser"]["arn"].endswith(f"/{unique}/web-1")
    assert code_of(machine.call, roleSessionName="a/b") == "ValidationException"
    for key in issuers.rsa_key(), ec.generate_private_key(ec.SECP384R1()), ec.generate_private_key(ec.SECP521R1()):
        assert machine.call(client(machine.middle, key=key))["sourceIdentity"] == "CN=app"


def test_bad_input_gets_its_reason_and_only_an_issued_certificate_reaches_the_account(machine, unique):
    now, trusted, other = datetime.datetime.now(datetime.UTC), machine.trusted, Trusted(unique + "-2", issuers.Authority("other"))
    unproven = [({"change": change}, cause) for change, cause in bad_signatures()] + [
        ({"own": client(issuers.Authority("middle"))}, "no enabled trust anchor"),
        ({"own": client(issuers.Authority("middle"), begin=now - 9 * issuers.DAY, days=1)}, "expired on"),
        ({"trustAnchorArn": other.anchor}, "no enabled trust anchor"),
        ({"trustAnchorArn": trusted.anchor[:-4] + "none"}, "no enabled trust anchor"),
        ({"trustAnchorArn": trusted.anchor.replace(wires.REGION, "eu-west-3")}, "trustAnchorArn is not"),
        ({"roleArn": trusted.role.replace(ACCOUNT, "999999999999")}, "same account"),
        ({"profileArn": trusted.profile.replace(ACCOUNT, "999999999999")}, "same account"),
    ]
    proven = [
        ({"own": client(machine.middle, begin=now - 9 * issuers.DAY, days=1)}, "expired on"),
        ({"own": client(machine.middle, begin=now + issuers.DAY)}, "not valid before"),
        ({"own": client(machine.middle, "other")}, "no trust policy allows"),
        ({"profileArn": trusted.profile[:-4] + "none"}, "not found"),
        ({"roleArn": other.role}, "does not have the role"),
        ({"profileArn": other.profile, "roleArn": other.role}, "Unable to assume role"),
    ]
    for arguments, cause in unproven + proven:
        assert cause in refusal(machine.call, **arguments)[1]

    entry = x509.RevokedCertificateBuilder(machine.certificate.serial_number, now).build()
    listed = x509.CertificateRevocationListBuilder(machine.middle.name, now, now + issuers.DAY).add_revoked_certificate(entry)
    data = issuers.pem(listed.sign(machine.middle.key, hashes.SHA256()))
    changes = [
        (ADMIN.anywhere.DisableProfile, {"profileId": trusted.profile}, "profile is disabled"),
        (ADMIN.anywhere.ImportCrl, {"name": "a", "crlData": data, "trustAnchorArn": trusted.anchor, "enabled": True}, "is revoked"),
        (ADMIN.anywhere.DisableTrustAnchor, {"trustAnchorId": trusted.anchor}, "no enabled trust anchor"),
    ]
    for change, members, cause in changes:
        change(**members)
        code, message = refusal(machine.call)
        assert code == "AccessDeniedException" and cause in message, message
    causes = [case[-1] for case in proven + changes]
    records = wait_for(machine.records, lambda found: all(cause in "".join(found) for cause in causes))
    assert len(records) == len(causes), records


def test_mappings_choose_the_tags(machine, wire, unique):
    own = {"profileId": machine.trusted.profile}

    def rules(response):
        mappings = response["profile"].get("attributeMappings", [])
        return {one["certificateField"]: " ".join(rule["specifier"] for rule in one["mappingRules"]) for one in mappings}

    def put(field, *specifiers):
        return rules(wire.anywhere.PutAttributeMapping(**own, certificateField=field, mappingRules=[{"specifier": s} for s in specifiers]))

    def delete(field, **members):
        return rules(wire.anywhere.DeleteAttributeMapping(**own, certificateField=field, **members))

    assert rules(wire.anywhere.GetProfile(**own)) == {"x509Issuer": "*", "x509SAN": "DNS URI Name/*", "x509Subject": "*"}
    assert delete("x509SAN", specifiers=["URI", "Name/*"])["x509SAN"] == "DNS"
    assert "[x509Issuer/CN=middle, x509Subject/CN=app]" in refusal(machine.call)[1]
    assert put("x509SAN", "URI", "URI", "Name/CN")["x509SAN"] == "URI Name/CN"
    assert delete("x509Subject", specifiers=["CN", "C"])["x509Subject"] == "SERIALNUMBER L ST STREET O OU UID DC"
    assert machine.call()["sourceIdentity"] == "CN=app"
    identities.service().UpdateAssumeRolePolicy(RoleName=unique, PolicyDocument=trust(machine.trusted.anchor, "x509Subject/CN", "app"))
    assert "no trust policy allows" in refusal(machine.call)[1]
    for field in "x509Issuer", "x509SAN", "x509Subject":
        delete(field)
    assert rules(wire.anywhere.GetProfile(**own)) == {}
    assert put("x509Subject", "CN") == {"x509Subject": "CN"}
    machine.call()
    for specifier in "cn", "C*", "DNS", "":
        assert "must be * or one of CN" in refusal(lambda s=specifier: put("x509Subject", s))[1]
    assert code_of(delete, field="x509SAN", specifiers=["CN"]) == "ValidationException"


def test_issued_sessions_end_by_their_source_identity(unique):
    machine = Machine(ADMIN, unique)
    identities.service().UpdateAssumeRolePolicy(RoleName=unique, PolicyDocument=trust(machine.trusted.anchor, "x509Issuer/CN", "middle"))
    own = client(machine.middle, unique)
    revoked, other = machine.session(own=own), machine.session()
    revoked.call("sts", "GetCallerIdentity")
    line = [os.environ["LOCKSTEP_TEST_PROGRAM"], "sessions", "revoke", "--person", f"CN={unique}"]
    subprocess.run(line, env={**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": wires.REGION}, check=True)
    assert code_of(revoked.kms.ListKeys) == "UnrecognizedClientException"
    other.kms.ListKeys()
    machine.session(own=own).kms.ListKeys()
