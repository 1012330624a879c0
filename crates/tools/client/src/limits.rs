//! Limits of this crate, each with its reason.

use std::time::Duration;

/// Time for the TCP connection to one node. A live node on the same continent needs far less.
pub(crate) const CONNECT_TIME_MAX: Duration = Duration::from_millis(500);

/// Time to connect to one node with TLS. When the clients of a failed node arrive together, their handshakes wait for each other, and
/// each one that is given up costs the node another. A node queues one for up to 5 s. A call moves on after [`ATTEMPT_TIME_MAX`].
pub(crate) const TLS_CONNECT_TIME_MAX: Duration = Duration::from_secs(10);

/// A connection with open calls gets a keep-alive ping after this much silence. It is shorter than
/// [`ATTEMPT_TIME_MAX`], so that the ping is sent before the attempt times out.
pub(crate) const PING_AFTER: Duration = Duration::from_secs(3);

/// Timeout of a ping. Then the connection is closed, and the next attempt opens a new one.
pub(crate) const PING_TIME_MAX: Duration = Duration::from_secs(10);

/// Time of one attempt, from the connection to the last byte of the response. With several nodes it is at most half of the
/// caller's deadline. A node waits 3 s for a leader, so its own error still arrives. A paused node costs this time once.
pub(crate) const ATTEMPT_TIME_MAX: Duration = Duration::from_secs(4);

/// Time of one attempt of GetValues or WriteValues by name. A node works on one for up to 3 s, after it has waited as long for a leader.
pub(crate) const VALUES_ATTEMPT_TIME_MAX: Duration = Duration::from_secs(8);

/// Time of one attempt of ProbeSecretLogin by name. A node waits up to 10 s for the database, and 3 s for a leader.
pub(crate) const PROBE_ATTEMPT_TIME_MAX: Duration = Duration::from_secs(14);

/// Time of one call over all its attempts, if the caller sets no deadline. It is enough for a paused node, an election and a
/// second paused node.
pub(crate) const CALL_TIME_MAX: Duration = Duration::from_secs(15);

/// Maximum number of attempts of one call, over all nodes. With three nodes, each is tried twice.
pub(crate) const ATTEMPTS_MAX: usize = 6;

/// Pause after every node was tried once, so that an election can end. An election takes at most 0.7 s.
pub(crate) const ROUND_PAUSE: Duration = Duration::from_millis(200);

/// Time to open a stream. When thousands resume at once, a node queues each for up to 10 s.
pub(crate) const STREAM_OPEN_TIME_MAX: Duration = Duration::from_secs(11);

/// Longest silence of a stream of changes. A node sends something every 5 seconds.
pub(crate) const STREAM_SILENCE_MAX: Duration = Duration::from_secs(15);

/// Ceiling of the random pause after a first failure. It doubles with each further one.
pub(crate) const BACKOFF_MIN: Duration = Duration::from_millis(200);

/// Highest ceiling of that pause. It bounds the delay after an outage.
pub(crate) const BACKOFF_MAX: Duration = Duration::from_secs(2);

/// How long a throttled stream, or a throttled read of a cache, is retried. The service config has this timeout for calls.
pub(crate) const THROTTLED_TIME_MAX: Duration = Duration::from_secs(30);

/// Shortest pause of a cache after it was emptied.
pub(crate) const CACHE_PAUSE: Duration = Duration::from_secs(1);

/// Largest request message, in bytes. The gateway has the same limit.
pub(crate) const REQUEST_BYTES_MAX: usize = 1024 * 1024;

/// Largest response, in bytes. This is tonic's default limit.
pub(crate) const RESPONSE_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Largest response of GetValues, in bytes. JSON writes a control character in six.
pub(crate) const VALUES_RESPONSE_BYTES_MAX: usize = 6 * proto::values::RESPONSE_BYTES_MAX;

/// Largest response of an access review, in bytes. A list is one response, with up to 16 MiB of names and reasons.
pub(crate) const REVIEW_RESPONSE_BYTES_MAX: usize = 32 << 20;

/// The largest response that a service may send, by its name in gRPC.
pub(crate) fn response_bytes_max(grpc_service: &str) -> usize {
    if grpc_service == proto::values::SERVICE.grpc_service {
        VALUES_RESPONSE_BYTES_MAX
    } else if grpc_service == proto::access_review::SERVICE.grpc_service {
        REVIEW_RESPONSE_BYTES_MAX
    } else {
        RESPONSE_BYTES_MAX
    }
}

/// Maximum number of pages of a list that is read to its end. Ten parameters fit on one, so this is twice their default quotas.
pub(crate) const LIST_PAGES_MAX: usize = 22_000;

/// Average pause after a throttled call. AWS's smallest rate is 5 a second.
pub(crate) const THROTTLED_PAUSE: Duration = Duration::from_millis(500);

/// Maximum number of retries of a throttled call. With [`THROTTLED_PAUSE`], they take half a minute.
pub(crate) const THROTTLED_TIMES_MAX: usize = 60;

/// Timeout of one attempt of `AwsClient`. Its server may be AWS itself, on another continent.
pub(crate) const AWS_ATTEMPT_TIME_MAX: Duration = Duration::from_secs(20);

/// Maximum number of attempts of one call of `AwsClient`. The pauses between them add up to about 15 s.
pub(crate) const AWS_ATTEMPTS_MAX: u32 = 6;

/// Initial backoff of `AwsClient`. It doubles after each attempt.
pub(crate) const AWS_PAUSE: Duration = Duration::from_millis(500);

/// Temporary credentials are refreshed this long before they expire, or after half of their lifetime if that is later. A source can be
/// down for as long without a failed call.
pub(crate) const REFRESH_AHEAD_MAX: Duration = Duration::from_secs(5 * 60);

/// Temporary credentials are not used this long before they expire, or in the last quarter of their lifetime if that is shorter. It
/// covers a call and a small clock skew. If their source fails, they are used until they expire.
pub(crate) const EXPIRY_MARGIN_MAX: Duration = Duration::from_secs(30);

/// Pause between two refreshes in the background, and between two after rejections. It keeps failing calls from flooding the source.
pub(crate) const REFRESH_PAUSE: Duration = Duration::from_secs(10);

/// Pause between two reads of a client certificate's file. It keeps the file system out of most calls.
pub(crate) const CERTIFICATE_CHECK_PAUSE: Duration = Duration::from_secs(1);

/// Longest chain of role profiles that are linked by `source_profile`. A longer one is reported as a loop.
pub(crate) const ROLE_CHAIN_PROFILES_MAX: usize = 16;
