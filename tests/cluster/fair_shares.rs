//! A busy account fills a pool, and a quiet one is served before the busy one's backlog. A suspended account's work waits.

mod fixture;
mod receiver;

use anyhow::{Result, ensure};
use fixture::{BUSY, Fixture, QUIET, function};
use serde_json::json;
use std::time::{Duration, UNIX_EPOCH};
use tests::until;

/// Timeout for each step, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

fn now_millis() -> Result<u64> {
    Ok(UNIX_EPOCH.elapsed()?.as_millis().try_into()?)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expiration_does_not_wait_behind_those_of_another_account() -> Result<()> {
    const BACKLOG: usize = 300;
    let node = Fixture::start(1).await?;

    // All must be stored before they are due. A machine that is too slow for that tries again with more time.
    let mut lead_millis = 6_000;
    let path = loop {
        let path = format!("/{lead_millis}/");
        let due_at = (now_millis()? + lead_millis) / 1_000 * 1_000;
        let mut stored = Ok(());
        for number in 0..=BACKLOG {
            let account = if number < BACKLOG { BUSY } else { QUIET };
            stored = stored.and(node.expire(account, &format!("{path}{number}"), due_at).await);
        }

        let now = now_millis()?;
        if now < due_at {
            stored?;
            break path;
        }
        lead_millis = (lead_millis + now - due_at) * 3 / 2;
    };

    let timeout = TIMEOUT + Duration::from_millis(lead_millis);
    let position = until("the expiration", timeout, || node.deletions(&path).ok()?.iter().position(|id| id == QUIET))?;
    ensure!(position < BACKLOG, "it came after {position} others");
    until("all expirations", TIMEOUT, || (node.deletions(&path).ok()?.len() == BACKLOG + 1).then_some(()))
}

#[tokio::test(flavor = "multi_thread")]
async fn accounts_take_turns_at_a_function() -> Result<()> {
    const BACKLOG: usize = 10;
    let node = Fixture::start(1).await?;
    node.rotate(BUSY, "shared", BACKLOG).await?;
    node.wait_for_pass().await?;
    node.rotate(QUIET, "shared", 1).await?;
    node.wait_for_pass().await?;
    // A second pass, so that the step has reached the function's queue.
    node.wait_for_pass().await?;

    node.receiver.release();
    let quiet = node.receiver.wait_for(1, "/held", QUIET).await?;
    ensure!(quiet < node.receiver.wait_for(BACKLOG, "/held", BUSY).await?, "it came last");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_function_keeps_a_place_for_another_account() -> Result<()> {
    let node = Fixture::start(4).await?;
    node.rotate(BUSY, "shared", 5).await?;
    node.receiver.wait_for(3, "/held", BUSY).await?;
    node.wait_for_pass().await?;

    node.rotate(QUIET, "shared", 1).await?;
    node.receiver.wait_for(1, "/held", QUIET).await?;
    ensure!(node.receiver.positions("/held", BUSY).len() == 3);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rotation_runs_while_those_of_another_account_hang_in_all_places() -> Result<()> {
    const PLACES: usize = 100;
    let node = Fixture::start(1_000).await?;
    node.rotate(BUSY, "shared", PLACES + 5).await?;
    node.receiver.wait_for(PLACES, "/held", BUSY).await?;

    node.rotate(QUIET, "shared", 3).await?;
    node.receiver.wait_for(3, "/held", QUIET).await?;
    ensure!(node.receiver.positions("/held", BUSY).len() == PLACES);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_is_delivered_before_the_notifications_of_another_account() -> Result<()> {
    const PLACES: usize = 32;
    // A held delivery times out after ten seconds, so this backlog outlasts the test's own timeout.
    const BACKLOG: usize = 8 * PLACES;
    let node = Fixture::start(1_000).await?;
    let topic = node.call(BUSY, "sns:CreateTopic", json!({"Name": "news"})).await?["TopicArn"].take();
    for number in 0..BACKLOG {
        let endpoint = function(BUSY, &format!("f{number}"));
        node.call(BUSY, "sns:Subscribe", json!({"TopicArn": topic, "Protocol": "lambda", "Endpoint": endpoint}))
            .await?;
    }
    node.call(BUSY, "sns:Publish", json!({"TopicArn": topic, "Message": "x"})).await?;
    node.receiver.wait_for(PLACES, "/held", BUSY).await?;

    node.send_event(QUIET, "shared", "app").await?;
    let position = node.receiver.wait_for(1, "/held", QUIET).await?;
    ensure!(position < BACKLOG, "it came after {position} others");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trail_is_delivered_while_the_bucket_of_other_accounts_hangs() -> Result<()> {
    let node = Fixture::start(1).await?;
    for account in [BUSY, "222222222221", "222222222222", "222222222223", QUIET] {
        let bucket = if account == QUIET { "free" } else { "held" };
        let trail = json!({"Name": "all", "S3BucketName": bucket, "EnableLogFileValidation": true});
        node.call(account, "cloudtrail:CreateTrail", trail).await?;
        node.call(account, "cloudtrail:StartLogging", json!({"Name": "all"})).await?;
    }

    // After an hour, both have a digest to write.
    node.advance("2h").await?;
    node.receiver.wait_for(1, "/held", BUSY).await?;
    node.receiver.wait_for(1, "/free", QUIET).await?;
    let status = node.call(BUSY, "cloudtrail:GetTrailStatus", json!({"Name": "all"})).await?;
    ensure!(status["LatestDeliveryError"].is_null(), "it has waited for the other's timeout: {status}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspended_account_loses_nothing_until_it_is_resumed() -> Result<()> {
    let node = Fixture::start(1).await?;
    for account in [BUSY, QUIET] {
        node.expire(account, "/a", now_millis()? + 3_600_000).await?;
    }

    node.change_account("suspend")?;
    node.advance("2h").await?;
    node.wait_for_pass().await?;
    ensure!(node.deletions("/")? == [QUIET]);

    node.change_account("resume")?;
    until("the expiration", TIMEOUT, || (node.deletions("/").ok()? == [QUIET, BUSY]).then_some(()))
}

#[tokio::test(flavor = "multi_thread")]
async fn the_owner_has_a_day_to_cancel_the_deletions_that_a_suspension_has_delayed() -> Result<()> {
    let node = Fixture::start(1).await?;
    let mut keys = Vec::new();
    for _ in 0..2 {
        let key = node.call(BUSY, "kms:CreateKey", json!({})).await?["KeyMetadata"]["KeyId"].take();
        node.call(BUSY, "kms:ScheduleKeyDeletion", json!({"KeyId": key, "PendingWindowInDays": 7})).await?;
        keys.push(key);
    }

    node.change_account("suspend")?;
    node.advance("8d").await?;
    node.wait_for_pass().await?;
    node.change_account("resume")?;
    node.advance("23h").await?;
    node.call(BUSY, "kms:CancelKeyDeletion", json!({"KeyId": keys[0]})).await?;

    node.advance("2h").await?;
    let listed = node.call(BUSY, "kms:ListKeys", json!({})).await?["Keys"].take();
    ensure!(listed[0]["KeyId"] == keys[0] && listed[1].is_null(), "{listed}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn rotations_that_wait_for_a_function_stop_with_their_account() -> Result<()> {
    let node = Fixture::start(1).await?;
    node.rotate(BUSY, "shared", 5).await?;
    node.receiver.wait_for(1, "/held", BUSY).await?;
    node.wait_for_pass().await?;

    node.change_account("suspend")?;
    node.receiver.release();
    node.rotate(QUIET, "shared", 1).await?;
    node.receiver.wait_for(1, "/held", QUIET).await?;
    ensure!(node.receiver.positions("/held", BUSY).len() == 1);

    node.change_account("resume")?;
    node.receiver.wait_for(6, "/held", BUSY).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspended_subscriber_gets_the_messages_of_another_account_after_it_is_resumed() -> Result<()> {
    let node = Fixture::start(1).await?;
    node.receiver.release();
    let topic = node.call(QUIET, "sns:CreateTopic", json!({"Name": "news"})).await?["TopicArn"].take();
    let permission = json!({"TopicArn": topic, "Label": "a", "AWSAccountId": [BUSY], "ActionName": ["Subscribe"]});
    node.call(QUIET, "sns:AddPermission", permission).await?;
    let subscription = json!({"TopicArn": topic, "Protocol": "lambda", "Endpoint": function(BUSY, "shared")});
    node.call(BUSY, "sns:Subscribe", subscription).await?;

    node.change_account("suspend")?;
    node.call(QUIET, "sns:Publish", json!({"TopicArn": topic, "Message": "x"})).await?;
    // This runs all that is due.
    node.advance("1m").await?;
    node.wait_for_pass().await?;
    ensure!(node.receiver.positions("/held", QUIET).is_empty());

    node.change_account("resume")?;
    node.receiver.wait_for(1, "/held", QUIET).await.map(drop)
}
