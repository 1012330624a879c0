"""Resumes streams after a failure."""

import copy
import math
import threading
import time
from dataclasses import replace
from typing import Any, TypeVar

import grpc

from .connections import reject_tls_failure
from .errors import LockstepError, Unauthenticated
from .operations import Request
from .retries import jitter_seconds, pushback_seconds
from .transport import CALL_SECONDS_MAX, Stream, Transport

#: The field of a response that says how far the stream is, and the field of a request that resumes there.
RESUME_FIELDS = {"position": "from_position", "version": "version"}

Response = TypeVar("Response")


class ResumedStream(Stream[Response]):
    """A stream that is opened again after its last message, if it fails with an error that a call would retry."""

    def __init__(self, transport: Transport, request: Request) -> None:
        self._transport = transport
        self._request = replace(request, message=copy.deepcopy(request.message))
        self._deadline = math.inf if request.timeout is None else time.monotonic() + request.timeout
        self._cancelled = threading.Event()
        super().__init__(self._open(None))

    def cancel(self) -> None:
        self._cancelled.set()
        super().cancel()
        self._call.end()

    def _open(self, rejection: Unauthenticated | None, is_retry: bool = False) -> Any:
        """Each attempt is a new call, with the current token and certificate."""
        timeout = None if self._request.timeout is None else self._deadline - time.monotonic()
        self._call = self._transport.call(replace(self._request, timeout=timeout))
        self._call.rejection = rejection
        self._call.prepare()
        if is_retry:
            self._call.reconnect()
        #: When the current attempt was sent. All its messages are younger.
        self.opened_at = time.monotonic()
        return self._call.send()

    def _receive(self) -> Response:
        failures = 0
        rejection = None
        gives_up_at = self._deadline
        while True:
            try:
                message: Response = next(self._messages)
                self._advance(message)
                return message
            except grpc.RpcError as cause:
                error = self._call.note_failure(cause)
                reject_tls_failure(cause)
                pushback = pushback_seconds(cause)
            self._call.end()

            # The stream may have outlasted its credentials, so new ones get one chance.
            if isinstance(error, Unauthenticated) and not rejection:
                rejection = error
                pushback = 0
            if pushback is None:
                raise error

            failures += 1
            pause = pushback + jitter_seconds(failures)
            gives_up_at = min(gives_up_at, time.monotonic() + CALL_SECONDS_MAX)
            if time.monotonic() + pause >= gives_up_at:
                raise error

            if not self._cancelled.wait(pause):
                self._messages = self._open(rejection, is_retry=True)
            if self._cancelled.is_set():
                raise LockstepError("CANCELLED: the stream was cancelled", status="CANCELLED")

    def _advance(self, message: Any) -> None:
        for field, request_field in RESUME_FIELDS.items():
            if hasattr(message, field):
                setattr(self._request.message, request_field, getattr(message, field))
