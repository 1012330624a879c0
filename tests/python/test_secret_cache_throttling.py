"""The cache of the package lockstep-kms-client, at a node with request rates."""

import contextlib

import protos
import wires
from lockstep_kms_client import Client, SecretCache
from test_secret_cache import SECRETS, value
from throttling import one_call_a_second
from waiting import wait_for
from zones import FOLDER


def test_throttled_caches_read_a_change_without_a_get(unique):
    SECRETS.CreateSecret(Name=unique, SecretString="1")
    with Client(protos.ENDPOINT, region=wires.REGION) as client, contextlib.ExitStack() as stack:
        caches = [stack.enter_context(SecretCache(client)) for _ in range(4)]
        wait_for(lambda: all(cache.get(unique) and value(cache, unique) == "1" for cache in caches))

        with one_call_a_second(FOLDER / "data", "secretsmanager:secrets"):
            SECRETS.PutSecretValue(SecretId=unique, SecretString="2")
            wait_for(lambda: all(value(cache, unique) == "2" for cache in caches))
