"""The faults on the console's Cluster page, in Chromium on a development cluster of three zones. `lockstep zone` confirms each one."""

import pytest
from conftest import REGION
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.select import Select
from test_console_access import Page
from zone_command import zone

A, B, C = (f"{REGION}{letter}" for letter in "abc")
#: DescribeCluster lacks this member if the leader does not report it in time. It lasts until the page is loaded again.
DROP_FAILURES_SURVIVABLE = """
const send = window.fetch;
window.fetch = async (url, options) => {
  const response = await send(url, options);
  if (!response.ok || options?.headers?.["x-amz-target"] !== "Lockstep.DescribeCluster") return response;
  return Response.json({ ...(await response.json()), FailuresSurvivable: undefined });
};
"""


@pytest.fixture(scope="module")
def browser():
    browser = Page(width=390)
    try:
        yield browser
        assert browser.breaches() == []
    finally:
        browser.driver.quit()


@pytest.fixture
def page(browser):
    zone("heal")
    browser.sign_in().open("cluster")
    browser.sees("3 of 3 nodes ready.")
    browser.sees("No link is cut or delayed.")
    return browser


def row(name):
    return f"[data-zone={name}]"


def press(page, label, inside=".faults"):
    """Presses a button, and waits for its response."""
    page.press(label, inside)
    page.wait_for(lambda: not page.all(".faults [aria-busy]"))


def sees_condition(page, name, label):
    page.wait_for(lambda: page.one(f"{row(name)} .state").text == label)


def links_with(fault):
    return {(link["from"], link["to"]): link[fault] for link in zone("list")["links"] if link[fault]}


def test_links_are_cut_delayed_and_healed(page):
    page.reach(f"Partition {A}").send_keys(Keys.ENTER)
    page.sees(f"Between {A} and {B}: cut")
    sees_condition(page, A, "Not ready")
    assert set(links_with("cut")) == {(A, B), (B, A), (A, C), (C, A)}
    assert page.focused() == f"Partition {A}"

    Select(page.one("[name=peer]")).select_by_value(C)
    Select(page.one("[name=direction]")).select_by_value("out")
    page.fill("delay", "20")
    press(page, "Delay", row(B))
    page.sees(f"From {B} to {C}: 20 ms")
    assert links_with("delay_ms") == {(B, C): 20}
    assert page.one(".command code").get_property("textContent") == f"lockstep zone delay {B} 20ms --direction out --peer {C}"
    assert [len(page.all(f".zone-map .{kind}")) for kind in ("place", "link", "cut", "slow")] == [3, 6, 4, 1]

    for theme in ("dark", "light"):
        page.run("document.documentElement.dataset.theme = arguments[0]", theme)
        page.check_accessibility()

    press(page, "Heal all")
    page.sees("No link is cut or delayed.")
    assert not links_with("cut")


def test_a_cluster_without_a_running_node_is_healed(page):
    press(page, "Kill", row(A))
    press(page, "Pause", row(B))
    zone("kill", C)
    for name, label in {A: "Down", B: "Paused", C: "Down"}.items():
        sees_condition(page, name, label)
    assert [one["process"] for one in zone("list")["zones"]] == ["down", "paused", "down"]

    page.open("cluster")
    page.sees("No node is ready.")
    press(page, "Heal all")
    page.sees("3 of 3 nodes ready.")


def test_a_slow_leader_is_not_shown_as_an_election(page):
    page.run(DROP_FAILURES_SURVIVABLE)
    page.sees("3 of 3 nodes ready. The leader responds slowly.")


def test_an_invalid_fault_changes_nothing(page):
    page.fill("delay", "")
    press(page, "Delay", row(A))
    assert "Delay:" in page.one(".faults + .problem").text

    Select(page.one("[name=peer]")).select_by_value(A)
    press(page, "Partition", row(A))
    assert "has no link to itself" in page.one(".faults + .problem").text
    assert not links_with("cut")
    assert not links_with("delay_ms")


def test_the_endpoint_of_a_zone_offers_no_faults(browser):
    endpoint = zone("heal")["zones"][0]["endpoint"]
    browser.driver.get(f"{endpoint}/console/{REGION}/cluster")
    browser.press("Continue as account root")
    browser.sees("3 of 3 nodes ready.")
    assert not browser.all(".faults")
