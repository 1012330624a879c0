//! `lockstep access offboard` reports no success while a node or a session of a release can ignore its revocation.

use crate::old_credentials::{Credential, accepted};
use crate::upgrade::released_cluster;
use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::process::{Command, Output};
use std::time::Duration;
use tests::{ACCOUNT, Cluster, program, until};

const TIMEOUT: Duration = Duration::from_secs(120);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn offboard_names_the_sessions_of_a_release() -> Result<()> {
    let mut cluster = released_cluster()?;
    let root = cluster.client(0);
    let user = root.call("iam", "CreateUser", &json!({"UserName": "ann"})).await?;
    let key = Credential::of(&root.call("iam", "CreateAccessKey", &json!({"UserName": "ann"})).await?)?;
    let statement = json!({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": user["User"]["Arn"]}});
    let trust = json!({"Version": "2012-10-17", "Statement": statement}).to_string();
    root.call("iam", "CreateRole", &json!({"RoleName": "deploy", "AssumeRolePolicyDocument": trust})).await?;

    let statement = json!({"Effect": "Allow", "Action": "ssm:GetParameter", "Resource": "*"});
    let policy = json!({"Version": "2012-10-17", "Statement": statement}).to_string();
    root.call("iam", "PutUserPolicy", &json!({"UserName": "ann", "PolicyName": "read", "PolicyDocument": policy}))
        .await?;
    let parameter = json!({"Name": "/db", "Value": "v", "Type": "String", "Overwrite": true});
    root.call("ssm", "PutParameter", &parameter).await?;
    key.client(&cluster, 1)?.call("ssm", "GetParameter", &json!({"Name": "/db", "WithDecryption": true})).await?;

    // Each version issues a session, which the other one accepts.
    let role = format!("arn:aws:iam::{ACCOUNT}:role/deploy");
    let request = json!({"RoleArn": role, "RoleSessionName": "job"});
    let old = Credential::of(&key.client(&cluster, 0)?.call("sts", "AssumeRole", &request).await?)?;
    upgrade(&mut cluster, 0)?;
    let new = Credential::of(&key.client(&cluster, 0)?.call("sts", "AssumeRole", &request).await?)?;
    assert_eq!(accepted(&cluster, [&key, &old, &new]).await?, [true; 3]);

    let offboard = ["access", "offboard", "--person", "ann", "--output", "json"];
    let accepting = [&offboard[..], &["--accept", &role, "--accept", "parameter:/db"]].concat();
    for node in [1, 0] {
        ensure!(!run(&cluster, node, &accepting)?.status.success(), "a success at node {node} of a mixed cluster");
    }
    assert_eq!(accepted(&cluster, [&key]).await?, [false]);
    assert_eq!(state_of_value(&cluster, 1)?, "current");

    upgrade(&mut cluster, 1)?;
    upgrade(&mut cluster, 2)?;
    until("the feature level rises", TIMEOUT, || {
        cluster.document(0).ok()?["feature_level"].as_u64().filter(|level| *level >= 4)
    })?;
    let output = run(&cluster, 0, &offboard)?;
    ensure!(output.status.code() == Some(3), "{output:?}");
    let report: Value = serde_json::from_slice(&output.stdout)?;
    let findings = report["findings"].as_array().context("findings")?;
    ensure!(findings.iter().any(|finding| finding["kind"] == "untraced-sessions" && finding["id"] == role), "{report}");
    assert_eq!(accepted(&cluster, [&old, &new]).await?, [true, false]);

    // A record of the release has no version, so a later change proves nothing.
    assert_eq!(state_of_value(&cluster, 0)?, "current");
    root.call("ssm", "PutParameter", &parameter).await?;
    assert_eq!(state_of_value(&cluster, 0)?, "unknown");

    for command in [&["sessions", "revoke", "--role", "deploy"][..], &accepting] {
        let output = run(&cluster, 0, command)?;
        ensure!(output.status.success(), "{output:?}");
    }
    assert_eq!(accepted(&cluster, [&key, &old, &new]).await?, [false; 3]);
    Ok(())
}

fn state_of_value(cluster: &Cluster, node: usize) -> Result<Value> {
    let output = run(cluster, node, &["access", "history", "--person", "ann", "--output", "json"])?;
    let history: Value = serde_json::from_slice(&output.stdout).with_context(|| format!("{output:?}"))?;
    Ok(history["values"][0]["state"].clone())
}

fn upgrade(cluster: &mut Cluster, node: usize) -> Result<()> {
    ensure!(cluster.terminate(node)?, "the node did not exit cleanly");
    cluster.use_program(node, &program());
    cluster.run(node)?;
    cluster.wait_ready(node)
}

/// Runs a command of this version as the root user.
pub(crate) fn run(cluster: &Cluster, node: usize, arguments: &[&str]) -> Result<Output> {
    let (access_key_id, secret) = cluster.credentials();
    let mut command = Command::new(program());
    command.args(arguments).args(["--endpoint", &cluster.zones()[node].endpoint, "--region", cluster.region()]);
    command.env("AWS_ACCESS_KEY_ID", access_key_id).env("AWS_SECRET_ACCESS_KEY", secret);
    Ok(command.env_remove("AWS_SESSION_TOKEN").output()?)
}
