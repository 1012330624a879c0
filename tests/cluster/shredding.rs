//! Crypto-shredding. A thief copies every file and seal of every node, before a key is deleted and after it was shredded.
//! The later keyrings and backup keys must not decrypt that key in either copy.

mod values;

use crate::canary::is_reserve;
use anyhow::{Context, Result, ensure};
use crypto::{DevSeal, KeyIdentity, RecordOwner, Vault, open_backup_keys, wrapped_backup_keys};
use memchr::memmem;
use prost::Message as _;
use proto::kms::v1::{CreateKeyRequest, DecryptRequest, EncryptRequest, ScheduleKeyDeletionRequest};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use tests::chaos::leak::{files, read_unless_deleted};
use tests::thief::{self, DiskKeys, cluster_id, root_seals};
use tests::{Dev, advance, lockstep, program, until};

const SOON: Duration = Duration::from_secs(120);
/// The beginning of an object with the keys of backups.
const BACKUP_KEYS_MAGIC: &[u8] = b"LSKB";

#[tokio::test(flavor = "multi_thread")]
async fn a_shredded_key_cannot_be_decrypted_with_all_files_and_seals() -> Result<()> {
    let mut dev = with_backups()?;
    let client = dev.client()?;
    let data = dev.directory().join("data");
    let deleted_key = create_key(&client).await?;
    let kept = create_key(&client).await?;
    let request =
        EncryptRequest { key_id: Some(kept.clone()), plaintext: Some(b"x".as_slice().into()), ..Default::default() };
    let blob = client.kms().encrypt(request).await?.into_inner().ciphertext_blob;
    let node = |number: usize| data.join(format!("us-east-1{}", ["a", "b", "c"][number])).display().to_string();
    lockstep(&["operator", "backup", "now", "--node", &node(0), "--output", "json"])?;

    // The positive control: before the deletion, the keyrings of both the nodes and the backup decrypt the key.
    let copies = tests::scratch();
    let before = copy(&data, &copies.path().join("before"))?;
    let vaults = keyrings(&before)?;
    let by_backup = backups(&before, &before)?;
    ensure!(count_decryptable(&before, &vaults, &deleted_key)? > 0, "the thief finds no key at all");
    ensure!(count_decryptable(&before, &by_backup, &deleted_key)? > 0, "the thief finds no key by a backup");

    // A node is away while the key is deleted.
    let away = (dev.wait_leader()? + 1) % 3;
    dev.kill(away)?;
    let request = ScheduleKeyDeletionRequest { key_id: Some(deleted_key.clone()), pending_window_in_days: Some(7) };
    client.kms().schedule_key_deletion(request).await?;
    advance(&dev.zone_endpoint((away + 1) % 3)?, "8d").await?;
    let node = &node((away + 1) % 3);
    let listed = || {
        let listed = lockstep(&["operator", "crypto-inventory", "--node", node, "--output", "json"])?;
        let keys = listed["keys"].as_array().cloned().unwrap_or_default();
        keys.into_iter().find(|key| key["arn"] == deleted_key).context("the key is listed")
    };
    let deleted = listed()?;
    ensure!(deleted["state"] == "Deleted" && deleted["shredded_at"].is_null(), "{deleted}");

    // Shredding cannot finish until that node returns, because it still has the old epoch.
    let words = ["operator", "shred", "--node", node, "--output", "json"];
    let mut shred = Command::new(program()).args(words).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let others_are_done = || {
        let status = lockstep(&["status", "--local", "--node", node, "--output", "json"]).ok()?;
        // `keyring_needed` is the version of the committed keyring.
        (status["nodes"][0]["keyring_needed"].as_u64() >= Some(3)).then_some(())
    };
    until("the others have a keyring without the epoch", SOON, others_are_done)?;
    ensure!(shred.try_wait()?.is_none(), "the node that is away can still open the key");

    dev.revive(away)?;
    let ended = until("every node has it", SOON, || shred.try_wait().ok()?)?;
    ensure!(ended.success(), "the run failed");
    let report: serde_json::Value = serde_json::from_slice(&shred.wait_with_output()?.stdout)?;
    ensure!(report["in_backups_until"].is_string(), "{report}");
    let shredded = listed()?;
    ensure!(shredded["shredded_at"].is_string() && shredded["in_backups_until"].is_string(), "{shredded}");

    // The last backup from before the run expires, and its key is shredded.
    advance(&dev.zone_endpoint((away + 1) % 3)?, "8d").await?;
    let is_gone = || {
        lockstep(&["operator", "shred", "--node", node, "--output", "json"]).ok()?;
        listed().ok()?["in_backups_until"].is_null().then_some(())
    };
    until("no backup has the key", SOON, is_gone)?;
    lockstep(&["operator", "backup", "now", "--node", node, "--output", "json"])?;

    // The thief tries the present keyrings and backup keys on both copies. Only the key that was kept decrypts.
    let after = copy(&data, &copies.path().join("after"))?;
    let stolen = [before, after.clone()].concat();
    let mut vaults = keyrings(&after)?;
    let by_backup = backups(&after, &stolen)?;
    ensure!(count_decryptable(&stolen, &by_backup, &kept)? > 0, "no backup opens");
    vaults.extend(by_backup);
    ensure!(count_decryptable(&stolen, &vaults, &kept)? > 0, "the thief's tool opens nothing at all");
    ensure!(count_decryptable(&stolen, &vaults, &deleted_key)? == 0, "a shredded key was opened");

    // That key also still works for clients.
    let decrypted = client.kms().decrypt(DecryptRequest { ciphertext_blob: blob, ..Default::default() }).await?;
    ensure!(decrypted.into_inner().plaintext.as_deref() == Some(b"x".as_slice()));
    save_beside_a_backup_that_cannot_be_deleted(&dev, node).await
}

/// Checks that expired backups with damaged manifests block no new backup, and that every node keeps its backup keys.
async fn save_beside_a_backup_that_cannot_be_deleted(dev: &Dev, node: &str) -> Result<()> {
    let objects = |directory: &str| {
        let files = tests::chaos::leak::files(&dev.directory().join("data/buckets"))?;
        let is_in = |path: &PathBuf| path.parent().is_some_and(|parent| parent.ends_with(directory));
        Ok::<Vec<PathBuf>, anyhow::Error>(files.into_iter().filter(is_in).collect())
    };
    objects("backups")?.iter().try_for_each(|manifest| tests::data_files::flip(manifest, 2, 0))?;
    advance(&dev.zone_endpoint(dev.wait_leader()?)?, "7d").await?;
    for _ in 0..2 {
        lockstep(&["operator", "backup", "now", "--node", node, "--output", "json"])?;
        let keys = objects("keys")?.len();
        ensure!(keys >= 3, "{keys} nodes can open the backups");
    }
    Ok(())
}

/// A cluster with scheduled backups to a directory that its nodes share.
fn with_backups() -> Result<Dev> {
    let mut dev = Dev::start()?;
    let buckets = dev.directory().join("data/buckets");
    for zone in ["a", "b", "c"] {
        let config = dev.directory().join(format!("data/us-east-1{zone}.toml"));
        let text = std::fs::read_to_string(&config)?;
        std::fs::write(&config, format!("buckets = {buckets:?}\n{text}\n[backup]\nbucket = \"backups\"\n"))?;
    }
    dev.restart()?;
    Ok(dev)
}

/// The beginning of the manifest of a backup, as `proto/state/lockstep/node/v1/backup.proto` has it.
#[derive(Clone, PartialEq, prost::Message)]
struct Manifest {
    #[prost(bytes = "vec", tag = "2")]
    keyring: Vec<u8>,
}

/// Returns the keyrings of the backups in `stolen` that can be decrypted with the seals and backup keys in `files`.
fn backups(files: &[PathBuf], stolen: &[PathBuf]) -> Result<Vec<Vault>> {
    let cluster_id = cluster_id(files)?;
    let seals = seals(files)?;

    // The seals decrypt the backup keys.
    let mut keys = Vec::new();
    for path in files {
        let Some(sealed) = read_unless_deleted(path)?.filter(|bytes| bytes.starts_with(BACKUP_KEYS_MAGIC)) else {
            continue;
        };
        for seal in root_seals(&seals, wrapped_backup_keys(&sealed))? {
            keys.extend(open_backup_keys(&seal, &sealed).unwrap_or_default());
        }
    }

    // A backup key decrypts a manifest, which contains a keyring.
    let mut vaults = Vec::new();
    for path in stolen.iter().filter(|path| path.parent().is_some_and(|directory| directory.ends_with("backups"))) {
        let name = format!("backups/{}", path.file_name().context("a name")?.to_string_lossy());
        let Some(object) = read_unless_deleted(path)? else { continue };
        for (_, key) in &keys {
            let Ok(manifest) = key.decrypt(&name, &object) else { continue };
            let manifest = Manifest::decode(manifest.expose_secret())?;
            vaults.push(Vault::of_sealed_keyring(key, "us-east-1", &cluster_id, &manifest.keyring)?);
        }
    }
    ensure!(!vaults.is_empty(), "no backup opens");
    Ok(vaults)
}

async fn create_key(client: &client::Client) -> Result<String> {
    let created = client.kms().create_key(CreateKeyRequest::default()).await?.into_inner();
    created.key_metadata.and_then(|metadata| metadata.arn).context("an ARN")
}

/// Copies all files. Returns their paths.
fn copy(data: &Path, to: &Path) -> Result<Vec<PathBuf>> {
    for path in files(data)?.into_iter().filter(|path| !is_reserve(path)) {
        let place = to.join(path.strip_prefix(data)?);
        std::fs::create_dir_all(place.parent().context("a folder")?)?;
        // The nodes delete files meanwhile.
        if let Err(error) = std::fs::copy(&path, &place) {
            ensure!(error.kind() == ErrorKind::NotFound, "failed to copy {}: {error}", path.display());
        }
    }
    files(to)
}

fn seals(files: &[PathBuf]) -> Result<Vec<DevSeal>> {
    let sealed = files.iter().filter(|path| path.ends_with("dev-seal.INSECURE")).filter_map(|path| path.parent());
    Ok(sealed.map(|directory| DevSeal::open(directory, true)).collect::<Result<_, _>>()?)
}

/// Tries to decrypt every keyring among the files with every seal.
fn keyrings(files: &[PathBuf]) -> Result<Vec<Vault>> {
    let vaults = thief::keyrings(files, &seals(files)?, "us-east-1")?;
    ensure!(vaults.len() >= 3, "{} keyrings open", vaults.len());
    Ok(vaults)
}

/// Tries every offset of every file as the key's sealed material. Returns how many decrypt.
fn count_decryptable(files: &[PathBuf], vaults: &[Vault], arn: &str) -> Result<usize> {
    let (account, key_id) = arn.split(':').nth(4).zip(arn.rsplit('/').next()).context("an ARN")?;
    let owner = KeyIdentity {
        partition: "aws".to_owned(),
        region: "us-east-1".to_owned(),
        account: account.to_owned(),
        key_id: key_id.to_owned(),
        material_version: 1,
    };
    // A new record for the same key shows the length and the first bytes to search for.
    let sample = vaults[0].new_key_material(&owner)?;
    let owner = RecordOwner::KeyMaterial(owner);

    // With the disk keys of every copy, only the retirement of the epochs protects the key.
    let disk_keys = DiskKeys::open(files, &seals(files)?)?;
    let mut count = 0;
    for path in files {
        let bytes = disk_keys.contents(path, std::fs::read(path)?);
        // Format and bucket are the same in all records of a key. The zeros are the high bytes of a small epoch.
        let beginning = [sample[0], sample[1], 0, 0, 0];
        let records = memmem::find_iter(&bytes, &beginning).filter_map(|at| bytes.get(at..at + sample.len()));
        for record in records {
            // `reseal` succeeds only if the vault can decrypt the record.
            count += vaults.iter().filter(|vault| vault.reseal(&owner, record).is_ok()).count();
        }
    }
    Ok(count)
}
