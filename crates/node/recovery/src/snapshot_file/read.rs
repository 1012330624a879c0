//! Reads a snapshot file as a stream. A frame is used only once its checksum is verified, and the file only once its tail is.

use super::format::{
    CHECK_BYTES, FRAME_BYTES_MAX, FRAME_HEAD_BYTES, HEAD_FORMAT, INCOMPLETE_HEAD_FORMAT, LEGACY_MAGIC, MAGIC,
    PLAIN_MAGIC, kind, table_of,
};
use crate::UnknownFormat;
use crate::messages::BackupHead;
use crypto::{KeyringFile, Vault, sha256};
use prost::Message as _;
use raft::{ClusterId, Incarnation, SavedState};
use std::io::{ErrorKind, Read};
use store::Row;

/// Why a snapshot file is rejected.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// The file is damaged.
    #[error("the snapshot file is damaged at byte {at}: {reason}")]
    Damaged {
        /// Where the damaged part begins.
        at: u64,
        /// The first fault found.
        reason: &'static str,
    },
    /// The checks are correct, but the proof is not.
    #[error("the snapshot file was changed after it was saved: its checksums fit, its proof does not")]
    Changed,
    /// It is used only with the operator's confirmation.
    #[error(
        "the snapshot file lacks {0} unreadable parts of its database, which may have been a Deny, a revocation or a key. To use \
         it anyway, add --accept-damage"
    )]
    Incomplete(u64),
    /// A later version saved the file.
    #[error(transparent)]
    UnknownFormat(#[from] UnknownFormat),
    /// It cannot be read.
    #[error("the snapshot file cannot be read: {0}")]
    Unreadable(#[from] std::io::Error),
    /// Its copy cannot be written.
    #[error("the snapshot file cannot be written: {0}")]
    Unwritable(std::io::Error),
}

/// Reads a file frame by frame.
pub struct Reader<R> {
    source: R,
    position: u64,
    /// The checksum of the last frame, which covers all frames before it.
    check: [u8; CHECK_BYTES],
    rows: u64,
    last_key: Option<Vec<u8>>,
    /// What the file is.
    pub head: BackupHead,
    /// The cluster that it was saved from.
    pub cluster: ClusterId,
    /// The cluster's incarnation.
    pub incarnation: Incarnation,
    /// Raft's position in the tables.
    pub standing: SavedState,
    /// The keyring's file, sealed.
    pub keyring: Vec<u8>,
    proof: Option<Proof>,
    /// True for a file of the legacy release, which has no proof.
    is_legacy: bool,
    is_encrypted: bool,
}

/// A frame of rows whose checksum is verified.
struct RowsFrame {
    kind: u8,
    at: u64,
    previous_check: [u8; CHECK_BYTES],
    payload: Vec<u8>,
}

/// The content of the tail.
struct Proof {
    /// The checksum of the frame before the tail, which `sealed` proves.
    check: [u8; CHECK_BYTES],
    sealed: Vec<u8>,
}

impl<R: Read> Reader<R> {
    /// Reads everything before the rows.
    ///
    /// # Errors
    /// [`BackupError`]
    pub fn begin(mut source: R) -> Result<Self, BackupError> {
        let mut magic = [0; MAGIC.len()];
        read_exact(&mut source, &mut magic, 0)?;
        UnknownFormat::check_magic("the snapshot file", &magic, MAGIC)?;
        ensure([MAGIC, PLAIN_MAGIC, LEGACY_MAGIC].contains(&&magic), 0, "it does not begin like a snapshot file")?;

        let mut frames = Frames { source, position: MAGIC.len() as u64, check: sha256(&magic) };
        let at = frames.position;
        let head = BackupHead::decode(frames.next_of(kind::HEAD)?.as_slice());
        let head = head.map_err(|_| malformed_head(at))?;

        let saved_by = format!("in the snapshot file of version {}", head.version);
        UnknownFormat::check(format_args!("the head {saved_by}"), head.format, INCOMPLETE_HEAD_FORMAT)?;
        for stored in raft::stored_formats(&head.standing, &[]) {
            UnknownFormat::check(format_args!("{} {saved_by}", stored.what), stored.found, stored.known)?;
        }
        let format = if head.unreadable_parts == 0 { HEAD_FORMAT } else { INCOMPLETE_HEAD_FORMAT };
        ensure(head.format == format, at, "its head is malformed")?;

        let cluster = head.cluster_id.as_slice().try_into().map(ClusterId).map_err(|_| malformed_head(at))?;
        let incarnation = Incarnation::from_wire(&head.incarnation_id).map_err(|_| malformed_head(at))?;
        let standing = SavedState::read(&head.standing).ok_or_else(|| malformed_head(at))?;

        let keyring = frames.next_of(kind::KEYRING)?;
        // Only legacy files have such a keyring. So nobody can strip the proof from a later file by changing its format.
        let is_legacy = magic == *LEGACY_MAGIC && is_legacy_keyring(&keyring);

        let Frames { source, position, check } = frames;
        Ok(Self {
            source,
            position,
            check,
            rows: 0,
            last_key: None,
            head,
            cluster,
            incarnation,
            standing,
            keyring,
            proof: None,
            is_legacy,
            is_encrypted: magic == *MAGIC,
        })
    }

    /// True if the rows are encrypted.
    pub fn is_encrypted(&self) -> bool {
        self.is_encrypted
    }

    /// The next rows, ascending; `None` after the tail was read. `vault` has the file's keyring.
    ///
    /// # Errors
    /// [`BackupError`]
    pub fn rows(&mut self, vault: &Vault) -> Result<Option<Vec<Row>>, BackupError> {
        let Some(RowsFrame { kind, at, previous_check, payload }) = self.next_frame()? else { return Ok(None) };
        if kind == kind::ROWS {
            return self.decode_rows(&payload, at).map(Some);
        }

        let mut record = payload.as_slice();
        let tables = take_length_prefixed(&mut record, at)?;
        let list = vault.open_snapshot_rows(&previous_check, record).map_err(|_| BackupError::Changed)?;
        let rows = self.decode_rows(list.expose_secret(), at)?;
        if tables_of(&rows) != tables {
            return Err(BackupError::Changed);
        }
        Ok(Some(rows))
    }

    /// As [`Reader::rows`], but returns only the table of each row, which needs no key.
    pub(super) fn tables(&mut self) -> Result<Option<Vec<u8>>, BackupError> {
        let Some(RowsFrame { kind, at, payload, .. }) = self.next_frame()? else { return Ok(None) };
        if kind == kind::ROWS {
            return Ok(Some(tables_of(&self.decode_rows(&payload, at)?)));
        }

        let tables = take_length_prefixed(&mut payload.as_slice(), at)?;
        self.rows += tables.len() as u64;
        Ok(Some(tables))
    }

    /// The next frame of rows; `None` after the tail was read.
    fn next_frame(&mut self) -> Result<Option<RowsFrame>, BackupError> {
        let at = self.position;
        let mut frames = Frames { source: &mut self.source, position: at, check: self.check };
        let (kind, payload) = frames.next()?;
        let previous_check = std::mem::replace(&mut self.check, frames.check);
        self.position = frames.position;

        match kind {
            kind::ROWS | kind::ENCRYPTED_ROWS => Ok(Some(RowsFrame { kind, at, previous_check, payload })),
            kind::TAIL => {
                let (rows, sealed) = payload.split_first_chunk().ok_or_else(|| damaged(at, "its tail is too short"))?;
                ensure(*rows == self.rows.to_be_bytes(), at, "its number of rows is wrong")?;
                self.proof = Some(Proof { check: previous_check, sealed: sealed.to_vec() });
                let trailing_bytes = self.source.read(&mut [0])?;
                ensure(trailing_bytes == 0, self.position, "it goes on after its end").map(|()| None)
            }
            _ => Err(damaged(at, "a frame is of an unknown kind")),
        }
    }

    /// Verifies the proof that a node saved exactly this content. `vault` has the file's keyring.
    ///
    /// # Errors
    /// [`BackupError::Changed`]
    pub fn verify(&self, vault: &Vault) -> Result<(), BackupError> {
        let proof = self.proof.as_ref().ok_or(BackupError::Changed)?;
        if self.is_legacy {
            tracing::warn!(
                "the snapshot file has format 1 and no proof: its checksums detect damage, but not tampering"
            );
            return Ok(());
        }
        vault.verify_snapshot(&proof.check, &proof.sealed).map_err(|_| BackupError::Changed)
    }

    /// Bytes read so far; the size of the file at its end.
    pub fn bytes(&self) -> u64 {
        self.position
    }

    /// Rows read so far.
    pub fn rows_read(&self) -> u64 {
        self.rows
    }

    /// The hash over everything that was read.
    pub fn hash(&self) -> [u8; CHECK_BYTES] {
        self.check
    }

    fn decode_rows(&mut self, payload: &[u8], at: u64) -> Result<Vec<Row>, BackupError> {
        let mut rest = payload;
        let mut rows: Vec<Row> = Vec::new();
        while !rest.is_empty() {
            let key = take_length_prefixed(&mut rest, at)?;
            let value = take_length_prefixed(&mut rest, at)?;
            let previous = rows.last().map(|(key, _)| key).or(self.last_key.as_ref());
            ensure(previous.is_none_or(|previous| *previous < key), at, "its rows are not ascending")?;
            rows.push((key, value));
        }
        self.rows += rows.len() as u64;
        self.last_key = rows.last().map(|(key, _)| key.clone()).or(self.last_key.take());
        Ok(rows)
    }
}

/// Returns true for a keyring's file of the legacy release. Its key is not under a root key.
pub fn is_legacy_keyring(file: &[u8]) -> bool {
    KeyringFile::wrapped_key(file).is_some_and(|wrapped| crypto::stanzas(wrapped).is_none())
}

/// The chain of frames.
struct Frames<R> {
    source: R,
    position: u64,
    check: [u8; CHECK_BYTES],
}

impl<R: Read> Frames<R> {
    fn next(&mut self) -> Result<(u8, Vec<u8>), BackupError> {
        let at = self.position;
        let mut head = [0; FRAME_HEAD_BYTES];
        read_exact(&mut self.source, &mut head, at)?;
        let [kind, length @ ..] = head;
        let length = u32::from_be_bytes(length) as usize;
        ensure(length <= FRAME_BYTES_MAX, at, "a frame is too long")?;

        // Each checksum covers the previous one, so a missing or reordered frame is detected.
        let mut frame = [self.check.as_slice(), &head].concat();
        let payload_start = frame.len();
        frame.resize(payload_start + length, 0);
        read_exact(&mut self.source, &mut frame[payload_start..], at)?;
        let mut check = [0; CHECK_BYTES];
        read_exact(&mut self.source, &mut check, at)?;
        ensure(sha256(&frame) == check, at, "a frame does not match its checksum")?;

        self.position += (FRAME_HEAD_BYTES + length + CHECK_BYTES) as u64;
        self.check = check;
        Ok((kind, frame.split_off(payload_start)))
    }

    fn next_of(&mut self, expected: u8) -> Result<Vec<u8>, BackupError> {
        let at = self.position;
        let (kind, payload) = self.next()?;
        ensure(kind == expected, at, "its first frames are not a head and a keyring").map(|()| payload)
    }
}

fn tables_of(rows: &[Row]) -> Vec<u8> {
    rows.iter().map(|(key, _)| table_of(key)).collect()
}

fn read_exact(source: &mut impl Read, bytes: &mut [u8], at: u64) -> Result<(), BackupError> {
    source.read_exact(bytes).map_err(|cause| match cause.kind() {
        ErrorKind::UnexpectedEof => damaged(at, "it ends early"),
        _ => BackupError::Unreadable(cause),
    })
}

fn take_length_prefixed(rest: &mut &[u8], at: u64) -> Result<Vec<u8>, BackupError> {
    let short = || damaged(at, "a length in it points past its frame");
    let (length, tail) = rest.split_first_chunk::<4>().ok_or_else(short)?;
    let (text, tail) = tail.split_at_checked(u32::from_be_bytes(*length) as usize).ok_or_else(short)?;
    *rest = tail;
    Ok(text.to_vec())
}

fn ensure(holds: bool, at: u64, reason: &'static str) -> Result<(), BackupError> {
    if holds { Ok(()) } else { Err(damaged(at, reason)) }
}

fn malformed_head(at: u64) -> BackupError {
    damaged(at, "its head is malformed")
}

fn damaged(at: u64, reason: &'static str) -> BackupError {
    BackupError::Damaged { at, reason }
}
