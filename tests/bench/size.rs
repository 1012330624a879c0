//! How figures depend on the number of parameters in the account: the cost of a page of GetParametersByPath, a node's
//! memory, and the time until a restarted node responds.

use crate::cost::{Cost, Servers, resident_mib};
use crate::etcd::Etcd;
use crate::many_entries;
use crate::report::{Report, Row, median, worst};
use crate::signed::Nodes;
use anyhow::Result;
use client::Client;
use proto::ssm::v1::{GetParametersByPathRequest, GetParametersByPathResponse, ParameterType, PutParameterRequest};
use std::path::Path;
use std::time::{Duration, Instant};
use tests::{ACCOUNT, Cluster, until};

/// Parameters below each path, which fill one page of GetParametersByPath.
const PER_PATH: usize = 10;
const WRITERS: usize = 64;
/// Number of parts in which a large number of writes is measured.
const PARTS: usize = 10;
/// On a busy machine, one of a million calls can fail despite the client's own retries.
const ATTEMPTS_MAX: usize = 20;
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// The directory of snapshots in a node's data directory.
pub(crate) const SNAPSHOTS: &str = "db/snapshots";
/// The file in it that is being written.
pub(crate) const UNFINISHED_SNAPSHOT: &str = "building";
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(600);
const BY_PATH: &str = "/lockstep.ssm.v1.SsmService/GetParametersByPath";

/// Measures one cluster that grows.
pub(crate) async fn by_parameters(report: &mut Report) -> Result<()> {
    let mut cluster = Cluster::start()?;
    let etcd = Etcd::start().await?;
    let sizes: [usize; 3] = if report.is_quick() { [100, 1_000, 2_000] } else { [1_000, 10_000, 100_000] };
    let max_size = sizes[2];
    let words = ["quota", "set", "--account", ACCOUNT, "ssm-standard-parameters", &max_size.to_string()];
    cluster.operator(0, &words)?;

    report_memory_and_restart(report, &mut cluster, &etcd, 0)?;
    let mut filled = 0;
    let mut smallest = None;
    for size in sizes {
        fill(&cluster, filled..size).await?;
        etcd.fill(size).await?;
        filled = size;

        // Restarts move all rows from memory to files, so that reads are comparable between the sizes.
        many_entries::flush(&mut cluster)?;
        let cost = page_cost(report, &cluster, size).await?;
        // The first size is the baseline of all rows.
        let baseline_cost = smallest.get_or_insert_with(|| cost.clone()).clone();
        report.row(Row {
            what: format!("GetParametersByPath of 10, {size} parameters in the account"),
            nodes: "3 nodes, 2 cores",
            cost,
            baseline: "the same with the fewest parameters",
            baseline_cost,
        });
    }

    report_memory_and_restart(report, &mut cluster, &etcd, max_size)
}

/// Writes a million parameters. Measures whether the last writes are as fast as the first, and how long a restarted
/// follower needs until it responds.
pub(crate) async fn million(report: &mut Report) -> Result<()> {
    let mut cluster = Cluster::start()?;
    let max_size = fill_million(report, &cluster).await?;
    wait_until_settled(&cluster)?;

    let resident = cluster.pids().into_iter().map(resident_mib).collect::<Result<Vec<f64>>>()?;
    let data = &cluster.zones()[0].data;
    let disk = disk_mib(data)?;
    let audit = disk_mib(&data.join("audit"))?;
    let seconds = restart_seconds(report, &mut cluster)?;
    report.note(format!(
        "with {max_size} parameters of 256 B: {:.0} MiB resident per node, and {disk} MiB on its disk, of which {audit} are audit \
         records (the values compress well); a follower that is started again answers after \
         {:.2} s, at worst {:.2} s",
        median(resident),
        median(seconds.clone()),
        worst(&seconds)
    ));
    Ok(())
}

/// Waits until every node has applied all writes, and has finished its snapshot.
pub(crate) fn wait_until_settled(cluster: &Cluster) -> Result<()> {
    cluster.wait_level()?;
    for zone in cluster.zones() {
        let unfinished = zone.data.join(SNAPSHOTS).join(UNFINISHED_SNAPSHOT);
        until("the snapshot is complete", SNAPSHOT_TIMEOUT, || (!unfinished.exists()).then_some(()))?;
    }
    Ok(())
}

/// Creates a million parameters, or fewer in a quick run, and returns their number. Prints the cost of each tenth.
#[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
pub(crate) async fn fill_million(report: &mut Report, cluster: &Cluster) -> Result<usize> {
    let size = if report.is_quick() { 10_000 } else { 1_000_000 };
    cluster.operator(0, &["quota", "set", "--account", ACCOUNT, "ssm-standard-parameters", &size.to_string()])?;

    // The nodes are measured without their metrics, in which a retried call would count as a failure.
    let nodes = Servers::baseline(cluster.pids());
    // The callers do the same work in each tenth. If their processor time changes, the speed of the machine has changed.
    let callers = Servers::baseline(vec![std::process::id()]);

    let part = size / PARTS;
    let mut costs = Vec::new();
    for tenth in 1..=PARTS {
        let writes = async { fill(cluster, (tenth - 1) * part..tenth * part).await.map(|()| part as u64) };
        let callers_before = callers.processor_seconds()?;
        let cost = nodes.cost(writes).await?;
        let callers_us = (callers.processor_seconds()? - callers_before) * 1e6 / part as f64;

        let resident = cluster.pids().into_iter().map(resident_mib).collect::<Result<Vec<f64>>>()?;
        println!(
            "tenth {tenth}: {:.0} writes a second, each {:.0} µs of processor time in the nodes and {callers_us:.0} µs in the \
             callers; per node {:.0} MiB resident and {} MiB of snapshots",
            cost.rate,
            cost.cpu_us,
            median(resident),
            disk_mib(&cluster.zones()[0].data.join(SNAPSHOTS))?,
        );
        costs.push(cost);
    }

    let first = &costs[0];
    let last = &costs[PARTS - 1];
    report.note(format!(
        "{size} PutParameter String 256 B of new names, 64 callers, {nodes} nodes: {:.0} a second in the first tenth, {:.0} in the \
         slowest, {:.0} in the last, which is {:.2} of the first; processor time per write goes from {:.0} to {:.0} µs",
        first.rate,
        costs.iter().map(|cost| cost.rate).fold(f64::INFINITY, f64::min),
        last.rate,
        last.rate / first.rate,
        first.cpu_us,
        last.cpu_us,
        nodes = cluster.zones().len(),
    ));
    Ok(size)
}

/// Returns the name of the parameter that [`fill`] creates for this number.
pub(crate) fn name_of(number: usize) -> String {
    format!("{}/{}", path_of(number), number % PER_PATH)
}

/// Returns the path above that parameter.
pub(crate) fn path_of(number: usize) -> String {
    format!("/size/{}", number / PER_PATH)
}

/// Returns the space that a directory takes, with hard links counted once.
pub(crate) fn disk_mib(directory: &Path) -> Result<u64> {
    // The exit status is ignored: `du` prints the sum even if a compaction deletes a file meanwhile.
    let output = std::process::Command::new("du").arg("-sm").arg(directory).output()?;
    Ok(String::from_utf8(output.stdout)?.split('\t').next().unwrap_or_default().parse()?)
}

/// Returns the median cost of GetParametersByPath in an account with `size` parameters.
async fn page_cost(report: &Report, cluster: &Cluster, size: usize) -> Result<Cost> {
    let nodes = Nodes::open(cluster).await?;

    // The prime 7919 scatters the callers over the existing paths.
    let request = |n: usize| GetParametersByPathRequest {
        path: Some(format!("/size/{}", n * 7919 % (size / PER_PATH))),
        ..Default::default()
    };
    let mut costs = Vec::new();
    for _ in 0..report.rounds() {
        costs.push(nodes.cost::<_, GetParametersByPathResponse>(BY_PATH, request, report.round_duration()).await?);
    }
    Ok(Cost::median(&costs))
}

/// Measures the memory of every node, and the time from a follower's start until it responds.
fn report_memory_and_restart(report: &mut Report, cluster: &mut Cluster, etcd: &Etcd, size: usize) -> Result<()> {
    let ours = cluster.pids().into_iter().map(resident_mib).collect::<Result<Vec<f64>>>()?;
    let theirs = etcd.pids().into_iter().map(resident_mib).collect::<Result<Vec<f64>>>()?;
    let ours = median(ours);
    let theirs = median(theirs);
    let seconds = restart_seconds(report, cluster)?;
    report.note(format!(
        "with {size} parameters of 256 B: {ours:.0} MiB resident per node (etcd with as many keys: {theirs:.0} MiB); a \
         follower that is started again answers after {:.2} s",
        median(seconds)
    ));
    Ok(())
}

/// Restarts a follower in each round, and returns the seconds from each start until it is ready.
fn restart_seconds(report: &Report, cluster: &mut Cluster) -> Result<Vec<f64>> {
    let mut seconds = Vec::new();
    for _ in 0..report.rounds() {
        let follower = (cluster.wait_leader()? + 1) % 3;
        cluster.terminate(follower)?;
        let begun = Instant::now();
        cluster.run(follower)?;
        cluster.wait_ready(follower)?;
        seconds.push(begun.elapsed().as_secs_f64());
    }
    Ok(seconds)
}

/// Creates the parameters with these numbers concurrently, [`PER_PATH`] below each path.
async fn fill(cluster: &Cluster, numbers: std::ops::Range<usize>) -> Result<()> {
    let writers = (0..WRITERS).map(|first| {
        let client = cluster.client(first);
        let numbers = numbers.clone();
        async move {
            for n in numbers.skip(first).step_by(WRITERS) {
                create(&client, n).await?;
            }
            Ok::<(), anyhow::Error>(())
        }
    });
    futures::future::try_join_all(writers).await.map(drop)
}

#[allow(clippy::print_stderr, reason = "retries explain a low rate")]
async fn create(client: &Client, number: usize) -> Result<()> {
    let mut attempt = 1;
    loop {
        let request = PutParameterRequest {
            name: Some(name_of(number)),
            value: Some("v".repeat(256)),
            r#type: Some(ParameterType::String.into()),
            // A failed attempt may have taken effect.
            overwrite: (attempt > 1).then_some(true),
            ..Default::default()
        };
        match client.ssm().put_parameter(request).await {
            Ok(_) => return Ok(()),
            Err(status) if attempt == ATTEMPTS_MAX => return Err(status.into()),
            Err(status) => eprintln!("failed to create {}, retrying: {}", name_of(number), status.message()),
        }

        attempt += 1;
        tokio::time::sleep(RETRY_PAUSE).await;
    }
}
