"""What a suspension stops besides calls, and what continues. test_entrances.py has the ways to call."""

import concurrent.futures
import datetime
import importlib
import itertools
import json
import os
import urllib.error
import urllib.request

import acme_client
import authorities
import grpc
import identities
import protos
import pytest
import test_acm_acme
import test_acm_requests
import test_kubernetes_kms
import web_servers
import wires
from conftest import clock
from cryptography import x509
from openssl import openssl
from receivers import Receiver
from stacks import Stack, parameter, template
from suspension import assert_suspended, operator, suspended
from test_notifications import subscribe
from test_revocation import SERVER, revocation_list
from waiting import SECONDS_MAX, wait_for

ACCOUNTS = itertools.count(700000000001)
api = test_kubernetes_kms.api


@pytest.fixture
def tenant():
    """The root user of the account that is suspended. Its access key id is the account's number."""
    return wires.Aws(access_key=str(next(ACCOUNTS)))


@pytest.fixture
def neighbour():
    return wires.Aws(access_key=str(next(ACCOUNTS)))


@pytest.fixture
def receiver():
    server = Receiver(0)
    yield server
    server.close()


def allowing(*callers):
    statement = {"Effect": "Allow", "Principal": {"AWS": [caller.access_key for caller in callers]}, "Action": "*", "Resource": "*"}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def test_other_accounts_lose_its_resources_and_are_named(tenant, neighbour):
    key = wires.create_key(tenant, Policy=allowing(tenant, neighbour))["Arn"]
    private_key = wires.create_key(tenant)["Arn"]
    principals = {"GranteePrincipal": neighbour.access_key, "RetiringPrincipal": neighbour.access_key}
    grant = tenant.kms.CreateGrant(KeyId=key, Operations=["Decrypt"], **principals)
    shared = tenant.secrets.CreateSecret(Name="shared", SecretString="v", KmsKeyId=key)["ARN"]
    tenant.secrets.PutResourcePolicy(SecretId=shared, ResourcePolicy=allowing(neighbour))
    neighbour.secrets.CreateSecret(Name="dependent", SecretString="v", KmsKeyId=key)
    ciphertext = neighbour.kms.Encrypt(KeyId=key, Plaintext=b"v")["CiphertextBlob"]
    calls = [
        lambda: neighbour.kms.Decrypt(CiphertextBlob=ciphertext),
        lambda: neighbour.secrets.GetSecretValue(SecretId="dependent"),
        lambda: neighbour.secrets.DescribeSecret(SecretId=shared),
        lambda: neighbour.secrets.PutSecretValue(SecretId=shared, SecretString="w"),
    ]
    denial = wires.refusal(neighbour.kms.DescribeKey, KeyId=private_key)

    with suspended(tenant.access_key) as report:
        assert neighbour.access_key in json.dumps(report["dependents"])
        for call in calls:
            assert_suspended(call)
        assert wires.refusal(neighbour.kms.DescribeKey, KeyId=private_key) == denial
        neighbour.kms.RetireGrant(GrantToken=grant["GrantToken"])
    assert all(call() for call in calls)


def test_a_region_that_starts_later_knows_the_state(tenant):
    elsewhere = wires.Aws(access_key=tenant.access_key, region="eu-west-1")
    for _ in range(2):
        with suspended(tenant.access_key):
            assert_suspended(elsewhere.kms.ListKeys)
        elsewhere.kms.ListKeys()


def open_stream(caller, service, method, request):
    """Returns a stream after its first message."""
    body = protos.serialize(request)
    metadata = protos.Signer(service, caller.access_key, caller.secret_key, wires.REGION).sign(method, body)
    stream = grpc.insecure_channel(protos.AUTHORITY).unary_stream(method)(body, metadata=metadata, timeout=SECONDS_MAX)
    next(stream)
    return stream


def messages(package):
    return importlib.import_module(f"{package}.v1.{package}_pb2")


def test_open_streams_end(tenant):
    certificate = test_acm_requests.request(tenant, authorities.root(tenant, "EC_prime256v1", "SHA256WITHECDSA"), "a.example.com")
    test_acm_requests.described(tenant, certificate)
    parameters = messages("watch").WatchRequest(path="/")
    secrets = messages("secret_watch").WatchRequest(secret_ids=["any"])
    renewals = messages("follow").FollowCertificateRequest(certificate_arn=certificate, follower="web")
    streams = [
        open_stream(tenant, "ssm", "/lockstep.ssm.watch.v1.WatchService/Watch", parameters),
        open_stream(tenant, "secretsmanager", "/lockstep.secretsmanager.watch.v1.WatchService/Watch", secrets),
        open_stream(tenant, "acm", "/lockstep.acm.follow.v1.FollowService/FollowCertificate", renewals),
    ]

    with suspended(tenant.access_key):
        for stream in streams:
            with pytest.raises(grpc.RpcError, match="is suspended"):
                list(stream)


def test_the_plugin_of_kubernetes_stops(tenant, api, tmp_path):
    requests, _ = api
    with test_kubernetes_kms.plugin(api, tmp_path, wires.create_key(tenant)["Arn"], AWS_ACCESS_KEY_ID=tenant.access_key) as stub:
        sealed = stub.Encrypt(requests.EncryptRequest(plaintext=b"seed"))
        request = requests.DecryptRequest(ciphertext=sealed.ciphertext, key_id=sealed.key_id)
        with suspended(tenant.access_key), pytest.raises(grpc.RpcError, match="is suspended"):
            stub.Decrypt(request)
        assert stub.Decrypt(request).plaintext == b"seed"


def test_acme_stops_and_its_credentials_expire(tenant):
    role = identities.service(tenant).CreateRole(RoleName="acme", AssumeRolePolicyDocument=json.dumps(test_acm_acme.TRUST))
    endpoint = test_acm_acme.create(tenant)
    binding = test_acm_acme.bind(tenant, endpoint, role["Role"]["Arn"], Expiration={"Value": 1, "Type": "DAYS"})
    binding_arn = binding["AcmeExternalAccountBindingArn"]
    credentials = tenant.acm.GetAcmeExternalAccountBindingCredentials(AcmeExternalAccountBindingArn=binding_arn)
    client = test_acm_acme.client_of(tenant, endpoint, binding)
    request = client.sign(client.account)

    with suspended(tenant.access_key):
        status, _, problem = acme_client.send("POST", client.account, request)
        assert (status, "is suspended" in problem["detail"]) == (403, True)
        clock("2d")
    assert client.post(client.account)[0] == 200
    assert test_acm_acme.client_of(tenant, endpoint).register(credentials["KeyId"], credentials["MacKey"])[0] == 403


def test_revocation_lists_and_ocsp_continue(tenant, tmp_path):
    lists = {"Enabled": True, "ExpirationInDays": 1, "S3BucketName": "lists"}
    configuration = {"CrlConfiguration": lists, "OcspConfiguration": {"Enabled": True}}
    authority = authorities.create(tenant, "ROOT", "EC_prime256v1", "SHA256WITHECDSA", RevocationConfiguration=configuration)
    authorities.activate(tenant, authority, authority, "RootCACertificate", days=3650)
    issued = authorities.issue(tenant, authority, authorities.end_entity("a.example"))
    files = {"leaf": issued["Certificate"].encode(), "chain": issued["CertificateChain"].encode()}
    leaf = x509.load_pem_x509_certificate(files["leaf"])
    serial = f"{leaf.serial_number:x}"
    tenant.pca.RevokeCertificate(CertificateAuthorityArn=authority, RevocationReason="SUPERSEDED", CertificateSerial=serial)

    with suspended(tenant.access_key):
        now = clock("2d")
        listed = x509.load_der_x509_crl(revocation_list(leaf))
        assert listed.next_update_utc > now
        assert listed.get_revoked_certificate_by_serial_number(leaf.serial_number) is not None
        # The cluster's time is ahead of OpenSSL's, which therefore cannot verify the response.
        assert b"revoked" in openssl(tmp_path, "ocsp", "-issuer", "chain", "-cert", "leaf", "-url", SERVER, "-noverify", **files)


def schedule_deletions(caller):
    """Lets a key, a secret and a parameter go in seven days. Returns the key."""
    key = wires.create_key(caller)["Arn"]
    caller.secrets.CreateSecret(Name="deleted", SecretString="v", KmsKeyId=key)
    caller.secrets.DeleteSecret(SecretId="deleted", RecoveryWindowInDays=7)
    caller.kms.ScheduleKeyDeletion(KeyId=key, PendingWindowInDays=7)
    expires_at = (clock() + datetime.timedelta(days=7)).strftime("%Y-%m-%dT%H:%M:%SZ")
    expiration = {"Type": "Expiration", "Version": "1.0", "Attributes": {"Timestamp": expires_at}}
    caller.ssm.PutParameter(Name="expiring", Type="String", Value="v", Tier="Advanced", Policies=json.dumps([expiration]))
    return key


def resource_counts(caller):
    quotas = operator("quota", "--account", caller.access_key)["quotas"]
    return {quota["name"]: quota["used"] for quota in quotas if quota["used"] and quota["name"] != "storage-bytes"}


def test_nothing_is_deleted_before_its_owner_can_object(tenant, neighbour):
    key = schedule_deletions(tenant)
    schedule_deletions(neighbour)
    counts = resource_counts(tenant)
    assert sum(counts.values()) >= 3

    with suspended(tenant.access_key):
        clock("9d")
        wait_for(lambda: not resource_counts(neighbour))
        assert resource_counts(tenant) == counts

    clock("1h")
    tenant.kms.CancelKeyDeletion(KeyId=key)
    clock("2d")
    wait_for(lambda: resource_counts(tenant), lambda left: left == {"kms-keys": 1})


def test_rotations_wait(tenant, neighbour):
    rotated = set()

    class Function(web_servers.Handler):
        def do_POST(self):
            event = json.loads(self.body())
            if event["Step"] == "createSecret":
                rotated.add(event["SecretId"])
            self.answer(b"null")

    def schedule_rotation(caller, days):
        arn = caller.secrets.CreateSecret(Name="rotated", SecretString="v")["ARN"]
        function = f"arn:aws:lambda:{wires.REGION}:{caller.access_key}:function:rotate"
        rules = {"AutomaticallyAfterDays": days}
        caller.secrets.RotateSecret(SecretId=arn, RotationLambdaARN=function, RotationRules=rules, RotateImmediately=False)
        wait_for(lambda: len(caller.secrets.DescribeSecret(SecretId=arn)["VersionIdsToStages"]) == 1)
        return arn

    server = web_servers.start(Function, os.environ["LOCKSTEP_FUNCTION_PORT"])
    own = schedule_rotation(tenant, 2)
    later = schedule_rotation(neighbour, 4)
    with suspended(tenant.access_key):
        clock("6d")
        wait_for(lambda: later in rotated)
        assert own not in rotated
    wait_for(lambda: own in rotated)
    tenant.secrets.CancelRotateSecret(SecretId=own)
    neighbour.secrets.CancelRotateSecret(SecretId=later)
    web_servers.stop(server)


def test_deliveries_wait(tenant, neighbour, receiver):
    topic = neighbour.sns.CreateTopic(Name="news")["TopicArn"]
    neighbour.sns.AddPermission(TopicArn=topic, Label="tenant", AWSAccountId=[tenant.access_key], ActionName=["Subscribe"])
    subscribe(tenant, topic, receiver)
    witness = Receiver(0)
    subscribe(neighbour, topic, witness)

    with suspended(tenant.access_key):
        for text in ("first", "second"):
            neighbour.sns.Publish(TopicArn=topic, Message=text)
            wait_for(witness.texts, lambda texts, last=text: last in texts)
        assert receiver.texts() == []
    wait_for(receiver.texts, lambda texts: set(texts) == {"first", "second"})
    witness.close()


def test_a_link_confirms_no_subscription(tenant, receiver):
    receiver.confirms = False
    tenant.sns.Subscribe(TopicArn=tenant.sns.CreateTopic(Name="news")["TopicArn"], Protocol="http", Endpoint=receiver.url)
    link = wait_for(lambda: receiver.messages)[0]["SubscribeURL"]
    with suspended(tenant.access_key), pytest.raises(urllib.error.HTTPError, match="403"):
        urllib.request.urlopen(link, timeout=SECONDS_MAX)
    urllib.request.urlopen(link, timeout=SECONDS_MAX).close()


def test_a_stack_continues_without_a_rollback(tenant):
    stack = Stack("interrupted", tenant)
    resources = {f"P{number}": parameter(f"/p{number}") for number in range(400)}
    # CreateStack responds only after the first seconds of the operation.
    with concurrent.futures.ThreadPoolExecutor() as pool:
        creation = pool.submit(stack.api.CreateStack, StackName=stack.name, TemplateBody=template(resources))
        wait_for(lambda: tenant.ssm.DescribeParameters()["Parameters"])
        with suspended(tenant.access_key):
            counts = resource_counts(tenant)
            creation.result()
            clock("1h")
            assert resource_counts(tenant) == counts

    # A suspension can arrive between two steps, or deny the call of one.
    for _ in range(6):
        wait_for(lambda before=counts: resource_counts(tenant) != before or stack.describe()["StackStatus"] != "CREATE_IN_PROGRESS")
        with suspended(tenant.access_key):
            counts = resource_counts(tenant)
            clock("1h")
    assert stack.wait() == "CREATE_COMPLETE"
