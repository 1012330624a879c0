"""Whoever cannot read a value in the source, or in the cluster, cannot read it after `lockstep import` or `mirror` either."""

import json
import subprocess

import pytest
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
    iam, importer = service(), f"{unique}-importer"
    iam.CreateUser(UserName=importer)
    iam.PutUserPolicy(UserName=importer, PolicyName="all", PolicyDocument=policy("ssm:*"))
    iam.PutUserPolicy(UserName=importer, PolicyName="deny", PolicyDocument=policy("ssm:AddTagsToResource", "Deny"))
    key = iam.CreateAccessKey(UserName=importer)["AccessKey"]
    login = {"AWS_ACCESS_KEY_ID": key["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}
    done = run(source, "import", "--from-aws", "--path", f"/{unique}", **login)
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
    warned = [line.split(":")[0] for line in told.splitlines() if "warning" in line]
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
