//! What nodes learn from the bucket: that their cluster was replaced, and that backups are gone.

use crate::node::{
    SOON, client, edit, finding, get, metric, page, put, rejection, reports, resolves, single, stop_all,
};
use anyhow::{Context as _, Result, ensure};
use tests::{Cluster, Options, until};

/// One seal key for all nodes, so that a new cluster can open the backups of an old one.
pub(crate) const SEAL: Option<[u8; 32]> = Some([7; 32]);

/// Starts an empty node with the bucket and the seal of `other`.
pub(crate) fn empty_node_beside(other: &Cluster) -> Result<Cluster> {
    let mut empty = Cluster::prepare(&Options { seal: SEAL, backups: true, ..single() })?;
    empty.take_credentials(other);
    let buckets = |cluster: &Cluster| cluster.directory().join("buckets").display().to_string();
    edit(&empty, 0, &buckets(&empty), &buckets(other))?;
    empty.run(0)?;
    Ok(empty)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_old_nodes_serve_nothing_after_a_restore_elsewhere() -> Result<()> {
    let mut old = Cluster::start_with(Options { seal: SEAL, backups: true, ..Options::default() })?;
    put(&client(&old, 0), "/before").await?;
    let saved = old.operator(0, &["backup", "now"])?;
    let ca = old.document(0)?["ca_fingerprint"].take();
    stop_all(&mut old)?;

    // Restore the backup on another machine while the old nodes are down.
    let new = empty_node_beside(&old)?;
    let listed = new.operator(0, &["backup", "list"])?;
    let last = listed["backups"].as_array().and_then(|backups| backups.last()).context("a backup")?;
    ensure!(last["saved_at"] == saved["saved_at"], "an empty node lists {listed}");
    new.operator(0, &["restore", "--keep-ca"])?;
    new.wait_ready(0)?;
    ensure!(ca.is_string() && new.document(0)?["ca_fingerprint"] == ca, "clients need another CA");
    get(&client(&new, 0), "/before").await?;

    // The old nodes return, and learn from the bucket that they were replaced.
    (0..3).try_for_each(|number| old.run(number))?;
    ensure!(put(&client(&old, 0), "/lost").await.is_err(), "the old cluster takes writes");
    for number in 0..3 {
        reports(&old, number, "superseded", "move its data aside")?;
        ensure!(page(&old, number, "/readyz")?.0 == 503);
    }

    // With the same CA, the old nodes are still no members.
    put(&client(&new, 0), "/after").await?;
    ensure!(new.status(0)?.voters == 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_cluster_stops_when_it_is_restored_by_force() -> Result<()> {
    let old = Cluster::start_with(Options { seal: SEAL, backups: true, ..single() })?;
    old.operator(0, &["backup", "now"])?;

    let new = empty_node_beside(&old)?;
    new.operator(0, &["restore", "--force"])?;
    reports(&old, 0, "superseded", "restored or recovered from this one")?;
    ensure!(put(&client(&old, 0), "/lost").await.is_err(), "the old cluster takes writes");

    // Without `--keep-ca`, the restored cluster has a new CA.
    ensure!(new.document(0)?["ca_fingerprint"] != old.document(0)?["ca_fingerprint"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_site_that_learns_of_a_promotion_from_the_bucket_keeps_its_data_and_rejoins() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { seal: SEAL, backups: true, ..single() })?;
    let north = cluster.add_standby("north")?;
    cluster.operator(0, &["backup", "now"])?;

    // The standby misses a write, and is promoted.
    cluster.kill(north)?;
    put(&client(&cluster, 0), "/lost").await?;
    cluster.kill(0)?;
    cluster.run(north)?;
    until("the promotion", SOON, || cluster.operator(north, &["site", "promote", "-y"]).ok())?;
    until("a backup", SOON, || cluster.operator(north, &["backup", "now"]).ok())?;
    cluster.kill(north)?;

    // The promoted site is down, so only the bucket can tell the old one.
    cluster.run(0)?;
    reports(&cluster, 0, "superseded", "was promoted, keep the data directory")?;
    ensure!(cluster.document(0)?["superseded"] == true);
    cluster.run(north)?;
    cluster.wait_role(0, "standby")?;
    ensure!(cluster.zones()[0].data.join("superseded.snapshot").exists(), "the lost write is not saved");
    Ok(())
}

#[test]
fn a_second_recovery_is_rejected_by_the_bucket_or_by_the_first() -> Result<()> {
    for backups in [true, false] {
        let mut cluster = Cluster::start_with(Options { backups, ..Options::default() })?;
        cluster.kill(1)?;
        cluster.kill(2)?;
        until("the recovery", SOON, || cluster.operator(0, &["recover", "--yes"]).ok())?;
        cluster.wait_ready(0)?;

        // With a bucket, stop the recovered node, so that only the bucket can reject the second recovery.
        if backups {
            cluster.kill(0)?;
        }

        cluster.run(1)?;
        until("the node has started", SOON, || cluster.status(1).ok())?;
        let error = rejection(&cluster, 1, &["recover", "--yes"])?;
        let reason = if backups { "restored or recovered from this one (by zone-a)" } else { "has removed this node" };
        ensure!(error.contains(reason), "{error}");
    }
    Ok(())
}

#[test]
fn an_emptied_bucket_is_reported_and_gets_a_new_backup() -> Result<()> {
    let cluster = Cluster::start_with(Options { seal: SEAL, backups: true, ..single() })?;
    let lost = cluster.operator(0, &["backup", "now"])?;
    std::fs::remove_dir_all(cluster.directory().join("buckets/backups/lockstep"))?;
    let listed = finding(&cluster, 0, &["backup", "list"])?;
    let mut backups = listed["backups"].as_array().context("backups")?.iter();
    ensure!(backups.any(|backup| backup["saved_at"] == lost["saved_at"] && backup["missing"] == true), "{listed}");
    reports(&cluster, 0, "backup_missing", "lockstep operator backup now")?;

    // The leader saves a new backup by itself.
    until("a new backup", SOON, || metric(&cluster, 0, "lockstep_backup_age_seconds").ok()?.is_finite().then_some(()))?;
    cluster.operator(0, &["backup", "now"])?;
    resolves(&cluster, 0, "backup_missing")?;

    // The bucket has everything for a restore again.
    let new = empty_node_beside(&cluster)?;
    new.operator(0, &["restore", "--force"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rehearsal_does_not_stop_production() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { seal: SEAL, backups: true, ..single() })?;
    put(&client(&cluster, 0), "/before").await?;
    cluster.operator(0, &["backup", "now"])?;

    // Production moves to a node that the backup does not know. Only the bucket shows that it still runs.
    let north = cluster.add_standby("north")?;
    cluster.operator(0, &["site", "switchover", "north"])?;
    cluster.kill(0)?;

    // A plain restore is rejected. A rehearsal with `--copy` works, and stays isolated after a restart.
    let mut spare = empty_node_beside(&cluster)?;
    ensure!(rejection(&spare, 0, &["restore"])?.contains("its leader writes to the bucket"));
    let copy = spare.operator(0, &["restore", "--copy"])?;
    let id = copy["cluster_id"].as_str().context("an id")?;
    spare.wait_ready(0)?;
    spare.operator(0, &["shred"])?;
    spare.kill(0)?;
    spare.run(0)?;
    spare.wait_ready(0)?;
    get(&client(&spare, 0), "/before").await?;
    ensure!(rejection(&spare, 0, &["backup", "now"])?.contains("connect-copy"));

    // The copy has written nothing to production's bucket, and may not use it even when its isolation ends.
    let bucket = cluster.directory().join("buckets/backups/lockstep").join(cluster.region());
    ensure!(std::fs::read_dir(bucket)?.flatten().all(|entry| !entry.file_name().to_string_lossy().contains(id)));
    spare.operator(0, &["connect-copy", "--yes"])?;
    ensure!(rejection(&spare, 0, &["backup", "now"])?.contains("use another bucket"));
    cluster.operator(north, &["backup", "now"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_notice_of_a_removed_node_stops_nothing() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { backups: true, ..single() })?;
    cluster.operator(0, &["backup", "now"])?;
    let removed = cluster.add_read_replica()?;
    cluster.kill(removed)?;
    cluster.operator(0, &["remove", "2"])?;
    cluster.operator(0, &["backup", "now"])?;
    cluster.kill(0)?;

    // The removed node recovers alone, and leaves a notice in the bucket that it has replaced the cluster.
    cluster.run(removed)?;
    until("its recovery", SOON, || cluster.operator(removed, &["recover", "--yes"]).ok())?;
    cluster.operator(removed, &["backup", "now"])?;

    // The real cluster reports the notice, and keeps serving.
    cluster.run(0)?;
    reports(&cluster, 0, "unproven_notice", "without a proof")?;
    cluster.wait_ready(0)?;
    put(&client(&cluster, 0), "/after").await
}
