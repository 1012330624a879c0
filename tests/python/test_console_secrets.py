"""Daily work with secrets and parameters in the console: find, edit JSON, roll back, tag, rotate, and see who read a value."""

import json
import os
import pathlib
import socket

import pytest
from browser import Browser
from conftest import ACCOUNT, make_client
from databases import PostgreSql
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import Select
from waiting import wait_for

AXE = pathlib.Path(os.environ["LOCKSTEP_TEST_NODE_MODULES"]) / "axe-core/axe.min.js"
NESTED = '{"db":{"host":"a","port":5432},"key":"one\\ntwo","id":1.10}'
#: Adds a node's warning of lost audit records to each response, until `window.realFetch` is put back.
ADD_AUDIT_LOSS = """
window.realFetch = window.fetch;
window.fetch = async (...request) => {
  const { body, status } = await window.realFetch(...request);
  return new Response(body, { status, headers: { 'x-lockstep-audit-loss': 'audit trail 1-a lacks block 2' } });
};
"""
secrets, ssm, iam = map(make_client, ["secretsmanager", "ssm", "iam"])


class User(Browser):
    def texts(self, selector):
        return self.run("return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent)", selector)

    def type_into(self, box, text):
        box.send_keys(Keys.CONTROL, "a")
        box.send_keys(text)

    def search(self, text):
        """Returns the full names of the matches."""
        self.type_into(self.one("[data-filter]"), text)
        self.wait_for(lambda: "found" in self.one(".names [role=status]").text)
        return self.run("return [...document.querySelectorAll('a.whole')].map((one) => (one.dataset.path ?? '') + one.textContent)")

    def submit(self, text):
        self.press(text, "dialog")
        self.wait_for(lambda: not self.all("dialog"))

    def check(self, name):
        """Runs axe-core, and checks the width."""
        # A page that has a dialog does not reload itself.
        pause = self.run("return document.body.appendChild(document.createElement('dialog'))")
        self.is_loaded()
        found = self.driver.execute_async_script("axe.run().then(arguments[0])")["violations"]
        self.run("arguments[0].remove()", pause)
        assert not [(one["id"], [node["html"][:200] for node in one["nodes"]]) for one in found if one["impact"] != "minor"], name
        assert self.run("return document.documentElement.scrollWidth <= innerWidth"), name


@pytest.fixture(scope="module")
def signed_in():
    user = User(dark=True, width=390)
    try:
        user.sign_in().run(f"{AXE.read_text()}; window.axe = axe")
        yield user
    finally:
        user.driver.quit()


@pytest.fixture
def user(signed_in):
    yield signed_in
    signed_in.run("document.querySelector('dialog')?.close()")


@pytest.fixture
def closed_port():
    """A port that rejects connections, and that no other program can take."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held.getsockname()[1]


@pytest.fixture
def postgres(tmp_path):
    server = PostgreSql(tmp_path, tmp_path / "ca.pem")
    yield server
    server.stop()


def value(name):
    return secrets.get_secret_value(SecretId=name)["SecretString"]


def test_broken_json_needs_confirmation_and_a_change_is_shown_before_it_is_stored(user, unique):
    ssm.put_parameter(Name=unique, Value='{"a":1,"b":2}', Type="String")
    user.open(f"parameters/{unique}")
    user.press("Edit…")
    user.press("Plaintext")
    for text, finding in (("{a: 1}", "Line 1, column 2: expected a name"), ('{"a": 1,\n"b": 3,}', "Line 2, column 7: remove the comma")):
        user.type_into(user.one("[name=value]"), text)
        user.sees(finding)
    user.press("Review changes")
    user.sees("This is not valid JSON")
    user.check("broken")
    user.press("Store it although it is not valid JSON")
    user.press("Review changes")
    user.press("Back")
    user.type_into(user.one("[name=value]"), '{"a":1,"b":3}')
    user.press("Review changes")
    user.sees("Changes")
    assert user.texts("dialog del, dialog ins") == ['  "b": 2', '  "b": 3']
    assert ssm.get_parameter(Name=unique)["Parameter"]["Version"] == 1
    user.check("review")
    user.submit("Save as a new version")
    assert ssm.get_parameter(Name=unique)["Parameter"]["Value"] == '{"a":1,"b":3}'
    user.check("parameter")

    user.press("Roll back…")
    user.press("Review changes")
    user.submit("Save as a new version")
    assert ssm.get_parameter(Name=unique)["Parameter"]["Value"] == '{"a":1,"b":2}'


def test_a_nested_member_is_edited_compared_and_rolled_back(user, unique):
    secrets.create_secret(Name=unique, SecretString=NESTED)
    user.open(f"secrets/{unique}")
    user.press("Edit…")
    user.press("Open as pairs")
    user.one(".nested [data-value]").send_keys("b")
    user.check("nested")
    user.press("Review changes")
    user.submit("Store")
    assert value(unique) == NESTED.replace('"a"', '"ab"')

    user.press("Show the change")
    user.one(".line del")
    assert user.texts(".line del, .line ins") == ['    "host": "a",', '    "host": "ab",']
    user.check("versions")
    user.press("Roll back…")
    user.press("Show the change", "dialog")
    assert '"host": "a",' in user.one("dialog ins").text
    user.submit("Roll back")
    assert value(unique) == NESTED


def test_tags_are_added_changed_and_removed(user, unique):
    secrets.create_secret(Name=unique, Tags=[{"Key": "gone", "Value": "1"}, {"Key": "team", "Value": "shop"}])
    user.open(f"secrets/{unique}")
    user.press("Edit tags…")
    user.one("[aria-label='Remove this pair']").click()
    user.one("[data-value]").send_keys("s")
    user.press("Add tag")
    user.driver.switch_to.active_element.send_keys("stage", Keys.TAB, "test")
    user.check("tags")
    user.all("[data-value]")[-1].send_keys(Keys.ENTER)
    user.wait_for(lambda: not user.all("dialog"))
    assert {tag["Key"]: tag["Value"] for tag in secrets.describe_secret(SecretId=unique)["Tags"]} == {"team": "shops", "stage": "test"}


def test_the_focus_moves_on_when_its_element_is_removed(user, unique):
    def enter(name, then):
        user.reach(name).send_keys(Keys.ENTER)
        user.wait_for(lambda: user.focused() == then)

    secrets.create_secret(Name=unique, SecretString="one", Tags=[{"Key": "team", "Value": "shop"}])
    secrets.put_secret_value(SecretId=unique, SecretString="two")
    user.open(f"secrets/{unique}")
    enter("Roll back…", then="Show the change")
    enter("Roll back", then="Versions")
    enter("Edit tags…", then="Key")
    enter("Remove this pair", then="Add tag")
    enter("Save tags", then="Edit tags…")
    user.open(f"secrets/{unique}/policy")
    enter("Insert an example", then="Format")


def test_the_skip_link_keeps_what_is_typed(user):
    user.open("secrets/~new")
    user.fill("name", "typed")
    user.one(".skip").send_keys(Keys.ENTER)
    user.wait_for(lambda: user.focused() == "Store a new secret")
    assert user.one("[name=name]").get_attribute("value") == "typed"


def test_arrow_keys_reach_every_kind_of_event_search(user):
    user.open("trail?kind=Username&value=nobody")
    user.reach("kind").send_keys(Keys.DOWN)
    assert (user.focused(), user.one("[name=kind]").get_attribute("value")) == ("kind", "EventName")


def test_sign_out_is_beside_the_caller_on_a_phone(user):
    caller, sign_out = user.one(".caller").rect, user.one(".self .row").rect
    assert sign_out["y"] < caller["y"] + caller["height"] / 2 < sign_out["y"] + sign_out["height"]


def test_secrets_behind_a_large_folder_are_listed_and_found(user, unique):
    for number in range(205):
        secrets.create_secret(Name=f"{unique}/bulk/{number:03}", Description="Last" if number == 204 else "Other")
    name = f"{unique}/prod/orders"
    secrets.create_secret(Name=name, Description="The database of the café <b>", Tags=[{"Key": "team", "Value": "payments"}])
    user.open(f"secrets?path={unique}/")
    user.sees("151+ secrets.")
    assert user.texts("tbody tr .leaf") == ["bulk 150+ secrets", "prod 1 secret"]
    user.one("[aria-label='Folder prod']").send_keys(Keys.ENTER)
    user.sees("café <b>")
    assert user.driver.switch_to.active_element.get_attribute("aria-expanded") == "true"
    user.check("folders")
    assert user.search("bulk last") == [f"{unique}/bulk/204"]
    user.open("secrets")
    for text in ("prod database", "team=payments", "café"):
        assert user.search(f"{unique} {text}") == [name]
    user.check("search")


def test_parameters_behind_a_large_folder_are_listed_and_found(user, unique):
    for number in range(105):
        ssm.put_parameter(Name=f"/{unique}/bulk/{number:03}", Value="x", Type="String", Description=f"Shard{number}")
    ssm.put_parameter(Name=f"/{unique}/bulk2/url", Value="x", Type="String")
    ssm.put_parameter(Name=f"/{unique}/prod/url", Value="x", Type="String", Tags=[{"Key": "team", "Value": "payments"}])
    user.open(f"parameters?path=/{unique}/")
    user.sees("102+ parameters.")
    assert user.texts("tbody tr .leaf") == ["bulk 100+ parameters", "bulk2 1 parameter", "prod 1 parameter"]
    assert user.search("shard104") == [f"/{unique}/bulk/104"]
    assert user.search("team=pay") == [f"/{unique}/prod/url"]


@pytest.mark.parametrize(("text", "expected"), [
    ("payments", ["dev/url", "payments", "prod/url"]),
    ("stage", ["prod/url"]),
    ("/prod/ Pay", ["prod/url"]),
    ("live payments gateway", ["prod/url"]),
    ("team=payments live", ["prod/url"]),
    ("payments nothing", []),
])
def test_each_word_finds_parameters_by_name_description_or_tag(user, unique, text, expected):
    for name, tags in {"prod/url": {"team": "payments", "stage": "Live"}, "dev/url": {"team": "payments"}, "payments": {}}.items():
        tagged = [{"Key": key, "Value": value} for key, value in tags.items()]
        ssm.put_parameter(Name=f"/{unique}/{name}", Value="x", Type="String", Description="The gateway", Tags=tagged)
    user.open(f"parameters?path=/{unique}/")
    assert user.search(text) == [f"/{unique}/{name}" for name in expected]


@pytest.mark.parametrize("kind", ["secrets", "parameters"])
def test_readers_are_listed_without_the_calls_of_the_console(user, unique, kind):
    iam.create_user(UserName=unique)
    policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
    iam.put_user_policy(UserName=unique, PolicyName="all", PolicyDocument=json.dumps(policy))
    key = iam.create_access_key(UserName=unique)["AccessKey"]
    reader = make_client("secretsmanager" if kind == "secrets" else "ssm", key["AccessKeyId"], key["SecretAccessKey"])
    if kind == "secrets":
        secrets.create_secret(Name=unique, SecretString="x")
        reader.get_secret_value(SecretId=unique)
    else:
        ssm.put_parameter(Name=unique, Value="x", Type="SecureString")
        reader.get_parameter(Name=unique, WithDecryption=True)
    user.open(f"{kind}/{unique}")

    def readers():
        user.open(f"{kind}/{unique}/readers")
        return [cell.text.split("\n")[0] for cell in user.all("[aria-label=Readers] tbody td:first-child")]

    assert wait_for(readers) == [unique]
    user.check("readers")
    if kind == "secrets":
        user.press("Event history", "main")
        user.sees("GetSecretValue")
        user.wait_for(lambda: user.press("Search") or user.all("[data-console]"))
        assert "DescribeSecret" not in user.one(".events").text
        user.check("events")
        user.press("Show the console’s metadata calls")
        user.sees("DescribeSecret")


def test_searches_warn_of_lost_audit_records(user, unique):
    secrets.create_secret(Name=unique, SecretString="x")
    user.run(ADD_AUDIT_LOSS)
    try:
        for path in ("trail", f"secrets/{unique}/readers"):
            user.open(path)
            user.sees("Events may be missing: audit trail 1-a lacks block 2.")
        assert "Nobody has read" not in user.one("main").text
    finally:
        user.run("window.fetch = window.realFetch")


def test_a_database_login_is_stored_with_its_rotation_and_a_failure_is_shown(user, unique, closed_port):
    administrator = secrets.create_secret(Name=f"admin-{unique}", SecretString="{}")["ARN"]
    name = f"{unique}/app"
    user.open("secrets/~new")
    user.one("[name=type][value=database]").click()
    Select(user.one("[name=engine]")).select_by_value("mysql")
    typed = {"name": name, "administrator": f"admin-{unique}", "days": 7}
    login = {"host": "127.0.0.1", "port": closed_port, "username": "app", "password": "first"}
    for field, text in (typed | login).items():
        user.fill(field, str(text))
    assert user.one("[name=password]").get_attribute("type") == "password"
    user.check("database")
    user.press("Store", "form")
    user.sees("The rotation is failing")
    assert json.loads(value(name)) == login | {"engine": "mysql", "ssl": True, "masterarn": administrator}
    described = secrets.describe_secret(SecretId=name)
    assert described["RotationRules"]["AutomaticallyAfterDays"] == 7
    assert described["RotationLambdaARN"].endswith(f":{ACCOUNT}:function:lockstep-databases")
    reason = described["Tags"][0]["Value"]
    user.sees(f"State\nFailing\nReason\n{reason}")
    user.check("failing")
    user.open(f"secrets?path={unique}/")
    assert reason in user.one("tbody").text and "Failing" in user.one("tbody").text
    assert user.one(".warning").rect["width"] > 300, "the reason has the width of the phone"
    user.check("failing-list")


def test_a_scheduled_deletion_is_shown_below_the_name(user, unique):
    secrets.create_secret(Name=f"{unique}/old")
    secrets.delete_secret(SecretId=f"{unique}/old")
    user.open(f"secrets?path={unique}/")
    assert [cell.text for cell in user.all("tbody td")[:2]] == ["old\nScheduled for deletion", "Off"]
    user.check("deleted")


def test_a_database_login_from_the_form_is_rotated_in_postgresql(user, unique, postgres):
    postgres.create_user("app", "first")
    # The cluster does not trust the server's CA.
    secrets.create_secret(Name=f"admin-{unique}", SecretString=json.dumps(postgres.administrator() | {"ssl": False}))
    user.open("secrets/~new")
    typed = {"name": unique, "type": Keys.DOWN, "host": "127.0.0.1", "port": str(postgres.port), "username": "app", "password": "first",
             "ssl": Keys.SPACE, "administrator": f"admin-{unique}", "Store": Keys.ENTER}
    for name, keys in typed.items():
        user.reach(name).send_keys(keys)
    user.sees("Rotate now")
    wait_for(lambda: secrets.describe_secret(SecretId=unique), lambda described: "LastRotatedDate" in described)
    login = json.loads(value(unique))
    assert login["username"] == "app_clone" and postgres.works(login)
    user.open(f"secrets/{unique}")
    user.sees("State\nOn\nSchedule\nEvery 30 days")
