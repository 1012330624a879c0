//! Supervises the node of one Region: empty, then a member by bootstrap, join, restore or restart, and drained in the end.
//!
//! An empty node serves only its admin socket and the metrics port. It never votes and never bootstraps by itself. A node whose
//! directory has an identity starts as a member.

mod empty_node;
mod lost_writes;
mod resources;
mod restart;
mod seals;
mod start_failure;
mod status;

use crate::base::limits;
use crate::base::messages::v1::RecoveryPlan;
use crate::lifecycle::ports;
use crate::lifecycle::ports::client_port::{ClientPort, ReservedPort};
use crate::lifecycle::start::{abandoned_rejoin, background, migration, recovery};
use crate::state::member::Member;
use crate::state::soft_policies;
use crate::tasks::cluster::sites::kept_history;
use crate::tasks::disaster_recovery::new_material::WithStandby;
use crate::tasks::hosting::services;
use crate::tasks::identities::accounts::{closure, dependents};
use crate::tasks::identities::identity_copy;
use crate::{Config, DataDirectory, NodeError};
use ::recovery::progress::Stages;
use access::Authority;
use node_audit::deliver;
use node_backup::{inheritance, shares_mac, supersession};
use node_config::LiveConfig;
use node_keys::seal::GivenShares;
use node_state::succession;
use operation::Host;
use raft::Incarnation;
use start_failure::StartFailure;
use state_machine::Clock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, PoisonError, Weak};
use tokio::net::TcpListener;
use tokio::sync::{Mutex, RwLock, SetOnce};
use tokio_util::sync::CancellationToken;

/// Runs the node of one Region in this process: empty at first, then a member.
pub(crate) struct Supervisor {
    me: Weak<Self>,
    config: LiveConfig,
    pub(crate) directory: DataDirectory,
    pub(crate) clock: Arc<dyn Clock>,
    /// True for the first Region of the process, which opens the clients' port.
    is_first: bool,
    client_port: Arc<ClientPort>,
    member: OnceLock<Arc<Member>>,
    /// True while the member's services wait for its migration.
    is_migrating: AtomicBool,
    /// Why the directory's member does not run.
    start_failure: std::sync::Mutex<Option<StartFailure>>,
    /// The shares that people gave to unseal the node, or to open files.
    pub(crate) shares: GivenShares,
    /// The progress of a restore to the empty node.
    stages: Stages,
    /// Held by a bootstrap, join, restore or restart: one runs at a time.
    starting: Mutex<()>,
    /// Each operator command holds a read lock until it is recorded. A restart waits for the write lock.
    pub(crate) commands: Arc<RwLock<()>>,
    /// Set once the directory has been read: before that, the node may be empty or not.
    directory_read: SetOnce<()>,
    stop: CancellationToken,
}

/// A node's ports. They are bound before any step that cannot be undone.
struct Ports {
    /// `None` except in the first Region.
    clients: Option<ReservedPort>,
    peers: TcpListener,
}

impl Supervisor {
    /// Opens and locks the data directory.
    ///
    /// # Errors
    /// As [`DataDirectory::open`].
    pub(crate) fn open(
        config: Config,
        is_first: bool,
        client_port: Arc<ClientPort>,
        clock: Arc<dyn Clock>,
        stop: CancellationToken,
    ) -> Result<Arc<Self>, NodeError> {
        let directory = DataDirectory::open(&config.data_dir)?;
        let member = OnceLock::new();
        let starting = Mutex::new(());
        let directory_read = SetOnce::new();
        let start_failure = std::sync::Mutex::default();
        Ok(Arc::new_cyclic(|me| Self {
            me: me.clone(),
            config: LiveConfig::new(config),
            directory,
            clock,
            is_first,
            client_port,
            member,
            is_migrating: AtomicBool::new(false),
            start_failure,
            shares: GivenShares::default(),
            stages: Stages::default(),
            starting,
            commands: Arc::default(),
            directory_read,
            stop,
        }))
    }

    /// The configuration that the node runs with now.
    pub(crate) fn config(&self) -> Arc<Config> {
        self.config.get()
    }

    /// Takes over a reloaded configuration.
    pub(crate) fn reconfigure(&self, config: Config) {
        let has_request_rates = config.limits.request_rates;
        self.config.set(config);
        if let Some(member) = self.member() {
            member.rates.set_enabled(has_request_rates);
        }
    }

    async fn take_ports(&self) -> Result<Ports, NodeError> {
        let clients = if self.is_first { Some(self.client_port.reserve().await?) } else { None };
        Ok(Ports { clients, peers: ports::listen("peers", self.config().listen.peers).await? })
    }

    /// The running member; `None` on an empty or failed node.
    pub(crate) fn member(&self) -> Option<&Arc<Member>> {
        self.member.get()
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

    /// Reports what a recovery on this node keeps and loses.
    pub(crate) async fn plan_recovery(&self) -> Result<(&Arc<Member>, RecoveryPlan), NodeError> {
        // A node that has failed to rejoin starts on its old data once the promoted site is silent. That must not wait for its next retry.
        if matches!(self.start_failure(), Some(StartFailure::Rejoining(_))) {
            self.start_again().await?;
        }
        let member = self.member().ok_or_else(|| NodeError::Refused(self.without_member()))?;
        supersession::reject_second_recovery(member, &self.config()).await?;
        let plan = match member.recovers_from_file() {
            true => abandoned_rejoin::plan(&self.config(), &self.directory, member).await?,
            false => member.plan_recovery().await?,
        };
        let newer_backup_at = inheritance::backup_after(member, &self.config(), plan.last_change_at).await;
        Ok((member, RecoveryPlan { newer_backup_at, ..plan }))
    }

    /// Makes this member continue the cluster alone, from its next start on.
    pub(crate) async fn recover(&self) -> Result<(RecoveryPlan, Incarnation), NodeError> {
        // The recovery overrides only a promotion that is known now. One that the node hears of later wins.
        let known_promotion = self.member().and_then(|member| member.succession.get());
        let (member, plan) = self.plan_recovery().await?;
        member.claim_recovery(&plan.answering).await?;
        supersession::announce_recovery(member, &self.config()).await.inspect_err(|_| member.recovery.withdraw())?;

        // The lock keeps a promotion from being recorded between the two writes.
        let _fencing = member.fencing.lock().await;
        let abandoned = member.recovers_from_file().then_some(member.identity.incarnation);
        if abandoned.is_some() {
            kept_history::keep_partial_database(member).await?;
        }
        let incarnation = recovery::decide(&self.directory, abandoned)?;
        if let Some(promotion) = known_promotion {
            succession::write(self.directory.root(), promotion, succession::Next::Recover)?;
        }
        Ok((plan, incarnation))
    }

    fn interrupted_bootstrap(&self) -> NodeError {
        let reason = "cluster bootstrap was interrupted: move the data aside as in the runbook, and start again";
        NodeError::DataDirectory { path: self.directory.root().to_owned(), reason: reason.to_owned() }
    }

    fn serve_member(&self, member: Arc<Member>, port: Option<ReservedPort>) {
        self.adopt(&member);
        self.start_services(member, port);
    }

    /// The migration needs a majority. Meanwhile the node responds to its operator, who may have to recover the cluster.
    fn serve_after_migration(&self, member: Arc<Member>, port: Option<ReservedPort>) {
        self.is_migrating.store(true, Ordering::Release);
        self.adopt(&member);
        let this = self.me.clone();
        let stop = self.stop.clone();
        let tasks = member.tasks.clone();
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

    /// Makes `member` this node's member, and connects its restart signal and its status.
    fn adopt(&self, member: &Arc<Member>) {
        assert!(self.member.set(member.clone()).is_ok(), "one start at a time makes one member");
        shares_mac::store_mac_keys_later(&member.state, shares_mac::given_mac_keys(member, &self.shares));
        self.shares.forget();

        let restart = member.restart.clone();
        let stop = self.stop.clone();
        let commands = self.commands.clone();
        tokio::spawn(self.stop.clone().run_until_cancelled_owned(async move {
            restart.cancelled().await;
            // Let running operator commands be recorded, and their responses be sent.
            drop(tokio::time::timeout(limits::RESTART_COMMANDS_TIMEOUT, commands.write()).await);
            tokio::time::sleep(limits::RESTART_PAUSE).await;
            stop.cancel();
        }));

        let this = self.me.clone();
        let _ = member.status.set(Box::new(move || this.upgrade().map(|supervisor| supervisor.status())));
    }

    fn start_services(&self, member: Arc<Member>, port: Option<ReservedPort>) {
        let host = self.host_of(&member);
        let host = Host { replica: WithStandby::wrap(host.replica, &member), ..host };
        let regions = self.client_port.other_regions();
        let recorder = self.client_port.recorder();
        recorder.add(self.config().region(), member.audit.clone());

        closure::leader::start(&member, recorder.clone(), self.is_first);
        let (served, mut jobs) =
            services::start(host, (regions.clone(), self.client_port.gateway.clone()), &member, recorder, &self.config);
        dependents::accept_questions(&member, &mut jobs);
        background::start(&member, &self.config, jobs);
        member.tasks.spawn(deliver::run(member.state.clone(), served.cloudtrail.clone(), self.config().region()));
        identity_copy::start(&member, regions);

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

        // The first Region has the identities. `before` adds its read barrier to this Region's.
        let home = Arc::new(self.client_port.home.clone());
        let replica = home.before(host.replica);
        Host { replica, authority: Authority::new(home, soft_policies::policies(&self.config())), ..host }
    }

    /// The first step of the shutdown. Waits for a bootstrap or join under way: an interrupted one leaves a useless directory.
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
    async fn a_node_is_not_called_empty_before_its_directory_is_read() {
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
