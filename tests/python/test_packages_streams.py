"""What the streams of every client package do after failures."""

import concurrent.futures
import threading

import sso
from applications import ADMIN, IAM, in_every_language, side_by_side
from throttling import one_call_a_second
from waiting import wait_for

pytest_plugins = ["applications"]


def put(app, name):
    """Returns the reply of `changes` for this write."""
    ADMIN.ssm.PutParameter(Name=f"/{app.name}/{name}", Value="1", Type="String")
    return {"names": [f"/{app.name}/{name}"]}


@in_every_language
def test_a_broken_stream_resumes_without_a_gap_or_a_repeat(app):
    app.connect_with_profile()
    app.call("watch", path=f"/{app.name}")
    assert put(app, "before") == app.call("changes")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        changes = pool.submit(app.call, "changes")
        for relay in app.relays:
            relay.close()
        missed = put(app, "during")
        app.relays[1].listen()
        assert changes.result() == missed

    assert put(app, "after") == app.call("changes")


@in_every_language
def test_a_stream_outlasts_its_session_and_ends_at_a_denial(app):
    app.connect_with_profile()
    app.call("watch", path=f"/{app.name}")
    sso.lockstep("sessions", "revoke", "--role", app.name)
    app.write_session("second")
    assert put(app, "allowed") == app.call("changes")

    IAM.DeleteRolePolicy(RoleName=app.name, PolicyName="app")
    put(app, "denied")
    assert app.error_of("changes").code == "AccessDeniedException"


@in_every_language
def test_a_stream_ends_with_its_last_session(app):
    app.connect_with_profile()
    app.call("watch", path=f"/{app.name}")
    sso.lockstep("sessions", "revoke", "--role", app.name)
    put(app, "denied")
    assert app.error_of("changes").code == app.error_of("get", name="/any").code


def test_a_throttled_stream_waits(apps, driver):
    cluster = driver.cluster
    has_throttled = threading.Event()

    def connect(app):
        for relay in app.relays:
            relay.target = cluster.isolable
        app.connect_with_profile()

    def open_streams(app):
        app.call("watch", path=f"/{app.name}")
        while not has_throttled.is_set():
            app.call("watch", path=f"/{app.name}")
        assert put(app, "after") == app.call("changes")

    def throttled():
        return cluster.metric("lockstep_requests_total", 'code="ThrottlingException"')

    side_by_side(connect, apps)
    wanted = throttled() + 3 * len(apps)
    with concurrent.futures.ThreadPoolExecutor() as pool, one_call_a_second(cluster.isolable_data, "ssm:Watch"):
        opening = pool.submit(side_by_side, open_streams, apps)
        try:
            wait_for(lambda: opening.done() or throttled() >= wanted)
        finally:
            has_throttled.set()
    opening.result()
