"""AWS JSON without boto3, for a test that makes thousands of calls, or sends operations that AWS does not have."""

import json
import time
import uuid
from typing import NamedTuple

import urllib3
import wires
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from conftest import ENDPOINT, REGION
from waiting import SECONDS_MAX

CONTENT_TYPE = "application/x-amz-json-1.1"
# A node closes idle connections, so a request may have to be sent again.
CONNECTIONS = urllib3.PoolManager(timeout=SECONDS_MAX, retries=urllib3.Retry(2, allowed_methods=None))


class Response(NamedTuple):
    status: int
    body: bytes


def post(endpoint, credentials, service, headers, body):
    """Signs a request and sends it."""
    request = AWSRequest("POST", f"{endpoint}/", {"content-type": CONTENT_TYPE, **headers}, body)
    SigV4Auth(credentials, service, REGION).add_auth(request)
    response = CONNECTIONS.request("POST", request.url, body=body, headers=dict(request.headers))
    return Response(response.status, response.data)


class Plain(wires.Wire):
    """Converts no members, and does not check responses against AWS's model."""

    user_agent = "plain"

    def call(self, service, operation, **arguments):
        model = wires.model(service)
        headers = {"x-amz-target": f"{model.metadata['targetPrefix']}.{operation}", "amz-sdk-invocation-id": str(uuid.uuid4())}
        headers["user-agent"] = self.user_agent
        body = json.dumps(wires.with_tokens(model.operation_model(operation), arguments)).encode()

        for _ in range(wires.ATTEMPTS):
            response = post(ENDPOINT, Credentials(self.access_key, self.secret_key, self.session_token), service, headers, body)
            members = json.loads(response.body or "{}")
            if response.status == 200:
                return members
            if members["__type"] not in wires.BUSY:
                break
            time.sleep(wires.PAUSE_SECONDS)
        raise wires.Refused(members["__type"], members.get("message") or members.get("Message", ""))
