"""Whoever cannot read a value in the source, or in the cluster, cannot read it after `lockstep import` or `mirror` either."""

import http.server
import json
import stat
import subprocess
import threading

import pytest
import requests
import wires
from identities import policy, service, signer
from test_import import Source, ours, value
from waiting import SECONDS_MAX
from wires import code_of

DENIED = "AccessDeniedException"


@pytest.fixture(scope="module")
def source(tmp_path_factory):
    source = Source(tmp_path_factory.mktemp("source"))
    yield source
    source.stop()


@pytest.fixture
def reader(unique):
    """A user who may read everything but what has the tag `restricted=yes`."""
    iam = service()
    iam.CreateUser(UserName=unique)
    iam.PutUserPolicy(UserName=unique, PolicyName="read", PolicyDocument=policy(["ssm:Get*", "secretsmanager:Get*"]))
    deny = policy("*", "Deny", StringEquals={"aws:ResourceTag/restricted": "yes"})
    iam.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=deny)
    return signer(iam, unique)


def deny(user, resource):
    statement = {"Effect": "Deny", "Principal": "*", "Action": "secretsmanager:GetSecretValue", "Resource": resource,
                 "Condition": {"StringEquals": {"aws:username": user}}}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def run(source, *arguments, **variables):
    words, environment = source.command(*arguments)
    return subprocess.run(words, env={**environment, **variables}, capture_output=True, text=True, timeout=SECONDS_MAX)


def login(name, *denied):
    """Returns the variables of a user who may do everything but these actions."""
    iam = service()
    iam.CreateUser(UserName=name)
    iam.PutUserPolicy(UserName=name, PolicyName="all", PolicyDocument=policy("*"))
    iam.PutUserPolicy(UserName=name, PolicyName="deny", PolicyDocument=policy(list(denied), "Deny"))
    key = iam.CreateAccessKey(UserName=name)["AccessKey"]
    return {"AWS_ACCESS_KEY_ID": key["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}


@pytest.mark.parametrize("command", [("import", "--from-aws"), ("mirror", "--once")])
def test_a_deny_on_the_secrets_own_arn_covers_the_copy(source, reader, unique, command):
    theirs = source.client("secretsmanager")
    arn = theirs.create_secret(Name=f"{unique}/denied", SecretString="s")["ARN"]
    theirs.put_resource_policy(SecretId=arn, ResourcePolicy=deny(unique, arn))
    theirs.create_secret(Name=f"{unique}/open", SecretString="s")

    done = run(source, *command, "--secrets", unique)
    assert done.returncode == 0, done.stderr
    assert reader.secrets.GetSecretValue(SecretId=f"{unique}/open")["SecretString"] == "s"
    assert code_of(reader.secrets.GetSecretValue, SecretId=f"{unique}/denied") == DENIED
    source.copy("--dry-run", "--secrets", unique)


def test_a_copy_of_an_earlier_release_is_found_and_corrected(source, reader, unique):
    theirs = source.client("secretsmanager")
    arn = theirs.create_secret(Name=unique, SecretString="s")["ARN"]
    theirs.put_resource_policy(SecretId=arn, ResourcePolicy=deny(unique, arn))
    source.copy("--secrets", unique)
    ours("secretsmanager").put_resource_policy(SecretId=unique, ResourcePolicy=deny(unique, arn))
    assert reader.secrets.GetSecretValue(SecretId=unique)["SecretString"] == "s"

    assert source.copy("--dry-run", "--secrets", unique, code=3)[0] == f"would copy secret {unique} (1 policy)\n"
    source.copy("--secrets", unique)
    assert code_of(reader.secrets.GetSecretValue, SecretId=unique) == DENIED


@pytest.mark.parametrize("change", ["policy", "tag", "rollback", "deletion"])
def test_a_second_import_undoes_nothing(source, reader, unique, change):
    theirs, here = source.client("secretsmanager"), ours("secretsmanager")
    old = theirs.create_secret(Name=unique, SecretString="old", Tags=[{"Key": "restricted", "Value": "no"}])["VersionId"]
    new = theirs.put_secret_value(SecretId=unique, SecretString="new")["VersionId"]
    theirs.put_resource_policy(SecretId=unique, ResourcePolicy=deny("nobody", "*"))
    source.copy("--secrets", unique)

    def read():
        try:
            return reader.secrets.GetSecretValue(SecretId=unique)["SecretString"]
        except wires.Refused as refused:
            return refused.code

    if change == "policy":
        here.put_resource_policy(SecretId=unique, ResourcePolicy=deny(unique, "*"))
    elif change == "tag":
        here.tag_resource(SecretId=unique, Tags=[{"Key": "restricted", "Value": "yes"}])
    elif change == "rollback":
        here.update_secret_version_stage(SecretId=unique, VersionStage="AWSCURRENT", MoveToVersionId=old, RemoveFromVersionId=new)
    else:
        here.delete_secret(SecretId=unique)
    expected = {"rollback": "old", "deletion": "InvalidRequestException"}.get(change, DENIED)
    assert read() == expected

    assert "--overwrite replaces it" in source.copy("--secrets", unique, code=1)[1]
    assert read() == expected
    source.copy("--overwrite", "--secrets", unique)
    assert read() == "new"


def test_a_pending_version_that_becomes_current_is_no_conflict(source, unique):
    theirs = source.client("secretsmanager")
    old = theirs.create_secret(Name=unique, SecretString="old")["VersionId"]
    new = theirs.put_secret_value(SecretId=unique, SecretString="new", VersionStages=["AWSPENDING"])["VersionId"]
    source.copy("--secrets", unique)
    theirs.update_secret_version_stage(SecretId=unique, VersionStage="AWSCURRENT", MoveToVersionId=new, RemoveFromVersionId=old)
    source.copy("--secrets", unique)
    assert ours("secretsmanager").get_secret_value(SecretId=unique)["SecretString"] == "new"


def test_no_value_of_a_parameter_arrives_before_its_tags(source, reader, unique):
    theirs = source.client("ssm")
    new, known = f"/{unique}/new", f"/{unique}/known"
    theirs.put_parameter(Name=known, Type="String", Value="public")
    source.copy("--path", f"/{unique}")
    for name in (new, known):
        theirs.put_parameter(Name=name, Type="String", Value="restricted", Overwrite=True)
        theirs.add_tags_to_resource(ResourceType="Parameter", ResourceId=name, Tags=[{"Key": "restricted", "Value": "yes"}])

    # This import fails at the tags.
    done = run(source, "import", "--from-aws", "--path", f"/{unique}", **login(f"{unique}-importer", "ssm:AddTagsToResource"))
    assert done.returncode == 1 and done.stderr.count("ssm:AddTagsToResource") == 2, done.stderr
    assert (value(new), value(known)) == (None, "public")

    source.copy("--path", f"/{unique}")
    for name in (new, known):
        assert value(name) == "restricted"
        assert code_of(reader.ssm.GetParameter, Name=name) == DENIED


def test_a_second_import_keeps_the_tag_of_a_parameter(source, reader, unique):
    name = f"/{unique}/a"
    source.client("ssm").put_parameter(Name=name, Type="String", Value="1", Tags=[{"Key": "restricted", "Value": "no"}])
    source.copy("--path", f"/{unique}")
    ours("ssm").add_tags_to_resource(ResourceType="Parameter", ResourceId=name, Tags=[{"Key": "restricted", "Value": "yes"}])
    assert 'another value of the tag "restricted"' in source.copy("--path", f"/{unique}", code=1)[1]
    assert code_of(reader.ssm.GetParameter, Name=name) == DENIED


def test_a_customers_key_is_named(source, unique):
    key = source.client("kms").create_key()["KeyMetadata"]["KeyId"]
    for name, chosen in (("own", key), ("managed", None)):
        source.client("ssm").put_parameter(Name=f"/{unique}/{name}", Type="SecureString", Value="1", **({"KeyId": key} if chosen else {}))
        source.client("secretsmanager").create_secret(Name=f"{unique}/{name}", SecretString="1", **({"KmsKeyId": key} if chosen else {}))
    _, told = source.copy("--dry-run", "--path", f"/{unique}", "--secrets", unique, code=3)
    warned = [line.removeprefix("lockstep: warning: ").split(":")[0] for line in told.splitlines() if "warning" in line]
    assert warned == [f"parameter /{unique}/own", f"secret {unique}/own"], told
    assert told.count(key) == 2


def test_a_mirror_deletes_the_copy_of_a_deleted_secret(source, unique):
    theirs = source.client("secretsmanager")
    for name in ("kept", "scheduled", "forced"):
        theirs.create_secret(Name=f"{unique}/{name}", SecretString="s")
    assert run(source, "mirror", "--once", "--secrets", unique).returncode == 0
    theirs.delete_secret(SecretId=f"{unique}/scheduled")
    theirs.delete_secret(SecretId=f"{unique}/forced", ForceDeleteWithoutRecovery=True)
    assert run(source, "mirror", "--once", "--secrets", unique).returncode == 0
    listed = ours("secretsmanager").list_secrets(Filters=[{"Key": "name", "Values": [unique]}])["SecretList"]
    assert [secret["Name"] for secret in listed] == [f"{unique}/kept"]


def test_an_import_that_selects_nothing_warns(source, unique):
    assert f"warning: the source has no parameter at /{unique}" in source.copy("--path", f"/{unique}")[1]


@pytest.mark.parametrize("change", ["policy", "tag", "new tag", "rollback", "label"])
def test_a_change_in_the_source_is_followed_with_the_record(source, reader, unique, change, tmp_path):
    theirs, name = source.client("secretsmanager"), f"/{unique}/a"
    old = theirs.create_secret(Name=unique, SecretString="old", Tags=[{"Key": "restricted", "Value": "no"}])
    new = theirs.put_secret_value(SecretId=unique, SecretString="new")["VersionId"]
    theirs.put_resource_policy(SecretId=unique, ResourcePolicy=deny("nobody", old["ARN"]))
    for number in "12":
        source.client("ssm").put_parameter(Name=name, Type="String", Value=number, Overwrite=True)
    source.client("ssm").label_parameter_version(Name=name, ParameterVersion=2, Labels=["prod"])
    only = ["--path", f"/{unique}", "--secrets", unique]
    source.copy(*only)

    if change == "policy":
        theirs.put_resource_policy(SecretId=unique, ResourcePolicy=deny(unique, old["ARN"]))
    elif change == "tag":
        theirs.tag_resource(SecretId=unique, Tags=[{"Key": "restricted", "Value": "yes"}])
    elif change == "new tag":
        source.client("ssm").add_tags_to_resource(ResourceType="Parameter", ResourceId=name, Tags=[{"Key": "restricted", "Value": "yes"}])
    elif change == "rollback":
        theirs.update_secret_version_stage(SecretId=unique, VersionStage="AWSCURRENT", MoveToVersionId=old["VersionId"],
                                           RemoveFromVersionId=new)
    else:
        source.client("ssm").label_parameter_version(Name=name, ParameterVersion=1, Labels=["prod"])

    told = source.copy(*only, "--state", str(tmp_path / "other"), code=1)[1]
    assert "--overwrite" in told and "--state" in told
    source.copy(*only)
    source.copy(*only, "--dry-run")
    if change == "rollback":
        assert reader.secrets.GetSecretValue(SecretId=unique)["SecretString"] == "old"
    elif change == "label":
        assert value(f"{name}:prod") == "1"
    elif change == "new tag":
        assert code_of(reader.ssm.GetParameter, Name=name) == DENIED
    else:
        assert code_of(reader.secrets.GetSecretValue, SecretId=unique) == DENIED


@pytest.mark.parametrize("change", ["parameter", "tag", "label", "policy", "rollback"])
def test_a_change_here_is_a_conflict_although_the_source_has_a_newer_version(source, unique, change):
    theirs, name = source.client("secretsmanager"), f"/{unique}/a"
    old = theirs.create_secret(Name=unique, SecretString="old")["VersionId"]
    new = theirs.put_secret_value(SecretId=unique, SecretString="new")["VersionId"]
    theirs.put_resource_policy(SecretId=unique, ResourcePolicy=deny("nobody", "*"))
    source.client("ssm").put_parameter(Name=name, Type="String", Value="new", Tags=[{"Key": "public", "Value": "yes"}])
    source.client("ssm").label_parameter_version(Name=name, ParameterVersion=1, Labels=["prod"])
    only = ["--path", f"/{unique}", "--secrets", unique]
    source.copy(*only)

    here = ours("secretsmanager")
    if change == "parameter":
        ours("ssm").delete_parameter(Name=name)
    elif change == "tag":
        ours("ssm").remove_tags_from_resource(ResourceType="Parameter", ResourceId=name, TagKeys=["public"])
    elif change == "label":
        ours("ssm").unlabel_parameter_version(Name=name, ParameterVersion=1, Labels=["prod"])
    elif change == "policy":
        here.delete_resource_policy(SecretId=unique)
    else:
        here.update_secret_version_stage(SecretId=unique, VersionStage="AWSCURRENT", MoveToVersionId=old, RemoveFromVersionId=new)
    theirs.put_secret_value(SecretId=unique, SecretString="newer")
    source.client("ssm").put_parameter(Name=name, Value="newer", Overwrite=True)

    def values():
        return [value(name), here.get_secret_value(SecretId=unique)["SecretString"]]

    assert "2 compared, 1 copied, 1 failed" in source.copy(*only, code=1)[1]
    kept = {"parameter": [None, "newer"], "policy": ["newer", "new"], "rollback": ["newer", "old"]}
    assert values() == kept.get(change, ["new", "newer"])
    source.copy(*only, "--overwrite")
    assert values() == ["newer", "newer"]
    source.copy(*only, "--dry-run")


def test_an_overwritten_parameter_follows_its_source_again(source, unique):
    name, only = f"/{unique}/a", ["--path", f"/{unique}"]
    source.client("ssm").put_parameter(Name=name, Type="String", Value="1")
    ours("ssm").put_parameter(Name=name, Type="String", Value="ours")
    source.copy(*only, "--overwrite")
    source.client("ssm").put_parameter(Name=name, Value="2", Overwrite=True)
    source.copy(*only)
    assert value(name) == "2"


def test_the_state_file_is_private_and_never_required(source, unique, tmp_path):
    source.client("secretsmanager").create_secret(Name=unique, SecretString="hunter2", Tags=[{"Key": "team", "Value": "hunter3"}])
    state, only = tmp_path / "new" / "state", ["--secrets", unique]
    source.copy(*only, "--state", str(state), "--dry-run", code=3)
    assert not state.exists()

    other = tmp_path / "notes"
    other.write_text("hunter4")
    told = source.copy(*only, "--state", str(other), code=1)[1]
    assert "not a state file" in told and "hunter4" not in told and other.read_text() == "hunter4"
    assert "warning: this import keeps no record" in source.copy(*only, "--state", str(other / "state"))[1]

    source.copy(*only, "--state", str(state))
    assert stat.S_IMODE(state.stat().st_mode) == 0o600
    assert unique in state.read_text() and "hunter" not in state.read_text()


def test_the_record_of_one_account_is_not_that_of_another(source, unique):
    source.client("ssm").put_parameter(Name=f"/{unique}/a", Type="String", Value="1")
    # The source takes any account's id as an access key, so it can also be the destination.
    for account in ("444455556666", "777788889999"):
        done = run(source, "import", "--from-aws", "--path", f"/{unique}", "--endpoint", source.endpoint, AWS_ACCESS_KEY_ID=account)
        assert done.returncode == 0 and "1 copied" in done.stderr, done.stderr


def test_a_condition_on_the_secrets_own_arn_covers_the_copy(source, reader, unique):
    theirs = source.client("secretsmanager")
    arn = theirs.create_secret(Name=unique, SecretString="s")["ARN"]
    document = json.loads(deny(unique, "*"))
    document["Statement"][0]["Condition"]["StringEquals"]["secretsmanager:SecretId"] = arn
    theirs.put_resource_policy(SecretId=arn, ResourcePolicy=json.dumps(document))
    source.copy("--secrets", unique)
    copy = ours("secretsmanager").describe_secret(SecretId=unique)["ARN"]
    assert code_of(reader.secrets.GetSecretValue, SecretId=copy) == DENIED
    source.copy("--dry-run", "--secrets", unique)


def test_a_dry_run_finds_a_policy_that_cannot_be_rewritten(source, unique):
    theirs = source.client("secretsmanager")
    arn = theirs.create_secret(Name=unique, SecretString="s")["ARN"]
    theirs.put_resource_policy(SecretId=unique, ResourcePolicy=deny(unique, arn.replace(unique, "${aws:username}")))
    for options in (["--dry-run"], []):
        assert "resource policy that cannot be copied" in source.copy("--secrets", unique, *options, code=1)[1]
    assert ours("secretsmanager").list_secrets(Filters=[{"Key": "name", "Values": [unique]}])["SecretList"] == []


def test_a_dry_run_only_warns_of_a_denial(source, unique):
    source.client("ssm").put_parameter(Name=f"/{unique}/a", Type="String", Value="1")
    done = run(source, "import", "--from-aws", "--path", f"/{unique}", "--dry-run", **login(unique, "ssm:PutParameter"))
    assert done.returncode == 3 and ": it would fail: PutParameter: AccessDenied" in done.stderr, done.stderr


def test_a_value_and_its_policy_arrive_together(source, unique):
    theirs = source.client("secretsmanager")
    for name in ("guarded", "open"):
        theirs.create_secret(Name=f"{unique}/{name}", SecretString="s")
    theirs.put_resource_policy(SecretId=f"{unique}/guarded", ResourcePolicy=deny(unique, "*"))
    overlapping = ["--secrets", unique, "--secrets", f"{unique}/"]
    done = run(source, "import", "--from-aws", *overlapping, **login(unique, "secretsmanager:PutResourcePolicy"))
    assert done.returncode == 1 and "2 compared, 1 copied, 1 failed" in done.stderr, done.stderr
    listed = ours("secretsmanager").list_secrets(Filters=[{"Key": "name", "Values": [unique]}])["SecretList"]
    assert [secret["Name"] for secret in listed] == [f"{unique}/open"]


def test_a_replicated_copy_is_updated(source, unique):
    source.client("secretsmanager").create_secret(Name=unique, SecretString="old")
    source.copy("--secrets", unique)
    ours("secretsmanager").replicate_secret_to_regions(SecretId=unique, AddReplicaRegions=[{"Region": "eu-west-1"}])
    source.client("secretsmanager").put_secret_value(SecretId=unique, SecretString="new")
    source.copy("--secrets", unique)
    assert ours("secretsmanager").get_secret_value(SecretId=unique)["SecretString"] == "new"


def test_what_a_parameter_loses_is_named(source, unique):
    theirs, name, only = source.client("ssm"), f"/{unique}/a", ["--path", f"/{unique}"]
    theirs.put_parameter(Name=name, Type="SecureString", Value="1", Tier="Advanced", Tags=[{"Key": "team", "Value": "a"}])
    source.copy(*only)
    theirs.put_parameter(Name=name, Type="String", Value="2", Overwrite=True)
    theirs.remove_tags_from_resource(ResourceType="Parameter", ResourceId=name, TagKeys=["team"])
    arn = theirs.get_parameter(Name=name)["Parameter"]["ARN"]
    theirs.put_resource_policy(ResourceArn=arn, Policy=deny(unique, arn).replace("secretsmanager:GetSecretValue", "ssm:GetParameter"))

    told = source.copy("--overwrite", *only)[1]
    for guard in ("type SecureString", 'tag "team"', "resource policy"):
        assert f"{guard} is not carried" in told, told
    assert 'tag "team" is not carried over: it is removed' in run(source, "mirror", "--once", *only).stderr


@pytest.fixture
def like_aws(source):
    """A server that has only HTTP/1.1, as AWS does. It forwards to the source's cluster, and lists the operations."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.server.operations.append(self.headers["X-Amz-Target"].split(".")[1])
            body = self.rfile.read(int(self.headers["Content-Length"]))
            response = requests.post(source.endpoint, data=body, headers=dict(self.headers), timeout=SECONDS_MAX)
            self.send_response(response.status_code)
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(self.server.edit(response.content))

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as listener:
        listener.operations = []
        listener.edit = lambda content: content
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        yield listener
        listener.shutdown()


def test_aws_gets_single_calls_with_the_guards_first(source, like_aws, unique):
    theirs = source.client("secretsmanager")
    arn = theirs.create_secret(Name=unique, SecretString="s")["ARN"]
    theirs.put_resource_policy(SecretId=arn, ResourcePolicy=deny(unique, arn))
    words = ["import", "--from-aws", "--secrets", unique, "--endpoint", f"http://127.0.0.1:{like_aws.server_port}"]
    done = run(source, *words, AWS_ACCESS_KEY_ID="444455556666")
    assert done.returncode == 0 and "single calls" in done.stderr, done.stderr
    writes = [operation for operation in like_aws.operations if not operation.startswith(("Get", "Describe", "List"))]
    assert writes == ["CreateSecret", "PutResourcePolicy", "PutSecretValue"]
    assert run(source, *words, "--dry-run", AWS_ACCESS_KEY_ID="444455556666").returncode == 0


def test_a_mirror_keeps_a_parameter_that_only_the_list_lacks(source, like_aws, unique):
    def without_last_parameter(content):
        response = json.loads(content)
        if like_aws.operations[-1] == "DescribeParameters":
            response["Parameters"].pop()
        return json.dumps(response).encode()

    names = [f"/{unique}/a", f"/{unique}/b"]
    for name in names:
        source.client("ssm").put_parameter(Name=name, Value="1", Type="String")
    words, environment = source.command("mirror", "--once", "--path", f"/{unique}")
    words[words.index(source.endpoint)] = f"http://127.0.0.1:{like_aws.server_port}"
    subprocess.run(words, env=environment, check=True, timeout=SECONDS_MAX)

    like_aws.edit = without_last_parameter
    subprocess.run(words, env=environment, check=True, timeout=SECONDS_MAX)
    assert [value(name) for name in names] == ["1", "1"]


def test_a_secret_whose_policy_forbids_new_versions_is_copied(source, unique):
    theirs = source.client("secretsmanager")
    arn = theirs.create_secret(Name=unique, SecretString="s")["ARN"]
    frozen = {"Effect": "Deny", "Principal": "*", "Action": "secretsmanager:PutSecretValue", "Resource": arn}
    theirs.put_resource_policy(SecretId=arn, ResourcePolicy=json.dumps({"Version": "2012-10-17", "Statement": [frozen]}))

    source.copy("--secrets", unique)
    secrets = wires.Aws().secrets
    assert secrets.GetSecretValue(SecretId=unique)["SecretString"] == "s"
    assert code_of(secrets.PutSecretValue, SecretId=unique, SecretString="t") == DENIED


def test_a_record_that_is_older_than_the_copy_undoes_no_rollback(source, unique, tmp_path):
    def import_on(machine):
        return run(source, "import", "--from-aws", "--secrets", unique, "--state", str(tmp_path / machine))

    theirs, secrets = source.client("secretsmanager"), wires.Aws().secrets
    good = theirs.create_secret(Name=unique, SecretString="good")["VersionId"]
    assert import_on("laptop").returncode == 0
    bad = theirs.put_secret_value(SecretId=unique, SecretString="bad")["VersionId"]
    assert import_on("ci").returncode == 0
    secrets.UpdateSecretVersionStage(SecretId=unique, VersionStage="AWSCURRENT", MoveToVersionId=good, RemoveFromVersionId=bad)

    done = import_on("laptop")
    assert (done.returncode, "rolled back" in done.stderr) == (1, True)
    assert secrets.GetSecretValue(SecretId=unique)["SecretString"] == "good"


def test_the_record_of_another_cluster_is_ignored(source, unique, tmp_path):
    state, secrets = tmp_path / "state", wires.Aws().secrets
    arguments = ("import", "--from-aws", "--secrets", unique, "--state", str(state))
    source.client("secretsmanager").create_secret(Name=unique, SecretString="s")
    assert run(source, *arguments).returncode == 0
    secrets.DeleteSecret(SecretId=unique, ForceDeleteWithoutRecovery=True)
    assert run(source, *arguments).returncode == 1

    contents = json.loads(state.read_text())
    contents["destinations"] = {f"{cluster}0": records for cluster, records in contents["destinations"].items()}
    state.write_text(json.dumps(contents))
    assert run(source, *arguments).returncode == 0
    assert secrets.GetSecretValue(SecretId=unique)["SecretString"] == "s"


def test_the_tags_of_a_stack_are_named_as_not_carried(source, unique):
    secret = {"Type": "AWS::SecretsManager::Secret", "Properties": {"Name": unique, "GenerateSecretString": {}}}
    stacks = source.client("cloudformation")
    stacks.create_stack(StackName=f"s{unique}", TemplateBody=json.dumps({"Resources": {"Secret": secret}}))
    stacks.get_waiter("stack_create_complete").wait(StackName=f"s{unique}", WaiterConfig={"Delay": 1})

    done = run(source, "import", "--from-aws", "--secrets", unique)
    assert done.returncode == 0, done.stderr
    assert 'tag "aws:cloudformation:stack-name" is not carried' in done.stderr


def test_a_mirror_that_selects_nothing_warns(source, unique):
    assert f"warning: the source has no secret at {unique}" in run(source, "mirror", "--once", "--secrets", unique).stderr


@pytest.mark.parametrize("has_record", [True, False])
def test_a_new_value_conflicts_with_a_tag_that_the_source_has_lost(source, unique, tmp_path, has_record):
    theirs = source.client("secretsmanager")
    theirs.create_secret(Name=unique, SecretString="old", Tags=[{"Key": "admits", "Value": "eve"}])
    source.copy("--secrets", unique, "--state", tmp_path / "first")
    theirs.untag_resource(SecretId=unique, TagKeys=["admits"])
    words = ["import", "--from-aws", "--secrets", unique, "--state", tmp_path / ("first" if has_record else "second")]
    assert run(source, *words).returncode == 0

    theirs.put_secret_value(SecretId=unique, SecretString="new")
    for options, code, expected in ([], 1, "old"), (["--overwrite"], 0, "new"):
        done = run(source, *words, *options)
        assert done.returncode == code and 'tag "admits"' in done.stderr
        assert ours("secretsmanager").get_secret_value(SecretId=unique)["SecretString"] == expected
