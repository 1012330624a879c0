//! The migration to an encrypted database loses no key, wherever the power fails.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tests::chaos::crash::{Step, plan};
use tests::chaos::faulty;
use tests::chaos::shim::Faults;
use tests::{Cluster, Options, checkout, unpack, until};

/// Timeout for a crash, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
/// Here the upgrade is complete, and the migration has changed nothing.
const FIRST_POINT: &str = "node.rekey.begun";
/// In base64.
const PLAINTEXT: &str = "a2VwdA==";
/// Fewer keys would prove little.
const KEYS_MIN: usize = 50;

#[tokio::test(flavor = "multi_thread")]
async fn a_power_cut_at_each_step_of_the_migration_loses_no_key() -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, program: Some(faulty::program()?), ..Options::default() })?;
    let directory = cluster.directory().to_owned();
    unpack(&checkout().join("tests/golden/0.3.0.tar.gz"), &directory, &["zone-a", "zone-a.seal", "recording.json"])?;
    let recording: Value = serde_json::from_slice(&fs::read(directory.join("recording.json"))?)?;
    cluster.use_credentials(text(&recording["access_key_id"])?, text(&recording["secret_access_key"])?);

    let data = cluster.zones()[0].data.clone();
    let upgraded = directory.join("upgraded");
    cut_power_at(&mut cluster, FIRST_POINT)?;
    copy(&data, &upgraded)?;
    resume(&mut cluster)?;
    let ciphertexts = encrypt_under_all_keys(&cluster).await?;

    for (point, _) in plan().into_iter().filter(|(point, step)| *step == Step::Rekey && *point != FIRST_POINT) {
        cluster.kill(0)?;
        fs::remove_dir_all(&data)?;
        copy(&upgraded, &data)?;
        cut_power_at(&mut cluster, point).context(point)?;
        resume(&mut cluster).context(point)?;
        check_keys(&cluster, &recording, &ciphertexts).await.context(point)?;
    }
    Ok(())
}

/// Runs the node until it crashes at `point`, and undoes its unsynced writes.
fn cut_power_at(cluster: &mut Cluster, point: &str) -> Result<()> {
    let faults = Faults::new(&cluster.directory().join(point), &cluster.zones()[0].data)?;
    faults.track_writes();
    cluster.environment(0).extend(faults.environment());
    cluster.environment(0).push((faulty::CRASH_VARIABLE.to_owned(), format!("{point}:0")));

    cluster.run(0)?;
    until("the crash", TIMEOUT, || cluster.exit(0))?;
    ensure!(faulty::has_crashed_at(&cluster.zones()[0].log, point), "the node ended elsewhere");
    faults.cut_power().map(drop)
}

fn resume(cluster: &mut Cluster) -> Result<()> {
    cluster.environment(0).clear();
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    cluster.wait_encrypted(0)
}

async fn encrypt_under_all_keys(cluster: &Cluster) -> Result<Vec<Value>> {
    let client = cluster.client_at(0);
    let listed = client.call("kms", "ListKeys", &json!({"Limit": 1000})).await?;
    let mut ciphertexts = Vec::new();
    for key in listed["Keys"].as_array().context("a list of keys")? {
        // Some recorded keys are disabled, locked by their policy, or only sign.
        let request = json!({"KeyId": key["KeyId"], "Plaintext": PLAINTEXT});
        let Ok(encrypted) = client.call("kms", "Encrypt", &request).await else { continue };
        let ciphertext = json!({"CiphertextBlob": encrypted["CiphertextBlob"]});
        if client.call("kms", "Decrypt", &ciphertext).await.is_ok() {
            ciphertexts.push(ciphertext);
        }
    }
    ensure!(ciphertexts.len() >= KEYS_MIN, "only {} keys encrypt", ciphertexts.len());
    Ok(ciphertexts)
}

/// Decrypts the ciphertexts, and repeats the recorded calls, which use the other kinds of keys.
async fn check_keys(cluster: &Cluster, recording: &Value, ciphertexts: &[Value]) -> Result<()> {
    let client = cluster.client_at(0);
    for ciphertext in ciphertexts {
        ensure!(client.call("kms", "Decrypt", ciphertext).await?["Plaintext"] == PLAINTEXT);
    }
    for read in recording["reads"].as_array().context("recorded calls")? {
        let response = client.call(text(&read["service"])?, text(&read["operation"])?, &read["request"]).await?;
        for result in ["/Plaintext", "/SignatureValid", "/Mac", "/SecretString", "/SecretBinary", "/Parameters/0/Value"]
        {
            ensure!(response.pointer(result) == read["answer"].pointer(result), "{read} is now {response}");
        }
    }
    Ok(())
}

fn copy(from: &Path, to: &Path) -> Result<()> {
    ensure!(Command::new("cp").arg("-a").args([from, to]).status()?.success(), "failed to copy {}", from.display());
    Ok(())
}

fn text(value: &Value) -> Result<&str> {
    value.as_str().context("a string")
}
