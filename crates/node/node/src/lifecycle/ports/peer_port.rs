//! The peer API, apart from Raft's own calls: admission, the keyring and this node's data.
//!
//! Every call needs a member's certificate, except admission, ticket decryption and the notice of a later incarnation.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::peer_service_server::{PeerService, PeerServiceServer};
use crate::base::messages::v1::{
    AdmitNode, AdmitRequest, AdmitResponse, ClaimRecoveryRequest, ClaimRecoveryResponse, CopyAuditTrailRequest,
    CopyAuditTrailResponse, FetchKeyringRequest, FetchKeyringResponse, HandOverRequest, HandOverResponse, MakeToken,
    NodeRecord, OpenTicketRequest, OpenTicketResponse, ReadmitRequest, ReportRequest, ReportResponse, StatusRequest,
    StatusResponse, TakeKeyringRequest, TakeKeyringResponse, TrySealsRequest, TrySealsResponse,
};
use crate::base::messages::v1::{
    AwaitStandbyRequest, AwaitStandbyResponse, DescribeStandbyRequest, FoundRequest, FoundResponse, KnownSuccession,
    MemberAddresses, RemoveVoterRequest, RemoveVoterResponse, StandbyNode,
};
use crate::base::messages::v1::{CompareHistoryRequest, CompareHistoryResponse};
use crate::base::messages::v1::{CountRecentCallsRequest, CountRecentCallsResponse};
use crate::base::messages::v1::{DigestTablesRequest, TableDigests};
use crate::base::messages::v1::{RateUse, ReportRateUsesRequest, ReportRateUsesResponse};
use crate::base::messages::v1::{SearchAuditTrailsRequest, SearchAuditTrailsResponse};
use crate::state::clone_check;
use crate::state::member::{Member, StatusSlot};
use crate::state::peer_clusters::port::{PATHS, RegionPort};
use crate::state::recent_calls::RecentCalls;
use crate::tasks::cluster::membership::addresses::AddressBook;
use crate::tasks::cluster::membership::voter_health;
use crate::tasks::cluster::table_comparison::digest;
use crate::tasks::security::rotation::{new_keyring, node_certificate};
use access::Rates;
use crypto::{CryptoError, KeyHash, KeyringStatus, Ticket, Vault, sha256};
use futures::stream::{self, BoxStream};
use node_audit::search::{self, Records};
use node_audit::serve;
use node_config::{ConfigError, check_address, require_dns_label};
use node_keys::identity::Identity;
use node_keys::keyring;
use node_keys::keyring::Keyring;
use node_keys::own_identity::OwnIdentity;
use node_keys::seal::FailingSeal;
use node_peers::dial::is_reachable;
use node_peers::known_peers::KnownPeers;
use node_peers::{join_token, leadership};
use node_records::{records, root_keys};
use node_state::recovery_claim::{RecoveryClaim, begun_by};
use prost::Message as _;
use raft::{Caller, CallerStatus, ExtraRoutes, NodeSlot, PeerName, SharedTls};
use state_machine::history::History;
use state_machine::{Clock, Command, NodeId, Refusal, Replica as _, RequestId, Timestamp, cluster, feature_level};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use tonic::{Request, Response, Status};

/// The calls that need no certificate: those of a joining node, of a sealed one, and of one whose incarnation may have ended.
const OPEN_PATHS: [&str; 3] = [
    "/lockstep.node.v1.PeerService/ExchangeSuccession",
    "/lockstep.node.v1.PeerService/Admit",
    "/lockstep.node.v1.PeerService/OpenTicket",
];

/// The services on the peers' port beside Raft.
pub(crate) fn routes(port: PeerPort, other_clusters: RegionPort) -> ExtraRoutes {
    let service = PeerServiceServer::new(port).max_decoding_message_size(node_peers::limits::PEER_MESSAGE_BYTES_MAX);
    ExtraRoutes {
        routes: tonic::service::Routes::new(service).add_service(other_clusters.server()),
        open_paths: &OPEN_PATHS,
        other_clusters_paths: &PATHS,
    }
}

/// Serves the peer API.
pub(crate) struct PeerPort {
    pub(crate) identity: Identity,
    pub(crate) slot: NodeSlot,
    pub(crate) vault: Arc<Vault>,
    pub(crate) keyring: Arc<Keyring>,
    pub(crate) tls: Arc<SharedTls>,
    pub(crate) own_identity: Arc<OwnIdentity>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) status: StatusSlot,
    /// The reason for the last rejection of a ticket.
    pub(crate) ticket_refusal: Mutex<Option<String>>,
    pub(crate) recovery: Arc<RecoveryClaim>,
    pub(crate) rates: Arc<Rates>,
    pub(crate) recent_calls: Arc<RecentCalls>,
    pub(crate) owner: Weak<Member>,
}

#[tonic::async_trait]
impl PeerService for PeerPort {
    async fn admit(&self, request: Request<AdmitRequest>) -> Result<Response<AdmitResponse>, Status> {
        let request = request.into_inner();
        let now = self.clock.now();
        let token_id = join_token::id(&request.secret);

        // Apply validates the token. This early check keeps requests without a valid token out of the log.
        drop(self.node()?.read().await.map_err(|cause| Status::unavailable(cause.to_string()))?);
        if records::token(&self.node()?.local(), &token_id).is_none() {
            let rejected = Refusal::new(records::refusal::TOKEN_SPENT, []);
            return Err(Status::permission_denied(records::rejected(&rejected)));
        }
        if request.region != self.identity.region {
            let text =
                format!("this cluster serves {}, the node is configured for {}", self.identity.region, request.region);
            return Err(Status::failed_precondition(text));
        }
        self.reject_older_version(request.feature_level)?;

        let public_key_hash = public_key_hash(&request.certificate_request)?;
        let command = AdmitNode {
            token_id,
            name: request.name.clone(),
            zone: request.zone.clone(),
            peer_address: request.peer_address,
            public_key_hash: public_key_hash.to_vec(),
            client_address: request.client_address,
        };
        let node_id = self.assign_node_id(command).await?;
        faults::point("node.admit.numbered");

        let response = self.sign(node_id, &request.certificate_request, public_key_hash, now).await?;
        tracing::info!(node = %node_id, name = request.name, zone = request.zone, "admitted a node");
        Ok(Response::new(response))
    }

    async fn readmit(&self, request: Request<ReadmitRequest>) -> Result<Response<AdmitResponse>, Status> {
        let old = self.member(&request)?;
        let request = request.into_inner();
        let now = self.clock.now();
        self.reject_older_version(request.feature_level)?;
        let public_key_hash = public_key_hash(&request.certificate_request)?;
        if let Some(address) = self.running_at(old).await? {
            return Err(Status::permission_denied(clone_check::advice(old, &address)));
        }

        // A readmission is an ordinary admission, with a token that this node creates for the old id.
        let token_id = readmission_token_id(old, &public_key_hash);
        let time = cluster::time(&self.node()?.local(), now);
        let expires_at = time.plus_millis(limits::JOIN_TOKEN_VALID_MAX.as_millis() as u64).as_millis();
        self.commit_command(MakeToken {
            token_id: token_id.clone(),
            expires_at,
            replaces: old.0,
            ..MakeToken::default()
        })
        .await?;

        let command = AdmitNode {
            token_id,
            name: request.name.clone(),
            zone: request.zone,
            peer_address: request.peer_address,
            public_key_hash: public_key_hash.to_vec(),
            client_address: request.client_address,
        };
        let node_id = self.assign_node_id(command).await?;

        let response = self.sign(node_id, &request.certificate_request, public_key_hash, now).await?;
        tracing::warn!(%old, new = %node_id, name = request.name, "admitted a rebuilt node");
        Ok(Response::new(response))
    }

    async fn fetch_keyring(
        &self,
        request: Request<FetchKeyringRequest>,
    ) -> Result<Response<FetchKeyringResponse>, Status> {
        self.authenticate(&request)?;
        // Check the membership behind a read barrier, so that even a lagging node gives no keyring to a removed one.
        drop(self.node()?.read().await.map_err(|cause| Status::unavailable(cause.to_string()))?);
        let peer = self.member(&request)?;
        if !self.keyring.is_current(&*self.node()?.local()) {
            return Err(Status::unavailable("this node does not hold the committed keyring either"));
        }

        let FetchKeyringRequest { transfer, version } = request.get_ref();
        let transfer = self.vault.transfer_reply(transfer, *version).map_err(|cause| refusal(&cause))?;
        tracing::info!(node = %peer, "sent the keyring to a peer");
        Ok(Response::new(FetchKeyringResponse { transfer }))
    }

    async fn open_ticket(&self, request: Request<OpenTicketRequest>) -> Result<Response<OpenTicketResponse>, Status> {
        let from = request.extensions().get::<SocketAddr>().map(SocketAddr::ip);
        let OpenTicketRequest { node_id, ticket, transfer } = request.into_inner();
        let name = PeerName { node: NodeId(node_id), cluster: self.identity.cluster };
        let ticket = self.vault.open_ticket(&name.to_string(), &ticket).map_err(|cause| match cause {
            CryptoError::Damaged => Status::permission_denied("the ticket is not the node's, or too old"),
            // An unknown epoch can also come from random bytes, so it is no internal error.
            CryptoError::EpochMissing => refusal(&CryptoError::KeyringStale),
            cause => refusal(&cause),
        })?;

        if let Err(rejected) = self.check_ticket(&ticket, name, from).await {
            let cause = format!("{name}: {}", rejected.message());
            // A sealed node asks every few seconds, so log only a new cause.
            let previous = self.ticket_refusal.lock().unwrap_or_else(PoisonError::into_inner).replace(cause.clone());
            if previous.as_ref() != Some(&cause) {
                tracing::warn!(cause, from = ?from, "rejected a request to unseal a node");
            }
            return Err(rejected);
        }

        let transfer = ticket.reply(&transfer).map_err(|cause| refusal(&cause))?;
        tracing::warn!(node = %name.node, "unsealed a node");
        metrics::counter!("lockstep_nodes_unsealed_total").increment(1);
        Ok(Response::new(OpenTicketResponse { transfer }))
    }

    async fn report(&self, request: Request<ReportRequest>) -> Result<Response<ReportResponse>, Status> {
        // A node that has just joined responds too, before it has applied who its peers are.
        self.authenticate(&request)?;
        let held = self.keyring.held();
        Ok(Response::new(ReportResponse {
            node_id: self.identity.node.0,
            keyring_version: held.map_or(0, |held| held.version),
            keyring_hash: held.map_or_else(Vec::new, |held| held.hash.to_vec()),
            voters: self.slot.node().and_then(|node| voter_health::standing(node)),
            incarnation_id: Some(self.identity.incarnation.to_wire()),
            feature_level: feature_level::newest(),
        }))
    }

    async fn compare_history(
        &self,
        request: Request<CompareHistoryRequest>,
    ) -> Result<Response<CompareHistoryResponse>, Status> {
        let peer = self.member(&request)?;
        let CompareHistoryRequest { history, synced_index } = request.into_inner();
        let theirs = history.map(|bytes| History::decode(bytes.as_slice())).transpose();
        let theirs = theirs.map_err(|_| Status::invalid_argument("the history is malformed"))?;

        // The barrier proves that this node belongs to the majority, which the peer will get its data from.
        let node = self.node()?;
        let own = History::of(&node.read().await.map_err(|cause| Status::unavailable(cause.to_string()))?);
        // Below the feature level REVERTS, a history has no terms and proves nothing.
        let has_all = match theirs.filter(|theirs| !theirs.terms.is_empty()) {
            Some(theirs) => own.includes(&theirs),
            None => node.has_all_entries_of(peer, synced_index),
        };
        Ok(Response::new(CompareHistoryResponse { has_all }))
    }

    async fn status(&self, request: Request<StatusRequest>) -> Result<Response<StatusResponse>, Status> {
        self.authenticate(&request)?;
        let status = self.status.get().and_then(|source| source());
        status.map(Response::new).ok_or_else(|| Status::unavailable("the node is starting"))
    }

    async fn take_keyring(
        &self,
        request: Request<TakeKeyringRequest>,
    ) -> Result<Response<TakeKeyringResponse>, Status> {
        let from = PeerName { node: self.member(&request)?, cluster: self.identity.cluster };
        let TakeKeyringRequest { version, hash } = request.into_inner();
        let hash = hash.try_into().map_err(|_| Status::invalid_argument("a keyring's hash has 32 bytes"))?;
        let next = KeyringStatus { version, hash };
        let member = self.owner()?;
        new_keyring::take(&member, &from, next)
            .await
            .map_err(|cause| Status::failed_precondition(cause.to_string()))?;
        member.wait_for_voter_change().await;
        Ok(Response::new(TakeKeyringResponse {}))
    }

    async fn try_seals(&self, request: Request<TrySealsRequest>) -> Result<Response<TrySealsResponse>, Status> {
        self.member(&request)?;
        let member = self.owner()?;
        member
            .next_root_key(FailingSeal::IsAnError)
            .await
            .map_err(|cause| Status::failed_precondition(cause.to_string()))?;
        Ok(Response::new(TrySealsResponse {}))
    }

    async fn hand_over(&self, request: Request<HandOverRequest>) -> Result<Response<HandOverResponse>, Status> {
        self.member(&request)?;
        let to = Some(request.get_ref().node_id).filter(|id| *id != 0).map(NodeId);
        let leader = leadership::hand_over(self.node()?, to)
            .await
            .map_err(|cause| Status::failed_precondition(cause.to_string()))?;
        Ok(Response::new(HandOverResponse { leader_id: leader.0 }))
    }

    async fn remove_voter(
        &self,
        request: Request<RemoveVoterRequest>,
    ) -> Result<Response<RemoveVoterResponse>, Status> {
        self.member(&request)?;
        let member = self.owner()?;
        let locked = member.changing_membership.lock().await;
        // The caller may have been removed during the wait.
        self.member(&request)?;
        let RemoveVoterRequest { node_id, force } = request.into_inner();
        let removed = member.remove_as_leader(NodeId(node_id), force, &locked).await;
        removed.map_err(|cause| Status::failed_precondition(cause.to_string()))?;
        Ok(Response::new(RemoveVoterResponse {}))
    }

    async fn copy_audit_trail(
        &self,
        request: Request<CopyAuditTrailRequest>,
    ) -> Result<Response<CopyAuditTrailResponse>, Status> {
        self.member(&request)?;
        let owner = self.owner()?;
        serve::respond(&owner, request.into_inner()).await.map(Response::new)
    }

    async fn search_audit_trails(
        &self,
        request: Request<SearchAuditTrailsRequest>,
    ) -> Result<Response<SearchAuditTrailsResponse>, Status> {
        self.member(&request)?;
        let owner = self.owner()?;
        let response = Records::of(&owner).respond(request.into_inner()).await;
        response.map(Response::new).map_err(|cause| search::status_of(&cause))
    }

    async fn exchange_addresses(&self, request: Request<MemberAddresses>) -> Result<Response<MemberAddresses>, Status> {
        self.member(&request)?;
        let book =
            AddressBook { node: self.node()?, cluster: self.identity.cluster, tls: self.tls.get().client.clone() };
        book.merge(request.get_ref()).await;
        Ok(Response::new(book.list()))
    }

    async fn report_rate_uses(
        &self,
        request: Request<ReportRateUsesRequest>,
    ) -> Result<Response<ReportRateUsesResponse>, Status> {
        self.authenticate(&request)?;
        let now = self.clock.now();
        for RateUse { account, name, resource, calls } in request.into_inner().uses {
            let account = account.parse().map_err(|_| Status::invalid_argument("an account is twelve digits"))?;
            self.rates.add_use(access::RateUse { account, name, resource, calls }, now);
        }
        Ok(Response::new(ReportRateUsesResponse {}))
    }

    async fn count_recent_calls(
        &self,
        request: Request<CountRecentCallsRequest>,
    ) -> Result<Response<CountRecentCallsResponse>, Status> {
        self.authenticate(&request)?;
        let account = match request.get_ref().account.as_str() {
            "" => None,
            id => Some(id.parse().map_err(|_| Status::invalid_argument("an account is twelve digits"))?),
        };
        let counts = self.recent_calls.count(account.as_ref(), self.clock.now());
        Ok(Response::new(CountRecentCallsResponse { counts }))
    }

    async fn claim_recovery(
        &self,
        request: Request<ClaimRecoveryRequest>,
    ) -> Result<Response<ClaimRecoveryResponse>, Status> {
        // During a rejoin, the tables of this node may lack the peer.
        let peer = self.authenticate(&request)?;
        let node = self.node()?;
        if let Err(other) = self.recovery.grant(peer) {
            return Err(Status::failed_precondition(begun_by(&node.local(), other)));
        }
        tracing::warn!(node = %peer, "a peer is recovering the cluster");
        Ok(Response::new(ClaimRecoveryResponse {}))
    }

    async fn describe_standby(
        &self,
        request: Request<DescribeStandbyRequest>,
    ) -> Result<Response<StandbyNode>, Status> {
        self.member(&request)?;
        self.owner()?.describe_standby().await.map(Response::new).map_err(failed)
    }

    async fn found(&self, request: Request<FoundRequest>) -> Result<Response<FoundResponse>, Status> {
        self.member(&request)?;
        let owner = self.owner()?;
        // In a task of its own: it runs to its end if the caller disconnects.
        let founded = tokio::spawn(async move { owner.found().await }).await.map_err(failed)?;
        Ok(Response::new(FoundResponse { incarnation_id: founded.map_err(failed)?.to_wire() }))
    }

    async fn exchange_succession(
        &self,
        request: Request<KnownSuccession>,
    ) -> Result<Response<KnownSuccession>, Status> {
        // Anyone may ask, but only a member's news of a promotion is believed.
        let is_member = self.member(&request).is_ok();
        let peer_succession = request.into_inner().succession.filter(|_| is_member);
        let owner = self.owner()?;
        let serves = owner.unready().is_none();
        let ended_ids = node_state::succession::ended_ids(&owner.node.local());
        let exchange =
            tokio::spawn(async move { owner.hear_of(peer_succession).await.map(|()| owner.known_succession()) });
        let succession = exchange.await.map_err(failed)?.map_err(failed)?;
        Ok(Response::new(KnownSuccession { succession, ended_ids, serves }))
    }

    async fn await_standby(
        &self,
        request: Request<AwaitStandbyRequest>,
    ) -> Result<Response<AwaitStandbyResponse>, Status> {
        self.member(&request)?;
        self.owner()?.await_standby(request.get_ref().index).await;
        Ok(Response::new(AwaitStandbyResponse {}))
    }

    type DigestTablesStream = BoxStream<'static, Result<TableDigests, Status>>;

    async fn digest_tables(
        &self,
        request: Request<DigestTablesRequest>,
    ) -> Result<Response<Self::DigestTablesStream>, Status> {
        self.member(&request)?;
        let digests = digest::respond(self.owner()?, request.into_inner());
        Ok(Response::new(Box::pin(stream::once(digests))))
    }
}

impl PeerPort {
    fn node(&self) -> Result<&Arc<raft::Node>, Status> {
        self.slot.node().ok_or_else(|| Status::unavailable("the node is starting"))
    }

    fn owner(&self) -> Result<Arc<Member>, Status> {
        self.owner.upgrade().ok_or_else(|| Status::unavailable("the node is stopping"))
    }

    /// Rejects a node that does not know the cluster's feature level.
    fn reject_older_version(&self, known: u32) -> Result<(), Status> {
        let level = feature_level::of(&*self.node()?.local());
        if level <= known.max(feature_level::FIRST) {
            return Ok(());
        }
        let text = format!(
            "this cluster uses feature level {level}, and the node's version knows {known}: install that of the other nodes"
        );
        Err(Status::failed_precondition(text))
    }

    /// Authenticates the caller by its certificate, and returns its node id.
    fn authenticate<T>(&self, request: &Request<T>) -> Result<NodeId, Status> {
        match request.extensions().get().map(Caller::status) {
            Some(CallerStatus::Member(peer)) if peer.cluster == self.identity.cluster => Ok(peer.node),
            Some(CallerStatus::Removed) => Err(removed()),
            _ => Err(Status::unauthenticated("this call needs a member's certificate")),
        }
    }

    /// As [`Self::authenticate`], and also requires the tables to list the caller as a member.
    fn member<T>(&self, request: &Request<T>) -> Result<NodeId, Status> {
        let peer = self.authenticate(request)?;
        match records::node(&self.node()?.local(), peer) {
            Some(record) if record.belongs() => Ok(peer),
            Some(_) => Err(removed()),
            None => Err(Status::unavailable("this node has not applied the peer's admission yet; ask another")),
        }
    }

    /// Decides whether to honour a ticket. It proves that the caller has the node's disk. The node itself must not run, and the call
    /// must come from its address.
    async fn check_ticket(&self, ticket: &Ticket, name: PeerName, from: Option<IpAddr>) -> Result<(), Status> {
        let age = self.clock.now().as_secs().saturating_sub(ticket.made_at);
        if age > limits::TICKET_VALID.as_secs() {
            return Err(Status::permission_denied("the ticket is too old"));
        }

        // The barrier applies any removal of the caller. Its failure is ignored, because the majority may be sealed too.
        let _ = self.node()?.read().await.map(drop);
        let record = records::node(&self.node()?.local(), name.node).filter(NodeRecord::belongs).ok_or_else(removed)?;
        let address = record.peer_address;

        if self.running_at(name.node).await?.is_some() {
            return Err(Status::permission_denied("the node runs and is not sealed: somebody has a copy of its disk"));
        }
        if !comes_from(from, &address).await {
            return Err(Status::permission_denied(format!(
                "the ticket comes from {}, and not from the node's address {address}. A node that has moved needs another seal for \
                 one start",
                from.map_or_else(|| "an unknown address".to_owned(), |from| from.to_canonical().to_string())
            )));
        }
        Ok(())
    }

    /// Returns the address at which a node responds now. A busy node has the usual timeout to respond.
    async fn running_at(&self, id: NodeId) -> Result<Option<String>, Status> {
        let node = self.node()?;
        let raft_address = node.members().into_iter().find(|member| member.id() == id).map(|member| member.peer_addr);
        let Some(address) = raft_address.or_else(|| Some(records::node(&node.local(), id)?.peer_address)) else {
            return Ok(None);
        };
        let name = PeerName { node: id, cluster: self.identity.cluster };
        let tls = self.tls.get().client.clone();
        Ok(is_reachable(&address, name, &tls).await.then_some(address))
    }

    /// Admits a node, and returns its new id.
    async fn assign_node_id(&self, node: AdmitNode) -> Result<NodeId, Status> {
        check_admission(&node).map_err(|cause| Status::invalid_argument(cause.to_string()))?;
        Ok(NodeId(self.commit_command(node).await?.node_id))
    }

    /// Proposes a command. A rejection by apply becomes PERMISSION_DENIED.
    async fn commit_command<C: Command>(&self, command: C) -> Result<C::Reply, Status> {
        let reply = state_machine::propose(&**self.node()?, RequestId(crypto::random_bytes()), vec![], command)
            .await
            .map_err(|cause| Status::unavailable(cause.to_string()))?;
        reply.map_err(|rejected| Status::permission_denied(records::rejected(&rejected)))
    }

    /// Builds the response to an admitted node: its certificate, and what it must know about the cluster.
    async fn sign(&self, node: NodeId, request: &[u8], key: KeyHash, now: Timestamp) -> Result<AdmitResponse, Status> {
        let name = PeerName { node, cluster: self.identity.cluster };
        let vouchers = self.own_identity.vouch_for(name, key).await;
        let view = self.node()?.local();
        let (Some(cluster), Some(needed)) = (cluster::record(&view), keyring::committed(&view)) else {
            return Err(Status::unavailable(
                "this node has not applied the cluster's bootstrap entry yet; ask another",
            ));
        };
        let members = KnownPeers::of_tables(&view);
        Ok(AdmitResponse {
            cluster_id: self.identity.cluster.0.to_vec(),
            node_id: node.0,
            certificate: self.certificate(node, request, now)?,
            ca_certificate: cluster.ca_certificate,
            dev: cluster.dev,
            keyring_version: needed.status.version,
            keyring_hash: needed.status.hash.to_vec(),
            keyring_oldest_epoch: needed.oldest_epoch,
            incarnation: self.identity.incarnation.to_wire(),
            vouchers: vouchers.map_err(|cause: NodeError| Status::internal(cause.to_string()))?,
            members: members.known_members(),
            members_as_of: members.as_of,
            feature_level: cluster.feature_level,
            last_node: members.last_node,
            now: self.clock.now().as_millis(),
            needs_new_root_key: root_keys::under_way(&view).is_some(),
        })
    }

    /// Issues a certificate for the key in `request`. It names `node`, whichever name the request asks for.
    fn certificate(&self, node: NodeId, request: &[u8], now: Timestamp) -> Result<Vec<u8>, Status> {
        let view = self.node()?.local();
        node_certificate::sign(&*view, &self.vault, PeerName { node, cluster: self.identity.cluster }, request, now)
            .map_err(|cause| refusal(&cause))
    }
}

/// True if a caller has this address. A port for IPv4 and IPv6 sees `127.0.0.1` as `::ffff:127.0.0.1`.
async fn comes_from(from: Option<IpAddr>, address: &str) -> bool {
    let from = from.map(|from| from.to_canonical());
    let mut own = tokio::net::lookup_host(address).await.into_iter().flatten();
    own.any(|own| Some(own.ip().to_canonical()) == from)
}

/// The token id of a readmission. It is derived from the key, so a retry gets the same id.
fn readmission_token_id(old: NodeId, public_key_hash: &[u8; 32]) -> Vec<u8> {
    let whole = sha256(&[b"readmission".as_slice(), &old.0.to_be_bytes(), public_key_hash].concat());
    whole[..16].to_vec()
}

fn failed(cause: impl ToString) -> Status {
    Status::failed_precondition(cause.to_string())
}

fn removed() -> Status {
    Status::permission_denied("the asking node was removed from the cluster")
}

fn refusal(cause: &CryptoError) -> Status {
    match cause {
        CryptoError::Locked => Status::unavailable("this node is sealed; ask another"),
        CryptoError::KeyringStale => Status::unavailable("this node does not hold that version of the keyring"),
        CryptoError::Malformed => Status::invalid_argument("the request is malformed"),
        other => Status::internal(other.to_string()),
    }
}

/// The hash of the request's public key, which identifies a node across retries.
fn public_key_hash(certificate_request: &[u8]) -> Result<[u8; 32], Status> {
    use x509_parser::prelude::{FromDer as _, X509CertificationRequest};
    let (_, parsed) = X509CertificationRequest::from_der(certificate_request)
        .map_err(|_| Status::invalid_argument("the certificate request is malformed"))?;
    Ok(sha256(parsed.certification_request_info.subject_pki.raw))
}

/// Checks the names and addresses that another node claims. They become paths in buckets, and lines on terminals.
fn check_admission(node: &AdmitNode) -> Result<(), ConfigError> {
    require_dns_label("name", &node.name)?;
    require_dns_label("zone", &node.zone)?;
    [&node.peer_address, &node.client_address].into_iter().try_for_each(|address| check_address(address))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Config, DataDirectory, SystemClock};
    use crypto::{DevSeal, NodeKeyPair};
    use node_keys::identity::wrap_key;
    use node_keys::peer_tls;
    use node_peers::member_keys::MemberKeys;
    use raft::{ClusterId, Incarnation};
    use std::path::Path;
    use tonic::Code;

    const CLUSTER: ClusterId = ClusterId([7; 16]);

    /// A port without a node behind it.
    fn port(directory: &Path) -> PeerPort {
        let text = format!(
            "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = {directory:?}\n[seal]\nkind = \"dev\"\n\
             [listen]\nclients = \"127.0.0.1:1\"\npeers = \"127.0.0.1:2\"\nmetrics = \"127.0.0.1:3\"\n"
        );
        let config = Config::parse(&text, Path::new("t.toml")).expect("valid");
        let directory = DataDirectory::open(&config.data_dir).expect("free");
        let seal = Arc::new(DevSeal::open(directory.root(), true).expect("a dev seal"));
        let keyring = Arc::new(Keyring::new(&config, &directory, CLUSTER, true, seal.clone()).expect("a keyring"));
        keyring.generate().expect("generated");
        let vault = keyring.vault();
        let keys = NodeKeyPair::generate().expect("a key pair");
        let ca = vault.new_ca(&CLUSTER.to_string(), 1_800_000_000).expect("a CA");
        let name = PeerName { node: NodeId(1), cluster: CLUSTER }.to_string();
        let request = keys.certificate_request().expect("a request");
        let certificate = vault
            .sign_node_certificate(&ca, &CLUSTER.to_string(), &request, &[name], 1_800_000_000)
            .expect("a certificate");
        let identity = Identity {
            cluster: CLUSTER,
            node: NodeId(1),
            incarnation: Incarnation::default(),
            region: config.region,
            dev: true,
            ca_certificate: ca.certificate_der,
            certificate,
            vouchers: Vec::new(),
            key_wrapped: wrap_key(&*seal, &keys).expect("wrapped"),
            disk_keys: Default::default(),
        };
        let member_keys = MemberKeys::without_tables(CLUSTER, &[], KnownPeers::default());
        let tls = Arc::new(SharedTls::new(peer_tls::member(&identity, &keys, &member_keys).expect("TLS")));
        let own_identity = OwnIdentity::new(seal, directory.identity(), identity.clone());
        PeerPort {
            identity,
            slot: NodeSlot::new(),
            vault,
            keyring,
            tls,
            own_identity,
            clock: Arc::new(SystemClock),
            status: StatusSlot::default(),
            ticket_refusal: Mutex::default(),
            recovery: Arc::default(),
            owner: Weak::new(),
            recent_calls: Arc::default(),
            rates: Arc::new(Rates::new("us-east-1".parse().expect("a Region"), [])),
        }
    }

    fn from<T>(message: T, peer: Option<CallerStatus>) -> Request<T> {
        let mut request = Request::new(message);
        if let Some(peer) = peer {
            request.extensions_mut().insert(Caller::fixed(peer));
        }
        request
    }

    #[tokio::test]
    async fn a_sealed_node_is_known_by_its_address() {
        for (from, expected) in
            [("127.0.0.1", true), ("::ffff:127.0.0.1", true), ("127.0.0.2", false), ("::ffff:127.0.0.2", false)]
        {
            let from = from.parse().expect("an address");
            assert_eq!(comes_from(Some(from), "127.0.0.1:8444").await, expected, "{from}");
        }
        assert!(!comes_from(None, "127.0.0.1:8444").await);
    }

    #[tokio::test]
    async fn calls_without_a_cluster_certificate_are_rejected() {
        let temp = tempfile::tempdir().expect("temp");
        let peers = port(&temp.path().join("a"));
        let node = |cluster| Some(CallerStatus::Member(PeerName { node: NodeId(2), cluster }));
        for (peer, expected) in [
            (None, Code::Unauthenticated),
            (Some(CallerStatus::Unknown), Code::Unauthenticated),
            (Some(CallerStatus::Removed), Code::PermissionDenied),
            (Some(CallerStatus::OtherCluster), Code::Unauthenticated),
            (node(ClusterId([8; 16])), Code::Unauthenticated),
            (node(CLUSTER), Code::Ok),
        ] {
            let report = peers.report(from(ReportRequest {}, peer)).await;
            assert_eq!(report.map_or_else(|status| status.code(), |_| Code::Ok), expected, "report, {peer:?}");
            // The holder of a certificate is looked up in the tables, which this port does not have.
            let expected = if expected == Code::Ok { Code::Unavailable } else { expected };
            let fetched = peers.fetch_keyring(from(FetchKeyringRequest::default(), peer)).await;
            assert_eq!(fetched.expect_err("refused").code(), expected, "fetch, {peer:?}");
            let taken = peers.take_keyring(from(TakeKeyringRequest::default(), peer)).await;
            assert_eq!(taken.expect_err("refused").code(), expected, "take, {peer:?}");
            let asked = peers.status(from(StatusRequest {}, peer)).await;
            assert_eq!(asked.expect_err("refused").code(), expected, "status, {peer:?}");
            let handed = peers.hand_over(from(HandOverRequest::default(), peer)).await;
            assert_eq!(handed.expect_err("refused").code(), expected, "hand over, {peer:?}");
            let readmitted = peers.readmit(from(ReadmitRequest::default(), peer)).await;
            assert_eq!(readmitted.expect_err("refused").code(), expected, "readmit, {peer:?}");
            let copied = peers.copy_audit_trail(from(CopyAuditTrailRequest::default(), peer)).await;
            assert_eq!(copied.expect_err("refused").code(), expected, "copy, {peer:?}");
            let searched = peers.search_audit_trails(from(SearchAuditTrailsRequest::default(), peer)).await;
            assert_eq!(searched.expect_err("refused").code(), expected, "search, {peer:?}");
            let reported = peers.report_rate_uses(from(ReportRateUsesRequest::default(), peer)).await;
            assert_eq!(reported.is_ok(), expected == Code::Unavailable, "rates, {peer:?}");
            let counted = peers.count_recent_calls(from(CountRecentCallsRequest::default(), peer)).await;
            assert_eq!(counted.is_ok(), expected == Code::Unavailable, "calls, {peer:?}");
            let exchanged = peers.exchange_addresses(from(MemberAddresses::default(), peer)).await;
            assert_eq!(exchanged.expect_err("refused").code(), expected, "addresses, {peer:?}");
            let described = peers.describe_standby(from(DescribeStandbyRequest {}, peer)).await;
            assert_eq!(described.expect_err("refused").code(), expected, "standby, {peer:?}");
            assert_eq!(
                peers.found(from(FoundRequest {}, peer)).await.expect_err("refused").code(),
                expected,
                "found, {peer:?}"
            );
            let waited = peers.await_standby(from(AwaitStandbyRequest::default(), peer)).await;
            assert_eq!(waited.expect_err("refused").code(), expected, "await standby, {peer:?}");
            let digested = peers.digest_tables(from(DigestTablesRequest::default(), peer)).await;
            assert_eq!(digested.map(drop).expect_err("refused").code(), expected, "digests, {peer:?}");
            let claimed = peers.claim_recovery(from(ClaimRecoveryRequest {}, peer)).await;
            assert_eq!(claimed.expect_err("refused").code(), expected, "claim, {peer:?}");
        }
    }
}
