"""Generates the cases of test_access_verdicts.py: a user or role, with every layer of policies that can affect its reads."""

import dataclasses

from wires import REGION

SCOPE = "/prod/shop"
# Each name is a parameter and a secret. Only ADMIN has a key of its own, a resource policy and the tag team=red. No statement
# singles out PORT, so it behaves like the future values below the scope, which a verdict covers too.
ADMIN, PORT = f"{SCOPE}/admin", f"{SCOPE}/port"
NAMES = [SCOPE, ADMIN, PORT]
AGENT = "deployer"

# In a policy of a resource, these stand for the ARNs of the case's identity and of its account's root.
IDENTITY, ACCOUNT = "<identity>", "<account>"

PARAMETER, SECRET = "arn:aws:ssm:*:*:parameter", "arn:aws:secretsmanager:*:*:secret:"
ON_ADMIN = [("ssm:*", PARAMETER + ADMIN), ("ssm:GetParameter", PARAMETER + ADMIN), ("ssm:GetParametersByPath", f"{PARAMETER}{SCOPE}/*")]
PERMISSIONS = [
    *ON_ADMIN,
    ("*", "*"),
    ("ssm:Get*", "*"),
    ("ssm:GetParameters", PARAMETER + ADMIN),
    ("ssm:GetParameterHistory", f"{PARAMETER}{SCOPE}/*"),
    ("ssm:GetParametersByPath", f"{PARAMETER}/"),
    ("ssm:GetParametersByPath", f"{PARAMETER}/prod"),
    ("ssm:GetParametersByPath", PARAMETER + SCOPE),
    ("ssm:*", f"{PARAMETER}/staging/*"),
    ("secretsmanager:GetSecretValue", "*"),
    ("secretsmanager:Get*", f"{SECRET}{ADMIN}-*"),
    ("kms:Decrypt", "*"),
]

IN_REGION = {"StringEquals": {"aws:RequestedRegion": REGION}}
OUTSIDE_REGION = {"StringNotEquals": {"aws:RequestedRegion": REGION}}
RED_CALLER = {"StringEquals": {"aws:PrincipalTag/team": "red"}}
BY_AGENT = {"StringEquals": {"aws:UserAgent": AGENT}}
# These have the same result in every request.
FIXED_CONDITIONS = [None, IN_REGION, OUTSIDE_REGION]
OPEN_CONDITIONS = [
    RED_CALLER,
    BY_AGENT,
    {"StringNotEquals": {"aws:PrincipalTag/team": "red"}},
    {"Null": {"aws:PrincipalTag/team": "true"}},
    {"StringEquals": {"aws:ResourceTag/team": "${aws:PrincipalTag/team}"}},
    {"StringEquals": {"aws:ResourceTag/team": "red"}},
    {"StringNotEquals": {"aws:UserAgent": AGENT}},
    {"IpAddress": {"aws:SourceIp": "127.0.0.0/8"}},
    {"NotIpAddress": {"aws:SourceIp": "127.0.0.0/8"}},
    {"Bool": {"aws:SecureTransport": "false"}},
    {"Bool": {"ssm:Recursive": "true"}},
    {"Null": {"kms:ViaService": "false"}},
]


@dataclasses.dataclass
class Case:
    """Each list has the statements of one policy. An empty list means that there is no such policy."""

    kind: str = "user"
    team: str | None = None
    # The identity may get sessions with tags: by AssumeRole for a role, by GetFederationToken for a user.
    has_session_tags: bool = False
    inline: list = dataclasses.field(default_factory=list)
    managed: list = dataclasses.field(default_factory=list)
    group: list = dataclasses.field(default_factory=list)
    boundary: list = dataclasses.field(default_factory=list)
    secret_policy: list = dataclasses.field(default_factory=list)
    key_policy: list = dataclasses.field(default_factory=list)
    key_trusts_iam: bool = True
    has_key_grant: bool = False
    group_shares_grant: bool = False
    no_console: bool = False

    def conditions(self):
        layers = self.inline + self.managed + self.group + self.boundary + self.secret_policy + self.key_policy
        return [one.get("Condition") for one in layers]

    def mentions(self, key):
        return key in str(self.conditions())

    def is_fixed(self):
        return all(condition in FIXED_CONDITIONS for condition in self.conditions())


def statement(effect, action, resource="*", condition=None, principal=None):
    members = {"Effect": effect, "Action": action, "Resource": resource, "Condition": condition}
    members["Principal"] = principal and {"AWS": principal}
    return {name: value for name, value in members.items() if value}


def generate(dice):
    conditions = dice.choice([FIXED_CONDITIONS + [None], FIXED_CONDITIONS + OPEN_CONDITIONS, OPEN_CONDITIONS])

    def sometimes(chance, statements):
        return statements if dice.random() < chance else []

    def of_identity():
        effect = dice.choice(["Allow", "Allow", "Deny"])
        return [statement(effect, *dice.choice(PERMISSIONS), dice.choice(conditions))]

    def of_resource(action):
        principal = dice.choice([IDENTITY, IDENTITY, ACCOUNT, "*"])
        return [statement(dice.choice(["Allow", "Deny"]), action, "*", dice.choice(conditions), principal)]

    case = Case(kind=dice.choice(["user", "role"]), team=dice.choice([None, "red", "blue"]))
    case.has_session_tags = dice.random() < 0.6
    case.no_console = dice.random() < 0.5
    case.inline = sometimes(0.6, of_identity()) + sometimes(0.2, [statement("Deny", *dice.choice(ON_ADMIN), dice.choice(conditions))])
    case.managed = sometimes(0.4, of_identity()) + sometimes(0.4, [statement("Allow", *dice.choice(PERMISSIONS), dice.choice(conditions))])
    # Many accounts have such a guard. It stops none of the test's requests, but a verdict must not stumble over it.
    case.managed += sometimes(0.3, [statement("Deny", "*", "*", OUTSIDE_REGION)])
    case.managed += sometimes(0.25, [statement("Deny", "secretsmanager:*", "*", dice.choice(OPEN_CONDITIONS))])
    if case.kind == "user":
        case.group = sometimes(0.6, of_identity())
        case.group_shares_grant = dice.random() < 0.15

    services = dice.choice([["*"], ["*"], ["ssm:*", "kms:*", "sts:*"], ["ssm:*", "secretsmanager:*", "sts:*"]])
    case.boundary = sometimes(0.3, [statement("Allow", services, "*", dice.choice([None, *conditions])), *of_identity()])
    case.secret_policy = sometimes(0.3, of_resource("secretsmanager:GetSecretValue"))
    case.key_policy = sometimes(0.3, of_resource("kms:Decrypt"))
    case.key_trusts_iam = dice.random() < 0.85
    case.has_key_grant = dice.random() < 0.2
    return case
