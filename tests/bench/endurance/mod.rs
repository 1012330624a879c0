//! An hour of mixed load on three nodes with a million parameters. Memory, open files and disk have to level off.

mod mix;
mod sample;
mod verdict;

use crate::report::{Report, progress};
use crate::size;
use anyhow::{Result, ensure};
use mix::Mix;
use sample::Sample;
use std::time::Instant;
use tests::Cluster;

/// The least that a node accepts. The audit records of the million writes exceed it, so their retention is at work.
const AUDIT_BYTES: u64 = 64 << 20;

/// Fills a cluster, runs the load in rounds, and samples each node after each round. A quick run is too short for
/// anything to level off: it checks only the calls and the limit of memory.
pub(crate) async fn mixed_load(report: &Report) -> Result<()> {
    let cluster = start()?;
    let mut mix = Mix::prepare(&cluster).await?;
    let parameters = size::fill_million(report, &cluster).await?;

    let rounds = if report.is_quick() { 10 } else { 60 };
    let round_seconds = if report.is_quick() { 10 } else { 60 };
    let mut histories = vec![Vec::new(); cluster.zones().len()];
    for round in 1..=rounds {
        let begun = Instant::now();
        let errors = mix.run(round_seconds, parameters).await;
        let seconds = begun.elapsed().as_secs_f64();
        progress(&format!("round {round} of {rounds}: {seconds:.0} s, {} errors", errors.len()));
        if let Some(error) = errors.first() {
            progress(&format!("  the first error: {error:#}"));
        }

        for ((zone, pid), history) in cluster.zones().iter().zip(cluster.pids()).zip(&mut histories) {
            let sample = Sample::take(zone, pid)?;
            progress(&format!("  {}: {sample}", zone.name));
            history.push(sample);
        }
    }

    let mut failures = mix.failures();
    for (zone, history) in cluster.zones().iter().zip(&histories) {
        let growth = if report.is_quick() { Vec::new() } else { verdict::growth(history) };
        let of_node = growth.into_iter().chain(verdict::excess_memory(history));
        failures.extend(of_node.map(|failure| format!("{}: {failure}", zone.name)));
    }
    ensure!(failures.is_empty(), "the endurance test failed:\n{}", failures.join("\n"));

    progress(&format!("the endurance test passed with {parameters} parameters"));
    Ok(())
}

/// Starts three nodes that keep few audit records.
fn start() -> Result<Cluster> {
    let mut cluster = Cluster::start()?;
    for node in 0..cluster.zones().len() {
        let path = &cluster.zones()[node].config;
        let config = std::fs::read_to_string(path)?;
        ensure!(config.contains("[limits]\n"), "{} has no section [limits]", path.display());
        std::fs::write(path, config.replace("[limits]\n", &format!("[limits]\naudit_bytes = {AUDIT_BYTES}\n")))?;

        cluster.terminate(node)?;
        cluster.run(node)?;
        cluster.wait_ready(node)?;
    }

    cluster.wait_level()?;
    Ok(cluster)
}
