//! Authorization of peers: the certificate, the header of the call and the membership must agree.

use crate::{Caller, CallerStatus, Node, wire};
use state_machine::NodeId;
use tonic::Status;

/// The kind of a call decides which members may make it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CallKind {
    /// Votes, entries, snapshots. Also open to members that this node does not know yet: they may have joined while it was away,
    /// and a new node does not know its first leader.
    Consensus,
    /// Proposals and read indexes. Open to known members only.
    Service,
}

impl Node {
    /// Authorizes a call. Returns the number of the calling node.
    pub(crate) fn authorize(
        &self,
        caller: Option<&Caller>,
        header: Option<&wire::Header>,
        call: CallKind,
    ) -> Result<NodeId, Status> {
        let status = caller.map_or(CallerStatus::Unknown, Caller::status);
        let refuse = |reason: &'static str| {
            metrics::counter!("lockstep_raft_peers_refused_total", "reason" => reason).increment(1);
            let (from, to) = header.map_or((0, 0), |header| (header.from, header.to));
            // Only numbers and lengths, so that a caller cannot flood the log.
            let cluster_id_bytes = header.map_or(0, |header| header.cluster_id.len());
            tracing::warn!(reason, ?status, from, to, cluster_id_bytes, "rejected a call from a peer");
            Status::permission_denied(reason)
        };
        let name = match status {
            CallerStatus::Member(name) => name,
            CallerStatus::Removed => return Err(refuse("removed")),
            CallerStatus::OtherCluster => return Err(refuse("other_cluster")),
            CallerStatus::Unknown => return Err(Status::unauthenticated("this call needs a member's certificate")),
        };
        let Some(header) = header else { return Err(refuse("no_header")) };
        if header.cluster_id != self.config.cluster_id.0 || name.cluster != self.config.cluster_id {
            return Err(refuse("other_cluster"));
        }
        if header.incarnation != self.config.incarnation.to_wire() {
            return Err(refuse("other_incarnation"));
        }
        if header.from != name.node.0 {
            return Err(refuse("forged_id"));
        }
        if header.to != self.id().0 {
            return Err(refuse("other_node"));
        }
        if !self.may_call(name.node, call) {
            return Err(refuse("no_member"));
        }
        Ok(name.node)
    }

    /// Removed nodes may not call; nodes that joined while this node was away may. Node numbers only grow and are never reused.
    /// So a number above every member that this node ever knew belongs to a new node, and any other unknown number to a removed
    /// one.
    fn may_call(&self, from: NodeId, call: CallKind) -> bool {
        let observed = self.consensus.observed();
        let now = observed.borrow();
        if now.members.contains_key(&from.0) {
            return true;
        }
        let known_max =
            now.members.keys().next_back().copied().max(Some(self.consensus.progress().borrow().node_id_max));
        call == CallKind::Consensus && (now.members.is_empty() || Some(from.0) > known_max)
    }
}
