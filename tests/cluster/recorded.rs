//! Backward compatibility: this version runs on the data directory of each release, and restores its snapshots and backups.
//!
//! `tests/golden` has an archive of each release. `cargo xtask record` makes it, from a cluster of one node. Its secrets are test data.
//!
//! ```text
//! zone-a/            data directory: a database with the whole log, keyring, identity, audit trail
//! zone-a.seal        key of its seal
//! buckets/           scheduled backups
//! cluster.snapshot   snapshot file
//! audit-records…     exported audit records, and their public key
//! recording.json     a `Recording`
//! peer/              after 0.3.0: data directory and seal key of another Region, with a copy of the identities and a rekeyed disk
//! proto/, deploy/    messages and sample configuration
//! ```
//!
//! Other tests replay the log (`node`), compare the messages (`build`), and read the configuration (`tests/deploy/sample.rs`).
//!
//! `docs/decisions/0121-a-release-is-recorded-as-a-node-left-it.md` has the reasons.

use crate::canary::plain_values::Canaries;
use anyhow::{Context as _, Result, anyhow, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};
use tests::chaos::net;
use tests::chaos::shim::Faults;
use tests::{Cluster, JsonClient, Options, Pytest, checkout, program, pytest, recordings, tool, unpack};

/// Lists the scripts that fill the log, in groups.
const SCRIPT_LIST: &str = "tests/python/release_scripts.txt";
/// From this feature level on, each level has its own scripts. Earlier archives are not encrypted, and lack the peer cluster.
const FIRST_SCRIPTED_LEVEL: u32 = 4;
/// Another account, which the scripts need.
const OTHER_ACCOUNT: &str = "222233334499";
/// The Region of the cluster with which the recorded one exchanges replicas.
const OTHER_REGION: &str = "eu-west-1";
/// The address of the OpenID provider, in the recorder's network namespace. A production cluster calls none on loopback.
const PROVIDER_ADDRESS: &str = "10.0.0.1";
/// A secret that was deleted after the last backup.
const DELETED: &str = "recorded/deleted";
/// The files of the archive that belong to the cluster's directory.
const FILES: [&str; 7] =
    ["zone-a", "zone-a.seal", "buckets", "cluster.snapshot", "audit-records", "audit-records.pem", "recording.json"];
/// The directory of the archive that has [`PEER_FILES`].
const PEER: &str = "peer";
/// The files of the archive that belong to the peer cluster's directory.
const PEER_FILES: [&str; 2] = ["zone-a", "zone-a.seal"];

/// What the tests know about an archive.
#[derive(Serialize, Deserialize)]
struct Recording {
    /// When the node stopped, in milliseconds since the Unix epoch.
    stopped_at: i64,
    /// The access key of the root user.
    access_key_id: String,
    secret_access_key: String,
    /// Calls to which every later version must give the same response.
    reads: Vec<Read>,
    /// What `release_record.py` has left for `release_replay.py`. Release 0.1.0 has none of those features.
    resources: Option<Value>,
}

impl Recording {
    /// True if the script of this feature level has run, such as `release_record_level_4.py`. The replay of the log in `node` checks
    /// that no level of a release lacks one.
    fn has_level(&self, level: u32) -> bool {
        self.resources.as_ref().is_some_and(|resources| resources[format!("level_{level}")].is_object())
    }
}

#[derive(Serialize, Deserialize)]
struct Read {
    service: String,
    operation: String,
    request: Value,
    answer: Value,
}

#[allow(clippy::disallowed_methods, reason = "the difference to the recording's time moves the node's clock")]
fn now_millis() -> Result<i64> {
    Ok(i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())?)
}

async fn call(client: &JsonClient, service: &str, operation: &str, request: &Value) -> Result<Value> {
    let answer = client.call(service, operation, request.clone()).await?;
    answer.map_err(|refusal| anyhow!("{operation}: {refusal:?}"))
}

/// True if `now` has everything that `then` has. Later versions may add members.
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

/// Replays the recorded calls.
async fn replay_reads(cluster: &Cluster, recording: &Recording) -> Result<()> {
    let credentials = (recording.access_key_id.as_str(), recording.secret_access_key.as_str());
    let client = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), credentials);
    ensure!(!recording.reads.is_empty(), "no call is recorded");
    for Read { service, operation, request, answer } in &recording.reads {
        let now = call(&client, service, operation, request).await?;
        ensure!(contains(&now, answer), "{operation} of {request}\nwas {answer}\nis {now}");
    }
    Ok(())
}

/// Checks that keys still work whose policy has a statement without Action or Resource. Later releases store none.
async fn use_keys_with_incomplete_policies(cluster: &Cluster, recording: &Recording) -> Result<()> {
    let credentials = (recording.access_key_id.as_str(), recording.secret_access_key.as_str());
    let client = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), credentials);
    let listed = call(&client, "kms", "ListKeys", &json!({"Limit": 1000})).await?;

    let mut used = 0;
    for key in listed["Keys"].as_array().context("a list of keys")? {
        let id = &key["KeyId"];
        // The scripts have locked some keys on purpose.
        let Ok(response) = client.call("kms", "GetKeyPolicy", json!({"KeyId": id})).await? else { continue };
        let policy: Value = serde_json::from_str(response["Policy"].as_str().context("a key has a policy")?)?;
        let deny = &policy["Statement"][1];
        if deny["Effect"] == "Deny" && (deny["Action"].is_null() || deny["Resource"].is_null()) {
            call(&client, "kms", "GenerateDataKey", &json!({"KeyId": id, "KeySpec": "AES_256"})).await?;
            used += 1;
        }
    }
    // `test_kms_policies.py` has stored one without each element, on each wire.
    ensure!(used == 4, "{used} keys have an incomplete policy that can be read");
    Ok(())
}

fn audit(words: &[&str]) -> Result<()> {
    let output = Command::new(program()).arg("audit").args(words).output()?;
    ensure!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn this_version_continues_the_data_of_each_release() -> Result<()> {
    for archive in recordings()? {
        check_archive(&archive).await.with_context(|| archive.display().to_string())?;
    }
    Ok(())
}

/// Checks one archive three times: from its data directory, from its snapshot file, and from its scheduled backups.
async fn check_archive(archive: &Path) -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, backups: true, ..Options::default() })?;
    let directory = cluster.directory().to_owned();
    unpack(archive, &directory, &FILES)?;
    let recording: Recording = serde_json::from_slice(&std::fs::read(directory.join("recording.json"))?)?;
    let path = |name: &str| directory.join(name).display().to_string();
    ensure!(recording.resources.is_some() || archive.ends_with("0.1.0.tar.gz"), "the recording has no resources");

    // Start on the recorded data directory, and restore one deleted secret from the recorded backup.
    let canaries = Canaries::of_release(&cluster)?;
    start_at_recording_time(&mut cluster, &recording)?;
    cluster.wait_ready(0)?;
    let restored = cluster.operator(0, &["restore", "--secret", DELETED])?;
    let outcome = restored["resources"][0]["outcome"].as_str().unwrap_or_default();
    ensure!(outcome.starts_with("restored"), "{restored}");
    replay_resources(&mut cluster, &recording, "directory")?;
    canaries.check_migrated(&cluster)?;
    if recording.has_level(4) {
        check_peer(archive, &cluster, &recording).context("the peer cluster")?;
    }
    restart_today_and_replay(&mut cluster, &recording).await?;
    if !recording.has_level(4) {
        use_keys_with_incomplete_policies(&cluster, &recording).await?;
    }
    for records in ["zone-a", "audit-records"] {
        audit(&["verify", &path(records)])?;
    }
    ensure!(cluster.terminate(0)?, "the node did not end well");

    // Restore the snapshot file, and then the scheduled backup, each on an empty node with the recorded seal key.
    // `--force` is needed because another test may listen on the port of the recorded node.
    let seal: [u8; 32] =
        std::fs::read(directory.join("zone-a.seal"))?.try_into().map_err(|_| anyhow!("a seal's key"))?;
    let snapshot = path("cluster.snapshot");
    let from_snapshot = ["snapshot", "restore", snapshot.as_str(), "--force"];
    let from_backup = ["restore", "--force"];
    for (source, restore) in [("snapshot", from_snapshot.as_slice()), ("backup", from_backup.as_slice())] {
        let options = Options { nodes: 1, backups: true, seal: Some(seal), ..Options::default() };
        let mut empty = Cluster::prepare(&options)?;
        unpack(archive, empty.directory(), &["buckets"])?;
        start_at_recording_time(&mut empty, &recording)?;
        empty.operator(0, restore)?;
        ensure!(empty.document(0)?["disk_encrypted"] == true, "the restored database is not encrypted");
        empty.wait_ready(0)?;
        replay_resources(&mut empty, &recording, source).with_context(|| restore.join(" "))?;
        canaries.check_migrated(&empty).with_context(|| restore.join(" "))?;
        restart_today_and_replay(&mut empty, &recording).await.with_context(|| restore.join(" "))?;
    }
    Ok(())
}

/// Starts the recorded peer cluster. `home` does not list it as a peer, so it has to serve from its own copy of the identities.
fn check_peer(archive: &Path, home: &Cluster, recording: &Recording) -> Result<()> {
    let mut peer = Cluster::prepare(&Options { nodes: 1, region: OTHER_REGION, ..Options::default() })?;
    unpack(archive, peer.directory(), &[PEER])?;
    move_peer_files(&peer.directory().join(PEER), peer.directory())?;
    peer.add_peer_cluster(home)?;
    set_identities_from(&peer, Some(home.region()))?;

    start_at_recording_time(&mut peer, recording)?;
    peer.wait_ready(0)?;
    run_replay(&mut peer, recording, PEER, &["release_replay_peer.py"])?;
    ensure!(peer.terminate(0)?, "the node did not exit cleanly");
    audit(&["verify", &peer.zones()[0].data.display().to_string()])
}

fn move_peer_files(from: &Path, to: &Path) -> Result<()> {
    std::fs::create_dir_all(to)?;
    for name in PEER_FILES {
        std::fs::rename(from.join(name), to.join(name)).with_context(|| format!("failed to move {name}"))?;
    }
    Ok(())
}

/// Sets or removes the home Region of the identities. The node reads it at its next start.
fn set_identities_from(cluster: &Cluster, home: Option<&str>) -> Result<()> {
    let path = &cluster.zones()[0].config;
    let config = std::fs::read_to_string(path)?;
    let setting = home.map(|region| format!("identities_from = {region:?}\n")).unwrap_or_default();
    let other_lines: String =
        config.split_inclusive('\n').filter(|line| !line.starts_with("identities_from")).collect();
    Ok(std::fs::write(path, format!("{setting}{other_lines}"))?)
}

/// Starts a node with its clock at the time of the recording, because backups expire.
fn start_at_recording_time(cluster: &mut Cluster, recording: &Recording) -> Result<()> {
    let clock = Faults::new(&cluster.directory().join("clock"), &cluster.directory().join("zone-a"))?;
    clock.shift_clock(recording.stopped_at - now_millis()?);
    cluster.environment(0).extend(clock.environment());
    cluster.run(0)
}

/// Uses the recorded resources at a node of [`start_at_recording_time`].
fn replay_resources(cluster: &mut Cluster, recording: &Recording, source: &str) -> Result<()> {
    let levels = (FIRST_SCRIPTED_LEVEL..).take_while(|level| recording.has_level(*level));
    let level_scripts: Vec<String> = levels.map(|level| format!("release_replay_level_{level}.py")).collect();

    let mut scripts = vec!["release_replay.py"];
    scripts.extend(level_scripts.iter().map(String::as_str));
    run_replay(cluster, recording, source, &scripts)
}

/// Runs scripts in one process. It gets the node's clock, because tokens and certificates expire.
/// `source` names the part of the archive that the node's state comes from.
fn run_replay(cluster: &mut Cluster, recording: &Recording, source: &str, scripts: &[&str]) -> Result<()> {
    let Some(resources) = &recording.resources else { return Ok(()) };
    cluster.use_credentials(&recording.access_key_id, &recording.secret_access_key);

    let mut variables = cluster.environment(0).clone();
    variables.push(("LOCKSTEP_RESOURCES".to_owned(), resources.to_string()));
    variables.push(("LOCKSTEP_REPLAY_SOURCE".to_owned(), source.to_owned()));
    variables.push(("LOCKSTEP_DATA".to_owned(), cluster.zones()[0].data.display().to_string()));
    let environment: Vec<_> = variables.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let endpoint = &cluster.zones()[0].endpoint;
    pytest(cluster, &Pytest { script: scripts[0], endpoint, arguments: &scripts[1..], environment: &environment })
}

/// Restarts the node with today's clock, and replays the recorded calls.
async fn restart_today_and_replay(cluster: &mut Cluster, recording: &Recording) -> Result<()> {
    ensure!(cluster.terminate(0)?, "the node did not end well");
    cluster.environment(0).clear();
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    replay_reads(cluster, recording).await
}

/// Not a test: `cargo xtask record` runs it.
///
/// To record another commit, name its program in `LOCKSTEP_TEST_PROGRAM` and its checkout in `LOCKSTEP_TEST_SOURCES`.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "records a release"]
async fn record() -> Result<()> {
    let archive = std::env::var_os("LOCKSTEP_TEST_RECORDING").context("run `cargo xtask record`")?;
    let sources = std::env::var_os("LOCKSTEP_TEST_SOURCES").map_or_else(checkout, PathBuf::from);

    // Run this test again in a network namespace, where it may add the provider's address.
    if !net::is_inside() {
        return net::inside("recorded::record");
    }
    net::raise_loopback()?;
    let added = Command::new(tool("ip")?).args(["address", "add", PROVIDER_ADDRESS, "dev", "lo"]).status()?;
    ensure!(added.success(), "failed to add the provider's address");

    let mut cluster = Cluster::start_with(Options { nodes: 1, backups: true, ..Options::default() })?;
    let directory = cluster.directory().to_owned();
    let path = |name: &str| directory.join(name).display().to_string();
    let (access_key_id, secret_access_key) = cluster.credentials();
    let access_key_id = access_key_id.to_owned();
    let secret_access_key = secret_access_key.to_owned();
    let client = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), cluster.credentials());

    // Create the resources, and then the backup, the snapshot file and the audit export.
    let other_account_key = cluster.credential_of(OTHER_ACCOUNT)?;
    let resources = Some(record_resources(&mut cluster, &other_account_key)?);
    let reads = create(&client).await?;
    cluster.operator(0, &["backup", "now"])?;
    let delete = json!({"SecretId": DELETED, "ForceDeleteWithoutRecovery": true});
    call(&client, "secretsmanager", "DeleteSecret", &delete).await?;
    cluster.operator(0, &["snapshot", "save", &path("cluster.snapshot")])?;
    ensure!(cluster.terminate(0)?, "the node did not end well");
    audit(&["export", &path("zone-a"), &path("audit-records")])?;

    // At each start, RocksDB moves the write-ahead log to table files. The last scripts write a new one, and the archive has both.
    // The scripts run last, so that the other files stay small.
    let script_list = std::fs::read_to_string(checkout().join(SCRIPT_LIST))?;
    for group in script_list.split("\n\n") {
        let scripts: Vec<&str> = group.lines().filter(|line| !line.starts_with('#')).collect();
        cluster.run(0)?;
        cluster.wait_ready(0)?;
        run_scripts(&cluster, &scripts, &other_account_key)?;
        ensure!(cluster.terminate(0)?, "the node did not exit cleanly");
    }
    let recording = Recording { stopped_at: now_millis()?, access_key_id, secret_access_key, reads, resources };
    std::fs::write(directory.join("recording.json"), serde_json::to_vec_pretty(&recording)?)?;

    let mut tar = Command::new("tar");
    tar.args(["--create", "--gzip", "--owner=0", "--group=0", "--file"]).arg(&archive);
    // The disk reserve is 64 MiB of zeroes. RocksDB never reads its own logs and options.
    tar.args(["--exclude=reserve", "--exclude=admin.sock", "--exclude=LOG*", "--exclude=OPTIONS-*"]);
    tar.arg("--directory").arg(&directory).args(FILES).arg(PEER);
    tar.arg("--directory").arg(sources).args(["proto", "deploy/lockstep.toml"]);
    ensure!(tar.status()?.success(), "tar failed");
    net::done();
    Ok(())
}

/// Runs `release_record.py` with a second account and a second Region. Returns [`Recording::resources`].
///
/// A rekey purges the log, and a copy of the identities cannot change them. So the peer cluster gets both, and its files go to [`PEER`].
fn record_resources(cluster: &mut Cluster, other_account_key: &(String, String)) -> Result<Value> {
    let mut peer = Cluster::start_with(Options { nodes: 1, region: OTHER_REGION, ..Options::default() })?;
    let home = cluster.region();
    cluster.add_peer_cluster(&peer)?;
    peer.add_peer_cluster(cluster)?;
    for configured in [&mut *cluster, &mut peer] {
        set_identities_from(configured, Some(home))?;
        ensure!(configured.terminate(0)?, "the node did not exit cleanly");
        configured.run(0)?;
        configured.wait_ready(0)?;
    }

    let output = cluster.directory().join("resources.json");
    let settings = json!({
        "output": output,
        "provider_address": PROVIDER_ADDRESS,
        "other_account_key": other_account_key,
        "peer": {
            "endpoint": peer.zones()[0].endpoint,
            "region": OTHER_REGION,
            "key": peer.credentials(),
            "data": peer.zones()[0].data,
        },
    });
    let settings = settings.to_string();
    let data = cluster.zones()[0].data.display().to_string();
    let environment = [("LOCKSTEP_SETTINGS", settings.as_str()), ("LOCKSTEP_DATA", data.as_str())];
    let endpoint = &cluster.zones()[0].endpoint;
    pytest(cluster, &Pytest { script: "release_record.py", endpoint, arguments: &[], environment: &environment })?;

    ensure!(peer.terminate(0)?, "the peer node did not exit cleanly");
    move_peer_files(peer.directory(), &cluster.directory().join(PEER))?;
    set_identities_from(cluster, None)?;
    Ok(serde_json::from_slice(&std::fs::read(output)?)?)
}

/// Runs one group of [`SCRIPT_LIST`].
fn run_scripts(cluster: &Cluster, scripts: &[&str], other_account_key: &(String, String)) -> Result<()> {
    let (script, arguments) = scripts.split_first().context("a group of scripts is empty")?;
    let (access_key_id, secret) = other_account_key;
    let environment = [
        ("LOCKSTEP_OTHER_ACCOUNT", OTHER_ACCOUNT),
        ("LOCKSTEP_OTHER_ACCESS_KEY_ID", access_key_id),
        ("LOCKSTEP_OTHER_SECRET_ACCESS_KEY", secret),
    ];
    let endpoint = &cluster.zones()[0].endpoint;
    pytest(cluster, &Pytest { script, endpoint, arguments, environment: &environment })
}

/// Creates resources with every kind of ciphertext, and returns calls that read them.
async fn create(client: &JsonClient) -> Result<Vec<Read>> {
    let text = BASE64_STANDARD.encode("recorded");
    let context = json!({"app": "shop"});
    let mut reads: Vec<(&str, &str, Value)> = Vec::new();
    let new_key = async |request: Value| -> Result<Value> {
        Ok(call(client, "kms", "CreateKey", &request).await?["KeyMetadata"]["KeyId"].take())
    };

    // Ciphertexts from before and after a rotation.
    let key = new_key(json!({"Description": "recorded"})).await?;
    let encrypt = json!({"KeyId": key, "Plaintext": text, "EncryptionContext": context});
    let previous = call(client, "kms", "Encrypt", &encrypt).await?;
    call(client, "kms", "RotateKeyOnDemand", &json!({"KeyId": key})).await?;
    for sealed in [previous, call(client, "kms", "Encrypt", &encrypt).await?] {
        let request = json!({"CiphertextBlob": sealed["CiphertextBlob"], "EncryptionContext": context});
        reads.push(("kms", "Decrypt", request));
    }

    // Signatures and a MAC.
    for (spec, algorithm) in
        [("RSA_2048", "RSASSA_PSS_SHA_256"), ("ECC_NIST_P256", "ECDSA_SHA_256"), ("ML_DSA_65", "ML_DSA_SHAKE_256")]
    {
        let key = new_key(json!({"KeySpec": spec, "KeyUsage": "SIGN_VERIFY"})).await?;
        let mut request = json!({"KeyId": key, "Message": text, "SigningAlgorithm": algorithm});
        request["Signature"] = call(client, "kms", "Sign", &request).await?["Signature"].take();
        reads.push(("kms", "Verify", request));
    }
    let key = new_key(json!({"KeySpec": "HMAC_256", "KeyUsage": "GENERATE_VERIFY_MAC"})).await?;
    reads.push(("kms", "GenerateMac", json!({"KeyId": key, "Message": text, "MacAlgorithm": "HMAC_SHA_256"})));

    // Encrypted parameters and secrets.
    for tier in ["Standard", "Advanced"] {
        let name = format!("/recorded/{tier}");
        let request = json!({"Name": name, "Value": "recorded", "Type": "SecureString", "Tier": tier});
        call(client, "ssm", "PutParameter", &request).await?;
        reads.push(("ssm", "GetParameterHistory", json!({"Name": name, "WithDecryption": true})));
    }
    for name in ["recorded/kept", DELETED] {
        let token = format!("the-first-version-of-{name}").replace('/', "-");
        let request = json!({"Name": name, "SecretString": "first", "ClientRequestToken": token});
        call(client, "secretsmanager", "CreateSecret", &request).await?;
    }
    let request = json!({"SecretId": "recorded/kept", "SecretBinary": text, "ClientRequestToken": "the-second-version-of-recorded-kept"});
    call(client, "secretsmanager", "PutSecretValue", &request).await?;
    for stage in ["AWSPREVIOUS", "AWSCURRENT"] {
        reads.push(("secretsmanager", "GetSecretValue", json!({"SecretId": "recorded/kept", "VersionStage": stage})));
    }

    // Record the responses that later versions have to give.
    let mut recorded = Vec::new();
    for (service, operation, request) in reads {
        let answer = call(client, service, operation, &request).await?;
        recorded.push(Read { service: service.to_owned(), operation: operation.to_owned(), request, answer });
    }
    Ok(recorded)
}
