//! Proofs that a snapshot file is unchanged since a node saved it: the file's hash, sealed under the keyring that the file
//! contains.
//!
//! An attacker who can change the file but cannot decrypt its keyring cannot create a proof for another hash.
//!
//! `docs/decisions/0037-a-snapshot-file-proves-that-a-node-saved-it.md` has the reasons.

use crate::purpose::Purpose;
use crate::record::Owner;
use crate::{CryptoError, Vault};

/// Binds a proof to its purpose, so that no other sealed record passes as one.
const OWNER: Owner<'_> = Owner { purpose: Purpose::Snapshot, names: &[] };

impl Vault {
    /// Creates the proof for a file with this hash.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn prove_snapshot(&self, hash: &[u8; 32]) -> Result<Vec<u8>, CryptoError> {
        self.seal_record(&OWNER, hash)
    }

    /// Verifies a proof for this hash, created with this keyring or an earlier version of it.
    ///
    /// # Errors
    /// [`CryptoError::Damaged`] if the proof is invalid, [`CryptoError::Locked`].
    pub fn verify_snapshot(&self, hash: &[u8; 32], proof: &[u8]) -> Result<(), CryptoError> {
        let proven = self.open_record(&OWNER, proof)?;
        if proven.expose_secret() == hash { Ok(()) } else { Err(CryptoError::Damaged) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{fixed_vault, for_each_damage, open_vault};

    #[test]
    fn a_proof_is_of_one_hash_and_one_keyring() {
        let vault = open_vault();
        let proof = vault.prove_snapshot(&[7; 32]).unwrap();
        assert_eq!(vault.verify_snapshot(&[7; 32], &proof), Ok(()));
        assert_eq!(vault.verify_snapshot(&[8; 32], &proof), Err(CryptoError::Damaged), "of another file");
        assert_eq!(open_vault().verify_snapshot(&[7; 32], &proof), Err(CryptoError::Damaged), "of another cluster");

        // Damage to the header can name an epoch that the keyring lacks.
        for_each_damage(&proof, |what, damaged| {
            assert!(
                matches!(
                    vault.verify_snapshot(&[7; 32], damaged),
                    Err(CryptoError::Damaged | CryptoError::EpochMissing)
                ),
                "{what}"
            );
        });
    }

    /// Snapshot files may be years old.
    #[test]
    fn a_proof_of_the_first_version_is_accepted() {
        let proof = hex::decode("017700000001c47a78dcbd72b329ee1db23e605af1f9c61b871d38c8932476859224fd11515e670ee91a832322a27e9fcee8465d812f92f1be179ee6c7ce2bf5aa92e28cb414ff3835c2d53205a9c26a2828c0a208bbaed8fd9f25a8cb4347ba043d").unwrap();
        assert_eq!(fixed_vault().verify_snapshot(&[7; 32], &proof), Ok(()));
    }
}
