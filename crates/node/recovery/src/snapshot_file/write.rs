//! Writes a snapshot file as a stream.

use super::format::{CHECK_BYTES, FRAME_BYTES, FRAME_HEAD_BYTES, MAGIC, PLAIN_MAGIC, kind, table_of};
use crate::messages::BackupHead;
use crypto::{Vault, sha256};
use prost::Message as _;
use std::io::{Error, Result, Write};

/// How a file stores its rows.
#[derive(Clone, Copy)]
pub enum RowFormat<'a> {
    /// Format 2, which earlier releases read.
    Plain,
    /// Format 3. The vault must have exactly the keyring in the file.
    Encrypted(&'a Vault),
}

/// Writes rows, given ascending, into a snapshot file.
pub struct Writer<'a, W> {
    sink: W,
    format: RowFormat<'a>,
    /// The table of each row in the current frame.
    tables: Vec<u8>,
    /// The input of the next checksum: the previous frame's checksum, space for this frame's head, and its payload.
    frame: Vec<u8>,
    bytes: u64,
    rows: u64,
}

/// Offset of the payload in the current frame.
const PAYLOAD: usize = CHECK_BYTES + FRAME_HEAD_BYTES;

impl<'a, W: Write> Writer<'a, W> {
    /// Begins a file with its head and the sealed keyring.
    pub fn begin(mut sink: W, head: &BackupHead, keyring: &[u8], format: RowFormat<'a>) -> Result<Self> {
        let magic = match format {
            RowFormat::Plain => PLAIN_MAGIC,
            RowFormat::Encrypted(_) => MAGIC,
        };
        sink.write_all(magic)?;
        let frame = [sha256(magic).as_slice(), &[0; FRAME_HEAD_BYTES]].concat();
        let mut writer = Self { sink, format, tables: Vec::new(), frame, bytes: magic.len() as u64, rows: 0 };

        head.encode(&mut writer.frame).expect("a vector grows");
        writer.end_frame(kind::HEAD)?;
        writer.frame.extend_from_slice(keyring);
        writer.end_frame(kind::KEYRING)?;
        Ok(writer)
    }

    /// Adds a row.
    pub fn row(&mut self, key: &[u8], value: &[u8]) -> Result<()> {
        push_length_prefixed(&mut self.frame, key);
        push_length_prefixed(&mut self.frame, value);
        self.tables.push(table_of(key));
        self.rows += 1;
        if self.frame.len() < FRAME_BYTES {
            return Ok(());
        }
        self.end_rows()
    }

    /// Ends the file with the proof that `prove` returns for its hash. Returns the sink, and the numbers of rows and bytes.
    pub fn end(mut self, prove: impl FnOnce(&[u8; CHECK_BYTES]) -> Result<Vec<u8>>) -> Result<(W, u64, u64)> {
        if self.frame.len() > PAYLOAD {
            self.end_rows()?;
        }

        let check = self.frame.first_chunk().expect("a frame begins with the check of the one before it");
        let proof = prove(check)?;
        self.frame.extend_from_slice(&self.rows.to_be_bytes());
        self.frame.extend_from_slice(&proof);
        self.end_frame(kind::TAIL)?;
        self.sink.flush()?;
        Ok((self.sink, self.rows, self.bytes))
    }

    fn end_rows(&mut self) -> Result<()> {
        let tables = std::mem::take(&mut self.tables);
        let RowFormat::Encrypted(vault) = self.format else { return self.end_frame(kind::ROWS) };

        let preceding = self.frame.first_chunk().expect("a frame begins with the check of the one before it");
        let record = vault.seal_snapshot_rows(preceding, &self.frame[PAYLOAD..]).map_err(Error::other)?;
        self.frame.truncate(PAYLOAD);
        push_length_prefixed(&mut self.frame, &tables);
        self.frame.extend_from_slice(&record);
        self.end_frame(kind::ENCRYPTED_ROWS)
    }

    fn end_frame(&mut self, kind: u8) -> Result<()> {
        let length = u32::try_from(self.frame.len() - PAYLOAD).expect("a frame is ended long before 4 GiB");
        self.frame[CHECK_BYTES] = kind;
        self.frame[CHECK_BYTES + 1..PAYLOAD].copy_from_slice(&length.to_be_bytes());

        // The previous checksum is hashed but not written again. The new one has the same size, so the lengths agree.
        let check = sha256(&self.frame);
        self.sink.write_all(&self.frame[CHECK_BYTES..])?;
        self.sink.write_all(&check)?;
        self.bytes += self.frame.len() as u64;

        // The next frame begins with this checksum.
        self.frame.truncate(PAYLOAD);
        self.frame[..CHECK_BYTES].copy_from_slice(&check);
        Ok(())
    }
}

fn push_length_prefixed(frame: &mut Vec<u8>, field: &[u8]) {
    let length = u32::try_from(field.len()).expect("keys and values are far below 4 GiB");
    frame.extend_from_slice(&length.to_be_bytes());
    frame.extend_from_slice(field);
}
