"""Custom key stores behind an external key store proxy on this machine, in a development cluster."""

import concurrent.futures
import datetime
import signal
import subprocess
import sys
import time

import pytest
import wires
import xks_proxy
from ports import free_port
from waiting import wait_for
from wires import code_of, create_key, refusal


def settings(proxy, name, **changes):
    """Returns a request for a store behind the proxy, with its own path."""
    credential = {"AccessKeyId": xks_proxy.ACCESS_KEY_ID, "RawSecretAccessKey": xks_proxy.SECRET}
    return {
        "CustomKeyStoreName": name, "CustomKeyStoreType": "EXTERNAL_KEY_STORE", "XksProxyUriEndpoint": proxy.endpoint,
        "XksProxyUriPath": f"/{name}/kms/xks/v1", "XksProxyConnectivity": "PUBLIC_ENDPOINT",
        "XksProxyAuthenticationCredential": credential, **changes,
    }


def has_metric(wire, store, name):
    metrics = wire.cloudwatch.ListMetrics(Namespace="AWS/KMS", MetricName=name)["Metrics"]
    return {"Name": "CustomKeyStoreId", "Value": store} in [dimension for metric in metrics for dimension in metric["Dimensions"]]


def describe(wire, store):
    (found,) = wire.kms.DescribeCustomKeyStores(CustomKeyStoreId=store)["CustomKeyStores"]
    return found


@pytest.fixture(scope="module")
def proxy():
    """Returns a proxy without TLS. Only development clusters accept it."""
    return xks_proxy.Proxy()


@pytest.fixture(scope="module")
def store(wire, proxy):
    """Returns a connected store, after a successful request and a failed one. It is not deleted, because its keys are deleted only after
    a week."""
    store = wire.kms.CreateCustomKeyStore(**settings(proxy, f"keys-{wire.name}"))["CustomKeyStoreId"]
    wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=store)
    name = proxy.add_key(f"measured-{wire.name}")
    key = create_key(wire, Origin="EXTERNAL_KEY_STORE", CustomKeyStoreId=store, XksKeyId=name)["KeyId"]
    wire.kms.Encrypt(KeyId=key, Plaintext=b"p")
    proxy.failure = "ThrottlingException"
    assert code_of(wire.kms.Encrypt, KeyId=key, Plaintext=b"p") == "KMSInvalidStateException"
    proxy.failure = None
    return store


@pytest.fixture
def key(wire, proxy, store, unique):
    name = proxy.add_key(f"external-{unique}")
    return create_key(wire, Origin="EXTERNAL_KEY_STORE", CustomKeyStoreId=store, XksKeyId=name)


@pytest.fixture
def failing(proxy):
    """Lets the proxy fail until the end of the test."""
    def fail(failure=None, delay=0):
        proxy.failure, proxy.delay = failure, delay
    yield fail
    fail()


def test_the_life_of_a_store(wire, proxy, unique):
    store = wire.kms.CreateCustomKeyStore(**settings(proxy, unique))["CustomKeyStoreId"]
    described = describe(wire, store)
    assert (described["CustomKeyStoreName"], described["ConnectionState"]) == (unique, "DISCONNECTED")
    assert described["XksProxyConfiguration"] == {
        "Connectivity": "PUBLIC_ENDPOINT", "AccessKeyId": xks_proxy.ACCESS_KEY_ID, "UriEndpoint": proxy.endpoint,
        "UriPath": f"/{unique}/kms/xks/v1"}
    assert code_of(wire.kms.DisconnectCustomKeyStore, CustomKeyStoreId=store) == "CustomKeyStoreInvalidStateException"
    wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=store)
    assert describe(wire, store)["ConnectionState"] == "CONNECTED"
    assert code_of(wire.kms.UpdateCustomKeyStore, CustomKeyStoreId=store) == "ValidationException"
    assert code_of(wire.kms.UpdateCustomKeyStore, CustomKeyStoreId=store, XksProxyUriEndpoint="https://localhost") == \
        "CustomKeyStoreInvalidStateException"
    wire.kms.UpdateCustomKeyStore(CustomKeyStoreId=store, NewCustomKeyStoreName=f"{unique}-2")
    assert wire.kms.DescribeCustomKeyStores(CustomKeyStoreName=f"{unique}-2")["CustomKeyStores"][0]["CustomKeyStoreId"] == store
    assert code_of(wire.kms.DeleteCustomKeyStore, CustomKeyStoreId=store) == "CustomKeyStoreInvalidStateException"
    listed = wires.flatten(wire.pages("kms", "DescribeCustomKeyStores", size=1))
    assert store in [entry["CustomKeyStoreId"] for entry in listed]
    wire.kms.DisconnectCustomKeyStore(CustomKeyStoreId=store)
    wire.kms.DeleteCustomKeyStore(CustomKeyStoreId=store)
    for call in (wire.kms.DescribeCustomKeyStores, wire.kms.ConnectCustomKeyStore, wire.kms.DeleteCustomKeyStore):
        assert code_of(call, CustomKeyStoreId=store) == "CustomKeyStoreNotFoundException"


def test_stores_that_are_not_made(wire, proxy, store, unique, failing):
    def refused(**changes):
        return code_of(wire.kms.CreateCustomKeyStore, **settings(proxy, unique, **changes))
    present = describe(wire, store)
    assert refused(CustomKeyStoreName=present["CustomKeyStoreName"]) == "CustomKeyStoreNameInUseException"
    assert refused(XksProxyUriPath=present["XksProxyConfiguration"]["UriPath"]) == "XksProxyUriInUseException"
    credential = {"AccessKeyId": xks_proxy.ACCESS_KEY_ID, "RawSecretAccessKey": "x" * 43}
    assert refused(XksProxyAuthenticationCredential=credential) == "XksProxyIncorrectAuthenticationCredentialException"
    assert refused(XksProxyUriEndpoint="http://localhost:1") == "XksProxyUriUnreachableException"
    assert refused(XksProxyUriEndpoint="http://example.com") == "ValidationException"
    failing("ValidationException")
    assert refused() == "XksProxyInvalidResponseException"


@pytest.mark.parametrize("failure, delay, code", [
    ("DependencyTimeoutException", 0, "XKS_PROXY_TIMED_OUT"), (None, 5, "XKS_PROXY_TIMED_OUT"),
    ("InvalidUriPathException", 0, "XKS_PROXY_INVALID_CONFIGURATION"), ("AuthenticationFailedException", 0, "INVALID_CREDENTIALS"),
])
def test_a_store_that_does_not_connect(wire, proxy, unique, failing, failure, delay, code):
    store = wire.kms.CreateCustomKeyStore(**settings(proxy, unique))["CustomKeyStoreId"]
    failing(failure, delay)
    wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=store)
    described = describe(wire, store)
    assert (described["ConnectionState"], described["ConnectionErrorCode"]) == ("FAILED", code)
    failing()
    assert code_of(wire.kms.ConnectCustomKeyStore, CustomKeyStoreId=store) == "CustomKeyStoreInvalidStateException"
    wire.kms.DisconnectCustomKeyStore(CustomKeyStoreId=store)
    wire.kms.DeleteCustomKeyStore(CustomKeyStoreId=store)


def test_a_key_in_a_store_encrypts_and_decrypts(wire, proxy, store, key):
    assert (key["Origin"], key["KeyState"], key["CustomKeyStoreId"]) == ("EXTERNAL_KEY_STORE", "Enabled", store)
    assert key["XksKeyConfiguration"]["Id"] in proxy.keys and "CurrentKeyMaterialId" not in key
    context = {"app": "shop"}
    plaintext = b"p" * 4096
    blob = wire.kms.Encrypt(KeyId=key["KeyId"], Plaintext=plaintext, EncryptionContext=context)["CiphertextBlob"]
    # The leader asks for the health at any time.
    operation, caller = [request for request in proxy.requests if request[0] != "health"][-1]
    assert (operation, caller["kmsOperation"], caller["kmsKeyArn"]) == ("encrypt", "Encrypt", key["Arn"])
    assert caller["awsPrincipalArn"].startswith("arn:aws:")
    assert wire.kms.Decrypt(CiphertextBlob=blob, EncryptionContext=context)["Plaintext"] == plaintext
    assert code_of(wire.kms.Decrypt, CiphertextBlob=blob) == "KMSInvalidStateException", "another context"

    drawn = wire.kms.GenerateDataKey(KeyId=key["KeyId"], KeySpec="AES_256")
    assert wire.kms.Decrypt(CiphertextBlob=drawn["CiphertextBlob"])["Plaintext"] == drawn["Plaintext"]
    hidden = wire.kms.GenerateDataKeyWithoutPlaintext(KeyId=key["KeyId"], KeySpec="AES_128")
    assert len(wire.kms.Decrypt(CiphertextBlob=hidden["CiphertextBlob"])["Plaintext"]) == 16
    other = create_key(wire)["KeyId"]
    for destination in (other, key["KeyId"]):
        blob = wire.kms.ReEncrypt(
            CiphertextBlob=blob, SourceEncryptionContext=context, DestinationKeyId=destination,
            DestinationEncryptionContext=context)["CiphertextBlob"]
        assert wire.kms.Decrypt(CiphertextBlob=blob, EncryptionContext=context)["Plaintext"] == plaintext


def test_other_services_use_a_key_in_a_store(wire, key, unique):
    wire.ssm.PutParameter(Name=unique, Value="hidden", Type="SecureString", KeyId=key["KeyId"])
    assert wire.ssm.GetParameter(Name=unique, WithDecryption=True)["Parameter"]["Value"] == "hidden"
    wire.secrets.CreateSecret(Name=unique, SecretString="hidden", KmsKeyId=key["KeyId"])
    assert wire.secrets.GetSecretValue(SecretId=unique)["SecretString"] == "hidden"


def test_keys_that_are_not_made(wire, proxy, store, key, unique):
    def refused(**changes):
        request = {"Origin": "EXTERNAL_KEY_STORE", "CustomKeyStoreId": store, "XksKeyId": unique, **changes}
        return code_of(wire.kms.CreateKey, **request)
    assert refused() == "XksKeyNotFoundException"
    proxy.disabled.add(proxy.add_key(unique))
    assert refused() == "XksKeyInvalidConfigurationException"
    proxy.disabled.clear()
    assert refused(XksKeyId=key["XksKeyConfiguration"]["Id"]) == "XksKeyAlreadyInUseException"
    assert refused(MultiRegion=True) == "UnsupportedOperationException"
    assert refused(KeySpec="RSA_2048", KeyUsage="SIGN_VERIFY") == "UnsupportedOperationException"
    assert refused(CustomKeyStoreId="cks-1234567890abcdef0") == "CustomKeyStoreNotFoundException"
    assert refused(Origin="AWS_KMS") == "ValidationException"


def test_what_a_key_in_a_store_cannot_do(wire, key):
    for call in (wire.kms.EnableKeyRotation, wire.kms.DisableKeyRotation, wire.kms.GetKeyRotationStatus,
                 wire.kms.RotateKeyOnDemand):
        assert code_of(call, KeyId=key["KeyId"]) == "UnsupportedOperationException"


def test_a_disconnected_store_refuses_and_works_again(wire, store, key):
    def state():
        return wire.kms.DescribeKey(KeyId=key["KeyId"])["KeyMetadata"]["KeyState"]
    blob = wire.kms.Encrypt(KeyId=key["KeyId"], Plaintext=b"p")["CiphertextBlob"]
    wire.kms.DisconnectCustomKeyStore(CustomKeyStoreId=store)
    assert state() == "Unavailable"
    assert code_of(wire.kms.Encrypt, KeyId=key["KeyId"], Plaintext=b"p") == "KMSInvalidStateException"
    assert code_of(wire.kms.Decrypt, CiphertextBlob=blob) == "KMSInvalidStateException"
    assert code_of(create_key, wire=wire, Origin="EXTERNAL_KEY_STORE", CustomKeyStoreId=store, XksKeyId="x") == \
        "CustomKeyStoreInvalidStateException"
    assert code_of(wire.kms.DeleteCustomKeyStore, CustomKeyStoreId=store) == "CustomKeyStoreHasCMKsException"
    wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=store)
    assert state() == "Enabled"
    assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"


def test_a_store_that_fails_meanwhile_works_again(wire, proxy, key, failing):
    blob = wire.kms.Encrypt(KeyId=key["KeyId"], Plaintext=b"p")["CiphertextBlob"]
    for failure, delay in (("InternalException", 0), ("ThrottlingException", 0), (None, 5)):
        failing(failure, delay)
        assert code_of(wire.kms.Decrypt, CiphertextBlob=blob) == "KMSInvalidStateException"
        failing()
        assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"
    proxy.disabled.add(key["XksKeyConfiguration"]["Id"])
    assert code_of(wire.kms.Encrypt, KeyId=key["KeyId"], Plaintext=b"p") == "KMSInvalidStateException"
    proxy.disabled.clear()
    wire.kms.Encrypt(KeyId=key["KeyId"], Plaintext=b"p")


class ProxyProcess:
    """A proxy that can be stopped and killed."""

    def __init__(self, key, port):
        command = [sys.executable, xks_proxy.__file__, str(port), key]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.port, self.endpoint = port, self.line()

    def line(self):
        return self.process.stdout.readline().strip()

    def delay(self, seconds):
        self.process.stdin.write(f"{seconds}\n")
        self.process.stdin.flush()
        while self.line() != "delayed":
            pass  # skips earlier requests

    def kill(self):
        self.process.kill()
        self.process.communicate()


def test_a_proxy_that_stops_in_the_middle(wire, proxy, unique):
    running = ProxyProcess(unique, free_port())
    try:
        store = wire.kms.CreateCustomKeyStore(**settings(running, f"stops-{wire.name}"))["CustomKeyStoreId"]
        wire.kms.ConnectCustomKeyStore(CustomKeyStoreId=store)
        key = create_key(wire, Origin="EXTERNAL_KEY_STORE", CustomKeyStoreId=store, XksKeyId=unique)["KeyId"]
        other = create_key(wire)["KeyId"]
        blob = wire.kms.Encrypt(KeyId=key, Plaintext=b"p")["CiphertextBlob"]

        running.process.send_signal(signal.SIGSTOP)  # connections are accepted but not answered
        with concurrent.futures.ThreadPoolExecutor(20) as threads:
            began = time.monotonic()
            waiting = [threads.submit(code_of, wire.kms.Decrypt, CiphertextBlob=blob) for _ in range(20)]
            wire.kms.Encrypt(KeyId=other, Plaintext=b"p")
            assert {call.result() for call in waiting} == {"KMSInvalidStateException"}
            assert time.monotonic() - began < 60, "there is a time limit"
        running.process.send_signal(signal.SIGCONT)
        assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"

        running.delay(60)
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            waiting = thread.submit(code_of, wire.kms.Decrypt, CiphertextBlob=blob)
            # The leader asks for the health at any time.
            assert next(asked for asked in iter(running.line, "") if asked != "health") == "decrypt"
            running.kill()
            assert waiting.result() == "KMSInvalidStateException"
        assert code_of(wire.kms.Encrypt, KeyId=key, Plaintext=b"p") == "KMSInvalidStateException"
        assert describe(wire, store)["ConnectionState"] == "CONNECTED", "as with AWS, a proxy that fails does not disconnect its store"

        running = ProxyProcess(unique, running.port)
        assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"p"
    finally:
        running.kill()


def test_nodes_connect_to_allowed_hosts_only(wire, proxy, unique):
    for host in ("127.0.0.2", "xks.invalid"):
        request = settings(proxy, unique, XksProxyUriEndpoint=f"https://{host}")
        code, message = refusal(wire.kms.CreateCustomKeyStore, **request)
        assert code == "XksProxyUriUnreachableException" and "does not allow" in message, message


# Nodes exchange metrics twice a minute, and the leader measures stores once a minute. Most of that has passed in the tests above.


def test_the_requests_to_a_proxy_are_measured(wire, store):
    def sum_of(name, **dimensions):
        dimensions = {"CustomKeyStoreId": store, "KmsOperation": "Encrypt", "XksOperation": "Encrypt", "KeySpec": "SYMMETRIC_DEFAULT", **dimensions}
        now = datetime.datetime.now(datetime.timezone.utc)
        answer = wire.cloudwatch.GetMetricStatistics(
            Namespace="AWS/KMS", MetricName=name, Dimensions=[{"Name": name, "Value": value} for name, value in dimensions.items()],
            StartTime=now - datetime.timedelta(hours=1), EndTime=now + datetime.timedelta(minutes=1), Period=3600, Statistics=["Sum"])
        return sum(point["Sum"] for point in answer["Datapoints"])

    wait_for(lambda: sum_of("XksProxyLatency") > 0)
    wait_for(lambda: sum_of("XksProxyErrors", ErrorType="N/A", ExceptionName="None") >= 1)
    wait_for(lambda: sum_of("XksProxyErrors", ErrorType="Retryable", ExceptionName="ThrottlingException") >= 1)
    wait_for(lambda: has_metric(wire, store, "XksExternalKeyManagerStates"))


def test_the_age_of_a_credential_is_measured(wire, store):
    wait_for(lambda: has_metric(wire, store, "XksProxyCredentialAge"))
