"""Builds a case of test_access_verdicts.py in an account of its own, and finds out by real calls what its identity can read.

A call is reported as a pair of its action and the name or path that it asked for.
"""

import json
import uuid

import wires
from identities import service
from plain_wire import Plain
from verdict_cases import ACCOUNT, ADMIN, AGENT, IDENTITY, NAMES, SCOPE, statement

NAME = "subject"
VALUE = "plaintext"
PATHS = ["/", "/prod", "/prod/", SCOPE, f"{SCOPE}/"]
KEY_ADMINISTRATION = ["kms:Describe*", "kms:Get*", "kms:List*", "kms:Put*", "kms:CreateGrant"]


def document(statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def attempt(call, **members):
    """Returns the response, or the error of a denied call."""
    try:
        return call(**members)
    except wires.Refused as error:
        if "AccessDenied" not in error.code:
            raise
        return error


def is_denied(outcome):
    return isinstance(outcome, wires.Refused)


def names_in(outcome):
    """The names of the parameters that a read has returned."""
    return set() if is_denied(outcome) else {one["Name"] for one in outcome.get("Parameters", [outcome.get("Parameter")])}


class World:
    def __init__(self, case):
        self.case = case
        self.account = str(720000000000 + uuid.uuid4().int % 10**10)
        self.root = Plain("any", self.account)
        self.iam = service(wires.Aws("any", self.account))
        self.entity = case.kind.capitalize()
        self.arn = self.create_identity()
        self.create_values()
        self.callers, self.federated = self.sign_in()

    def of_identity(self, operation, **members):
        """Calls an operation of IAM such as `Attach{}Policy` for the user or role."""
        return getattr(self.iam, operation.format(self.entity))(**{f"{self.entity}Name": NAME}, **members)

    def create_policy(self, name, statements):
        return self.iam.CreatePolicy(PolicyName=name, PolicyDocument=document(statements))["Policy"]["Arn"]

    def create_identity(self):
        case, members = self.case, {}
        if case.team:
            members["Tags"] = [{"Key": "team", "Value": case.team}]
        if case.kind == "role":
            driver = self.iam.CreateUser(UserName="driver")["User"]["Arn"]
            actions = ["sts:AssumeRole", "sts:TagSession"] if case.has_session_tags else "sts:AssumeRole"
            members["AssumeRolePolicyDocument"] = document([statement("Allow", actions, None, principal=driver)])
        if case.boundary:
            members["PermissionsBoundary"] = self.create_policy("boundary", case.boundary)
        arn = self.of_identity("Create{}", **members)[self.entity]["Arn"]

        inline = list(case.inline)
        if case.kind == "user" and case.has_session_tags:
            inline.append(statement("Allow", ["sts:GetFederationToken", "sts:TagSession"]))
        if inline:
            self.of_identity("Put{}Policy", PolicyName="inline", PolicyDocument=document(inline))
        if case.managed:
            self.of_identity("Attach{}Policy", PolicyArn=self.create_policy("managed", case.managed))
        if case.group or case.group_shares_grant:
            self.iam.CreateGroup(GroupName="group")
            self.iam.AddUserToGroup(GroupName="group", UserName=NAME)
        if case.group:
            self.iam.PutGroupPolicy(GroupName="group", PolicyName="group", PolicyDocument=document(case.group))
        return arn

    def create_values(self):
        case, root = self.case, self.root
        key = root.kms.CreateKey(Tags=[{"TagKey": "team", "TagValue": "red"}])["KeyMetadata"]["Arn"]
        tags = [{"Key": "team", "Value": "red"}]
        for name in NAMES:
            parameter = {"Type": "SecureString", "KeyId": key, "Tags": tags} if name == ADMIN else {"Type": "String"}
            root.ssm.PutParameter(Name=name, Value=VALUE, **parameter)
            root.secrets.CreateSecret(Name=name, SecretString=VALUE, **({"KmsKeyId": key, "Tags": tags} if name == ADMIN else {}))
        self.encrypted = root.ssm.GetParameter(Name=ADMIN)["Parameter"]

        if case.secret_policy:
            root.secrets.PutResourcePolicy(SecretId=ADMIN, ResourcePolicy=self.with_principals(case.secret_policy))
        if case.has_key_grant:
            root.kms.CreateGrant(KeyId=key, GranteePrincipal=self.arn, Operations=["Decrypt"])
        own = statement("Allow", "kms:*" if case.key_trusts_iam else KEY_ADMINISTRATION, principal=ACCOUNT)
        root.kms.PutKeyPolicy(KeyId=key, PolicyName="default", Policy=self.with_principals([own, *case.key_policy]))

    def with_principals(self, statements):
        return document(statements).replace(IDENTITY, self.arn).replace(ACCOUNT, f"arn:aws:iam::{self.account}:root")

    def sign_in(self):
        """Returns the callers that the policies can tell apart: the identity's own, and those with a federation token."""
        case = self.case
        key = self.iam.CreateAccessKey(UserName=NAME if case.kind == "user" else "driver")["AccessKey"]
        agents = ["other", AGENT] if case.mentions("aws:UserAgent") else ["other"]
        teams = ["red", "blue"] if case.has_session_tags and case.mentions("aws:PrincipalTag") else []
        tags = [{}, *({"Tags": [{"Key": "team", "Value": team}]} for team in teams)]

        def callers(sessions):
            return [caller_of(credentials, agent) for credentials in sessions for agent in agents]

        sts = wires.Service(wires.Aws(key["SecretAccessKey"], key["AccessKeyId"]), "sts")
        if case.kind == "role":
            return callers([sts.AssumeRole(RoleArn=self.arn, RoleSessionName="test", **tag)["Credentials"] for tag in tags]), []

        everything = document([statement("Allow", "*")])
        tokens = [attempt(sts.GetFederationToken, Name="test", Policy=everything, **tag) for tag in tags[1:]]
        return callers([key]), callers([token["Credentials"] for token in tokens if not is_denied(token)])

    def attached(self):
        return sorted(policy["PolicyArn"] for policy in self.of_identity("ListAttached{}Policies").get("AttachedPolicies", []))

    def path_reads(self):
        depths = [True, False] if self.case.mentions("ssm:Recursive") else [True]
        # A grant declines only the pages that have a denied parameter, so a filter that leaves ADMIN out can still read the others.
        filters = [{}, {"ParameterFilters": [{"Key": "Type", "Values": ["String"]}]}]
        return [{"Path": path, "Recursive": recursive, **members} for path in PATHS for recursive in depths for members in filters]

    def past_deny(self, caller):
        """The parameters with an explicit Deny that a read of a path returns, encrypted or not."""
        ssm = caller.ssm

        # A Deny of recursive reads is not bypassed by a read that is not recursive.
        def has_deny(name, recursive):
            outcomes = [attempt(ssm.GetParameter, Name=name), attempt(ssm.GetParametersByPath, Path=name, Recursive=recursive)]
            return any(is_denied(outcome) and "explicit deny" in outcome.message for outcome in outcomes)

        returned = {(name, read["Recursive"]) for read in self.path_reads() for name in names_in(attempt(ssm.GetParametersByPath, **read))}
        return {name for name, recursive in returned if has_deny(name, recursive)}

    def failing(self, caller):
        """The calls that fail, of those that a grant is meant to allow."""
        by_path = attempt(caller.ssm.GetParametersByPath, Path=SCOPE, Recursive=True, WithDecryption=True)
        outcomes = {("ssm:GetParametersByPath", SCOPE): by_path}
        for name in NAMES:
            outcomes["ssm:GetParameter", name] = attempt(caller.ssm.GetParameter, Name=name, WithDecryption=True)
            outcomes["secretsmanager:GetSecretValue", name] = attempt(caller.secrets.GetSecretValue, SecretId=name)
        return {call for call, outcome in outcomes.items() if is_denied(outcome)}

    def revealing(self, caller):
        """The calls that give the caller a plaintext, or a ciphertext that KMS decrypts for it."""
        ciphertext = {"CiphertextBlob": self.encrypted["Value"], "EncryptionContext": {"PARAMETER_ARN": self.encrypted["ARN"]}}

        def reveals(call, members):
            names = names_in(attempt(call, **members))
            if names != {ADMIN}:
                return bool(names)
            return not (is_denied(attempt(call, WithDecryption=True, **members)) and is_denied(attempt(caller.kms.Decrypt, **ciphertext)))

        reads = [("GetParametersByPath", members["Path"], members) for members in self.path_reads()]
        for name in NAMES:
            reads += [(operation, name, {"Name": name}) for operation in ("GetParameter", "GetParameterHistory")]
            reads.append(("GetParameters", name, {"Names": [name]}))
        calls = {(f"ssm:{operation}", name) for operation, name, members in reads if reveals(getattr(caller.ssm, operation), members)}

        secrets = [name for name in NAMES if not is_denied(attempt(caller.secrets.GetSecretValue, SecretId=name))]
        return calls | {("secretsmanager:GetSecretValue", name) for name in secrets}


def caller_of(credentials, agent):
    caller = Plain(credentials["SecretAccessKey"], credentials["AccessKeyId"], credentials.get("SessionToken"))
    caller.user_agent = agent
    return caller
