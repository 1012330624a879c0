"""What every client package does over minutes, and how quickly. All times are real, so these tests run in soak."""

import concurrent.futures
import contextlib
import time

import grpc
import issuers
from applications import in_every_language

pytest_plugins = ["applications"]

#: A connection is given up after 15 seconds. The rest is for the retry on a new one.
SILENCE_SECONDS_MAX = 15 + 2


@contextlib.contextmanager
def within(seconds, app):
    start = time.monotonic()
    yield
    elapsed = time.monotonic() - start
    print(f"{app.language}: {elapsed:.1f} s of {seconds} s")
    assert elapsed < seconds


def repeat_for(seconds, pause_seconds=0.2):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        yield
        time.sleep(pause_seconds)


@in_every_language
def test_a_session_outlasts_its_web_identity_token(app):
    # STS accepts a token for five minutes after its expiry, so this one lasts just under 300 seconds.
    app.connect_with_web_identity(seconds=0)
    for _ in repeat_for(330, pause_seconds=2):
        assert app.role_name() == app.name

    # The token has indeed expired.
    assert "expired" in app.error_of_new_client().message.lower()


@in_every_language
def test_credentials_are_refreshed_before_their_expiry(app):
    app.connect_with_profile()
    app.write_session("short", seconds=40)
    app.call("connect")
    calls = repeat_for(38)
    next(calls)
    assert app.session_name() == "short"

    app.write_session("next")
    sessions = [app.session_name() for _ in calls]
    assert sessions[-1] == "next"
    assert app.process_runs() == 3


@in_every_language
def test_a_valid_token_is_kept_when_a_refresh_fails(app):
    app.connect_with_profile()
    app.write_session("short", seconds=60)
    expiry = time.monotonic() + 60
    app.call("connect")
    assert app.session_name() == "short"

    (app.home / "session.json").unlink()
    runs_before = app.process_runs()
    sessions = [app.session_name() for _ in repeat_for(expiry - 3 - time.monotonic(), pause_seconds=0.1)]
    assert set(sessions) == {"short"}
    assert 0 < app.process_runs() - runs_before < len(sessions) / 4

    time.sleep(5)
    assert "credential_process" in app.error_of("whoami").message

    app.write_session("next")
    assert any(app.succeeds("whoami") for _ in repeat_for(15))
    assert app.session_name() == "next"


@in_every_language
def test_a_silent_connection_is_replaced(app):
    app.relays[1].close()
    app.connect_with_profile()
    app.relays[0].forget_connections()
    start = time.monotonic()
    with within(SILENCE_SECONDS_MAX, app):
        assert app.session_name() == "first"
    assert time.monotonic() - start > 1, "the call did not meet the silent connection"


@in_every_language
def test_a_silent_node_is_left_and_its_write_takes_effect_once(app):
    app.connect_with_profile()
    for _ in repeat_for(2):
        app.call("whoami")

    app.relays[0].responds.clear()
    # The three other writes get a second each.
    with within(SILENCE_SECONDS_MAX + 3, app):
        for version in range(1, 5):
            assert app.call("put", name=f"/{app.name}", value="1") == {"version": version}


@in_every_language
def test_a_wrong_ca_is_reported_quickly(app):
    app.connect_with_web_identity(seconds=300)
    app.call("whoami")
    app.write("ca.pem", issuers.pem(issuers.Authority("another CA").certificate))
    with within(5, app):
        assert "certificate" in app.error_of_new_client().message.lower()


@in_every_language
def test_a_call_waits_through_a_short_outage(app):
    app.connect_with_profile()
    for relay in app.relays:
        relay.close()

    with concurrent.futures.ThreadPoolExecutor() as pool:
        call = pool.submit(app.succeeds, "whoami")
        time.sleep(8)
        app.relays[1].listen()
        # The Rust client gives up after six attempts, so that a command reports a stopped cluster at once.
        assert call.result() == (app.language != "rust")

    assert app.session_name() == "first"


@in_every_language
def test_calls_resume_soon_after_a_long_outage(app):
    app.connect_with_profile()
    for relay in app.relays:
        relay.close()

    # Calls go on, because only a client in use lets its backoff grow.
    with concurrent.futures.ThreadPoolExecutor() as pool:
        resumed = pool.submit(any, (app.succeeds("whoami") for _ in repeat_for(360, pause_seconds=0.5)))
        time.sleep(200)
        assert not resumed.done()

        with within(5, app):
            for relay in app.relays:
                relay.listen()
            assert resumed.result()


@in_every_language
def test_no_call_fails_when_a_renewed_certificate_expires(app):
    first, first_key = app.issue_certificate(seconds=60)
    app.start_with_endpoint()
    app.call("connect", **app.write_certificate(first, first_key))
    assert app.serial_number() == first.serial_number

    second, second_key = app.issue_certificate()
    app.write_certificate(second, first_key)
    assert {app.serial_number() for _ in repeat_for(15)} == {first.serial_number}

    app.write_certificate(second, second_key)
    serial_numbers = [app.serial_number() for _ in repeat_for(50)]
    assert serial_numbers[-1] == second.serial_number


@in_every_language
def test_a_stream_reports_a_long_outage(app):
    app.connect_with_profile()
    app.call("watch", path="/outage")
    for relay in app.relays:
        relay.close()
    with within(30 + 5, app):
        assert app.error_of("changes").status == grpc.StatusCode.UNAVAILABLE.value[0]


@in_every_language
def test_a_stream_does_not_wait_for_an_untrusted_node(app):
    app.connect_with_profile()
    app.write("ca.pem", issuers.pem(issuers.Authority("another CA").certificate))
    app.call("connect")
    # The Rust client tries its endpoints for 15 seconds.
    with within(20 if app.language == "rust" else 5, app):
        assert "certificate" in app.error_of("watch", path="/untrusted").message.lower()
