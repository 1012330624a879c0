"""The client for threads, and its services."""

from collections.abc import Callable, Iterator
from typing import Any

import grpc

from .credentials import Credentials
from .operations import Metadata, Method, Request
from .services import MODULES, Services
from .settings import resolve
from .streams import ResumedStream
from .transport import Stream, Transport

__all__ = ["Client", "Metadata", "Service", "Stream"]


class Client(Services):
    """A client of all nodes behind a name. It fails over, and its retried writes take effect once. Threads and forks can share it.

    Absent arguments come from AWS_ENDPOINT_URL, AWS_REGION, AWS_CA_BUNDLE and the variables of credentials, and then from the profile.
    A token is refreshed at half of its life, or after `refresh_seconds` if that is sooner.
    """

    def __init__(self, endpoint: str | None = None, *, region: str | None = None, credentials: Credentials | None = None,
                 ca_file: str | None = None, refresh_seconds: float | None = None, profile: str | None = None) -> None:
        self._transport = Transport(resolve(endpoint, region, credentials, ca_file, profile), refresh_seconds)
        for name, module in MODULES.items():
            setattr(self, name, Service(self._transport, module))

    def close(self) -> None:
        """Closes the connections."""
        self._transport.connections.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Service:
    """A service whose attributes are its operations. On a channel of the caller's own, `metadata` supplies the credentials."""

    def __init__(self, channel: grpc.Channel | Transport, module: str, metadata: Callable[[], Metadata] = tuple) -> None:
        self._channel = channel
        self._module = module
        self._metadata = metadata

    def __getattr__(self, name: str) -> "Operation":
        if name.startswith("_"):
            raise AttributeError(name)
        operation = Operation(Method(self._module, name), self._send)
        setattr(self, name, operation)
        return operation

    def _send(self, request: Request) -> Any:
        if isinstance(self._channel, Transport):
            return ResumedStream(self._channel, request) if request.method.is_stream else self._channel.call(request).run()

        try:
            response = request.send(self._channel, tuple(self._metadata()), request.timeout)
        except grpc.RpcError as error:
            raise request.error(error) from None
        return Stream(response) if request.method.is_stream else response


class Operation:
    """Takes a request or its fields. May also take `timeout` in seconds, and the condition `if_match`."""

    def __init__(self, method: Method, send: Callable[[Request], Any]) -> None:
        self.__name__ = method.name
        self._method = method
        self._send = send

    def __call__(self, message: Any = None, /, **arguments: Any) -> Any:
        return self._send(self._method.request(message, **arguments))

    def pages(self, message: Any = None, /, **arguments: Any) -> Iterator[Any]:
        """Yields the responses of a list. Each is one call, with its own timeout."""
        field = self._method.page_field()
        request: Request | None = self._method.request(message, **arguments)
        while request:
            page = self._send(request)
            request = request.after(page, field)
            yield page
