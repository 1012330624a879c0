//! Lets nodes change their addresses. Members know each other by their keys, so an address is only a hint.
//!
//! A node that has moved, or that has no leader, exchanges addresses with every member that it reaches. Each side calls a member at a
//! new address once its key responds there, and no longer at the old one: a clone does not displace its original. That restores the
//! links without a leader. The node then records its addresses in the tables, and the reconciler copies them to the membership.
//!
//! `docs/decisions/0029-members-know-each-other-by-their-keys.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{Member as MemberStatus, MemberAddresses, MoveNode, NodeRecord};
use crate::state::member::Member;
use futures::future::join_all;
use node_base::pace;
use node_config::check_address;
use node_peers::dial::{dial, is_reachable};
use node_records::records::{self, command, node_key, refusal};
use raft::{ClusterId, Node, PeerName};
use rustls::ClientConfig;
use state_machine::{Applied, Command, NodeId, Refusal, Replica as _, Timestamp, View, Writes, feature_level};
use std::sync::Arc;

impl Command for MoveNode {
    const KIND: u32 = command::MOVE_NODE;
    const LEVEL: u32 = feature_level::MOVING_NODES;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id = NodeId(self.node_id);
        let record = records::node(view, id).filter(NodeRecord::belongs);
        let record = record.ok_or_else(|| Refusal::new(refusal::NO_SUCH_NODE, [id.to_string()]))?;
        let mut writes = Writes::new();
        let moved = NodeRecord { peer_address: self.peer_address, client_address: self.client_address, ..record };
        writes.put_message(node_key(id), &moved);
        Ok(writes.into())
    }
}

/// The addresses at which one node calls the members.
pub(crate) struct AddressBook<'a> {
    pub(crate) node: &'a Node,
    pub(crate) cluster: ClusterId,
    pub(crate) tls: Arc<ClientConfig>,
}

impl AddressBook<'_> {
    /// All addresses. The node's own is that of its configuration.
    pub(crate) fn list(&self) -> MemberAddresses {
        let members = self.node.members().into_iter().chain([self.node.status().member]);
        MemberAddresses { addresses: members.map(|member| (member.node_id, member.peer_addr)).collect() }
    }

    /// Adopts each address in a peer's list that differs from this node's, if the member responds only there.
    pub(crate) async fn merge(&self, reported: &MemberAddresses) {
        let others = self.node.members().into_iter().filter(|member| member.id() != self.node.id());
        let check = |member: raft::Member| async move {
            let address = reported.addresses.get(&member.node_id).filter(|address| **address != member.peer_addr)?;
            self.adopt(&member, address).await.ok()
        };
        join_all(others.map(check)).await;
    }

    /// Calls `member` at `address` from now on, if it is there and nowhere else.
    async fn adopt(&self, member: &raft::Member, address: &str) -> Result<(), String> {
        check_address(address).map_err(|cause| cause.to_string())?;
        let name = PeerName { node: member.id(), cluster: self.cluster };
        let previous = &member.peer_addr;
        if !is_reachable(address, name, &self.tls).await {
            return Err(format!("no member of this cluster responds at {address}"));
        }
        if address != previous {
            if is_reachable(previous, name, &self.tls).await {
                return Err(format!("{} still runs at {previous}", member.name));
            }
            tracing::info!(node = %member.id(), name = member.name, address, previous, "found a peer at a new address");
            self.node.redirect(member.id(), address.to_owned());
        }
        Ok(())
    }
}

impl Member {
    fn address_book(&self) -> AddressBook<'_> {
        AddressBook { node: &self.node, cluster: self.cluster(), tls: self.client_tls() }
    }

    /// Finds the member at each address. The others learn of them from this node.
    ///
    /// # Errors
    /// [`NodeError::Refused`] for the first address without a member. Those before it are in use.
    pub(crate) async fn reconnect(&self, addresses: &[String]) -> Result<Vec<MemberStatus>, NodeError> {
        let book = self.address_book();
        let status = self.node.status();
        let mut reconnected = Vec::new();
        for address in addresses {
            check_address(address).map_err(|cause| NodeError::Refused(cause.to_string()))?;

            // A connection succeeds only under the name of the member that runs there, so try every name.
            let members = self.node.members();
            let name = |member: &raft::Member| PeerName { node: member.id(), cluster: self.cluster() };
            let reachable = join_all(members.iter().map(|member| is_reachable(address, name(member), &book.tls))).await;
            let Some((member, _)) = members.into_iter().zip(reachable).find(|(_, reachable)| *reachable) else {
                let text = format!(
                    "no member of this cluster responds at {address}: give the `peers` address of a running node"
                );
                return Err(NodeError::Refused(text));
            };

            if member.id() != self.identity.node {
                book.adopt(&member, address).await.map_err(NodeError::Refused)?;
            }
            let voter = status.voters.iter().any(|voter| voter.id() == member.id());
            let raft::Member { node_id, name, zone, .. } = member;
            reconnected.push(MemberStatus {
                node_id,
                name,
                zone,
                peer_address: address.clone(),
                voter,
                ..MemberStatus::default()
            });
        }
        Ok(reconnected)
    }

    async fn exchange_addresses(&self, peer: raft::Member) -> Option<()> {
        let book = self.address_book();
        let name = PeerName { node: peer.id(), cluster: self.cluster() };
        let mut client = dial(&peer.peer_addr, &name.to_string(), book.tls.clone()).await.ok()?;
        book.merge(client.exchange_addresses(book.list()).await.ok()?.get_ref()).await;
        Some(())
    }

    /// One round of announcements, if this node has moved or lacks a leader.
    async fn announce(&self) {
        let status = self.node.status();
        let own = &status.member;
        let has_moved = status
            .voters
            .iter()
            .chain(&status.learners)
            .any(|known| known.id() == own.id() && known.peer_addr != own.peer_addr);
        if has_moved || !status.hears_quorum {
            join_all(self.others().into_iter().map(|peer| self.exchange_addresses(peer))).await;
        }

        let record = records::node(&self.node.local(), own.id()).filter(NodeRecord::belongs);
        let is_outdated =
            |record: NodeRecord| record.peer_address != own.peer_addr || record.client_address != own.client_addr;
        if status.ready && record.is_some_and(is_outdated) {
            let peer_address = own.peer_addr.clone();
            let client_address = own.client_addr.clone();
            // The next round tries again.
            if self.propose(MoveNode { node_id: own.node_id, peer_address, client_address }).await.is_ok() {
                tracing::info!(peers = own.peer_addr, clients = own.client_addr, "recorded this node's new addresses");
            }
        }
    }
}

/// Runs until the node stops.
pub(crate) async fn keep_current(member: Arc<Member>) {
    let rounds = async {
        while !member.is_removed() && member.superseded.get().is_none() {
            member.announce().await;
            pace::sleep(limits::ANNOUNCEMENT_INTERVAL).await;
        }
    };
    member.stopping().run_until_cancelled(rounds).await;
}
