"""The channel to a cluster. It is replaced after a fork, and when the client certificate is renewed."""

import contextlib
import re
import threading
import time
import urllib.parse
import weakref

import grpc

from .credentials import Certificate, CertificateFiles
from .errors import timed_out, typed
from .forks import ForkAware, keep_grpc_initialized
from .profile import read_text
from .renewal import RenewedCertificate
from .retries import CHANNEL_CONFIG
from .settings import Settings

OPTIONS = [
    ("grpc.service_config", CHANNEL_CONFIG),
    # Pings find a node that is frozen or cut off. Which of the two timeouts counts depends on the version of grpcio.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
    # A cluster that returns is found soon. Despite its name, the minimum is the timeout of an attempt to connect.
    ("grpc.max_reconnect_backoff_ms", 2_000),
    ("grpc.min_reconnect_backoff_ms", 5_000),
    ("grpc.dns_min_time_between_resolutions_ms", 2_000),
    # The global pool would give a child the connections of its parent.
    ("grpc.use_local_subchannel_pool", 1),
]
#: The pause between probes of a channel without a connection. They fail in this process, and send nothing.
PROBE_PAUSE_SECONDS = 0.1
#: How long a broken stream waits for a connection before its next attempt.
RECONNECT_SECONDS = 0.5
#: How grpcio reports a failed handshake that waiting does not cure.
TLS_FAILURE = re.compile("certificate|verification|unknown_ca|wrong_version_number", re.IGNORECASE)


class Connection:
    """A channel, and the calls that use it."""

    def __init__(self, channel: grpc.Channel, certificate: Certificate | None) -> None:
        self.channel = channel
        self.certificate = certificate
        self.calls = weakref.WeakSet[object]()
        #: False at first, and after a call that no node has responded to.
        self.is_proven = False
        self._check: grpc.UnaryUnaryMultiCallable[bytes, bytes] = channel.unary_unary("/grpc.health.v1.Health/Check")

    def reconnect(self) -> None:
        """Waits briefly for a connection. Older versions of grpcio work on one only while a call waits."""
        with contextlib.suppress(grpc.RpcError):
            self._check(b"", timeout=RECONNECT_SECONDS, wait_for_ready=True)

    def probe(self, deadline: float) -> None:
        """Waits for a ready node. A call would also wait, but would hide the cause, and would sit out a wrong CA."""
        cause = "no node has responded"
        while not self.is_proven:
            if (remaining := deadline - time.monotonic()) <= 0:
                raise timed_out(cause)
            try:
                self._check(b"", timeout=remaining, wait_for_ready=False)
            except grpc.RpcError as error:
                if error.code() == grpc.StatusCode.DEADLINE_EXCEEDED:
                    continue
                if error.code() == grpc.StatusCode.UNAVAILABLE:
                    cause = error.details() or cause
                    reject_tls_failure(error)
                    time.sleep(min(PROBE_PAUSE_SECONDS, remaining))
                    continue
            self.is_proven = True


def reject_tls_failure(error: grpc.RpcError) -> None:
    """Raises an error if a connection has failed in a way that waiting does not cure."""
    cause = error.details() or ""
    if ("failed to connect" in cause or "connections to all" in cause) and TLS_FAILURE.search(cause):
        failure = typed(error)
        failure.args = (f"{failure}. Check the server's certificate against the endpoint and AWS_CA_BUNDLE",)
        raise failure from None


class Connections(ForkAware):
    """The current connection, and previous ones until their calls have ended."""

    def __init__(self, settings: Settings) -> None:
        self._url = urllib.parse.urlsplit(settings.endpoint)
        self._is_local = self._url.scheme == "http" and self._url.hostname in ("localhost", "127.0.0.1", "::1")
        if not self._is_local and self._url.scheme != "https":
            raise ValueError("the endpoint (AWS_ENDPOINT_URL) must be https://HOST:PORT, or http:// on this machine")

        self._roots = read_text(settings.ca_file).encode() if settings.ca_file and not self._is_local else None
        if self._roots and b"CERTIFICATE-----" not in self._roots:
            raise ValueError(f"{settings.ca_file} has no certificate in PEM")

        credentials = settings.credentials
        self._certificate = credentials if isinstance(credentials, Certificate) else None
        self._renewed = RenewedCertificate(credentials) if isinstance(credentials, CertificateFiles) else None
        self._lock = threading.RLock()
        self._current: Connection | None = None
        self._open: list[Connection] = []
        self._inherited: list[Connection] = []
        self._is_closed = False
        self._watch_forks()

    def acquire(self, call: object) -> Connection:
        """Returns the current connection, which stays open until `call` is released."""
        with self._lock:
            if self._is_closed:
                raise ValueError("the client is closed")

            certificate = self._renewed.get() if self._renewed else self._certificate
            if not self._current or self._current.certificate is not certificate:
                self._current = Connection(self._connect(certificate), certificate)
                self._open = [*self._open, self._current]
            self._current.calls.add(call)
            return self._current

    def release(self, call: object) -> None:
        """Notes that a call has ended."""
        with self._lock:
            for connection in self._open:
                connection.calls.discard(call)
            self._close_unused()

    def close(self) -> None:
        """Closes all connections, which cancels their calls."""
        with self._lock:
            self._is_closed = True
            connections, self._open = self._open, []
        for connection in connections:
            connection.channel.close()

    def _connect(self, certificate: Certificate | None) -> grpc.Channel:
        keep_grpc_initialized()
        if self._is_local:
            return grpc.insecure_channel(self._url.netloc, [*OPTIONS, ("grpc.enable_http_proxy", 0)])

        key, chain = (certificate.key, certificate.chain) if certificate else (None, None)
        return grpc.secure_channel(self._url.netloc, grpc.ssl_channel_credentials(self._roots, key, chain), OPTIONS)

    def _close_unused(self) -> None:
        unused = [connection for connection in self._open if connection is not self._current and not connection.calls]
        self._open = [connection for connection in self._open if connection not in unused]
        for connection in unused:
            connection.channel.close()

    def _before_fork(self) -> None:
        with self._lock:
            self._current = None
            self._close_unused()

    def _after_fork(self) -> None:
        # The parent still uses these sockets, so the child neither closes nor frees their channels.
        self._inherited += self._open
        self._open = []
        self._current = None
        self._lock = threading.RLock()
