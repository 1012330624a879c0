//! Shredding of deleted parameters, secrets and versions. The nodes' later disk keys must not show them in any file, old or new.

use super::{SOON, copy, seals};
use crate::canary::is_reserve;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use memchr::memmem;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use tests::chaos::leak::{files, read_each};
use tests::thief::DiskKeys;
use tests::{Dev, advance, lockstep, until};

const PARAMETER_VERSIONS: u8 = 49;
const SECRET_VERSIONS: u8 = 65;
const FIRST_VERSION: &str = "11111111111111111111111111111111";

/// A part of each stored value or ciphertext, by the name of its parameter or secret.
type Traces = BTreeMap<&'static str, Vec<u8>>;

#[tokio::test(flavor = "multi_thread")]
async fn shred_ends_deleted_parameters_secrets_and_versions() -> Result<()> {
    let dev = Dev::start()?;
    let client = dev.client()?;
    let data = dev.directory().join("data");
    let traces = create(&client, &data).await?;
    let copies = tests::scratch();
    copy(&data, copies.path())?;
    let readable = || find(&[&data, copies.path()], &disk_keys(&data)?, &traces);

    let delete_secret = async |request: Value| client.call("secretsmanager", "DeleteSecret", &request).await;
    delete_secret(json!({"SecretId": "expired", "RecoveryWindowInDays": 7})).await?;
    delete_secret(json!({"SecretId": "recoverable", "RecoveryWindowInDays": 30})).await?;
    advance(dev.endpoint()?, "8d").await?;
    delete_secret(json!({"SecretId": "forced", "ForceDeleteWithoutRecovery": true})).await?;
    let version = json!({"SecretId": "destroyed", "VersionId": FIRST_VERSION});
    client.call("secretsmanager", "DestroySecretVersion", &version).await?;
    client.call("ssm", "DeleteParameters", &json!({"Names": ["plain", "secure", "atomic"]})).await?;
    ensure!(readable()?.len() == traces.len(), "before the run, the thief finds only {:?}", readable()?);

    let node = data.join("us-east-1a").display().to_string();
    let report = lockstep(&["operator", "shred", "--node", &node, "--output", "json"])?;
    assert_eq!(readable()?, BTreeSet::from(["later", "recoverable"]));
    ensure!(report["values_shredded"] == true && report["overdue_secrets"] == 0, "{report}");
    ensure!(report["in_backups_until"].is_null(), "{report}");

    client.call("ssm", "DeleteParameter", &json!({"Name": "later"})).await?;
    await_scheduled_run(&dev, &node).await?;
    assert_eq!(readable()?, BTreeSet::from(["recoverable"]));

    let secret = json!({"SecretId": "recoverable"});
    client.call("secretsmanager", "RestoreSecret", &secret).await?;
    ensure!(client.call("secretsmanager", "GetSecretValue", &secret).await?["SecretString"] == "second");
    Ok(())
}

/// Lets less than four days pass after a deletion.
async fn await_scheduled_run(dev: &Dev, node: &str) -> Result<()> {
    let status = |field: &str| {
        let status = lockstep(&["status", "--local", "--node", node, "--output", "json"]).ok()?;
        status["nodes"][0].get(field).cloned()
    };
    until("the deletion is noted", SOON, || status("values_to_shred_since_ms")?.as_u64())?;
    let keyring = status("keyring_needed").context("a status")?;

    advance(dev.endpoint()?, "2d").await?;
    until("a run adds an epoch", SOON, || status("keyring_needed").filter(|version| *version != keyring))?;
    advance(dev.endpoint()?, "38h").await?;
    until("the value is shredded", SOON, || status("values_to_shred_since_ms").filter(Value::is_null)).map(drop)
}

/// Creates parameters and secrets with two versions each. Returns the traces of the first ones.
async fn create(client: &Client, data: &Path) -> Result<Traces> {
    let value = || hex::encode(crypto::random_bytes::<1024>());
    let mut traces = Traces::new();
    for (name, kind) in [("plain", "String"), ("secure", "SecureString"), ("later", "StringList")] {
        for value in [value(), "second".to_owned()] {
            let request = json!({"Name": name, "Type": kind, "Value": value, "Overwrite": true});
            client.call("ssm", "PutParameter", &request).await?;
        }
        traces.insert(name, trace(data, PARAMETER_VERSIONS, name)?);
    }

    for name in ["forced", "expired", "recoverable", "destroyed"] {
        let request = json!({"Name": name, "SecretString": value(), "ClientRequestToken": FIRST_VERSION});
        client.call("secretsmanager", "CreateSecret", &request).await?;
        traces.insert(name, trace(data, SECRET_VERSIONS, name)?);
        let request = json!({"SecretId": name, "SecretString": "second", "ClientRequestToken": "2".repeat(32)});
        client.call("secretsmanager", "PutSecretValue", &request).await?;
    }
    let label = json!({"SecretId": "destroyed", "VersionStage": "AWSPREVIOUS", "RemoveFromVersionId": FIRST_VERSION});
    client.call("secretsmanager", "UpdateSecretVersionStage", &label).await?;

    // The outcome of an atomic write is stored with its whole response.
    let atomic = value();
    let writes = json!({"Writes": [{"PutParameter": {"Name": "atomic", "Type": "String", "Value": atomic}}]});
    client.call("lockstep", "WriteValues", &writes).await?;
    traces.insert("atomic", atomic.into_bytes());
    Ok(traces)
}

/// Bytes from the middle of a version's row, most of which is its value or ciphertext.
fn trace(data: &Path, table: u8, name: &str) -> Result<Vec<u8>> {
    let keys = disk_keys(data)?;
    let is_wanted = |key: &[u8]| key.first() == Some(&table) && memmem::find(key, name.as_bytes()).is_some();
    let read = |path: &PathBuf| keys.pairs(path, &std::fs::read(path).unwrap_or_default());
    let row = until("a node has stored the version", SOON, || {
        files(data).ok()?.iter().filter(|path| !is_reserve(path)).flat_map(read).find(|pair| is_wanted(&pair.key))
    })?;
    Ok(row.value[row.value.len() / 2..][..32].to_vec())
}

fn disk_keys(data: &Path) -> Result<DiskKeys> {
    let files = files(data)?;
    DiskKeys::open(&files, &seals(&files)?)
}

/// The names of the traces that are in any file.
fn find(directories: &[&Path], keys: &DiskKeys, traces: &Traces) -> Result<BTreeSet<&'static str>> {
    let mut names = BTreeSet::new();
    for directory in directories {
        read_each(directory, |path, bytes| {
            let contents = if is_reserve(path) { Vec::new() } else { keys.contents(path, bytes) };
            names.extend(traces.keys().copied().filter(|name| memmem::find(&contents, &traces[name]).is_some()));
        })?;
    }
    Ok(names)
}
