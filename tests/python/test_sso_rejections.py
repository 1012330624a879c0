"""Bad input to single sign-on, and the end of sessions. The provider is real, but it would not issue a bad ID token: a hook in its
process changes the token and signs it again."""

import json
import time
import urllib.parse

import identities
import pytest
import sso
import wires
from conftest import ACCOUNT
from sso import OTHER_ACCOUNT, VALUE, assume, call, read_secret
from waiting import wait_for
from wires import code_of, refusal
from zones import FOLDER

pytest_plugins = ["sso"]

INVALID, ENDED = "InvalidIdentityToken", "ExpiredTokenException"
NOW = int(time.time())


def check_rejected(operation, members, code, message):
    """The call fails with this code and a part of the message. The account gets an audit record of it."""
    with pytest.raises(wires.Refused) as raised:
        call(operation, **members)
    error = raised.value
    assert error.code == code and message in error.message, error
    (record,) = wait_for(lambda: [one for one in sso.records(EventName=operation) if one["requestID"] == error.request_id])
    recorded = "AccessDenied" if code == "AccessDeniedException" else code  # as in CloudTrail
    assert (record["errorCode"], record["errorMessage"], record["responseElements"]) == (recorded, error.message, None)


def with_parameters(query, **changed):
    return urllib.parse.urlencode({**dict(urllib.parse.parse_qsl(query)), **changed})


@pytest.fixture
def login(provider):
    return provider.person("developers")


@pytest.fixture
def fault(provider):
    yield lambda wanted: provider.command("fault", wanted)
    provider.command("fault", {})


def test_a_token_that_the_hook_only_signs_again_is_accepted(provider, login, fault):
    fault({"claims": {}})
    assert provider.sign_in(login)["RoleArns"] == [provider.reader]


BAD_TOKENS = {
    "issuer": ({"claims": {"iss": "https://localhost/other"}}, "issuer"),
    "audience": ({"claims": {"aud": "another-client"}}, "audience"),
    "authorized party": ({"claims": {"aud": ["lockstep", "another-client"], "azp": "another-client"}}, "audience"),
    "nonce": ({"claims": {"nonce": "another"}}, "nonce"),
    "no nonce": ({"claims": {"nonce": None}}, "nonce"),
    "expired": ({"claims": {"iat": NOW - 7200, "exp": NOW - 3600}}, "expired"),
    "not yet valid": ({"claims": {"nbf": NOW + 7200}}, "not valid yet"),
    "alg none": ({"header": {"alg": "none"}}, "signature"),
    "foreign key": ({"foreignKey": True}, "signature"),
    "another subject in UserInfo": ({"claims": {"sub": "another"}}, "subject"),
}


@pytest.mark.parametrize(("wanted", "message"), BAD_TOKENS.values(), ids=BAD_TOKENS)
def test_a_bad_id_token_is_rejected(provider, login, fault, wanted, message):
    fault(wanted)
    check_rejected("FinishSignIn", provider.authorize(login), INVALID, message)


@pytest.mark.parametrize(("name", "value", "message"), [("state", "another", "state"), ("iss", "https://localhost/other", "issuer")])
def test_a_changed_callback_is_rejected(provider, login, name, value, message):
    members = provider.authorize(login)
    check_rejected("FinishSignIn", {**members, "Callback": with_parameters(members["Callback"], **{name: value})}, INVALID, message)


def test_a_code_works_once(provider, login):
    members = provider.authorize(login)
    assert call("FinishSignIn", **members)["Person"] == login
    check_rejected("FinishSignIn", members, INVALID, "invalid_grant")


def test_a_code_of_another_flow_fails_pkce(provider, login):
    own, other = provider.authorize(login), provider.authorize(login)
    callback = with_parameters(own["Callback"], code=urllib.parse.parse_qs(other["Callback"])["code"][0])
    check_rejected("FinishSignIn", {**own, "Callback": callback}, INVALID, "invalid_grant")


def test_a_callback_needs_its_flow(provider, login):
    """Without a flow there is no account, so only the nodes have the record."""
    with pytest.raises(wires.Refused, match=f"{INVALID}: .* not started here") as raised:
        call("FinishSignIn", **{**provider.authorize(login), "Flow": ""})
    wait_for(lambda: [line for line in sso.node_records() if raised.value.request_id in line and INVALID in line])


def test_a_wrong_redirect_gets_no_session(provider, login):
    members = {"Url": provider.url, "RedirectUri": "http://example.com/console/callback"}
    check_rejected("StartSignIn", members, "ValidationException", "RedirectUri")
    unregistered = provider.start("https://localhost/unregistered")
    assert "redirect_uri did not match" in refusal(provider.visit, url=unregistered["AuthorizationUrl"], login=login)[1]

    started = provider.start()
    page, query = started["AuthorizationUrl"].split("?")
    diverted = provider.visit(f"{page}?{with_parameters(query, redirect_uri=f'http://localhost:{sso.LOGIN_PORT}/callback')}", login)
    check_rejected("FinishSignIn", {"Flow": started["Flow"], "Callback": diverted.split("?")[1]}, INVALID, "invalid_grant")


def test_a_person_gets_only_the_roles_of_their_groups(provider, login):
    check_rejected("FinishSignIn", provider.authorize(provider.person("guests")), "AccessDeniedException", "groups=guests")
    members = {"SignInToken": provider.sign_in(login)["SignInToken"], "RoleArn": provider.auditor}
    check_rejected("AssumeRoleWithSignIn", members, "AccessDeniedException", "")


def test_a_provider_that_is_down_stops_only_new_sign_ins(provider, login):
    earlier, members = provider.sign_in(login), provider.authorize(login)
    provider.command("close")
    try:
        check_rejected("FinishSignIn", members, "IDPCommunicationError", "provider")
        assert read_secret(assume(earlier, provider.reader)) == VALUE
    finally:
        provider.command("listen")
    assert provider.sign_in(login)["Person"] == login


def test_sign_in_works_right_after_the_provider_rotates_its_keys(provider, login):
    """The second rotation follows at once on a node's request for the keys."""
    for _ in range(2):
        provider.command("rotate")
        for _ in range(3):  # each node has its own cache
            assert provider.sign_in(login)["Person"] == login


def test_an_id_token_of_the_sign_in_is_no_web_identity(provider, login, fault):
    fault({"claims": {"groups": ["developers"]}})
    provider.sign_in(login)
    sts = wires.Service(wires.Aws(), "sts")
    members = {"RoleArn": provider.reader, "RoleSessionName": "somebody-else", "WebIdentityToken": provider.command("idToken")}
    assert refusal(sts.AssumeRoleWithWebIdentity, **members) == (INVALID, "Incorrect token audience")


def test_revoking_a_person_ends_their_sign_ins_and_chained_sessions(provider, login, unique):
    trust = json.loads(identities.trust(provider.reader))
    trust["Statement"][0]["Action"] = ["sts:AssumeRole", "sts:SetSourceIdentity"]
    further = identities.service().CreateRole(RoleName=unique, AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"]
    sign_ins = [provider.sign_in(login) for _ in range(2)]
    callers = [assume(sign_in, provider.reader) for sign_in in sign_ins]
    callers.append(identities.session(wires.Service(callers[0], "sts").AssumeRole(RoleArn=further, RoleSessionName="chained")))
    colleague = assume(provider.sign_in(provider.person("developers")), provider.reader)
    assert all(wires.Service(caller, "sts").GetCallerIdentity()["Account"] == ACCOUNT for caller in callers)

    sso.lockstep("sessions", "revoke", "--person", login.upper())
    assert all(sso.is_revoked(caller) for caller in callers)
    assert [code_of(assume, sign_in=sign_in, role=provider.reader) for sign_in in sign_ins] == [ENDED] * 2
    assert read_secret(colleague) == VALUE
    assert read_secret(assume(provider.sign_in(login), provider.reader)) == VALUE


def test_revoking_a_role_ends_only_its_sessions(provider):
    sign_in = provider.sign_in(provider.person("developers", "auditors"))
    reader, auditor = assume(sign_in, provider.reader), assume(sign_in, provider.auditor)
    assert read_secret(auditor) == VALUE
    sso.lockstep("sessions", "revoke", "--role", "Auditor")
    assert sso.is_revoked(auditor)
    assert read_secret(reader) == read_secret(assume(sign_in, provider.auditor)) == VALUE


def test_a_public_client_signs_in_until_it_is_disconnected(partner):
    sign_in = partner.sign_in(partner.person("developers"))
    assert read_secret(assume(sign_in, partner.reader)) == VALUE
    assert partner.url in sso.lockstep("sso", "list", account=OTHER_ACCOUNT)
    sso.lockstep("sso", "disconnect", partner.url, account=OTHER_ACCOUNT)
    try:
        assert code_of(partner.start) == "ValidationException"
    finally:
        partner.connect()
    assert code_of(assume, sign_in=sign_in, role=partner.reader) == ENDED


def test_no_record_or_log_has_a_token_or_the_client_secret(provider, login):
    """Also covers what the tests before this one have sent."""
    members = provider.authorize(login)
    sign_in = call("FinishSignIn", **members)
    caller = assume(sign_in, provider.reader)
    assert read_secret(caller) == VALUE
    call("EndSignIn", SignInToken=sign_in["SignInToken"])
    expected = {"FinishSignIn", "AssumeRoleWithSignIn", "GetSecretValue", "EndSignIn"}
    wait_for(lambda: expected <= {record["eventName"] for record in sso.records(Username=login)})
    # Another zone may serve this search, and get the record a moment later.
    (read,) = wait_for(lambda: [one for one in sso.records(AccessKeyId=caller.access_key) if one["eventName"] == "GetSecretValue"])
    assert read["userIdentity"]["sessionContext"]["sourceIdentity"] == login

    records = wait_for(sso.node_records, lambda lines: any("EndSignIn" in line and login in line for line in lines))
    logs = [path.read_text() for path in (FOLDER / "data").glob("*.log")]
    assert len(logs) >= 3 and all(logs) and any("PutSignInProvider" in line for line in records)
    written = "".join([*records, *logs])
    secrets = [provider.client_secret[:32], members["Flow"], sign_in["SignInToken"], caller.secret_key, *provider.command("issued")]
    assert len(secrets) >= 7 and not [secret for secret in secrets if secret in written]
