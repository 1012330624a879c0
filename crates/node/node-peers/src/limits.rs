//! Every limit of this crate, with its reason.

use std::time::Duration;

/// Shortest pause between two updates of the file of known peers.
pub(crate) const KNOWN_PEERS_INTERVAL: Duration = Duration::from_secs(1);
/// Replaces [`KNOWN_PEERS_INTERVAL`] until the file names a peer.
pub(crate) const FIRST_PEERS_INTERVAL: Duration = Duration::from_millis(50);

/// Length of an encoded join token, in bytes: enough for many dozens of peers.
pub(crate) const JOIN_TOKEN_BYTES_MAX: usize = 8 * 1024;

/// Time for one connection attempt to a peer.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time for one call to a peer other than Raft's: admission waits for a leader and then for a commit.
pub const PEER_CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval of pings during a call to a peer, and the timeout for their responses. After a partition, a call fails before its own
/// timeout.
pub(crate) const PEER_KEEP_ALIVE: Duration = Duration::from_secs(2);

/// Length of a message between peers other than Raft's, in bytes: a certificate request or a keyring.
pub const PEER_MESSAGE_BYTES_MAX: usize = 256 * 1024;
