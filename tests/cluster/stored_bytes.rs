//! The quota `storage-bytes` on three nodes, and the count of what a release has stored.

use crate::all_nodes::upgrade_node;
use crate::upgrade::released_cluster;
use anyhow::{Context as _, Result, ensure};
use client::{CallError, Client};
use futures::future::{join_all, try_join_all};
use serde_json::{Value, json};
use std::time::Duration;
use tests::{ACCOUNT, Cluster, until_async};

const QUOTA: &str = "storage-bytes";
/// Far more than the nodes record about the calls of a test.
const VALUE_BYTES: u64 = 60_000;
/// For a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

#[tokio::test(flavor = "multi_thread")]
async fn racing_writers_stop_at_the_limit_and_a_deletion_makes_room() -> Result<()> {
    let cluster = Cluster::start()?;
    let clients = [0, 1, 2].map(|node| cluster.client(node));
    let root = &clients[0];
    write(root, "CreateSecret", "large", 0).await?;
    let limit = used(&cluster)?.context("a new cluster knows its bytes")? + 6 * VALUE_BYTES - 1;
    set_limit(&cluster, limit)?;

    let racers = (1..=24).map(|number| write(&clients[number % 3], "PutSecretValue", "large", number));
    let errors: Vec<CallError> = join_all(racers).await.into_iter().filter_map(Result::err).collect();
    ensure!(errors.len() == 24 - 5 && errors.iter().all(is_over_quota), "{errors:?}");
    write(&cluster.client_of_account("444455556666", 0)?, "CreateSecret", "other", 0).await?;

    // Neither the operator nor a deletion needs room.
    set_limit(&cluster, 0)?;
    cluster.credential_of(ACCOUNT)?;
    cluster.operator(0, &["user", "create", "--account", ACCOUNT, "rescuer"])?;
    root.call("secretsmanager", "DeleteSecret", &json!({"SecretId": "large"})).await?;
    root.call("secretsmanager", "DeleteSecret", &json!({"SecretId": "large", "ForceDeleteWithoutRecovery": true}))
        .await?;

    set_limit(&cluster, limit)?;
    let create = || async { write(root, "CreateSecret", "next", 0).await.ok() };
    until_async("the deletion makes room", TIMEOUT, create).await?;
    check_recounts(&cluster)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn the_rows_of_a_release_are_counted_while_they_change() -> Result<()> {
    // More than one step of the count.
    const SECRETS: u64 = 120;
    let mut cluster = released_cluster()?;
    let root = cluster.client(0);
    let names: Vec<String> = (0..SECRETS).map(|number| format!("old-{number}")).collect();
    for batch in names.chunks(8) {
        try_join_all(batch.iter().map(|name| write(&root, "CreateSecret", name, 0))).await?;
    }

    upgrade_node(&mut cluster, 0)?;
    ensure!(used(&cluster)?.is_none(), "a mixed cluster knows its bytes");
    ensure!(cluster.operator(0, &["quota", "recount"]).is_err(), "unknown counters have passed a recount");
    let early = set_limit(&cluster, 0).err().context("a mixed cluster has taken a limit")?;
    ensure!(early.to_string().contains("finish the upgrade"), "{early}");

    upgrade_node(&mut cluster, 1)?;
    upgrade_node(&mut cluster, 2)?;
    let mut versions = 1..;
    let write_and_look = || {
        let version = versions.next().unwrap_or_default();
        let written = write(&root, "PutSecretValue", &names[version % names.len()], version);
        async { written.await.ok().and(used(&cluster).ok()?) }
    };
    let bytes = until_async("the bytes are known", TIMEOUT, write_and_look).await?;
    ensure!(bytes > SECRETS * VALUE_BYTES, "only {bytes} bytes are counted");
    check_recounts(&cluster)?;

    set_limit(&cluster, bytes)?;
    let outcome = write(&root, "CreateSecret", "new", 0).await;
    ensure!(outcome.as_ref().is_err_and(is_over_quota), "{outcome:?}");
    Ok(())
}

/// Calls CreateSecret or PutSecretValue with a large value.
async fn write(client: &Client, operation: &'static str, name: &str, version: usize) -> Result<Value, CallError> {
    let member = if operation == "CreateSecret" { "Name" } else { "SecretId" };
    let value: String = (0..VALUE_BYTES).map(|_| 'v').collect();
    let request = json!({member: name, "SecretString": value, "ClientRequestToken": format!("{version:032}")});
    client.call("secretsmanager", operation, &request).await
}

fn is_over_quota(error: &CallError) -> bool {
    matches!(error, CallError::Refused { code, message } if code == "LimitExceededException" && message.contains(QUOTA))
}

/// `None` while the bytes are unknown.
fn used(cluster: &Cluster) -> Result<Option<u64>> {
    let document = cluster.operator(0, &["quota", "--account", ACCOUNT])?;
    let quotas = document["quotas"].as_array().context("a list")?;
    let quota = quotas.iter().find(|quota| quota["name"] == QUOTA).context("the quota is listed")?;
    Ok(quota["used"].as_u64())
}

fn set_limit(cluster: &Cluster, bytes: u64) -> Result<()> {
    cluster.operator(0, &["quota", "set", "--account", ACCOUNT, QUOTA, &bytes.to_string()]).map(drop)
}

/// The command fails if a counter differs from its recount.
fn check_recounts(cluster: &Cluster) -> Result<()> {
    cluster.members().try_for_each(|node| cluster.operator(node, &["quota", "recount"]).map(drop))
}
