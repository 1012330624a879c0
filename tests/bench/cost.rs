//! The cost of a load for the processes that serve it: processor time, context switches, and how many calls share a
//! read round or an fsync. Unlike a throughput, processor time per call does not depend on the speed of the load
//! generator.

use crate::h2load;
use crate::report::median;
use anyhow::{Context, Result, ensure};
use std::collections::BTreeMap;
use std::future::Future;
use std::path::Path;
use std::time::{Duration, Instant};
use tests::{Cluster, metrics, series};

/// Linux counts processor time in hundredths of a second, whatever the kernel's own clock is.
const TICKS_PER_SECOND: f64 = 100.0;

const READ_ROUND_CALLERS: &str = "lockstep_raft_read_round_callers_sum";
const READ_ROUNDS: &str = "lockstep_raft_read_round_callers_count";
/// Stands in for the number of synced entries, because each node applies the entries that it has synced.
const APPLIED_ENTRIES: &str = "lockstep_raft_applied_total";
/// The count of this histogram is the number of fsyncs. Its sum counts batches, not entries.
const FSYNCS: &str = "lockstep_store_appends_per_sync_count";

/// Counter of calls between nodes.
const PEER_CALLS: &str = "lockstep_raft_peer_calls_total";

/// Gauge that is 1 on the leader.
const IS_LEADER: &str = "lockstep_raft_is_leader";

/// The processes that serve a load.
pub(crate) struct Servers {
    pids: Vec<u32>,
    /// The endpoints of their metrics, in the same order. Empty for a baseline.
    metrics: Vec<String>,
}

/// The cost of a load.
#[derive(Debug, Clone, Default)]
pub(crate) struct Cost {
    /// Completed calls per second.
    pub(crate) rate: f64,
    /// Processor time of all servers per call, in microseconds.
    pub(crate) cpu_us: f64,
    /// The leader's part of it. `None` for a baseline, and if the leader changed.
    pub(crate) leader_us: Option<f64>,
    /// Context switches of all servers per call.
    pub(crate) switches: f64,
    /// Calls between nodes per call.
    peer_calls: f64,
    /// The average number of reads that share one confirmation by a quorum. `None` without such reads.
    callers_per_read_round: Option<f64>,
    /// `None` without an fsync.
    entries_per_fsync: Option<f64>,
}

/// The resources that the servers have used since their start.
#[derive(Default)]
struct Usage {
    /// Processor time of each server.
    ticks: Vec<f64>,
    /// The leader's position among the servers.
    leader: Option<usize>,
    switches: f64,
    peer_calls: f64,
    read_rounds: Batches,
    fsyncs: Batches,
    /// Failed calls, by their series in the metrics. Over gRPC, h2load sees HTTP 200 for them.
    failed: BTreeMap<String, f64>,
}

/// Counters of batched work.
#[derive(Default)]
struct Batches {
    count: f64,
    items: f64,
}

impl Batches {
    /// Returns the average number of items in the batches since `before`. `None` if there was no batch.
    fn average_size_since(&self, before: &Self) -> Option<f64> {
        let count = self.count - before.count;
        (count > 0.0).then(|| (self.items - before.items) / count)
    }
}

impl Servers {
    /// Returns the running nodes of a cluster.
    pub(crate) fn of(cluster: &Cluster) -> Self {
        let endpoints = cluster.members().map(|number| cluster.zones()[number].metrics.clone());
        let runs = |(pid, _): &(u32, String)| Path::new(&format!("/proc/{pid}")).exists();
        let (pids, metrics) = cluster.pids().into_iter().zip(endpoints).filter(runs).unzip();
        Self { pids, metrics }
    }

    /// Returns the processes of a baseline, such as etcd, that lacks Lockstep's metrics.
    pub(crate) fn baseline(pids: Vec<u32>) -> Self {
        Self { pids, metrics: Vec::new() }
    }

    /// Returns the processor time of all servers since their start.
    pub(crate) fn processor_seconds(&self) -> Result<f64> {
        Ok(self.pids.iter().map(|pid| processor_ticks(*pid)).sum::<Result<f64>>()? / TICKS_PER_SECOND)
    }

    /// Runs a load that returns its number of completed calls.
    pub(crate) async fn cost(&self, load: impl Future<Output = Result<u64>>) -> Result<Cost> {
        self.cost_with_tail(load, Duration::ZERO).await
    }

    /// Like [`Self::cost`], and includes the work that the servers do within `tail` after the last response.
    pub(crate) async fn cost_with_tail(&self, load: impl Future<Output = Result<u64>>, tail: Duration) -> Result<Cost> {
        let before = self.usage().await?;
        let begun = Instant::now();
        let calls = load.await?;
        let seconds = begun.elapsed().as_secs_f64();
        tokio::time::sleep(tail).await;
        let after = self.usage().await?;

        ensure!(calls > 0, "no call was answered");
        let failed = after.failed.values().sum::<f64>() - before.failed.values().sum::<f64>();
        // h2load aborts the calls in flight when its time ends, so that many failures are expected.
        ensure!(failed <= h2load::CALLS_IN_FLIGHT, "calls failed: {:?}, before: {:?}", after.failed, before.failed);

        let calls = calls as f64;
        let cpu_us = |n: usize| (after.ticks[n] - before.ticks[n]) / TICKS_PER_SECOND * 1e6 / calls;
        Ok(Cost {
            rate: calls / seconds,
            cpu_us: (0..self.pids.len()).map(cpu_us).sum(),
            leader_us: after.leader.filter(|_| before.leader == after.leader).map(cpu_us),
            switches: (after.switches - before.switches) / calls,
            peer_calls: (after.peer_calls - before.peer_calls) / calls,
            callers_per_read_round: after.read_rounds.average_size_since(&before.read_rounds),
            entries_per_fsync: after.fsyncs.average_size_since(&before.fsyncs),
        })
    }

    async fn usage(&self) -> Result<Usage> {
        let mut usage = Usage::default();
        for pid in &self.pids {
            usage.ticks.push(processor_ticks(*pid)?);
            usage.switches += context_switches(*pid)?;
        }

        for (n, endpoint) in self.metrics.iter().enumerate() {
            let page = metrics(endpoint).await?;
            if series(&page, IS_LEADER).is_ok_and(|value| value > 0.0) {
                usage.leader = Some(n);
            }
            // A single node sends none.
            usage.peer_calls += series(&page, PEER_CALLS).unwrap_or_default();

            let requests = page.lines().filter(|line| line.starts_with("lockstep_requests_total{"));
            for line in requests.filter(|line| !line.contains("code=\"OK\"")) {
                let (series, count) = line.rsplit_once(' ').context("a series has a value")?;
                *usage.failed.entry(series.to_owned()).or_default() += count.parse::<f64>()?;
            }

            // The metrics have a histogram only after its first observation.
            usage.read_rounds.items += series(&page, READ_ROUND_CALLERS).unwrap_or_default();
            usage.read_rounds.count += series(&page, READ_ROUNDS).unwrap_or_default();
            usage.fsyncs.items += series(&page, APPLIED_ENTRIES).unwrap_or_default();
            usage.fsyncs.count += series(&page, FSYNCS).unwrap_or_default();
        }
        Ok(usage)
    }
}

impl Cost {
    /// Returns the median of each figure over several rounds.
    pub(crate) fn median(rounds: &[Self]) -> Self {
        let of = |figure: fn(&Self) -> f64| median(rounds.iter().map(figure).collect());
        let median_if_any = |figure: fn(&Self) -> Option<f64>| {
            let counted: Vec<f64> = rounds.iter().filter_map(figure).collect();
            (!counted.is_empty()).then(|| median(counted))
        };
        Self {
            rate: of(|cost| cost.rate),
            cpu_us: of(|cost| cost.cpu_us),
            leader_us: median_if_any(|cost| cost.leader_us),
            switches: of(|cost| cost.switches),
            peer_calls: of(|cost| cost.peer_calls),
            callers_per_read_round: median_if_any(|cost| cost.callers_per_read_round),
            entries_per_fsync: median_if_any(|cost| cost.entries_per_fsync),
        }
    }

    /// Returns the counts that explain the processor time.
    pub(crate) fn counts(&self) -> String {
        let mut parts = vec![format!("{:.1} context switches per call", self.switches)];
        if self.peer_calls > 0.0 {
            parts.push(format!("{:.2} calls between nodes per call", self.peer_calls));
        }
        if let Some(callers) = self.callers_per_read_round {
            parts.push(format!("{callers:.1} callers per read round"));
        }
        if let Some(entries) = self.entries_per_fsync {
            parts.push(format!("{entries:.1} entries per fsync"));
        }
        parts.join(", ")
    }
}

/// Returns the processor time of all threads since the start of the process, in user and system mode.
fn processor_ticks(pid: u32) -> Result<f64> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).context("a server that runs")?;
    // The program's name is in parentheses and may contain spaces. utime and stime are fields 14 and 15, and the state
    // is field 3.
    let fields = stat.rsplit_once(") ").context("stat names the program")?.1;
    let ticks = fields.split(' ').skip(11).take(2).map(|ticks| ticks.parse::<f64>());
    Ok(ticks.sum::<Result<f64, _>>()?)
}

/// Returns the resident memory of a process, in MiB.
pub(crate) fn resident_mib(pid: u32) -> Result<f64> {
    memory_mib(pid, "VmRSS:")
}

/// Returns a field of proc_pid_status(5), in MiB.
pub(crate) fn memory_mib(pid: u32, field: &str) -> Result<f64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
    let line = status.lines().find_map(|line| line.strip_prefix(field)).context("a process has resident memory")?;
    Ok(line.trim_end_matches("kB").trim().parse::<f64>()? / 1024.0)
}

fn context_switches(pid: u32) -> Result<f64> {
    let mut switches = 0.0;
    for thread in std::fs::read_dir(format!("/proc/{pid}/task"))? {
        // A thread may end meanwhile.
        let status = std::fs::read_to_string(thread?.path().join("status")).unwrap_or_default();
        // This also matches `nonvoluntary_ctxt_switches`, so both kinds are counted.
        for line in status.lines().filter(|line| line.contains("voluntary_ctxt_switches")) {
            switches += line.rsplit('\t').next().unwrap_or_default().parse::<f64>()?;
        }
    }
    Ok(switches)
}
