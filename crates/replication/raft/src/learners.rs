//! Members without a vote, as the leader sees them. A slow one gets a snapshot, so that it does not keep the log from being purged.

use crate::{Member, Node, Role, Status};
use state_machine::Timestamp;
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

/// How far a member without a vote is behind.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Learner {
    /// The member.
    pub member: Member,
    /// Entries that it lacks.
    pub lag: u64,
    /// The age of the oldest command that it lacks. If that is purged, of the oldest one in the log.
    pub behind: Duration,
    /// Time since its last message. `None` if there was none since this process started.
    pub silent: Option<Duration>,
    /// True if it was heard recently.
    pub is_up: bool,
}

/// Learners whose stream of entries ends with its next response. openraft purges no entry that a stream still has to send.
#[derive(Default)]
pub(crate) struct CutOff(Mutex<BTreeSet<u64>>);

impl CutOff {
    /// Returns true, once, if the stream to `peer` has to end.
    pub(crate) fn take(&self, peer: u64) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&peer)
    }
}

impl Node {
    /// The members without a vote. `None` on a follower: it hears the leader only.
    pub fn learners(&self) -> Option<Vec<Learner>> {
        let status = self.status();
        if status.role != Role::Leader {
            return None;
        }

        let now = self.parts.clock.now();
        Some(status.learners.iter().filter_map(|member| self.describe_learner(member, &status, now)).collect())
    }

    fn describe_learner(&self, member: &Member, status: &Status, now: Timestamp) -> Option<Learner> {
        let clocks = &self.connections.clocks;
        let peer = status.peers.iter().find(|peer| peer.node == member.id())?;
        let first_missing = peer.matched.max(status.purged).map_or(0, |held| held + 1);
        // A new leader does not know what its peers have. One that was never heard counts as lacking everything.
        let is_known = peer.matched.is_some() || clocks.silence(member.node_id).is_none();
        let stamp = if is_known && peer.lag > 0 { self.consensus.stamp_from(first_missing) } else { None };
        Some(Learner {
            member: member.clone(),
            lag: peer.lag,
            behind: Duration::from_millis(stamp.map_or(0, |stamp| now.millis_since(stamp))),
            silent: clocks.silence(member.node_id),
            is_up: clocks.hears(member.node_id),
        })
    }

    /// Ends the streams to learners that still need entries which are due to be purged. On the leader.
    pub(crate) fn cut_off_slow_learners(&self) {
        let status = self.status();
        let tail = if self.connections.disk_spaces.is_purging() { 0 } else { self.config.log_tail_kept };
        let purgeable = status.snapshot.and_then(|index| index.checked_sub(tail));
        let is_purge_due = status.purged < purgeable && !faults::planted(faults::Bug::PurgeWaitsForReplica);

        let is_learner = |node| status.learners.iter().any(|learner| learner.id() == node);
        let slow = status.peers.iter().filter(|peer| is_purge_due && peer.matched < purgeable && is_learner(peer.node));
        *self.connections.cut_off.0.lock().unwrap_or_else(PoisonError::into_inner) =
            slow.map(|peer| peer.node.0).collect();
    }
}
