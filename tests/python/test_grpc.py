"""What only gRPC has: statuses, signatures of messages, health checks. `wires.py` runs every scenario over gRPC, too."""

import importlib

import grpc
import pytest
from protos import AUTHORITY, channel, error_of, serialize

kms_pb = importlib.import_module("lockstep.kms.v1.messages_pb2")
kms_grpc = importlib.import_module("lockstep.kms.v1.service_pb2_grpc")


@pytest.fixture(scope="module")
def kms():
    return kms_grpc.KmsServiceStub(channel("kms"))


def refused(call, request):
    """Returns the status and AWS's code of a refusal."""
    with pytest.raises(grpc.RpcError) as caught:
        call(request, timeout=20)
    code, domain, _ = error_of(caught.value)
    return caught.value.code(), code, domain


def test_the_status_tells_the_kind_of_error(kms, unique):
    key_id = kms.CreateKey(kms_pb.CreateKeyRequest()).key_metadata.key_id
    alias = kms_pb.CreateAliasRequest(alias_name=f"alias/grpc-{unique}", target_key_id=key_id)
    kms.CreateAlias(alias)
    kms.DisableKey(kms_pb.DisableKeyRequest(key_id=key_id))
    for call, request, status, code in [
        (kms.Encrypt, kms_pb.EncryptRequest(), "INVALID_ARGUMENT", "ValidationException"),
        (kms.DescribeKey, kms_pb.DescribeKeyRequest(key_id="alias/none"), "NOT_FOUND", "NotFoundException"),
        (kms.CreateAlias, alias, "ALREADY_EXISTS", "AlreadyExistsException"),
        (kms.Encrypt, kms_pb.EncryptRequest(key_id=key_id, plaintext=b"p"), "FAILED_PRECONDITION", "DisabledException"),
    ]:
        assert refused(call, request) == (grpc.StatusCode[status], code, "kms")


def test_signatures():
    request = kms_pb.ListKeysRequest()
    for stub, reason in [
        (kms_grpc.KmsServiceStub(channel("kms", secret_key="wrong")), "InvalidSignatureException"),
        (kms_grpc.KmsServiceStub(channel("kms", region="mars-1")), "InvalidSignatureException"),
        (kms_grpc.KmsServiceStub(channel("ssm")), "InvalidSignatureException"),
        (kms_grpc.KmsServiceStub(grpc.insecure_channel(AUTHORITY)), "MissingAuthenticationTokenException"),
    ]:
        assert refused(stub.ListKeys, request)[:2] == (grpc.StatusCode.UNAUTHENTICATED, reason)


def test_an_operation_that_is_not_built_says_so():
    nonsense = channel("kms").unary_unary(
        "/lockstep.kms.v1.KmsService/Nonsense", request_serializer=serialize, response_deserializer=bytes)
    with pytest.raises(grpc.RpcError) as caught:
        nonsense(kms_pb.ListKeysRequest())
    assert caught.value.code() == grpc.StatusCode.UNIMPLEMENTED


def test_health_and_reflection():
    plain = grpc.insecure_channel(AUTHORITY)
    check = plain.unary_unary("/grpc.health.v1.Health/Check")
    assert check(b"") == b"\x08\x01", "SERVING"
    assert check(b"\x0a\x1alockstep.kms.v1.KmsService") == b"\x08\x01"
    reflect = plain.stream_stream("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo")
    [details] = reflect(iter([b"\x22\x14google.rpc.ErrorInfo"]))  # file_containing_symbol
    assert b"RetryInfo" in details, "grpcurl needs it to show the details of errors"
