//! Streams share one reader of the event log, and end with an error where they cannot keep their promises.

use anyhow::{Context as _, Result, ensure};
use client::Client;
use futures::future::try_join_all;
use serde_json::json;
use std::time::Duration;
use tests::{Cluster, Dev, Options};
use tokio::time::timeout;
use tonic::Code;

/// Timeout for a message, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
async fn a_read_replica_reads_each_event_once_and_resumed_streams_catch_up() -> Result<()> {
    const STREAMS: usize = 30;
    let cluster = Cluster::start_with(Options { nodes: 1, read_replicas: 1, ..Options::default() })?;
    let client = cluster.client_at(1);
    let mut streams: Vec<_> = (0..STREAMS).map(|number| client.watch(format!("/app{number}"), None)).collect();
    try_join_all(streams.iter_mut().map(client::Watch::begin)).await?;
    let start = streams[0].position();

    let mut written = Vec::new();
    for (number, stream) in streams.iter_mut().enumerate() {
        let names = [format!("app{number}"), format!("/app{number}/a")];
        for name in &names {
            put(&client, name).await?;
        }
        let change = timeout(TIMEOUT, stream.next()).await??;
        ensure!(change.name() == names[1], "{change:?}");
        written.extend(names);
    }

    let metrics = tests::metrics(&cluster.zones()[1].metrics).await?;
    let read =
        metrics.lines().find_map(|line| line.strip_prefix("lockstep_change_feed_events_total{cursor=\"head\"} "));
    ensure!(read.context("no event was counted")?.parse::<usize>()? <= written.len(), "{read:?}");

    // These are more changes than a first message has. The last one is written after the stream has caught up.
    let mut resumed = cluster.client_at(0).watch("/", start);
    for name in written {
        ensure!(timeout(TIMEOUT, resumed.next()).await??.name() == name);
    }
    put(&client, "last").await?;
    ensure!(timeout(TIMEOUT, resumed.next()).await??.name() == "last");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tag_or_a_resource_policy_ends_a_watch_of_a_secret() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let root = cluster.client(0);
    let action = "secretsmanager:GetSecretValue";
    let policy = |statement: serde_json::Value| json!({"Version": "2012-10-17", "Statement": [statement]}).to_string();
    let is_locked = json!({"StringEquals": {"aws:ResourceTag/locked": "yes"}});
    let deny = json!({"Effect": "Deny", "Principal": "*", "Action": action, "Resource": "*", "Condition": is_locked});
    let mut steps = [
        ("PutResourcePolicy", json!({"ResourcePolicy": policy(deny)})),
        ("TagResource", json!({"Tags": [{"Key": "locked", "Value": "yes"}]})),
    ];

    // The first step is reported as a change. The second completes the denial, and must not be.
    for name in ["by-tag", "by-policy"] {
        root.call("secretsmanager", "CreateSecret", &json!({ "Name": name })).await?;
        let mut stream = root.watch_secrets([name], None);
        stream.begin().await?;

        let mut outcomes = Vec::new();
        for (operation, request) in &mut steps {
            request["SecretId"] = json!(name);
            root.call("secretsmanager", operation, request).await?;
            outcomes.push(timeout(TIMEOUT, stream.next()).await?.err().map(|status| status.code()));
        }
        ensure!(outcomes == [None, Some(Code::PermissionDenied)], "{name}: {outcomes:?}");
        steps.reverse();
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reset_ends_the_streams_of_every_region() -> Result<()> {
    let dev = Dev::start_everywhere(&["--nodes", "1"])?;
    let mut streams = Vec::new();
    for region in ["us-east-1", "eu-west-1"] {
        let client = dev.client_in(region)?;
        put(&client, "/app/old").await?;
        let mut stream = client.watch("/app", None);
        stream.begin().await?;
        put(&client, "/app/a").await?;
        ensure!(timeout(TIMEOUT, stream.next()).await??.name() == "/app/a");
        streams.push(stream);
    }

    let (status, body) = tests::reset(dev.endpoint()?, Some("1")).await?;
    ensure!(status == 200, "{body}");
    for mut stream in streams {
        let next = timeout(TIMEOUT, stream.next()).await.context("it waits at a position of the old log")?;
        ensure!(next.as_ref().is_err_and(|status| status.code() == Code::InvalidArgument), "{next:?}");
    }
    Ok(())
}

async fn put(client: &Client, name: &str) -> Result<()> {
    client.call("ssm", "PutParameter", &json!({"Name": name, "Value": "v", "Type": "String"})).await?;
    Ok(())
}
