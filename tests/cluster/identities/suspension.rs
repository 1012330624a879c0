//! A suspension reaches other Regions as a revocation does, and survives the disasters of the home.

use super::disasters::lines;
use super::regions::{Regions, access, operator, other_region, root_key, wait_gauge};
use super::{EU, TIMEOUT, US, client};
use crate::all_nodes::{self, restart, upgrade};
use crate::upgrade::released_program;
use anyhow::{Result, ensure};
use serde_json::json;
use tests::{ACCOUNT, until, until_async};

const SUSPEND: [&str; 3] = ["account", "suspend", ACCOUNT];
const RESUME: [&str; 3] = ["account", "resume", ACCOUNT];
const MERGE: [&str; 2] = ["lost-writes", "merge"];

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmed_suspension_holds_in_the_copy_and_revocations_continue() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    let ann = regions.user("ann").await?;
    let secret = json!({"Name": "s", "SecretString": "leaked", "AddReplicaRegions": [{"Region": EU}], "ClientRequestToken": "1".repeat(32)});
    regions.at_home().call("secretsmanager", "CreateSecret", &secret).await?;
    let unsent = format!("lockstep_region_lag_seconds{{peer_region=\"{EU}\"}}");
    wait_gauge(&regions.home, &unsent, false).await?;

    // The replacement of the value is still on its way when the account is suspended.
    ensure!(regions.copy.terminate(0)?);
    let value = json!({"SecretId": "s", "SecretString": "new", "ClientRequestToken": "2".repeat(32)});
    regions.at_home().call("secretsmanager", "PutSecretValue", &value).await?;
    wait_gauge(&regions.home, &unsent, true).await?;
    let suspended = operator(&regions.home, &SUSPEND, 3)?;
    assert_eq!(suspended["other_regions"], json!([{"region": EU, "doubt": "it does not respond"}]));

    regions.copy.run(0)?;
    until("a confirmation", TIMEOUT, || operator(&regions.home, &SUSPEND, 0).ok())?;
    assert_eq!(access(&regions.copy, [&regions.root, &ann]).await, ["denied", "denied"]);
    until("a revocation", TIMEOUT, || operator(&regions.home, &["credential", "disable", &ann.0], 0).ok())?;
    wait_gauge(&regions.home, &unsent, false).await?;

    until("a confirmation", TIMEOUT, || operator(&regions.home, &RESUME, 0).ok())?;
    assert_eq!(access(&regions.copy, [&regions.root, &ann]).await, ["allowed", "rejected"]);
    let replica = regions.at_copy().call("secretsmanager", "GetSecretValue", &json!({"SecretId": "s"})).await?;
    assert_eq!(replica["SecretString"], "new");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_waits_without_retries_while_the_owner_of_its_key_is_suspended() -> Result<()> {
    const OWNER: &str = "444455556666";
    let regions = Regions::start(None).await?;
    let owner = regions.home.credential_of(OWNER)?;
    regions.wait_for(&owner, "allowed").await?;
    let statement =
        json!({"Effect": "Allow", "Principal": {"AWS": [OWNER, ACCOUNT]}, "Action": "kms:*", "Resource": "*"});
    let policy = json!({"Version": "2012-10-17", "Statement": [statement]}).to_string();
    let key = client(&regions.copy, &owner).call("kms", "CreateKey", &json!({"Policy": policy})).await?;

    let id = json!({"SecretId": "s"});
    let has_status = async |expected: &str| {
        let secret = regions.at_home().call("secretsmanager", "DescribeSecret", &id).await.ok()?;
        (secret["ReplicationStatus"][0]["Status"] == expected).then_some(())
    };
    let replica = json!({"Region": EU, "KmsKeyId": key["KeyMetadata"]["Arn"]});
    let secret = json!({"Name": "s", "AddReplicaRegions": [replica]});
    regions.at_home().call("secretsmanager", "CreateSecret", &secret).await?;
    until_async("the replica", TIMEOUT, || has_status("InSync")).await?;

    until("a confirmation", TIMEOUT, || operator(&regions.home, &["account", "suspend", OWNER], 0).ok())?;
    let value = json!({"SecretId": "s", "SecretString": "new", "ClientRequestToken": "2".repeat(32)});
    regions.at_home().call("secretsmanager", "PutSecretValue", &value).await?;
    until("the change to be parked", TIMEOUT, || (other_region(&regions.home).ok()?["changes"] == 0).then_some(()))?;
    ensure!(has_status("InProgress").await.is_some());

    until("a confirmation", TIMEOUT, || operator(&regions.home, &["account", "resume", OWNER], 0).ok())?;
    until_async("the new value", TIMEOUT, || has_status("InSync")).await?;
    assert_eq!(regions.at_copy().call("secretsmanager", "GetSecretValue", &id).await?["SecretString"], "new");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_suspends_while_its_home_is_down_and_a_merge_repeats_it() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    ensure!(regions.home.terminate(0)?);
    operator(&regions.copy, &SUSPEND, 3)?;
    operator(&regions.copy, &RESUME, 1)?;

    regions.home.run(0)?;
    regions.wait_held(true).await?;
    assert_eq!(access(&regions.copy, [&regions.root]).await, ["denied"]);
    assert_eq!(lines(&operator(&regions.home, &MERGE, 0)?), ["merged revocation: suspension of the account"]);
    assert_eq!(access(&regions.home, [&regions.root]).await, ["denied"]);
    regions.wait_held(false).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_held_copy_takes_a_suspension_and_no_lost_resumption_undoes_it() -> Result<()> {
    let mut regions = Regions::start(None).await?;
    until("a confirmation", TIMEOUT, || operator(&regions.home, &SUSPEND, 0).ok())?;
    regions.back_up_home()?;
    until("a confirmation", TIMEOUT, || operator(&regions.home, &RESUME, 0).ok())?;
    let ann = regions.user("ann").await?;
    regions.wait_for(&ann, "allowed").await?;

    regions.restore_home()?;
    regions.wait_held(true).await?;
    operator(&regions.home, &SUSPEND, 3)?;
    regions.wait_for(&ann, "denied").await?;

    operator(&regions.home, &MERGE, 0)?;
    regions.wait_held(false).await?;
    for cluster in [&regions.home, &regions.copy] {
        assert_eq!(access(cluster, [&ann]).await, ["denied"]);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_earlier_resumption_does_not_undo_the_suspension_of_a_closing_copy() -> Result<()> {
    const OWNER: &str = "444455556666";
    let mut regions = Regions::start(None).await?;
    let owner = regions.home.credential_of(OWNER)?;
    let close = ["account", "close", OWNER, "--confirm", OWNER, "--force"];
    until("a confirmation", TIMEOUT, || operator(&regions.home, &close, 0).ok())?;
    ensure!(regions.copy.terminate(0)?);
    operator(&regions.home, &["account", "resume", OWNER], 3)?;

    ensure!(regions.home.terminate(0)?);
    all_nodes::revive(&mut regions.copy)?;
    assert_eq!(operator(&regions.copy, &["account", "suspend", OWNER], 3)?["state"], "closing");
    all_nodes::revive(&mut regions.home)?;
    regions.wait_held(true).await?;
    assert_eq!(access(&regions.copy, [&owner]).await, ["denied"]);
    assert_eq!(lines(&operator(&regions.home, &MERGE, 3)?), ["manual revocation: suspension of the account"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_with_its_own_identities_confirms_no_suspension() -> Result<()> {
    let mut cluster = all_nodes::start(US, None)?;
    let mut other = all_nodes::start(EU, None)?;
    cluster.add_peer_cluster(&other)?;
    other.add_peer_cluster(&cluster)?;
    restart(&mut cluster)?;
    restart(&mut other)?;

    for mistyped in ["", "12", "999999999999"] {
        operator(&cluster, &["account", "suspend", mistyped], 1)?;
    }
    let suspended = operator(&cluster, &SUSPEND, 3)?;
    assert_eq!(suspended["other_regions"][0]["doubt"], "it does not share this Region's identities");
    assert_eq!(access(&other, [&root_key(&other)]).await, ["allowed"]);

    restart(&mut cluster)?;
    assert_eq!(access(&cluster, [&root_key(&cluster)]).await, ["denied"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn a_copy_of_a_release_confirms_no_suspension() -> Result<()> {
    let mut regions = Regions::start(Some(released_program()?)).await?;
    let ann = regions.user("ann").await?;
    regions.wait_for(&ann, "allowed").await?;
    let data = regions.home.zones()[0].data.display().to_string();
    let too_early = tests::lockstep(&["operator", "account", "suspend", ACCOUNT, "--node", &data]);
    ensure!(too_early.is_err_and(|cause| format!("{cause:#}").contains("finish the upgrade")));
    upgrade(&mut regions.home)?;
    operator(&regions.home, &SUSPEND, 3)?;

    // The older copy still gets revocations, and keeps the state for its upgrade.
    until("a revocation", TIMEOUT, || operator(&regions.home, &["credential", "disable", &ann.0], 0).ok())?;
    assert_eq!(access(&regions.copy, [&regions.root, &ann]).await, ["allowed", "rejected"]);
    all_nodes::kill(&mut regions.home)?;
    upgrade(&mut regions.copy)?;
    regions.wait_for(&regions.root, "denied").await
}
