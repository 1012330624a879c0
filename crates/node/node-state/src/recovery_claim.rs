//! Keeps two survivors from recovering the same cluster at once. Each claims the recovery at itself and at every node that it reaches.
//! Survivors that cannot reach each other do not see each other's claims. A claim is a lease: it expires by itself.

use crate::limits;
use node_records::records;
use state_machine::{NodeId, View};
use std::sync::{Mutex, PoisonError};
use tokio::time::Instant;

/// The survivor that recovers the cluster, as far as this node knows, and the time of its claim.
#[derive(Debug, Default)]
pub struct RecoveryClaim(Mutex<Option<(NodeId, Instant)>>);

impl RecoveryClaim {
    /// Grants the recovery to `node`. If another one has it, returns that one.
    pub fn grant(&self, node: NodeId) -> Result<(), NodeId> {
        let mut claim = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let now = Instant::now();
        if let Some(other) = other_than(node, *claim, now) {
            return Err(other);
        }
        *claim = Some((node, now));
        Ok(())
    }

    /// The node that has claimed the recovery, if it is not `node`.
    pub fn other_than(&self, node: NodeId) -> Option<NodeId> {
        other_than(node, *self.0.lock().unwrap_or_else(PoisonError::into_inner), Instant::now())
    }

    /// Ends the claim.
    pub fn withdraw(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

/// The holder of `claim`, if that is another node and the claim has not expired.
fn other_than(node: NodeId, claim: Option<(NodeId, Instant)>, now: Instant) -> Option<NodeId> {
    let (holder, since) = claim?;
    (holder != node && now.duration_since(since) < limits::RECOVERY_CLAIM).then_some(holder)
}

/// Tells an operator that another node has begun the recovery.
pub fn begun_by(view: &(impl View + ?Sized), other: NodeId) -> String {
    let name = records::node(view, other).map_or_else(|| format!("node {other}"), |node| node.name);
    format!(
        "{name} has begun to recover the cluster. If the recovery fails there, repeat this command after ten minutes"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_node_at_a_time_recovers() {
        let claim = RecoveryClaim::default();
        let first = NodeId(1);
        let second = NodeId(2);

        assert_eq!(claim.grant(first), Ok(()));
        assert_eq!((claim.grant(second), claim.other_than(second)), (Err(first), Some(first)));
        assert_eq!((claim.grant(first), claim.other_than(first)), (Ok(()), None), "a retried command");

        claim.withdraw();
        assert_eq!(claim.grant(second), Ok(()));

        // A claim that is never withdrawn expires.
        let since = Instant::now();
        let after = |wait| other_than(second, Some((first, since)), since + wait);
        assert_eq!(after(limits::RECOVERY_CLAIM / 2), Some(first));
        assert_eq!(after(limits::RECOVERY_CLAIM), None, "the first one has failed");
    }
}
