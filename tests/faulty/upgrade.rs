//! A cluster is upgraded to the next version, node by node. No call fails, and the feature level rises at the end.
//!
//! The faulty program plays the next version: it knows one more feature level.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tests::chaos::faulty::{NEXT_VERSION_VARIABLE, program as next_program};
use tests::{Cluster, Load, program, until};

/// Number of writers.
const WRITERS: usize = 8;
/// The highest feature level that this version knows.
const LEVEL: u64 = 5;
/// Timeout for each step, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Runs `operator upgrade plan` of the next version at a node. It must exit with code 3 if something is in the way.
fn plan(cluster: &Cluster, number: usize) -> Result<Value> {
    let mut command = Command::new(next_program()?);
    command.args(["operator", "upgrade", "plan", "--output", "json", "--node"]).arg(&cluster.zones()[number].data);
    let output = command.env(NEXT_VERSION_VARIABLE, "1").output()?;
    let plan: Value = serde_json::from_slice(&output.stdout).context("a plan")?;
    let expected = if plan["in_the_way"].as_array().is_some_and(Vec::is_empty) { 0 } else { 3 };
    ensure!(output.status.code() == Some(expected), "{}: {plan}", output.status);
    Ok(plan)
}

/// The version that a node's program acts as.
#[derive(Clone, Copy, PartialEq)]
enum Version {
    Previous,
    Next,
}

/// Restarts a node with another program.
fn restart_as(cluster: &mut Cluster, number: usize, program: &Path, version: Version) -> Result<()> {
    ensure!(cluster.terminate(number)?, "node {number} did not end well");
    cluster.use_program(number, program);
    cluster.environment(number).retain(|(name, _)| name != NEXT_VERSION_VARIABLE);
    if version == Version::Next {
        cluster.environment(number).push((NEXT_VERSION_VARIABLE.to_owned(), "1".to_owned()));
    }
    cluster.run(number)?;
    cluster.wait_ready(number)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_fails_no_call_and_raises_the_feature_level_at_its_end() -> Result<()> {
    let previous = program();
    let next = next_program()?;
    let mut cluster = Cluster::start()?;
    let load = Load::start(&cluster, WRITERS);
    load.progress(50).await?;

    // A busy node may respond too late, and a busy cluster may elect a leader meanwhile.
    let order = until("a plan for three nodes, the leader last", TIMEOUT, || {
        let leader = cluster.leader()?;
        let planned = plan(&cluster, leader).ok()?;
        let is_ready = planned["in_the_way"] == serde_json::json!([]) && planned["feature_level"] == LEVEL;
        let node_number = |name: &Value| cluster.zones().iter().position(|zone| *name == zone.name);
        let order: Vec<usize> = planned["order"].as_array()?.iter().filter_map(node_number).collect();
        (is_ready && order.len() == 3 && order[2] == leader).then_some(order)
    })?;

    // A node can be rolled back as long as not every node has the new version.
    restart_as(&mut cluster, order[0], &next, Version::Next)?;
    load.progress(50).await?;
    restart_as(&mut cluster, order[0], &previous, Version::Previous)?;

    // The rolling upgrade. The level must stay until the last node has restarted.
    for number in &order {
        let level = until("a plan", TIMEOUT, || plan(&cluster, *number).ok()?["feature_level"].as_u64())?;
        ensure!(level == LEVEL, "the level rose too early");
        load.progress(50).await?;
        restart_as(&mut cluster, *number, &next, Version::Next)?;
    }
    let has_risen = || (plan(&cluster, 0).ok()?["feature_level"] == LEVEL + 1).then_some(());
    until("the feature level rises", TIMEOUT, has_risen)?;
    load.progress(50).await?;

    let (acknowledged, rejected) = load.stop().await?;
    ensure!(rejected.is_empty(), "{} calls failed, the first: {}", rejected.len(), rejected[0]);
    let is_done = || (plan(&cluster, 0).ok()?["order"] == serde_json::json!([])).then_some(());
    until("no node is left to upgrade", TIMEOUT, is_done)?;

    // Once all nodes have applied the same entries, their chain hashes must be equal.
    let levels = cluster.wait_level()?;
    ensure!(
        levels.iter().all(|status| status.chain == levels[0].chain),
        "the versions applied differently: {levels:?}"
    );
    for written in &acknowledged {
        written.verify(&cluster.client_at(order[0])).await?;
    }

    // The previous version does not know the feature level that the others use by now.
    ensure!(cluster.terminate(0)?);
    cluster.use_program(0, &previous);
    let _ = cluster.run(0);
    until("the former version ends", TIMEOUT, || cluster.exit(0))?;
    let log = std::fs::read_to_string(&cluster.zones()[0].log)?;
    ensure!(log.contains(&format!("uses feature level {}, and this version knows {LEVEL}", LEVEL + 1)), "{log}");
    Ok(())
}
