//! Supervises the node of one Region: empty, then a member by bootstrap, join, restore or restart, and drained in the end.
//!
//! An empty node has its admin socket and the metrics port alone. It never votes and never makes a cluster by itself. A node whose
//! folder has an identity starts as a member.

use crate::base::config::LiveConfig;
use crate::base::messages::v1::ListBackupsResponse;
use crate::base::messages::v1::{
    GiveShareResponse, InitResponse, JoinResponse, ListSealsResponse, OtherRegion, Phase, RebuildResponse,
    RecoveryPlan, RestoreResourcesRequest, RestoreResourcesResponse, RestoreSnapshotRequest, RestoreSnapshotResponse,
    StatusResponse, Succession, restore_resources_request::Resource,
};
use crate::base::problems::{Found, Problem};
use crate::base::{limits, log_writer};
use crate::lifecycle::ports;
use crate::lifecycle::ports::client_port::{ClientPort, ReservedPort};
use crate::lifecycle::start::bootstrap::{BootstrapOptions, bootstrap};
use crate::lifecycle::start::join::join;
use crate::lifecycle::start::local_state::LocalState;
use crate::lifecycle::start::rebuild::{REBUILD, REPLACE_INSTEAD, rebuild, resume};
use crate::lifecycle::start::recovery;
use crate::lifecycle::start::restore::{RestoreOptions, pump, restore};
use crate::lifecycle::start::{background, formats, member, migration, succession};
use crate::state::clone_check;
use crate::state::disk::quarantine::Finding;
use crate::state::disk::space::{self, Space};
use crate::state::keys::identity::Identity;
use crate::state::keys::seal::{self, GivenShares};
use crate::state::member::Member;
use crate::state::progress::Stages;
use crate::state::succession::Next;
use crate::state::{disk::quarantine, soft_policies};
use crate::tasks::audit_upkeep::deliver;
use crate::tasks::backup::{self, Moments, RestoreLog, SnapshotFile, Wanted};
use crate::tasks::{identity_copy, membership::status, services};
use crate::{Config, Folder, NodeError};
use access::{Authority, SoftPolicies};
use operation::Host;
use raft::{DiskSpace, EngineView, Incarnation};
use state_machine::{AccountId, Clock, Replica as _, feature_level};
use std::io::{BufReader, Read};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, PoisonError, Weak};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::{Mutex, SetOnce};
use tokio_util::sync::CancellationToken;
use tonic::Streaming;

/// Runs the node of one Region in this process: empty at first, then a member.
pub(crate) struct Supervisor {
    me: Weak<Self>,
    config: LiveConfig,
    pub(crate) folder: Folder,
    pub(crate) clock: Arc<dyn Clock>,
    /// True for the first Region of the process, which opens the clients' port.
    is_first: bool,
    client_port: Arc<ClientPort>,
    member: OnceLock<Arc<Member>>,
    /// True while the member's services wait for its migration.
    is_migrating: AtomicBool,
    /// Why the folder's member does not run.
    start_failure: std::sync::Mutex<Option<StartFailure>>,
    /// The shares that people gave to unseal the node.
    pub(crate) shares: GivenShares,
    /// Those of a restore to the empty node.
    stages: Stages,
    /// Held by a bootstrap, join, restore or restart: one runs at a time.
    starting: Mutex<()>,
    /// Set once the folder has been read: before that, the node may be empty or not.
    folder_read: SetOnce<()>,
    stop: CancellationToken,
}

/// Why a node does not start. The process stays up: it would fail again after each restart, and could not answer its operator.
#[derive(Clone)]
enum StartFailure {
    /// Until the node is rebuilt. With the advice for the operator.
    Quarantined(Finding, &'static str),
    /// Until there is room on the disk.
    DiskFull,
    /// Until one of the node's seals opens its secrets.
    Sealed(String),
    /// Until a node of the promoted site admits it.
    Rejoining(String),
    /// Until the next start. Retries would take the original's place during its restart.
    Clone(String),
}

impl StartFailure {
    /// The pause before the next attempt to start; `None` if that would not help.
    fn retry(&self) -> Option<Duration> {
        match self {
            StartFailure::Quarantined(..) | StartFailure::Clone(_) => None,
            StartFailure::DiskFull => Some(limits::DISK_FULL_RETRY),
            StartFailure::Sealed(_) | StartFailure::Rejoining(_) => Some(limits::UNSEAL_RETRY),
        }
    }

    fn phase(&self) -> Phase {
        match self {
            StartFailure::Quarantined(..) => Phase::Quarantined,
            StartFailure::DiskFull | StartFailure::Rejoining(_) | StartFailure::Clone(_) => Phase::Starting,
            StartFailure::Sealed(_) => Phase::Sealed,
        }
    }

    fn reason(&self) -> String {
        match self {
            StartFailure::Quarantined(finding, advice) => format!("quarantined: {}. {advice}", finding.what),
            StartFailure::DiskFull => "the disk is full: the node starts when there is room".to_owned(),
            StartFailure::Sealed(reason) | StartFailure::Rejoining(reason) | StartFailure::Clone(reason) => {
                reason.clone()
            }
        }
    }
}

/// A node's ports. They are bound before any step that cannot be undone.
struct Ports {
    /// Of the first Region alone.
    clients: Option<ReservedPort>,
    peers: TcpListener,
}

impl Supervisor {
    /// Opens and locks the data folder.
    ///
    /// # Errors
    /// As [`Folder::open`].
    pub(crate) fn open(
        config: Config,
        is_first: bool,
        client_port: Arc<ClientPort>,
        clock: Arc<dyn Clock>,
        stop: CancellationToken,
    ) -> Result<Arc<Self>, NodeError> {
        let folder = Folder::open(&config.data_dir)?;
        let (member, starting, folder_read) = (OnceLock::new(), Mutex::new(()), SetOnce::new());
        let start_failure = std::sync::Mutex::default();
        Ok(Arc::new_cyclic(|me| Self {
            me: me.clone(),
            config: LiveConfig::new(config),
            folder,
            clock,
            is_first,
            client_port,
            member,
            is_migrating: AtomicBool::new(false),
            start_failure,
            shares: GivenShares::default(),
            stages: Stages::default(),
            starting,
            folder_read,
            stop,
        }))
    }

    /// The configuration that the node runs with now.
    pub(crate) fn config(&self) -> Arc<Config> {
        self.config.get()
    }

    /// Takes over a reloaded configuration.
    pub(crate) fn reconfigure(&self, config: Config) {
        self.config.set(config);
    }

    async fn take_ports(&self) -> Result<Ports, NodeError> {
        let clients = if self.is_first { Some(self.client_port.reserve().await?) } else { None };
        Ok(Ports { clients, peers: ports::listen("peers", self.config().listen.peers).await? })
    }

    /// The running member; `None` on an empty or failed node.
    pub(crate) fn member(&self) -> Option<&Arc<Member>> {
        self.member.get()
    }

    /// Why this node should get no requests; `None` when it is ready.
    pub(crate) fn unready(&self) -> Option<String> {
        self.standing().1
    }

    /// The node's phase, and why it should get no requests. Both come from one reading, so they agree while the node starts.
    fn standing(&self) -> (Phase, Option<String>) {
        // A start sets the member or the failure before it counts as ended, so this is read first.
        let is_starting = !self.folder_read.initialized() || self.starting.try_lock().is_err();
        let failure = self.start_failure();
        if let Some(member) = self.member() {
            let phase = if self.stop.is_cancelled() { Phase::Draining } else { Phase::Member };
            let migrating = self.is_migrating.load(Ordering::Acquire).then(|| migration::UNREADY.to_owned());
            return (phase, migrating.or_else(|| member.unready()).or_else(|| self.client_port.closed()));
        }
        let (phase, reason) = match failure {
            Some(failure) => (failure.phase(), failure.reason()),
            None if is_starting => (Phase::Starting, "the node is starting".to_owned()),
            None => (Phase::Empty, "the node is empty: use lockstep operator init or join".to_owned()),
        };
        (phase, Some(reason))
    }

    /// True if the node's disk is damaged or was rolled back.
    pub(crate) fn is_quarantined(&self) -> bool {
        matches!(self.start_failure(), Some(StartFailure::Quarantined(..)))
    }

    fn start_failure(&self) -> Option<StartFailure> {
        self.start_failure.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn set_start_failure(&self, start_failure: Option<StartFailure>) {
        *self.start_failure.lock().unwrap_or_else(PoisonError::into_inner) = start_failure;
    }

    /// Why this node has no member, and what to do.
    pub(crate) fn without_member(&self) -> String {
        let empty = || "this node belongs to no cluster; use init, join or restore".to_owned();
        self.start_failure().map_or_else(empty, |failure| failure.reason())
    }

    /// Starts the member that the folder holds, if any.
    ///
    /// # Errors
    /// When it cannot start. A quarantine, a full disk and a seal that does not open are no errors: the node waits then.
    pub(crate) async fn restart(self: &Arc<Self>) -> Result<(), NodeError> {
        if let Err(cause) = self.start_member().await {
            self.hold_or_fail(cause)?;
        }
        if self.start_failure().is_some_and(|failure| failure.retry().is_some()) {
            tokio::spawn(self.clone().retry_until_started());
        }
        let _ = self.folder_read.set(());
        Ok(())
    }

    /// Keeps the process running after a failure that only an operator can mend.
    fn hold_or_fail(&self, cause: NodeError) -> Result<(), NodeError> {
        if let Some(what) = cause.distrust() {
            quarantine::note(self.folder.root(), &what);
            let finding = quarantine::read(&self.folder)?.unwrap_or_else(|| Finding::new(&what));
            // Without its identity, the node cannot ask its peers.
            let advice = if matches!(self.identity(), Ok(Some(_))) { REBUILD } else { REPLACE_INSTEAD };
            self.set_start_failure(Some(StartFailure::Quarantined(finding, advice)));
            return Ok(());
        }
        if let NodeError::Clone(reason) = cause {
            tracing::error!("{reason}");
            self.set_start_failure(Some(StartFailure::Clone(reason)));
            return Ok(());
        }
        if cause.is_full() {
            tracing::error!(%cause, "failed to start the node: the disk is full");
            Space::new(&self.config()).give_up();
            self.set_start_failure(Some(StartFailure::DiskFull));
            return Ok(());
        }
        let failure = match cause {
            NodeError::Sealed(_) => StartFailure::Sealed(cause.to_string()),
            _ if matches!(crate::state::succession::read(self.folder.root()), Ok(Some((_, Next::Rejoin)))) => {
                StartFailure::Rejoining(format!(
                    "the standby site was promoted, and this node cannot rejoin yet: {cause}"
                ))
            }
            _ => return Err(cause),
        };
        if self.start_failure().is_none_or(|former| former.reason() != failure.reason()) {
            tracing::warn!("{}", failure.reason());
        }
        self.set_start_failure(Some(failure));
        Ok(())
    }

    async fn retry_until_started(self: Arc<Self>) {
        while let Some(pause) = self.start_failure().and_then(|failure| failure.retry()) {
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                () = self.stop.cancelled() => return,
            }
            if let Err(cause) = self.start_again().await {
                quarantine::fatal(self.folder.root()).end(cause);
            }
        }
    }

    async fn start_again(&self) -> Result<(), NodeError> {
        match self.start_member().await {
            Ok(()) => {
                self.set_start_failure(None);
                Ok(())
            }
            Err(cause) => self.hold_or_fail(cause),
        }
    }

    /// Takes a share of the key of this node's seal. A sealed node tries to start with each one, so its status has the new number. An
    /// empty one keeps them for a restore or a join.
    ///
    /// # Errors
    /// When the share cannot be used.
    pub(crate) async fn give_share(&self, share: &str) -> Result<GiveShareResponse, NodeError> {
        if self.member().is_some() {
            return Err(NodeError::Refused("this node is not sealed".to_owned()));
        }
        let progress = self.shares.give(&seal::shares_keys(&self.config(), &self.folder), share)?;
        if matches!(self.start_failure(), Some(StartFailure::Sealed(_))) {
            self.start_again().await?;
        }
        let (given, needed) = (progress.given as u32, progress.needed as u32);
        Ok(GiveShareResponse { given, needed, is_open: self.member().is_some() })
    }

    /// The seals of this node, and whether each opens its secrets now.
    pub(crate) async fn seals(&self) -> ListSealsResponse {
        let (seals, stanzas) = match self.member() {
            Some(member) => (member.seals(), member.seal.stanzas()),
            None => (self.config().seal.clone(), seal::stanzas_on_disk(&self.folder)),
        };
        let seals = seal::standing(&seals, &self.config().data_dir, &stanzas).await;
        let is_open = self.member().is_some();
        let reason = self.start_failure().map(|failure| failure.reason()).unwrap_or_default();
        ListSealsResponse { is_open, reason, seals }
    }

    async fn start_member(&self) -> Result<(), NodeError> {
        if self.folder.bootstrap_marker().exists() || migration::has_bootstrap_marker(&self.folder) {
            return Err(self.interrupted_bootstrap());
        }
        let database = formats::check(&self.config(), &self.folder)?;
        migration::lift_false_quarantine(&self.folder, &database)?;
        let Some(identity) = self.identity()? else {
            tracing::info!(socket = %self.folder.admin_socket().display(), "the node is empty, and waits for init or join");
            return Ok(());
        };
        let _one = self.starting.lock().await;
        if self.member().is_some() {
            return Ok(()); // another attempt was faster
        }
        let promoted = succession::pending(&self.folder, &identity)?;
        if promoted.as_ref().is_some_and(|(promotion, _)| promotion.ends(identity.incarnation)) {
            Folder::remove(&self.folder.recovery())?; // the promotion was faster
        }
        let recovers = recovery::decided(&self.folder)?;
        let former = identity.incarnation;
        let state = self.open_state(identity, recovers, promoted.as_ref()).await?;
        let fatal = quarantine::fatal(self.folder.root());
        let is_original = clone_check::check(&state.identity, &EngineView::new(state.engine.view(), &fatal));
        is_original.await?;
        let ports = self.take_ports().await?;
        let member = member::start(&self.config(), state, ports.peers, self.clock.clone()).await?;
        if recovers.is_some() && migration::is_pending(&member) {
            migration::run(&member).await;
        }
        if recovers.is_some() {
            recovery::finish(&self.config(), &self.folder, &member).await?;
        } else if let Some((promotion, Next::Continue)) = promoted {
            succession::finish(&self.folder, &member, promotion).await?;
        } else if let Some((promotion, Next::Save)) = promoted {
            succession::apply_rest(&member, &promotion).await?;
        }
        // A new incarnation does not wait for the nodes of the former one.
        let (is_removed, is_fenced) = if recovers.is_some() || former != member.identity.incarnation {
            (false, Ok(false))
        } else {
            tokio::join!(member.was_removed_while_away(), member.is_fenced())
        };
        let is_fenced = is_fenced?;
        let is_excluded = is_removed || is_fenced || member.is_superseded(&self.config()).await;
        if recovers.is_none() && !is_excluded && migration::is_pending(&member) {
            self.serve_after_migration(member, ports.clients);
            return Ok(());
        }
        self.serve_member(member.clone(), ports.clients.filter(|_| !is_excluded));
        if is_removed {
            tracing::error!("this node was removed from the cluster: it neither votes nor serves clients");
        }
        if is_excluded {
            // Its vote could elect another lost node that does not know of the recovery.
            member.node.shutdown().await;
        }
        Ok(())
    }

    /// Opens the data folder, after the steps that a recovery, a promotion or a rebuild has left for this start.
    async fn open_state(
        &self,
        identity: Identity,
        recovers: Option<Incarnation>,
        promoted: Option<&(Succession, Next)>,
    ) -> Result<LocalState, NodeError> {
        let (config, folder, shares) = (&self.config(), &self.folder, &self.shares);
        match (quarantine::read(folder)?, recovers, promoted) {
            (Some(finding), ..) if finding.is_of_rebuilt(identity.node) => {
                resume(config, folder, identity, shares).await
            }
            (_, _, Some((_, Next::Rejoin))) => {
                rebuild(config, folder, Finding::new("the standby site was promoted"), shares).await
            }
            (Some(finding), ..) => Err(NodeError::Quarantine(finding.what)),
            (None, Some(incarnation), _) => recovery::prepare(config, folder, identity, incarnation, shares).await,
            (None, None, Some((promotion, Next::Continue))) => {
                succession::prepare(config, folder, identity, promotion, shares).await
            }
            (None, None, Some((promotion, Next::Save))) => {
                succession::prepare_save(config, folder, identity, promotion, shares).await
            }
            (None, None, None) => LocalState::from_disk(config, folder, identity, shares).await,
        }
    }

    /// Reports what a recovery on this node keeps and loses.
    pub(crate) async fn plan_recovery(&self) -> Result<(&Arc<Member>, RecoveryPlan), NodeError> {
        let member = self.member().ok_or_else(|| NodeError::Refused(self.without_member()))?;
        member.reject_second_recovery(&self.config()).await?;
        Ok((member, member.plan_recovery().await?))
    }

    /// Makes this member continue the cluster alone, from its next start on.
    pub(crate) async fn recover(&self) -> Result<(RecoveryPlan, Incarnation), NodeError> {
        let (member, plan) = self.plan_recovery().await?;
        member.claim_recovery(&plan.answering).await?;
        member.announce_recovery(&self.config()).await.inspect_err(|_| member.recovery.withdraw())?;
        Ok((plan, recovery::decide(&self.folder)?))
    }

    /// The node's identity; `None` when the folder is empty, or a join was interrupted.
    fn identity(&self) -> Result<Option<Identity>, NodeError> {
        let damaged = |what: &str| NodeError::Quarantine(format!("{} {what}", self.folder.identity().display()));
        match Identity::read(&self.folder.identity()) {
            Err(NodeError::Folder { .. }) => Err(damaged("is damaged")),
            Ok(None) if self.folder.database().exists() && !self.folder.joining_key().exists() => {
                Err(damaged("is gone, and the database is there"))
            }
            read => read,
        }
    }

    /// Rebuilds this quarantined node from its peers.
    pub(crate) async fn rebuild(&self) -> Result<RebuildResponse, NodeError> {
        let busy = |_| NodeError::Refused("a rebuild is under way already".to_owned());
        let _one = self.starting.try_lock().map_err(busy)?;
        let Some(StartFailure::Quarantined(finding, _)) = self.start_failure() else {
            return Err(NodeError::Refused(match self.start_failure() {
                Some(StartFailure::Clone(reason)) => reason,
                _ => "this node is not quarantined: there is nothing to rebuild".to_owned(),
            }));
        };
        let old = self.identity().map_err(|cause| NodeError::Refused(format!("{cause}. {REPLACE_INSTEAD}")))?;
        // The ports are tried first, and are closed while the peers check that this node does not run.
        drop(self.take_ports().await?);
        let state = rebuild(&self.config(), &self.folder, finding, &self.shares).await?;
        let ports = self.take_ports().await?;
        let node_id = state.identity.node.0;
        let member = member::start(&self.config(), state, ports.peers, self.clock.clone()).await?;
        self.set_start_failure(None);
        self.serve_member(member, ports.clients);
        Ok(RebuildResponse { node_id, replaces: old.map_or(0, |old| old.node.0) })
    }

    /// Makes a cluster of this empty node.
    pub(crate) async fn init(&self, options: BootstrapOptions) -> Result<InitResponse, NodeError> {
        let _one = self.claim_empty_node().await?;
        let ports = self.take_ports().await?;
        let made = bootstrap(&self.config(), &self.folder, ports.peers, self.clock.clone(), options).await?;
        let response = InitResponse {
            cluster_id: made.member.cluster().to_string(),
            node_id: made.member.identity.node.0,
            region: self.config().region.clone(),
            root_credential: made.root_credential,
        };
        self.serve_member(made.member, ports.clients);
        Ok(response)
    }

    /// Makes this empty node a member of a cluster.
    pub(crate) async fn join(&self, token: &str) -> Result<JoinResponse, NodeError> {
        let _one = self.claim_empty_node().await?;
        let ports = self.take_ports().await?;
        let member = join(&self.config(), &self.folder, ports.peers, self.clock.clone(), token, &self.shares).await?;
        let response = JoinResponse { cluster_id: member.cluster().to_string(), node_id: member.identity.node.0 };
        self.serve_member(member, ports.clients);
        Ok(response)
    }

    /// Makes a cluster of this empty node from a snapshot file of the operator.
    pub(crate) async fn restore(
        &self,
        options: RestoreOptions,
        pieces: Streaming<RestoreSnapshotRequest>,
    ) -> Result<RestoreSnapshotResponse, NodeError> {
        self.restore_file(options, pump(pieces)).await
    }

    /// Makes a cluster of this empty node from the last scheduled backup that was saved at `at` or before.
    pub(crate) async fn restore_backup(
        &self,
        at: Option<u64>,
        options: RestoreOptions,
    ) -> Result<RestoreSnapshotResponse, NodeError> {
        if self.member().is_some_and(|member| !member.is_removed()) {
            let advice = "--secret, --parameter, --key and --account restore single resources of a running cluster";
            return Err(NodeError::Refused(format!("this node belongs to a cluster already: {advice}")));
        }
        let (found, seal) = backup::find(&self.config(), &self.shares, at).await?;
        let SnapshotFile { file, failure } = found.into_snapshot_file(&*seal, &self.stages)?;
        self.restore_file(options, BufReader::new(file)).await.map_err(|cause| failure.explain(cause))
    }

    /// The scheduled backups, as the bucket has them.
    pub(crate) async fn list_backups(&self) -> Result<ListBackupsResponse, NodeError> {
        match self.member() {
            Some(member) => member.list_backups(&self.config()).await,
            None => backup::presence::list_bucket(&self.config(), &self.shares).await,
        }
    }

    async fn restore_file(
        &self,
        options: RestoreOptions,
        file: impl Read + Send + 'static,
    ) -> Result<RestoreSnapshotResponse, NodeError> {
        let _one = self.claim_empty_node().await?;
        let ports = self.take_ports().await?;
        let clock = self.clock.clone();
        let given = (options, &self.shares);
        let restored = restore(&self.config(), &self.folder, ports.peers, clock, given, file).await?;
        let Identity { cluster, incarnation, node, region, .. } = restored.member.identity.clone();
        let account = state_machine::cluster::record(&restored.member.node.local()).unwrap_or_default().default_account;
        self.serve_member(restored.member, ports.clients);
        if let Ok(account) = account.parse() {
            let (recorder, region, now) = (self.client_port.recorder(), self.config().region(), self.clock.now());
            let log = RestoreLog { recorder: &*recorder, region, account, now };
            log.record_cluster()
                .map_err(|cause| NodeError::Refused(format!("the cluster is restored and runs, but {cause}")))?;
        }
        Ok(RestoreSnapshotResponse {
            cluster_id: cluster.to_string(),
            incarnation: incarnation.to_string(),
            node_id: node.0,
            region,
            rows: restored.rows,
            applied: restored.applied,
            chain: hex::encode(restored.chain),
            saved_at: restored.saved_at,
        })
    }

    /// The node's status.
    pub(crate) fn status(&self) -> StatusResponse {
        let (phase, unready) = self.standing();
        let problems: Vec<String> =
            self.problems().into_values().filter(|text| Some(text) != unready.as_ref()).collect();
        let scheme = if self.config().tls.is_some() { "https" } else { "http" };
        let (disk_bytes, disk_free_bytes) = space::size_and_free(&self.config().data_dir).unwrap_or_default();
        StatusResponse {
            name: self.config().name.clone(),
            zone: self.config().zone.clone(),
            region: self.config().region.clone(),
            pid: std::process::id(),
            endpoint: format!("{scheme}://{}", self.config().listen.clients),
            metrics: format!("http://{}", self.config().listen.metrics),
            phase: phase.into(),
            ready: unready.is_none(),
            reason: unready.unwrap_or_default(),
            membership: self.member().map(|member| status::membership(member)),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            disk_full: self.member().is_some_and(|member| member.node.disk_space() != DiskSpace::Enough),
            other_regions: self.member().map_or_else(Vec::new, |member| self.other_regions(member)),
            disk_bytes,
            disk_free_bytes,
            certificate_ends_at: self.member().map_or(0, |member| member.own_identity.certificate_ends_at()),
            feature_level: feature_level::newest(),
            warning: problems.join("; "),
            shared_options: self.config().shared_options().collect(),
            removed: self.member().is_some_and(|member| member.is_removed()),
            progress: self.member().map_or(&self.stages, |member| &member.stages).running(),
        }
    }

    /// What an operator has to fix although the node may be ready.
    pub(crate) fn problems(&self) -> Found {
        let mut found = self.client_port.problems();
        found.extend(log_writer::stderr().problem().map(|text| (Problem::Log, text)));
        found.extend(self.member().map(|member| status::problems(member)).unwrap_or_default());
        found
    }

    fn other_regions(&self, member: &Member) -> Vec<OtherRegion> {
        let mut regions = status::other_regions(member, &self.client_port.peer_clusters);
        // Only the first Region of a process has peer clusters.
        regions.retain(|other| self.is_first || other.changes > 0);
        regions
    }

    /// Holds the empty node for a bootstrap, join or restore. Waits until the folder has been read.
    async fn claim_empty_node(&self) -> Result<tokio::sync::MutexGuard<'_, ()>, NodeError> {
        let busy = || NodeError::Refused("a bootstrap or join is under way already".to_owned());
        if tokio::time::timeout(limits::BOOTSTRAP_TIMEOUT, self.folder_read.wait()).await.is_err() {
            return Err(NodeError::Refused("the node is starting".to_owned()));
        }
        let guard = self.starting.try_lock().map_err(|_| busy())?;
        if let Some(member) = self.member() {
            let belongs = "this node belongs to a cluster already";
            let removed = "this node was removed from its cluster. Stop it, empty its data folder, and start it first";
            return Err(NodeError::Refused(if member.is_removed() { removed } else { belongs }.to_owned()));
        }
        if let Some(start_failure) = self.start_failure() {
            return Err(NodeError::Refused(start_failure.reason()));
        }
        if self.folder.bootstrap_marker().exists() {
            return Err(self.interrupted_bootstrap());
        }
        Ok(guard)
    }

    fn interrupted_bootstrap(&self) -> NodeError {
        let reason = "cluster bootstrap was interrupted: empty the data directory and start again";
        NodeError::Folder { path: self.folder.root().to_owned(), reason: reason.to_owned() }
    }

    fn serve_member(&self, member: Arc<Member>, port: Option<ReservedPort>) {
        self.adopt(&member);
        self.start_services(member, port);
    }

    /// The migration needs a majority. Meanwhile the node responds to its operator, who may have to recover the cluster.
    fn serve_after_migration(&self, member: Arc<Member>, port: Option<ReservedPort>) {
        self.is_migrating.store(true, Ordering::Release);
        self.adopt(&member);
        let (this, stop, tasks) = (self.me.clone(), self.stop.clone(), member.tasks.clone());
        tasks.spawn(async move {
            let is_done = stop.run_until_cancelled(migration::run(&member)).await.is_some();
            let Some(this) = this.upgrade().filter(|_| is_done) else { return };
            let is_removed = member.is_removed();
            this.start_services(member.clone(), port.filter(|_| !is_removed));
            this.is_migrating.store(false, Ordering::Release);
            if is_removed {
                member.node.shutdown().await;
            }
        });
    }

    fn adopt(&self, member: &Arc<Member>) {
        assert!(self.member.set(member.clone()).is_ok(), "one start at a time makes one member");
        self.shares.forget();
        let (restart, stop) = (member.restart.clone(), self.stop.clone());
        tokio::spawn(self.stop.clone().run_until_cancelled_owned(async move {
            restart.cancelled().await;
            tokio::time::sleep(limits::RESTART_PAUSE).await;
            stop.cancel();
        }));
        let this = self.me.clone();
        let _ = member.status.set(Box::new(move || this.upgrade().map(|supervisor| supervisor.status())));
    }

    fn start_services(&self, member: Arc<Member>, port: Option<ReservedPort>) {
        let host = self.host_of(&member);
        let (regions, recorder) = (self.client_port.other_regions(), self.client_port.recorder());
        recorder.add(self.config().region(), member.audit.clone());
        let (served, jobs) =
            services::start(host, (regions.clone(), self.client_port.gateway.clone()), &member, recorder, &self.config);
        background::start(&member, &self.config, jobs);
        member.tasks.spawn(deliver::run(member.clone(), served.cloudtrail.clone(), self.config().region()));
        identity_copy::start(&member, regions, &self.config());
        match port {
            Some(port) => self.client_port.open(member, served, port),
            None => self.client_port.add(member, served),
        }
    }

    /// What the services of a member run on.
    fn host_of(&self, member: &Member) -> Host {
        let host = member.iam.host().clone();
        if self.is_first {
            return host;
        }
        let home = Arc::new(self.client_port.home.clone());
        Host { authority: Authority::new(home, soft_policies::policies(&self.config())), ..host }
    }

    /// Restores resources of an account from a scheduled backup. The services run once more, on its tables.
    pub(crate) async fn restore_resources(
        &self,
        member: &Arc<Member>,
        request: RestoreResourcesRequest,
    ) -> Result<RestoreResourcesResponse, NodeError> {
        let busy = |_| NodeError::Refused("a backup is being saved or read here already".to_owned());
        let _one = member.saving.try_lock().map_err(busy)?;
        let account = match request.account.as_str() {
            "" => state_machine::cluster::record(&member.node.local()).unwrap_or_default().default_account,
            account => account.to_owned(),
        };
        let account: AccountId =
            account.parse().map_err(|_| NodeError::Refused("an account is twelve digits".to_owned()))?;
        let wanted = match request.resource {
            Some(Resource::Secret(name)) => Wanted::Secret(name),
            Some(Resource::Parameter(name)) => Wanted::Parameter(name),
            Some(Resource::Key(id)) => Wanted::Key(id),
            None => Wanted::All,
        };
        let (past, past_vault, saved_at) = backup::open_past(member, &self.config(), request.at).await?;
        // The operator decides, and not the policies: some let only their applications use a secret or key.
        let home = Arc::new(self.client_port.home.clone());
        let authority = Authority::new(home, Arc::new(SoftPolicies::new(Box::new(|_, _| {}))));
        let present = Host { authority, ..self.host_of(member) };
        let then = Host { replica: past.clone(), vault: past_vault.clone(), ..present.clone() };
        let offers = |host| {
            let (regions, recorder) = (self.client_port.other_regions(), self.client_port.recorder());
            services::start(host, (regions, Arc::default()), member, recorder, &self.config).0.into_offers()
        };
        let recorder = self.client_port.recorder();
        let log = RestoreLog {
            recorder: &*recorder,
            region: self.config().region(),
            account: account.clone(),
            now: self.clock.now(),
        };
        let moments = Moments {
            member,
            account,
            region: self.config().region(),
            past: &past,
            saved_at,
            past_vault: &past_vault,
            then: &offers(then),
            now: &offers(present),
            log,
        };
        let resources = backup::restore_resources(&moments, wanted).await?;
        Ok(RestoreResourcesResponse { saved_at: saved_at.as_millis(), resources })
    }

    /// The first step of the shutdown. Waits for a bootstrap or join under way: an interrupted one leaves a useless folder.
    pub(crate) async fn drain(&self) {
        let _begun = tokio::time::timeout(limits::BOOTSTRAP_TIMEOUT, self.starting.lock()).await;
        if let Some(member) = self.member() {
            member.hand_over_and_drain().await;
        }
    }

    /// The last step of the shutdown, after the last client.
    pub(crate) async fn end(&self) {
        if let Some(member) = self.member() {
            member.end().await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SystemClock;
    use std::path::Path;

    #[tokio::test]
    async fn a_node_is_not_called_empty_before_its_folder_is_read() {
        let temp = tempfile::tempdir().unwrap();
        let text = format!(
            "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = {:?}\n[listen]\nclients = \"127.0.0.1:1\"\n\
             peers = \"127.0.0.1:2\"\nmetrics = \"127.0.0.1:3\"\n[seal]\nkind = \"dev\"\n",
            temp.path().join("data")
        );
        let config = Config::parse(&text, Path::new("t.toml")).unwrap();
        let clock = Arc::new(SystemClock);
        let port = ClientPort::new(config.clone(), clock.clone()).unwrap();
        let supervisor = Supervisor::open(config, true, port, clock, CancellationToken::new()).unwrap();
        assert_eq!(supervisor.unready().as_deref(), Some("the node is starting"));
        supervisor.restart().await.unwrap();
        assert!(supervisor.unready().unwrap().starts_with("the node is empty"));
        let begun = supervisor.claim_empty_node().await.unwrap();
        assert_eq!(supervisor.unready().as_deref(), Some("the node is starting"));
        drop(begun);
    }
}
