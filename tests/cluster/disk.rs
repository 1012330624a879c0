//! Damaged, wiped and rolled back disks. The node reports the damage and neither votes nor serves, even after restarts,
//! until one command rebuilds it from its peers. The damaged node is node 2, unless a test says otherwise.

use crate::failover::all_nodes_hold;
use anyhow::{Context as _, Result, bail, ensure};
use proto::ssm::v1::{ParameterType, PutParameterRequest};
use serde_json::Value;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;
use tests::chaos::shim::{Counter, Faults};
use tests::data_files::{flip, largest, newest};
use tests::{Cluster, NodeOptions, Options, Written, metrics, program, scratch, until};

/// Timeout for the report of the damage. A scrub starts some seconds after the node.
const FOUND_WITHIN: Duration = Duration::from_secs(60);
/// Entries between snapshots. Each test below writes more.
const SNAPSHOT_ENTRIES: u64 = 100;

/// One way to damage a disk.
struct Damage {
    what: &'static str,
    /// Damages the data directory of a stopped node.
    inflict: fn(&Path) -> Result<()>,
    /// The node must report one of these.
    reasons: &'static [&'static str],
}

// `flip(file, n, bit)` flips that bit of the byte at 1/n of the file's length.
const DAMAGES: [Damage; 6] = [
    Damage {
        what: "the database is gone",
        inflict: |data| Ok(std::fs::remove_dir_all(data.join("db"))?),
        reasons: &["the node's database is gone"],
    },
    Damage {
        what: "the database is empty",
        inflict: |data| {
            std::fs::remove_dir_all(data.join("db"))?;
            Ok(std::fs::create_dir(data.join("db"))?)
        },
        reasons: &["the node's database belongs to another node, or lost its first records"],
    },
    Damage {
        what: "the end of the write-ahead log is gone",
        inflict: |data| truncate(&newest(&database(data), "log")?),
        reasons: &["was synced up to entry", "lacks a record that was synced"],
    },
    Damage {
        what: "a bit of the write-ahead log is flipped",
        inflict: |data| flip(&newest(&database(data), "log")?, 3, 2),
        reasons: &["write-ahead log"],
    },
    Damage {
        what: "a bit of a table is flipped",
        inflict: |data| flip(&largest(&database(data), "sst")?, 2, 2),
        reasons: &[".sst"],
    },
    Damage {
        what: "a bit of the manifest is flipped",
        inflict: |data| flip(&newest(&database(data), "MANIFEST")?, 2, 2),
        reasons: &["MANIFEST"],
    },
];

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_disk_is_quarantined_and_rebuilt_from_the_peers() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { snapshot_entries: Some(SNAPSHOT_ENTRIES), ..Options::default() })?;
    let mut written = write(&cluster, 0, "/first", 120).await?;
    for (number, Damage { what, inflict, reasons }) in DAMAGES.into_iter().enumerate() {
        // A restart writes the database's log into table files.
        restart(&mut cluster, 2).await?;
        written.extend(write(&cluster, number % 2, &format!("/before/{number}"), 16).await?);
        cluster.wait_level()?;

        cluster.kill(2)?;
        inflict(&cluster.zones()[2].data).context(what)?;
        check_quarantine(&mut cluster, reasons).await.context(what)?;

        // The other two nodes accept writes meanwhile. After the rebuild, all three have the same chain hash.
        written.extend(write(&cluster, 0, &format!("/without/{number}"), 5).await?);
        rebuild(&cluster).await.context(what)?;
        let level = cluster.wait_level()?;
        ensure!(level.iter().all(|status| status.chain == level[0].chain), "{what}: the nodes differ: {level:?}");
    }
    all_nodes_hold(&cluster, &written).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disk_that_was_rolled_back_is_detected_by_the_peers() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let mut written = write(&cluster, 0, "/early", 30).await?;
    cluster.wait_level()?;

    // Copy the node's disk. Then let the node acknowledge writes that the copy lacks.
    cluster.kill(2)?;
    let data = cluster.zones()[2].data.clone();
    let image = cluster.directory().join("image");
    run("cp", &["-a", utf8(&data)?, utf8(&image)?])?;
    cluster.run(2)?;
    cluster.wait_ready(2)?;
    written.extend(write(&cluster, 0, "/late", 30).await?);
    cluster.wait_level()?;
    cluster.kill(2)?;

    // Roll back. The copy includes the high-water mark and the identity, so the node cannot notice that by itself.
    std::fs::remove_dir_all(&data)?;
    run("cp", &["-a", utf8(&image)?, utf8(&data)?])?;

    check_quarantine(&mut cluster, &["the disk was rolled back"]).await?;
    rebuild(&cluster).await?;
    all_nodes_hold(&cluster, &written).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wiped_directory_is_an_empty_node_that_another_number_replaces() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let written = write(&cluster, 0, "/kept", 30).await?;
    let old = cluster.wait_level()?[2].id;
    for damage in ["wiped", "identity"] {
        let id = cluster.wait_level()?[2].id;
        cluster.kill(2)?;
        let data = cluster.zones()[2].data.clone();
        // A node with a damaged identity cannot be rebuilt, so it has to be wiped, too.
        if damage == "identity" {
            flip(&data.join("identity.json"), 2, 2)?;
            check_quarantine(&mut cluster, &["identity.json is damaged"]).await?;
            let rejected = cluster.operator(2, &["rebuild"]).expect_err("it does not know who it is");
            ensure!(format!("{rejected:#}").contains("identity.json is damaged"), "{rejected:#}");
            cluster.kill(2)?;
        }

        // The wiped node replaces its previous membership, under a new node id.
        std::fs::remove_dir_all(&data)?;
        cluster.run(2)?;
        until("the node is empty", FOUND_WITHIN, || {
            (local_status(&cluster, 2).ok()?["phase"] == "empty").then_some(())
        })?;
        cluster.replace(2, 0, id)?;
        cluster.wait_ready(2)?;
        cluster.wait_voters(3)?;
        ensure!(cluster.status(2)?.id > old, "a number is used once");
        all_nodes_hold(&cluster, &written).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_keyring_is_replaced_by_that_of_a_peer() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let written = write(&cluster, 0, "/sealed", 5).await?;
    cluster.kill(2)?;
    let keyring = cluster.zones()[2].data.join("keyring");
    flip(&keyring, 2, 2)?;
    cluster.run(2)?;
    cluster.wait_ready(2)?;
    let log = std::fs::read_to_string(&cluster.zones()[2].log)?;
    ensure!(log.contains("fetched the keyring from a peer"), "nothing was said of it");
    all_nodes_hold(&cluster, &written).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sync_that_fails_ends_the_process_and_is_never_tried_again() -> Result<()> {
    let directory = scratch();
    // The faults of one node are in its database, those of the other in its audit trail. The two sync independently, so a sync of
    // one is no retry of the other.
    let faulty = |name: &str, part: &str| -> Result<(Faults, NodeOptions)> {
        let data = directory.path().join(name);
        std::fs::DirBuilder::new().mode(0o700).create(&data)?;
        let faults = Faults::new(&directory.path().join(format!("{name}-control")), &data.join(part))?;
        let environment = faults.environment();
        Ok((faults, NodeOptions { data: Some(data), environment, ..NodeOptions::default() }))
    };
    let (audit_faults, node_1) = faulty("one", "audit")?;
    let (data_faults, node_2) = faulty("two", "db")?;
    let mut cluster =
        Cluster::start_with(Options { each: vec![NodeOptions::default(), node_1, node_2], ..Options::default() })?;
    let mut written = write(&cluster, 0, "/before", 20).await?;

    for (node, faults) in [(1, audit_faults), (2, data_faults)] {
        // After one failure, every later sync would succeed although data was lost.
        faults.fail_syncs(1);
        written.extend(write(&cluster, 0, &format!("/while-{node}"), 20).await?);
        // A call of its own goes into the node's audit trail. It may fail.
        let _ = put(&cluster.client(node), "/own", "value").await;
        let ended = until("the process ends", FOUND_WITHIN, || cluster.exit(node))?;
        ensure!(!ended.success() && faults.count(Counter::SyncsFailed) == 1, "{ended}");
        ensure!(faults.count(Counter::SyncsAfterAFailure) == 0, "a sync was tried again");

        faults.heal();
        cluster.run(node)?;
        all_nodes_hold(&cluster, &written).await?;
    }
    Ok(())
}

/// Starts node 2 twice and waits for its report each time, because a restart must not end the quarantine.
/// The report must contain one of `reasons`.
async fn check_quarantine(cluster: &mut Cluster, reasons: &[&str]) -> Result<()> {
    for _ in 0..2 {
        cluster.run(2)?;
        let reason = until("the node is quarantined", FOUND_WITHIN, || {
            // Damage found by a scrub or a read ends the process.
            if cluster.exit(2).is_some() {
                cluster.run(2).ok()?;
            }
            let status = local_status(cluster, 2).ok()?;
            (status["phase"] == "quarantined").then(|| status["reason"].as_str().unwrap_or_default().to_owned())
        })?;

        // The status names the damage and the remedy, and the log names the damage.
        let matched_reason = reasons
            .iter()
            .find(|expected| reason.contains(**expected))
            .with_context(|| format!("it says: {reason}"))?;
        let remedy = if reason.contains("identity.json") { "operator replace" } else { "operator rebuild" };
        ensure!(reason.contains(remedy), "it says: {reason}");
        let zone = &cluster.zones()[2];
        ensure!(std::fs::read_to_string(&zone.log)?.contains(matched_reason), "its log does not say: {matched_reason}");

        // The node serves only its metrics, and the leader counts it as dead.
        let client = cluster.client_at(2);
        ensure!(put(&client, "/refused", "x").await.is_err(), "a quarantined node answers clients");
        let metrics = metrics(&zone.metrics).await?;
        ensure!(metrics.lines().any(|line| line == "lockstep_quarantined 1"), "no metric says so");
        let leader = cluster.wait_leader()?;
        until("the others hear nothing of it", FOUND_WITHIN, || {
            (cluster.status(leader).ok()?.dead.len() == 1).then_some(())
        })?;
        cluster.kill(2)?;
    }

    // Leave the node running, for the caller's next command.
    cluster.run(2)?;
    until("the node is quarantined", FOUND_WITHIN, || {
        (local_status(cluster, 2).ok()?["phase"] == "quarantined").then_some(())
    })
}

/// Rebuilds node 2, and waits until it is a voter with a new node id.
async fn rebuild(cluster: &Cluster) -> Result<()> {
    let response = cluster.operator(2, &["rebuild"])?;
    let new = response["node_id"].as_u64();
    let old = response["replaces"].as_u64();
    ensure!(new > old && old > Some(0), "{response}");
    ensure!(response["kept_file"].is_null(), "the peers have all that it had: {response}");
    cluster.wait_ready(2)?;
    cluster.wait_voters(3)?;
    ensure!(Some(cluster.status(2)?.id) == new, "it is another one: {:?}", cluster.status(2)?);
    ensure!(!cluster.zones()[2].data.join("quarantine.json").exists(), "the finding is still there");
    Ok(())
}

async fn restart(cluster: &mut Cluster, number: usize) -> Result<()> {
    cluster.kill(number)?;
    cluster.run(number)?;
    cluster.wait_ready(number)
}

/// Returns the output of `lockstep status` for a node.
pub(crate) fn local_status(cluster: &Cluster, number: usize) -> Result<Value> {
    let data = utf8(&cluster.zones()[number].data)?.to_owned();
    let output = Command::new(program()).args(["status", "--local", "--node", &data, "--output", "json"]).output()?;
    let response: Value = serde_json::from_slice(&output.stdout)?;
    Ok(response["nodes"][0].clone())
}

/// Writes `count` parameters below the path `directory` concurrently. The clients try node `at` first.
pub(crate) async fn write(cluster: &Cluster, at: usize, directory: &str, count: usize) -> Result<Vec<Written>> {
    const CALLERS: usize = 8;
    let callers = (0..CALLERS).map(|caller| {
        let client = cluster.client(at);
        let directory = directory.to_owned();
        tokio::spawn(async move {
            let mut written = Vec::new();
            for number in (caller..count).step_by(CALLERS) {
                let name = format!("{directory}/{number}");
                let value = format!("{number:04}").repeat(50);
                put(&client, &name, &value).await?;
                written.push(Written::Parameter(name, value));
            }
            Ok::<_, anyhow::Error>(written)
        })
    });
    let mut all = Vec::new();
    for caller in callers.collect::<Vec<_>>() {
        all.extend(caller.await??);
    }
    Ok(all)
}

pub(crate) async fn put(client: &client::Client, name: &str, value: &str) -> Result<()> {
    let mut request = PutParameterRequest {
        name: Some(name.to_owned()),
        value: Some(value.to_owned()),
        overwrite: Some(true),
        ..Default::default()
    };
    request.set_type(ParameterType::String);
    client.ssm().put_parameter(request).await?;
    Ok(())
}

fn database(data: &Path) -> PathBuf {
    data.join("db/database")
}

/// Removes the last two thirds of a file. The last part of a database's log may contain only applied rows, which the
/// earlier entries can restore.
fn truncate(path: &Path) -> Result<()> {
    let file = std::fs::File::options().write(true).open(path)?;
    Ok(file.set_len(file.metadata()?.len() / 3)?)
}

pub(crate) fn run(program: &str, words: &[&str]) -> Result<()> {
    if !Command::new(program).args(words).status()?.success() {
        bail!("{program} {words:?} failed");
    }
    Ok(())
}

pub(crate) fn utf8(path: &Path) -> Result<&str> {
    path.to_str().context("a path in UTF-8")
}
