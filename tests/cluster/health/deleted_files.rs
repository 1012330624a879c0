//! A clean-up job deletes files in the data directories of running nodes.

use anyhow::{Result, ensure};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::process::Command;
use std::time::Duration;
use tests::{Cluster, Options, until, until_async};

const TIMEOUT: Duration = Duration::from_secs(120);

#[tokio::test(flavor = "multi_thread")]
async fn keys_survive_the_deletion_of_the_write_ahead_logs_on_all_nodes() -> Result<()> {
    check_clean_up(&mut Cluster::start()?, &["-name", "*.log"]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sole_node_restores_its_emptied_data_directory_and_reports_it() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let ciphertext = encrypt_with_new_key(&cluster).await?;

    // Paused, so that the node creates no file that makes `find` fail.
    cluster.signal(0, Signal::STOP)?;
    delete(&cluster, 0, &["-mindepth", "1"])?;
    cluster.signal(0, Signal::CONT)?;

    // The status needs a new admin socket, so the node has restarted by then.
    until("the node reports the deletion", TIMEOUT, || {
        cluster.document(0).ok().filter(|status| status.to_string().contains("another program has deleted"))
    })?;
    let later = encrypt_with_new_key(&cluster).await?;
    crash_and_decrypt(&mut cluster, &[ciphertext, later]).await
}

/// Deletes the files that `find` selects on every node. Keys from before and from right after that must survive a crash.
pub(super) async fn check_clean_up(cluster: &mut Cluster, selection: &[&str]) -> Result<()> {
    let earlier = encrypt_with_new_key(cluster).await?;
    cluster.members().try_for_each(|node| delete(cluster, node, selection))?;
    let later = encrypt_with_new_key(cluster).await?;

    // Only a majority has synced the write by now. Each other node has to notice the deletion before it is killed.
    for node in cluster.members() {
        let note = cluster.zones()[node].data.join("deleted-files");
        until("the node notices the deletion", TIMEOUT, || note.exists().then_some(()))?;
    }
    crash_and_decrypt(cluster, &[earlier, later]).await
}

fn delete(cluster: &Cluster, node: usize, selection: &[&str]) -> Result<()> {
    let mut find = Command::new("find");
    find.arg(&cluster.zones()[node].data).arg("-ignore_readdir_race").args(selection).args(["-print", "-delete"]);
    let output = find.output()?;
    ensure!(!output.stdout.is_empty(), "nothing was deleted: {output:?}");
    Ok(())
}

/// Retries a call of KMS through an election or a restart.
async fn call(cluster: &Cluster, operation: &str, request: &Value) -> Result<Value> {
    until_async(operation, TIMEOUT, || async { cluster.client_at(0).call("kms", operation, request).await.ok() }).await
}

async fn encrypt_with_new_key(cluster: &Cluster) -> Result<Value> {
    let key = call(cluster, "CreateKey", &json!({})).await?;
    let request = json!({"KeyId": key["KeyMetadata"]["KeyId"], "Plaintext": "a2VwdA=="});
    Ok(call(cluster, "Encrypt", &request).await?["CiphertextBlob"].take())
}

async fn crash_and_decrypt(cluster: &mut Cluster, ciphertexts: &[Value]) -> Result<()> {
    let nodes: Vec<_> = cluster.members().collect();
    nodes.iter().try_for_each(|node| cluster.kill(*node))?;
    nodes.iter().try_for_each(|node| cluster.run(*node))?;
    nodes.iter().try_for_each(|node| cluster.wait_ready(*node))?;
    for ciphertext in ciphertexts {
        let decrypted = call(cluster, "Decrypt", &json!({"CiphertextBlob": ciphertext})).await?;
        ensure!(decrypted["Plaintext"] == "a2VwdA==", "{decrypted}");
    }
    Ok(())
}
