"""The resources in audit records are those that authorization saw."""

import json

import wires
from identities import service, signer
from test_cloudtrail_events import attribute, recorded
from wires import code_of, create_key, other_account


def resources(wire, operation, text):
    (event,) = recorded(wire, 1, text, **attribute("EventName", operation))
    return [one["ARN"] for one in json.loads(event["CloudTrailEvent"]).get("resources", [])]


def test_a_denied_call_names_the_stored_arn(unique):
    root, iam = wires.Aws(), service()
    arn = iam.CreateUser(UserName=f"u{unique}", Path="/ops/")["User"]["Arn"]
    secret = root.secrets.CreateSecret(Name=unique, SecretString="x")["ARN"]
    key = create_key(root)["Arn"]
    root.kms.CreateAlias(AliasName=f"alias/{unique}", TargetKeyId=key)
    user = signer(iam, f"u{unique}")
    assert code_of(service(user).ListUserTags, UserName=f"u{unique}".upper()) == "AccessDenied"
    assert code_of(user.secrets.DescribeSecret, SecretId=unique) == "AccessDeniedException"
    assert code_of(user.kms.Encrypt, KeyId=f"alias/{unique}", Plaintext=b"x") == "AccessDeniedException"
    assert resources(root, "ListUserTags", unique) == [arn]
    assert resources(root, "DescribeSecret", unique) == [secret]
    assert resources(root, "Encrypt", unique) == [key, key.replace(key.split(":")[-1], f"alias/{unique}")]


def test_an_arn_in_a_description_is_not_a_resource(unique):
    root = wires.Aws()
    named = create_key(root)["Arn"]
    created = create_key(root, Description=named, Tags=[{"TagKey": unique, "TagValue": named}])["Arn"]
    assert resources(root, "CreateKey", unique) == [created]


def test_a_denial_does_not_show_the_key_of_another_accounts_alias(unique):
    root = wires.Aws()
    other, _ = other_account(root)
    key = create_key(root)["Arn"]
    root.kms.CreateAlias(AliasName=f"alias/{unique}", TargetKeyId=key)
    alias = key.replace(key.split(":")[-1], f"alias/{unique}")
    assert code_of(other.kms.Encrypt, KeyId=alias, Plaintext=b"x") == "AccessDeniedException"
    assert resources(other, "Encrypt", unique) == []
