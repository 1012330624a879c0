//! What `lockstep operator restore` brings back of a secret or parameter, and when it declines. `tests/faulty/guards.rs` crosses it
//! with every guard.

use crate::upgrade::released_cluster;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use proto::secret_versions::v1::DestroySecretVersionRequest;
use serde_json::{Value, json};
use tests::{ACCOUNT, Cluster, Options};

/// A cluster, with a snapshot file as the source of restores.
pub(crate) struct Site {
    pub(crate) cluster: Cluster,
    root: Client,
}

impl Site {
    pub(crate) fn start(nodes: usize) -> Result<Self> {
        Cluster::start_with(Options { nodes, ..Options::default() }).map(Self::of)
    }

    pub(crate) fn of(cluster: Cluster) -> Self {
        Self { root: cluster.client(0), cluster }
    }

    pub(crate) async fn call(&self, action: &str, request: Value) -> Result<Value> {
        let (service, operation) = action.split_once(':').context("an action")?;
        self.root.call(service, operation, &request).await.with_context(|| action.to_owned())
    }

    /// Creates a user who may do everything. Returns a policy that denies this user, and the user's client.
    pub(crate) async fn create_user(&self) -> Result<(String, Client)> {
        self.call("iam:CreateUser", json!({ "UserName": "ann" })).await?;
        let allow = document(json!({ "Effect": "Allow", "Action": "*", "Resource": "*" }));
        self.call("iam:PutUserPolicy", json!({ "UserName": "ann", "PolicyName": "all", "PolicyDocument": allow }))
            .await?;
        let key = self.call("iam:CreateAccessKey", json!({ "UserName": "ann" })).await?["AccessKey"].take();
        let credential = key["AccessKeyId"].as_str().zip(key["SecretAccessKey"].as_str()).context("an access key")?;

        let ann = json!({ "AWS": format!("arn:aws:iam::{ACCOUNT}:user/ann") });
        let deny = document(json!({ "Effect": "Deny", "Principal": ann, "Action": "*", "Resource": "*" }));
        Ok((deny, self.cluster.client_of_key(credential, 0)))
    }

    pub(crate) async fn put_secret(&self, version: char, stage: &str) -> Result<()> {
        let token = version.to_string().repeat(32);
        let request =
            json!({ "SecretId": "db", "SecretString": version, "ClientRequestToken": token, "VersionStages": [stage] });
        self.call("secretsmanager:PutSecretValue", request).await.map(drop)
    }

    pub(crate) async fn delete_secret(&self) -> Result<()> {
        let request = json!({ "SecretId": "db", "ForceDeleteWithoutRecovery": true });
        self.call("secretsmanager:DeleteSecret", request).await.map(drop)
    }

    async fn secret(&self, version: char) -> Option<Value> {
        let request = json!({ "SecretId": "db", "VersionId": version.to_string().repeat(32) });
        Some(self.call("secretsmanager:GetSecretValue", request).await.ok()?["SecretString"].take())
    }

    async fn parameter(&self) -> Option<Value> {
        let request = json!({ "Name": "/db", "WithDecryption": true });
        Some(self.call("ssm:GetParameter", request).await.ok()?["Parameter"]["Value"].take())
    }

    pub(crate) fn file(&self) -> String {
        self.cluster.directory().join("saved").display().to_string()
    }

    /// The node of the operator's commands.
    fn node(&self) -> usize {
        self.cluster.zones().len() - 1
    }

    pub(crate) fn save(&self) -> Result<()> {
        self.cluster.wait_level()?;
        self.cluster.operator(self.node(), &["snapshot", "save", &self.file()]).map(drop)
    }

    /// Returns the line of the resource.
    fn restore(&self, words: &[&str]) -> Result<Value> {
        Ok(self.cluster.operator(self.node(), &[&["restore", "--from", &self.file()], words].concat())?["resources"][0]
            .take())
    }

    fn check_rejected(&self, words: &[&str], expected: &str) -> Result<()> {
        let error = self.restore(words).err().with_context(|| format!("{words:?} succeeded"))?;
        ensure!(error.root_cause().to_string().contains(expected), "{words:?}: {}", error.root_cause());
        Ok(())
    }
}

fn document(statement: Value) -> String {
    json!({ "Version": "2012-10-17", "Statement": statement }).to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_parameter_comes_back_whole() -> Result<()> {
    let site = Site::start(3)?;
    let (deny, ann) = site.create_user().await?;
    let key = site.call("kms:CreateKey", json!({})).await?["KeyMetadata"]["KeyId"].take();
    for value in ["first", "second"] {
        let request = json!({ "Name": "/db", "Value": value, "Type": "SecureString", "KeyId": key, "Tier": "Advanced", "Overwrite": true });
        site.call("ssm:PutParameter", request).await?;
    }
    let arn = site.call("ssm:GetParameter", json!({ "Name": "/db" })).await?["Parameter"]["ARN"].take();
    site.call("ssm:PutResourcePolicy", json!({ "ResourceArn": arn, "Policy": deny })).await?;
    site.call("ssm:LabelParameterVersion", json!({ "Name": "/db", "ParameterVersion": 1, "Labels": ["old"] })).await?;
    let tags = json!([{ "Key": "team", "Value": "red" }]);
    site.call("ssm:AddTagsToResource", json!({ "ResourceType": "Parameter", "ResourceId": "/db", "Tags": tags }))
        .await?;

    // The ciphertexts, labels and policy, and the index of tags.
    let describe = async || {
        let by_tag = json!({ "ParameterFilters": [{ "Key": "tag:team", "Values": ["red"] }] });
        anyhow::Ok([
            site.call("ssm:GetParameterHistory", json!({ "Name": "/db" })).await?,
            site.call("ssm:GetResourcePolicies", json!({ "ResourceArn": arn })).await?,
            site.call("ssm:DescribeParameters", by_tag).await?,
        ])
    };
    let before = describe().await?;
    site.save()?;
    site.call("ssm:DeleteParameter", json!({ "Name": "/db" })).await?;

    // A value that nobody could read is not reported as restored.
    site.call("kms:DisableKey", json!({ "KeyId": key })).await?;
    site.check_rejected(&["--parameter", "/db"], "is disabled")?;
    site.call("kms:EnableKey", json!({ "KeyId": key })).await?;

    let restored = site.restore(&["--parameter", "/db"])?;
    let read = ann.call("ssm", "GetParameter", &json!({ "Name": "/db", "WithDecryption": true })).await;
    ensure!(read.as_ref().is_err_and(|error| error.is("AccessDeniedException")), "the denied user gets {read:?}");
    ensure!(restored["outcome"] == "restored" && restored["differences"] == json!([]), "{restored}");
    let after = describe().await?;
    ensure!(after == before, "{before:?} came back as {after:?}");
    ensure!(site.restore(&["--parameter", "/db"])?["outcome"] == "unchanged");

    // A label selects an earlier value, also of a deleted parameter.
    site.call("ssm:DeleteParameter", json!({ "Name": "/db" })).await?;
    site.restore(&["--parameter", "/db:old"])?;
    ensure!(site.parameter().await == Some("first".into()));

    let levels = site.cluster.wait_level()?;
    ensure!(levels.iter().all(|status| status.chain == levels[0].chain), "the nodes applied differently");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_secret_comes_back_whole_but_without_destroyed_versions() -> Result<()> {
    let site = Site::start(3)?;
    let arn = site.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?["ARN"].take();
    for (version, stage) in [('a', "AWSCURRENT"), ('b', "AWSCURRENT"), ('c', "AWSCURRENT"), ('d', "AWSPENDING")] {
        site.put_secret(version, stage).await?;
    }
    site.save()?;

    let destroy = async |version: char| {
        let request = DestroySecretVersionRequest::default().with_secret_id("db".to_owned());
        site.root
            .secret_versions()
            .destroy_secret_version(request.with_version_id(version.to_string().repeat(32)))
            .await
    };
    destroy('a').await?;
    // The second round shows that the restored secret still knows what was destroyed.
    for _ in 0..2 {
        site.delete_secret().await?;
        let restored = site.restore(&["--secret", "db"])?;
        let described = site.call("secretsmanager:DescribeSecret", json!({ "SecretId": "db" })).await?;
        ensure!(described["ARN"] == arn, "{described}");
        ensure!(described["VersionIdsToStages"]["d".repeat(32)] == json!(["AWSPENDING"]), "{described}");
        ensure!(site.secret('b').await == Some("b".into()) && site.secret('a').await.is_none());
        ensure!(restored["differences"].to_string().contains("stays destroyed"), "{restored}");
    }

    // Not even the saved current version returns after its secret was deleted.
    site.put_secret('e', "AWSCURRENT").await?;
    destroy('c').await?;
    site.delete_secret().await?;
    site.check_rejected(&["--secret", "db", "--ignore-guards"], "has been destroyed")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_value_is_restored_past_a_guard_only_on_request() -> Result<()> {
    let site = Site::start(1)?;
    let (deny, _) = site.create_user().await?;
    site.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    site.put_secret('a', "AWSCURRENT").await?;
    site.call("secretsmanager:PutResourcePolicy", json!({ "SecretId": "db", "ResourcePolicy": deny })).await?;
    site.save()?;

    // Another secret has taken the name, without the policy. A rejected restore does not even cancel its deletion.
    site.delete_secret().await?;
    site.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    site.call("secretsmanager:DeleteSecret", json!({ "SecretId": "db" })).await?;
    site.check_rejected(&["--secret", "db"], "its resource policy may permit more")?;
    ensure!(!site.call("secretsmanager:DescribeSecret", json!({ "SecretId": "db" })).await?["DeletedDate"].is_null());
    let restored = site.restore(&["--secret", "db", "--ignore-guards"])?;
    ensure!(restored["differences"].to_string().contains("resource policy"), "{restored}");
    ensure!(site.call("secretsmanager:GetSecretValue", json!({ "SecretId": "db" })).await?["SecretString"] == "a");

    // The saved policy denies the unique id of a user who has been replaced.
    site.delete_secret().await?;
    let keys = site.call("iam:ListAccessKeys", json!({ "UserName": "ann" })).await?;
    let key_id = &keys["AccessKeyMetadata"][0]["AccessKeyId"];
    site.call("iam:DeleteAccessKey", json!({ "UserName": "ann", "AccessKeyId": key_id })).await?;
    site.call("iam:DeleteUserPolicy", json!({ "UserName": "ann", "PolicyName": "all" })).await?;
    site.call("iam:DeleteUser", json!({ "UserName": "ann" })).await?;
    site.create_user().await?;
    site.check_rejected(&["--secret", "db"], "but not the present one")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn a_mixed_cluster_restores_only_into_an_existing_resource() -> Result<()> {
    let mut site = Site::of(released_cluster()?);
    let node = site.node();
    ensure!(site.cluster.terminate(node)?, "node {node} did not exit cleanly");
    site.cluster.use_program(node, &tests::program());
    site.cluster.run(node)?;
    site.cluster.wait_ready(node)?;

    let put = |value: &str| json!({ "Name": "/db", "Value": value, "Type": "SecureString", "Overwrite": true });
    site.call("ssm:PutParameter", put("first")).await?;
    site.save()?;
    site.call("ssm:PutParameter", put("second")).await?;

    // A node of the release rejects what it does not know, and never restores more instead.
    for words in [["--parameter", "/db", "--dry-run"].as_slice(), &["--path", "/other", "--yes"]] {
        let result = site.cluster.operator(0, &[&["restore", "--from", &site.file()], words].concat());
        ensure!(site.parameter().await == Some("second".into()), "{words:?}: {result:?}");
    }

    site.restore(&["--parameter", "/db"])?;
    ensure!(site.parameter().await == Some("first".into()));

    site.call("ssm:DeleteParameter", json!({ "Name": "/db" })).await?;
    if site.cluster.document(node)?["feature_level"].as_u64() >= Some(4) {
        return site.restore(&["--parameter", "/db"]).map(drop);
    }
    site.check_rejected(&["--parameter", "/db"], "finish the upgrade")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn a_version_that_a_release_has_destroyed_stays_destroyed() -> Result<()> {
    let mut site = Site::of(released_cluster()?);
    site.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    site.put_secret('a', "AWSCURRENT").await?;
    site.put_secret('b', "AWSCURRENT").await?;
    site.save()?;
    // Releases below level 3 cannot destroy a version. A later one cannot tell from their files.
    if site.cluster.document(0)?["feature_level"].as_u64() >= Some(3) {
        let request = DestroySecretVersionRequest::default().with_secret_id("db".to_owned());
        site.root.secret_versions().destroy_secret_version(request.with_version_id("a".repeat(32))).await?;
    }
    site.delete_secret().await?;

    for node in 0..site.cluster.zones().len() {
        ensure!(site.cluster.terminate(node)?, "node {node} did not exit cleanly");
        site.cluster.use_program(node, &tests::program());
        site.cluster.run(node)?;
        site.cluster.wait_ready(node)?;
    }
    let has_risen = || (site.cluster.document(site.node()).ok()?["feature_level"].as_u64()? >= 4).then_some(());
    tests::until("feature level 4", std::time::Duration::from_secs(60), has_risen)?;

    let restored = site.restore(&["--secret", "db"])?;
    ensure!(site.secret('b').await == Some("b".into()) && site.secret('a').await.is_none(), "{restored}");
    Ok(())
}
