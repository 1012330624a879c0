"""Reads and writes at least 2,000 times, until the file `stop` exists. See grpc_clients.rs."""

import concurrent.futures
import itertools
import os
from pathlib import Path

import example
from lockstep_kms_client import Certificate, Client, NotFound, WebIdentity
from lockstep_kms_client.api.ssm.v1.messages_pb2 import GetParameterRequest

ROUNDS_MIN = 334
CLIENTS = [
    example.client,
    Client(credentials=WebIdentity(os.environ["ROLE"], os.environ["HOME"] + "/token"), refresh_seconds=1),
    Client(credentials=Certificate(Path("../app.pem").read_bytes(), Path("../app.key").read_bytes())),
]


def work(number):
    name, ssm = f"/python/{number}", CLIENTS[number].ssm
    try:
        raise AssertionError(ssm.GetParameter(name=name))
    except NotFound as error:
        assert error.code == "ParameterNotFound" and error.request_id
    for version in itertools.count(1):
        put = ssm.PutParameter(name=name, value=str(version), type="PARAMETER_TYPE_STRING", overwrite=True)
        assert put.version == version, "a write took effect twice"
        assert ssm.GetParameter(GetParameterRequest(name=name)).parameter.value == str(version)
        if number == 0 and version % 10 == 0:
            print(version, flush=True)
        if version >= ROUNDS_MIN and os.path.exists("../stop"):
            return


assert next(example.client.parameter_watch.Watch(path="/python")).HasField("position")
with concurrent.futures.ThreadPoolExecutor(len(CLIENTS)) as pool:
    for future in concurrent.futures.as_completed([pool.submit(work, number) for number in range(len(CLIENTS))]):
        if error := future.exception():
            print("failed:", repr(error), flush=True)
            os._exit(1)
