//! The load: twelve clients with one call at a time each, on keys, aliases, parameters, secrets and folders.
//!
//! Six clients are pinned to one node each. Four know all nodes. Two retry as AWS SDKs do. After a call with an unknown
//! outcome, a new client continues, and only reads until it gets a response. So a long fault leaves few writes with an
//! unknown effect.

use super::grpc_caller::{GrpcCaller, TOO_SLOW};
use super::history::{Call, History, Outcome, Resource};
use super::resource_pool::{ALIAS_TARGETS, Kind, Plan, ResourcePool};
use super::sdk_caller::SdkCaller;
use crate::Cluster;
use anyhow::{Context as _, Result};
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio::time::{Instant, MissedTickBehavior};

/// Resources of gRPC clients.
const EVERYTHING: [Kind; 5] = [Kind::Key, Kind::Alias, Kind::Parameter, Kind::Secret, Kind::Folder];
/// Resources of clients that retry as SDKs do.
const RETRIED: [Kind; 2] = [Kind::Parameter, Kind::Folder];

/// Options of the load.
#[derive(Debug, Clone)]
pub struct LoadOptions {
    /// Number of clients.
    pub clients: usize,
    /// Maximum number of calls per second, over all clients.
    pub rate: u32,
    /// Timeout of a call. After it the outcome is unknown.
    pub timeout: Duration,
    /// Timeout of a call of a pinned client. It is shorter, so that the client calls a silent node again during the
    /// fault. A late response to an early call proves nothing.
    pub pinned_timeout: Duration,
    /// Error codes that are not violations.
    pub may_fail: Vec<&'static str>,
}

impl Default for LoadOptions {
    fn default() -> Self {
        let may_fail = vec!["ThrottlingException", "LimitExceededException", TOO_SLOW];
        let timeout = Duration::from_secs(5);
        let pinned_timeout = Duration::from_secs(3);
        Self { clients: 12, rate: 500, timeout, pinned_timeout, may_fail }
    }
}

/// A running load.
pub struct Load {
    pool: Arc<ResourcePool>,
    stop: Arc<AtomicBool>,
    clients: Vec<JoinHandle<()>>,
}

/// A client.
struct Worker {
    pool: Arc<ResourcePool>,
    history: Arc<History>,
    stop: Arc<AtomicBool>,
    rng: StdRng,
    /// The node to which it is pinned.
    node: Option<usize>,
    caller: Caller,
    interval: Duration,
}

enum Caller {
    Grpc(GrpcCaller),
    Sdk(SdkCaller),
}

impl Load {
    /// Creates the keys for aliases and starts the clients.
    pub async fn start(cluster: &Cluster, options: &LoadOptions, seed: u64, history: Arc<History>) -> Result<Self> {
        let pool = Arc::new(ResourcePool::new(format!("canary-{seed:016x}")));
        let stop = Arc::new(AtomicBool::new(false));

        let first = GrpcCaller { client: cluster.client(0), timeout: options.timeout };
        for target in ALIAS_TARGETS {
            let created = first.create_key(&pool).await.context("a key for the aliases")?;
            anyhow::ensure!(created == target, "the first keys are for aliases");
        }

        let interval = Duration::from_secs(1) * u32::try_from(options.clients)? / options.rate;
        let worker = |number: usize| {
            let nodes = cluster.members().count();
            let caller = |client, timeout| Caller::Grpc(GrpcCaller { client, timeout });
            let (node, caller) = match number % 12 {
                pinned @ 0..6 => {
                    let node = cluster.pinned_node(pinned);
                    (Some(node), caller(cluster.client_at(node), options.pinned_timeout))
                }
                10 | 11 => (None, Caller::Sdk(SdkCaller::new(cluster, number % nodes, options.timeout))),
                _ => (None, caller(cluster.client(number % nodes), options.timeout)),
            };
            Worker {
                pool: Arc::clone(&pool),
                history: Arc::clone(&history),
                stop: Arc::clone(&stop),
                rng: StdRng::seed_from_u64(seed ^ (number as u64 + 1)),
                node,
                caller,
                interval,
            }
        };

        let clients = (0..options.clients).map(|number| tokio::spawn(worker(number).work())).collect();
        Ok(Self { pool, stop, clients })
    }

    /// Its resources.
    pub fn pool(&self) -> &Arc<ResourcePool> {
        &self.pool
    }

    /// Stops the clients after their pending calls.
    pub async fn stop(self) -> Result<Arc<ResourcePool>> {
        self.stop.store(true, Ordering::Relaxed);
        for client in self.clients {
            client.await.context("a client panicked")?;
        }
        Ok(self.pool)
    }
}

impl Worker {
    async fn work(mut self) {
        let mut ticks = tokio::time::interval_at(Instant::now() + self.interval, self.interval);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut client = self.history.new_client();
        let mut only_reads = false;
        while !self.stop.load(Ordering::Relaxed) {
            ticks.tick().await;
            let kinds: &[Kind] = if matches!(self.caller, Caller::Sdk(_)) { &RETRIED } else { &EVERYTHING };
            match self.pool.plan(&mut self.rng, kinds, only_reads) {
                Plan::Create(slot_index, kind) => self.create(slot_index, kind).await,
                Plan::Call(slot_index, resource, call) => {
                    let pending = self.history.invoke(client, self.node, resource, call.clone());
                    let outcome = self.call(resource, &call).await;
                    only_reads = matches!(outcome, Outcome::Unknown(_));
                    self.pool.learn(slot_index, resource, &call, &outcome);
                    self.history.end(pending, outcome);
                    if only_reads {
                        client = self.history.new_client();
                    }
                }
            }
        }
    }

    async fn call(&mut self, resource: Resource, call: &Call) -> Outcome {
        let chance = self.rng.random();
        match &mut self.caller {
            Caller::Grpc(caller) => caller.call(&self.pool, resource, call, chance).await,
            Caller::Sdk(sdk) => {
                let invocation = format!("{:032x}", self.rng.random::<u128>());
                sdk.call(&self.pool, resource, call, &invocation).await
            }
        }
    }

    /// Creates a key, a secret or a folder. It is not used if its creation was not acknowledged.
    async fn create(&mut self, slot_index: usize, kind: Kind) {
        let Caller::Grpc(caller) = &self.caller else {
            // An SDK leaves it to the next client.
            return self.pool.finish_creation(slot_index, None);
        };
        let created = match kind {
            Kind::Key => caller.create_key(&self.pool).await.map(Resource::Key),
            _ => {
                let number = self.pool.next(kind);
                let resource = if kind == Kind::Folder { Resource::Folder(number) } else { Resource::Secret(number) };
                caller.create_secret(&self.pool, number).await.map(|()| resource)
            }
        };
        self.pool.finish_creation(slot_index, created.ok());
    }
}
