//! Regions are isolated, within one process and between clusters. This holds for callers, and for a thief of another
//! Region's disk and seal key.

use anyhow::{Context, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tests::{ACCOUNT, Cluster, Dev, JsonClient, Options, Refusal, program, until, until_async};

const US: &str = "us-east-1";
const EU: &str = "eu-west-1";
const AP: &str = "ap-south-1";
const TOKEN: &str = "0b9c7e0e-5f0a-4b7e-9d55-2f2f1a3c4d5e";
/// Timeout for a node's status, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
async fn the_regions_of_one_process_are_walls() -> Result<()> {
    let mut dev = Dev::start_in("us-east-1,eu-west-1")?;
    ensure!(dev.ready()["regions"] == json!([US, EU]), "{}", dev.ready());
    let us = caller(&dev, 0, US)?;
    let eu = caller(&dev, 1, EU)?;

    // The same names exist independently in both Regions.
    let here = fill(&us, "us").await?;
    fill(&eu, "eu").await?;
    ensure!((value(&us).await?, value(&eu).await?) == ("us".to_owned(), "eu".to_owned()), "Regions share a name");
    check_foreign_resources_rejected(&eu, US, &here).await?;

    // A Region that the cluster does not host is rejected alike over AWS JSON and gRPC.
    let scope = rejected(&caller(&dev, 2, AP)?, "kms", "ListKeys", json!({})).await?;
    ensure!(scope.code == "InvalidSignatureException", "{scope:?}");
    for part in [
        "Credential should be scoped to a valid region, not 'ap-south-1'.",
        "`lockstep dev --regions us-east-1,eu-west-1,ap-south-1`",
    ] {
        ensure!(scope.message.contains(part), "{scope:?}");
    }
    let grpc = dev.client_in(AP)?.kms().list_keys(proto::kms::v1::ListKeysRequest::default()).await;
    let status = grpc.err().context("a Region that is not hosted answers")?;
    ensure!((status.code(), status.message()) == (tonic::Code::Unauthenticated, scope.message.as_str()), "{status:?}");

    // Both Regions survive the loss of a zone. There are six nodes: one for each Region in each of three zones.
    dev.wait_ready(6)?;
    let killed = dev.wait_leader()? % 3; // of either Region
    dev.kill(killed)?;
    for region in [US, EU] {
        let survivor = caller(&dev, (killed + 1) % 3, region)?;
        // An election may take longer than a node lets a call wait.
        let body = json!({"Name": "/later", "Value": region, "Type": "String", "Overwrite": true});
        let put = async || ok(&survivor, "ssm", "PutParameter", body.clone()).await.ok();
        until_async("a write without a zone", TIMEOUT, put).await?;
    }

    // A restart with a third Region keeps the data of the first two.
    dev.restart_in("us-east-1,eu-west-1,ap-south-1")?;
    for (region, expected) in [(US, "us"), (EU, "eu")] {
        let caller = caller(&dev, killed, region)?;
        ensure!(value(&caller).await? == expected, "{region} lost something");
        ensure!(get_parameter(&caller, "/later").await? == region, "{region} lost what was written without a zone");
    }
    let added = caller(&dev, 0, AP)?;
    fill(&added, "ap").await?;
    ensure!(value(&caller(&dev, 1, AP)?).await? == "ap", "a Region that was added does not replicate");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_region_starts_when_a_caller_first_names_it() -> Result<()> {
    // Without a list of Regions, they start on first use.
    let mut dev = Dev::start_in("")?;
    ensure!(dev.ready()["regions"] == json!([US]), "{}", dev.ready());

    // Two Regions start at the same time, one of them through two zones.
    let eu = caller(&dev, 0, EU)?;
    let ap = caller(&dev, 1, AP)?;
    let elsewhere = caller(&dev, 1, EU)?;
    let (in_eu, in_ap, listed) =
        tokio::join!(fill(&eu, "eu"), fill(&ap, "ap"), ok(&elsewhere, "kms", "ListKeys", json!({})));
    in_eu?;
    in_ap?;
    listed?;
    ensure!(value(&caller(&dev, 2, EU)?).await? == "eu", "another zone does not serve the Region");
    // Each Region has three nodes.
    dev.wait_ready(9)?;
    until("an event of the Region", TIMEOUT, || first_event(&dev, EU).ok().filter(|event| event["region"] == EU))?;

    // A Region that AWS does not have is not started.
    let scope = rejected(&caller(&dev, 0, "us-east-3")?, "kms", "ListKeys", json!({})).await?;
    ensure!(scope.code == "InvalidSignatureException", "{scope:?}");
    ensure!(scope.message.contains("valid region, not 'us-east-3'."), "{scope:?}");

    // A zone that is down at this time gets its node of the Region when it returns.
    dev.kill(2)?;
    fill(&caller(&dev, 0, "sa-east-1")?, "sa").await?;
    dev.revive(2)?;
    dev.wait_ready(12)?;
    ensure!(value(&caller(&dev, 2, "sa-east-1")?).await? == "sa", "the zone does not serve the Region");

    // All four Regions return after a restart.
    dev.restart()?;
    ensure!(dev.ready()["regions"].as_array().is_some_and(|regions| regions.len() == 4), "{}", dev.ready());
    for (region, expected) in [(EU, "eu"), (AP, "ap"), ("sa-east-1", "sa")] {
        ensure!(value(&caller(&dev, 2, region)?).await? == expected, "{region} lost something");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_clusters_of_two_regions_are_walls_even_under_one_seal() -> Result<()> {
    let seal = Some([0x5e; 32]);
    let first = Cluster::start_with(Options { nodes: 1, seal, ..Options::default() })?;
    let mut other = Cluster::start_with(Options { nodes: 1, seal, region: EU, ..Options::default() })?;
    let caller_of =
        |cluster: &Cluster| JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), cluster.credentials());
    let here = caller_of(&first);
    let there = caller_of(&other);

    let resources = fill(&here, "one").await?;
    fill(&there, "other").await?;
    ensure!((value(&here).await?, value(&there).await?) == ("one".to_owned(), "other".to_owned()));
    check_foreign_resources_rejected(&there, first.region(), &resources).await?;

    // A request that is signed for the first cluster's Region, eu-central-1, is rejected by the other.
    let scope = rejected(
        &JsonClient::new(&other.zones()[0].endpoint, first.region(), other.credentials()),
        "kms",
        "ListKeys",
        json!({}),
    )
    .await?;
    ensure!(scope.message == "Credential should be scoped to a valid region, not 'eu-central-1'.", "{scope:?}");

    // One cluster's keyring cannot be decrypted in the other, even with the same seal, because Region and cluster differ.
    let taken = first.zones()[0].data.join("keyring");
    let own = other.zones()[0].data.join("keyring");
    let kept = std::fs::read(&own)?;
    ensure!(other.terminate(0)?, "the node does not end well");
    std::fs::write(&own, std::fs::read(&taken)?)?;
    other.run(0)?;
    let log = || std::fs::read_to_string(&other.zones()[0].log).unwrap_or_default();
    until("the foreign keyring is refused", TIMEOUT, || {
        log().contains("its keyring is not the committed one").then_some(())
    })?;
    ensure!(!other.status(0)?.ready, "a node serves under another Region's keyring");

    // With its own keyring, the node serves again.
    ensure!(other.terminate(0)?, "the node does not end well");
    std::fs::write(&own, kept)?;
    other.run(0)?;
    other.wait_ready(0)?;
    ensure!(value(&there).await? == "other", "its own keyring serves again");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disk_of_another_region_does_not_start_even_with_its_seal() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let region = cluster.region();
    let zone = &cluster.zones()[0];
    let config = zone.config.clone();
    let identity = zone.data.join("identity.json");
    let log = zone.log.clone();
    let caller = JsonClient::new(&zone.endpoint, region, cluster.credentials());
    fill(&caller, "kept").await?;
    ensure!(cluster.terminate(0)?, "the node does not end well");

    // The same directory and seal, configured for another Region.
    replace(&config, region, EU)?;
    fails_to_start(&mut cluster, &log, "the node is of eu-central-1, its configuration says eu-west-1")?;

    // Forge the identity file, too, and delete its checksum. The keyring is still bound to the true Region.
    replace(&identity, region, EU)?;
    std::fs::remove_file(identity.with_extension("sum"))?;
    cluster.run(0)?;
    let is_logged =
        || std::fs::read_to_string(&log).unwrap_or_default().contains("its keyring is not the committed one");
    until("the keyring is refused", TIMEOUT, || is_logged().then_some(()))?;
    ensure!(!cluster.status(0)?.ready, "a node serves another Region's tables");
    ensure!(cluster.terminate(0)?, "the node does not end well");

    // With both files changed back, the node serves again. It has written the checksum of the forged one.
    replace(&identity, EU, region)?;
    std::fs::remove_file(identity.with_extension("sum"))?;
    replace(&config, EU, region)?;
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    ensure!(value(&caller).await? == "kept", "as itself it serves again");
    Ok(())
}

fn replace(path: &Path, from: &str, to: &str) -> Result<()> {
    let text = std::fs::read_to_string(path)?;
    ensure!(text.contains(from), "{} does not say {from}", path.display());
    Ok(std::fs::write(path, text.replace(from, to))?)
}

fn fails_to_start(cluster: &mut Cluster, log: &Path, why: &str) -> Result<()> {
    let _ = cluster.run(0); // the process may end before its socket is seen
    let is_logged = || std::fs::read_to_string(log).unwrap_or_default().contains(why).then_some(());
    until(why, TIMEOUT, is_logged)?;
    let ended = until("the process ends", TIMEOUT, || cluster.exit(0))?;
    ensure!(!ended.success(), "it ended well");
    Ok(())
}

/// Resources that another Region must not be able to use.
struct Resources {
    key_arn: String,
    ciphertext: String,
    secret_arn: String,
}

/// Creates a key with a ciphertext, a parameter with the AWS managed key, and a secret.
async fn fill(caller: &JsonClient, content: &str) -> Result<Resources> {
    let key = ok(caller, "kms", "CreateKey", json!({})).await?;
    let key_arn = text(&key["KeyMetadata"]["Arn"])?;
    let plaintext = STANDARD.encode(content);
    let sealed = ok(caller, "kms", "Encrypt", json!({"KeyId": key_arn, "Plaintext": plaintext})).await?;
    let parameter = json!({"Name": "/wall", "Value": content, "Type": "SecureString"});
    ok(caller, "ssm", "PutParameter", parameter).await?;
    let secret = ok(
        caller,
        "secretsmanager",
        "CreateSecret",
        json!({"Name": "wall", "SecretString": content, "ClientRequestToken": TOKEN}),
    )
    .await?;
    Ok(Resources { key_arn, ciphertext: text(&sealed["CiphertextBlob"])?, secret_arn: text(&secret["ARN"])? })
}

/// Checks that the Region of `caller` rejects the `resources` of `region`, with AWS's errors.
async fn check_foreign_resources_rejected(caller: &JsonClient, region: &str, resources: &Resources) -> Result<()> {
    let Resources { key_arn, ciphertext, secret_arn } = resources;
    let account = key_arn.split(':').nth(4).context("an ARN")?;
    let invalid_arn = format!("Invalid arn {region}");
    let no_such_key = format!(
        "User: arn:aws:iam::{account}:root is not authorized to perform: kms:Decrypt on the resource associated with \
         this ciphertext because the resource does not exist in this Region, no resource-based policies allow access, \
         or a resource-based policy explicitly denies access"
    );
    let parameter = format!("arn:aws:ssm:{region}:{account}:parameter/wall");
    let wrong_region = format!("Incorrect region in: {parameter}");
    for (service, operation, body, code, message) in [
        ("kms", "DescribeKey", json!({"KeyId": key_arn}), "NotFoundException", invalid_arn.as_str()),
        ("kms", "Encrypt", json!({"KeyId": key_arn, "Plaintext": "YQ=="}), "NotFoundException", &invalid_arn),
        (
            "kms",
            "Decrypt",
            json!({"KeyId": key_arn, "CiphertextBlob": ciphertext}),
            "AccessDeniedException",
            &no_such_key,
        ),
        ("kms", "Decrypt", json!({"CiphertextBlob": ciphertext}), "AccessDeniedException", &no_such_key),
        ("kms", "DisableKey", json!({"KeyId": key_arn}), "NotFoundException", &invalid_arn),
        (
            "ssm",
            "GetParameter",
            json!({"Name": parameter, "WithDecryption": true}),
            "ValidationException",
            &wrong_region,
        ),
        (
            "secretsmanager",
            "GetSecretValue",
            json!({"SecretId": secret_arn}),
            "ResourceNotFoundException",
            "Secrets Manager can't find the specified secret.",
        ),
    ] {
        let refusal = rejected(caller, service, operation, body).await?;
        let expected = Refusal { code: code.to_owned(), message: message.to_owned() };
        ensure!(refusal == expected, "{service}:{operation}: {refusal:?}, not {expected:?}");
    }
    Ok(())
}

/// Returns the value of the parameter that [`fill`] has created.
async fn value(caller: &JsonClient) -> Result<String> {
    get_parameter(caller, "/wall").await
}

/// Returns the decrypted value of a parameter.
async fn get_parameter(caller: &JsonClient, name: &str) -> Result<String> {
    text(&ok(caller, "ssm", "GetParameter", json!({"Name": name, "WithDecryption": true})).await?["Parameter"]["Value"])
}

/// Returns the first event that `lockstep events` prints for a Region, whether an option or a variable names it.
fn first_event(dev: &Dev, region: &str) -> Result<Value> {
    let data = dev.directory().join("data");
    let mut command = Command::new(program());
    let by_variable = command.args(["events", "--node"]).arg(&data).env("AWS_REGION", region).output()?;
    let output = Command::new(program()).args(["events", "--region", region, "--node"]).arg(data).output()?;
    let line = std::str::from_utf8(&output.stdout)?.lines().next().context("no event")?;
    ensure!(String::from_utf8(by_variable.stdout)?.starts_with(line), "AWS_REGION={region} has no effect");
    Ok(serde_json::from_str::<Value>(line)?["event"].take())
}

fn caller(dev: &Dev, zone: usize, region: &str) -> Result<JsonClient> {
    dev.json_client(zone, region, ACCOUNT)
}

async fn ok(caller: &JsonClient, service: &str, operation: &str, body: Value) -> Result<Value> {
    let response = caller.call(service, operation, body).await?;
    response.map_err(|refusal| anyhow::anyhow!("{service}:{operation}: {refusal:?}"))
}

async fn rejected(caller: &JsonClient, service: &str, operation: &str, body: Value) -> Result<Refusal> {
    let response = caller.call(service, operation, body).await?;
    response.err().with_context(|| format!("{service}:{operation} is answered"))
}

fn text(value: &Value) -> Result<String> {
    value.as_str().map(str::to_owned).with_context(|| format!("no text: {value}"))
}
