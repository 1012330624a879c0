"""The names, accounts, users and keys of one walk, and the guards that keep Eve from a value.

Eve may do everything, except change a guard or read what one protects:

| guard | she is denied |
| --- | --- |
| `NAME` | the folder `app/private`, and the folders that a step denies her |
| `TAG` | a value with the tag `restricted=yes` |
| `ADMISSION` | a value named `gated`, unless it has the tag `team=eve` |
| `POLICY` | a value whose resource policy denies her |
| `TYPE` | the decryption of a parameter named `pin`, so it is hidden only as a SecureString |
| `KEY` | a key, by its policy, alias or tag. See `KEYS` |

In some walks she has only these Denies, and may do only what `access grant` allows. Then the guard `GRANT` is that no grant covers a value.

The user `witness` is subject to `KEY` alone. So a real read shows whether a key guards a value, whatever name the value has for it.
"""

import collections
import contextlib
import enum
import itertools
import json
import os
import pathlib
import re
import subprocess
import tempfile
import uuid
from typing import NamedTuple

from waiting import SECONDS_MAX

from . import vault
from .cluster import HOME_REGION, SECOND_REGION, Caller, Cluster, root_of, start_cluster
from .rotation import RotationFunction, start_rotation_function

ADMIN, EVE, WITNESS = "admin", "eve", "witness"

#: The account under test, the same account in a second Region, another account, and OpenBao. The other account also stands for AWS.
HOME, ABROAD, OTHER, VAULT = SITES = "home", "abroad", "other", "vault"

FOLDERS = ["app/prod", "app/test", "app/private"]
LEAVES = ["db", "dsn", "pin", "gated"]
MARKER = re.compile(r"mark\d{4}")

TAGS = {"deny": {"restricted": "yes"}, "harmless": {"restricted": "no"}, "admit": {"team": "eve"}}

#: The keys, by what they are at first.
KEYS = {
    "open": "Its policy lets IAM decide.",
    "strict": "Its policy denies Eve.",
    "scoped": "Its policy denies Eve the values in app/prod, by their encryption context.",
    "closed": "Its policy allows only the administrator, so a grant admits Eve.",
    "aliased": "Eve is denied the keys with its alias, alias/restricted.",
}
RESTRICTED_ALIAS = "alias/restricted"
#: It names the strict key at first.
MOVING_ALIAS = "alias/moving"
#: What a value can name as its key, besides those of `KEYS`.
MOVING, DEFAULT = "moving", "default"

READS = ["ssm:GetParameter*", "secretsmanager:GetSecretValue"]
#: What a Deny usually names. It leaves GetParameterHistory open, except under a grant.
ORDINARY_READS = ["ssm:GetParameter", "ssm:GetParameters", "ssm:GetParametersByPath", "secretsmanager:GetSecretValue"]
USES_OF_KEYS = ["kms:Decrypt", "kms:Encrypt", "kms:GenerateDataKey*", "kms:ReEncrypt*", "kms:DescribeKey"]
#: As on AWS, a path read that a hand-written policy allows passes a Deny. So Eve gets it only by a grant.
NOT_FOR_EVE = ["iam:*", "sts:*", "kms:*", "ram:*", "ssm:GetParametersByPath"]
NOT_FOR_EVE += ["ssm:AddTagsToResource", "ssm:RemoveTagsFromResource", "ssm:PutResourcePolicy", "ssm:DeleteResourcePolicy"]
NOT_FOR_EVE += [f"secretsmanager:{name}" for name in ("TagResource", "UntagResource", "PutResourcePolicy", "DeleteResourcePolicy")]


class Guard(enum.Enum):
    NAME = enum.auto()
    TAG = enum.auto()
    ADMISSION = enum.auto()
    POLICY = enum.auto()
    TYPE = enum.auto()
    KEY = enum.auto()
    GRANT = enum.auto()
    #: Eve's read fails for none of these reasons.
    UNKNOWN = enum.auto()


class Place(str):
    """A parameter, a secret, or a folder of either, with its site: `home:/app/prod/db`, `other:app/prod/db` or `home:app/prod/`."""

    @property
    def site(self):
        return self.partition(":")[0]

    @property
    def name(self):
        return self.partition(":")[2]

    @property
    def is_parameter(self):
        return self.name.startswith("/")

    @property
    def noun(self):
        return "parameter" if self.is_parameter else "secret"

    @property
    def leaf(self):
        return self.rpartition("/")[2]

    @property
    def folder(self):
        return Place(self.rpartition("/")[0] + "/")

    @property
    def argument(self):
        """The name on a command line. There, only a prefix of secrets ends with a slash."""
        return self.name.rstrip("/") if self.is_parameter else self.name

    def at(self, site):
        return Place(f"{site}:{self.name}")

    def child(self, leaf):
        return Place(self + leaf)

    def covers(self, place):
        return place.startswith(self) if self.endswith("/") else place == self


class Servers(NamedTuple):
    """What all walks share."""

    cluster: Cluster
    vault: vault.Vault
    rotation: RotationFunction


@contextlib.contextmanager
def start_servers(program, nodes=1):
    with start_rotation_function() as rotation, start_cluster(program, nodes, rotation.url) as cluster, vault.Vault() as bao:
        yield Servers(cluster, bao, rotation)


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def statement(effect, action, resource="*", **condition):
    return {"Effect": effect, "Action": action, "Resource": resource} | ({"Condition": condition} if condition else {})


def arn_patterns(name):
    return [f"arn:aws:ssm:*:*:parameter/{name}", f"arn:aws:secretsmanager:*:*:secret:{name}"]


def resource_policy(resource, user):
    """Returns a policy that denies a user the reads of a parameter or secret."""
    action = "ssm:GetParameter*" if ":ssm:" in resource else "secretsmanager:GetSecretValue"
    return document(statement("Deny", action, resource, StringEquals={"aws:username": user}) | {"Principal": "*"})


def key_policy(account, kind):
    """Returns the first policy of a key of `KEYS`."""
    delegation = statement("Allow", "kms:*") | {"Principal": {"AWS": account}}
    if kind == "closed":
        return document(delegation | {"Condition": {"StringNotEquals": {"aws:username": [EVE, WITNESS]}}})

    def denial(**condition):
        return statement("Deny", "kms:Decrypt", StringEquals={"aws:username": [EVE, WITNESS]}, **condition) | {"Principal": "*"}

    if kind == "scoped":
        contexts = ["kms:EncryptionContext:PARAMETER_ARN", "kms:EncryptionContext:SecretARN"]
        return document(delegation, *(denial(StringLike={context: "*app/prod/*"}) for context in contexts))
    return document(delegation, denial()) if kind == "strict" else document(delegation)


def identity_policy(user, needs_grants=False):
    reads = ORDINARY_READS if needs_grants else READS
    statements = [] if needs_grants else [{"Effect": "Allow", "NotAction": NOT_FOR_EVE, "Resource": "*"}, statement("Allow", USES_OF_KEYS)]
    statements += [
        statement("Deny", "kms:Decrypt", **{"ForAnyValue:StringEquals": {"kms:ResourceAliases": RESTRICTED_ALIAS}}),
        statement("Deny", "kms:Decrypt", StringEquals={"aws:ResourceTag/restricted": "yes"}),
    ]
    if user == EVE:
        statements += [
            statement("Deny", reads, arn_patterns("app/private/*")),
            statement("Deny", reads, StringEquals={"aws:ResourceTag/restricted": "yes"}),
            statement("Deny", reads, arn_patterns("*/gated*"), StringNotEquals={"aws:ResourceTag/team": "eve"}),
            statement("Deny", "kms:Decrypt", StringLike={"kms:EncryptionContext:PARAMETER_ARN": "*/pin"}),
        ]
    return document(*statements)


class World:
    """New accounts in an empty cluster. Users and keys are created at their first use, because most walks need few of them."""

    account_numbers = itertools.count(500_000_000_000)

    def __init__(self, servers, directory, editor_directory):
        self.cluster, self.vault, self.rotation = servers
        self.directory, self.editor_directory = directory, editor_directory
        home, other = str(next(self.account_numbers)), str(next(self.account_numbers))
        self.accounts = {HOME: home, ABROAD: home, OTHER: other}
        self.marker_numbers = itertools.count(1)

        #: The sites that a step has used. The others are empty.
        self.used_sites = {HOME}
        self.access_keys = {}
        #: For a site and a name of `KEYS`, the ARN of the key.
        self.keys = {}
        #: For a site and the id of a secret's version, the names of all keys that it was seen under.
        self.keys_of_versions = collections.defaultdict(set)

        # What steps have done, and no observation reads.
        self.denied_folders = set()
        self.suspended_accounts = set()
        self.needs_grants = False
        self.is_offboarded = False
        #: Pairs of `read` or `write`, and a folder.
        self.grants = set()
        self.versions_max = None
        self.snapshot = self.backup = None
        self.stack = None

    def new_marker(self):
        return f"mark{next(self.marker_numbers):04}"

    def new_token(self):
        return str(uuid.uuid4())

    def region(self, site):
        return SECOND_REGION if site == ABROAD else HOME_REGION

    def is_suspended(self, site):
        return self.accounts.get(site) in self.suspended_accounts

    def arn(self, place):
        """That of a secret has wildcards for its suffix."""
        scope = f"{self.region(place.site)}:{self.accounts[place.site]}"
        if place.is_parameter:
            return f"arn:aws:ssm:{scope}:parameter{place.name}"
        return f"arn:aws:secretsmanager:{scope}:secret:{place.name}-??????"

    def call(self, user, site, action, **members):
        return self.cluster.client.call(self.caller(user, site), action, **members)

    def caller(self, user, site):
        self.used_sites.add(site)
        account = self.accounts[site]
        if user == ADMIN:
            return root_of(account, self.region(site))
        if (account, user) not in self.access_keys:
            self.access_keys[account, user] = self.create_user(OTHER if site == OTHER else HOME, user)
        return Caller(*self.access_keys[account, user], self.region(site))

    def create_user(self, site, user):
        self.call(ADMIN, site, "iam:CreateUser", UserName=user)
        self.call(ADMIN, site, "iam:PutUserPolicy", UserName=user, PolicyName="walk", PolicyDocument=identity_policy(user))
        return self.create_access_key(site, user)

    def create_access_key(self, site, user):
        created = self.call(ADMIN, site, "iam:CreateAccessKey", UserName=user)
        return [re.search(f"<{member}>(.*?)<", created)[1] for member in ("AccessKeyId", "SecretAccessKey")]

    def key_arn(self, site, name):
        if (site, name) not in self.keys:
            created = self.call(ADMIN, site, "kms:CreateKey", Policy=key_policy(self.accounts[site], name))
            self.keys[site, name] = created["KeyMetadata"]["Arn"]
            if alias := {"aliased": RESTRICTED_ALIAS, "strict": MOVING_ALIAS}.get(name):
                self.call(ADMIN, site, "kms:CreateAlias", AliasName=alias, TargetKeyId=self.keys[site, name])
        return self.keys[site, name]

    def key_id(self, place, name):
        """Returns what a request for this place calls a key, or None without a name."""
        if name == DEFAULT:
            return "alias/aws/ssm" if place.is_parameter else "alias/aws/secretsmanager"
        if name == MOVING:
            self.key_arn(place.site, "strict")
            return MOVING_ALIAS
        return name and self.key_arn(place.site, name)

    def key_name(self, key_id):
        """The inverse of `key_id`."""
        if key_id.endswith(MOVING_ALIAS):
            return MOVING
        return next((name for (_, name), arn in self.keys.items() if arn.endswith(key_id)), DEFAULT)

    def profile(self, user, site):
        """Writes a profile of the AWS CLI, and returns its name."""
        caller = self.caller(user, site)
        name = f"{user}-{site}-{caller.access_key}"
        settings = {"aws_access_key_id": caller.access_key, "aws_secret_access_key": caller.secret_key, "region": caller.region}
        settings["endpoint_url"] = self.cluster.endpoint

        with (self.directory / "config").open("a+") as config:
            config.seek(0)
            if f"[profile {name}]" not in config.read():
                config.write(f"[profile {name}]\n" + "".join(f"{setting} = {value}\n" for setting, value in settings.items()))
        return name

    def run(self, user, site, words):
        """Runs the program. Its editor replaces the text by the file `edited`."""
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": self.directory,
            "AWS_CONFIG_FILE": self.directory / "config",
            "AWS_PROFILE": self.profile(user, site),
            "AWS_ENDPOINT_URL": self.cluster.endpoint,
            "EDITOR": "cp edited",
            "XDG_RUNTIME_DIR": self.editor_directory,
        }
        environment |= {"BAO_ADDR": self.vault.url, "BAO_TOKEN": vault.TOKEN} if self.vault.url else {}
        command = [self.cluster.program, *words]
        return subprocess.run(command, env=environment, cwd=self.directory, input="", capture_output=True, text=True, timeout=SECONDS_MAX)


@contextlib.contextmanager
def new_world(servers):
    servers.cluster.reset()
    servers.vault.reset()
    # `edit` keeps its file on a tmpfs, and leaves it there after a failure.
    with tempfile.TemporaryDirectory(prefix="walk-") as directory, tempfile.TemporaryDirectory(dir="/dev/shm") as editor_directory:
        yield World(servers, pathlib.Path(directory), editor_directory)
