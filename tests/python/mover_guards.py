"""The guards that keep the user `denied` from a parameter or a secret, and the real reads that show whether they do.

Each version of a value contains a marker that no other has, so a read shows which version it has revealed.
"""

import json
import re
import uuid
from collections.abc import Callable
from typing import NamedTuple

import wires
from conftest import REGION
from identities import policy, service
from plain_wire import Plain

#: The errors of a read that is denied, or finds nothing.
UNREADABLE = {"AccessDeniedException", "DecryptionFailure", "InvalidRequestException", "ParameterNotFound", "ResourceNotFoundException"}
RESTRICTED = {"Key": "restricted", "Value": "yes"}
UNRESTRICTED = {"Key": "restricted", "Value": "no"}
RESTRICTED_ALIAS = "alias/restricted"
MOVING_ALIAS = "alias/moving"
#: `denied` may decrypt no parameter whose name ends with this. So its type decides whether that user can read it.
OPAQUE = "-opaque"


def new_marker():
    return f"marker{uuid.uuid4().hex[:16]}"


def marker_in(text):
    return re.search(r"marker[0-9a-f]{16}", text)[0]


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def deny_statement(action, resource, user="denied"):
    condition = {"StringEquals": {"aws:username": user}}
    return {"Effect": "Deny", "Principal": "*", "Action": action, "Resource": resource, "Condition": condition}


class Account:
    """An account with two users who may read everything, unless a guard stops `denied`."""

    def __init__(self, root, number):
        self.root, self.number = Plain(root.secret_key, root.access_key), number
        self.iam = service(root)
        self.allowed = self.create_reader("allowed")
        self.denied = self.create_reader("denied")
        self.denied_arns = []

        self.deny("tag", policy("*", "Deny", StringEquals={"aws:ResourceTag/restricted": "yes"}))
        self.deny("alias", policy("kms:*", "Deny", **{"ForAnyValue:StringEquals": {"kms:ResourceAliases": RESTRICTED_ALIAS}}))
        self.deny("type", policy("kms:Decrypt", "Deny", StringLike={"kms:EncryptionContext:PARAMETER_ARN": f"*{OPAQUE}"}))

        delegation = {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{number}:root"}, "Action": "kms:*", "Resource": "*"}
        self.strict_key = wires.create_key(self.root, Policy=document(delegation, deny_statement("kms:*", "*")))["KeyId"]
        self.open_key = wires.create_key(self.root)["KeyId"]
        self.root.kms.CreateAlias(AliasName=RESTRICTED_ALIAS, TargetKeyId=wires.create_key(self.root)["KeyId"])
        self.root.kms.CreateAlias(AliasName=MOVING_ALIAS, TargetKeyId=self.open_key)

    def create_reader(self, name):
        self.iam.CreateUser(UserName=name)
        reads = policy(["ssm:Get*", "secretsmanager:Get*", "kms:Decrypt"])
        self.iam.PutUserPolicy(UserName=name, PolicyName="read", PolicyDocument=reads)
        key = self.iam.CreateAccessKey(UserName=name)["AccessKey"]
        return Plain(key["SecretAccessKey"], key["AccessKeyId"])

    def deny(self, name, text):
        self.iam.PutUserPolicy(UserName="denied", PolicyName=name, PolicyDocument=text)

    def deny_arn(self, arn):
        self.denied_arns.append(arn)
        self.deny("arns", policy("*", "Deny", self.denied_arns))


def attempt(read):
    """Returns the marker that a read reveals, or None."""
    try:
        return marker_in(read())
    except wires.Refused as refused:
        assert refused.code in UNREADABLE, refused
        return None


class Parameter:
    """A parameter that may not exist yet."""

    def __init__(self, account, name):
        self.account, self.name = account, f"/{name}"
        self.ssm = account.root.ssm
        self.arn = self.arn_pattern = f"arn:aws:ssm:{REGION}:{account.number}:parameter{self.name}"

    def create(self, marker, is_encrypted, is_advanced):
        value_type = "SecureString" if is_encrypted else "String"
        self.ssm.PutParameter(Name=self.name, Value=marker, Type=value_type, Tier="Advanced" if is_advanced else "Standard")

    def write(self, marker, **members):
        self.ssm.PutParameter(Name=self.name, Value=marker, Overwrite=True, **{"Tier": "Intelligent-Tiering", **members})

    def encrypt(self, marker, key):
        self.write(marker, Type="SecureString", KeyId=key)

    def tag(self, tag=RESTRICTED):
        self.ssm.AddTagsToResource(ResourceType="Parameter", ResourceId=self.name, Tags=[tag])

    def attach_deny(self, user="denied"):
        # Only an advanced parameter can have a policy, and not under the AWS managed key.
        (described,) = self.ssm.DescribeParameters(ParameterFilters=[{"Key": "Name", "Values": [self.name]}])["Parameters"]
        if "alias/aws/ssm" in described.get("KeyId", ""):
            self.write(self.read(self.account.root), Tier="Advanced", Type="SecureString", KeyId=self.account.open_key)
        elif described["Tier"] != "Advanced":
            self.write(self.read(self.account.root), Tier="Advanced")

        previous = self.ssm.GetResourcePolicies(ResourceArn=self.arn)["Policies"]
        handle = {member: previous[0][member] for member in ("PolicyId", "PolicyHash")} if previous else {}
        self.ssm.PutResourcePolicy(ResourceArn=self.arn, Policy=document(deny_statement("ssm:Get*", self.arn, user)), **handle)

    def roll_back(self):
        versions = self.versions()
        self.write(self.read(self.account.root, versions[-2]) if len(versions) > 1 else new_marker())

    def delete(self):
        self.ssm.DeleteParameter(Name=self.name)

    def versions(self):
        newest = self.ssm.GetParameters(Names=[self.name])["Parameters"]
        return range(1, newest[0]["Version"] + 1) if newest else []

    def read(self, caller, version=None):
        name = f"{self.name}:{version}" if version else self.name
        return attempt(lambda: caller.ssm.GetParameter(Name=name, WithDecryption=True)["Parameter"]["Value"])


class Secret:
    """A JSON secret that may not exist yet."""

    def __init__(self, account, name):
        self.account, self.name = account, name
        self.secrets = account.root.secrets
        self.arn_pattern = f"arn:aws:secretsmanager:{REGION}:{account.number}:secret:{name}-??????"

    @property
    def arn(self):
        return self.secrets.DescribeSecret(SecretId=self.name)["ARN"]

    def create(self, marker, **_):
        self.secrets.CreateSecret(Name=self.name, SecretString=json.dumps({"password": marker}))

    def write(self, marker):
        self.secrets.PutSecretValue(SecretId=self.name, SecretString=json.dumps({"password": marker}))

    def encrypt(self, marker, key):
        self.secrets.UpdateSecret(SecretId=self.name, KmsKeyId=key)
        # The previous key can still decrypt the existing versions.
        self.write(marker)

    def tag(self, tag=RESTRICTED):
        self.secrets.TagResource(SecretId=self.name, Tags=[tag])

    def attach_deny(self, user="denied"):
        deny = document(deny_statement("secretsmanager:GetSecretValue", self.arn, user))
        self.secrets.PutResourcePolicy(SecretId=self.name, ResourcePolicy=deny)

    def roll_back(self):
        stages = self.secrets.DescribeSecret(SecretId=self.name)["VersionIdsToStages"]
        version_of = {stage: version for version in stages for stage in stages[version]}
        if "AWSPREVIOUS" not in version_of:
            return self.write(new_marker())
        move = {"MoveToVersionId": version_of["AWSPREVIOUS"], "RemoveFromVersionId": version_of["AWSCURRENT"]}
        self.secrets.UpdateSecretVersionStage(SecretId=self.name, VersionStage="AWSCURRENT", **move)

    def delete(self):
        self.secrets.DeleteSecret(SecretId=self.name)

    def restore(self):
        self.secrets.RestoreSecret(SecretId=self.name)

    def versions(self):
        try:
            listed = self.secrets.ListSecretVersionIds(SecretId=self.name, IncludeDeprecated=True)["Versions"]
        except wires.Refused as refused:
            assert refused.code in UNREADABLE, refused
            return []
        return [version["VersionId"] for version in listed]

    def read(self, caller, version=None):
        selector = {"VersionId": version} if version else {}
        return attempt(lambda: caller.secrets.GetSecretValue(SecretId=self.name, **selector)["SecretString"])


def revealed(resource):
    """Returns each version that `denied` can read, with its marker."""
    reads = [(version, resource.read(resource.account.denied, version)) for version in resource.versions()]
    return {(version, marker) for version, marker in reads if marker}


def encrypt_by_moved_alias(resource, marker):
    """Leaves a value under the strict key, which it knows by an alias that now names the open key."""
    account = resource.account
    account.root.kms.UpdateAlias(AliasName=MOVING_ALIAS, TargetKeyId=account.strict_key)
    resource.encrypt(marker, MOVING_ALIAS)
    account.root.kms.UpdateAlias(AliasName=MOVING_ALIAS, TargetKeyId=account.open_key)


def encrypt_earlier_version(resource, marker):
    resource.encrypt(marker, resource.account.strict_key)
    resource.encrypt(new_marker(), "alias/aws/ssm")


class Guard(NamedTuple):
    """A way to keep `denied` from a value."""

    name: str
    #: What a command has to call it, as a regular expression.
    wording: str
    #: Guards a resource that exists. A guard that needs a write writes the marker.
    apply: Callable[[Parameter | Secret, str], None]
    is_only_for_parameters: bool = False
    #: Returns the `--key` that asks for this guard, if the source has no keys.
    key_option: Callable[[Account], str] | None = None


KEYS = r"\bkeys?\b"
IDENTITY_POLICY = Guard("identity policy", "identity policy|policy of Vault", lambda resource, _: resource.account.deny_arn(resource.arn))
RESOURCE_POLICY = Guard("resource policy", "resource policy", lambda resource, _: resource.attach_deny())
KEY_POLICY = Guard("key policy", KEYS, lambda resource, marker: resource.encrypt(marker, resource.account.strict_key),
                   key_option=lambda account: account.strict_key)
TAG = Guard("tag", r'\btags\b|tag "restricted"', lambda resource, _: resource.tag())
ALIAS = Guard("alias", KEYS, lambda resource, marker: resource.encrypt(marker, RESTRICTED_ALIAS), key_option=lambda _: RESTRICTED_ALIAS)
MOVED_ALIAS = Guard("moved alias", KEYS, encrypt_by_moved_alias)
EARLIER_KEY = Guard("earlier key", KEYS, encrypt_earlier_version, is_only_for_parameters=True)
TYPE = Guard("type", r"\btypes?\b", lambda resource, marker: resource.write(marker, Type="SecureString"), is_only_for_parameters=True)

GUARDS = [IDENTITY_POLICY, RESOURCE_POLICY, KEY_POLICY, TAG, ALIAS, MOVED_ALIAS, EARLIER_KEY, TYPE]


class Edit(NamedTuple):
    """A change of the value itself, which a second run must not undo unless it is told to."""

    name: str
    apply: Callable[[Parameter | Secret, str], None]
    is_only_for_parameters: bool = False


ROLLBACK = Edit("rollback", lambda resource, _: resource.roll_back())
DELETION = Edit("deletion", lambda resource, _: resource.delete())

#: What an administrator does to a copy between two runs.
CHANGES = [IDENTITY_POLICY, RESOURCE_POLICY, KEY_POLICY, TAG, ALIAS, TYPE, ROLLBACK, DELETION]
