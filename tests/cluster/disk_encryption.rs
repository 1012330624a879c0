//! New nodes have an encrypted database from the start. Upgraded ones migrate, one at a time, and then reject plaintext.

use crate::failover::{all_nodes_hold, without_refusals};
use crate::upgrade::{released_cluster, released_program};
use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use std::fs;
use std::time::Duration;
use tests::{Cluster, Load, Options, checkout, metrics, program, series, unpack, until};

/// Timeout for a node's exit or finding, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
const WRITERS: usize = 2;
/// Acknowledged writes between two steps.
const WRITES_PER_STEP: usize = 50;
/// The log lines around a rekey.
const BEGUN: &str = "encrypting the database under a new disk key";
const ENDED: &str = "encrypted the database under a new disk key";

#[test]
fn new_nodes_need_no_migration() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, read_replicas: 1, ..Options::default() })?;
    for node in cluster.members() {
        ensure!(cluster.document(node)?["disk_encrypted"] == true, "node {node} is not encrypted");
        ensure!(!log(&cluster, node).contains(BEGUN), "node {node} began in plaintext");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_migration_is_shown_and_a_migrated_node_rejects_plaintext() -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, ..Options::default() })?;
    let archive = checkout().join("tests/golden/0.3.0.tar.gz");
    let data = cluster.zones()[0].data.clone();
    unpack(&archive, cluster.directory(), &["zone-a", "zone-a.seal"])?;

    // A directory in the place of a temporary file keeps the node from storing its disk key.
    let obstacle = data.join("identity.sum.new");
    fs::create_dir(&obstacle)?;
    cluster.run(0)?;
    wait_status(&cluster, 0, "warning", "the database is not encrypted yet: cannot create")?;
    ensure!(encrypted_gauge(&cluster).await? == 0.0);

    fs::remove_dir(obstacle)?;
    cluster.wait_encrypted(0)?;
    ensure!(encrypted_gauge(&cluster).await? == 1.0);
    ensure!(cluster.terminate(0)?, "the node did not exit cleanly");

    fs::remove_dir_all(data.join("db"))?;
    unpack(&archive, cluster.directory(), &["zone-a/db"])?;
    cluster.run(0)?;
    wait_status(&cluster, 0, "phase", "quarantined")?;
    cluster.kill(0)?;

    // Without its disk key, the identity looks like one from before the migration.
    let mut identity: Value = serde_json::from_slice(&fs::read(data.join("identity.json"))?)?;
    identity.as_object_mut().and_then(|fields| fields.remove("disk_key_wrapped")).context("no disk key")?;
    identity["format"] = 1.into();
    fs::write(data.join("identity.json"), identity.to_string())?;
    fs::remove_file(data.join("identity.sum"))?;
    fs::remove_file(data.join("quarantine.json"))?;
    fails_to_start(&mut cluster, "opening the node's key")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_upgraded_cluster_encrypts_one_node_at_a_time() -> Result<()> {
    let mut cluster = released_cluster()?;
    // Version 0.1.0 has no nodes without a vote, and takes later formats for damage.
    let is_first_release = cluster.document(0)?["feature_level"] == 1;
    if !is_first_release {
        for role in [&["--read-replica"][..], &["--site", "b"]] {
            let node = cluster.prepare_zone()?;
            cluster.use_program(node, &program());
            cluster.run(node)?;
            cluster.join_by(node, 0, &[&["token"], role].concat())?;
        }
    }

    upgrade(&mut cluster, 1)?;
    upgrade(&mut cluster, 2)?;
    for node in cluster.members().skip(1) {
        wait_status(&cluster, node, "rekey_pending", "until every node is upgraded")?;
        let identity = fs::read_to_string(cluster.zones()[node].data.join("identity.json"))?;
        ensure!(!identity.contains("disk_key"), "node {node} has begun before the upgrade is complete");
    }

    let load = Load::start(&cluster, WRITERS);
    load.progress(WRITES_PER_STEP).await?;
    upgrade(&mut cluster, 0)?;
    let mut turns = Vec::new();
    for node in cluster.members() {
        cluster.wait_encrypted(node)?;
        turns.push([logged_at(&cluster, node, BEGUN)?, logged_at(&cluster, node, ENDED)?]);
    }
    turns.sort();
    ensure!(turns.concat().is_sorted(), "the turns overlap: {turns:?}");

    load.progress(WRITES_PER_STEP).await?;
    all_nodes_hold(&cluster, &without_refusals(load).await?).await?;

    if !is_first_release {
        ensure!(cluster.terminate(0)?, "the node did not exit cleanly");
        cluster.use_program(0, &released_program()?);
        fails_to_start(&mut cluster, "has format 2")?;
    }
    Ok(())
}

fn upgrade(cluster: &mut Cluster, node: usize) -> Result<()> {
    ensure!(cluster.terminate(node)?, "node {node} did not exit cleanly");
    cluster.use_program(node, &program());
    cluster.run(node)?;
    cluster.wait_ready(node)
}

fn fails_to_start(cluster: &mut Cluster, message: &str) -> Result<()> {
    // `run` fails if the node exits at once.
    let _ = cluster.run(0);
    let exit = until("the node exits", TIMEOUT, || cluster.exit(0))?;
    ensure!(!exit.success() && log(cluster, 0).contains(message), "{}", log(cluster, 0));
    Ok(())
}

fn wait_status(cluster: &Cluster, node: usize, field: &str, part: &str) -> Result<()> {
    until(part, TIMEOUT, || cluster.document(node).ok()?[field].as_str()?.contains(part).then_some(()))
}

async fn encrypted_gauge(cluster: &Cluster) -> Result<f64> {
    series(&metrics(&cluster.zones()[0].metrics).await?, "lockstep_disk_encrypted")
}

/// The start of the first log line with `message`, which sorts by its time.
fn logged_at(cluster: &Cluster, node: usize, message: &str) -> Result<String> {
    until(message, TIMEOUT, || log(cluster, node).lines().find_map(|line| Some(line.split_once(message)?.0.to_owned())))
}

fn log(cluster: &Cluster, node: usize) -> String {
    fs::read_to_string(&cluster.zones()[node].log).unwrap_or_default()
}
