//! Replication of IAM between two clusters: one is the home of the identities, and the other a copy. The link breaks, and each
//! cluster loses its leader.

mod closure;
mod disasters;
mod policies;
mod regions;
mod replica_space;
mod suspension;

use anyhow::{Context, Result, ensure};
use client::{CallError, Client};
use serde_json::{Value, json};
use std::time::Duration;
use tests::chaos::proxy::Proxy;
use tests::{Cluster, Options, free_ports, until, until_async};
use tokio::task::block_in_place;

const US: &str = "us-east-1";
const EU: &str = "eu-west-1";
/// Timeout for a change to arrive in the other cluster, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The home, the copy, and the proxies between them.
struct Pair {
    home: Cluster,
    copy: Cluster,
    /// One proxy in front of each node of the home.
    link: Vec<Proxy>,
}

/// An access key: id and secret.
type Key = (String, String);

impl Pair {
    fn start() -> Result<Self> {
        let start = |region| Cluster::start_with(Options { region, ..Options::default() });
        let home = start(US)?;
        let copy = start(EU)?;
        let link =
            peers(&home)?.iter().map(|address| Proxy::start("127.0.0.1:0", address, 1)).collect::<Result<_>>()?;
        let mut pair = Self { home, copy, link };

        let to_home: Vec<_> = pair.link.iter().map(Proxy::address).collect();
        let to_copy = peers(&pair.copy)?;
        let home_ca = ca_fingerprint(&pair.home)?;
        let copy_ca = ca_fingerprint(&pair.copy)?;
        configure(&mut pair.home, EU, &to_copy, &copy_ca)?;
        configure(&mut pair.copy, US, &to_home, &home_ca)?;
        Ok(pair)
    }

    /// Cuts the copy off from the home: points the proxies at a closed port, and breaks their connections.
    fn cut_link(&self) -> Result<()> {
        let nobody = format!("127.0.0.1:{}", free_ports(1)?[0]);
        self.link.iter().try_for_each(|proxy| proxy.point_at(&nobody))?;
        self.link.iter().for_each(Proxy::break_all);
        Ok(())
    }

    fn restore_link(&self) -> Result<()> {
        let nodes = peers(&self.home)?;
        self.link.iter().zip(&nodes).try_for_each(|(proxy, node)| proxy.point_at(node))
    }

    /// Returns the replication lag as the home's leader reports it: `region`, missing `changes`, and `behind_ms`.
    fn behind(&self) -> Result<Value> {
        let leader = self.home.wait_leader()?;
        Ok(self.home.document(leader)?["other_regions"][0].take())
    }

    /// Waits until the home knows that the copy has every change.
    fn wait_replicated(&self) -> Result<()> {
        until("no change is missing", TIMEOUT, || self.behind().ok().filter(|behind| behind["changes"] == 0)).map(drop)
    }

    /// Calls the copy with an access key.
    async fn call(&self, key: &Key, operation: &str) -> Result<Value, CallError> {
        client(&self.copy, key).call("kms", operation, &json!({})).await
    }

    /// Waits until a call of KMS at the copy has the `expected` outcome: success, or an error with this code.
    async fn wait(&self, what: &str, key: &Key, operation: &str, expected: Result<(), &str>) -> Result<()> {
        let seen = async || match (self.call(key, operation).await, expected) {
            (Ok(_), Ok(())) => Some(()),
            (Err(error), Err(code)) if error.is(code) => Some(()),
            _ => None,
        };
        until_async(what, TIMEOUT, seen).await
    }
}

/// Returns a client that knows all nodes.
fn client(cluster: &Cluster, (id, secret): &Key) -> Client {
    let builder = Client::builder(cluster.region()).credentials(id, secret).in_clear();
    let builder = cluster.zones().iter().fold(builder, |builder, zone| builder.endpoint(&zone.endpoint));
    builder.build().expect("endpoints and credentials are given")
}

/// Returns the addresses of the nodes for peers, in the order of the zones.
fn peers(cluster: &Cluster) -> Result<Vec<String>> {
    let address = |config: &std::path::Path| -> Result<String> {
        let text = std::fs::read_to_string(config)?;
        let line = text.lines().find_map(|line| line.strip_prefix("peers = ")).context("an address for peers")?;
        Ok(line.trim_matches('"').to_owned())
    };
    cluster.zones().iter().map(|zone| address(&zone.config)).collect()
}

fn ca_fingerprint(cluster: &Cluster) -> Result<String> {
    cluster.document(0)?["ca_fingerprint"].as_str().map(str::to_owned).context("a fingerprint")
}

/// Names the other cluster and the home in the configuration, and restarts the nodes one by one.
fn configure(cluster: &mut Cluster, other: &str, addresses: &[String], ca: &str) -> Result<()> {
    for number in 0..cluster.zones().len() {
        let config = cluster.zones()[number].config.clone();
        let text = std::fs::read_to_string(&config)?;
        let peer =
            format!("[[peer_clusters]]\nregion = \"{other}\"\naddresses = {addresses:?}\nca_fingerprint = \"{ca}\"");
        std::fs::write(&config, format!("identities_from = \"{US}\"\n{text}\n{peer}\n"))?;
        ensure!(cluster.terminate(number)?, "the node does not end well");
        cluster.run(number)?;
        cluster.wait_ready(number)?;
    }
    Ok(())
}

/// Kills the leader, and starts it again once another node leads.
fn replace_leader(cluster: &mut Cluster) -> Result<()> {
    let killed = cluster.wait_leader()?;
    cluster.kill(killed)?;
    until("another leader", TIMEOUT, || cluster.leader().filter(|leader| *leader != killed))?;
    cluster.run(killed)?;
    cluster.wait_ready(killed)
}

/// Creates an access key for a user.
async fn new_key(root: &Client, user: &str) -> Result<Key> {
    let access_key = root.call("iam", "CreateAccessKey", &json!({"UserName": user})).await?["AccessKey"].take();
    let text = |name: &str| access_key[name].as_str().map(str::to_owned).context("an access key has parts");
    Ok((text("AccessKeyId")?, text("SecretAccessKey")?))
}

/// Returns a request of PutUserPolicy for the user `ann`. The policy is named after the action, as in `kms-ListKeys`.
fn policy(effect: &str, action: &str) -> Value {
    let statement = json!({"Effect": effect, "Action": action, "Resource": "*"});
    let document = json!({"Version": "2012-10-17", "Statement": statement}).to_string();
    json!({"UserName": "ann", "PolicyName": action.replace([':', '*'], "-"), "PolicyDocument": document})
}

#[tokio::test(flavor = "multi_thread")]
async fn users_and_their_policies_are_valid_in_a_cluster_that_copies_them() -> Result<()> {
    let mut pair = block_in_place(Pair::start)?;
    let home_root = regions::root_key(&pair.home);
    let copy_root = regions::root_key(&pair.copy);
    let root = client(&pair.home, &home_root);

    // The home's identities replace those that the copy had.
    pair.wait("the root of the home", &home_root, "ListKeys", Ok(())).await?;
    pair.wait("the copy's own access key ends", &copy_root, "ListKeys", Err("UnrecognizedClient")).await?;

    // New users, access keys and policies reach the copy.
    root.call("iam", "CreateUser", &json!({"UserName": "ann"})).await?;
    root.call("iam", "PutUserPolicy", &policy("Allow", "kms:ListKeys")).await?;
    let ann = new_key(&root, "ann").await?;
    pair.wait("a permitted call", &ann, "ListKeys", Ok(())).await?;
    pair.wait("a call without permission", &ann, "ListAliases", Err("AccessDenied")).await?;
    root.call("iam", "PutUserPolicy", &policy("Allow", "kms:*")).await?;
    pair.wait("a new policy", &ann, "ListAliases", Ok(())).await?;

    // The copy itself accepts no change of identities.
    let user = json!({"UserName": "bob"});
    let rejected = client(&pair.copy, &home_root).call("iam", "CreateUser", &user).await.err().context("a change")?;
    ensure!(rejected.to_string().contains(&format!("managed in the Region {US}")), "{rejected}");

    // Without the link, the copy misses three changes. It still accepts the deleted key, even after a failover.
    block_in_place(|| pair.wait_replicated())?;
    block_in_place(|| pair.cut_link())?;
    let second = new_key(&root, "ann").await?;
    root.call("iam", "DeleteAccessKey", &json!({"UserName": "ann", "AccessKeyId": ann.0})).await?;
    root.call("iam", "PutUserPolicy", &policy("Deny", "kms:ListAliases")).await?;
    block_in_place(|| replace_leader(&mut pair.copy))?;
    pair.wait("a call without the link", &ann, "ListAliases", Ok(())).await?;
    let three_are_missing = || {
        let behind = pair.behind().ok()?;
        (behind["region"] == EU && behind["changes"] == 3 && behind["behind_ms"].as_u64() > Some(0)).then_some(())
    };
    block_in_place(|| until("three changes are missing", TIMEOUT, three_are_missing))?;

    // With the link restored, all three take effect.
    block_in_place(|| pair.restore_link())?;
    pair.wait("the revocation", &ann, "ListKeys", Err("UnrecognizedClient")).await?;
    pair.wait("the second access key", &second, "ListKeys", Ok(())).await?;
    pair.wait("the denial", &second, "ListAliases", Err("AccessDenied")).await?;

    // Replication continues after a failover at the home.
    block_in_place(|| replace_leader(&mut pair.home))?;
    root.call("iam", "DeleteUserPolicy", &json!({"UserName": "ann", "PolicyName": "kms-ListAliases"})).await?;
    pair.wait("the end of the denial", &second, "ListAliases", Ok(())).await?;
    pair.wait("the revocation after all", &ann, "ListKeys", Err("UnrecognizedClient")).await?;
    block_in_place(|| pair.wait_replicated())
}
