//! Full disks. Each node has its own small file system. The test starts itself again as root of a user namespace, which
//! may mount them.

use crate::disk::{local_status, put, run, utf8, write};
use crate::failover::all_nodes_hold;
use anyhow::{Context as _, Result, ensure};
use proto::ssm::v1::{DeleteParameterRequest, GetParameterRequest};
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use tests::{ACCOUNT, Cluster, NodeOptions, Options, Written, scratch, until};

/// The mount options of each tmpfs. It has space for a small database, the reserve, and a margin.
const DISK: &str = "size=256m,mode=700";
/// Timeout for noticing a full disk, on a busy machine.
const NOTICED_WITHIN: Duration = Duration::from_secs(60);
/// Timeout for an error.
const REJECTED_WITHIN: Duration = Duration::from_secs(4);

#[test]
fn a_full_disk_makes_the_cluster_read_only_and_room_makes_it_write_again() -> Result<()> {
    let this = std::env::current_exe()?;
    let inside = ["--exact", "disk_full::inside_of_a_namespace", "--ignored", "--nocapture"];
    let ran = Command::new("unshare").args(["--user", "--map-root-user", "--mount"]).arg(this).args(inside).output()?;
    let printed = [ran.stdout, ran.stderr].concat();
    let printed = String::from_utf8_lossy(&printed);
    ensure!(ran.status.success() && printed.contains("1 passed"), "{printed}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run by the test above, in a namespace where it may mount"]
async fn inside_of_a_namespace() -> Result<()> {
    let directory = scratch();
    let mut each = Vec::new();
    for name in ["a", "b", "c"] {
        let data = directory.path().join(name);
        std::fs::create_dir(&data)?;
        run("mount", &["-t", "tmpfs", "-o", DISK, "tmpfs", utf8(&data)?])?;
        each.push(NodeOptions { data: Some(data), ..NodeOptions::default() });
    }

    let mut cluster = Cluster::start_with(Options { each, ..Options::default() })?;
    let mut written = write(&cluster, 0, "/before", 30).await?;
    put(&cluster.client(0), "/deleted", "x").await?;
    let (access_key_id, _) = cluster.credential_of(ACCOUNT)?;
    for number in 0..3 {
        until("the reserve is there", NOTICED_WITHIN, || reserve(&cluster, number).exists().then_some(()))?;
    }

    // A follower's disk is full. Writes continue.
    let follower = (cluster.wait_leader()? + 1) % 3;
    fill(&cluster, follower)?;
    written.extend(write(&cluster, follower, "/follower", 30).await?);
    // The full node stores log entries only while its reserve lasts. The others serve reads in any case.
    check_reads(&cluster, &written, &[(follower + 1) % 3, (follower + 2) % 3]).await?;
    make_room(&cluster, follower)?;
    all_nodes_hold(&cluster, &written).await?;

    // The leader's disk is full. Another node takes over, and writes continue.
    let leader = cluster.wait_leader()?;
    fill(&cluster, leader)?;
    until("another leads", NOTICED_WITHIN, || cluster.leader().filter(|now| *now != leader))?;
    written.extend(write(&cluster, leader, "/leader", 30).await?);
    make_room(&cluster, leader)?;
    all_nodes_hold(&cluster, &written).await?;

    // All disks are full. Writes fail, and reads continue.
    (0..3).try_for_each(|number| fill(&cluster, number))?;
    for number in 0..3 {
        check_write_rejected(&cluster, number).await?;
    }
    check_reads(&cluster, &written, &[0, 1, 2]).await?;

    // The reserve keeps deletions, revocations and operator commands working.
    cluster
        .client(follower)
        .ssm()
        .delete_parameter(DeleteParameterRequest { name: Some("/deleted".to_owned()) })
        .await?;
    cluster.operator(leader, &["credential", "disable", &access_key_id])?;
    cluster.operator(follower, &["quota", "set", "kms-keys", "1", "--account", ACCOUNT])?;

    // The process ends on a disk without any space, and restarts with only its reserve.
    cluster.kill(follower)?;
    cluster.run(follower)?;

    // With free space, writes succeed again and each node restores its reserve.
    (0..3).try_for_each(|number| make_room(&cluster, number))?;
    cluster.wait_ready(follower)?;
    written.extend(write(&cluster, 0, "/after", 30).await?);
    all_nodes_hold(&cluster, &written).await?;
    for number in 0..3 {
        until("the reserve is there again", NOTICED_WITHIN, || reserve(&cluster, number).exists().then_some(()))?;
    }
    Ok(())
}

/// Returns the path of the file with which a node sets space aside for the time when its disk is full.
fn reserve(cluster: &Cluster, number: usize) -> PathBuf {
    cluster.zones()[number].data.join("reserve")
}

/// Fills a node's disk and waits until the node reports it.
fn fill(cluster: &Cluster, number: usize) -> Result<()> {
    let ballast = cluster.zones()[number].data.join("ballast");
    write_until_full(&ballast)?;
    until("the node says that its disk is full", NOTICED_WITHIN, || {
        (local_status(cluster, number).ok()?["disk_full"] == true).then_some(())
    })
}

/// Appends to a file as much as is free now. The node may release its reserve meanwhile, which stays free.
fn write_until_full(path: &Path) -> Result<()> {
    let mut file = File::options().create(true).append(true).open(path)?;
    let disk = rustix::fs::statvfs(path)?;
    let mut ballast = std::io::repeat(7).take(disk.f_bavail * disk.f_frsize);
    if let Err(cause) = std::io::copy(&mut ballast, &mut file) {
        ensure!(cause.kind() == std::io::ErrorKind::StorageFull, "{cause}");
    }
    Ok(())
}

/// Undoes [`fill`], and waits until the node notices.
fn make_room(cluster: &Cluster, number: usize) -> Result<()> {
    std::fs::remove_file(cluster.zones()[number].data.join("ballast"))?;
    until("the node says that it has room", NOTICED_WITHIN, || {
        (local_status(cluster, number).ok()?["disk_full"] == false).then_some(())
    })
}

/// Checks that a write fails at once, with the reason.
async fn check_write_rejected(cluster: &Cluster, number: usize) -> Result<()> {
    let client = cluster.client_at(number);
    let deadline = Instant::now() + NOTICED_WITHIN;
    loop {
        let begun = Instant::now();
        let cause = put(&client, "/refused", "x").await.expect_err("no disk has room for it");
        // On a busy machine, some rejections are slow.
        if format!("{cause:#}").contains("disk is full") && begun.elapsed() < REJECTED_WITHIN {
            return Ok(());
        }
        ensure!(Instant::now() < deadline, "after {:?}: {cause:#}", begun.elapsed());
    }
}

/// Checks that these nodes return the first write, and that their error for a missing parameter is not about the disk.
async fn check_reads(cluster: &Cluster, written: &[Written], nodes: &[usize]) -> Result<()> {
    let first = written.first().context("something was written")?;
    for number in nodes {
        let client = cluster.client_at(*number);
        first.verify(&client).await.with_context(|| format!("node {number} does not read"))?;
        let request = GetParameterRequest { name: Some("/never/written".to_owned()), ..Default::default() };
        let cause = client.ssm().get_parameter(request).await.expect_err("there is none");
        ensure!(!cause.message().contains("full"), "{cause}");
    }
    Ok(())
}
