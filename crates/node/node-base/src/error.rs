//! Errors of a node. The messages are for its operator.

use crypto::CryptoError;
use recovery::UnknownFormat;
use recovery::snapshot_file::BackupError;
use std::net::SocketAddr;
use std::path::PathBuf;

/// The reason why a node does not start, or why an operator's command fails.
#[derive(Debug, thiserror::Error)]
pub enum NodeError {
    /// A node of the previous site has nobody to rejoin.
    #[error("no node of the promoted site responds")]
    NoSuccessor,
    /// A file operation failed.
    #[error("{action} {path}: {cause}", path = path.display())]
    File {
        /// Such as `cannot create`.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The system's error.
        cause: std::io::Error,
    },
    /// Another process runs on this data directory.
    #[error("{path} belongs to another running node", path = path.display())]
    InUse {
        /// The directory.
        path: PathBuf,
    },
    /// The data directory has unexpected content.
    #[error("{path}: {reason}", path = path.display())]
    DataDirectory {
        /// Which file or directory.
        path: PathBuf,
        /// The fault, and how to mend it.
        reason: String,
    },
    /// The node's disk is damaged or was rolled back.
    #[error("{0}")]
    Quarantine(String),
    /// A later version wrote the data.
    #[error(transparent)]
    UnknownFormat(#[from] UnknownFormat),
    /// No seal decrypts the node's secrets yet.
    #[error("the node is sealed: {0}")]
    Sealed(String),
    /// The data directory is a copy of that of a running node.
    #[error("{0}")]
    Clone(String),
    /// A port cannot be bound.
    #[error("cannot listen on {address} for {what}: {cause}")]
    Listen {
        /// The port's purpose, such as `clients`.
        what: &'static str,
        /// The address to bind.
        address: SocketAddr,
        /// The system's error.
        cause: std::io::Error,
    },
    /// The request cannot be done.
    #[error("{0}")]
    Refused(String),
    /// The request would destroy something, and needs the operator's confirmation. Nothing was changed.
    #[error("{0}")]
    Unconfirmed(String),
    /// A request to the bucket of backups failed.
    #[error(transparent)]
    Bucket(#[from] recovery::backup::objects::BucketError),
    /// A backup cannot be read.
    #[error(transparent)]
    Backup(#[from] recovery::backup::ReadError),
    /// A backup or snapshot file cannot be loaded.
    #[error(transparent)]
    Load(#[from] recovery::scratch_database::LoadError),
    /// A restore of resources or a merge failed.
    #[error(transparent)]
    Restore(#[from] recovery::RestoreError),
    /// Cryptography failed.
    #[error("{doing}: {cause}")]
    Crypto {
        /// Such as `opening the seal`.
        doing: &'static str,
        /// The error of `crypto`.
        cause: CryptoError,
    },
    /// TLS failed.
    #[error("TLS: {0}")]
    Tls(#[from] rustls::Error),
    /// The store failed.
    #[error(transparent)]
    Store(#[from] store::StoreError),
    /// Raft did not start.
    #[error(transparent)]
    Start(#[from] raft::StartError),
    /// Raft rejected a change of the membership.
    #[error(transparent)]
    Manage(#[from] raft::ManageError),
    /// A command was not committed.
    #[error(transparent)]
    Propose(#[from] state_machine::ProposeError),
    /// A peer could not be reached, or rejected the request.
    #[error("{peer}: {reason}")]
    Peer {
        /// Its address.
        peer: String,
        /// The cause.
        reason: String,
    },
}

impl NodeError {
    /// For `map_err` after a file operation.
    pub fn file(action: &'static str, path: &std::path::Path) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.to_owned();
        move |cause| Self::File { action, path, cause }
    }

    /// The damage of the node's disk; `None` for any other error.
    pub fn distrust(&self) -> Option<String> {
        match self {
            Self::Quarantine(what) | Self::Start(raft::StartError::Distrusted(what)) => Some(what.clone()),
            Self::Store(damaged @ store::StoreError::Damaged { .. }) => Some(damaged.to_string()),
            _ => None,
        }
    }

    /// True if the disk was full.
    pub fn is_full(&self) -> bool {
        match self {
            Self::File { cause, .. } => cause.kind() == std::io::ErrorKind::StorageFull,
            Self::Store(cause) => matches!(cause, store::StoreError::Full { .. }),
            _ => false,
        }
    }

    /// For `map_err` after cryptography.
    pub fn crypto(doing: &'static str) -> impl FnOnce(CryptoError) -> Self {
        move |cause| Self::Crypto { doing, cause }
    }

    /// A peer's failure.
    pub fn peer(peer: &str, reason: impl std::fmt::Display) -> Self {
        Self::Peer { peer: peer.to_owned(), reason: reason.to_string() }
    }
}

impl From<BackupError> for NodeError {
    fn from(cause: BackupError) -> Self {
        Self::Refused(cause.to_string())
    }
}
