//! The nodes that store all audit trails, according to the tables or on request.
//!
//! `docs/decisions/0183-keepers-store-the-audit-trails.md` has the reasons.

use audit_trail::{Archive, Candidate, Role};
use node_base::NodeError;
use node_disk::DataDirectory;
use node_records::records;
use node_records::v1::NodeRecord;
use state_machine::{View, feature_level};

/// Below this feature level, a peer may be unable to search for others. So every node is a keeper.
const PLACEMENT_LEVEL: u32 = 3;
/// An empty file beside the trails. It makes its node copy all of them, but no peer relies on those copies.
const KEEP_ALL: &str = "keep-all";

/// Returns the keepers.
pub(crate) fn keepers(view: &(impl View + ?Sized)) -> Vec<NodeRecord> {
    let mut nodes = records::nodes(view);
    nodes.retain(NodeRecord::belongs);
    if feature_level::of(view) < PLACEMENT_LEVEL {
        return nodes;
    }

    let ids = audit_trail::keepers(&nodes.iter().map(candidate).collect::<Vec<_>>());
    nodes.retain(|node| ids.contains(&node.node_id));
    nodes
}

/// True if this node has to copy all trails, even if it is none of the [`keepers`].
pub(crate) fn is_asked_to_keep_all(archive: &Archive) -> bool {
    archive.directory().join(KEEP_ALL).exists()
}

/// Makes a node of an earlier release continue to copy all trails, because scripts may rely on its directory.
/// `level` is the feature level of its tables at startup.
///
/// # Errors
/// When the directory cannot be written.
pub fn keep_all_after_upgrade(archive: &Archive, level: u32) -> Result<(), NodeError> {
    // A joining node has a low level too, but its directory is partial.
    if level >= PLACEMENT_LEVEL || archive.is_partial() || is_asked_to_keep_all(archive) {
        return Ok(());
    }
    DataDirectory::replace(&archive.directory().join(KEEP_ALL), b"")
}

fn candidate(node: &NodeRecord) -> Candidate<'_> {
    let role = if node.read_replica { Role::ReadReplica } else { Role::Voter };
    Candidate { node: node.node_id, site: &node.site, zone: &node.zone, role }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_upgraded_node_keeps_all_trails_by_default() {
        for (level, is_partial, expected) in [(1, false, true), (2, false, true), (1, true, false), (3, false, false)] {
            let directory = tempfile::tempdir().unwrap();
            let archive = Archive::open(directory.path(), "cluster", 1, [0; 4]).unwrap();
            archive.set_partial(is_partial).unwrap();

            keep_all_after_upgrade(&archive, level).unwrap();
            assert_eq!(is_asked_to_keep_all(&archive), expected, "level {level}, partial: {is_partial}");
        }
    }
}
