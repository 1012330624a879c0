//! Keyring transfer between nodes. The keyring is encrypted for one request, in addition to mTLS.
//!
//! ```text
//! request: "LSKT" | format u8 | X25519 public key 32
//! reply:   "LSKU" | format u8 | X25519 public key 32 | envelope of the keyring's content
//! ```
//! The envelope's key is HKDF-SHA256 (RFC 5869) of the X25519 shared secret, salted with both public halves.
//!
//! The sender is not trusted. A node accepts a keyring only if the replicated state contains its hash, and if it has every key of
//! the node's own keyring that is not retired.

use crate::bound::Bound;
use crate::envelope::{self, Nonce, Sealing};
use crate::keyring::Keyring;
use crate::purpose::Purpose;
use crate::random::ephemeral_x25519_key;
use crate::vault::{Keyrings, OpenKeyring, store_next};
use crate::{CryptoError, KeyringFile, KeyringStatus, Seal, Secret, Vault};
use aws_lc_rs::agreement::{PrivateKey, UnparsedPublicKey, X25519, agree};
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use std::sync::Arc;
use zeroize::Zeroizing;

const REQUEST_MAGIC: &[u8; 5] = b"LSKT\x01";
const REPLY_MAGIC: &[u8; 5] = b"LSKU\x01";
pub(crate) const PUBLIC_KEY_BYTES: usize = 32;
const HEADER_BYTES: usize = 5 + PUBLIC_KEY_BYTES;

/// The secret of the requesting node. Decrypts the reply to its request.
pub struct TransferSecret {
    private: PrivateKey,
    request: Vec<u8>,
}

impl TransferSecret {
    /// Starts a transfer. Returns the secret to keep, and the request to send to a peer.
    ///
    /// # Errors
    /// [`CryptoError::Malformed`] if the library fails.
    pub fn new() -> Result<(Self, Vec<u8>), CryptoError> {
        let private = ephemeral_x25519_key()?;
        let request = header(REQUEST_MAGIC, &private)?;
        Ok((Self { private, request: request.clone() }, request))
    }
}

impl Vault {
    /// Responds to a peer's request with the given version of this node's keyring, encrypted for the request. The caller must have
    /// authenticated the peer as a member, because the sender of the request can read the keyring.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::KeyringStale`] if this node does not have that version,
    /// [`CryptoError::Malformed`].
    pub fn transfer_reply(&self, request: &[u8], version: u64) -> Result<Vec<u8>, CryptoError> {
        let private = ephemeral_x25519_key()?;
        self.transfer_reply_with(&private, &Nonce::random(), request, version)
    }

    fn transfer_reply_with(
        &self,
        private: &PrivateKey,
        nonce: &Nonce,
        request: &[u8],
        version: u64,
    ) -> Result<Vec<u8>, CryptoError> {
        let keyrings = self.keyrings()?;
        let open = keyrings.versions().find(|held| held.status.version == version).ok_or(CryptoError::KeyringStale)?;

        let mut reply = header(REPLY_MAGIC, private)?;
        let peer_key = public_key(REQUEST_MAGIC, request).ok_or(CryptoError::Malformed)?;
        let key = shared_key(Purpose::Transfer, private, peer_key, request, &reply).ok_or(CryptoError::Malformed)?;

        let aad = aad(&open.region, &open.cluster_id, request, &reply);
        let content = open.keyring.encode();
        let content = content.expose_secret();
        envelope::seal(Sealing::On, &key, Purpose::Transfer, aad.as_bytes(), nonce, content, &mut reply);
        Ok(reply)
    }

    /// Replaces this node's keyring by a transferred one, which the cluster has committed. Durable on return.
    ///
    /// # Errors
    /// [`CryptoError::KeyringDamaged`] if the reply does not decrypt or is not the expected keyring, [`CryptoError::KeyringStale`]
    /// if it is older than the open one, [`CryptoError::KeyringIncomplete`] if it lacks a key that this node has, and errors of
    /// the seal and the file.
    pub fn accept_transfer(
        &self,
        secret: TransferSecret,
        reply: &[u8],
        expected: &Expected,
        seal: &dyn Seal,
        file: &KeyringFile,
    ) -> Result<KeyringStatus, CryptoError> {
        let keyring = open_expected(&secret, reply, expected, file)?;
        self.change(|open| {
            if open.is_some_and(|open| open.current.status.version > expected.status.version) {
                return Err(CryptoError::KeyringStale);
            }

            // Compares with the file and not with the open keyring: a keyring that is too old for the cluster is not opened.
            match file.read(seal) {
                Ok(held) => check_no_key_is_lost(&keyring, &held, expected)?,
                Err(CryptoError::KeyringMissing | CryptoError::KeyringDamaged) => {}
                Err(cause) => return Err(cause),
            }
            file.replace(seal, &keyring)?;

            // Keep a stored next version open: the cluster may rely on this node's copy when it commits that version.
            let next = file.read_next(seal).ok().filter(|next| next.version() == keyring.version() + 1);
            let next = next.map(|next| Arc::new(OpenKeyring::new(next, file)));
            Ok(Keyrings { next, ..OpenKeyring::new(keyring, file).into() })
        })
    }

    /// Stores a transferred keyring as the next version, beside the current one. Durable on return.
    ///
    /// # Errors
    /// As [`Vault::accept_transfer`], and [`CryptoError::Locked`].
    pub fn accept_next(
        &self,
        secret: TransferSecret,
        reply: &[u8],
        expected: &Expected,
        seal: &dyn Seal,
        file: &KeyringFile,
    ) -> Result<(), CryptoError> {
        let keyring = open_expected(&secret, reply, expected, file)?;
        let stored = self.change(|open| {
            let current = &open.ok_or(CryptoError::Locked)?.current;
            check_no_key_is_lost(&keyring, &current.keyring, expected)?;
            store_next(open, OpenKeyring::new(keyring, file), seal, file)
        });
        stored.map(drop)
    }
}

/// The reply to a request, with a node's root key instead of a keyring.
pub(crate) fn root_key_reply(request: &[u8], root: &[u8; 32]) -> Result<Vec<u8>, CryptoError> {
    let private = ephemeral_x25519_key()?;
    let mut reply = header(REPLY_MAGIC, &private)?;
    let peer_key = public_key(REQUEST_MAGIC, request).ok_or(CryptoError::Malformed)?;
    let key = shared_key(Purpose::Ticket, &private, peer_key, request, &reply).ok_or(CryptoError::Malformed)?;

    let aad = Bound::new(Purpose::Ticket.label()).bytes(request).bytes(&reply);
    envelope::seal(Sealing::On, &key, Purpose::Ticket, aad.as_bytes(), &Nonce::random(), root, &mut reply);
    Ok(reply)
}

/// Decrypts the root key in a reply of [`root_key_reply`].
pub(crate) fn open_root_key(secret: &TransferSecret, reply: &[u8]) -> Option<Secret> {
    let (header, envelope) = reply.split_at_checked(HEADER_BYTES)?;
    let peer_key = public_key(REPLY_MAGIC, header)?;
    let key = shared_key(Purpose::Ticket, &secret.private, peer_key, &secret.request, header)?;
    let aad = Bound::new(Purpose::Ticket.label()).bytes(&secret.request).bytes(header);
    envelope::open(Sealing::On, &key, Purpose::Ticket, aad.as_bytes(), envelope)
}

/// The keyring that the replicated state names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Expected {
    /// Its version and hash.
    pub status: KeyringStatus,
    /// Epochs below this one are retired: no record uses them, and the keyring may lack them.
    pub oldest_epoch: u32,
}

fn open_expected(
    secret: &TransferSecret,
    reply: &[u8],
    expected: &Expected,
    file: &KeyringFile,
) -> Result<Keyring, CryptoError> {
    let content = open_reply(secret, reply, file).ok_or(CryptoError::KeyringDamaged)?;
    let keyring = Keyring::decode(&content)?;

    // Anybody can encrypt a reply to the request. Only the hash in the replicated state authenticates the keyring.
    if keyring.status(&file.region, &file.cluster_id) != expected.status {
        return Err(CryptoError::KeyringDamaged);
    }
    Ok(keyring)
}

fn check_no_key_is_lost(keyring: &Keyring, held: &Keyring, expected: &Expected) -> Result<(), CryptoError> {
    if !keyring.may_replace(held, expected.oldest_epoch) {
        return Err(CryptoError::KeyringIncomplete);
    }
    Ok(())
}

fn open_reply(secret: &TransferSecret, reply: &[u8], file: &KeyringFile) -> Option<Secret> {
    let (header, envelope) = reply.split_at_checked(HEADER_BYTES)?;
    let peer_key = public_key(REPLY_MAGIC, header)?;
    let key = shared_key(Purpose::Transfer, &secret.private, peer_key, &secret.request, header)?;
    let aad = aad(&file.region, &file.cluster_id, &secret.request, header);
    envelope::open(Sealing::On, &key, Purpose::Transfer, aad.as_bytes(), envelope)
}

/// Encodes the magic bytes and the public key.
fn header(magic: &[u8], private: &PrivateKey) -> Result<Vec<u8>, CryptoError> {
    let public = private.compute_public_key().map_err(|_| CryptoError::Malformed)?;
    Ok([magic, public.as_ref()].concat())
}

fn public_key<'a>(magic: &[u8], header: &'a [u8]) -> Option<&'a [u8; PUBLIC_KEY_BYTES]> {
    header.strip_prefix(magic)?.try_into().ok()
}

/// The key of one message between the owners of `private` and `peer_key`, salted with both public keys.
pub(crate) fn shared_key(
    purpose: Purpose,
    private: &PrivateKey,
    peer_key: &[u8; PUBLIC_KEY_BYTES],
    request: &[u8],
    reply_header: &[u8],
) -> Option<Zeroizing<[u8; 32]>> {
    let salt = [request, reply_header].concat();
    agree(private, UnparsedPublicKey::new(&X25519, peer_key), (), |shared| {
        let mut key = Zeroizing::new([0; 32]);
        let info = [purpose.label().as_bytes()];
        let extracted = Salt::new(HKDF_SHA256, &salt).extract(shared);
        let expanded = extracted.expand(&info, HKDF_SHA256).map_err(drop)?;
        expanded.fill(&mut *key).map_err(drop)?;
        Ok(key)
    })
    .ok()
}

fn aad(region: &str, cluster_id: &str, request: &[u8], reply_header: &[u8]) -> Bound {
    Bound::new(Purpose::Transfer.label()).text(region).text(cluster_id).bytes(request).bytes(reply_header)
}

#[cfg(test)]
mod tests;
