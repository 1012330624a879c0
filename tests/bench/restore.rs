//! The time to save a snapshot file of a cluster, and the time to restore it on an empty node until the node responds.

use crate::report::{Report, median};
use crate::size::SCALE_HEAD;
use anyhow::{Context, Result};
use proto::ssm::v1::{ParameterTier, ParameterType, PutParameterRequest};
use std::fmt::Write as _;
use std::time::Instant;
use tests::{ACCOUNT, Cluster, Options};

const WRITERS: usize = 64;
/// The seal key of all nodes. A restore needs the key of the node that saved the file.
const SEAL: [u8; 32] = [7; 32];

/// Measures a cluster with parameters of 4 to 8 KiB, whose values compress only in part. Each round restores into a new directory.
pub(crate) async fn from_file(report: &mut Report) -> Result<()> {
    let parameters = if report.is_quick() { 2_000 } else { 45_000 };
    let mut cluster = Cluster::start_with(Options { seal: Some(SEAL), ..Options::default() })?;
    let words = ["quota", "set", "--account", ACCOUNT, "ssm-advanced-parameters", &parameters.to_string()];
    cluster.operator(0, &words)?;
    fill(&cluster, parameters).await?;

    // Time the save.
    let directory = tests::scratch();
    let file = directory.path().join("cluster.snapshot");
    let file = file.to_str().context("a path in UTF-8")?;
    let begun = Instant::now();
    cluster.operator(0, &["snapshot", "save", file])?;
    let save_seconds = begun.elapsed().as_secs_f64();

    // A restore is rejected while the original cluster runs.
    (0..3).try_for_each(|number| cluster.kill(number))?;
    let file_mib = std::fs::metadata(file)?.len() >> 20;

    // Time the restores.
    let mut seconds = Vec::new();
    for _ in 0..report.rounds() {
        let mut fresh = Cluster::prepare(&Options { nodes: 1, seal: Some(SEAL), ..Options::default() })?;
        fresh.run(0)?;
        let begun = Instant::now();
        fresh.operator(0, &["snapshot", "restore", file])?;
        fresh.wait_ready(0)?;
        seconds.push(begun.elapsed().as_secs_f64());
    }

    let case = format!("a snapshot file of {file_mib} MiB");
    report.line(SCALE_HEAD, format!("| {case} | saved and read back in, s | {save_seconds:.1} | |"));
    report.line(SCALE_HEAD, format!("| {case} | restored in, s | {:.1} | |", median(seconds)));
    Ok(())
}

/// Writes `count` advanced parameters concurrently.
async fn fill(cluster: &Cluster, count: usize) -> Result<()> {
    let writers = (0..WRITERS).map(|first| {
        let client = cluster.client(first);
        async move {
            for n in (first..count).step_by(WRITERS) {
                let name = format!("/restore/{}/{n}", n % 100);
                let mut request = PutParameterRequest { name: Some(name), value: Some(value(n)), ..Default::default() };
                request.set_type(ParameterType::String);
                request.set_tier(ParameterTier::Advanced);
                client.ssm().put_parameter(request).await?;
            }
            Ok::<(), anyhow::Error>(())
        }
    });
    futures::future::try_join_all(writers).await.map(drop)
}

/// Returns 4 to 8 KiB of pseudorandom hexadecimal digits, with `n` as the seed.
fn value(n: usize) -> String {
    let length = 4_096 + n % 4_096;
    let mut state = n as u64 + 1;
    let mut text = String::with_capacity(length + 16);
    while text.len() < length {
        // Knuth's linear congruential generator of MMIX.
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let _ = write!(text, "{:016x}", state ^ (state >> 29));
    }
    text.truncate(length);
    text
}
