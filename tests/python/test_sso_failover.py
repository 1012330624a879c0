"""People sign in and go on working while the leader is killed, in the console and in a terminal."""

from concurrent.futures import ThreadPoolExecutor

from test_sso_console import BUTTON, SECRET_PAGE, browser, chromium, log_in, retrieve, sign_in  # noqa: F401, fixtures
from test_sso_login import PORT, follow, terminal  # noqa: F401, a fixture

pytest_plugins = ["sso"]


def test_sign_ins_that_began_before_the_kill_finish_after_it(browser, terminal, provider, kill_leader):  # noqa: F811
    login = provider.person("developers")
    browser.driver.get(SECRET_PAGE)
    browser.press(BUTTON)
    browser.one("[name=login]")
    redirect = provider.visit(terminal.start_login(provider, *PORT), login)
    kill_leader()
    with ThreadPoolExecutor() as pool:
        followed = pool.submit(follow, redirect)
        log_in(browser, login)
        followed.result()
    code, output = terminal.finish_login()
    assert code == 0, output
    retrieve(browser)
    terminal.check_reads_secret()


def test_sessions_outlive_the_leader(browser, terminal, provider, kill_leader):  # noqa: F811
    login = provider.person("developers")
    sign_in(browser, login)
    retrieve(browser)
    assert terminal.login(provider, login)[0] == 0
    kill_leader()
    with ThreadPoolExecutor() as pool:
        read = pool.submit(terminal.check_reads_secret)
        browser.driver.refresh()
        retrieve(browser)
        read.result()
