"""Requests that violate AWS's model are refused, for each member, and no request ends in an internal error.

Runs on a development cluster, which accepts every access key of twelve digits as the root user of that account. The
rate of refused calls is limited per account, so each operation is called by its own account. LOCKSTEP_TEST_SEED repeats
the choices of a run.
"""

import base64
import collections
import http.client
import itertools
import json
import pathlib
import random
import re
import time
import urllib.parse

import pytest
import wires
from conftest import ENDPOINT, REGION
from seeds import SEED
from waiting import SECONDS_MAX

# Time for the random requests of one service.
SECONDS = 6
# Maximum length of a value. A request may have up to 1 MiB.
LONGEST = 70_000
UNKNOWN = {"UnknownOperationException", "InvalidAction"}
REFUSED = {"ValidationException", "SerializationException", "ValidationError", "MalformedInput"}
ACCOUNTS = itertools.count(700_000_000_000)
# Members that our API leaves out, as `LEFT_OUT` in crates/xtask/src/generate/plan.rs says. They are ignored.
LEFT_OUT = {"Entity", "StrictEntityValidation"}
WRONG_TYPES = {
    "string": [[], {}], "blob": ["***", 1, {}], "integer": ["x", 1.5, 1 << 70, []], "long": ["x", {}], "boolean": ["x", 1, []],
    "timestamp": ["x", 1e300, {}], "list": ["x", {}], "map": ["x", []], "structure": ["x", 1, []],
}


class Caller:
    """The root user of its own account, with one connection."""

    def __init__(self, service):
        self.service, self.model = service, wires.model(service)
        self.account = str(next(ACCOUNTS))
        url = urllib.parse.urlsplit(ENDPOINT)
        self.connection = http.client.HTTPConnection(url.hostname, url.port, timeout=60)

    def send(self, operation, members):
        """Returns the status, and the code and message or the response."""
        shape = self.model.operation_model(operation)
        date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        scope = f"{self.account}/{date[:8]}/{REGION}/{self.model.signing_name}/aws4_request"
        signed = "host;x-amz-date" + ("" if self.model.protocol in ("query", "rest-json") else ";x-amz-target")
        headers = {"X-Amz-Date": date, "Authorization": f"AWS4-HMAC-SHA256 Credential={scope}, "
                                                        f"SignedHeaders={signed}, Signature={'0' * 64}"}
        path, body = "/", json.dumps(members)
        if self.model.protocol == "query":
            form = {"Action": operation, "Version": self.model.api_version, **dict(flat(members, ""))}
            headers["Content-Type"], body = "application/x-www-form-urlencoded", urllib.parse.urlencode(form)
        elif self.model.protocol == "rest-json":
            in_query = {name: value for name, value in members.items() if is_in_query(shape.input_shape.members[name])}
            in_path = {name: urllib.parse.quote(str(members.get(name) or "x"), safe="")
                       for name in re.findall(r"{(\w+)}", shape.http["requestUri"])}
            path = f"{shape.http['requestUri'].format(**in_path)}?{urllib.parse.urlencode(in_query)}"
            body = json.dumps({name: value for name, value in members.items() if name not in in_query | in_path})
            headers["Content-Type"] = "application/json"
        else:
            headers["Content-Type"] = f"application/x-amz-json-{self.model.metadata['jsonVersion']}"
            headers["X-Amz-Target"] = f"{self.model.metadata['targetPrefix']}.{operation}"
        for attempt in range(wires.ATTEMPTS):
            try:
                self.connection.request(shape.http["method"], path, body, headers)
                response = self.connection.getresponse()
                answer = parsed(response.read())
            except (ConnectionError, http.client.HTTPException):
                # It was idle for a while, or its node did not answer in time. The next request opens another one.
                self.connection.close()
                if attempt > 2:
                    raise
                continue
            if response.status != 503:
                break
            time.sleep(wires.PAUSE_SECONDS)
        return response.status, answer


def is_in_query(shape):
    return shape.serialization.get("location") == "querystring"


def flat(value, name):
    """Returns the pairs of AWS Query."""
    if isinstance(value, dict):
        return [pair for key, member in value.items() for pair in flat(member, f"{name}.{key}" if name else key)]
    if isinstance(value, list):
        return [pair for at, member in enumerate(value, 1) for pair in flat(member, f"{name}.member.{at}")]
    return [(name, str(value).lower() if isinstance(value, bool) else value)]


def parsed(body):
    """Parses a response in JSON or XML. Of XML it returns only the needed texts, by their names."""
    if body.startswith(b"<"):
        texts = dict(re.findall(r"<(\w+)>([^<]*)</\1>", body.decode()))
        return {**texts, "__type": texts.get("Code", "")}
    return json.loads(body or b"{}")


def offered(caller):
    """Returns the implemented operations."""
    arguments = {"CreateAccessKey": {"UserName": ""}}
    for name in caller.model.operation_names:
        _, answer = caller.send(name, arguments.get(name, {}))
        if answer.get("__type", "").split("#")[-1] not in UNKNOWN:
            yield name


def fits(shape, text):
    low, high = shape.metadata.get("min", 0), shape.metadata.get("max", LONGEST)
    pattern = shape.metadata.get("pattern")
    return low <= len(text) <= high and (not pattern or re.fullmatch(pattern_of(pattern), text) is not None)


def pattern_of(pattern):
    """Replaces named classes of characters, which Python does not support."""
    return re.sub(r"\\p\{\w+\}", r"\\w", pattern)


def example(shape, depth=0):
    """Returns a value that the model allows. Texts are short if they can be."""
    if shape.type_name == "structure":
        # AWS Query cannot express a structure without members.
        names = shape.required_members or (list(shape.members)[:1] if depth else [])
        return {name: example(shape.members[name], depth + 1) for name in names if depth < 9}
    if shape.type_name == "list":
        return [example(shape.member, depth + 1)] * max(shape.metadata.get("min", 0), 1)
    if shape.type_name == "map":
        return {example(shape.key): example(shape.value, depth + 1)}
    if shape.type_name == "string":
        least = shape.metadata.get("min", 0)
        texts = ["x", "1", "x" * least, "1" * least, "1" * 12, "/", "/x/", "arn:aws:iam::aws:policy/x", "alias/x",
                 "0" * 64, "arn:aws:iam::111122223333:role/x", "https://x.example", "https://x.example/kms/xks/v1"]
        return shape.enum[0] if shape.enum else next((text for text in texts if fits(shape, text)), "x")
    if shape.type_name == "blob":
        return base64.b64encode(b"x" * max(shape.metadata.get("min", 0), 1)).decode()
    return {"boolean": True, "timestamp": 1_700_000_000}.get(shape.type_name, max(shape.metadata.get("min", 0), 1))


def broken(shape):
    """Returns values that violate a constraint of the shape itself, each with the name of the violation."""
    low, high = shape.metadata.get("min", 0), shape.metadata.get("max", LONGEST)
    if shape.type_name in ("integer", "long"):
        bounds = [("too small", low - 1)] if "min" in shape.metadata else []
        return bounds + ([("too large", high + 1)] if "max" in shape.metadata else [])
    if shape.type_name == "string" and shape.enum:
        return [("unknown value", "No-such-value")]
    long = high < LONGEST
    if shape.type_name == "string":
        values = [("too short", "x" * (low - 1))] * (low > 0) + [("too long", "x" * (high + 1))] * long
        strange = next((text for text in ("\t", "\u20ac", "|", "x" * low) if not fits(shape, text)), None)
        return values + [("pattern", strange)] * (strange is not None and "pattern" in shape.metadata)
    if shape.type_name == "blob":
        sizes = [("too short", low - 1)] * (low > 0) + [("too long", high + 1)] * long
        return [(what, base64.b64encode(bytes(size)).decode()) for what, size in sizes]
    if shape.type_name == "list":
        return [("too long", [example(shape.member, 1)] * (high + 1))] * (high <= 1_000)
    return []


def broken_members(shape, is_json, seen=()):
    """Returns requests that violate the model in one place each: the violation, the member's name, and the request."""
    whole = example(shape)
    for name, member in shape.members.items():
        if name in LEFT_OUT:
            continue
        place = lambda value: {**whole, name: value}
        if name in shape.required_members:
            rest = {other: value for other, value in whole.items() if other != name}
            # A form cannot have an empty structure.
            if rest or is_json or not seen:
                yield "missing", name, rest
        for what, value in broken(member):
            yield what, name, place(value)
        if is_json and not is_in_query(member):
            for value in WRONG_TYPES.get(member.type_name, []):
                yield "wrong type", name, place(value)
        inner, wrap = (member.member, lambda value: [value]) if member.type_name == "list" else (member, lambda value: value)
        if inner.type_name == "structure" and inner.name not in seen:
            for what, where, value in broken_members(inner, is_json, (*seen, inner.name)):
                yield what, where, place(wrap(value))


@pytest.mark.parametrize("service", wires.SERVICES)
def test_each_constraint_of_the_model_is_enforced(service):
    accepted = []
    for operation in offered(Caller(service)):
        caller = Caller(service)
        shape = caller.model.operation_model(operation).input_shape
        for what, name, members in broken_members(shape, caller.model.protocol != "query") if shape else ():
            if f"{{{name}}}" in caller.model.operation_model(operation).http["requestUri"] and what not in ("too long", "pattern"):
                continue  # a path has only texts, and no empty ones
            status, answer = caller.send(operation, members)
            code, text = answer.get("__type", "").split("#")[-1], answer.get("message") or answer.get("Message") or ""
            is_named = what == "wrong type" or name[:1].lower() + name[1:] in text
            if status != 400 or code not in REFUSED or not is_named:
                accepted.append(f"{operation}.{name} {what}: {status} {code} {text[:200]} for {str(members)[:200]}")
    assert not accepted, "\n".join(accepted)


class Random:
    """Random requests that the model allows or nearly allows. Texts from earlier responses are used in later requests."""

    TEXTS = ["", " ", "x", "*", ":", "/", "//", "arn:aws:", "arn:aws:kms:us-east-1:1:key/", "alias/", "${aws:username}", "{}", "[]",
             "%00", "\u0000", "\u00fc\U0001f511", "{{resolve:ssm:x}}", '{"Statement": []}', "AWSCURRENT", "a" * 2_000, "-1", "1e400"]
    NUMBERS = [0, 1, -1, 7, 90, 1 << 31, (1 << 31) - 1, -(1 << 31)]
    TIMES = [0, 1, -1, 1_700_000_000, 4_000_000_000, 253_402_300_799, -62_135_596_800]

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.seen = collections.defaultdict(lambda: collections.deque(maxlen=20))

    def learn(self, value, name=""):
        """Remembers the texts of a response by the names of their members."""
        if isinstance(value, dict):
            for key, member in value.items():
                self.learn(member, key)
        elif isinstance(value, list):
            for member in value:
                self.learn(member, name)
        elif isinstance(value, str) and len(value) < LONGEST:
            self.seen[name.lower()].append(value)

    def text(self, shape, name):
        same, chance = self.seen.get(name.lower()) or self.seen.get(name[-2:].lower()), self.random.random()
        if same and chance < 0.6:
            return self.random.choice(same)
        if chance < 0.8:
            return example(shape)
        fitting = [text for texts in self.seen.values() for text in list(texts)[-2:] if fits(shape, text)]
        return self.random.choice(self.TEXTS + fitting[:20])

    def value(self, shape, name="", depth=0):
        pick, kind = self.random.choice, shape.type_name
        if kind == "structure":
            names = [name for name in shape.members
                     if name in shape.required_members or (self.random.random() < 0.3 and depth < 5)]
            return {name: self.value(shape.members[name], name, depth + 1) for name in names}
        if kind == "list":
            return [self.value(shape.member, name, depth + 1) for _ in range(pick([0, 1, 1, 1, 2, 3]))]
        if kind == "map":
            return {self.text(shape.key, "Key"): self.value(shape.value, "Value", depth + 1) for _ in range(pick([0, 1, 2]))}
        if kind == "string":
            return pick(shape.enum) if shape.enum else self.text(shape, name)
        if kind == "blob":
            same = self.seen.get(name.lower())
            return pick(same) if same else base64.b64encode(self.random.randbytes(pick([0, 1, 32, 256]))).decode()
        if kind == "boolean":
            return pick([True, False])
        limits = [shape.metadata[name] for name in ("min", "max") if name in shape.metadata]
        return pick(self.TIMES if kind == "timestamp" else self.NUMBERS + limits * 4)


def pem(name):
    """Returns a file that the tests between accounts also import."""
    folder = pathlib.Path(__file__).parents[1] / "conformance/requests/certificate"
    return base64.b64encode((folder / f"{name}.pem").read_bytes()).decode()


@pytest.mark.parametrize("service", wires.SERVICES)
def test_no_request_ends_in_an_internal_error(service):
    caller, requests, counts = Caller(service), Random(f"{SEED} {service}"), collections.Counter()
    if service == "acm":
        # A certificate and its key cannot be generated at random.
        requests.learn({"Certificate": pem("certificate"), "PrivateKey": pem("key")})
    if service == "cloudformation":
        template = '{"Resources": {"Key": {"Type": "AWS::KMS::Key"}}}'
        requests.learn({"TemplateBody": template, "StackName": "random"})
        caller.send("CreateStack", {"TemplateBody": template, "StackName": "random"})
    operations, succeeded, begun = list(offered(caller)), set(), time.monotonic()
    print(f"LOCKSTEP_TEST_SEED={SEED}")
    # A busy machine answers fewer requests in that time.
    while (passed := time.monotonic() - begun) < SECONDS or len(succeeded) <= len(operations) / 4 and passed < SECONDS_MAX:
        operation = requests.random.choice(operations)
        shape = caller.model.operation_model(operation).input_shape
        members = requests.value(shape) if shape else {}
        status, answer = caller.send(operation, members)
        assert status < 500, f"{operation} answers {status} {answer} for {json.dumps(members)}; seed {SEED}"
        if status == 200:
            succeeded.add(operation)
            requests.learn(answer)
        counts[operation, status] += 1
    print(f"{sum(counts.values())} requests; {len(succeeded)} of {len(operations)} operations succeeded")
    assert len(succeeded) > len(operations) / 4, f"the requests do not reach the operations: {counts}"
