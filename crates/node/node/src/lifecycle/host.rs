//! The nodes of a process: one supervisor for each Region, behind one clients' port. A server cluster serves one Region. A
//! development cluster may serve several, each with its own data directory, keyring, Raft group and admin socket.

use crate::base::messages::v1::ReloadResponse;
use crate::lifecycle::ports::client_port::ClientPort;
use crate::lifecycle::supervisor::Supervisor;
use crate::{Config, ConfigError, Hosted, NodeError};
use futures::future::{join_all, try_join_all};
use node_base::problems::Found;
use state_machine::Clock;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// Every node of a process.
pub(crate) struct Host {
    nodes: Mutex<Nodes>,
    /// The file of the configuration.
    pub(crate) config_path: Option<PathBuf>,
    pub(crate) client_port: Arc<ClientPort>,
    clock: Arc<dyn Clock>,
    stop: CancellationToken,
    /// Admin sockets and the metrics port: they are served until the nodes have stopped.
    pub(crate) tasks: TaskTracker,
    /// Cancelled when the nodes have ended.
    pub(crate) ended: CancellationToken,
}

/// The configuration, and a supervisor for each of its Regions, in the same order; never empty.
struct Nodes {
    config: Config,
    supervisors: Vec<Arc<Supervisor>>,
    /// How many of them were in the configuration when the process started.
    initial_count: usize,
}

impl Nodes {
    /// The configuration with the seals that unseal the node now: an operator may have migrated them.
    fn running(&self) -> Config {
        // Index 0 is the first Region.
        let seal = self.supervisors[0].member().map_or_else(|| self.config.seal.clone(), |member| member.seals());
        Config { seal, ..self.config.clone() }
    }
}

impl Host {
    /// Opens the data directory of every Region.
    ///
    /// # Errors
    /// As [`crate::DataDirectory::open`].
    pub(crate) fn open(
        config: Config,
        path: Option<&Path>,
        clock: Arc<dyn Clock>,
        stop: &CancellationToken,
    ) -> Result<Self, NodeError> {
        let client_port = ClientPort::new(config.clone(), clock.clone())?;
        config.regions.iter().for_each(|hosted| client_port.region_requests.set_starting(&hosted.region, true));
        let open = |(position, config)| {
            Supervisor::open(config, position == 0, client_port.clone(), clock.clone(), stop.clone())
        };
        let supervisors: Vec<_> =
            config.of_each_region().into_iter().enumerate().map(open).collect::<Result<_, _>>()?;
        let nodes = Mutex::new(Nodes { config, initial_count: supervisors.len(), supervisors });
        let tasks = TaskTracker::new();
        let ended = CancellationToken::new();
        Ok(Self { nodes, config_path: path.map(Path::to_owned), client_port, clock, stop: stop.clone(), tasks, ended })
    }

    /// The supervisor of each Region, the first Region's first.
    pub(crate) fn supervisors(&self) -> Vec<Arc<Supervisor>> {
        self.nodes().supervisors.clone()
    }

    /// The configuration that the process runs with now.
    pub(crate) fn config(&self) -> Config {
        self.nodes().running()
    }

    /// Takes over the options of `file` that need no restart: all of them, or none.
    ///
    /// # Errors
    /// If they do not fit the options that stay.
    pub(crate) fn reload(&self, file: &Config) -> Result<ReloadResponse, ConfigError> {
        let mut nodes = self.nodes();
        let running = nodes.running();
        let changed_policies = self.client_port.has_other_policies(file)?.then(|| "endpoints.policy".to_owned());

        nodes.config = running.reloaded(file)?;
        for (supervisor, region_config) in nodes.supervisors.iter().zip(nodes.config.of_each_region()) {
            supervisor.reconfigure(region_config);
        }
        self.client_port.reconfigure(file)?;
        Ok(ReloadResponse {
            reloaded: running.differences(&nodes.config),
            need_restart: nodes.config.differences(file).into_iter().chain(changed_policies).collect(),
            warnings: Vec::new(),
        })
    }

    /// The problems of all Regions. Of each kind, that of the first Region that has one.
    pub(crate) fn problems(&self) -> Found {
        // In reverse, because a later entry of the map replaces an earlier one.
        self.supervisors().iter().rev().flat_map(|supervisor| supervisor.problems()).collect()
    }

    fn nodes(&self) -> MutexGuard<'_, Nodes> {
        self.nodes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts the nodes in the data directories.
    ///
    /// # Errors
    /// When a member cannot start, and waiting would not help.
    pub(crate) async fn restart(&self) -> Result<(), NodeError> {
        try_join_all(self.supervisors().iter().map(|supervisor| supervisor.restart())).await.map(drop)
    }

    /// Opens the data directory of one more Region. `None` when the process has that Region.
    ///
    /// # Errors
    /// When this is not a development cluster, or the Region shares a directory or a port with another one.
    pub(crate) fn add_region(&self, hosted: Hosted) -> Result<Option<Arc<Supervisor>>, NodeError> {
        let mut nodes = self.nodes();
        if nodes.supervisors.iter().any(|supervisor| supervisor.config().region == hosted.region) {
            return Ok(None);
        }

        let config = nodes.config.with_region(hosted).map_err(|cause| NodeError::Refused(cause.to_string()))?;
        let region_config = config.of_each_region().pop().expect("the Region that was added");
        let client_port = self.client_port.clone();
        let clock = self.clock.clone();
        let supervisor = Supervisor::open(region_config, false, client_port, clock, self.stop.clone())?;

        self.client_port.region_requests.set_starting(&supervisor.config().region, true);
        nodes.supervisors.push(supervisor.clone());
        nodes.config = config;
        Ok(Some(supervisor))
    }

    /// Forgets a Region that did not start.
    pub(crate) fn remove_region(&self, region: &str) {
        let mut nodes = self.nodes();
        nodes.supervisors.retain(|supervisor| supervisor.config().region != region);
        nodes.config.regions.retain(|hosted| hosted.region != region);
        self.client_port.region_requests.set_starting(region, false);
    }

    /// Why this process should get no requests; `None` when it is ready. A Region that starts on first use counts once it is
    /// served.
    pub(crate) fn unready(&self) -> Option<String> {
        let (supervisors, initial_count) = {
            let nodes = self.nodes();
            (nodes.supervisors.clone(), nodes.initial_count)
        };

        for (index, supervisor) in supervisors.iter().enumerate() {
            let region = supervisor.config().region.clone();
            let was_added_later = index >= initial_count;
            if was_added_later && !self.client_port.region_requests.is_served(&region) {
                continue;
            }
            if let Some(reason) = supervisor.unready() {
                return Some(if supervisors.len() == 1 { reason } else { format!("{region}: {reason}") });
            }
        }
        None
    }

    /// Stops the nodes of this process. The loop in `serve` then starts them again.
    pub(crate) fn stop(&self) {
        self.stop.cancel();
    }

    /// Turns unready, hands leadership over, and serves for `delay`: load balancers send new clients until they notice.
    pub(crate) async fn serve_unready(&self, delay: Duration) {
        if delay.is_zero() || self.client_port.closed().is_some() {
            return;
        }

        tracing::info!(seconds = delay.as_secs(), "serving until the shutdown delay ends");
        let supervisors = self.supervisors();
        join_all(supervisors.iter().map(|supervisor| supervisor.drain())).await;
        tokio::time::sleep(delay).await;
    }

    /// Stops everything: hands leadership over, then closes the clients' port, then ends Raft and the peers' ports.
    pub(crate) async fn end(&self) {
        let supervisors = self.supervisors();
        join_all(supervisors.iter().map(|supervisor| supervisor.drain())).await;
        self.client_port.close().await;
        join_all(supervisors.iter().map(|supervisor| supervisor.end())).await;
        self.ended.cancel();
        self.tasks.close();
        self.tasks.wait().await;
    }
}
