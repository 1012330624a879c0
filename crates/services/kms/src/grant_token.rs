//! Grant tokens. One names its grant for as long as that exists, so it must not depend on an epoch of the keyring.
//!
//! A token permits nothing, here and at AWS: RetireGrant authorizes its caller as it does with the grant's id.
//!
//! ```text
//! token = base64url(magic (8 bytes) · random (16 bytes) · a DeleteGrantCommand · the first 8 bytes of their SHA-256)
//! ```

use crate::tables::state::DeleteGrantCommand;
use crate::{Kms, KmsError};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use crypto::CryptoError;
use prost::Message as _;
use state_machine::{AccountId, feature_level};

const MAGIC: &[u8; 8] = b"LOCKGRT\x01";
const RANDOM_BYTES: usize = 16;
const CHECK_BYTES: usize = 8;

/// The scope of the encrypted tokens that releases up to 0.4.0 issue and read.
const ENCRYPTED_SCOPE: [&str; 2] = ["kms", "GrantToken"];

/// A new token. `grant` has the account, the key and the id.
pub(crate) fn issue(kms: &Kms, grant: &DeleteGrantCommand) -> Result<String, KmsError> {
    if !feature_level::is_reached(&*kms.host.replica.local(), feature_level::LASTING_GRANT_TOKENS) {
        return Ok(kms.host.vault.seal_token(&ENCRYPTED_SCOPE, &grant.encode_to_vec())?);
    }
    Ok(encode(grant))
}

/// The grant that a token names.
pub(crate) fn read(kms: &Kms, token: &str) -> Result<DeleteGrantCommand, KmsError> {
    if let Some(grant) = decode(token) {
        return Ok(grant);
    }
    match kms.host.vault.open_token(&ENCRYPTED_SCOPE, token) {
        Ok(grant) => Ok(DeleteGrantCommand::decode(grant.as_slice()).expect("a token that opens was made here")),
        Err(CryptoError::InvalidCiphertext) => Err(KmsError::InvalidGrantToken),
        Err(error) => Err(error.into()),
    }
}

fn encode(grant: &DeleteGrantCommand) -> String {
    let content = [MAGIC.as_slice(), &crypto::random_bytes::<RANDOM_BYTES>(), &grant.encode_to_vec()].concat();
    BASE64_URL_SAFE_NO_PAD.encode([&content, &crypto::sha256(&content)[..CHECK_BYTES]].concat())
}

fn decode(token: &str) -> Option<DeleteGrantCommand> {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(token).ok()?;
    let (content, check) = bytes.split_last_chunk::<CHECK_BYTES>()?;
    let grant = DeleteGrantCommand::decode(content.strip_prefix(MAGIC)?.get(RANDOM_BYTES..)?).ok()?;
    let is_valid = crypto::sha256(content).starts_with(check) && grant.account.parse::<AccountId>().is_ok();
    is_valid.then_some(grant)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn grant(account: &str) -> DeleteGrantCommand {
        DeleteGrantCommand { account: account.to_owned(), key_id: "k".repeat(36), grant_id: "0".repeat(64) }
    }

    #[test]
    fn a_token_needs_no_key_and_names_no_other_grant_when_it_is_changed() {
        let token = encode(&grant("111122223333"));
        assert_eq!(decode(&token), Some(grant("111122223333")));
        assert!(crypto::is_token(&token), "nodes of earlier releases accept it in GrantTokens");

        for position in 0..token.len() {
            let mut changed = token.clone();
            changed.replace_range(position..=position, if token[position..].starts_with('A') { "B" } else { "A" });
            assert_eq!(decode(&changed), None, "{position}");
        }
        assert_eq!(decode(&encode(&grant("no account"))), None);
    }
}
