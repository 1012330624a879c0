//! Appends writes in groups. Two groups are on their way at once, so one is synced while the other crosses the network or is applied.
//! Writes that arrive meanwhile form the next group.
//!
//! Each append costs every node a message, a sync and a commit of its tables, however many entries it has. A group never waits for
//! more writes.
//!
//! `docs/decisions/0157-writes-and-reads-gather-under-load.md` has the reasons.

use super::core::WriteFailure;
use super::types::{Proposed, Raft};
use crate::limits::{GROUP_ENTRIES_MAX, GROUP_WAIT_MAX};
use bytes::Bytes;
use futures::StreamExt as _;
use openraft::errors::ClientWriteError;
use openraft::raft::WriteOption;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

type Outcome = Result<Vec<u8>, WriteFailure>;

/// An entry, and the channel for its outcome.
type PendingWrite = (Proposed, oneshot::Sender<Outcome>);

/// The writes that wait for their group.
pub(super) struct GroupCommit(mpsc::UnboundedSender<PendingWrite>);

impl GroupCommit {
    /// Appends in the current runtime, until it is dropped.
    pub(super) fn start(raft: Raft) -> Self {
        let (writes, waiting) = mpsc::unbounded_channel();
        tokio::spawn(append_groups(raft, waiting));
        Self(writes)
    }

    /// Commits and applies an encoded envelope. Returns the encoded outcome.
    pub(super) async fn write(&self, envelope: Bytes) -> Outcome {
        let (caller, outcome) = oneshot::channel();
        self.0.send((Proposed(envelope), caller)).map_err(|_| WriteFailure::NotLeading)?;
        outcome.await.unwrap_or(Err(WriteFailure::Unknown))
    }
}

async fn append_groups(raft: Raft, mut waiting: mpsc::UnboundedReceiver<PendingWrite>) {
    let mut last_commit = None;
    loop {
        let mut group: Vec<PendingWrite> = Vec::new();
        if waiting.recv_many(&mut group, GROUP_ENTRIES_MAX).await == 0 {
            return;
        }

        // Skip the writes of callers that have stopped waiting.
        group.retain(|(_, caller)| !caller.is_closed());
        if group.is_empty() {
            continue;
        }

        let (entries, callers): (Vec<_>, Vec<oneshot::Sender<Outcome>>) = group.into_iter().unzip();
        // On an error, the senders are dropped, which `write` reports as an unknown outcome.
        let Ok(results) = raft.client_write_many(entries, WriteOption::default()).await else { continue };
        let responding = tokio::spawn(results.zip(futures::stream::iter(callers)).for_each(|(result, caller)| {
            let outcome = match result {
                Ok(Ok(written)) => Ok(written.response.0),
                Ok(Err(ClientWriteError::ForwardToLeader(_))) => Err(WriteFailure::NotLeading),
                Ok(Err(_)) | Err(_) => Err(WriteFailure::Unknown),
            };
            let _ = caller.send(outcome);
            std::future::ready(())
        }));

        if let Some(earlier_commit) = last_commit.replace(responding)
            && waiting.len() < GROUP_ENTRIES_MAX
        {
            let _ = timeout(GROUP_WAIT_MAX, earlier_commit).await;
        }
    }
}
