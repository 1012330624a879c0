//! What a node does in its turn:
//! 1. It purges its log, so that the copy has no deleted value.
//! 2. It stores the next key beside the current one.
//! 3. The engine copies the database, verifies the copy, switches to it, and removes the old files.
//! 4. It stores the next key as the current one. From then on it rejects the previous key, or plaintext.
//!
//! Between steps 2 and 4, the database can be under either key. So a stored next key is never dropped: after a crash or a
//! failure, the node continues with step 3.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{BeginRekey, BeginRekeyReply, EndRekey};
use crate::state::member::Member;
use crypto::DiskKey;
use node_disk::{row_bytes, space};
use state_machine::{ProposeError, Replica as _};
use std::sync::Arc;
use store::rocks::DiskKeys;
use store::{RekeyOutcome, StoreError};
use tokio::task::JoinError;

/// A rekey writes the rows four times: a snapshot, its copy under the next key, the new tables, and their compaction.
const COPIES_OF_ROWS: u64 = 4;
const MIB: u64 = 1 << 20;

/// Why a rekey has to be retried. The messages are for the operator.
#[derive(Debug, thiserror::Error)]
pub(super) enum RekeyError {
    #[error("a copy of the database needs at least {needed_mib} MiB, and {free_mib} MiB are free: enlarge the disk")]
    NoRoom { needed_mib: u64, free_mib: u64 },
    #[error("the log was not purged")]
    NotPurged,
    #[error("it is interrupted again and again, or its old files are still in use")]
    Interrupted,
    #[error("rejoin.snapshot, which can have deleted values, is not removed yet")]
    Rejoining,
    #[error("the node is stopping")]
    Stopping,
    #[error(transparent)]
    Node(#[from] NodeError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Thread(#[from] JoinError),
}

impl RekeyError {
    /// True if an election or a slow peer can be the cause.
    pub(super) fn is_transient(&self) -> bool {
        matches!(
            self,
            Self::NotPurged | Self::Interrupted | Self::Rejoining | Self::Stopping | Self::Node(NodeError::Propose(_))
        )
    }

    fn no_room(needed_bytes: u64, free_bytes: u64) -> Self {
        Self::NoRoom { needed_mib: needed_bytes.div_ceil(MIB), free_mib: free_bytes / MIB }
    }
}

/// Takes the turn, rekeys, and ends the turn. Does nothing if another node was faster. `reserve_bytes` of the disk stay free.
pub(super) async fn take(member: &Arc<Member>, reserve_bytes: u64) -> Result<(), RekeyError> {
    let command = BeginRekey { node_id: member.identity.node.0, incarnation_id: member.identity.incarnation.to_wire() };
    let BeginRekeyReply { has_turn, round } = member.propose(command).await?;
    if !has_turn {
        return Ok(());
    }
    faults::point("node.rekey.begun");

    // A failure ends the turn too, so that one small disk does not hold up the other nodes.
    let rekeyed = rekey(member, round.is_some(), reserve_bytes).await;
    let ended = end(member, round.filter(|_| rekeyed.is_ok())).await;
    rekeyed.and(ended)
}

/// Ends this node's turn, if it has it. `round` is the one that it has done.
pub(super) async fn end(member: &Member, round: Option<u64>) -> Result<(), RekeyError> {
    Ok(member.propose(EndRekey { node_id: member.identity.node.0, round }).await?)
}

async fn rekey(member: &Arc<Member>, is_requested: bool, reserve_bytes: u64) -> Result<(), RekeyError> {
    let DiskKeys { mut current, next } = member.own_identity.lock().await.open_disk_keys(&*member.seal)?;

    // This key and its copy may be older than the request, so they do not count for it.
    if let Some(next) = next {
        switch_to(member, &next, reserve_bytes).await?;
        current = Some(next);
    }
    if current.is_some() && !is_requested {
        return Ok(());
    }

    if is_requested && node_state::succession::rejoin_file(&member.data_dir).exists() {
        return Err(RekeyError::Rejoining);
    }
    check_room(member, reserve_bytes).await?;
    purge_log(member).await?;
    faults::point("node.rekey.purged");

    let next = DiskKey::generate();
    store_keys(member, &DiskKeys { current, next: Some(next.clone()) }).await?;
    faults::point("node.rekey.announced");
    switch_to(member, &next, reserve_bytes).await
}

/// The engine checks the room for its own steps. This check includes the snapshot of the purge, and precedes any change.
async fn check_room(member: &Arc<Member>, reserve_bytes: u64) -> Result<(), RekeyError> {
    let rows = with_engine(member, |member| row_bytes::measure(&*member.engine, &member.stop)).await?;
    let rows = rows.ok_or(RekeyError::Stopping)?;
    let snapshot = with_engine(member, |member| member.engine.current_snapshot()).await?;

    // The previous snapshot is removed once the new one is complete.
    let freed = snapshot.map_or(0, |snapshot| snapshot.bytes);
    let needed = (COPIES_OF_ROWS * rows).saturating_sub(freed).max(rows).saturating_add(reserve_bytes);
    match space::size_and_free(&member.data_dir) {
        Some((_, free)) if free < needed => Err(RekeyError::no_room(needed, free)),
        _ => Ok(()),
    }
}

async fn purge_log(member: &Member) -> Result<(), RekeyError> {
    // The purge ends at the applied index, which must be past the request.
    member.node.read().await.map(drop).map_err(|cause| NodeError::from(ProposeError::from(cause)))?;
    if member.node.purge_log().await { Ok(()) } else { Err(RekeyError::NotPurged) }
}

/// Steps 3 and 4.
async fn switch_to(member: &Arc<Member>, next: &DiskKey, reserve_bytes: u64) -> Result<(), RekeyError> {
    tracing::info!("encrypting the database under a new disk key");
    for attempt in 1.. {
        let key = next.clone();
        let copy = move |member: &Member| member.engine.rekey(&key, reserve_bytes, &|| member.stop.is_cancelled());
        match with_engine(member, copy).await? {
            RekeyOutcome::Done => break,
            RekeyOutcome::Interrupted if attempt == limits::REKEY_ATTEMPTS_MAX => return Err(RekeyError::Interrupted),
            RekeyOutcome::Interrupted => tokio::time::sleep(node_base::limits::RECONCILE_INTERVAL).await,
            RekeyOutcome::NoRoom { needed_bytes, free_bytes } => {
                return Err(RekeyError::no_room(needed_bytes, free_bytes));
            }
        }
    }

    store_keys(member, &DiskKeys { current: Some(next.clone()), next: None }).await?;
    faults::point("node.rekey.settled");
    tracing::info!("encrypted the database under a new disk key");
    Ok(())
}

/// Replaces the disk keys in the identity file. Durable on return.
async fn store_keys(member: &Member, keys: &DiskKeys) -> Result<(), NodeError> {
    let mut identity = member.own_identity.lock().await;
    let changed = identity.with_disk_keys(&*member.seal, keys)?;
    changed.write(&member.own_identity.path)?;
    *identity = changed;
    Ok(())
}

/// Runs `work` on a thread that may block, and for which a stopping node waits. Damage quarantines the node.
async fn with_engine<T: Send + 'static>(
    member: &Arc<Member>,
    work: impl FnOnce(&Member) -> Result<T, StoreError> + Send + 'static,
) -> Result<T, RekeyError> {
    let owned = member.clone();
    let result = member.tasks.spawn_blocking(move || work(&owned)).await?;
    Ok(result.inspect_err(|error| member.fatal.if_damaged(error))?)
}
