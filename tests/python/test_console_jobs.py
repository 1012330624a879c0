"""A team's jobs on values in the console: concurrent edits, versions, import, export, compare and copy."""

import json
import os
import pathlib
from urllib.parse import quote, unquote

import awkward_values as awkward
import pytest
from browser import Browser
from conftest import ACCOUNT, make_client

AXE = pathlib.Path(os.environ["LOCKSTEP_TEST_NODE_MODULES"]) / "axe-core/axe.min.js"
# `isOld` drops the condition, so that the node responds like one without conditional writes. `holds` delays the calls with that text,
# and `lacks` renames the operations with that text, so that the node does not know them.
NETWORK = """
const send = window.fetch;
window.fetch = async (url, options) => {
  if (network.isOld) delete options.headers?.['lockstep-if-match'];
  if (network.holds && options.headers?.['x-amz-target']?.includes(network.holds)) await new Promise((done) => (network.release = done));
  if (network.lacks && options.headers?.['x-amz-target']?.includes(network.lacks)) options.headers['x-amz-target'] += 'Unknown';
  const operation = options.headers?.['x-amz-target'] ?? new URLSearchParams(options.body).get('Action');
  if (/Put|Create/.test(operation)) network.lastWrite = operation;
  return send(url, options);
};
window.network = {};
"""
secrets, ssm, kms, iam = map(make_client, ["secretsmanager", "ssm", "kms", "iam"])
either_node = pytest.mark.parametrize("is_old", [False, True], ids=["conditional", "older-node"])


class User(Browser):
    def set(self, selector, text):
        self.run("arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new Event('input', { bubbles: true }))",
                 self.one(selector), text)

    def finish(self, button, inside="main"):
        """Presses a button, waits for its work, and returns the text of the page."""
        self.press(button, inside)
        self.wait_for(lambda: not self.all("[aria-busy]"))
        return self.run("return document.body.innerText")

    def job(self, room, job, path):
        self.open(f"{room}/~{job}?path={quote(path, safe='')}")

    def preview(self, room, path, text, replace=False):
        self.job(room, "import", path)
        self.set("[name=text]", text)
        if replace:
            self.press("Replace values that exist")
        return self.finish("Preview")

    def compare(self, room, source, destination):
        self.job(room, "compare", source)
        self.set("[name=to]", destination)
        return self.finish("Compare")

    def check_accessibility(self):
        violations = self.driver.execute_async_script("axe.run().then(({ violations }) => arguments[0](violations))")
        assert not [violation for violation in violations if violation["impact"] in ("serious", "critical")]


@pytest.fixture(scope="module")
def signed_in():
    user = User()
    try:
        user.sign_in().run(NETWORK)
        user.run(f"{AXE.read_text()}; window.axe = axe")
        yield user
    finally:
        user.driver.quit()


@pytest.fixture
def user(signed_in):
    yield signed_in
    signed_in.run("document.querySelector('dialog')?.remove(); window.network = {}")


def put(name, value, **settings):
    ssm.put_parameter(Name=name, Value=value, Overwrite=True, **{"Type": "SecureString", **settings})


def parameters(path):
    found = ssm.get_parameters_by_path(Path=path, Recursive=True, WithDecryption=True)["Parameters"]
    return {parameter["Name"].removeprefix(f"{path}/"): parameter["Value"] for parameter in found}


def secret(name):
    return secrets.get_secret_value(SecretId=name)["SecretString"]


class Policy:
    """The policy of a new key, a new secret, or a new managed policy."""

    def __init__(self, kind, name):
        self.kind = kind
        if kind == "keys":
            self.id = kms.create_key()["KeyMetadata"]["KeyId"]
        elif kind == "secrets":
            self.id = secrets.create_secret(Name=name)["Name"]
        else:
            self.id = iam.create_policy(PolicyName=name, PolicyDocument=self.text("First"))["Policy"]["Arn"]
        self.page = f"iam/policies/{quote(self.id, safe='')}" if kind == "iam" else f"{kind}/{self.id}/policy"

    def text(self, sid):
        statement = {"Sid": sid, "Effect": "Allow", "Action": "kms:*" if self.kind == "keys" else "secretsmanager:*", "Resource": "*"}
        if self.kind != "iam":
            statement["Principal"] = {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}
        return json.dumps({"Version": "2012-10-17", "Statement": [statement]})

    def write(self, sid):
        if self.kind == "keys":
            kms.put_key_policy(KeyId=self.id, Policy=self.text(sid))
        elif self.kind == "secrets":
            secrets.put_resource_policy(SecretId=self.id, ResourcePolicy=self.text(sid))
        else:
            iam.create_policy_version(PolicyArn=self.id, PolicyDocument=self.text(sid), SetAsDefault=True)

    def read(self):
        if self.kind == "keys":
            return kms.get_key_policy(KeyId=self.id)["Policy"]
        if self.kind == "secrets":
            return secrets.get_resource_policy(SecretId=self.id)["ResourcePolicy"]
        version = iam.get_policy(PolicyArn=self.id)["Policy"]["DefaultVersionId"]
        return unquote(iam.get_policy_version(PolicyArn=self.id, VersionId=version)["PolicyVersion"]["Document"])


@either_node
@pytest.mark.parametrize("kind", ["keys", "secrets", "iam"])
def test_saving_a_policy_does_not_undo_another_change(user, unique, kind, is_old):
    policy = Policy(kind, unique)
    user.run("network.isOld = arguments[0]", is_old)
    user.open(policy.page)
    user.set("textarea", policy.text("Mine"))
    policy.write("Theirs")
    for _ in range(2):
        assert "Theirs" in user.finish("Save policy")
    assert "Theirs" in policy.read()

    user.one("textarea").send_keys(" ")
    user.press("I have merged this change")
    user.finish("Save policy")
    assert "Mine" in policy.read()
    user.set("textarea", policy.text("Again"))
    user.finish("Save policy")
    assert "Again" in policy.read()
    assert user.run("return network.lastWrite").endswith("IfMatch") != is_old


def test_a_conflict_deletes_no_version_of_a_policy(user, unique):
    policy = Policy("iam", unique)
    for sid in "ABCD":
        policy.write(sid)
    user.open(policy.page)
    user.finish("Save policy")
    iam.set_default_policy_version(PolicyArn=policy.id, VersionId="v2")
    assert "Not stored" in user.finish("Delete v1 and save", "dialog")
    assert len(iam.list_policy_versions(PolicyArn=policy.id)["Versions"]) == 5


@either_node
@pytest.mark.parametrize("room", ["secrets", "parameters"])
def test_an_edit_that_is_overtaken_in_flight_keeps_both_values(user, unique, room, is_old):
    name = f"/{unique}/a"
    submit = "Store" if room == "secrets" else "Save as a new version"

    def stored():
        return secret(name) if room == "secrets" else parameters(f"/{unique}")["a"]

    put(name, "first")
    secrets.create_secret(Name=name, SecretString="first")
    user.open(f"{room}/{quote(name, safe='')}")
    user.press("Edit…")
    user.set("[name=value]", "mine")
    user.finish("Review changes", "dialog")
    user.run("window.network = { holds: '.Put', isOld: arguments[0] }", is_old)
    user.press(submit, "dialog")
    user.wait_for(lambda: user.run("return 'release' in network"))
    put(name, "theirs")
    secrets.put_secret_value(SecretId=name, SecretString="theirs")
    user.run("network.holds = false; network.release()")
    user.sees("got another value")
    assert stored() == "theirs"

    assert "theirs" in user.finish("Compare it with the new value", "dialog")
    user.finish(submit, "dialog")
    assert stored() == "mine"
    assert user.run("return network.lastWrite").endswith("IfMatch") != is_old


def test_a_rollback_does_not_store_a_secure_string_unencrypted(user, unique):
    put(unique, "hidden")
    put(unique, "plain", Type="String")
    user.open(f"parameters/{unique}")
    user.press("Roll back…")
    user.finish("Review changes", "dialog")
    assert "unencrypted" in user.finish("Save as a new version", "dialog")
    assert ssm.get_parameter(Name=unique)["Parameter"]["Value"] == "plain"


@pytest.mark.parametrize("is_other_key", [False, True])
def test_a_rollback_keeps_the_key_of_its_value(user, unique, is_other_key):
    strict, other = (kms.create_key()["KeyMetadata"]["Arn"] for _ in range(2))
    put(unique, "first", KeyId=strict)
    put(unique, "second", KeyId=other if is_other_key else "alias/aws/ssm")
    user.open(f"parameters/{unique}")
    user.press("Roll back…")
    user.finish("Review changes", "dialog")
    if is_other_key:
        assert "another customer managed key" in user.finish("Save as a new version", "dialog")
    else:
        user.press("Save as a new version")
        user.wait_for(lambda: not user.all("dialog[open]"))
    [described] = ssm.describe_parameters(ParameterFilters=[{"Key": "Name", "Values": [unique]}])["Parameters"]
    value = ssm.get_parameter(Name=unique, WithDecryption=True)["Parameter"]["Value"]
    assert (value, described["KeyId"]) == (("second", other) if is_other_key else ("first", strict))


def test_a_version_has_an_author_and_can_be_destroyed(user, unique):
    leaked = secrets.create_secret(Name=unique, SecretString="leaked")["VersionId"]
    secrets.put_secret_value(SecretId=unique, SecretString="new")
    user.open(f"secrets/{unique}")
    assert user.one(".line").text.count("by root") == 2
    user.finish("Destroy…")
    assert secrets.get_secret_value(SecretId=unique, VersionId=leaked)
    user.one("[name=understood]").click()
    user.finish("Destroy", "dialog")
    assert leaked not in user.one(".line").text
    with pytest.raises(secrets.exceptions.InvalidRequestException, match="destroyed"):
        secrets.get_secret_value(SecretId=unique, VersionId=leaked)
    assert secret(unique) == "new"


@pytest.mark.parametrize("form", ["env", "json", "yaml"])
def test_an_export_imports_to_the_same_values(user, unique, tmp_path, form):
    rng = awkward.generator(form)
    values = {f"v{number}": awkward.text(rng, without="}\0") for number in range(12)} | {"__proto__": "it's\r\n$x"}
    for name, value in values.items():
        put(f"/{unique}/{name}", value)
    user.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(tmp_path)})
    user.job("parameters", "export", f"/{unique}")
    user.set("[name=format]", form)
    assert "Exported 13 parameters" in user.finish("Download")
    file = tmp_path / f"{unique}.{form}"
    user.wait_for(lambda: file.exists() and file.stat().st_size)

    user.job("secrets", "import", unique)
    user.one("[type=file]").send_keys(str(file))
    user.wait_for(lambda: user.one("[name=text]").get_property("value"))
    assert "lockstep import --from-vault" in user.finish("Preview")
    user.finish("Store 13 members")
    assert json.loads(secret(unique)) == values


def test_json_keeps_the_names_and_types_of_members(user, unique, tmp_path):
    members = {"a b": "1", "port": 1, "db": {"hosts": ["a", None]}}
    user.preview("secrets", unique, json.dumps(members))
    user.finish("Store 3 members")
    assert json.loads(secret(unique)) == members

    user.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(tmp_path)})
    user.job("secrets", "export", unique)
    user.set("[name=format]", "json")
    user.finish("Download")
    file = tmp_path / f"{unique}.json"
    user.wait_for(lambda: file.exists() and file.stat().st_size)
    assert json.loads(file.read_text()) == members


def test_an_export_that_would_lose_a_value_is_rejected(user, unique):
    secrets.create_secret(Name=unique, SecretString='{"a/b": "1", "a_b": "2"}')
    secrets.create_secret(Name=f"{unique}/bytes", SecretBinary=b"\xff")
    for path, reason in [(unique, "would both be a_b"), (f"{unique}/", "bytes is binary"), (f"{unique}/none/", "no values in")]:
        user.job("secrets", "export", path)
        assert reason in user.finish("Download")


def test_a_file_is_read_and_written_in_a_dialect(user, unique, tmp_path):
    assert "line 2 (db-url): read differently by" in user.preview("parameters", f"/{unique}", "WORD=a\ndb-url=${WORD}")
    user.set("[name=dialect]", "compose")
    assert "read differently by" not in user.finish("Preview")
    user.check_accessibility()
    user.finish("Store 2 parameters")
    assert parameters(f"/{unique}") == {"WORD": "a", "db-url": "a"}

    user.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(tmp_path)})
    user.job("parameters", "export", f"/{unique}")
    user.set("[name=dialect]", "sh")
    assert 'Renamed "db-url" to db_url' in user.finish("Download")
    file = tmp_path / f"{unique}.env"
    user.wait_for(lambda: file.exists() and file.stat().st_size)
    assert file.read_text() == "WORD='a'\ndb_url='a'\n"

    user.set("[name=format]", "json")
    assert f"as {unique}.json" in user.finish("Download")


def test_an_import_keeps_the_rest_of_a_secret(user, unique):
    secrets.create_secret(Name=unique, SecretString='{"id": 1.10, "port": 1}\n')
    assert "nothing to store" in user.preview("secrets", unique, "port=2")
    user.preview("secrets", unique, "port=2\nnew=", replace=True)
    user.finish("Store 2 members")
    assert secret(unique) == '{"id": 1.10, "port": 2,"new":""}\n'


def test_an_import_is_validated_first_and_is_conditional(user, unique):
    path = f"/{unique}"
    assert "double braces" in user.preview("parameters", path, "a=1\nb={{x}}")
    assert not user.all("button.primary:not(form *)")
    put(f"{path}/a", "first")
    user.preview("parameters", path, "a=1\nb=2", replace=True)
    for name in "ab":
        put(f"{path}/{name}", "theirs")
    assert "changed since the preview" in user.finish("Store 2 parameters")
    assert parameters(path) == {"a": "theirs", "b": "theirs"}


def test_a_form_that_changes_during_the_read_gets_no_preview(user, unique):
    user.job("parameters", "import", f"/{unique}/prod")
    user.set("[name=text]", "a=1")
    user.run("network.holds = '.ImportValues'")
    user.press("Preview")
    user.wait_for(lambda: user.run("return 'release' in network"))
    user.set("[name=folder]", f"/{unique}/staging")
    user.run("network.holds = false; network.release()")
    user.wait_for(lambda: not user.all("[aria-busy]"))
    assert not user.all("main table")
    assert f"/{unique}/staging/a" in user.finish("Preview")


def test_a_preview_is_void_if_a_parameter_was_created_again(user, unique):
    key = kms.create_key()["KeyMetadata"]["Arn"]
    for name in "ab":
        put(f"/{unique}/{name}", "first", KeyId=key)
    user.preview("parameters", f"/{unique}", "a=hidden\nb=hidden", replace=True)
    ssm.delete_parameter(Name=f"/{unique}/a")
    put(f"/{unique}/a", "plain", Type="String")
    assert "changed since the preview" in user.finish("Store 2 parameters")
    assert parameters(f"/{unique}") == {"a": "plain", "b": "first"}

    user.preview("parameters", f"/{unique}", "b=hidden", replace=True)
    user.finish("Store 1 parameter")
    (kept,) = ssm.describe_parameters(ParameterFilters=[{"Key": "Name", "Values": [f"/{unique}/b"]}])["Parameters"]
    assert (kept["Version"], kept["KeyId"]) == (2, key)


def test_a_writer_who_may_not_read_leaves_a_secure_string_encrypted(unique):
    put(f"/{unique}/a", "first", Tier="Advanced")
    policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "ssm:PutParameter", "Resource": "*"}]}
    iam.create_user(UserName=unique)
    iam.put_user_policy(UserName=unique, PolicyName="write", PolicyDocument=json.dumps(policy))
    key = iam.create_access_key(UserName=unique)["AccessKey"]
    writer = User()
    try:
        writer.sign_in(key["AccessKeyId"], key["SecretAccessKey"]).preview("parameters", f"/{unique}", "a=1\nb=2", replace=True)
        writer.run("arguments[0].click()", writer.one("[name=secret]"))
        assert "You may not read these parameters" in writer.finish("Preview")
        writer.finish("Store 2 parameters")
    finally:
        writer.driver.quit()
    assert parameters(f"/{unique}") == {"a": "1", "b": "2"}
    assert [ssm.get_parameter(Name=f"/{unique}/{name}")["Parameter"]["Type"] for name in "ab"] == ["SecureString", "String"]


def test_paths_are_compared_with_hidden_values_and_copied(user, unique):
    staging, prod = f"/{unique}/staging", f"/{unique}/prod"
    before = {"same": "x", "password": "hunter2", "extra": "x"}
    for name, value in before.items():
        put(f"{prod}/{name}", value)
    settings = {"Type": "StringList", "Tier": "Advanced", "Description": "kept"}
    put(f"{staging}/db/hosts", "a,b", **settings)
    put(f"{staging}/same", "x")
    put(f"{staging}/password", "hunter1", Type="String")
    assert "3 different, 1 equal" in user.compare("parameters", staging, prod)
    user.press("Select all")
    assert "no longer be encrypted" in user.finish("Preview the copy")
    assert "hunter" not in user.driver.page_source
    assert "hunter2" in user.finish("Show values")
    user.check_accessibility()

    user.press("password")
    user.finish("Preview the copy")
    assert parameters(prod) == before
    user.finish("Store 1 parameter")
    assert parameters(prod) == before | {"db/hosts": "a,b"}
    (copied,) = ssm.describe_parameters(ParameterFilters=[{"Key": "Name", "Values": [f"{prod}/db/hosts"]}])["Parameters"]
    assert settings.items() <= copied.items()


def test_a_folder_of_secrets_is_copied(user, unique):
    secrets.create_secret(Name=f"{unique}/a/bytes", SecretBinary=b"\xff")
    secrets.create_secret(Name=f"{unique}/a/text", SecretString="x")
    secrets.create_secret(Name=f"{unique}/b/text")
    user.compare("secrets", f"{unique}/a/", f"{unique}/b/")
    user.finish("Preview the copy")
    user.finish("Store 2 secrets")
    assert "0 different, 2 equal" in user.finish("Compare")
    assert secrets.get_secret_value(SecretId=f"{unique}/b/bytes")["SecretBinary"] == b"\xff"


def test_a_folder_of_secrets_takes_all_their_names(user, unique):
    user.preview("secrets", f"{unique}/", '{"a+b=c@d": "1"}')
    user.finish("Store 1 secret")
    assert secret(f"{unique}/a+b=c@d") == "1"


@pytest.mark.parametrize("text", ["a=1\nb", "a=1\nb={{x}}"], ids=["syntax", "value"])
def test_an_error_names_the_file_until_its_text_is_edited(user, unique, tmp_path, text):
    (tmp_path / "shop.env").write_text(text)
    user.job("parameters", "import", f"/{unique}")
    user.one("[type=file]").send_keys(str(tmp_path / "shop.env"))
    user.wait_for(lambda: user.one("[name=text]").get_property("value"))
    assert "shop.env: line 2" in user.finish("Preview")
    user.set("[name=text]", f"\n{text}")
    shown = user.finish("Preview")
    assert "line 3" in shown and "shop.env:" not in shown


def test_a_copy_names_the_guards_that_it_does_not_carry(user, unique):
    secrets.create_secret(Name=f"{unique}/a/db", SecretString="x", Tags=[{"Key": "team", "Value": "dba"}])
    user.compare("secrets", f"{unique}/a/", f"{unique}/b/")
    assert 'tag "team" is not carried' in user.finish("Preview the copy")
    user.press("Select none")
    assert "Select the values" in user.finish("Preview the copy")


def test_an_older_node_must_be_upgraded(user, unique):
    put(f"/{unique}/a", "1")
    user.run("network.lacks = 'Values'")
    assert "must be upgraded" in user.preview("parameters", f"/{unique}", "b=2")
    assert "must be upgraded" in user.compare("parameters", f"/{unique}", "/other")
    user.job("parameters", "export", f"/{unique}")
    assert "must be upgraded" in user.finish("Download")
