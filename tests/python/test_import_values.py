"""ImportValues parses and plans as the commands do, with the caller's own permissions, and stores only what was previewed."""

import json
import os
import uuid

import pytest
from botocore.credentials import Credentials
from conftest import ENDPOINT, make_client
from plain_wire import post
from test_environments import LAYOUTS, iam, parameters, place, secrets, ssm, store, stored
from test_settings_files import FILES
from waiting import wait_for

ROOT = Credentials(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])


def call(request, caller=ROOT, invocation=None, attempt=1, operation="ImportValues"):
    headers = {
        "x-amz-target": f"LockstepImport.{operation}",
        "amz-sdk-invocation-id": invocation or str(uuid.uuid4()),
        "amz-sdk-request": f"attempt={attempt}",
    }
    return json.loads(post(ENDPOINT, caller, "lockstep", headers, json.dumps(request).encode()).body)


def request_for(layout, path, **members):
    kind, path = place(layout, path)
    return {"Kind": kind.capitalize(), "Path": path, **members}


def preview(request, caller=ROOT):
    return call(request | {"DryRun": True}, caller)


def confirmed(request, caller=ROOT):
    """Returns the request that stores its own preview."""
    return request | {"PreviewToken": preview(request, caller)["PreviewToken"]}


def user(name, *statements):
    iam.create_user(UserName=name)
    if statements:
        document = json.dumps({"Version": "2012-10-17", "Statement": statements})
        iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=document)
    key = iam.create_access_key(UserName=name)["AccessKey"]
    return Credentials(key["AccessKeyId"], key["SecretAccessKey"])


@pytest.mark.parametrize("name", FILES)
def test_a_file_is_read_as_by_the_command(name, unique):
    case = FILES[name]
    request = request_for("parameters", f"/{unique}", Text=case["text"])
    plan = preview(request)
    if "values" in case:
        rows = call(request | {"PreviewToken": plan["PreviewToken"]})["Rows"]
        assert {row["Name"]: "" for row in rows if row["Action"] == "empty"} | parameters(f"/{unique}") == case["values"]
    else:
        problems = [f"line {row['Line']}: {row['Problem']}" for row in plan.get("Rows", []) if "Problem" in row]
        error = plan.get("message") or " ".join(problems)
        # The remedy for sops is a command.
        reason = case.get("error", "").partition(" FILE")[0]
        assert f"line {case['line']}: " in error and reason in error and "hunter2" not in json.dumps(plan)


def test_a_dialect_replaces_the_warnings(unique):
    request = request_for("parameters", f"/{unique}", Text="WORD=hunter2\nURL=db:${WORD}")
    assert "warning: line 2 (URL): read differently by sh, python, compose" in preview(request)["Notes"]
    assert call(confirmed(request | {"Dialect": "compose"}))["Notes"] == []
    assert parameters(f"/{unique}") == {"WORD": "hunter2", "URL": "db:hunter2"}


@LAYOUTS
def test_a_name_goes_to_the_one_that_is_the_same_variable(layout, unique):
    _, path = place(layout, f"/{unique}")
    store(layout, path, {"db/password": "old"})
    request = confirmed(request_for(layout, f"/{unique}", Text="DB_PASSWORD=new", Overwrite=True))
    assert [(row["Name"], row["Action"]) for row in call(request)["Rows"]] == [("db/password", "update")]
    assert stored(layout, path) == {"db/password": "new"}


@LAYOUTS
@pytest.mark.parametrize("side", ["source", "destination"])
def test_a_change_after_the_preview_stores_nothing(layout, side, unique):
    paths = {name: place(layout, f"/{unique}/{name}")[1] for name in ("source", "destination")}
    store(layout, paths["source"], {"a": "new", "b": "new"})
    store(layout, paths["destination"], {"a": "old"})
    request = confirmed(request_for(layout, f"/{unique}/destination", SourcePath=paths["source"], Overwrite=True))

    change = request_for(layout, f"/{unique}/{side}", Text="a=theirs", Overwrite=True)
    assert "Rows" in call(confirmed(change))
    before = stored(layout, paths["destination"])
    assert call(request)["__type"] == "PreconditionFailedException"
    assert stored(layout, paths["destination"]) == before and "b" not in before


def test_a_token_is_only_for_its_own_request(unique):
    request = confirmed(request_for("parameters", f"/{unique}", Text="a=1"))
    for other in {"Text": "a=2"}, {"Path": f"/{unique}/other"}, {"ParameterType": "String"}, {"PreviewToken": "x"}:
        assert call(request | other)["__type"] == "PreconditionFailedException"
    assert parameters(f"/{unique}") == {}


def test_a_retry_takes_effect_once(unique):
    request = confirmed(request_for("parameters", f"/{unique}", Text="a=1\nb=1", Overwrite=True))
    assert "Rows" in call(request, invocation=unique)
    assert "Rows" in call(request, invocation=unique, attempt=2)
    assert ssm.get_parameter(Name=f"/{unique}/a")["Parameter"]["Version"] == 1

    ssm.put_parameter(Name=f"/{unique}/a", Value="theirs", Overwrite=True)
    assert call(request, invocation=unique, attempt=3)["__type"] == "PreconditionFailedException"
    assert parameters(f"/{unique}") == {"a": "theirs", "b": "1"}


def test_a_denied_write_is_in_the_preview_and_stores_nothing(unique):
    deny = {"Effect": "Deny", "Action": "ssm:PutParameter", "Resource": f"arn:aws:ssm:*:*:parameter/{unique}/denied"}
    caller = user(unique, {"Effect": "Allow", "Action": "*", "Resource": "*"}, deny)
    request = request_for("parameters", f"/{unique}", Text="allowed=1\ndenied=2")
    assert ["explicit deny" in row.get("Problem", "") for row in preview(request, caller)["Rows"]] == [False, True]
    assert call(confirmed(request, caller), caller)["__type"] == "AccessDeniedException"
    assert parameters(f"/{unique}") == {}


@LAYOUTS
def test_a_caller_without_permissions_learns_nothing(layout, unique):
    _, path = place(layout, f"/{unique}")
    store(layout, path, {"a": "hunter2"})
    caller = user(unique)
    assert preview(request_for(layout, f"/{unique}/copy", SourcePath=path), caller)["__type"] == "AccessDeniedException"

    guesses = [preview(request_for(layout, f"/{unique}", Text=f"a={guess}", Overwrite=True), caller) for guess in ("hunter2", "wrong")]
    outcomes = [guess.get("__type") or [row["Action"] for row in guess["Rows"]] for guess in guesses]
    assert outcomes[0] == outcomes[1] and "AccessDenied" in json.dumps(guesses[0])


def test_an_import_needs_no_list_and_no_other_value(unique):
    store("secrets", f"{unique}/", {"mine": "1", "theirs": "2"})
    secrets.create_secret(Name=f"{unique}/empty")
    actions = [f"secretsmanager:{action}" for action in ("CreateSecret", "GetSecretValue", "PutSecretValue")]
    names = [f"arn:aws:secretsmanager:*:*:secret:{unique}/{name}*" for name in ("mine", "new", "empty")]
    caller = user(unique, {"Effect": "Allow", "Action": actions, "Resource": names})
    request = request_for("secrets", unique, Text="mine=3\nnew=4\nempty=5", Overwrite=True)
    assert "Rows" in call(confirmed(request, caller), caller)
    assert stored("secrets", f"{unique}/") == {"mine": "3", "new": "4", "empty": "5", "theirs": "2"}


def test_each_write_is_recorded_as_the_callers_own_and_without_its_value(unique):
    caller = user(unique, {"Effect": "Allow", "Action": "ssm:*", "Resource": "*"})
    call(confirmed(request_for("parameters", f"/{unique}", Text="a=hunter2\nb=hunter2"), caller), caller)

    def records():
        pages = make_client("cloudtrail").get_paginator("lookup_events")
        events = pages.paginate(LookupAttributes=[{"AttributeKey": "Username", "AttributeValue": unique}]).search("Events")
        return [json.loads(event["CloudTrailEvent"]) for event in events]

    found = wait_for(records, lambda found: [record["eventName"] for record in found].count("ImportValues") == 2)
    puts = [record for record in found if record["eventName"] == "PutParameter" and "errorCode" not in record]
    assert {record["requestParameters"]["name"] for record in puts} == {f"/{unique}/a", f"/{unique}/b"}
    assert all("invokedBy" not in record["userIdentity"] and record["sourceIPAddress"] == "127.0.0.1" for record in puts)
    assert len({record["eventID"] for record in found}) == len(found) and "hunter2" not in json.dumps(found)


@pytest.mark.parametrize(("members", "reason"), [
    ({"Kind": "Key"}, "Kind must be"),
    ({"Path": "no slash"}, "is not a path"),
    ({"DryRun": False}, "PreviewToken"),
    ({"SourcePath": "/a"}, "either Text"),
    ({"Overwrite": True, "SkipExisting": True}, "at most one"),
    ({"ParameterType": "Binary"}, "ParameterType must be"),
    ({"Text": "".join(f"N{number}=1\n" for number in range(10_001))}, "more than 10000 settings"),
    ({"Text": "a: [[" + "," * 250_000}, "separators"),
    ({"Text": '{"a":' * 2_000 + "1" + "}" * 2_000}, "levels"),
    ({"Dialect": "ruby"}, "Dialect must be"),
], ids=range(10))
def test_bad_input_is_rejected(members, reason, unique):
    assert reason in call(request_for("parameters", f"/{unique}", Text="a=1", DryRun=True) | members)["message"]


@pytest.mark.parametrize(("choice", "value"), [("Overwrite", "new"), ("SkipExisting", "old")])
def test_a_caller_who_may_not_read_leaves_a_parameter_under_its_key(choice, value, unique):
    own, other = (make_client("kms").create_key()["KeyMetadata"]["Arn"] for _ in range(2))
    ssm.put_parameter(Name=f"/{unique}/A", Value="old", Type="SecureString", KeyId=own)
    writer = user(unique, {"Effect": "Allow", "Action": ["ssm:PutParameter", "kms:Encrypt"], "Resource": "*"})

    request = request_for("parameters", f"/{unique}", Text="A=new\nB=new", KeyId=other, **{choice: True})
    assert "Rows" in call(confirmed(request, writer), writer)
    assert parameters(f"/{unique}") == {"A": value, "B": "new"}
    described = ssm.describe_parameters(ParameterFilters=[{"Key": "Path", "Values": [f"/{unique}"]}])["Parameters"]
    assert {parameter["Name"][-1]: parameter["KeyId"] for parameter in described} == {"A": own, "B": other}


def test_a_caller_who_may_not_read_can_skip_every_parameter(unique):
    store("parameters", f"/{unique}", {"A": "old"})
    writer = user(unique, {"Effect": "Allow", "Action": "ssm:PutParameter", "Resource": "*"})
    request = request_for("parameters", f"/{unique}", Text="A=new", SkipExisting=True)
    assert [row["Action"] for row in call(confirmed(request, writer), writer)["Rows"]] == ["skip"]
    assert parameters(f"/{unique}") == {"A": "old"}
