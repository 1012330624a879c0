//! The state on a member's own disk, opened before it runs.

use super::formats;
use crate::{Config, DataDirectory, NodeError};
use crypto::RootSeal;
use node_disk::database;
use node_keys::identity::Identity;
use node_keys::keyring::Keyring;
use node_keys::seal::{self, GivenShares};
use std::sync::Arc;
use store::Engine;

/// A member's identity, database and keyring. Restart, bootstrap, join, rebuild and restore each prepare one.
pub(crate) struct LocalState {
    pub(crate) identity: Identity,
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) seal: Arc<RootSeal>,
    pub(crate) keyring: Arc<Keyring>,
}

impl LocalState {
    /// Opens a member's data directory.
    ///
    /// # Errors
    /// [`NodeError::Quarantine`] when the database is not this node's: a disk that was wiped or swapped must not vote under the
    /// old id. [`NodeError::Refused`] when the configuration does not fit the cluster. [`NodeError::Sealed`].
    pub(crate) async fn from_disk(
        config: &Config,
        directory: &DataDirectory,
        identity: Identity,
        shares: &GivenShares,
    ) -> Result<Self, NodeError> {
        reject_other_cluster(config, &identity)?;
        let seal = seal::open(config, directory, identity.dev, shares).await?;
        let engine = open_database(config, directory, &identity, &seal, &[identity.mark()])?;
        Self::with_engine(config, directory, identity, seal, engine)
    }

    /// Like [`Self::from_disk`], for a seal and a database that are already open.
    ///
    /// # Errors
    /// When the keyring cannot be read.
    pub(crate) fn with_engine(
        config: &Config,
        directory: &DataDirectory,
        identity: Identity,
        seal: Arc<RootSeal>,
        engine: Arc<dyn Engine>,
    ) -> Result<Self, NodeError> {
        let keyring = Arc::new(Keyring::new(config, directory, identity.cluster, identity.dev, seal.clone())?);
        Ok(Self { identity, engine, seal, keyring })
    }
}

/// Opens a member's database with its disk keys.
///
/// # Errors
/// As [`formats::check`] and [`database::open_owned`].
pub(super) fn open_database(
    config: &Config,
    directory: &DataDirectory,
    identity: &Identity,
    seal: &RootSeal,
    owners: &[Vec<u8>],
) -> Result<Arc<dyn Engine>, NodeError> {
    let keys = identity.open_disk_keys(seal)?;
    // The check at the start could not read encrypted values.
    if !identity.disk_keys.is_empty() {
        formats::check_database(config, directory, &keys)?;
    }
    database::open_owned(config, directory, &keys, owners)
}

/// Rejects a configuration that does not fit the node's cluster.
///
/// # Errors
/// [`NodeError::Refused`]
pub(crate) fn reject_other_cluster(config: &Config, identity: &Identity) -> Result<(), NodeError> {
    if identity.region != config.region {
        let text = format!("the node is of {}, its configuration says {}", identity.region, config.region);
        return Err(NodeError::Refused(text));
    }
    if identity.dev { require_loopback(config) } else { Ok(()) }
}

/// A dev cluster accepts unknown callers, so it must listen on loopback alone: at its bootstrap, and after every edit of the
/// configuration.
///
/// # Errors
/// [`NodeError::Refused`]
pub(crate) fn require_loopback(config: &Config) -> Result<(), NodeError> {
    if config.loopback_only() {
        return Ok(());
    }
    let text = "a dev cluster trusts every caller; every address under [listen] must be a loopback address";
    Err(NodeError::Refused(text.to_owned()))
}
