"""Stacks with a password that one user must not read, for the tests of inherited secrets."""

import contextlib
import json
import uuid

import wires
from identities import policy, service, signer
from stacks import Stack, allow, broken, resource, template, trusting, values

PASSWORD, WORKING = "first-password", "working-password"
PARAMETERS = {"Password": {"Type": "String", "NoEcho": True}, "Host": {"Type": "String", "Default": "db1"}}
PREVIOUS = [{"ParameterKey": "Password", "UsePreviousValue": True}]
DEFAULT_KEY = "alias/aws/secretsmanager"
READS = ["secretsmanager:GetSecretValue", "ssm:GetParameter*"]


class Team:
    """An administrator, a role for stacks, and Mallory. She may do everything except read what a guard protects."""

    def __init__(self):
        self.name = uuid.uuid4().hex[:12]
        self.aws = wires.Aws()
        self.iam = service(self.aws)
        self.mallory_arn, self.mallory = self.add_user("mallory")
        _, self.admin = self.add_user("admin")
        self.role = self.iam.CreateRole(RoleName=self.name, AssumeRolePolicyDocument=json.dumps(trusting("cloudformation")))["Role"]["Arn"]
        self.iam.PutRolePolicy(RoleName=self.name, PolicyName="all", PolicyDocument=policy("*"))

        key_policy = allow("kms:*", Principal={"AWS": wires.ACCOUNT}, Resource="*")
        key_policy["Statement"].append(self.denial("kms:*"))
        self.key, self.open_key = (self.aws.kms.CreateKey()["KeyMetadata"]["Arn"] for _ in range(2))
        self.key_with_policy = self.aws.kms.CreateKey(Policy=json.dumps(key_policy))["KeyMetadata"]["Arn"]

        denials = {
            "key": policy("kms:*", "Deny", self.key),
            "name": policy(READS, "Deny", [f"arn:aws:{name}:*:*:*hidden*" for name in ("secretsmanager", "ssm")]),
            "type": policy("kms:Decrypt", "Deny", StringLike={"kms:EncryptionContext:PARAMETER_ARN": "*typed*"}),
            "iam": policy(["iam:CreateAccessKey", "iam:PassRole"], "Deny"),
        }
        for name, document in denials.items():
            self.iam.PutUserPolicy(UserName=f"mallory-{self.name}", PolicyName=name, PolicyDocument=document)

    def add_user(self, name):
        name = f"{name}-{self.name}"
        arn = self.iam.CreateUser(UserName=name)["User"]["Arn"]
        self.iam.PutUserPolicy(UserName=name, PolicyName="all", PolicyDocument=policy("*"))
        return arn, signer(self.iam, name)

    def denial(self, action):
        """A statement of a resource's policy."""
        return {"Effect": "Deny", "Principal": {"AWS": self.mallory_arn}, "Action": action, "Resource": "*"}

    @contextlib.contextmanager
    def denying(self, actor, action):
        """Denies `action` to "admin", "mallory" or "role" for a while."""
        noun, name = ("Role", self.name) if actor == "role" else ("User", f"{actor}-{self.name}")
        named = {f"{noun}Name": name, "PolicyName": "for-a-while"}
        self.aws.call("iam", f"Put{noun}Policy", **named, PolicyDocument=policy(action, "Deny"))
        try:
            yield
        finally:
            self.aws.call("iam", f"Delete{noun}Policy", **named)


def attempt(call, **members):
    """Returns the response, or the error."""
    try:
        return call(**members)
    except wires.Refused as refused:
        return {"Error": str(refused)}


class Login:
    """A stack whose resource `Login` has the password. Subclasses say what kind of resource it is."""

    def __init__(self, team, prefix="login", **properties):
        self.team = team
        self.name = f"{prefix}-{uuid.uuid4().hex[:12]}"
        self.properties = properties
        self.others = {}

    def body(self, text="${Password}", fails=False, **changes):
        """A change to None removes a property."""
        properties = {"Name": self.name, self.VALUE: {"Fn::Sub": text}} | self.properties | changes
        resources = {"Login": resource(self.TYPE, **{name: value for name, value in properties.items() if value is not None})}
        resources |= self.others
        return template(resources | ({"Broken": broken(*resources)} if fails else {}), Parameters=PARAMETERS)

    def stack(self, actor="admin"):
        """Mallory is the caller behind the role."""
        return Stack(self.name, self.team.admin if actor == "admin" else self.team.mallory)

    def create(self, text="${Password}", **members):
        assert self.stack().create(self.body(text), Parameters=values(Password=PASSWORD), **members) == "CREATE_COMPLETE"
        return self

    def reason(self):
        return self.stack().failures()["Login"]

    def seen_by_mallory(self):
        """Everything that she can read of the resource and its stack."""
        stacks = self.stack("mallory").api
        shown = [attempt(call, StackName=self.name) for call in (stacks.DescribeStacks, stacks.DescribeStackEvents)]
        return str(shown + self.read_all(self.team.mallory))


class Secret(Login):
    TYPE, VALUE = "SecretsManager::Secret", "SecretString"

    def value(self):
        return self.team.aws.secrets.GetSecretValue(SecretId=self.name)["SecretString"]

    def versions(self):
        listed = self.team.aws.secrets.ListSecretVersionIds(SecretId=self.name, IncludeDeprecated=True)["Versions"]
        return [version["VersionId"] for version in listed]

    def read_all(self, wire):
        reads = [attempt(wire.secrets.GetSecretValue, SecretId=self.name, VersionId=version) for version in self.versions()]
        return [*reads, attempt(wire.secrets.DescribeSecret, SecretId=self.name)]

    def put(self, wire, value, key=None):
        wire.secrets.UpdateSecret(SecretId=self.name, SecretString=value, **({"KmsKeyId": key} if key else {}))


class Parameter(Login):
    TYPE, VALUE = "SSM::Parameter", "Value"

    def value(self):
        return self.team.aws.ssm.GetParameter(Name=self.name, WithDecryption=True)["Parameter"]["Value"]

    def read_all(self, wire):
        newest = self.team.aws.ssm.GetParameter(Name=self.name)["Parameter"]["Version"]
        return [attempt(wire.ssm.GetParameter, Name=f"{self.name}:{number}", WithDecryption=True) for number in range(1, newest + 1)]

    def put(self, wire, value, key=None):
        wire.ssm.PutParameter(Name=self.name, Value=value, Overwrite=True, **({"Type": "SecureString", "KeyId": key} if key else {}))
