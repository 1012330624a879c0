//! Backups in a bucket: their objects, and how one is saved, read and drilled. `backup_catalogue` has their records.
//!
//! `docs/decisions/0112-backups-have-keys-that-expire.md` has the reasons.

mod chunks;
mod drill;
pub mod objects;
mod open_backup;
mod save;

pub use drill::{DrillError, drill};
pub use open_backup::{OpenBackup, ReadError};
pub use save::{NewBackup, SaveError, save};
