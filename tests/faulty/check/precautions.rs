//! What makes the command safe in production: its policy, its rates and its clean-up.

use super::command::{Check, one_node, wait_for_enough_calls};
use super::relay::{Mode, Relay};
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tests::Cluster;

/// Resources of somebody else, with names close to those of a run.
const OTHER_PARAMETER: &str = "/lockstep-checkout/password";
const OTHER_SECRET: &str = "lockstep-checkout/password";

#[tokio::test(flavor = "multi_thread")]
async fn the_printed_policy_suffices_and_a_run_leaves_nothing() -> Result<()> {
    let cluster = one_node()?;
    let root = cluster.client(0);
    let user = User::create(&cluster).await?;
    let relay = Relay::start(&cluster.zones()[0].endpoint, Mode::Faithful).await?;

    let denied = Check::start_as(&cluster, user.key(), &relay.endpoint, &[])?.exits_with(1).await?;
    ensure!(denied.stderr.contains("lockstep check --print-policy"), "{}", denied.stderr);

    user.attach_printed_policy(&cluster).await?;
    let check = Check::start_as(&cluster, user.key(), &relay.endpoint, &["-o", "json", "--rate", "500"])?;
    wait_for_enough_calls(&[relay]).await?;
    let report = check.interrupt(0).await?.json()?;

    ensure!(report["rejections"].get("ThrottlingException").is_none(), "{report}");
    assert_eq!(resources(&root).await?, BTreeSet::new());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_printed_policy_allows_nothing_on_other_resources() -> Result<()> {
    let cluster = one_node()?;
    let key = create_other_resources(&cluster.client(0)).await?;
    let user = User::create(&cluster).await?;
    user.attach_printed_policy(&cluster).await?;

    let client = cluster.client_of_key(user.key(), 0);
    let own_tags = json!([{ "TagKey": "lockstep-check", "TagValue": "0123456789abcdef" }]);
    for (service, operation, request) in [
        ("ssm", "GetParameter", json!({ "Name": OTHER_PARAMETER })),
        ("ssm", "GetParametersByPath", json!({ "Path": "/", "Recursive": true })),
        ("ssm", "PutParameter", json!({ "Name": OTHER_PARAMETER, "Value": "new", "Overwrite": true })),
        ("ssm", "DeleteParameters", json!({ "Names": [OTHER_PARAMETER] })),
        ("ssm", "DescribeParameters", json!({})),
        ("secretsmanager", "GetSecretValue", json!({ "SecretId": OTHER_SECRET })),
        ("secretsmanager", "DeleteSecret", json!({ "SecretId": OTHER_SECRET })),
        ("secretsmanager", "ListSecrets", json!({})),
        ("kms", "TagResource", json!({ "KeyId": key, "Tags": own_tags })),
        ("kms", "ListResourceTags", json!({ "KeyId": key })),
        ("kms", "Encrypt", json!({ "KeyId": key, "Plaintext": "AAAA" })),
        ("kms", "DisableKey", json!({ "KeyId": key })),
        ("kms", "ScheduleKeyDeletion", json!({ "KeyId": key })),
        ("kms", "CreateKey", json!({})),
    ] {
        let outcome = client.call(service, operation, &request).await;
        ensure!(outcome.as_ref().is_err_and(|error| error.is("AccessDenied")), "{operation}: {outcome:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clean_up_deletes_crashed_runs_and_nothing_else() -> Result<()> {
    let cluster = one_node()?;
    let node = &cluster.zones()[0].endpoint;
    let root = cluster.client(0);
    let other_key = create_other_resources(&root).await?;
    put(&root, "/lockstep-check/notes/first", "not of a run").await?;
    let before = resources(&root).await?;
    let user = User::create(&cluster).await?;
    user.attach_printed_policy(&cluster).await?;

    let crashed_under_load = crash_after(&cluster, Mode::Faithful, "PutSecretValue").await?;
    let crashed_with_unknown_key = crash_after(&cluster, Mode::HidingNewKeys, "CreateKey").await?;
    let with_wrong_record = "0123456789abcdef";
    let record = json!({ "secrets": 0, "keys": [other_key], "unknown_keys": 1 });
    put(&root, &format!("/lockstep-check/{with_wrong_record}/record"), &record.to_string()).await?;
    let ended = [crashed_under_load.as_str(), crashed_with_unknown_key.as_str(), with_wrong_record];

    let relay = Relay::start(node, Mode::Faithful).await?;
    let concurrent = Check::start(&cluster, &relay.endpoint, &["--rate", "100"])?;
    relay.wait_total("PutSecretValue", 1).await?;

    // Any of the four could be alive and cut off, so none is deleted without its id.
    let listed = Check::start(&cluster, node, &["--clean-up", "-o", "json"])?.exits_with(0).await?.json()?;
    let kept: Vec<String> = serde_json::from_value(listed["kept"].clone())?;
    ensure!(kept.len() == 4 && listed["deleted"] == json!([]), "{listed}");
    let alive = kept.iter().find(|id| !ended.contains(&id.as_str())).context("the concurrent run")?;

    let of_alive = Check::start(&cluster, node, &["--clean-up", alive])?;
    let clean_ups = [
        Check::start_as(&cluster, user.key(), node, &["--clean-up", &crashed_under_load])?,
        Check::start_as(&cluster, user.key(), node, &["--clean-up", &crashed_with_unknown_key])?,
        // No policy keeps the root user from deleting the wrong key.
        Check::start(&cluster, node, &["--clean-up", with_wrong_record])?,
    ];
    let rejection = of_alive.exits_with(1).await?.stderr;
    ensure!(rejection.contains("is still writing"), "{rejection}");
    for clean_up in clean_ups {
        clean_up.exits_with(0).await?;
    }

    wait_for_enough_calls(&[relay]).await?;
    concurrent.interrupt(0).await?;
    assert_eq!(resources(&root).await?, before);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_run_deletes_an_abandoned_one() -> Result<()> {
    let cluster = one_node()?;
    let crashed = crash_after(&cluster, Mode::Faithful, "PutSecretValue").await?;

    let relay = Relay::start(&cluster.zones()[0].endpoint, Mode::Backdating).await?;
    let too_short = ["--seconds", "1", "--rate", "20"];
    let printed = Check::start(&cluster, &relay.endpoint, &too_short)?.exits_with(1).await?;

    ensure!(printed.stdout.contains("Verdict: undecided"), "{}", printed.stdout);
    ensure!(printed.stderr.contains(&format!("Cleaned up after the abandoned run {crashed}")), "{}", printed.stderr);
    assert_eq!(resources(&cluster.client(0)).await?, BTreeSet::new());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_arguments_create_nothing() -> Result<()> {
    let cluster = one_node()?;
    let other_cluster = one_node()?;
    let other_endpoint = other_cluster.zones()[0].endpoint.as_str();
    for (arguments, code, message) in [
        (["--seconds", "0"], 2, "--seconds"),
        (["--clean-up", "../app"], 2, "16 hexadecimal digits"),
        (["--clean-up", "0123456789abcdef"], 1, "there is no run"),
        (["--report", "missing/report.html"], 1, "cannot be written"),
        (["--endpoint", other_endpoint], 1, other_endpoint),
    ] {
        let printed = Check::start(&cluster, &cluster.zones()[0].endpoint, &arguments)?.exits_with(code).await?;
        ensure!(printed.stdout.is_empty() && printed.stderr.contains(message), "{arguments:?}: {}", printed.stderr);
    }
    assert_eq!(resources(&cluster.client(0)).await?, BTreeSet::new());
    Ok(())
}

/// An IAM user, at first without permissions.
struct User {
    access_key_id: String,
    secret: String,
}

impl User {
    async fn create(cluster: &Cluster) -> Result<Self> {
        let root = cluster.client(0);
        let request = json!({ "UserName": "checker" });
        root.call("iam", "CreateUser", &request).await?;
        let created = root.call("iam", "CreateAccessKey", &request).await?;
        let key = &created["AccessKey"];
        Ok(Self { access_key_id: string(&key["AccessKeyId"])?, secret: string(&key["SecretAccessKey"])? })
    }

    fn key(&self) -> (&str, &str) {
        (&self.access_key_id, &self.secret)
    }

    async fn attach_printed_policy(&self, cluster: &Cluster) -> Result<()> {
        let command = Check::start_as(cluster, self.key(), &cluster.zones()[0].endpoint, &["--print-policy"])?;
        let policy = command.exits_with(0).await?.stdout;
        let request = json!({ "UserName": "checker", "PolicyName": "check", "PolicyDocument": policy });
        cluster.client(0).call("iam", "PutUserPolicy", &request).await?;
        Ok(())
    }
}

/// Kills a run after its first successful call of the operation. Returns its id.
async fn crash_after(cluster: &Cluster, mode: Mode, operation: &str) -> Result<String> {
    let relay = Relay::start(&cluster.zones()[0].endpoint, mode).await?;
    let check = Check::start(cluster, &relay.endpoint, &[])?;
    relay.wait_total(operation, 1).await?;
    check.crash().await
}

/// Returns the ARN of the key.
async fn create_other_resources(root: &Client) -> Result<String> {
    put(root, OTHER_PARAMETER, "value").await?;
    root.call("secretsmanager", "CreateSecret", &json!({ "Name": OTHER_SECRET })).await?;
    string(&root.call("kms", "CreateKey", &json!({})).await?["KeyMetadata"]["Arn"])
}

async fn put(root: &Client, name: &str, value: &str) -> Result<()> {
    root.call("ssm", "PutParameter", &json!({ "Name": name, "Type": "String", "Value": value })).await?;
    Ok(())
}

/// The first page of the account's parameters, of its secrets, and of its keys that are not pending deletion.
async fn resources(root: &Client) -> Result<BTreeSet<String>> {
    let parameters = root.call("ssm", "DescribeParameters", &json!({})).await?;
    let secrets = root.call("secretsmanager", "ListSecrets", &json!({ "IncludePlannedDeletion": true })).await?;
    let keys = root.call("kms", "ListKeys", &json!({})).await?;

    let mut names = BTreeSet::new();
    for list in [&parameters["Parameters"], &secrets["SecretList"]] {
        for entry in list.as_array().context("a list")? {
            names.insert(string(&entry["Name"])?);
        }
    }
    for key in keys["Keys"].as_array().context("a list")? {
        let described = root.call("kms", "DescribeKey", &json!({ "KeyId": key["KeyId"] })).await?;
        if described["KeyMetadata"]["KeyState"] != "PendingDeletion" {
            names.insert(string(&key["KeyArn"])?);
        }
    }
    Ok(names)
}

fn string(value: &Value) -> Result<String> {
    value.as_str().map(str::to_owned).context("a string")
}
