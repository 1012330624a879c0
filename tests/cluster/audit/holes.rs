//! A search is complete or fails: after damage, after a keeper was away, and after the only node was replaced.

use super::{TIMEOUT, audit, client, encrypt, new_key, recorded_encryptions, upgrade, wait_copied, wait_feature_level};
use crate::offboard_upgrade::run;
use crate::upgrade::released_cluster;
use anyhow::{Context as _, Result, ensure};
use proto::cloudtrail::v1::LookupEventsRequest;
use rustix::process::Signal;
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};
use tests::{Cluster, Options, until, until_async};

#[tokio::test(flavor = "multi_thread")]
async fn the_keepers_repair_a_damaged_last_block() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let key = sign_and_damage(&mut cluster, 2).await?;
    start(&mut cluster, 2)?;

    // The keepers take the blocks that follow the damaged one.
    encrypt(&client(&cluster, 2), &key, "2-later").await?;
    restart(&mut cluster, 2)?;
    check_all_nodes(&cluster, &key, &["1-damaged", "2-later"]).await?;

    // A copy that is deleted under a running keeper comes back, too.
    let keeper = &cluster.zones()[0].data;
    let copy = keeper.join("audit").join(own_trail(&cluster.zones()[2].data)?).join("000000000001.blocks");
    until("the block is copied", TIMEOUT, || fs::remove_file(&copy).ok())?;
    wait_copied(keeper, "2-later")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_block_fails_every_reader_until_its_loss_is_accepted() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let data = cluster.zones()[0].data.clone();
    let key = sign_and_damage(&mut cluster, 0).await?;
    start(&mut cluster, 0)?;
    encrypt(&client(&cluster, 0), &key, "2-later").await?;

    let searched = recorded_encryptions(&client(&cluster, 0), &key).await;
    ensure!(searched.as_ref().is_err_and(|cause| cause.to_string().contains("lacks block")), "{searched:?}");
    let history = run(&cluster, 0, &["access", "history", "--person", "ann"])?;
    ensure!(String::from_utf8_lossy(&history.stderr).contains("lacks block"), "{history:?}");
    let export = ["export", data.to_str().context("a path in UTF-8")?];
    let file = cluster.directory().join("export");
    for output in [audit(&["verify"], &data)?, audit(&["print"], &data)?, audit(&export, &file)?] {
        ensure!(!output.status.success(), "{output:?}");
    }
    let is_reported = || cluster.document(0).ok()?.to_string().contains("accept-audit-loss").then_some(());
    until("the status names the way out", TIMEOUT, is_reported)?;

    let accepted = cluster.operator(0, &["accept-audit-loss", "--yes"])?;
    ensure!(accepted["accepted"][0].as_str().is_some_and(|hole| hole.contains("lacks block")), "{accepted}");
    restart(&mut cluster, 0)?;
    check_search(&cluster, 0, &key, &["2-later"]).await?;

    // The loss stays visible.
    check_named_loss(&cluster, "lacks block").await?;
    ensure!(!audit(&["verify"], &data)?.status.success());
    let exported = audit(&export, &file)?;
    let warns = String::from_utf8_lossy(&exported.stderr).contains("accepted the loss");
    ensure!(exported.status.success() && warns, "{exported:?}");

    cluster.client_at(0).call("iam", "CreateUser", &json!({"UserName": "ann"})).await?;
    let report = run(&cluster, 0, &["access", "offboard", "--person", "ann"])?;
    let names_the_loss = String::from_utf8_lossy(&report.stdout).contains("audit records are lost");
    ensure!(report.status.code() == Some(3) && names_the_loss, "{report:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn lookup_events_names_a_damaged_unsigned_record() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let data = cluster.zones()[0].data.clone();
    sign(&mut cluster, 0, "signed").await?;
    let complete = cluster.client_at(0).call("cloudtrail", "LookupEvents", &json!({})).await?;
    ensure!(complete.get("AuditLoss").is_none(), "{complete}");

    cluster.kill(0)?;
    for entry in fs::read_dir(data.join("audit").join(own_trail(&data)?))? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "journal") {
            fs::write(&path, fs::read_to_string(&path)?.replacen(':', ";", 1))?;
        }
    }
    start(&mut cluster, 0)?;
    check_named_loss(&cluster, "were damaged").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paused_keeper_gets_the_records_of_a_dead_writer() -> Result<()> {
    pause_a_keeper_while_a_writer_dies(&mut Cluster::start()?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_only_node_is_retired_after_its_trail_is_copied() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, spares: 1, ..Options::default() })?;
    let key = sign(&mut cluster, 0, "before").await?;

    let old_id = cluster.status(0)?.id;
    cluster.run(1)?;
    let obstacle = block_copying(&cluster, 0, 1)?;
    cluster.replace(1, 0, old_id)?;
    let has_logged = |log: &Path| fs::read_to_string(log).is_ok_and(|log| log.contains("has copied the audit records"));
    let waits = || cluster.zones().iter().any(|zone| has_logged(&zone.log)).then_some(());
    until("the leader holds the retirement back", TIMEOUT, waits)?;
    ensure!(cluster.status(1)?.voters == 2);

    fs::remove_dir(obstacle)?;
    let is_alone = || cluster.status(1).is_ok_and(|status| status.voters == 1).then_some(());
    until("the old node has left", TIMEOUT, is_alone)?;
    cluster.kill(0)?;
    check_search(&cluster, 1, &key, &["before"]).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_upgrade_repairs_the_trails_of_a_release() -> Result<()> {
    // The release truncates the damaged block, and signs another one with its number.
    let mut cluster = released_cluster()?;
    let key = sign_and_damage(&mut cluster, 2).await?;
    start(&mut cluster, 2)?;
    for name in ["2-forked", "3-rejected"] {
        encrypt(&client(&cluster, 2), &key, name).await?;
        restart(&mut cluster, 2)?;
    }

    // One upgraded keeper is enough to have all records.
    upgrade(&mut cluster, 1)?;
    let all = ["1-damaged", "2-forked", "3-rejected"];
    all.iter().try_for_each(|name| wait_copied(&cluster.zones()[1].data, name))?;

    upgrade(&mut cluster, 2)?;
    upgrade(&mut cluster, 0)?;
    wait_feature_level(&cluster, 4)?;
    check_all_nodes(&cluster, &key, &all).await?;
    pause_a_keeper_while_a_writer_dies(&mut cluster).await
}

async fn pause_a_keeper_while_a_writer_dies(cluster: &mut Cluster) -> Result<()> {
    let leader = cluster.wait_leader()?;
    let paused = (leader + 1) % 3;
    let writer = (leader + 2) % 3;
    let key = new_key(&client(cluster, writer)).await?;
    encrypt(&client(cluster, writer), &key, "1-running").await?;
    wait_copied(&cluster.zones()[paused].data, "1-running")?;

    // The first of these may be the response to a request that the paused keeper has open.
    cluster.signal(paused, Signal::STOP)?;
    for name in ["2-paused", "3-paused"] {
        encrypt(&client(cluster, writer), &key, name).await?;
        wait_copied(&cluster.zones()[leader].data, name)?;
    }
    cluster.kill(writer)?;
    cluster.signal(paused, Signal::CONT)?;
    check_search(cluster, paused, &key, &["1-running", "2-paused", "3-paused"]).await
}

/// Makes a node sign a block with the record `name`. Returns the key of that call.
async fn sign(cluster: &mut Cluster, number: usize, name: &str) -> Result<String> {
    let key = new_key(&client(cluster, number)).await?;
    cluster.wait_audit_key(number)?;
    encrypt(&client(cluster, number), &key, name).await?;
    restart(cluster, number)?;
    Ok(key)
}

/// Stops a node, and flips a bit of its last block, which has the record `1-damaged`. Returns the key of that call.
async fn sign_and_damage(cluster: &mut Cluster, number: usize) -> Result<String> {
    let data = cluster.zones()[number].data.clone();
    let key = sign(cluster, number, "1-damaged").await?;

    let file = Path::new("audit").join(own_trail(&data)?).join("000000000001.blocks");
    let mut blocks = fs::read(data.join(&file))?;
    for zone in cluster.zones() {
        until("the block is copied", TIMEOUT, || (fs::read(zone.data.join(&file)).ok()? == blocks).then_some(()))?;
    }

    ensure!(cluster.terminate(number)?, "node {number} did not exit cleanly");
    *blocks.iter_mut().nth_back(20).context("a block")? ^= 1;
    fs::write(data.join(&file), blocks)?;
    Ok(key)
}

/// Keeps a keeper from storing the blocks of a writer, until the returned directory is removed. It is in the place of a
/// temporary file.
fn block_copying(cluster: &Cluster, writer: usize, keeper: usize) -> Result<PathBuf> {
    let trail = own_trail(&cluster.zones()[writer].data)?;
    let obstacle = cluster.zones()[keeper].data.join(format!("audit/ledger-{trail}.new"));
    fs::create_dir_all(&obstacle)?;
    Ok(obstacle)
}

fn own_trail(data: &Path) -> Result<String> {
    Ok(fs::read_to_string(data.join("audit/own"))?)
}

/// A search may fail on a busy machine, but the first that succeeds has to be complete.
pub(super) async fn check_search(cluster: &Cluster, number: usize, key: &str, expected: &[&str]) -> Result<()> {
    let node = client(cluster, number);
    let found =
        until_async("a search succeeds", TIMEOUT, || async { recorded_encryptions(&node, key).await.ok() }).await?;
    ensure!(found == expected, "node {number} finds {found:?}");
    Ok(())
}

/// LookupEvents names a loss in both protocols, and so does an access history.
async fn check_named_loss(cluster: &Cluster, expected: &str) -> Result<()> {
    let node = cluster.client_at(0);
    let page = node.call("cloudtrail", "LookupEvents", &json!({})).await?;
    ensure!(page["AuditLoss"].as_str().is_some_and(|loss| loss.contains(expected)), "{}", page["AuditLoss"]);

    let search = || async { node.cloudtrail().lookup_events(LookupEventsRequest::default()).await.ok() };
    let response = until_async("a search is not throttled", TIMEOUT, search).await?;
    let loss = response.metadata().get("x-lockstep-audit-loss").context("gRPC names no loss")?;
    ensure!(loss.to_str()?.contains(expected), "{loss:?}");

    let history = run(cluster, 0, &["access", "history", "--person", "ann"])?;
    ensure!(String::from_utf8_lossy(&history.stderr).contains(expected), "{history:?}");
    Ok(())
}

/// Every node gets the records without a search that asks for them, finds each once, and verifies.
async fn check_all_nodes(cluster: &Cluster, key: &str, expected: &[&str]) -> Result<()> {
    for (number, zone) in cluster.zones().iter().enumerate() {
        expected.iter().try_for_each(|name| wait_copied(&zone.data, name))?;
        until("verify succeeds", TIMEOUT, || audit(&["verify"], &zone.data).ok()?.status.success().then_some(()))?;
        check_search(cluster, number, key, expected).await?;
    }
    Ok(())
}

/// A stop signs the node's records.
pub(super) fn restart(cluster: &mut Cluster, number: usize) -> Result<()> {
    ensure!(cluster.terminate(number)?, "node {number} did not exit cleanly");
    start(cluster, number)
}

pub(super) fn start(cluster: &mut Cluster, number: usize) -> Result<()> {
    cluster.run(number)?;
    cluster.wait_ready(number)
}
