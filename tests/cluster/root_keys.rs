//! `lockstep operator shred` replaces the root keys: those from before open nothing that is written afterwards.

use anyhow::{Context, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use crypto::{BackupKey, KeyFileSeal, KeyringFile, RootSeal, Seal, SharesKey, TransferSecret, Vault, open_backup_keys};
use prost::Message;
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;
use std::time::Duration;
use tests::chaos::leak::files;
use tests::thief::DiskKeys;
use tests::{Cluster, Options, Process, program, thief, until};

const SOON: Duration = Duration::from_secs(90);
/// The number of the table of membership keys.
const MEMBERSHIP_KEYS: u8 = 233;

#[derive(Message)]
struct MembershipKey {
    #[prost(uint64, tag = "1")]
    number: u64,
    #[prost(bytes, tag = "2")]
    sealed: Vec<u8>,
}

#[derive(Message)]
struct Catalogue {
    #[prost(message, repeated, tag = "1")]
    backups: Vec<Backup>,
}

#[derive(Message)]
struct Backup {
    #[prost(uint64, tag = "1")]
    saved_at: u64,
    #[prost(bytes, tag = "3")]
    key_wrapped: Vec<u8>,
}

#[tokio::test(flavor = "multi_thread")]
async fn root_keys_from_old_tickets_open_no_new_backup() -> Result<()> {
    let (set, shares) = SharesKey::split(2, 3)?;
    let shares = [set.combine(&shares[..2])?];
    let seals = format!("[[seal]]\nkind = \"shares\"\npublic_key = \"{set}\"\n[[seal]]\nkind = \"peers\"\n");
    let mut cluster = Cluster::start_with(Options { seals: Some(seals), backups: true, ..Options::default() })?;
    let client = cluster.client_at(0);
    let key = client.call("kms", "CreateKey", &json!({})).await?["KeyMetadata"]["KeyId"].take();
    let encrypted = client.call("kms", "Encrypt", &json!({"KeyId": key, "Plaintext": "a2VwdA=="})).await?;
    client.call("ssm", "PutParameter", &json!({"Name": "/db", "Type": "SecureString", "Value": "kept"})).await?;
    let old_backup = cluster.operator(0, &["backup", "now"])?;
    let old_file = cluster.directory().join("old.snapshot").display().to_string();
    cluster.operator(0, &["snapshot", "save", &old_file])?;

    // The keyring of node 2 opens the tickets of the others, and their root keys open the backups.
    let stolen_keyring = keyring(&cluster, 2, &root_key(&cluster, 2, &shares)?)?;
    let mut old_roots = Vec::new();
    for number in 0..2 {
        let root = until("a ticket", SOON, || open_ticket(&cluster, number, &stolen_keyring).ok())?;
        until("the keys of backups", SOON, || backup_count(&cluster, number, &root).ok().filter(|count| *count > 0))?;
        old_roots.push(root);
    }
    let old_identity = identity(&cluster, 0)?;

    cluster.operator(0, &["remove", &cluster.status(2)?.id.to_string()])?;
    cluster.retire(2);

    // The removal brings a new membership key, but under the old keyring.
    cluster.operator(0, &["backup", "now"])?;
    let old_disk_keys = DiskKeys::open(&[file(&cluster, 0, "identity.json")], &shares)?;
    let old_membership_keys = until("the membership key opens the catalogue", SOON, || {
        let keys = membership_keys(&cluster, &old_disk_keys, &stolen_keyring).ok()?;
        opens_catalogue(&cluster, &keys).ok()?.then_some(keys)
    })?;

    let shredded = cluster.operator(0, &["shred"])?;
    cluster.operator(0, &["backup", "now"])?;

    for (number, old_root) in old_roots.iter().enumerate() {
        let root = root_key(&cluster, number, &shares)?;
        until("the keys of the backups", SOON, || {
            backup_count(&cluster, number, &root).ok().filter(|count| *count > 2)
        })?;
        ensure!(backup_count(&cluster, number, old_root).is_err(), "an old root key opens the new backup");
        ensure!(keyring(&cluster, number, old_root).is_err(), "an old root key opens the new keyring");

        let new_keyring = keyring(&cluster, number, &root)?;
        until("a new ticket", SOON, || open_ticket(&cluster, number, &new_keyring).ok())?;
        ensure!(open_ticket(&cluster, number, &stolen_keyring).is_err(), "the old keyring opens a new ticket");
    }
    ensure!(identity(&cluster, 0)?["certificate"] != old_identity["certificate"], "the node has its old key");
    ensure!(!opens_catalogue(&cluster, &old_membership_keys)?, "an old membership key opens the new backup");
    let new_keyring = keyring(&cluster, 0, &root_key(&cluster, 0, &shares)?)?;
    ensure!(membership_keys(&cluster, &old_disk_keys, &new_keyring)?.is_empty(), "the old disk key opens rows");
    ensure!(shredded["root_keys_replaced"] == true, "{shredded}");

    // Nobody enters shares: the peer unseals the node, which still opens what it saved before.
    cluster.kill(0)?;
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    let client = cluster.client_at(0);
    client.call("kms", "ScheduleKeyDeletion", &json!({"KeyId": key})).await?;
    client.call("ssm", "DeleteParameter", &json!({"Name": "/db"})).await?;
    cluster.operator(0, &["restore", "--key", key.as_str().context("a key id")?, "--from", &old_file])?;
    let saved_at = old_backup["saved_at"].as_str().context("a time")?;
    cluster.operator(0, &["restore", "--parameter", "/db", "--at", saved_at])?;

    client.call("kms", "EnableKey", &json!({"KeyId": key})).await?;
    let decrypted = client.call("kms", "Decrypt", &json!({"CiphertextBlob": encrypted["CiphertextBlob"]})).await?;
    assert_eq!(decrypted["Plaintext"], "a2VwdA==");
    let read = client.call("ssm", "GetParameter", &json!({"Name": "/db", "WithDecryption": true})).await?;
    assert_eq!(read["Parameter"]["Value"], "kept");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replacement_rejects_a_broken_seal_and_waits_for_nodes_that_are_down() -> Result<()> {
    const DOWN: usize = 2;
    const REBUILT: usize = 3;

    let mut cluster = Cluster::start_with(Options { read_replicas: 1, ..Options::default() })?;
    let seals = cluster.zones().iter().map(|zone| KeyFileSeal::open(&zone.seal)).collect::<Result<Vec<_>, _>>()?;
    let second_key = cluster.directory().join("second.key");
    KeyFileSeal::make(&second_key)?;
    add_seal(&cluster, DOWN, &format!("kind = \"file\"\npath = {second_key:?}"))?;
    add_seal(&cluster, 0, "kind = \"peers\"")?;
    let old_roots = (0..4).map(|number| root_key(&cluster, number, &seals)).collect::<Result<Vec<_>>>()?;
    let old_keyring = keyring(&cluster, 0, &old_roots[0])?;

    // Nobody has a copy of the key that is in this file now, so no root key may depend on it.
    let right_key = fs::read(&second_key)?;
    fs::write(&second_key, [9; 32])?;
    let rejected = cluster.operator(0, &["shred"]).err().context("a broken seal is ignored")?;
    ensure!(format!("{rejected:#}").contains("cannot replace the root key of zone-c"), "{rejected:#}");
    keyring(&cluster, 0, &old_roots[0]).context("a rejected command has changed the node")?;

    cluster.make_leader(0)?;
    cluster.kill(DOWN)?;
    cluster.kill(REBUILT)?;
    let argv = [program(), "operator".into(), "shred".into(), "--node".into(), cluster.zones()[0].data.clone()];
    let output = cluster.directory().join("shred.txt");
    let mut shred = Process::start(&argv.map(|word| word.display().to_string()), &[], &output)?;
    wait_for_log(&cluster, 0, "renewed the node's certificate")?;
    ensure!(open_ticket(&cluster, 0, &old_keyring).is_err(), "the new root key is under the old epoch");

    // The run adds an epoch and drops the old one without the nodes that are down, but does not end.
    until("the new keyring", SOON, || cluster.document(0).ok().filter(|status| status["keyring_needed"] == 3))?;
    cluster.run(DOWN)?;
    // Its tables follow the new epoch, so it must not wait for the broken seal.
    let log = wait_for_log(&cluster, DOWN, "fetched the keyring from a peer")?;
    ensure!(log.contains("replaced the node's root key"), "the new keyring was stored under the old root key");
    cluster.wait_ready(DOWN)?;
    ensure!(
        cluster.document(DOWN)?["warning"].to_string().contains("seal migrate"),
        "the node does not report its seal"
    );
    ensure!(shred.is_running(), "{}", fs::read_to_string(&output)?);

    fs::write(&second_key, right_key)?;
    cluster.operator(DOWN, &["seal", "migrate", "--config", &cluster.zones()[DOWN].config.display().to_string()])?;

    fs::remove_dir_all(file(&cluster, REBUILT, "db"))?;
    cluster.run(REBUILT)?;
    until("the rebuild", SOON, || cluster.operator(REBUILT, &["rebuild"]).ok())?;
    ensure!(until("the run ends", SOON, || shred.exit())?.success(), "{}", fs::read_to_string(&output)?);

    for (number, old_root) in old_roots.iter().enumerate() {
        ensure!(keyring(&cluster, number, old_root).is_err(), "the old root key opens node {number}");
        keyring(&cluster, number, &root_key(&cluster, number, &seals)?)?;
    }
    keyring(&cluster, DOWN, &root_key(&cluster, DOWN, &[KeyFileSeal::open(&second_key)?])?)
        .context("the repaired seal")?;
    until("the problem ends", SOON, || (!cluster.document(DOWN).ok()?.to_string().contains("root key")).then_some(()))
}

fn add_seal(cluster: &Cluster, number: usize, seal: &str) -> Result<()> {
    let config = cluster.zones()[number].config.display().to_string();
    fs::write(&config, fs::read_to_string(&config)?.replace("[seal]", &format!("[[seal]]\n{seal}\n[[seal]]")))?;
    cluster.operator(number, &["seal", "migrate", "--config", &config]).map(drop)
}

fn file(cluster: &Cluster, number: usize, name: &str) -> PathBuf {
    cluster.zones()[number].data.join(name)
}

fn identity(cluster: &Cluster, number: usize) -> Result<Value> {
    Ok(serde_json::from_slice(&fs::read(file(cluster, number, "identity.json"))?)?)
}

fn cluster_id(cluster: &Cluster) -> Result<String> {
    thief::cluster_id(&[file(cluster, 0, "identity.json")])
}

/// The node's current root key.
fn root_key(cluster: &Cluster, number: usize, seals: &[impl Seal]) -> Result<RootSeal> {
    let wrapped = BASE64_STANDARD.decode(identity(cluster, number)?["key_wrapped"].as_str().context("a key")?)?;
    thief::root_seals(seals, Some(&wrapped))?.pop().context("no seal opens the node")
}

fn keyring(cluster: &Cluster, number: usize, root: &RootSeal) -> Result<Vault> {
    let path = file(cluster, number, "keyring");
    let vault = Vault::locked();
    vault.load(root, &KeyringFile { path, region: cluster.region().to_owned(), cluster_id: cluster_id(cluster)? })?;
    Ok(vault)
}

/// The root key in the node's ticket.
fn open_ticket(cluster: &Cluster, number: usize, keyring: &Vault) -> Result<RootSeal> {
    let name = format!("{}.{}.lockstep", identity(cluster, number)?["node_id"], cluster_id(cluster)?);
    let ticket = keyring.open_ticket(&name, &fs::read(file(cluster, number, "unseal.ticket"))?)?;
    let (secret, request) = TransferSecret::new()?;
    Ok(RootSeal::new(secret.open_root_key(&ticket.reply(&request)?)?, &[], Vec::new())?)
}

/// The number of backups whose keys `root` decrypts in the node's object.
fn backup_count(cluster: &Cluster, number: usize, root: &RootSeal) -> Result<usize> {
    Ok(open_backup_keys(root, &keys_object(cluster, &cluster.zones()[number].name)?)?.len())
}

fn keys_object(cluster: &Cluster, name: &str) -> Result<Vec<u8>> {
    let objects = files(&cluster.directory().join("buckets/backups"))?;
    let object = objects.iter().find(|path| path.ends_with(format!("keys/{name}"))).context("an object with keys")?;
    Ok(fs::read(object)?)
}

/// The membership keys in the database of node 0 that these keys decrypt.
fn membership_keys(cluster: &Cluster, disk_keys: &DiskKeys, keyring: &Vault) -> Result<Vec<BackupKey>> {
    let mut keys = Vec::new();
    for path in files(&file(cluster, 0, "db"))? {
        // The node may delete files meanwhile.
        let pairs = disk_keys.pairs(&path, &fs::read(&path).unwrap_or_default());
        for pair in pairs.iter().filter(|pair| pair.key.first() == Some(&MEMBERSHIP_KEYS)) {
            let row = MembershipKey::decode(pair.value.as_slice()).unwrap_or_default();
            keys.extend(keyring.open_backup_key(row.number, &row.sealed).ok());
        }
    }
    Ok(keys)
}

/// True if one of these keys decrypts the last backup's key in the catalogue.
fn opens_catalogue(cluster: &Cluster, keys: &[BackupKey]) -> Result<bool> {
    let catalogue = Catalogue::decode(keys_object(cluster, "_catalogue")?.as_slice())?;
    let last = catalogue.backups.last().context("a backup")?;
    Ok(keys.iter().any(|key| key.unwrap_key(&format!("backups/{}", last.saved_at), &last.key_wrapped).is_ok()))
}

/// Waits for a message, and returns the log before it.
fn wait_for_log(cluster: &Cluster, number: usize, message: &str) -> Result<String> {
    until(message, SOON, || {
        let log = fs::read_to_string(&cluster.zones()[number].log).ok()?;
        Some(log.split_once(message)?.0.to_owned())
    })
}
