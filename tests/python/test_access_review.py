"""`lockstep access who`, ListReaders and PlanAccess, compared with real calls."""

import json
import os
import random
import subprocess
import urllib.error
import urllib.request

import boto3
import botocore.auth
import botocore.awsrequest
import pytest
from botocore.exceptions import ClientError
from conftest import ENDPOINT, REGION
from seeds import seeds
from waiting import SECONDS_MAX, wait_for

OTHER = os.environ["LOCKSTEP_OTHER_ACCOUNT"]
OTHER_KEY = {"AccessKeyId": os.environ["LOCKSTEP_OTHER_ACCESS_KEY_ID"], "SecretAccessKey": os.environ["LOCKSTEP_OTHER_SECRET_ACCESS_KEY"]}
ROOT_KEY = {"AccessKeyId": os.environ["AWS_ACCESS_KEY_ID"], "SecretAccessKey": os.environ["AWS_SECRET_ACCESS_KEY"]}
SAME_TEAM = {"StringEquals": {"aws:ResourceTag/team": "${aws:PrincipalTag/team}"}}
TAGS = [{"Key": "team", "Value": "a"}]


def client(service, key=ROOT_KEY):
    return boto3.client(service, REGION, endpoint_url=ENDPOINT, aws_access_key_id=key["AccessKeyId"],
                        aws_secret_access_key=key["SecretAccessKey"], aws_session_token=key.get("SessionToken"))


IAM, KMS, SSM, SECRETS = map(client, ["iam", "kms", "ssm", "secretsmanager"])
ROOT = client("sts").get_caller_identity()["Arn"]


def run(*words, key=ROOT_KEY):
    variables = {"AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": key["AccessKeyId"],
                 "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}
    command = [os.environ["LOCKSTEP_TEST_PROGRAM"], "access", "who", *words]
    return subprocess.run(command, env={**os.environ, **variables}, capture_output=True, text=True, timeout=SECONDS_MAX)


def who(kind, name):
    done = run(f"--{kind}", name, "-o", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def by_principal(kind, name):
    return {row["principal"]: row for row in who(kind, name)}


def allow(action, resource="*", **more):
    return {name: value for name, value in {"Effect": "Allow", "Action": action, "Resource": resource, **more}.items() if value}


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def user(name, *statements, **more):
    arn = IAM.create_user(UserName=name, **more)["User"]["Arn"]
    if statements:
        IAM.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=document(*statements))
    return arn, IAM.create_access_key(UserName=name)["AccessKey"]


def role(name, trust, *statements, **more):
    arn = IAM.create_role(RoleName=name, AssumeRolePolicyDocument=document(trust), **more)["Role"]["Arn"]
    if statements:
        IAM.put_role_policy(RoleName=name, PolicyName="own", PolicyDocument=document(*statements))
    return arn


def attempt(call, **request):
    try:
        return call(**request)
    except ClientError as error:
        if "AccessDenied" not in error.response["Error"]["Code"]:
            raise
        return None


def really_reads(key, name, blob):
    ssm = client("ssm", key)
    parent = name.rsplit("/", 1)[0]
    top = parent.rsplit("/", 1)[0]
    reads = [(ssm.get_parameter, {"Name": name}), (ssm.get_parameters, {"Names": [name]}), (ssm.get_parameter_history, {"Name": name})]
    only_this = [{"Key": "Label", "Values": ["l" + top[1:]]}]
    for path in ("/", top, top + "/", parent, parent + "/"):
        reads.append((ssm.get_parameters_by_path, {"Path": path, "Recursive": True, "ParameterFilters": only_this}))
    results = {
        "parameter": any(attempt(call, WithDecryption=True, **request) for call, request in reads),
        "secret": attempt(client("secretsmanager", key).get_secret_value, SecretId=name),
        "key": attempt(client("kms", key).decrypt, CiphertextBlob=blob),
    }
    return {kind for kind, result in results.items() if result}


@pytest.mark.parametrize("seed", seeds(6))
def test_the_list_agrees_with_real_calls(seed, unique):
    rng = random.Random(seed)
    name = f"/{unique}/shop/db"
    key_id = KMS.create_key(Tags=[{"TagKey": "team", "TagValue": "a"}])["KeyMetadata"]["Arn"]
    blob = KMS.encrypt(KeyId=key_id, Plaintext=b"x")["CiphertextBlob"]
    SECRETS.create_secret(Name=name, SecretString="x", KmsKeyId=key_id, Tags=TAGS)
    SSM.put_parameter(Name=name, Value="x", Type="SecureString", KeyId=key_id, Tags=TAGS, Tier=rng.choice(["Standard", "Advanced"]))
    SSM.label_parameter_version(Name=name, Labels=["l" + unique])

    # With an even seed, nothing depends on the request, so the list must be exact.
    conditions = [None, None, SAME_TEAM] + [{"Bool": {"aws:SecureTransport": value}} for value in ("true", "false") if seed % 2]
    path = f"arn:aws:ssm:*:*:parameter/{unique}"
    permissions = [("kms:Decrypt", "*")] * 3 + [("secretsmanager:Get*", "*")] * 2 + [("sts:AssumeRole", "*")]
    permissions += [("ssm:GetParameterHistory", path + "/*"), ("ssm:GetParametersByPath", path), ("ssm:GetParametersByPath", path + "/")]

    def statements(count):
        return [allow(*rng.choice(permissions), Effect=rng.choice(["Allow"] * 6 + ["Deny"]), Condition=rng.choice(conditions))
                for _ in range(count)]

    boundary = IAM.create_policy(PolicyName=unique, PolicyDocument=document(*statements(6)))["Policy"]["Arn"]

    def attributes():
        return {"Tags": [{"Key": "team", "Value": rng.choice("ab")}], **rng.choice([{}, {}, {"PermissionsBoundary": boundary}])}

    users = dict(user(f"{unique}-{number}", *statements(4), **attributes()) for number in range(6))
    IAM.create_group(GroupName=unique)
    IAM.put_group_policy(GroupName=unique, PolicyName="own", PolicyDocument=document(*statements(3)))
    IAM.add_user_to_group(GroupName=unique, UserName=f"{unique}-0")
    roles = []
    for number in range(3):
        trust = allow("sts:AssumeRole", None, Principal={"AWS": [rng.choice([ROOT, *roles]), rng.choice(list(users))]})
        roles.append(role(f"{unique}-{number}", trust, *statements(4), **attributes()))
    KMS.create_grant(KeyId=key_id, GranteePrincipal=rng.choice([*users, *roles]), Operations=["Decrypt"])
    shared = allow("secretsmanager:GetSecretValue", Principal={"AWS": rng.choice([*users, *roles])})
    SECRETS.put_resource_policy(SecretId=name, ResourcePolicy=document(shared))

    # The queue grows by each role that somebody assumes.
    keys = dict(users)
    assumes = {}
    while waiting := [arn for arn in keys if arn not in assumes]:
        for arn in waiting:
            sts = client("sts", keys[arn])
            sessions = {other: attempt(sts.assume_role, RoleArn=other, RoleSessionName="test") for other in roles}
            assumes[arn] = [other for other in roles if sessions[other]]
            keys.update({other: sessions[other]["Credentials"] for other in assumes[arn]})
    real = {arn: really_reads(key, name, blob) for arn, key in keys.items()}

    for kind, resource in [("secret", name), ("parameter", name), ("key", key_id)]:
        routes = {(arn, None) for arn in real if kind in real[arn]}
        for _ in roles:
            readers = {arn for arn, _ in routes}
            routes |= {(arn, other) for arn in assumes for other in assumes[arn] if other in readers and other != arn}
        rows = [row for row in who(kind, resource) if row["principal"] in assumes and row["through"] in [None, *assumes]]
        listed = {(row["principal"], row["through"]) for row in rows}
        certain = {(row["principal"], row["through"]) for row in rows if not row["conditions"]}
        assert certain <= routes <= listed, kind
        assert seed % 2 or certain == listed, kind


@pytest.fixture(autouse=True)
def without_earlier_roles():
    """A role that trusts the account would add routes to later tests."""
    for name in [found["RoleName"] for found in IAM.list_roles()["Roles"]]:
        for policy in IAM.list_role_policies(RoleName=name)["PolicyNames"]:
            IAM.delete_role_policy(RoleName=name, PolicyName=policy)
        IAM.delete_role(RoleName=name)


def test_sessions_and_providers_are_listed_with_conditions(unique):
    SECRETS.create_secret(Name=unique, SecretString="x", Tags=TAGS)
    host = f"{unique}.invalid"
    provider = ROOT.replace(":root", f":oidc-provider/{host}")
    trust = allow("sts:AssumeRoleWithWebIdentity", None, Principal={"Federated": provider},
                  Condition={"StringEquals": {f"{host}:sub": "shop"}})
    first = role(f"{unique}-first", trust)
    by_tag = allow("secretsmanager:GetSecretValue", Condition=SAME_TEAM)
    second = role(f"{unique}-second", allow(["sts:AssumeRole", "sts:TagSession"], None, Principal={"AWS": first}), by_tag)
    broker, _ = user(unique, by_tag, allow("sts:*", "arn:aws:sts::*:federated-user/*"))

    rows = by_principal("secret", unique)
    assert rows[ROOT]["conditions"] == []
    assert "aws:PrincipalTag/team" in str(rows[second]["conditions"])
    assert (rows[first]["through"], rows[provider]["through"]) == (second, first)
    assert '"shop"' in str(rows[provider]["conditions"])
    assert "GetFederationToken" in str(rows[broker]["conditions"])
    assert f"role/{unique}-second/own #1" in run("--secret", unique, "--details").stdout
    lines = run("--secret", unique).stdout.splitlines()
    assert f"the role {unique}-second, by the policy own, at least partly under conditions" in lines
    assert f"the users of {host}, through the role {unique}-first, at least partly under conditions" in lines


def direct_readers(secret):
    """Maps each principal that needs no role to whether it has conditions."""
    return {row["principal"]: bool(row["conditions"]) for row in who("secret", secret) if not row["through"]}


def test_a_deny_for_all_but_one_role_leaves_only_that_role(unique):
    read = "secretsmanager:GetSecretValue"
    arn = SECRETS.create_secret(Name=unique, SecretString="x")["ARN"]
    trust = allow("sts:AssumeRole", None, Principal={"AWS": ROOT})
    chosen = role(unique, trust, allow(read, arn))
    role(f"{unique}-other", trust, allow(read, arn))
    role_id = IAM.get_role(RoleName=unique)["Role"]["RoleId"]

    def all_but(operator, key, value):
        deny = allow(read, Effect="Deny", Principal="*", Condition={operator: {key: value}})
        SECRETS.put_resource_policy(SecretId=arn, ResourcePolicy=document(deny))
        return direct_readers(arn)

    assert all_but("ArnNotEquals", "aws:PrincipalArn", chosen) == {chosen: False}
    assert all_but("StringNotEquals", "aws:PrincipalArn", chosen) == {chosen: False}
    assert all_but("StringNotLike", "aws:userid", f"{role_id}:*") == {chosen: False}

    # Callers choose the names of their sessions.
    assert all_but("StringNotLike", "aws:userid", f"{role_id}:ann*") == {chosen: True}
    assert all_but("StringNotLike", "aws:userid", "*:ann")[chosen]
    assert all_but("ArnNotLike", "aws:PrincipalArn", "arn:aws:sts::*:federated-user/ann")[ROOT]


def test_everybody_in_the_own_account_is_not_any_account():
    own = ROOT.split(":")[4]
    for operator, key, value in [("StringEquals", "kms:CallerAccount", "{}"), ("ArnLike", "aws:PrincipalArn", "arn:aws:iam::{}:*")]:
        for accounts in ([own], [own, OTHER]):
            condition = {operator: {key: [value.format(account) for account in accounts]}}
            created = KMS.create_key(Policy=document(allow("kms:*", Principal={"AWS": "*"}, Condition=condition)))
            assert ("*" in by_principal("key", created["KeyMetadata"]["Arn"])) == (OTHER in accounts)


def test_a_session_tag_in_a_resource_reaches_only_its_folder(unique):
    trust = allow(["sts:AssumeRole", "sts:TagSession"], None, Principal={"AWS": ROOT})
    folder = f"arn:aws:secretsmanager:*:*:secret:{unique}/teams/${{aws:PrincipalTag/team}}/*"
    tagged = role(unique, trust, allow("secretsmanager:GetSecretValue", folder))
    inside, outside = (SECRETS.create_secret(Name=f"{unique}/{name}", SecretString="x")["ARN"] for name in ("teams/a/db", "db"))
    assert direct_readers(inside)[tagged]
    assert tagged not in direct_readers(outside)


def test_another_account_is_listed_without_its_identities(unique):
    stranger = client("iam", OTHER_KEY).create_user(UserName=f"stranger-{unique}")["User"]["Arn"]
    key_id = KMS.create_key()["KeyMetadata"]["Arn"]
    arn = SECRETS.create_secret(Name=unique, SecretString="x", KmsKeyId=key_id)["ARN"]
    SECRETS.put_resource_policy(SecretId=arn, ResourcePolicy=document(allow("secretsmanager:*", Principal={"AWS": OTHER})))
    assert OTHER not in by_principal("secret", arn)

    KMS.create_grant(KeyId=key_id, GranteePrincipal=stranger, Operations=["Decrypt"])
    rows = by_principal("secret", arn)
    assert rows[OTHER]["conditions"] and "stranger" not in str(rows)
    assert "Only the account that owns" in run("--secret", arn, key=OTHER_KEY).stderr


def test_a_review_needs_both_permissions_and_is_audited(unique):
    arn = SECRETS.create_secret(Name=unique, SecretString="x")["ARN"]
    needed = ["iam:GetAccountAuthorizationDetails", "secretsmanager:DescribeSecret"]
    for number in range(2):
        done = run("--secret", unique, key=user(f"{unique}-{number}", allow(needed[number]))[1])
        assert done.returncode == 1 and needed[1 - number] in done.stderr
    assert run("--secret", unique, key=user(unique, allow(needed))[1]).returncode == 0
    assert "does not exist" in run("--parameter", unique).stderr

    trail = client("cloudtrail")
    wanted = [{"AttributeKey": "EventName", "AttributeValue": "ListReaders"}]
    wait_for(lambda: arn in str(trail.lookup_events(LookupAttributes=wanted)["Events"]))


def post(operation, key=ROOT_KEY, **members):
    """Returns the response over AWS JSON, or the error."""
    body = json.dumps(members).encode()
    headers = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": f"LockstepAccessReview.{operation}"}
    request = botocore.awsrequest.AWSRequest("POST", f"{ENDPOINT}/", headers, body)
    credentials = boto3.Session(key["AccessKeyId"], key["SecretAccessKey"]).get_credentials()
    botocore.auth.SigV4Auth(credentials, "lockstep", REGION).add_auth(request)
    signed = urllib.request.Request(request.url, body, dict(request.headers.items()))
    try:
        with urllib.request.urlopen(signed, timeout=SECONDS_MAX) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        return json.load(error)


def test_aws_json_returns_the_same_readers(unique):
    SSM.put_parameter(Name=unique, Value="x", Type="String")
    readers = post("ListReaders", ParameterName=unique)["Readers"]
    assert [row["Principal"] for row in readers] == [row["principal"] for row in who("parameter", unique)]


def test_the_last_row_of_an_identity_says_that_there_may_be_more(unique):
    secret = SECRETS.create_secret(Name=unique, SecretString="x")["ARN"]
    arn, _ = user(unique)
    for number in range(11):
        role(f"{unique}-{number}", allow("sts:AssumeRole", None, Principal={"AWS": arn}), allow("secretsmanager:GetSecretValue", secret))
    rows = [row for row in who("secret", unique) if row["principal"] == arn]
    assert ["more roles" in str(row["reasons"]) for row in rows] == [False] * 9 + [True]
    assert run("--secret", unique).stdout.count("it may read through more roles") == 1


def plan(principal, scope, **members):
    response = post("PlanAccess", Principal=principal, Scopes=[scope], **members)
    assert "Scopes" in response, response
    return response["Scopes"][0]


def store_folder(unique):
    """Stores two values in the folder, and two beside it."""
    for name in (f"/{unique}/db", f"/{unique}2/db"):
        SSM.put_parameter(Name=name, Value="x", Type="SecureString")
        SECRETS.create_secret(Name=name, SecretString="x")
    return f"/{unique}"


def test_a_plan_names_only_values_that_its_caller_may_list(unique):
    folder = store_folder(unique)
    reader, _ = user(unique, allow(["ssm:Get*", "secretsmanager:Get*"]))
    simulate = allow("iam:SimulatePrincipalPolicy", reader)
    lists = ["ssm:DescribeParameters", "secretsmanager:ListSecrets"]
    for number, allowed in enumerate([[], lists[:1], lists[1:], lists]):
        _, key = user(f"{unique}-{number}", simulate, *map(allow, allowed))
        planned = plan(reader, folder, key=key)
        assert (planned["Verdict"], planned["ValueCount"]) == ("sure", len(allowed))
        assert planned["Unknown"] == [action for action in lists if action not in allowed]
        services = {access["Action"].split(":")[0] for access in planned["Possible"] if f"{folder}/db" in access["Resource"]}
        assert services == {action.split(":")[0] for action in allowed}

    for other in (f"{reader}-0", f"{reader}-missing"):
        assert "AccessDenied" in post("PlanAccess", key, Principal=other, Scopes=[folder])["__type"]

    wanted = [{"AttributeKey": "EventName", "AttributeValue": "PlanAccess"}]
    events = wait_for(lambda: client("cloudtrail").lookup_events(LookupAttributes=wanted)["Events"])
    assert {event["ReadOnly"] for event in events} == {"true"}


def test_a_detached_policy_stays_with_a_group(unique):
    folder = store_folder(unique)
    arn, _ = user(unique)
    policy = IAM.create_policy(PolicyName=unique, PolicyDocument=document(allow("ssm:GetParameter")))["Policy"]["Arn"]
    IAM.attach_user_policy(UserName=unique, PolicyArn=policy)
    assert plan(arn, folder, DetachedPolicyArns=[policy])["Possible"] == []

    IAM.create_group(GroupName=unique)
    IAM.attach_group_policy(GroupName=unique, PolicyArn=policy)
    IAM.add_user_to_group(GroupName=unique, UserName=unique)
    assert {tuple(access["Policies"]) for access in plan(arn, folder, DetachedPolicyArns=[policy])["Possible"]} == {(unique,)}


def test_a_plan_of_writes_for_a_new_role(unique):
    folder = store_folder(unique)
    new_role = ROOT.replace(":root", f":role/apps/{unique}")
    writes = document(allow(["ssm:PutParameter", "secretsmanager:PutSecretValue"]))
    no_overwrite = document(allow("ssm:*", Effect="Deny", Condition={"Bool": {"ssm:Overwrite": "true"}}))
    rows = [([], "write", "blocked"), ([writes], "write", "sure"), ([writes], "read", "blocked")]
    rows.append(([writes, no_overwrite], "write", "blocked"))
    for policies, access, verdict in rows:
        assert plan(new_role, folder, AttachedPolicies=policies, Access=access)["Verdict"] == verdict


def test_a_plan_rejects_bad_input(unique):
    arn, _ = user(unique, Path="/apps/")
    wrong_principals = [ROOT, "ann", arn.replace("/apps/", "/"), arn.replace(":user/", ":group/"), arn.replace(ROOT.split(":")[4], OTHER)]
    wrong_members = [{"Scopes": scopes} for scopes in ([], ["/"], ["/a/*"], ["/a"] * 51)]
    wrong_members += [{"Access": "all"}, {"AttachedPolicies": ["{}"]}]
    for members in [{"Principal": principal} for principal in wrong_principals] + wrong_members:
        response = post("PlanAccess", **{"Principal": arn, "Scopes": ["/a"], **members})
        assert response.get("__type") in ("InvalidInput", "ValidationException"), (members, response)


def test_a_folder_needs_both_lists_and_each_description(unique):
    folder = store_folder(unique)
    needed = ["iam:GetAccountAuthorizationDetails", "ssm:DescribeParameters", "secretsmanager:ListSecrets", "secretsmanager:DescribeSecret"]
    for number, missing in enumerate(needed):
        _, key = user(f"{unique}-{number}", allow([action for action in needed if action != missing]))
        assert missing in str(post("ListReaders", key, Path=folder))
    assert post("ListReaders", user(unique, allow(needed))[1], Path=folder)["ValueCount"] == 2
