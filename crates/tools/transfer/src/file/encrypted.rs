//! Rejects the files of sops and dotenvx. Their ciphertext would be stored as if it were the values.

use super::Setting;
use super::tree::Node;
use anyhow::{Result, bail, ensure};

/// The base64 of dotenvx's shortest ciphertext: a public key, a nonce and a tag.
const DOTENVX_CHARS_MIN: usize = 128;

/// The error for a file that has to be decrypted first.
#[derive(Debug)]
pub struct EncryptedBySops {
    line: usize,
}

impl std::fmt::Display for EncryptedBySops {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "line {}: the file is encrypted by sops", self.line)
    }
}

impl std::error::Error for EncryptedBySops {}

pub fn check_document(root: &Node) -> Result<()> {
    let Some(mac) = root.get("sops").and_then(|sops| sops.get("mac")) else { return Ok(()) };
    check_sops(mac.line, mac.text().unwrap_or_default())
}

pub fn check_settings(settings: &[Setting]) -> Result<()> {
    let has_public_key = settings.iter().any(|setting| setting.name.starts_with("DOTENV_PUBLIC_KEY"));
    for Setting { line, name, value, .. } in settings {
        if name == "sops_mac" {
            check_sops(*line, value)?;
        }
        if value.strip_prefix("encrypted:").is_some_and(|rest| has_public_key || is_dotenvx_ciphertext(rest)) {
            bail!(
                "line {line}: {name} is encrypted by dotenvx. Import the output of: dotenvx decrypt --stdout -f FILE"
            );
        }
    }
    Ok(())
}

/// sops adds an encrypted MAC to every file.
fn check_sops(line: usize, mac: &str) -> Result<()> {
    ensure!(!mac.starts_with("ENC["), EncryptedBySops { line });
    Ok(())
}

/// It begins with an uncompressed point, whose first byte is 4.
fn is_dotenvx_ciphertext(text: &str) -> bool {
    let is_base64 = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte));
    is_base64 && text.starts_with('B') && text.len() >= DOTENVX_CHARS_MIN
}
