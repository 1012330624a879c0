//! Lost writes that are easy to overlook. `upgrade` runs the same cases on clusters that a release has created.

use super::sites::{FIRST, NORTH, Report, Sites, TIMEOUT};
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use tests::chaos::shim::Faults;
use tests::{ACCOUNT, until};

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_ca_is_repeated_and_changes_of_both_sides_are_named() -> Result<()> {
    both_sides_change(Sites::start()?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removed_node_that_has_rejoined_is_named() -> Result<()> {
    removed_node(Sites::start()?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn corrected_clocks_hide_nothing_after_a_promotion() -> Result<()> {
    corrected_clocks(Sites::start()?, &["site", "promote", "--yes"]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn corrected_clocks_hide_nothing_after_a_recovery() -> Result<()> {
    corrected_clocks(Sites::start()?, &["recover", "--yes"]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_is_created_again_escapes_no_deny() -> Result<()> {
    recreated_user(Sites::start()?).await
}

pub(super) async fn both_sides_change(mut sites: Sites) -> Result<()> {
    let algorithms = json!({ "KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": { "CommonName": "ca" } });
    let request = json!({ "CertificateAuthorityConfiguration": algorithms, "CertificateAuthorityType": "ROOT" });
    let authority = sites.call("acm-pca:CreateCertificateAuthority", request).await?;
    sites.call("acm-pca:DeleteCertificateAuthority", authority.clone()).await?;
    let key = sites.create_key().await?;
    let lost_target = sites.create_key().await?;
    let alias = |key: &Value| json!({ "AliasName": "alias/db", "TargetKeyId": key });
    sites.call("kms:CreateAlias", alias(&key)).await?;
    sites.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    sites.put_secret("db", "first").await?;

    sites.cut_off().await?;
    sites.call("acm-pca:RestoreCertificateAuthority", authority.clone()).await?;
    sites.call("kms:UpdateAlias", alias(&lost_target)).await?;
    let description = json!({ "KeyId": key, "Description": "lost" });
    sites.call("kms:UpdateKeyDescription", description.clone()).await?;
    sites.put_secret("db", "lost").await?;

    // The cluster changes the same alias, but other fields of the key and the secret.
    sites.promote()?;
    sites.call("kms:UpdateAlias", alias(&sites.create_key().await?)).await?;
    sites.call("kms:EnableKeyRotation", json!({ "KeyId": key })).await?;
    sites.call("secretsmanager:UpdateSecret", json!({ "SecretId": "db", "Description": "newer" })).await?;

    let target = format!("it named key {}", lost_target.as_str().context("an id")?);
    sites.merge()?.leaves(&[&target, "description"])?;
    let described = sites.call("acm-pca:DescribeCertificateAuthority", authority).await?;
    ensure!(described["CertificateAuthority"]["Status"] == "PENDING_CERTIFICATE", "{described}");
    ensure!(sites.secret("db").await? == "lost");

    sites.call("kms:UpdateAlias", alias(&lost_target)).await?;
    sites.call("kms:UpdateKeyDescription", description).await?;
    sites.merge()?.leaves(&[])
}

pub(super) async fn removed_node(mut sites: Sites) -> Result<()> {
    let replica = sites.cluster.add_read_replica()?;
    let first_id = sites.cluster.status(replica)?.id;
    sites.cluster.kill(replica)?;

    sites.cut_off().await?;
    sites.cluster.operator(FIRST, &["remove", &first_id.to_string()])?;
    sites.promote()?;
    sites.merge()?.leaves(&[&format!("operator remove {first_id}")])?;

    sites.cluster.run(replica)?;
    let rejoined = || sites.cluster.status(replica).ok().filter(|status| status.ready && status.id != first_id);
    let id = until("the removed node rejoins", TIMEOUT, rejoined)?.id.to_string();
    sites.merge()?.leaves(&[&format!("operator remove {id}")])?;

    until("the removal", TIMEOUT, || sites.cluster.operator(NORTH, &["remove", &id]).ok())?;
    // Its previous id may leave a moment later.
    let merge = || sites.merge()?.leaves(&[]);
    until("a complete merge", TIMEOUT, || merge().ok()).or_else(|_| merge())
}

/// Runs the nodes with clocks that are ten minutes fast, and corrects them. The cluster's time then stands still.
pub(super) fn stop_the_time(sites: &mut Sites) -> Result<()> {
    let nodes = 0..sites.cluster.members().count();
    let mut clocks = Vec::new();
    for node in nodes.clone() {
        let cluster = &mut sites.cluster;
        let clock = Faults::new(&cluster.directory().join(format!("clock-{node}")), &cluster.zones()[node].data)?;
        cluster.environment(node).extend(clock.environment());
        clocks.push(clock);
    }

    for millis_ahead in [600_000, 0] {
        nodes.clone().try_for_each(|node| sites.cluster.kill(node))?;
        clocks.iter().for_each(|clock| clock.shift_clock(millis_ahead));
        nodes.clone().try_for_each(|node| sites.cluster.run(node))?;
        nodes.clone().try_for_each(|node| sites.cluster.wait_ready(node))?;
        // An operator's write has no signature that the wrong time could invalidate.
        sites.cluster.operator(FIRST, &["token"])?;
    }
    Ok(())
}

pub(super) async fn corrected_clocks(mut sites: Sites, take_over: &[&str]) -> Result<()> {
    let key = sites.create_key().await?;
    sites.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    sites.put_secret("db", "first").await?;
    stop_the_time(&mut sites)?;
    let save = |sites: &Sites, name: &str| {
        let file = sites.cluster.directory().join(name).display().to_string();
        sites.cluster.operator(FIRST, &["snapshot", "save", &file]).map(|_| file)
    };

    // All three files and the fork have the same time.
    let before_fork = save(&sites, "before-fork")?;
    sites.put_secret("db", "second").await?;
    sites.cut_off().await?;
    sites.call("kms:DisableKey", json!({ "KeyId": key })).await?;
    let with_revocation = save(&sites, "with-revocation")?;
    sites.put_secret("db", "lost").await?;
    let with_value = save(&sites, "with-value")?;
    sites.take_over(take_over)?;

    let seal = sites.cluster.zones()[FIRST].seal.display().to_string();
    for (file, state, value) in [
        (&before_fork, "Enabled", "second"),
        (&with_revocation, "Disabled", "second"),
        (&with_value, "Disabled", "lost"),
        (&with_revocation, "Disabled", "lost"),
    ] {
        let report = Report::of_merge(&sites.cluster.zones()[NORTH].data, &["--from", file, "--seal-key", &seal])?;
        report.leaves(&[])?;
        ensure!(sites.key_state(&key).await? == state && sites.secret("db").await? == value, "{file}: {report:?}");
    }
    Ok(())
}

pub(super) async fn recreated_user(mut sites: Sites) -> Result<()> {
    sites.cut_off().await?;
    create_user(&sites).await?;
    let key =
        sites.call("kms:CreateKey", json!({ "Policy": denying_policy("kms:*") })).await?["KeyMetadata"]["KeyId"].take();
    sites.call("secretsmanager:CreateSecret", json!({ "Name": "db" })).await?;
    sites.put_secret("db", "lost").await?;
    let request = json!({ "SecretId": "db", "ResourcePolicy": denying_policy("secretsmanager:*") });
    sites.call("secretsmanager:PutResourcePolicy", request).await?;
    sites.promote()?;

    let stale_policy = "names the lost user bob";
    // This option does not cover a resource's own Deny.
    sites.merge_with(&["--ignore-revocations"])?.leaves(&[
        "user bob: it was created",
        "restricts the lost user bob",
        stale_policy,
        "it was enabled",
    ])?;
    create_user(&sites).await?;
    let access_key = sites.call("iam:CreateAccessKey", json!({ "UserName": "bob" })).await?["AccessKey"].take();
    let [id, secret] = ["AccessKeyId", "SecretAccessKey"].map(|member| access_key[member].as_str().unwrap_or_default());
    let bob = sites.cluster.client_of_key((id, secret), NORTH);
    check_denied(&bob, &key).await?;

    // The secret comes back with a Deny of the new user. The key waits for its policy.
    sites.merge()?.leaves(&[stale_policy, "it was enabled"])?;
    ensure!(sites.secret("db").await? == "lost");
    check_denied(&bob, &key).await?;

    sites.call("kms:PutKeyPolicy", json!({ "KeyId": key, "Policy": denying_policy("kms:*") })).await?;
    sites.call("kms:EnableKey", json!({ "KeyId": key })).await?;
    sites.merge()?.leaves(&[])?;
    check_denied(&bob, &key).await
}

/// Creates bob, whose own policy permits everything.
pub(super) async fn create_user(sites: &Sites) -> Result<()> {
    sites.call("iam:CreateUser", json!({ "UserName": "bob" })).await?;
    let policy = json!({ "Version": "2012-10-17", "Statement": { "Effect": "Allow", "Action": "*", "Resource": "*" } });
    let request = json!({ "UserName": "bob", "PolicyName": "all", "PolicyDocument": policy.to_string() });
    sites.call("iam:PutUserPolicy", request).await.map(drop)
}

fn denying_policy(action: &str) -> String {
    let statements = [("Allow", "root"), ("Deny", "user/bob")].map(|(effect, name)| {
        let principal = format!("arn:aws:iam::{ACCOUNT}:{name}");
        json!({ "Effect": effect, "Principal": { "AWS": principal }, "Action": action, "Resource": "*" })
    });
    json!({ "Version": "2012-10-17", "Statement": statements }).to_string()
}

async fn check_denied(bob: &Client, key: &Value) -> Result<()> {
    bob.call("kms", "ListKeys", &json!({})).await.context("his access key works")?;
    ensure!(
        bob.call("kms", "Encrypt", &json!({ "KeyId": key, "Plaintext": "YQ==" })).await.is_err(),
        "he uses the key"
    );
    ensure!(bob.call("secretsmanager", "GetSecretValue", &json!({ "SecretId": "db" })).await.is_err(), "he reads");
    Ok(())
}
