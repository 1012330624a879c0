//! The tables of a backup or a snapshot file as a replica that services can read.

use crate::backup::OpenBackup;
use crate::progress::Counter;
use crate::scratch_database::{LoadError, Scratch, ScratchPlace};
use crate::snapshot_file::Reader;
use async_trait::async_trait;
use crypto::Vault;
use state_machine::forks::LogPosition;
use state_machine::{AccountId, Outcome, Proposal, Replica, Timestamp, Unavailable, View, Writes};
use std::io::Read;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;

/// The cluster at the time of a backup. Its services can change nothing.
pub struct Past {
    tables: Scratch,
    /// With the keyring of that time.
    pub vault: Arc<Vault>,
    /// When the backup or file was saved.
    pub saved_at: Timestamp,
    /// The last entry that it has. Releases up to 0.3.0 did not record it.
    pub(crate) log_end: Option<LogPosition>,
    /// True if the bucket has proved that the cluster was reverted to before this backup.
    pub is_abandoned: bool,
}

impl Past {
    /// Loads the backup of this time. Runs on a blocking thread of the runtime.
    pub fn of_backup(
        backup: &OpenBackup,
        saved_at: Timestamp,
        place: &ScratchPlace,
        read: &Counter,
        stop: &CancellationToken,
    ) -> Result<Self, LoadError> {
        let vault = Arc::new(backup.vault()?);
        let tables = Scratch::load(backup, place, read, &Handle::current(), stop)?;
        Ok(Self { tables, vault, saved_at, log_end: backup.head().log_end, is_abandoned: false })
    }

    /// Loads a snapshot file, and verifies its proof. `vault` has the file's keyring. Runs on a blocking thread.
    pub fn of_file(
        mut reader: Reader<impl Read>,
        vault: Vault,
        place: &ScratchPlace,
        stop: &CancellationToken,
    ) -> Result<Self, LoadError> {
        let head = reader.head.clone();
        let chunks = std::iter::from_fn(|| reader.rows(&vault).map_err(LoadError::File).transpose());
        let tables = Scratch::of_rows(&head.standing, chunks, place, stop)?;
        reader.verify(&vault)?;
        Ok(Self {
            tables,
            vault: Arc::new(vault),
            saved_at: Timestamp::from_millis(head.saved_at),
            log_end: head.log_end,
            is_abandoned: false,
        })
    }

    /// Replaces a row, in the temporary database only.
    pub(crate) fn replace(&self, row: &[u8], value: &[u8]) -> Result<(), LoadError> {
        let mut writes = Writes::new();
        writes.put(row.to_vec(), value.to_vec());
        self.tables.write(writes).map_err(LoadError::Store)
    }

    /// Makes a secret readable that was scheduled for deletion.
    pub(crate) fn cancel_deletion(&self, account: &AccountId, secret: &str) -> Result<(), LoadError> {
        let writes = secretsmanager::without_deletion(&self.tables.view(), account, secret);
        self.tables.write(writes).map_err(LoadError::Store)
    }
}

#[async_trait]
impl Replica for Past {
    fn local(&self) -> Box<dyn View + '_> {
        Box::new(self.tables.view())
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        Ok(self.local())
    }

    async fn propose(&self, _proposal: Proposal) -> Result<Outcome, Unavailable> {
        Err(Unavailable::NotReady)
    }
}
