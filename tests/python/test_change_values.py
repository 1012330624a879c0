"""ChangeValues, ExportValues, ListValueChanges and RollBackValues use the caller's own permissions, and store only what was previewed."""

import json

import protos
import pytest
from conftest import ACCOUNT, make_client
from import_values.v1 import import_values_pb2, import_values_pb2_grpc
from test_daily_commands import lockstep
from test_environments import LAYOUTS, parameters, place, secret, secrets, ssm, store, stored
from test_import_values import ROOT, call, request_for, user
from waiting import wait_for

EDITABLE = pytest.mark.parametrize("layout", ["parameters", "members"])
ALLOW_ALL = {"Effect": "Allow", "Action": "*", "Resource": "*"}
CHANGED = "PreconditionFailedException"


class Job:
    """A request that is previewed, and then stored."""

    def __init__(self, operation, request, caller=ROOT):
        self.operation = operation
        self.request = request
        self.caller = caller
        self.plan = call(request | {"DryRun": True}, caller, operation=operation)

    def column(self, member):
        return [row.get(member) for row in self.plan["Rows"]]

    def store(self, invocation=None, attempt=1, **members):
        """Returns the code of the error, or `None`."""
        request = self.request | {"PreviewToken": self.plan["PreviewToken"]} | members
        return call(request, self.caller, invocation, attempt, self.operation).get("__type")


def seen(layout, path, name):
    """Returns what a page knows of a value, or `None`."""
    try:
        if layout == "members":
            return {"Version": secrets.get_secret_value(SecretId=path)["VersionId"]}
        parameter = ssm.get_parameter(Name=f"{path}/{name}")["Parameter"]
    except (secrets.exceptions.ResourceNotFoundException, ssm.exceptions.ParameterNotFound):
        return None
    return {"Version": str(parameter["Version"]), "LastModifiedDate": parameter["LastModifiedDate"].timestamp()}


def edit(layout, action, path, name, **members):
    members["Seen"] = seen(layout, path, name)
    if "SourcePath" in members:
        members["SourceSeen"] = seen(layout, members["SourcePath"], name)
    return {"Action": action, "Path": path, "Name": name} | {key: value for key, value in members.items() if value is not None}


def change(layout, *edits, caller=ROOT):
    return Job("ChangeValues", {"Kind": "Secret" if layout == "members" else "Parameter", "Edits": edits}, caller)


def overwrite(layout, path, **values):
    lockstep(place(layout, path)[0], "import", path, "-", "--overwrite", given=json.dumps(values).encode())


def history(path, caller=ROOT):
    return call({"Path": path}, caller, operation="ListValueChanges")


def rollback(path, index=0, caller=ROOT):
    return Job("RollBackValues", {"Path": path, "ChangeId": history(path)["Changes"][index]["Id"]}, caller)


def denied(name, action, resource):
    arns = [f"arn:aws:{service}:*:*:*{resource}*" for service in ("ssm", "secretsmanager")]
    return user(name, ALLOW_ALL, {"Effect": "Deny", "Action": action, "Resource": arns})


@EDITABLE
def test_edits_of_several_paths_are_stored_after_their_preview(layout, unique):
    dev, staging, prod = (f"/{unique}/{name}" for name in ("dev", "staging", "prod"))
    before = {"host": "1", "old": "1", "same": "1"}
    store(layout, dev, {"promoted": "hunter2"})
    store(layout, staging, before)
    job = change(
        layout,
        edit(layout, "put", staging, "host", Value="hunter2"),
        edit(layout, "put", prod, "db/new", Value="it's\r\né"),
        edit(layout, "delete", staging, "old"),
        edit(layout, "put", staging, "same", Value="1"),
        edit(layout, "copy", staging, "promoted", SourcePath=dev),
    )
    assert job.column("Action") == ["update", "create", "delete", "unchanged", "create"]
    assert not any(job.column("Problem")) and "hunter2" not in json.dumps(job.plan)
    assert stored(layout, staging) == before

    assert job.store() is None
    assert stored(layout, staging) == {"host": "hunter2", "same": "1", "promoted": "hunter2"}
    assert stored(layout, prod) == {"db/new": "it's\r\né"}


def test_a_parameter_keeps_its_settings_and_a_new_one_is_encrypted(unique):
    path, key = f"/{unique}", make_client("kms").create_key()["KeyMetadata"]["Arn"]
    ssm.put_parameter(Name=f"{path}/a", Value="1", Type="SecureString", KeyId=key, Tier="Advanced", Description="kept")
    ssm.put_parameter(Name=f"{path}/b", Value="1", Type="StringList")
    assert change("parameters", *(edit("parameters", "put", path, name, Value="2") for name in "abc")).store() is None

    a, b, c = ssm.describe_parameters(ParameterFilters=[{"Key": "Path", "Values": [path]}])["Parameters"]
    assert (a["Version"], a["KeyId"], a["Tier"], a["Description"]) == (2, key, "Advanced", "kept")
    assert (b["Type"], c["Type"]) == ("StringList", "SecureString")
    assert len(history(path)["Changes"][0]["Parameters"]) == 3


def test_a_json_secret_keeps_the_rest_of_its_text_and_gets_one_version(unique):
    secrets.create_secret(Name=unique, SecretString='{"old": 1, "id": 1.10, "port": 1}\n')
    job = change(
        "members",
        edit("members", "delete", unique, "old"),
        edit("members", "put", unique, "port", Value="2"),
        edit("members", "put", unique, "hosts", Value='["a"]', ValueType="Json"),
    )
    assert job.store() is None
    assert secret(unique) == '{ "id": 1.10, "port": 2,"hosts":["a"]}\n'
    assert len(secrets.list_secret_version_ids(SecretId=unique, IncludeDeprecated=True)["Versions"]) == 2


def test_a_json_secret_without_a_value_gets_one(unique):
    secrets.create_secret(Name=unique)
    assert change("members", edit("members", "put", unique, "a", Value="1")).store() is None
    assert secret(unique) == '{"a":"1"}'


@EDITABLE
@pytest.mark.parametrize("case", ["put", "create", "delete", "copy", "source"])
def test_the_change_of_a_colleague_is_a_conflict(layout, case, unique):
    path, source, other = (f"/{unique}/{name}" for name in ("app", "source", "other"))
    store(layout, path, {"a": "1"})
    store(layout, source, {"a": "2"})
    name = "b" if case == "create" else "a"
    action = {"create": "put", "source": "copy"}.get(case, case)
    members = {"put": {"Value": "mine"}, "copy": {"SourcePath": source}, "delete": {}}[action]
    edits = [edit(layout, action, path, name, **members), edit(layout, "put", other, "a", Value="mine")]
    previewed = change(layout, *edits)

    overwrite(layout, source if case == "source" else path, **{name: "theirs"})
    expected = stored(layout, path)
    again = change(layout, *edits)
    assert again.column("IsConflict") == [True, None]
    assert [previewed.store(), again.store()] == [CHANGED, CHANGED]
    assert stored(layout, path) == expected and seen(layout, other, "a") is None


@pytest.mark.parametrize("members", [{"Action": "delete"}, {"Action": "put", "Value": "mine"}], ids=["delete", "put"])
def test_a_parameter_that_was_created_again_is_a_conflict(members, unique):
    store("parameters", f"/{unique}", {"a": "1"})
    job = change("parameters", edit("parameters", "", f"/{unique}", "a") | members)
    ssm.delete_parameter(Name=f"/{unique}/a")
    store("parameters", f"/{unique}", {"a": "theirs"})
    assert job.store() == CHANGED and parameters(f"/{unique}") == {"a": "theirs"}


def test_a_token_is_only_for_its_own_edits_and_a_retry_writes_nothing(unique):
    put = edit("parameters", "put", f"/{unique}", "a", Value="1")
    job = change("parameters", put)
    for other in {"Value": "2"}, {"Name": "b"}, {"Path": f"/{unique}/other"}, {"ValueType": "String"}:
        assert job.store(Edits=[put | other]) == CHANGED
    assert job.store(unique) is None
    assert job.store(unique, attempt=2) == CHANGED
    assert [len(listed["Parameters"]) for listed in history(f"/{unique}")["Changes"]] == [1]


@pytest.mark.parametrize(("layout", "action", "members"), [
    ("parameters", "ssm:PutParameter", {"Action": "put", "Value": "2"}),
    ("parameters", "ssm:DeleteParameter", {"Action": "delete"}),
    ("members", "secretsmanager:PutSecretValue", {"Action": "put", "Value": "2"}),
    ("members", "secretsmanager:PutSecretValue", {"Action": "delete"}),
], ids=range(4))
def test_a_denied_write_is_in_the_preview_and_stores_nothing(layout, action, members, unique):
    staging, prod = f"/{unique}/staging", f"/{unique}/prod"
    for path in staging, prod:
        store(layout, path, {"a": "1"})
    edits = [edit(layout, "", path, "a") | members for path in (staging, prod)]
    job = change(layout, *edits, caller=denied(unique, action, prod))
    assert ["explicit deny" in (problem or "") for problem in job.column("Problem")] == [False, True]
    assert job.store() == "AccessDeniedException"
    assert stored(layout, staging) == stored(layout, prod) == {"a": "1"}


@EDITABLE
def test_a_value_that_is_denied_cannot_be_copied_guessed_or_exported(layout, unique):
    path, own = f"/{unique}/prod", f"/{unique}/own"
    store(layout, path, {"hidden": "hunter2"})
    caller = denied(unique, ["ssm:Get*", "secretsmanager:GetSecretValue"], path if layout == "members" else f"{path}/hidden")
    for attempt in edit(layout, "copy", own, "hidden", SourcePath=path), edit(layout, "put", path, "hidden", Value="hunter2"):
        assert change(layout, attempt, caller=caller).plan["__type"] == "AccessDeniedException"
    assert call(request_for(layout, path), caller, operation="ExportValues")["__type"] == "AccessDeniedException"


def test_an_edit_reads_no_other_value_and_is_recorded_without_its_own(unique):
    path = f"/{unique}"
    store("parameters", path, {"a": "1", "hidden": "1"})
    caller = denied(unique, "ssm:*", f"{path}/hidden")
    assert change("parameters", edit("parameters", "put", path, "a", Value="hunter2"), caller=caller).store() is None

    def records():
        pages = make_client("cloudtrail").get_paginator("lookup_events")
        events = pages.paginate(LookupAttributes=[{"AttributeKey": "Username", "AttributeValue": unique}]).search("Events")
        return [json.loads(event["CloudTrailEvent"]) for event in events]

    found = wait_for(records, lambda found: [record["eventName"] for record in found].count("ChangeValues") == 2)
    assert "PutParameter" in [record["eventName"] for record in found]
    assert "hunter2" not in json.dumps(found) and "hidden" not in json.dumps(found)


def test_the_grants_of_a_developer_allow_the_jobs_on_their_paths(unique):
    staging, prod = f"/{unique}/staging", f"/{unique}/prod"
    store("parameters", staging, {"a": "1", "old": "1"})
    store("parameters", prod, {"a": "2"})
    caller = user(unique)
    lockstep("access", "grant", "--user", unique, "--write", staging)
    lockstep("access", "grant", "--user", unique, "--read", prod)

    assert change("parameters", edit("parameters", "copy", prod, "a", SourcePath=staging), caller=caller).store() == "AccessDeniedException"
    assert change("parameters", edit("parameters", "copy", staging, "a", SourcePath=prod), caller=caller).store() is None
    assert history(staging, caller)["Changes"][0]["Author"].endswith(f"user/{unique}")
    assert rollback(staging, caller=caller).store() is None
    assert parameters(staging) == {"a": "1", "old": "1"}
    assert call(request_for("parameters", prod), caller, operation="ExportValues")["Text"] == "a='2'\n"


@pytest.mark.parametrize(("layout", "name", "members", "reason"), [
    ("parameters", "a", {"Value": ""}, "cannot be empty"),
    ("parameters", "a", {"Value": "hunter2", "ValueType": "String"}, "no longer be encrypted"),
    ("parameters", "b", {"Value": "{{hunter2}}"}, "double braces"),
    ("parameters", "b", {"Value": "hunter2" * 1200}, "more than 8192"),
    ("parameters", "A", {"Value": "hunter2"}, "same variable"),
    ("parameters", "b", {"Action": "delete"}, "has no b"),
    ("members", "A", {"Value": "hunter2"}, "same variable"),
    ("members", "b", {"Value": "hunter2", "ValueType": "Json"}, "in JSON"),
    ("members", "b", {"Value": "hunter2" * 10_000}, "more than 65536"),
    ("members", "b", {"Action": "delete"}, "has no b"),
], ids=range(10))
def test_an_invalid_edit_is_a_problem_and_stores_nothing(layout, name, members, reason, unique):
    path = f"/{unique}"
    store(layout, path, {"a": "1"})
    job = change(layout, edit(layout, "put", path, name) | members, edit(layout, "put", path, "valid", Value="1"))
    assert reason in json.dumps(job.plan) and "hunter2" not in json.dumps(job.plan)
    assert job.store() == "ValidationException" and stored(layout, path) == {"a": "1"}


@pytest.mark.parametrize(("layout", "edits", "reason"), [
    ("parameters", [], "no edits"),
    ("parameters", [{"Action": "move"}], "An edit is"),
    ("parameters", [{"Action": "delete"}], "An edit is"),
    ("parameters", [{"Path": "no slash"}], "is not a path"),
    ("parameters", [{"Name": "no space"}], "name"),
    ("parameters", [{"Path": "/a", "Name": "b/c"}, {"Path": "/a/b", "Name": "c"}], "several edits"),
    ("parameters", [{"Name": f"N{number}"} for number in range(1001)], "1000"),
    ("members", [{"Path": "prefix/"}], "not for a prefix"),
], ids=range(8))
def test_a_bad_request_is_rejected(layout, edits, reason, unique):
    valid = {"Action": "put", "Path": f"/{unique}", "Name": "a", "Value": "hunter2"}
    plan = change(layout, *(valid | members for members in edits)).plan
    assert reason in (plan.get("message") or plan["Rows"][0]["Problem"]) and "hunter2" not in json.dumps(plan)


@LAYOUTS
@pytest.mark.parametrize("members", [{}, {"Dialect": "node"}, {"Format": "json"}, {"Format": "yaml"}], ids=str)
def test_an_export_is_the_file_of_the_command(layout, members, unique):
    kind, path = place(layout, f"/{unique}")
    store(layout, path, {"db/pass-word": "it's!", "text": "a\n$é"})
    exported = call(request_for(layout, f"/{unique}", **members), operation="ExportValues")
    options = [f"--{name.lower()}={value}" for name, value in members.items()]
    assert (exported["Text"], exported["Count"]) == (lockstep(kind, "export", path, *options).decode(), 2)
    assert any("a shell has no such variable" in note for note in exported["Notes"]) == (not members)


def test_the_history_has_one_entry_for_each_write_and_the_newest_first(unique):
    path = f"/{unique}"
    assert history(path)["Changes"] == []
    overwrite("parameters", path, a="hunter2", b="1")
    overwrite("parameters", path, a="2", c="1")

    changes = history(path)["Changes"]
    assert [listed["Parameters"] for listed in changes] == [
        [{"Name": "a", "Version": 2, "PreviousVersion": 1}, {"Name": "c", "Version": 1}],
        [{"Name": "a", "Version": 1}, {"Name": "b", "Version": 1}],
    ]
    assert (changes[0]["Author"], changes[0]["Date"]) == (f"arn:aws:iam::{ACCOUNT}:root", seen("parameters", path, "c")["LastModifiedDate"])
    assert history(path, denied(unique, "ssm:GetParameterHistory", f"{path}/b"))["__type"] == "AccessDeniedException"

    stub = import_values_pb2_grpc.ImportValuesServiceStub(protos.channel("lockstep"))
    over_grpc = stub.ListValueChanges(import_values_pb2.ListValueChangesRequest(path=path))
    assert [listed.id for listed in over_grpc.changes] == [listed["Id"] for listed in changes]


def test_a_rollback_undoes_one_change(unique):
    path = f"/{unique}"
    overwrite("parameters", path, a="hunter2", b="1")
    overwrite("parameters", path, a="2", c="1")
    job = rollback(path)
    assert (job.column("Action"), job.column("RestoredVersion")) == (["update", "delete"], [1, None])
    assert "hunter2" not in json.dumps(job.plan) and parameters(path) == {"a": "2", "b": "1", "c": "1"}
    assert job.store() is None
    assert parameters(path) == {"a": "hunter2", "b": "1"}


def test_a_rollback_keeps_a_later_change_and_is_partial_only_on_request(unique):
    path = f"/{unique}"
    overwrite("parameters", path, a="1", b="1")
    overwrite("parameters", path, a="2", b="2")
    previewed = rollback(path)
    overwrite("parameters", path, b="theirs")
    assert previewed.store(Partial=True) == CHANGED

    job = rollback(path, 1)
    assert job.column("Obstacle") == [None, "version 3 has changed it again"]
    assert job.store() == "ValidationException" and parameters(path) == {"a": "2", "b": "theirs"}
    assert job.store(Partial=True) is None and parameters(path) == {"a": "1", "b": "theirs"}


@pytest.mark.parametrize(("action", "name"), [("ssm:PutParameter", "a"), ("ssm:DeleteParameter", "b")])
def test_a_denied_rollback_is_in_the_preview_and_stores_nothing(action, name, unique):
    path = f"/{unique}"
    overwrite("parameters", path, a="1")
    overwrite("parameters", path, a="2", b="2")
    job = rollback(path, caller=denied(unique, action, f"{path}/{name}"))
    assert [row["Name"] for row in job.plan["Rows"] if "explicit deny" in row.get("Problem", "")] == [name]
    assert job.store(Partial=True) == "AccessDeniedException" and parameters(path) == {"a": "2", "b": "2"}
