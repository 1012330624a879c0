//! The upgrade of a cluster with a key policy that has a statement without Resource. Releases up to 0.3.0 accepted it.

use crate::revocation::final_status;
use crate::upgrade::released_cluster;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use std::time::Duration;
use tests::{program, until_async};

/// Timeout for an operation of a stack, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
const STACK: &str = "stored";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_incomplete_statement_locks_no_key_and_blocks_no_rollback() -> Result<()> {
    let mut cluster = released_cluster()?;
    let root = cluster.client(0);
    let account = root.call("sts", "GetCallerIdentity", &json!({})).await?["Account"].take();
    let owner = json!({"Effect": "Allow", "Principal": {"AWS": account}, "Action": "kms:*", "Resource": "*"});
    let policy = |statements: &[&Value]| json!({"Version": "2012-10-17", "Statement": statements});
    let mut deny = json!({"Effect": "Deny", "Principal": "*", "Action": "kms:ScheduleKeyDeletion"});
    let stored = policy(&[&owner, &deny]);
    deny["Resource"] = json!("*");
    let corrected = policy(&[&owner, &deny]);

    let status = cluster.document(0)?;
    let version = status["version"].as_str().context("a node has a version")?;
    let create = json!({"Policy": stored.to_string()});
    let created = root.call("kms", "CreateKey", &create).await;
    if created.is_err() && !["0.1.", "0.2.", "0.3."].iter().any(|release| version.starts_with(release)) {
        eprintln!("version {version} stores no such policy");
        return check_rejected(&root, &create).await;
    }
    let key = json!({"KeyId": created?["KeyMetadata"]["KeyId"]});
    // Version 0.1.0 has no stacks.
    let has_stack = status["feature_level"] != 1;
    if has_stack {
        run_stack(&root, "CreateStack", &json!({"Key": key_resource(&stored, "first")}), "CREATE_COMPLETE").await?;
    }

    for node in 0..cluster.zones().len() {
        ensure!(cluster.terminate(node)?, "node {node} did not exit cleanly");
        cluster.use_program(node, &program());
        cluster.run(node)?;
        cluster.wait_ready(node)?;
    }
    let root = cluster.client(0);
    check_rejected(&root, &create).await?;
    for node in 0..cluster.zones().len() {
        let client = cluster.client_at(node);
        ensure!(policy_of(&client, &key).await? == stored, "node {node} has another policy");
        client.call("kms", "GenerateDataKey", &json!({"KeyId": key["KeyId"], "KeySpec": "AES_256"})).await?;
    }

    if has_stack {
        let request = json!({"StackName": STACK, "LogicalResourceId": "Key"});
        let described = root.call("cloudformation", "DescribeStackResource", &request).await?;
        let key = json!({"KeyId": described["StackResourceDetail"]["PhysicalResourceId"]});
        run_stack(&root, "UpdateStack", &json!({"Key": key_resource(&stored, "second")}), "UPDATE_COMPLETE").await?;
        ensure!(policy_of(&root, &key).await? == stored, "an update of the description has changed the policy");

        // The parameter fails after the key has its corrected policy.
        let mismatch = json!({"Type": "String", "Value": "a", "AllowedPattern": "b"});
        let failing = json!({"Type": "AWS::SSM::Parameter", "DependsOn": "Key", "Properties": mismatch});
        let resources = json!({"Key": key_resource(&corrected, "second"), "Failing": failing});
        run_stack(&root, "UpdateStack", &resources, "UPDATE_ROLLBACK_COMPLETE").await?;
        let restored = policy_of(&root, &key).await?;
        ensure!(restored == policy(&[&owner]), "the rollback has left {restored}");
    }
    Ok(())
}

async fn check_rejected(client: &Client, create: &Value) -> Result<()> {
    let error = client.call("kms", "CreateKey", create).await.err().context("the policy was accepted")?;
    ensure!(error.to_string().contains("Policy statement must contain resources."), "{error}");
    Ok(())
}

async fn policy_of(client: &Client, key: &Value) -> Result<Value> {
    let response = client.call("kms", "GetKeyPolicy", key).await?;
    Ok(serde_json::from_str(response["Policy"].as_str().context("a key has a policy")?)?)
}

fn key_resource(policy: &Value, description: &str) -> Value {
    json!({"Type": "AWS::KMS::Key", "Properties": {"KeyPolicy": policy, "Description": description}})
}

/// Creates or updates the stack, and checks the status in which it ends.
async fn run_stack(root: &Client, operation: &str, resources: &Value, expected: &str) -> Result<()> {
    let request = json!({"StackName": STACK, "TemplateBody": json!({"Resources": resources}).to_string()});
    root.call("cloudformation", operation, &request).await?;
    let status = until_async("the operation ends", TIMEOUT, async || final_status(root, STACK).await).await?;
    ensure!(status == expected, "after {operation}, the stack is {status}");
    Ok(())
}
