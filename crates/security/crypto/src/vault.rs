//! The vault: the decrypted keyring, its changes, and the caches of decrypted keys.
//!
//! A change of the keyring is safe against crashes and competing versions. The next version is stored beside the current one, and
//! seals nothing until the cluster has committed its hash. Each change reaches the disk before it is visible in memory.
//!
//! Operations that use the keyring are in the files of their subject, such as `key_material`, `access_key`, `pagination_token`,
//! `cluster_ca` and `keyring_transfer`.

use crate::cache::Cache;
use crate::envelope::Sealing;
use crate::key_material::{self, Material};
use crate::key_pair::{KeyPairQueue, PrivateKey};
use crate::keyring::Keyring;
use crate::limits::{CACHE_AGE_MAX, CACHE_ENTRIES_MAX, PRIVATE_KEY_AGE_MAX, PRIVATE_KEYS_MAX};
use crate::locked::LockedKey;
use crate::{CryptoError, KeyringFile, KeyringStatus, Seal, access_key};
use std::ffi::OsStr;
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::time::Instant;

const SEALING_OFF: &str = "LOCKSTEP_TEST_SEALING_OFF";

/// The decrypted keyring of one Region and its operations. Shared by all tasks of a node. Starts locked.
pub struct Vault {
    pub(crate) sealing: Sealing,
    keyrings: RwLock<Option<Arc<Keyrings>>>,
    /// Held while a keyring is created and written, so that two changes never start from the same version.
    changing: Mutex<()>,
    pub(crate) materials: Cache<Material>,
    pub(crate) signing_keys: Cache<LockedKey>,
    pub(crate) private_keys: Cache<PrivateKey>,
    pub(crate) key_pairs: KeyPairQueue,
}

/// The open keyrings of a node.
#[derive(Clone)]
pub(crate) struct Keyrings {
    /// The committed version, which encrypts and decrypts records.
    pub(crate) current: Arc<OpenKeyring>,
    /// The next version. It only decrypts, because the cluster may still commit another one.
    pub(crate) next: Option<Arc<OpenKeyring>>,
}

impl Keyrings {
    /// The current version, then the next one if there is one.
    pub(crate) fn versions(&self) -> impl Iterator<Item = &Arc<OpenKeyring>> {
        std::iter::once(&self.current).chain(&self.next)
    }
}

impl From<OpenKeyring> for Keyrings {
    fn from(current: OpenKeyring) -> Self {
        Self { current: Arc::new(current), next: None }
    }
}

/// A version of the keyring that this node has generated. Only in memory until [`Vault::keep_next`].
pub struct NextKeyring {
    open: OpenKeyring,
}

impl NextKeyring {
    /// Its version and hash, which are announced to the cluster before any node stores it.
    pub fn status(&self) -> KeyringStatus {
        self.open.status
    }

    /// Its epoch for new records.
    pub fn newest_epoch(&self) -> u32 {
        self.open.keyring.newest_epoch()
    }
}

/// An open keyring, and the cluster and Region that it belongs to.
pub(crate) struct OpenKeyring {
    pub(crate) keyring: Keyring,
    pub(crate) status: KeyringStatus,
    pub(crate) region: String,
    pub(crate) cluster_id: String,
}

impl OpenKeyring {
    pub(crate) fn new(keyring: Keyring, file: &KeyringFile) -> Self {
        Self::of(keyring, &file.region, &file.cluster_id)
    }

    fn of(keyring: Keyring, region: &str, cluster_id: &str) -> Self {
        let status = keyring.status(region, cluster_id);
        Self { keyring, status, region: region.to_owned(), cluster_id: cluster_id.to_owned() }
    }
}

impl Vault {
    /// A vault without a keyring. Every operation returns [`CryptoError::Locked`] until a keyring is generated, loaded or
    /// transferred.
    pub fn locked() -> Self {
        Self::with(Sealing::On)
    }

    /// **Dangerous, for tests only.** A vault that does not encrypt, so that a test that searches for leaked secrets can first
    /// prove that it finds them. Its records and blobs have a special format byte, which other vaults reject. The keyring's file
    /// is still sealed.
    ///
    /// # Errors
    /// [`CryptoError::SealUnusable`] unless `dev` is true and the environment has `LOCKSTEP_TEST_SEALING_OFF=1`.
    pub fn unsealed_for_tests(dev: bool) -> Result<Self, CryptoError> {
        if !sealing_off_is_allowed(dev, std::env::var_os(SEALING_OFF).as_deref()) {
            return Err(CryptoError::SealUnusable { reason: "sealing is switched off in tests of dev clusters only" });
        }
        Ok(Self::with(Sealing::Off))
    }

    fn with(sealing: Sealing) -> Self {
        Self {
            sealing,
            keyrings: RwLock::new(None),
            changing: Mutex::new(()),
            materials: Cache::new(CACHE_ENTRIES_MAX, CACHE_AGE_MAX),
            signing_keys: Cache::new(CACHE_ENTRIES_MAX, CACHE_AGE_MAX),
            private_keys: Cache::new(PRIVATE_KEYS_MAX, PRIVATE_KEY_AGE_MAX),
            key_pairs: KeyPairQueue::default(),
        }
    }

    /// Creates the keyring of a new cluster (version 1), writes it and opens it.
    ///
    /// # Errors
    /// [`CryptoError::KeyringExists`], and errors of the seal and the file.
    pub fn generate(&self, seal: &dyn Seal, file: &KeyringFile) -> Result<KeyringStatus, CryptoError> {
        self.change(|current| {
            if current.is_some() {
                return Err(CryptoError::KeyringExists);
            }
            let keyring = Keyring::generate();
            file.create(seal, &keyring)?;
            Ok(OpenKeyring::new(keyring, file).into())
        })
    }

    /// Opens the keyring of an existing file, and the next version that is stored beside it. An invalid next version is ignored:
    /// the node fetches it when the cluster commits it.
    ///
    /// # Errors
    /// [`CryptoError::KeyringMissing`], [`CryptoError::KeyringDamaged`], [`CryptoError::KeyringStale`] if a newer one is open
    /// already, and errors of the seal and the file.
    pub fn load(&self, seal: &dyn Seal, file: &KeyringFile) -> Result<KeyringStatus, CryptoError> {
        self.change(|open| read(open, seal, file))
    }

    /// As [`Vault::load`], but first replaces the keyring by the stored next version if the cluster has committed it. A keyring
    /// older than the committed one is not opened, because it could not decrypt every record.
    ///
    /// # Errors
    /// As [`Vault::load`]; [`CryptoError::KeyringStale`] also if the keyring is older than `committed`.
    pub fn load_committed(
        &self,
        seal: &dyn Seal,
        file: &KeyringFile,
        committed: &KeyringStatus,
    ) -> Result<KeyringStatus, CryptoError> {
        self.change(|open| {
            let keyrings = promote(&read(open, seal, file)?, committed, file)?;
            if keyrings.current.status.suffices(committed) { Ok(keyrings) } else { Err(CryptoError::KeyringStale) }
        })
    }

    /// Generates the next version: all keys except those of retired epochs (below `oldest_epoch`), and with `new_epoch` a new key in
    /// every bucket.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn generate_next(&self, oldest_epoch: u32, new_epoch: bool) -> Result<NextKeyring, CryptoError> {
        let keyrings = self.keyrings()?;
        let OpenKeyring { keyring, region, cluster_id, .. } = &*keyrings.current;
        let mut next = keyring.next(oldest_epoch);
        if new_epoch {
            next.add_epoch();
        }
        Ok(NextKeyring { open: OpenKeyring::of(next, region, cluster_id) })
    }

    /// Stores a generated version beside the keyring. Replaces one that was stored before. Durable on return.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::KeyringStale`] if the keyring has changed since it was generated, and errors of the
    /// seal and the file.
    pub fn keep_next(&self, next: NextKeyring, seal: &dyn Seal, file: &KeyringFile) -> Result<(), CryptoError> {
        self.change(|open| store_next(open, next.open, seal, file)).map(drop)
    }

    /// Replaces the keyring by the stored next version if the cluster has committed it. Until then, the previous file stays.
    /// Returns the version that is open afterwards.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], and errors of the file.
    pub fn commit_next(&self, committed: &KeyringStatus, file: &KeyringFile) -> Result<KeyringStatus, CryptoError> {
        self.change(|open| promote(open.ok_or(CryptoError::Locked)?, committed, file))
    }

    /// Deletes copies of the keyring that the cluster will not commit any more, and those that a crash left. They may have retired
    /// epochs. Does nothing unless the committed version is open.
    ///
    /// # Errors
    /// [`CryptoError::File`].
    pub fn remove_leftovers(&self, committed: &KeyringStatus, file: &KeyringFile) -> Result<(), CryptoError> {
        let Ok(open) = self.keyrings() else { return Ok(()) };
        if open.current.status != *committed || !file.has_leftovers(open.next.is_some()) {
            return Ok(());
        }

        // Under the lock of `change`, so that the files of a concurrent change are not taken for leftovers.
        self.change(|open| {
            let open = open.ok_or(CryptoError::Locked)?;
            file.remove_leftovers(open.next.is_some())?;
            Ok(open.clone())
        })?;
        Ok(())
    }

    /// The oldest epoch in this node's files of the keyring. `None` while locked, or before [`Vault::remove_leftovers`].
    pub fn oldest_epoch_stored(&self, file: &KeyringFile) -> Option<u32> {
        let open = self.keyrings().ok()?;
        if file.has_leftovers(open.next.is_some()) {
            return None;
        }
        open.versions().map(|stored| stored.keyring.oldest_epoch()).min()
    }

    /// Writes the keyring, and the next version beside it, once more with `seal`. A locked vault stays locked, and rewrites the files
    /// that `seal` decrypts. Durable on return.
    ///
    /// # Errors
    /// Errors of the seal and the file.
    pub fn rewrite(&self, seal: &dyn Seal, file: &KeyringFile) -> Result<(), CryptoError> {
        let _changing = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        let keyrings = match self.keyrings().or_else(|_| read(None, seal, file).map(Arc::new)) {
            Err(CryptoError::KeyringMissing | CryptoError::KeyringDamaged) => return Ok(()),
            keyrings => keyrings?,
        };

        if let Some(next) = &keyrings.next {
            file.write_next(seal, &next.keyring)?;
        }
        file.replace(seal, &keyrings.current.keyring)
    }

    /// The version and hash of the open keyring. `None` while locked.
    pub fn status(&self) -> Option<KeyringStatus> {
        self.keyrings().ok().map(|open| open.current.status)
    }

    /// The oldest epoch in the keyring. `None` while locked.
    pub fn oldest_epoch(&self) -> Option<u32> {
        self.keyrings().ok().map(|open| open.current.keyring.oldest_epoch())
    }

    /// The epoch of new records. `None` while locked.
    pub fn newest_epoch(&self) -> Option<u32> {
        self.keyrings().ok().map(|open| open.current.keyring.newest_epoch())
    }

    /// Wipes the decrypted form of a sealed record from memory: key material or an access key.
    pub fn evict(&self, sealed: &[u8]) {
        self.materials.evict(&key_material::cache_prefix(sealed));
        self.private_keys.evict(&key_material::cache_prefix(sealed));
        self.signing_keys.evict(&access_key::cache_prefix(sealed));
    }

    /// Wipes the decrypted form of all sealed records from memory. Used when the tables were replaced and the removed records are
    /// not known.
    pub fn evict_all(&self) {
        // The empty prefix matches every entry.
        self.materials.evict(&[]);
        self.private_keys.evict(&[]);
        self.signing_keys.evict(&[]);
    }

    /// Wipes expired keys from memory. Every use does so too. A timer calls this every few seconds, in case there is no traffic.
    pub fn sweep(&self) {
        let now = Instant::now();
        self.materials.sweep(now);
        self.private_keys.sweep(now);
        self.signing_keys.sweep(now);
    }

    /// The open keyrings.
    pub(crate) fn keyrings(&self) -> Result<Arc<Keyrings>, CryptoError> {
        self.open().ok_or(CryptoError::Locked)
    }

    /// Replaces the open keyrings by the result of `update`, which writes them to disk. Returns the status of the current one.
    pub(crate) fn change(
        &self,
        update: impl FnOnce(Option<&Keyrings>) -> Result<Keyrings, CryptoError>,
    ) -> Result<KeyringStatus, CryptoError> {
        let _changing = self.changing.lock().unwrap_or_else(PoisonError::into_inner);
        let updated = update(self.open().as_deref())?;
        let status = updated.current.status;
        *self.keyrings.write().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(updated));
        Ok(status)
    }

    fn open(&self) -> Option<Arc<Keyrings>> {
        self.keyrings.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Reads the keyring's file, and the next version beside it.
fn read(open: Option<&Keyrings>, seal: &dyn Seal, file: &KeyringFile) -> Result<Keyrings, CryptoError> {
    let current = OpenKeyring::new(file.read(seal)?, file);
    if open.is_some_and(|open| open.current.status.version > current.status.version) {
        return Err(CryptoError::KeyringStale);
    }

    let next = file.read_next(seal).ok().filter(|next| next.version() == current.status.version + 1);
    let next = next.map(|next| Arc::new(OpenKeyring::new(next, file)));
    Ok(Keyrings { next, ..current.into() })
}

/// Replaces the keyring by the next version if it is the committed one.
fn promote(open: &Keyrings, committed: &KeyringStatus, file: &KeyringFile) -> Result<Keyrings, CryptoError> {
    match &open.next {
        Some(next) if next.status == *committed => {
            file.promote_next()?;
            faults::point("crypto.keyring.promoted");
            Ok(Keyrings { current: next.clone(), next: None })
        }
        _ => Ok(open.clone()),
    }
}

/// Stores the next version beside the open keyring.
pub(crate) fn store_next(
    open: Option<&Keyrings>,
    next: OpenKeyring,
    seal: &dyn Seal,
    file: &KeyringFile,
) -> Result<Keyrings, CryptoError> {
    let current = open.ok_or(CryptoError::Locked)?.current.clone();
    if next.status.version != current.status.version + 1 {
        return Err(CryptoError::KeyringStale);
    }

    file.write_next(seal, &next.keyring)?;
    faults::point("crypto.keyring.written");
    Ok(Keyrings { current, next: Some(Arc::new(next)) })
}

fn sealing_off_is_allowed(dev: bool, variable: Option<&OsStr>) -> bool {
    dev && variable == Some(OsStr::new("1"))
}

#[cfg(test)]
mod tests;
