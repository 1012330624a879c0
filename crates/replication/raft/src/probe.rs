//! Tries what a client's call needs of the leader. Heartbeats do not show that: they arrive on connections that the leader opens.

use crate::connections::ConnectionKind;
use crate::wire::read_index_response::Result as ReadIndex;
use crate::{Member, Node, Role, wire};
use futures::future::{BoxFuture, try_join};
use state_machine::NodeId;
use std::time::Duration;
use tokio::time::timeout;

/// Why this node cannot serve a call now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProbeError {
    /// No leader is known, or no quorum confirms it.
    #[error("no leader is known")]
    NoLeader,
    /// A call to the leader failed.
    #[error("cannot call the leader, node {leader} at {address}: {cause}")]
    Unreachable {
        /// The leader.
        leader: NodeId,
        /// Where this node calls it.
        address: String,
        /// The failure.
        cause: String,
    },
    /// This node did not apply the leader's read index in time.
    #[error("the node is catching up")]
    Behind,
}

impl Node {
    /// Asks the leader for its read index, on the connections for reads and for proposals, and waits until that is applied. Each
    /// of the two steps has `wait_max`. On the leader, it succeeds at once.
    ///
    /// # Errors
    /// [`ProbeError`]
    pub fn probe_leader(&self, wait_max: Duration) -> BoxFuture<'_, Result<(), ProbeError>> {
        Box::pin(async move {
            let mut observed = self.consensus.observed();
            let leader = {
                let now = observed.borrow_and_update();
                if now.role == Role::Leader {
                    return Ok(());
                }
                now.leader.and_then(|id| now.members.get(&id)).cloned().ok_or(ProbeError::NoLeader)?
            };

            let calls =
                try_join(self.probe(&leader, ConnectionKind::Control), self.probe(&leader, ConnectionKind::Log));
            let (index, _) = tokio::select! {
                indexes = timeout(wait_max, calls) => indexes.map_err(|_| self.unreachable(&leader, "no response"))??,
                _ = observed.wait_for(|now| now.leader != Some(leader.node_id)) => return Err(ProbeError::NoLeader),
            };
            if self.wait_applied(index, wait_max).await { Ok(()) } else { Err(ProbeError::Behind) }
        })
    }

    async fn probe(&self, leader: &Member, kind: ConnectionKind) -> Result<u64, ProbeError> {
        let request = wire::ReadIndexRequest {
            header: Some(self.connections.header(leader.node_id)),
            voted_for: self.consensus.voted_for(),
            traceparent: String::new(),
        };
        let response = self.connections.client(leader, kind).read_index(request).await;
        match response.map_err(|status| self.unreachable(leader, status.message()))?.into_inner().result {
            Some(ReadIndex::Index(index)) => Ok(index),
            Some(ReadIndex::NotLeading(_)) | None => Err(ProbeError::NoLeader),
        }
    }

    fn unreachable(&self, leader: &Member, cause: &str) -> ProbeError {
        let address = self.connections.address_of(leader);
        ProbeError::Unreachable { leader: leader.id(), address, cause: cause.to_owned() }
    }
}
