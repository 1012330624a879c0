"""`lockstep kubernetes-kms`, called as a Kubernetes API server calls its plugin: by the published protocol over the socket."""

import contextlib
import os
import pathlib
import select
import socket
import socketserver
import subprocess
import sys
import threading

import grpc
import grpc_tools.protoc
import pytest
from conftest import ENDPOINT, REGION
from waiting import SECONDS_MAX, wait_for

PROGRAM = os.environ["LOCKSTEP_TEST_PROGRAM"]
PROTOS = pathlib.Path(__file__).resolve().parents[2] / "proto/kubernetes"

# Limits of the API server:
# https://kubernetes.io/docs/tasks/administer-cluster/kms-provider/
BYTES_MAX = 1024


@pytest.fixture(scope="module")
def api(tmp_path_factory):
    """Returns the messages and the stub of the protocol, compiled as every plugin's are."""
    out = tmp_path_factory.mktemp("kubernetes")
    options = [f"-I{PROTOS}", f"--python_out={out}", f"--grpc_python_out={out}", "kms/v2/api.proto"]
    assert grpc_tools.protoc.main(["protoc", *options]) == 0
    sys.path.insert(0, str(out))
    from kms.v2 import api_pb2, api_pb2_grpc
    return api_pb2, api_pb2_grpc


@contextlib.contextmanager
def plugin(api, folder, key, **variables):
    socket = folder / "kms.sock"
    environment = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, **variables}
    command = [PROGRAM, "kubernetes-kms", "--socket", str(socket), "--key", key]
    with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True) as running:
        try:
            assert running.stderr.readline() == f"serving {socket}\n"
            assert socket.stat().st_mode & 0o077 == 0, "other users can connect"
            # As Kubernetes up to 1.31 does, although a path is no valid host.
            with grpc.insecure_channel(f"unix:{socket}", [("grpc.default_authority", str(socket))]) as channel:
                yield api[1].KeyManagementServiceStub(channel)
        finally:
            running.terminate()
        assert running.wait(timeout=SECONDS_MAX) == 0
    assert not socket.exists()


def test_a_seed_outlives_rotations_and_restarts(api, tmp_path, key, kms):
    messages, _ = api
    seeds = {}
    for _ in range(2):
        with plugin(api, tmp_path, key["KeyId"]) as stub:
            status = stub.Status(messages.StatusRequest())
            assert (status.version, status.healthz) == ("v2", "ok")
            assert stub.Status(messages.StatusRequest()).key_id == status.key_id, "the API server would encrypt anew"
            seed = os.urandom(32)
            sealed = stub.Encrypt(messages.EncryptRequest(plaintext=seed, uid="1"))
            assert sealed.key_id == status.key_id and status.key_id not in seeds
            assert 0 < len(sealed.key_id) <= BYTES_MAX and 0 < len(sealed.ciphertext) <= BYTES_MAX
            assert seed not in sealed.ciphertext
            seeds[sealed.key_id] = seed, sealed
            kms.rotate_key_on_demand(KeyId=key["KeyId"])
            wait_for(lambda: stub.Status(messages.StatusRequest()).key_id not in ("", status.key_id))
            for key_id, (seed, sealed) in seeds.items():
                request = messages.DecryptRequest(ciphertext=sealed.ciphertext, key_id=key_id, uid="2")
                assert stub.Decrypt(request).plaintext == seed


def test_a_silent_connection_is_replaced(api, tmp_path, key):
    """A relay stops passing bytes on its open connections, as a firewall that has forgotten them."""
    known, forgotten = [], []

    class Relay(socketserver.BaseRequestHandler):
        def handle(self):
            known.append(self)
            with socket.create_connection(("127.0.0.1", int(ENDPOINT.rsplit(":", 1)[1]))) as node:
                while data := (source := select.select([node, self.request], [], [])[0][0]).recv(65536):
                    if self not in forgotten:
                        (self.request if source is node else node).sendall(data)

    relay = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay)
    relay.daemon_threads = True
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    with plugin(api, tmp_path, key["Arn"], AWS_ENDPOINT_URL=f"http://127.0.0.1:{relay.server_address[1]}") as stub:
        assert stub.Status(api[0].StatusRequest()).healthz == "ok"
        forgotten.extend(known)
        wait_for(lambda: stub.Status(api[0].StatusRequest()).healthz == "ok")
        assert len(known) > len(forgotten)
    relay.shutdown()


def test_failures_are_told_and_end(api, tmp_path, key, kms):
    messages, _ = api
    with plugin(api, tmp_path, key["Arn"]) as stub:
        sealed = stub.Encrypt(messages.EncryptRequest(plaintext=b"seed"))
        other = kms.create_key()["KeyMetadata"]["Arn"]
        for ciphertext, key_id, code in [
            (sealed.ciphertext[:-1], sealed.key_id, grpc.StatusCode.FAILED_PRECONDITION),
            (sealed.ciphertext, f"{other}/1", grpc.StatusCode.FAILED_PRECONDITION),
            (sealed.ciphertext, "1", grpc.StatusCode.INVALID_ARGUMENT),
        ]:
            with pytest.raises(grpc.RpcError) as refused:
                stub.Decrypt(messages.DecryptRequest(ciphertext=ciphertext, key_id=key_id))
            assert refused.value.code() == code, refused.value
        kms.disable_key(KeyId=key["KeyId"])
        assert stub.Status(messages.StatusRequest()).healthz == f"DisabledException: {key['Arn']} is disabled."
        kms.enable_key(KeyId=key["KeyId"])
        assert stub.Status(messages.StatusRequest()).healthz == "ok"


def test_a_cluster_that_is_away_is_told(api, tmp_path):
    messages, _ = api
    with plugin(api, tmp_path, "alias/a", AWS_ENDPOINT_URL="http://127.0.0.1:1") as stub:
        assert "127.0.0.1:1 cannot be reached" in stub.Status(messages.StatusRequest()).healthz
