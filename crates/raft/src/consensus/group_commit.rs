//! Appends writes in groups. Those that arrive while a group is on its way form the next one.
//!
//! Each append costs every node a message, a sync and a commit of its tables, however many entries it has. A write that is alone never waits.

use super::core::WriteFailure;
use super::types::{Proposed, Raft};
use crate::limits::{GROUP_ENTRIES_MAX, GROUP_WAIT_MAX};
use bytes::Bytes;
use futures::StreamExt as _;
use openraft::errors::ClientWriteError;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

type Outcome = Result<Vec<u8>, WriteFailure>;

/// The writes that wait for their group.
pub(super) struct GroupCommit(mpsc::UnboundedSender<(Proposed, oneshot::Sender<Outcome>)>);

impl GroupCommit {
    /// Appends in the current runtime, until it is dropped.
    pub(super) fn start(raft: Raft) -> Self {
        let (writes, mut waiting) = mpsc::unbounded_channel();
        tokio::spawn(async move {
            loop {
                let mut group = Vec::new();
                if waiting.recv_many(&mut group, GROUP_ENTRIES_MAX).await == 0 {
                    return;
                }
                let is_full = group.len() == GROUP_ENTRIES_MAX;
                // Callers that have given up try again.
                group.retain(|(_, caller): &(_, oneshot::Sender<Outcome>)| !caller.is_closed());
                if group.is_empty() {
                    continue;
                }
                let (entries, callers): (Vec<_>, Vec<oneshot::Sender<Outcome>>) = group.into_iter().unzip();
                // Callers whose sender is dropped do not know their outcome.
                let Ok(results) = raft.client_write_many(entries).await else { continue };
                let answering =
                    tokio::spawn(results.zip(futures::stream::iter(callers)).for_each(|(result, caller)| {
                        let _ = caller.send(match result {
                            Ok(Ok(written)) => Ok(written.response.0),
                            Ok(Err(ClientWriteError::ForwardToLeader(_))) => Err(WriteFailure::NotLeading),
                            Ok(Err(_)) | Err(_) => Err(WriteFailure::Unknown),
                        });
                        std::future::ready(())
                    }));
                if !is_full {
                    let _ = timeout(GROUP_WAIT_MAX, answering).await;
                }
            }
        });
        Self(writes)
    }

    /// Commits and applies an encoded envelope. Returns the encoded outcome.
    pub(super) async fn write(&self, envelope: Bytes) -> Outcome {
        let (caller, outcome) = oneshot::channel();
        self.0.send((Proposed(envelope), caller)).map_err(|_| WriteFailure::NotLeading)?;
        outcome.await.unwrap_or(Err(WriteFailure::Unknown))
    }
}
