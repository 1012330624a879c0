//! Reads the keys and values in a file of RocksDB, including deleted and overwritten ones, which RocksDB itself hides.
//!
//! A search of the raw bytes can miss them: table files compress blocks and share the prefixes of keys, and the write-ahead log splits
//! records. Checksums are ignored.

use std::ffi::OsStr;
use std::path::Path;

const TABLE_MAGIC: [u8; 8] = 0x88e2_41b7_85f4_cff7_u64.to_le_bytes();
/// The footer of a table file, from format version 6 on.
const FOOTER_BYTES: usize = 53;
/// The compression type and the checksum after each block of a table file.
const TRAILER_BYTES: usize = 5;
/// The sequence number and the type after each key of a table file.
const KEY_SUFFIX_BYTES: usize = 8;
const LOG_BLOCK_BYTES: usize = 32 << 10;

/// One version of a key.
pub struct Pair {
    /// The key, without its column family.
    pub key: Vec<u8>,
    /// The value as stored. Empty for a deletion.
    pub value: Vec<u8>,
}

/// What was read from a file.
pub struct Pairs {
    /// The pairs up to any damage.
    pub list: Vec<Pair>,
    /// True if a part was not understood. A file that is still being written does not count.
    pub is_damaged: bool,
}

/// Reads a table file or a write-ahead log. Other files have no pairs.
pub fn pairs(path: &Path, bytes: &[u8]) -> Pairs {
    let is_numbered = path.file_stem().and_then(OsStr::to_str).is_some_and(|stem| stem.parse::<u64>().is_ok());
    let mut list = Vec::new();
    let outcome = if bytes.ends_with(&TABLE_MAGIC) {
        read_table(bytes, &mut list)
    } else if is_numbered && path.extension() == Some(OsStr::new("log")) {
        read_log(bytes, &mut list)
    } else {
        Some(())
    };
    Pairs { list, is_damaged: outcome.is_none() }
}

fn read_log(bytes: &[u8], list: &mut Vec<Pair>) -> Option<()> {
    let mut batch = Vec::new();
    for block in bytes.chunks(LOG_BLOCK_BYTES) {
        let mut input = Input(block);
        while let Some(&[_, _, _, _, low, high, kind]) = input.take(7) {
            let Some(fragment) = input.take(u16::from_le_bytes([low, high]).into()) else { break };
            // The kinds are: 1 whole, 2 first, 3 middle, 4 last. The others have no writes.
            if matches!(kind, 1..=4) {
                batch.extend_from_slice(fragment);
            }
            if matches!(kind, 1 | 4) {
                read_batch(&std::mem::take(&mut batch), list)?;
            }
        }
    }
    Some(())
}

fn read_batch(batch: &[u8], list: &mut Vec<Pair>) -> Option<()> {
    let mut input = Input(batch);
    let _sequence_and_count = input.take(12)?;
    while let Some(&[tag]) = input.take(1) {
        // Puts and deletions of ranges have two strings, and deletions have one.
        let (has_family, has_value) = match tag {
            0x00 | 0x07 => (false, false),
            0x01 | 0x0f => (false, true),
            0x04 | 0x08 => (true, false),
            0x05 | 0x0e => (true, true),
            _ => return None,
        };
        if has_family {
            input.number()?;
        }
        let key = input.string()?;
        let value = if has_value { input.string()? } else { Vec::new() };
        list.push(Pair { key, value });
    }
    Some(())
}

fn read_table(bytes: &[u8], list: &mut Vec<Pair>) -> Option<()> {
    // The block before the footer names the index.
    let footer = bytes.len().checked_sub(FOOTER_BYTES)?;
    let size = u32::from_le_bytes(*bytes[footer + 13..].first_chunk()?) as usize;
    let names = Block { offset: footer.checked_sub(size + TRAILER_BYTES)?, size };
    let index = names.pairs(bytes)?.into_iter().find(|pair| pair.key == b"rocksdb.index")?;

    for block in Input(&index.value).block()?.indexed_blocks(bytes)? {
        for mut pair in block.pairs(bytes)? {
            pair.key.truncate(pair.key.len().checked_sub(KEY_SUFFIX_BYTES)?);
            list.push(pair);
        }
    }
    Some(())
}

/// The position of a block in a table file.
#[derive(Clone, Copy)]
struct Block {
    offset: usize,
    size: usize,
}

impl Block {
    fn pairs(self, file: &[u8]) -> Option<Vec<Pair>> {
        let entries = self.entries(file)?;
        let mut input = Input(&entries);
        let mut pairs = Vec::new();
        let mut key = Vec::new();
        while !input.0.is_empty() {
            key.truncate(input.number()?);
            let unshared_bytes = input.number()?;
            let value_bytes = input.number()?;
            key.extend_from_slice(input.take(unshared_bytes)?);
            pairs.push(Pair { key: key.clone(), value: input.take(value_bytes)?.to_vec() });
        }
        Some(pairs)
    }

    /// The blocks that an index lists.
    fn indexed_blocks(self, file: &[u8]) -> Option<Vec<Self>> {
        let entries = self.entries(file)?;
        let mut input = Input(&entries);
        let mut blocks: Vec<Self> = Vec::new();
        while !input.0.is_empty() {
            let shared_bytes = input.number()?;
            let _key = input.string()?;
            if shared_bytes == 0 {
                blocks.push(input.block()?);
                continue;
            }

            // Only the difference to the previous size is stored, with its sign in the lowest bit.
            let previous = *blocks.last()?;
            let zigzag = input.number()?;
            let distance = zigzag.div_ceil(2);
            let size = if zigzag & 1 == 0 { previous.size + distance } else { previous.size.checked_sub(distance)? };
            blocks.push(Self { offset: previous.offset + previous.size + TRAILER_BYTES, size });
        }
        Some(blocks)
    }

    /// Decompresses the block, and cuts off its restart points.
    fn entries(self, file: &[u8]) -> Option<Vec<u8>> {
        const LZ4: u8 = 4;
        const LZ4_RATIO_MAX: usize = 255;
        let (compression, stored) = file.get(self.offset..=self.offset + self.size)?.split_last()?;
        let mut block = match *compression {
            0 => stored.to_vec(),
            LZ4 => {
                let mut input = Input(stored);
                let size = input.number()?.min(LZ4_RATIO_MAX * self.size);
                lz4_flex::block::decompress(input.0, size).ok()?
            }
            _ => return None,
        };

        // The highest bits are flags.
        let restarts = (u32::from_le_bytes(*block.last_chunk()?) & 0x0fff_ffff) as usize;
        block.truncate(block.len().checked_sub(4 * (restarts + 1))?);
        Some(block)
    }
}

/// The bytes that are not read yet.
struct Input<'a>(&'a [u8]);

impl<'a> Input<'a> {
    fn take(&mut self, count: usize) -> Option<&'a [u8]> {
        let (taken, rest) = self.0.split_at_checked(count)?;
        self.0 = rest;
        Some(taken)
    }

    fn number(&mut self) -> Option<usize> {
        let number = prost::encoding::decode_varint(&mut self.0).ok()?;
        Some(u32::try_from(number).ok()? as usize)
    }

    fn string(&mut self) -> Option<Vec<u8>> {
        let length = self.number()?;
        Some(self.take(length)?.to_vec())
    }

    fn block(&mut self) -> Option<Block> {
        Some(Block { offset: self.number()?, size: self.number()? })
    }
}
