//! What read replicas cost the leader: per call that a replica serves, and per write. The work of idle nodes is not subtracted.
//! Also what they cost each other.

use crate::cost::{Cost, Servers};
use crate::h2load::Until;
use crate::load::closed_loop;
use crate::report::Report;
use crate::signed::Nodes;
use crate::{encrypt, parameters};
use anyhow::{Context as _, Result};
use futures::future::try_join_all;
use proto::ssm::v1::PutParameterResponse;
use std::path::Path;
use std::time::{Duration, Instant};
use tests::{Cluster, Options};

/// The numbers of replicas with which writes are measured.
const REPLICAS: [usize; 3] = [0, 2, 6];
/// Writes do not wait for replicas. Their work in this time after the last response belongs to the round.
const CATCH_UP: Duration = Duration::from_millis(500);
const NO_STABLE_LEADER: &str = "the leader changed in every round";

/// Measures Encrypt at a replica, PutParameter with each number of replicas, and a replica beside busy ones.
pub(crate) async fn reads_and_writes(report: &mut Report) -> Result<()> {
    reads(report).await?;
    for replicas in REPLICAS {
        writes(report, replicas).await?;
    }
    for replicas in [2, 6] {
        idle_beside_busy(report, replicas).await?;
    }
    Ok(())
}

/// Reports the leader's share of the CPU time while a read replica serves all calls.
async fn reads(report: &mut Report) -> Result<()> {
    let mut cluster = Cluster::start()?;
    let key = encrypt::make_key(&cluster).await?;
    let replica = cluster.add_read_replica()?;
    let servers = Servers::of(&cluster);
    let request = encrypt::at_node(&cluster, replica, &key);

    // Linux counts CPU time in ticks of 10 ms. The leader uses few, so the rounds are twice as long.
    let time = Until::Time(report.round_duration() * 2);
    let mut costs = Vec::new();
    for _ in 0..report.rounds() {
        costs.push(servers.cost(request.send(time)).await?);
    }

    let cost = Cost::median(&costs);
    let percent = 100.0 * cost.leader_us.context(NO_STABLE_LEADER)? / cost.cpu_us;
    report.note(format!(
        "Encrypt 256 B, gRPC, 64 callers at a read replica of 3 voters, 2 cores: the leader has {percent:.1} % of the \
         processor time; {}",
        summary(&cost)?
    ));
    Ok(())
}

/// Reports the cost of writes. Each number of replicas gets a new cluster, so that all begin with the same data.
async fn writes(report: &mut Report, replicas: usize) -> Result<()> {
    let mut cluster = Cluster::start()?;
    for _ in 0..replicas {
        cluster.add_read_replica()?;
    }

    let mut costs = Vec::new();
    for _ in 0..report.rounds() {
        let leader = Nodes::open_at(&cluster, [cluster.wait_leader()?]).await?;
        let calls = leader.calls::<_, PutParameterResponse>(parameters::PUT_PATH, parameters::put_request);
        let load = closed_loop(calls, report.round_duration(), |call| async { call.send().await.map(drop) });
        costs.push(Servers::of(&cluster).cost_with_tail(load, CATCH_UP).await?);
        // Replicas that still lag must not catch up during the next round.
        cluster.wait_level()?;
    }

    report.note(format!(
        "PutParameter String 256 B, gRPC, 64 callers at the leader of 3 voters and {replicas} read replicas, 2 cores: {}",
        summary(&Cost::median(&costs))?
    ));
    Ok(())
}

/// Reports the processor time and audit records of a read replica without calls, while all other read replicas serve Encrypt.
async fn idle_beside_busy(report: &mut Report, replicas: usize) -> Result<()> {
    // As in production, the busy nodes report their calls to the idle one. The load must stay below the Region's rate.
    let mut cluster = Cluster::start_with(Options { request_rates: true, ..Options::default() })?;
    let key = encrypt::make_key(&cluster).await?;
    let idle = cluster.add_read_replica()?;
    let mut requests = Vec::new();
    for _ in 1..replicas {
        let busy = cluster.add_read_replica()?;
        requests.push(encrypt::at_node(&cluster, busy, &key));
    }
    cluster.wait_level()?;

    let process = Servers::baseline(vec![cluster.pids()[idle]]);
    let trails = cluster.zones()[idle].data.join("audit");
    // One long round, because this node uses only a few ticks of 10 ms.
    let duration = report.round_duration() * 3;

    let seconds_before_rest = process.processor_seconds()?;
    tokio::time::sleep(duration).await;
    let seconds_before_load = process.processor_seconds()?;
    let resting_ms = 1e3 * (seconds_before_load - seconds_before_rest) / duration.as_secs_f64();

    let bytes_before = directory_bytes(&trails)?;
    let begun = Instant::now();
    let loads = requests.iter().map(|request| request.send(Until::Time(duration)));
    let calls = try_join_all(loads).await?.into_iter().sum::<u64>() as f64;
    tokio::time::sleep(CATCH_UP).await;

    let seconds = process.processor_seconds()? - seconds_before_load;
    let loaded_ms = 1e3 * seconds / begun.elapsed().as_secs_f64();
    let us_per_call = 1e6 * seconds / calls;
    let bytes_per_call = directory_bytes(&trails)?.saturating_sub(bytes_before) as f64 / calls;
    report.note(format!(
        "one idle read replica of {replicas}, with request rates on, while the others serve {calls:.0} Encrypt calls: \
         {us_per_call:.2} µs and {bytes_per_call:.1} bytes of audit records per call; {loaded_ms:.0} ms of \
         processor time a second, against {resting_ms:.0} ms without any calls"
    ));
    Ok(())
}

fn directory_bytes(directory: &Path) -> Result<u64> {
    let mut bytes = 0;
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        // A journal may have become a block meanwhile.
        let Ok(metadata) = entry.metadata() else { continue };
        bytes += if metadata.is_dir() { directory_bytes(&entry.path())? } else { metadata.len() };
    }
    Ok(bytes)
}

fn summary(cost: &Cost) -> Result<String> {
    let leader_us = cost.leader_us.context(NO_STABLE_LEADER)?;
    let all_us = cost.cpu_us;
    let rate = cost.rate;
    let counts = cost.counts();
    Ok(format!(
        "{leader_us:.1} µs per call at the leader, {all_us:.1} µs at all nodes, {rate:.0} calls a second, {counts}"
    ))
}
