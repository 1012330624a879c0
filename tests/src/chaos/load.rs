//! The load: twelve clients with one call at a time each, on keys, aliases, parameters, secrets and folders.
//!
//! Six clients are pinned to one node each. Four know all nodes. Two retry as AWS SDKs do.

use super::sdk_caller::SdkCaller;
use crate::Cluster;
use anyhow::{Context as _, Result};
use consistency::History;
use consistency::workload::TOO_SLOW;
use consistency::workload::api_caller::ApiCaller;
use consistency::workload::resource_pool::{ALIAS_TARGETS, ResourcePool};
use consistency::workload::worker::Workers;
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use std::sync::Arc;
use std::time::Duration;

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
    workers: Workers,
}

impl Load {
    /// Creates the keys for aliases and starts the clients.
    pub async fn start(cluster: &Cluster, options: &LoadOptions, seed: u64, history: Arc<History>) -> Result<Self> {
        let pool = Arc::new(ResourcePool::new(format!("canary-{seed:016x}")));

        let first = ApiCaller::new(cluster.client(0), options.timeout);
        for target in ALIAS_TARGETS {
            let created = first.create_key(&pool).await.context("a key for the aliases")?;
            anyhow::ensure!(created == target, "the first keys are for aliases");
        }

        let interval = Duration::from_secs(1) * u32::try_from(options.clients)? / options.rate;
        let mut workers = Workers::new(Arc::clone(&pool), history, interval);
        let nodes = cluster.members().count();
        for number in 0..options.clients {
            let rng = StdRng::seed_from_u64(seed ^ (number as u64 + 1));
            match number % 12 {
                pinned @ 0..6 => {
                    let node = cluster.pinned_node(pinned);
                    let caller = ApiCaller::new(cluster.client_at(node), options.pinned_timeout);
                    workers.spawn(caller, Some(node), rng);
                }
                10 | 11 => workers.spawn(SdkCaller::new(cluster, number % nodes, options.timeout), None, rng),
                _ => {
                    let caller = ApiCaller::new(cluster.client(number % nodes), options.timeout);
                    workers.spawn(caller, None, rng);
                }
            }
        }
        Ok(Self { pool, workers })
    }

    /// Its resources.
    pub fn pool(&self) -> &Arc<ResourcePool> {
        &self.pool
    }

    /// Stops the clients after their pending calls.
    pub async fn stop(self) -> Result<Arc<ResourcePool>> {
        self.workers.stop().await.context("a client panicked")?;
        Ok(self.pool)
    }
}
