//! The MAC that tells a cluster's files from those of anybody who has the public key of its shares.

use super::{SOON, Shares, configure, migrate, rejection, save, seal_status, unseal};
use anyhow::{Context, Result, ensure};
use serde_json::json;
use tests::{Cluster, Options, until};

const NO_MAC: &str = "has no valid MAC";
const PEERS: &str = "[[seal]]\nkind = \"peers\"\n";

/// Starts an empty node with these seals, and gives it the shares.
fn empty_node(cluster: &mut Cluster, number: usize, set: &Shares, require_mac: bool) -> Result<()> {
    configure(&cluster.zones()[number].config, &set.section(require_mac))?;
    cluster.run(number)?;
    unseal(cluster, number, &set.shares.join("\n")).map(drop)
}

fn warnings(cluster: &Cluster, number: usize, command: &[&str]) -> Result<String> {
    Ok(cluster.operator(number, command)?.get("warnings").map(ToString::to_string).unwrap_or_default())
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_saved_with_only_the_public_key_is_rejected_or_restored_with_a_warning() -> Result<()> {
    let set = Shares::make("2", "3")?;
    let options = Options { nodes: 1, spares: 3, backups: true, seals: Some(set.section(false)), ..Options::default() };
    let mut cluster = Cluster::start_with(options)?;
    let created = cluster.client_at(0).call("kms", "CreateKey", &json!({})).await?;
    let key = created["KeyMetadata"]["KeyId"].as_str().context("an id")?;
    let backup = cluster.operator(0, &["backup", "now"])?;
    let saved_at = backup["saved_at"].as_str().context("a time")?;
    let file = save(&cluster, 0, "without-mac")?;
    ensure!(warnings(&cluster, 0, &["seal", "status"])?.contains("get no MAC"));

    let restore_file = ["snapshot", "restore", "--force", &file];
    let restore_key = ["restore", "--key", key, "--from", &file];
    let strict = 1;
    empty_node(&mut cluster, strict, &set, true)?;
    rejection(&cluster, strict, &restore_file, NO_MAC)?;
    rejection(&cluster, strict, &["restore", "--force"], NO_MAC)?;

    empty_node(&mut cluster, 2, &set, false)?;
    ensure!(warnings(&cluster, 2, &["restore", "--copy"])?.contains(NO_MAC));
    cluster.kill(2)?;

    // Once the cluster has had the shares, its earlier backups are authenticated too. A file stays as it is.
    unseal(&cluster, 0, &set.shares.join("\n"))?;
    ensure!(warnings(&cluster, 0, &["seal", "status"])?.is_empty());
    until("the keys in the bucket have a MAC", SOON, || cluster.operator(strict, &["backup", "list"]).ok())?;
    cluster.kill(0)?;
    ensure!(warnings(&cluster, strict, &["restore", "--force", "--at", saved_at])?.is_empty());
    cluster.wait_ready(strict)?;
    until("the restored cluster has the MAC key", SOON, || cluster.operator(strict, &["seal", "status"]).ok())?;
    unseal(&cluster, strict, &set.shares.join("\n"))?;
    rejection(&cluster, strict, &restore_key, NO_MAC)?;
    cluster.kill(strict)?;

    let lenient = 3;
    empty_node(&mut cluster, lenient, &set, false)?;
    ensure!(warnings(&cluster, lenient, &restore_file)?.contains(NO_MAC));
    cluster.wait_ready(lenient)?;
    unseal(&cluster, lenient, &set.shares.join("\n"))?;
    ensure!(warnings(&cluster, lenient, &restore_key)?.contains(NO_MAC));
    ensure!(warnings(&cluster, lenient, &["lost-writes", "merge", "--from", &file])?.contains(NO_MAC));
    Ok(())
}

#[test]
fn new_shares_are_given_once_for_all_nodes_and_root_keys() -> Result<()> {
    let old = Shares::make("2", "3")?;
    let new = Shares::make("2", "3")?;
    let options = Options { nodes: 1, seals: Some(old.section(false) + PEERS), ..Options::default() };
    let mut cluster = Cluster::start_with(options)?;
    let replica = cluster.add_read_replica()?;

    let sections = new.section(true) + PEERS;
    let rejected = migrate(&cluster, 0, &sections).expect_err("the next backup would be rejected");
    ensure!(format!("{rejected:#}").contains("require_mac needs the shares once"), "{rejected:#}");
    unseal(&cluster, 0, &new.shares.join("\n"))?;
    migrate(&cluster, 0, &sections)?;
    migrate(&cluster, replica, &sections)?;

    // The replica never gets a share. The MAC key outlasts its restart, and the epoch that sealed it.
    cluster.kill(replica)?;
    cluster.run(replica)?;
    cluster.wait_ready(replica)?;
    cluster.operator(0, &["shred"])?;
    let file = save(&cluster, replica, "of-replica")?;

    // A node with other shares asks for those of the file.
    let empty = cluster.prepare_zone()?;
    let restore = ["snapshot", "restore", "--force", &file];
    configure(&cluster.zones()[empty].config, &old.section(true))?;
    cluster.run(empty)?;
    rejection(&cluster, empty, &restore, "0 of 2 shares were given")?;
    unseal(&cluster, empty, &new.shares.join("\n"))?;
    ensure!(warnings(&cluster, empty, &restore)?.contains("its own require_mac rejects them"));
    cluster.wait_ready(empty)?;

    ensure!(seal_status(&cluster, empty)?.0 == Some(3));
    ensure!(save(&cluster, empty, "next").is_err(), "the node would reject this file");
    unseal(&cluster, empty, &old.shares.join("\n"))?;
    save(&cluster, empty, "next").map(drop)
}
