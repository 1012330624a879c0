//! Commands and caches keep following while they are throttled, and through a restart of their node.

use anyhow::{Result, ensure};
use serde_json::json;
use std::time::Duration;
use tests::{ACCOUNT, Cluster, Options, until};
use tokio::process::Command;

/// Timeout for each step, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

fn start_with_rates() -> Result<Cluster> {
    Cluster::start_with(Options { nodes: 1, request_rates: true, ..Options::default() })
}

fn allow_one_call_a_second(cluster: &Cluster, rate: &str) -> Result<()> {
    cluster.operator(0, &["rate", "set", "--account", ACCOUNT, rate, "1"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn exec_follow_starts_and_resumes_while_throttled() -> Result<()> {
    let mut cluster = start_with_rates()?;
    let client = cluster.client(0);
    let put = |value: &str| json!({"Name": "/c/port", "Value": value, "Type": "String", "Overwrite": true});
    client.call("ssm", "PutParameter", &put("1")).await?;
    allow_one_call_a_second(&cluster, "ssm:Watch")?;

    let (access_key_id, secret) = cluster.credentials();
    let mut command = Command::new(tests::program());
    command.env_clear().env("HOME", cluster.directory()).env("AWS_REGION", cluster.region());
    command.env("AWS_ACCESS_KEY_ID", access_key_id).env("AWS_SECRET_ACCESS_KEY", secret);
    command.env("AWS_ENDPOINT_URL", &cluster.zones()[0].endpoint);
    // Each path has its own stream, so they exceed the rate.
    command.args(["exec", "--follow", "--path", "/a", "--path", "/b", "--path", "/c", "--"]);
    command.args(["/bin/sh", "-c", "echo $PORT >>starts; exec sleep 600"]);
    let mut follower = command.current_dir(cluster.directory()).kill_on_drop(true).spawn()?;

    let starts = cluster.directory().join("starts");
    let mut wait_for_starts = |expected: &str| -> Result<()> {
        let has_started = || std::fs::read_to_string(&starts).is_ok_and(|lines| lines == expected);
        until("the command's start", TIMEOUT, || (has_started() || follower.try_wait().ok()?.is_some()).then_some(()))?;
        ensure!(has_started(), "exec --follow has exited");
        Ok(())
    };
    wait_for_starts("1\n")?;

    cluster.kill(0)?;
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    client.call("ssm", "PutParameter", &put("2")).await?;
    wait_for_starts("1\n2\n")
}

#[tokio::test(flavor = "multi_thread")]
async fn throttled_caches_read_a_change_without_a_get() -> Result<()> {
    let cluster = start_with_rates()?;
    let client = cluster.client(0);
    let create = json!({"Name": "db", "SecretString": "1", "ClientRequestToken": "1".repeat(32)});
    client.call("secretsmanager", "CreateSecret", &create).await?;

    let caches: Vec<_> = (0..3).map(|_| client.secret_cache(TIMEOUT)).collect();
    for cache in &caches {
        cache.get("db").await?;
    }
    let all_have = |expected: &str| {
        caches.iter().all(|cache| cache.cached("db").is_some_and(|value| value.secret_string() == expected))
    };
    until("the first value", TIMEOUT, || all_have("1").then_some(()))?;

    allow_one_call_a_second(&cluster, "secretsmanager:secrets")?;
    let put = json!({"SecretId": "db", "SecretString": "2", "ClientRequestToken": "2".repeat(32)});
    client.call("secretsmanager", "PutSecretValue", &put).await?;
    until("the second value", TIMEOUT, || all_have("2").then_some(()))
}
