//! Replicated state as services see it.
//!
//! A service changes the state by proposing a [`Command`]. Every node applies it to its own tables with [`Machine`], and gets the
//! same [`Writes`] and the same [`Outcome`]. A service reads the state through a [`View`]. [`Replica`] gives access to both. The
//! `raft` crate implements it for a cluster, and [`testing::Local`] for tables in memory.
//!
//! This crate uses no clock, random numbers, disk, network or async runtime, and knows no AWS service.
//!
//! # Invariants
//!
//! - The effect of a command depends on the feature level in the tables, not on the node's version. (Decision 108)
//! - Work that destroys data because of the time waits after a jump. (Decision 143)
//! - Every table names the account of its rows, and a command updates the account's bytes in its own writes. (Decision 204)

pub mod access_version;
pub mod account;
pub mod advance;
pub mod arn;
mod by_operator;
pub mod cluster;
mod command;
pub mod deduplication;
pub mod delivery;
mod draft;
pub mod due;
mod envelope;
pub mod event_log;
pub mod feature_level;
mod fence;
pub mod forks;
mod growth;
mod guard;
pub mod history;
mod ids;
mod key;
mod machine;
mod overlay;
pub mod ownership;
pub mod reset;
pub mod sealed;
pub mod shredding;
pub mod stored_bytes;
pub mod table_size;
pub mod tables;
pub mod testing;
mod time;
mod transaction;
pub mod trusted_time;
mod view;
mod writes;

pub use arn::{AccountId, Arn, Partition, Region};
pub use by_operator::mark_as_operators;
pub use command::{Applied, Command, Malformed, Refusal, kind};
pub use draft::Draft;
pub use envelope::{AccessVersion, Envelope, Outcome, Proposal};
pub use fence::fence;
pub use growth::{Growth, Purpose};
pub use guard::Guard;
pub use ids::{Attempt, NodeId, RequestId};
pub use key::{Key, KeyReader};
pub use machine::{AppliedEntry, DryRun, Follower, Machine, Predecessor};
pub use overlay::Overlay;
pub use sealed::SealedRows;
pub use tables::Table;
pub use time::{Clock, DAY_MILLIS, HOUR_MILLIS, MINUTE_MILLIS, Timestamp};
pub use view::{Row, View, get_message, get_number, scan_all, scan_lazily};
pub use writes::{SharedRows, Write, Writes, is_under_auth_revision};

use async_trait::async_trait;

/// Access to the replicated state: views and proposals.
#[async_trait]
pub trait Replica: Send + Sync + 'static {
    /// The current tables of this node, which may lag behind the cluster. Only for checks that are repeated on a view of
    /// [`Replica::read`], such as the lookup of a signature's access key.
    fn local(&self) -> Box<dyn View + '_>;

    /// The tables after a read barrier. The view contains everything that any node acknowledged before this call.
    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable>;

    /// Commits and applies a command, exactly once per [`Proposal::id`]. Returns the outcome.
    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable>;

    /// Waits, for a bounded time, until a connected standby site has key material that this node has applied, and that was created at
    /// this time. It precedes the first use of the material.
    async fn wait_for_standby(&self, _created_at: Timestamp) {}
}

/// Why the cluster did not respond. Clients get HTTP 500 or 503, which SDKs retry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Unavailable {
    /// No leader or no quorum within the maximum wait. Nothing was proposed.
    #[error("no leader could be reached in time")]
    NoLeader,
    /// Something else that the call needs is missing for now, such as another Region or a locked key. Nothing was proposed.
    #[error("something that the call needs is not ready")]
    NotReady,
    /// The command may or may not be committed. A retry with the same id gets its outcome.
    #[error("the outcome is unknown")]
    Unknown,
    /// Too many requests wait already.
    #[error("too many requests are waiting")]
    Overloaded,
    /// Apply failed in the dry run. The command is not in the log.
    #[error("the command failed in its dry run")]
    Poison,
    /// Less than a quorum has free disk space. Nothing was proposed. Reads still work.
    #[error("the disks of the cluster are full; changes are taken again when there is room")]
    DiskFull,
    /// Disk space is low, and an account grows or writes too fast. Nothing was proposed.
    #[error("disk space is low, and the account grows or writes too fast")]
    AboveShare,
}

/// Proposes a command. Returns its reply or its rejection.
///
/// # Errors
/// [`ProposeError::Unavailable`] as [`Replica::propose`]. [`ProposeError::Reauthorize`] if a permission that the proposal relied
/// on has changed: the caller must authorize again.
pub async fn propose<C: Command>(
    replica: &dyn Replica,
    attempt: impl Into<Attempt>,
    access: Vec<AccessVersion>,
    command: C,
) -> Result<Result<C::Reply, Refusal>, ProposeError> {
    let proposal = Proposal::new(attempt.into(), access, &command);
    reply_of(replica.propose(proposal).await?)
}

/// The reply or the rejection in the outcome of a proposal.
///
/// # Errors
/// As [`propose`].
pub fn reply_of<R: prost::Message + Default>(outcome: Outcome) -> Result<Result<R, Refusal>, ProposeError> {
    match outcome {
        Outcome::Reply(bytes) => match R::decode(bytes.as_slice()) {
            Ok(reply) => Ok(Ok(reply)),
            // A node with a newer version wrote a reply that this binary cannot read.
            Err(_) => Err(ProposeError::Unavailable(Unavailable::Unknown)),
        },
        // Another attempt of this call has failed and used up the request id, so this one had no effect: see `fence`.
        Outcome::Refused(refusal) if fence::is_fenced(&refusal) => Err(ProposeError::Unavailable(Unavailable::Unknown)),
        Outcome::Refused(refusal) if stored_bytes::is_over_quota(&refusal) => Err(ProposeError::StorageQuota),
        Outcome::Refused(refusal) => Ok(Err(refusal)),
        Outcome::Reauthorize => Err(ProposeError::Reauthorize),
    }
}

/// Why a proposal has no reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// See [`Unavailable`].
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// A credential, policy or grant of an account changed between authorization and apply.
    #[error("permissions changed during the request")]
    Reauthorize,
    /// The command would take an account above its quota `storage-bytes`. Nothing changed.
    #[error("the account's quota storage-bytes is reached")]
    StorageQuota,
}
