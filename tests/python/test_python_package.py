"""What only the Python package has: types, forks and asyncio."""

import asyncio
import contextlib
import json
import os
import signal
import socket
import subprocess
import sys
import threading
import urllib.request

import grpc
import protos
import pytest
import typed_program
import wires
from agents import PACKAGES
from lockstep_kms_client import AccessKey, AsyncClient, AsyncSecretCache, Client, Condition, PreconditionFailed, Service, Unavailable
from waiting import SECONDS_MAX, wait_for

SECRETS = wires.Aws().secrets
KEY = AccessKey(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])
SETTINGS = {"endpoint": protos.ENDPOINT, "region": wires.REGION}


def test_mypy_rejects_wrong_calls_and_accepts_right_ones(tmp_path):
    typed_program.check(tmp_path)


@contextlib.contextmanager
def gunicorn(secret_name, log):
    """Yields the URL of two preloaded workers."""
    variables = {**os.environ, "AWS_ENDPOINT_URL": protos.ENDPOINT, "AWS_REGION": wires.REGION, "SECRET_NAME": secret_name}
    with socket.create_server(("127.0.0.1", 0)) as listener:
        options = ["--preload", "--workers=2", "--timeout=0", "--no-control-socket", f"--bind=fd://{listener.fileno()}"]
        command = [PACKAGES / "gunicorn", *options, f"--error-logfile={log}", "gunicorn_app"]
        server = subprocess.Popen(command, env=variables, pass_fds=[listener.fileno()])
        try:
            yield f"http://127.0.0.1:{listener.getsockname()[1]}"
        finally:
            server.terminate()
            server.wait(SECONDS_MAX)


def test_each_preloaded_worker_of_gunicorn_has_a_current_cache(unique, tmp_path):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def read():
        with opener.open(url, timeout=SECONDS_MAX) as response:
            return json.load(response)

    def worker_with(value):
        process, _ = wait_for(read, lambda reply: reply[1] == value)
        return process

    def both_workers_with(value):
        # While one worker is stopped, the other one gets the requests.
        first = worker_with(value)
        os.kill(first, signal.SIGSTOP)
        try:
            return first, worker_with(value)
        finally:
            os.kill(first, signal.SIGCONT)

    SECRETS.CreateSecret(Name=unique, SecretString="1")
    with gunicorn(unique, tmp_path / "log") as url:
        replaced, kept = both_workers_with("1")
        os.kill(replaced, signal.SIGKILL)
        SECRETS.PutSecretValue(SecretId=unique, SecretString="2")
        assert kept in both_workers_with("2")

    assert (tmp_path / "log").read_text().count("Booting worker") == 3, "a worker has crashed"


def test_no_fork_directly_after_a_call_hangs():
    variables = {**os.environ, "AWS_ENDPOINT_URL": protos.ENDPOINT, "AWS_REGION": wires.REGION}
    subprocess.run([sys.executable, "-m", "forking_app"], env=variables, check=True, timeout=2 * SECONDS_MAX)


def test_asyncio_calls_share_one_refresh_and_do_not_block_the_loop():
    release = threading.Event()
    refreshes = []

    def credentials():
        refreshes.append(release.wait(SECONDS_MAX))
        return KEY

    async def main():
        async with AsyncClient(**SETTINGS, credentials=credentials) as client:
            calls = [asyncio.create_task(client.sts.GetCallerIdentity()) for _ in range(20)]
            with pytest.raises(Unavailable):
                await client.sts.GetCallerIdentity(timeout=0.1)

            calls[0].cancel()
            release.set()
            assert all(response.arn for response in await asyncio.gather(*calls[1:]))

    asyncio.run(main())
    assert refreshes == [True]


def test_asyncio_follows_a_secret_after_a_rejected_token(unique):
    credentials = iter(["lockstep1.rejected", KEY, KEY])

    async def main():
        async with AsyncClient(**SETTINGS, credentials=credentials.__next__) as client, AsyncSecretCache(client) as cache:
            async with contextlib.aclosing(client.secret_watch.Watch(name_prefix=unique)) as stream:
                await anext(stream)
                arn = SECRETS.CreateSecret(Name=unique, SecretString="1")["ARN"]
                assert await anext(change.arn async for message in stream for change in message.changes) == arn

            assert (await cache.get(unique)).secret_string == "1"
            SECRETS.PutSecretValue(SecretId=unique, SecretString="2")
            wait_for(lambda: cache.cached(unique).secret_string == "2")

    asyncio.run(main())


def test_a_policy_is_the_condition_of_its_replacement():
    with Client(**SETTINGS) as client:
        key_id = client.kms.CreateKey().key_metadata.key_id
        policy = client.kms.GetKeyPolicy(key_id=key_id).policy
        changed = json.dumps({**json.loads(policy), "Id": "changed"})
        client.kms.PutKeyPolicy(key_id=key_id, policy=changed, if_match=Condition.policy(policy))
        with pytest.raises(PreconditionFailed):
            client.kms.PutKeyPolicy(key_id=key_id, policy=policy, if_match=Condition.policy(policy))


def test_a_service_works_on_the_callers_own_channel():
    with grpc.insecure_channel(protos.AUTHORITY, [("grpc.enable_http_proxy", 0)]) as channel:
        sts = Service(channel, "sts.v1.service", lambda: (("authorization", f"Bearer {KEY.token(wires.REGION)}"),))
        assert sts.GetCallerIdentity().account == os.environ["LOCKSTEP_ACCOUNT"]
