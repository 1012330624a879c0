"""The console's page of an application, in Chromium: for a developer who writes staging and reads production, and for the root user."""

import contextlib
import json
import uuid
from collections.abc import Iterator
from dataclasses import dataclass

import pytest
from application_page import HIDDEN, ApplicationPage, address, lockstep
from browser import CONSOLE
from conftest import ENDPOINT, REGION, make_client
from identities import policy
from selenium.webdriver.common.keys import Keys
from waiting import wait_for

MARKUP = "<img src=x onerror=alert(1)><b>&amp;"
#: Fails the calls whose target and body match a pattern. With `isSent`, the node gets them, and only the response is lost.
FAIL_CALLS = """
const [pattern, status, isSent] = arguments;
const send = (window.realFetch = window.fetch);
const now = (window.realNow = Date.now);
window.fetch = async (url, request) => {
  if (!new RegExp(pattern).test(`${request?.headers?.["x-amz-target"]} ${request?.body}`)) return send(url, request);
  if (isSent) await send(url, request);
  // The console retries a 503 for 15 seconds.
  Date.now = () => now() + 20_000;
  return Response.json({ __type: "TestException", message: "It has failed." }, { status });
};
"""

ssm, secrets, iam, cloudtrail = map(make_client, ["ssm", "secretsmanager", "iam", "cloudtrail"])


@dataclass
class Application:
    name: str
    dev: str
    staging: str
    prod: str

    @property
    def paths(self) -> list[str]:
        return [self.dev, self.staging, self.prod]


def put(name: str, value: str, kind: str = "SecureString") -> None:
    ssm.put_parameter(Name=name, Value=value, Type=kind, Overwrite=True)


def stored(path: str) -> dict[str, str]:
    parameters = ssm.get_parameters_by_path(Path=path, Recursive=True, WithDecryption=True)["Parameters"]
    return {parameter["Name"].removeprefix(f"{path}/"): parameter["Value"] for parameter in parameters}


def secret(name: str) -> str:
    return secrets.get_secret_value(SecretId=name)["SecretString"]


def new_user(name: str) -> tuple[str, str]:
    iam.create_user(UserName=name)
    key = iam.create_access_key(UserName=name)["AccessKey"]
    return key["AccessKeyId"], key["SecretAccessKey"]


@contextlib.contextmanager
def failing(page: ApplicationPage, pattern: str, status: int = 400, is_sent: bool = False) -> Iterator[None]:
    page.run(FAIL_CALLS, pattern, status, is_sent)
    try:
        yield
    finally:
        page.run("window.fetch = window.realFetch; Date.now = window.realNow")


@contextlib.contextmanager
def browser(**options: int) -> Iterator[ApplicationPage]:
    page = ApplicationPage(**options)
    try:
        permissions = ["clipboardReadWrite", "clipboardSanitizedWrite"]
        page.driver.execute_cdp_cmd("Browser.grantPermissions", {"origin": ENDPOINT, "permissions": permissions})
        yield page
        assert page.breaches() == []
    finally:
        page.driver.quit()


@pytest.fixture(scope="module")
def developer_key() -> tuple[str, str]:
    key = new_user("developer")
    for access, path in [("--write", "/staging"), ("--read", "/prod"), ("--write", "staging"), ("--read", "prod")]:
        lockstep("access", "grant", access, path, "--user", "developer")
    return key


@pytest.fixture(scope="module")
def developer_browser(developer_key: tuple[str, str]) -> Iterator[ApplicationPage]:
    with browser() as page:
        yield page.sign_in(*developer_key)


@pytest.fixture(scope="module")
def root_browser() -> Iterator[ApplicationPage]:
    with browser(dark=True, width=390) as page:
        yield page.sign_in()


def without_draft(page: ApplicationPage) -> ApplicationPage:
    page.driver.execute_async_script("""
        document.querySelectorAll('dialog').forEach((dialog) => dialog.remove());
        const module = new URL('application_draft.js', document.querySelector('script').src);
        import(module).then(({ latestDraft }) => latestDraft()?.clear()).then(arguments[0])""")
    return page


@pytest.fixture
def developer(developer_browser: ApplicationPage) -> ApplicationPage:
    return without_draft(developer_browser)


@pytest.fixture
def root(root_browser: ApplicationPage) -> ApplicationPage:
    return without_draft(root_browser)


@pytest.fixture
def shop() -> Application:
    name = f"shop-{uuid.uuid4().hex[:6]}"
    shop = Application(name, f"/dev/{name}", f"/staging/{name}", f"/prod/{name}")
    for path, stage in zip(shop.paths, ["dev", "staging", "prod"], strict=True):
        put(f"{path}/db/password", f"{stage}-password")
        put(f"{path}/PORT", "8080", "String")
    put(f"{shop.dev}/DEBUG", "true", "String")
    put(f"{shop.staging}/TOKEN", "staging-token")
    return shop


@pytest.fixture
def json_shop() -> Application:
    name = f"shop-{uuid.uuid4().hex[:6]}"
    shop = Application(name, f"dev/{name}", f"staging/{name}", f"prod/{name}")
    secrets.create_secret(Name=shop.staging, SecretString=json.dumps({"password": "staging-password", "port": 8080, MARKUP: MARKUP}))
    secrets.create_secret(Name=shop.prod, SecretString='{"password": "prod-password", "big": 12345678901234567890}')
    return shop


def test_applications_and_siblings_are_suggested(root, shop):
    root.open("applications")
    root.settle()
    root.check_accessibility()
    root.click(shop.name)
    assert root.texts(".grid thead a") == shop.paths

    root.visit([shop.prod])
    root.click(f"+ {shop.dev}")
    root.click(f"+ {shop.staging}")
    assert root.texts(".grid thead a") == shop.paths
    assert root.grid() == {
        "DEBUG": [HIDDEN, "Missing", "Missing"],
        "PORT": [HIDDEN] * 3,
        "TOKEN": ["Missing", HIDDEN, "Missing"],
        "db/password": [HIDDEN] * 3,
    }
    root.run("document.querySelector('[name=missing]').click()")
    assert list(root.grid()) == ["DEBUG", "TOKEN"]
    root.check_accessibility()

    root.click("Choose environments…")
    root.enter("[name=path]", MARKUP)
    root.click("Open")
    assert f"{MARKUP} is not a folder" in root.text(".problem")


def test_a_shared_url_opens_the_page_and_reads_values_only_on_request(shop):
    name = f"reader-{shop.name}"
    key_id, key_secret = new_user(name)
    lockstep("access", "grant", "--read", shop.prod, "--user", name)

    def reads():
        pages = cloudtrail.get_paginator("lookup_events").paginate(LookupAttributes=[{"AttributeKey": "Username", "AttributeValue": name}])
        events = [json.loads(event["CloudTrailEvent"]) for page in pages for event in page["Events"]]
        return [event["requestParameters"] for event in events if event["eventName"].startswith(("GetParameter", "GetSecretValue"))]

    with browser() as page:
        url = f"{CONSOLE}{REGION}/{address([shop.staging, shop.prod])}"
        page.driver.get(url)
        page.fill("id", key_id)
        page.fill("secret", key_secret)
        page.press("Sign in")
        page.one(".grid")
        assert page.texts(".grid thead .tag") == ["No access to values", "Read only"]
        assert page.tool("TOKEN", shop.staging, "Show").get_attribute("aria-disabled")
        assert "prod-password" not in page.driver.page_source

        page.use("db/password", shop.prod, "Show")
        assert page.grid()["db/password"] == [HIDDEN, "prod-password"]
        assert [read["name"] for read in wait_for(reads)] == [f"{shop.prod}/db/password"]
        assert page.driver.current_url == url


def test_values_are_shown_hidden_and_copied(developer, shop):
    put(f"{shop.staging}/TOKEN", f"{MARKUP}\r\n ")
    developer.visit([shop.staging, shop.prod])
    developer.use("TOKEN", shop.staging, "Copy")
    assert developer.clipboard() == f"{MARKUP}\r\n "
    assert developer.grid()["TOKEN"] == [HIDDEN, "Missing"]

    developer.click("Show values")
    shown = {"PORT": ["8080", HIDDEN], "TOKEN": [f"{MARKUP}␍\n ", "Missing"], "db/password": ["staging-password", HIDDEN]}
    assert developer.grid() == shown
    assert not developer.all("main img")

    developer.click("Hide values")
    assert "staging-password" not in developer.driver.page_source

    developer.cell("db/password", shop.prod).click()
    developer.click("Compare", ".grid tr:focus-within")
    developer.wait_for(lambda: len(developer.all(".grid .value")) == 2)
    assert developer.grid() == {"PORT": [HIDDEN] * 2, "TOKEN": [HIDDEN, "Missing"], "db/password": ["staging-password", "prod-password"]}
    developer.check_accessibility()


def test_a_developer_edits_adds_and_deletes_in_one_save(developer, shop):
    before = stored(shop.staging)
    developer.visit([shop.staging, shop.prod])
    developer.edit("db/password", shop.staging, MARKUP)
    developer.use("TOKEN", shop.staging, "Delete")
    developer.click("Add a name…")
    assert not developer.one("[name=value1]").is_enabled()
    developer.fill("name", "API_KEY")
    developer.fill("value0", "new-key")
    developer.check_accessibility()
    developer.submit("Add to the draft")

    assert [row[1:] for row in developer.review()] == [("db/password", "Replace"), ("TOKEN", "Delete"), ("API_KEY", "Create")]
    assert "staging-password" not in developer.driver.page_source
    developer.click("Show the change", "dialog")
    assert developer.texts(".plan :is(del, ins)") == ["staging-password", MARKUP]
    developer.check_accessibility()
    assert stored(shop.staging) == before

    developer.submit("Save 3 changes")
    assert stored(shop.staging) == {"API_KEY": "new-key", "PORT": "8080", "db/password": MARKUP}
    assert ssm.get_parameter(Name=f"{shop.staging}/API_KEY")["Parameter"]["Type"] == "SecureString"
    assert developer.grid() == {"API_KEY": [HIDDEN, "Missing"], "PORT": [HIDDEN] * 2, "db/password": [HIDDEN] * 2}

    developer.click("History")
    assert developer.texts(".history li.on code")[:2] == ["API_KEY", "db/password"]
    assert "by developer" in developer.text(".history li.on")
    assert [button.get_attribute("aria-disabled") for button in developer.all(".history li.on > .row > button")] == [None, "true"]


def test_a_developer_is_not_offered_to_write_production(developer, shop):
    developer.visit([shop.staging, shop.prod])
    assert developer.texts(".grid thead .tag") == ["Read only"]
    assert "Promote" not in developer.text(".grid thead")
    for name, path, label in [("PORT", shop.prod, "Edit"), ("PORT", shop.prod, "Delete"), ("TOKEN", shop.prod, "Add"),
                              ("TOKEN", shop.staging, "Promote")]:
        assert "No policy allows you ssm:" in developer.tool(name, path, label).get_attribute("title")
        developer.use(name, path, label)
    assert not developer.one(".draft").is_displayed() and not developer.all(".grid textarea")

    developer.click("Access")
    assert "You may not see who else has access" in developer.text("main")
    developer.check_accessibility()


def test_one_denied_name_stops_the_whole_draft(developer, shop):
    denial = policy("ssm:PutParameter", "Deny", f"arn:aws:ssm:*:*:parameter{shop.staging}/TOKEN")
    iam.put_user_policy(UserName="developer", PolicyName=shop.name, PolicyDocument=denial)
    developer.visit([shop.staging])
    developer.edit("PORT", shop.staging, "9090")
    developer.edit("TOKEN", shop.staging, "other")

    assert developer.review() == [(shop.staging, "TOKEN", "Cannot be saved"), (shop.staging, "PORT", "Replace")]
    assert "explicit deny" in developer.text(".plan") and "Encoded" not in developer.text(".plan")
    developer.submit("Back to the draft")
    developer.use("TOKEN", shop.staging, "Undo")
    assert developer.review() == [(shop.staging, "PORT", "Replace")]


def test_the_keyboard_edits_and_a_draft_is_not_left_silently(developer, shop):
    developer.visit([shop.staging, shop.prod])
    developer.run("arguments[0].focus()", developer.cell("PORT", shop.prod))
    developer.type(Keys.ARROW_LEFT, Keys.ARROW_DOWN, Keys.ENTER)
    assert developer.one(".grid textarea:focus").get_property("value") == "staging-token"
    developer.type("abandoned", Keys.ESCAPE)
    assert not developer.one(".draft").is_displayed()

    developer.type(Keys.ENTER)
    developer.one(".grid textarea:focus")
    developer.type("typed")
    developer.click("History")
    developer.click("Values")
    assert developer.grid()["TOKEN"] == [f"{HIDDEN} Changed", "Missing"]

    developer.press("Parameters", ".rooms")
    assert "1 unsaved change" in developer.text("dialog")
    developer.submit("Cancel")
    developer.use("TOKEN", shop.staging, "Edit")
    developer.click("Discard…")
    developer.submit("Discard")
    assert developer.grid()["TOKEN"] == [HIDDEN, "Missing"]
    assert stored(shop.staging)["TOKEN"] == "staging-token"


@pytest.mark.parametrize("moment", ["before the preview", "after the preview"])
def test_a_colleagues_change_is_a_conflict(developer, shop, moment):
    developer.visit([shop.staging])
    developer.edit("TOKEN", shop.staging, "mine")
    developer.edit("PORT", shop.staging, "9090")
    if moment == "after the preview":
        developer.review()
        put(f"{shop.staging}/TOKEN", "theirs")
        developer.submit("Save 2 changes")
    else:
        put(f"{shop.staging}/TOKEN", "theirs")
        # A later read must not hide the conflict.
        developer.click("Show values")
        developer.review()

    assert developer.plan() == [(shop.staging, "TOKEN", "Conflict"), (shop.staging, "PORT", "Replace")]
    assert stored(shop.staging) == {"PORT": "8080", "TOKEN": "theirs", "db/password": "staging-password"}
    developer.click("Show the change", "dialog")
    assert developer.texts(".plan :is(del, ins)") == ["theirs", "mine"]

    developer.submit("Keep mine and review again")
    developer.submit("Save 2 changes")
    assert stored(shop.staging) == {"PORT": "9090", "TOKEN": "mine", "db/password": "staging-password"}


def test_an_administrator_promotes_and_rolls_back(root, shop):
    before = stored(shop.prod)
    root.visit(shop.paths)
    root.click("Promote 1 missing →", ".grid th:nth-child(3)")
    root.use("db/password", shop.staging, "Promote")
    root.edit("DEBUG", shop.staging, "false", "Add")
    assert root.grid()["TOKEN"] == ["Missing", HIDDEN, f"{HIDDEN} From {shop.staging}"]
    root.check_accessibility()
    assert root.review() == [(shop.prod, "TOKEN", "Create"), (shop.prod, "db/password", "Replace"), (shop.staging, "DEBUG", "Create")]
    root.check_accessibility()
    root.submit("Save 3 changes")
    assert stored(shop.prod) == {"PORT": "8080", "TOKEN": "staging-token", "db/password": "staging-password"}
    assert stored(shop.staging)["DEBUG"] == "false"

    root.visit([shop.prod], "history")
    root.click("Show the change", ".history li.on .written li:last-child")
    assert root.texts(".history :is(del, ins)") == ["prod-password", "staging-password"]
    root.check_accessibility()
    root.click("Roll back…")
    assert root.plan() == [(shop.prod, "TOKEN", "Delete"), (shop.prod, "db/password", "Replace")]
    root.check_accessibility()
    root.submit("Roll back 2 parameters")
    assert stored(shop.prod) == before


def test_an_administrator_grants_and_revokes_access(root, shop):
    name = f"colleague-{shop.name}"
    colleague = make_client("ssm", *new_user(name))
    root.visit([shop.prod], "access")
    root.click("Grant access…")
    root.fill("name", name)
    root.click("Preview", "dialog")
    root.click("Grant access", "[data-outcome]")
    root.submit("Close")
    assert colleague.get_parameter(Name=f"{shop.prod}/PORT")["Parameter"]["Value"] == "8080"

    root.one(f"[aria-label^='Revoke…'][aria-label$='{name}']")
    root.wait_for(lambda: "Checking" not in root.text("main"))
    root.check_accessibility()
    root.run("arguments[0].click()", root.one(f"[aria-label^='Revoke…'][aria-label$='{name}']"))
    root.click("Revoke access", "[data-outcome]")
    root.submit("Close")
    with pytest.raises(colleague.exceptions.ClientError, match="AccessDenied"):
        colleague.get_parameter(Name=f"{shop.prod}/PORT")


def test_a_developer_edits_the_members_of_a_json_secret(developer, json_shop):
    shop = json_shop
    developer.visit(shop.paths)
    assert developer.grid() == {}
    developer.check_accessibility()
    developer.click("Read the names")
    assert developer.texts(".grid thead .small") == ["You may not read it", "3 names", "2 namesRead only"]
    assert developer.grid()[MARKUP] == ["Unknown", HIDDEN, "Missing"]
    assert "staging-password" not in developer.driver.page_source and not developer.all("main img")

    developer.edit("port", shop.staging, "9090")
    developer.use(MARKUP, shop.staging, "Delete")
    secrets.put_secret_value(SecretId=shop.staging, SecretString=secret(shop.staging).replace("staging-password", "theirs"))
    # The page forgets the names with the tab.
    developer.click("History")
    developer.click("Values")
    assert developer.review() == [(shop.staging, "port", "Conflict"), (shop.staging, MARKUP, "Conflict")]
    developer.submit("Keep mine and review again")
    developer.submit("Save 2 changes")
    assert json.loads(secret(shop.staging)) == {"password": "theirs", "port": 9090}


def test_an_edited_object_does_not_become_a_string(developer, json_shop):
    name = json_shop.staging
    secrets.put_secret_value(SecretId=name, SecretString='{"db": {"user": "old"}}')
    developer.visit([name])
    developer.click("Read the names")
    developer.edit("db", name, '{"user": "new",}')
    assert developer.review() == [(name, "db", "Cannot be saved")]
    developer.submit("Back to the draft")

    developer.use("db", name, "Edit")
    developer.enter(".grid textarea", '{"user": "new"}\n')
    developer.review()
    developer.submit("Save 1 change")
    assert secret(name) == '{"db": {"user": "new"}}'


def test_an_administrator_promotes_members_and_rolls_a_secret_back(root, json_shop):
    shop = json_shop
    before = secret(shop.prod)
    root.visit(shop.paths)
    root.click("Read the names")
    root.click("Promote 2 missing →")
    root.edit("password", shop.dev, "dev-password", "Add")
    root.review()
    root.submit("Save 3 changes")
    assert json.loads(secret(shop.dev)) == {"password": "dev-password"}
    assert json.loads(secret(shop.prod)) == {"password": "prod-password", "big": 12345678901234567890, "port": 8080, MARKUP: MARKUP}

    root.visit([shop.prod], "history")
    root.check_accessibility()
    root.click("Roll back…")
    root.submit("Roll back")
    assert secret(shop.prod) == before


def test_an_error_is_not_shown_as_an_empty_result(developer, shop):
    with failing(developer, f"GetValues.*{shop.prod}"):
        developer.visit([shop.staging, shop.prod])
    assert developer.grid()["PORT"] == [HIDDEN, "Unknown"]
    assert f"The names of {shop.prod} are not known" in developer.text(".problem")
    assert developer.text(".sheet [role=status]") == "3 names"
    developer.check_accessibility()
    developer.click("Try again")
    assert developer.grid()["TOKEN"] == [HIDDEN, "Missing"]

    with failing(developer, "GetValues"):
        developer.use("TOKEN", shop.staging, "Edit")
    assert "It has failed." in developer.text(".dock .problem") and not developer.all(".grid textarea")

    ssm.delete_parameter(Name=f"{shop.staging}/PORT")
    developer.use("PORT", shop.staging, "Show")
    assert "Somebody has deleted" in developer.text(".dock .problem")
    assert developer.grid()["PORT"] == ["Missing", HIDDEN]

    with failing(developer, "ListValueChanges"):
        developer.visit([shop.dev, shop.staging], "history")
    assert "You may not see this history" in developer.text(".history")
    assert f"The history of {shop.staging} is not known" in developer.text(".problem")

    with failing(developer, "DescribeParameters"):
        developer.open("applications")
        developer.settle()
    assert "Failed to search the parameters" in developer.text(".problem") and "were found" not in developer.text("main")


def test_a_save_without_a_response_is_reported_as_unknown(developer, shop):
    developer.visit([shop.staging])
    developer.edit("TOKEN", shop.staging, "mine")
    developer.review()
    with failing(developer, "ChangeValues", status=503, is_sent=True):
        developer.submit("Save 1 change")
        assert "It is not known whether the draft was saved" in developer.text(".dock .problem")
    assert stored(shop.staging)["TOKEN"] == "mine"
    assert developer.one(".draft").is_displayed()


def test_the_filter_searches_names_that_are_not_drawn(root, shop, tmp_path):
    file = tmp_path / "many.env"
    file.write_text("".join(f"NAME_{number:03}=value\n" for number in range(150)))
    lockstep("parameter", "import", shop.dev, str(file))
    root.visit([shop.dev])
    assert len(root.grid()) == 100
    root.enter(".filter", "name 149")
    assert list(root.grid()) == ["NAME_149"]
    root.enter(".filter", "")
    root.click("Show all 153")
    assert len(root.grid()) == 153
