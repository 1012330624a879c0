"""LookupEvents: what an account did, by each attribute, and nothing of another account or of a secret's value."""

import datetime
import json

import botocore.exceptions
import pytest
from conftest import make_client
from waiting import wait_for
from wires import ACCOUNT, code_of, create_key, flatten, other_account

# Other tests have made thousands of records before.
BEGUN = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=1)


def attribute(key, value):
    return {"LookupAttributes": [{"AttributeKey": key, "AttributeValue": value}]}


def recorded(wire, count, text="", or_more=False, **search):
    """The events of a search whose records contain the text, as soon as there are so many. Another node has them within seconds."""
    def found():
        events = flatten(wire.cloudtrail.pages("LookupEvents", StartTime=BEGUN, **search))
        return [event for event in events if text in event["CloudTrailEvent"]]

    events = wait_for(found, lambda events: len(events) >= count)
    assert or_more or len(events) == count, [event["EventName"] for event in events]
    return events


def test_an_auditor_finds_each_use_of_a_key(wire):
    key = create_key(wire)
    context = {"app": "shop"}
    blob = wire.kms.Encrypt(KeyId=key["KeyId"], Plaintext=b"canary-plaintext", EncryptionContext=context)["CiphertextBlob"]
    wire.kms.Decrypt(CiphertextBlob=blob, EncryptionContext=context)
    assert code_of(wire.kms.Decrypt, CiphertextBlob=blob) == "InvalidCiphertextException"
    wire.kms.DisableKey(KeyId=key["KeyId"])

    events = recorded(wire, 5, **attribute("ResourceName", key["Arn"]))
    assert {event["EventName"] for event in events} >= {"CreateKey", "Encrypt", "Decrypt", "DisableKey"}
    (encrypt,) = [event for event in events if event["EventName"] == "Encrypt"]
    assert (encrypt["EventSource"], encrypt["ReadOnly"], encrypt["Username"]) == ("kms.amazonaws.com", "true", "root")
    assert {"ResourceType": "AWS::KMS::Key", "ResourceName": key["Arn"]} in encrypt["Resources"]
    record = json.loads(encrypt["CloudTrailEvent"])
    assert record["requestParameters"]["encryptionContext"] == context
    assert record["requestParameters"]["encryptionAlgorithm"] == "SYMMETRIC_DEFAULT"
    assert record["additionalEventData"] == {"keyMaterialId": key["CurrentKeyMaterialId"]}
    assert record["eventID"] == encrypt["EventId"]
    (disable,) = [event for event in events if event["EventName"] == "DisableKey"]
    assert json.loads(disable["CloudTrailEvent"])["responseElements"] == {"keyId": key["Arn"]}
    assert "canary-plaintext" not in str(events)

    assert recorded(wire, 1, **attribute("EventId", encrypt["EventId"])) == [encrypt]
    other, _ = other_account(wire)
    assert wire.name == "grpc" or other.client("cloudtrail").lookup_events(**attribute("EventId", encrypt["EventId"]))["Events"] == []
    assert flatten(other.cloudtrail.pages("LookupEvents", **attribute("EventId", encrypt["EventId"]))) == []


def test_the_owner_of_a_key_sees_its_use_by_another_account(wire):
    other, account = other_account(wire)
    allowed = {"Effect": "Allow", "Principal": {"AWS": [ACCOUNT, account]}, "Action": "kms:*", "Resource": "*"}
    key = create_key(wire, Policy=json.dumps({"Version": "2012-10-17", "Statement": [allowed]}))["Arn"]
    blob = other.kms.Encrypt(KeyId=key, Plaintext=b"x")["CiphertextBlob"]
    # A call that fails is only in the caller's trail. A description that names the key is no use of it.
    assert code_of(other.kms.Decrypt, KeyId=key, CiphertextBlob=blob, EncryptionContext={"a": "b"}) == "InvalidCiphertextException"
    create_key(other, Description=key)
    search = attribute("ResourceName", key)
    (own,) = [event for event in recorded(other, 2, **search) if event["EventName"] == "Encrypt"]
    (seen,) = [event for event in recorded(wire, 2, **search) if event["EventName"] == "Encrypt"]
    seen, own = json.loads(seen["CloudTrailEvent"]), json.loads(own["CloudTrailEvent"])
    assert (seen["userIdentity"]["type"], seen["userIdentity"]["accountId"]) == ("AWSAccount", account)
    assert (seen["recipientAccountId"], own["recipientAccountId"]) == (ACCOUNT, account)
    assert seen["sharedEventID"] == own["sharedEventID"] and seen["eventID"] != own["eventID"]


def test_calls_that_name_a_resource_otherwise_are_found_by_its_arn(wire, unique):
    key, alias, name = create_key(wire), f"alias/found-{unique}", f"found-{unique}"
    token = wire.kms.CreateGrant(KeyId=key["Arn"], GranteePrincipal=f"arn:aws:iam::{ACCOUNT}:root", Operations=["Encrypt"])["GrantToken"]
    wire.kms.RetireGrant(GrantToken=token)
    wire.kms.CreateAlias(AliasName=alias, TargetKeyId=key["KeyId"])
    wire.kms.DeleteAlias(AliasName=alias)
    events = recorded(wire, 5, **attribute("ResourceName", key["Arn"]))
    assert {event["EventName"] for event in events} == {"CreateKey", "CreateGrant", "RetireGrant", "CreateAlias", "DeleteAlias"}
    arn = wire.secrets.CreateSecret(Name=name, SecretString="x")["ARN"]
    wire.secrets.TagResource(SecretId=name, Tags=[{"Key": "a", "Value": "b"}])
    assert code_of(wire.secrets.GetSecretValue, SecretId=name, VersionStage="none") == "ResourceNotFoundException"
    events = recorded(wire, 3, **attribute("ResourceName", arn))
    assert {event["EventName"] for event in events} == {"CreateSecret", "TagResource", "GetSecretValue"}


def test_a_call_that_one_service_makes_through_another_names_it(wire, unique):
    name = f"/events/{unique}"
    wire.ssm.PutParameter(Name=name, Value="canary-value", Type="SecureString")
    (put,) = recorded(wire, 1, name, **attribute("EventName", "PutParameter"))
    # A write that starts over encrypts again, for example after another test has changed a policy of the account.
    encrypts = recorded(wire, 1, name, or_more=True, **attribute("EventSource", "kms.amazonaws.com"))
    for encrypt in encrypts:
        assert json.loads(encrypt["CloudTrailEvent"])["userIdentity"]["invokedBy"] == "ssm.amazonaws.com"
    assert "canary-value" not in str([put, encrypts])
    assert code_of(wire.ssm.LabelParameterVersion, Name=name, ParameterVersion=9, Labels=["x"]) == "ParameterVersionNotFound"
    wire.ssm.DeleteParameter(Name=name)
    found = recorded(wire, 3, **attribute("ResourceName", name))
    assert {event["EventName"] for event in found} == {"PutParameter", "LabelParameterVersion", "DeleteParameter"}


def test_the_deletion_of_a_secret_has_events_of_its_own(wire, unique):
    name = f"deleted-{unique}"
    arn = wire.secrets.CreateSecret(Name=name, SecretString="canary-value")["ARN"]
    wire.secrets.DeleteSecret(SecretId=name)
    wire.secrets.RestoreSecret(SecretId=name)
    wire.secrets.DeleteSecret(SecretId=name, ForceDeleteWithoutRecovery=True)
    events = recorded(wire, 4, "AwsServiceEvent", **attribute("ResourceName", arn))
    names = ["CancelSecretVersionDelete", "EndSecretVersionDelete", "StartSecretVersionDelete", "StartSecretVersionDelete"]
    assert sorted(event["EventName"] for event in events) == names
    record = json.loads(events[0]["CloudTrailEvent"])
    assert (record["userIdentity"]["accountId"], record["additionalEventData"]) == (ACCOUNT, {"SecretId": arn})


def test_a_failed_call_is_recorded_with_the_code_of_cloudtrail(wire, unique):
    iam, kms, sns = (make_client(service) for service in ("iam", "kms", "sns"))
    iam.create_user(UserName=unique)
    key = iam.create_access_key(UserName=unique)["AccessKey"]

    def denied(service):
        return make_client(service, key["AccessKeyId"], key["SecretAccessKey"])

    topic = f"arn:aws:sns:{sns.meta.region_name}:{ACCOUNT}:{unique}"
    expected = []
    for call, arguments, code, recorded_code in [
        (denied("kms").list_keys, {}, "AccessDeniedException", "AccessDenied"),
        (denied("iam").list_users, {}, "AccessDenied", "AccessDenied"),
        (denied("sns").list_topics, {}, "AuthorizationError", "AccessDenied"),
        (iam.get_role, {"RoleName": unique}, "NoSuchEntity", "NoSuchEntityException"),
        (sns.get_topic_attributes, {"TopicArn": topic}, "NotFound", "NotFoundException"),
        (kms.describe_key, {"KeyId": f"alias/{unique}"}, "NotFoundException", "NotFoundException"),
    ]:
        with pytest.raises(botocore.exceptions.ClientError) as raised:
            call(**arguments)
        response = raised.value.response
        assert response["Error"]["Code"] == code
        expected.append((raised.value.operation_name, response, recorded_code))
    for operation, response, recorded_code in expected:
        (event,) = recorded(wire, 1, response["ResponseMetadata"]["RequestId"], **attribute("EventName", operation))
        record = json.loads(event["CloudTrailEvent"])
        assert record["errorCode"] == recorded_code
        assert record["errorMessage"] == response["Error"]["Message"].split(" Encoded authorization")[0]


def test_pages_follow_each_other(wire, unique):
    names = [f"/pages/{unique}/{number}" for number in range(5)]
    start = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)
    for name in names:
        wire.ssm.PutParameter(Name=name, Value="v", Type="String")
    recorded(wire, 5, f"/pages/{unique}/", **attribute("EventName", "PutParameter"))
    search = {"StartTime": start, **attribute("EventName", "PutParameter")}
    whole = flatten(wire.cloudtrail.pages("LookupEvents", **search))
    pages = list(wire.cloudtrail.pages("LookupEvents", size=2, **search))
    assert max(len(page) for page in pages) <= 2
    paged = [event["EventId"] for event in flatten(pages)]
    assert len(paged) == len(set(paged)) and {event["EventId"] for event in whole} <= set(paged)
    times = [event["EventTime"] for event in whole]
    assert times == sorted(times, reverse=True)


@pytest.mark.parametrize("arguments, code", [
    ({"StartTime": 2, "EndTime": 1}, "InvalidTimeRangeException"),
    (attribute("ReadOnly", "perhaps"), "InvalidLookupAttributesException"),
    ({"NextToken": "no-token"}, "InvalidNextTokenException"),
])
def test_a_search_that_means_nothing_is_refused(wire, arguments, code):
    times = {"StartTime", "EndTime"} & set(arguments)
    moments = {name: datetime.datetime.fromtimestamp(arguments[name], datetime.timezone.utc) for name in times}
    assert code_of(wire.cloudtrail.LookupEvents, **{**arguments, **moments}) == code
