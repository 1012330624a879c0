//! Write downtime: after a kill of the leader, compared with etcd, and during a transfer of leadership.

use crate::etcd::Etcd;
use crate::report::{Report, median, worst};
use anyhow::{Context, Result, bail};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use proto::ssm::v1::{ParameterType, PutParameterRequest};
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tests::{Cluster, metrics, series};
use tokio::task::JoinHandle;

const HEAD: &str = "| event | median, ms | worst, ms |\n| --- | ---: | ---: |";
/// Interval between the attempts of the probe. They overlap, so an attempt that waits for a dead leader does not delay
/// the others.
const PROBE_EVERY: Duration = Duration::from_millis(10);
/// Timeout of an attempt. Its caller then makes another one.
const ATTEMPT_MAX: Duration = Duration::from_secs(3);
/// Timeout of a trial.
const TRIAL_MAX: Duration = Duration::from_secs(30);
/// Closed-loop writers that run in parallel to the probe.
const WRITERS: usize = 8;
/// Time that the probe runs before and after a transfer.
const TRANSFER_MARGIN: Duration = Duration::from_millis(500);
/// Time that the probe runs without a transfer. It shows other delays of writes, mainly by the disk.
const BASELINE_TIME: Duration = Duration::from_millis(1_000);

/// Kills the leader repeatedly, alternately in this cluster and in an etcd.
pub(crate) async fn leader_kill(report: &mut Report) -> Result<()> {
    let mut cluster = Cluster::start()?;
    let mut etcd = Etcd::start().await?;
    let mut downtimes = Vec::new();
    let mut etcd_downtimes = Vec::new();
    let mut election_delays = Vec::new();
    for trial in 0..report.trials() {
        let (downtime, election_delay) = kill_lockstep_leader(&mut cluster, trial).await?;
        downtimes.push(downtime);
        election_delays.push(election_delay);
        etcd_downtimes.push(kill_etcd_leader(&mut etcd).await?);
    }

    add_row(report, "kill -9 of the leader", downtimes);
    add_row(report, "of that, until the election begins", election_delays);
    add_row(report, "kill -9 of etcd's leader, at its defaults", etcd_downtimes);
    Ok(())
}

/// Transfers leadership repeatedly, and measures the longest time without an acknowledged write.
pub(crate) async fn transfer(report: &mut Report) -> Result<()> {
    let cluster = Cluster::start()?;
    let mut gaps = Vec::new();
    let mut baseline_gaps = Vec::new();
    for _ in 0..report.trials() {
        // Start each trial when all nodes have applied the same entries.
        cluster.wait_level()?;
        let leader = cluster.wait_leader()?;
        let client = cluster.client((leader + 1) % 3);
        let writing = client.clone();
        let load = Load::start(move |_| put(writing.clone()));

        // The baseline: the longest gap under the same load, without a transfer.
        let probing = client.clone();
        let probe = Probe::start(move || put(probing.clone()));
        tokio::time::sleep(BASELINE_TIME).await;
        baseline_gaps.push(probe.longest_gap().await?);

        // The longest gap around a transfer.
        let probe = Probe::start(move || put(client.clone()));
        tokio::time::sleep(TRANSFER_MARGIN).await;
        tokio::task::block_in_place(|| cluster.operator(leader, &["transfer"]))?;
        tokio::time::sleep(TRANSFER_MARGIN).await;
        gaps.push(probe.longest_gap().await?);

        load.stop().await;
        if cluster.wait_leader()? == leader {
            bail!("leadership was not handed over");
        }
    }

    add_row(report, "a planned transfer", gaps);
    add_row(report, "no transfer", baseline_gaps);
    Ok(())
}

fn add_row(report: &mut Report, event: &str, seconds: Vec<f64>) {
    let worst_ms = worst(&seconds) * 1e3;
    let median_ms = median(seconds) * 1e3;
    report.line(HEAD, format!("| {event} | {median_ms:.0} | {worst_ms:.0} |"));
}

/// Kills Lockstep's leader. Returns the seconds until the next acknowledged write, and until the election begins.
async fn kill_lockstep_leader(cluster: &mut Cluster, trial: usize) -> Result<(f64, f64)> {
    cluster.wait_level()?;
    let leader = cluster.wait_leader()?;
    // Alternates between the two survivors.
    let number = (leader + 1 + trial % 2) % 3;
    let survivor = cluster.client_at(number);
    let endpoint = cluster.zones()[number].metrics.clone();
    put(survivor.clone()).await?;
    let before = term(&endpoint).await?;

    let clients = [1, 2].map(|next| cluster.client_at((leader + next) % 3));
    let load = Load::start(move |n| put(clients[n % 2].clone()));

    let begun = Instant::now();
    cluster.kill(leader)?;
    let seconds =
        tokio::try_join!(first_success(begun, || put(survivor.clone())), last_in_term(begun, &endpoint, before));

    load.stop().await;
    cluster.run(leader)?;
    cluster.wait_ready(leader)?;
    seconds
}

async fn term(endpoint: &str) -> Result<f64> {
    series(&metrics(endpoint).await?, "lockstep_raft_term")
}

/// Returns the last time at which a survivor was seen in the killed leader's term. No write can succeed until then.
async fn last_in_term(begun: Instant, endpoint: &str, before: f64) -> Result<f64> {
    let mut seen = Duration::ZERO;
    while seen < TRIAL_MAX {
        let polled_at = begun.elapsed();
        if term(endpoint).await? > before {
            return Ok(seen.as_secs_f64());
        }
        seen = polled_at;
        tokio::time::sleep(PROBE_EVERY).await;
    }
    bail!("no election within {TRIAL_MAX:?}")
}

/// Kills etcd's leader. Returns the seconds until the next acknowledged write.
async fn kill_etcd_leader(etcd: &mut Etcd) -> Result<f64> {
    let leader = etcd.wait_leader().await?;
    let survivors = [(leader + 1) % 3, (leader + 2) % 3];
    let calls = survivors.map(|member| etcd.put_at(member));
    let probe = calls[0].clone();
    send(probe.clone()).await?;
    let load = Load::start(move |n| send(calls[n % 2].clone()));

    let begun = Instant::now();
    etcd.kill(leader)?;
    let seconds = first_success(begun, || send(probe.clone())).await;

    load.stop().await;
    etcd.run(leader).await?;
    seconds
}

async fn send(call: crate::etcd::Put) -> Result<()> {
    call.send().await.map(drop)
}

/// Writes a parameter.
pub(crate) async fn put(client: client::Client) -> Result<()> {
    let mut request = PutParameterRequest {
        name: Some("/failover".into()),
        value: Some("v".into()),
        overwrite: Some(true),
        ..Default::default()
    };
    request.set_type(ParameterType::String);
    client.ssm().put_parameter(request).await?;
    Ok(())
}

/// Returns the time from `begun` to the first success. Attempts begin one after the other, without waiting for the
/// results of earlier ones.
async fn first_success<F: Future<Output = Result<()>>>(begun: Instant, attempt: impl Fn() -> F) -> Result<f64> {
    let mut in_flight = FuturesUnordered::new();
    let mut ticks = tokio::time::interval(PROBE_EVERY);
    while begun.elapsed() < TRIAL_MAX {
        tokio::select! {
            _ = ticks.tick() => in_flight.push(tokio::time::timeout(ATTEMPT_MAX, attempt())),
            Some(Ok(Ok(()))) = in_flight.next() => return Ok(begun.elapsed().as_secs_f64()),
        }
    }
    bail!("no success within {TRIAL_MAX:?}")
}

/// Writers that continue after failures.
struct Load {
    stop: Arc<AtomicBool>,
    writers: Vec<JoinHandle<()>>,
}

impl Load {
    /// Starts the writers. `attempt` runs one attempt of the `n`th writer.
    fn start<F: Future<Output = Result<()>> + Send>(attempt: impl Fn(usize) -> F + Send + Sync + 'static) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let attempt = Arc::new(attempt);
        let writer = |n| {
            let stopped = Arc::clone(&stop);
            let attempt = Arc::clone(&attempt);
            tokio::spawn(async move {
                while !stopped.load(Ordering::Relaxed) {
                    let attempted = tokio::time::timeout(ATTEMPT_MAX, attempt(n)).await;
                    if !matches!(attempted, Ok(Ok(()))) {
                        tokio::time::sleep(PROBE_EVERY).await;
                    }
                }
            })
        };
        let writers = (0..WRITERS).map(writer).collect();
        Self { stop, writers }
    }

    async fn stop(self) {
        self.stop.store(true, Ordering::Relaxed);
        for writer in self.writers {
            writer.await.expect("a writer does not panic");
        }
    }
}

/// Starts a write every [`PROBE_EVERY`] without waiting for earlier ones, and records when each is acknowledged.
struct Probe {
    stop: Arc<AtomicBool>,
    task: JoinHandle<Vec<Instant>>,
}

impl Probe {
    fn start<F: Future<Output = Result<()>> + Send>(attempt: impl Fn() -> F + Send + 'static) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&stop);
        let task = tokio::spawn(async move {
            let mut in_flight = FuturesUnordered::new();
            let mut acknowledged = Vec::new();
            let mut ticks = tokio::time::interval(PROBE_EVERY);
            while !stopped.load(Ordering::Relaxed) {
                tokio::select! {
                    _ = ticks.tick() => in_flight.push(attempt()),
                    Some(done) = in_flight.next() => acknowledged.extend(done.ok().map(|()| Instant::now())),
                }
            }
            acknowledged
        });
        Self { stop, task }
    }

    /// Returns the longest time between two acknowledgements, in seconds.
    async fn longest_gap(self) -> Result<f64> {
        self.stop.store(true, Ordering::Relaxed);
        let acknowledged = self.task.await?;
        let gaps = acknowledged.windows(2).map(|pair| (pair[1] - pair[0]).as_secs_f64());
        gaps.max_by(f64::total_cmp).context("nothing was acknowledged")
    }
}
