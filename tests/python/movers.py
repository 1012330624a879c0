"""The commands and operations that move values, their sources, and the guards that each has to carry."""

import collections
import json
import os
import subprocess
from collections.abc import Callable
from typing import NamedTuple

import hvac
import mover_guards as guards
from botocore.credentials import Credentials
from conftest import REGION
from documents import PROGRAM
from mover_guards import new_marker
from mover_proxy import PROXY_ENDPOINT
from plain_wire import post
from waiting import SECONDS_MAX

PARAMETER, SECRET = "parameter", "secret"
#: The members of one JSON secret. A run moves only one such secret.
MEMBERS = "members"

KEY_GUARDS = {guards.KEY_POLICY, guards.ALIAS, guards.MOVED_ALIAS, guards.EARLIER_KEY}


class Source:
    """Where the values of a case come from. Its methods take a `Value` of `mover_oracle`."""

    #: The guards that it can have.
    possible_guards = guards.GUARDS
    #: Those that options ask for, so that all values of a run have them.
    option_guards = ()
    #: The last part of the destination's path.
    directory = "app"

    def __init__(self, case):
        self.case = case

    def key(self):
        """Returns the `--key` of a run, or None."""
        guard = self.case.values[0].guard
        return guard.key_option(self.case.home) if guard in self.option_guards and guard.key_option else None


class OtherPath(Source):
    """Parameters or secrets in the destination's own account."""

    directory = "copy"

    def __init__(self, case):
        super().__init__(case)
        #: For each value and version, its marker if the denied user cannot read it. No guard of a source changes.
        self.hidden_markers = collections.defaultdict(dict)

    def account(self):
        return self.case.home

    def resource(self, value):
        return self.case.resource(self.account(), f"{self.case.name}/app/{value.name}")

    def create(self, value):
        resource, first = self.resource(value), new_marker()
        involved = {value.guard, value.change}
        is_advanced = guards.RESOURCE_POLICY in involved
        resource.create(first, is_encrypted=not is_advanced and guards.TYPE not in involved, is_advanced=is_advanced)
        assert resource.read(resource.account.denied) == first, "only the guard may stop the user"

        self.write(value)
        if self.case.has_lax_source and value.change is guards.TAG:
            resource.tag(guards.UNRESTRICTED)
        if self.case.has_lax_source and value.change is guards.RESOURCE_POLICY and self.can_carry_policy(value):
            resource.attach_deny("nobody")
        if value.guard:
            self.protect(value, resource)
            assert self.hidden(value), f"the {value.guard.name} has no effect in the source"

    def can_carry_policy(self, value):
        # These guards move a parameter to the AWS managed key. It keeps its policy then, but no copy under that key can get one.
        has_default_key = value.guard in (guards.TYPE, guards.EARLIER_KEY)
        return not (self.case.rejects_policies or (has_default_key and self.case.mover.run is copy_with_guards))

    def protect(self, value, resource):
        value.guard.apply(resource, new_marker())

    def write(self, value):
        self.resource(value).write(new_marker())

    def current(self, value):
        return self.resource(value).read(self.account().root)

    def hidden(self, value):
        """Returns the markers that the denied user cannot read in the source."""
        resource = self.resource(value)
        markers = self.hidden_markers[value.name]
        for version in set(resource.versions()) - set(markers):
            is_hidden = resource.read(self.account().denied, version) is None
            markers[version] = resource.read(self.account().root, version) if is_hidden else None
        return set(markers.values()) - {None}


class Aws(OtherPath):
    """Another account, which has the same users."""

    directory = "app"

    def account(self):
        return self.case.abroad

    def protect(self, value, resource):
        super().protect(value, resource)
        # Users and their policies are moved before the values.
        if value.guard is guards.IDENTITY_POLICY:
            self.case.home.deny_arn(value.copy.arn_pattern)


class Vault(Source):
    """OpenBao. The denied user's token reads only what has no guard. The guard says what is to protect the copy."""

    possible_guards = (guards.IDENTITY_POLICY, guards.KEY_POLICY, guards.TAG, guards.ALIAS)
    option_guards = (guards.KEY_POLICY, guards.ALIAS)

    def __init__(self, case):
        super().__init__(case)
        bao = case.world.bao
        bao.sys.create_or_update_policy(case.name, f'path "secret/data/{case.name}/app/open*" {{ capabilities = ["read"] }}')
        token = bao.auth.token.create(policies=[case.name])["auth"]["client_token"]
        self.engine = bao.secrets.kv.v2
        self.denied = hvac.Client(url=bao.url, token=token).secrets.kv.v2
        self.markers = {}

    def path(self, value):
        return f"{self.case.name}/app/{value.name}"

    def create(self, value):
        self.write(value)
        self.write(value)
        if value.guard is guards.TAG:
            self.engine.update_metadata(self.path(value), custom_metadata={"restricted": "yes"})
        elif self.case.has_lax_source and value.change is guards.TAG:
            self.engine.update_metadata(self.path(value), custom_metadata={"restricted": "no"})
        assert bool(self.hidden(value)) == bool(value.guard)

    def write(self, value):
        self.markers.setdefault(value.name, []).append(new_marker())
        self.engine.create_or_update_secret(self.path(value), {"password": self.current(value)})

    def current(self, value):
        return self.markers[value.name][-1]

    def hidden(self, value):
        try:
            self.denied.read_secret_version(self.path(value), raise_on_deleted_version=True)
        except hvac.exceptions.Forbidden:
            return set(self.markers[value.name])
        return set()


class File(Source):
    """A .env file. The denied user has none of the settings for which the options ask for a guard."""

    possible_guards = option_guards = (guards.KEY_POLICY, guards.ALIAS, guards.TYPE)

    def __init__(self, case):
        super().__init__(case)
        self.markers = {}

    def write(self, value):
        self.markers.setdefault(value.name, []).append(new_marker())

    create = write

    def current(self, value):
        return self.markers[value.name][-1]

    def hidden(self, value):
        return set(self.markers[value.name]) if value.guard else set()

    def text(self):
        return "".join(f"{'password' if self.case.kind == MEMBERS else value.name}={self.current(value)}\n" for value in self.case.values)

    def parameter_type(self):
        """Returns the type to ask for, or None for the default, SecureString."""
        return "String" if self.case.kind == PARAMETER and not self.case.values[0].guard else None


class Outcome(NamedTuple):
    code: int
    #: Standard error, or the notes and the error of an operation.
    told: str


def path_of(case, directory):
    path = f"{case.name}/{directory}"
    return {PARAMETER: f"/{path}", SECRET: f"{path}/", MEMBERS: f"{path}/{case.values[0].name}"}[case.kind]


def option(name, value):
    return [name, value] if value else []


def run_program(case, run, arguments, overwrites):
    credentials = case.directory / "credentials"
    profile = "[{}]\naws_access_key_id={}\naws_secret_access_key=the-proxy-signs\naws_session_token={}\n"
    accounts = {"default": case.home, "aws": case.abroad}
    credentials.write_text("".join(profile.format(name, account.root.access_key, run.token) for name, account in accounts.items()))

    environment = {"HOME": str(case.directory), "XDG_STATE_HOME": str(case.directory / "state"), "PATH": os.environ["PATH"],
                   "AWS_SHARED_CREDENTIALS_FILE": str(credentials), "AWS_ENDPOINT_URL": PROXY_ENDPOINT, "AWS_REGION": REGION,
                   "BAO_ADDR": case.world.bao.url, "BAO_TOKEN": case.world.bao.token}
    words = [PROGRAM, *arguments, *(["--overwrite"] if overwrites else [])]
    with subprocess.Popen(words, env=environment, cwd=case.directory, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
        run.kill = process.kill
        try:
            _, told = process.communicate(timeout=SECONDS_MAX)
        finally:
            process.kill()
    return Outcome(process.returncode, told.decode())


def aws_selection(case):
    selection = "--path" if case.kind == PARAMETER else "--secrets"
    return ["--from-profile", "aws", "--from-endpoint", PROXY_ENDPOINT, selection, path_of(case, "app")]


def import_from_aws(case, run, overwrites):
    return run_program(case, run, ["import", "--from-aws", *aws_selection(case)], overwrites)


def mirror(case, run, _):
    return run_program(case, run, ["mirror", "--once", *aws_selection(case)], overwrites=False)


def import_from_vault(case, run, overwrites):
    arguments = ["import", "--from-vault", f"secret/{path_of(case, 'app')}", *option("--key", case.source.key())]
    return run_program(case, run, arguments, overwrites)


def noun(case):
    return "parameter" if case.kind == PARAMETER else "secret"


def import_file(case, run, overwrites):
    (case.directory / "settings.env").write_text(case.source.text())
    options = [*option("--key", case.source.key()), *option("--type", case.source.parameter_type())]
    return run_program(case, run, [noun(case), "import", path_of(case, "app"), "settings.env", *options], overwrites)


def copy(case, run, overwrites, *options):
    return run_program(case, run, [noun(case), "copy", path_of(case, "app"), path_of(case, "copy"), *options], overwrites)


def copy_with_guards(case, run, overwrites):
    return copy(case, run, overwrites, "--with-guards")


def import_values(case, run, overwrites):
    """Calls ImportValues as the console does: a dry run, whose notes the user sees, and then the import with its token."""
    request = {"Kind": noun(case).title(), "Path": path_of(case, case.source.directory), "Overwrite": overwrites}
    if isinstance(case.source, File):
        request |= {"Text": case.source.text(), "KeyId": case.source.key(), "ParameterType": case.source.parameter_type()}
    else:
        request |= {"SourcePath": path_of(case, "app")}

    def call(**members):
        headers = {"x-amz-target": "LockstepImport.ImportValues"}
        body = json.dumps({name: member for name, member in (request | members).items() if member}).encode()
        response = post(PROXY_ENDPOINT, Credentials(case.home.root.access_key, "the-proxy-signs", run.token), "lockstep", headers, body)
        return response.status == 200, json.loads(response.body)

    has_succeeded, preview = call(DryRun=True)
    if not has_succeeded:
        return Outcome(1, str(preview))
    has_succeeded, response = call(PreviewToken=preview.get("PreviewToken"))
    return Outcome(0 if has_succeeded else 1, "\n".join([*preview.get("Notes", []), "" if has_succeeded else str(response)]))


class Mover(NamedTuple):
    name: str
    #: Takes the case, the proxy's run, and whether to overwrite.
    run: Callable[..., Outcome]
    source: type[Source]
    kinds: tuple[str, ...]
    #: The guards of the source that it may drop if it names them. No note excuses the loss of another.
    may_drop: set[guards.Guard]
    #: The guards of a copy that it may remove when it overwrites, if it names them.
    may_remove: set[guards.Guard] = frozenset()
    #: Those that it may also drop from a parameter.
    may_drop_from_parameters: set[guards.Guard] = frozenset()
    #: True if it tells a copy that was deleted from one that it has not made yet.
    remembers: bool = False
    always_overwrites: bool = False
    #: False if the node makes the writes, so that no proxy can turn them into single calls.
    has_single_calls: bool = True

    def rejects_policies(self, kind, is_node_old):
        """True if it would have to create a parameter before its policy. It must then store nothing."""
        return self.run is copy_with_guards and kind == PARAMETER and is_node_old


ALL_KINDS = (PARAMETER, SECRET, MEMBERS)
#: Carrying this would need a permission that the released commands do not.
NEEDS_NEW_PERMISSION = {guards.RESOURCE_POLICY}
TAGS_AND_POLICY = {guards.TAG, guards.RESOURCE_POLICY}
#: An import that overwrites makes these what they are in AWS.
AS_IN_AWS = {*TAGS_AND_POLICY, guards.TYPE}
#: A plain copy carries only the type. No copy can carry an identity policy that names the source's path.
STAYS_AT_PATH = {guards.IDENTITY_POLICY, *TAGS_AND_POLICY, *KEY_GUARDS}
#: A value's description has only the alias by which it was encrypted, not the key that the alias named then.
CANNOT_BE_SEEN = {guards.IDENTITY_POLICY, guards.MOVED_ALIAS}

MOVERS = [
    # No key can leave AWS.
    Mover("import-aws", import_from_aws, Aws, (PARAMETER, SECRET), KEY_GUARDS, AS_IN_AWS, NEEDS_NEW_PERMISSION, remembers=True),
    Mover("mirror", mirror, Aws, (PARAMETER, SECRET), KEY_GUARDS, AS_IN_AWS, NEEDS_NEW_PERMISSION, always_overwrites=True),
    Mover("import-vault", import_from_vault, Vault, (SECRET,), {guards.IDENTITY_POLICY}, {guards.TAG}, remembers=True),
    Mover("import-file", import_file, File, ALL_KINDS, set()),
    Mover("copy", copy, OtherPath, ALL_KINDS, STAYS_AT_PATH),
    Mover("copy-with-guards", copy_with_guards, OtherPath, ALL_KINDS, CANNOT_BE_SEEN, TAGS_AND_POLICY | KEY_GUARDS),
    Mover("console-file", import_values, File, ALL_KINDS, set(), has_single_calls=False),
    Mover("console-copy", import_values, OtherPath, ALL_KINDS, STAYS_AT_PATH, has_single_calls=False),
]
