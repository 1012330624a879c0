//! Purposes of keys. Each has its own label, so that a ciphertext of one purpose never decrypts in another.

/// The purpose of a key. Its label is part of the key derivation and must never change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The material of a KMS key, sealed under a domain key.
    KeyMaterial,
    /// A secret access key, sealed under a domain key.
    AccessKey,
    /// The secret access key and the claims of temporary credentials, sealed under a domain key.
    Session,
    /// The private key of the cluster's certificate authority, sealed under a domain key.
    AuthorityKey,
    /// A pagination token, sealed under a domain key.
    Token,
    /// The wrapping key of an import, sealed under a domain key.
    ImportToken,
    /// A message encrypted with a KMS key.
    Message,
    /// A value that a service encrypts with a data key.
    Value,
    /// The keyring's content under the file's own key.
    KeyringFile,
    /// A small secret under a seal's key.
    Seal,
    /// The keyring's content in a transfer to a peer.
    Transfer,
    /// The hash of a snapshot file, sealed under a domain key.
    Snapshot,
    /// The rows of a snapshot file, sealed under a domain key.
    SnapshotRows,
    /// A large file on a node's disk, under the node's disk key.
    DiskFile,
    /// The key pair of a Region, derived from a domain key.
    RegionKey,
    /// Key material in a transfer to another Region.
    Parcel,
    /// The value of a service in a transfer to another Region.
    ValueParcel,
    /// The content of a scheduled backup, under the backup's key.
    Backup,
    /// The key of a scheduled backup, sealed under a domain key.
    BackupKey,
    /// A secret on a node's disk under the node's root key.
    Root,
    /// A value in a node's database under the node's disk key.
    DiskValue,
    /// A root key that a number of shares decrypts.
    Shares,
    /// The MAC key of a set of shares: its derivation, and its record under a domain key.
    SharesMac,
    /// The root key of a node, sealed under a domain key, and in a transfer to that node.
    Ticket,
}

impl Purpose {
    /// The label of the derivation.
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::KeyMaterial => "lockstep/key-material/v1",
            Self::AccessKey => "lockstep/access-key/v1",
            Self::Session => "lockstep/session/v1",
            Self::AuthorityKey => "lockstep/authority-key/v1",
            Self::Token => "lockstep/token/v1",
            Self::ImportToken => "lockstep/import-token/v1",
            Self::Message => "lockstep/message/v1",
            Self::Value => "lockstep/value/v1",
            Self::KeyringFile => "lockstep/keyring-file/v1",
            Self::Seal => "lockstep/seal/v1",
            Self::Transfer => "lockstep/transfer/v1",
            Self::Snapshot => "lockstep/snapshot/v1",
            Self::SnapshotRows => "lockstep/snapshot-rows/v1",
            Self::DiskFile => "lockstep/disk-file/v1",
            Self::RegionKey => "lockstep/region-key/v1",
            Self::Parcel => "lockstep/parcel/v1",
            Self::ValueParcel => "lockstep/value-parcel/v1",
            Self::Backup => "lockstep/backup/v1",
            Self::BackupKey => "lockstep/backup-key/v1",
            Self::Root => "lockstep/root/v1",
            Self::DiskValue => "lockstep/disk-value/v1",
            Self::Shares => "lockstep/shares/v1",
            Self::SharesMac => "lockstep/shares-mac/v1",
            Self::Ticket => "lockstep/ticket/v1",
        }
    }
}
