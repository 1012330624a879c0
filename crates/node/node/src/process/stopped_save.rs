//! `lockstep operator snapshot save` for a data directory that no process has open.

use crate::tasks::hosting::services;
use crate::{Config, DataDirectory, NodeError};
use node_backup::snapshot_file::{Pieces, StoppedNode};
use node_keys::identity::Identity;
use node_keys::seal::{self, GivenShares};
use std::path::Path;

/// The configuration with the seals of a stopped node.
#[derive(Debug, Clone, Copy)]
pub enum SealsFrom<'a> {
    /// This file.
    File(&'a Path),
    /// The file of the node's last start, or this one if the node has not recorded that.
    LastStartOr(&'a Path),
}

/// Starts to save the directory, which may be a copy or have been moved. `next_share` is called while the seal needs shares.
///
/// # Errors
/// When the directory is in use or another user's, or its seal or database does not open.
pub async fn save_stopped(
    data_dir: &Path,
    seals: SealsFrom<'_>,
    mut next_share: impl FnMut() -> Option<String>,
) -> Result<Pieces, NodeError> {
    let identity = Identity::read_without_checksum(&DataDirectory::identity_in(data_dir))?;
    // This rejects other users, who must not load a module that the node's files name.
    let directory = DataDirectory::open(data_dir)?;
    let path = match seals {
        SealsFrom::File(path) => path.to_owned(),
        SealsFrom::LastStartOr(default) => directory.config_path().unwrap_or_else(|| default.to_owned()),
    };

    let unusable = |cause: String| NodeError::Refused(format!("{cause}. Name the node's configuration with --config"));
    let file = Config::load(&path).map_err(|cause| unusable(cause.to_string()))?;
    let config = file.of_each_region().into_iter().find(|config| config.region == identity.region);
    let config = config.ok_or_else(|| unusable(format!("{} is not for {}", path.display(), identity.region)))?;
    let config = Config { data_dir: data_dir.to_owned(), ..config };

    let shares = GivenShares::default();
    let sets = seal::shares_keys(&config, &directory);
    loop {
        match StoppedNode::open(&config, &directory, &shares, services::machine()).await {
            Err(sealed @ NodeError::Sealed(_)) if !sets.is_empty() => {
                shares.give(&sets, &next_share().ok_or(sealed)?)?;
            }
            opened => return opened.map(StoppedNode::into_pieces),
        }
    }
}
