//! Recovery of a cluster that has lost its majority permanently: the state of the surviving node, and the first command of the
//! new incarnation.
//!
//! `docs/decisions/0107-one-node-continues-the-cluster.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{ClaimRecoveryRequest, IncarnationRecord, NodeRecord, RecoverCluster, RecoveryPlan};
use crate::state::member::Member;
use crate::tasks::cluster::membership::removal::refusal_at;
use futures::future::join_all;
use node_backup::snapshot_file::{Liveness, probe_member};
use node_keys::keyring;
use node_peers::dial::{ANY_MEMBER, dial};
use node_records::records::{self, command, node_key, refusal};
use node_state::recovery_claim::begun_by;
use node_state::succession::{self, incarnation_key};
use state_machine::{
    Applied, Command, Key, NodeId, Refusal, Replica as _, Table, Timestamp, View, Writes, cluster, forks,
};
use tokio::time::timeout;
use tonic::Code;

impl Command for RecoverCluster {
    const KIND: u32 = command::RECOVER_CLUSTER;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id = NodeId(self.node_id);
        let (Some(mut cluster), Some(own)) = (cluster::record(view), records::node(view, id)) else {
            return Err(Refusal::new(refusal::NO_SUCH_NODE, [id.to_string()]));
        };
        let incarnation_row = incarnation_key();
        let previous: Option<IncarnationRecord> = state_machine::get_message(view, incarnation_row.as_bytes());
        if previous.is_some_and(|previous| previous.id == self.incarnation_id) {
            return Ok(Writes::new().into()); // a crash followed the first attempt
        }

        // The survivor becomes the only member. `removed_at` is at least 1, because 0 means "not removed".
        let mut writes = Writes::new();
        for mut node in records::nodes(view).into_iter().filter(|node| node.belongs() && node.node_id != self.node_id) {
            node.removed_at = at.as_millis().max(1);
            writes.put_message(node_key(NodeId(node.node_id)), &node);
        }
        let own = NodeRecord {
            peer_address: self.peer_address,
            client_address: self.client_address,
            // An operator may have removed it while it was away.
            removed_at: 0,
            replaces: 0,
            read_replica: false,
            standby: false,
            ..own
        };
        writes.put_message(node_key(id), &own);

        cluster.incarnation += 1;
        writes.put_message(Key::cluster(Table::Settings).text("cluster"), &cluster);
        let record = IncarnationRecord {
            id: self.incarnation_id,
            restored_at: at.as_millis(),
            abandoned_id: self.abandoned_id,
            ..IncarnationRecord::default()
        };
        if self.records_fork {
            forks::begin(view, &mut writes, at, succession::incarnation(view).id, self.log_end);
        }
        writes.put_message(incarnation_row, &record);
        Ok(writes.into())
    }
}

impl Member {
    /// Reports the data that a recovery on this node keeps and loses.
    ///
    /// # Errors
    /// [`NodeError::Refused`] if the cluster works, or would if the nodes that respond were started, if one of them has removed this node, or
    /// if the node lacks the keyring.
    pub(crate) async fn plan_recovery(&self) -> Result<RecoveryPlan, NodeError> {
        let status = self.node.status();
        let reject = |text: String| Err(NodeError::Refused(text));
        let promotion = self.succession.get();
        if let Some(promotion) = promotion {
            let continues = matches!(succession::read(&self.data_dir)?, Some((_, succession::Next::Continue)));
            if continues || self.reaches_successor(promotion).await {
                return reject("the standby site was promoted: this node rejoins it by itself".to_owned());
            }
        }

        // `ready` alone does not prove that the cluster works. A removed leader stops with its last state, and a
        // follower is ready as long as it hears its leader, even if the two are no majority.
        if status.ready && !self.is_removed() && self.can_read().await {
            return reject("the cluster works: there is nothing to recover".to_owned());
        }

        let others: Vec<raft::Member> = self.others();
        if others.is_empty() {
            return reject("the cluster has this node alone already: see why it is not ready".to_owned());
        }

        let probe = join_all(others.iter().map(|other| probe_member(&other.peer_addr, self.cluster()))).await;
        let members_in_state = |wanted: Liveness| {
            others.iter().zip(&probe).filter(move |(_, probe)| **probe == wanted).map(|(other, _)| other)
        };
        let alive: Vec<&raft::Member> = members_in_state(Liveness::Living).collect();
        let votes = |member: &raft::Member| status.voters.iter().any(|voter| voter.id() == member.id());

        // A peer responds with PermissionDenied if it has removed this node. A recovery here would then leave two
        // diverging clusters with the same keys.
        let refusals = join_all(alive.iter().map(|other| refusal_at(self, &other.peer_addr, ANY_MEMBER))).await;
        if let Some(index) = refusals.iter().position(|refusal| *refusal == Some(Code::PermissionDenied)) {
            return reject(format!(
                "{} has removed this node: the cluster continues there, or can be recovered there. To use this machine again, merge any \
                 superseded.snapshot in it (lockstep operator lost-writes), move the files in {} aside, and join with a new token",
                alive[index].name,
                self.data_dir.display()
            ));
        }
        if let Some(other) = self.recovery.other_than(self.identity.node) {
            return reject(begun_by(&self.node.local(), other));
        }

        let own_vote = usize::from(votes(&status.member));
        // Nodes whose incarnation has ended elect no leader.
        if self.superseded.get().is_none()
            && own_vote + alive.iter().filter(|member| votes(member)).count() > status.voters.len() / 2
        {
            let names: Vec<&str> = alive.iter().map(|member| member.name.as_str()).collect();
            return reject(format!(
                "{} still runs, and is a majority with this node: see why it has no leader",
                names.join(", ")
            ));
        }

        let view = self.node.local();
        if !self.keyring.is_current(&view) {
            let needed = keyring::committed(&view).map_or(0, |needed| needed.status.version);
            return reject(format!(
                "this node lacks version {needed} of the keyring, so it cannot open the newest data. Recover another node, or \
                 restore a snapshot file"
            ));
        }

        let applied = status.applied.unwrap_or(0);
        Ok(RecoveryPlan {
            name: status.member.name.clone(),
            node_id: self.identity.node.0,
            last_change_at: cluster::last_applied_at(&view).as_millis(),
            applied,
            newer_backup_at: None,
            unconfirmed: status.last_log.unwrap_or(applied).saturating_sub(applied),
            lost: others
                .iter()
                .map(|other| format!("node {} {} in {}", other.node_id, other.name, other.zone))
                .collect(),
            answering: alive.iter().map(|other| other.name.clone()).collect(),
            silent: members_in_state(Liveness::Silent).map(|other| other.name.clone()).collect(),
        })
    }

    /// Returns true if a majority confirms a read in time.
    pub(crate) async fn can_read(&self) -> bool {
        timeout(limits::RECOVERY_READ_TIMEOUT, self.node.read()).await.is_ok_and(|read| read.is_ok())
    }

    /// Claims the recovery at this node and at the others that responded to [`Self::plan_recovery`], in the order of their numbers. Of several
    /// claims at the same time, one therefore succeeds.
    ///
    /// # Errors
    /// [`NodeError::Refused`] if another node recovers the cluster, or if one of the others no longer responds.
    pub(crate) async fn claim_recovery(&self, answering: &[String]) -> Result<(), NodeError> {
        let own = self.identity.node;
        let own_name = self.node.status().member.name;
        let mut others = self.members_to_recover()?;
        // Nodes that are rejoining agree only on their previous ids.
        let rank = others.iter().find(|member| member.name == own_name).map_or(own, raft::Member::id);
        others.retain(|other| other.id() != own && answering.contains(&other.name));
        others.sort_by_key(raft::Member::id);

        let (lower_ids, higher_ids) = others.split_at(others.partition_point(|other| other.id() < rank));
        self.claim_at(lower_ids).await?;
        self.recovery.grant(own).map_err(|other| NodeError::Refused(begun_by(&self.node.local(), other)))?;
        self.claim_at(higher_ids).await.inspect_err(|_| self.recovery.withdraw())
    }

    async fn claim_at(&self, peers: &[raft::Member]) -> Result<(), NodeError> {
        for peer in peers {
            let silent = |cause: &dyn std::fmt::Display| {
                NodeError::Refused(format!("{} no longer responds: {cause}. Repeat the command", peer.name))
            };
            // The peer has a new id if it has begun to rejoin.
            let mut client =
                dial(&peer.peer_addr, ANY_MEMBER, self.client_tls()).await.map_err(|cause| silent(&cause))?;
            match client.claim_recovery(ClaimRecoveryRequest {}).await {
                Ok(_) => {}
                Err(status) if status.code() == Code::Unimplemented => {} // it has a version without claims
                Err(status) if status.code() == Code::FailedPrecondition => {
                    return Err(NodeError::Refused(status.message().to_owned()));
                }
                Err(status) => return Err(silent(&status)),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_records::admission::testing::admitted;
    use prost::Message as _;
    use state_machine::cluster::{Birth, ClusterRecord};
    use state_machine::testing::Tables;

    fn recover(node_id: u64, incarnation: u8) -> RecoverCluster {
        RecoverCluster {
            records_fork: false,
            log_end: None,
            abandoned_id: None,
            incarnation_id: vec![incarnation; 16],
            node_id,
            peer_address: "a:1".to_owned(),
            client_address: "a:2".to_owned(),
        }
    }

    #[test]
    fn one_node_remains_and_node_ids_keep_increasing() {
        let tables = &mut Tables::default();
        let apply = |tables: &mut Tables, at, command| {
            tables.apply(Timestamp::from_millis(at), command).map_err(|refusal: Refusal| refusal.kind)
        };
        assert_eq!(apply(tables, 1, recover(1, 9)), Err(refusal::NO_SUCH_NODE), "nothing was ever bootstrapped here");
        let cluster = ClusterRecord { incarnation: 1, ca_certificate: vec![1], ..ClusterRecord::default() };
        tables.apply(Timestamp::from_millis(1), Birth { cluster: Some(cluster), keyring: None }).expect("born");
        admitted(tables, &["a", "b", "c"]);
        assert_eq!(apply(tables, 5, recover(4, 9)), Err(refusal::NO_SUCH_NODE));
        for at in [7, 8] {
            assert_eq!(apply(tables, at, recover(2, 9)), Ok(()), "also when it is retried");
            let removed: Vec<u64> = records::nodes(tables).iter().map(|node| node.removed_at).collect();
            assert_eq!(removed, [7, 0, 7]);
            let cluster = cluster::record(tables).expect("a record");
            assert_eq!((cluster.incarnation, cluster.ca_certificate), (2, vec![1]), "clients trust the same CA");
        }
        assert_eq!(records::node(tables, NodeId(2)).map(|node| node.peer_address), Some("a:1".to_owned()));
        assert_eq!(apply(tables, 9, recover(2, 8)), Ok(()));
        assert_eq!(cluster::record(tables).map(|cluster| cluster.incarnation), Some(3));
    }

    #[test]
    fn the_bytes_of_a_recovery_are_pinned() {
        let hex = hex::encode(recover(4, 9).encode_to_vec());
        assert_eq!(hex, format!("0a10{}10041a03613a312203613a32", "09".repeat(16)));
    }
}
