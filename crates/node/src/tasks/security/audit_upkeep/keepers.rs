//! The nodes that store all audit trails, according to the tables.

use crate::base::messages::v1::NodeRecord;
use crate::state::peers::records;
use audit_trail::{Candidate, Role};
use state_machine::{View, feature_level};

/// Below this feature level, a peer may be unable to search for others. So every node is a keeper.
const PLACEMENT_LEVEL: u32 = 3;

/// Returns the keepers.
pub(super) fn keepers(view: &(impl View + ?Sized)) -> Vec<NodeRecord> {
    let mut nodes = records::nodes(view);
    nodes.retain(NodeRecord::belongs);
    if feature_level::of(view) < PLACEMENT_LEVEL {
        return nodes;
    }

    let ids = audit_trail::keepers(&nodes.iter().map(candidate).collect::<Vec<_>>());
    nodes.retain(|node| ids.contains(&node.node_id));
    nodes
}

fn candidate(node: &NodeRecord) -> Candidate<'_> {
    let role = if node.read_replica { Role::ReadReplica } else { Role::Voter };
    Candidate { node: node.node_id, site: &node.site, zone: &node.zone, role }
}
