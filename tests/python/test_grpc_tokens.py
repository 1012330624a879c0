"""Bearer tokens from `lockstep token`, with grpcio's generated stubs and with plain HTTP."""

import importlib
import json
import os
import subprocess
import time
import urllib.error
import urllib.request

import grpc
import identities
import protos
import pytest
import wires
from waiting import wait_for

kms_pb = importlib.import_module("lockstep.kms.v1.messages_pb2")
kms_grpc = importlib.import_module("lockstep.kms.v1.service_pb2_grpc")
ssm_pb = importlib.import_module("lockstep.ssm.v1.messages_pb2")
ssm_grpc = importlib.import_module("lockstep.ssm.v1.service_pb2_grpc")
sts_pb = importlib.import_module("lockstep.sts.v1.messages_pb2")
sts_grpc = importlib.import_module("lockstep.sts.v1.service_pb2_grpc")

CHANNEL = grpc.insecure_channel(protos.AUTHORITY)
KMS, SSM, STS = kms_grpc.KmsServiceStub(CHANNEL), ssm_grpc.SsmServiceStub(CHANNEL), sts_grpc.StsServiceStub(CHANNEL)
Code = grpc.StatusCode


def token_of(caller, *options, check=True):
    own = {"AWS_ACCESS_KEY_ID": caller.access_key, "AWS_SECRET_ACCESS_KEY": caller.secret_key, "AWS_REGION": wires.REGION}
    own |= {"AWS_SESSION_TOKEN": caller.session_token} if caller.session_token else {}
    line = [os.environ["LOCKSTEP_TEST_PROGRAM"], "token", *options]
    return subprocess.run(line, env=own, capture_output=True, text=True, check=check).stdout.strip()


def call(method, request, token, **options):
    return method(request, metadata=[("authorization", f"Bearer {token}")], timeout=60, **options)


def failure(method, request, token):
    with pytest.raises(grpc.RpcError) as caught:
        call(method, request, token)
    return caught.value.code(), caught.value.details()


def post(token, body, **headers):
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    request = urllib.request.Request(protos.ENDPOINT, body.encode(), {"authorization": f"Bearer {token}", **headers})
    try:
        with urllib.request.urlopen(request, timeout=60) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def records(access_key):
    attribute = {"AttributeKey": "AccessKeyId", "AttributeValue": access_key}
    events = wires.Aws().cloudtrail.LookupEvents(LookupAttributes=[attribute])["Events"]
    return [json.loads(event["CloudTrailEvent"]) for event in events]


@pytest.fixture
def user(unique):
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    iam.PutUserPolicy(UserName=unique, PolicyName="all", PolicyDocument=identities.policy("*"))
    return identities.signer(iam, unique)


def test_a_token_works_on_grpc_and_json_until_its_access_key_ends(user, unique):
    token, name = token_of(user), f"/app/{unique}"
    user.ssm.PutParameter(Name=name, Value="v", Type="SecureString")
    request = ssm_pb.GetParameterRequest(name=name, with_decryption=True)
    assert call(SSM.GetParameter, request, token).parameter.value == "v"
    status, body = post(token, json.dumps({"Name": name}), content_type="application/x-amz-json-1.1", x_amz_target="AmazonSSM.GetParameter")
    assert (status, json.loads(body)["Parameter"]["Name"]) == (200, name)

    found = records(user.access_key)
    kinds = {record["eventName"]: record["userIdentity"].get("authType") for record in found}
    assert (kinds["PutParameter"], kinds["GetParameter"]) == (None, "BearerToken")
    assert token.rsplit(".", 1)[1] not in json.dumps(found)

    identities.service().UpdateAccessKey(UserName=unique, AccessKeyId=user.access_key, Status="Inactive")
    assert failure(SSM.GetParameter, request, token)[0] in (Code.UNAUTHENTICATED, Code.PERMISSION_DENIED)


def test_temporary_credentials_make_tokens(user):
    session = identities.session(user.call("sts", "GetSessionToken"))
    caller = call(STS.GetCallerIdentity, sts_pb.GetCallerIdentityRequest(), token_of(session, "--minutes", "720"))
    assert caller.arn == user.call("sts", "GetCallerIdentity")["Arn"]
    assert token_of(session, "--minutes", "721", check=False) == ""


def test_a_token_can_be_narrowed_and_makes_no_credentials(user, unique):
    narrow, token = token_of(user, "--service", "kms,sts"), token_of(user)
    call(KMS.ListKeys, kms_pb.ListKeysRequest(), narrow)
    denied = (Code.PERMISSION_DENIED, "The bearer token is not valid for the service ssm.")
    assert failure(SSM.DescribeParameters, ssm_pb.DescribeParametersRequest(), narrow) == denied
    for method, request in [
        (STS.GetSessionToken, sts_pb.GetSessionTokenRequest()),
        (STS.GetFederationToken, sts_pb.GetFederationTokenRequest(name="bob")),
        (STS.AssumeRole, sts_pb.AssumeRoleRequest(role_arn=f"arn:aws:iam::{wires.ACCOUNT}:role/r", role_session_name="s1")),
    ]:
        code, text = failure(method, request, token)
        assert code == Code.PERMISSION_DENIED and "A bearer token cannot call" in text
    form = f"Action=CreateAccessKey&Version=2010-05-08&UserName={unique}"
    status, body = post(token, form, content_type="application/x-www-form-urlencoded")
    assert status == 403 and "A bearer token cannot call" in body


def test_a_policy_tells_tokens_from_signatures(user, unique):
    deny = identities.policy("kms:ListKeys", "Deny", StringNotEquals={"lockstep:AuthType": "Signature"})
    identities.service().PutUserPolicy(UserName=unique, PolicyName="signed", PolicyDocument=deny)
    user.kms.ListKeys()
    assert failure(KMS.ListKeys, kms_pb.ListKeysRequest(), token_of(user))[0] == Code.PERMISSION_DENIED


def test_bad_tokens_are_rejected_with_the_reason(user):
    token = token_of(user)
    vault = [os.environ["LOCKSTEP_TEST_PROGRAM"], "vault-token", "--region", wires.REGION]
    own = {"AWS_ACCESS_KEY_ID": user.access_key, "AWS_SECRET_ACCESS_KEY": user.secret_key}
    for bad, reason in [
        (token[:-1], "it is damaged"),
        (token.replace(".3600.", ".7200."), "is damaged, or was made"),
        (token.replace(time.strftime(".%Y", time.gmtime()), ".2020", 1), "expired"),
        (token_of(user, "--region", "ap-south-1"), "valid region, not 'ap-south-1'"),
        (token + "." + "x" * 6000, "too long"),
        (subprocess.check_output(vault, env=own, text=True).strip(), "not one that `lockstep token` prints"),
    ]:
        code, text = failure(KMS.ListKeys, kms_pb.ListKeysRequest(), bad)
        assert code == Code.UNAUTHENTICATED and reason in text and token[-40:-1] not in text


def test_gzip_and_keep_alive_pings_are_accepted(user):
    options = [("grpc.keepalive_time_ms", 100), ("grpc.keepalive_permit_without_calls", 1), ("grpc.http2.max_pings_without_data", 0),
               ("grpc.use_local_subchannel_pool", 1)]
    states = []
    with grpc.insecure_channel(protos.AUTHORITY, options, grpc.Compression.Gzip) as channel:
        kms, token = kms_grpc.KmsServiceStub(channel), token_of(user)
        key = call(kms.CreateKey, kms_pb.CreateKeyRequest(description="x" * 4000), token).key_metadata
        assert key.description == "x" * 4000
        channel.subscribe(states.append)
        wait_for(lambda: states)
        time.sleep(2)
        assert set(states) == {grpc.ChannelConnectivity.READY}
