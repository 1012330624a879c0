//! Limits of the development cluster, each with its reason.

use std::ops::Range;
use std::time::Duration;

/// Time for the cluster to become ready, on a slow machine that is busy with a build. If a zone's process ends, the start fails at once.
pub const STARTS_WITHIN: Duration = Duration::from_secs(5 * 60);
/// Time for a zone to add a node for another Region.
pub const ZONE_RESPONDS_WITHIN: Duration = Duration::from_secs(20);
/// Pause before the next connection attempt to a zone's process.
pub const ZONE_RETRY: Duration = Duration::from_millis(500);
/// Pause between two status requests to a starting node.
pub const STATUS_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Interval of readiness checks.
pub const HEALTH_EVERY: Duration = Duration::from_millis(100);
/// Time for one readiness check.
pub const HEALTH_WITHIN: Duration = Duration::from_millis(300);
/// Number of missed responses after which a zone counts as paused, about 1.5 s. Its connections are then closed if another
/// zone responds.
pub const SILENCES_MAX: u32 = 4;
/// Time for one connection attempt to a zone.
pub const CONNECT_WITHIN: Duration = Duration::from_millis(500);
/// How long the proxy holds a client's connection while it looks for a zone that accepts it.
pub const HOLD: Duration = Duration::from_secs(4);
/// Pause between two attempts at all zones.
pub const HOLD_PAUSE: Duration = Duration::from_millis(50);
/// Maximum number of client connections. Each needs two descriptors.
pub const CONNECTIONS_MAX: usize = 8_192;
/// Time for a zone to end. It is longer than the zone's drain.
pub const ENDS_WITHIN: Duration = Duration::from_secs(10);
/// Size of a zone's log, in bytes, at which it is rotated. One previous log is kept.
pub const LOG_BYTES_MAX: u64 = 64 << 20;
/// Interval between two checks of the log's size.
pub const LOG_SIZE_POLL_INTERVAL: Duration = Duration::from_secs(10);
/// Interval between two looks for failed rotations in the logs.
pub const ROTATION_FAILURES_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Maximum number of distinct rotation failures that are printed. Standard error may be a pipe that nobody reads.
pub const ROTATION_FAILURES_MAX: usize = 100;
/// The end of a log that is read if a zone does not start, in bytes.
pub const LOG_BYTES_SHOWN: u64 = 64 << 10;
/// Number of its lines that are shown.
pub const LOG_LINES_SHOWN: usize = 12;

/// Time for a client's first byte. A node waits as long for the first request.
pub const FIRST_BYTE_WITHIN: Duration = Duration::from_secs(20);
/// Time for the rest of the first request's head. Clients send it in one piece.
pub const HEAD_WITHIN: Duration = Duration::from_millis(500);
/// The longest head that the proxy inspects, in bytes. A browser adds the cookies of all servers on localhost.
pub const HEAD_BYTES_MAX: usize = 16 << 10;

/// The longest request to the relay, in bytes: a DNS name and a port.
pub const RELAY_REQUEST_BYTES_MAX: u64 = 512;
/// The most bytes that a link reads at once: about one TLS record.
pub const LINK_CHUNK_BYTES_MAX: usize = 16 << 10;
/// Chunks of one connection that are on their way, before its sender has to wait. Most are far below the largest size.
pub const LINK_CHUNKS_MAX: usize = 1_024;

/// Pause between two looks at a process that got SIGSTOP or SIGKILL.
pub const SIGNAL_POLL_INTERVAL: Duration = Duration::from_millis(5);
/// How long a fault of the leader or a follower waits for an election, on a busy machine.
pub const ROLE_FOUND_WITHIN: Duration = Duration::from_secs(30);
/// Time for all nodes to serve after their faults have ended, on a busy machine.
pub const HEALS_WITHIN: Duration = Duration::from_secs(2 * 60);
/// Time for a read that probes a zone. It is longer than a node waits for a leader.
pub const READ_PROBE_WITHIN: Duration = Duration::from_secs(4);
/// Time for a call of the control interface. A heal may have to wait for another one.
pub const CONTROL_CALL_WITHIN: Duration = Duration::from_secs(5 * 60);
/// The longest body of such a call, in bytes. It has a few names.
pub const CONTROL_BODY_BYTES_MAX: usize = 4 << 10;

/// Zones that `--chaos` needs to keep a majority while one has a fault.
pub const CHAOS_ZONES_MIN: usize = 3;
/// Time before each fault of `--chaos`. It is short, so that a test run of a few seconds gets one.
pub const CHAOS_CALM_MS: Range<u64> = 500..2_500;
/// Length of such a fault: longer than an election, and mostly longer than the proxy needs to give up a zone.
pub const CHAOS_FAULT_MS: Range<u64> = 1_500..5_000;
/// Its delays: from a neighbouring Region to another continent.
pub const CHAOS_DELAY_MS: Range<u64> = 20..150;
/// The shortest gap between successful reads that counts as an outage: two reads in a row are missing.
pub const OUTAGE_MIN: Duration = Duration::from_millis(300);
