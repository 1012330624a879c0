"""DescribeCluster and ListQuotas, over AWS JSON and gRPC. AWS has no such operations."""

import importlib
import json
import os
import time
import urllib.error
import urllib.request

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import grpc
import protos
import pytest
from conftest import ENDPOINT, REGION, make_client
from waiting import wait_for

cluster_pb2 = importlib.import_module("cluster.v1.cluster_pb2")
OWN = (os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])


def over_json(operation, credentials=OWN):
    """Returns the answer, or the code and text of the refusal."""
    headers = {"Content-Type": "application/x-amz-json-1.1", "X-Amz-Target": f"Lockstep.{operation}"}
    request = botocore.awsrequest.AWSRequest("POST", f"{ENDPOINT}/", headers, b"{}")
    botocore.auth.SigV4Auth(botocore.credentials.Credentials(*credentials), "lockstep", REGION).add_auth(request)
    try:
        sent = urllib.request.Request(request.url, b"{}", dict(request.headers.items()))
        return json.load(urllib.request.urlopen(sent, timeout=60))
    except urllib.error.HTTPError as refused:
        error = json.load(refused)
        return error["__type"], error["message"]


def over_grpc(operation, credentials=OWN):
    method = f"/lockstep.cluster.v1.ClusterService/{operation}"
    request = getattr(cluster_pb2, f"{operation}Request")()
    answer = getattr(cluster_pb2, f"{operation}Response")
    call = grpc.insecure_channel(protos.AUTHORITY).unary_unary(
        method, request_serializer=protos.serialize, response_deserializer=answer.FromString)
    signer = protos.Signer("lockstep", *credentials, REGION)
    return call(request, metadata=signer.sign(method, protos.serialize(request)), timeout=60)


def test_both_wires_show_nodes_and_quotas():
    def is_healthy(found):
        """False if a node is too busy to answer."""
        nodes = sorted((node["Role"], node["Health"]) for node in found["Nodes"])
        return nodes == [("follower", "READY"), ("follower", "READY"), ("leader", "READY")] and found["FailuresSurvivable"] == 1

    found, same = wait_for(lambda: over_json("DescribeCluster"), is_healthy), over_grpc("DescribeCluster")
    assert found["Region"] == REGION
    for node in found["Nodes"]:
        assert 0 < node["DiskFreeBytes"] < node["DiskBytes"]
        assert node["CertificateEndsAt"] > time.time() + 24 * 60 * 60
    assert [node["Name"] for node in found["Nodes"]] == [node.name for node in same.nodes]

    before = {quota["Name"]: quota.get("Used") for quota in over_json("ListQuotas")["Quotas"]}
    make_client("kms").create_key()
    after = {quota.name: quota.used for quota in over_grpc("ListQuotas").quotas}
    assert after["kms-keys"] > before["kms-keys"]


def test_a_user_needs_permissions(unique):
    iam = make_client("iam")
    iam.create_user(UserName=unique)
    key = iam.create_access_key(UserName=unique)["AccessKey"]
    credentials = (key["AccessKeyId"], key["SecretAccessKey"])
    for operation in ("DescribeAccount", "DescribeCluster", "ListQuotas"):
        code, text = over_json(operation, credentials)
        assert code == "AccessDeniedException" and f"lockstep:{operation}" in text
        with pytest.raises(grpc.RpcError) as refused:
            over_grpc(operation, credentials)
        assert refused.value.code() == grpc.StatusCode.PERMISSION_DENIED
    statement = {"Effect": "Allow", "Action": "lockstep:*", "Resource": "*"}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    iam.put_user_policy(UserName=unique, PolicyName="status", PolicyDocument=document)
    assert len(over_json("DescribeCluster", credentials)["Nodes"]) == 3


def test_other_accounts_see_their_quotas_but_no_nodes():
    other = (os.environ["LOCKSTEP_OTHER_ACCESS_KEY_ID"], os.environ["LOCKSTEP_OTHER_SECRET_ACCESS_KEY"])
    code, text = over_json("DescribeCluster", other)
    assert code == "AccessDeniedException" and "can see its nodes" in text
    assert over_json("ListQuotas", other)["Quotas"]
