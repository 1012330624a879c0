//! The nodes whose database is not encrypted, or waits for a new disk key.

use super::NodeStatus;

/// One line for each such node. Earlier versions report nothing, and get none.
pub fn lines(nodes: &[NodeStatus]) -> Vec<String> {
    nodes.iter().filter_map(line).collect()
}

fn line(node: &NodeStatus) -> Option<String> {
    let name = &node.name;
    match (node.disk_encrypted?, &node.rekey_pending) {
        (true, None) => None,
        (true, Some(reason)) => Some(format!("The disk key of {name} is not replaced yet: {reason}.")),
        (false, None) => Some(format!("The database of {name} is not encrypted yet.")),
        (false, Some(reason)) => Some(format!("The database of {name} is not encrypted yet: {reason}.")),
    }
}
