//! The cached state of an access key: its owner, its status and handles to its signing keys.
//!
//! `docs/decisions/0042-access-keys-are-remembered-per-auth-revision.md` has the reasons.

use crate::limits::SIGNING_KEYS_PER_ACCESS_KEY_MAX;
use crate::tables::{self, CredentialKind, CredentialStatus};
use access::{Caller, CallerKind, Signer, SignerUnavailable};
use crypto::{CryptoError, SigningKey, Vault, WeakSigningKey};
use state_machine::{Partition, View};
use std::sync::{Arc, Mutex, PoisonError};

/// An access key from the tables.
pub(crate) struct KnownKey {
    /// The root user or user that owns the key.
    pub caller: Arc<Caller>,
    status: CredentialStatus,
    sealed_secret: Vec<u8>,
    /// Weak handles to the latest signing keys, newest last. The vault owns the keys, and decides when to drop them.
    signing_keys: Mutex<Vec<(Scope, WeakSigningKey)>>,
}

/// The scope of a signing key: date, Region and service.
type Scope = [String; 3];

impl KnownKey {
    /// Reads the access key from `view`.
    pub(crate) fn read(view: &dyn View, partition: &Partition, access_key_id: &str) -> Option<Self> {
        let (account, record) = tables::find(view, access_key_id)?;
        let root = Caller::root(CallerKind::Root, account, partition, access_key_id);
        let caller = match record.kind() {
            CredentialKind::User => {
                let user = tables::user(view, &root.account, &record.user).expect("an access key goes with its user");
                let arn = tables::user_arn(partition, &root.account, &user).to_string();
                Arc::new(Caller { kind: CallerKind::User, arn, user_id: user.id, ..Arc::unwrap_or_clone(root) })
            }
            CredentialKind::Root | CredentialKind::Unspecified => root,
        };
        let status = record.status();
        Some(Self { caller, status, sealed_secret: record.sealed_secret, signing_keys: Mutex::default() })
    }

    /// True if the key may be used to sign.
    pub(crate) fn is_active(&self) -> bool {
        self.status == CredentialStatus::Active
    }

    /// The signing key for a scope.
    ///
    /// # Errors
    /// Those of [`Vault::signing_key`].
    pub(crate) fn signing_key(&self, vault: &Vault, scope: [&str; 3]) -> Result<SigningKey, CryptoError> {
        let mut cache = self.signing_keys.lock().unwrap_or_else(PoisonError::into_inner);
        let position = cache.iter().position(|(cached_scope, _)| *cached_scope == scope);
        if let Some(key) = position.and_then(|position| cache[position].1.upgrade()) {
            return Ok(key);
        }

        let account = self.caller.account.as_str();
        let id = self.caller.access_key_id.as_str();
        let [date, region, service] = scope;
        let key = vault.signing_key(&self.sealed_secret, account, id, date, region, service)?;

        // Replaces the dead handle of the same scope, or the oldest one if the list is full.
        if let Some(position) = position {
            cache.remove(position);
        } else if cache.len() >= SIGNING_KEYS_PER_ACCESS_KEY_MAX {
            cache.remove(0);
        }
        cache.push((scope.map(str::to_owned), key.downgrade()));
        Ok(key)
    }
}

/// Signs with the sealed secret of a long-term access key. Only the crate `crypto` decrypts the secret.
pub(crate) struct KeySigner {
    pub vault: Arc<Vault>,
    pub key: Arc<KnownKey>,
}

impl Signer for KeySigner {
    fn sign(&self, date: &str, region: &str, service: &str, text: &[u8]) -> Result<[u8; 32], SignerUnavailable> {
        match self.key.signing_key(&self.vault, [date, region, service]) {
            Ok(key) => Ok(key.sign(text)),
            Err(cause) => {
                let access_key_id = &self.key.caller.access_key_id;
                tracing::error!(access_key_id, %cause, "failed to decrypt a secret access key");
                Err(SignerUnavailable)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{account, region};
    use testkit::open_vault;

    const OWNER: &str = "111122223333";

    #[test]
    fn signing_keys_go_when_the_vault_closes_them() {
        let vault = open_vault();
        let sealed_secret = vault.new_access_key(OWNER, "AKIA").expect("an open vault").1;
        let caller = Caller::root(CallerKind::Root, account(OWNER), &Partition::of(&region()), "AKIA");
        let status = CredentialStatus::Active;
        let key = KnownKey { caller, status, sealed_secret, signing_keys: Mutex::default() };
        let live_handles =
            || key.signing_keys.lock().unwrap().iter().filter(|(_, key)| key.upgrade().is_some()).count();
        for day in 0..2 * SIGNING_KEYS_PER_ACCESS_KEY_MAX {
            let date = format!("201508{day:02}");
            let scope = [date.as_str(), "us-east-1", "kms"];
            let first = key.signing_key(&vault, scope).expect("derived");
            let again = key.signing_key(&vault, scope).expect("cached");
            assert_eq!(first.sign(b"text"), again.sign(b"text"));
            assert_eq!(live_handles(), (day + 1).min(SIGNING_KEYS_PER_ACCESS_KEY_MAX));
        }
        vault.evict(&key.sealed_secret);
        assert_eq!(live_handles(), 0);
    }
}
