//! What `lockstep operator lost-writes merge` brings back after a promotion, and what it must not.
//!
//! Node 0 is the active site, and node 1 (`north`) its standby. Writes at node 0 while `north` is down are lost when
//! `north` is promoted. `finding` runs a command that must exit with code 3, such as a merge that leaves manual work.

use crate::node::{SOON, finding, records, rejection, reports, resolves, single};
use crate::sites::promote;
use anyhow::{Context as _, Result, bail, ensure};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use tests::{Cluster, Options, until, until_async};

/// Calls an action such as `kms:CreateKey`.
async fn call_at(cluster: &Cluster, node: usize, action: &str, request: Value) -> Result<Value> {
    let (service, operation) = action.split_once(':').context("an action")?;
    cluster.client_at(node).call(service, operation, &request).await.with_context(|| action.to_owned())
}

async fn create_key(cluster: &Cluster, node: usize) -> Result<Value> {
    Ok(call_at(cluster, node, "kms:CreateKey", json!({})).await?["KeyMetadata"]["KeyId"].take())
}

/// Reads a key's state at `north`. While that is the standby, the read also waits until it has caught up.
async fn key_state(cluster: &Cluster, key: &Value) -> Result<Value> {
    Ok(call_at(cluster, 1, "kms:DescribeKey", json!({ "KeyId": key })).await?["KeyMetadata"]["KeyState"].take())
}

/// Writes the value to both a parameter and a secret of this name.
async fn put(cluster: &Cluster, node: usize, name: &str, value: &str) -> Result<()> {
    let request = json!({ "Name": name, "Value": value, "Type": "SecureString", "Overwrite": true });
    call_at(cluster, node, "ssm:PutParameter", request).await?;
    let token = uuid::Uuid::new_v4().to_string();
    // The secret may exist already.
    let _ = call_at(cluster, node, "secretsmanager:CreateSecret", json!({ "Name": name })).await;
    let request = json!({ "SecretId": name, "SecretString": value, "ClientRequestToken": token });
    call_at(cluster, node, "secretsmanager:PutSecretValue", request).await.map(drop)
}

/// Returns the values of the parameter and of the secret at `north`. One that cannot be read is null.
async fn values(cluster: &Cluster, name: &str) -> [Value; 2] {
    let parameter = call_at(cluster, 1, "ssm:GetParameter", json!({ "Name": name, "WithDecryption": true })).await;
    let secret = call_at(cluster, 1, "secretsmanager:GetSecretValue", json!({ "SecretId": name })).await;
    [parameter.unwrap_or_default()["Parameter"]["Value"].take(), secret.unwrap_or_default()["SecretString"].take()]
}

fn user_policy(name: &str, action: &str) -> Value {
    let document =
        json!({ "Version": "2012-10-17", "Statement": { "Effect": "Allow", "Action": action, "Resource": "*" } });
    json!({ "UserName": "ann", "PolicyName": name, "PolicyDocument": document.to_string() })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_repeats_revocations_and_keeps_newer_decisions() -> Result<()> {
    let mut cluster = Cluster::start_with(single())?;
    let north = cluster.add_standby("north")?;

    // The state that both sites have.
    let disabled = create_key(&cluster, north).await?;
    let enabled_later = create_key(&cluster, north).await?;
    call_at(&cluster, north, "kms:DisableKey", json!({ "KeyId": enabled_later })).await?;
    call_at(&cluster, north, "iam:CreateUser", json!({ "UserName": "ann" })).await?;
    call_at(&cluster, north, "iam:PutUserPolicy", user_policy("old", "ssm:*")).await?;
    let access_key =
        call_at(&cluster, north, "iam:CreateAccessKey", json!({ "UserName": "ann" })).await?["AccessKey"].take();
    let (root_key, root_secret) = cluster.credential_of(tests::ACCOUNT)?;
    for name in ["/lost", "/both", "/deleted"] {
        put(&cluster, north, name, "first").await?;
    }
    ensure!(values(&cluster, "/deleted").await == ["first", "first"]);

    // The lost writes: revocations, a wider policy, values and a CA.
    cluster.kill(north)?;
    call_at(&cluster, 0, "kms:DisableKey", json!({ "KeyId": disabled })).await?;
    call_at(&cluster, 0, "iam:DeleteAccessKey", json!({ "UserName": "ann", "AccessKeyId": access_key["AccessKeyId"] }))
        .await?;
    call_at(&cluster, 0, "iam:DeleteAccessKey", json!({ "AccessKeyId": root_key })).await?;
    call_at(&cluster, 0, "iam:DeleteUserPolicy", json!({ "UserName": "ann", "PolicyName": "old" })).await?;
    call_at(&cluster, 0, "iam:PutUserPolicy", user_policy("wider", "kms:*")).await?;
    for name in ["/lost", "/both", "/deleted", "/new"] {
        put(&cluster, 0, name, "lost").await?;
    }
    let configuration = json!({ "KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": { "CommonName": "lost" } });
    let request = json!({ "CertificateAuthorityConfiguration": configuration, "CertificateAuthorityType": "ROOT" });
    let authority = call_at(&cluster, 0, "acm-pca:CreateCertificateAuthority", request).await?;

    // A watcher's position is now among the lost writes.
    let mut watch = cluster.client_at(0).watch("/", None);
    watch.begin().await?;
    put(&cluster, 0, "/new", "lost").await?;
    watch.next().await?;
    reports(&cluster, 0, "keys_at_one_site", "the standby lacks")?;

    // The promoted site makes newer decisions, which the merge must keep.
    promote(&mut cluster, 0, north)?;
    call_at(&cluster, north, "kms:EnableKey", json!({ "KeyId": enabled_later })).await?;
    put(&cluster, north, "/both", "newer").await?;
    call_at(&cluster, north, "ssm:DeleteParameter", json!({ "Name": "/deleted" })).await?;
    call_at(&cluster, north, "secretsmanager:DeleteSecret", json!({ "SecretId": "/deleted" })).await?;
    ensure!(values(&cluster, "/lost").await == ["first", "first"]);

    // The watcher cannot resume from a position that this site never had.
    let resumed = tokio::time::timeout(SOON, cluster.client_at(north).watch("/", watch.position()).next()).await?;
    ensure!(resumed.is_err_and(|status| status.code() == tonic::Code::InvalidArgument), "Watch skips changes");

    // The old site returns. A dry run changes nothing, and a second merge has the result of the first.
    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;
    let listed = finding(&cluster, 0, &["lost-writes", "merge", "--dry-run"])?;
    ensure!(key_state(&cluster, &disabled).await? == "Enabled", "a dry run has merged {listed}");
    for _ in 0..2 {
        let merged = finding(&cluster, 0, &["lost-writes", "merge"])?;
        for (name, expected) in
            [("/lost", json!("lost")), ("/new", json!("lost")), ("/both", json!("newer")), ("/deleted", Value::Null)]
        {
            ensure!(values(&cluster, name).await.iter().all(|value| *value == expected), "{name}: {merged}");
        }
    }

    // The revocations apply again and the CA is back, but the wider policy is not.
    ensure!(
        key_state(&cluster, &disabled).await? == "Disabled" && key_state(&cluster, &enabled_later).await? == "Enabled"
    );
    let keys = call_at(&cluster, north, "iam:ListAccessKeys", json!({ "UserName": "ann" })).await?;
    ensure!(keys["AccessKeyMetadata"][0]["Status"] == "Inactive", "{keys}");
    ensure!(cluster.client_of_key((&root_key, &root_secret), north).call("kms", "ListKeys", &json!({})).await.is_err());
    let policies = call_at(&cluster, north, "iam:ListUserPolicies", json!({ "UserName": "ann" })).await?;
    ensure!(policies["PolicyNames"][0].is_null(), "{policies}");
    call_at(&cluster, north, "acm-pca:GetCertificateAuthorityCsr", authority).await?;

    // The operator gives up the rest. Shredding has to wait for that.
    ensure!(rejection(&cluster, 0, &["lost-writes", "discard"])?.contains("--yes"));
    cluster.operator(0, &["lost-writes", "discard", "--yes"])?;
    resolves(&cluster, 0, "lost_writes")?;
    resolves(&cluster, north, "keys_at_one_site")?;
    records(&crate::node::client(&cluster, 0), "DiscardLostWrites", 1).await?;
    cluster.operator(north, &["shred"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_discarded_with_another_seal_does_not_return_from_an_older_file() -> Result<()> {
    let mut cluster = Cluster::start_with(single())?;
    let north = cluster.add_standby("north")?;
    key_state(&cluster, &create_key(&cluster, north).await?).await?;

    // Both files have the lost write. The operator copies the later one to the promoted site.
    cluster.kill(north)?;
    put(&cluster, 0, "/lost", "lost").await?;
    let [older, later] = ["older", "later"].map(|name| cluster.directory().join(name).display().to_string());
    for file in [&older, &later] {
        cluster.operator(0, &["snapshot", "save", file])?;
    }
    promote(&mut cluster, 0, north)?;
    let kept = cluster.zones()[north].data.join("superseded-copy.snapshot");
    let seal = cluster.zones()[0].seal.display().to_string();
    let list_older = ["lost-writes", "--from", &older, "--seal-key", &seal];

    // Without the seal, the node cannot record what was given up.
    std::fs::copy(&later, &kept)?;
    let discarded = cluster.operator(north, &["lost-writes", "discard", "--yes"])?;
    ensure!(discarded["warnings"].to_string().contains("could not be read"), "{discarded}");
    ensure!(finding(&cluster, north, &list_older)?.to_string().contains("/lost"));

    std::fs::copy(&later, &kept)?;
    cluster.operator(north, &["lost-writes", "discard", "--yes", "--seal-key", &seal])?;
    // Only keys can still be merged: here the default keys of both services.
    let listed = finding(&cluster, north, &list_older)?;
    let writes = listed["sources"][0]["writes"].as_array().context("a list")?;
    ensure!(writes.iter().map(|write| &write["kind"]).eq(["key", "key"]), "{listed}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_is_held_for_its_keys_and_values_wait_for_revocations() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { backups: true, ..single() })?;
    cluster.operator(0, &["backup", "now"])?;
    let north = cluster.add_standby("north")?;
    call_at(&cluster, north, "iam:CreateUser", json!({ "UserName": "ann" })).await?;
    call_at(&cluster, north, "iam:PutUserPolicy", user_policy("own", "*")).await?;
    let rotated = create_key(&cluster, north).await?;
    key_state(&cluster, &rotated).await?;

    // The lost writes are in a backup and in a snapshot file: a narrower policy, key material and a value.
    cluster.kill(north)?;
    call_at(&cluster, 0, "iam:PutUserPolicy", user_policy("own", "sns:*")).await?;
    cluster.operator(0, &["rotate-keyring"])?;
    let key = create_key(&cluster, 0).await?;
    call_at(&cluster, 0, "kms:RotateKeyOnDemand", json!({ "KeyId": rotated })).await?;
    let encrypted = call_at(&cluster, 0, "kms:Encrypt", json!({ "KeyId": rotated, "Plaintext": "YQ==" })).await?;
    put(&cluster, 0, "/new", "lost").await?;
    let saved = cluster.operator(0, &["backup", "now"])?;
    let file = cluster.directory().join("file").display().to_string();
    cluster.operator(0, &["snapshot", "save", &file])?;

    // The standby warns of the newer backup. After the promotion, that backup is kept from expiring.
    cluster.kill(0)?;
    cluster.run(north)?;
    for command in [&["site", "promote"][..], &["recover"]] {
        until("it names the backup", SOON, || {
            rejection(&cluster, north, command).ok()?.contains("is newer").then_some(())
        })?;
    }
    cluster.operator(north, &["site", "promote", "--yes"])?;
    reports(&cluster, north, "lost_writes", "may have keys")?;
    let listed = cluster.operator(north, &["backup", "list"])?;
    let mut backups = listed["backups"].as_array().context("backups")?.iter();
    ensure!(backups.any(|backup| backup["saved_at"] == saved["saved_at"] && backup["held"] == true), "{listed}");

    // The file restores the lost rotation, but only with `--seal-key`, which `restore[..5]` leaves out.
    let seal = cluster.zones()[0].seal.display().to_string();
    let restore = ["restore", "--key", rotated.as_str().context("an id")?, "--from", &file, "--seal-key", &seal];
    ensure!(rejection(&cluster, north, &restore[..5])?.contains("--seal-key"));
    cluster.operator(north, &restore)?;
    call_at(&cluster, north, "kms:Decrypt", json!({ "CiphertextBlob": encrypted["CiphertextBlob"] })).await?;

    // Until the operator has narrowed the policy by hand, the merge leaves the key disabled and holds the value back.
    let merged = finding(&cluster, north, &["lost-writes", "merge"])?;
    ensure!(key_state(&cluster, &key).await? == "Disabled" && values(&cluster, "/new").await[0].is_null(), "{merged}");
    resolves(&cluster, north, "lost_writes")?;
    call_at(&cluster, north, "iam:PutUserPolicy", user_policy("own", "sns:*")).await?;
    let merged = finding(&cluster, north, &["lost-writes", "merge"])?.to_string();
    ensure!(values(&cluster, "/new").await == ["lost", "lost"] && merged.contains("rotate-keyring"), "{merged}");

    // The key's state and the rotation of the keyring are left.
    call_at(&cluster, north, "kms:EnableKey", json!({ "KeyId": key })).await?;
    cluster.operator(north, &["rotate-keyring"])?;
    cluster.operator(north, &["lost-writes", "merge"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_keeps_denies_that_name_an_alias_or_an_arn() -> Result<()> {
    let mut cluster = Cluster::start_with(single())?;
    let north = cluster.add_standby("north")?;
    call_at(&cluster, north, "iam:CreateUser", json!({ "UserName": "ann" })).await?;
    let existing = create_key(&cluster, north).await?;
    key_state(&cluster, &existing).await?;

    // The lost writes: a key with an alias, and a secret whose ARN a Deny names.
    cluster.kill(north)?;
    let key = create_key(&cluster, 0).await?;
    call_at(&cluster, 0, "kms:CreateAlias", json!({ "AliasName": "alias/x", "TargetKeyId": key })).await?;
    let request = json!({ "Name": "/s", "SecretString": "v", "ClientRequestToken": "0".repeat(32) });
    let secret = call_at(&cluster, 0, "secretsmanager:CreateSecret", request).await?;
    let deny =
        json!({ "Version": "2012-10-17", "Statement": { "Effect": "Deny", "Action": "*", "Resource": secret["ARN"] } });
    let request = json!({ "UserName": "ann", "PolicyName": "deny", "PolicyDocument": deny.to_string() });
    call_at(&cluster, 0, "iam:PutUserPolicy", request).await?;

    // The promoted site gives the alias to another key.
    promote(&mut cluster, 0, north)?;
    call_at(&cluster, north, "kms:CreateAlias", json!({ "AliasName": "alias/x", "TargetKeyId": existing })).await?;
    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;

    // A key without its alias could escape a Deny, so it is not usable. The secret comes back with its ARN.
    let merged = finding(&cluster, 0, &["lost-writes", "merge"])?;
    ensure!(key_state(&cluster, &key).await? == "Disabled", "{merged}");
    let read = call_at(&cluster, north, "secretsmanager:GetSecretValue", json!({ "SecretId": "/s" })).await?;
    ensure!(read["ARN"] == secret["ARN"], "the secret is back under another ARN: {merged}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_password_waits_for_the_key_to_which_its_alias_had_moved() -> Result<()> {
    let mut cluster = Cluster::start_with(single())?;
    let north = cluster.add_standby("north")?;
    let alias = |key: &Value| json!({ "AliasName": "alias/db", "TargetKeyId": key });
    call_at(&cluster, north, "kms:CreateAlias", alias(&create_key(&cluster, north).await?)).await?;
    let request = json!({ "Name": "/db", "Value": "first", "Type": "SecureString", "KeyId": "alias/db" });
    call_at(&cluster, north, "ssm:PutParameter", request).await?;
    call_at(&cluster, north, "secretsmanager:CreateSecret", json!({ "Name": "/db", "KmsKeyId": "alias/db" })).await?;
    put(&cluster, north, "/db", "first").await?;
    ensure!(values(&cluster, "/db").await == ["first", "first"]);

    // The lost writes move the alias to a new key, and change the password. They also create both default keys.
    cluster.kill(north)?;
    let strict = create_key(&cluster, 0).await?;
    let strict_id = strict.as_str().context("an id")?;
    call_at(&cluster, 0, "kms:UpdateAlias", alias(&strict)).await?;
    put(&cluster, 0, "/db", "lost").await?;
    let request = json!({ "Name": "/strict", "Value": "lost", "Type": "SecureString", "KeyId": "alias/db" });
    call_at(&cluster, 0, "ssm:PutParameter", request).await?;
    put(&cluster, 0, "/default", "lost").await?;
    promote(&mut cluster, 0, north)?;
    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;

    // A restore brings a missing default key along, and names any other.
    let file = cluster.zones()[0].data.join("superseded.snapshot").display().to_string();
    let error = rejection(&cluster, 0, &["restore", "--parameter", "/strict", "--from", &file])?;
    ensure!(error.contains(&format!("restore --key {strict_id}")), "{error}");
    for option in ["--parameter", "--secret"] {
        cluster.operator(0, &["restore", option, "/default", "--from", &file])?;
    }
    ensure!(values(&cluster, "/default").await == ["lost", "lost"]);

    // The alias still names the previous key, which must not get the password.
    let merged = finding(&cluster, 0, &["lost-writes", "merge"])?.to_string();
    ensure!(values(&cluster, "/db").await == ["first", "first"], "{merged}");
    ensure!(merged.matches(&format!("the value was under key {strict_id}")).count() == 2, "{merged}");

    // The new key came back disabled, because its alias was taken.
    call_at(&cluster, north, "kms:EnableKey", json!({ "KeyId": strict })).await?;
    call_at(&cluster, north, "kms:UpdateAlias", alias(&strict)).await?;
    let merged = cluster.operator(0, &["lost-writes", "merge"]);
    ensure!(values(&cluster, "/db").await == ["lost", "lost"], "{merged:?}");
    call_at(&cluster, north, "kms:DisableKey", json!({ "KeyId": strict })).await?;
    ensure!(values(&cluster, "/db").await.iter().all(Value::is_null), "the password is under another key");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_merge_is_completed_after_a_crash() -> Result<()> {
    let mut cluster = Cluster::start_with(single())?;
    let north = cluster.add_standby("north")?;
    cluster.kill(north)?;
    let names: Vec<_> = (10..50).map(|number| format!("/{number}")).collect();
    for name in &names {
        put(&cluster, 0, name, "lost").await?;
    }
    promote(&mut cluster, 0, north)?;
    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;

    // Kill the merging node as soon as the first value is back.
    let mut command = std::process::Command::new(tests::program());
    let mut merge =
        command.args(["operator", "lost-writes", "merge", "--node"]).arg(&cluster.zones()[0].data).spawn()?;
    while values(&cluster, "/10").await.iter().all(Value::is_null) {
        ensure!(merge.try_wait()?.is_none_or(|status| status.success()), "the merge failed");
    }
    cluster.kill(0)?;
    merge.wait()?;

    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;
    cluster.operator(0, &["lost-writes", "merge"])?;
    for name in &names {
        ensure!(values(&cluster, name).await == ["lost", "lost"], "{name}");
    }
    Ok(())
}

/// Starts a CreateKey at node 0. Returns it, still pending, once its key is committed and later writes are acknowledged. Returns
/// `None` if it responds before them.
async fn overtaken_create_key(cluster: &Cluster) -> Result<Option<impl Future<Output = Result<Value>>>> {
    const LATER_WRITES: usize = 5;
    let client = cluster.client_at(0);
    let list_keys = || async { client.call("kms", "ListKeys", &json!({ "Limit": 1000 })).await };
    let before = list_keys().await?;

    let overtake = async {
        until_async("the key is committed", SOON, || async { list_keys().await.ok().filter(|keys| *keys != before) })
            .await?;
        let request = json!({ "Name": "/later", "Value": "x", "Type": "String", "Overwrite": true });
        for _ in 0..LATER_WRITES {
            client.call("ssm", "PutParameter", &request).await?;
        }
        anyhow::Ok(())
    };

    let mut create = Box::pin(create_key(cluster, 0));
    tokio::select! {
        biased;
        created = &mut create => created.map(|_| None),
        overtaken = overtake => overtaken.map(|()| Some(create)),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_material_waits_for_a_connected_standby_but_not_forever() -> Result<()> {
    /// Less than the two seconds for which a silent standby counts as connected, and for which new material waits.
    const STILL_CONNECTED: Duration = Duration::from_millis(1_500);
    const ATTEMPTS_MAX: usize = 20;

    // Without a standby, the response comes before those of later writes. So their order can show the wait.
    let mut cluster = Cluster::start_with(single())?;
    let responds_first = || async { overtaken_create_key(&cluster).await.ok()?.is_none().then_some(()) };
    until_async("a CreateKey that does not wait", SOON, responds_first).await?;

    let north = cluster.add_standby("north")?;
    let stat = format!("/proc/{}/stat", cluster.pids()[north]);
    for attempt in 0..ATTEMPTS_MAX {
        // The standby acknowledges this write, so the leader hears from it after `begun`.
        let begun = Instant::now();
        let request = json!({ "Name": format!("/heard/{attempt}"), "Value": "x", "Type": "String" });
        call_at(&cluster, 0, "ssm:PutParameter", request).await?;
        call_at(&cluster, north, "kms:ListKeys", json!({})).await?;

        cluster.signal(north, Signal::STOP)?;
        until("the standby is paused", SOON, || std::fs::read_to_string(&stat).ok()?.contains(") T ").then_some(()))?;
        if let Some(create) = overtaken_create_key(&cluster).await? {
            let key = tokio::time::timeout(SOON, create).await.context("the wait ends without the standby")??;
            cluster.signal(north, Signal::CONT)?;
            cluster.wait_level()?;
            ensure!(key_state(&cluster, &key).await? == "Enabled");
            return Ok(());
        }

        // Time can only excuse an attempt, on a machine so busy that the wait may have ended. It never passes the test.
        ensure!(begun.elapsed() > STILL_CONNECTED, "CreateKey responded while a connected standby lacked the key");
        cluster.signal(north, Signal::CONT)?;
        cluster.wait_level()?;
    }
    bail!("none of {ATTEMPTS_MAX} calls of CreateKey waited for the standby")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newer_file_takes_back_what_the_merge_of_a_backup_has_brought() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { backups: true, ..single() })?;
    cluster.operator(0, &["backup", "now"])?;
    let north = cluster.add_standby("north")?;

    // The backup has these lost writes.
    cluster.kill(north)?;
    let key = create_key(&cluster, 0).await?;
    let request =
        json!({ "KeyId": key, "GranteePrincipal": "arn:aws:iam::444455556666:root", "Operations": ["Decrypt"] });
    let grant = call_at(&cluster, 0, "kms:CreateGrant", request).await?;
    put(&cluster, 0, "/changed", "saved").await?;
    put(&cluster, 0, "/deleted", "saved").await?;
    cluster.operator(0, &["backup", "now"])?;

    // Only the disk of node 0 has these later ones.
    call_at(&cluster, 0, "kms:RevokeGrant", json!({ "KeyId": key, "GrantId": grant["GrantId"] })).await?;
    call_at(&cluster, 0, "kms:DisableKey", json!({ "KeyId": key })).await?;
    call_at(&cluster, 0, "ssm:DeleteParameter", json!({ "Name": "/deleted" })).await?;
    put(&cluster, 0, "/changed", "later").await?;

    // The first merge finds only the backup.
    promote(&mut cluster, 0, north)?;
    cluster.operator(north, &["lost-writes", "merge"])?;
    ensure!(key_state(&cluster, &key).await? == "Enabled");

    // Node 0 returns with its file. The merge repeats the revocations and the change, and reports the deletion.
    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;
    let merged = finding(&cluster, 0, &["lost-writes", "merge"])?.to_string();
    let grants = call_at(&cluster, north, "kms:ListGrants", json!({ "KeyId": key })).await?;
    ensure!(grants["Grants"][0].is_null() && key_state(&cluster, &key).await? == "Disabled", "{merged}");
    ensure!(values(&cluster, "/changed").await == ["later", "later"] && merged.contains("it was deleted"), "{merged}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn values_wait_for_a_lost_alias_on_which_a_deny_depends() -> Result<()> {
    let mut cluster = Cluster::start_with(single())?;
    let north = cluster.add_standby("north")?;
    call_at(&cluster, north, "iam:CreateUser", json!({ "UserName": "ann" })).await?;
    let condition = json!({ "ForAnyValue:StringEquals": { "kms:ResourceAliases": "alias/x" } });
    let deny = json!({ "Version": "2012-10-17", "Statement": { "Effect": "Deny", "Action": "*", "Resource": "*", "Condition": condition } });
    let request = json!({ "UserName": "ann", "PolicyName": "deny", "PolicyDocument": deny.to_string() });
    call_at(&cluster, north, "iam:PutUserPolicy", request).await?;
    let key = create_key(&cluster, north).await?;
    key_state(&cluster, &key).await?;

    // The alias that puts the key under the Deny is lost, so the merge holds the value back.
    cluster.kill(north)?;
    let alias = json!({ "AliasName": "alias/x", "TargetKeyId": key });
    call_at(&cluster, 0, "kms:CreateAlias", alias.clone()).await?;
    put(&cluster, 0, "/new", "lost").await?;
    promote(&mut cluster, 0, north)?;
    cluster.run(0)?;
    cluster.wait_role(0, "standby")?;
    let merged = finding(&cluster, 0, &["lost-writes", "merge"])?;
    ensure!(values(&cluster, "/new").await.iter().all(Value::is_null), "{merged}");

    // The operator creates the alias by hand, which releases the value.
    call_at(&cluster, north, "kms:CreateAlias", alias).await?;
    cluster.operator(0, &["lost-writes", "merge"])?;
    ensure!(values(&cluster, "/new").await == ["lost", "lost"]);
    Ok(())
}
