"""The AWS CLI, the SAM CLI and the CDK create, change, roll back and delete a stack. The leader is killed during each operation.

The clients run at the same time, each in its own account, because the AWS CLI asks for the status only every 30 seconds.
"""

import concurrent.futures
import os
import pathlib
import signal
import subprocess
import tempfile
import threading

import pytest
import wires
import zones
from conftest import ENDPOINT, REGION, Cli
from stack_types import inventory
from stacks import Stack, allow, broken, parameter, ref, resource, root_authority, template, trusting
from waiting import SECONDS_MAX, wait_for

APP = pathlib.Path(__file__).parent.parent / "clients" / "cdk" / "app.cjs"
CREATED = {"keys": 1, "secrets": 1, "parameters": 1, "roles": 1, "authorities": 1, "certificates": 1}
DELETED = {"deleted keys": 1, "deleted authorities": 1}


def resources(version):
    generated = {"SecretStringTemplate": '{"username": "app"}', "GenerateStringKey": "password"}
    return {
        "Key": resource("KMS::Key", Description=str(version)),
        "Secret": resource("SecretsManager::Secret", Name="app/login", KmsKeyId=ref("Key"), GenerateSecretString=generated),
        "Rotation": resource(
            "SecretsManager::RotationSchedule", SecretId=ref("Secret"), HostedRotationLambda={"RotationType": "PostgreSQLSingleUser"},
            RotateImmediatelyOnUpdate=False, RotationRules={"AutomaticallyAfterDays": 20 + version}),
        "Parameter": parameter("/app/user", {"Fn::Sub": "{{resolve:secretsmanager:${Secret}:SecretString:username}}-" + str(version)}),
        "Role": resource(
            "IAM::Role", RoleName="app", Description=str(version), AssumeRolePolicyDocument=trusting("events"),
            Policies=[{"PolicyName": "read", "PolicyDocument": allow("secretsmanager:GetSecretValue", ref("Secret"))}]),
        **root_authority(),
        "Permission": resource(
            "ACMPCA::Permission", CertificateAuthorityArn=ref("Ca"), Principal="acm.amazonaws.com",
            Actions=["IssueCertificate", "GetCertificate", "ListPermissions"]),
        "Certificate": resource(
            "CertificateManager::Certificate", {"DependsOn": ["Activation", "Permission"]}, DomainName="app.example.com",
            CertificateAuthorityArn=ref("Ca"), KeyAlgorithm="EC_prime256v1"),
    }


class Client:
    """Its commands return the process that has ended."""

    def __init__(self, account):
        self.aws, self.home = wires.Aws(access_key=account), pathlib.Path(tempfile.mkdtemp(dir=zones.FOLDER))
        self.variables = {
            "HOME": str(self.home), "AWS_ACCESS_KEY_ID": account, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_DEFAULT_REGION": REGION,
            "AWS_EC2_METADATA_DISABLED": "true",
        }

    def run(self, *words, **variables):
        return subprocess.run(words, capture_output=True, text=True, timeout=SECONDS_MAX, cwd=self.home, stdin=subprocess.DEVNULL,
                              env={**os.environ, **self.variables, **variables}, check=False)

    def options(self, version, fails):
        """Writes the template, and returns the options of `deploy`."""
        own, path = resources(version), self.home / "template.json"
        path.write_text(template({**own, "Broken": broken(*own)} if fails else own, Transform="AWS::SecretsManager-2024-09-16",
                                 Outputs={"CertificateArn": {"Value": ref("Certificate")}}))
        return "--stack-name", "app", "--template-file", str(path), "--capabilities", "CAPABILITY_NAMED_IAM"

    def check_differences(self):
        """Only the CDK has a command for them."""


class AwsCli(Client):
    def deploy(self, version, fails=False):
        return Cli(**self.variables).run("cloudformation", "deploy", *self.options(version, fails))

    def delete(self):
        return Cli(**self.variables).run("cloudformation", "delete-stack", "--stack-name", "app")


class Sam(Client):
    def sam(self, *words):
        return self.run(os.environ["LOCKSTEP_TEST_SAM"], *words, "--region", REGION, SAM_CLI_TELEMETRY="0", SAM_CLI_POLL_DELAY="1")

    def deploy(self, version, fails=False):
        return self.sam("deploy", *self.options(version, fails))

    def delete(self):
        return self.sam("delete", "--stack-name", "app", "--no-prompts")


class Cdk(Client):
    def cdk(self, version, *words):
        node, modules = os.environ["LOCKSTEP_TEST_NODE"], os.environ["LOCKSTEP_TEST_CDK"]
        return self.run(node, f"{modules}/aws-cdk/bin/cdk", *words, "--app", f"{node} {APP}", "--context", f"version={version}",
                        "--no-notices", NODE_PATH=modules, CDK_DISABLE_CLI_TELEMETRY="true", CDK_DISABLE_VERSION_CHECK="true")

    def deploy(self, version, fails=False):
        return self.cdk(version, "deploy", "--require-approval", "never", *(["--context", "broken=true"] if fails else []))

    def delete(self):
        return self.cdk(2, "destroy", "--force")

    def check_differences(self):
        ran = self.cdk(2, "diff", "--fail")
        output = ran.stdout + ran.stderr
        print(output)
        changed = {line.split()[1] for line in output.splitlines() if line.startswith("[~] AWS::")}
        expected = {"AWS::KMS::Key", "AWS::SecretsManager::RotationSchedule", "AWS::SSM::Parameter", "AWS::IAM::Role"}
        assert (ran.returncode, changed) == (1, expected), output


class Cluster:
    """Only one node is down at a time."""

    def __init__(self):
        self.zones, self.lock = zones.Zones(), threading.Lock()

    def interrupt(self, stack, command, code=0):
        """Runs a command, and kills the leader as soon as the stack's operation has begun. Returns the status that it ends in."""

        def status():
            return next((one["StackStatus"] for one in stack.api.DescribeStacks()["Stacks"]), None)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            with self.lock:
                place, before = zones.leader(), status()
                process_id, running = zones.process_of(place), pool.submit(command)
                seen = wait_for(status, lambda now: now not in (before, "REVIEW_IN_PROGRESS") or running.done())
                os.kill(process_id, signal.SIGKILL)
                print("killed the leader at", seen)
                wait_for(lambda: zones.has_ended(process_id))
                zones.leader()
                self.zones.start(place)
                wait_for(zones.are_ready)
            ran = running.result()
        print(ran.args, ran.stdout, ran.stderr)
        assert (ran.returncode != 0) == (code != 0), ran.stdout + ran.stderr
        stack.id = stack.id or stack.describe()["StackId"]
        return stack.wait()


def check(aws, stack, version):
    """Returns what no change may replace."""
    secret = aws.secrets.DescribeSecret(SecretId="app/login")
    key = aws.kms.DescribeKey(KeyId=secret["KmsKeyId"])["KeyMetadata"]
    role = wires.Service(aws, "iam").GetRole(RoleName="app")["Role"]
    certificate = aws.acm.DescribeCertificate(CertificateArn=stack.outputs()["CertificateArn"])["Certificate"]
    rules = secret["RotationRules"]
    assert inventory(aws) == CREATED
    assert (key["Description"], role["Description"]) == (str(version), str(version))
    assert aws.ssm.GetParameter(Name="/app/user")["Parameter"]["Value"] == f"app-{version}"
    assert secret["RotationEnabled"]
    assert rules.get("ScheduleExpression") == f"rate({20 + version} days)" or rules["AutomaticallyAfterDays"] == 20 + version
    assert (certificate["Status"], certificate["Type"]) == ("ISSUED", "PRIVATE")
    return stack.ids(), aws.secrets.GetSecretValue(SecretId="app/login")["SecretString"]


def life_of_a_stack(cluster, client):
    aws, stack = client.aws, Stack("app", client.aws)
    assert cluster.interrupt(stack, lambda: client.deploy(1)) == "CREATE_COMPLETE"
    first = check(aws, stack, 1)
    client.check_differences()
    assert cluster.interrupt(stack, lambda: client.deploy(2)) == "UPDATE_COMPLETE"
    assert check(aws, stack, 2) == first
    assert cluster.interrupt(stack, lambda: client.deploy(3, fails=True), code=1) == "UPDATE_ROLLBACK_COMPLETE"
    assert (list(stack.failures()), check(aws, stack, 2)) == (["Broken"], first)
    assert (cluster.interrupt(stack, client.delete), inventory(aws)) == ("DELETE_COMPLETE", DELETED)


@pytest.fixture(scope="module")
def lives(request):
    """Starts the clients of the selected tests."""
    cluster = Cluster()
    kinds = [item.callspec.params["kind"] for item in request.session.items if item.module is request.module]
    with concurrent.futures.ThreadPoolExecutor(len(kinds)) as pool:
        yield {kind: pool.submit(life_of_a_stack, cluster, kind(str(place + 1) * 12)) for place, kind in enumerate(kinds)}
    cluster.zones.close()


@pytest.mark.parametrize("kind", [AwsCli, Cdk, Sam])
def test_a_client_creates_changes_rolls_back_and_deletes_a_stack(lives, kind):
    lives[kind].result()
