"""Reads and writes through the channel of the manual's example, at least 2,000 times, until the file `stop` exists."""

import concurrent.futures
import itertools
import os

import example
from lockstep.ssm.v1 import messages_pb2, service_pb2_grpc, types_pb2

THREADS, ROUNDS_MIN = 8, 125
ssm = service_pb2_grpc.SsmServiceStub(example.channel)


def work(number):
    name = f"/load/{number}"
    for version in itertools.count(1):
        put = messages_pb2.PutParameterRequest(name=name, value=str(version), type=types_pb2.PARAMETER_TYPE_STRING, overwrite=True)
        assert ssm.PutParameter(put).version == version, "a write took effect twice"
        assert ssm.GetParameter(messages_pb2.GetParameterRequest(name=name)).parameter.value == str(version)
        if number == 0 and version % 10 == 0:
            print(version, flush=True)
        if version >= ROUNDS_MIN and os.path.exists("stop"):
            return


with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
    for future in concurrent.futures.as_completed([pool.submit(work, number) for number in range(THREADS)]):
        if error := future.exception():
            print("failed:", repr(error), flush=True)
            os._exit(1)
