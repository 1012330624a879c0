"""The retry policy of the service config. The package applies it, because grpcio does not tell whether it has retried a call."""

import json
import random
from importlib import resources

import grpc

from .errors import trailers_of

_config = json.loads(resources.files("lockstep_kms_client").joinpath("service_config.json").read_text())
_policy = _config["methodConfig"][0].pop("retryPolicy")
_random = random.SystemRandom()

#: The rest of the service config, for the channel.
CHANNEL_CONFIG = json.dumps(_config)


def pushback_seconds(error: grpc.RpcError) -> float | None:
    """Returns the least pause before a retry, or None if no retry will succeed."""
    if error.code().name not in _policy["retryableStatusCodes"]:
        return None

    # A negative pushback marks an exceeded quota or size.
    pushback = trailers_of(error).get("grpc-retry-pushback-ms", "0")
    return int(pushback) / 1000 if pushback.isdecimal() else None


def pause_seconds(error: grpc.RpcError, failures: int) -> float | None:
    """Returns the pause before the next attempt of a call, or None if there is to be none. `failures` includes this error."""
    if failures >= _policy["maxAttempts"] or (pushback := pushback_seconds(error)) is None:
        return None
    return pushback * _random.uniform(1, 1.4) if pushback else _backoff_seconds(failures) * _random.uniform(0.8, 1.2)


def jitter_seconds(failures: int) -> float:
    """Returns a random part of the backoff, for streams and caches. All those of a node fail at the same moment."""
    return _random.uniform(0, _backoff_seconds(failures))


def _backoff_seconds(failures: int) -> float:
    exponent = min(failures, _policy["maxAttempts"]) - 1
    backoff: float = float(_policy["initialBackoff"].removesuffix("s")) * _policy["backoffMultiplier"] ** exponent
    return min(backoff, float(_policy["maxBackoff"].removesuffix("s")))
