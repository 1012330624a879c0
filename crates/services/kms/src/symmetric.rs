//! The parts that the encrypting and decrypting operations share: finding a usable key, encrypting and decrypting with it.

use crate::encryption::Encryption;
use crate::key::UsableKey;
use crate::key_name::KeyName;
use crate::tables::MaterialRecord;
use crate::{Kms, KmsError, ciphertext, forked_material, material, record_details, tables};
use crypto::{KeyIdentity, Secret};
use operation::{Call, Conditions};
use proto::kms::v1::DryRunModifierType;
use state_machine::{MINUTE_MILLIS, Partition, Region, Timestamp, View};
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
        let key = self.usable_key(
            view,
            call,
            encryption.action(action),
            name,
            Conditions::of(&|key| encryption.condition(key)),
        )?;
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

        let version = key.key().record.material_version;
        let newest = own_material(view, key, version).expect("a key has its newest material");
        self.wait_for_standby(view, newest.created_at).await;

        let identity = identity(&call.region, key, version);
        let blob = self.host.vault.encrypt(&newest.sealed, &identity, encryption.context, plaintext)?;
        match &key.key().store {
            None => {
                record_details::note_encryption(call, key);
                Ok(blob)
            }
            Some(store) => Box::pin(self.wrap(call, key, store, &identity, encryption.context, &blob)).await,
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
        let identity = identity(&call.region, key, version);
        let (opened, material_id) = match &key.key().store {
            None => {
                let (opened, material_id) =
                    self.decrypt_with_any(view, call, key, &identity, encryption.context, blob)?;
                record_details::note_decryption(call, key, &material_id);
                (opened, material_id)
            }
            Some(store) => {
                let own = own_material(view, key, version).ok_or(KmsError::InvalidCiphertext)?;
                let inner = Box::pin(self.unwrap(call, key, store, &identity, encryption.context, blob)).await?;
                let opened = self.host.vault.decrypt(&own.sealed, &identity, encryption.context, &inner)?;
                (opened, crypto::hex_text(&own.material_id))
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
        let sealed = own_material(view, key, version).expect("a key has its newest material").sealed;
        (sealed, identity(&call.region, key, version))
    }

    /// Decrypts with the key's material of the ciphertext's version, and returns the id of that material, too.
    ///
    /// After a fork of the cluster, each side may have rotated to different material under the same version. The
    /// other side's is tried next. A ciphertext commits to its key, so only one of them can succeed.
    fn decrypt_with_any(
        &self,
        view: &dyn View,
        call: &Call,
        key: &UsableKey,
        identity: &KeyIdentity,
        context: &Context,
        blob: &[u8],
    ) -> Result<(Secret, String), KmsError> {
        let version = identity.material_version;
        // Forked material is read only if the key's own fails. Deleted and expired material is skipped.
        let forked = std::iter::once_with(|| forked_material::of_key(view, &key.key().account, &identity.key_id))
            .flatten()
            .filter(|(number, material)| *number == version && !material.sealed.is_empty())
            .map(|(_, material)| material)
            .filter(|material| material.valid_to == 0 || material.valid_to > call.time(view).as_millis());

        let mut failure = KmsError::InvalidCiphertext;
        for material in own_material(view, key, version).into_iter().chain(forked) {
            match self.host.vault.decrypt(&material.sealed, identity, context, blob) {
                Ok(plaintext) => return Ok((plaintext, crypto::hex_text(&material.material_id))),
                Err(cause) => failure = cause.into(),
            }
        }
        Err(failure)
    }

    /// Lets new material reach the standby site before its first use.
    async fn wait_for_standby(&self, view: &dyn View, created_at: u64) {
        if created_at + MINUTE_MILLIS > view.applied_at().as_millis() {
            self.host.replica.wait_for_standby(Timestamp::from_millis(created_at)).await;
        }
    }
}

fn own_material(view: &dyn View, key: &UsableKey, version: u32) -> Option<MaterialRecord> {
    tables::material(view, &key.key().account, &key.key().record.key_id, version)
}

/// Ends a successful dry run with the error that AWS returns.
pub(crate) fn check_dry_run(dry_run: Option<bool>) -> Result<(), KmsError> {
    if dry_run == Some(true) { Err(KmsError::DryRun) } else { Ok(()) }
}

/// True if the request is a dry run that ignores the ciphertext, which may then be absent or invalid.
pub(crate) fn ignores_ciphertext(dry_run: Option<bool>, modifiers: &[i32]) -> bool {
    dry_run == Some(true) && modifiers.contains(&(DryRunModifierType::IgnoreCiphertext as i32))
}

/// Rejects requests for a response that is encrypted for a Nitro enclave.
pub(crate) fn check_recipient<T>(recipient: Option<&T>) -> Result<(), KmsError> {
    match recipient {
        Some(_) => Err(KmsError::Unsupported { what: "Recipient" }),
        None => Ok(()),
    }
}

/// The error for a missing member that is optional in AWS's model.
pub(crate) fn missing_member(member: &str) -> KmsError {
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
