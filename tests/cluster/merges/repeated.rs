//! The operator merges several times, while clients and other commands change the cluster.

use super::cases::create_user;
use super::sites::{FIRST, NORTH, Report, Sites};
use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tests::ACCOUNT;
use tests::chaos::shim::Faults;

/// A key policy that allows everything to these principals, such as `user/bob`.
fn policy_for(names: &[&str]) -> String {
    let principals: Vec<_> = names.iter().map(|name| format!("arn:aws:iam::{ACCOUNT}:{name}")).collect();
    let statement =
        json!({ "Effect": "Allow", "Principal": { "AWS": principals }, "Action": "kms:*", "Resource": "*" });
    json!({ "Version": "2012-10-17", "Statement": [statement] }).to_string()
}

fn parameter(value: &str) -> Value {
    json!({ "Name": "/db", "Value": value, "Type": "String", "Overwrite": true })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_merge_neither_forgets_a_line_nor_undoes_a_client() -> Result<()> {
    let mut sites = Sites::start()?;
    create_user(&sites).await?;
    let key = sites.create_key().await?;
    sites.call("ssm:PutParameter", parameter("first")).await?;

    sites.cut_off().await?;
    sites.call("kms:DisableKey", json!({ "KeyId": key })).await?;
    sites.call("ssm:PutParameter", parameter("labelled")).await?;
    let label = json!({ "Name": "/db", "ParameterVersion": 2, "Labels": ["prod"] });
    sites.call("ssm:LabelParameterVersion", label.clone()).await?;
    sites.call("ssm:PutParameter", parameter("lost")).await?;
    sites.promote()?;

    // Two old nodes can have the same file. The cluster's wider policy is no lost revocation, and contests none.
    let data = &sites.cluster.zones()[FIRST].data;
    std::fs::copy(data.join("superseded.snapshot"), data.join("superseded-2.snapshot"))?;
    sites.call("kms:PutKeyPolicy", json!({ "KeyId": key, "Policy": policy_for(&["root", "user/bob"]) })).await?;
    sites.merge()?.leaves(&["label prod"])?;
    ensure!(sites.key_state(&key).await? == "Disabled");

    // The cluster's version 2 has another value than the lost one.
    sites.call("ssm:LabelParameterVersion", label).await?;
    sites.call("ssm:PutParameter", parameter("newer")).await?;
    sites.merge()?.leaves(&["label prod"])?;

    sites.call("kms:EnableKey", json!({ "KeyId": key })).await?;
    sites.merge()?.leaves(&["label prod", "use of key", ": state"])?;
    let read = sites.call("ssm:GetParameter", json!({ "Name": "/db" })).await?;
    ensure!(read["Parameter"]["Value"] == "newer" && sites.key_state(&key).await? == "Enabled");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_come_back_neither_locked_nor_with_a_revoked_grant() -> Result<()> {
    let mut sites = Sites::start()?;
    sites.cut_off().await?;
    create_user(&sites).await?;
    let request = json!({ "Policy": policy_for(&["user/bob"]), "BypassPolicyLockoutSafetyCheck": true });
    let bobs_key = sites.call("kms:CreateKey", request).await?["KeyMetadata"]["KeyId"].take();

    let key = sites.create_key().await?;
    let request =
        json!({ "KeyId": key, "GranteePrincipal": "arn:aws:iam::444455556666:root", "Operations": ["Decrypt"] });
    let grant = json!({ "KeyId": key, "GrantId": sites.call("kms:CreateGrant", request).await?["GrantId"] });
    let with_grant = sites.cluster.directory().join("with-grant").display().to_string();
    sites.cluster.operator(FIRST, &["snapshot", "save", &with_grant])?;
    sites.call("kms:RevokeGrant", grant.clone()).await?;
    sites.promote()?;

    let locking = ["restore", "--key", bobs_key.as_str().context("an id")?, "--from", &with_grant];
    ensure!(sites.cluster.operator(FIRST, &locking).is_err_and(|error| format!("{error:#}").contains("--trust-names")));
    sites.cluster.operator(FIRST, &["restore", "--key", key.as_str().context("an id")?, "--from", &with_grant])?;
    sites.call("kms:EnableKey", json!({ "KeyId": key })).await?;
    sites.merge()?.leaves(&["manual grant", "only the lost user bob", "user bob: it was created"])?;

    sites.call("kms:RevokeGrant", grant).await?;
    create_user(&sites).await?;
    sites.merge()?.leaves(&["only a previous user bob"])?;
    sites.merge_with(&["--trust-names"])?.leaves(&[])?;

    let access_key = sites.call("iam:CreateAccessKey", json!({ "UserName": "bob" })).await?["AccessKey"].take();
    let [id, secret] = ["AccessKeyId", "SecretAccessKey"].map(|member| access_key[member].as_str().unwrap_or_default());
    let bob = sites.cluster.client_of_key((id, secret), NORTH);
    bob.call("kms", "Encrypt", &json!({ "KeyId": bobs_key, "Plaintext": "YQ==" })).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_file_names_a_permission_that_the_operator_has_repeated() -> Result<()> {
    let mut sites = Sites::start()?;
    create_user(&sites).await?;
    let request = json!({ "Policy": policy_for(&["root"]) });
    let key = sites.call("kms:CreateKey", request).await?["KeyMetadata"]["KeyId"].take();
    let wider = json!({ "KeyId": key, "Policy": policy_for(&["root", "user/bob"]) });

    sites.cut_off().await?;
    sites.call("kms:PutKeyPolicy", wider.clone()).await?;
    let earlier = sites.cluster.directory().join("earlier").display().to_string();
    sites.cluster.operator(FIRST, &["snapshot", "save", &earlier])?;
    sites.call("kms:PutKeyPolicy", json!({ "KeyId": key, "Policy": policy_for(&["root"]) })).await?;
    sites.promote()?;

    Report::of_merge(&sites.cluster.zones()[FIRST].data, &["--from", &earlier])?.leaves(&[": policy"])?;
    sites.call("kms:PutKeyPolicy", wider).await?;
    // Otherwise the row would equal the earlier file's, and the merge would narrow the policy by itself.
    sites.call("kms:UpdateKeyDescription", json!({ "KeyId": key, "Description": "by hand" })).await?;
    sites.merge()?.leaves(&["policy of key", ": description, policy"])
}

#[tokio::test(flavor = "multi_thread")]
async fn the_lost_deletion_of_a_value_that_was_restored_by_hand_is_named() -> Result<()> {
    let mut sites = Sites::start()?;
    sites.cut_off().await?;
    sites.call("ssm:PutParameter", parameter("leaked")).await?;
    for name in ["deleted", "kept"] {
        sites.call("secretsmanager:CreateSecret", json!({ "Name": name })).await?;
        sites.put_secret(name, "first").await?;
    }
    let earlier = sites.cluster.directory().join("earlier").display().to_string();
    sites.cluster.operator(FIRST, &["snapshot", "save", &earlier])?;

    let deletion = json!({ "SecretId": "deleted", "ForceDeleteWithoutRecovery": true });
    sites.call("secretsmanager:DeleteSecret", deletion).await?;
    sites.call("ssm:DeleteParameter", json!({ "Name": "/db" })).await?;
    sites.promote()?;

    for (kind, name) in [("--parameter", "/db"), ("--secret", "deleted"), ("--secret", "kept")] {
        sites.cluster.operator(FIRST, &["restore", kind, name, "--from", &earlier])?;
    }
    sites.merge()?.leaves(&["/db: it was deleted", "secret deleted"])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_ca_is_named_although_the_previous_one_has_a_later_date() -> Result<()> {
    let mut sites = Sites::start()?;
    let cluster = &mut sites.cluster;
    let clock = Faults::new(&cluster.directory().join("clock"), &cluster.zones()[FIRST].data)?;
    cluster.environment(FIRST).extend(clock.environment());
    cluster.kill(FIRST)?;
    clock.shift_clock(120_000);
    cluster.run(FIRST)?;
    cluster.wait_ready(FIRST)?;
    cluster.operator(FIRST, &["rotate-ca"])?;
    clock.shift_clock(0);

    sites.cut_off().await?;
    // The command waits in vain for the standby's new key, and says so. The CA is replaced all the same.
    let _ = sites.cluster.operator(FIRST, &["rotate-ca"]);
    sites.promote()?;
    sites.merge()?.leaves(&["rotate-ca"])
}
