//! Where the configuration puts backups and temporary databases.

use async_trait::async_trait;
use node_buckets::ConfiguredBuckets;
use node_config::Config;
use node_state::MemberState;
use recovery::HostError;
use recovery::backup::objects::{Bucket, Objects, branch_directory, directory_of};
use recovery::backup_catalogue;
use recovery::scratch_database::ScratchPlace;
use state_machine::Replica as _;
use std::sync::Arc;

/// The directory in the bucket to which this node's cluster saves.
pub(crate) fn directory(member: &MemberState) -> String {
    let first = directory_of(member.cluster(), member.identity.incarnation);
    branch_directory(first, backup_catalogue::state(&member.node.local()).branch)
}

/// The objects in a directory of the configured bucket. `None` without a schedule.
pub(crate) fn backup_objects(config: &Config, folder: String) -> Option<Objects> {
    let name = config.backup.as_ref()?.bucket.clone();
    let bucket = BackupBucket { buckets: ConfiguredBuckets::new(config), name };
    Some(Objects::new(Arc::new(bucket), config.region.clone(), folder))
}

pub(crate) fn drill_place(config: &Config) -> ScratchPlace {
    ScratchPlace::drill(&config.data_dir, config.limits.disk_reserve_bytes)
}

pub(crate) fn past_place(config: &Config) -> ScratchPlace {
    ScratchPlace::past(&config.data_dir, config.limits.disk_reserve_bytes)
}

struct BackupBucket {
    buckets: ConfiguredBuckets,
    name: String,
}

#[async_trait]
impl Bucket for BackupBucket {
    fn name(&self) -> &str {
        &self.name
    }

    async fn write(&self, key: &str, body: Vec<u8>) -> Result<(), HostError> {
        Ok(self.buckets.write(&self.name, key, body, &[]).await?)
    }

    async fn read(&self, key: &str) -> Result<Option<Vec<u8>>, HostError> {
        Ok(self.buckets.read(&self.name, key).await?)
    }

    async fn has(&self, key: &str) -> Result<bool, HostError> {
        Ok(self.buckets.has(&self.name, key).await?)
    }

    async fn delete(&self, key: &str) -> Result<(), HostError> {
        Ok(self.buckets.delete(&self.name, key).await?)
    }

    async fn is_versioned(&self, key: &str) -> Result<bool, HostError> {
        Ok(self.buckets.is_versioned(&self.name, key).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::backup_objects;
    use crypto::BackupKey;
    use node_config::{Backup, Config};
    use recovery::backup::OpenBackup;
    use recovery::backup::objects::manifest_of;

    #[tokio::test]
    async fn a_failed_read_is_not_a_missing_backup() {
        let temp = tempfile::tempdir().unwrap();
        let schedule = Backup { bucket: "backups".to_owned(), every_minutes: 60, keep_days: 7 };
        let config = Config { buckets: Some(temp.path().to_owned()), backup: Some(schedule), ..Config::for_tests() };
        let objects = backup_objects(&config, "cluster-1".to_owned()).unwrap();
        let find = |saved_at| OpenBackup::find(objects.clone(), saved_at, BackupKey::generate());
        assert!(matches!(find(1).await, Ok(None)), "an absent manifest");

        objects.put(&manifest_of(2), b"damaged".to_vec()).await.unwrap();
        assert!(matches!(find(2).await, Ok(None)), "a damaged manifest");

        // A directory in place of the manifest exists, but cannot be read.
        std::fs::create_dir_all(temp.path().join("backups").join(objects.path(&manifest_of(3)))).unwrap();
        assert!(find(3).await.is_err());
    }
}
