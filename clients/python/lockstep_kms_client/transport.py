"""Sends requests with credentials, and retries them."""

import math
import time
import uuid
from collections.abc import Iterator
from typing import Any, TypeVar

import grpc

from .connections import Connections
from .credentials import AccessKey, Certificate, CertificateFiles, WebIdentity
from .errors import LockstepError, Unauthenticated, Unavailable, typed
from .operations import Metadata, Method, Request
from .profile import Profile, read_text
from .retries import pause_seconds
from .settings import Settings
from .tokens import Token, Tokens

#: The timeout in service_config.json. Here it includes the wait for a connection and a token.
CALL_SECONDS_MAX = 30
#: A function may return a session without its expiry, so it is called at least this often.
FUNCTION_REFRESH_SECONDS = 300

Response = TypeVar("Response")


class Transport:
    """The connections and the credentials of a client."""

    def __init__(self, settings: Settings, refresh_seconds: float | None) -> None:
        self.connections = connections = Connections(settings)
        if not settings.region:
            raise ValueError("no Region: set AWS_REGION")

        self._tokens: Tokens | None = None
        self._metadata: Metadata = ()
        source = settings.credentials
        if isinstance(source, Certificate | CertificateFiles):
            self._metadata = (("lockstep-region", settings.region),)
            if source.role_arn:
                self._metadata += (("lockstep-role-arn", source.role_arn),)
            return

        def load() -> Token:
            if isinstance(source, Profile):
                return _new_token(source.load(), settings.region, connections)
            return _new_token(source() if callable(source) else source, settings.region, connections)

        if refresh_seconds is None:
            refresh_seconds = FUNCTION_REFRESH_SECONDS if callable(source) else math.inf
        self._tokens = Tokens(load, refresh_seconds)

    def call(self, request: Request) -> "Call":
        """Returns a call that has not been sent yet."""
        return Call(request, self.connections, self._tokens, self._metadata)


def _new_token(source: AccessKey | WebIdentity | str, region: str, connections: Connections) -> Token:
    if isinstance(source, str):
        return Token.parse(source.strip())
    if isinstance(source, AccessKey):
        return Token.parse(source.token(region), source.expiration)

    request = Method("exchange.v1.exchange", "ExchangeToken").request(
        role_arn=source.role_arn, role_session_name=source.session_name, web_identity_token=read_text(source.token_file).strip())
    response = Call(request, connections, None, ()).run()
    return Token(response.token, response.expiration.seconds)


class Call:
    """The attempts of one request. They share its deadline and its invocation id.

    A node recognizes a retry only under the same access key. So the token never changes after an attempt that may have taken effect.
    """

    def __init__(self, request: Request, connections: Connections, tokens: Tokens | None, metadata: Metadata) -> None:
        self._request = request
        self._connections = connections
        self._tokens = tokens
        self._metadata = (*metadata, ("amz-sdk-invocation-id", str(uuid.uuid4())))
        self._token: Token | None = None
        #: The error of the previous token, if a node has rejected it.
        self.rejection: Unauthenticated | None = None
        self._failures = 0
        self._connection = connections.acquire(self)

        timeout = math.inf if request.timeout is None else request.timeout
        self.deadline = time.monotonic() + min(timeout, CALL_SECONDS_MAX)

    def run(self) -> Any:
        """Returns the response of a unary call."""
        try:
            while True:
                self.prepare()
                try:
                    return self.send()
                except grpc.RpcError as error:
                    time.sleep(self.retry_or_raise(error))
        finally:
            self.end()

    def try_prepare(self) -> bool:
        """As `prepare`, but returns false instead of blocking."""
        if self._tokens and not self._token:
            self._token = self._tokens.current()
        return self._connection.is_proven and (self._token is not None or self._tokens is None)

    def prepare(self) -> None:
        """Waits for what an attempt needs. A stream does not wait for a node."""
        if not self._request.method.is_stream:
            self._connection.probe(self.deadline)
        try:
            if self._tokens and not self._token:
                self._token = self._tokens.get(self.deadline)
        except Exception as error:
            if not (rejection := self.rejection):
                raise
            message = f"{rejection} Failed to refresh the credentials: {error}"
            raise Unauthenticated(message, rejection.code, rejection.status, rejection.request_id) from error

    def reconnect(self) -> None:
        """Waits briefly for a connection, unless a node is known to respond."""
        if not self._connection.is_proven:
            self._connection.reconnect()

    def send(self, as_future: bool = False) -> Any:
        """Starts a prepared attempt."""
        authorization = (("authorization", f"Bearer {self._token.value}"),) if self._token else ()
        timeout = self._request.timeout if self._request.method.is_stream else self.deadline - time.monotonic()
        return self._request.send(self._connection.channel, self._metadata + authorization, timeout, as_future)

    def note_failure(self, cause: grpc.RpcError) -> LockstepError:
        """Stops relying on the connection or the token of a failed attempt, and returns its error."""
        error = self._request.error(cause)
        if isinstance(error, Unavailable) and not error.code:
            self._connection.is_proven = False
        if isinstance(error, Unauthenticated) and self._tokens and self._token:
            self._tokens.drop(self._token)
        return error

    def retry_or_raise(self, cause: grpc.RpcError) -> float:
        """Handles a failed attempt of a unary call. Returns the pause before the next one, in seconds."""
        error = self.note_failure(cause)
        if isinstance(error, Unauthenticated) and self._token and not self.rejection and not self._failures:
            self.rejection = error
            self._token = None
            return 0

        self._failures += 1
        pause = pause_seconds(cause, self._failures)
        if pause is None or time.monotonic() + pause >= self.deadline:
            raise error from None
        return pause

    def end(self) -> None:
        """Releases the connection."""
        self._connections.release(self)


class Stream(Iterator[Response]):
    """The messages of a call."""

    def __init__(self, messages: Any) -> None:
        self._messages = messages

    def __next__(self) -> Response:
        try:
            return self._receive()
        except Exception:
            self.cancel()
            raise

    def cancel(self) -> None:
        """Ends the stream, from any thread."""
        self._messages.cancel()

    def _receive(self) -> Response:
        try:
            message: Response = next(self._messages)
        except grpc.RpcError as error:
            raise typed(error) from None
        return message
