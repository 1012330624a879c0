//! The promoted site is lost while the nodes of the first site are rejoining it. Crash points stop them halfway.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::time::Duration;
use tests::chaos::faulty;
use tests::{Cluster, Options, until};

const TIMEOUT: Duration = Duration::from_secs(90);
/// Log entries between two snapshots.
const SNAPSHOT_ENTRIES: u64 = 100;
const PLAINTEXT: &str = "c2VjcmV0";
/// The node has its old identity and database, and the keyring of the promoted site.
const KEYRING_REPLACED: &str = "node.rebuild.announced";
/// The node has its new identity, and no database.
const DATABASE_DELETED: &str = "node.rebuild.emptied";

/// A cluster whose first site is down, and whose standby was promoted.
struct Promoted {
    cluster: Cluster,
    north: usize,
    /// Under a key and an epoch that only the first site has.
    ciphertext: Value,
}

#[tokio::test(flavor = "multi_thread")]
async fn recover_continues_the_file_of_a_node_whose_database_was_deleted() -> Result<()> {
    let mut sites = Promoted::start(Options { nodes: 1, ..Options::default() }).await?;
    sites.rejoin_until(&[DATABASE_DELETED])?;
    sites.recover(0).await?;

    let newcomer = sites.cluster.add_read_replica()?;
    sites.decrypt(newcomer).await?;
    sites.cluster.wait_level()?;

    let Promoted { mut cluster, north, .. } = sites;
    cluster.run(north)?;
    let saved = cluster.zones()[north].data.join("superseded.snapshot");
    until("the returning site stops", TIMEOUT, || saved.exists().then_some(()))?;
    ensure!(!cluster.status(north)?.ready && cluster.status(0)?.ready, "one site serves");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn recover_keeps_what_a_node_has_received_from_the_promoted_site() -> Result<()> {
    let options = Options { nodes: 1, snapshot_entries: Some(SNAPSHOT_ENTRIES), ..Options::default() };
    let mut sites = Promoted::start(options).await?;
    let north = sites.cluster.client_at(sites.north);
    let key = north.call("kms", "CreateKey", &json!({})).await?;
    for _ in 0..2 * SNAPSHOT_ENTRIES {
        north.call("kms", "CreateKey", &json!({})).await?;
    }
    sites.rejoin_until(&["raft.install.done"])?;

    // The snapshot may or may not have the node's admission. Whichever history continues, the merge brings the other.
    sites.cluster.operator(0, &["recover", "--yes"])?;
    let merged = sites.cluster.operator(0, &["lost-writes", "merge"]);
    let request = json!({"KeyId": key["KeyMetadata"]["KeyId"], "Plaintext": PLAINTEXT});
    sites.cluster.client_at(0).call("kms", "Encrypt", &request).await.with_context(|| format!("{merged:?}"))?;
    sites.decrypt(0).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_keyring_was_replaced_recovers_beside_one_with_a_new_id() -> Result<()> {
    only_the_first_node_recovers([KEYRING_REPLACED, DATABASE_DELETED]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_a_new_id_recovers_beside_one_that_is_fenced() -> Result<()> {
    only_the_first_node_recovers([DATABASE_DELETED, KEYRING_REPLACED]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejoin_after_a_second_promotion_keeps_what_only_the_first_founder_had() -> Result<()> {
    let options = Options { nodes: 1, standby: 3, program: Some(faulty::program()?), ..Options::default() };
    let mut cluster = Cluster::start_with(options)?;
    cluster.wait_level()?;
    let founder = 1;
    let followers = [2, 3];
    (1..=3).for_each(|node| cluster.retire(node));
    cluster.environment(founder).push((faulty::CRASH_VARIABLE.to_owned(), "node.succession.recorded".to_owned()));
    cluster.run(founder)?;
    cluster.wait_ready(founder)?;
    let key = cluster.client_at(0).call("kms", "CreateKey", &json!({})).await?;
    cluster.wait_level()?;
    cluster.kill(0)?;

    // The followers record the promotion, and its founder is lost before they get its log.
    followers.into_iter().try_for_each(|node| cluster.run(node))?;
    until("the founder's crash", TIMEOUT, || {
        let _ = cluster.operator(founder, &["site", "promote", "-y"]);
        cluster.exit(founder)
    })?;
    cluster.run(0)?;
    let rejoin_file = cluster.zones()[0].data.join("rejoin.snapshot");
    until("the first site hears of it", TIMEOUT, || rejoin_file.exists().then_some(()))?;

    until("the second promotion", TIMEOUT, || cluster.operator(followers[0], &["site", "promote", "-y"]).ok())?;
    until("the rejoin ends", TIMEOUT, || (!rejoin_file.exists()).then_some(()))?;
    cluster.operator(0, &["lost-writes", "merge"])?;
    let request = json!({"KeyId": key["KeyMetadata"]["KeyId"], "Plaintext": PLAINTEXT});
    cluster.client_at(0).call("kms", "Encrypt", &request).await?;
    Ok(())
}

async fn only_the_first_node_recovers(points: [&str; 2]) -> Result<()> {
    let mut sites = Promoted::start(Options { nodes: 2, ..Options::default() }).await?;
    sites.rejoin_until(&points)?;
    sites.recover(0).await?;

    // The restart makes the other node forget the claim.
    sites.cluster.kill(1)?;
    sites.start_member(1)?;
    let rejected = sites.cluster.operator(1, &["recover", "--yes"]).err().context("a second recovery")?;
    ensure!(format!("{rejected:#}").contains("the cluster continues there"), "{rejected:#}");
    Ok(())
}

impl Promoted {
    async fn start(options: Options) -> Result<Self> {
        let first_site = 0..options.nodes;
        let mut cluster = Cluster::start_with(Options { program: Some(faulty::program()?), ..options })?;
        let north = cluster.add_standby("north")?;
        cluster.wait_level()?;
        cluster.kill(north)?;

        cluster.operator(0, &["rotate-keyring"])?;
        let client = cluster.client_at(0);
        let key = client.call("kms", "CreateKey", &json!({})).await?;
        let request = json!({"KeyId": key["KeyMetadata"]["KeyId"], "Plaintext": PLAINTEXT});
        let ciphertext = client.call("kms", "Encrypt", &request).await?["CiphertextBlob"].take();

        for node in first_site {
            cluster.kill(node)?;
        }
        cluster.run(north)?;
        until("the promotion", TIMEOUT, || cluster.operator(north, &["site", "promote", "-y"]).ok())?;
        Ok(Self { cluster, north, ciphertext })
    }

    /// Lets each node of the first site rejoin up to its point, and starts it again after the loss of the promoted site.
    fn rejoin_until(&mut self, points: &[&str]) -> Result<()> {
        for (node, point) in points.iter().enumerate() {
            self.cluster.environment(node).push((faulty::CRASH_VARIABLE.to_owned(), (*point).to_owned()));
            self.cluster.run(node)?;
            until(point, TIMEOUT, || self.cluster.exit(node))?;
            ensure!(faulty::has_crashed_at(&self.cluster.zones()[node].log, point), "node {node} ended before {point}");
            self.cluster.environment(node).pop();
        }
        self.cluster.kill(self.north)?;
        (0..points.len()).try_for_each(|node| self.start_member(node))
    }

    fn start_member(&mut self, node: usize) -> Result<()> {
        self.cluster.run(node)?;
        let is_member = || (self.cluster.document(node).ok()?["phase"] == "member").then_some(());
        until("the node has started", TIMEOUT, is_member).with_context(|| format!("{:?}", self.cluster.document(node)))
    }

    async fn recover(&mut self, node: usize) -> Result<()> {
        self.cluster.operator(node, &["recover", "--yes"])?;
        self.cluster.retire(self.north);
        self.decrypt(node).await
    }

    async fn decrypt(&self, node: usize) -> Result<()> {
        let request = json!({"CiphertextBlob": self.ciphertext});
        let decrypted = self.cluster.client_at(node).call("kms", "Decrypt", &request).await?;
        ensure!(decrypted["Plaintext"] == PLAINTEXT, "node {node} returns another plaintext");
        Ok(())
    }
}
