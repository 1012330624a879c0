"""A slow evaluator of IAM policies, and a generator of policies and requests. Tests compare Lockstep's evaluator with
it.

It is written from AWS's documentation, not from the code in `crates/security/access`. It prints one JSON object per line:
policies, and requests with the expected result for each. `policy_reference.py SEED COUNT` prints COUNT pairs of
policies and a request.

Pages, all below https://docs.aws.amazon.com/IAM/latest/UserGuide/:
  [logic]     reference_policies_evaluation-logic.html
  [cross]     reference_policies_evaluation-logic-cross-account.html
  [operators] reference_policies_elements_condition_operators.html
  [sets]      reference_policies_condition-single-vs-multi-valued-context-keys.html
  [variables] reference_policies_variables.html
  [principal] reference_policies_elements_principal.html
  [not]       reference_policies_elements_notprincipal.html
  [boundaries] access_policies_boundaries.html
and https://docs.aws.amazon.com/kms/latest/developerguide/policy-evaluation.html as [kms].

Where AWS's documentation leaves a case open, an Allow fails and a Deny applies in Lockstep. Such cases are marked
"open".
"""

import base64
import datetime
import functools
import ipaddress
import json
import random
import re
import sys

REQUESTS_PER_POLICY = 8

# The possible results of comparing a value of the request with one of the policy. The stronger ones come first.
YES, OPEN, UNDEFINED, NO = "yes", "open", "undefined", "no"


class Undefined(Exception):
    """Raised for a policy variable with neither a value nor a default."""


ANY, ONE = object(), object()


@functools.cache
def parse(text, wildcards, variables):
    """Parses a pattern into a tuple: characters, ANY and ONE for wildcards, and for a variable a pair of its key and
    its default."""
    result = []
    at = 0
    while at < len(text):
        if variables and text.startswith("${", at):
            special = re.match(r"\$\{([*?$])\}", text[at:])
            variable = re.match(r"\$\{([^,}]+)(?:, *'(.*?)')?\}", text[at:])
            result.append(special.group(1) if special else variable.groups())
            at += (special or variable).end()
        else:
            result.append({"*": ANY, "?": ONE}.get(text[at], text[at]) if wildcards else text[at])
            at += 1
    return tuple(result)


def tokens(text, request, wildcards, variables):
    """Returns a pattern in which variables are replaced by the characters of their values. [variables]"""
    pattern = parse(text, wildcards, variables)
    if not any(isinstance(piece, tuple) for piece in pattern):
        return pattern
    result = []
    for piece in pattern:
        if isinstance(piece, tuple):
            values = lookup(request, piece[0])
            piece = values[0] if values is not None and len(values) == 1 else piece[1]
            if piece is None:
                raise Undefined
            result.extend(piece)
        else:
            result.append(piece)
    return tuple(result)


@functools.cache
def matches(pattern, value):
    """Returns true if a tuple of tokens matches a whole text. It computes the set of reachable positions in the
    pattern."""

    def skip(places):
        places = set(places)
        for place in sorted(places):
            while place < len(pattern) and pattern[place] is ANY:
                place += 1
                places.add(place)
        return places

    places = skip({0})
    for letter in value:
        reached = set()
        for place in places:
            if place == len(pattern):
                continue
            if pattern[place] is ANY:
                reached.add(place)
            elif pattern[place] is ONE or pattern[place] == letter:
                reached.add(place + 1)
        if not reached:
            return False
        places = skip(reached)
    return len(pattern) in places


def lookup(request, key):
    """Returns the values of a condition key. Names of keys are not case-sensitive."""
    values = request["all_keys"].get(key.lower())
    return values or None


def principal_keys(principal):
    """Returns the keys in the table "Principal key values" of [variables]."""
    kind, keys = principal["kind"], {}
    keys["aws:principalisawsservice"] = "true" if kind == "service" else "false"
    if kind == "service":
        keys["aws:principalservicename"] = principal["arn"]
        return keys
    keys["aws:principalaccount"] = principal["account"]
    keys["aws:principalarn"] = principal["behind"] if kind == "session" else principal["arn"]
    keys["aws:principaltype"] = {
        "root": "Account", "user": "User", "session": "AssumedRole", "federated": "FederatedUser",
    }[kind]
    keys["aws:userid"] = principal["user_id"]
    if kind == "user":
        keys["aws:username"] = principal["arn"].split("/")[-1]
    for tag, value in principal["tags"].items():
        keys["aws:principaltag/" + tag.lower()] = value
    return keys


# Conditions


def read_number(text):
    if not re.fullmatch(r"-?\d+(\.\d+)?", text):
        raise ValueError(text)
    return float(text)


def read_date(text):
    if re.fullmatch(r"\d+", text):
        return float(text)
    if re.fullmatch(r"\d{4}-\d\d", text):
        text += "-01"
    date = datetime.datetime.fromisoformat(text)
    return (date if date.tzinfo else date.replace(tzinfo=datetime.timezone.utc)).timestamp()


def read_bool(text):
    return {"true": True, "false": False}[text.lower()]


def in_network(value, network):
    address = ipaddress.ip_address(value)
    network = ipaddress.ip_network(network, strict=False)
    mapped = getattr(address, "ipv4_mapped", None)
    return (mapped or address) in network


TYPED = {
    "NumericEquals": (read_number, lambda a, b: a == b),
    "NumericLessThan": (read_number, lambda a, b: a < b),
    "NumericLessThanEquals": (read_number, lambda a, b: a <= b),
    "NumericGreaterThan": (read_number, lambda a, b: a > b),
    "NumericGreaterThanEquals": (read_number, lambda a, b: a >= b),
    "DateEquals": (read_date, lambda a, b: a == b),
    "DateLessThan": (read_date, lambda a, b: a < b),
    "DateLessThanEquals": (read_date, lambda a, b: a <= b),
    "DateGreaterThan": (read_date, lambda a, b: a > b),
    "DateGreaterThanEquals": (read_date, lambda a, b: a >= b),
    "Bool": (read_bool, lambda a, b: a == b),
    "BinaryEquals": (lambda text: base64.b64decode(text, validate=True), lambda a, b: a == b),
    "IpAddress": (str, in_network),
}
NEGATED = {
    "StringNotEquals": "StringEquals",
    "StringNotEqualsIgnoreCase": "StringEqualsIgnoreCase",
    "StringNotLike": "StringLike",
    "NumericNotEquals": "NumericEquals",
    "DateNotEquals": "DateEquals",
    "NotIpAddress": "IpAddress",
    "ArnNotEquals": "ArnEquals",
    "ArnNotLike": "ArnLike",
}


def split_arn(text):
    """Returns the six parts of an ARN. Colons inside variables do not separate parts."""
    return re.findall(r"(?:^|:)((?:\$\{[^}]*\}|[^:])*)", text, re.S)[:5] + [
        re.sub(r"^(?:(?:\$\{[^}]*\}|[^:])*:){5}", "", text, flags=re.S)
    ]


def compare(operator, wanted, value, request):
    """Compares one value of the policy with one of the request. [operators]"""
    wanted = str(wanted).lower() if isinstance(wanted, bool) else str(wanted)
    variables = request["variables"]
    try:
        if operator in TYPED:
            read, holds = TYPED[operator]
            try:
                return YES if holds(read(value), read(wanted)) else NO
            except (ValueError, KeyError):
                return OPEN
        if operator in ("ArnEquals", "ArnLike"):
            if value.count(":") < 5:
                return OPEN
            if wanted == "*":
                return YES
            if re.fullmatch(r"\$\{[^}]*\}", wanted) and variables:
                return YES if matches(tokens(wanted, request, True, True), value) else NO
            results = []
            for part, own in zip(split_arn(wanted), value.split(":", 5)):
                try:
                    results.append(YES if matches(tokens(part, request, True, variables), own) else NO)
                except Undefined:
                    results.append(UNDEFINED)
            return NO if NO in results else UNDEFINED if UNDEFINED in results else YES
        if operator == "StringLike":
            return YES if matches(tokens(wanted, request, True, variables), value) else NO
        text = "".join(tokens(wanted, request, False, variables))
        if operator == "StringEqualsIgnoreCase":
            return YES if text.lower() == value.lower() else NO
        return YES if text == value else NO
    except Undefined:
        return UNDEFINED


def holds(results, negated, effect):
    """Several values in a policy are a logical OR, and a NOR if the operator is negated. [sets]"""
    if YES in results:
        return not negated
    if OPEN in results:
        return effect == "Deny"
    if UNDEFINED in results:  # "any attempt to match it fails and causes the statement to be invalid" [variables]
        return negated and effect == "Deny"
    return negated


def condition_holds(name, key, wanted, request, effect):
    wanted = wanted if isinstance(wanted, list) else [wanted]
    values = lookup(request, key)
    if name == "Null":
        return any(read_bool(str(one)) == (values is None) for one in wanted)
    qualifier, _, operator = name.rpartition(":")
    if_exists = operator.endswith("IfExists")
    operator = operator[: -len("IfExists")] if if_exists else operator
    negated = operator in NEGATED
    operator = NEGATED.get(operator, operator)
    if values is None:
        if if_exists and qualifier == "ForAnyValue":  # open: [sets] says false, and [operators] true
            return effect == "Deny"
        if if_exists or qualifier == "ForAllValues":
            return True
        return negated and qualifier != "ForAnyValue"
    each = [holds([compare(operator, one, value, request) for one in wanted], negated, effect) for value in values]
    if qualifier == "ForAllValues":
        return all(each) or (effect == "Deny" and values == [""])  # open: an empty text may be no value
    if qualifier == "ForAnyValue":
        return any(each) and not (effect == "Allow" and values == [""])  # open: the same
    return any(each) if effect == "Deny" else all(each)  # open: several values without a set operator


# Statements


def as_list(value):
    return value if isinstance(value, list) else [value]


def element_holds(statement, name, request, value, fold):
    negated = "Not" + name in statement
    results = []
    texts = as_list(statement["Not" + name if negated else name])
    if name == "Resource" and (statement["Effect"] == "Deny") != negated:  # open: the missing fields of a short ARN
        starts = [text.removesuffix(":") for text in texts]
        texts = texts + [start + ":*" * (5 - start.count(":")) for start in starts if 0 < start.count(":") < 5]
    for text in texts:
        try:
            pattern = tokens(text.lower() if fold else text, request, True, request["variables"] and not fold)
            results.append(YES if matches(pattern, value.lower() if fold else value) else NO)
        except Undefined:
            results.append(UNDEFINED)
    return holds(results, negated, statement["Effect"])


def faces(principal):
    """Returns the names that match a principal, from its account to itself. [principal]"""
    account = {principal["account"], f"arn:aws:iam::{principal['account']}:root"}
    kind = principal["kind"]
    if kind == "service":
        return [("itself", {"service " + principal["arn"]})]
    if kind == "root":
        return [("itself", account)]
    if kind == "user":
        return [("account", account), ("itself", {principal["arn"], principal["user_id"]})]
    if kind == "session":
        role = {principal["behind"], principal["user_id"].split(":")[0]}
        return [("account", account), ("entity", role), ("itself", {principal["arn"]})]
    if principal["behind"].endswith(":root"):
        return [("account", account), ("itself", {principal["arn"]})]
    return [("account", account), ("entity", {principal["behind"]}), ("itself", {principal["arn"]})]


def named(element):
    if element == "*":
        return {"*"}
    names = {name for name in as_list(element.get("AWS", []))}
    return names | {"service " + name for name in as_list(element.get("Service", []))}


def reached(statement, principal, is_bounded):
    """Returns how a statement names the principal: None, "account", "entity" or "itself"."""
    own = faces(principal)
    if "NotPrincipal" in statement:
        names = named(statement["NotPrincipal"])
        met = [bool(face & names) or "*" in names for _, face in own]
        if statement["Effect"] == "Deny":  # the account, the role and the session must be listed [not]
            return None if all(met) and not is_bounded else "itself"  # a boundary ends every exception [boundaries]
        return None if any(met) or principal["kind"] == "service" else "itself"
    names = named(statement["Principal"])
    if "*" in names and (statement["Effect"] == "Deny" or principal["kind"] != "service"):
        return "itself"
    best = None
    for level, face in own:
        if face & names:
            best = level
    return best


def applies(statement, policy, request):
    """Returns None, or how the statement names the principal."""
    request["variables"] = policy.get("Version") == "2012-10-17"
    if not element_holds(statement, "Action", request, request["action"], True):
        return None
    if not element_holds(statement, "Resource", request, request["resource"], False):
        return None
    level = reached(statement, request["principal"], request["is_bounded"]) if {"Principal", "NotPrincipal"} & set(statement) else "itself"
    for name, block in statement.get("Condition", {}).items():
        for key, wanted in block.items():
            if not condition_holds(name, key, wanted, request, statement["Effect"]):
                return None
    return level


def levels(policies, effect, request):
    found = set()
    for policy in policies:
        for statement in as_list(policy["Statement"]):
            if statement["Effect"] == effect:
                found.add(applies(statement, policy, request))
    return found - {None}


def decide(policies, request):
    """Follows the steps of "Determining whether a request is allowed or denied within an account". [logic]"""
    principal = request["principal"]
    request["all_keys"] = {key.lower(): values for key, values in request["keys"].items()}
    request["all_keys"].update({key: [value] for key, value in principal_keys(principal).items()})
    request["all_keys"]["aws:resourceaccount"] = [request["resource_account"]]
    request["is_bounded"] = bool(policies["boundary"])
    resource = [policies["resource"]] if policies["resource"] else []
    boundary = [policies["boundary"]] if policies["boundary"] else []
    session = policies["session"] or []
    controls = policies["service_control"]

    # 1. Deny evaluation.
    everything = resource + policies["identity"] + boundary + session + [one for level in controls for one in level]
    if levels(everything, "Deny", request):
        return "explicit"

    # The permissions from the resource's policy, and from a grant. [kms]
    direct = levels(resource, "Allow", request)
    grant = set()
    if policies["grantee"]:
        names = {policies["grantee"], "service " + policies["grantee"]}
        grant = {level for level, face in faces(principal) if face & names}
    if principal["kind"] == "service":
        return "allowed" if direct | grant else "implicit"

    # 2. Organizations SCPs.
    if not all(levels(level, "Allow", request) for level in controls):
        return "implicit"

    # 3. Resource-based policies.
    same_account = request["resource_account"] == principal["account"]
    if not (direct | grant) and (not same_account or policies["is_key"]):
        return "implicit"
    if same_account and "itself" in direct | grant:
        return "allowed"

    # 4. Identity-based policies.
    is_root = principal["kind"] == "root" or principal.get("behind", "").endswith(":root")
    own = is_root or levels(policies["identity"], "Allow", request)
    given = (same_account and "entity" in direct) or grant & {"entity", "itself"}
    if not own and not given:
        return "implicit"

    # 5. IAM permissions boundaries.
    if boundary and not levels(boundary, "Allow", request):
        return "implicit"

    # 6. Session policies. A federated user without one has no permissions.
    if policies["session"] is None:
        return "implicit" if principal["kind"] == "federated" else "allowed"
    return "allowed" if levels(session, "Allow", request) else "implicit"


# The generator

ACCOUNTS = ["111122223333", "444455556666"]
NAMES = ["Alice", "alice", "Bob", "a*b", "App"]
KEYS = {
    "StringEquals": ["aws:username", "kms:ViaService", "aws:PrincipalTag/Team", "aws:TagKeys", "kms:EncryptionContext:App"],
    "Numeric": ["kms:RotationPeriodInDays", "aws:MultiFactorAuthAge"],
    "Date": ["aws:CurrentTime", "aws:TokenIssueTime"],
    "Bool": ["aws:SecureTransport", "kms:GrantIsForAWSResource"],
    "Binary": ["kms:Binary"],
    "Ip": ["aws:SourceIp"],
    "Arn": ["aws:SourceArn", "aws:PrincipalArn"],
}
VALUES = {
    "StringEquals": ["Alice", "alice", "Bob", "a*b", "axb", "", "Straße", "STRAßE", "ssm.us-east-1.amazonaws.com"],
    "Numeric": ["1", "1.0", "-1", "0", "-0", "90", "365", "0.5", "many"],
    "Date": ["2020-01-01T00:00:00Z", "2020-01-01", "1577836800", "2020-01-01T01:00:00+01:00", "2021-06", "2019-12-31T23:59:59.500Z", "x"],
    "Bool": ["true", "false", "TRUE", "0"],
    "Binary": ["QQ==", "QUI=", "!"],
    "Ip": ["10.1.2.3", "10.1.3.3", "2001:db8::1", "::ffff:10.1.2.3", "192.168.0.1", "x"],
    "Arn": ["arn:aws:sns:us-east-1:111122223333:a", "arn:aws:sns:us-east-1:111122223333:a:b", "arn:aws:iam::111122223333:role/App", "x:y"],
}
PATTERNS = {
    "StringEquals": VALUES["StringEquals"]
    + ["*", "A*", "?lice", "*.amazonaws.com", "${aws:username}", "${aws:PrincipalTag/Team}", "${aws:PrincipalTag/None, 'Bob'}", "a${*}b",
       "${aws:TagKeys}", "A${aws:PrincipalTag/None}*", "*l*c*", "${aws:UserName}*", "${kms:ViaService, '*'}"],
    "Numeric": VALUES["Numeric"][:-1] + [1, 90, 0.5],
    "Date": VALUES["Date"][:-1],
    "Bool": ["true", "false", True, False],
    "Binary": VALUES["Binary"][:-1],
    "Ip": ["10.1.2.0/24", "10.0.0.0/8", "10.1.2.3", "0.0.0.0/0", "::/0", "2001:db8::/32", "10.1.2.99/23"],
    "Arn": ["*", "arn:aws:sns:*:*:*", "arn:aws:sns:*:111122223333:a", "arn:aws:iam::${aws:PrincipalAccount}:role/*", "${aws:PrincipalArn}",
            "arn:aws:*:*:*:?", "arn:*:*:${aws:PrincipalTag/None}:*:*"],
}
OPERATORS = [
    *[(name, "StringEquals") for name in ("StringEquals", "StringNotEquals", "StringLike", "StringNotLike", "StringEqualsIgnoreCase", "StringNotEqualsIgnoreCase")],
    *[(name, "Numeric") for name in ("NumericEquals", "NumericNotEquals", "NumericLessThan", "NumericLessThanEquals", "NumericGreaterThan", "NumericGreaterThanEquals")],
    *[(name, "Date") for name in ("DateEquals", "DateNotEquals", "DateLessThan", "DateLessThanEquals", "DateGreaterThan", "DateGreaterThanEquals")],
    ("Bool", "Bool"), ("BinaryEquals", "Binary"), ("IpAddress", "Ip"), ("NotIpAddress", "Ip"),
    ("ArnEquals", "Arn"), ("ArnLike", "Arn"), ("ArnNotEquals", "Arn"), ("ArnNotLike", "Arn"), ("Null", "Null"),
]
ACTIONS = ["kms:Encrypt", "kms:Decrypt", "kms:DescribeKey", "secretsmanager:GetSecretValue"]
ACTION_PATTERNS = ["*", "kms:*", "KMS:encrypt", "kms:Decrypt", "kms:*crypt", "kms:?ncrypt", "secretsmanager:Get*", "kms:D*", "ssm:*"]
RESOURCES = ["arn:aws:kms:us-east-1:{}:key/Alice", "arn:aws:kms:us-east-1:{}:key/a*b", "arn:aws:secretsmanager:us-east-1:{}:secret:App/x-AbCdEf"]
RESOURCE_PATTERNS = ["*", "*", "*", "arn:aws:kms:*:*:key/*", "arn:aws:kms:*:111122223333:key/Alice", "arn:aws:kms:*", "arn:aws:kms:*:*:key/${aws:username}",
                     "arn:aws:secretsmanager:*:*:secret:App/*-??????", "arn:aws:kms:*:*:key/${aws:PrincipalTag/Team}", "arn:aws:kms:*:*:key/a${*}b",
                     "arn:aws:kms:us-east-1:111122223333", "arn:aws:secretsmanager:us-east-1"]


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.pick = self.random.choice

    def chance(self, percent):
        return self.random.random() * 100 < percent

    def some(self, values, most=3):
        picked = [self.pick(values) for _ in range(self.random.randint(1, most))]
        return picked[0] if len(picked) == 1 and self.chance(70) else picked

    def any_case(self, name):
        return self.pick([name, name, name.upper(), name.lower()])

    def condition(self):
        name, kind = self.pick(OPERATORS)
        if name == "Null":
            return name, self.any_case(self.pick(self.pick(list(KEYS.values())))), self.pick(["true", "false", True, False])
        key = self.any_case(self.pick(KEYS[kind]))
        name = self.pick(["", "", "ForAllValues:", "ForAnyValue:"]) + name + self.pick(["", "", "IfExists"])
        return name, key, self.some(PATTERNS[kind])

    def principal_names(self):
        if self.chance(15):
            return "*"
        names = []
        for _ in range(self.random.randint(1, 4)):
            account = self.pick(ACCOUNTS)
            principal = self.principal(account)
            own = [name for _, face in faces(principal) for name in sorted(face) if not name.startswith("service ")]
            names.append(self.pick(own or ["*"]))
        element = {"AWS": names[0] if len(names) == 1 else names}
        if self.chance(20):
            element["Service"] = self.pick(["ec2.amazonaws.com", "ssm.amazonaws.com"])
        return element

    def statement(self, of_resource):
        statement = {"Effect": self.pick(["Allow", "Allow", "Allow", "Allow", "Deny"])}
        deny = statement["Effect"] == "Deny"
        statement["NotAction" if self.chance(10) else "Action"] = self.some(ACTION_PATTERNS)
        statement["NotResource" if self.chance(10) else "Resource"] = self.some(RESOURCE_PATTERNS)
        if of_resource:
            statement["NotPrincipal" if self.chance(20) else "Principal"] = self.principal_names()
        for _ in range(self.pick([0, 0, 0, 1, 1, 2]) + deny):
            name, key, wanted = self.condition()
            statement.setdefault("Condition", {}).setdefault(name, {})[key] = wanted
        return statement

    def policy(self, of_resource=False):
        statements = [self.statement(of_resource) for _ in range(self.random.randint(1, 3))]
        policy = {"Version": "2012-10-17", "Statement": statements[0] if len(statements) == 1 else statements}
        if of_resource and self.chance(10):
            policy["Version"] = "2008-10-17"
            for statement in statements:  # in older versions `${` is text, which no ARN contains
                statement.pop("Condition", None)
        return policy

    def some_policies(self, least, most):
        return [self.policy() for _ in range(self.random.randint(least, most))]

    def policies(self):
        is_key = self.chance(50)
        return {
            "identity": self.some_policies(0, 3),
            "boundary": self.policy() if self.chance(20) else None,
            "session": self.some_policies(1, 2) if self.chance(40) else None,
            "service_control": [self.some_policies(1, 2) for _ in range(self.pick([0, 0, 0, 1, 2]))],
            "resource": self.policy(of_resource=True) if is_key or self.chance(60) else None,
            "is_key": is_key,
            "grantee": self.grantee() if self.chance(10) else None,
        }

    def grantee(self):
        principal = self.principal(self.pick(ACCOUNTS))
        return self.pick([principal["arn"], principal.get("behind", principal["arn"])])

    def principal(self, account):
        kind = self.pick(["root", "user", "user", "session", "session", "federated", "service"])
        name = self.pick(NAMES[:3])
        tags = {"Team": self.pick(NAMES)} if kind != "service" and self.chance(60) else {}
        user, role = f"arn:aws:iam::{account}:user/{name}", f"arn:aws:iam::{account}:role/App"
        own = {
            "root": {"arn": f"arn:aws:iam::{account}:root", "user_id": account},
            "user": {"arn": user, "user_id": f"AIDA{name.upper():A<12}{account[:4]}"},
            "session": {"arn": f"arn:aws:sts::{account}:assumed-role/App/{name}", "user_id": f"AROAAPPAPPAPPAPP{account[:4]}:{name}", "behind": role},
            "federated": {
                "arn": f"arn:aws:sts::{account}:federated-user/{name}",
                "user_id": f"{account}:{name}",
                "behind": self.pick([user, user, f"arn:aws:iam::{account}:root"]),
            },
            "service": {"arn": "ec2.amazonaws.com", "user_id": ""},
        }[kind]
        return {"account": "" if kind == "service" else account, "kind": kind, "tags": tags, **own}

    def request(self):
        account = self.pick([ACCOUNTS[0], ACCOUNTS[0], ACCOUNTS[0], ACCOUNTS[1]])
        keys = {}
        for kind, names in KEYS.items():
            for name in names:
                if self.chance(60) and not name.startswith(("aws:Principal", "aws:username")):
                    many = name == "aws:TagKeys" or self.chance(5)
                    keys[name] = [self.pick(VALUES[kind]) for _ in range(self.random.randint(0, 3) if many else 1)]
        return {
            "principal": self.principal(ACCOUNTS[0]),
            "action": self.pick(ACTIONS),
            "resource": self.pick(RESOURCES).format(account),
            "resource_account": account,
            "keys": keys,
        }


def main(seed, count):
    generator = Generator(seed)
    for _ in range(0, count, REQUESTS_PER_POLICY):
        policies = generator.policies()
        requests = []
        for _ in range(REQUESTS_PER_POLICY):
            request = generator.request()
            expected = decide(policies, request)
            requests.append({**{key: request[key] for key in request if key not in ("all_keys", "is_bounded", "variables")}, "expected": expected})
        print(json.dumps({"policies": policies, "requests": requests}))


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
