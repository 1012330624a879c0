//! Writes a snapshot file as a stream.

use super::format::{CHECK_BYTES, FRAME_BYTES, FRAME_HEAD_BYTES, MAGIC, kind};
use crate::messages::BackupHead;
use crypto::sha256;
use prost::Message as _;
use std::io::{Result, Write};

/// Writes rows, given ascending, into a snapshot file.
pub struct Writer<W> {
    sink: W,
    /// The input of the next checksum: the previous frame's checksum, space for this frame's head, and its payload.
    frame: Vec<u8>,
    bytes: u64,
    rows: u64,
}

/// Offset of the payload in the current frame.
const PAYLOAD: usize = CHECK_BYTES + FRAME_HEAD_BYTES;

impl<W: Write> Writer<W> {
    /// Begins a file with its head and the sealed keyring.
    pub fn begin(mut sink: W, head: &BackupHead, keyring: &[u8]) -> Result<Self> {
        sink.write_all(MAGIC)?;
        let frame = [sha256(MAGIC).as_slice(), &[0; FRAME_HEAD_BYTES]].concat();
        let mut writer = Self { sink, frame, bytes: MAGIC.len() as u64, rows: 0 };

        head.encode(&mut writer.frame).expect("a vector grows");
        writer.end_frame(kind::HEAD)?;
        writer.frame.extend_from_slice(keyring);
        writer.end_frame(kind::KEYRING)?;
        Ok(writer)
    }

    /// Adds a row.
    pub fn row(&mut self, key: &[u8], value: &[u8]) -> Result<()> {
        for field in [key, value] {
            let length = u32::try_from(field.len()).expect("keys and values are far below 4 GiB");
            self.frame.extend_from_slice(&length.to_be_bytes());
            self.frame.extend_from_slice(field);
        }
        self.rows += 1;
        if self.frame.len() < FRAME_BYTES {
            return Ok(());
        }
        self.end_frame(kind::ROWS)
    }

    /// Ends the file with the proof that `prove` returns for its hash. Returns the sink, and the numbers of rows and bytes.
    pub fn end(mut self, prove: impl FnOnce(&[u8; CHECK_BYTES]) -> Result<Vec<u8>>) -> Result<(W, u64, u64)> {
        if self.frame.len() > PAYLOAD {
            self.end_frame(kind::ROWS)?;
        }

        let check = self.frame.first_chunk().expect("a frame begins with the check of the one before it");
        let proof = prove(check)?;
        self.frame.extend_from_slice(&self.rows.to_be_bytes());
        self.frame.extend_from_slice(&proof);
        self.end_frame(kind::TAIL)?;
        self.sink.flush()?;
        Ok((self.sink, self.rows, self.bytes))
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
