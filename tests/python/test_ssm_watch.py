"""Watch: the changes of parameters below a path, as a gRPC stream. AWS has no such call."""

import importlib
import os
import time

import grpc
import protos
import pytest
import wires
from identities import policy, service
from waiting import SECONDS_MAX

watch_pb2 = importlib.import_module("watch.v1.watch_pb2")
METHOD = "/lockstep.ssm.watch.v1.WatchService/Watch"


def watch(path, position=None, recursive=True, access_key=None, secret_key=None):
    """Returns the messages of a stream."""
    signer = protos.Signer("ssm", access_key or os.environ["AWS_ACCESS_KEY_ID"],
                           secret_key or os.environ["AWS_SECRET_ACCESS_KEY"], wires.REGION)
    request = watch_pb2.WatchRequest(path=path, recursive=recursive, from_position=position)
    call = grpc.insecure_channel(protos.AUTHORITY).unary_stream(
        METHOD, request_serializer=protos.serialize, response_deserializer=watch_pb2.WatchResponse.FromString)
    return call(request, metadata=signer.sign(METHOD, protos.serialize(request)), timeout=SECONDS_MAX)


def take(messages, count):
    """Returns the next changes, and the position after the last one."""
    changes = []
    while len(changes) < count:
        changes += next(messages).changes
    assert len(changes) == count
    return [(change.operation, change.name) for change in changes], changes[-1].position


def test_changes_come_in_order_and_behind_any_position(unique):
    ssm, path = wires.Aws().ssm, f"/watch/{unique}"
    messages = watch(path)
    begin = next(messages)
    assert not begin.changes
    ssm.PutParameter(Name=f"{path}/a", Type="SecureString", Value="v")
    ssm.PutParameter(Name=f"{path}-other", Type="String", Value="v")
    ssm.PutParameter(Name=f"{path}/deep/b", Type="String", Value="v")
    first, position = take(messages, 2)
    assert first == [("Create", f"{path}/a"), ("Create", f"{path}/deep/b")]
    ssm.PutParameter(Name=f"{path}/a", Value="w", Overwrite=True)
    ssm.DeleteParameter(Name=f"{path}/a")
    second = [("Update", f"{path}/a"), ("Delete", f"{path}/a")]
    assert take(messages, 2)[0] == second
    messages.cancel()
    assert take(watch(path, position), 2)[0] == second
    assert take(watch(path, begin.position, recursive=False), 3)[0] == [("Create", f"{path}/a"), *second]


def test_an_idle_stream_tells_that_its_node_lives(unique):
    messages = watch(f"/watch/{unique}")
    assert [len(next(messages).changes) for _ in range(2)] == [0, 0]


def test_refusals_are_those_of_get_parameters_by_path(unique):
    with pytest.raises(grpc.RpcError) as refused:
        next(watch("no-path"))
    assert protos.error_of(refused.value)[0] == "ValidationException"

    iam = service()
    iam.CreateUser(UserName=unique)
    key = iam.CreateAccessKey(UserName=unique)["AccessKey"]
    access_key = {"access_key": key["AccessKeyId"], "secret_key": key["SecretAccessKey"]}
    with pytest.raises(grpc.RpcError) as refused:
        next(watch(f"/watch/{unique}", **access_key))
    assert protos.error_of(refused.value)[0] == "AccessDeniedException"
    resource = f"arn:aws:ssm:{wires.REGION}:{wires.ACCOUNT}:parameter/watch/{unique}"
    iam.PutUserPolicy(UserName=unique, PolicyName="p",
                      PolicyDocument=policy("ssm:GetParametersByPath", resource=resource))
    messages = watch(f"/watch/{unique}", **access_key)
    assert not next(messages).changes
    iam.DeleteUserPolicy(UserName=unique, PolicyName="p")
    with pytest.raises(grpc.RpcError) as refused:
        list(messages)
    assert protos.error_of(refused.value)[0] == "AccessDeniedException"


def test_a_stream_ends_with_the_time_that_its_policy_allows(unique):
    iam = service()
    iam.CreateUser(UserName=unique)
    key = iam.CreateAccessKey(UserName=unique)["AccessKey"]
    until = {"aws:CurrentTime": str(int(time.time()) + 6)}
    iam.PutUserPolicy(UserName=unique, PolicyName="p", PolicyDocument=policy("ssm:GetParametersByPath", DateLessThan=until))
    messages = watch(f"/watch/{unique}", access_key=key["AccessKeyId"], secret_key=key["SecretAccessKey"])
    assert not next(messages).changes
    with pytest.raises(grpc.RpcError) as refused:
        list(messages)
    assert protos.error_of(refused.value)[0] == "AccessDeniedException"
