//! Starts Raft and the peers' port of a member. Its services and its own tasks come later: bootstrap and restore first make a
//! cluster of it.

use super::local_state::LocalState;
use super::{background, formats};
use crate::base::messages::v1::DiskEncryption;
use crate::lifecycle::ports::{self, peer_port, peer_port::PeerPort};
use crate::state::member::{Member, raft_member};
use crate::state::peer_clusters::PeerClusters;
use crate::state::peer_clusters::port::RegionPort;
use crate::state::soft_policies;
use crate::state::threads::Threads;
use crate::tasks::hosting::services;
use crate::{Config, DataDirectory, NodeError, SealConfig};
use access::Authority;
use crypto::Vault;
use iam::{Iam, Identities};
use node_audit::keepers;
use node_base::problems::Problems;
use node_config::PeerCluster;
use node_disk::quarantine;
use node_identity_providers::ProviderKeyCache;
use node_keys::identity::Identity;
use node_keys::own_identity::OwnIdentity;
use node_keys::{expiry, peer_tls};
use node_peers::known_peers::KnownPeers;
use node_peers::member_keys::MemberKeys;
use node_peers::relay::PeerTransport;
use node_state::audit::Audit;
use node_state::{MemberState, succession};
use operation::Host;
use raft::{EngineView, Eviction, Node, NodeSlot, Parts, SharedTls, Timing};
use recovery::progress::Stages;
use state_machine::{Clock, feature_level};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// Starts a member. When it returns, Raft runs and peers reach it at `peers`.
///
/// # Errors
/// When the state on disk cannot be read.
pub(crate) async fn start(
    config: &Config,
    state: LocalState,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
) -> Result<Arc<Member>, NodeError> {
    let LocalState { identity, engine, seal, keyring } = state;
    let fatal = quarantine::fatal(&config.data_dir);
    let level = feature_level::of(&EngineView::new(engine.view(), &fatal));
    formats::check_feature_level(level)?;

    let vault = keyring.vault();
    let keys = identity.key_pair(&*seal)?;
    let own_identity = OwnIdentity::new(seal.clone(), DataDirectory::identity_in(&config.data_dir), identity.clone());
    let known_peers = KnownPeers::read(&DataDirectory::known_peers_in(&config.data_dir));
    let peer_cas = config.peer_clusters.iter().map(PeerCluster::ca_fingerprint).collect();
    let member_keys = MemberKeys::new(
        identity.cluster,
        &identity.ca_certificate,
        engine.clone(),
        fatal.clone(),
        known_peers,
        peer_cas,
    );
    let tls = Arc::new(SharedTls::new(peer_tls::member(&identity, &keys, &member_keys)?));
    expiry::record("node", &identity.certificate);
    expiry::record("cluster", &identity.ca_certificate);

    let audit = Audit::open(&config.data_dir, &identity.cluster.to_string(), identity.node.0, fatal.clone())?;
    keepers::keep_all_after_upgrade(&audit.archive, level)?;

    let eviction_vault = vault.clone();
    let all_evicted = Arc::<tokio::sync::Notify>::default();
    let eviction_notice = all_evicted.clone();
    let parts = Parts {
        engine: engine.clone(),
        machine: Arc::new(services::machine()),
        clock: clock.clone(),
        transport: Arc::new(PeerTransport(tls.clone())),
        evict: Arc::new(move |eviction| evict(&eviction_vault, &eviction_notice, eviction)),
        fatal: fatal.clone(),
    };

    let threads = Threads::of_consensus()?;
    let peers = threads.adopt(peers).map_err(ports::failed("peers", config.listen.peers))?;
    let left_behind =
        succession::left_behind(&config.data_dir, &EngineView::new(engine.view(), &fatal), identity.incarnation)?;
    let node = start_raft(&threads, raft::Config { left_behind, ..raft_config(config, &identity) }, parts).await?;
    member_keys.attach(&node);

    let identities = Arc::new(Identities::new(vault.clone(), &config.region()));
    let authority = Authority::new(identities.clone(), soft_policies::policies(config));
    let host = Host { replica: node.clone(), authority, vault: vault.clone() };
    let identity_providers =
        Arc::new(ProviderKeyCache::new(&config.identity_providers, config.seal == SealConfig::Dev));
    let peer_clusters = Arc::new(PeerClusters::new(config));
    let copied_from = peer_clusters.copied_from().cloned();
    let iam = Arc::new(Iam::new(host, identities, identity_providers).copied_from(copied_from));

    let rate_uses = Arc::<tokio::sync::Notify>::default();
    let disk_encryption = DiskEncryption { is_encrypted: identity.disk_keys.current.is_some(), ..Default::default() };
    let state = Arc::new(MemberState {
        identity,
        node,
        vault,
        keyring,
        tls,
        iam,
        clock,
        engine,
        fatal,
        audit,
        own_identity,
        seal,
        seals: Mutex::new(config.seal.clone()),
        data_dir: config.data_dir.clone(),
        member_keys,
        saving: Arc::default(),
        stages: Stages::default(),
        problems: Problems::default(),
        has_backup_schedule: AtomicBool::new(config.backup.is_some()),
        draining: AtomicBool::new(false),
        recovery: Arc::default(),
        removal_reported: AtomicBool::new(false),
        superseded: std::sync::OnceLock::new(),
        succession: tokio::sync::SetOnce::new(),
        missing_backups: Mutex::default(),
        stop: CancellationToken::new(),
        tasks: TaskTracker::new(),
        probe_failure: Mutex::new(Some(raft::ProbeError::NoLeader)),
        peer_port_failure: Arc::default(),
        machine: services::machine,
    });
    let member = Arc::new(Member {
        state,
        peer_clusters,
        jobs: Arc::default(),
        rates: Arc::new(services::rates(config.region(), rate_uses.clone())),
        rate_uses,
        recent_calls: Arc::default(),
        key_counts: Mutex::default(),
        rotating: tokio::sync::Mutex::new(()),
        disk_encryption: Mutex::new(disk_encryption),
        further_regions: tokio::sync::Mutex::default(),
        status: Arc::default(),
        all_evicted,
        table_comparison: Mutex::default(),
        digest_slots: tokio::sync::Semaphore::new(crate::base::limits::DIGESTS_FOR_PEERS_MAX),
        fencing: tokio::sync::Mutex::new(()),
        changing_membership: tokio::sync::Mutex::new(()),
        restart: CancellationToken::new(),
        threads,
    });

    serve_peers(&member, peers);
    background::watch_disk(&member, config);
    Ok(member)
}

/// Starts Raft on its own threads.
async fn start_raft(threads: &Threads, config: raft::Config, parts: Parts) -> Result<Arc<Node>, NodeError> {
    let started = threads.spawn(Node::start(config, parts)).await;
    let started = started.map_err(|cause| NodeError::Refused(format!("Raft did not start: {cause}")))?;
    if started.is_err() {
        threads.end().await; // releases the database
    }
    Ok(started?)
}

fn raft_config(config: &Config, identity: &Identity) -> raft::Config {
    raft::Config {
        snapshot_every: config.limits.snapshot_entries,
        log_tail_kept: config.limits.log_tail_entries,
        incarnation: identity.incarnation,
        timing: Timing::of_heartbeat(Duration::from_millis(config.limits.heartbeat_ms)),
        ..raft::Config::new(identity.cluster, raft_member(config, identity.node))
    }
}

fn evict(vault: &Vault, all_evicted: &tokio::sync::Notify, eviction: Eviction<'_>) {
    match eviction {
        Eviction::One(sealed) => vault.evict(sealed),
        Eviction::All => {
            vault.evict_all();
            all_evicted.notify_one();
        }
    }
}

/// Serves the peers' port.
fn serve_peers(member: &Arc<Member>, listener: TcpListener) {
    let slot = NodeSlot::new();
    slot.attach(member.node.clone());
    let port = PeerPort {
        identity: member.identity.clone(),
        slot: slot.clone(),
        vault: member.vault.clone(),
        keyring: member.keyring.clone(),
        tls: member.tls.clone(),
        own_identity: member.own_identity.clone(),
        clock: member.clock.clone(),
        status: member.status.clone(),
        ticket_refusal: Mutex::default(),
        recovery: member.recovery.clone(),
        rates: member.rates.clone(),
        recent_calls: member.recent_calls.clone(),
        owner: Arc::downgrade(member),
    };

    let other_clusters = RegionPort {
        region: member.identity.region.clone(),
        slot: slot.clone(),
        vault: member.vault.clone(),
        jobs: member.jobs.clone(),
        iam: member.iam.clone(),
        peer_clusters: member.peer_clusters.clone(),
    };

    let routes = peer_port::routes(port, other_clusters);
    let tls = member.tls.clone();
    let stop = member.stop.clone();
    let failure = member.peer_port_failure.clone();
    member.threads.spawn(member.tasks.track_future(async move {
        if let Err(cause) = raft::serve_peers(listener, tls, slot, routes, stop).await {
            let _ = failure.set(format!("the peers' port failed: {cause}"));
        }
    }));
}
