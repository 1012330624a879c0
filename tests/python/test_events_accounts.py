"""Webhooks, rotators, functions and buckets of the configuration serve the accounts that their entries name, and receivers learn who
sends. The script starts a server of its own, because the shared cluster has no such entries."""

import base64
import hashlib
import hmac
import json
import os
import subprocess
import urllib.parse

import boto3
import pytest
import web_servers
from conftest import refusal
from openssl_pki import AUTHORITY, self_signed
from ports import free_port
from waiting import SECONDS_MAX, wait_for

PROGRAM = os.environ["LOCKSTEP_TEST_PROGRAM"]
REGION, LISTED, UNLISTED = "eu-west-1", "111111111111", "222222222222"
KEY = b"of-the-test"
CONFIG = """
name = "a"
zone = "a"
region = "{region}"
data_dir = "{home}/data"
buckets = "{home}/buckets"
listen = {{ clients = "127.0.0.1:{ports[0]}", peers = "127.0.0.1:{ports[1]}", metrics = "127.0.0.1:{ports[2]}" }}
seal = {{ kind = "file", path = "{home}/seal.key" }}
limits = {{ request_rates = false }}
notifications = {{ hosts = ["127.0.0.1"], {only} }}
event_webhooks = [{{ name = "limited", {webhook}, {only} }}, {{ name = "open", {webhook} }}]
webhook_rotators = [{{ function = "keys", role = "rotation", {webhook}, {only} }}]
database_rotators = [{{ function = "databases", role = "rotation", hosts = [], {only} }}]
rotation_functions = [{{ arn = "*", url = "{url}", {only} }}]
s3_buckets = [{{ name = "on-s3", url = "{url}", region = "{region}", credentials = "{home}/none", {only} }}]
syslog_buckets = [{{ name = "on-syslog", address = "127.0.0.1:{ports[3]}", {only} }}]
local_buckets = [{{ name = "limited", {only} }}]
"""
ONLY = f'accounts = ["{LISTED}"]'


class Receiver(web_servers.Handler):
    """Verifies requests as any receiver of Standard Webhooks does. Keeps the sender and the body of each."""

    received = []

    def do_POST(self):
        body, identifier = self.body(), self.headers["webhook-id"]
        signed = f"{identifier}.{self.headers['webhook-timestamp']}.".encode() + body
        if self.headers["webhook-signature"] == "v1," + base64.b64encode(hmac.digest(KEY, signed, hashlib.sha256)).decode():
            assert "." not in identifier
            self.received.append((urllib.parse.unquote(identifier.partition("@")[2]), json.loads(body)))
        self.answer(b"new value")


def lockstep(*words, check=True):
    return subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=SECONDS_MAX, check=check)


class Server:
    def __init__(self, home, url):
        self.home, self.url, self.ports, self.keys = home, url, [free_port() for _ in range(4)], {}
        self.config = home / "lockstep.toml"
        for bucket in "limited", "open":
            (home / "buckets" / bucket).mkdir(parents=True)
        (home / "webhook.key").write_text("whsec_" + base64.b64encode(KEY).decode())
        lockstep("operator", "seal-key", home / "seal.key")
        webhook = f'url = "{url}", key = "{home}/webhook.key"'
        self.config.write_text(CONFIG.format(region=REGION, home=home, ports=self.ports, url=url, webhook=webhook, only=ONLY))
        self.start()

    def start(self):
        self.process = subprocess.Popen([PROGRAM, "server", "--config", self.config])

    def stop(self):
        self.process.terminate()
        self.process.wait(SECONDS_MAX)

    def operator(self, *words):
        return json.loads(lockstep("operator", *words, "--node", self.home / "data", "--output", "json").stdout)

    def wait_ready(self):
        wait_for(lambda: self.client("events", LISTED).list_rules())

    def client(self, service, account):
        key = self.keys[account]
        return boto3.client(service, REGION, endpoint_url=f"http://127.0.0.1:{self.ports[0]}",
                            aws_access_key_id=key["access_key_id"], aws_secret_access_key=key["secret_access_key"])


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    receiver = web_servers.start(Receiver)
    own = Server(tmp_path_factory.mktemp("server"), f"http://127.0.0.1:{receiver.server_port}/")
    try:
        wait_for(lambda: (own.home / "data/admin.sock").exists() or own.process.poll() is not None)
        own.keys[LISTED] = own.operator("init", "--account", LISTED)
        own.keys[UNLISTED] = own.operator("credential", "create", "--account", UNLISTED)
        own.wait_ready()
        yield own
    finally:
        own.stop()
        web_servers.stop(receiver)


def arn(service, account, resource):
    return f"arn:aws:{service}:{REGION}:{account}:{resource}"


def put_rule(events, name, target, bus="default", **members):
    """Returns the ARN of a rule for the source `name`."""
    rule = events.put_rule(Name=name, EventBusName=bus, EventPattern=json.dumps({"source": [name]}))["RuleArn"]
    events.put_targets(Rule=name, EventBusName=bus, Targets=[{"Id": "t", "Arn": target, **members}])
    return rule


def emit(events, source):
    return events.put_events(Entries=[{"Source": source, "DetailType": "t", "Detail": "{}"}])["Entries"][0]


def senders_of(body):
    return wait_for(lambda: [sender for sender, own in Receiver.received if own == body])


def test_the_check_warns_of_each_entry_without_accounts(server, tmp_path):
    def check(text):
        (tmp_path / "lockstep.toml").write_text(text)
        return lockstep("server", "--check", "--config", tmp_path / "lockstep.toml", check=False)

    def warned(text):
        checked = check(text)
        assert checked.returncode == 0, checked.stderr
        return {line.split("warning: ")[1].split(" serves every account")[0] for line in checked.stderr.splitlines()}

    text = server.config.read_text()
    always = {'[[event_webhooks]] "open"', 'the directory "open" in `buckets`'}
    assert warned(text) == always
    assert warned(text.split("local_buckets")[0].replace(f", {ONLY}", "")) == always | {
        '[[event_webhooks]] "limited"', '[[webhook_rotators]] "keys"', '[[database_rotators]] "databases"', "[notifications]",
        '[[rotation_functions]] "*"', '[[s3_buckets]] "on-s3"', '[[syslog_buckets]] "on-syslog"',
        'the directory "limited" in `buckets`'}
    malformed = check(text.replace(LISTED, "1111"))
    assert malformed.returncode == 1 and 'accounts is "1111", but must be twelve digits' in malformed.stderr


@pytest.mark.parametrize(("service", "resource"), [("events", "api-destination/limited"), ("lambda", "function:any")])
def test_only_a_listed_account_has_the_target(server, unique, service, resource):
    put_rule(server.client("events", LISTED), unique, arn(service, LISTED, resource))
    for account in LISTED, UNLISTED:
        code, message = refusal(put_rule, events=server.client("events", UNLISTED), name=unique, target=arn(service, account, resource))
        assert code == "ValidationException" and "is not a target" in message


def test_only_a_listed_account_subscribes(server, unique):
    for protocol in "http", "lambda":
        def subscribe(account, protocol=protocol):
            sns = server.client("sns", account)
            endpoint = server.url if protocol == "http" else arn("lambda", account, "function:any")
            return sns.subscribe(TopicArn=sns.create_topic(Name=unique)["TopicArn"], Protocol=protocol, Endpoint=endpoint)

        assert subscribe(LISTED)["SubscriptionArn"]
        assert refusal(subscribe, account=UNLISTED)[0] == "InvalidParameter"


def test_the_signature_names_the_sender_whatever_the_body_says(server, unique):
    events, forged = server.client("events", UNLISTED), {"source": "aws.kms", "account": LISTED, "id": unique}
    rule = put_rule(events, f"a.{unique}", arn("events", UNLISTED, "api-destination/open"), Input=json.dumps(forged))
    emit(events, f"a.{unique}")
    assert senders_of(forged) == [rule]


def test_a_target_on_the_bus_of_another_account_is_sent_by_its_own(server, unique):
    owner, bus = server.client("events", LISTED), arn("events", LISTED, "event-bus/default")
    statement = {"Sid": "rules", "Effect": "Allow", "Principal": {"AWS": UNLISTED}, "Action": ["events:PutRule", "events:PutTargets"],
                 "Resource": arn("events", LISTED, "rule/*")}
    owner.put_permission(Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    put_rule(server.client("events", UNLISTED), unique, arn("events", UNLISTED, "api-destination/open"), bus, Input=json.dumps([unique]))
    emit(owner, unique)
    assert senders_of([unique]) == [f"arn:aws:iam::{UNLISTED}:root"]


def test_the_sources_of_services_are_reserved(server):
    events = server.client("events", LISTED)
    for source in "aws.kms", "lockstep.kms", "lockstep.backup":
        assert emit(events, source).get("ErrorCode") == "NotAuthorizedForSourceException"
    assert emit(events, "lockstep.shop")["EventId"]


def test_only_a_listed_account_rotates_and_the_signature_names_its_secret(server, unique):
    secrets = server.client("secretsmanager", UNLISTED)
    secrets.create_secret(Name=unique, SecretString="v")
    for function in "keys", "databases", "any":
        code, message = refusal(secrets.rotate_secret, SecretId=unique, RotationLambdaARN=arn("lambda", UNLISTED, f"function:{function}"))
        assert code == "AccessDeniedException" and "cannot invoke" in message, message

    iam, secrets = server.client("iam", LISTED), server.client("secretsmanager", LISTED)
    trust = {"Effect": "Allow", "Principal": {"Service": "lambda.amazonaws.com"}, "Action": "sts:AssumeRole"}
    allow = {"Effect": "Allow", "Action": "secretsmanager:*", "Resource": "*"}
    iam.create_role(RoleName="rotation", AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))
    iam.put_role_policy(RoleName="rotation", PolicyName="p", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [allow]}))
    secret = secrets.create_secret(Name=f"a.b@{unique}", SecretString="v")["ARN"]
    secrets.rotate_secret(SecretId=secret, RotationLambdaARN=arn("lambda", LISTED, "function:keys"), ClientRequestToken="x@y." * 8)
    wait_for(lambda: secrets.get_secret_value(SecretId=secret)["SecretString"] == "new value")
    assert {sender for sender, body in Receiver.received if "Step" in body} == {secret}


@pytest.mark.parametrize("bucket", ["limited", "on-s3", "on-syslog"])
def test_only_a_listed_account_has_a_trail_in_the_bucket(server, unique, bucket):
    assert server.client("cloudtrail", LISTED).create_trail(Name=unique, S3BucketName=bucket)["TrailARN"]
    trails = server.client("cloudtrail", UNLISTED)
    assert refusal(trails.create_trail, Name=unique, S3BucketName=bucket)[0] == "InsufficientS3BucketPolicyException"
    trails.create_trail(Name=unique, S3BucketName="open")
    assert refusal(trails.update_trail, Name=unique, S3BucketName=bucket)[0] == "InsufficientS3BucketPolicyException"


def test_no_trail_is_below_the_objects_of_another_account(server, unique):
    trails, named = server.client("cloudtrail", UNLISTED), {"Name": unique, "S3BucketName": "open"}
    trails.create_trail(**named, S3KeyPrefix=f"{LISTED}/AWSLogs/{UNLISTED}")
    for prefix in f"AWSLogs/{LISTED}", f"team/awslogs/{LISTED}/CloudTrail/{REGION}/", "audit-report/any":
        for call in trails.create_trail, trails.update_trail:
            assert refusal(call, **named, S3KeyPrefix=prefix)[0] == "InvalidS3PrefixException"


def test_only_a_listed_account_writes_an_audit_report_to_the_bucket(server):
    def report(account):
        pca, outside = server.client("acm-pca", account), self_signed("P-256")
        configuration = {"KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": "own"}}
        created = pca.create_certificate_authority(CertificateAuthorityType="SUBORDINATE", CertificateAuthorityConfiguration=configuration)
        named = {"CertificateAuthorityArn": created["CertificateAuthorityArn"]}
        certificate = outside.sign(pca.get_certificate_authority_csr(**named)["Csr"].encode(), AUTHORITY)
        pca.import_certificate_authority_certificate(**named, Certificate=certificate, CertificateChain=outside.certificate)
        return pca.create_certificate_authority_audit_report(**named, S3BucketName="limited", AuditReportResponseFormat="JSON")

    written = server.home / "buckets/limited" / report(LISTED)["S3Key"]
    assert refusal(report, account=UNLISTED)[0] == "ResourceNotFoundException"
    assert list((server.home / "buckets/limited").rglob("*.json")) == [written]


def test_an_existing_target_gets_nothing_once_its_account_is_not_listed(server, unique):
    events = server.client("events", UNLISTED)
    put_rule(events, unique, arn("events", UNLISTED, "api-destination/open"), RetryPolicy={"MaximumRetryAttempts": 0})
    server.stop()
    server.config.write_text(server.config.read_text().replace('name = "open",', f'name = "open", {ONLY},'))
    server.start()
    server.wait_ready()
    event = emit(events, unique)["EventId"]
    wait_for(lambda: event in lockstep("events", "--undelivered", "--node", server.home / "data", "--output", "json").stdout)
    assert event not in str(Receiver.received)
