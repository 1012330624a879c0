//! The file of `grant --credentials-out`. It is never replaced, because it may hold the only copy of another access key.

use crate::files::Replacement;
use access_grants::Account;
use anyhow::{Context as _, Result, ensure};
use api::required;
use proto::iam::v1::{CreateAccessKeyRequest, DeleteAccessKeyRequest};
use std::io::Write as _;
use std::path::Path;

/// A new file that only its owner can read. It appears only once it has the key.
pub(super) struct CredentialsFile<'a> {
    path: &'a Path,
    file: Replacement,
}

impl<'a> CredentialsFile<'a> {
    /// Rejects an unsuitable path without creating the file, so that a dry run does too.
    pub fn check(path: &Path) -> Result<()> {
        ensure!(path != Path::new("-"), "--credentials-out needs a file, because standard output has the policy");
        ensure!(path.symlink_metadata().is_err(), "{} exists, and --credentials-out replaces no file", path.display());
        Ok(())
    }

    pub fn create(path: &'a Path) -> Result<Self> {
        Ok(Self { path, file: Replacement::create_new_private(path)? })
    }

    /// Creates an access key, and writes it as the default profile.
    pub async fn write_new_key(mut self, account: &Account, user: &str) -> Result<()> {
        let user_name = Some(user.to_owned());
        let response = account.call(&CreateAccessKeyRequest { user_name: user_name.clone() }).await?;
        let key = required(response.access_key, "AccessKey")?;
        let id = required(key.access_key_id, "AccessKeyId")?;
        let secret = required(key.secret_access_key, "SecretAccessKey")?;

        let written = writeln!(self.file, "[default]\naws_access_key_id = {id}\naws_secret_access_key = {secret}");
        let written = written.with_context(|| format!("failed to write {}", self.path.display()));
        let written = written.and_then(|()| self.file.commit());
        if written.is_err() {
            let deleted = account.call(&DeleteAccessKeyRequest { user_name, access_key_id: Some(id.clone()) }).await;
            deleted.with_context(|| format!("failed to save the access key {id}, and then to delete it"))?;
        }
        written
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ctrl-C runs no destructor, and an empty file would block the next attempt.
    #[test]
    fn nothing_exists_before_the_key() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("credentials");
        let _file = CredentialsFile::create(&path).unwrap();
        assert_eq!(directory.path().read_dir().unwrap().count(), 0);
    }
}
