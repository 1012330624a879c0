//! Rotation of the cluster's CA. Joining nodes know the cluster by the CA's certificate, and the CA signs the members'
//! certificates. Links between members do not depend on it: they use the members' own keys.
//!
//! One command replaces the CA. Each node that applies it renews its key and certificate under the new CA.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, RotateCa, RotateClusterCaResponse};
use crate::state::member::Member;
use crate::tasks::security::rotation::node_certificate;
use node_keys::expiry;
use node_records::records::{self, command, refusal};
use state_machine::{Applied, Command, Key, Refusal, Replica as _, Table, Timestamp, View, Writes, cluster};
use tokio::time::{Instant, sleep};

impl Command for RotateCa {
    const KIND: u32 = command::ROTATE_CA;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        // The command names the CA that it replaces, so only one of two concurrent rotations applies.
        let cluster = cluster::record(view).filter(|cluster| cluster.ca_certificate == self.former_certificate);
        let Some(mut cluster) = cluster else {
            return Err(Refusal::new(refusal::OTHER_CA, []));
        };

        cluster.ca_certificate = self.ca_certificate;
        cluster.ca_key_sealed = self.ca_key_sealed;
        let mut writes = Writes::new();
        writes.put_message(Key::cluster(Table::Settings).text("cluster"), &cluster);
        records::revoke_tokens(&mut writes, view);
        Ok(writes.into())
    }
}

impl Member {
    /// Replaces the CA, and waits for the nodes' new certificates. Returns the nodes that have none in time.
    ///
    /// # Errors
    /// When this node's vault is locked, or the command fails.
    pub(crate) async fn rotate_ca(&self) -> Result<RotateClusterCaResponse, NodeError> {
        let nodes = self.member_records().await?;
        let previous = cluster::record(&self.node.local()).map(|cluster| cluster.ca_certificate).unwrap_or_default();
        let ca = self.vault.new_ca(&self.cluster().to_string(), self.clock.now().as_secs());
        let ca = ca.map_err(NodeError::crypto("making the cluster's CA"))?;
        let (_, ends_at) = expiry::validity(&ca.certificate_der).ok_or_else(node_certificate::unreadable)?;

        let command =
            RotateCa { former_certificate: previous, ca_certificate: ca.certificate_der, ca_key_sealed: ca.sealed_key };
        self.propose(command).await?;
        tracing::warn!(ends_at, "rotated the cluster's CA");

        let waiting_for = self.wait_for_new_keys(&nodes).await?;
        Ok(RotateClusterCaResponse { ends_at, waiting_for })
    }

    /// Waits until each of `nodes` has a new key. Returns those that have none in time.
    async fn wait_for_new_keys(&self, nodes: &[NodeRecord]) -> Result<Vec<u64>, NodeError> {
        let deadline = Instant::now() + limits::NEW_KEYS_TIMEOUT;
        loop {
            let current = self.member_records().await?;
            let waiting: Vec<u64> =
                nodes.iter().filter(|node| has_same_key(node, &current)).map(|node| node.node_id).collect();
            if waiting.is_empty() || Instant::now() >= deadline {
                return Ok(waiting);
            }
            sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
    }

    async fn member_records(&self) -> Result<Vec<NodeRecord>, NodeError> {
        let view = self.node.read().await.map_err(state_machine::ProposeError::from)?;
        Ok(records::nodes(&*view).into_iter().filter(NodeRecord::belongs).collect())
    }
}

/// True if `current` still lists the node with the key that it had `before`.
fn has_same_key(before: &NodeRecord, current: &[NodeRecord]) -> bool {
    current.iter().any(|node| node.node_id == before.node_id && node.public_key_hash == before.public_key_hash)
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_records::admission::testing::{admitted, make};
    use prost::Message as _;
    use state_machine::cluster::{Birth, ClusterRecord};
    use state_machine::testing::Tables;

    #[test]
    fn the_second_of_two_concurrent_rotations_is_rejected() {
        let tables = &mut Tables::default();
        let rotate = |previous: u8, next: u8| RotateCa {
            former_certificate: vec![previous],
            ca_certificate: vec![next],
            ca_key_sealed: vec![next + 10],
        };
        let at = Timestamp::from_millis(5);
        let before_bootstrap = tables.apply(at, rotate(1, 2)).expect_err("there is no CA yet");
        assert_eq!(before_bootstrap.kind, refusal::OTHER_CA);
        let record = ClusterRecord { ca_certificate: vec![1], ..ClusterRecord::default() };
        tables.apply(at, Birth { cluster: Some(record), keyring: None }).expect("bootstrapped");

        tables.apply(at, rotate(1, 2)).expect("rotated");
        let record = cluster::record(&*tables).expect("a cluster");
        assert_eq!((record.ca_certificate, record.ca_key_sealed), (vec![2], vec![12]));

        let concurrent = tables.apply(at, rotate(1, 3)).expect_err("CA 1 was replaced");
        assert_eq!(concurrent.kind, refusal::OTHER_CA);

        tables.apply(at, rotate(2, 3)).expect("rotated");
        let record = cluster::record(&*tables).expect("a cluster");
        assert_eq!((record.ca_certificate, record.ca_key_sealed), (vec![3], vec![13]));
        assert_eq!(hex::encode(rotate(1, 2).encode_to_vec()), "0a01011201021a010c");
    }

    #[test]
    fn a_token_of_the_previous_ca_admits_no_node() {
        let tables = &mut Tables::default();
        let record = ClusterRecord { ca_certificate: vec![1], ..ClusterRecord::default() };
        tables.apply(Timestamp::from_millis(1), Birth { cluster: Some(record), keyring: None }).expect("born");
        admitted(tables, &["a", "b"]);
        make(tables, 2, 7, 99, 0);
        let command = RotateCa { former_certificate: vec![1], ca_certificate: vec![2], ca_key_sealed: vec![3] };
        tables.apply(Timestamp::from_millis(3), command).expect("rotated");
        assert!(records::token(tables, &[7; 16]).is_none());
        assert!(records::token(tables, &[1; 16]).is_some(), "the node may retry its request");
    }
}
