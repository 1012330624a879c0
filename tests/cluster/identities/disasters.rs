//! A copy of identities never goes back, and no command claims a revocation that a Region lacks.

use super::regions::{Regions, access, configure, document, inline, operator, other_region, root_key, wait_gauge};
use super::{EU, TIMEOUT, US, client};
use crate::all_nodes::{self, upgrade, wait_upgraded};
use crate::upgrade::released_program;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use tests::{ACCOUNT, until};

const MERGE: [&str; 2] = ["lost-writes", "merge"];
const DISCARD: [&str; 3] = ["lost-writes", "discard", "--yes"];

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_of_the_home_undoes_nothing_in_the_copy() -> Result<()> {
    restored_home(Regions::start(None).await?).await
}

async fn restored_home(mut regions: Regions) -> Result<()> {
    let deleted = regions.user("deleted").await?;
    let denied = regions.user("denied").await?;
    let later = regions.user("later").await?;
    regions.back_up_home()?;
    regions.iam("DeleteAccessKey", json!({"UserName": "deleted", "AccessKeyId": deleted.0})).await?;
    regions.iam("PutUserPolicy", inline("denied", "Deny", "kms:*")).await?;
    let newer = regions.user("newer").await?;
    regions.wait_for(&newer, "allowed").await?;

    let principal = json!({"AWS": format!("arn:aws:iam::{ACCOUNT}:user/newer")});
    let statement = json!({"Effect": "Allow", "Principal": principal, "Action": "kms:*", "Resource": "*"});
    let policy = json!({"Version": "2012-10-17", "Statement": [statement]}).to_string();
    let request = json!({"Policy": policy, "BypassPolicyLockoutSafetyCheck": true});
    let created = regions.at_copy().call("kms", "CreateKey", &request).await?;

    // The copy takes the restored home's revocation, but not its new user.
    regions.restore_home()?;
    let newest = regions.user("newest").await?;
    regions.iam("PutUserPolicy", inline("later", "Deny", "kms:*")).await?;
    regions.wait_for(&later, "denied").await?;
    let keys = [&deleted, &denied, &later, &newer, &newest];
    assert_eq!(access(&regions.copy, keys).await, ["rejected", "denied", "denied", "allowed", "rejected"]);
    regions.wait_held(true).await?;

    let listed = operator(&regions.home, &["lost-writes"], 3)?;
    let expected = [
        format!("lost revocation: access key {}", deleted.0),
        "lost revocation: policy Deny of user denied".to_owned(),
        "lost identity: user newer".to_owned(),
        format!("lost identity: access key {}", newer.0),
    ];
    assert_eq!(lines(&listed), expected);

    operator(&regions.home, &MERGE, 0)?;
    regions.wait_held(false).await?;
    for cluster in [&regions.home, &regions.copy] {
        assert_eq!(access(cluster, keys).await, ["rejected", "denied", "denied", "allowed", "allowed"]);
    }
    let request = json!({"KeyId": created["KeyMetadata"]["KeyId"], "Plaintext": "AA=="});
    client(&regions.copy, &newer).call("kms", "Encrypt", &request).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn revocations_reach_the_copy_after_a_second_restore_of_one_backup() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    let ann = regions.user("ann").await?;
    regions.back_up_home()?;
    regions.restore_home()?;
    let bob = regions.user("bob").await?;
    regions.wait_for(&bob, "allowed").await?;
    regions.wait_held(false).await?;

    // A running copy could notice the restore while it is under way.
    ensure!(regions.copy.terminate(0)?);
    regions.restore_home()?;
    regions.copy.run(0)?;
    regions.wait_held(true).await?;

    // The revocation gets a change number that the copy has seen before.
    operator(&regions.home, &["credential", "disable", &ann.0], 3)?;
    regions.wait_for(&ann, "rejected").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revocation_names_a_silent_home_and_a_removed_region_that_runs() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    let ann = regions.user("ann").await?;
    let disable = ["credential", "disable", &ann.0];
    until("a confirmation", TIMEOUT, || operator(&regions.home, &disable, 0).ok())?;

    ensure!(regions.copy.terminate(0)?);
    operator(&regions.home, &["region", "remove", EU, "--yes"], 0)?;
    until("no doubt about a lost Region", TIMEOUT, || operator(&regions.home, &disable, 0).ok())?;
    regions.copy.run(0)?;
    regions.copy.wait_ready(0)?;
    until("a doubt about its return", TIMEOUT, || operator(&regions.home, &disable, 3).ok())?;

    // The copy has nothing to change, but the key is valid at the home.
    operator(&regions.home, &["credential", "enable", &ann.0], 0)?;
    ensure!(regions.home.terminate(0)?);
    let disabled = operator(&regions.copy, &disable, 3)?;
    assert_eq!(disabled["other_regions"], json!([{"region": US, "doubt": "it does not respond"}]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_rename_escapes_no_revocation_of_either_side() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    let bob = regions.user("bob").await?;
    regions.back_up_home()?;
    let rename = json!({"UserName": "bob", "NewUserName": "rob"});
    regions.iam("UpdateUser", rename.clone()).await?;
    regions.iam("DeleteUserPolicy", json!({"UserName": "rob", "PolicyName": "Allow"})).await?;
    regions.wait_for(&regions.user("ann").await?, "allowed").await?;

    regions.restore_home()?;
    regions.iam("PutUserPolicy", inline("bob", "Deny", "ssm:*")).await?;
    regions.wait_held(true).await?;
    let merged = lines(&operator(&regions.home, &["lost-writes", "merge", "--ignore-revocations"], 3)?);
    ensure!(merged.iter().any(|line| line == "manual identity: user rob"), "{merged:?}");

    regions.iam("UpdateUser", rename).await?;
    until("a complete merge", TIMEOUT, || operator(&regions.home, &MERGE, 0).ok())?;
    assert_eq!(regions.iam("ListUserPolicies", json!({"UserName": "rob"})).await?["PolicyNames"], json!(["Deny"]));
    assert_eq!(access(&regions.home, [&bob]).await, ["denied"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_home_gets_all_identities_from_the_copy() -> Result<()> {
    empty_home(Regions::start(None).await?).await
}

async fn empty_home(mut regions: Regions) -> Result<()> {
    regions.user("ann").await?;
    let managed = format!("arn:aws:iam::{ACCOUNT}:policy/read");
    let trust = json!({"Statement": {"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "sts:AssumeRole"}});
    for (operation, request) in [
        ("CreatePolicy", json!({"PolicyName": "read", "PolicyDocument": document("Allow", "kms:*")})),
        ("CreateGroup", json!({"GroupName": "Ops"})),
        ("AttachGroupPolicy", json!({"GroupName": "Ops", "PolicyArn": managed})),
        ("AddUserToGroup", json!({"GroupName": "Ops", "UserName": "ann"})),
        ("PutUserPermissionsBoundary", json!({"UserName": "ann", "PermissionsBoundary": managed})),
        ("CreateRole", json!({"RoleName": "app", "AssumeRolePolicyDocument": trust.to_string()})),
        ("CreateInstanceProfile", json!({"InstanceProfileName": "app"})),
        ("AddRoleToInstanceProfile", json!({"InstanceProfileName": "app", "RoleName": "app"})),
    ] {
        regions.iam(operation, request).await?;
    }
    let bob = regions.user("bob").await?;
    regions.wait_for(&bob, "allowed").await?;
    let before = identities(&regions.at_home()).await?;

    regions.home = all_nodes::start(US, None)?;
    regions.link()?;
    regions.wait_held(true).await?;
    assert_eq!(identities(&regions.at_copy()).await?, before);

    operator(&regions.home, &MERGE, 0)?;
    regions.wait_for(&root_key(&regions.home), "allowed").await?;
    assert_eq!(identities(&regions.at_home()).await?, before);
    assert_eq!(identities(&regions.at_copy()).await?, before);
    assert_eq!(access(&regions.home, [&bob]).await, ["allowed"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_contested_revocation_holds_back_new_users_until_a_decision() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    let ann = regions.user("ann").await?;
    regions.back_up_home()?;

    // A restore that has lost no identities needs no merge.
    regions.restore_home()?;
    regions.iam("PutUserPolicy", inline("ann", "Deny", "kms:*")).await?;
    let bob = regions.user("bob").await?;
    regions.wait_for(&bob, "allowed").await?;

    regions.restore_home()?;
    regions.iam("PutUserPolicy", inline("ann", "Deny", "ssm:*")).await?;
    regions.wait_held(true).await?;
    let merged = lines(&operator(&regions.home, &MERGE, 3)?);
    assert_eq!(merged[..2], ["manual revocation: policy Deny of user ann", "manual identity: user bob"]);
    assert_eq!(access(&regions.home, [&bob]).await, ["rejected"]);

    // A key that one merge has brought back stays deleted in the next one.
    let ignoring = ["lost-writes", "merge", "--ignore-revocations"];
    operator(&regions.home, &ignoring, 3)?;
    assert_eq!(access(&regions.home, [&bob]).await, ["allowed"]);
    regions.iam("DeleteAccessKey", json!({"UserName": "bob", "AccessKeyId": bob.0})).await?;
    regions.wait_for(&bob, "rejected").await?;
    assert_eq!(lines(&operator(&regions.home, &ignoring, 3)?), merged[..1]);
    assert_eq!(access(&regions.copy, [&ann]).await, ["denied"]);

    operator(&regions.home, &DISCARD, 0)?;
    regions.wait_for(&ann, "allowed").await?;
    regions.wait_held(false).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_that_is_cut_off_is_named_and_takes_revocations_itself() -> Result<()> {
    cut_off_region(Regions::start(None).await?).await
}

async fn cut_off_region(mut regions: Regions) -> Result<()> {
    let ann = regions.user("ann").await?;
    let bob = regions.user("bob").await?;
    regions.wait_for(&bob, "allowed").await?;

    all_nodes::kill(&mut regions.copy)?;
    let disabled = operator(&regions.home, &["credential", "disable", &ann.0], 3)?;
    assert_eq!(disabled["other_regions"], json!([{"region": EU, "doubt": "it does not respond"}]));
    let revoked = regions.command(&regions.home, &["sessions", "revoke", "--person", "ann"])?;
    ensure!(revoked.code == Some(3) && revoked.notes.contains("not confirmed in eu-west-1"), "{revoked:?}");
    let offboard = ["access", "offboard", "--person", "ann", "--dry-run", "--output", "json"];
    let report = regions.command(&regions.home, &offboard)?;
    let mut findings = report.document["findings"].as_array().into_iter().flatten();
    ensure!(findings.any(|finding| finding["kind"] == "other-region" && finding["id"] == EU), "{report:?}");
    wait_gauge(&regions.home, "lockstep_region_up{peer_region=\"eu-west-1\"}", false).await?;

    all_nodes::kill(&mut regions.home)?;
    all_nodes::revive(&mut regions.copy)?;
    regions.wait_for(&bob, "allowed").await?;
    operator(&regions.copy, &["credential", "disable", &bob.0], 3)?;
    regions.at_copy().call("iam", "PutUserPolicy", &inline("ann", "Deny", "kms:*")).await?;
    operator(&regions.copy, &["credential", "enable", &bob.0], 1)?;
    for (operation, request) in [
        ("PutUserPolicy", inline("bob", "Allow", "*")),
        ("DeleteUserPolicy", json!({"UserName": "ann", "PolicyName": "Deny"})),
        ("CreateAccessKey", json!({"UserName": "bob"})),
    ] {
        let response = regions.at_copy().call("iam", operation, &request).await;
        ensure!(response.is_err_and(|error| error.is("UnmodifiableEntity")), "{operation}");
    }
    assert_eq!(access(&regions.copy, [&ann, &bob]).await, ["denied", "rejected"]);

    // The home's return brings its revocation, and undoes none.
    all_nodes::revive(&mut regions.home)?;
    regions.wait_held(true).await?;
    assert_eq!(access(&regions.copy, [&ann, &bob]).await, ["rejected"; 2]);
    operator(&regions.home, &MERGE, 0)?;
    assert_eq!(access(&regions.home, [&ann, &bob]).await, ["rejected"; 2]);
    regions.wait_held(false).await?;
    let confirmed =
        until("a confirmation", TIMEOUT, || operator(&regions.home, &["credential", "disable", &bob.0], 0).ok())?;
    assert_eq!(confirmed["other_regions"], json!([{"region": EU, "doubt": null}]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn two_homes_alert_and_lose_nothing_when_one_steps_back() -> Result<()> {
    two_homes(Regions::start(None).await?).await
}

async fn two_homes(mut regions: Regions) -> Result<()> {
    let ann = regions.user("ann").await?;
    regions.wait_for(&ann, "allowed").await?;
    configure(&mut regions.copy, EU, &regions.home)?;
    regions.wait_held(true).await?;
    assert_eq!(other_region(&regions.home)?["home"], EU);
    operator(&regions.copy, &["credential", "disable", &ann.0], 3)?;
    let bob = regions.user("bob").await?;

    configure(&mut regions.home, EU, &regions.copy)?;
    std::mem::swap(&mut regions.home, &mut regions.copy);
    regions.wait_for(&ann, "rejected").await?;
    regions.wait_held(true).await?;
    operator(&regions.home, &MERGE, 0)?;
    regions.wait_held(false).await?;
    assert_eq!(access(&regions.home, [&ann, &bob]).await, ["rejected", "allowed"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_upgraded_copy_keeps_what_the_backup_of_a_release_lacks() -> Result<()> {
    for is_home_first in [true, false] {
        let mut regions = Regions::start(Some(released_program()?)).await?;
        let ann = regions.user("ann").await?;
        regions.back_up_home()?;

        let first = if is_home_first { &mut regions.home } else { &mut regions.copy };
        upgrade(first)?;
        until("the older cluster responds", TIMEOUT, || other_region(first).ok()?["failure"].is_null().then_some(()))?;
        until("a confirmation", TIMEOUT, || operator(&regions.home, &["credential", "disable", &ann.0], 0).ok())?;
        let bob = regions.user("bob").await?;
        regions.wait_for(&bob, "allowed").await?;

        upgrade(if is_home_first { &mut regions.copy } else { &mut regions.home })?;
        let cat = regions.user("cat").await?;
        regions.wait_for(&cat, "allowed").await?;
        regions.restore_home()?;
        wait_upgraded(&regions.home)?;
        regions.wait_held(true).await?;
        assert_eq!(access(&regions.copy, [&ann, &bob]).await, ["rejected", "allowed"]);

        operator(&regions.home, &MERGE, 0)?;
        regions.wait_held(false).await?;
        assert_eq!(access(&regions.home, [&ann, &bob, &cat]).await, ["rejected", "allowed", "allowed"]);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn upgraded_regions_lose_no_identity() -> Result<()> {
    restored_home(upgraded().await?).await.context("restored home")?;
    empty_home(upgraded().await?).await.context("empty home")?;
    cut_off_region(upgraded().await?).await.context("cut off region")?;
    two_homes(upgraded().await?).await.context("two homes")
}

/// Regions of three nodes each, after a rolling upgrade from a release.
async fn upgraded() -> Result<Regions> {
    let mut regions = Regions::start(Some(released_program()?)).await?;
    upgrade(&mut regions.home)?;
    upgrade(&mut regions.copy)?;
    Ok(regions)
}

/// The lost writes of the first source: "STATE KIND: NAME".
pub(super) fn lines(report: &Value) -> Vec<String> {
    let line = |write: &Value| format!("{} {}: {}", write["state"], write["kind"], write["name"]).replace('"', "");
    report["sources"][0]["writes"].as_array().into_iter().flatten().map(line).collect()
}

/// All users, groups, roles and policies, with their ids, and what the indexes say about them.
async fn identities(root: &Client) -> Result<[Value; 3]> {
    let filter = json!({"Filter": ["User", "Group", "Role", "LocalManagedPolicy"]});
    Ok([
        root.call("iam", "GetAccountAuthorizationDetails", &filter).await?,
        root.call("iam", "GetGroup", &json!({"GroupName": "Ops"})).await?,
        root.call("iam", "ListAccessKeys", &json!({"UserName": "ann"})).await?,
    ])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_caller_who_cannot_ask_after_a_revocation_gets_no_success() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    regions.wait_for(&regions.user("ann").await?, "allowed").await?;
    all_nodes::kill(&mut regions.copy)?;
    let revoked = regions.revoke_own_session().await?;
    ensure!(revoked.code == Some(3) && revoked.notes.contains("were not checked"), "{revoked:?}");
    Ok(())
}
