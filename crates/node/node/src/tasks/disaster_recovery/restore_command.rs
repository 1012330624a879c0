//! The first command of a restored cluster. It removes every node that the tables know, and replaces the CA that signed for them.
//! The clients' data stays as it was saved.

use crate::base::messages::v1::{IncarnationRecord, NodeRecord, RestoreCluster, RestoreClusterReply};
use node_records::isolation;
use node_records::records::{self, command, node_key, refusal};
use node_state::succession;
use state_machine::{Applied, Command, Key, NodeId, Overlay, Refusal, Table, Timestamp, View, Writes, cluster, forks};

impl Command for RestoreCluster {
    const KIND: u32 = command::RESTORE_CLUSTER;
    type Reply = RestoreClusterReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<RestoreClusterReply>, Refusal> {
        let nodes = records::nodes(view);
        let next_node_id = nodes.last().map_or(1, |last| last.node_id + 1);
        let Some(mut cluster) = cluster::record(view).filter(|_| next_node_id == self.node_id) else {
            return Err(Refusal::new(refusal::NOT_TO_BE_RESTORED, []));
        };

        let mut writes = Writes::new();
        for mut node in nodes.into_iter().filter(NodeRecord::belongs) {
            // 0 would mean "not removed".
            node.removed_at = at.as_millis().max(1);
            writes.put_message(node_key(NodeId(node.node_id)), &node);
        }
        writes.put_message(node_key(NodeId(self.node_id)), &self.node(at));

        cluster.incarnation += 1;
        cluster.ca_certificate = self.ca_certificate;
        cluster.ca_key_sealed = self.ca_key_sealed;
        writes.put_message(Key::cluster(Table::Settings).text("cluster"), &cluster);

        let record = IncarnationRecord {
            id: self.incarnation_id,
            restored_at: at.as_millis(),
            saved_at: self.saved_at,
            ..IncarnationRecord::default()
        };
        if self.records_fork {
            let mut fork = Writes::new();
            forks::begin(view, &mut fork, at, succession::incarnation(view).id, self.log_end);
            // The new CA is the first change after the fork, so a merge can tell it from a lost one.
            let mut forked = Overlay::new(view);
            forked.push(fork.clone());
            recovery::originals::keep(&forked, at, &mut writes);
            writes.extend(fork);
        }
        if self.is_copy {
            isolation::begin(&mut writes);
        }
        writes.put_message(Key::cluster(Table::Settings).text("incarnation"), &record);

        // A token that is unused in the file may have been used after the save, and would admit a second node.
        records::revoke_tokens(&mut writes, view);
        Ok(Applied { writes, reply: RestoreClusterReply { incarnation: cluster.incarnation } })
    }
}

impl RestoreCluster {
    fn node(&self, at: Timestamp) -> NodeRecord {
        NodeRecord {
            node_id: self.node_id,
            name: self.name.clone(),
            zone: self.zone.clone(),
            peer_address: self.peer_address.clone(),
            client_address: self.client_address.clone(),
            public_key_hash: self.public_key_hash.clone(),
            admitted_at: at.as_millis(),
            ..NodeRecord::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::messages::v1::RemoveNode;
    use node_records::admission::testing::{admitted, make};
    use prost::Message as _;
    use state_machine::cluster::{Birth, ClusterRecord};
    use state_machine::testing::Tables;

    fn apply<C: Command>(tables: &mut Tables, at: u64, command: C) -> Result<C::Reply, u32> {
        tables.apply(Timestamp::from_millis(at), command).map_err(|refusal| refusal.kind)
    }

    fn restore(node_id: u64) -> RestoreCluster {
        RestoreCluster {
            incarnation_id: vec![9; 16],
            saved_at: 5,
            ca_certificate: vec![2],
            ca_key_sealed: vec![3],
            node_id,
            name: "a".to_owned(),
            ..RestoreCluster::default()
        }
    }

    #[test]
    fn all_previous_nodes_are_removed_and_node_ids_keep_increasing() {
        let tables = &mut Tables::default();
        assert_eq!(
            apply(tables, 1, restore(1)),
            Err(refusal::NOT_TO_BE_RESTORED),
            "nothing was ever bootstrapped here"
        );
        let cluster = ClusterRecord { incarnation: 1, ca_certificate: vec![1], ..ClusterRecord::default() };
        apply(tables, 1, Birth { cluster: Some(cluster), keyring: None }).expect("born");
        admitted(tables, &["a", "b", "c"]);
        apply(tables, 3, RemoveNode { node_id: 3 }).expect("removed");
        assert_eq!(apply(tables, 7, restore(3)), Err(refusal::NOT_TO_BE_RESTORED), "that number was given");
        assert_eq!(apply(tables, 7, restore(4)).map(|reply| reply.incarnation), Ok(2));
        let removed: Vec<u64> = records::nodes(tables).iter().map(|node| node.removed_at).collect();
        assert_eq!(removed, [7, 7, 3, 0]);
        let cluster = cluster::record(tables).expect("a record");
        assert_eq!((cluster.incarnation, cluster.ca_certificate, cluster.ca_key_sealed), (2, vec![2], vec![3]));
        let record = tables.get(Key::cluster(Table::Settings).text("incarnation").as_bytes()).expect("a row");
        let expected =
            IncarnationRecord { abandoned_id: None, id: vec![9; 16], restored_at: 7, saved_at: 5, succession: None };
        assert_eq!(record, expected.encode_to_vec());
    }

    #[test]
    fn a_token_from_before_the_restore_admits_no_node() {
        let tables = &mut Tables::default();
        let cluster = ClusterRecord { incarnation: 1, ..ClusterRecord::default() };
        apply(tables, 1, Birth { cluster: Some(cluster), keyring: None }).expect("born");
        admitted(tables, &["a"]);
        make(tables, 2, 7, 99, 0);
        assert!(records::token(tables, &[7; 16]).is_some());
        apply(tables, 3, restore(2)).expect("restored");
        assert!(records::token(tables, &[7; 16]).is_none());
    }

    #[test]
    fn the_bytes_of_a_restore_are_pinned() {
        let hex = hex::encode(restore(4).encode_to_vec());
        assert_eq!(hex, format!("0a10{}10051a0102220103280432 0161", "09".repeat(16)).replace(' ', ""));
    }
}
