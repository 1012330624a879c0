//! Transfers the material of multi-Region keys to other Regions. The material of a single-Region key never leaves its Region.
//!
//! The material travels as a parcel: a ciphertext for the receiving Region's public key.
//! Each Region has an X25519 key pair, derived from its keyring, so that every node of the Region can decrypt a parcel. The
//! receiving vault seals the material under its own keyring. No plaintext leaves this crate.
//!
//! ```text
//! region key: "LSKR" | format u8 | epoch u32 | X25519 public key 32
//! parcel:     "LSKP" | format u8 | epoch u32 | X25519 public key 32 | envelope of the material
//! ```
//! The epoch is that of the receiving Region's keyring. The public key in a parcel is generated for each parcel. The envelope's key
//! is derived as in [`crate::keyring_transfer`]. The envelope is bound to both headers and to the identity of the key in the receiving
//! Region. Values of services have their own parcels: [`crate::region_value`].

use crate::bound::Bound;
use crate::envelope::{self, Nonce, OVERHEAD_BYTES, Sealing};
use crate::kdf::{self, SALT_BYTES};
use crate::key_material::with_owner;
use crate::keyring::Keyring;
use crate::keyring_transfer::{PUBLIC_KEY_BYTES, shared_key};
use crate::purpose::Purpose;
use crate::random::ephemeral_x25519_key;
use crate::{CryptoError, KeyIdentity, Secret, Vault};
use aws_lc_rs::agreement::{PrivateKey, X25519};

const KEY_MAGIC: &[u8; 5] = b"LSKR\x01";
const PARCEL_MAGIC: &[u8; 5] = b"LSKP\x01";
const HEADER_BYTES: usize = 5 + 4 + PUBLIC_KEY_BYTES;
/// The key pair is derived from the domain keys of this bucket.
const BUCKET: u8 = 0;

impl Vault {
    /// The public key of this Region, for [`Vault::seal_for_region`] in other Regions.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn region_key(&self) -> Result<Vec<u8>, CryptoError> {
        let keyrings = self.keyrings()?;
        let keyring = &keyrings.current.keyring;
        let epoch = keyring.newest_epoch();
        header(KEY_MAGIC, epoch, &private_key(keyring, epoch).ok_or(CryptoError::Locked)?)
    }

    /// Seals the material of a multi-Region key for its replica in another Region. `region_key` is that Region's
    /// [`Vault::region_key`].
    ///
    /// # Errors
    /// [`CryptoError::SingleRegion`], [`CryptoError::Locked`], [`CryptoError::Damaged`] if the record is not the material of this
    /// key, [`CryptoError::Malformed`] if `region_key` is invalid.
    pub fn seal_for_region(
        &self,
        sealed: &[u8],
        identity: &KeyIdentity,
        region: &str,
        region_key: &[u8],
    ) -> Result<Vec<u8>, CryptoError> {
        if !identity.is_multi_region() {
            return Err(CryptoError::SingleRegion);
        }
        let material = with_owner(identity, |owner| self.open_record(owner, sealed))?;
        let replica = KeyIdentity { region: region.to_owned(), ..identity.clone() };
        seal_parcel(Purpose::Parcel, region_key, |parcel| aad(&replica, region_key, parcel), &material)
    }

    /// Decrypts material from another Region and seals it under this Region's keyring. `identity` is that of the replica.
    ///
    /// # Errors
    /// [`CryptoError::SingleRegion`], [`CryptoError::Locked`], [`CryptoError::Damaged`] if the parcel is for another Region or
    /// key.
    pub fn accept_from_region(&self, parcel: &[u8], identity: &KeyIdentity) -> Result<Vec<u8>, CryptoError> {
        if !identity.is_multi_region() {
            return Err(CryptoError::SingleRegion);
        }
        let material = self.open_parcel(Purpose::Parcel, parcel, |key, header| aad(identity, key, header))?;
        with_owner(identity, |owner| self.seal_record(owner, material.expose_secret()))
    }

    /// Decrypts a parcel for this Region. `aad` gets the Region's public key and the parcel's header.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`].
    pub(crate) fn open_parcel(
        &self,
        purpose: Purpose,
        parcel: &[u8],
        aad: impl Fn(&[u8], &[u8]) -> Bound,
    ) -> Result<Secret, CryptoError> {
        let keyrings = self.keyrings()?;
        // The sender may have used a key of the next version, which this node has not committed yet.
        let secret = keyrings.versions().find_map(|held| open(&held.keyring, purpose, parcel, &aad));
        secret.ok_or(CryptoError::Damaged)
    }
}

/// Seals a secret for the Region with this public key. `aad` gets the parcel's header.
///
/// # Errors
/// [`CryptoError::Malformed`] if `region_key` is invalid.
pub(crate) fn seal_parcel(
    purpose: Purpose,
    region_key: &[u8],
    aad: impl FnOnce(&[u8]) -> Bound,
    secret: &Secret,
) -> Result<Vec<u8>, CryptoError> {
    let (epoch, peer_key) = parse(KEY_MAGIC, region_key).ok_or(CryptoError::Malformed)?;
    let own = ephemeral_x25519_key()?;
    let mut parcel = header(PARCEL_MAGIC, epoch, &own)?;
    let key = shared_key(purpose, &own, peer_key, region_key, &parcel).ok_or(CryptoError::Malformed)?;

    let aad = aad(&parcel);
    let secret = secret.expose_secret();
    parcel.reserve_exact(OVERHEAD_BYTES + secret.len());
    envelope::seal(Sealing::On, &key, purpose, aad.as_bytes(), &Nonce::random(), secret, &mut parcel);
    Ok(parcel)
}

fn open(keyring: &Keyring, purpose: Purpose, parcel: &[u8], aad: impl Fn(&[u8], &[u8]) -> Bound) -> Option<Secret> {
    let (parcel_header, envelope) = parcel.split_at_checked(HEADER_BYTES)?;
    let (epoch, peer_key) = parse(PARCEL_MAGIC, parcel_header)?;
    let own = private_key(keyring, epoch)?;
    let region_key = header(KEY_MAGIC, epoch, &own).ok()?;
    let key = shared_key(purpose, &own, peer_key, &region_key, parcel_header)?;
    envelope::open(Sealing::On, &key, purpose, aad(&region_key, parcel_header).as_bytes(), envelope)
}

/// The Region's private key of an epoch.
fn private_key(keyring: &Keyring, epoch: u32) -> Option<PrivateKey> {
    // The salt is fixed, so that every node derives the same key.
    let derived = kdf::derive(keyring.key(BUCKET, epoch)?, Purpose::RegionKey, &[0; SALT_BYTES]);
    PrivateKey::from_private_key(&X25519, &derived.encryption).ok()
}

fn header(magic: &[u8], epoch: u32, private: &PrivateKey) -> Result<Vec<u8>, CryptoError> {
    let public = private.compute_public_key().map_err(|_| CryptoError::Malformed)?;
    Ok([magic, &epoch.to_be_bytes(), public.as_ref()].concat())
}

/// Returns the epoch and the public key of a header.
fn parse<'a>(magic: &[u8], header: &'a [u8]) -> Option<(u32, &'a [u8; PUBLIC_KEY_BYTES])> {
    let (epoch, public) = header.strip_prefix(magic)?.split_first_chunk()?;
    Some((u32::from_be_bytes(*epoch), public.try_into().ok()?))
}

fn aad(replica: &KeyIdentity, region_key: &[u8], parcel_header: &[u8]) -> Bound {
    Bound::new(Purpose::Parcel.label())
        .text(&replica.partition)
        .text(&replica.region)
        .text(&replica.account)
        .text(&replica.key_id)
        .number(replica.material_version)
        .bytes(region_key)
        .bytes(parcel_header)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{fixed_vault, for_each_damage, identity, open_vault};
    use crate::{MULTI_REGION_PREFIX, MacHash};
    use expect_test::expect;

    const EU: &str = "eu-west-1";

    fn multi_region() -> KeyIdentity {
        KeyIdentity { key_id: format!("{MULTI_REGION_PREFIX}1234abcd12ab34cd56ef1234567890ab"), ..identity() }
    }

    fn in_eu(key: &KeyIdentity) -> KeyIdentity {
        KeyIdentity { region: EU.to_owned(), ..key.clone() }
    }

    /// Sends material to the vault of another Region.
    fn send(sender: &Vault, sealed: &[u8], key: &KeyIdentity, receiver: &Vault) -> Result<Vec<u8>, CryptoError> {
        let parcel = sender.seal_for_region(sealed, key, EU, &receiver.region_key()?)?;
        receiver.accept_from_region(&parcel, &in_eu(key))
    }

    #[test]
    fn a_replica_decrypts_ciphertexts_of_the_primary() {
        let sender = open_vault();
        let receiver = open_vault();
        let key = multi_region();
        let sealed = sender.new_key_material(&key).unwrap();
        let copy = send(&sender, &sealed, &key, &receiver).unwrap();
        let replica = in_eu(&key);
        let context = Default::default();

        let blob = sender.encrypt(&sealed, &key, &context, b"attack").unwrap();
        assert_eq!(receiver.decrypt(&copy, &replica, &context, &blob).unwrap().expose_secret(), b"attack");

        let blob = receiver.encrypt(&copy, &replica, &context, b"attack").unwrap();
        assert_eq!(sender.decrypt(&sealed, &key, &context, &blob).unwrap().expose_secret(), b"attack");
    }

    #[test]
    fn a_mac_is_the_same_in_both_regions() {
        let sender = open_vault();
        let receiver = open_vault();
        let key = multi_region();
        let sealed = sender.new_mac_material(&key, MacHash::Sha384).unwrap();
        let copy = send(&sender, &sealed, &key, &receiver).unwrap();
        let mac = sender.mac(&sealed, &key, MacHash::Sha384, b"m").unwrap();
        assert_eq!(mac, receiver.mac(&copy, &in_eu(&key), MacHash::Sha384, b"m").unwrap());
    }

    #[test]
    fn each_region_has_its_own_record() {
        let sender = open_vault();
        let receiver = open_vault();
        let key = multi_region();
        let sealed = sender.new_key_material(&key).unwrap();
        let copy = send(&sender, &sealed, &key, &receiver).unwrap();
        let encrypt = |vault: &Vault, sealed: &[u8], key: &KeyIdentity| {
            vault.encrypt(sealed, key, &Default::default(), b"").map(drop)
        };
        assert_eq!(encrypt(&receiver, &copy, &in_eu(&key)), Ok(()));
        // The record decrypts only with the keyring and the key's identity of its own Region.
        assert_eq!(encrypt(&sender, &copy, &in_eu(&key)), Err(CryptoError::Damaged));
        assert_eq!(encrypt(&receiver, &copy, &key), Err(CryptoError::Damaged));
        assert_eq!(encrypt(&receiver, &sealed, &key), Err(CryptoError::Damaged));
    }

    #[test]
    fn a_parcel_decrypts_in_its_region_as_its_key_alone() {
        let sender = open_vault();
        let receiver = open_vault();
        let key = multi_region();
        let sealed = sender.new_key_material(&key).unwrap();
        let parcel = sender.seal_for_region(&sealed, &key, EU, &receiver.region_key().unwrap()).unwrap();
        let accept = |vault: &Vault, parcel: &[u8], key: &KeyIdentity| vault.accept_from_region(parcel, key).map(drop);
        assert_eq!(accept(&receiver, &parcel, &in_eu(&key)), Ok(()));
        for other in [
            key.clone(),
            KeyIdentity { account: "444455556666".into(), ..in_eu(&key) },
            KeyIdentity { key_id: key.key_id.replace('1', "2"), ..in_eu(&key) },
            KeyIdentity { material_version: 2, ..in_eu(&key) },
        ] {
            assert_eq!(accept(&receiver, &parcel, &other), Err(CryptoError::Damaged), "{other:?}");
        }
        for stranger in [&sender, &open_vault()] {
            assert_eq!(accept(stranger, &parcel, &in_eu(&key)), Err(CryptoError::Damaged));
        }
        for_each_damage(&parcel, |what, damaged| {
            // X25519 ignores the highest bit of a public key (RFC 7748), but the envelope is bound to the whole header.
            assert_eq!(accept(&receiver, damaged, &in_eu(&key)), Err(CryptoError::Damaged), "{what}");
        });
    }

    #[test]
    fn the_material_of_a_single_region_key_never_leaves_its_region() {
        let sender = open_vault();
        let receiver = open_vault();
        let sealed = sender.new_key_material(&identity()).unwrap();
        let region_key = receiver.region_key().unwrap();
        let export = |key: &KeyIdentity| sender.seal_for_region(&sealed, key, EU, &region_key);
        assert_eq!(export(&identity()), Err(CryptoError::SingleRegion));
        // Also not under the id of a multi-Region key: the record is bound to its own id.
        let digits = identity().key_id.replace('-', "");
        let disguised = KeyIdentity { key_id: format!("{MULTI_REGION_PREFIX}{digits}"), ..identity() };
        assert_eq!(export(&disguised), Err(CryptoError::Damaged));
        // No Region accepts such material either.
        let parcel = sender.seal_for_region(
            &sender.new_key_material(&multi_region()).unwrap(),
            &multi_region(),
            EU,
            &region_key,
        );
        assert_eq!(receiver.accept_from_region(&parcel.unwrap(), &in_eu(&identity())), Err(CryptoError::SingleRegion));
    }

    #[test]
    fn every_node_of_a_region_has_the_same_key() {
        let keys = [fixed_vault(), fixed_vault()].map(|vault| hex::encode(vault.region_key().unwrap()));
        assert_eq!(keys[0], keys[1]);
        expect!["4c534b520100000001cdea4dcaae273cd403955d3e226e2958f28aa9140aee0825898b722c948e864d"]
            .assert_eq(&keys[0]);
        assert_eq!(Vault::locked().region_key(), Err(CryptoError::Locked));
    }
}
