//! Scheduled backups.

use super::value::{ConfigError, invalid_value, require_range};
use super::{Config, SealConfig};
use crate::limits;
use serde::{Deserialize, Serialize};

/// The schedule. Every node of a cluster needs the same, and reaches the same bucket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Backup {
    /// A directory in `buckets`, or one of `s3_buckets`.
    pub bucket: String,
    /// Minutes between two backups.
    #[serde(default = "every_minutes")]
    pub every_minutes: u64,
    /// Days until a backup, and its key, are deleted.
    #[serde(default = "keep_days")]
    pub keep_days: u64,
}

fn every_minutes() -> u64 {
    limits::BACKUP_MINUTES_DEFAULT
}

fn keep_days() -> u64 {
    limits::BACKUP_DAYS_DEFAULT
}

impl Config {
    pub(super) fn validate_backup(&self) -> Result<(), ConfigError> {
        let Some(backup) = &self.backup else { return Ok(()) };
        // Development clusters have a directory for every bucket.
        let has_directories = self.buckets.is_some() || self.seal == SealConfig::Dev;
        if !has_directories && !self.s3_buckets.iter().any(|known| known.name == backup.bucket) {
            return Err(invalid_value(
                "backup.bucket",
                &backup.bucket,
                "one of [[s3_buckets]], or a directory in `buckets`",
            ));
        }
        require_range("backup.every_minutes", backup.every_minutes, 1, limits::BACKUP_MINUTES_MAX)?;
        require_range("backup.keep_days", backup.keep_days, 1, limits::BACKUP_DAYS_MAX)
    }
}
