//! Merges in clusters that a release has created, and of a fork that it has recorded.

use super::cases;
use super::sites::{FIRST, Report, Sites, TIMEOUT};
use crate::upgrade::released_program;
use anyhow::{Result, ensure};
use serde_json::json;
use tests::{Cluster, Options, program, until};

/// The feature level of the first release that records forks.
const FORKS: u64 = 3;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_upgraded_cluster_drops_nothing() -> Result<()> {
    cases::both_sides_change(upgraded()?).await?;
    cases::removed_node(upgraded()?).await?;
    cases::corrected_clocks(upgraded()?, &["site", "promote", "--yes"]).await?;
    cases::recreated_user(upgraded()?).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn a_fork_of_a_release_drops_nothing() -> Result<()> {
    let mut sites = Sites { cluster: released()?, active: FIRST };
    let records_forks = level(&sites.cluster) >= Some(FORKS);
    let key = sites.create_key().await?;
    sites.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    sites.put_secret("db", "first").await?;
    cases::stop_the_time(&mut sites)?;

    // The release restores the first of two files with the same time.
    let [restored, lost] = ["restored", "lost"].map(|name| sites.cluster.directory().join(name).display().to_string());
    sites.cluster.operator(FIRST, &["snapshot", "save", &restored])?;
    sites.call("kms:DisableKey", json!({ "KeyId": key })).await?;
    sites.put_secret("db", "lost").await?;
    sites.call("iam:CreateAccountAlias", json!({ "AccountAlias": "lost" })).await?;
    sites.cluster.operator(FIRST, &["snapshot", "save", &lost])?;
    sites.cluster.kill(FIRST)?;
    let data = sites.cluster.zones()[FIRST].data.clone();
    std::fs::remove_dir_all(&data)?;
    sites.cluster.run(FIRST)?;
    sites.cluster.operator(FIRST, &["snapshot", "restore", &restored, "--force"])?;
    sites.cluster.wait_ready(FIRST)?;

    // This version joins and merges, while the release leads. Earlier releases have no merges.
    let merging = if records_forks {
        sites.cluster.use_program(FIRST + 1, &program());
        sites.cluster.add_read_replica()?
    } else {
        upgrade(&mut sites.cluster, FORKS)?;
        FIRST
    };
    let seal = sites.cluster.zones()[FIRST].seal.display().to_string();
    let report = Report::of_merge(&sites.cluster.zones()[merging].data, &["--from", &lost, "--seal-key", &seal])?;
    let left = report.left().join("\n");
    ensure!(left.contains("account alias"), "{left}");
    if !records_forks {
        ensure!(left.contains("use of key") && left.contains("manual db"), "{left}");
        return Ok(());
    }

    report.leaves(&["account alias"])?;
    ensure!(sites.key_state(&key).await? == "Disabled" && sites.secret("db").await? == "lost", "{report:?}");
    sites.call("iam:CreateAccountAlias", json!({ "AccountAlias": "lost" })).await?;
    let statuses = sites.cluster.wait_level()?;
    ensure!(statuses.iter().all(|status| status.chain == statuses[0].chain), "the versions have diverged");
    Ok(())
}

fn released() -> Result<Cluster> {
    Cluster::start_with(Options { nodes: 1, spares: 2, program: Some(released_program()?), ..Options::default() })
}

fn upgraded() -> Result<Sites> {
    let mut cluster = released()?;
    (1..cluster.zones().len()).for_each(|spare| cluster.use_program(spare, &program()));
    upgrade(&mut cluster, FORKS + 1)?;
    Sites::with_standby(cluster)
}

/// Upgrades the first node, and waits for a feature level.
fn upgrade(cluster: &mut Cluster, level_min: u64) -> Result<()> {
    ensure!(cluster.terminate(FIRST)?, "the release did not exit cleanly");
    cluster.use_program(FIRST, &program());
    cluster.run(FIRST)?;
    cluster.wait_ready(FIRST)?;
    until("the feature level", TIMEOUT, || (level(cluster) >= Some(level_min)).then_some(()))
}

fn level(cluster: &Cluster) -> Option<u64> {
    cluster.document(FIRST).ok()?["feature_level"].as_u64()
}
