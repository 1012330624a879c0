//! Opens a node's seal and vault as configured.
//!
//! The secrets on the node's disk are encrypted under its root key. Each configured seal wraps the root key, and decrypts it after a
//! restart ([`RootSeal`]). The other nodes can decrypt it, too: [`ticket`].
//!
//! A stanza is the root key as one seal has wrapped it. Each encrypted secret carries its stanzas.

use crate::identity::Identity;
use crypto::{
    CryptoError, DevSeal, GeneratedKeySeal, KeyFileSeal, KeyringFile, RootKey, RootSeal, Seal, SharesKey, Stanza,
    Vault, stanzas,
};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_config::{Config, SealConfig, Seals};
use node_disk::DataDirectory;
use std::path::Path;
use std::sync::Arc;

mod kms;
mod opener;
mod replacement;
mod shares;
mod status;
pub mod ticket;

pub use opener::{FileOpener, OpenError};
pub use replacement::{FailingSeal, NextRootKey};
pub use shares::{GivenShares, Progress};
pub use status::standing;

/// The reason why a seal cannot unseal the node, if only its configuration has it.
const NOT_MIGRATED: &str =
    "the node's secrets have no such seal: use lockstep operator seal migrate once the node runs";

/// See [`Vault::unsealed_for_tests`].
const SEALING_OFF: &str = "LOCKSTEP_TEST_SEALING_OFF";

/// Why one seal did not wrap or decrypt a root key. The messages are for the operator.
#[derive(Debug, thiserror::Error)]
enum SealError {
    #[error("{}", NOT_MIGRATED)]
    NotMigrated,
    #[error("it is not in the configuration")]
    NotConfigured,
    #[error("the node's secrets were sealed with another key")]
    WrongKey,
    #[error("a node returned another key")]
    WrongKeyFromPeer,
    #[error("it needs people")]
    NeedsShares,
    #[error("it wraps nothing")]
    CannotWrap,
    #[error("it opens nothing")]
    CannotUnwrap,
    #[error("it encrypts, but does not decrypt: {0}")]
    EncryptsOnly(Box<Self>),
    #[error(transparent)]
    Kms(#[from] kms::KmsSealError),
    #[error(transparent)]
    Ticket(#[from] ticket::RedeemError),
    /// The message of the key file or the HSM.
    #[error("{0}")]
    Backend(String),
    #[error("{0}")]
    Crypto(#[from] CryptoError),
}

impl SealError {
    fn of_decryption(cause: CryptoError) -> Self {
        match cause {
            CryptoError::Damaged => Self::WrongKey,
            cause => Self::Crypto(cause),
        }
    }
}

/// Creates the key file of a seal, with mode 0600. Never replaces one.
///
/// # Errors
/// [`NodeError::File`]
pub fn make_seal_key(path: &Path) -> Result<(), NodeError> {
    KeyFileSeal::make(path).map_err(|cause| match cause {
        CryptoError::File { kind, .. } => NodeError::file("cannot make", path)(kind.into()),
        cause => NodeError::crypto("making the seal's key")(cause),
    })
}

/// Loads the key file of a seal.
///
/// # Errors
/// [`NodeError::DataDirectory`], with what to do.
pub fn open_key_file(path: &Path) -> Result<KeyFileSeal, NodeError> {
    KeyFileSeal::open(path)
        .map_err(|cause| NodeError::DataDirectory { path: path.to_owned(), reason: cause.to_string() })
}

/// Opens the seal of a node with the secrets in its data directory. A node without any gets a new root key. `dev` is true for a dev
/// cluster; the dev seal protects nothing and is allowed only there.
///
/// # Errors
/// [`NodeError::Sealed`] when no seal decrypts the root key yet. [`NodeError::Refused`] for a dev seal elsewhere, and
/// [`NodeError::Crypto`] when the only seal cannot be used.
pub fn open<'a>(
    config: &'a Config,
    directory: &'a DataDirectory,
    dev: bool,
    shares: &'a GivenShares,
) -> BoxFuture<'a, Result<Arc<RootSeal>, NodeError>> {
    Box::pin(async move {
        reject_dev_seal(config, dev)?;
        if let Some(open) = shares.open() {
            return Ok(open);
        }

        let direct = direct_seals(config)?;
        let identity = Identity::read(&directory.identity()).ok().flatten();
        let mut roots: Vec<(Vec<Stanza>, RootKey)> = Vec::new();
        let secrets = secrets(directory, identity.as_ref());
        for secret in &secrets {
            let Some(file_stanzas) = stanzas(secret) else { continue };
            if roots.iter().any(|(known, _)| *known == file_stanzas) {
                continue;
            }
            match open_root(config, shares, &file_stanzas, identity.as_ref()).await {
                Ok(root) => roots.push((file_stanzas, root)),
                Err(cause) if roots.is_empty() => return Err(cause),
                // After an interrupted change of the seals, the identity's root key decrypts the file.
                Err(cause) => tracing::warn!(%cause, "a file of this node has other seals than its identity"),
            }
        }

        // Secrets of format 1 have no stanzas: only a key file decrypts them.
        let is_format_1 = roots.is_empty() && !secrets.is_empty();
        if is_format_1 && direct.is_empty() && !is_configured(&config.seal, "file") {
            return Err(NodeError::Sealed(unconfigured("file")));
        }

        let mut roots = roots.into_iter();
        let Some((root_stanzas, root)) = roots.next() else { return new(config, dev).await };
        let seal = RootSeal::new(root, &root_stanzas, direct).map_err(NodeError::crypto("opening the seal"))?;
        for (_, previous_root) in roots {
            seal.add_previous(previous_root);
        }
        // The seals open the files under those keys too, so the node starts without them.
        if let Err(cause) = replacement::load_previous_keys(&seal, config, shares).await {
            tracing::warn!(%cause, "failed to decrypt the node's previous root keys");
        }
        Ok(Arc::new(seal))
    })
}

/// The seal of a new node.
///
/// # Errors
/// As [`open`], and when one of the seals cannot be used.
pub fn new(config: &Config, dev: bool) -> BoxFuture<'_, Result<Arc<RootSeal>, NodeError>> {
    Box::pin(async move {
        reject_dev_seal(config, dev)?;
        let direct = direct_seals(config)?;
        let root = RootKey::generate();
        let stanzas = wrap_all(&config.seal, &config.data_dir, &root).await?;
        Ok(Arc::new(RootSeal::new(root, &stanzas, direct).map_err(NodeError::crypto("making the seal"))?))
    })
}

/// Has each seal wrap a root key.
///
/// # Errors
/// When one of the seals cannot be used.
pub fn wrap_all<'a>(
    seals: &'a Seals,
    data_dir: &'a Path,
    root: &'a RootKey,
) -> BoxFuture<'a, Result<Vec<Stanza>, NodeError>> {
    Box::pin(async move {
        let mut stanzas = Vec::new();
        for seal in seals.iter().filter(|seal| **seal != SealConfig::Peers) {
            let wrapped = wrap(seal, data_dir, root).await;
            stanzas.push(wrapped.map_err(|cause| NodeError::Refused(format!("the seal {}: {cause}", seal.kind())))?);
        }
        Ok(stanzas)
    })
}

/// The sets of shares that unseal this node: those on its disk, and those of its configuration.
pub fn shares_keys(config: &Config, directory: &DataDirectory) -> Vec<SharesKey> {
    let identity = Identity::read(&directory.identity()).ok().flatten();
    let held = secrets(directory, identity.as_ref()).into_iter().filter_map(|secret| stanzas(&secret)).flatten();
    held.filter_map(|stanza| shares_key(&stanza)).chain(config.seal.shares_keys()).collect()
}

/// The set of shares that a stanza is for.
pub fn shares_key(stanza: &Stanza) -> Option<SharesKey> {
    std::str::from_utf8(&stanza.detail).ok()?.parse().ok()
}

/// Rejects the dev seal outside of dev clusters.
pub fn reject_dev_seal(config: &Config, dev: bool) -> Result<(), NodeError> {
    if dev || config.seal != SealConfig::Dev {
        return Ok(());
    }
    let reason = "the seal `dev` protects nothing and is for dev clusters; configure [seal] kind = \"file\"";
    Err(NodeError::Refused(reason.to_owned()))
}

/// The seals whose key is a file. They decrypt secrets of format 1 directly, without a root key.
/// An unreadable key file is an error only if it is the node's only seal.
fn direct_seals(config: &Config) -> Result<Vec<Box<dyn Seal>>, NodeError> {
    let mut direct: Vec<Box<dyn Seal>> = Vec::new();
    for seal in config.seal.iter() {
        match key_file_seal(seal, &config.data_dir) {
            Ok(seal) => direct.extend(seal),
            Err(cause) if config.seal == *seal => return Err(cause),
            Err(cause) => tracing::warn!(%cause, seal = seal.kind(), "failed to use one of the node's seals"),
        }
    }
    Ok(direct)
}

fn key_file_seal(seal: &SealConfig, data_dir: &Path) -> Result<Option<Box<dyn Seal>>, NodeError> {
    Ok(match seal {
        SealConfig::Dev => {
            Some(Box::new(DevSeal::open(data_dir, true).map_err(NodeError::crypto("opening the dev seal"))?))
        }
        SealConfig::File { path } => Some(Box::new(open_key_file(path)?)),
        _ => None,
    })
}

/// The wrapped secrets on the node's disk, the identity's first: nothing works without it.
fn secrets(directory: &DataDirectory, identity: Option<&Identity>) -> Vec<Vec<u8>> {
    let keyring_file = std::fs::read(directory.keyring()).ok();
    let keyring_key = keyring_file.and_then(|bytes| Some(KeyringFile::wrapped_key(&bytes)?.to_vec()));
    let identity_key = identity.map(|identity| identity.key_wrapped.clone());
    let joining_key = std::fs::read(directory.joining_key()).ok();
    [identity_key, joining_key, keyring_key].into_iter().flatten().collect()
}

/// Decrypts a root key with the first seal that does.
async fn open_root(
    config: &Config,
    shares: &GivenShares,
    stanzas: &[Stanza],
    identity: Option<&Identity>,
) -> Result<RootKey, NodeError> {
    let mut reasons = Vec::new();
    for seal in config.seal.iter() {
        let opened = match (seal, identity) {
            (SealConfig::Peers, None) | (SealConfig::Shares { .. }, _) => continue,
            (SealConfig::Peers, Some(identity)) => fetch_root_from_peers(config, stanzas, identity).await,
            (seal, _) => unwrap(seal, &config.data_dir, stanzas).await,
        };
        match opened {
            Ok(root) => {
                tracing::info!(seal = seal.kind(), "unsealed the node");
                return Ok(root);
            }
            Err(cause) => reasons.push(format!("{}: {cause}", seal.kind())),
        }
    }

    // Shares need no configuration: their stanza names the set.
    for stanza in stanzas {
        let Some(key) = shares_key(stanza) else {
            if !stanza.is_mac() && !is_configured(&config.seal, &stanza.kind) {
                reasons.push(unconfigured(&stanza.kind));
            }
            continue;
        };
        if let Some(root) = shares.seal(&key).and_then(|seal| stanza.open(&*seal).ok()) {
            tracing::info!("unsealed the node with shares");
            return Ok(root);
        }
        let Progress { given, needed } = shares.progress(&key);
        reasons.push(format!("{given} of {needed} shares were given: use lockstep operator unseal"));
    }
    Err(NodeError::Sealed(reasons.join("; ")))
}

/// Redeems the node's ticket. The key from a peer is accepted only if it decrypts this node's identity.
async fn fetch_root_from_peers(config: &Config, stanzas: &[Stanza], identity: &Identity) -> Result<RootKey, SealError> {
    let root = ticket::redeem(config, identity).await?;
    if !decrypts_identity(&root, stanzas, identity) {
        return Err(SealError::WrongKeyFromPeer);
    }
    Ok(root)
}

/// True if the configuration has a seal of this kind.
fn is_configured(seals: &Seals, kind: &str) -> bool {
    seals.iter().any(|seal| seal.kind() == kind)
}

/// Advice for a seal that was taken out of the configuration without a migration.
fn unconfigured(kind: &str) -> String {
    format!(
        "{kind}: this seal opens the node and is not in the configuration: put it back, start the node, and change its seals by \
         lockstep operator seal migrate"
    )
}

fn decrypts_identity(root: &RootKey, stanzas: &[Stanza], identity: &Identity) -> bool {
    let seal = RootSeal::new(root.clone(), stanzas, Vec::new());
    seal.is_ok_and(|seal| identity.key_pair(&seal).is_ok())
}

/// Wraps a root key, and proves that the seal decrypts it again: a KMS or a module may allow only the first. Shares cannot be tried.
async fn wrap(seal: &SealConfig, data_dir: &Path, root: &RootKey) -> Result<Stanza, SealError> {
    let (wrapping, detail): (Box<dyn Seal>, _) = match seal {
        SealConfig::Shares { public_key, .. } => {
            let key: SharesKey = public_key.parse()?;
            (Box::new(key.seal()), public_key.clone().into_bytes())
        }
        SealConfig::Pkcs11(module) => {
            let (wrapping, key) = GeneratedKeySeal::generate(seal.kind());
            (Box::new(wrapping), module.encrypt(&key).await.map_err(SealError::Backend)?)
        }
        SealConfig::Kms(kms) => {
            let (wrapping, key) = GeneratedKeySeal::generate(seal.kind());
            (Box::new(wrapping), kms::encrypt(kms, &key).await?)
        }
        SealConfig::Dev | SealConfig::File { .. } | SealConfig::Peers => {
            let key_file = key_file_seal(seal, data_dir).map_err(|cause| SealError::Backend(cause.to_string()))?;
            (key_file.ok_or(SealError::CannotWrap)?, Vec::new())
        }
    };
    let stanza = root.stanza(seal.kind(), &*wrapping, detail)?;

    match unwrap_stanza(seal, data_dir, &stanza).await {
        Ok(_) | Err(SealError::NeedsShares) => Ok(stanza),
        Err(cause) => Err(SealError::EncryptsOnly(Box::new(cause))),
    }
}

/// Decrypts a root key with one seal of the configuration.
async fn unwrap(seal: &SealConfig, data_dir: &Path, stanzas: &[Stanza]) -> Result<RootKey, SealError> {
    let mut last_error = SealError::NotMigrated;
    for stanza in stanzas.iter().filter(|stanza| stanza.kind == seal.kind()) {
        match unwrap_stanza(seal, data_dir, stanza).await {
            Ok(root) => return Ok(root),
            Err(cause) => last_error = cause,
        }
    }
    Err(last_error)
}

async fn unwrap_stanza(seal: &SealConfig, data_dir: &Path, stanza: &Stanza) -> Result<RootKey, SealError> {
    let key = match seal {
        SealConfig::Pkcs11(module) => module.decrypt(&stanza.detail).await.map_err(SealError::Backend)?,
        SealConfig::Kms(kms) => kms::decrypt(kms, &stanza.detail).await?,
        SealConfig::Shares { .. } => return Err(SealError::NeedsShares),
        SealConfig::Dev | SealConfig::File { .. } | SealConfig::Peers => {
            let key_file = key_file_seal(seal, data_dir).map_err(|cause| SealError::Backend(cause.to_string()))?;
            let seal = key_file.ok_or(SealError::CannotUnwrap)?;
            return stanza.open(&*seal).map_err(SealError::of_decryption);
        }
    };
    GeneratedKeySeal::with(seal.kind(), &key).and_then(|seal| stanza.open(&seal)).map_err(SealError::of_decryption)
}

/// The stanzas of the node's identity. Empty on a node without one, and for secrets of format 1.
pub fn stanzas_on_disk(directory: &DataDirectory) -> Vec<Stanza> {
    let identity = Identity::read(&directory.identity()).ok().flatten();
    identity.and_then(|identity| stanzas(&identity.key_wrapped)).unwrap_or_default()
}

/// A locked vault. A test may switch sealing off in a dev cluster, to prove that its search for secrets finds one.
pub(crate) fn vault(dev: bool) -> Result<Vault, NodeError> {
    if std::env::var_os(SEALING_OFF).is_none() {
        return Ok(Vault::locked());
    }
    tracing::error!("sealing is switched off for a test: this node keeps its secrets in clear");
    Vault::unsealed_for_tests(dev).map_err(NodeError::crypto("switching sealing off"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::identity::wrap_key;
    use crypto::NodeKeyPair;
    use raft::{ClusterId, Incarnation};
    use state_machine::NodeId;

    const CLUSTER: ClusterId = ClusterId([7; 16]);

    fn config(directory: &Path, seals: &str) -> Config {
        let text = format!(
            "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = {:?}\n[listen]\nclients = \"127.0.0.1:1\"\n\
             peers = \"127.0.0.1:2\"\nmetrics = \"127.0.0.1:3\"\n{seals}",
            directory.join("data")
        );
        Config::parse(&text, Path::new("t.toml")).expect("valid")
    }

    fn identity(seal: &dyn Seal) -> Identity {
        Identity {
            cluster: CLUSTER,
            node: NodeId(1),
            incarnation: Incarnation::default(),
            region: "us-east-1".to_owned(),
            dev: false,
            ca_certificate: vec![1],
            certificate: vec![2],
            vouchers: Vec::new(),
            key_wrapped: wrap_key(seal, &NodeKeyPair::generate().expect("a key")).expect("wrapped"),
            disk_keys: Default::default(),
        }
    }

    #[test]
    fn a_missing_key_file_is_named_with_a_remedy() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("seal.key");
        let rejected = open_key_file(&path).err().expect("missing").to_string();
        assert!(rejected.contains("its key file is missing. Put its copy back"), "{rejected}");
    }

    #[tokio::test]
    async fn the_key_file_decrypts_files_without_stanzas() {
        let temp = tempfile::tempdir().expect("temp");
        let key = temp.path().join("seal.key");
        make_seal_key(&key).expect("made");
        let config = config(temp.path(), &format!("[seal]\nkind = \"file\"\npath = {key:?}\n"));
        let directory = DataDirectory::open(&config.data_dir).expect("free");

        // As nodes wrote them before there were root keys.
        let direct = KeyFileSeal::open(&key).expect("a seal");
        let identity = identity(&direct);
        identity.write(&directory.identity()).expect("written");
        let file =
            KeyringFile { path: directory.keyring(), region: "us-east-1".into(), cluster_id: CLUSTER.to_string() };
        let status = Vault::locked().generate(&direct, &file).expect("generated");

        // A configuration without the key file cannot decrypt them.
        let set = SharesKey::split(2, 3).expect("shares").0;
        let without = self::config(temp.path(), &format!("[seal]\nkind = \"shares\"\npublic_key = \"{set}\"\n"));
        let sealed =
            open(&without, &directory, false, &GivenShares::default()).await.map(drop).expect_err("no key file");
        assert!(sealed.to_string().contains("file: this seal opens the node and is not in the"), "{sealed}");

        // The second start finds a keyring with stanzas beside an identity without.
        for start in 1..=3 {
            let seal = open(&config, &directory, false, &GivenShares::default()).await.expect("open");
            identity.key_pair(&*seal).unwrap_or_else(|cause| panic!("start {start}: {cause}"));
            let vault = Vault::locked();
            assert_eq!(vault.load(&*seal, &file), Ok(status), "start {start}");
            vault.rewrite(&*seal, &file).expect("written");
        }
    }

    #[tokio::test]
    async fn any_seal_unseals_a_node_and_failures_of_the_others_are_reported() {
        let temp = tempfile::tempdir().expect("temp");
        let keys = ["a.key", "b.key"].map(|name| temp.path().join(name));
        keys.iter().for_each(|key| make_seal_key(key).expect("made"));
        let [one, two] = keys.each_ref().map(|key| format!("[[seal]]\nkind = \"file\"\npath = {key:?}\n"));
        let both = config(temp.path(), &format!("{one}{two}"));
        let directory = DataDirectory::open(&both.data_dir).expect("free");
        let shares = GivenShares::default();
        let identity = identity(&*new(&both, false).await.expect("new"));
        identity.write(&directory.identity()).expect("written");

        // The first key file is lost.
        std::fs::remove_file(&keys[0]).expect("removed");
        let seal = open(&both, &directory, false, &shares).await.expect("the other file opens it");
        identity.key_pair(&*seal).expect("the node's key");
        let standing = standing(&both.seal, &both.data_dir, &seal.stanzas()).await;
        assert_eq!(standing.iter().map(|seal| seal.opens).collect::<Vec<_>>(), [false, true], "{standing:?}");

        // It is replaced by a new key, and is the only configured seal.
        make_seal_key(&keys[0]).expect("another key");
        let rejected = open(&config(temp.path(), &one), &directory, false, &shares).await.map(drop);
        let text = rejected.expect_err("no seal opens it").to_string();
        assert_eq!(text, "the node is sealed: file: the node's secrets were sealed with another key");

        // The operator has edited the configuration and not migrated.
        let set = SharesKey::split(2, 3).expect("shares").0;
        let edited = config(temp.path(), &format!("[seal]\nkind = \"shares\"\npublic_key = \"{set}\"\n"));
        let rejected =
            open(&edited, &directory, false, &shares).await.map(drop).expect_err("no seal opens it").to_string();
        assert!(
            rejected.contains("file: this seal opens the node and is not in the configuration: put it"),
            "{rejected}"
        );
    }

    #[tokio::test]
    async fn only_shares_of_the_set_that_sealed_a_node_unseal_it() {
        let temp = tempfile::tempdir().expect("temp");
        let [own, other] = [(); 2].map(|()| {
            let set = SharesKey::split(2, 3).expect("shares").0;
            config(temp.path(), &format!("[seal]\nkind = \"shares\"\npublic_key = \"{set}\"\n"))
        });
        let stanzas = new(&own, false).await.expect("new").stanzas();
        for (configured, opens, detail) in [(own, true, "with 2 of 3 shares"), (other, false, NOT_MIGRATED)] {
            let found = standing(&configured.seal, &configured.data_dir, &stanzas).await;
            assert_eq!((found[0].opens, found[0].detail.as_str()), (opens, detail));
            assert_eq!(found.iter().filter(|seal| seal.is_dropped).count(), usize::from(!opens));
        }
    }

    #[tokio::test]
    async fn after_an_interrupted_change_the_new_seals_decrypt_every_file() {
        let temp = tempfile::tempdir().expect("temp");
        let keys = ["a.key", "b.key"].map(|name| temp.path().join(name));
        keys.iter().for_each(|key| make_seal_key(key).expect("made"));
        let [old, new] = keys.map(|key| config(temp.path(), &format!("[seal]\nkind = \"file\"\npath = {key:?}\n")));
        let directory = DataDirectory::open(&old.data_dir).expect("free");
        let seal = super::new(&old, false).await.expect("new");
        let file =
            KeyringFile { path: directory.keyring(), region: "us-east-1".into(), cluster_id: CLUSTER.to_string() };
        let status = Vault::locked().generate(&*seal, &file).expect("generated");

        // The migration stops halfway: the identity has the stanzas of both seals, and the keyring only the old one.
        let mut both = wrap_all(&new.seal, &new.data_dir, &seal.root()).await.expect("wrapped");
        both.extend(seal.stanzas());
        seal.replace(seal.root(), &both).expect("replaced");
        identity(&*seal).write(&directory.identity()).expect("written");

        let again = open(&new, &directory, false, &GivenShares::default()).await.expect("open");
        assert_eq!(Vault::locked().load(&*again, &file), Ok(status));
    }
}
