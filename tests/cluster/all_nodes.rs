//! Steps that take every node of a cluster, so that one test runs with Regions of one node and of three.

use anyhow::{Result, ensure};
use std::path::PathBuf;
use std::time::Duration;
use tests::{Cluster, Options, program, until};

/// Timeout for the feature level to rise, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Starts one node of this version, or three of a release, for a rolling upgrade.
pub(crate) fn start(region: &'static str, release: Option<PathBuf>) -> Result<Cluster> {
    let nodes = if release.is_some() { 3 } else { 1 };
    Cluster::start_with(Options { nodes, region, program: release, ..Options::default() })
}

pub(crate) fn kill(cluster: &mut Cluster) -> Result<()> {
    (0..cluster.zones().len()).try_for_each(|node| cluster.kill(node))
}

pub(crate) fn revive(cluster: &mut Cluster) -> Result<()> {
    (0..cluster.zones().len()).try_for_each(|node| cluster.run(node))?;
    (0..cluster.zones().len()).try_for_each(|node| cluster.wait_ready(node))
}

/// Restarts one node at a time.
pub(crate) fn restart(cluster: &mut Cluster) -> Result<()> {
    (0..cluster.zones().len()).try_for_each(|node| restart_node(cluster, node))
}

/// Upgrades one node at a time.
pub(crate) fn upgrade(cluster: &mut Cluster) -> Result<()> {
    (0..cluster.zones().len()).try_for_each(|node| upgrade_node(cluster, node))?;
    wait_upgraded(cluster)
}

pub(crate) fn upgrade_node(cluster: &mut Cluster, node: usize) -> Result<()> {
    cluster.use_program(node, &program());
    restart_node(cluster, node)
}

pub(crate) fn wait_upgraded(cluster: &Cluster) -> Result<()> {
    until("feature level 4", TIMEOUT, || (cluster.document(0).ok()?["feature_level"].as_u64()? >= 4).then_some(()))
}

/// Empties the stopped nodes, restores the first one from a file, and joins the others.
pub(crate) fn restore(cluster: &mut Cluster, file: &str) -> Result<()> {
    let nodes = cluster.zones().len();
    for node in 0..nodes {
        std::fs::remove_dir_all(&cluster.zones()[node].data)?;
        cluster.run(node)?;
    }
    cluster.operator(0, &["snapshot", "restore", file, "--force", "--keep-ca"])?;
    cluster.wait_ready(0)?;
    (1..nodes).try_for_each(|node| cluster.join(node, 0))?;
    cluster.wait_voters(nodes)
}

fn restart_node(cluster: &mut Cluster, node: usize) -> Result<()> {
    ensure!(cluster.terminate(node)?, "node {node} did not exit cleanly");
    cluster.run(node)?;
    cluster.wait_ready(node)
}
