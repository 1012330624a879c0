//! Edits a row of a stopped node without its keys, by appending to the write-ahead log with valid checksums.
//!
//! The format: <https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format>, and `db/write_batch.cc`.

use anyhow::{Context as _, Result, bail};
use bytes::Buf as _;
use prost::encoding::{decode_varint, encode_varint};
use std::path::{Path, PathBuf};
use tests::data_files::newest;

const BLOCK_BYTES: usize = 32 << 10;
/// Checksum, length and type of a fragment.
const HEADER_BYTES: usize = 7;

// The types of fragments.
const FULL: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;

// The operations of a batch.
const DELETE: u8 = 0;
const PUT: u8 = 1;
const DELETE_IN_FAMILY: u8 = 4;
const PUT_IN_FAMILY: u8 = 5;
const DELETE_RANGE_IN_FAMILY: u8 = 14;

/// One row of the tables.
#[derive(Default)]
pub(super) struct StoredRow {
    /// Its stored values, oldest first.
    pub(super) versions: Vec<Vec<u8>>,
    key: Vec<u8>,
    family: u64,
    path: PathBuf,
    /// The log up to the end of its last complete batch.
    log: Vec<u8>,
    next_sequence: u64,
}

impl StoredRow {
    /// Finds the largest row of a table, which skips its indexes. It must have been written since the node's last start.
    pub(super) fn read(data: &Path, table: u8) -> Result<Self> {
        let path = newest(&data.join("db/database"), "log")?;
        let log = std::fs::read(&path)?;
        let mut row = Self { path, ..Self::default() };

        let mut batch = Vec::new();
        let mut offset = 0;
        let mut complete_bytes = 0;
        while let Some((kind, payload)) = fragment_at(&log, offset) {
            batch.extend(payload);
            offset += HEADER_BYTES + payload.len();
            if matches!(kind, FULL | LAST) {
                row.read_batch(&std::mem::take(&mut batch), table)?;
                complete_bytes = offset;
            }
            offset = skip_trailer(offset);
        }

        row.versions.first().context("the write-ahead log lacks the row")?;
        Ok(Self { log: log[..complete_bytes].to_vec(), ..row })
    }

    /// Sets the row's stored value, or deletes the row.
    pub(super) fn write(&self, value: Option<&[u8]>) -> Result<()> {
        let mut batch = self.next_sequence.to_le_bytes().to_vec();
        batch.extend(1_u32.to_le_bytes());
        batch.push(if value.is_some() { PUT_IN_FAMILY } else { DELETE_IN_FAMILY });
        encode_varint(self.family, &mut batch);
        for field in std::iter::once(self.key.as_slice()).chain(value) {
            encode_varint(field.len() as u64, &mut batch);
            batch.extend(field);
        }

        let mut log = self.log.clone();
        append_batch(&mut log, &batch);
        Ok(std::fs::write(&self.path, log)?)
    }

    fn read_batch(&mut self, mut batch: &[u8], table: u8) -> Result<()> {
        let first_sequence = batch.get_u64_le();
        let operations = batch.get_u32_le();
        self.next_sequence = first_sequence + u64::from(operations);

        for _ in 0..operations {
            let operation = batch.get_u8();
            let family = match operation {
                DELETE | PUT => 0,
                DELETE_IN_FAMILY | PUT_IN_FAMILY | DELETE_RANGE_IN_FAMILY => decode_varint(&mut batch)?,
                other => bail!("unknown operation {other} in the write-ahead log"),
            };
            let key = take_field(&mut batch)?;
            if matches!(operation, DELETE | DELETE_IN_FAMILY) {
                continue;
            }

            let value = take_field(&mut batch)?;
            if operation != PUT_IN_FAMILY || key.first() != Some(&table) {
                continue;
            }
            if key == self.key {
                self.versions.push(value);
            } else if self.versions.iter().all(|version| version.len() < value.len()) {
                self.family = family;
                self.key = key;
                self.versions = vec![value];
            }
        }
        Ok(())
    }
}

fn take_field(batch: &mut &[u8]) -> Result<Vec<u8>> {
    let length = usize::try_from(decode_varint(batch)?)?;
    Ok(batch.copy_to_bytes(length).to_vec())
}

/// The type and the payload.
fn fragment_at(log: &[u8], offset: usize) -> Option<(u8, &[u8])> {
    let (header, rest) = log.get(offset..)?.split_at_checked(HEADER_BYTES)?;
    let length = u16::from_le_bytes([header[4], header[5]]);
    Some((header[6], rest.get(..usize::from(length))?))
}

/// The end of a block stays empty if no header fits there.
fn skip_trailer(offset: usize) -> usize {
    let room = BLOCK_BYTES - offset % BLOCK_BYTES;
    if room < HEADER_BYTES { offset + room } else { offset }
}

fn append_batch(log: &mut Vec<u8>, mut batch: &[u8]) {
    let mut is_first = true;
    while !batch.is_empty() {
        log.resize(skip_trailer(log.len()), 0);
        let room = BLOCK_BYTES - log.len() % BLOCK_BYTES - HEADER_BYTES;
        let (payload, rest) = batch.split_at(room.min(batch.len()));
        let kind = match (is_first, rest.is_empty()) {
            (true, true) => FULL,
            (true, false) => FIRST,
            (false, false) => MIDDLE,
            (false, true) => LAST,
        };

        let checked = [&[kind], payload].concat();
        log.extend(masked_crc32c(&checked).to_le_bytes());
        log.extend((payload.len() as u16).to_le_bytes());
        log.extend(checked);
        batch = rest;
        is_first = false;
    }
}

fn masked_crc32c(bytes: &[u8]) -> u32 {
    let mut crc = u32::MAX;
    for byte in bytes {
        crc ^= u32::from(*byte);
        for _ in 0..8 {
            crc = (crc >> 1) ^ ((crc & 1) * 0x82f6_3b78);
        }
    }
    (!crc).rotate_right(15).wrapping_add(0xa282_ead8)
}
