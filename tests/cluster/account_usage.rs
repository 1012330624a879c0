//! What the operator, Prometheus and an account itself learn about the usage of accounts.

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use std::process::Command;
use std::time::Duration;
use tests::{Cluster, JsonClient, Options, metrics, program, series, until};

/// Timeout for all nodes to respond, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);
const BUSY: &str = "444455556666";
const VALUE_BYTES: usize = 50_000;

#[tokio::test(flavor = "multi_thread")]
async fn account_details_count_the_calls_of_all_nodes() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { request_rates: true, ..Options::default() })?;
    let (id, secret) = cluster.credential_of(BUSY)?;
    cluster.operator(0, &["account", "set", BUSY, "--name", "shop"])?;
    for (node, zone) in cluster.zones().iter().enumerate() {
        let token = uuid::Uuid::new_v4().to_string();
        let request = json!({"Name": zone.name, "SecretString": "x".repeat(VALUE_BYTES), "ClientRequestToken": token});
        cluster.client_of_key((&id, &secret), node).call("secretsmanager", "CreateSecret", &request).await?;
    }
    cluster.operator(0, &["rate", "set", "--account", BUSY, "kms:ListKeys", "1"])?;
    let without_retries = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), (&id, &secret));
    call_until_throttled(&without_retries).await?;

    let listed = until("all nodes", TIMEOUT, || cluster.operator(1, &["account", "list", "--details"]).ok())?;
    let [busy, idle] = [0, 1].map(|index| &listed["accounts"][index]);
    assert_eq!([&busy["account"], &busy["name"], &busy["state"]], [BUSY, "shop", "active"], "{listed}");
    assert_eq!(busy["counts"]["secrets"], 3);
    assert!(busy["stored_bytes"].as_u64() > Some(3 * VALUE_BYTES as u64), "{busy}");
    assert_eq!(busy["recent_throttled_calls"], 1);
    let mut served = 0.0;
    for zone in cluster.zones() {
        served +=
            series(&metrics(&zone.metrics).await?, &format!("lockstep_account_recent_calls{{account=\"{BUSY}\"}}"))?;
    }
    assert_eq!(busy["recent_calls"], served);
    let plain = cluster.operator(1, &["account", "list"])?;
    assert!(plain["accounts"].as_array().context("accounts")?.contains(&json!(BUSY)), "{plain}");

    let own = cluster.client_of_key((&id, &secret), 0).call("lockstep", "DescribeAccount", &json!({})).await?;
    let throttled = &own["RecentCalls"][0];
    assert_eq!(throttled["Operation"], "kms:ListKeys", "{own}");
    assert_eq!([&throttled["ThrottledCalls"], &throttled["RateCalls"]], [1, 1], "{own}");
    let other = cluster.client_at(1).call("lockstep", "DescribeAccount", &json!({})).await?;
    assert_eq!(other["Account"], idle["account"]);
    assert!(!other.to_string().contains("CreateSecret"), "{other}");

    check_series_are_bounded(&cluster).await?;
    check_silent_node(&mut cluster).await
}

async fn call_until_throttled(client: &JsonClient) -> Result<()> {
    for _ in 0..1_000 {
        if client.call("kms", "ListKeys", json!({})).await?.is_err_and(|error| error.code == "ThrottlingException") {
            return Ok(());
        }
    }
    anyhow::bail!("no call was throttled")
}

async fn check_series_are_bounded(cluster: &Cluster) -> Result<()> {
    for number in 0..10 {
        cluster.client_of_account(&format!("20000000000{number}"), 0)?.call("kms", "ListKeys", &json!({})).await?;
    }
    let page = metrics(&cluster.zones()[0].metrics).await?;
    for name in ["lockstep_account_stored_bytes", "lockstep_account_recent_calls"] {
        assert_eq!(page.lines().filter(|line| line.starts_with(name)).count(), 11, "{page}");
        for account in [BUSY, "other"] {
            assert!(series(&page, &format!("{name}{{account=\"{account}\"}}"))? > 0.0);
        }
    }
    Ok(())
}

async fn check_silent_node(cluster: &mut Cluster) -> Result<()> {
    let leader = cluster.wait_leader()?;
    let follower = (leader + 1) % 3;
    cluster.kill(follower)?;
    let own = cluster.client_at(leader).call("lockstep", "DescribeAccount", &json!({})).await?;
    assert_eq!(own["IsIncomplete"], true);

    let mut command = Command::new(program());
    command.args(["operator", "account", "list", "--details", "--output", "json", "--node"]);
    let output = command.arg(&cluster.zones()[leader].data).output()?;
    assert_eq!(output.status.code(), Some(3), "{output:?}");
    let listed: Value = serde_json::from_slice(&output.stdout)?;
    assert!(listed["silent_nodes"][&cluster.zones()[follower].name].is_string(), "{listed}");
    Ok(())
}
