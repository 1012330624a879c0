//! The replicated record of rekeys: the requested round, the nodes that have done it, and whose turn it is.
//!
//! A round is open until every member has done it. That includes a node that joins meanwhile, because it may have received old
//! log entries. A turn does not expire: if a rekey has ended one node, it must not go on to the next.

use crate::base::messages::v1::{BeginRekey, BeginRekeyReply, EndRekey, NodeRecord, RekeyRecord};
use node_records::records;
use state_machine::{
    Applied, Command, Key, Machine, NodeId, Refusal, Table, Timestamp, View, Writes, feature_level, get_message,
};

/// Registers the commands.
pub(crate) fn register(machine: &mut Machine) {
    machine.register::<BeginRekey>();
    machine.register::<EndRekey>();
}

/// Asks every member to purge its log past this command, and to replace its disk key. Returns the round.
pub(crate) fn request(view: &dyn View, writes: &mut Writes) -> u64 {
    let mut record = record(view);
    record.requested += 1;
    writes.put_message(row(), &record);
    record.requested
}

/// The members whose disk may still have bytes from before the request of `round`.
pub(crate) fn pending_nodes(view: &dyn View, round: u64) -> Vec<NodeRecord> {
    let record = record(view);
    members(view).filter(|node| record.round_of(node.node_id) < round).collect()
}

/// True if there are no [`pending_nodes`].
pub(crate) fn is_done(view: &dyn View, round: u64) -> bool {
    pending_nodes(view, round).is_empty()
}

pub(super) fn record(view: &dyn View) -> RekeyRecord {
    get_message(view, row().as_bytes()).unwrap_or_default()
}

fn row() -> Key {
    Key::cluster(Table::Settings).text("rekey")
}

fn members(view: &dyn View) -> impl Iterator<Item = NodeRecord> {
    records::nodes(view).into_iter().filter(NodeRecord::belongs)
}

impl RekeyRecord {
    /// The round that a node has to do, if any.
    pub(super) fn due_round(&self, node_id: u64) -> Option<u64> {
        (self.round_of(node_id) < self.requested).then_some(self.requested)
    }

    /// The node whose turn it is. A turn ends with its node's membership, and with the cluster's incarnation.
    pub(super) fn turn_holder(&self, view: &dyn View, incarnation_id: &[u8]) -> Option<NodeRecord> {
        let turn = self.turn.as_ref().filter(|turn| turn.incarnation_id == incarnation_id)?;
        records::node(view, NodeId(turn.node_id)).filter(NodeRecord::belongs)
    }

    fn round_of(&self, node_id: u64) -> u64 {
        self.done.get(&node_id).copied().unwrap_or(self.completed)
    }
}

impl Command for BeginRekey {
    const KIND: u32 = records::command::BEGIN_REKEY;
    const LEVEL: u32 = feature_level::DISK_KEYS;
    type Reply = BeginRekeyReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<BeginRekeyReply>, Refusal> {
        let record = record(view);
        let has_turn = record.turn_holder(view, &self.incarnation_id).is_none_or(|node| node.node_id == self.node_id);
        let reply = BeginRekeyReply { has_turn, round: record.due_round(self.node_id) };

        let mut writes = Writes::new();
        if has_turn {
            writes.put_message(row(), &RekeyRecord { turn: Some(self), ..record });
        }
        Ok(Applied { writes, reply })
    }
}

impl Command for EndRekey {
    const KIND: u32 = records::command::END_REKEY;
    const LEVEL: u32 = feature_level::DISK_KEYS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut record = record(view);
        record.turn.take_if(|turn| turn.node_id == self.node_id);
        if let Some(round) = self.round.filter(|round| *round > record.round_of(self.node_id)) {
            record.done.insert(self.node_id, round);
        }

        let completed = members(view).map(|node| record.round_of(node.node_id)).min().unwrap_or(record.completed);
        record.completed = completed;
        record.done.retain(|_, round| *round > completed);

        let mut writes = Writes::new();
        writes.put_message(row(), &record);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;

    fn apply<C: Command>(tables: &mut Tables, command: C) -> C::Reply {
        tables.apply(Timestamp::from_millis(2), command).expect("applied")
    }

    fn put_node(tables: &mut Tables, node_id: u64, removed_at: u64) {
        let mut writes = Writes::new();
        writes.put_message(
            records::node_key(NodeId(node_id)),
            &NodeRecord { node_id, removed_at, ..NodeRecord::default() },
        );
        tables.commit(&writes);
    }

    fn two_nodes() -> Tables {
        let mut tables = Tables::default();
        put_node(&mut tables, 1, 0);
        put_node(&mut tables, 2, 0);
        tables
    }

    fn open_round(tables: &mut Tables) -> u64 {
        let mut writes = Writes::new();
        let round = request(tables, &mut writes);
        tables.commit(&writes);
        round
    }

    fn begin(tables: &mut Tables, node_id: u64) -> BeginRekeyReply {
        apply(tables, BeginRekey { node_id, incarnation_id: Vec::new() })
    }

    fn rekey(tables: &mut Tables, node_id: u64) {
        let round = begin(tables, node_id).round;
        apply(tables, EndRekey { node_id, round });
    }

    fn pending(tables: &Tables, round: u64) -> Vec<u64> {
        pending_nodes(tables, round).iter().map(|node| node.node_id).collect()
    }

    #[test]
    fn one_node_has_the_turn_until_it_ends_it() {
        let tables = &mut two_nodes();
        assert!(begin(tables, 1).has_turn);
        assert!(begin(tables, 1).has_turn, "after a restart");
        apply(tables, EndRekey { node_id: 2, round: None });
        assert!(!begin(tables, 2).has_turn);
        apply(tables, EndRekey { node_id: 1, round: None });
        assert!(begin(tables, 2).has_turn);
    }

    #[test]
    fn a_removal_or_a_new_incarnation_ends_a_turn() {
        let tables = &mut two_nodes();
        assert!(begin(tables, 1).has_turn);
        put_node(tables, 1, 5);
        assert!(begin(tables, 2).has_turn);
        put_node(tables, 3, 0);
        assert!(apply(tables, BeginRekey { node_id: 3, incarnation_id: vec![7; 16] }).has_turn);
    }

    #[test]
    fn a_new_node_is_pending_only_in_an_open_round() {
        let tables = &mut two_nodes();
        let round = open_round(tables);
        rekey(tables, 1);
        put_node(tables, 3, 0);
        assert_eq!(pending(tables, round), [2, 3]);
        put_node(tables, 2, 5);
        rekey(tables, 3);
        put_node(tables, 4, 0);
        assert!(is_done(tables, round));
    }

    #[test]
    fn a_rekey_does_not_count_for_a_later_request() {
        let tables = &mut two_nodes();
        let first = open_round(tables);
        let round = begin(tables, 1).round;
        let second = open_round(tables);
        apply(tables, EndRekey { node_id: 1, round });
        rekey(tables, 2);
        assert!(is_done(tables, first));
        assert_eq!(pending(tables, second), [1]);
    }
}
