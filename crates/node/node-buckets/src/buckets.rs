//! Destinations that replace S3's buckets: directories, buckets of a server with S3's API, and syslog.

mod directories;
mod s3;
mod syslog;

use async_trait::async_trait;
use cloudtrail::BucketKind;
use directories::Directories;
use futures::future::BoxFuture;
use node_config::{Config, LiveConfig, LocalBucket, S3Bucket, SyslogBucket, admits};
use node_records::isolation;
use state_machine::AccountId;

/// The buckets of the configuration.
pub struct ConfiguredBuckets {
    directories: Directories,
    local: Vec<LocalBucket>,
    s3: Vec<S3Bucket>,
    syslog: Vec<SyslogBucket>,
}

impl ConfiguredBuckets {
    /// Takes the buckets of one configuration. [`LiveBuckets`] follows reloads.
    pub fn new(config: &Config) -> Self {
        Self {
            directories: Directories::of(config),
            local: config.local_buckets.clone(),
            s3: config.s3_buckets.clone(),
            syslog: config.syslog_buckets.clone(),
        }
    }

    fn s3(&self, bucket: &str) -> Option<&S3Bucket> {
        self.s3.iter().find(|known| known.name == bucket)
    }

    fn syslog(&self, bucket: &str) -> Option<&SyslogBucket> {
        self.syslog.iter().find(|known| known.name == bucket)
    }

    fn local(&self, bucket: &str) -> Option<&LocalBucket> {
        self.local.iter().find(|known| known.name == bucket)
    }

    /// Returns true if the account may write to the bucket. Names are unique among all kinds of entries.
    fn serves(&self, bucket: &str, account: &AccountId) -> bool {
        let accounts = self.local(bucket).map(|local| local.accounts.as_slice());
        let accounts = accounts.or_else(|| self.s3(bucket)?.accounts.as_deref());
        admits(accounts.or_else(|| self.syslog(bucket)?.accounts.as_deref()), account.as_str())
    }

    /// Returns the directories that are buckets without an entry in the configuration.
    pub fn directories_for_every_account(&self) -> Vec<String> {
        let has_entry =
            |name: &str| self.local(name).is_some() || self.s3(name).is_some() || self.syslog(name).is_some();
        self.directories.names().into_iter().filter(|name| !has_entry(name)).collect()
    }

    /// Checks that the directory of a bucket exists. A server is not asked.
    pub fn check(&self, bucket: &str) -> Result<(), String> {
        if self.s3(bucket).is_some() { Ok(()) } else { self.directories.existing(bucket).map(drop) }
    }

    /// Creates or replaces an object. `metadata` is stored with it.
    pub fn write<'a>(
        &'a self,
        bucket: &'a str,
        key: &'a str,
        body: Vec<u8>,
        metadata: &'a [(&'static str, String)],
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            match self.s3(bucket) {
                Some(bucket) => s3::put(bucket, key, body, metadata).await,
                None => self.directories.put(bucket, key, body, metadata).await,
            }
        })
    }

    /// Reads an object; `None` if there is none.
    pub fn read<'a>(&'a self, bucket: &'a str, key: &'a str) -> BoxFuture<'a, Result<Option<Vec<u8>>, String>> {
        Box::pin(async move {
            match self.s3(bucket) {
                Some(bucket) => s3::get(bucket, key).await,
                None => self.directories.get(bucket, key).await,
            }
        })
    }

    /// Returns true if an object exists.
    pub fn has<'a>(&'a self, bucket: &'a str, key: &'a str) -> BoxFuture<'a, Result<bool, String>> {
        Box::pin(async move {
            match self.s3(bucket) {
                Some(bucket) => s3::has(bucket, key).await,
                None => self.directories.has_object(bucket, key).await,
            }
        })
    }

    /// Returns true if the bucket keeps previous versions of an object that exists.
    pub fn is_versioned<'a>(&'a self, bucket: &'a str, key: &'a str) -> BoxFuture<'a, Result<bool, String>> {
        Box::pin(async move {
            match self.s3(bucket) {
                Some(bucket) => s3::is_versioned(bucket, key).await,
                None => Ok(false),
            }
        })
    }

    /// Deletes an object, if it exists.
    pub fn delete<'a>(&'a self, bucket: &'a str, key: &'a str) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            match self.s3(bucket) {
                Some(bucket) => s3::delete(bucket, key).await,
                None => self.directories.delete(bucket, key).await,
            }
        })
    }
}

/// The buckets that the configuration has at each moment.
pub struct LiveBuckets {
    /// Read anew for each request.
    pub config: LiveConfig,
    /// Tells whether the cluster is an isolated copy, which may not write.
    pub replica: std::sync::Arc<dyn state_machine::Replica>,
}

impl LiveBuckets {
    /// A copy that was restored for a drill must not write to production's buckets.
    fn reject_if_isolated(&self) -> Result<(), String> {
        if isolation::is_isolated(&self.replica.local()) {
            return Err(isolation::REASON.to_owned());
        }
        Ok(())
    }

    fn now(&self) -> ConfiguredBuckets {
        ConfiguredBuckets::new(&self.config.get())
    }
}

#[async_trait]
impl cloudtrail::Buckets for LiveBuckets {
    fn kind(&self, bucket: &str) -> Option<BucketKind> {
        let now = self.now();
        match now.syslog(bucket) {
            Some(_) => Some(BucketKind::Records),
            None => (now.s3(bucket).is_some() || now.directories.has(bucket)).then_some(BucketKind::Objects),
        }
    }

    fn admits(&self, bucket: &str, account: &AccountId) -> bool {
        self.now().serves(bucket, account)
    }

    async fn put(
        &self,
        bucket: &str,
        key: &str,
        body: Vec<u8>,
        metadata: &[(&'static str, String)],
    ) -> Result<(), String> {
        self.reject_if_isolated()?;
        self.now().write(bucket, key, body, metadata).await
    }

    async fn send(&self, bucket: &str, records: Vec<String>) -> Result<(), String> {
        self.reject_if_isolated()?;
        syslog::send(self.now().syslog(bucket).ok_or("there is no such bucket")?, &records).await
    }
}

#[async_trait]
impl acmpca::Buckets for LiveBuckets {
    fn knows(&self, bucket: &str, account: &AccountId) -> bool {
        cloudtrail::Buckets::kind(self, bucket) == Some(BucketKind::Objects) && self.now().serves(bucket, account)
    }

    async fn put(&self, bucket: &str, key: &str, body: Vec<u8>) -> Result<(), String> {
        cloudtrail::Buckets::put(self, bucket, key, body, &[]).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Local;
    use state_machine::{Machine, Timestamp, Writes};

    #[tokio::test]
    async fn an_isolated_copy_sends_nothing_to_syslog() {
        let replica = Local::new(Machine::new(), Timestamp::from_millis(1));
        let mut writes = Writes::new();
        isolation::begin(&mut writes);
        replica.commit(&writes);

        let buckets =
            LiveBuckets { config: LiveConfig::new(Config::for_tests()), replica: std::sync::Arc::new(replica) };
        let result = cloudtrail::Buckets::send(&buckets, "audit", Vec::new()).await;
        assert_eq!(result, Err(isolation::REASON.to_owned()));
    }
}
