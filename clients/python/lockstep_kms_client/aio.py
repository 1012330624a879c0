"""The client for asyncio. A call awaits a future of grpcio, so it needs no thread of its own and no particular event loop."""

import asyncio
import concurrent.futures
import contextlib
import contextvars
import threading
import time
from collections.abc import AsyncGenerator, Callable
from typing import Any, TypeVar

import grpc

from .cache import SecretCache
from .client import Client
from .credentials import Credentials
from .errors import timed_out
from .operations import Method, Request
from .services import MODULES, AsyncServices, SecretValue
from .streams import ResumedStream
from .transport import Call

Result = TypeVar("Result")


class AsyncClient(AsyncServices):
    """As `Client`, with operations to await. Streams and pages are asynchronous generators. A cancelled write may take effect."""

    def __init__(self, endpoint: str | None = None, *, region: str | None = None, credentials: Credentials | None = None,
                 ca_file: str | None = None, refresh_seconds: float | None = None, profile: str | None = None) -> None:
        self._blocking = Client(
            endpoint, region=region, credentials=credentials, ca_file=ca_file, refresh_seconds=refresh_seconds, profile=profile)
        self._preparing: dict[asyncio.AbstractEventLoop, asyncio.Lock] = {}
        for name, module in MODULES.items():
            setattr(self, name, AsyncService(self, module))

    async def close(self) -> None:
        """Closes the connections."""
        await _in_thread(self._blocking.close)

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _unary(self, request: Request) -> Any:
        call = self._blocking._transport.call(request)
        try:
            while True:
                if not call.try_prepare():
                    await self._prepare(call)
                try:
                    return await _response(call.send(as_future=True))
                except grpc.RpcError as error:
                    await asyncio.sleep(call.retry_or_raise(error))
        finally:
            call.end()

    async def _stream(self, request: Request) -> AsyncGenerator[Any, None]:
        stream = await _in_thread(lambda: ResumedStream[Any](self._blocking._transport, request))
        try:
            while (message := await _in_thread(lambda: next(stream, None))) is not None:
                yield message
        finally:
            stream.cancel()

    async def _prepare(self, call: Call) -> None:
        """All calls wait for the same connection and token, so they take turns in one thread."""
        loop = asyncio.get_running_loop()
        lock = self._preparing.get(loop) or asyncio.Lock()
        self._preparing = {loop: lock}

        try:
            await asyncio.wait_for(lock.acquire(), call.deadline - time.monotonic())
        except asyncio.exceptions.TimeoutError:
            raise timed_out("failed to get a connection and a token in time") from None
        try:
            if not call.try_prepare():
                await _in_thread(call.prepare)
        finally:
            lock.release()


class AsyncService:
    """A service whose attributes are its operations."""

    def __init__(self, client: AsyncClient, module: str) -> None:
        self._client = client
        self._module = module

    def __getattr__(self, name: str) -> "AsyncOperation":
        if name.startswith("_"):
            raise AttributeError(name)
        operation = AsyncOperation(self._client, Method(self._module, name))
        setattr(self, name, operation)
        return operation


class AsyncOperation:
    """Takes a request or its fields. May also take `timeout` in seconds, and the condition `if_match`."""

    def __init__(self, client: AsyncClient, method: Method) -> None:
        self._client = client
        self._method = method

    def __call__(self, message: Any = None, /, **arguments: Any) -> Any:
        request = self._method.request(message, **arguments)
        return self._client._stream(request) if self._method.is_stream else self._client._unary(request)

    async def pages(self, message: Any = None, /, **arguments: Any) -> AsyncGenerator[Any, None]:
        """Yields the responses of a list. Each is one call, with its own timeout."""
        field = self._method.page_field()
        request: Request | None = self._method.request(message, **arguments)
        while request:
            page = await self._client._unary(request)
            request = request.after(page, field)
            yield page


class AsyncSecretCache:
    """As `SecretCache`, for an `AsyncClient`."""

    def __init__(self, client: AsyncClient, staleness_max: float = 15) -> None:
        self._client = client
        self._cache = SecretCache(client._blocking, staleness_max)

    async def get(self, secret_id: str) -> SecretValue:
        """Returns the response of GetSecretValue. Calls the cluster if the cache does not have it, or is too far behind."""
        if (value := self.cached(secret_id)) is None:
            value = await self._client.secrets_manager.GetSecretValue(secret_id=secret_id)
            self._cache._want(secret_id)
        return value

    def cached(self, secret_id: str) -> "SecretValue | None":
        """As `get`, but returns None in place of a call."""
        return self._cache.cached(secret_id)

    async def close(self) -> None:
        """Ends the stream and the thread."""
        self._cache.close()

    async def __aenter__(self) -> "AsyncSecretCache":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


async def _response(future: "grpc.Future[Result]") -> Result:
    loop = asyncio.get_running_loop()
    done = asyncio.Event()

    def notify(_: object) -> None:
        # The loop of a cancelled call may be closed by now.
        with contextlib.suppress(RuntimeError):
            loop.call_soon_threadsafe(done.set)

    future.add_done_callback(notify)
    try:
        await done.wait()
        return future.result()
    finally:
        future.cancel()


async def _in_thread(work: Callable[[], Result]) -> Result:
    """Unlike `asyncio.to_thread`, a long wait neither fills the application's executor nor delays its exit."""
    future = concurrent.futures.Future[Result]()

    def run() -> None:
        if future.set_running_or_notify_cancel():
            try:
                future.set_result(work())
            except BaseException as error:
                future.set_exception(error)

    threading.Thread(target=contextvars.copy_context().run, args=(run,), name="lockstep-asyncio", daemon=True).start()
    return await asyncio.wrap_future(future)
