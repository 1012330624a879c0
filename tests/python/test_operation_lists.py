"""AWS JSON and gRPC offer the same operations. The list is recorded for `cargo xtask coverage`."""

import re

import pytest
import wires

# The codes of AWS JSON and AWS Query.
UNKNOWN = {"UnknownOperationException", "InvalidAction"}


def offered(wire, service, operation):
    """Returns true if the operation exists, whatever the response to an empty request."""
    # An empty request would create an access key for the account's root user.
    arguments = {"UserName": ""} if operation == "CreateAccessKey" else {}
    shape = wires.model(service).operation_model(operation)
    # A path needs its members.
    arguments |= {name: "x" for name in re.findall(r"{(\w+)}", shape.http["requestUri"])}
    try:
        wire.send(service, operation, shape, arguments)
    except wires.Refused as refused:
        return refused.code not in UNKNOWN
    return True


def marked_as_not_built(service):
    """Returns the RPCs whose comments say that they are not built: NOT_BUILT in crates/xtask/src/generate/rpc_comment.rs."""
    text = (wires.API / wires.PACKAGES.get(service, service) / "v1" / "service.proto").read_text()
    return set(re.findall(r"// Not built:.*\n(?: *//.*\n)* *rpc (\w+)", text))


@pytest.mark.parametrize("service", wires.SERVICES)
def test_both_wires_offer_the_same(service):
    # In an account of its own: some empty requests change something, such as the rules for passwords.
    aws, grpc = (wires.other_account(wire)[0] for wire in (wires.Aws(), wires.Grpc()))
    found = [name for name in wires.model(service).operation_names if offered(aws, service, name)]
    if service in wires.GRPC_SERVICES:
        known = wires.grpc_service(service).methods_by_name
        assert found == [name for name in wires.model(service).operation_names
                         if name in known and offered(grpc, service, name)]
        assert marked_as_not_built(service) == (set(known) & set(wires.model(service).operation_names)) - set(found)
    for name in found:
        wires.note(service, name, "aws", "offered")
