"""A cache of secrets that Watch keeps current."""

import copy
import logging
import math
import threading
import time
from typing import Any

from .client import Client, Stream
from .errors import Unavailable

#: The secrets that one stream can watch.
SECRETS_MAX = 100
#: Pause after a stream has failed.
PAUSE_SECONDS = 1

log = logging.getLogger(__name__)


class SecretCache:
    """The current versions of up to 100 secrets, each at most `staleness_max` seconds behind the cluster.

    An idle stream confirms them every six seconds, so take ten or more. The cache needs only the permission for GetSecretValue.
    """

    def __init__(self, client: Client, staleness_max: float = 15) -> None:
        self._client, self._staleness_max = client, staleness_max
        self._changed, self._is_closed = threading.Condition(), False
        self._wanted: set[str] = set()
        self._stream: Stream | None = None
        # Only the cache's thread writes these three, so no read can overtake a change.
        self._values: dict[str, Any] = {}
        self._current_at = -math.inf
        self._position: int | None = None
        threading.Thread(target=self._run, name="lockstep-secret-cache", daemon=True).start()

    def get(self, secret_id: str) -> Any:
        """Returns the response of GetSecretValue. Calls the cluster if the cache does not have it, or is too far behind."""
        if (value := self.cached(secret_id)) is not None:
            return value
        value = self._client.secrets_manager.GetSecretValue(secret_id=secret_id)
        with self._changed:
            if secret_id not in self._wanted and len(self._wanted) < SECRETS_MAX:
                self._wanted.add(secret_id)
                self._wake()
        return value

    def cached(self, secret_id: str) -> Any:
        """As `get`, but returns None in place of a call."""
        is_current = time.monotonic() - self._current_at <= self._staleness_max and not self._is_closed
        return copy.deepcopy(self._values.get(secret_id)) if is_current else None

    def close(self) -> None:
        """Ends the stream and the thread."""
        with self._changed:
            self._is_closed = True
            self._wake()

    def __enter__(self) -> "SecretCache":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _wake(self) -> None:
        self._changed.notify()
        if self._stream:
            self._stream.cancel()

    def _run(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._wanted or self._is_closed)
                ids = set(self._wanted)
            if self._is_closed:
                return
            try:
                self._follow(ids)
            except Unavailable:
                time.sleep(PAUSE_SECONDS)
            except Exception as error:
                if getattr(error, "status", "") == "CANCELLED" and (ids != self._wanted or self._is_closed):
                    continue
                # Nothing is known of any secret now. Reads that succeed will add theirs again.
                log.info("emptied the cache of secrets: %s", error)
                with self._changed:
                    self._values, self._wanted, self._position = {}, set(), None
                time.sleep(PAUSE_SECONDS)

    def _follow(self, ids: set[str]) -> None:
        opened_at, first = time.monotonic(), None
        stream = self._client.secret_watch.Watch(secret_ids=ids, from_position=self._position)
        try:
            with self._changed:
                self._stream = stream
                if ids != self._wanted or self._is_closed:
                    return
            for message in stream:
                changed = {change.arn for change in message.changes}
                self._values = {name: value for name, value in self._values.items() if value.arn not in changed}
                self._position = message.position
                for name in ids - self._values.keys():
                    self._values[name] = self._client.secrets_manager.GetSecretValue(secret_id=name)
                # A message can have waited in a buffer. So its time counts from the request, by the difference on the node's clock.
                checked_at = message.checked_at.ToMilliseconds() / 1000
                first = checked_at if first is None else first
                if not message.is_behind:
                    self._current_at = min(opened_at + checked_at - first, time.monotonic())
        finally:
            stream.cancel()
