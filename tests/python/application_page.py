"""The console's page of an application, as a person uses it."""

import os
import subprocess
from urllib.parse import urlencode

from conftest import ENDPOINT, REGION
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.remote.webelement import WebElement
from test_console_access import Page
from waiting import SECONDS_MAX

HIDDEN = "••••••"
CELL = """
const [name, path] = arguments;
const row = [...document.querySelectorAll(".grid tbody tr")].find((row) => row.querySelector("code").textContent === name);
return row && [...row.cells].find((cell) => cell.dataset.path === path);
"""
GRID = """
const textOf = (cell) => [...(cell.querySelector(".content") ?? cell).children].filter((part) => !part.matches(".tools"))
  .map((part) => part.textContent).join(" ");
return [...document.querySelectorAll(".grid tbody tr")]
  .map(({ cells: [name, ...cells] }) => [name.querySelector("code").textContent, cells.map(textOf)]);
"""
PLAN = """
return [...document.querySelectorAll(".plan li")].map((item) =>
  [item.closest("ul").previousSibling, item.querySelector("code"), item.querySelector(".state") ?? item.querySelector(".tag")]
    .map((part) => part.textContent));
"""


def lockstep(*words: str) -> None:
    environment = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION}
    command = [os.environ["LOCKSTEP_TEST_PROGRAM"], *words]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=SECONDS_MAX)
    assert done.returncode == 0, done.stderr


def address(paths: list[str], tab: str = "") -> str:
    """Paths without a leading slash are JSON secrets."""
    query = [("path", path) for path in paths] + ([] if paths[0].startswith("/") else [("kind", "secret")])
    return f"applications{tab and '/'}{tab}?{urlencode(query, safe='/')}"


class ApplicationPage(Page):
    def visit(self, paths: list[str], tab: str = "") -> None:
        self.open(address(paths, tab))
        self.settle()

    def settle(self) -> None:
        self.wait_for(lambda: not self.all("[aria-busy], .busy"))

    def click(self, text: str, inside: str = "main") -> None:
        self.press(text, inside)
        self.settle()

    def text(self, selector: str) -> str:
        return self.one(selector).text

    def texts(self, selector: str) -> list[str]:
        return self.run("return [...document.querySelectorAll(arguments[0])].map((element) => element.textContent)", selector)

    def grid(self) -> dict[str, list[str]]:
        return dict(self.run(GRID))

    def cell(self, name: str, path: str) -> WebElement:
        return self.wait_for(lambda: self.run(CELL, name, path))

    def tool(self, name: str, path: str, label: str) -> WebElement:
        """Selects a cell, and returns one of its buttons."""
        cell = self.cell(name, path)
        self.run("arguments[0].focus()", cell)
        return self.wait_for(lambda: self.run("return arguments[0].querySelector(arguments[1])", cell, f"[aria-label^='{label}']"))

    def use(self, name: str, path: str, label: str) -> None:
        self.tool(name, path, label).click()
        self.settle()

    def type(self, *keys: str) -> None:
        ActionChains(self.driver, duration=0).send_keys(*keys).perform()

    def edit(self, name: str, path: str, value: str, label: str = "Edit") -> None:
        self.use(name, path, label)
        self.one(".grid textarea:focus")
        self.type(value, Keys.ENTER)

    def plan(self) -> list[tuple[str, ...]]:
        """Returns the path, the name, and the action or problem of each row of the open preview."""
        self.one("dialog .plan")
        return [tuple(row) for row in self.run(PLAN)]

    def review(self) -> list[tuple[str, ...]]:
        self.click("Review and save…")
        assert self.all("dialog"), self.text("main")
        return self.plan()

    def submit(self, text: str) -> None:
        """Presses a dialog's button, and waits until the dialog is gone."""
        dialog = self.one("dialog")
        self.click(text, "dialog")
        assert not self.run("return [...document.querySelectorAll('dialog > form > .problem')].map((error) => error.innerText)")
        self.wait_for(lambda: dialog not in self.all("dialog"))

    def clipboard(self) -> str:
        return self.driver.execute_async_script("navigator.clipboard.readText().then(arguments[0])")
