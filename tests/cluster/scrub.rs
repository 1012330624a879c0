//! Rows that were changed, deleted or replayed on a stopped node, with valid checksums. Healthy nodes raise no alarm.

mod stored_row;

use anyhow::{Context as _, Result, anyhow, ensure};
use serde_json::{Value, json};
use std::time::Duration;
use stored_row::StoredRow;
use tests::{Cluster, JsonClient, Load, Options, metrics, series, until};

/// Timeout for a verdict, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(180);
/// Each poll of a result starts a process.
const POLL_PAUSE: Duration = Duration::from_millis(200);
/// The number of the table `Secrets`. A secret's row contains its policy.
const SECRETS: u8 = 64;
const SECRET: &str = "guarded";
const DENIED_ACTION: &str = "GetSecretValue";

#[tokio::test(flavor = "multi_thread")]
async fn a_changed_byte_lifts_no_deny_and_quarantines_the_follower() -> Result<()> {
    let mut cluster = Cluster::start()?;
    change_one_byte(&deny_and_stop(&mut cluster, 2).await?)?;

    run_until_ready_or_ended(&mut cluster, 2)?;
    ensure!(read_secret(&cluster, 2).await.is_err(), "the Deny is lifted");
    let reason = wait_quarantined(&mut cluster, 2)?;
    ensure!(reason.contains("row") && reason.contains("is damaged"), "{reason}");
    Ok(())
}

/// A sole node compares nothing, so each of these readers meets the damage itself.
#[tokio::test(flavor = "multi_thread")]
async fn every_reader_of_a_damaged_row_quarantines_the_node() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, backups: true, ..Options::default() })?;
    wait_result(&cluster, 0, "alone")?;
    cluster.operator(0, &["backup", "now"])?;
    change_one_byte(&deny_and_stop(&mut cluster, 0).await?)?;
    let finding = cluster.zones()[0].data.join("quarantine.json");
    let file = cluster.directory().join("saved").display().to_string();

    for reader in ["read", "write", "snapshot", "backup"] {
        run_until_ready_or_ended(&mut cluster, 0)?;
        let response = match reader {
            "read" => read_secret(&cluster, 0).await,
            "write" => call(&cluster, 0, "CreateSecret", json!({"Name": SECRET})).await,
            "snapshot" => cluster.operator(0, &["snapshot", "save", &file]),
            _ => cluster.operator(0, &["backup", "now"]),
        };
        ensure!(response.is_err() && finding.exists(), "{reader}: {response:?}");
        until("the process ends", TIMEOUT, || cluster.exit(0))?;
        std::fs::remove_file(&finding)?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_row_quarantines_a_read_replica() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 2, read_replicas: 1, ..Options::default() })?;
    deny_and_stop(&mut cluster, 2).await?.write(None)?;

    cluster.run(2)?;
    let reason = wait_quarantined(&mut cluster, 2)?;
    ensure!(reason.contains("differ from those of zone-a, zone-b") && reason.contains("(Secrets)"), "{reason}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replayed_row_is_disputed_until_a_majority_quarantines_its_node() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let row = deny_and_stop(&mut cluster, 2).await?;
    row.write(Some(&row.versions[0]))?;
    cluster.kill(1)?;
    cluster.kill(0)?;

    cluster.run(0)?;
    let alone = until("the node runs", TIMEOUT, || cluster.document(0).ok().filter(|node| node["phase"] == "member"))?;
    ensure!(alone["table_comparison"]["result"] == "unknown", "{alone}");

    // Neither of two nodes knows which is right.
    cluster.run(2)?;
    for node in [0, 2] {
        wait_result(&cluster, node, "disputed")?;
        let warning = cluster.document(node)?["warning"].to_string();
        ensure!(warning.contains("(Secrets). No majority"), "{warning}");
        let page = metrics(&cluster.zones()[node].metrics).await?;
        ensure!(series(&page, r#"lockstep_problem{problem="tables_disputed"}"#)? == 1.0, "no metric says so");
    }

    cluster.run(1)?;
    let reason = wait_quarantined(&mut cluster, 2)?;
    ensure!(reason.contains("differ from those of zone-a, zone-b"), "{reason}");
    wait_result(&cluster, 0, "equal")?;
    until("the warning ends", TIMEOUT, || cluster.document(0).ok().filter(|node| node["warning"].is_null()))?;

    cluster.operator(2, &["rebuild"])?;
    cluster.wait_ready(2)?;
    wait_equal_tables(&cluster)?;
    ensure_denied(&cluster, 2).await
}

#[tokio::test(flavor = "multi_thread")]
async fn tables_are_equal_under_writes_and_after_a_snapshot() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { snapshot_entries: Some(100), ..Options::default() })?;
    let load = Load::start(&cluster, 4);
    cluster.kill(2)?;
    load.progress(250).await?;

    cluster.run(2)?;
    wait_equal_tables(&cluster)?;
    load.stop().await?;
    Ok(())
}

/// Waits until every node has found its tables equal to a majority's, since its last start.
pub(crate) fn wait_equal_tables(cluster: &Cluster) -> Result<()> {
    for node in cluster.members() {
        wait_result(cluster, node, "equal")?;
    }
    Ok(())
}

fn wait_result(cluster: &Cluster, node: usize, result: &str) -> Result<()> {
    let has_result = || {
        std::thread::sleep(POLL_PAUSE);
        (cluster.document(node).ok()?["table_comparison"]["result"] == result).then_some(())
    };
    until(&format!("the tables of node {node} are {result}"), TIMEOUT, has_result)
        .with_context(|| format!("{:?}", cluster.document(node)))
}

/// Creates a secret, denies its reads, and stops a node. The first version of the returned row has no policy.
async fn deny_and_stop(cluster: &mut Cluster, node: usize) -> Result<StoredRow> {
    let token = "0".repeat(32);
    call(cluster, 0, "CreateSecret", json!({"Name": SECRET, "SecretString": "x", "ClientRequestToken": token})).await?;
    // The node applies the two writes in separate batches, so it stores both versions.
    cluster.wait_level()?;

    let action = format!("secretsmanager:{DENIED_ACTION}");
    let deny = json!({"Effect": "Deny", "Principal": "*", "Action": action, "Resource": "*"});
    let policy = json!({"Version": "2012-10-17", "Statement": [deny]}).to_string();
    call(cluster, 0, "PutResourcePolicy", json!({"SecretId": SECRET, "ResourcePolicy": policy})).await?;
    ensure_denied(cluster, node).await?;

    cluster.kill(node)?;
    StoredRow::read(&cluster.zones()[node].data, SECRETS)
}

/// Misspells the denied action if it is readable. In ciphertext, one byte is as good as another.
fn change_one_byte(row: &StoredRow) -> Result<()> {
    let mut value = row.versions.last().context("the row was written")?.clone();
    let offset = memchr::memmem::find(&value, DENIED_ACTION.as_bytes()).unwrap_or(value.len() / 2);
    value[offset] ^= 1;
    row.write(Some(&value))
}

/// A background task may find the damage before the node is ready.
fn run_until_ready_or_ended(cluster: &mut Cluster, node: usize) -> Result<()> {
    cluster.run(node)?;
    until("the node is ready or has ended", TIMEOUT, || {
        (cluster.exit(node).is_some() || cluster.status(node).ok()?.ready).then_some(())
    })
}

/// Waits until the node ends by itself, and starts it again. Returns the reason for its quarantine.
fn wait_quarantined(cluster: &mut Cluster, node: usize) -> Result<String> {
    until("the process ends", TIMEOUT, || cluster.exit(node))?;
    cluster.run(node)?;
    let quarantined = || cluster.document(node).ok().filter(|status| status["phase"] == "quarantined");
    Ok(until("the node is quarantined", TIMEOUT, quarantined)?["reason"].to_string())
}

async fn ensure_denied(cluster: &Cluster, node: usize) -> Result<()> {
    let error = read_secret(cluster, node).await.err().context("the Deny has no effect")?;
    ensure!(error.to_string().contains("AccessDenied"), "{error:#}");
    Ok(())
}

async fn read_secret(cluster: &Cluster, node: usize) -> Result<Value> {
    call(cluster, node, DENIED_ACTION, json!({"SecretId": SECRET})).await
}

async fn call(cluster: &Cluster, node: usize, operation: &str, request: Value) -> Result<Value> {
    let client = JsonClient::new(&cluster.zones()[node].endpoint, cluster.region(), cluster.credentials());
    client.call("secretsmanager", operation, request).await?.map_err(|error| anyhow!("{operation}: {error:?}"))
}
