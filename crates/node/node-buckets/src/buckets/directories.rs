//! Directories in place of S3's buckets. Each object is a file.

use node_config::{Config, SealConfig};
use node_disk::DataDirectory;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;

/// The directories of the configuration.
pub(super) struct Directories {
    root: Option<PathBuf>,
    /// Whether every bucket exists, as in development clusters.
    all_exist: bool,
}

impl Directories {
    pub(super) fn of(config: &Config) -> Self {
        let is_dev = config.seal == SealConfig::Dev;
        let own = || is_dev.then(|| config.data_dir.join("buckets"));
        Self { root: config.buckets.clone().or_else(own), all_exist: is_dev }
    }

    /// The directory of a bucket. Names follow S3's rules, which prevents path traversal.
    fn directory(&self, bucket: &str) -> Option<PathBuf> {
        let is_valid = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-' || b == b'.';
        let is_name = bucket.bytes().all(is_valid) && bucket.starts_with(|c: char| c.is_ascii_alphanumeric());
        self.root.as_ref().filter(|_| is_name).map(|root| root.join(bucket))
    }

    pub(super) fn has(&self, bucket: &str) -> bool {
        self.existing(bucket).is_ok()
    }

    /// The names of the buckets that exist, sorted.
    pub(super) fn names(&self) -> Vec<String> {
        let entries = self.root.iter().filter_map(|root| std::fs::read_dir(root).ok()).flatten().flatten();
        let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
        names.retain(|name| self.has(name));
        names.sort();
        names
    }

    /// The directory of an existing bucket. A missing one is not created: its disk may not be mounted.
    pub(super) fn existing(&self, bucket: &str) -> Result<PathBuf, String> {
        let directory = self.directory(bucket).ok_or("there is no such bucket")?;
        if self.all_exist || directory.is_dir() {
            return Ok(directory);
        }
        Err(format!("{} does not exist: mount its disk, or create the directory", directory.display()))
    }

    /// Writes an object, and its metadata beside it: S3 has them together.
    pub(super) async fn put(
        &self,
        bucket: &str,
        key: &str,
        body: Vec<u8>,
        metadata: &[(&'static str, String)],
    ) -> Result<(), String> {
        let path = self.existing(bucket)?.join(key);
        let metadata: BTreeMap<&str, String> = metadata.iter().cloned().collect();
        let write = move || {
            let directory = path.parent().expect("an object is in a bucket");
            std::fs::create_dir_all(directory).map_err(|cause| cause.to_string())?;
            if !metadata.is_empty() {
                let mut metadata_path = path.clone().into_os_string();
                metadata_path.push(".metadata.json");
                let metadata = serde_json::to_vec(&metadata).expect("strings serialise");
                DataDirectory::replace(metadata_path.as_ref(), &metadata).map_err(|cause| cause.to_string())?;
            }
            DataDirectory::replace(&path, &body).map_err(|cause| cause.to_string())
        };
        tokio::task::spawn_blocking(write).await.map_err(|cause| cause.to_string())?
    }

    /// Reads an object; `None` if there is none.
    pub(super) async fn get(&self, bucket: &str, key: &str) -> Result<Option<Vec<u8>>, String> {
        let path = self.existing(bucket)?.join(key);
        match tokio::fs::read(&path).await {
            Err(cause) if cause.kind() == ErrorKind::NotFound => Ok(None),
            read => read.map(Some).map_err(|cause| cause.to_string()),
        }
    }

    /// Returns true if an object exists.
    pub(super) async fn has_object(&self, bucket: &str, key: &str) -> Result<bool, String> {
        tokio::fs::try_exists(self.existing(bucket)?.join(key)).await.map_err(|cause| cause.to_string())
    }

    /// Deletes an object, if it exists.
    pub(super) async fn delete(&self, bucket: &str, key: &str) -> Result<(), String> {
        let path = self.existing(bucket)?.join(key);
        let delete = move || DataDirectory::remove(&path).map_err(|cause| cause.to_string());
        tokio::task::spawn_blocking(delete).await.map_err(|cause| cause.to_string())?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_an_existing_directory_is_a_bucket() {
        let root = tempfile::tempdir().expect("a directory");
        std::fs::create_dir(root.path().join("reports")).expect("created");
        let directories = Directories { root: Some(root.path().to_owned()), all_exist: false };
        for (bucket, is_known) in
            [("reports", true), ("other", false), ("..", false), ("reports/..", false), ("", false)]
        {
            assert_eq!(directories.has(bucket), is_known, "{bucket}");
        }
        let metadata = [("signature", "s".to_owned())];
        directories.put("reports", "a/b.json", b"[]".to_vec(), &metadata).await.expect("written");
        let read = |name| std::fs::read_to_string(root.path().join("reports/a").join(name)).expect("there");
        assert_eq!((read("b.json"), read("b.json.metadata.json")), ("[]".into(), r#"{"signature":"s"}"#.into()));
        assert_eq!(directories.get("reports", "a/b.json").await, Ok(Some(b"[]".to_vec())));
        for _ in 0..2 {
            assert_eq!(directories.delete("reports", "a/b.json").await, Ok(()));
            assert_eq!(directories.get("reports", "a/b.json").await, Ok(None));
        }
        assert!(!Directories { root: None, all_exist: true }.has("reports"));
    }

    #[tokio::test]
    async fn the_directory_of_a_bucket_is_not_created_anew() {
        let root = tempfile::tempdir().expect("a directory");
        let directories = |all_exist| Directories { root: Some(root.path().to_owned()), all_exist };
        let missing = directories(false);
        let failure = missing.put("backups", "a", b"x".to_vec(), &[]).await.expect_err("not mounted");
        assert!(failure.contains("backups does not exist"), "{failure}");
        assert!(missing.get("backups", "a").await.is_err() && missing.delete("backups", "a").await.is_err());
        assert!(!root.path().join("backups").exists());
        directories(true).put("backups", "a", b"x".to_vec(), &[]).await.expect("every bucket exists");
    }
}
