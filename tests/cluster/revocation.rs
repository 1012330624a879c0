//! A revocation holds for the next call on every node, and for work that keeps its caller: streams, stacks and replication.

use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Map, Value, json};
use std::time::Duration;
use tests::{Cluster, Options, Permission, Source, revoke_under_load, suspend_while_paused, until_async};
use tonic::Code;

/// Timeout for background work, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

#[tokio::test(flavor = "multi_thread")]
async fn no_call_succeeds_after_a_revocation() -> Result<()> {
    let cluster = Cluster::start_with(Options { read_replicas: 1, ..Options::default() })?;
    let violations = revoke_under_load(&cluster).await?;
    ensure!(violations.is_empty(), "{violations:#?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn no_call_succeeds_after_a_suspension() -> Result<()> {
    let cluster = Cluster::start_with(Options { read_replicas: 1, ..Options::default() })?;
    let allowed = suspend_while_paused(&cluster).await?;
    ensure!(allowed.is_empty(), "these succeeded after the suspension: {allowed:#?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revocation_ends_a_watch() -> Result<()> {
    let cluster = Cluster::start_with(Options { read_replicas: 1, ..Options::default() })?;
    let root = cluster.client(0);
    let change = json!({"Name": "/watched/a", "Value": "v", "Type": "String", "Overwrite": true});

    for source in [Source::AccessKey, Source::RoleSession, Source::SessionPolicy, Source::DeletedSessionPolicy] {
        // `permission.clients` has a client for each node, whose access depends on `source`.
        let permission = Permission::create(&cluster, source).await?;
        let mut watches: Vec<_> = permission.clients.iter().map(|client| client.watch("/watched", None)).collect();
        for watch in &mut watches {
            watch.begin().await?;
        }

        // The next change must end each watch with an error, instead of being delivered.
        permission.revoke(&root).await?;
        root.call("ssm", "PutParameter", &change).await?;
        for (node, watch) in watches.iter_mut().enumerate() {
            let next = tokio::time::timeout(TIMEOUT, watch.next()).await?.map_err(|status| status.code());
            let is_denied = matches!(next, Err(Code::PermissionDenied | Code::Unauthenticated));
            ensure!(is_denied, "{source:?} at node {node}: {next:?}");
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revocation_stops_a_running_stack() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let root = cluster.client(0);

    for (stack, source) in [("a", Source::RoleSession), ("b", Source::SessionPolicy)] {
        let permission = Permission::create(&cluster, source).await?;
        let request = json!({"StackName": stack, "TemplateBody": long_template(stack)});

        // CreateStack responds only after the first seconds of the operation, so the revocation runs concurrently.
        let creation = permission.clients[0].call("cloudformation", "CreateStack", &request);
        let revocation = async {
            let has_begun = async || count_parameters(&root, stack).await.ok().filter(|count| *count > 0);
            until_async("the stack creates a parameter", TIMEOUT, has_begun).await?;
            permission.revoke(&root).await?;
            count_parameters(&root, stack).await
        };
        let (created, at_revocation) = tokio::join!(creation, revocation);
        created?;
        let at_revocation = at_revocation?;

        // Without its caller's permission, the stack can neither create more parameters nor delete any to roll back.
        let status = until_async("the operation ends", TIMEOUT, async || final_status(&root, stack).await).await?;
        let at_end = count_parameters(&root, stack).await?;
        ensure!(at_end == at_revocation, "{source:?}: {at_revocation} parameters became {at_end}");
        ensure!(status == "ROLLBACK_FAILED", "{source:?}: {status}");
    }
    Ok(())
}

/// A template that takes over a thousand commits, far longer than a revocation.
pub(crate) fn long_template(stack: &str) -> String {
    let resource = |number| {
        let properties = json!({"Name": format!("/{stack}/{number}"), "Type": "String", "Value": "v"});
        (format!("P{number}"), json!({"Type": "AWS::SSM::Parameter", "Properties": properties}))
    };
    json!({"Resources": (0..400).map(resource).collect::<Map<_, _>>()}).to_string()
}

async fn count_parameters(root: &Client, stack: &str) -> Result<usize> {
    let mut request = json!({"Path": format!("/{stack}")});
    let mut count = 0;
    loop {
        let page = root.call("ssm", "GetParametersByPath", &request).await?;
        count += page["Parameters"].as_array().context("a page has parameters")?.len();
        let Some(token) = page.get("NextToken") else { return Ok(count) };
        request["NextToken"] = token.clone();
    }
}

/// Returns the status of a stack. `None` while an operation is in progress, or if the call fails.
pub(crate) async fn final_status(root: &Client, stack: &str) -> Option<String> {
    let described = root.call("cloudformation", "DescribeStacks", &json!({"StackName": stack})).await.ok()?;
    let status = described["Stacks"][0]["StackStatus"].as_str()?;
    (!status.ends_with("IN_PROGRESS")).then(|| status.to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revocation_stops_a_replica_that_waits_for_its_region() -> Result<()> {
    let start = |region| Cluster::start_with(Options { nodes: 1, region, ..Options::default() });
    let mut us = start("us-east-1")?;
    let mut eu = start("eu-west-1")?;
    us.add_peer_cluster(&eu)?;
    eu.add_peer_cluster(&us)?;
    eu.kill(0)?;
    restart(&mut us)?;

    // Three secrets wait for the Region that is down. Only the creator of `kept` keeps its permission.
    let root = us.client(0);
    let cases = [("kept", Source::SessionPolicy), ("denied", Source::SessionPolicy), ("ended", Source::RoleSession)];
    for (name, source) in cases {
        let permission = Permission::create(&us, source).await?;
        let secret = json!({"Name": name, "AddReplicaRegions": [{"Region": eu.region()}]});
        permission.clients[0].call("secretsmanager", "CreateSecret", &secret).await?;
        if name != "kept" {
            permission.revoke(&root).await?;
        }
    }

    // The restart ends attempts that were authorized before the revocation.
    restart(&mut us)?;
    eu.run(0)?;
    let mut statuses = Vec::new();
    for (name, _) in cases {
        statuses.push(until_async(name, TIMEOUT, async || replication_status(&root, name).await).await?);
    }
    ensure!(statuses == ["InSync", "Failed", "Failed"], "{statuses:?}");
    Ok(())
}

fn restart(cluster: &mut Cluster) -> Result<()> {
    cluster.kill(0)?;
    cluster.run(0)?;
    cluster.wait_ready(0)
}

/// `None` while the replication is in progress.
async fn replication_status(root: &Client, secret: &str) -> Option<Value> {
    let described = root.call("secretsmanager", "DescribeSecret", &json!({"SecretId": secret})).await.ok()?;
    Some(described["ReplicationStatus"][0]["Status"].clone()).filter(|status| status != "InProgress")
}
