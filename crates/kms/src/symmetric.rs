//! The parts that the encrypting and decrypting operations share: finding a usable key, encrypting and decrypting with it.

use crate::encryption::Encryption;
use crate::key::UsableKey;
use crate::key_name::KeyName;
use crate::{Kms, KmsError, ciphertext, material, record_details, tables};
use crypto::{KeyIdentity, Secret};
use operation::Call;
use proto::kms::v1::DryRunModifierType;
use state_machine::{Partition, Region, View};
use std::collections::BTreeMap;

/// An encryption context: authenticated data that encryption and decryption must agree on.
pub(crate) type Context = BTreeMap<String, String>;

impl Kms {
    /// The key that a request names, if the caller may do `action` with this `encryption`, and the key supports it.
    pub(crate) fn cipher_key(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &KeyName,
        encryption: &Encryption<'_>,
    ) -> Result<UsableKey, KmsError> {
        let key = self.usable_key(view, call, encryption.action(action), name, &|key| encryption.condition(key))?;
        encryption.check(&key)?;
        Ok(key)
    }

    /// Encrypts `plaintext` with the key's current material. [`Encryption::check_length`] must have accepted it. Does I/O
    /// only if the key is in a custom key store.
    pub(crate) async fn seal(
        &self,
        view: &dyn View,
        call: &Call,
        key: &UsableKey,
        encryption: &Encryption<'_>,
        plaintext: &[u8],
    ) -> Result<Vec<u8>, KmsError> {
        if let Some(hash) = encryption.oaep() {
            // This needs no private key, so nothing is unsealed.
            return Ok(crypto::encrypt_oaep(&material::public_key(view, key.key()), hash, plaintext)?);
        }
        let (sealed, identity) = self.newest_material(view, call, key);
        let blob = self.host.vault.encrypt(&sealed, &identity, encryption.context, plaintext)?;
        match &key.key().store {
            None => {
                record_details::note_encryption(call, key);
                Ok(blob)
            }
            Some(store) => Box::pin(self.wrap(call, key, store, (&identity, encryption.context), &blob)).await,
        }
    }

    /// Decrypts a ciphertext of the key. For a symmetric key, also returns the id of the material that encrypted it.
    pub(crate) async fn open(
        &self,
        view: &dyn View,
        call: &Call,
        key: &UsableKey,
        encryption: &Encryption<'_>,
        blob: &[u8],
    ) -> Result<(Secret, Option<String>), KmsError> {
        if let Some(hash) = encryption.oaep() {
            let (sealed, identity) = self.newest_material(view, call, key);
            return Ok((self.host.vault.decrypt_oaep(&sealed, &identity, hash, blob)?, None));
        }
        let header = ciphertext::header(blob)?;
        if header.key_id != key.key().record.key_id {
            return Err(KmsError::IncorrectKey);
        }
        let version = header.material_version;
        let (sealed, material_id) = self.material(view, key, version).ok_or(KmsError::InvalidCiphertext)?;
        let (identity, material_id) = (identity(&call.region, key, version), crypto::hex_text(&material_id));
        let opened = match &key.key().store {
            None => {
                let opened = self.host.vault.decrypt(&sealed, &identity, encryption.context, blob)?;
                record_details::note_decryption(call, key, &material_id);
                opened
            }
            Some(store) => {
                let inner = Box::pin(self.unwrap(call, key, store, (&identity, encryption.context), blob)).await?;
                self.host.vault.decrypt(&sealed, &identity, encryption.context, &inner)?
            }
        };
        if faults::planted(faults::Bug::LeakViaDebug) {
            tracing::info!(?opened, "opened a ciphertext");
        }
        Ok((opened, Some(material_id)))
    }

    /// The sealed current material of the key, and the identity it is bound to.
    pub(crate) fn newest_material(&self, view: &dyn View, call: &Call, key: &UsableKey) -> (Vec<u8>, KeyIdentity) {
        let version = key.key().record.material_version;
        let (sealed, _) = self.material(view, key, version).expect("a key has its newest material");
        (sealed, identity(&call.region, key, version))
    }

    fn material(&self, view: &dyn View, key: &UsableKey, version: u32) -> Option<(Vec<u8>, Vec<u8>)> {
        let key = key.key();
        let material = tables::material(view, &key.account, &key.record.key_id, version)?;
        Some((material.sealed, material.material_id))
    }
}

/// Ends a successful dry run with the error that AWS returns.
pub(crate) fn check_dry_run(dry_run: Option<bool>) -> Result<(), KmsError> {
    if dry_run == Some(true) { Err(KmsError::DryRun) } else { Ok(()) }
}

/// True if the request is a dry run that ignores the ciphertext, which may then be absent or invalid.
pub(crate) fn ignores_ciphertext(dry_run: Option<bool>, modifiers: &[i32]) -> bool {
    dry_run == Some(true) && modifiers.contains(&(DryRunModifierType::IgnoreCiphertext as i32))
}

/// Refuses requests for a response that is encrypted for a Nitro enclave.
pub(crate) fn check_recipient<T>(recipient: Option<&T>) -> Result<(), KmsError> {
    match recipient {
        Some(_) => Err(KmsError::Unsupported { what: "Recipient" }),
        None => Ok(()),
    }
}

/// The error for a missing member that is optional in AWS's model.
pub(crate) fn absent(member: &str) -> KmsError {
    KmsError::Validation {
        message: format!(
            "1 validation error detected: Value null at '{member}' failed to satisfy constraint: Member must not be null"
        ),
    }
}

/// The identity that key material is bound to.
pub(crate) fn key_identity(region: &Region, account: &str, key_id: &str, material_version: u32) -> KeyIdentity {
    KeyIdentity {
        partition: Partition::of(region).as_str().to_owned(),
        region: region.to_string(),
        account: account.to_owned(),
        key_id: key_id.to_owned(),
        material_version,
    }
}

fn identity(region: &Region, key: &UsableKey, version: u32) -> KeyIdentity {
    let key = key.key();
    key_identity(region, key.account.as_str(), &key.record.key_id, version)
}
