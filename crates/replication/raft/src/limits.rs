//! Limits of this crate, each with its reason.

use crate::admission::Allowance;
use std::time::Duration;

/// Total time of a proposal over all attempts: several failovers. Callers get a response within five seconds.
pub const PROPOSE_TIME_MAX: Duration = Duration::from_millis(4_500);

/// Concurrent calls that forward proposals to the leader. A single proposal does not wait for another one's commit, and under
/// load each call carries many. The leader has as many groups on their way.
pub const FORWARDS_MAX: usize = 2;

/// Time that a forwarding call waits while further proposals keep arriving.
pub const FORWARD_WAIT_MAX: Duration = Duration::from_millis(4);

/// Proposals in one forwarding call.
pub const FORWARD_PROPOSALS_MAX: usize = 256;

/// Bytes of the proposals in one forwarding call, unless a single proposal is larger.
pub const FORWARD_BYTES_MAX: usize = 1 << 20;

/// Entries in one group commit, which the leader appends at once. Applying them takes a few milliseconds.
pub const GROUP_ENTRIES_MAX: usize = 128;

/// Time that a write waits for the commit of an earlier group. Between distant zones, more than two groups are on their way at once.
pub const GROUP_WAIT_MAX: Duration = Duration::from_millis(8);

/// Time that a new commit index waits for entries to travel with. A caller in another zone can send its next write by then.
pub const COMMIT_NOTICE_DELAY: Duration = Duration::from_millis(5);

/// Time that a read round waits while further callers keep arriving.
pub const ROUND_WAIT_MAX: Duration = Duration::from_millis(4);

/// Time that a request waits for a leader while nothing was proposed: longer than the slowest expected failover.
pub const LEADER_WAIT_MAX: Duration = Duration::from_secs(3);

/// Requests that may wait for a leader at once. Each holds a few kilobytes.
pub const WAITING_MAX: usize = 4096;

/// Least number of entries between two snapshots.
pub const SNAPSHOT_EVERY: u64 = 50_000;

/// Entries kept in the log below a snapshot, so that a follower that was away for a moment needs no snapshot.
pub const LOG_TAIL_KEPT: u64 = 10_000;

/// Maximum size of a command. An entry that does not fit into a message would never reach a follower, nor would any later one.
pub const COMMAND_BYTES_MAX: usize = MESSAGE_BYTES_MAX - (1 << 20);

/// Maximum size of a message between peers. Batches of log entries are cut at about one mebibyte, unless a single entry is larger.
pub const MESSAGE_BYTES_MAX: usize = 16 << 20;

/// Size of the pieces in which a snapshot is sent. One has to arrive within [`STREAM_STALL_MAX`], even on a slow link.
pub const SNAPSHOT_PIECE_BYTES: usize = 32 << 10;

/// Least time between two reports of a receiver that a transfer makes progress. Well below [`PING_INTERVAL`].
pub const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

/// Least number of bytes of log entries between two such reports: one frame of HTTP/2.
pub const PROGRESS_BYTES: usize = 16 << 10;

/// A stream of entries that begins with this many bytes of commands is a bulk transfer: its peer is far behind.
pub const BULK_BYTES_MIN: usize = 128 << 10;

/// A connection with an open call is pinged after this time of silence.
pub const PING_INTERVAL: Duration = Duration::from_secs(1);

/// Time for the response to a ping.
pub const PING_TIME_MAX: Duration = Duration::from_secs(2);

/// The same for bulk transfers, where a ping queues behind megabytes. They detect a dead peer by [`STREAM_STALL_MAX`].
pub const BULK_PING_TIME_MAX: Duration = Duration::from_secs(120);

/// Time to open a connection to a peer, including the TLS handshake.
pub const CONNECT_TIME_MAX: Duration = Duration::from_secs(1);

/// Time for the TLS handshake of an incoming connection.
pub const ACCEPT_TIME_MAX: Duration = Duration::from_secs(5);

/// First and longest pause before reconnecting to an unreachable peer. The longest bounds the delay until a peer that came back
/// is used again.
pub const RECONNECT_PAUSE: (Duration, Duration) = (Duration::from_millis(20), Duration::from_millis(500));

/// Cancelled calls that a connection remembers, and for how long. Their responses may still arrive, and h2 treats the response to
/// a forgotten call as a connection error. h2's default of one second is too short for a slow network, and it runs on the real
/// clock in a simulation.
pub const LATE_RESPONSES_MAX: (usize, Duration) = (1_024, Duration::from_secs(600));

/// A stream between peers fails when a response is outstanding and nothing arrives for this long.
pub const STREAM_STALL_MAX: Duration = Duration::from_secs(3);

/// Time to send and install a snapshot at a peer whose version reports no progress.
pub const SNAPSHOT_INSTALL_TIME_MAX: Duration = Duration::from_secs(120);

/// Time of one read round. A healthy one takes one or two round trips.
pub const READ_ROUND_TIME_MAX: Duration = Duration::from_secs(1);

/// A read round asks further voters if the first ones take this long. A round trip between zones is shorter.
pub const HEDGE_AFTER: Duration = Duration::from_millis(10);

/// A peer whose version lacks the `Exchange` stream gets unary calls for this long. It may have been upgraded by then.
pub const UNARY_CALLS_TIME: Duration = Duration::from_secs(10);

/// Minimum timeout of a call to a peer. openraft gives a heartbeat its interval, 100 ms, and a vote 150 ms. Between distant
/// zones, every response would come too late. The next heartbeat waits for this one to complete or to time out. So the timeout
/// must be shorter than the minimum election timeout of 450 ms: a follower whose responses are lost still gets heartbeats in time.
pub const CALL_TIME_MIN: Duration = Duration::from_millis(400);

/// First and longest pause between two attempts of a request that waits for a leader.
pub const RETRY_PAUSE: (Duration, Duration) = (Duration::from_millis(5), Duration::from_millis(100));

/// Maximum distance of a leader's clock from the median of all clocks. Beyond it, the leader does not stamp entries.
pub const CLOCK_SKEW_MAX: Duration = Duration::from_secs(2);

/// Maximum age of a peer's clock reading. Heartbeats bring ten a second. A leader without recent readings from a quorum has lost
/// the quorum, and rejects proposals that it could not commit.
pub const CLOCK_HEARD_MAX: Duration = Duration::from_secs(2);

/// A follower that has not heard its leader for this long is not ready: twenty heartbeats, and longer than an election.
pub const PEER_HEARD_MAX: Duration = Duration::from_secs(2);

/// Pause before a snapshot that did not fit on the disk is tried again.
pub const SNAPSHOT_RETRY_PAUSE: Duration = Duration::from_secs(10);

/// Time that a purge of the whole log waits for peers that still need its entries. Afterwards they need a snapshot.
pub const PURGE_WAIT_MAX: Duration = Duration::from_secs(5);

/// The commands that each account may write while a log is too long: four of the largest secrets a second.
pub(crate) const LONG_LOG_WRITES: Allowance = Allowance { bytes: 256 << 10, period: Duration::from_secs(1) };

/// An account can always grow to this many bytes. It is also the least daily growth.
pub const SMALL_ACCOUNT_BYTES: u64 = 1 << 20;

/// Beyond the capacity, an account may grow by this fraction of it in each period. One runaway then needs a month to stop the others.
pub(crate) const DAILY_GROWTH_DIVISOR: u64 = 100;

/// That period.
pub(crate) const GROWTH_PERIOD: Duration = Duration::from_secs(24 * 3_600);

/// What an account that may not grow can still add by policies: two of the largest a minute.
pub(crate) const ABOVE_SHARE_GROWTH: Allowance = Allowance { bytes: 64 << 10, period: Duration::from_secs(60) };

/// Growth up to this many bytes does not count for that, because a deletion or revocation adds a date or an event.
pub const SMALL_GROWTH_MAX: u64 = 1 << 10;

/// Bytes that a command of the cluster may add to accounts on a full disk: the largest policy. The batches of a restore wait for space.
pub const RESERVE_GROWTH_MAX: u64 = 40 << 10;

/// Time of one call that asks a peer what it remembers of this node's disk, including the connection.
pub const ROLLBACK_CHECK_CALL_TIME_MAX: Duration = Duration::from_secs(1);

/// Time that a starting node waits for peers that are reachable but slow. A cluster that starts as a whole does not wait: no peer
/// listens yet.
pub const ROLLBACK_CHECK_TIME_MAX: Duration = Duration::from_secs(3);

/// Pause before a slow peer is asked again.
pub const ROLLBACK_CHECK_RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Interval at which silent peers are asked again after the start.
pub const ROLLBACK_CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// A node this many entries behind what it knows to be committed is not ready.
pub const READY_LAG_MAX: u64 = 1_000;

/// A learner this many entries behind the end of the log has caught up: the rest fits into one message.
pub const CAUGHT_UP_LAG_MAX: u64 = 100;

/// Time to transfer the lead: one election.
pub const TRANSFER_TIME_MAX: Duration = Duration::from_secs(3);

/// Time for the target of a transfer to sync its log and ask for votes. Afterwards the leader stands for election itself.
pub const TAKEOVER_TIME_MAX: Duration = Duration::from_secs(1);

/// Consecutive checks that must find the leader's disk slower than an election before it hands over: about a second.
pub const SLOW_DISK_CHECKS: u32 = 4;

/// Minimum time between two handovers because of a slow disk: if all disks are slow, the lead would only move in circles.
pub const SLOW_DISK_PAUSE: Duration = Duration::from_secs(30);

/// Connections of members at once. Each member has a few, and there may be dozens of read replicas.
pub const CONNECTIONS_MAX: usize = 512;

/// TLS handshakes at once, each of which holds some tens of kilobytes. A member's takes milliseconds.
pub const HANDSHAKES_MAX: usize = 256;

/// Connections without a member's certificate at once: nodes join one after the other.
pub const UNAUTHENTICATED_CONNECTIONS_MAX: usize = 32;

/// Lifetime of an unauthenticated connection: an admission waits for a leader and for a commit, ten seconds at most.
pub const UNAUTHENTICATED_TIME_MAX: Duration = Duration::from_secs(15);

/// Concurrent calls on an unauthenticated connection.
pub const UNAUTHENTICATED_STREAMS_MAX: u32 = 4;

/// Size of an unauthenticated call: a certificate request, a token and a few names take less than two kilobytes.
pub const UNAUTHENTICATED_BYTES_MAX: usize = 16 << 10;

/// Size of the HTTP headers of a call.
pub const HEADER_BYTES_MAX: u32 = 8 << 10;

/// How long apply waits for a reader to take its view at a requested index. The reader's thread only has to wake up.
pub const VIEW_WAIT_MAX: Duration = Duration::from_millis(20);
