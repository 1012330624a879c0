//! Authorization of peers: the certificate, the header of the call and the membership must agree.

use crate::{Caller, CallerStatus, Node, PeerName, wire};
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
    /// The rollback check. Open to the callers of `Consensus`, before they are checked.
    Recall,
}

/// Why the call of a peer with a valid certificate is rejected.
#[derive(Clone, Copy)]
enum Rejection {
    Removed,
    OtherCluster,
    NoHeader,
    OtherIncarnation,
    /// The header names another sender than the certificate.
    ForgedId,
    /// The call is addressed to another node.
    OtherNode,
    NoMember,
}

impl Rejection {
    /// The reason as it appears in the metric, the log and the response.
    fn as_str(self) -> &'static str {
        match self {
            Self::Removed => "removed",
            Self::OtherCluster => "other_cluster",
            Self::NoHeader => "no_header",
            Self::OtherIncarnation => "other_incarnation",
            Self::ForgedId => "forged_id",
            Self::OtherNode => "other_node",
            Self::NoMember => "no_member",
        }
    }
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
        let checked = match status {
            CallerStatus::Member(name) => self.check_member_call(name, header, call),
            CallerStatus::Removed => Err(Rejection::Removed),
            CallerStatus::OtherCluster => Err(Rejection::OtherCluster),
            CallerStatus::RetiredKey(_) | CallerStatus::Unknown => {
                return Err(Status::unauthenticated("this call needs a member's certificate"));
            }
        };
        let from = checked.map_err(|rejection| report_rejection(rejection, status, header))?;

        let is_unchecked = || header.is_some_and(|header| header.is_unchecked);
        if call != CallKind::Recall && (self.connections.unchecked.holds_back_call_of(from.0, call) || is_unchecked()) {
            return Err(Status::unavailable("the two nodes have not compared their histories yet"));
        }
        Ok(from)
    }

    /// Compares the header with the `name` in the caller's certificate, with this node, and with the membership.
    fn check_member_call(
        &self,
        name: PeerName,
        header: Option<&wire::Header>,
        call: CallKind,
    ) -> Result<NodeId, Rejection> {
        let header = header.ok_or(Rejection::NoHeader)?;
        if header.cluster_id != self.config.cluster_id.0 || name.cluster != self.config.cluster_id {
            return Err(Rejection::OtherCluster);
        }
        if header.incarnation != self.config.incarnation.to_wire() {
            return Err(Rejection::OtherIncarnation);
        }
        if header.from != name.node.0 {
            return Err(Rejection::ForgedId);
        }
        if header.to != self.id().0 {
            return Err(Rejection::OtherNode);
        }
        if !self.may_call(name.node, call) {
            return Err(Rejection::NoMember);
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

        let current_id_max = now.members.keys().next_back().copied().unwrap_or(0);
        let applied_id_max = self.consensus.progress().borrow().node_id_max;
        let is_new_node = from.0 > current_id_max.max(applied_id_max);
        call != CallKind::Service && (now.members.is_empty() || is_new_node)
    }
}

/// Counts and logs a rejection. Returns the error for the caller.
fn report_rejection(rejection: Rejection, status: CallerStatus, header: Option<&wire::Header>) -> Status {
    let reason = rejection.as_str();
    metrics::counter!("lockstep_raft_peers_refused_total", "reason" => reason).increment(1);

    // Only numbers and lengths, so that a caller cannot flood the log.
    let from = header.map_or(0, |header| header.from);
    let to = header.map_or(0, |header| header.to);
    let cluster_id_bytes = header.map_or(0, |header| header.cluster_id.len());
    tracing::warn!(reason, ?status, from, to, cluster_id_bytes, "rejected a call from a peer");

    Status::permission_denied(reason)
}
