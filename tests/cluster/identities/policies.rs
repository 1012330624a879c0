//! Organizations and resets of policies reach the other Region.

use super::regions::{Regions, operator};
use super::{EU, TIMEOUT, US};
use crate::account_policies::{ORGANIZATION, assert_rejected, can_read, create_secret, deny_outsiders, put_policy};
use anyhow::{Context as _, Result};
use serde_json::json;
use tests::{until, until_async};

#[tokio::test(flavor = "multi_thread")]
async fn replicas_follow_the_organization_and_a_reset_policy() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    let primary = locked_secret(&regions, "first").await?;
    let account = primary.split(':').nth(4).context("an ARN has an account")?;
    assert_rejected(
        regions.copy.operator(0, &["reset-policy", &primary.replace(US, EU)]),
        "Reset that one in us-east-1",
    );

    for (command, is_readable) in [
        (&["account", "set", account, "--organization", ORGANIZATION][..], true),
        (&["account", "set", account, "--no-organization"], false),
        (&["reset-policy", &primary], true),
    ] {
        // On a busy machine, the command may give up before the other Region confirms.
        let done = until("the confirmation", TIMEOUT, || regions.home.operator(0, command).ok())?;
        assert_eq!(done["other_regions"], json!([{"region": EU, "doubt": null}]));
        assert_eq!(can_read(&regions.at_copy(), "first").await?, is_readable, "{command:?}");
    }

    let primary = locked_secret(&regions, "second").await?;
    regions.copy.kill(0)?;
    let unconfirmed = operator(&regions.home, &["reset-policy", &primary], 3)?;
    assert!(unconfirmed["other_regions"][0]["doubt"].is_string(), "{unconfirmed}");

    // The primary secret's Region is lost before the replica has the reset.
    regions.home.kill(0)?;
    regions.copy.run(0)?;
    regions.copy.wait_ready(0)?;
    assert!(!can_read(&regions.at_copy(), "second").await?);
    regions.copy.operator(0, &["reset-policy", &primary.replace(US, EU), "--force"])?;
    let promoted = regions.at_copy().call("secretsmanager", "DescribeSecret", &json!({"SecretId": "second"})).await?;
    assert!(promoted["PrimaryRegion"].is_null(), "{promoted}");
    assert!(can_read(&regions.at_copy(), "second").await?);
    Ok(())
}

/// Returns the ARN of a new secret, once its replica denies everybody outside of the organization.
async fn locked_secret(regions: &Regions, name: &str) -> Result<String> {
    let home = regions.at_home();
    let copy = regions.at_copy();
    let arn = create_secret(&home, name).await?;
    let request = json!({"SecretId": arn, "AddReplicaRegions": [{"Region": EU}]});
    home.call("secretsmanager", "ReplicateSecretToRegions", &request).await?;
    until_async("the replica", TIMEOUT, async || can_read(&copy, name).await.ok().filter(|can| *can)).await?;

    put_policy(&home, &arn, &[deny_outsiders()]).await?;
    until_async("its policy", TIMEOUT, async || can_read(&copy, name).await.ok().filter(|can| !can)).await?;
    Ok(arn)
}
