//! A run that is safe in production: the load, the last reads, and a checker that keeps up with both.
//!
//! The caller creates the keys before it, and removes them and everything below the prefix after it.

use crate::checker::incremental::{Checker, Findings};
use crate::history::{History, Record, Resource};
use crate::limits::{BATCH_CALLS, CHECK_INTERVAL, CLIENTS, SECRETS};
use crate::read_back::Reader;
use crate::workload::api_caller::ApiCaller;
use crate::workload::names;
use crate::workload::resource_pool::ResourcePool;
use crate::workload::worker::{Caller, Workers};
use client::Client;
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// The actions of a run on its keys.
pub const KEY_ACTIONS: &[&str] = &[
    "kms:Decrypt",
    "kms:DescribeKey",
    "kms:DisableKey",
    "kms:EnableKey",
    "kms:Encrypt",
    "kms:GenerateDataKey",
    "kms:RotateKeyOnDemand",
];

/// The actions of a run on its parameters.
pub const PARAMETER_ACTIONS: &[&str] =
    &["ssm:DeleteParameter", "ssm:GetParameter", "ssm:GetParameterHistory", "ssm:PutParameter"];

/// The actions of a run on its secrets.
pub const SECRET_ACTIONS: &[&str] = &[
    "secretsmanager:CreateSecret",
    "secretsmanager:DeleteSecret",
    "secretsmanager:DescribeSecret",
    "secretsmanager:GetSecretValue",
    "secretsmanager:ListSecretVersionIds",
    "secretsmanager:PutSecretValue",
    "secretsmanager:UpdateSecretVersionStage",
];

/// The options of a run. Nobody else may change its resources.
#[derive(Clone)]
pub struct Options {
    /// One client for each endpoint: 1 to [`CLIENTS`].
    pub endpoints: Vec<Client>,
    /// An unused prefix. Parameters are `/PREFIX/N`, and secrets `PREFIX/N` with N below [`SECRETS`].
    pub prefix: String,
    /// Enabled keys, which the run disables, enables and rotates. At least one.
    pub keys: Vec<String>,
    /// Another key. It encrypts the SecureStrings and secrets.
    pub value_key: String,
    /// Calls per second, at least 1. Writes have lower limits of their own.
    pub rate: u32,
    /// Timeout of a call. After it the outcome is unknown.
    pub timeout: Duration,
    /// How long a call is retried after the load. Then the run is undecided.
    pub patience: Duration,
    /// Seed of the random choices.
    pub seed: u64,
}

impl Options {
    /// The name of one of the run's resources in the API.
    pub fn name_of(&self, resource: Resource) -> String {
        match resource {
            Resource::Key(number) => self.keys[number as usize].clone(),
            Resource::Alias(number) => names::alias(&self.prefix, number),
            Resource::Parameter(number) => names::parameter(&self.prefix, number),
            Resource::Secret(number) => names::secret(&self.prefix, number % SECRETS),
            Resource::Folder(number) => names::folder(&self.prefix, number),
        }
    }
}

/// Runs the load until `stop`, or until an error such as a denial makes it useless. Then reads everything back.
///
/// `observe` gets each call after its end, in the order of their starts.
///
/// # Panics
/// If an option is outside of its range.
pub async fn run(options: Options, stop: impl Future<Output = ()>, observe: impl FnMut(&Record)) -> Findings {
    let caller = |client: &Client| ApiCaller::new(client.clone(), options.timeout).with_both_protocols();
    run_with(options.endpoints.iter().map(caller).collect(), &options, stop, observe).await
}

/// Like [`run`], with these callers in place of the endpoints.
pub async fn run_with<C: Caller + Clone>(
    callers: Vec<C>,
    options: &Options,
    stop: impl Future<Output = ()>,
    observe: impl FnMut(&Record),
) -> Findings {
    assert!((1..=CLIENTS).contains(&callers.len()), "each endpoint needs a client");
    assert!(!options.keys.is_empty(), "a run needs a key");
    let pool = Arc::new(ResourcePool::for_production(&options.prefix, &options.keys, &options.value_key));
    let history = Arc::new(History::begin());
    let checker = Checker::new(callers.len());
    let interval = Duration::from_secs(1) / options.rate;
    let mut rng = StdRng::seed_from_u64(options.seed);

    let clients = CLIENTS + callers.len();
    let mut workers = Workers::new(Arc::clone(&pool), Arc::clone(&history), interval * clients as u32);
    for (endpoint, caller) in callers.iter().enumerate() {
        workers.spawn_reader(caller.clone(), endpoint, StdRng::from_rng(&mut rng));
    }
    for (endpoint, caller) in callers.iter().enumerate().cycle().take(CLIENTS) {
        workers.spawn(caller.clone(), Some(endpoint), StdRng::from_rng(&mut rng));
    }

    let load_ended = CancellationToken::new();
    let load = async {
        tokio::select! {
            () = stop => {}
            () = wait_for_obstacle(&pool) => {}
        }
        if let Err(cause) = workers.stop().await {
            pool.give_up(format!("a client has failed: {cause}"));
        }
        load_ended.cancel();
    };
    let reader = Reader {
        callers,
        pool: &pool,
        history: &history,
        load_ended: &load_ended,
        interval,
        patience: options.patience,
        rng,
        turns: VecDeque::new(),
    };

    let calls_ended = CancellationToken::new();
    let calls = async {
        // If the reader gives up, the pool has the reason.
        let _ = tokio::join!(load, reader.run());
        calls_ended.cancel();
    };
    let ((), mut findings) = tokio::join!(calls, check(checker, &history, &calls_ended, observe));
    if let Some(obstacle) = pool.obstacle() {
        findings.undecided.insert(0, obstacle.to_owned());
    }

    // A node that cannot decrypt may say no more than this, and a retry at another node would hide it.
    for defect in pool.defects() {
        findings.undecided.push(format!("a node returned an internal error, whose cause is in its log: {defect}"));
    }
    findings
}

async fn wait_for_obstacle(pool: &ResourcePool) {
    while pool.obstacle().is_none() {
        sleep(CHECK_INTERVAL).await;
    }
}

/// Moves the calls from the history to the checker. That has its own thread, so that a search adds to no call's latency.
async fn check(
    mut checker: Checker,
    history: &History,
    calls_ended: &CancellationToken,
    mut observe: impl FnMut(&Record),
) -> Findings {
    let mut unchecked = Vec::new();
    let mut is_last_batch = false;
    while !is_last_batch {
        sleep(CHECK_INTERVAL).await;
        is_last_batch = calls_ended.is_cancelled();
        for record in history.take_ended() {
            observe(&record);
            unchecked.push(record);
        }
        if unchecked.len() < BATCH_CALLS && !is_last_batch {
            continue;
        }

        let records = std::mem::take(&mut unchecked);
        let batch = tokio::task::spawn_blocking(move || {
            records.into_iter().for_each(|record| checker.add(record));
            checker
        });
        checker = batch.await.expect("the checker does not panic");
    }
    tokio::task::spawn_blocking(|| checker.finish()).await.expect("the checker does not panic")
}
