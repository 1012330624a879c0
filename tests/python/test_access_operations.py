"""GetOwnAccess and the jobs of `lockstep access` in the node, over AWS JSON. The command and real calls are the reference."""

import json
import urllib.error
import urllib.request

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import pytest
import wires
from conftest import ENDPOINT, REGION
from identities import policy, service, session, signer, trust
from test_access_grants import IAM, ROOT, access, can_read, create_user, is_allowed, store, writing
from test_daily_commands import lockstep, run
from waiting import SECONDS_MAX, wait_for

GET, PUT = "secretsmanager:GetSecretValue", "secretsmanager:PutSecretValue"


def call(caller, operation, **request):
    headers = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": f"LockstepAccessReview.{operation}"}
    signed = botocore.awsrequest.AWSRequest("POST", f"{ENDPOINT}/", headers, json.dumps(request).encode())
    credentials = botocore.credentials.Credentials(caller.access_key, caller.secret_key, caller.session_token)
    botocore.auth.SigV4Auth(credentials, "lockstep", REGION).add_auth(signed)
    try:
        with urllib.request.urlopen(urllib.request.Request(signed.url, signed.data, dict(signed.headers)), timeout=SECONDS_MAX) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        body = json.load(error)
        raise wires.Refused(body["__type"].split("#")[-1], body.get("message") or body["Message"]) from None


def rejection(caller, operation, **request):
    with pytest.raises(wires.Refused) as raised:
        call(caller, operation, **request)
    return f"{raised.value.code}: {raised.value.message}"


def user(name, *documents):
    create_user(name, *documents)
    return signer(IAM, name)


def change(name, path, permission="read"):
    return {"Grantee": {"Kind": "user", "Name": name}, "Path": path, "Access": permission}


def attached(name):
    return IAM.ListAttachedUserPolicies(UserName=name).get("AttachedPolicies", [])


def denied(caller, resource, *actions):
    """Maps each denied action to True if a Deny applies."""
    return {one["Action"]: one["Explicit"] for one in call(caller, "GetOwnAccess", Actions=actions, Resource=resource)["Denied"]}


def resource_policy(effect, principal, action):
    statement = {"Effect": effect, "Principal": {"AWS": principal}, "Action": action, "Resource": "*"}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


@pytest.mark.parametrize("permission", ["read", "write"])
def test_a_grant_and_its_revocation_equal_those_of_the_command(unique, permission):
    path = f"/{unique}/shop"
    store(f"{path}/db")
    command = access if permission == "read" else writing
    expected = command("grant", path, "--user", unique, "--dry-run")
    for is_dry_run in (True, False):
        granted = call(ROOT, "GrantAccess", **change(unique, path, permission), DryRun=is_dry_run)
        assert (granted["Principal"], granted["Changes"], granted["Warnings"]) == (expected["principal"], expected["changes"], [])
        assert [json.loads(text) for text in granted["Policies"]] == [expected["policies"][0]["document"]]

    caller = signer(IAM, unique)
    assert can_read(caller, f"{path}/db")
    assert is_allowed(caller.secrets.PutSecretValue, SecretId=f"{path}/db", SecretString="new") == (permission == "write")
    [listed] = call(ROOT, "ListAccessGrants", Paths=[f"/{unique}"])["Grants"]
    [row] = json.loads(lockstep("access", "list", "--user", unique, "-o", "json"))
    assert list(listed.values()) == [row[name] for name in ("principal", "policy", "access", "path", "region", "console", "binds_denies")]
    assert call(ROOT, "ListAccessGrants", Paths=[f"{path}2"])["Grants"] == []

    for is_dry_run in (True, False):
        revoked = call(ROOT, "RevokeAccess", **change(unique, path, permission), DryRun=is_dry_run)
        assert (len(revoked["Changes"]), revoked["Remaining"], revoked["Doubts"]) == (1, [], [])
        assert can_read(caller, f"{path}/db") == is_dry_run
    assert "no grant" in rejection(ROOT, "RevokeAccess", **change(unique, path, permission))


def test_bad_input_changes_nothing(unique):
    for members, grantee, expected in [
        ({"Path": "/prod/*"}, {}, "no wildcard"),
        ({"Access": "all"}, {}, "read or write"),
        ({}, {"Kind": "group"}, "Kind must be"),
        ({}, {"Branch": "main"}, "Only a GitHub repository"),
        ({}, {"Claim": "groups"}, "Only a single sign-on group"),
        ({}, {"Provider": "example.com"}, "no Provider"),
        ({}, {"Kind": "service-account", "Name": "a/b"}, "needs a Provider"),
        ({}, {"Kind": "github", "Name": "a/b", "Branch": "c", "Environment": "d"}, "at most one"),
    ]:
        request = change(unique, "/prod") | members
        request["Grantee"] |= grantee
        for operation in ("GrantAccess", "RevokeAccess"):
            message = rejection(ROOT, operation, **request)
            assert message.startswith("ValidationException") and expected in message
    assert wires.code_of(IAM.GetUser, UserName=unique) == "NoSuchEntity"
    assert "not an action" in rejection(ROOT, "GetOwnAccess", Actions=["kms:Launch"])
    assert "spelling" in rejection(ROOT, "OffboardPerson", Person=unique)


def test_a_caller_without_permissions_learns_and_changes_nothing(unique):
    caller, other = user(unique), f"{unique}-other"
    access("grant", "/hidden", "--user", other)
    for operation, request in [
        ("ListAccessGrants", {}),
        ("GrantAccess", change(unique, "/hidden")),
        ("RevokeAccess", change(other, "/hidden")),
        ("OffboardPerson", {"Person": other}),
    ]:
        message = rejection(caller, operation, **request)
        assert message.startswith("AccessDenied") and "hidden" not in message
    assert (len(attached(unique)), len(attached(other))) == (0, 1)


@pytest.mark.parametrize("action", ["iam:CreatePolicy", "iam:AttachUserPolicy"])
def test_a_deny_stops_a_grant_and_is_recorded(unique, action):
    admin = user(unique, policy("*"), policy(action, "Deny"))
    message = rejection(admin, "GrantAccess", **change(f"{unique}-new", f"/{unique}"))
    assert message.startswith("AccessDenied") and "done: create the user" in message and action in message
    assert attached(f"{unique}-new") == []

    def recorded_errors():
        events = ROOT.cloudtrail.LookupEvents(LookupAttributes=[{"AttributeKey": "Username", "AttributeValue": unique}])["Events"]
        return {event["EventName"] for event in events if "errorCode" in json.loads(event["CloudTrailEvent"])}

    wait_for(lambda: {"GrantAccess", action.removeprefix("iam:")} <= recorded_errors())


def test_a_deny_or_a_session_policy_stops_a_revocation(unique):
    access("grant", f"/{unique}", "--user", unique)
    role = IAM.CreateRole(RoleName=unique, AssumeRolePolicyDocument=trust(wires.ACCOUNT))["Role"]["Arn"]
    IAM.PutRolePolicy(RoleName=unique, PolicyName="all", PolicyDocument=policy("*"))
    admin = user(f"{unique}-admin", policy("*"), policy("iam:DetachUserPolicy", "Deny"))
    sts = wires.Service(admin, "sts")
    limited = session(sts.AssumeRole(RoleArn=role, RoleSessionName="ann", Policy=policy(["iam:Get*", "iam:List*"])))
    for caller in (admin, limited):
        assert "iam:DetachUserPolicy" in rejection(caller, "RevokeAccess", **change(unique, f"/{unique}"))
    assert len(attached(unique)) == 1


def test_credentials_that_cannot_call_iam_cannot_grant(unique):
    sts = wires.Service(user(unique, policy("*")), "sts")
    for caller in (session(sts.GetSessionToken()), session(sts.GetFederationToken(Name="ann", Policy=policy("*")))):
        _, expected = wires.refusal(service(caller).GetUser, UserName=unique)
        assert expected in rejection(caller, "GrantAccess", **change(unique, "/prod"))
    assert attached(unique) == []


def test_an_offboarding_reports_a_denied_step_and_runs_the_others(unique):
    access("grant", f"/{unique}", "--user", unique)
    person = signer(IAM, unique)
    admin = user(f"{unique}-admin", policy("*"), policy("iam:UpdateAccessKey", "Deny"))
    assert "your own credentials" in rejection(admin, "OffboardPerson", Person=f"{unique}-admin")

    report = call(admin, "OffboardPerson", Person=unique, Accept=[person.access_key])
    [error] = report["Errors"]
    assert "iam:UpdateAccessKey" in error and report["Remaining"] == 1
    assert {one["Kind"]: one["State"] for one in report["Findings"]} == {"access-key": "valid", "grant": "ended", "sessions": "ended"}

    expected = json.loads(run("access", "offboard", "--person", unique, "--dry-run", "-o", "json").stdout)
    report = call(ROOT, "OffboardPerson", Person=unique, DryRun=True)
    assert [(one["Id"], one["State"]) for one in report["Findings"]] == [(one["id"], one["state"]) for one in expected["findings"]]


def test_own_access_agrees_with_real_calls(unique):
    staging, production = f"/{unique}/staging", f"/{unique}/prod"
    writing("grant", staging, "--read", production, "--user", unique)
    access("grant", "/other", "--user", f"{unique}-other")
    caller = signer(IAM, unique)
    grants = call(caller, "GetOwnAccess", ListGrants=True)["Grants"]
    assert sorted((grant["Path"], grant["Access"]) for grant in grants) == [(production, "read"), (staging, "write")]
    assert denied(caller, "*", "kms:ListKeys", "secretsmanager:ListSecrets") == {"kms:ListKeys": False}

    for path, expected in [(staging, {}), (production, {PUT: False}), (f"/{unique}/third", {GET: False, PUT: False})]:
        arn = ROOT.secrets.CreateSecret(Name=f"{path}/db", SecretString="v")["ARN"]
        assert denied(caller, arn, GET, PUT) == denied(caller, f"{arn.rpartition('/')[0]}/*", GET, PUT) == expected
        assert is_allowed(caller.secrets.GetSecretValue, SecretId=arn) == (GET not in expected)
        assert is_allowed(caller.secrets.PutSecretValue, SecretId=arn, SecretString="new") == (PUT not in expected)

    IAM.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=policy(GET, "Deny", Bool={"aws:SecureTransport": "true"}))
    assert denied(caller, "*", GET) == {}, "a Deny of some requests"
    IAM.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=policy(GET, "Deny"))
    assert denied(caller, "*", GET) == {GET: True}

    IAM.UpdateAccessKey(UserName=unique, AccessKeyId=caller.access_key, Status="Inactive")
    assert "security token" in rejection(caller, "GetOwnAccess", ListGrants=True)


def test_own_access_ends_at_the_permissions_boundary(unique):
    paths = ("both", "granted", "bounded")
    arns = {path: ROOT.secrets.CreateSecret(Name=f"/{unique}/{path}/db", SecretString="v")["ARN"] for path in paths}
    prefixes = {path: arn.rpartition("/")[0] for path, arn in arns.items()}

    def allowing(action, *allowed):
        statement = {"Effect": "Allow", "Action": action, "Resource": [f"{prefixes[path]}/*" for path in allowed]}
        return json.dumps({"Version": "2012-10-17", "Statement": [statement]})

    caller = user(unique)
    IAM.PutUserPolicy(UserName=unique, PolicyName="read", PolicyDocument=allowing(GET, "both", "granted"))
    IAM.PutUserPolicy(UserName=unique, PolicyName="write", PolicyDocument=allowing(PUT, "granted"))
    boundary = IAM.CreatePolicy(PolicyName=unique, PolicyDocument=allowing([GET, PUT], "both", "bounded"))["Policy"]["Arn"]
    IAM.PutUserPermissionsBoundary(UserName=unique, PermissionsBoundary=boundary)

    for path, arn in arns.items():
        is_readable = is_allowed(caller.secrets.GetSecretValue, SecretId=arn)
        assert is_readable == (path == "both")
        assert denied(caller, f"{prefixes[path]}/*", GET) == ({} if is_readable else {GET: False})
    assert denied(caller, "*", GET, PUT) == {PUT: False}, "the policy and the boundary allow writes on different paths"


def test_own_access_hides_a_resource_that_the_caller_may_not_describe(unique):
    by_tag = policy([GET, "ssm:PutParameter"], StringEquals={"aws:ResourceTag/team": "shop"})
    caller = user(unique, by_tag, policy([PUT, "kms:Decrypt"]))
    own_arn = IAM.GetUser(UserName=unique)["User"]["Arn"]
    tags = [{"Key": "team", "Value": "other"}]
    secret = ROOT.secrets.CreateSecret(Name=unique, SecretString="v", Tags=tags)["ARN"]
    ROOT.secrets.PutResourcePolicy(SecretId=secret, ResourcePolicy=resource_policy("Deny", own_arn, PUT))
    ROOT.ssm.PutParameter(Name=unique, Value="v", Type="String", Tags=tags)
    parameter = ROOT.ssm.GetParameter(Name=unique)["Parameter"]["ARN"]
    key = wires.create_key(ROOT)["Arn"]
    questions = {secret: [GET, PUT], parameter: ["ssm:PutParameter"], key: ["kms:DisableKey"]}

    for arn, actions in questions.items():
        missing = arn[:-1] + ("0" if arn[-1] != "0" else "1")
        assert denied(caller, arn, *actions) == denied(caller, missing, *actions) == {}, arn

    describing = policy(["secretsmanager:Describe*", "ssm:Describe*", "kms:Describe*"])
    IAM.PutUserPolicy(UserName=unique, PolicyName="describe", PolicyDocument=describing)
    answers = [denied(caller, arn, *actions) for arn, actions in questions.items()]
    assert answers == [{GET: False, PUT: True}, {"ssm:PutParameter": False}, {"kms:DisableKey": False}]


def test_own_access_hides_a_resource_of_another_account(unique):
    caller, owner = user(unique, policy("*")), wires.Aws(access_key="444455556666")
    secret = owner.secrets.CreateSecret(Name=unique, SecretString="v")["ARN"]
    describing = resource_policy("Allow", wires.ACCOUNT, "secretsmanager:DescribeSecret")
    owner.secrets.PutResourcePolicy(SecretId=secret, ResourcePolicy=describing)
    assert caller.secrets.DescribeSecret(SecretId=secret)["Name"] == unique
    assert denied(caller, secret, GET) == {}


def test_a_limited_session_does_not_learn_the_rights_of_its_role(unique):
    role = IAM.CreateRole(RoleName=unique, Path="/team/", AssumeRolePolicyDocument=trust(wires.ACCOUNT))["Role"]["Arn"]
    access("grant", f"/{unique}", "--role", unique)
    sts = wires.Service(user(unique, policy("sts:*")), "sts")
    request = {"Actions": ["kms:ListKeys"], "ListGrants": True}

    full = call(session(sts.AssumeRole(RoleArn=role, RoleSessionName="ann")), "GetOwnAccess", **request)
    assert (len(full["Denied"]), [grant["Path"] for grant in full["Grants"]]) == (1, [f"/{unique}"])
    for limited in (sts.AssumeRole(RoleArn=role, RoleSessionName="ann", Policy=policy(GET)), sts.GetFederationToken(Name="ann")):
        assert call(session(limited), "GetOwnAccess", **request) == {"Denied": [], "Grants": [], "GrantsBindDenies": True}
