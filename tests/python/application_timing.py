"""Times the page of an application with many names, for tests/bench/application.rs."""

import json
import os
import pathlib

from application_page import ApplicationPage, address, lockstep
from conftest import REGION

NAMES = int(os.environ["LOCKSTEP_NAMES"])
PATHS = ["/dev/shop", "/staging/shop", "/prod/shop"]

#: Runs `act`, and returns the milliseconds until the frame in which `isDone` holds has been drawn.
TIME = """
const done = arguments[0];
const all = (selector) => [...document.querySelectorAll(selector)];
const press = (text) => all("button").find((button) => button.textContent.startsWith(text)).click();
const filter = (text) => Object.assign(all(".filter")[0], {{ value: text }}).dispatchEvent(new Event("input"));
const follow = (href) => {{
  const link = document.body.appendChild(Object.assign(document.createElement("a"), {{ href }}));
  link.click();
  link.remove();
}};
const look = () => requestAnimationFrame(() => ({is_done} ? setTimeout(() => done(performance.now() - start)) : look()));
const start = performance.now();
{act};
look();
"""
ROWS = "all('.grid tbody tr').length"


def test_the_page_with_many_names(tmp_path: pathlib.Path) -> None:
    file = tmp_path / "settings.env"
    file.write_text("".join(f"SETTING_{number:04}={number:0256}\n" for number in range(NAMES)))
    for path in PATHS:
        lockstep("parameter", "import", path, str(file))

    page = ApplicationPage()
    steps: dict[str, list[float]] = {}

    def time(name: str, act: str, is_done: str) -> None:
        failed = "all('.problem').length"
        steps.setdefault(name, []).append(page.driver.execute_async_script(TIME.format(act=act, is_done=f"({is_done}) || {failed}")))
        assert page.texts(".problem") == []

    try:
        for number in range(int(os.environ["LOCKSTEP_ROUNDS"])):
            # A new document has none of the page's scripts.
            page.sign_in(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])
            time("open the page", f"follow('/console/{REGION}/{address(PATHS)}')", f"{ROWS} === 100")
            assert page.texts(".grid thead .small") == [f"{NAMES} names"] * len(PATHS)
            time("show 100 values", "press('Show values')", "all('.grid .value').length === 100")
            time("show all rows", "press('Show all')", f"{ROWS} === {NAMES}")
            time("filter the names", "filter('0123')", f"{ROWS} === 1")

            page.edit("SETTING_0123", PATHS[1], f"round {number}")
            time("preview a change", "press('Review and save')", "all('dialog .plan').length")
            time("save it, and list again", "press('Save 1 change')", "!all('dialog').length")
            page.sees("Saved 1 change.")
    finally:
        page.driver.quit()

    results = [{"name": name, "milliseconds": milliseconds} for name, milliseconds in steps.items()]
    pathlib.Path(os.environ["LOCKSTEP_OUTPUT"]).write_text(json.dumps(results))
