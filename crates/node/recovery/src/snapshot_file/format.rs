//! The format of a snapshot file. It is pinned: another format gets another number in [`MAGIC`].
//!
//! ```text
//! file    = magic (8 bytes) · head · keyring · rows… · tail
//! frame   = kind (1 byte) · length of the payload (4 bytes) · payload · check (32 bytes)
//! check   = SHA-256(check of the frame before, of the first one the hash of the magic · kind · length · payload)
//! head    = kind 1, a BackupHead
//! keyring = kind 2, the keyring's file of the node that saved: sealed by its seal
//! rows    = kind 5, text tables · list, as a record sealed under the keyring in the file and bound to the check before
//!           in formats 1 and 2: kind 3, list
//! list    = (text key · text value)…                ascending by key over all frames
//! tables  = the first byte of each key in the list, so that an inspection needs no key
//! tail    = kind 4, number of rows (8 bytes) · proof
//! proof   = the check of the frame before the tail, sealed under the keyring in the file
//! text    = length (4 bytes) · bytes                all numbers big-endian
//! ```
//!
//! The checks form a hash chain: each one locates damage, and the last one covers everything. An attacker can change
//! the file and recompute the checks, but cannot make the proof without the keyring.

/// First bytes of a snapshot file; the last one is the format's version.
pub(super) const MAGIC: &[u8; 8] = b"LOCKBAK\x03";
/// First bytes of a file whose rows are not encrypted. Releases up to 0.3.0 read no later format.
pub(super) const PLAIN_MAGIC: &[u8; 8] = b"LOCKBAK\x02";
/// First bytes of a file of the legacy release (commit 40f41c3). Its tail has no proof.
pub(super) const LEGACY_MAGIC: &[u8; 8] = b"LOCKBAK\x01";
/// The length of a check, in bytes.
pub(super) const CHECK_BYTES: usize = 32;
/// The length of a frame's kind and length fields, in bytes.
pub(super) const FRAME_HEAD_BYTES: usize = 5;
/// Rows are packed into frames of about this size, in bytes.
pub const FRAME_BYTES: usize = 64 * 1024;
/// The largest payload, in bytes: a keyring fits. A longer length is damage, and no memory is allocated for it.
pub(super) const FRAME_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Format number of the head's message.
pub const HEAD_FORMAT: u32 = 1;
/// That of a file which lacks unreadable parts of its database. Releases up to 0.4.0 would use it without a warning.
pub const INCOMPLETE_HEAD_FORMAT: u32 = 2;

/// The number of a row's table.
pub(super) fn table_of(key: &[u8]) -> u8 {
    key.first().copied().unwrap_or_default()
}

/// Kinds of frames. Append-only.
pub(super) mod kind {
    pub(crate) const HEAD: u8 = 1;
    pub(crate) const KEYRING: u8 = 2;
    pub(crate) const ROWS: u8 = 3;
    pub(crate) const TAIL: u8 = 4;
    pub(crate) const ENCRYPTED_ROWS: u8 = 5;
}
