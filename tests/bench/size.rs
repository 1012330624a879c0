//! Accounts with many parameters: a node's memory and disk, and the time until a restarted node responds.

use crate::cost::Servers;
use crate::etcd::Etcd;
use crate::report::{Report, median, progress};
use anyhow::Result;
use client::Client;
use proto::ssm::v1::{ParameterType, PutParameterRequest};
use std::path::Path;
use std::time::{Duration, Instant};
use tests::{ACCOUNT, Cluster, until};

/// The table of the section "Memory and scale", to which several parts add rows.
pub(crate) const SCALE_HEAD: &str = "| case | figure | Lockstep | etcd |\n| --- | --- | ---: | ---: |";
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

/// Measures a cluster that has just stored 100,000 parameters, and an etcd with as many keys.
pub(crate) async fn many_parameters(report: &mut Report) -> Result<()> {
    let size: usize = if report.is_quick() { 2_000 } else { 100_000 };
    let mut cluster = Cluster::start()?;
    let etcd = Etcd::start().await?;
    cluster.operator(0, &["quota", "set", "--account", ACCOUNT, "ssm-standard-parameters", &size.to_string()])?;

    fill(&cluster, 0..size).await?;
    etcd.fill(size).await?;
    wait_until_settled(&cluster)?;

    let case = format!("{size} parameters");
    let mib = Servers::of(&cluster).resident_mib()?;
    let etcd_mib = Servers::new(etcd.pids()).resident_mib()?;
    report.line(SCALE_HEAD, format!("| {case} | resident MiB per node | {mib:.0} | {etcd_mib:.0} |"));

    let disk = disk_mib(&cluster.zones()[0].data)?;
    report.line(SCALE_HEAD, format!("| {case} | MiB on a node's disk, with audit records | {disk} | |"));

    let seconds = median(restart_seconds(report, &mut cluster)?);
    report.line(SCALE_HEAD, format!("| {case} | a restarted follower responds after, s | {seconds:.2} | |"));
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
pub(crate) async fn fill_million(report: &Report, cluster: &Cluster) -> Result<usize> {
    let size = if report.is_quick() { 10_000 } else { 1_000_000 };
    cluster.operator(0, &["quota", "set", "--account", ACCOUNT, "ssm-standard-parameters", &size.to_string()])?;

    let nodes = Servers::of(cluster);
    // The callers do the same work in each tenth. If their processor time changes, the speed of the machine has changed.
    let callers = Servers::new(vec![std::process::id()]);

    let part = size / PARTS;
    for tenth in 1..=PARTS {
        let nodes_before = nodes.processor_seconds()?;
        let callers_before = callers.processor_seconds()?;
        let begun = Instant::now();
        fill(cluster, (tenth - 1) * part..tenth * part).await?;

        let rate = part as f64 / begun.elapsed().as_secs_f64();
        let nodes_us = (nodes.processor_seconds()? - nodes_before) * 1e6 / part as f64;
        let callers_us = (callers.processor_seconds()? - callers_before) * 1e6 / part as f64;
        progress(&format!(
            "tenth {tenth}: {rate:.0} writes a second, each {nodes_us:.0} µs of processor time in the nodes and {callers_us:.0} µs \
             in the callers; per node {:.0} MiB resident and {} MiB of snapshots",
            nodes.resident_mib()?,
            disk_mib(&cluster.zones()[0].data.join(SNAPSHOTS))?,
        ));
    }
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
