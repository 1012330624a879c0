//! Reseals records under the newest epoch, so that an older one can be retired. Also finds records that still use an older one.

use crate::envelope::OVERHEAD_BYTES;
use crate::kdf::{self, SALT_BYTES};
use crate::keyring::Keyring;
use crate::purpose::Purpose;
use crate::record::{HEADER_BYTES, Owner, record_epoch};
use crate::{CryptoError, KeyIdentity, Vault, backup_key, cluster_ca, key_material};

/// Length of a sealed record with empty content.
const RECORD_BYTES_MIN: usize = HEADER_BYTES + OVERHEAD_BYTES;

/// The owner of a sealed record in the tables.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecordOwner {
    /// The material of a KMS key.
    KeyMaterial(KeyIdentity),
    /// A secret access key.
    AccessKey {
        /// The account.
        account: String,
        /// The access key id.
        access_key_id: String,
    },
    /// The private key of a cluster's certificate authority.
    Authority {
        /// The cluster's id.
        cluster_id: String,
    },
    /// The key of a scheduled backup.
    BackupKey {
        /// The backup's number.
        backup: u64,
    },
    /// The MAC key of a set of shares.
    SharesMacKey {
        /// The set's public key, as text.
        public_key: String,
    },
}

impl Vault {
    /// Reseals a record under the newest committed epoch. The result is as long as `record`.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`] if the record does not belong to the owner or its epoch is retired.
    pub fn reseal(&self, owner: &RecordOwner, record: &[u8]) -> Result<Vec<u8>, CryptoError> {
        self.reseal_from(self, owner, record)
    }

    /// As [`Vault::reseal`], for a record that `previous` decrypts: the vault of a backup of the same cluster.
    ///
    /// # Errors
    /// As [`Vault::reseal`].
    pub fn reseal_from(&self, previous: &Self, owner: &RecordOwner, record: &[u8]) -> Result<Vec<u8>, CryptoError> {
        let reseal = |owner: &Owner<'_>| self.seal_record(owner, previous.open_record(owner, record)?.expose_secret());
        match owner {
            RecordOwner::KeyMaterial(identity) => key_material::with_owner(identity, reseal),
            RecordOwner::AccessKey { account, access_key_id } => {
                reseal(&Owner { purpose: Purpose::AccessKey, names: &[account.as_str(), access_key_id] })
            }
            RecordOwner::Authority { cluster_id } => reseal(&cluster_ca::owner(&[cluster_id.as_str()])),
            RecordOwner::BackupKey { backup } => backup_key::with_owner(*backup, reseal),
            RecordOwner::SharesMacKey { public_key } => {
                reseal(&Owner { purpose: Purpose::SharesMac, names: &[public_key.as_str()] })
            }
        }
    }

    /// True if a row's value contains a record of this keyring under an epoch below `oldest_epoch`. Works for any format of the
    /// value and without the owner, because the key commitment identifies the record's key.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn holds_record_below(&self, oldest_epoch: u32, value: &[u8]) -> Result<bool, CryptoError> {
        let keyrings = self.keyrings()?;
        let format = self.sealing.format();

        let offsets = 0..(value.len() + 1).saturating_sub(RECORD_BYTES_MIN);
        for at in offsets {
            // The header rules out most offsets before `is_record` derives any key.
            let has_old_header = value[at] == format
                && record_epoch(&value[at..]).is_some_and(|epoch| epoch != 0 && epoch < oldest_epoch);
            if has_old_header && is_record(&keyrings.current.keyring, value, at) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// True if a record of the keyring begins at `at`: one of its possible ends has the commitment to its key.
fn is_record(keyring: &Keyring, value: &[u8], at: usize) -> bool {
    // The purposes of tokens are left out. A caller can store a token in a row, for example in an imported certificate,
    // and that must not keep its epoch from being retired.
    const PURPOSES: [Purpose; 5] =
        [Purpose::KeyMaterial, Purpose::AccessKey, Purpose::AuthorityKey, Purpose::BackupKey, Purpose::SharesMac];

    let Some(epoch) = record_epoch(&value[at..]) else { return false };
    let bucket = value[at + 1];
    let Some(key) = keyring.key(bucket, epoch) else { return false };
    let Some(salt) = value[at + HEADER_BYTES..].first_chunk::<SALT_BYTES>() else { return false };

    PURPOSES.into_iter().any(|purpose| {
        let commitment = kdf::derive(key, purpose, salt).commitment;
        let possible_lengths = lengths(value, at).into_iter().filter(|length| *length >= RECORD_BYTES_MIN);
        possible_lengths.filter_map(|length| value.get(at..at + length)).any(|record| record.ends_with(&commitment))
    })
}

/// The possible lengths of a record that begins at `at`: up to the end of the value, or the Protocol Buffers length before it, of
/// one or two bytes.
fn lengths(value: &[u8], at: usize) -> [usize; 3] {
    let before = |bytes: usize| at.checked_sub(bytes).map_or(0, |place| usize::from(value[place]));
    let one_byte_varint = before(1);
    let two_byte_varint = (before(2) & 0x7f) | (before(1) << 7);
    [value.len() - at, one_byte_varint, two_byte_varint]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::BackupKey;
    use crate::testing::{file_of, identity, seal_of};
    use base64::Engine;
    use base64::prelude::BASE64_URL_SAFE_NO_PAD;

    /// A vault that seals under epoch 2, and its records under epoch 1.
    fn rotated() -> (Vault, Vec<(RecordOwner, Vec<u8>)>) {
        let directory = tempfile::tempdir().unwrap();
        let seal = seal_of(directory.path(), 1);
        let file = file_of(directory.path());
        let vault = Vault::locked();
        vault.generate(&seal, &file).unwrap();
        let account = "111122223333".to_owned();
        let access_key_id = "AKIAIOSFODNN7EXAMPLE".to_owned();
        let access_key = vault.new_access_key(&account, &access_key_id).unwrap().1;
        let records = vec![
            (RecordOwner::KeyMaterial(identity()), vault.new_key_material(&identity()).unwrap()),
            (RecordOwner::AccessKey { account, access_key_id }, access_key),
            (RecordOwner::Authority { cluster_id: "c-1".to_owned() }, vault.new_ca("c-1", 0).unwrap().sealed_key),
            (RecordOwner::BackupKey { backup: 5 }, vault.seal_backup_key(5, &BackupKey::generate()).unwrap()),
        ];
        let next = vault.generate_next(0, true).unwrap();
        let status = next.status();
        vault.keep_next(next, &seal, &file).unwrap();
        vault.commit_next(&status, &file).unwrap();
        (vault, records)
    }

    #[test]
    fn every_kind_of_record_is_sealed_anew_for_its_owner_alone() {
        let (vault, records) = rotated();
        for (owner, old) in &records {
            let new = vault.reseal(owner, old).unwrap();
            assert_eq!((record_epoch(old), record_epoch(&new), new.len()), (Some(1), Some(2), old.len()));
            for (other, _) in records.iter().filter(|(other, _)| other != owner) {
                assert_eq!(vault.reseal(other, old), Err(CryptoError::Damaged));
            }
        }
    }

    #[test]
    fn resealed_key_material_decrypts_existing_ciphertexts() {
        let (vault, records) = rotated();
        let (owner, old) = &records[0];
        let blob = vault.encrypt(old, &identity(), &Default::default(), b"x").unwrap();
        let new = vault.reseal(owner, old).unwrap();
        let opened = vault.decrypt(&new, &identity(), &Default::default(), &blob).unwrap();
        assert_eq!(opened.expose_secret(), b"x", "callers' ciphertexts open as before");
    }

    #[test]
    fn a_token_that_a_caller_has_stored_does_not_keep_its_epoch() {
        let directory = tempfile::tempdir().unwrap();
        let seal = seal_of(directory.path(), 1);
        let file = file_of(directory.path());
        let vault = Vault::locked();
        vault.generate(&seal, &file).unwrap();
        let token = BASE64_URL_SAFE_NO_PAD.decode(vault.seal_token(&["ListKeys"], b"next").unwrap()).unwrap();
        let material = vault.new_key_material(&identity()).unwrap();
        assert!(vault.holds_record_below(2, &material).unwrap());
        assert!(!vault.holds_record_below(2, &token).unwrap());
    }

    #[test]
    fn a_record_of_an_older_epoch_is_found_wherever_it_lies() {
        let (vault, records) = rotated();
        let holds = |value: &[u8]| vault.holds_record_below(2, value).unwrap();
        for (owner, old) in &records {
            // The record as protobuf field 2 with its varint length, between two other fields.
            let length = match u8::try_from(old.len()) {
                Ok(short @ ..0x80) => vec![short],
                _ => vec![(old.len() & 0x7f) as u8 | 0x80, (old.len() >> 7) as u8],
            };
            let field = [b"\x08\x01\x12", &length[..], old, b"\x1a\x01x"].concat();
            assert!(holds(old) && holds(&field), "{owner:?}");
            assert!(!vault.holds_record_below(1, &field).unwrap());
            assert!(!holds(&vault.reseal(owner, old).unwrap()));
            assert!(!holds(&old[..old.len() - 1]) && !holds(&old[1..]));
        }
        let (other_vault, _) = rotated();
        assert!(!other_vault.holds_record_below(2, &records[0].1).unwrap());
        assert!(!holds(&[1, 0, 0, 0, 0, 1].repeat(50)) && !holds(&[]));
    }
}
