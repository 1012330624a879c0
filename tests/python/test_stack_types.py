"""Every type in a stack, on a development cluster. Each stack has an account of its own."""

import itertools
import json
import os
import subprocess

import pytest
import wires
from stack_types import CREATED, DELETED, body, everything, inventory, settings
from stacks import Stack, allow, att, broken, parameter, ref, resource, root_authority, template

NUMBERS = itertools.count(700000000000)


def new_account(region=wires.REGION):
    return wires.Aws("any", str(next(NUMBERS)), region=region)


@pytest.fixture(scope="module")
def fresh():
    """The settings after a creation from each version."""

    def created(version):
        aws = new_account()
        stack = Stack("app", aws)
        assert (stack.create(body(version)), inventory(aws)) == ("CREATE_COMPLETE", CREATED)
        return settings(aws, stack.ids())

    return [created(version) for version in range(3)]


def test_an_update_or_rollback_ends_as_a_creation_would_and_a_deletion_leaves_nothing(fresh):
    assert not [name for name in fresh[1] if fresh[1][name] == fresh[2][name] and name not in ("Members",)]
    aws = new_account()
    stack = Stack("app", aws)
    assert stack.create(body(1)) == "CREATE_COMPLETE"
    ids = stack.ids()
    assert stack.update(body(2, Broken=broken(*everything(2)))) == "UPDATE_ROLLBACK_COMPLETE"
    assert (list(stack.failures()), settings(aws, ids)) == (["Broken"], fresh[1])
    for version in (2, 0, 1):
        assert (stack.update(body(version)), settings(aws, ids), stack.ids()) == ("UPDATE_COMPLETE", fresh[version], ids)
    assert (inventory(aws), stack.delete(), inventory(aws)) == (CREATED, "DELETE_COMPLETE", DELETED)


def test_a_key_policy_needs_a_resource_in_every_statement():
    aws = new_account()
    owner = {"Effect": "Allow", "Principal": {"AWS": aws.access_key}, "Action": "kms:*", "Resource": "*"}
    deny = {"Effect": "Deny", "Principal": "*", "Action": "kms:ScheduleKeyDeletion"}

    def with_policy(*statements):
        return template({"Key": resource("KMS::Key", KeyPolicy={"Statement": list(statements)})})

    rejected = Stack("rejected", aws)
    assert rejected.create(with_policy(owner, deny)) == "ROLLBACK_COMPLETE"
    assert "Policy statement must contain resources." in rejected.failures()["Key"]
    assert not aws.kms.ListKeys().get("Keys")

    stack = Stack("app", aws)
    assert stack.create(with_policy(owner)) == "CREATE_COMPLETE"
    assert stack.update(with_policy(owner, deny)) == "UPDATE_ROLLBACK_COMPLETE"
    assert json.loads(aws.kms.GetKeyPolicy(KeyId=stack.ids()["Key"])["Policy"]) == {"Statement": [owner]}


def test_a_changed_generator_makes_one_new_version_and_a_new_serial_a_new_access_key():
    def keyed(number):
        resources = {
            "Secret": resource("SecretsManager::Secret", GenerateSecretString={"PasswordLength": number}),
            "User": resource("IAM::User"),
            "Key": resource("IAM::AccessKey", UserName=ref("User"), Serial=number),
        }
        return template(resources, Outputs={"Secret": {"Value": att("Key", "SecretAccessKey")}})

    aws = new_account()
    stack = Stack("app", aws)
    assert stack.create(keyed(10)) == "CREATE_COMPLETE"
    first = stack.ids()
    assert stack.update(keyed(11)) == "UPDATE_COMPLETE"
    assert len(aws.secrets.GetSecretValue(SecretId=first["Secret"])["SecretString"]) == 11
    assert stack.ids()["Key"] != first["Key"] and inventory(aws)["access keys"] == 1
    caller = wires.Service(wires.Aws(stack.outputs()["Secret"], stack.ids()["Key"]), "sts").GetCallerIdentity()
    assert caller["Arn"].endswith(first["User"])


def test_stacks_of_another_region_have_roles_and_replicas():
    home = new_account()
    other = wires.Aws("any", home.access_key, region="eu-west-1")
    primary = Stack("primary", home)
    replicated = resource("SecretsManager::Secret", Name="shared", SecretString="v", ReplicaRegions=[{"Region": "eu-west-1"}])
    resources = {"Key": resource("KMS::Key", MultiRegion=True), "Secret": replicated}
    assert primary.create(template(resources, Outputs={"Arn": {"Value": att("Key")}})) == "CREATE_COMPLETE"
    policy = allow("kms:*", Principal={"AWS": home.access_key}, Resource="*")
    resources = {
        "Key": resource("KMS::ReplicaKey", PrimaryKeyArn=primary.outputs()["Arn"], KeyPolicy=policy),
        "User": resource("IAM::User"),
    }
    replica = Stack("replica", other)
    assert replica.create(template(resources)) == "CREATE_COMPLETE"
    assert other.kms.DescribeKey(KeyId=primary.ids()["Key"])["KeyMetadata"]["Enabled"] and inventory(home)["users"] == 1
    assert (replica.delete(), primary.delete()) == ("DELETE_COMPLETE", "DELETE_COMPLETE")
    assert not {"users", "secrets"} & set(inventory(home))


UNKNOWN = template({"Queue": resource("SQS::Queue"), "Arn": parameter("/arn", att("Queue"), {"DependsOn": "Queue"})})


def test_unknown_types_are_skipped_on_request():
    aws = new_account()
    stack = Stack("app", aws)
    assert stack.create(UNKNOWN, Tags=[{"Key": "lockstep:skip-unknown-types", "Value": "true"}]) == "CREATE_COMPLETE"
    assert (stack.describe()["StackStatusReason"], list(stack.ids())) == ("Skipped: Queue (AWS::SQS::Queue)", ["Arn"])
    assert aws.ssm.GetParameter(Name="/arn")["Parameter"]["Value"].endswith(":skipped/Queue")


def apply(aws, tmp_path, text, *options):
    (tmp_path / "app.json").write_text(text)
    command = [os.environ["LOCKSTEP_TEST_PROGRAM"], "apply", tmp_path / "app.json", "--endpoint", os.environ["LOCKSTEP_ENDPOINT"], *options]
    return subprocess.run(command, env={**os.environ, "AWS_ACCESS_KEY_ID": aws.access_key}, capture_output=True, text=True, check=False)


def test_apply_finds_its_certificates_again_imports_exports_and_skips_on_request(tmp_path):
    aws, resources = new_account(), everything(1)
    resources = {name: resources[name] for name in [*root_authority(), "Permission", "Certificate", "Key", "Secret", "Target"]}
    exporting = template({"Key": resource("KMS::Key")}, Outputs={"O": {"Value": "exported", "Export": {"Name": "shared"}}})
    assert Stack("base", aws).create(exporting) == "CREATE_COMPLETE"
    text = template({**resources, **json.loads(UNKNOWN)["Resources"], "Copy": parameter("/copy", {"Fn::ImportValue": "shared"})})
    assert "the type AWS::SQS::Queue is not supported" in apply(aws, tmp_path, text, "--yes").stderr
    first = apply(aws, tmp_path, text, "--yes", "--skip-unknown-types")
    assert first.returncode == 0 and "skipped AWS::SQS::Queue Queue" in first.stderr, first.stderr
    second = apply(aws, tmp_path, text, "--check", "--skip-unknown-types")
    assert second.returncode == 0, second.stdout + second.stderr
    assert aws.ssm.GetParameter(Name="/copy")["Parameter"]["Value"] == "exported"
    assert (inventory(aws)["authorities"], inventory(aws)["certificates"]) == (1, 1)
