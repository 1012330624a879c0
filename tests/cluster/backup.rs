//! A snapshot file contains every write that was acknowledged before the save began. A cluster restored from it works
//! normally, and refuses to run beside the original.

use crate::failover::all_nodes_hold;
use anyhow::{Context, Result, ensure};
use proto::kms::v1::{CreateKeyRequest, DescribeKeyRequest, DisableKeyRequest, EncryptRequest, KeyState};
use proto::kms::v1::{KeyMetadata, ScheduleKeyDeletionRequest};
use proto::ssm::v1::{DeleteParameterRequest, GetParameterRequest, ParameterType, PutParameterRequest};
use rustix::process::Signal;
use std::path::Path;
use std::time::Duration;
use tests::{Cluster, Load, NodeOptions, Options, until};

/// One seal key for all nodes. A file can only be restored with the same key.
const SEAL: [u8; 32] = [7; 32];
/// Timeout for noticing the end of the peers.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Keys that were made unusable before the save. A restore must keep them so.
struct UnusableKeys {
    /// The id of a disabled key.
    disabled: String,
    /// A key that is pending deletion.
    pending: KeyMetadata,
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_cluster_has_all_writes_acknowledged_before_the_save() -> Result<()> {
    let mut old = Cluster::start_with(Options { seal: Some(SEAL), ..Options::default() })?;
    let directory = tests::scratch();
    let file = directory.path().join("cluster.snapshot");
    let unusable_keys = create_unusable_resources(&old.client(0)).await?;
    let other = old.credential_of("444455556666")?;

    // `before` has the writes that the file must contain.
    let load = Load::start(&old, 4);
    load.progress(60).await?;
    let (before, rejected) = load.stop().await?;
    ensure!(rejected.is_empty(), "{rejected:?}");

    // The file is saved under a second load, whose writes it may lack.
    let second_load = Load::start(&old, 4);
    second_load.progress(8).await?;
    let mut saved = old.operator(1, &["snapshot", "save", utf8(&file)?])?;
    let unreadable = saved.as_object_mut().and_then(|members| members.remove("unreadable"));
    ensure!(unreadable == Some(serde_json::json!([])), "{unreadable:?}");
    second_load.progress(8).await?;
    second_load.stop().await?;
    ensure!(saved == old.operator(2, &["snapshot", "inspect", utf8(&file)?])?, "an inspection says the same");
    ensure!(saved["rows"].as_u64() > Some(before.len() as u64), "{saved}");

    // The first node of the new cluster uses the address of an old one.
    let peers_port = old_peers_port(&old, 1)?;
    let first = NodeOptions { peers_port: Some(peers_port), ..NodeOptions::default() };
    let mut new = Cluster::prepare(&Options { seal: Some(SEAL), each: vec![first], ..Options::default() })?;
    new.take_credentials(&old);
    (1..3).try_for_each(|number| new.run(number))?;
    check_restore_rejected_while_running(&old, &new, &file)?;

    // Old nodes 1 and 2 end, which frees that address. Old node 0 stays, without a majority.
    old.kill(1)?;
    old.kill(2)?;
    new.run(0)?;
    let restored = new.operator(0, &["snapshot", "restore", utf8(&file)?])?;
    // The restored node keeps the cluster's id, and gets the node id after those of the three old nodes.
    ensure!(restored["cluster_id"] == saved["cluster_id"] && restored["node_id"] == 4, "{restored}");
    ensure!(restored["incarnation_id"].as_str().is_some_and(|id| id.len() == 32), "{restored}");
    new.wait_ready(0)?;

    // The new cluster grows to three nodes, and each has the saved state.
    (1..3).try_for_each(|number| new.join(number, 0))?;
    (0..3).try_for_each(|number| new.wait_ready(number))?;
    new.wait_voters(3)?;
    all_nodes_hold(&new, &before).await?;
    for number in 0..3 {
        check_still_unusable(&new.client_at(number), &unusable_keys).await?;
        let other_account_client = new.client_of_key((&other.0, &other.1), number);
        other_account_client
            .kms()
            .create_key(CreateKeyRequest::default())
            .await
            .context("another account's access key works")?;
    }

    // The two clusters stay apart, also after a restart of the restored node.
    new.kill(0)?;
    new.run(0)?;
    new.wait_ready(0)?;
    check_clusters_reject_each_other(&mut old, &new).await?;

    // A file of the restored cluster names the second incarnation.
    let again = directory.path().join("again.snapshot");
    let saved_again = new.operator(1, &["snapshot", "save", utf8(&again)?])?;
    ensure!(saved_again["incarnation_id"] == restored["incarnation_id"], "{saved_again}");
    ensure!((saved["incarnation"].as_u64(), saved_again["incarnation"].as_u64()) == (Some(1), Some(2)));
    Ok(())
}

/// Checks that a restore is rejected while the old cluster, or a part of it, runs.
fn check_restore_rejected_while_running(old: &Cluster, new: &Cluster, file: &Path) -> Result<()> {
    let restore = ["snapshot", "restore", utf8(file)?];
    let at_a_member = operator_error(old, 0, &restore)?;
    ensure!(at_a_member.contains("belongs to a cluster already"), "{at_a_member}");

    // On a busy machine, a voter may be too slow to count as running.
    let rejected_for = |parts: [&str; 2]| {
        let mut message = String::new();
        until("the refusal", TIMEOUT, || {
            message = operator_error(new, 1, &restore).ok()?;
            parts.iter().all(|part| message.contains(part)).then_some(())
        })
        .with_context(|| format!("{parts:?} are not in {message:?}"))
    };
    rejected_for(["3 of 3 voters", "--force"])?;

    // Paused processes count as running.
    (1..3).try_for_each(|number| old.signal(number, Signal::STOP))?;
    rejected_for(["1 of 3 voters", "2 did not respond in time"])?;
    check_node_empty(new, 1)
}

/// The remaining node of the old cluster and the nodes of the new one know the same addresses. They must reject each other.
async fn check_clusters_reject_each_other(old: &mut Cluster, new: &Cluster) -> Result<()> {
    let before = new.wait_level()?;
    let alone = || old.status(0).is_ok_and(|left| !left.ready).then_some(());
    until("what is left of the old cluster knows that it has no majority", TIMEOUT, alone)?;
    write(&new.client(0), "/after/restore").await?;
    let after = new.wait_level()?;
    ensure!(after[0].voters == 3, "{after:?}");
    new.wait_undisturbed(0, before[0].term).context("the old node stands for election in the new cluster")?;

    // A second old node restarts, so the old cluster has a majority again and serves its own data.
    old.run(2)?;
    old.wait_ready(0)?;
    old.wait_ready(2)?;
    let found = get(&old.client_at(0), "/after/restore").await;
    ensure!(found.is_err(), "a write to the restored cluster shows in the old one");
    get(&new.client(1), "/after/restore").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_is_rejected_with_another_seal_and_when_it_is_damaged() -> Result<()> {
    let mut old = Cluster::start_with(Options { nodes: 1, seal: Some(SEAL), ..Options::default() })?;
    write(&old.client(0), "/one").await?;
    let directory = tests::scratch();
    let file = directory.path().join("cluster.snapshot");
    let saved = old.operator(0, &["snapshot", "save", utf8(&file)?])?;
    let bytes = std::fs::read(&file)?;
    ensure!(saved["bytes"] == bytes.len(), "{saved}");
    old.kill(0)?;

    // A node with another seal key cannot restore the file.
    let mut other = Cluster::prepare(&Options { nodes: 1, seal: Some([8; 32]), ..Options::default() })?;
    other.run(0)?;
    let message = operator_error(&other, 0, &["snapshot", "restore", utf8(&file)?])?;
    ensure!(message.contains("seal does not open") && message.contains("zone-a"), "{message}");
    check_node_empty(&other, 0)?;

    // Once it is a cluster of its own, it does not overwrite the file either.
    other.operator(0, &["init"])?;
    let message = operator_error(&other, 0, &["snapshot", "save", utf8(&file)?])?;
    ensure!(message.contains("was not replaced: it holds cluster"), "{message}");
    ensure!(std::fs::read(&file)? == bytes, "another cluster's backup was replaced");

    // A node with the right seal key rejects damaged copies, and stays empty.
    let mut new = Cluster::prepare(&Options { nodes: 1, seal: Some(SEAL), ..Options::default() })?;
    new.take_credentials(&old);
    new.run(0)?;
    let damaged = directory.path().join("damaged.snapshot");
    for (what, content) in damaged_copies(&bytes) {
        std::fs::write(&damaged, content)?;
        for task in ["inspect", "restore"] {
            let message = operator_error(&new, 0, &["snapshot", task, utf8(&damaged)?])?;
            ensure!(message.contains("damaged at byte"), "{task} of a file with {what}: {message}");
        }
    }
    check_node_empty(&new, 0)?;

    // It still restores the intact file.
    new.operator(0, &["snapshot", "restore", utf8(&file)?])?;
    new.wait_ready(0)?;
    get(&new.client(0), "/one").await?;
    check_search_names_lost_trail(&new).await?;
    check_overwrite_needs_replace(&new, directory.path(), &file)
}

/// The warning must not depend on a signed block, which a cluster lacks in its first minute.
async fn check_search_names_lost_trail(restored: &Cluster) -> Result<()> {
    let page = restored.client(0).call("cloudtrail", "LookupEvents", &serde_json::json!({})).await?;
    let loss = &page["AuditLoss"];
    ensure!(
        loss.as_str().is_some_and(|loss| loss.contains("node 1 is not in this cluster")),
        "the search names {loss}"
    );
    Ok(())
}

/// Checks that a save needs `--replace` to overwrite a snapshot of another incarnation, or a file of another kind.
fn check_overwrite_needs_replace(new: &Cluster, directory: &Path, previous: &Path) -> Result<()> {
    let text = directory.join("hosts");
    let own = directory.join("own.snapshot");
    std::fs::write(&text, "127.0.0.1 localhost\n")?;
    for (file, why) in [(previous, "another incarnation"), (text.as_path(), "no snapshot that can be read")] {
        let before = std::fs::read(file)?;
        let message = operator_error(new, 0, &["snapshot", "save", utf8(file)?])?;
        ensure!(message.contains(why), "{message}");
        ensure!(std::fs::read(file)? == before, "{} was replaced", file.display());
        new.operator(0, &["snapshot", "save", "--replace", utf8(file)?])?;
        ensure!(std::fs::read(file)? != before);
    }

    // The second save overwrites the cluster's own snapshot, which needs no option.
    for _ in 0..2 {
        new.operator(0, &["snapshot", "save", utf8(&own)?])?;
    }
    Ok(())
}

fn damaged_copies(bytes: &[u8]) -> [(&'static str, Vec<u8>); 3] {
    let mut flipped = bytes.to_vec();
    flipped[bytes.len() / 2] ^= 1;
    let cut = bytes[..bytes.len() - 1].to_vec();
    [("a flipped bit", flipped), ("a byte less", cut), ("a byte more", [bytes, &[0]].concat())]
}

/// Checks that the node and its directory are empty.
fn check_node_empty(cluster: &Cluster, number: usize) -> Result<()> {
    let data = &cluster.zones()[number].data;
    for name in ["db", "identity.json", "keyring", "keyring.tried", "bootstrap.pending"] {
        ensure!(!data.join(name).exists(), "{name} is left in {}", data.display());
    }
    Ok(())
}

/// Runs an operator command that must fail, and returns its error message.
fn operator_error(cluster: &Cluster, number: usize, words: &[&str]) -> Result<String> {
    match cluster.operator(number, words) {
        Ok(response) => anyhow::bail!("{words:?} is taken: {response}"),
        Err(rejected) => Ok(format!("{rejected:#}")),
    }
}

/// Leaves a disabled key, a key that is pending deletion, and a deleted parameter.
async fn create_unusable_resources(client: &client::Client) -> Result<UnusableKeys> {
    let disabled = create_key(client).await?;
    client.kms().disable_key(DisableKeyRequest { key_id: Some(disabled.clone()) }).await?;

    let pending = create_key(client).await?;
    let request = ScheduleKeyDeletionRequest { key_id: Some(pending.clone()), pending_window_in_days: Some(7) };
    client.kms().schedule_key_deletion(request).await?;

    write(client, "/deleted").await?;
    client.ssm().delete_parameter(DeleteParameterRequest { name: Some("/deleted".to_owned()) }).await?;
    Ok(UnusableKeys { disabled, pending: describe(client, &pending).await? })
}

/// Checks that the resources of [`create_unusable_resources`] are still unusable.
async fn check_still_unusable(client: &client::Client, unusable_keys: &UnusableKeys) -> Result<()> {
    let found = describe(client, &unusable_keys.pending.key_id.clone().unwrap_or_default()).await?;
    ensure!(found == unusable_keys.pending, "{found:?} is not {:?}", unusable_keys.pending);
    ensure!(found.key_state() == KeyState::PendingDeletion && found.deletion_date.is_some());

    let request = EncryptRequest {
        key_id: Some(unusable_keys.disabled.clone()),
        plaintext: Some(b"p".as_slice().into()),
        ..EncryptRequest::default()
    };
    ensure!(client.kms().encrypt(request).await.is_err(), "a disabled key encrypts");
    ensure!(get(client, "/deleted").await.is_err(), "a deleted parameter is there");
    Ok(())
}

async fn create_key(client: &client::Client) -> Result<String> {
    let created = client.kms().create_key(CreateKeyRequest::default()).await?.into_inner();
    created.key_metadata.and_then(|metadata| metadata.key_id).context("a key id")
}

async fn describe(client: &client::Client, key_id: &str) -> Result<KeyMetadata> {
    let request = DescribeKeyRequest { key_id: Some(key_id.to_owned()), ..DescribeKeyRequest::default() };
    client.kms().describe_key(request).await?.into_inner().key_metadata.context("metadata")
}

async fn write(client: &client::Client, name: &str) -> Result<()> {
    let mut request = PutParameterRequest {
        name: Some(name.to_owned()),
        value: Some("value".to_owned()),
        ..PutParameterRequest::default()
    };
    request.set_type(ParameterType::String);
    client.ssm().put_parameter(request).await?;
    Ok(())
}

async fn get(client: &client::Client, name: &str) -> Result<()> {
    let request = GetParameterRequest { name: Some(name.to_owned()), ..GetParameterRequest::default() };
    client.ssm().get_parameter(request).await?;
    Ok(())
}

fn old_peers_port(cluster: &Cluster, number: usize) -> Result<u16> {
    let text = std::fs::read_to_string(&cluster.zones()[number].config)?;
    let line = text.lines().find_map(|line| line.strip_prefix("peers = \"")).context("a peers' port")?;
    Ok(line.trim_end_matches('"').rsplit(':').next().context("a port")?.parse()?)
}

fn utf8(path: &Path) -> Result<&str> {
    path.to_str().context("a path in UTF-8")
}
