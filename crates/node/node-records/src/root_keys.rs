//! The replicated record of a replacement of root keys, and its commands. `rotation::root_key` in `node` has a node's steps.

use crate::records::{self, command};
use crate::v1::{EndRootKeyReplacement, NodeRecord, NoteRootKey, ReplaceRootKeys, RootKeyReplacement};
use state_machine::shredding::{BeginShred, BeginShredReply};
use state_machine::{
    Applied, Command, Key, NodeId, Refusal, Table, Timestamp, View, Writes, cluster, feature_level, get_message,
};

/// The last replacement; `None` before the first.
fn last(view: &(impl View + ?Sized)) -> Option<RootKeyReplacement> {
    get_message(view, row().as_bytes())
}

/// The replacement that has not ended.
pub fn under_way(view: &(impl View + ?Sized)) -> Option<RootKeyReplacement> {
    last(view).filter(|replacement| !replacement.has_ended)
}

/// The members that have not done their part. They include those that joined meanwhile, whose first ticket may be under an exposed epoch.
pub fn pending_nodes(view: &(impl View + ?Sized)) -> Vec<NodeRecord> {
    let Some(replacement) = under_way(view) else { return Vec::new() };
    let mut nodes = records::nodes(view);
    nodes.retain(|node| node.belongs() && !replacement.done.contains(&node.node_id));
    nodes
}

/// The time of the request that waits for this node.
pub fn request_for(view: &(impl View + ?Sized), node: NodeId) -> Option<u64> {
    let replacement = under_way(view)?;
    pending_nodes(view).iter().any(|pending| pending.node_id == node.0).then_some(replacement.requested_at)
}

/// True if a thief may have this epoch.
pub fn is_exposed(view: &(impl View + ?Sized), epoch: u32) -> bool {
    last(view).is_some_and(|replacement| epoch <= replacement.exposed_epoch)
}

/// True from a request until the cluster commits the next epoch.
pub fn awaits_epoch(view: &(impl View + ?Sized)) -> bool {
    is_exposed(view, cluster::keyring(view).unwrap_or_default().newest_epoch)
}

/// The time of the last request after which the cluster has committed an epoch, or 0. It never decreases.
pub fn last_request_with_epoch(view: &(impl View + ?Sized)) -> u64 {
    let replacement = last(view).unwrap_or_default();
    if awaits_epoch(view) { replacement.previous_requested_at } else { replacement.requested_at }
}

fn removed_nodes(view: &dyn View) -> u64 {
    records::nodes(view).iter().filter(|node| !node.belongs()).count() as u64
}

/// Begins a replacement, and the shred run that retires the exposed epochs.
fn begin(at: Timestamp, view: &dyn View) -> Result<Applied<BeginShredReply>, Refusal> {
    let mut applied = BeginShred { at_once: true }.apply(at, view)?;

    // Nodes may have stored the announced version under their old root keys.
    let keyring = cluster::keyring(view).unwrap_or_default();
    if let Some(withdrawal) = membership::keyring::withdrawal(&keyring) {
        applied.writes.extend(withdrawal.apply(at, view)?.writes);
    }

    let previous = last(view).unwrap_or_default();
    let replacement = RootKeyReplacement {
        requested_at: at.as_millis().max(previous.requested_at + 1),
        exposed_epoch: keyring.newest_epoch,
        removed_nodes: removed_nodes(view),
        previous_requested_at: last_request_with_epoch(view),
        ..RootKeyReplacement::default()
    };
    applied.writes.put_message(row(), &replacement);
    Ok(applied)
}

fn row() -> Key {
    Key::cluster(Table::Settings).text("root-keys")
}

impl Command for ReplaceRootKeys {
    const KIND: u32 = command::REPLACE_ROOT_KEYS;
    const LEVEL: u32 = feature_level::DISK_KEYS;
    type Reply = BeginShredReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<BeginShredReply>, Refusal> {
        // A node that was removed meanwhile may have the new epoch, so then all begins again at once.
        let running = under_way(view).filter(|replacement| replacement.removed_nodes == removed_nodes(view));
        let Some(running) = running else { return begin(at, view) };

        // Other requests wait for the end, because a node that is down may miss only some renewals of its peers' keys.
        let mut applied = BeginShred { at_once: true }.apply(at, view)?;
        applied.writes.put_message(row(), &RootKeyReplacement { is_repeated: true, ..running });
        Ok(applied)
    }
}

impl Command for NoteRootKey {
    const KIND: u32 = command::NOTE_ROOT_KEY;
    const LEVEL: u32 = feature_level::DISK_KEYS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        if request_for(view, NodeId(self.node_id)) == Some(self.requested_at)
            && let Some(mut replacement) = under_way(view)
        {
            replacement.done.push(self.node_id);
            writes.put_message(row(), &replacement);
        }
        Ok(writes.into())
    }
}

impl Command for EndRootKeyReplacement {
    const KIND: u32 = command::END_ROOT_KEY_REPLACEMENT;
    const LEVEL: u32 = feature_level::DISK_KEYS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        if let Some(replacement) = under_way(view)
            && pending_nodes(view).is_empty()
            && !awaits_epoch(view)
        {
            if replacement.is_repeated {
                return Ok(begin(at, view)?.writes.into());
            }
            writes.put_message(row(), &RootKeyReplacement { has_ended: true, ..replacement });
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::admission::testing::admitted;
    use state_machine::cluster::{AnnounceKeyring, AnnouncedKeyring, CommitKeyring};
    use state_machine::testing::Tables;

    fn apply<C: Command>(tables: &mut Tables, command: C) {
        tables.apply(Timestamp::from_millis(50), command).map(drop).expect("accepted");
    }

    fn remove(tables: &mut Tables, id: NodeId) {
        let record = NodeRecord { removed_at: 50, ..records::node(tables, id).expect("admitted") };
        let mut writes = Writes::new();
        writes.put_message(records::node_key(id), &record);
        tables.commit(&writes);
    }

    fn announce(tables: &mut Tables) -> CommitKeyring {
        let keyring = AnnouncedKeyring { version: 1, hash: vec![7; 32], newest_epoch: 1 };
        apply(tables, AnnounceKeyring { keyring: Some(keyring) });
        CommitKeyring { hash: vec![7; 32] }
    }

    fn pending(tables: &Tables) -> Vec<u64> {
        pending_nodes(tables).iter().map(|node| node.node_id).collect()
    }

    #[test]
    fn a_retry_continues_the_replacement_unless_a_node_was_removed() {
        let tables = &mut Tables::default();
        admitted(tables, &["a", "b", "c"]);
        apply(tables, ReplaceRootKeys {});
        apply(tables, NoteRootKey { requested_at: 50, node_id: 1 });
        apply(tables, ReplaceRootKeys {});
        assert_eq!(pending(tables), [2, 3]);

        remove(tables, NodeId(3));
        apply(tables, ReplaceRootKeys {});
        apply(tables, NoteRootKey { requested_at: 50, node_id: 2 });
        assert_eq!(pending(tables), [1, 2], "a late note does not count");

        let commit = announce(tables);
        apply(tables, commit);
        apply(tables, EndRootKeyReplacement {});
        assert_eq!(pending(tables), [1, 2]);
    }

    #[test]
    fn a_request_during_a_replacement_gets_its_own_afterwards() {
        let tables = &mut Tables::default();
        admitted(tables, &["a"]);
        apply(tables, ReplaceRootKeys {});
        apply(tables, NoteRootKey { requested_at: 50, node_id: 1 });
        assert_eq!(last_request_with_epoch(tables), 0);

        let commit = announce(tables);
        apply(tables, commit);
        apply(tables, ReplaceRootKeys {});
        apply(tables, EndRootKeyReplacement {});
        assert_eq!(request_for(tables, NodeId(1)), Some(51));
        assert_eq!(last_request_with_epoch(tables), 50);
    }

    #[test]
    fn a_replacement_ends_only_with_an_epoch_that_was_announced_after_it() {
        let tables = &mut Tables::default();
        admitted(tables, &["a"]);
        let early_commit = announce(tables);
        apply(tables, ReplaceRootKeys {});
        assert!(tables.apply(Timestamp::from_millis(50), early_commit).is_err());

        apply(tables, NoteRootKey { requested_at: 50, node_id: 1 });
        apply(tables, EndRootKeyReplacement {});
        assert!(under_way(tables).is_some());

        let commit = announce(tables);
        apply(tables, commit);
        apply(tables, EndRootKeyReplacement {});
        assert!(under_way(tables).is_none());
    }
}
