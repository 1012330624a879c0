//! All cryptography of Lockstep, and the only crate that sees plaintext keys.
//!
//! A [`Vault`] contains the decrypted keyring of one Region. It generates and seals key material, encrypts and decrypts with it, seals
//! access keys and derives signing keys, seals pagination tokens, signs the certificates of nodes, and authenticates snapshot
//! files. A [`Seal`] protects the keyring's file, and a [`BackupKey`] a scheduled backup. Other crates only get ciphertexts,
//! certificates, and plaintexts as [`Secret`].
//!
//! This crate uses no network, database or tables, and only two files: the keyring and a seal's key.
//!
//! # Invariants
//!
//! - Cached keys are in locked pages if the system allows it, except private keys. Memory that Rust code frees is wiped. (Decision 51)

mod access_key;
mod aead;
mod backup_key;
mod bound;
mod cache;
mod certificate_key;
mod ciphertext_blob;
mod cluster_ca;
mod disk_file;
mod disk_key;
mod envelope;
mod error;
mod file;
mod hash;
mod hex_text;
mod kdf;
mod key_import;
mod key_material;
mod key_pair;
mod key_store_blob;
mod keyring;
mod keyring_file;
mod keyring_transfer;
mod limits;
mod locked;
mod mac;
mod notification_key;
mod one_time_code;
mod p256;
mod pagination_token;
mod purpose;
mod random;
mod record;
mod region_key;
mod region_value;
mod reseal;
mod scram;
mod sdk_message;
mod seal;
mod secret;
mod session_token;
mod snapshot_proof;
mod snapshot_rows;
#[cfg(test)]
mod testing;
mod ticket;
mod value;
mod vault;
mod voucher;
mod web_key;

pub use access_key::{SigningKey, WeakSigningKey};
pub use backup_key::{BackupKey, open_backup_keys, seal_backup_keys, wrapped_backup_keys};
pub use certificate_key::{CertificateKey, certificate_request, decrypt_private_key, encrypt_private_key};
pub use ciphertext_blob::{BlobHeader, KeyIdentity, MULTI_REGION_PREFIX, parse_blob};
pub use cluster_ca::{CertificateAuthority, NodeKeyPair};
pub use disk_file::{FileDecryptor, FileEncryptor};
pub use disk_key::{DiskEncryptor, DiskKey, DiskValue};
pub use error::CryptoError;
pub use hash::{
    certificate_thumbprint, digest, hmac_sha256, is_equal, mongodb_password_digest, mysql_password_hash, sha256,
};
pub use hex_text::hex_text;
pub use key_import::{
    ImportParameters, ImportToken, ImportedMaterial, MaterialKind, WrappingAlgorithm, wrap_key_material,
};
pub use key_pair::{
    KeyPairSpec, Message, SealedKeyPair, Sha, SignatureScheme, encapsulate, encrypt_oaep, generate_key_pair, verify,
};
pub use key_store_blob::{StoreCiphertext, store_binding};
pub use keyring::KeyringStatus;
pub use keyring_file::KeyringFile;
pub use keyring_transfer::{Expected, TransferSecret};
pub use locked::{LockedMemory, locked_memory, reserve_locked_memory};
pub use mac::MacHash;
pub use notification_key::NotificationKey;
pub use one_time_code::time_step;
pub use pagination_token::is_token;
pub use random::{random, random_bytes};
pub use record::record_epoch;
pub use reseal::RecordOwner;
pub use scram::{ScramClient, ScramHash, ScramProof};
pub use sdk_message::EncryptedDataKey;
pub use seal::{
    DevSeal, GeneratedKeySeal, KeyFileSeal, RootKey, RootSeal, Seal, Share, SharesKey, SharesMacKey, SharesSeal,
    Stanza, stanzas,
};
pub use secret::Secret;
pub use session_token::SessionToken;
pub use ticket::Ticket;
pub use vault::{NextKeyring, Vault};
pub use voucher::{KeyHash, NamedKey, Voucher, certified_key_hash};
pub use web_key::{WebCurve, WebKey};
