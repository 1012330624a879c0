//! Replicated secrets, keys and CAs when one of two Regions is restored, or is lost and removed. `us` has the primaries.

use crate::all_nodes;
use crate::peer_clusters::{EU, Region, TIMEOUT, US, wait_same_material};
use crate::upgrade::released_program;
use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::process::{Child, Command};
use tests::{Authority, program, until, until_async};

/// An account that only a secret's policy gives access.
const GUEST: &str = "444455556666";

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_region_catches_up_and_what_it_lacks_is_named() -> Result<()> {
    let (us, eu) = start_pair(None).await?;
    restore_replicas(us, eu).await
}

async fn restore_replicas(us: Region, mut eu: Region) -> Result<()> {
    us.create_replicated("removed").await?;
    let authority = Authority::create(&us.cluster.client(0)).await?;
    let moved = us.create_replicated_key(&eu).await?;
    us.wait_all_sent()?;
    let backup = eu.save()?;

    us.kms("UpdatePrimaryRegion", json!({"KeyId": moved, "PrimaryRegion": EU})).await?;
    us.put_value("two", 2).await?;
    us.deny(&["a"]).await?;
    until_async("the destruction", TIMEOUT, async || us.destroy("shared").ok()).await?;
    us.create_replicated("later").await?;
    let key = us.create_replicated_key(&eu).await?;
    let replicate = json!({"CertificateAuthorityArn": authority.arn, "ReplicaRegion": EU});
    us.call("acm-pca", "CreateCertificateAuthorityReplica", replicate.clone()).await?;
    us.wait_authority_status(&authority, "ACTIVE").await?;
    let remove = json!({"SecretId": "removed", "RemoveReplicaRegions": [EU]});
    us.call("secretsmanager", "RemoveRegionsFromReplication", remove.clone()).await?;
    us.wait_all_sent()?;

    // An earlier confirmation does not count.
    eu.kill()?;
    expect_error(us.destroy("shared"), "may still return it")?;

    eu.restore(&backup)?;
    eu.wait_value("two").await?;
    eu.check_denies("a").await?;
    expect_error(eu.secret("GetSecretValue", json!({"VersionId": token(1)})).await, "was destroyed")?;
    us.wait_status("shared", "InSync").await?;
    us.wait_status("later", "Failed").await?;
    us.wait_status("removed", "Failed").await?;
    us.wait_authority_status(&authority, "FAILED").await?;
    let report = us.wait_state("differs")?.to_string();
    ensure!(
        [key.as_str(), "later", "CreateCertificateAuthorityReplica"].iter().all(|name| report.contains(name)),
        "{report}"
    );

    // The replica that has come back gets no new value.
    let put = json!({"SecretId": "removed", "SecretString": "two", "ClientRequestToken": token(2)});
    us.call("secretsmanager", "PutSecretValue", put).await?;
    expect_error(us.destroy("removed"), "may still return it")?;
    ensure!(eu.value_of("removed").await? == "one");

    // Each difference ends with the command that it names.
    us.call("secretsmanager", "RemoveRegionsFromReplication", remove).await?;
    us.replicate_again("later", false).await?;
    us.call("acm-pca", "CreateCertificateAuthorityReplica", replicate).await?;
    eu.cluster.operator(0, &["restore", "--key", &key, "--from-region", US])?;
    us.wait_state("compared")?;
    eu.wait_state("compared")?;
    ensure!(eu.describe(&moved).await?["MultiRegionConfiguration"]["MultiRegionKeyType"] == "PRIMARY");
    us.destroy("shared")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_primary_undoes_nothing_in_its_replicas() -> Result<()> {
    let (us, eu) = start_pair(None).await?;
    restore_primaries(us, eu).await
}

async fn restore_primaries(mut us: Region, eu: Region) -> Result<()> {
    let key = us.create_replicated_key(&eu).await?;
    let authority = Authority::create(&us.cluster.client(0)).await?;
    let backup = us.save()?;

    us.put_value("two", 2).await?;
    us.deny(&["a"]).await?;
    us.create_replicated("later").await?;
    let material = us.rotate(&key).await?;
    let replicate = json!({"CertificateAuthorityArn": authority.arn, "ReplicaRegion": EU});
    us.call("acm-pca", "CreateCertificateAuthorityReplica", replicate).await?;
    us.wait_all_sent()?;
    us.kill()?;
    us.restore(&backup)?;

    // Every write sends the whole secret, with its old value and policy.
    us.secret("UpdateSecret", json!({"Description": "restored"})).await?;
    let message = us.wait_status("shared", "Failed").await?;
    ensure!(message.contains(&token(2)) && message.contains("its policy"), "{message}");
    eu.check_denies("a").await?;

    // The owner may not know of the lost Deny.
    us.deny(&["b"]).await?;
    us.wait_status("shared", "Failed").await?;
    eu.check_denies("a").await?;
    eu.check_denies("b").await?;
    us.deny(&["c", "b", "a"]).await?;
    us.wait_status("shared", "Failed").await?;
    eu.check_denies("c").await?;
    ensure!(eu.value_of("shared").await? == "two");

    ensure!(wait_same_material(&us, &eu, &key).await? == material, "the rotation was undone");
    ensure!(us.decrypts(&eu.encrypt(&key).await?).await && eu.decrypts(&us.encrypt(&key).await?).await);
    us.wait_authority_status(&authority, "ACTIVE").await?;

    // A new secret of the same name replaces the last copy of a lost one only on request.
    ensure!(eu.wait_state("differs")?["resources"][0]["name"] == "later");
    eu.cluster.operator(0, &["region", "dismiss", US])?;
    let create = json!({"Name": "later", "SecretString": "new", "ClientRequestToken": token(9)});
    us.call("secretsmanager", "CreateSecret", create).await?;
    us.replicate_again("later", false).await?;
    us.wait_status("later", "Failed").await?;
    ensure!(eu.value_of("later").await? == "one");
    us.replicate_again("later", true).await?;
    us.wait_status("later", "InSync").await?;
    ensure!(eu.value_of("later").await? == "new");

    // Once the lost write is repeated, the replica follows again.
    us.put_value("two", 2).await?;
    us.wait_status("shared", "InSync").await?;
    us.put_value("three", 3).await?;
    eu.wait_value("three").await?;
    us.wait_state("compared").map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_that_keeps_lost_writes_takes_every_revocation() -> Result<()> {
    let (mut us, eu) = start_pair(None).await?;
    let guest = eu.cluster.client_of_account(GUEST, 0)?;
    us.cluster.credential_of(GUEST)?;
    let request = json!({"SecretId": eu.secret("DescribeSecret", json!({})).await?["ARN"]});
    let guest_may = async |operation: &str| match guest.call("secretsmanager", operation, &request).await {
        Err(error) if error.is("AccessDenied") => Ok(false),
        response => response.map(|_| true),
    };
    let tag = |team: &str| json!({"Tags": [{"Key": "team", "Value": team}]});
    us.secret("TagResource", tag("blue")).await?;
    us.wait_status("shared", "InSync").await?;
    let backup = us.save()?;
    us.put_value("two", 2).await?;
    us.secret("PutResourcePolicy", allow_guest("*Secret*")).await?;
    us.wait_status("shared", "InSync").await?;
    let lost_policy = eu.secret("GetResourcePolicy", json!({})).await?;

    us.kill()?;
    us.restore(&backup)?;
    us.wait_status("shared", "Failed").await?;
    ensure!(guest_may("ListSecretVersionIds").await?, "the restore alone has undone an Allow");

    for (operation, change, expected) in [
        // The restored secret has no policy, so this changes only the replica.
        ("DeleteResourcePolicy", json!({}), [false, false]),
        ("PutResourcePolicy", allow_guest("Describe*"), [true, false]),
        ("TagResource", tag("red"), [false, false]),
        ("TagResource", tag("blue"), [true, false]),
        ("PutResourcePolicy", allow_guest("*"), [true, true]),
        ("DeleteResourcePolicy", json!({}), [false, false]),
    ] {
        us.secret(operation, change.clone()).await?;
        us.wait_status("shared", "Failed").await?;
        let allowed = [guest_may("DescribeSecret").await?, guest_may("ListSecretVersionIds").await?];
        ensure!(allowed == expected, "{operation} {change}: {allowed:?}");
        ensure!(!guest_may("GetResourcePolicy").await?, "{operation} {change} has widened the lost policy");
    }
    ensure!(eu.secret("GetResourcePolicy", json!({})).await? == lost_policy);

    // A revocation also arrives after a failed attempt to link the replica again.
    us.replicate_again("shared", false).await?;
    us.deny(&["a"]).await?;
    us.wait_status("shared", "Failed").await?;
    eu.check_denies("a").await?;

    // A second restore loses that Deny. It holds although the writes of the first loss are repeated.
    us.kill()?;
    us.restore(&backup)?;
    us.put_value("two", 2).await?;
    us.secret("PutResourcePolicy", allow_guest("*Secret*")).await?;
    let message = us.wait_status("shared", "Failed").await?;
    ensure!(message.contains("between two forks"), "{message}");
    eu.check_denies("a").await?;

    eu.secret("StopReplicationToReplica", json!({})).await?;
    eu.check_denies("a").await?;
    eu.secret("PutResourcePolicy", allow_guest("*Secret*")).await?;
    ensure!(guest_may("DescribeSecret").await? && eu.value_of("shared").await? == "two");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removed_region_shows_no_replica_as_in_sync() -> Result<()> {
    let (mut us, eu) = start_pair(None).await?;
    us.wait_state("compared")?;
    us.kill()?;
    eu.remove(US)?;
    us.revive()?;
    let message = us.wait_status("shared", "Failed").await?;
    ensure!(message.contains("region merge"), "{message}");

    eu.merge(US)?;
    us.wait_status("shared", "InSync").await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_that_has_lost_its_demotion_keeps_its_successors_rotation() -> Result<()> {
    let (mut us, mut eu) = start_pair(None).await?;
    let key = us.create_replicated_key(&eu).await?;
    us.wait_all_sent()?;
    us.wait_state("compared")?;
    let backup = us.save()?;
    us.kms("UpdatePrimaryRegion", json!({"KeyId": key, "PrimaryRegion": EU})).await?;
    let material = until_async("a rotation", TIMEOUT, async || eu.rotate(&key).await.ok()).await?;

    // The change gives the restored key the later revision.
    eu.kill()?;
    us.kill()?;
    us.restore(&backup)?;
    us.kms("EnableKeyRotation", json!({"KeyId": key})).await?;
    eu.revive()?;
    ensure!(wait_same_material(&us, &eu, &key).await? == material, "the rotation was undone");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn region_remove_frees_keys_and_region_merge_loses_no_material() -> Result<()> {
    let (us, eu) = start_pair(None).await?;
    remove_and_merge(us, eu).await
}

async fn remove_and_merge(mut us: Region, mut eu: Region) -> Result<()> {
    let rotated = us.create_replicated_key(&eu).await?;
    let deleted = us.create_replicated_key(&eu).await?;
    let promoted = eu.create_replicated_key(&us).await?;
    let promote = json!({"KeyId": promoted, "PrimaryRegion": US});
    expect_error(us.remove(EU), "responds")?;
    expect_error(us.remove("eu-west-9"), "not the Region of a peer")?;

    eu.kill()?;
    expect_error(us.kms("UpdatePrimaryRegion", promote.clone()).await, "KMSInvalidState")?;
    us.kms("ScheduleKeyDeletion", json!({"KeyId": deleted})).await?;
    us.remove(EU)?;
    expect_error(us.merge(EU), "does not respond")?;
    ensure!(us.describe(&deleted).await?["KeyState"] == "PendingDeletion");
    us.wait_status("shared", "Failed").await?;
    us.put_value("two", 2).await?;
    us.kms("UpdatePrimaryRegion", promote).await?;
    us.rotate(&rotated).await?;
    let material = us.rotate(&promoted).await?;
    let ciphertexts = [us.encrypt(&rotated).await?, us.encrypt(&promoted).await?];

    // The Region returns, and rotates the key that it still takes for the primary one.
    eu.revive()?;
    eu.kms("RotateKeyOnDemand", json!({"KeyId": promoted})).await?;
    eu.wait_state("rejected")?;
    let logs = || eu.cluster.zones().iter().filter_map(|zone| std::fs::read_to_string(&zone.log).ok());
    let is_rejected = || logs().any(|log| log.contains("region merge"));
    until("the rejection", TIMEOUT, || is_rejected().then_some(()))?;
    ensure!(us.describe(&promoted).await?["MultiRegionConfiguration"]["MultiRegionKeyType"] == "PRIMARY");

    // It gives up this Region in turn, and so encrypts with material that only it has.
    us.kill()?;
    eu.remove(US)?;
    until_async("its own material", TIMEOUT, async || eu.rotate(&promoted).await.ok()).await?;
    ensure!(eu.describe(&promoted).await?["CurrentKeyMaterialId"] != material);
    let from_eu = eu.encrypt(&promoted).await?;
    us.revive()?;
    ensure!(!us.decrypts(&from_eu).await);

    std::thread::scope(|scope| {
        let there = scope.spawn(|| eu.merge(US));
        us.merge(EU).and(there.join().expect("the merge does not panic"))
    })?;
    ensure!(us.decrypts(&from_eu).await && eu.decrypts(&ciphertexts[0]).await && eu.decrypts(&ciphertexts[1]).await);
    wait_same_material(&us, &eu, &promoted).await?;
    wait_same_material(&us, &eu, &rotated).await?;
    eu.wait_value("two").await?;
    us.wait_status("shared", "InSync").await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn two_regions_whose_offers_cross_both_finish_their_merge() -> Result<()> {
    let (mut us, mut eu) = start_pair(None).await?;
    let key = us.create_replicated_key(&eu).await?;
    us.wait_all_sent()?;
    eu.kill()?;
    us.remove(EU)?;
    us.kill()?;
    eu.revive()?;
    eu.remove(US)?;
    eu.kms("UpdatePrimaryRegion", json!({"KeyId": key, "PrimaryRegion": EU})).await?;
    eu.rotate(&key).await?;
    let from_eu = eu.encrypt(&key).await?;
    us.revive()?;

    // After an interrupted merge, a Region takes offers and cannot finish. So both keys list each other before it goes on.
    let mut interrupted = eu.start_merge(US)?;
    eu.wait_state("merging")?;
    eu.kill()?;
    ensure!(!interrupted.wait()?.success());
    eu.revive()?;
    let mut merge = us.start_merge(EU)?;
    for region in [&eu, &us] {
        until_async("the key lists a replica", TIMEOUT, async || {
            region.describe(&key).await.ok()?["MultiRegionConfiguration"]["ReplicaKeys"].get(0).map(drop)
        })
        .await?;
    }

    eu.merge(US)?;
    ensure!(merge.wait()?.success() && us.decrypts(&from_eu).await);
    wait_same_material(&us, &eu, &key).await?;
    until_async("one primary key", TIMEOUT, async || {
        let here = us.describe(&key).await.ok()?["MultiRegionConfiguration"].take();
        let there = eu.describe(&key).await.ok()?["MultiRegionConfiguration"].take();
        (here["PrimaryKey"] == there["PrimaryKey"]).then_some(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_promoted_key_leads_a_third_region_and_the_previous_primary() -> Result<()> {
    const AP: &str = "ap-south-1";
    let mut regions =
        [Region::start_program(US, None)?, Region::start_program(EU, None)?, Region::start_program(AP, None)?];
    for _ in 0..regions.len() {
        let [first, second, third] = &mut regions;
        first.cluster.add_peer_cluster(&second.cluster)?;
        first.add_peer(third)?;
        regions.rotate_left(1);
    }
    let [mut us, eu, ap] = regions;
    let key = us.create_replicated_key(&eu).await?;
    us.replicate_key(&key, &ap).await?;
    us.wait_all_sent()?;

    us.kill()?;
    eu.remove(US)?;
    ap.remove(US)?;
    eu.kms("UpdatePrimaryRegion", json!({"KeyId": key, "PrimaryRegion": EU})).await?;
    let material = eu.rotate(&key).await?;
    ensure!(ap.decrypts(&eu.encrypt(&key).await?).await);

    // The previous primary key has the later change, and still gives way.
    us.revive()?;
    us.kms("RotateKeyOnDemand", json!({"KeyId": key})).await?;
    std::thread::scope(|scope| {
        let at_replica = scope.spawn(|| ap.merge(US));
        eu.merge(US).and(at_replica.join().expect("the merge does not panic"))
    })?;
    for region in [&us, &ap] {
        until_async("the promoted key leads", TIMEOUT, async || {
            let described = region.describe(&key).await.ok()?;
            let follows = described["MultiRegionConfiguration"]["PrimaryKey"]["Region"] == EU;
            (follows && described["CurrentKeyMaterialId"] == material).then_some(())
        })
        .await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn replicas_of_a_release_survive_restores() -> Result<()> {
    let (mut us, mut eu) = start_pair(Some(released_program()?)).await?;
    let us_backup = us.save()?;
    let eu_backup = eu.save()?;

    // Each mix of versions sends, and then each receives.
    for (step, node) in (2..8).zip((0..3).cycle()) {
        let region = if step < 5 { &mut us } else { &mut eu };
        all_nodes::upgrade_node(&mut region.cluster, node)?;
        us.put_value(&step.to_string(), step).await?;
        eu.wait_value(&step.to_string()).await?;
    }
    us.deny(&["a"]).await?;
    us.wait_status("shared", "InSync").await?;

    eu.kill()?;
    eu.restore(&eu_backup)?;
    eu.wait_value("7").await?;

    us.kill()?;
    us.restore(&us_backup)?;
    us.wait_status("shared", "Failed").await?;
    ensure!(eu.value_of("shared").await? == "7");
    eu.check_denies("a").await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn upgraded_regions_are_restored_removed_and_merged() -> Result<()> {
    let (us, eu) = upgraded_pair().await?;
    restore_replicas(us, eu).await.context("the replicas' Region is restored")?;
    let (us, eu) = upgraded_pair().await?;
    restore_primaries(us, eu).await.context("the primary Region is restored")?;
    let (us, eu) = upgraded_pair().await?;
    remove_and_merge(us, eu).await.context("a Region is removed")
}

/// As [`start_pair`], with three nodes each, after a rolling upgrade from a release.
async fn upgraded_pair() -> Result<(Region, Region)> {
    let (mut us, mut eu) = start_pair(Some(released_program()?)).await?;
    all_nodes::upgrade(&mut eu.cluster)?;
    all_nodes::upgrade(&mut us.cluster)?;
    us.wait_state("compared")?;
    eu.wait_state("compared")?;
    Ok((us, eu))
}

/// Two peer clusters, with the replicated secret `shared`.
async fn start_pair(program: Option<PathBuf>) -> Result<(Region, Region)> {
    let mut us = Region::start_program(US, program.clone())?;
    let mut eu = Region::start_program(EU, program)?;
    us.add_peer(&eu)?;
    eu.add_peer(&us)?;
    us.create_replicated("shared").await?;
    Ok((us, eu))
}

/// A request of PutResourcePolicy that allows [`GUEST`] some actions while the secret's team is blue.
fn allow_guest(actions: &str) -> Value {
    let statement = json!({
        "Effect": "Allow", "Principal": {"AWS": GUEST}, "Action": format!("secretsmanager:{actions}"), "Resource": "*",
        "Condition": {"StringEquals": {"aws:ResourceTag/team": "blue"}},
    });
    json!({"ResourcePolicy": json!({"Version": "2012-10-17", "Statement": [statement]}).to_string()})
}

fn token(number: u32) -> String {
    format!("{number:032}")
}

fn expect_error<T>(result: Result<T>, expected: &str) -> Result<()> {
    let error = result.err().with_context(|| format!("no error with {expected:?}"))?;
    ensure!(error.root_cause().to_string().contains(expected), "{error:#}");
    Ok(())
}

impl Region {
    fn save(&self) -> Result<String> {
        let file = self.cluster.directory().join("backup.snapshot").display().to_string();
        self.cluster.operator(0, &["snapshot", "save", &file])?;
        Ok(file)
    }

    fn kill(&mut self) -> Result<()> {
        all_nodes::kill(&mut self.cluster)
    }

    fn restore(&mut self, file: &str) -> Result<()> {
        all_nodes::restore(&mut self.cluster, file)
    }

    fn remove(&self, region: &str) -> Result<Value> {
        self.cluster.operator(0, &["region", "remove", region, "--yes"])
    }

    fn merge(&self, region: &str) -> Result<Value> {
        self.cluster.operator(0, &["region", "merge", region])
    }

    fn start_merge(&self, region: &str) -> Result<Child> {
        let merge = ["operator", "region", "merge", region, "--node"];
        Ok(Command::new(program()).args(merge).arg(&self.cluster.zones()[0].data).spawn()?)
    }

    /// Waits for a state of the other Region in `operator region list`, and returns its report.
    fn wait_state(&self, state: &str) -> Result<Value> {
        until(state, TIMEOUT, || {
            let list = ["operator", "region", "list", "--output", "json", "--node"];
            let output = Command::new(program()).args(list).arg(&self.cluster.zones()[0].data).output().ok()?;
            let report = serde_json::from_slice::<Value>(&output.stdout).ok()?["regions"][0].take();
            let exit_code = if state == "compared" { 0 } else { 3 };
            (report["state"] == state && output.status.code() == Some(exit_code)).then_some(report)
        })
    }

    fn wait_all_sent(&self) -> Result<()> {
        until("no unsent change", TIMEOUT, || {
            let status = self.cluster.document(0).ok()?;
            status["other_regions"].as_array()?.iter().all(|other| other["changes"] == 0).then_some(())
        })
    }

    /// Runs `lockstep secret destroy` on a secret's first version.
    fn destroy(&self, name: &str) -> Result<()> {
        let (access_key_id, secret) = self.cluster.credentials();
        let output = Command::new(program())
            .args(["secret", "destroy", name, &token(1), "--yes"])
            .env("AWS_ENDPOINT_URL", &self.cluster.zones()[0].endpoint)
            .env("AWS_REGION", self.cluster.region())
            .env("AWS_ACCESS_KEY_ID", access_key_id)
            .env("AWS_SECRET_ACCESS_KEY", secret)
            .output()?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        Ok(())
    }

    async fn create_replicated(&self, name: &str) -> Result<()> {
        let replicas = json!([{"Region": EU}]);
        let create =
            json!({"Name": name, "SecretString": "one", "ClientRequestToken": token(1), "AddReplicaRegions": replicas});
        self.call("secretsmanager", "CreateSecret", create).await?;
        self.wait_status(name, "InSync").await.map(drop)
    }

    async fn replicate_again(&self, name: &str, force: bool) -> Result<Value> {
        let request =
            json!({"SecretId": name, "AddReplicaRegions": [{"Region": EU}], "ForceOverwriteReplicaSecret": force});
        self.call("secretsmanager", "ReplicateSecretToRegions", request).await
    }

    async fn value_of(&self, name: &str) -> Result<Value> {
        Ok(self.call("secretsmanager", "GetSecretValue", json!({"SecretId": name})).await?["SecretString"].take())
    }

    /// Waits for a status of a secret's replica, and returns its message.
    async fn wait_status(&self, name: &str, status: &str) -> Result<String> {
        until_async(&format!("{name} is {status}"), TIMEOUT, async || {
            let described = self.call("secretsmanager", "DescribeSecret", json!({"SecretId": name})).await.ok()?;
            let replica = &described["ReplicationStatus"][0];
            (replica["Status"] == status).then(|| replica["StatusMessage"].to_string())
        })
        .await
    }

    /// Denies everybody the versions of `shared` with these labels.
    async fn deny(&self, labels: &[&str]) -> Result<Value> {
        let statement = |label| {
            json!({
                "Effect": "Deny", "Principal": "*", "Action": "secretsmanager:GetSecretValue", "Resource": "*",
                "Condition": {"StringEquals": {"secretsmanager:VersionStage": label}},
            })
        };
        let policy = json!({"Version": "2012-10-17", "Statement": labels.iter().map(statement).collect::<Vec<_>>()});
        self.secret("PutResourcePolicy", json!({"ResourcePolicy": policy.to_string()})).await
    }

    async fn check_denies(&self, label: &str) -> Result<()> {
        expect_error(self.secret("GetSecretValue", json!({"VersionStage": label})).await, "AccessDenied")
    }

    async fn create_replicated_key(&self, other: &Self) -> Result<String> {
        let key = self.create_key(true).await?;
        self.replicate_key(&key, other).await?;
        Ok(key)
    }

    async fn replicate_key(&self, key: &str, other: &Self) -> Result<()> {
        let replicate = json!({"KeyId": key, "ReplicaRegion": other.cluster.region()});
        until_async("a replica", TIMEOUT, async || self.kms("ReplicateKey", replicate.clone()).await.ok()).await?;
        wait_same_material(self, other, key).await.map(drop)
    }

    /// Rotates a key, waits until it uses the new material, and returns that material's id.
    async fn rotate(&self, key: &str) -> Result<Value> {
        let previous = self.describe(key).await?["CurrentKeyMaterialId"].take();
        self.kms("RotateKeyOnDemand", json!({"KeyId": key})).await?;
        until_async("new material", TIMEOUT, async || {
            let material = self.describe(key).await.ok()?["CurrentKeyMaterialId"].take();
            (material != previous).then_some(material)
        })
        .await
    }

    async fn wait_authority_status(&self, authority: &Authority, status: &str) -> Result<()> {
        until_async(status, TIMEOUT, async || {
            let request = json!({"CertificateAuthorityArn": authority.arn});
            let listed = self.call("acm-pca", "ListCertificateAuthorityReplicas", request).await.ok()?;
            (listed["Replicas"][0]["Status"] == status).then_some(())
        })
        .await
    }
}
