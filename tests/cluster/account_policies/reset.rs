//! `lockstep operator reset-policy`, on each type of resource.

use super::{OWNER, assert_rejected, create_secret, policy, string};
use anyhow::{Context as _, Result};
use client::Client;
use serde_json::{Value, json};
use std::process::Command;
use std::time::Duration;
use tests::{Cluster, Options, program, until_async};

/// Timeout for audit records to be found, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);
const SID: &str = "Mistake";

/// A resource with a policy, and the call that reads the policy.
struct Resource {
    arn: String,
    service: &'static str,
    read: &'static str,
    request: Value,
    /// The result of that call before the resource had the policy.
    default: String,
}

impl Resource {
    /// Creates it from the request that reads the policy.
    async fn new(owner: &Client, arn: String, service: &'static str, read: &'static str, member: &str) -> Self {
        let mut resource = Self { request: json!({member: arn}), arn, service, read, default: String::new() };
        resource.default = resource.shown(owner).await;
        resource
    }

    async fn shown(&self, owner: &Client) -> String {
        let response = owner.call(self.service, self.read, &self.request).await;
        response.map_or_else(|error| error.to_string(), |response| response.to_string())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn reset_policy_restores_the_default_of_each_type_and_tells_the_owner() -> Result<()> {
    let cluster = Cluster::start_with(Options { region: "us-east-1", ..Options::default() })?;
    let owner = cluster.client_of_account(OWNER, 0)?;
    let resources = [
        key(&owner).await?,
        secret(&owner).await?,
        parameter(&owner).await?,
        bus(&owner).await?,
        topic(&owner).await?,
        authority(&owner).await?,
    ];
    let [key, secret, ..] = &resources;

    for (arn, expected) in [
        ("prod/db", "not the ARN of a KMS key"),
        (&key.arn.replace(":key/", ":alias/"), "not the ARN of a KMS key"),
        (&key.arn.replace("us-east-1", "eu-west-1"), "is in eu-west-1"),
        (&key.arn.replace(OWNER, "777788889999"), "no resource"),
        (&format!("{}x", secret.arn), "no resource"),
        (&format!("arn:aws:iam::{OWNER}:role/r"), "cannot lock out the root user"),
    ] {
        assert_rejected(cluster.operator(1, &["reset-policy", arn]), expected);
    }

    for resource in &resources {
        assert_ne!(resource.shown(&owner).await, resource.default);
        let reset = cluster.operator(1, &["reset-policy", &resource.arn])?;
        assert!(string(&reset["previous_policy"]).contains(SID), "{reset}");
        if resource.arn == secret.arn {
            owner.call("secretsmanager", "RestoreSecret", &secret.request).await?;
        }
        assert_eq!(resource.shown(&owner).await, resource.default);
        assert_eq!(cluster.operator(2, &["reset-policy", &resource.arn])?["changed"], false);
    }

    let events = reset_events(&cluster)?;
    assert_eq!(events.len(), resources.len(), "{events:?}");
    for (resource, event) in resources.iter().zip(events) {
        assert!(event.contains(&resource.arn) && event.contains(SID), "{event}");
        wait_recorded(&owner, &resource.arn).await?;
    }
    Ok(())
}

fn reset_events(cluster: &Cluster) -> Result<Vec<String>> {
    let output = Command::new(program()).args(["events", "--node"]).arg(&cluster.zones()[1].data).output()?;
    assert!(output.status.success(), "{output:?}");
    let lines = String::from_utf8(output.stdout)?;
    Ok(lines.lines().filter(|line| line.contains("Resource Policy Reset")).map(str::to_owned).collect())
}

async fn wait_recorded(owner: &Client, arn: &str) -> Result<()> {
    let request = json!({"LookupAttributes": [{"AttributeKey": "ResourceName", "AttributeValue": arn}]});
    let is_recorded = async || {
        let found = owner.call("cloudtrail", "LookupEvents", &request).await.ok()?;
        found["Events"].as_array()?.iter().any(|event| event["EventName"] == "ResetPolicy").then_some(())
    };
    until_async("the owner's audit record", TIMEOUT, is_recorded).await.context(arn.to_owned())
}

fn lockout() -> String {
    policy(&[json!({"Sid": SID, "Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*"})])
}

async fn key(owner: &Client) -> Result<Resource> {
    let arn = string(&owner.call("kms", "CreateKey", &json!({})).await?["KeyMetadata"]["Arn"]);
    let key = Resource::new(owner, arn, "kms", "GetKeyPolicy", "KeyId").await;
    let request = json!({"KeyId": key.arn, "Policy": lockout(), "BypassPolicyLockoutSafetyCheck": true});
    owner.call("kms", "PutKeyPolicy", &request).await?;
    Ok(key)
}

/// It is scheduled for deletion, and its policy denies the restore.
async fn secret(owner: &Client) -> Result<Resource> {
    let arn = create_secret(owner, "prod/db").await?;
    let secret = Resource::new(owner, arn, "secretsmanager", "GetResourcePolicy", "SecretId").await;
    let deny = json!({"Sid": SID, "Effect": "Deny", "Principal": "*", "NotAction": "secretsmanager:DeleteSecret", "Resource": "*"});
    super::put_policy(owner, &secret.arn, &[deny]).await?;
    owner.call("secretsmanager", "DeleteSecret", &secret.request).await?;
    Ok(secret)
}

async fn parameter(owner: &Client) -> Result<Resource> {
    let request = json!({"Name": "plain", "Value": "v", "Type": "String", "Tier": "Advanced"});
    owner.call("ssm", "PutParameter", &request).await?;
    let arn = format!("arn:aws:ssm:us-east-1:{OWNER}:parameter/plain");
    let parameter = Resource::new(owner, arn, "ssm", "GetResourcePolicies", "ResourceArn").await;
    owner.call("ssm", "PutResourcePolicy", &json!({"ResourceArn": parameter.arn, "Policy": lockout()})).await?;
    Ok(parameter)
}

async fn bus(owner: &Client) -> Result<Resource> {
    let arn = format!("arn:aws:events:us-east-1:{OWNER}:event-bus/default");
    let bus = Resource::new(owner, arn, "events", "DescribeEventBus", "Name").await;
    owner.call("events", "PutPermission", &json!({"Policy": lockout()})).await?;
    Ok(bus)
}

async fn topic(owner: &Client) -> Result<Resource> {
    let arn = string(&owner.call("sns", "CreateTopic", &json!({"Name": "alerts"})).await?["TopicArn"]);
    let topic = Resource::new(owner, arn, "sns", "GetTopicAttributes", "TopicArn").await;
    let request = json!({"TopicArn": topic.arn, "AttributeName": "Policy", "AttributeValue": lockout()});
    owner.call("sns", "SetTopicAttributes", &request).await?;
    Ok(topic)
}

/// Its policy can only allow.
async fn authority(owner: &Client) -> Result<Resource> {
    let configuration = json!({"KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": "ca"}});
    let request = json!({"CertificateAuthorityConfiguration": configuration, "CertificateAuthorityType": "ROOT"});
    let arn = string(&owner.call("acm-pca", "CreateCertificateAuthority", &request).await?["CertificateAuthorityArn"]);
    let allow = json!({"Sid": SID, "Effect": "Allow", "Principal": {"AWS": "777788889999"}, "Action": "acm-pca:ListTags", "Resource": arn});
    let authority = Resource::new(owner, arn, "acm-pca", "GetPolicy", "ResourceArn").await;
    owner.call("acm-pca", "PutPolicy", &json!({"ResourceArn": authority.arn, "Policy": policy(&[allow])})).await?;
    Ok(authority)
}
