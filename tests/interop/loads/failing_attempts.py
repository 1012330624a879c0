"""Runs a command against a server whose first attempts fail, and checks that the command retries its one call.

gRPC libraries report a broken connection with any of three statuses, depending on the moment. A killed node produces UNKNOWN and
INTERNAL only rarely, so this mock sends them. See `Utils.statusFromThrowable` in grpc-java, and "Errors" in gRPC's HTTP/2 protocol.
"""

import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

FAILURES = [grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.UNKNOWN, grpc.StatusCode.INTERNAL]
invocations = []


def encrypt(_request, context):
    invocations.append(dict(context.invocation_metadata())["amz-sdk-invocation-id"])
    if len(invocations) <= len(FAILURES):
        context.abort(FAILURES[len(invocations) - 1], "channel closed")
    return b""


methods = {"Encrypt": grpc.unary_unary_rpc_method_handler(encrypt)}
server = grpc.server(ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("lockstep.kms.v1.KmsService", methods)])
port = server.add_insecure_port("127.0.0.1:0")
server.start()
environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
environment.update(AWS_ENDPOINT_URL=f"http://127.0.0.1:{port}", AWS_REGION="eu-central-1")
environment.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")
try:
    subprocess.run(sys.argv[1:], env=environment, check=True, timeout=600)
finally:
    server.stop(None).wait()
assert len(invocations) == len(FAILURES) + 1, invocations
assert len(set(invocations)) == 1, invocations
