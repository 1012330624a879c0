//! Access keys for other servers with AWS's APIs, in files of the form of `~/.aws/credentials`.

use aws_credential_types::Credentials;
use std::path::Path;

/// Reads a file. Callers read it for each request, so that a new access key takes effect.
///
/// # Errors
/// What is wrong with the file.
pub(crate) fn read(path: &Path) -> Result<Credentials, String> {
    let text = std::fs::read_to_string(path).map_err(|cause| format!("{}: {cause}", path.display()))?;
    let value = |name: &str| {
        let mut pairs = text.lines().filter_map(|line| line.split_once('='));
        let found = pairs.find(|(key, _)| key.trim() == name).map(|(_, value)| value.trim().to_owned());
        found.ok_or_else(|| format!("{} has no {name}", path.display()))
    };
    let (id, secret) = (value("aws_access_key_id")?, value("aws_secret_access_key")?);
    Ok(Credentials::new(id, secret, value("aws_session_token").ok(), None, "file"))
}
