//! Limits of the gateway, each with its reason.

use crate::overload::network_limit::Bounds;
use std::time::Duration;

/// Limits that an operator may change. The defaults are tested.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of connections, on all ports.
    pub connections_max: usize,
    /// Maximum number of connections from one IPv4 address or one /64 of IPv6.
    pub connections_per_network_max: usize,
    /// Whether loopback is exempt from [`Limits::connections_per_network_max`]: all local clients share one address.
    pub loopback_exempt: bool,
    /// Idle timeout of connections. A load balancer must close its idle connections first, and most do after a minute.
    pub idle_time: Duration,
    /// Age at which an HTTP/2 connection gets GOAWAY, give or take a tenth. Clients then resolve the name again, and find new nodes.
    pub connection_age: Duration,
    /// Timeout for reading a response. The longest responses have one megabyte.
    pub response_time: Duration,
    /// Maximum memory of unverified and running requests, in bytes: 128 of the longest, or thousands of usual ones.
    pub requests_bytes_max: usize,
    /// Maximum memory of the streams of changes, in bytes.
    pub streams_bytes_max: usize,
    /// Maximum number of running calls. A call runs until its response has been read, or is counted as unread.
    pub calls_max: usize,
    /// Maximum number of running calls of one account, on a node that is not overloaded. Further ones wait.
    pub calls_per_account_max: usize,
    /// Maximum number of waiting calls. Further ones get ThrottlingException.
    pub waiting_max: usize,
    /// Maximum time of a call, from the end of its body.
    pub call_time: Duration,
    /// Maximum time for open requests after shutdown began.
    pub drain_time: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            connections_max: 10_000,
            connections_per_network_max: 4_096,
            loopback_exempt: true,
            idle_time: Duration::from_secs(5 * 60),
            connection_age: Duration::from_secs(30 * 60),
            response_time: Duration::from_secs(2 * 60),
            requests_bytes_max: access::memory::fit(128 * 1024 * 1024),
            streams_bytes_max: 256 * 1024 * 1024,
            calls_max: 1_024,
            // More calls at once made no node faster; see decision 17.
            calls_per_account_max: 128,
            waiting_max: 1_024,
            call_time: Duration::from_secs(10),
            drain_time: Duration::from_secs(10),
        }
    }
}

impl Limits {
    /// Returns the bounds of connections.
    pub(crate) fn of_connections(&self) -> Bounds {
        let total = self.connections_max;
        let per_network = self.connections_per_network_max;
        Bounds { total, per_network, loopback_exempt: self.loopback_exempt }
    }

    /// Returns the memory for the unsent parts of the long messages of streams, in bytes.
    pub(crate) fn outbox_bytes_max(&self) -> usize {
        self.streams_bytes_max / 8
    }
}

/// Maximum time that a call waits for a slot. It is longer than earlier calls may wait for a leader, and shorter than
/// clients wait for a response.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(5);

/// Maximum number of access keys that are remembered as throttled. Beyond it the node forgets them and verifies signatures again.
pub(crate) const THROTTLED_KEYS_MAX: usize = 1_024;

/// Delay before a throttled call gets its error. A client that retries at once gets ten errors a second for each of its
/// concurrent calls, and one a second on an overloaded node.
pub(crate) const THROTTLE_DELAY: Duration = Duration::from_millis(100);
/// Replaces [`THROTTLE_DELAY`] on a flooded node.
pub(crate) const THROTTLE_DELAY_MAX: Duration = Duration::from_secs(1);

/// Maximum number of delayed rejections, a few kilobytes each. Further ones are sent at once.
pub(crate) const DELAYED_REJECTIONS_MAX: usize = 4_096;

/// The rate of rejected calls per caller: one per interval, which is 100 a second and about 100 KB of log.
pub(crate) const REJECTION_INTERVAL: Duration = Duration::from_millis(10);

/// Burst of rejected calls per caller, before [`REJECTION_INTERVAL`] applies. Test suites cause hundreds in a row.
pub(crate) const REJECTION_BURST: u32 = 1_000;

/// A rejected request counts as one more rejection per this many bytes, because its audit record has its members.
pub(crate) const REJECTION_BYTES: usize = 1024;

/// Maximum time that a rejection waits for its rate. It is shorter than clients wait for a response.
pub(crate) const REJECTION_WAIT_MAX: Duration = Duration::from_secs(5);

/// Maximum number of callers whose rejections are counted. Beyond it the node forgets them and starts again.
pub(crate) const REJECTED_CALLERS_MAX: usize = 16_384;

/// Interval at which the scheduling delay of tasks is measured for its metric.
pub(crate) const DELAY_SAMPLE_INTERVAL: Duration = Duration::from_millis(10);
/// Number of measurements over which the scheduling delay is averaged.
pub(crate) const DELAY_SAMPLES: u32 = 4;

/// A node with more running and waiting calls has a backlog. It is half as many again as make a node any faster.
pub(crate) const FLOOD_CALLS: usize = 192;
/// A backlog that lasts this long is a flood. A node with spare capacity clears its queues sooner.
pub(crate) const FLOOD_ONSET: Duration = Duration::from_millis(400);
/// A flood ends after this time without a backlog. Its throttled callers have returned by then.
pub(crate) const FLOOD_LINGER: Duration = THROTTLE_DELAY_MAX;
/// A flood must be detected anew after this time, because the lowered limit may be all that sustains its backlog.
/// [`FLOOD_ONSET`] is less than a hundredth of it.
pub(crate) const FLOOD_RECHECK: Duration = Duration::from_secs(60);

/// An account is quiet if the busiest has this many times its concurrent calls. Chance does not part equal accounts so far.
pub(crate) const QUIET_RATIO: usize = 16;
/// An account's peak of concurrent calls is remembered for one to two such periods, so one call a second keeps it protected.
pub(crate) const PEAK_PERIOD: Duration = Duration::from_secs(2);
/// Interval at which a flooded node looks for a quiet account, which takes a pass over all recent accounts.
pub(crate) const QUIET_REVIEW_INTERVAL: Duration = Duration::from_millis(5);
/// An account may run this many calls at once in spite of a lowered limit, so that a small burst does not wait.
pub(crate) const EXEMPT_CALLS_MAX: usize = 8;

/// A call is slow after this time. A read round or a commit takes a few milliseconds, so it probably waits for something else.
pub(crate) const SLOW_CALL_TIME: Duration = Duration::from_millis(50);
/// Interval at which a node with waiting calls looks for slow ones.
pub(crate) const SLOW_CALL_REVIEW_INTERVAL: Duration = Duration::from_millis(10);

/// Lowest limit on the running calls of one account. Two calls already delay each other, which would inflate the baseline.
pub(crate) const TENANT_LIMIT_MIN: usize = 1;
/// The factor by which a flood's running calls may be slower than at [`TENANT_LIMIT_MIN`]. A higher one gives the flood more
/// throughput, and quiet accounts more latency.
pub(crate) const LATENCY_TOLERANCE: f64 = 1.25;
/// Minimum duration of one measurement of that latency: many time slices of the system's scheduler.
pub(crate) const WINDOW_TIME_MIN: Duration = Duration::from_millis(50);
/// Minimum number of calls in one measurement.
pub(crate) const WINDOW_CALLS_MIN: usize = 16;
/// One of this many measurements is taken at [`TENANT_LIMIT_MIN`], because the calls of a flood can change.
pub(crate) const WINDOWS_PER_BASELINE: u32 = 32;

/// The requests of one client network may hold this many times the request memory that is still free: three quarters
/// of it all if the network is alone. The share is large because callers behind a proxy have one address.
pub(crate) const NETWORK_MEMORY_FACTOR: usize = 3;

/// Memory that is counted for a request until its response has been read, in bytes: its head, its task, a short body
/// and a short response.
pub(crate) const REQUEST_BYTES_RESERVED: usize = 16 * 1024;

/// Maximum number of streams whose first call runs. It leaves half of an account's running calls to its other callers.
pub(crate) const OPENING_STREAMS_MAX: usize = 64;
/// The part of a stream's message that its connection gets at a time, in bytes. Most messages are shorter.
pub(crate) const CHUNK_BYTES: usize = 4 * 1024;
/// A connection with streams of changes batches its writes from this many open requests on.
pub(crate) const BATCHING_REQUESTS_MIN: usize = 8;

/// Memory that is counted for a stream of changed parameters, secrets or certificates, in bytes.
pub(crate) const CHANGE_STREAM_BYTES: usize = 16 * 1024;
/// Such a stream counts once more for each part of its request of this length, because it keeps copies of the names.
pub(crate) const CHANGE_STREAM_REQUEST_BYTES: usize = 4 * 1024;
/// A stream of changes ends with its first message after a random time up to this one, so within five minutes. The next stream needs a
/// new signature, and has its own audit record.
pub(crate) const CHANGE_STREAM_TIME_MAX: Duration = Duration::from_secs(295);
/// The shortest such time.
pub(crate) const CHANGE_STREAM_TIME_MIN: Duration = Duration::from_secs(150);

/// Maximum size of a client's certificates, which its connection keeps. Five with RSA keys of 4096 bits take half of it.
pub(crate) const CLIENT_CHAIN_BYTES_MAX: usize = 16 * 1024;
/// How long a connection's bearer token counts as verified while permissions stay the same. A session also ends with the epoch that sealed it.
pub(crate) const TOKEN_ACCEPTED_MILLIS: u64 = 1_000;
/// How long a connection's certificate counts as accepted while permissions stay the same. Trust policies can depend on the time.
pub(crate) const CERTIFICATE_ACCEPTED_MILLIS: u64 = 60_000;
/// How long a connection's certificate counts as rejected. It is short, because the certificate may become valid.
pub(crate) const CERTIFICATE_REJECTED_MILLIS: u64 = 1_000;

/// Maximum number of reflection streams, in total and from one network. A developer's tool opens one, and a response
/// has up to 200 KiB.
pub(crate) const REFLECTIONS_MAX: usize = 64;
/// See [`REFLECTIONS_MAX`].
pub(crate) const REFLECTIONS_PER_NETWORK_MAX: usize = 8;

/// Maximum duration of a reflection stream. Tools send all their questions at once.
pub(crate) const REFLECTION_TIME: Duration = Duration::from_secs(10);

/// Longest request body, in bytes. The largest inputs are a secret of 64 KiB, escaped as JSON, and an IAM policy of
/// 131,072 characters, each of which a form may write as `%C3%A9`.
pub(crate) const BODY_BYTES_MAX: usize = 1024 * 1024;

/// Longest request body of health, reflection, reset and unknown routes, in bytes.
pub(crate) const BODY_BYTES_MAX_SMALL: usize = 16 * 1024;

/// Longest request body of a site, such as an ACME server, in bytes. A certificate signing request with a hundred
/// names, encoded twice, is half as long.
pub(crate) const BODY_BYTES_MAX_SITE: usize = 64 * 1024;

/// Maximum number of names in the members of one AWS Query request. `Tags.member.1.Key` has four, and `Tags.member.1.Value` adds
/// one. PutMetricData of [`BODY_BYTES_MAX`] has up to 30,000. A name needs up to 1 KiB until the request is decoded.
pub(crate) const FORM_NAMES_MAX: usize = 32_000;

/// Maximum number of members in the query string of one REST-JSON request.
pub(crate) const QUERY_STRING_PAIRS_MAX: usize = 1_000;

/// Longest request body of KMS, in bytes. Its largest members are a policy of 32 KiB and a blob of 6 KiB.
pub(crate) const BODY_BYTES_MAX_KMS: usize = 64 * 1024;

/// Time that every body may take, whatever its speed.
pub(crate) const BODY_GRACE: Duration = Duration::from_secs(5);

/// Minimum average speed of a body after [`BODY_GRACE`], in bytes per second.
pub(crate) const BODY_BYTES_PER_SECOND_MIN: u64 = 1024;

/// Shortest time between two log lines about rejected connections of one kind.
pub(crate) const REJECTIONS_LOG_INTERVAL: Duration = Duration::from_secs(10);

/// Shortest time between two log lines about Vault tokens without TLS. A client that sends one does so in every request.
pub(crate) const CLEARTEXT_TOKENS_LOG_INTERVAL: Duration = Duration::from_secs(60);

/// How long a node reports that it had no room for a connection: longer than the interval of a scrape.
pub(crate) const SATURATED_TIME: Duration = Duration::from_secs(60);

/// Timeout for the first request of a connection. gRPC clients that connect in advance connect again.
pub(crate) const FIRST_REQUEST_TIME: Duration = Duration::from_secs(20);

/// Time after which a connection is closed if its peer does not acknowledge sent data (TCP_USER_TIMEOUT).
pub(crate) const UNREAD_TIME: Duration = Duration::from_secs(20);

/// TLS handshakes that begin before the runtime's other tasks get their turn. The listener accepts up to 128 connections in a turn, and
/// must be much faster, so that it reaches a health check behind thousands of clients.
pub(crate) const HANDSHAKES_PER_TURN: usize = 8;

/// Timeout of a PROXY header, of the wait for a TLS handshake, and of that handshake.
pub(crate) const HANDSHAKE_TIME: Duration = Duration::from_secs(5);

/// Maximum number of header lines of a request. SDKs send about 15.
pub(crate) const HEADERS_MAX: usize = 100;

/// Maximum size of the head of a request of HTTP/1.1, in bytes. A session token alone may have 4 KiB.
pub(crate) const HEAD_BYTES_MAX: usize = 32 * 1024;

/// Maximum size of the header list of a request of HTTP/2, in bytes as RFC 9113, 6.5.2, counts them.
pub(crate) const HEADER_LIST_BYTES_MAX: u32 = 16 * 1024;

/// Maximum number of concurrent requests on one HTTP/2 connection. gRPC clients send all requests on one connection,
/// and load tests use 64 and more streams. A high limit costs nothing: calls and memory are counted per account and
/// network, not per connection.
pub(crate) const STREAMS_MAX: u32 = 256;

/// Maximum number of reset streams that are kept before the connection is closed as an attack (CVE-2023-44487). While a node
/// stalls, all calls of a connection can miss their deadlines, and the node then reads their resets at once.
pub(crate) const RESET_STREAMS_MAX: usize = STREAMS_MAX as usize;

/// Maximum number of streams that are reset for errors of the peer before the connection is closed.
pub(crate) const LOCAL_ERROR_RESETS_MAX: usize = 1_024;

/// HTTP/2 flow control: bytes in flight per stream, and per connection. Unread data of a client never exceeds this.
pub(crate) const STREAM_WINDOW_BYTES: u32 = 128 * 1024;
/// See [`STREAM_WINDOW_BYTES`].
pub(crate) const CONNECTION_WINDOW_BYTES: u32 = 512 * 1024;

/// Interval and timeout of HTTP/2 pings, which find dead peers.
pub(crate) const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(20);
/// See [`KEEPALIVE_INTERVAL`].
pub(crate) const KEEPALIVE_TIME: Duration = Duration::from_secs(10);

/// Maximum number of times that a call is authorized again because permissions changed meanwhile. Calls take milliseconds, but
/// programs such as Terraform change many policies of an account in a row.
pub(crate) const REAUTHORIZATIONS_MAX: usize = 12;

/// The retry delay in gRPC responses to throttled calls and to calls without a leader.
pub(crate) const RETRY_DELAY: Duration = Duration::from_millis(100);

/// `grpc-retry-pushback-ms` of a throttled call. It replaces the client's backoff. Four retries then take one second,
/// which is the period of a request rate.
pub(crate) const RETRY_PUSHBACK_MILLIS: i32 = 250;

/// Interval at which grpc.health.v1 checks readiness while it has a watch.
pub(crate) const HEALTH_INTERVAL: Duration = Duration::from_millis(250);

/// Connections that wait to be accepted. The kernel lowers it to `net.core.somaxconn`. With tokio's 128, the clients of a failed
/// node would crowd out a load balancer's health checks.
pub(crate) const ACCEPT_BACKLOG: i32 = 65_535;

/// Delay after the system failed to allocate a new file descriptor.
pub(crate) const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(50);

/// Longest `amz-sdk-invocation-id` that is used for the id of a proposal, in bytes. SDKs send a UUID.
pub(crate) const INVOCATION_ID_BYTES_MAX: usize = 128;

/// Longest `lockstep-if-match`, in bytes. The id of a secret's version has up to 64 characters, of up to four bytes each.
pub(crate) const IF_MATCH_BYTES_MAX: usize = 256;

/// Maximum length of the name of an unknown operation in its record, in characters.
pub(crate) const UNKNOWN_OPERATION_CHARS_MAX: usize = 128;

/// Maximum length of an unauthenticated access key id in its record, in characters. AWS has the same limit.
pub(crate) const ACCESS_KEY_ID_CHARS_MAX: usize = 128;

/// Maximum time for a reset of a development cluster. It may wait for a Region that is starting, for up to 50 s.
pub(crate) const RESET_TIME: Duration = Duration::from_secs(60);

/// Maximum time for advancing the clock of a development cluster. Each command that becomes due takes some milliseconds. A rotation whose
/// database is down has about 13 a day. Shorter than the idle timeout of connections.
pub(crate) const ADVANCE_TIME: Duration = Duration::from_secs(4 * 60);
