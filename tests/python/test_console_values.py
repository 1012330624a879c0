"""The console changes only what the user changed: a value survives every editor and importer byte for byte, or is rejected with
the reason. The values are random, and LOCKSTEP_TEST_SEED repeats a run."""

import base64
import json
import re
from urllib.parse import quote, unquote

import awkward_values as awkward
import pytest
from browser import Browser
from conftest import ACCOUNT, ENDPOINT, REGION, make_client
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

ROUNDS = range(3)
PASSWORD = "[A-Za-z0-9]{32}"
secrets, ssm, kms, iam = map(make_client, ["secretsmanager", "ssm", "kms", "iam"])


class User(Browser):
    """Edits with the keyboard and the clipboard."""

    def shortcut(self, letter):
        ActionChains(self.driver, duration=0).key_down(Keys.CONTROL).send_keys(letter).key_up(Keys.CONTROL).perform()

    def paste(self, box, text, after=None):
        """Replaces the content of a box, or inserts the text after a part of its value."""
        self.driver.execute_async_script("navigator.clipboard.writeText(arguments[0]).then(arguments[1])", text)
        self.run("const [box, at] = arguments; box.focus(); if (at === null) box.select(); else box.setSelectionRange(at, at)",
                 box, None if after is None else len(after.encode("utf-16-le")) // 2)
        self.shortcut("v")

    def clipboard(self):
        return self.driver.execute_async_script("navigator.clipboard.readText().then(arguments[0])")

    def pair(self, key):
        """The box with the value of a key."""
        keys = self.run("return [...document.querySelectorAll('[data-key]')].map((box) => box.value === arguments[0])", key)
        return self.all("[data-value]")[keys.index(True)]

    def edit(self, page):
        self.open(page)
        self.press("Edit…")
        self.one("dialog")

    def submit(self, text="Store"):
        """Submits a dialog. Returns its error, or None if it closes."""
        if self.one("dialog button.primary").text == "Review changes":
            self.confirm_invalid_json()
            if problem := self.outcome("Review changes", "dialog"):
                return problem
        self.press(text, "dialog")
        self.wait_for(lambda: not self.all("dialog form[aria-busy]"))
        self.wait_for(lambda: not self.all("dialog") or self.all("dialog .problem"))
        return self.problem()

    def confirm_invalid_json(self):
        """Random text can begin like JSON."""
        self.run("document.querySelector('label:not([hidden]) > [name=invalid]:not(:checked)')?.click()")

    def problem(self):
        return " ".join(one.text for one in self.all(".problem")) or None

    def generate(self):
        self.press("Generate a password")
        self.wait_for(lambda: not self.all("[aria-busy]"))

    def outcome(self, press, inside="body"):
        """Presses a button, and waits for its work. Returns the error, if there is one."""
        self.press(press, inside)
        self.wait_for(lambda: not self.all("[aria-busy]"))
        return self.problem()


@pytest.fixture(scope="module")
def signed_in():
    user = User()
    try:
        permissions = ["clipboardReadWrite", "clipboardSanitizedWrite"]
        user.driver.execute_cdp_cmd("Browser.grantPermissions", {"origin": ENDPOINT, "permissions": permissions})
        yield user.sign_in()
    finally:
        user.driver.quit()


@pytest.fixture
def user(signed_in):
    yield signed_in
    signed_in.run("document.querySelector('dialog')?.close()")


@pytest.fixture
def rng(request):
    return awkward.generator(request.node.name)


def edit_secret(user, name, **value):
    secrets.create_secret(Name=name, **value)
    user.edit(f"secrets/{name}")


def secret(name):
    found = secrets.get_secret_value(SecretId=name)
    return found.get("SecretString", found.get("SecretBinary"))


def parameter(name):
    (described,) = ssm.describe_parameters(ParameterFilters=[{"Key": "Name", "Values": [name]}])["Parameters"]
    return described | ssm.get_parameter(Name=name, WithDecryption=True)["Parameter"]


def test_editing_one_pair_keeps_the_line_breaks_of_another(user, unique):
    edit_secret(user, unique, SecretString=r'{"user":"a","key":"one\ntwo"}')
    user.pair("user").send_keys("b")
    assert user.submit() is None
    assert secret(unique) == r'{"user":"ab","key":"one\ntwo"}'


@pytest.mark.parametrize("number", ROUNDS)
def test_editing_a_pair_keeps_every_other_byte(user, rng, unique, number):
    before, after = awkward.around(rng, "user")
    head, added, tail = awkward.text(rng), f"@{awkward.text(rng)}@", awkward.text(rng)
    before, after = before + awkward.string(rng, head)[:-1], awkward.string(rng, tail)[1:] + after
    edit_secret(user, unique, SecretString=before + after)
    for view in ("Plaintext", "Key/value pairs")[:2 * (number % 2)]:
        user.press(view)
    user.paste(user.pair("user"), added, after=head)
    assert user.submit() is None
    assert secret(unique) == before + json.dumps(added, ensure_ascii=False)[1:-1] + after


@pytest.mark.parametrize("number", ROUNDS)
def test_editing_plaintext_keeps_every_other_byte(user, rng, unique, number):
    head, added, tail = awkward.text(rng) + "\r\n", awkward.text(rng), awkward.text(rng)
    edit_secret(user, unique, SecretString=head + tail)
    user.press("Key/value pairs")
    assert "not a JSON object" in user.problem()
    user.paste(user.one("[name=value]"), added, after=head)
    user.shortcut("a")
    user.shortcut("c")
    assert user.clipboard() == head + added + tail
    assert user.submit() is None
    assert secret(unique) == head + added + tail


@pytest.mark.parametrize("number", range(4))
def test_a_generated_password_replaces_only_the_password(user, rng, unique, number):
    before, after = awkward.around(rng, "password") if number else ('{"host":"db","port":5432,"password":', "}")
    edit_secret(user, unique, SecretString=f'{before}"x"{after}')
    user.press("Plaintext" if number % 2 else "Key/value pairs")
    user.generate()
    assert user.submit() is None
    assert re.fullmatch(f'{re.escape(before)}"{PASSWORD}"{re.escape(after)}', secret(unique))


@pytest.mark.parametrize(("stored", "expected", "reason"), [
    ('{"token_url": "u", "host": "db"}', f'{{"token_url": "u", "host": "db", "password": "{PASSWORD}"}}', None),
    ("hunter2", PASSWORD, None),
    ('{"a_pass":"1","b_pass":"2"}', None, "both hold a password"),
    ("user=app\npassword=x", None, "more than a password"),
    ("Server=db;Uid=sa;Pwd=x", None, "more than a password"),
    ("admin:hunter2", None, "more than a password"),
], ids=["no-password", "only-a-password", "two-passwords", "other-text", "connection-string", "login"])
def test_a_generated_password_replaces_nothing_else(user, unique, stored, expected, reason):
    edit_secret(user, unique, SecretString=stored)
    user.generate()
    assert reason in user.problem() if reason else user.problem() is None
    assert user.submit() is None
    assert re.fullmatch(expected or re.escape(stored), secret(unique))


def test_pairs_are_added_and_removed_or_rejected(user, unique):
    edit_secret(user, unique, SecretString='{\n  "gone": 1,\n  "port": 5432,\n  "id": 1.10\n}\n')
    user.one("[aria-label='Remove this pair']").click()
    user.press("Add row")
    key, value = user.all("[data-key]")[-1], user.all("[data-value]")[-1]
    value.send_keys("v")
    assert "has no key" in user.submit()
    user.paste(key, "id")
    assert "twice" in user.submit()
    user.paste(key, "__proto__")
    user.paste(user.pair("port"), "54x")
    assert "not JSON" in user.submit()
    user.paste(user.pair("port"), "5433")
    assert user.submit() is None
    assert secret(unique) == '{\n  "port": 5433,\n  "id": 1.10,\n  "__proto__": "v"\n}\n'


def test_a_binary_secret_stays_binary(user, rng, unique):
    edit_secret(user, unique, SecretBinary=b"\x00\x01\xfe")
    assert user.submit() is None
    assert secret(unique) == b"\x00\x01\xfe"
    user.press("Retrieve secret value")
    user.one("[aria-label='Copy value']").click()
    assert user.wait_for(lambda: "Copied" in user.one(".notice").text and user.clipboard()) == "AAH+"

    user.edit(f"secrets/{unique}")
    user.paste(user.one("[name=value]"), "AAH+ (base64)")
    assert "not base64" in user.submit()
    other = rng.randbytes(100)
    user.paste(user.one("[name=value]"), base64.encodebytes(other).decode())
    assert user.submit() is None
    assert secret(unique) == other
    assert base64.b64encode(other).decode()[:20] not in user.one(".command code").text


def test_an_edit_does_not_undo_a_change_by_somebody_else(user, unique):
    edit_secret(user, unique, SecretString='{"user":"a","password":"old"}')
    secrets.put_secret_value(SecretId=unique, SecretString="rotated")
    assert "another value" in user.submit()
    assert secret(unique) == "rotated"
    user.press("Cancel", "dialog")

    ssm.put_parameter(Name=unique, Value="old", Type="String")
    user.edit(f"parameters/{unique}")
    ssm.put_parameter(Name=unique, Value="new", Overwrite=True)
    assert "another value" in user.submit("Save as a new version")
    assert ssm.get_parameter(Name=unique)["Parameter"]["Value"] == "new"


def test_half_of_a_surrogate_pair_is_rejected(user, unique):
    ssm.put_parameter(Name=unique, Value="a", Type="String")
    user.edit(f"parameters/{unique}")
    user.run(r"arguments[0].value += '\ud83d'", user.one("[name=value]"))
    assert "surrogate" in user.submit("Save as a new version")
    assert ssm.get_parameter(Name=unique)["Parameter"]["Version"] == 1


def test_editing_a_rotation_keeps_its_schedule(user, unique):
    rules = {"ScheduleExpression": "cron(0 4 ? * SUN *)", "Duration": "3h"}
    function = f"arn:aws:lambda:{REGION}:{ACCOUNT}:function:lockstep-databases"
    secrets.create_secret(Name=unique, SecretString="x")
    secrets.rotate_secret(SecretId=unique, RotationLambdaARN=function, RotationRules=rules, RotateImmediately=False)
    user.open(f"secrets/{unique}")
    user.run("[...document.querySelectorAll('button')].findLast((one) => one.textContent === 'Edit…').click()")
    user.submit("Save and rotate")
    assert json.dumps(rules, separators=(",", ":")) in user.one(".command code").text
    assert rules.items() <= secrets.describe_secret(SecretId=unique)["RotationRules"].items()


@pytest.mark.parametrize("kind", ["secrets", "parameters"])
def test_a_new_value_and_its_description_are_stored_as_pasted(user, rng, unique, kind):
    value, description = awkward.text(rng, without="}") + "\r\n", f" a\r\n{awkward.text(rng)}"
    user.open(f"{kind}/~new")
    user.paste(user.one("[name=name]"), "two\nlines")
    assert "one line" in user.problem()
    user.fill("name", unique)
    if kind == "secrets":
        user.press("Plaintext")
    user.paste(user.one("[name=value]"), value)
    box = user.one("[name=description]")
    user.paste(box, "x" * 3000)
    assert len(box.get_property("value")) == 3000 and "at most" in box.get_property("validationMessage")
    user.paste(box, description)
    user.confirm_invalid_json()
    assert user.outcome("Store" if kind == "secrets" else "Create parameter", "form") is None
    if kind == "secrets":
        assert (secret(unique), secrets.describe_secret(SecretId=unique)["Description"]) == (value, description)
    else:
        stored = parameter(unique)
        assert (stored["Value"], stored["Description"]) == (value, description)


@pytest.mark.parametrize("kind", ["String", "StringList", "SecureString"])
def test_editing_a_parameter_keeps_every_other_byte_and_its_settings(user, rng, unique, kind):
    head, added, tail = (awkward.text(rng, without="}") for _ in range(3))
    settings = {"Type": kind, "Description": "kept", "AllowedPattern": r"[\s\S]+", "Tier": "Advanced"}
    if kind == "SecureString":
        settings["KeyId"] = kms.create_key()["KeyMetadata"]["Arn"]
    ssm.put_parameter(Name=unique, Value=f"{head}\r{tail}", **settings)
    user.edit(f"parameters/{unique}")
    user.paste(user.one("[name=value]"), added, after=head)
    assert user.submit("Save as a new version") is None
    stored = parameter(unique)
    assert stored["Value"] == f"{head}{added}\r{tail}"
    assert settings.items() <= stored.items()


@pytest.mark.parametrize("kind", ["key", "secret", "identity"])
def test_editing_a_policy_keeps_every_other_byte(user, rng, unique, kind):
    def blank():
        return awkward.blank(rng)

    principal = "" if kind == "identity" else f'"Principal":{blank()}{{"AWS":"arn:aws:iam::{ACCOUNT}:root"}},'
    action = "kms:*" if kind == "key" else "secretsmanager:*"
    head = f'{{\r\n"Version":{blank()}"2012-10-17","Statement":[{{"Sid":"A'
    numbers = '"Condition":{"NumericNotEquals":{"aws:EpochTime":[12345678901234567890, 1.10]}}'
    tail = f'",{blank()}"Effect":"Allow",{principal}"Action":"{action}",{blank()}"Resource":"\\u002a",{numbers}}}]}}'
    if kind == "key":
        key = kms.create_key(Policy=head + tail)["KeyMetadata"]["KeyId"]
        page, read = f"keys/{key}/policy", lambda: kms.get_key_policy(KeyId=key)["Policy"]
    elif kind == "secret":
        secrets.create_secret(Name=unique)
        secrets.put_resource_policy(SecretId=unique, ResourcePolicy=head + tail)
        page, read = f"secrets/{unique}/policy", lambda: secrets.get_resource_policy(SecretId=unique)["ResourcePolicy"]
    else:
        arn = iam.create_policy(PolicyName=unique, PolicyDocument=head + tail)["Policy"]["Arn"]
        page = f"iam/policies/{quote(arn, safe='')}"

        def read():
            version = iam.get_policy(PolicyArn=arn)["Policy"]["DefaultVersionId"]
            return unquote(iam.get_policy_version(PolicyArn=arn, VersionId=version)["PolicyVersion"]["Document"])

    stored = read()
    head, tail = stored[:stored.index('"A"') + 2], stored[stored.index('"A"') + 2:]
    user.open(page)
    user.paste(user.one("[aria-label=Policy]"), "B", after=head)
    assert user.outcome("Save policy") is None
    assert read() == f"{head}B{tail}"
    user.press("Format")
    formatted = user.one("[aria-label=Policy]").get_property("value")
    assert "\n  " in formatted and "".join(formatted.split()) == "".join(read().split())


def test_the_boxes_of_a_key_keep_every_byte(user, rng):
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    user.open(f"keys/{key}")
    text, ciphertext = user.one("[aria-label=Text]"), user.one("[aria-label=Ciphertext]")

    def encrypted():
        assert user.outcome("Encrypt →") is None
        return kms.decrypt(CiphertextBlob=base64.b64decode(ciphertext.get_property("value")))["Plaintext"]

    def decrypt(plaintext):
        user.paste(ciphertext, base64.b64encode(kms.encrypt(KeyId=key, Plaintext=plaintext)["CiphertextBlob"]).decode())
        return user.outcome("← Decrypt")

    for _ in ROUNDS:
        pasted, decrypted = awkward.text(rng), f"\ufeff{awkward.text(rng)}\r\0".encode()
        user.paste(text, pasted)
        assert encrypted() == pasted.encode()
        assert decrypt(decrypted) is None
        assert encrypted() == decrypted
    assert "not text" in decrypt(b"\xff") and text.get_property("value") == ""
    user.paste(text, "x" * 4097)
    assert "4096" in user.outcome("Encrypt →")
    user.paste(text, "x")
    user.press("Encryption context")
    for context, reason in (("a=1, a=2", "twice"), ("a=1,2", "key=value")):
        user.paste(user.one("[aria-label='Encryption context']"), context)
        assert reason in user.outcome("Encrypt →")


def choose(user, path, content):
    """Chooses a file on the page of imports. Returns the error of reading it or of its preview."""
    path.write_bytes(content)
    user.run("document.querySelector('[name=text]').value = ''; document.querySelector('.problem')?.remove()")
    user.one("[type=file]").send_keys(str(path))
    user.wait_for(lambda: user.problem() or user.one("[name=text]").get_property("value"))
    return user.problem() or user.outcome("Preview")


def imported(user, tmp_path, unique, content):
    user.open("parameters/~import")
    user.fill("folder", f"/{unique}/")
    assert choose(user, tmp_path / "settings", content) is None
    user.press(user.one("main > .stack > .stack > .row > button.primary:not(form *)").text)
    user.wait_for(lambda: "Not stored yet" not in user.one("table").text)
    pages = ssm.get_paginator("get_parameters_by_path").paginate(Path=f"/{unique}", Recursive=True, WithDecryption=True)
    return {one["Name"].removeprefix(f"/{unique}/"): one["Value"] for page in pages for one in page["Parameters"]}


def json_setting(rng):
    if rng.random() < 0.5:
        return (rng.choice(awkward.NUMBERS),) * 2
    value = awkward.text(rng, without="}")
    return value, awkward.string(rng, value)


def env_setting(rng):
    mark = rng.choice(["", "'", '"'])
    value = awkward.text(rng, without={"": "}\r\n\t \"'", "'": "}'\r", '"': "}"}[mark])
    written = value.replace("\\", "\\\\").replace('"', '\\"').replace("\r", "\\r") if mark == '"' else value
    if mark == '"' and rng.random() < 0.5:
        written = written.replace("\n", "\\n")
    return value, mark + written + mark + rng.choice(["", " ", ' # a "comment"'])


def yaml_setting(rng):
    mark = rng.choice(["", "'", '"'])
    value = awkward.text(rng, without="}\r\n" if mark == "'" else "}") if mark else rng.choice([*awkward.NUMBERS, "007", "no", "a#b"])
    written = {"": value, "'": "'" + value.replace("'", "''") + "'", '"': awkward.string(rng, value)}[mark]
    return value, written + rng.choice(["", " ", " # it's a comment"])


@pytest.mark.parametrize(("form", "encoding"), [("json", "utf-8-sig"), ("env", "utf-8"), ("env", "utf-16"), ("yaml", "utf-8-sig")])
def test_imported_values_keep_every_byte(user, rng, tmp_path, unique, form, encoding):
    setting = {"json": json_setting, "env": env_setting, "yaml": yaml_setting}[form]
    settings = {name: setting(rng) for name in ["__proto__", "10", "2", *"abcde"]}
    end = rng.choice(["\n", "\r\n"])
    if form == "json":
        settings["id"] = ("12345678901234567890",) * 2
        inner = awkward.json_object(rng, [(awkward.string(rng, name), written) for name, (_, written) in settings.items()])
        content, prefix = f'{{"app": {inner}, "none": null}}', "app/"
    elif form == "env":
        content, prefix = "".join(f"{name}={written}{end}" for name, (_, written) in settings.items()) + "none= # empty", ""
    else:
        lines = "".join(f"  {name}: {written}{end}" for name, (_, written) in settings.items())
        content, prefix = f"---{end}app:{end}{lines}none: null", "app/"
    expected = {prefix + name: value for name, (value, _) in settings.items()}
    assert imported(user, tmp_path, unique, content.encode(encoding)) == expected, content
    assert "Left out" in user.one("table").text


def test_a_file_that_can_be_read_in_two_ways_is_rejected(user, tmp_path):
    user.open("parameters/~import")
    for number, (content, reason) in enumerate([
        ("A=café".encode("latin-1"), "not text in UTF-8"),
        ("A=1".encode("utf-16-le"), "not text in UTF-8"),
        (b'{"a": 1, "a": 2}', "a is there twice"),
        (b'{"a/b": 1, "a": {"b": 2}}', "a/b is there twice"),
        (b'{"a": ["x,y", "z"]}', "has a comma"),
        (rb'{"a": "\ud800"}', "surrogate"),
        (b"A=1\nA=2", "A is there twice"),
        (b'A="1\n2"\nB="open\nC=3', "line 3: a quote is not closed"),
        (b"A='it''s'", "after its closing quote"),
        (b'A="x\\\ny"', "backslash"),
        (b"a: 1\n  b: 2", "line 2: this is not YAML"),
        (b"a:\n  b: 1\na:\n  c: 2", "a is there twice"),
        (b"a: 1\n---\nb: 2", "line 2: a second document"),
        (b"a: b: c", "this is not YAML"),
        (rb'a: "C:\dir"', "this is not YAML"),
    ]):
        assert reason in (choose(user, tmp_path / str(number), content) or "accepted"), content
        assert not user.all("table")
