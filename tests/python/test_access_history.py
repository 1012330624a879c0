"""`lockstep access history`, and the search for a person in the audit trail."""

import base64
import json

import pytest
import wires
from botocore.credentials import Credentials
from conftest import ENDPOINT
from identities import policy, service, session, signer
from plain_wire import post
from stacks import Stack, parameter, template, trusting
from test_daily_commands import lockstep

ROOT, IAM = wires.Aws(), service()


def history(person):
    return json.loads(lockstep("access", "history", "--person", person, "-o", "json"))


def states(person):
    return {value["name"]: value["state"] for value in history(person)["values"]}


def get_page(caller, **members):
    credentials = Credentials(caller.access_key, caller.secret_key, caller.session_token)
    headers = {"x-amz-target": "LockstepAccessReview.GetAccessHistory"}
    return json.loads(post(ENDPOINT, credentials, "lockstep", headers, json.dumps(members).encode()).body)


def get_pages(caller, **members):
    pages = [get_page(caller, **members)]
    while "NextToken" in pages[-1]:
        pages.append(get_page(caller, **members, NextToken=pages[-1]["NextToken"]))
    return pages


def user(name):
    IAM.CreateUser(UserName=name)
    IAM.PutUserPolicy(UserName=name, PolicyName="all", PolicyDocument=policy("*"))
    return signer(IAM, name)


@pytest.fixture(scope="module")
def roles():
    trust = {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "sts:*", "Principal": {"AWS": wires.ACCOUNT}}}
    arns = []
    for name in ("first", "second", "third"):
        arns.append(IAM.CreateRole(RoleName=name, AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"])
        IAM.PutRolePolicy(RoleName=name, PolicyName="all", PolicyDocument=policy("*"))
    return arns


def chain(caller, roles, **first):
    for role in roles:
        caller, first = session(wires.Service(caller, "sts").AssumeRole(RoleArn=role, RoleSessionName="work", **first)), {}
    return caller


def test_a_chain_is_followed_and_sessions_of_the_same_name_are_not(roles, unique):
    for name in (unique, f"{unique}-other"):
        lockstep("secret", "put", name, "v")
        chain(user(name), roles).secrets.BatchGetSecretValue(SecretIdList=[name])
    found = history(unique)
    [value] = found["values"]
    assert (value["name"], value["state"], value["reads"], value["through"]) == (unique, "current", 1, roles[-1:])
    assert found["records_since"] <= value["last_read"]
    assert b"role/third" in lockstep("access", "history", "--person", unique)


def test_each_record_of_a_call_has_an_id_of_its_own(unique):
    caller = user(unique)
    names = [f"/{unique}/a", f"/{unique}/b"]
    for name in names:
        caller.secrets.CreateSecret(Name=name, SecretString="v")
        caller.secrets.UpdateSecret(SecretId=name, SecretString="w", KmsKeyId=ROOT.kms.CreateKey()["KeyMetadata"]["Arn"])
        caller.ssm.PutParameter(Name=name, Value="v", Type="SecureString")
    caller.secrets.BatchGetSecretValue(SecretIdList=names)
    caller.ssm.GetParameters(Names=[*names, *(f"/aws/reference/secretsmanager/{name}" for name in names)], WithDecryption=True)
    caller.ssm.GetParametersByPath(Path=f"/{unique}", WithDecryption=True)
    events = ROOT.cloudtrail.LookupEvents(LookupAttributes=[{"AttributeKey": "Username", "AttributeValue": unique}])["Events"]
    ids = [event["EventId"] for event in events]
    assert [event["EventName"] for event in events].count("GetSecretValue") == 4
    assert [event["EventName"] for event in events if ids.count(event["EventId"]) > 1] == []


def test_the_search_by_user_name_finds_the_source_identity(roles, unique):
    person = f"{unique}@example.com"
    lockstep("secret", "put", unique, "v")
    chain(user(unique), roles, SourceIdentity=person).secrets.GetSecretValue(SecretId=unique)
    events = ROOT.cloudtrail.LookupEvents(LookupAttributes=[{"AttributeKey": "Username", "AttributeValue": person}])["Events"]
    assert "GetSecretValue" in [event["EventName"] for event in events]
    assert states(person) == {unique: "current"}


def test_states_follow_changes_and_rollbacks(unique):
    kept, changed, deleted, hidden = (f"/{unique}/{name}" for name in ("app/kept", "app/changed", "app/deleted", "hidden"))
    for name in (kept, changed, deleted, hidden):
        lockstep("parameter", "put", name, "v")
    lockstep("secret", "put", unique, "v")
    caller = user(unique)
    caller.ssm.GetParametersByPath(Path=f"/{unique}/app", WithDecryption=True)
    caller.ssm.GetParameter(Name=hidden)
    assert wires.code_of(caller.ssm.GetParameter, Name="/missing") == "ParameterNotFound"
    first = caller.secrets.GetSecretValue(SecretId=unique)["VersionId"]

    lockstep("parameter", "put", changed, "new")
    lockstep("secret", "put", unique, "new")
    ROOT.ssm.DeleteParameter(Name=deleted)
    assert states(unique) == {kept: "current", changed: "new-version", deleted: "not-found", hidden: "not-decrypted", unique: "new-version"}
    second = ROOT.secrets.GetSecretValue(SecretId=unique)["VersionId"]
    ROOT.secrets.UpdateSecretVersionStage(SecretId=unique, VersionStage="AWSCURRENT", MoveToVersionId=first, RemoveFromVersionId=second)
    assert states(unique)[unique] == "current"


def test_an_unknown_person_gets_a_warning():
    assert "spelling" in history("nobody@example.com")["warnings"][0]


def test_a_secret_is_current_only_if_that_version_was_read(unique):
    for value in ("old", "new"):
        lockstep("secret", "put", unique, value)
    caller = user(unique)
    caller.secrets.GetSecretValue(SecretId=unique, VersionStage="AWSPREVIOUS")
    assert states(unique) == {unique: "new-version"}
    caller.secrets.GetSecretValue(SecretId=unique)
    assert states(unique) == {unique: "current"}
    lockstep("secret", "put", unique, "rotated")
    assert states(unique) == {unique: "new-version"}


def test_an_access_key_for_another_user_gets_a_warning(unique):
    IAM.CreateUser(UserName=f"{unique}-app")
    iam = service(user(unique))
    for name in (unique, f"{unique}-app"):
        iam.CreateAccessKey(UserName=name)
    [warning] = history(unique)["warnings"]
    assert f"access key for the user {unique}-app" in warning


def test_a_user_is_found_under_any_name_also_after_its_deletion(roles, unique):
    first, second, third = (f"{unique}-{number}" for number in range(3))
    caller = user(first)
    user_id = IAM.GetUser(UserName=first)["User"]["UserId"]
    for name in (first, second):
        lockstep("secret", "put", name, "v")
    caller.secrets.GetSecretValue(SecretId=first)
    IAM.UpdateUser(UserName=first, NewUserName=second)
    chain(caller, roles).secrets.GetSecretValue(SecretId=second)
    IAM.UpdateUser(UserName=second, NewUserName=third)

    expected = {first: "current", second: "current"}
    assert [states(name) for name in (first, second, third.upper(), user_id)] == [expected] * 4
    IAM.DeleteAccessKey(UserName=third, AccessKeyId=caller.access_key)
    IAM.DeleteUserPolicy(UserName=third, PolicyName="all")
    IAM.DeleteUser(UserName=third)
    assert [states(name) for name in (first, second, third, user_id)] == [expected] * 4

    user(first)
    assert "several users" in history(first)["warnings"][0]
    assert states(IAM.GetUser(UserName=first)["User"]["UserId"]) == {}


def test_the_role_of_a_stack_counts_for_whoever_started_the_operation(unique):
    role = IAM.CreateRole(RoleName=unique, AssumeRolePolicyDocument=json.dumps(trusting("cloudformation")))["Role"]["Arn"]
    IAM.PutRolePolicy(RoleName=unique, PolicyName="all", PolicyDocument=policy("*"))
    for name in (f"ann-{unique}", f"bob-{unique}"):
        lockstep("secret", "put", name, "v")
        body = template({"Copy": parameter(f"/{name}", "{{resolve:secretsmanager:" + name + "}}")})
        assert Stack(name, user(name)).create(body, RoleARN=role) == "CREATE_COMPLETE"
    assert states(f"ann-{unique}") == {f"ann-{unique}": "current", f"/ann-{unique}": "current"}


def test_a_writer_knows_what_it_wrote(unique):
    caller = user(unique)
    created, put, updated, described = (f"{unique}-{name}" for name in ("created", "put", "updated", "described"))
    for name in (put, updated, described):
        lockstep("secret", "put", name, "v")
    caller.secrets.CreateSecret(Name=created, SecretBinary=b"w")
    caller.secrets.PutSecretValue(SecretId=put, SecretString="w")
    caller.secrets.UpdateSecret(SecretId=updated, SecretString="w")
    caller.secrets.UpdateSecret(SecretId=described, Description="no value")
    assert wires.code_of(caller.secrets.CreateSecret, Name=described, SecretString="w") == "ResourceExistsException"
    assert states(unique) == dict.fromkeys((created, put, updated), "current")

    for name in (created, put, updated):
        lockstep("secret", "put", name, "new")
    assert states(unique) == dict.fromkeys((created, put, updated), "new-version")


def test_an_import_counts_for_every_value(unique, tmp_path):
    caller = user(unique)
    names = [f"KEY_{number}" for number in range(60)]
    (tmp_path / "app.env").write_text("".join(f"{name}=v\n" for name in names))
    key = {"AWS_ACCESS_KEY_ID": caller.access_key, "AWS_SECRET_ACCESS_KEY": caller.secret_key}
    lockstep("parameter", "import", f"/{unique}", tmp_path / "app.env", **key)
    found = {value["name"]: (value["state"], value["writes"]) for value in history(unique)["values"]}
    assert found == {f"/{unique}/{name}": ("current", 1) for name in names}


def test_the_type_at_the_time_of_the_read_counts(unique):
    name = f"/{unique}"
    ROOT.ssm.PutParameter(Name=name, Value="v", Type="String")
    user(unique).ssm.GetParameter(Name=name)
    ROOT.ssm.DeleteParameter(Name=name)
    ROOT.ssm.PutParameter(Name=name, Value="v", Type="SecureString")
    assert states(unique) == {name: "current"}


def test_a_version_with_a_label_or_stage_is_in_use(unique):
    name = f"/{unique}"
    caller = user(unique)
    caller.ssm.PutParameter(Name=name, Value="v", Type="SecureString")
    version = caller.secrets.CreateSecret(Name=unique, SecretString="v")["VersionId"]
    lockstep("parameter", "put", name, "new")
    lockstep("secret", "put", unique, "new")
    assert set(states(unique).values()) == {"new-version"}

    ROOT.ssm.LabelParameterVersion(Name=name, ParameterVersion=1, Labels=["prod"])
    ROOT.secrets.UpdateSecretVersionStage(SecretId=unique, VersionStage="prod", MoveToVersionId=version)
    assert states(unique) == {name: "current", unique: "current"}


def test_a_ciphertext_that_is_taken_to_kms_is_read(unique):
    name = f"/{unique}"
    ROOT.ssm.PutParameter(Name=name, Value="v", Type="SecureString", KeyId=ROOT.kms.CreateKey()["KeyMetadata"]["Arn"])
    caller = user(unique)
    read = caller.ssm.GetParameter(Name=name)["Parameter"]
    assert states(unique) == {name: "not-decrypted"}
    caller.kms.Decrypt(CiphertextBlob=base64.b64decode(read["Value"]), EncryptionContext={"PARAMETER_ARN": read["ARN"]})
    assert states(unique) == {name: "current"}


def test_pages_count_each_call_once(roles, unique):
    lockstep("secret", "put", unique, "v")
    caller = user(unique)
    for reader in (caller, chain(caller, roles)):
        reader.secrets.GetSecretValue(SecretId=unique)
    whole = history(unique)

    pages = get_pages(ROOT, Person=unique, MaxRecords=2)
    assert len(pages) > 3
    assert sum(page["Calls"] for page in pages) == whole["calls"]
    assert sum(value["Reads"] for page in pages for value in page["Values"]) == 2
    sessions = [session for page in pages for session in page["Sessions"]]
    assert sorted((session["Role"], session["HasOrigin"], "ExpiresAt" in session) for session in sessions) == [
        (role, True, True) for role in sorted(roles)
    ]
    assert "Validation" in get_page(ROOT, Person="another", NextToken=pages[0]["NextToken"])["__type"]


def test_a_missing_permission_gives_a_denial_or_unknown(unique):
    caller = user(unique)
    caller.secrets.CreateSecret(Name=unique, SecretString="v")
    caller.ssm.PutParameter(Name=f"/{unique}", Value="v", Type="String")

    def as_auditor(*actions):
        IAM.PutUserPolicy(UserName=unique, PolicyName="all", PolicyDocument=policy(list(actions)))
        return get_pages(caller, Person=unique)

    lists = ("ssm:DescribeParameters", "secretsmanager:ListSecretVersionIds")
    assert "AccessDenied" in as_auditor(*lists)[0]["__type"]
    for more, expected in (((), "unknown"), (lists, "current")):
        pages = as_auditor("cloudtrail:LookupEvents", *more)
        assert [value["State"] for page in pages for value in page["Values"]] == [expected] * 2


def test_a_write_that_changes_the_type_may_keep_the_value(unique):
    name = f"/{unique}"
    user(unique).ssm.PutParameter(Name=name, Value="v", Type="String")
    for value, expected in (("v", "unknown"), ("new", "new-version")):
        ROOT.ssm.PutParameter(Name=name, Value=value, Type="SecureString", Overwrite=True)
        assert states(unique) == {name: expected}


def test_a_session_that_only_has_the_name_is_listed_without_an_origin(roles, unique):
    caller = session(wires.Service(user(f"{unique}-shared"), "sts").AssumeRole(RoleArn=roles[0], RoleSessionName=unique))
    caller.secrets.ListSecrets()
    [found] = [found for page in get_pages(ROOT, Person=unique) for found in page["Sessions"]]
    assert (found["AccessKeyId"], found["Role"], found["HasOrigin"]) == (caller.access_key, roles[0], False)
