"""A channel to a cluster, and its services."""

import functools
import importlib
import os
import threading
import time
import urllib.parse
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import grpc
from google.protobuf import message_factory
from google.protobuf.message import Message

from .credentials import AccessKey, Certificate, Credentials, WebIdentity, of_environment
from .errors import typed

Metadata = tuple[tuple[str, str], ...]


class Stream(Iterator[Any]):
    """The messages of a call."""

    def __init__(self, call: Any) -> None:
        self._call = call

    def __next__(self) -> Any:
        try:
            return next(self._call)
        except grpc.RpcError as error:
            raise typed(error) from None

    def cancel(self) -> None:
        """Ends the stream, from any thread."""
        self._call.cancel()


class Service:
    """A service whose attributes are its operations. Each takes a request, or its fields, and may take `timeout` in seconds."""

    def __init__(self, channel: grpc.Channel, module: str, metadata: Callable[[], Metadata]) -> None:
        self._channel, self._module, self._metadata = channel, f"{__package__}.api.{module}_pb2", metadata

    def __getattr__(self, operation: str) -> Callable[..., Any]:
        (service,) = importlib.import_module(self._module).DESCRIPTOR.services_by_name.values()
        if (method := service.methods_by_name.get(operation)) is None:
            raise AttributeError(f"{service.name} has no operation {operation}")
        asked, answered = map(message_factory.GetMessageClass, (method.input_type, method.output_type))
        prepare: Any = self._channel.unary_stream if method.server_streaming else self._channel.unary_unary
        send = prepare(f"/{service.full_name}/{operation}", asked.SerializeToString, answered.FromString)

        def call(request: Message | None = None, /, *, timeout: float | None = None, **fields: Any) -> Any:
            if request is not None and fields:
                raise TypeError("pass a request or its fields, not both")
            try:
                answer = send(asked(**fields) if request is None else request, timeout=timeout, metadata=self._metadata())
            except grpc.RpcError as error:
                raise typed(error) from None
            return Stream(answer) if method.server_streaming else answer

        setattr(self, operation, call)
        return call


class Client:
    """A client of all nodes behind a name. It fails over, and its retried writes take effect once. Threads can share it.

    Absent arguments come from AWS_ENDPOINT_URL, AWS_REGION, AWS_CA_BUNDLE and the variables of credentials.
    """

    def __init__(self, endpoint: str | None = None, *, region: str | None = None, credentials: Credentials | None = None,
                 ca_file: str | None = None, refresh_seconds: float = 300) -> None:
        get = os.environ.get
        self._region = region or get("AWS_REGION") or get("AWS_DEFAULT_REGION") or ""
        self._credentials, self._refresh_seconds = credentials or of_environment(), refresh_seconds
        self._lock, self._token, self._token_at = threading.Lock(), "", 0.0
        self._channel = self._connect(endpoint or get("AWS_ENDPOINT_URL") or "", ca_file or get("AWS_CA_BUNDLE"))
        if not self._region:
            raise ValueError("no Region: set AWS_REGION")
        service = functools.partial(Service, self._channel, metadata=self._metadata)
        self._exchange = Service(self._channel, "exchange.v1.exchange", tuple)
        self.kms, self.ssm, self.sts = service("kms.v1.service"), service("ssm.v1.service"), service("sts.v1.service")
        self.secrets_manager, self.ram = service("secretsmanager.v1.service"), service("ram.v1.service")
        self.acm, self.acm_pca = service("acm.v1.service"), service("acmpca.v1.service")
        self.events, self.sns = service("events.v1.service"), service("sns.v1.service")
        self.cloudtrail, self.cloudwatch = service("cloudtrail.v1.service"), service("cloudwatch.v1.service")
        self.roles_anywhere = service("rolesanywhere.v1.service")
        self.parameter_watch, self.secret_watch = service("watch.v1.watch"), service("secret_watch.v1.secret_watch")

    def _connect(self, endpoint: str, ca_file: str | None) -> grpc.Channel:
        url, own = urllib.parse.urlsplit(endpoint), self._credentials
        # Pings find a node that is frozen or cut off.
        options = [("grpc.service_config", Path(__file__).with_name("service_config.json").read_text()),
                   ("grpc.keepalive_time_ms", 10_000), ("grpc.keepalive_timeout_ms", 5_000), ("grpc.http2.max_pings_without_data", 0)]
        if url.scheme == "http" and url.hostname in ("localhost", "127.0.0.1", "::1"):
            return grpc.insecure_channel(url.netloc, [*options, ("grpc.enable_http_proxy", 0)])
        if url.scheme != "https":
            raise ValueError("the endpoint (AWS_ENDPOINT_URL) must be https://HOST:PORT, or http:// on this machine")
        key, chain = (own.key, own.chain) if isinstance(own, Certificate) else (None, None)
        tls = grpc.ssl_channel_credentials(Path(ca_file).read_bytes() if ca_file else None, key, chain)
        return grpc.secure_channel(url.netloc, tls, options)

    def _metadata(self) -> Metadata:
        own, invocation = self._credentials, ("amz-sdk-invocation-id", str(uuid.uuid4()))
        if isinstance(own, Certificate):
            return (invocation, ("lockstep-region", self._region), *([("lockstep-role-arn", own.role_arn)] if own.role_arn else []))
        with self._lock:
            # The wall clock also counts the time in which the machine sleeps.
            if not 0 <= time.time() - self._token_at < self._refresh_seconds:
                self._token, self._token_at = self._new_token(own() if callable(own) else own), time.time()
            return (invocation, ("authorization", f"Bearer {self._token}"))

    def _new_token(self, source: AccessKey | WebIdentity | str) -> str:
        if not isinstance(source, WebIdentity):
            return source if isinstance(source, str) else source.token(self._region)
        proof = Path(source.token_file).read_text().strip()
        return str(self._exchange.ExchangeToken(role_arn=source.role_arn, role_session_name=source.session_name,
                                                web_identity_token=proof).token)

    def close(self) -> None:
        """Closes the connections."""
        self._channel.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
