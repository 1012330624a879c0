//! The data directories, snapshot files, ciphertexts and access keys of the legacy release, commit 40f41c3, remain fully readable.
//!
//! `tests/golden/legacy/record.py` made the archive with that commit's program, and describes the state of each node.

use anyhow::{Context as _, Result, anyhow, ensure};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tests::{ACCOUNT, Cluster, JsonClient, NodeOptions, Options, checkout, lockstep, unpack, until};

/// Timeout for each step, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);
/// The recorded membership has the peers' addresses, so two runs of the test cannot overlap. A run owns this address.
const LOCK_ADDRESS: &str = "127.40.41.254:3701";
/// The directory in the recorded configurations.
const RECORDED_DIRECTORY: &str = "/tmp/lockstep-legacy";

/// `recording.json`
#[derive(Deserialize)]
struct Recording {
    /// Access key id and secret, by account.
    credentials: BTreeMap<String, (String, String)>,
    /// Calls that get the same response at any time.
    reads: Vec<Call>,
    /// Calls that get their response once the overdue deletions and rotations have run.
    overdue: Vec<Call>,
    /// Reads of a write that is in the log of zone-a, but not committed.
    uncommitted: Vec<Call>,
    /// The output of `lockstep operator quota`.
    quotas: Value,
}

#[derive(Deserialize)]
struct Call {
    account: String,
    service: String,
    operation: String,
    request: Value,
    /// For an error, `{"error": code}`.
    response: Value,
}

impl Recording {
    fn read(cluster: &Cluster) -> Result<Self> {
        unpack(&archive(), cluster.directory(), &["recording.json"])?;
        Ok(serde_json::from_slice(&fs::read(cluster.directory().join("recording.json"))?)?)
    }

    fn client(&self, cluster: &Cluster, number: usize, account: &str) -> JsonClient {
        let (id, secret) = &self.credentials[account];
        JsonClient::new(&cluster.zones()[number].endpoint, cluster.region(), (id, secret))
    }

    /// Replays calls at node `number`, and compares the responses with the recorded ones.
    async fn check(&self, cluster: &Cluster, number: usize, calls: &[Call]) -> Result<()> {
        ensure!(!calls.is_empty(), "no call is recorded");
        for Call { account, service, operation, request, response } in calls {
            let now = self.client(cluster, number, account).call(service, operation, request.clone()).await?;
            let now = now.unwrap_or_else(|error| json!({"error": error.code}));
            ensure!(contains(&now, response), "node {number}: {operation} of {request}\nwas {response}\nis {now}");
        }
        Ok(())
    }
}

fn archive() -> PathBuf {
    checkout().join("tests/golden/legacy/40f41c3.tar.gz")
}

/// Returns true if `now` has everything that `then` has. Later versions may add members.
fn contains(now: &Value, then: &Value) -> bool {
    match (now, then) {
        (Value::Object(now), Value::Object(then)) => {
            then.iter().all(|(name, then)| now.get(name).is_some_and(|now| contains(now, then)))
        }
        (Value::Array(now), Value::Array(then)) => {
            now.len() == then.len() && now.iter().zip(then).all(|(now, then)| contains(now, then))
        }
        _ => now == then,
    }
}

/// The three recorded nodes with their recorded configurations, and an empty node. None runs.
fn recorded_cluster() -> Result<Cluster> {
    let node = |number| NodeOptions { host: Some(format!("127.40.41.{number}")), ..NodeOptions::default() };
    let cluster = Cluster::prepare(&Options { spares: 1, each: (1..=3).map(node).collect(), ..Options::default() })?;
    for (zone, number) in cluster.zones().iter().zip(1..=3) {
        let [seal, config] = ["seal", "toml"].map(|extension| format!("{}.{extension}", zone.name));
        unpack(&archive(), cluster.directory(), &[&zone.name, &seal, &config])?;
        let config =
            fs::read_to_string(&zone.config)?.replace(RECORDED_DIRECTORY, &cluster.directory().to_string_lossy());
        let clients = zone.endpoint.trim_start_matches("http://");
        fs::write(&zone.config, config.replace(&format!("127.40.41.{number}:3700"), clients))?;
    }
    Ok(cluster)
}

fn ensure_equal_chains(cluster: &Cluster) -> Result<()> {
    let statuses = cluster.wait_level()?;
    ensure!(statuses.iter().all(|status| status.chain == statuses[0].chain), "the nodes differ: {statuses:?}");
    Ok(())
}

/// Checks that quotas, the due queue, indexes and shredding treat legacy records like new ones.
async fn exercise(cluster: &Cluster, recording: &Recording) -> Result<()> {
    let quotas = cluster.operator(0, &["quota", "--account", ACCOUNT])?;
    for recorded in recording.quotas["quotas"].as_array().context("quotas are recorded")? {
        let is_kept = quotas["quotas"].as_array().is_some_and(|all| all.iter().any(|quota| contains(quota, recorded)));
        ensure!(is_kept, "{recorded} is not in {quotas}");
    }

    let runtime = tokio::runtime::Handle::current();
    let check_overdue =
        || tokio::task::block_in_place(|| runtime.block_on(recording.check(cluster, 0, &recording.overdue)));
    // After a timeout, one more check returns the actual difference as the error.
    until("overdue work has run", TIMEOUT, || check_overdue().ok()).or_else(|_| check_overdue())?;

    // Seals every record under a new epoch, and retires the legacy ones.
    cluster.operator(0, &["shred"])?;
    recording.check(cluster, 0, &recording.reads).await?;

    // One recorded parameter and one secret, both named `doomed`, have the tag `fate`. `count` finds them by that tag.
    let client = recording.client(cluster, 0, ACCOUNT);
    let call = async |service: &str, operation: &str, request: Value| {
        client.call(service, operation, request).await?.map_err(|error| anyhow!("{operation}: {error:?}"))
    };
    let parameters = json!({"ParameterFilters": [{"Key": "tag:fate", "Values": ["deleted"]}]});
    let secrets = json!({"Filters": [{"Key": "tag-key", "Values": ["fate"]}]});
    let count = async || {
        let parameters = call("ssm", "DescribeParameters", parameters.clone()).await?;
        let secrets = call("secretsmanager", "ListSecrets", secrets.clone()).await?;
        anyhow::Ok([&parameters["Parameters"], &secrets["SecretList"]].map(|list| list.as_array().map_or(0, Vec::len)))
    };
    ensure!(count().await? == [1, 1], "the tags are not indexed");
    call("ssm", "DeleteParameter", json!({"Name": "doomed"})).await?;
    call("secretsmanager", "DeleteSecret", json!({"SecretId": "doomed", "ForceDeleteWithoutRecovery": true})).await?;
    ensure!(count().await? == [0, 0], "the indexes list deleted resources");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_legacy_cluster_migrates_whole() -> Result<()> {
    let _lock = until("no other run of this test", 5 * TIMEOUT, || TcpListener::bind(LOCK_ADDRESS).ok())?;
    let mut cluster = recorded_cluster()?;
    let recording = Recording::read(&cluster)?;
    let data: Vec<PathBuf> = cluster.zones().iter().map(|zone| zone.data.clone()).collect();
    // Version 0.1.0 takes a legacy directory for damaged, and leaves this file. It must not prevent the migration.
    fs::write(data[1].join("quarantine.json"), r#"{"format":1,"what":"the record form is damaged","found_at":1}"#)?;

    // Without a majority, a node waits. It may crash meanwhile.
    cluster.run(0)?;
    until("the node waits", TIMEOUT, || cluster.status(0).ok()?.reason.filter(|reason| reason.contains("migrating")))?;
    cluster.kill(0)?;

    // zone-a has the longest log, so it leads. zone-c applies the legacy entries that it missed.
    [0, 2].into_iter().try_for_each(|number| cluster.run(number))?;
    [0, 2].into_iter().try_for_each(|number| cluster.wait_ready(number))?;

    // zone-b starts late, with a key that no table knows. A directory in the place of a temporary file blocks the last
    // step of its migration, which replaces its identity. It is killed there, and has to resume.
    let obstacle = data[1].join("identity.sum.new");
    fs::create_dir(&obstacle)?;
    cluster.run(1)?;
    let is_stuck = || fs::read_to_string(&cluster.zones()[1].log).ok()?.contains("identity.sum.new").then_some(());
    until("the last step fails", TIMEOUT, is_stuck)?;
    cluster.kill(1)?;
    fs::remove_dir(obstacle)?;
    cluster.run(1)?;

    // All nodes end with the same state, which includes the write that only zone-a had.
    ensure_equal_chains(&cluster)?;
    for number in 0..3 {
        recording.check(&cluster, number, &recording.uncommitted).await?;
    }
    recording.check(&cluster, 2, &recording.reads).await?;
    until("every member has registered its key", TIMEOUT, || {
        data[..3].iter().all(|data| has_peer_keys(data)).then_some(())
    })?;

    // A new node replays the log from the legacy bootstrap on, unless the leader has purged it for its first rekey.
    cluster.make_leader(0)?;
    cluster.run(3)?;
    cluster.join(3, 0)?;
    exercise(&cluster, &recording).await?;
    cluster.members().try_for_each(|number| cluster.wait_encrypted(number))?;
    ensure_equal_chains(&cluster)?;
    crate::scrub::wait_equal_tables(&cluster)
}

/// Returns true if `peers.json` has two peers, each with a key.
fn has_peer_keys(data: &Path) -> bool {
    let file: Value =
        serde_json::from_slice(&fs::read(data.join("peers.json")).unwrap_or_default()).unwrap_or_default();
    file["peers"]
        .as_array()
        .is_some_and(|peers| peers.len() == 2 && peers.iter().all(|peer| peer["keys"][0].is_string()))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_legacy_snapshot_file_restores_whole() -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, backups: true, ..Options::default() })?;
    let recording = Recording::read(&cluster)?;
    unpack(&archive(), cluster.directory(), &["cluster.snapshot", "zone-a.seal"])?;
    let [legacy, saved] =
        ["cluster.snapshot", "saved"].map(|name| cluster.directory().join(name).display().to_string());
    lockstep(&["operator", "snapshot", "inspect", &legacy, "--output", "json"])?;

    cluster.run(0)?;
    // `--force`, because the other test may be running the cluster that this file is from.
    cluster.operator(0, &["snapshot", "restore", &legacy, "--force"])?;
    cluster.wait_ready(0)?;
    exercise(&cluster, &recording).await?;
    cluster.operator(0, &["backup", "now"])?;
    cluster.operator(0, &["snapshot", "save", &saved])?;

    // Legacy files need no proof of origin. A new file must not evade that check by claiming the legacy format.
    ensure!(cluster.terminate(0)?, "the node did not exit cleanly");
    fs::remove_dir_all(&cluster.zones()[0].data)?;
    cluster.run(0)?;
    fs::write(&saved, as_format_1(&fs::read(&saved)?)?)?;
    let error =
        cluster.operator(0, &["snapshot", "restore", &saved, "--force"]).err().context("the proof was skipped")?;
    ensure!(format!("{error:#}").contains("its proof does not"), "{error:#}");

    // The scheduled backup of the migrated data restores, too.
    cluster.operator(0, &["restore", "--force"])?;
    cluster.wait_ready(0)?;
    recording.check(&cluster, 0, &recording.reads).await
}

/// The frames of a snapshot file under the legacy format number, with valid checksums.
fn as_format_1(file: &[u8]) -> Result<Vec<u8>> {
    let mut changed = b"LOCKBAK\x01".to_vec();
    let mut check = crypto::sha256(&changed);
    let mut rest = &file[changed.len()..];
    while !rest.is_empty() {
        // A frame has a kind (1 byte), a length (4 bytes) and a payload. Its chained SHA-256 follows it.
        let (frame, after) = rest.split_at(5 + u32::from_be_bytes(rest[1..5].try_into()?) as usize);
        check = crypto::sha256(&[&check, frame].concat());
        changed.extend([frame, &check].concat());
        rest = &after[check.len()..];
    }
    Ok(changed)
}
