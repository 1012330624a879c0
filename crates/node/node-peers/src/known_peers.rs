//! The addresses and keys of this node's peers, in a file beside the database. A node uses it when it has no readable database.
//! It holds no secret.

use crate::limits;
use futures::future::BoxFuture;
use node_base::NodeError;
use node_base::trigger::Trigger;
use node_disk::DataDirectory;
use node_records::records;
use node_records::v1::{AdmitResponse, KnownMember, NodeRecord};
use raft::{ClusterId, Node, PeerName};
use serde::{Deserialize, Serialize};
use state_machine::{NodeId, Replica as _, View, trusted_time};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// The format of the file. Format 1 has only ids and addresses.
pub const FORMAT: u32 = 2;

/// A peer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownPeer {
    /// The node id.
    pub node_id: u64,
    /// `host:port`.
    pub address: String,
    /// SHA-256 of its public key, hexadecimal; two while it renews its key, and none for a legacy member that has not registered it.
    #[serde(default)]
    pub(crate) keys: Vec<String>,
}

/// The members at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownPeers {
    /// The [`trusted_time::position`] of the tables.
    #[serde(default)]
    pub as_of: u64,
    /// The highest node id that was given by then.
    #[serde(default)]
    pub last_node: u64,
    /// The members.
    pub peers: Vec<KnownPeer>,
}

#[derive(Serialize, Deserialize)]
struct KnownPeersFile {
    format: u32,
    #[serde(flatten)]
    known: KnownPeers,
}

impl KnownPeers {
    /// Reads the members from the tables.
    pub fn of_tables(view: &(impl View + ?Sized)) -> Self {
        let nodes = records::nodes(view);
        // The keys in legacy tables may be outdated.
        let has_keys = !legacy::is_legacy(view);
        let known = |node: &NodeRecord| KnownPeer {
            node_id: node.node_id,
            address: node.peer_address.clone(),
            keys: node.key_hashes().iter().filter(|_| has_keys).map(hex::encode).collect(),
        };
        Self {
            as_of: trusted_time::position(view),
            last_node: nodes.last().map_or(0, |node| node.node_id),
            peers: nodes.iter().filter(|node| node.belongs()).map(known).collect(),
        }
    }

    /// Takes the members from the response of the peer that admitted this node.
    pub fn of_admission(admitted: &AdmitResponse) -> Self {
        let known = |member: &KnownMember| KnownPeer {
            node_id: member.node_id,
            address: member.peer_address.clone(),
            keys: member.key_hashes.iter().map(hex::encode).collect(),
        };
        let others = admitted.members.iter().filter(|member| member.node_id != admitted.node_id);
        Self { as_of: admitted.members_as_of, last_node: admitted.last_node, peers: others.map(known).collect() }
    }

    /// True if the tables are not older than this list. The time stands still after the clocks were set back, so equal
    /// times alone do not prove that.
    pub(crate) fn is_reached_by(&self, view: &(impl View + ?Sized)) -> bool {
        let time = trusted_time::position(view);
        let has_last_node = || self.last_node == 0 || records::node(view, NodeId(self.last_node)).is_some();
        time > self.as_of || (time == self.as_of && has_last_node())
    }

    /// For the response to a node that is admitted.
    pub fn known_members(&self) -> Vec<KnownMember> {
        let known = |peer: &KnownPeer| KnownMember {
            node_id: peer.node_id,
            peer_address: peer.address.clone(),
            key_hashes: peer.keys.iter().filter_map(|key| hex::decode(key).ok()).collect(),
        };
        self.peers.iter().map(known).collect()
    }

    /// Address and certificate name of each peer.
    pub fn named(&self, cluster: ClusterId) -> Vec<(String, String)> {
        let name = |peer: &KnownPeer| PeerName { node: NodeId(peer.node_id), cluster }.to_string();
        self.peers.iter().map(|peer| (peer.address.clone(), name(peer))).collect()
    }

    fn without(mut self, node: NodeId) -> Self {
        self.peers.retain(|peer| peer.node_id != node.0);
        self
    }

    /// Reads the file. Empty when it is missing or unreadable.
    pub fn read(path: &Path) -> Self {
        let file = std::fs::read(path).ok();
        let file = file.and_then(|bytes| serde_json::from_slice::<KnownPeersFile>(&bytes).ok());
        file.filter(|file| (1..=FORMAT).contains(&file.format)).map(|file| file.known).unwrap_or_default()
    }

    /// Replaces the file.
    pub fn write(&self, path: &Path) -> Result<(), NodeError> {
        let file = KnownPeersFile { format: FORMAT, known: self.clone() };
        let text = serde_json::to_string_pretty(&file).expect("strings and numbers serialise");
        DataDirectory::replace(path, text.as_bytes())
    }
}

/// Updates the file of node `me` whenever the tables list other peers, until `stop`.
pub fn keep_current(node: Arc<Node>, me: NodeId, path: PathBuf, stop: CancellationToken) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let mut trigger = Trigger::new(&node, stop);
        let mut written = KnownPeers::read(&path);
        loop {
            // While a node catches up, its tables are older than the list that it got at admission.
            let has_caught_up = written.is_reached_by(&node.local());
            let current = KnownPeers::of_tables(&node.local()).without(me);
            if has_caught_up && !current.peers.is_empty() && current.peers != written.peers {
                match current.write(&path) {
                    Ok(()) => written = current,
                    Err(cause) => tracing::warn!(%cause, "failed to save the peers' addresses"),
                }
            }

            // Check more often while the file is empty: a node that lost its database then would know no peer.
            let pause =
                if written.peers.is_empty() { limits::FIRST_PEERS_INTERVAL } else { limits::KNOWN_PEERS_INTERVAL };
            if !trigger.next(pause, node_base::limits::IDLE_INTERVAL).await {
                return;
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_peers_round_trip() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("peers");
        assert_eq!(KnownPeers::read(&path), KnownPeers::default());
        let peers = vec![KnownPeer { node_id: 2, address: "h:1".to_owned(), keys: vec!["ab".to_owned()] }];
        let known = KnownPeers { as_of: 5, last_node: 3, peers };
        known.write(&path).expect("written");
        assert_eq!(KnownPeers::read(&path), known);
        std::fs::write(&path, r#"{"format":1,"peers":[{"node_id":2,"address":"h:1"}]}"#).expect("written");
        assert_eq!(KnownPeers::read(&path).peers, [KnownPeer { keys: Vec::new(), ..known.peers[0].clone() }]);
    }
}
