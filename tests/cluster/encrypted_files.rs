//! Saved snapshot files show no row, and stay restorable. A release can read those that were saved before its upgrade was complete.

use crate::upgrade::released_program;
use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use std::fs;
use std::path::Path;
use std::time::Duration;
use tests::{Cluster, Options, program, until};

const NAME: &str = "/name-of-the-canary";
const VALUE: &str = "value-of-the-canary";
const TIMEOUT: Duration = Duration::from_secs(120);
/// The kind of a frame with encrypted rows.
const ENCRYPTED_ROWS: u8 = 5;

#[tokio::test(flavor = "multi_thread")]
async fn a_saved_file_shows_no_row_and_restores_after_a_shred_run() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    put_canary(&cluster).await?;
    let file = cluster.directory().join("saved").display().to_string();
    let saved = cluster.operator(0, &["snapshot", "save", &file])?;
    ensure!(!contains(&file, NAME)? && !contains(&file, VALUE)?, "the file shows a row");
    ensure!(saved["tables"]["SsmParameters"] == 1, "{saved}");

    // This replaces the keyring's epochs, the root key and the disk key.
    delete_canary(&cluster).await?;
    cluster.operator(0, &["shred"])?;
    cluster.operator(0, &["restore", "--parameter", NAME, "--from", &file])?;
    check_canary(&cluster).await?;

    // An inspection has no key, so only the restore can tell that its counts were changed.
    start_empty(&mut cluster)?;
    let changed = format!("{file}.changed");
    fs::write(&changed, with_another_table(&fs::read(&file)?)?)?;
    let inspected = cluster.operator(0, &["snapshot", "inspect", &changed])?;
    ensure!(inspected["tables"]["SsmParameters"] == 2, "{inspected}");
    let error = cluster.operator(0, &["snapshot", "restore", &changed]).err().context("a changed file is restored")?;
    ensure!(format!("{error:#}").contains("changed after it was saved"), "{error:#}");

    let restored = cluster.operator(0, &["snapshot", "restore", &file])?;
    ensure!(restored["rows"] == saved["rows"], "{restored}");
    cluster.wait_ready(0)?;
    check_canary(&cluster).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn files_are_encrypted_only_after_the_upgrade() -> Result<()> {
    let release = released_program()?;
    let mut cluster = Cluster::start_with(Options { program: Some(release.clone()), ..Options::default() })?;
    put_canary(&cluster).await?;
    upgrade(&mut cluster, 0)?;
    let file = cluster.directory().join("saved").display().to_string();
    until("a snapshot", TIMEOUT, || cluster.operator(0, &["snapshot", "save", &file]).ok())?;
    ensure!(contains(&file, VALUE)?, "the file is encrypted during the upgrade");

    // As if the node had kept the file after a failover.
    let kept = cluster.zones()[0].data.join("superseded.snapshot").display().to_string();
    fs::copy(&file, &kept)?;
    delete_canary(&cluster).await?;
    upgrade(&mut cluster, 1)?;
    upgrade(&mut cluster, 2)?;
    until("the kept file is encrypted", TIMEOUT, || (!contains(&kept, VALUE).ok()?).then_some(()))?;
    let restore = ["restore", "--parameter", NAME, "--from", &kept];
    until("a restore from the kept file", TIMEOUT, || cluster.operator(0, &restore).ok())?;
    check_canary(&cluster).await?;

    // The release restores the file that this version has saved.
    cluster.kill(1)?;
    cluster.kill(2)?;
    cluster.use_program(0, &release);
    start_empty(&mut cluster)?;
    cluster.operator(0, &["snapshot", "restore", &file, "--force"])?;
    cluster.wait_ready(0)?;
    check_canary(&cluster).await
}

fn upgrade(cluster: &mut Cluster, node: usize) -> Result<()> {
    ensure!(cluster.terminate(node)?, "the release did not exit cleanly");
    cluster.use_program(node, &program());
    cluster.run(node)?;
    cluster.wait_ready(node)
}

fn start_empty(cluster: &mut Cluster) -> Result<()> {
    cluster.kill(0)?;
    fs::remove_dir_all(&cluster.zones()[0].data)?;
    cluster.run(0)
}

async fn put_canary(cluster: &Cluster) -> Result<()> {
    let request = json!({ "Name": NAME, "Value": VALUE, "Type": "String" });
    cluster.client(0).call("ssm", "PutParameter", &request).await?;
    Ok(())
}

async fn delete_canary(cluster: &Cluster) -> Result<()> {
    cluster.client(0).call("ssm", "DeleteParameter", &json!({ "Name": NAME })).await?;
    Ok(())
}

async fn check_canary(cluster: &Cluster) -> Result<()> {
    let response = cluster.client_at(0).call("ssm", "GetParameter", &json!({ "Name": NAME })).await?;
    ensure!(response["Parameter"]["Value"] == VALUE, "{response}");
    Ok(())
}

fn contains(path: impl AsRef<Path>, text: &str) -> Result<bool> {
    Ok(fs::read(path)?.windows(text.len()).any(|window| window == text.as_bytes()))
}

/// The file with its first row listed as a parameter, and with valid checksums.
fn with_another_table(file: &[u8]) -> Result<Vec<u8>> {
    const SSM_PARAMETERS: u8 = 48;
    let (magic, mut rest) = file.split_at(8);
    let mut changed = magic.to_vec();
    let mut check = crypto::sha256(magic);
    while !rest.is_empty() {
        // A frame has a kind (1 byte) and a length (4 bytes). The list of tables follows, after its own length (4 bytes).
        let (frame, after) = rest.split_at(5 + u32::from_be_bytes(rest[1..5].try_into()?) as usize);
        let mut frame = frame.to_vec();
        if frame[0] == ENCRYPTED_ROWS {
            frame[9] = SSM_PARAMETERS;
        }
        check = crypto::sha256(&[check.as_slice(), &frame].concat());
        changed.extend(frame);
        changed.extend(check);
        rest = &after[check.len()..];
    }
    Ok(changed)
}
