//! Two clusters in different Regions that name each other in their configuration. They have multi-Region keys and
//! replicated secrets, also while one of the clusters is down.

use crate::all_nodes;
use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::time::Duration;
use tests::{Cluster, JsonClient, Refusal, until_async};

pub(crate) const US: &str = "us-east-1";
pub(crate) const EU: &str = "eu-west-1";
/// Timeout for the Regions to become equal, on a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);

/// A cluster, and a client of its first node.
pub(crate) struct Region {
    pub(crate) cluster: Cluster,
    client: JsonClient,
}

impl Region {
    fn start(region: &'static str) -> Result<Self> {
        Self::start_program(region, None)
    }

    pub(crate) fn start_program(region: &'static str, program: Option<PathBuf>) -> Result<Self> {
        let cluster = all_nodes::start(region, program)?;
        let client = JsonClient::new(&cluster.zones()[0].endpoint, region, cluster.credentials());
        Ok(Self { cluster, client })
    }

    /// Adds `other` to the configuration as a peer cluster, and restarts the nodes.
    pub(crate) fn add_peer(&mut self, other: &Self) -> Result<()> {
        self.cluster.add_peer_cluster(&other.cluster)?;
        all_nodes::restart(&mut self.cluster)
    }

    pub(crate) fn revive(&mut self) -> Result<()> {
        all_nodes::revive(&mut self.cluster)
    }

    pub(crate) async fn kms(&self, operation: &str, body: Value) -> Result<Value> {
        self.call("kms", operation, body).await
    }

    pub(crate) async fn call(&self, service: &str, operation: &str, body: Value) -> Result<Value> {
        let response = self.client.call(service, operation, body.clone()).await?;
        response.map_err(|refusal| anyhow::anyhow!("{operation} {body}: {refusal:?}"))
    }

    /// Calls an operation of Secrets Manager on the secret `shared`.
    pub(crate) async fn secret(&self, operation: &str, mut body: Value) -> Result<Value> {
        body["SecretId"] = json!("shared");
        self.call("secretsmanager", operation, body).await
    }

    pub(crate) async fn put_value(&self, value: &str, token: u32) -> Result<()> {
        let body = json!({"SecretString": value, "ClientRequestToken": format!("{token:032}")});
        self.secret("PutSecretValue", body).await.map(drop)
    }

    pub(crate) async fn wait_value(&self, value: &str) -> Result<()> {
        until_async(value, TIMEOUT, async || {
            let response = self.secret("GetSecretValue", json!({})).await.ok()?;
            (response["SecretString"] == value).then_some(())
        })
        .await
    }

    /// Returns the error of a call of KMS that must fail. Makes one attempt: a retry would wait for the other Region again.
    async fn refusal(&self, operation: &str, body: Value) -> Result<Refusal> {
        let invocation = uuid::Uuid::new_v4().to_string();
        let response = self.client.attempt("kms", operation, &body, &invocation, 1).await?;
        response.err().with_context(|| format!("{operation} is not refused"))
    }

    pub(crate) async fn describe(&self, key: &str) -> Result<Value> {
        Ok(self.kms("DescribeKey", json!({"KeyId": key})).await?["KeyMetadata"].take())
    }

    pub(crate) async fn create_key(&self, multi_region: bool) -> Result<String> {
        let created = self.kms("CreateKey", json!({"MultiRegion": multi_region})).await?;
        Ok(created["KeyMetadata"]["KeyId"].as_str().context("an id")?.to_owned())
    }

    pub(crate) async fn encrypt(&self, key: &str) -> Result<Value> {
        Ok(self.kms("Encrypt", json!({"KeyId": key, "Plaintext": "YQ=="})).await?["CiphertextBlob"].take())
    }

    /// Returns true if this Region decrypts a ciphertext of [`Self::encrypt`].
    pub(crate) async fn decrypts(&self, blob: &Value) -> bool {
        self.kms("Decrypt", json!({"CiphertextBlob": blob})).await.is_ok_and(|response| response["Plaintext"] == "YQ==")
    }

    /// Returns the status of replication to the other Region: `region`, missing `changes`, and the last `failure`.
    fn other_region(&self) -> Result<Value> {
        Ok(self.cluster.document(0)?["other_regions"][0].take())
    }
}

/// Waits until both Regions use the same key material, and returns its id.
pub(crate) async fn wait_same_material(here: &Region, there: &Region, key: &str) -> Result<Value> {
    until_async("the same material in both Regions", TIMEOUT, async || {
        let here = here.describe(key).await.ok()?;
        let there = there.describe(key).await.ok()?;
        let material = here["CurrentKeyMaterialId"].clone();
        (material == there["CurrentKeyMaterialId"]).then_some(material)
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_multi_region_key_lives_in_two_clusters_and_either_may_be_down() -> Result<()> {
    let mut us = Region::start(US)?;
    let mut eu = Region::start(EU)?;
    let key = us.create_key(true).await?;
    let replicate = json!({"KeyId": key, "ReplicaRegion": EU});

    // A Region without a configured peer cluster counts as not enabled.
    let disabled = us.refusal("ReplicateKey", replicate.clone()).await?;
    ensure!(disabled.message == "The Region eu-west-1 is not enabled.", "{disabled:?}");

    // A request to a cluster that does not name this one in its configuration fails.
    us.add_peer(&eu)?;
    let rejected = us.refusal("ReplicateKey", replicate.clone()).await?;
    ensure!(rejected.code == "ServiceUnavailableException", "{rejected:?}");
    ensure!(us.describe(&key).await?["MultiRegionConfiguration"]["ReplicaKeys"] == json!([]));

    // Once both name each other, the key is replicated, and each Region decrypts the other's ciphertexts.
    eu.add_peer(&us)?;
    until_async("a replica", TIMEOUT, async || us.kms("ReplicateKey", replicate.clone()).await.ok()).await?;
    let first = wait_same_material(&us, &eu, &key).await?;
    ensure!(eu.decrypts(&us.encrypt(&key).await?).await && us.decrypts(&eu.encrypt(&key).await?).await);

    // A single-Region key stays in its Region.
    let single = us.create_key(false).await?;
    let rejected = us.refusal("ReplicateKey", json!({"KeyId": single, "ReplicaRegion": EU})).await?;
    ensure!(rejected.code == "UnsupportedOperationException", "{rejected:?}");
    ensure!(!eu.decrypts(&us.encrypt(&single).await?).await, "a single-Region key opens elsewhere");

    // The replica's cluster is down. Only the new material must wait for it.
    eu.cluster.kill(0)?;
    us.kms("RotateKeyOnDemand", json!({"KeyId": key})).await?;
    ensure!(us.describe(&key).await?["CurrentKeyMaterialId"] == first, "material that the replica lacks is used");
    let blob = us.encrypt(&key).await?;
    let is_behind = async || {
        let behind = us.other_region().ok()?;
        (behind["region"] == EU && behind["changes"] == 1 && behind["failure"].is_string()).then_some(())
    };
    until_async("one change is missing, and the reason is told", TIMEOUT, is_behind).await?;

    // No new replica can be created meanwhile.
    let another = us.create_key(true).await?;
    let rejected = us.refusal("ReplicateKey", json!({"KeyId": another, "ReplicaRegion": EU})).await?;
    ensure!(rejected.code == "ServiceUnavailableException", "{rejected:?}");

    // The rotation completes when the replica's cluster returns.
    eu.revive()?;
    until_async("new material", TIMEOUT, async || {
        let material = us.describe(&key).await.ok()?["CurrentKeyMaterialId"].take();
        (material != first).then_some(())
    })
    .await?;
    wait_same_material(&us, &eu, &key).await?;
    ensure!(eu.decrypts(&blob).await && eu.decrypts(&us.encrypt(&key).await?).await);
    let level = async || us.other_region().ok().filter(|other| other["changes"] == 0 && other["failure"].is_null());
    until_async("no change is missing", TIMEOUT, level).await?;

    // The primary Region changes. The previous one is down when the key changes again.
    us.kms("UpdatePrimaryRegion", json!({"KeyId": key, "PrimaryRegion": EU})).await?;
    until_async("the new primary key", TIMEOUT, async || {
        let related = eu.describe(&key).await.ok()?["MultiRegionConfiguration"].take();
        (related["MultiRegionKeyType"] == "PRIMARY").then_some(())
    })
    .await?;
    us.cluster.kill(0)?;
    eu.kms("EnableKeyRotation", json!({"KeyId": key, "RotationPeriodInDays": 100})).await?;
    us.revive()?;
    until_async("the rotation of the replica", TIMEOUT, async || {
        let status = us.kms("GetKeyRotationStatus", json!({"KeyId": key})).await.ok()?;
        (status["RotationPeriodInDays"] == 100).then_some(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_secret_has_a_replica_in_another_cluster_and_either_may_be_down() -> Result<()> {
    let mut us = Region::start(US)?;
    let mut eu = Region::start(EU)?;
    us.add_peer(&eu)?;
    eu.add_peer(&us)?;

    let create = json!({
        "Name": "shared", "SecretString": "one", "ClientRequestToken": "1".repeat(32), "AddReplicaRegions": [{"Region": EU}],
    });
    us.call("secretsmanager", "CreateSecret", create).await?;
    eu.wait_value("one").await?;

    // The replica's cluster misses two changes and gets them later.
    eu.cluster.kill(0)?;
    us.put_value("two", 2).await?;
    us.put_value("three", 3).await?;
    let behind = us.other_region()?;
    // Both writes are to the same secret, and count as one pending change.
    ensure!(behind["region"] == EU && behind["changes"] == 1, "{behind}");
    eu.revive()?;
    eu.wait_value("three").await?;
    let previous = eu.secret("GetSecretValue", json!({"VersionStage": "AWSPREVIOUS"})).await?;
    ensure!(previous["SecretString"] == "two", "{previous}");

    // The primary secret's cluster is down, and the replica becomes a secret of its own.
    us.cluster.kill(0)?;
    let rejected = eu.put_value("four", 4).await;
    ensure!(rejected.is_err_and(|cause| cause.to_string().contains("on a replica secret")));
    eu.secret("StopReplicationToReplica", json!({})).await?;
    eu.put_value("four", 4).await?;

    // The previous primary learns of that when it returns. Its writes no longer reach the other Region.
    us.revive()?;
    until_async("the end of the link", TIMEOUT, async || {
        let described = us.secret("DescribeSecret", json!({})).await.ok()?;
        described["ReplicationStatus"].is_null().then_some(())
    })
    .await?;
    us.put_value("five", 5).await?;
    us.wait_value("five").await?;
    eu.wait_value("four").await
}
