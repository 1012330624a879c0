"""Debian's Chromium on the console, with helpers that wait for what they need."""

import os

from conftest import ENDPOINT, REGION
from selenium import webdriver
from selenium.common.exceptions import WebDriverException
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import WebDriverWait
from waiting import SECONDS_MAX

CONSOLE = f"{ENDPOINT}/console/"
IS_LOADED = """
const done = arguments[0];
const isLoaded = () => document.querySelector("main h1") && !document.querySelector(".busy");
const changes = new MutationObserver(() => {
  if (!isLoaded()) return;
  changes.disconnect();
  done();
});
if (isLoaded()) done();
else changes.observe(document, { attributeFilter: ["class"], childList: true, subtree: true });
"""


class Browser:
    """A browser with a page of its own."""

    def __init__(self, dark=False, width=1280, height=900):
        options = webdriver.ChromeOptions()
        options.binary_location = os.environ["LOCKSTEP_TEST_CHROMIUM"]
        for argument in ("--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
                         "--hide-scrollbars"):
            options.add_argument(argument)
        options.accept_insecure_certs = True
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(options, webdriver.ChromeService(os.environ["LOCKSTEP_TEST_CHROMEDRIVER"]))
        self.driver.set_script_timeout(SECONDS_MAX)
        scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [scheme]})
        size = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)

    def wait_for(self, condition):
        """Elements disappear while a page changes."""
        waiting = WebDriverWait(self.driver, SECONDS_MAX, 0.05, [WebDriverException])
        return waiting.until(lambda _: condition())

    def run(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def all(self, selector):
        return self.driver.find_elements(By.CSS_SELECTOR, selector)

    def one(self, selector):
        return self.wait_for(lambda: self.all(selector))[0]

    def sees(self, text):
        """Waits until the page contains a text."""
        return self.wait_for(lambda: text in self.one("body").text)

    def press(self, text, inside="body"):
        """Presses the first visible button, link or label with this text."""
        path = f".//*[self::button or self::a or self::summary or self::label][normalize-space()='{text}']"

        def pressed():
            found = [one for one in self.one(inside).find_elements(By.XPATH, path) if one.is_displayed()]
            if found:
                # Selenium does not scroll to an element behind the command line.
                self.run("arguments[0].scrollIntoView({ block: 'nearest' })", found[0])
                found[0].click()
            return found

        self.wait_for(pressed)

    def fill(self, name, text):
        place = self.one(f"[name={name}]")
        place.clear()
        place.send_keys(text)

    def focused(self):
        """Returns the name of the element that has the focus."""
        return self.run("const { ariaLabel, name, textContent } = document.activeElement; return ariaLabel || name || textContent")

    def reach(self, name):
        """Presses Tab until a control has the focus."""
        for _ in range(60):
            if self.focused() == name:
                return self.driver.switch_to.active_element
            self.driver.switch_to.active_element.send_keys(Keys.TAB)
        raise AssertionError(f"Tab does not reach {name}")

    def open(self, path):
        """Follows a link of the console, which keeps the caller."""
        self.run("const link = document.createElement('a'); link.href = arguments[0]; document.body.append(link);"
                 "link.click(); link.remove()", f"/console/{REGION}/{path}")
        self.is_loaded()

    def is_loaded(self):
        """Waits for the page. Looking again and again would cost it time, which a test measures."""
        self.driver.execute_async_script(IS_LOADED)

    def sign_in(self, access_key=None, secret=None, succeeds=True):
        self.driver.get(CONSOLE)
        if access_key:
            self.fill("id", access_key)
            self.fill("secret", secret)
            self.press("Sign in")
        else:
            self.press("Continue as account root")
        if not succeeds:
            return self
        self.one(".frame")
        self.is_loaded()
        return self

    def breaches(self):
        """What the browser refused, such as a script that the policy of the page forbids."""
        return [line["message"] for line in self.driver.get_log("browser") if "Content Security Policy" in line["message"]]
