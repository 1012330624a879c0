//! Replicas in a Region that has no room for their account.

use super::regions::{Regions, root_key};
use super::{EU, TIMEOUT, US, client};
use crate::low_space::{DISK_MEBIBYTES, Disk, Writer, wait_capacity_below};
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use tests::chaos::net;
use tests::{ACCOUNT, Authority, Cluster, Options, until_async};

/// These large secrets fit into the capacity of the disk, until it shrinks to [`SHRUNK_MEBIBYTES`].
const SECRETS: usize = 140;
const SHRUNK_MEBIBYTES: u64 = 176;

#[tokio::test(flavor = "multi_thread")]
async fn values_above_the_share_wait_and_a_deny_arrives() -> Result<()> {
    if !net::is_inside() {
        return net::inside("identities::replica_space::values_above_the_share_wait_and_a_deny_arrives");
    }

    net::raise_loopback()?;
    let disk = Disk::mount(DISK_MEBIBYTES)?;
    let regions = start(disk.one_node()).await?;
    let other = regions.home.credential_of("444455556666")?;
    regions.wait_for(&other, "allowed").await?;
    let waiting = Replicated::create("waiting", regions.at_home(), regions.at_copy()).await?;
    let denied = Replicated::create("denied", regions.at_home(), regions.at_copy()).await?;
    let of_other = Replicated::create("other", client(&regions.home, &other), client(&regions.copy, &other)).await?;

    let writer = Writer::new(&regions.copy, regions.home.credentials());
    writer.create_secrets(SECRETS).await?;
    disk.resize(SHRUNK_MEBIBYTES)?;
    wait_capacity_below(&regions.copy, SECRETS).await?;
    writer.grow_until_rejected().await?;

    // The values are larger than what the account has left.
    for secret in [&waiting, &denied, &of_other] {
        secret
            .at_primary(
                "PutSecretValue",
                json!({"SecretString": "new".repeat(20_000), "ClientRequestToken": "n".repeat(32)}),
            )
            .await?;
    }
    of_other.wait_for("new").await?;

    let deny = json!({"Effect": "Deny", "Principal": "*", "Action": "secretsmanager:GetSecretValue", "Resource": "*"});
    let policy = json!({"Version": "2012-10-17", "Statement": [deny]}).to_string();
    denied.at_primary("PutResourcePolicy", json!({"ResourcePolicy": policy})).await?;
    denied.wait_for("AccessDenied").await?;

    // Later changes have overtaken this one, and the primary does not claim that it has arrived.
    ensure!(waiting.read_replica().await.contains("old"));
    let described = waiting.at_primary("DescribeSecret", json!({})).await?;
    ensure!(described["ReplicationStatus"][0]["Status"] == "InProgress", "{described}");

    for number in 0..SECRETS / 4 {
        let deletion = json!({"SecretId": format!("large-{number}"), "ForceDeleteWithoutRecovery": true});
        waiting.replica.call("secretsmanager", "DeleteSecret", &deletion).await?;
    }
    waiting.wait_for("new").await?;
    net::done();
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_replica_key_or_ca_names_the_quota() -> Result<()> {
    let regions = start(Options { nodes: 1, ..Options::default() }).await?;
    let root = regions.at_home();
    let key = root.call("kms", "CreateKey", &json!({"MultiRegion": true})).await?;
    let request = json!({"KeyId": key["KeyMetadata"]["KeyId"], "ReplicaRegion": EU});

    for quota in ["kms-keys", "storage-bytes"] {
        regions.copy.operator(0, &["quota", "set", "--account", ACCOUNT, quota, "0"])?;
        let error = root.call("kms", "ReplicateKey", &request).await.err().context(quota)?.to_string();
        ensure!(error.contains("LimitExceededException"), "{error}");
        ensure!(error.contains("storage-bytes") == (quota == "storage-bytes"), "{quota}: {error}");
    }

    let authority = Authority::create(&root).await?;
    let request = json!({"CertificateAuthorityArn": authority.arn, "ReplicaRegion": EU});
    let error = root.call("acm-pca", "CreateCertificateAuthorityReplica", &request).await.err().context("a replica")?;
    ensure!(error.is("LimitExceeded") && error.to_string().contains("storage-bytes"), "{error}");
    Ok(())
}

async fn start(copy: Options) -> Result<Regions> {
    let home = Cluster::start_with(Options { nodes: 1, region: US, ..Options::default() })?;
    let copy = Cluster::start_with(Options { region: EU, ..copy })?;
    let mut regions = Regions { root: root_key(&home), home, copy };
    regions.link()?;
    regions.wait_for(&regions.root, "allowed").await?;
    regions.wait_held(false).await?;
    Ok(regions)
}

/// A secret, and its owner's clients in both Regions.
struct Replicated {
    name: &'static str,
    primary: Client,
    replica: Client,
}

impl Replicated {
    async fn create(name: &'static str, primary: Client, replica: Client) -> Result<Self> {
        let request = json!({
            "Name": name, "SecretString": "old", "ClientRequestToken": "o".repeat(32),
            "AddReplicaRegions": [{"Region": EU}],
        });
        primary.call("secretsmanager", "CreateSecret", &request).await?;
        let secret = Self { name, primary, replica };
        secret.wait_for("old").await?;
        Ok(secret)
    }

    async fn at_primary(&self, operation: &str, mut request: Value) -> Result<Value> {
        request["SecretId"] = json!(self.name);
        Ok(self.primary.call("secretsmanager", operation, &request).await?)
    }

    /// The value, or the error.
    async fn read_replica(&self) -> String {
        let outcome = self.replica.call("secretsmanager", "GetSecretValue", &json!({"SecretId": self.name})).await;
        outcome.map_or_else(|error| error.to_string(), |secret| secret["SecretString"].to_string())
    }

    async fn wait_for(&self, words: &str) -> Result<()> {
        let has_arrived = async || self.read_replica().await.contains(words).then_some(());
        until_async(words, TIMEOUT, has_arrived).await.context(self.name)
    }
}
