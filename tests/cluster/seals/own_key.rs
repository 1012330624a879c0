//! Seals with a KMS key that the cluster itself has.

use super::{configure, kms_section, migrate, rejection};
use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use std::time::Duration;
use tests::{Cluster, Options, until};

const FIRST: usize = 0;
const SECOND: usize = 1;
const THIRD: usize = 2;
const FOURTH: usize = 3;
const TIMEOUT: Duration = Duration::from_secs(120);
const SEALS_ITSELF: &str = "is in this cluster";

/// Starts one node, with three spares. Returns the section of a seal with a new key at that node.
async fn start_with_key() -> Result<(Cluster, String)> {
    let options = Options { nodes: 1, spares: 3, backups: true, region: "us-east-1", ..Options::default() };
    let cluster = Cluster::start_with(options)?;
    let seal = seal_with_new_key(&cluster, FIRST).await?;
    Ok((cluster, seal))
}

async fn seal_with_new_key(cluster: &Cluster, number: usize) -> Result<String> {
    let created = cluster.client_at(number).call("kms", "CreateKey", &json!({})).await?;
    let key_id = &created["KeyMetadata"]["KeyId"];
    kms_section(&cluster.zones()[number].endpoint, cluster.credentials(), key_id, cluster.directory())
}

/// Makes the second node an isolated copy of the first.
fn restore_copy(cluster: &mut Cluster) -> Result<()> {
    cluster.operator(FIRST, &["backup", "now"])?;

    let seal_of_backup = format!("[seal]\nkind = \"file\"\npath = {:?}\n", cluster.zones()[FIRST].seal);
    configure(&cluster.zones()[SECOND].config, &seal_of_backup)?;
    cluster.run(SECOND)?;
    cluster.operator(SECOND, &["restore", "--copy"])?;
    cluster.wait_ready(SECOND)?;
    Ok(())
}

/// Waits until a node's cluster survives its failure. A node that has joined is ready before it votes.
fn wait_dispensable(cluster: &Cluster, number: usize) -> Result<()> {
    let survives = || cluster.status(number).ok().filter(|status| status.voters == 3 && status.survives == Some(1));
    until("three voters", TIMEOUT, survives).map(drop)
}

/// Waits until a node has saved the address of a peer, which it needs while it is sealed.
fn wait_saved_address(cluster: &Cluster, number: usize, peer: usize) -> Result<()> {
    let config = std::fs::read_to_string(&cluster.zones()[peer].config)?;
    let address = config.lines().find_map(|line| line.strip_prefix("peers = ")).context("no address for peers")?;
    let file = cluster.zones()[number].data.join("peers.json");
    let has_address = || std::fs::read_to_string(&file).ok()?.contains(address.trim_matches('"')).then_some(());
    until("the peer's address is saved", TIMEOUT, has_address)
}

fn is_warned(cluster: &Cluster, number: usize) -> Result<bool> {
    Ok(cluster.operator(number, &["seal", "status"])?["warnings"].to_string().contains(SEALS_ITSELF))
}

/// Makes `seal` the only one of the second node, which must then start with it.
fn migrate_and_restart(cluster: &mut Cluster, seal: &str) -> Result<()> {
    migrate(cluster, SECOND, seal)?;
    cluster.kill(SECOND)?;
    cluster.run(SECOND)?;
    cluster.wait_ready(SECOND)?;
    ensure!(!is_warned(cluster, SECOND)?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_voter_migrates_to_it_only_with_another_seal() -> Result<()> {
    let (cluster, seal) = start_with_key().await?;
    let zone = &cluster.zones()[FIRST];

    configure(&zone.config, &format!("{seal}[[seal]]\nkind = \"peers\"\n"))?;
    rejection(&cluster, FIRST, &["seal", "migrate", "--config", &zone.config.display().to_string()], SEALS_ITSELF)?;

    migrate(&cluster, FIRST, &format!("{seal}[[seal]]\nkind = \"file\"\npath = {:?}\n", zone.seal))?;
    ensure!(!is_warned(&cluster, FIRST)?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_voter_that_restarts_without_its_other_seal_cannot_migrate() -> Result<()> {
    let (mut cluster, seal) = start_with_key().await?;
    let config = cluster.zones()[SECOND].config.clone();
    let key_file = cluster.zones()[SECOND].seal.clone();

    // Three voters, so that the cluster's KMS serves while one is down.
    for number in [SECOND, THIRD] {
        cluster.run(number)?;
        cluster.join(number, FIRST)?;
        cluster.wait_ready(number)?;
    }
    wait_dispensable(&cluster, SECOND)?;
    migrate(&cluster, SECOND, &format!("{seal}[[seal]]\nkind = \"file\"\npath = {key_file:?}\n"))?;

    cluster.kill(SECOND)?;
    configure(&config, &seal)?;
    cluster.run(SECOND)?;
    cluster.wait_ready(SECOND)?;
    rejection(&cluster, SECOND, &["seal", "migrate", "--config", &config.display().to_string()], SEALS_ITSELF)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_voter_that_joins_with_no_other_seal_is_warned_and_can_migrate() -> Result<()> {
    let (mut cluster, seal) = start_with_key().await?;

    configure(&cluster.zones()[SECOND].config, &seal)?;
    cluster.run(SECOND)?;
    cluster.join(SECOND, FIRST)?;
    cluster.wait_ready(SECOND)?;
    ensure!(is_warned(&cluster, SECOND)?);

    migrate(&cluster, SECOND, &seal)?;
    ensure!(is_warned(&cluster, SECOND)?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_replica_needs_no_other_seal() -> Result<()> {
    let (mut cluster, seal) = start_with_key().await?;
    assert_eq!(cluster.add_read_replica()?, SECOND);

    migrate_and_restart(&mut cluster, &seal)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_may_have_only_the_key_at_production() -> Result<()> {
    let (mut cluster, seal) = start_with_key().await?;
    restore_copy(&mut cluster)?;
    migrate_and_restart(&mut cluster, &seal)?;

    cluster.operator(SECOND, &["connect-copy", "--yes"])?;
    migrate(&cluster, SECOND, &seal)?;

    let [production, copy] = [FIRST, SECOND].map(|number| &cluster.zones()[number]);
    configure(&copy.config, &seal.replace(&production.endpoint, &copy.endpoint))?;
    rejection(&cluster, SECOND, &["seal", "migrate", "--config", &copy.config.display().to_string()], SEALS_ITSELF)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_restarts_with_a_key_of_its_own_cannot_migrate() -> Result<()> {
    let (mut cluster, at_production) = start_with_key().await?;
    let peers = "[[seal]]\nkind = \"peers\"\n";
    restore_copy(&mut cluster)?;
    migrate(&cluster, SECOND, &format!("{at_production}{peers}"))?;
    cluster.operator(SECOND, &["connect-copy", "--yes"])?;
    for number in [THIRD, FOURTH] {
        cluster.run(number)?;
        cluster.join(number, SECOND)?;
        cluster.wait_ready(number)?;
    }
    wait_dispensable(&cluster, SECOND)?;
    wait_saved_address(&cluster, SECOND, THIRD)?;

    let at_copy = seal_with_new_key(&cluster, THIRD).await?;
    let config = cluster.zones()[SECOND].config.clone();
    cluster.kill(SECOND)?;
    configure(&config, &format!("{at_copy}{peers}"))?;
    cluster.run(SECOND)?;
    cluster.wait_ready(SECOND)?;
    rejection(&cluster, SECOND, &["seal", "migrate", "--config", &config.display().to_string()], SEALS_ITSELF)
}
