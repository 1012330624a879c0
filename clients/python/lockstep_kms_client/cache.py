"""A cache of secrets that Watch keeps current."""

import copy
import logging
import math
import threading
import time
from typing import Any, cast

from .client import Client
from .errors import LockstepError, Unavailable
from .forks import ForkAware
from .retries import jitter_seconds
from .services import SecretValue
from .streams import ResumedStream

#: The secrets that one stream can watch.
SECRETS_MAX = 100
#: Shortest pause after a stream has failed.
PAUSE_SECONDS = 1
#: After reads that took this long, further changes may have piled up.
SLOW_READS_SECONDS = 0.5

log = logging.getLogger(__name__)


class SecretCache(ForkAware):
    """The current versions of up to 100 secrets, each at most `staleness_max` seconds behind the cluster.

    An idle stream confirms them every six seconds, so take ten or more. The cache needs only the permission for GetSecretValue.
    A fork empties it. In each process, the next read starts a stream that fills it again.
    """

    def __init__(self, client: Client, staleness_max: float = 15) -> None:
        self._client = client
        self._staleness_max = staleness_max
        self._lock = threading.RLock()
        self._is_closed = False
        self._follower = _Follower(client, set())
        self._watch_forks()

    def get(self, secret_id: str) -> SecretValue:
        """Returns the response of GetSecretValue. Calls the cluster if the cache does not have it, or is too far behind."""
        if (value := self.cached(secret_id)) is None:
            value = self._client.secrets_manager.GetSecretValue(secret_id=secret_id)
            self._want(secret_id)
        return value

    def cached(self, secret_id: str) -> "SecretValue | None":
        """As `get`, but returns None in place of a call."""
        with self._lock:
            if self._is_closed:
                return None
            self._follower.start()
            return self._follower.value(secret_id, self._staleness_max)

    def close(self) -> None:
        """Ends the stream and the thread."""
        with self._lock:
            self._is_closed = True
            self._follower.stop()

    def __enter__(self) -> "SecretCache":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _want(self, secret_id: str) -> None:
        self._follower.want(secret_id)

    def _before_fork(self) -> None:
        with self._lock:
            previous = self._follower
            self._follower = previous.successor()
        previous.stop()
        previous.join()

    def _after_fork(self) -> None:
        # Another thread may have started the successor just before the fork.
        self._lock = threading.RLock()
        self._follower = self._follower.successor()


class _Follower:
    """The thread that watches secrets in one process, and the values that it has read."""

    def __init__(self, client: Client, wanted: set[str]) -> None:
        self._client = client
        self._thread: threading.Thread | None = None
        self._changed = threading.Condition()
        self._stopped = threading.Event()
        self._wanted = wanted
        self._stream: ResumedStream[Any] | None = None
        # Only the thread writes these three, so no read can overtake a change.
        self._values: dict[str, SecretValue] = {}
        self._current_at = -math.inf
        self._position: int | None = None

    def successor(self) -> "_Follower":
        return _Follower(self._client, set(self._wanted))

    def start(self) -> None:
        if not self._thread:
            self._thread = threading.Thread(target=self._run, name="lockstep-secret-cache", daemon=True)
            self._thread.start()

    def value(self, secret_id: str, staleness_max: float) -> "SecretValue | None":
        is_current = time.monotonic() - self._current_at <= staleness_max
        return copy.deepcopy(self._values.get(secret_id)) if is_current else None

    def want(self, secret_id: str) -> None:
        with self._changed:
            if secret_id not in self._wanted and len(self._wanted) < SECRETS_MAX:
                self._wanted.add(secret_id)
                self._wake()

    def stop(self) -> None:
        with self._changed:
            self._stopped.set()
            self._wake()

    def join(self) -> None:
        """Waits for the end of a stopped thread, which takes at most the timeout of one call."""
        if self._thread:
            self._thread.join()

    def _wake(self) -> None:
        self._changed.notify()
        if self._stream:
            self._stream.cancel()

    def _run(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._wanted or self._stopped.is_set())
                ids = set(self._wanted)
            if self._stopped.is_set():
                return
            try:
                self._follow(ids)
            except Exception as error:
                if getattr(error, "status", "") == "CANCELLED" and (ids != self._wanted or self._stopped.is_set()):
                    continue
                # After an outage or throttling, the stream resumes at its position. Until then, the values age.
                if not isinstance(error, Unavailable) and not _is_throttled(error):
                    # Nothing is known of any secret now. Reads that succeed will add theirs again.
                    log.info("emptied the cache of secrets: %s", error)
                    with self._changed:
                        self._values, self._wanted, self._position = {}, set(), None
                self._stopped.wait(PAUSE_SECONDS + jitter_seconds(1))

    def _follow(self, ids: set[str]) -> None:
        opened_at = first_checked_at = -math.inf
        stream = cast("ResumedStream[Any]", self._client.secret_watch.Watch(secret_ids=ids, from_position=self._position))
        try:
            with self._changed:
                self._stream = stream
                if ids != self._wanted or self._stopped.is_set():
                    return
            for message in stream:
                changed = {change.arn for change in message.changes}
                self._values = {name: value for name, value in self._values.items() if value.arn not in changed}
                self._position = message.position
                received_at = time.monotonic()
                for name in ids - self._values.keys():
                    if (value := self._read(name)) is None:
                        return
                    self._values[name] = value

                # A message can have waited in a buffer. So its time counts from the request, by the difference on the node's clock.
                # A resumed stream starts over, because it may be at a node with another clock.
                checked_at = message.checked_at.ToMilliseconds() / 1000
                if opened_at != stream.opened_at:
                    opened_at = stream.opened_at
                    first_checked_at = checked_at
                if not message.is_behind:
                    self._current_at = min(opened_at + checked_at - first_checked_at, time.monotonic())

                # Each waiting message would cost another read. A new stream gets their changes together.
                if time.monotonic() - received_at >= SLOW_READS_SECONDS:
                    return
        finally:
            stream.cancel()

    def _read(self, secret_id: str) -> "SecretValue | None":
        """Waits while the read is throttled, because all followers of a secret read it at once. Returns None after `stop`."""
        failures = 0
        while not self._stopped.is_set():
            try:
                return self._client.secrets_manager.GetSecretValue(secret_id=secret_id)
            except LockstepError as error:
                if not _is_throttled(error):
                    raise
            failures += 1
            self._stopped.wait(jitter_seconds(failures))
        return None


def _is_throttled(error: Exception) -> bool:
    return isinstance(error, LockstepError) and error.code == "ThrottlingException"
