"""Every entrance yields the same caller: each is crossed with the global condition keys, both ports, and the ways to revoke."""

import json
import time

import entrances
import identities
import pytest
import sso
import wires
from entrances import ADDRESS, AGENT, VPC, VPCE, Role, by_bearer_token, by_certificate, by_signature, by_stack, by_vault_token, chain
from suspension import assert_suspended, suspended
from wires import ACCOUNT, code_of

pytest_plugins = ["sso", "entrances"]

NO_NETWORK = dict.fromkeys(["aws:SourceIp", "aws:VpcSourceIp", "aws:SourceVpce", "aws:SourceVpc"])
NETWORKS = {
    "main": NO_NETWORK | {"aws:SourceIp": ADDRESS},
    "endpoint": NO_NETWORK | {"aws:VpcSourceIp": ADDRESS, "aws:SourceVpce": VPCE, "aws:SourceVpc": VPC},
}
TRANSPORT = {"aws:SecureTransport": "true", "aws:RequestedRegion": wires.REGION, "aws:ViaAWSService": "false", "aws:UserAgent": AGENT}
STACK = {"aws:UserAgent": "cloudformation.amazonaws.com"}
CARRIERS = {
    by_signature: {"lockstep:AuthType": "Signature"},
    by_bearer_token: {"lockstep:AuthType": "BearerToken"},
    by_stack: {"lockstep:AuthType": "Signature"} | STACK,
}


@pytest.fixture(scope="module", autouse=True)
def probed_keys(routes):
    for account in (ACCOUNT, sso.OTHER_ACCOUNT):
        kms = wires.Aws(access_key=account).kms
        kms.CreateAlias(AliasName="alias/probe", TargetKeyId=kms.CreateKey()["KeyMetadata"]["KeyId"])


@pytest.fixture
def role(unique, provider):
    return Role(unique, provider)


def equal(keys):
    absent = {key: "true" for key, value in keys.items() if value is None}
    present = {key: value for key, value in keys.items() if value is not None}
    return {operator: values for operator, values in [("Null", absent), ("StringEquals", present)] if values}


def unequal(keys):
    return [{"Null": {key: "false"}} if value is None else {"StringNotEquals": {key: value}} for key, value in keys.items()]


def test_policies_see_the_same_keys_at_every_entrance(role, routes):
    common = TRANSPORT | {"aws:PrincipalArn": role.arn, "aws:PrincipalAccount": ACCOUNT, "aws:PrincipalType": "AssumedRole"}
    common |= {"aws:ResourceAccount": ACCOUNT, "aws:MultiFactorAuthPresent": "false", "aws:PrincipalIsAWSService": "false"}
    common |= dict.fromkeys(["aws:SourceArn", "aws:SourceAccount", "aws:MultiFactorAuthAge", "aws:FederatedProvider"])
    audience = f"{role.provider.host}:aud"
    common |= {audience: None}
    without_session = NO_NETWORK | STACK | {"aws:SourceIdentity": None}
    cases = {
        "mutual TLS": (
            by_certificate(role.certificate, role.arn),
            {"aws:SourceIdentity": f"CN={role.name}", "lockstep:AuthType": "Certificate"},
        ),
        "role of a stack": (by_stack(wires.Aws(), RoleARN=role.arn), without_session),
    }
    for name, origin in role.origins.items():
        own = {"aws:SourceIdentity": origin.person, audience: "lockstep" if name in ("sign-in", "web identity") else None}
        cases[name, "chain"] = by_signature(chain(origin.caller, role.arn)), own
        federated = {"aws:FederatedProvider": role.provider.arn} if name in ("sign-in", "web identity") else {}
        cases |= {(name, carrier.__name__): (carrier(origin.caller), own | federated | keys) for carrier, keys in CARRIERS.items()}

    for name, (probe, own) in cases.items():
        for route, port in routes.items():
            keys = common | NETWORKS[route] | own
            role.deny(*unequal(keys))
            assert probe(port), (name, route)
            role.deny(equal(keys))
            assert not probe(port), (name, route)


def test_a_vault_token_has_the_claims_of_its_session(role, routes):
    probe = by_vault_token(role.origins["web identity"].caller)
    for audience, is_allowed in [("lockstep", False), ("other", True)]:
        role.deny({"StringEquals": {f"{role.provider.host}:aud": audience}})
        assert probe(routes["main"]) == is_allowed


def test_a_key_about_the_endpoint_is_withheld_only_there(role, routes):
    role.deny({"StringEquals": {"aws:VpceAccount": ACCOUNT}})
    probe = by_signature(role.origins["access key"].caller)
    assert {route: probe(port) for route, port in routes.items()} == {"main": True, "endpoint": False}


@pytest.mark.parametrize("carrier", [*CARRIERS, by_vault_token])
def test_a_user_has_its_network_and_ends_with_its_access_key(role, routes, carrier):
    probe = carrier(role.user)
    for route, port in routes.items():
        document = identities.policy("*", **equal(NETWORKS[route] | {"aws:SecureTransport": "true"}))
        role.iam.PutUserPolicy(UserName=role.name, PolicyName="p", PolicyDocument=document)
        assert [other for other in routes.values() if probe(other)] == [port]
    role.iam.UpdateAccessKey(UserName=role.name, AccessKeyId=role.user.access_key, Status="Inactive")
    assert not probe(port)


def check_trust_policy(role, routes):
    probe = by_certificate(role.certificate, role.arn)
    for route, port in routes.items():
        role.trust(**equal(NETWORKS[route] | TRANSPORT))
        assert [other for other in routes.values() if not probe(other)] == [port], "network"


def test_a_trust_policy_sees_the_network_of_mutual_tls(role, routes):
    check_trust_policy(role, routes)


def revoke_people(role):
    for origin in role.origins.values():
        sso.lockstep("sessions", "revoke", "--person", origin.person)


def reconnect(role):
    sso.lockstep("sso", "disconnect", role.provider.url)
    role.provider.connect()


def delete_role(role):
    role.iam.DeleteRolePolicy(RoleName=role.name, PolicyName="p")
    role.iam.DeleteRole(RoleName=role.name)


ALL = {"access key", "certificate", "sign-in", "web identity"}
REVOCATIONS = {
    "person": (revoke_people, ALL),
    "role": (lambda role: sso.lockstep("sessions", "revoke", "--role", role.name), ALL),
    "sign-out": (lambda role: sso.call("EndSignIn", SignInToken=role.sign_in["SignInToken"]), {"sign-in"}),
    "deleted role": (delete_role, ALL),
    "provider": (reconnect, {"sign-in"}),
}


def session_probes(role):
    """The name of each origin with each of its probes, also those through a role of another account."""
    iam = identities.service(wires.Aws(access_key=sso.OTHER_ACCOUNT))
    trust = json.dumps({"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "sts:*", "Principal": {"AWS": "*"}}})
    far = iam.CreateRole(RoleName=role.name, AssumeRolePolicyDocument=trust)["Role"]["Arn"]
    iam.PutRolePolicy(RoleName=role.name, PolicyName="p", PolicyDocument=identities.policy("*"))
    probes = []
    for name, origin in role.origins.items():
        chained = chain(chain(origin.caller, far), far)
        probes += [(name, carrier(origin.caller)) for carrier in CARRIERS] + [
            (name, by_signature(chained)),
            (name, by_bearer_token(chained)),
        ]
    return probes


def check_revocation(role, routes, way="person"):
    probes = session_probes(role)
    assert all(probe(routes["main"]) for _, probe in probes)

    revoke, ended = REVOCATIONS[way]
    revoke(role)
    assert [(name, probe(routes["main"])) for name, probe in probes] == [(name, name not in ended) for name, _ in probes], "origin"


@pytest.mark.parametrize("way", REVOCATIONS)
def test_a_revocation_ends_everything_that_comes_from_its_origin(role, routes, way):
    check_revocation(role, routes, way)


def test_a_suspension_closes_every_entrance_until_it_ends(role, routes):
    role.iam.PutUserPolicy(UserName=role.name, PolicyName="p", PolicyDocument=identities.policy("*"))
    probes = session_probes(role)
    probes += [("user", carrier(role.user)) for carrier in [*CARRIERS, by_vault_token]]
    probes += [
        ("root", by_signature(wires.Aws())),
        ("session of a user", by_signature(identities.session(role.user.call("sts", "GetSessionToken")))),
        ("user in another account", by_signature(chain(role.user, f"arn:aws:iam::{sso.OTHER_ACCOUNT}:role/{role.name}"))),
        ("mutual TLS", by_certificate(role.certificate, role.arn)),
    ]
    # This also fills the caches of tokens and certificates.
    assert [name for name, probe in probes if not probe(routes["main"])] == []

    other_iam = identities.service(wires.Aws(access_key=sso.OTHER_ACCOUNT))
    other_iam.CreateUser(UserName=role.name)
    other_iam.PutUserPolicy(UserName=role.name, PolicyName="p", PolicyDocument=identities.policy("*"))
    stranger = identities.signer(other_iam, role.name)
    flow = role.provider.authorize(role.provider.person("developers"))
    new_sessions = [
        role.by_id_token,
        role.create_session,
        role.provider.start,
        lambda: sso.call("FinishSignIn", **flow),
        lambda: sso.assume(role.sign_in, role.arn),
        lambda: chain(stranger, role.arn),
        lambda: chain(role.user, role.arn),
    ]
    with suspended():
        for start in new_sessions:
            assert_suspended(start)
        assert [name for name, probe in probes for port in routes.values() if probe(port)] == []
        assert by_signature(stranger)(routes["main"])
        sso.call("EndSignIn", SignInToken=role.sign_in["SignInToken"])

    assert [(name, probe(routes["main"])) for name, probe in probes] == [(name, name != "sign-in") for name, _ in probes]


def test_a_chain_ends_with_its_sign_in(role):
    sso.lockstep("sso", "connect", role.provider.url, "--client-id", "lockstep", "--hours", "1")
    sign_in = role.provider.sign_in(role.provider.person("developers"))
    caller = sso.assume(sign_in, role.arn)
    sso.wait_for(lambda: time.time() + 3598 > sign_in["Expiration"])
    chained = caller.client("sts").assume_role(RoleArn=role.arn, RoleSessionName="chained")
    assert chained["Credentials"]["Expiration"].timestamp() == sign_in["Expiration"]


CLAIMS = [({"groups": ["developers"]}, True), ({"groups": ["interns"]}, False), ({"_claim_names": {"groups": "src1"}}, False)]
CLAIMS += [({"groups": [{"name": "interns"}]}, False)]


@pytest.mark.parametrize(("claims", "is_allowed"), CLAIMS)
def test_a_deny_on_groups_holds_in_a_sign_in_and_in_sts(role, provider, unique, claims, is_allowed):
    Role(f"{unique}-open", provider)
    role.trust(**{"ForAnyValue:StringEquals": {f"{provider.host}:groups": "interns"}})
    provider.command("fault", {"claims": claims})
    sign_in = provider.sign_in(provider.person())
    provider.command("fault", {})
    assert (role.arn in sign_in["RoleArns"]) == is_allowed
    assert role.by_id_token() if is_allowed else code_of(role.by_id_token) == "AccessDenied"

    provider.sign_in(provider.person("interns"))
    assert code_of(role.by_id_token) == "AccessDenied", "the groups are only in UserInfo"


def test_a_bearer_token_cannot_disconnect_a_provider(role, routes):
    headers = entrances.DESCRIBE | {"X-Amz-Target": "LockstepSignIn.DeleteSignInProvider"}
    headers["Authorization"] = f"Bearer {entrances.token(role.origins['sign-in'].caller, 'token')}"
    assert "A bearer token cannot" in entrances.send(routes["main"], "POST", "/", headers, json.dumps({"Url": role.provider.url}))[1]


BUGS = [("forget-endpoint", check_trust_policy, "network"), ("forget-ancestors", check_revocation, "origin")]


@pytest.mark.parametrize(("bug", "check", "violated"), BUGS)
def test_a_planted_bug_is_found(zones, role, routes, bug, check, violated):
    with zones.planted(bug), pytest.raises(AssertionError, match=f"^{violated}"):
        check(role, routes)
