//! Proves that a backup can be restored: loads it into a temporary database, and compares this with the log.

use super::open_backup::{OpenBackup, ReadError};
use super::save::measure;
use crate::Host;
use crate::messages::{BackupRecord, progress::Stage};
use crate::scratch_database::{LoadError, Scratch, ScratchPlace};
use crypto::RecordOwner;
use operation::SealedRecords;
use raft::SavedState;
use state_machine::Region;
use store::StoreError;
use tokio::runtime::Handle;

/// Rows that are read at once.
const ROWS_AT_ONCE: usize = 128;

/// Why a backup has failed its test restore.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "each variant has its message")]
pub enum DrillError {
    #[error(transparent)]
    Load(#[from] LoadError),
    #[error("the restored tables: {0}")]
    Store(#[from] StoreError),
    #[error(transparent)]
    Backup(#[from] ReadError),
    #[error("{restored} rows were restored, and they are not the {saved} rows that were saved")]
    RowsDiffer { restored: u64, saved: u64 },
    #[error("the restored tables have no position")]
    NoAppliedState,
    #[error("the chain hash differs from the cluster's")]
    ChainDiffers,
    #[error("the keyring in the backup does not open {0:?}")]
    UndecryptableRecord(Box<RecordOwner>),
}

/// Restores the backup for a test. Runs on a blocking thread.
///
/// # Errors
/// Why the backup is of no use.
pub fn drill(
    backup: &OpenBackup,
    record: &BackupRecord,
    region: &Region,
    sealed_kinds: &[SealedRecords],
    place: &ScratchPlace,
    runtime: &Handle,
    host: &dyn Host,
) -> Result<(), DrillError> {
    let stages = host.stages();
    let scratch = Scratch::load(backup, place, &backup.begin(stages, Stage::TestingBytes), runtime, host.stopping())?;
    let compared = stages.begin(Stage::ComparingRows, Some(record.rows));
    let tables = scratch.tables();
    let page = |prefix: &[u8], from: &[u8]| tables.scan(prefix, from, ROWS_AT_ONCE);

    let (content, rows) = measure(|from| page(&[], from).inspect(|rows| compared.add(rows.len() as u64)))?;
    if content != record.content || rows != record.rows {
        return Err(DrillError::RowsDiffer { restored: rows, saved: record.rows });
    }

    let meta = tables.meta()?;
    let applied_state = meta.and_then(|meta| SavedState::read(&meta)).ok_or(DrillError::NoAppliedState)?;
    if applied_state.chain().as_slice() != record.chain || applied_state.applied() != record.applied {
        return Err(DrillError::ChainDiffers);
    }

    // Resealing proves that a record decrypts without exposing its plaintext here.
    let vault = backup.vault()?;
    for kind in sealed_kinds {
        let mut from = Vec::new();
        loop {
            let rows = page(kind.rows.prefix.as_bytes(), &from)?;
            let Some((last, _)) = rows.last() else { break };
            // The next page begins at the least key above `last`.
            from = [last.as_slice(), &[0]].concat();
            for (row, value) in &rows {
                for (owner, record) in (kind.records)(region, row, value) {
                    if vault.reseal(&owner, &record).is_err() {
                        return Err(DrillError::UndecryptableRecord(Box::new(owner)));
                    }
                }
            }
        }
    }
    Ok(())
}
