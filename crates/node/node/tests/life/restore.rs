//! A rejected restore leaves an empty directory, so the node can try again.

use super::{RunningNode, assert_quarantined, config, dev, file_seal_config};
use node::v1::{Phase, RestoreSnapshotRequest, SaveSnapshotRequest};
use node::{Config, Limits};
use std::path::Path;

/// The files that a bootstrap, a restore or a join creates in a data directory.
const CLUSTER_FILES: [&str; 6] = ["db", "identity.json", "identity.sum", "keyring", "bootstrap.pending", "joining.key"];

/// The snapshot file of a cluster with one node, which has ended.
async fn save_snapshot_file(config: &Config) -> Vec<u8> {
    let node = RunningNode::start(config);
    node.init(false).await.expect("bootstrapped");
    let mut pieces = node.admin().await.save_snapshot(SaveSnapshotRequest {}).await.expect("saved").into_inner();
    let mut file = Vec::new();
    while let Some(piece) = pieces.message().await.expect("a piece") {
        file.extend_from_slice(&piece.bytes);
    }
    node.end().await;
    file
}

/// Returns the node's id in the restored cluster.
async fn restore(node: &RunningNode, file: &[u8]) -> Result<u64, String> {
    let pieces = file.chunks(1 << 18).map(|piece| RestoreSnapshotRequest {
        keep_ca: false,
        accept_damage: false,
        bytes: piece.to_vec(),
        force: false,
    });
    let pieces: Vec<_> = std::iter::once(RestoreSnapshotRequest::default()).chain(pieces).collect();
    let restored = node.admin().await.restore_snapshot(futures::stream::iter(pieces)).await;
    restored.map(|restored| restored.into_inner().node_id).map_err(|status| status.message().to_owned())
}

/// Asserts that the data directory has no file of a cluster.
fn assert_no_cluster_files(config: &Config) {
    let left: Vec<_> = CLUSTER_FILES.iter().filter(|name| config.data_dir.join(name).exists()).collect();
    assert!(left.is_empty(), "{left:?} are left in {}", config.data_dir.display());
}

/// A node whose seal has the key of `a`'s.
fn with_the_same_seal(directory: &Path, name: &str) -> Config {
    config(directory, name, &format!("kind = \"file\"\npath = {:?}", directory.join("a.key")))
}

/// The file with the head of a dev cluster, and every checksum computed anew.
fn forged(file: &[u8]) -> Vec<u8> {
    let (magic, mut rest) = file.split_at(8);
    let mut forged = magic.to_vec();
    let mut check = crypto::sha256(magic);
    // A frame is: kind (1 byte), length (4), payload, chained SHA-256 (32). Kind 1 is the file's head.
    while let Some((head, tail)) = rest.split_first_chunk::<5>() {
        let length = u32::from_be_bytes([head[1], head[2], head[3], head[4]]) as usize;
        let mut payload = tail[..length].to_vec();
        if head[0] == 1 {
            payload.extend([6 << 3, 1]); // dev = true
        }
        let length_now = u32::try_from(payload.len()).expect("short").to_be_bytes();
        let frame = [&head[..1], &length_now, &payload].concat();
        check = crypto::sha256(&[&check[..], &frame].concat());
        forged.extend([&frame[..], &check].concat());
        rest = &tail[length + 32..];
    }
    forged
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_that_fails_late_leaves_an_empty_directory() {
    let temp = tempfile::tempdir().expect("temp");
    let file = save_snapshot_file(&file_seal_config(temp.path(), "a")).await;
    let good = with_the_same_seal(temp.path(), "b");
    // With a reserve of 1 TiB, the disk counts as full.
    let full = Config { limits: Limits { disk_reserve_bytes: 1 << 40, ..good.limits.clone() }, ..good.clone() };
    let node = RunningNode::start(&full);

    for attempt in 1..=2 {
        let error = restore(&node, &file).await.expect_err("there is no room");
        assert!(error.contains("disks of the cluster are full"), "attempt {attempt}: {error}");
        assert_no_cluster_files(&full);
    }

    let error = node.init(false).await.expect_err("there is no room for a new cluster either");
    assert!(error.contains("disks of the cluster are full"), "{error}");
    assert_no_cluster_files(&full);
    node.end().await;

    let node = RunningNode::start(&good);
    assert_eq!(restore(&node, &file).await, Ok(2));
    node.wait("the restored cluster serves", |status| status.ready).await;
    node.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forged_file_is_rejected() {
    let temp = tempfile::tempdir().expect("temp");
    let file = save_snapshot_file(&file_seal_config(temp.path(), "a")).await;
    let config = with_the_same_seal(temp.path(), "b");
    let node = RunningNode::start(&config);

    let error = restore(&node, &forged(&file)).await.expect_err("nobody saved it so");
    assert!(error.contains("changed after it was saved"), "{error}");
    assert_no_cluster_files(&config);

    assert_eq!(restore(&node, &file).await, Ok(2));
    node.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_join_that_failed_does_not_excuse_a_lost_identity() {
    // Get a token of a cluster that no longer runs.
    let temp = tempfile::tempdir().expect("temp");
    let other = RunningNode::start(&dev(temp.path(), "other"));
    other.init(true).await.expect("bootstrapped");
    let token = other.token().await;
    other.end().await;

    let config = dev(temp.path(), "one");
    let node = RunningNode::start(&config);
    node.join(&token).await.expect_err("nobody responds");
    assert!(config.data_dir.join("joining.key").exists(), "the join may be retried");
    node.init(true).await.expect("bootstrapped instead");
    node.wait("it is a member", |status| status.phase() == Phase::Member).await;
    node.end().await;

    // The failed join must not make the missing identity look like a join in progress.
    std::fs::remove_file(config.data_dir.join("identity.json")).expect("removed");
    assert_quarantined(&config, "is gone, and the database is there. Stop the node, move its data aside").await;
}
