"""Single sign-on in the console, with Chromium and a real provider."""

import os
import pathlib

import pytest
import sso
from browser import CONSOLE, Browser
from conftest import ACCOUNT, REGION
from selenium.webdriver.common.keys import Keys
from sso import MARKUP, OTHER_ACCOUNT, VALUE
from waiting import wait_for
from wires import Aws, code_of

pytest_plugins = ["sso"]

AXE = pathlib.Path(os.environ["LOCKSTEP_TEST_NODE_MODULES"]) / "axe-core/axe.min.js"
PAGE_BYTES_MAX = 100_000
SECRET_PAGE = f"{CONSOLE}{REGION}/secrets/shop%2Fdatabase"
BUTTON = "Continue with Example Corp"
SESSION = """
const { session } = await import(document.querySelector("script").src.replace("app.js", "aws.js"));
return { id: session.id, SignInToken: session.signIn.token, extractable: session.root.extractable };
"""
STORED = """
const result = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
const database = await result(indexedDB.open("lockstep"));
const rows = await result(database.transaction("sign-in").objectStore("sign-in").getAll());
database.close();
const readable = (row) => JSON.stringify(row) + new TextDecoder().decode(row.sealed);
return { keys: rows.map((row) => row.key.extractable), text: [...rows.map(readable), ...Object.values(sessionStorage)].join("") };
"""
MOVE_CLOCK = "const [now, ahead] = [Date.now, arguments[0] * 1000]; Date.now = () => now() + ahead"


@pytest.fixture(scope="module")
def chromium():
    browser = Browser()
    browser.driver.set_window_size(1280, 1000)  # also for further tabs
    yield browser
    browser.driver.quit()


@pytest.fixture
def browser(chromium):
    """A new tab, and no other one. Nobody is signed in, at the console or at a provider."""
    replace_tabs(chromium)
    chromium.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    chromium.driver.execute_cdp_cmd("Storage.clearDataForOrigin", {"origin": CONSOLE.removesuffix("/console/"), "storageTypes": "all"})
    yield chromium
    assert chromium.breaches() == []


def replace_tabs(browser):
    driver, previous = browser.driver, browser.driver.window_handles
    driver.switch_to.new_window("tab")
    new = driver.current_window_handle
    for tab in previous:
        driver.switch_to.window(tab)
        driver.close()
    driver.switch_to.window(new)


def log_in(browser, login):
    """Fills in the provider's page."""
    browser.fill("login", login)
    browser.fill("password", "any")
    browser.press("Sign-in")


def sign_in(browser, login):
    browser.driver.get(SECRET_PAGE)
    browser.press(BUTTON)
    log_in(browser, login)


def retrieve(browser):
    browser.press("Retrieve secret value")
    browser.sees(VALUE)
    browser.press("Hide")


def check_page(browser, name):
    """Runs axe-core, also at the width of a phone. `LOCKSTEP_PICTURES` names a directory for screenshots."""
    browser.run(f"{AXE.read_text()}; window.axe = axe")
    for width in (390, 1280):
        size = {"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": False}
        browser.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)
        found = browser.driver.execute_async_script("axe.run().then(arguments[0])")["violations"]
        assert not [(one["id"], [node["html"] for node in one["nodes"]]) for one in found if one["impact"] != "minor"]
        assert browser.run("return document.documentElement.scrollWidth <= innerWidth")
        if directory := os.environ.get("LOCKSTEP_PICTURES"):
            browser.driver.save_screenshot(pathlib.Path(directory) / f"sso-{name}-{width}.png")


def test_a_new_person_gets_from_a_link_to_the_secret_and_stays_signed_in(browser, provider):
    login, driver = provider.person("developers"), browser.driver
    driver.get(SECRET_PAGE)
    browser.sees(BUTTON)
    check_page(browser, "sign-in")
    assert driver.switch_to.active_element.text == BUTTON
    driver.switch_to.active_element.send_keys(Keys.ENTER)
    log_in(browser, login)
    retrieve(browser)
    assert driver.current_url == SECRET_PAGE
    assert not [entry for entry in driver.execute_cdp_cmd("Page.getNavigationHistory", {})["entries"] if "code=" in entry["url"]]
    assert browser.one(".caller").text.startswith(f"{login}\nReader · {ACCOUNT}\nSigned in until ")
    assert not browser.all(".caller button"), "one role needs no choice"
    assert 7.5 < browser.run("return (Date.parse(document.querySelector('.caller time').dateTime) - Date.now()) / 3600e3") <= 8
    loaded = "performance.getEntries().filter((one) => one.name.includes('/console/')).map((one) => one.decodedBodySize ?? 0)"
    assert 20_000 < sum(browser.run(f"return {loaded}")) < PAGE_BYTES_MAX

    session, stored = browser.run(SESSION), browser.run(STORED)
    assert (session["extractable"], stored["keys"]) == (False, [False])
    assert session["SignInToken"] not in stored["text"] and "flow" not in stored["text"]
    assert browser.run("return [document.cookie, localStorage.length]") == ["", 0]

    driver.refresh()
    retrieve(browser)
    replace_tabs(browser)
    driver.get(SECRET_PAGE)
    retrieve(browser)

    wait_for(lambda: {"FinishSignIn", "GetSecretValue"} <= {record["eventName"] for record in sso.records(Username=login)})
    browser.open(f"trail?kind=Username&value={login}")
    callers = {row.text.split()[1]: row.text for row in browser.all(".events li:not([hidden]) summary")}
    assert f"{login} as Reader" in callers["GetSecretValue"] and login in callers["FinishSignIn"]


def test_a_person_chooses_and_switches_roles_and_signs_out_everywhere(browser, provider):
    login, driver = provider.person("developers", "auditors"), browser.driver
    sign_in(browser, login)
    browser.sees("Choose a role")
    assert [choice.text for choice in browser.all(".roles button")] == ["Auditor", "Reader"]
    check_page(browser, "roles")
    driver.switch_to.active_element.send_keys(Keys.ENTER)
    retrieve(browser)
    browser.sees("Auditor · ")
    check_page(browser, "secret")

    first = driver.current_window_handle
    driver.switch_to.new_window("tab")
    second = driver.current_window_handle
    driver.get(SECRET_PAGE)
    browser.sees("Auditor · ")
    browser.press("Switch role")
    browser.press("Reader")
    retrieve(browser)
    key = browser.run(SESSION)["id"]
    assert wait_for(lambda: sso.records(AccessKeyId=key))[0]["userIdentity"]["arn"].endswith(f"assumed-role/Reader/{login}")
    driver.switch_to.window(first)
    driver.refresh()
    browser.sees("Auditor · ")

    session = browser.run(SESSION)
    copied = sso.assume(session, provider.reader)
    assert sso.read_secret(copied) == VALUE
    browser.press("Sign out")
    browser.sees("You are signed out.")
    assert sso.is_revoked(copied)
    assert code_of(lambda: sso.assume(session, provider.reader)) == "ExpiredTokenException"
    for tab in (first, second):
        driver.switch_to.window(tab)
        browser.sees(BUTTON)
        assert browser.run(STORED) == {"keys": [], "text": ""}
    wait_for(lambda: "EndSignIn" in {record["eventName"] for record in sso.records(Username=login)})


def test_credentials_are_renewed_after_a_sleep_and_revocation_leads_to_the_sign_in(browser, provider):
    login = provider.person("developers")
    sign_in(browser, login)
    retrieve(browser)
    before = browser.run(SESSION)["id"]
    browser.run(MOVE_CLOCK, 2 * 3600)
    retrieve(browser)
    assert browser.run(SESSION)["id"] != before

    sso.lockstep("sessions", "revoke", "--person", login)
    browser.press("Retrieve secret value")
    browser.sees("Your sign-in has expired or was revoked.")
    wait_for(lambda: browser.run(STORED)["keys"] == [])
    browser.press(BUTTON)  # the provider still knows the person
    retrieve(browser)

    sso.lockstep("sessions", "revoke", "--person", login)
    browser.driver.refresh()
    browser.sees("Your sign-in has expired or was revoked.")


def test_without_indexeddb_open_tabs_share_the_sign_in(browser, provider):
    deny = {"source": "indexedDB.open = () => { throw new DOMException('denied', 'SecurityError'); }"}
    browser.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", deny)
    sign_in(browser, provider.person("developers"))
    retrieve(browser)
    browser.driver.switch_to.new_window("tab")
    browser.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", deny)
    browser.driver.get(SECRET_PAGE)
    retrieve(browser)


def test_another_account_has_its_own_button_and_markup_stays_text(browser, provider, partner):
    page = f"{CONSOLE}?account={OTHER_ACCOUNT}"
    browser.driver.get(page)
    browser.sees(f"Continue with {MARKUP}")
    assert len(browser.all(".providers button")) == 1 and not browser.all("img")
    browser.one(".providers button").click()
    log_in(browser, partner.person(MARKUP))
    assert f"groups={MARKUP}" in browser.one(".problem").text and not browser.all("img")
    assert browser.driver.current_url == page and browser.run(STORED)["keys"] == []
    browser.sees(f"Continue with {MARKUP}")
    check_page(browser, "no-role")

    browser.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    browser.one(".providers button").click()
    log_in(browser, partner.person("developers", email=MARKUP))
    browser.sees(f"Reader · {OTHER_ACCOUNT}")
    assert not browser.all("img")
    browser.press("Sign out")
    browser.sees(f"Continue with {MARKUP}")


def test_a_cancelled_or_foreign_callback_gives_no_session(browser, provider):
    browser.driver.get(SECRET_PAGE)
    browser.press(BUTTON)
    browser.press("[ Cancel ]")
    assert "access_denied" in browser.one(".problem").text
    assert browser.driver.current_url == SECRET_PAGE

    foreign = provider.authorize(provider.person("developers"))
    before = flowless_records()
    browser.driver.get(f"{sso.CONSOLE_CALLBACK}?{foreign['Callback']}")
    browser.sees("This tab did not start this sign-in")
    assert browser.driver.current_url == CONSOLE and browser.run(STORED)["keys"] == []
    wait_for(lambda: flowless_records() - before)


def flowless_records():
    return {line for line in sso.node_records() if "This sign-in was not started here" in line}


def test_an_access_key_is_trimmed_and_not_stored(browser, provider, unique):
    iam = Aws().client("iam")
    iam.create_user(UserName=unique)
    key = iam.create_access_key(UserName=unique)["AccessKey"]
    browser.driver.get(CONSOLE)
    browser.sees(BUTTON)
    browser.fill("id", f" {key['AccessKeyId']} ")
    browser.fill("secret", f" {key['SecretAccessKey']} {Keys.ENTER}")
    assert browser.one(".caller strong").text == unique
    assert browser.run(STORED) == {"keys": [], "text": ""}
