//! Every limit of this crate, with its reason.

use std::time::Duration;

/// Size of the buffers that a thread keeps for its next audit record. Nearly all records are shorter.
pub(crate) const AUDIT_BUFFER_BYTES: usize = 8 << 10;

/// Time for which a node's claim to recover the cluster holds. The start that follows can take minutes.
pub(crate) const RECOVERY_CLAIM: Duration = Duration::from_secs(10 * 60);

/// Accounts for which one job of the leader runs at a time, and that deliver trails to one bucket. Each holds records in memory.
pub(crate) const ACCOUNT_TASKS_MAX: usize = 4;
