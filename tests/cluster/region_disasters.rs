//! Replicated secrets, keys and CAs when one of two Regions is restored, or is lost and removed. `us` has the primaries.

use crate::peer_clusters::{EU, Region, TIMEOUT, US, wait_same_material};
use crate::upgrade::released_program;
use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::process::Command;
use tests::{Authority, program, until, until_async};

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_region_catches_up_and_what_it_lacks_is_named() -> Result<()> {
    let (us, mut eu) = start_pair(None).await?;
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
    eu.cluster.kill(0)?;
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
    let (mut us, eu) = start_pair(None).await?;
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
    us.cluster.kill(0)?;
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
async fn a_key_that_has_lost_its_demotion_keeps_its_successors_rotation() -> Result<()> {
    let (mut us, mut eu) = start_pair(None).await?;
    let key = us.create_replicated_key(&eu).await?;
    us.wait_all_sent()?;
    us.wait_state("compared")?;
    let backup = us.save()?;
    us.kms("UpdatePrimaryRegion", json!({"KeyId": key, "PrimaryRegion": EU})).await?;
    let material = until_async("a rotation", TIMEOUT, async || eu.rotate(&key).await.ok()).await?;

    // The change gives the restored key the later revision.
    eu.cluster.kill(0)?;
    us.cluster.kill(0)?;
    us.restore(&backup)?;
    us.kms("EnableKeyRotation", json!({"KeyId": key})).await?;
    eu.revive()?;
    ensure!(wait_same_material(&us, &eu, &key).await? == material, "the rotation was undone");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn region_remove_frees_keys_and_region_merge_loses_no_material() -> Result<()> {
    let (mut us, mut eu) = start_pair(None).await?;
    let rotated = us.create_replicated_key(&eu).await?;
    let deleted = us.create_replicated_key(&eu).await?;
    let promoted = eu.create_replicated_key(&us).await?;
    let promote = json!({"KeyId": promoted, "PrimaryRegion": US});
    expect_error(us.remove(EU), "responds")?;
    expect_error(us.remove("eu-west-9"), "not the Region of a peer")?;

    eu.cluster.kill(0)?;
    expect_error(us.kms("UpdatePrimaryRegion", promote.clone()).await, "UnsupportedOperation")?;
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
    let is_rejected =
        || std::fs::read_to_string(&eu.cluster.zones()[0].log).is_ok_and(|log| log.contains("region merge"));
    until("the rejection", TIMEOUT, || is_rejected().then_some(()))?;
    ensure!(us.describe(&promoted).await?["MultiRegionConfiguration"]["MultiRegionKeyType"] == "PRIMARY");

    // It gives up this Region in turn, and so encrypts with material that only it has.
    us.cluster.kill(0)?;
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

    us.cluster.kill(0)?;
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

    us.upgrade()?;
    us.put_value("two", 2).await?;
    us.deny(&["a"]).await?;
    us.wait_status("shared", "InSync").await?;

    eu.cluster.kill(0)?;
    eu.cluster.use_program(0, &program());
    eu.restore(&eu_backup)?;
    eu.wait_value("two").await?;

    us.cluster.kill(0)?;
    us.restore(&us_backup)?;
    us.wait_status("shared", "Failed").await?;
    ensure!(eu.value_of("shared").await? == "two");
    eu.check_denies("a").await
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

    /// Restores the stopped node from a file.
    fn restore(&mut self, file: &str) -> Result<()> {
        std::fs::remove_dir_all(&self.cluster.zones()[0].data)?;
        self.cluster.run(0)?;
        self.cluster.operator(0, &["snapshot", "restore", file, "--force", "--keep-ca"])?;
        self.cluster.wait_ready(0)
    }

    fn upgrade(&mut self) -> Result<()> {
        self.cluster.use_program(0, &program());
        self.restart()
    }

    fn remove(&self, region: &str) -> Result<Value> {
        self.cluster.operator(0, &["region", "remove", region, "--yes"])
    }

    fn merge(&self, region: &str) -> Result<Value> {
        self.cluster.operator(0, &["region", "merge", region])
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
