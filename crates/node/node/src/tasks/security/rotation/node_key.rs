//! The commands of a key renewal. The first makes both keys valid, the second drops one of them.
//!
//! Each command names the state that it changes. A late one, after another renewal, is rejected.

use crate::base::messages::v1::{NodeRecord, RenewNodeKey, SettleNodeKey};
use crypto::KeyHash;
use node_records::records::{self, command, node_key, refusal};
use state_machine::{Applied, Command, NodeId, Refusal, Timestamp, View, Writes, feature_level};

/// How many replaced keys of each node the tables keep.
const RETIRED_KEYS_MAX: usize = 64;

impl Command for RenewNodeKey {
    const KIND: u32 = command::RENEW_NODE_KEY;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id = NodeId(self.node_id);
        let record = member_record(view, id)?;
        if record.public_key_hash != self.held_hash || !record.former_key_hash.is_empty() {
            return Err(other_key(id));
        }

        let renewed = NodeRecord { public_key_hash: self.next_hash, former_key_hash: self.held_hash, ..record };
        let mut writes = Writes::new();
        writes.put_message(node_key(id), &renewed);
        Ok(writes.into())
    }
}

impl Command for SettleNodeKey {
    const KIND: u32 = command::SETTLE_NODE_KEY;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id = NodeId(self.node_id);
        let record = member_record(view, id)?;

        // Either key may stay: a node that crashed before it stored the new key still holds the previous one.
        let valid = [&record.public_key_hash, &record.former_key_hash];
        if valid != [&self.held_hash, &self.dropped_hash] && valid != [&self.dropped_hash, &self.held_hash] {
            return Err(other_key(id));
        }

        let settled = NodeRecord { public_key_hash: self.held_hash, former_key_hash: Vec::new(), ..record };
        let mut writes = Writes::new();
        writes.put_message(node_key(id), &settled);

        // A node that shows the dropped key again has a disk that was rolled back.
        if feature_level::is_reached(view, feature_level::REVERTS) {
            let row = records::retired_keys_row(id);
            let hashes = [view.get(row.as_bytes()).unwrap_or_default(), self.dropped_hash].concat();
            writes.put(row, &hashes[hashes.len().saturating_sub(RETIRED_KEYS_MAX * size_of::<KeyHash>())..]);
        }
        Ok(writes.into())
    }
}

fn member_record(view: &dyn View, id: NodeId) -> Result<NodeRecord, Refusal> {
    let record = records::node(view, id).filter(NodeRecord::belongs);
    record.ok_or_else(|| Refusal::new(refusal::NO_SUCH_NODE, [id.to_string()]))
}

fn other_key(id: NodeId) -> Refusal {
    Refusal::new(refusal::OTHER_KEY, [id.to_string()])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::messages::v1::RemoveNode;
    use node_records::admission::testing::admitted;
    use prost::Message as _;
    use state_machine::testing::Tables;

    fn renew(node_id: u64, held: u8, next: u8) -> RenewNodeKey {
        RenewNodeKey { node_id, held_hash: vec![held; 32], next_hash: vec![next; 32] }
    }

    fn settle(node_id: u64, held: u8, dropped: u8) -> SettleNodeKey {
        SettleNodeKey { node_id, held_hash: vec![held; 32], dropped_hash: vec![dropped; 32] }
    }

    fn apply<C: Command>(tables: &mut Tables, command: C) -> Result<(), u32> {
        tables.apply(Timestamp::from_millis(2), command).map(drop).map_err(|refusal| refusal.kind)
    }

    /// The keys that node 2 may show.
    fn valid(tables: &Tables) -> Vec<u8> {
        records::node(tables, NodeId(2)).expect("a node").key_hashes().iter().map(|hash| hash[0]).collect()
    }

    #[test]
    fn both_keys_are_valid_until_the_node_settles_on_one() {
        let tables = &mut Tables::default();
        admitted(tables, &["a", "b"]);
        assert_eq!(valid(tables), [2]);
        assert_eq!(apply(tables, renew(2, 9, 3)), Err(refusal::OTHER_KEY));
        assert_eq!(apply(tables, renew(7, 2, 3)), Err(refusal::NO_SUCH_NODE));
        assert_eq!(apply(tables, renew(2, 2, 3)), Ok(()));
        assert_eq!(valid(tables), [3, 2]);
        assert_eq!(apply(tables, renew(2, 2, 4)), Err(refusal::OTHER_KEY), "one renewal at a time");
        assert_eq!(apply(tables, renew(2, 3, 4)), Err(refusal::OTHER_KEY), "one renewal at a time");
        assert_eq!(apply(tables, settle(2, 3, 9)), Err(refusal::OTHER_KEY));
        assert_eq!(apply(tables, settle(2, 3, 2)), Ok(()));
        assert_eq!(valid(tables), [3]);
        // The node ended before it had the next key on disk, and settles on the one that it has.
        assert_eq!(apply(tables, renew(2, 3, 4)), Ok(()));
        assert_eq!(apply(tables, settle(2, 3, 4)), Ok(()));
        assert_eq!(valid(tables), [3]);
        // A late certificate changes nothing.
        assert_eq!(apply(tables, renew(2, 2, 3)), Err(refusal::OTHER_KEY));
        assert_eq!(apply(tables, settle(2, 3, 4)), Err(refusal::OTHER_KEY));
        assert_eq!(apply(tables, RemoveNode { node_id: 2 }), Ok(()));
        assert_eq!(apply(tables, renew(2, 3, 4)), Err(refusal::NO_SUCH_NODE));
        assert_eq!(apply(tables, settle(2, 3, 4)), Err(refusal::NO_SUCH_NODE));
    }

    #[test]
    fn the_bytes_of_both_commands_are_pinned() {
        let pinned = |last: &str| format!("08021220{}1a20{}", "03".repeat(32), last.repeat(32));
        assert_eq!(hex::encode(renew(2, 3, 4).encode_to_vec()), pinned("04"));
        assert_eq!(hex::encode(settle(2, 3, 4).encode_to_vec()), pinned("04"));
    }
}
