//! Removes nodes permanently: the operator's command, and how a removed node learns of it. [`super::voter_removal`] has the leader's part.

use super::voter_change::ChangeError;
use super::voter_removal::{vote_still_counts, wait_until_removable};
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, RemoveNode, ReportRequest};
use crate::state::member::Member;
use futures::StreamExt as _;
use futures::future::ready;
use futures::stream::FuturesUnordered;
use node_audit::handover::wait_for_copies;
use node_base::pace;
use node_disk::DataDirectory;
use node_peers::dial::dial;
use node_records::records::{self, command, node_key, refusal};
use node_records::roles;
use raft::PeerName;
use state_machine::{Applied, Command, NodeId, Refusal, Replica as _, Timestamp, View, Writes};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tonic::Code;

impl Command for RemoveNode {
    const KIND: u32 = command::REMOVE_NODE;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id = NodeId(self.node_id);
        let Some(mut record) = records::node(view, id) else {
            return Err(Refusal::new(refusal::NO_SUCH_NODE, [id.to_string()]));
        };
        if !record.belongs() {
            return Ok(Writes::new().into());
        }
        if record.votes() && records::nodes(view).iter().filter(|node| node.votes()).count() == 1 {
            return Err(Refusal::new(refusal::LAST_NODE, []));
        }

        // 0 would mean "not removed".
        record.removed_at = at.as_millis().max(1);
        let mut writes = Writes::new();
        writes.put_message(node_key(id), &record);
        Ok(writes.into())
    }
}

impl Member {
    /// Removes a node, from whichever member the operator asks. Without `force`, fails unless a majority of the remaining voters
    /// responds.
    pub(crate) async fn remove(&self, node: NodeId, force: bool) -> Result<(), NodeError> {
        if !force {
            self.check_removal(node).await?;
        }

        if self.node.leader() == Some(node) && self.voter_ids().len() > 1 {
            // Transfer leadership first, because peers reject a removed leader at once.
            self.replace_leader(node).await.or_else(|cause| if force { Ok(()) } else { Err(cause) })?;
        }

        if let Err(cause) = self.remove_at_leader(node, force).await {
            if !force {
                return Err(cause);
            }
            // A stolen key must be revoked, even at the risk of an outage.
            self.propose_removal(node).await?;
        }
        self.wait_until_out(node).await
    }

    /// The checks that `--force` skips.
    async fn check_removal(&self, node: NodeId) -> Result<(), NodeError> {
        self.prevent_loss_of_standby(node).await?;

        // The voters are asked last, so that their responses are fresh. A lost quorum is the more urgent error.
        let copied = wait_for_copies(self, node).await;
        wait_until_removable(node, || self.ask_remaining_voters(node)).await?;
        copied
    }

    /// The leader asks too, but not before it hands over, and not in 0.3.0.
    async fn ask_remaining_voters(&self, node: NodeId) -> Result<(), ChangeError> {
        self.catch_up().await.map_err(|_| ChangeError::NoLeader)?;
        match self.plan_removal(node) {
            Some(removal) => self.ask_voters(&removal.change).await.map(drop),
            None => Ok(()),
        }
    }

    /// Rejects the removal of a standby node while its whole site is silent. That site may have been promoted, and
    /// this one would reject the news from a removed node.
    async fn prevent_loss_of_standby(&self, node: NodeId) -> Result<(), NodeError> {
        let nodes = records::nodes(&self.node.local());
        let standby: BTreeSet<NodeId> = roles::standby(&nodes).map(|record| NodeId(record.node_id)).collect();
        let is_learner = self.node.status().learners.iter().any(|learner| learner.id() == node);
        if !standby.contains(&node) || !is_learner {
            return Ok(());
        }
        if self.ask_members(standby).any(|response| ready(response.is_some())).await {
            return Ok(());
        }

        let text = "no node of the standby site responds. If it was promoted, this site would never learn of it, and both would serve \
                    clients. If it was not, --force removes the node";
        Err(NodeError::Refused(text.to_owned()))
    }

    /// The nodes that were admitted in the place of a removed node. A thief of its key can have made them by a rebuild.
    pub(crate) async fn successors(&self, removed: NodeId) -> Vec<u64> {
        if removed != self.identity.node {
            // The removal has succeeded, also if the barrier fails.
            let _ = self.node.read().await.map(drop);
        }
        let nodes = records::nodes(&self.node.local());
        let follows = |node: &&NodeRecord| node.belongs() && records::place(&nodes, node.replaces).contains(&removed.0);
        nodes.iter().filter(follows).map(|node| node.node_id).collect()
    }

    /// Waits until a committed membership does not contain the node. Its vote may count until then, and operators stop a node
    /// as soon as this returns.
    async fn wait_until_out(&self, node: NodeId) -> Result<(), NodeError> {
        if node == self.identity.node {
            // A removed node does not receive that change. It has the leader's response.
            return Ok(());
        }
        let is_out =
            |status: &raft::Status| status.voters.iter().chain(&status.learners).all(|member| member.id() != node);
        let left = tokio::time::timeout(limits::REMOVAL_TIMEOUT, self.wait_for_membership(is_out)).await;
        left.map(drop).map_err(|_| NodeError::Refused(vote_still_counts(node)))
    }

    /// True if a peer has reported this node's removal, before this start or now. Lost nodes of a recovered cluster may be a majority
    /// of the previous one, and clients would lose what these acknowledge.
    pub(crate) async fn was_removed_while_away(&self) -> bool {
        let noted = std::fs::read_to_string(DataDirectory::removal_in(&self.data_dir));
        if noted.is_ok_and(|noted| noted == self.removal_note()) {
            self.removal_reported.store(true, Ordering::Release);
            return true;
        }

        let others = self.others_or_admitted();
        let refusals: FuturesUnordered<_> = others.iter().map(|other| refusal_of(self, other)).collect();
        let removed = refusals.any(|refusal| ready(refusal == Some(Code::PermissionDenied)));
        let is_removed = tokio::time::timeout(limits::REMOVAL_RESPONSE_TIMEOUT, removed).await.unwrap_or(false);
        if is_removed {
            self.note_removal();
        }
        is_removed
    }

    /// Records that a peer has reported this node's removal. The file keeps the node out after a restart, when no peer may respond.
    pub(crate) fn note_removal(&self) {
        if let Err(cause) =
            DataDirectory::replace(&DataDirectory::removal_in(&self.data_dir), self.removal_note().as_bytes())
        {
            tracing::error!(%cause, "failed to record this node's removal on disk");
        }
        self.removal_reported.store(true, Ordering::Release);
    }

    /// The content of the file. It no longer applies after a rebuild or a recovery, which change the number or the incarnation.
    fn removal_note(&self) -> String {
        format!("node {} incarnation {}\n", self.identity.node, self.identity.incarnation)
    }

    /// Records that a node is removed; the leader then takes it out of the membership.
    pub(crate) async fn propose_removal(&self, node: NodeId) -> Result<(), NodeError> {
        self.propose(RemoveNode { node_id: node.0 }).await?;
        faults::point("node.removal.said");
        Ok(())
    }
}

/// Asks the peers, while no leader is known, whether this node was removed: the log entry that removes it is not sent to it. A leader asks
/// those that it does not hear: one of them may have recovered the cluster without this node.
pub(crate) async fn learn_of_removal(member: Arc<Member>) {
    let mut has_logged = false;
    loop {
        pace::sleep(limits::REMOVAL_CHECK_INTERVAL).await;
        if member.removal_reported.load(Ordering::Acquire) && member.leads() {
            // Lost nodes may elect each other. A leader would run the jobs of the previous cluster, such as backups and rotations.
            return member.node.shutdown().await;
        }

        let is_ready = member.node.status().ready;
        for peer in if is_ready { unreachable_peers(&member) } else { member.others_or_admitted() } {
            if member.is_removed() {
                break;
            }
            match refusal_of(&member, &peer).await {
                Some(Code::PermissionDenied) => {
                    tracing::error!(peer = peer.name, "this node was removed from the cluster");
                    member.note_removal();
                    if is_ready {
                        // The other nodes of the previous incarnation elect no leader without asking, too.
                        return member.node.shutdown().await;
                    }
                }
                Some(Code::Unauthenticated) if !has_logged => {
                    has_logged = true;
                    tracing::error!(
                        peer = peer.name,
                        "the cluster knows this node by another key: its identity file is older than its last renewal. \
                         Put the newer file back and run `lockstep operator rebuild`, or replace the node"
                    );
                }
                _ => {}
            }
        }
    }
}

/// The voters and learners that this node, as the leader, does not hear.
fn unreachable_peers(member: &Member) -> Vec<raft::Member> {
    let voters = member.node.voters().into_iter().flat_map(|voters| voters.dead).map(|dead| dead.member);
    let learners = member.node.learners().into_iter().flatten().filter(|learner| !learner.is_up);
    voters.chain(learners.map(|learner| learner.member)).collect()
}

/// The status code with which a peer rejects this node; `None` if it accepts the call, or is down.
/// `PermissionDenied` means that the peer has removed this node.
async fn refusal_of(member: &Member, peer: &raft::Member) -> Option<Code> {
    let name = PeerName { node: peer.id(), cluster: member.cluster() };
    refusal_at(member, &peer.peer_addr, &name.to_string()).await
}

/// As [`refusal_of`], for the member with this address and certificate name.
pub(super) async fn refusal_at(member: &Member, address: &str, name: &str) -> Option<Code> {
    let mut client = dial(address, name, member.client_tls()).await.ok()?;
    Some(client.report(ReportRequest {}).await.err()?.code())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::messages::v1::{
        AdmitNode, AdmitRequest, CreateJoinTokenRequest, FetchKeyringRequest, HandOverRequest, InitRequest,
        JoinRequest, ReadmitRequest, RemoveRequest, RemoveVoterRequest, StatusRequest, TakeKeyringRequest,
    };
    use crate::lifecycle::start::local_state::LocalState;
    use crate::process::admin::AdminClient;
    use crate::{Config, DataDirectory};
    use crypto::{CertificateAuthority, NodeKeyPair, Vault};
    use node_keys::identity::Identity;
    use node_keys::peer_tls;
    use node_keys::seal::GivenShares;
    use node_peers::dial::channel;
    use node_peers::known_peers::KnownPeers;
    use node_peers::member_keys::MemberKeys;
    use node_records::admission::testing::{admitted, make};
    use raft::ClusterId;
    use state_machine::Clock as _;
    use state_machine::testing::Tables;
    use std::path::Path;
    use tokio_util::sync::CancellationToken;

    fn check(tables: &mut Tables, node_id: u64, expected: Result<(), u32>) {
        let applied = tables.apply(Timestamp::from_millis(5), RemoveNode { node_id });
        assert_eq!(applied.map_err(|refusal| refusal.kind), expected, "node {node_id}");
    }

    #[test]
    fn a_removed_node_stays_removed_and_its_id_is_not_reused() {
        let tables = &mut Tables::default();
        admitted(tables, &["a", "b"]);
        check(tables, 3, Err(refusal::NO_SUCH_NODE));
        check(tables, 2, Ok(()));
        check(tables, 2, Ok(()));
        check(tables, 1, Err(refusal::LAST_NODE));
        make(tables, 6, 7, 9, 0);
        let again = AdmitNode { token_id: vec![7; 16], name: "b".to_owned(), ..AdmitNode::default() };
        let applied = tables.apply(Timestamp::from_millis(6), again);
        assert_eq!(applied.map(|reply| reply.node_id), Ok(3), "its name is free, its number is not");
    }

    /// A call of Raft's between peers, as far as its header goes.
    #[derive(Clone, PartialEq, prost::Message)]
    struct RaftCall {
        #[prost(message, optional, tag = "1")]
        header: Option<RaftHeader>,
    }

    #[derive(Clone, PartialEq, prost::Message)]
    struct RaftHeader {
        #[prost(bytes = "vec", tag = "1")]
        cluster_id: Vec<u8>,
        #[prost(uint64, tag = "2")]
        from: u64,
        #[prost(uint64, tag = "3")]
        to: u64,
    }

    fn node(directory: &Path, name: &str) -> Config {
        let own = testkit::own_address();
        let held: Vec<_> = (0..3).map(|_| std::net::TcpListener::bind((own, 0)).expect("a port")).collect();
        let address = |n: usize| held[n].local_addr().expect("bound");
        let text = format!(
            "name = \"{name}\"\nzone = \"{name}\"\nregion = \"us-east-1\"\ndata_dir = {:?}\n[seal]\nkind = \"dev\"\n\
             [listen]\nclients = \"{}\"\npeers = \"{}\"\nmetrics = \"{}\"\n",
            directory.join(name),
            address(0),
            address(1),
            address(2),
        );
        Config::parse(&text, Path::new("t.toml")).expect("valid")
    }

    /// A node that runs in this process.
    struct Running {
        admin: AdminClient,
        stop: CancellationToken,
        ended: tokio::task::JoinHandle<Result<(), NodeError>>,
    }

    async fn start(config: &Config) -> Running {
        let stop = CancellationToken::new();
        let ended = tokio::spawn(crate::serve(config.clone(), None, stop.clone(), std::time::Duration::ZERO, || {}));
        loop {
            match crate::process::admin::connect(&DataDirectory::admin_socket_in(&config.data_dir)).await {
                Ok(admin) => return Running { admin, stop, ended },
                Err(_) => tokio::time::sleep(node_base::limits::RECONCILE_INTERVAL).await,
            }
        }
    }

    async fn shut_down(node: Running) {
        node.stop.cancel();
        node.ended.await.expect("no panic").expect("it ends well");
    }

    /// The secrets of a stolen disk whose seal was stolen too.
    struct Stolen {
        identity: Identity,
        keys: NodeKeyPair,
        vault: Arc<Vault>,
        ca: CertificateAuthority,
        members: KnownPeers,
    }

    impl Stolen {
        /// Reads the disk of a node that does not run.
        async fn from(config: &Config) -> Self {
            let directory = DataDirectory::open(&config.data_dir).expect("free");
            let identity = Identity::read(&directory.identity()).expect("read").expect("a member");
            let disk = LocalState::from_disk(config, &directory, identity.clone(), &GivenShares::default())
                .await
                .expect("its disk");
            let keys = identity.key_pair(&*disk.seal).expect("its key");
            disk.keyring.open_own().expect("its keyring");
            let fatal = raft::Fatal::abort();
            let view = raft::EngineView::new(disk.engine.view(), &fatal);
            let cluster = state_machine::cluster::record(&view).expect("a cluster");
            let ca =
                CertificateAuthority { certificate_der: cluster.ca_certificate, sealed_key: cluster.ca_key_sealed };
            let members = KnownPeers::read(&directory.known_peers());
            Self { identity, keys, vault: disk.keyring.vault(), ca, members }
        }

        /// A certificate that the stolen CA signs in the name of any node, with a voucher by the stolen node's own key.
        fn forged(&self, node: u64) -> Arc<rustls::ClientConfig> {
            let name = PeerName { node: NodeId(node), cluster: self.identity.cluster };
            let keys = NodeKeyPair::generate().expect("a key");
            let request = keys.certificate_request().expect("a request");
            let cluster = name.cluster.to_string();
            let now = crate::SystemClock.now().as_secs();
            let signed = self.vault.sign_node_certificate(&self.ca, &cluster, &request, &[name.to_string()], now);
            let of = crypto::NamedKey { name: name.to_string(), key: keys.public_key_hash() };
            let voucher = self.keys.vouch(&self.identity.name().to_string(), &of).expect("signed");
            let forged = Identity {
                node: name.node,
                certificate: signed.expect("signed"),
                vouchers: vec![voucher],
                ..self.identity.clone()
            };
            self.tls(&forged, &keys)
        }

        fn tls(&self, identity: &Identity, keys: &NodeKeyPair) -> Arc<rustls::ClientConfig> {
            let roster = MemberKeys::without_tables(identity.cluster, &identity.ca_certificate, self.members.clone());
            peer_tls::member(identity, keys, &roster).expect("TLS").client
        }
    }

    /// The outcome of each call to the first node.
    async fn call_each_peer_method(
        first: &Config,
        cluster: ClusterId,
        from: u64,
        tls: Arc<rustls::ClientConfig>,
    ) -> Vec<(&'static str, Code)> {
        let address = first.listen.peers.to_string();
        let name = PeerName { node: NodeId(1), cluster }.to_string();
        let mut peer = dial(&address, &name, tls.clone()).await.expect("a handshake");
        let code = |status: Option<tonic::Status>| status.map_or(Code::Ok, |status| status.code());
        let mut codes = vec![
            ("Report", code(peer.report(ReportRequest {}).await.err())),
            ("FetchKeyring", code(peer.fetch_keyring(FetchKeyringRequest::default()).await.err())),
            ("TakeKeyring", code(peer.take_keyring(TakeKeyringRequest::default()).await.err())),
            ("HandOver", code(peer.hand_over(HandOverRequest { node_id: 99 }).await.err())),
            ("RemoveVoter", code(peer.remove_voter(RemoveVoterRequest { node_id: 99, force: false }).await.err())),
            ("Readmit", code(peer.readmit(ReadmitRequest::default()).await.err())),
        ];
        let header = Some(RaftHeader { cluster_id: cluster.0.to_vec(), from, to: 1 });
        for method in ["Append", "Vote", "PreVote", "TransferLeader", "Propose", "ReadIndex"] {
            let mut grpc = tonic::client::Grpc::new(channel(&address, &name, tls.clone()).await.expect("TLS"));
            grpc.ready().await.expect("ready");
            let path = format!("/lockstep.raft.v1.RaftPeer/{method}").parse().expect("a path");
            let codec = tonic_prost::ProstCodec::<RaftCall, ()>::default();
            let call = RaftCall { header: header.clone() };
            codes.push((method, code(grpc.unary(tonic::Request::new(call), path, codec).await.err())));
        }
        codes
    }

    async fn wait_for_voters(admin: &mut AdminClient, voters: usize) {
        loop {
            let status = admin.status(StatusRequest {}).await.expect("answered").into_inner();
            let members = status.membership.map(|membership| membership.members).unwrap_or_default();
            if status.ready && members.iter().filter(|member| member.voter).count() == voters {
                return;
            }
            tokio::time::sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
    }

    async fn admitted_non_members(admin: &mut AdminClient) -> Vec<u64> {
        let status = admin.status(StatusRequest {}).await.expect("answered").into_inner();
        status.membership.expect("a member").admitted.iter().map(|node| node.node_id).collect()
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_stolen_disk_and_seal_are_useless_after_the_nodes_removal() {
        let temp = tempfile::tempdir().expect("temp");
        let first = node(temp.path(), "first");
        let second = node(temp.path(), "second");
        let mut first_node = start(&first).await;
        let mut second_node = start(&second).await;
        first_node
            .admin
            .init(InitRequest { dev: true, account: "111122223333".into(), ..InitRequest::default() })
            .await
            .expect("born");
        let token = first_node.admin.create_join_token(CreateJoinTokenRequest::default()).await.expect("made");
        second_node.admin.join(JoinRequest { token: token.into_inner().token }).await.expect("joined");
        wait_for_voters(&mut second_node.admin, 2).await;
        let mut third_node = start(&node(temp.path(), "third")).await;
        let token = first_node.admin.create_join_token(CreateJoinTokenRequest::default()).await.expect("made");
        third_node.admin.join(JoinRequest { token: token.into_inner().token }).await.expect("joined");
        wait_for_voters(&mut second_node.admin, 3).await;
        shut_down(second_node).await;
        let stolen = Stolen::from(&second).await;
        let mut second_node = start(&second).await;
        wait_for_voters(&mut second_node.admin, 3).await;

        let own = || stolen.tls(&stolen.identity, &stolen.keys);
        let cluster = stolen.identity.cluster;
        let before = call_each_peer_method(&first, cluster, 2, own()).await;
        let auth_errors = [Code::PermissionDenied, Code::Unauthenticated];
        assert!(before.iter().all(|(_, code)| !auth_errors.contains(code)), "itself: {before:?}");
        let living = call_each_peer_method(&first, cluster, 1, stolen.forged(1)).await;
        assert!(living.iter().all(|(_, code)| *code == Code::Unauthenticated), "a living member: {living:?}");

        // The thief gets a second number, and stays out of the leader's reach. The operator sees it.
        let name = PeerName { node: NodeId(1), cluster }.to_string();
        let mut peer = dial(&first.listen.peers.to_string(), &name, own()).await.expect("a handshake");
        let request = ReadmitRequest {
            certificate_request: NodeKeyPair::generate().expect("a key").certificate_request().expect("a request"),
            name: second.name.clone(),
            zone: second.zone.clone(),
            peer_address: "127.0.0.1:1".to_owned(),
            client_address: "127.0.0.1:1".to_owned(),
            feature_level: state_machine::feature_level::newest(),
        };
        let rejected = peer.readmit(request.clone()).await.expect_err("the original runs");
        assert!(rejected.message().contains("this is a copy"), "{rejected}");
        shut_down(second_node).await;
        for invalid in [
            ReadmitRequest { name: "../a".to_owned(), ..request.clone() },
            ReadmitRequest { peer_address: "\x1b[2K:1".to_owned(), ..request.clone() },
        ] {
            assert_eq!(peer.readmit(invalid).await.expect_err("no name of a node").code(), Code::InvalidArgument);
        }
        let hidden = peer.readmit(request).await.expect("admitted").into_inner().node_id;
        let mut second_node = start(&second).await;
        wait_for_voters(&mut second_node.admin, 3).await;
        let removed = first_node.admin.remove(RemoveRequest { node_id: 2, force: false }).await.expect("removed");
        assert_eq!(removed.into_inner().successor_ids, [hidden]);
        assert_eq!(admitted_non_members(&mut first_node.admin).await, [hidden]);
        first_node.admin.remove(RemoveRequest { node_id: hidden, force: false }).await.expect("removed");
        assert_eq!(admitted_non_members(&mut first_node.admin).await, [0; 0]);

        let after = call_each_peer_method(&first, cluster, 2, own()).await;
        assert!(after.iter().all(|(_, code)| *code == Code::PermissionDenied), "itself: {after:?}");
        // A living member, the removed node with another key, and nodes that never were.
        for (node, expected) in [
            (1, Code::Unauthenticated),
            (2, Code::PermissionDenied),
            (hidden + 1, Code::Unauthenticated),
            (99, Code::Unauthenticated),
        ] {
            let codes = call_each_peer_method(&first, cluster, node, stolen.forged(node)).await;
            assert!(codes.iter().all(|(_, code)| *code == expected), "as node {node}: {codes:?}");
        }
        let mut peer = dial(&first.listen.peers.to_string(), &name, own()).await.expect("a handshake");
        let certificate_request = stolen.keys.certificate_request().expect("a request");
        let request = AdmitRequest { secret: vec![7; 32], certificate_request, ..AdmitRequest::default() };
        let admitted = peer.admit(request).await.expect_err("a token that nobody made");
        assert_eq!(admitted.code(), Code::PermissionDenied);

        let mut reason = String::new();
        while !reason.contains("was removed") {
            reason = second_node.admin.status(StatusRequest {}).await.expect("it runs on").into_inner().reason;
            tokio::time::sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
        for running in [second_node, third_node, first_node] {
            shut_down(running).await;
        }
    }
}
