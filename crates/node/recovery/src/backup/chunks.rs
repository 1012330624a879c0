//! Splits rows into chunks. The boundaries depend on the rows' keys, so that a changed row changes only one chunk.

use crypto::sha256;
use store::Row;

/// A chunk ends at the first boundary key above this size, in bytes.
const CHUNK_BYTES_MIN: usize = 256 * 1024;
/// A chunk ends above this size anyway, in bytes.
const CHUNK_BYTES_MAX: usize = 4 * 1024 * 1024;
/// A key is a boundary if the first byte of its hash is below this: one key in 64.
const BOUNDARY_HASH_BELOW: u8 = 4;

/// Collects the rows of a chunk: `(length u32 | key | length u32 | value)…`, big-endian.
#[derive(Default)]
pub(super) struct Chunker {
    rows: Vec<u8>,
    table: u8,
}

impl Chunker {
    /// Adds a row. Returns the chunk before it if that ends here. Tables have their own chunks, because some change all the time.
    pub(super) fn add(&mut self, (key, value): &Row) -> Option<Vec<u8>> {
        let table = key.first().copied().unwrap_or_default();
        let is_boundary = || self.rows.len() >= CHUNK_BYTES_MIN && sha256(key)[0] < BOUNDARY_HASH_BELOW;
        let ends = self.table != table || self.rows.len() >= CHUNK_BYTES_MAX || is_boundary();
        let ended = if ends { self.end() } else { None };

        self.table = table;
        for field in [key, value] {
            let length = u32::try_from(field.len()).expect("keys and values are far below 4 GiB");
            self.rows.extend_from_slice(&length.to_be_bytes());
            self.rows.extend_from_slice(field);
        }
        ended
    }

    /// The last chunk.
    pub(super) fn end(&mut self) -> Option<Vec<u8>> {
        Some(std::mem::take(&mut self.rows)).filter(|rows| !rows.is_empty())
    }
}

/// The rows of a chunk. `None` if it is malformed.
pub(super) fn rows(mut chunk: &[u8]) -> Option<Vec<Row>> {
    let field = |chunk: &mut &[u8]| {
        let (length, rest) = chunk.split_first_chunk::<4>()?;
        let (field, rest) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
        *chunk = rest;
        Some(field.to_vec())
    };

    let mut rows = Vec::new();
    while !chunk.is_empty() {
        rows.push((field(&mut chunk)?, field(&mut chunk)?));
    }
    Some(rows)
}

/// The hash over all rows, from the hashes of their chunks.
pub(super) fn content_hash<'a>(hashes: impl Iterator<Item = &'a [u8]>) -> Vec<u8> {
    sha256(&hashes.collect::<Vec<_>>().concat()).to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn cut(rows: &[Row]) -> Vec<Vec<u8>> {
        let mut chunker = Chunker::default();
        let mut chunks: Vec<_> = rows.iter().filter_map(|row| chunker.add(row)).collect();
        chunks.extend(chunker.end());
        chunks
    }

    #[test]
    fn a_changed_row_changes_one_chunk() {
        let row = |number: u32| ([&[33], number.to_be_bytes().as_slice()].concat(), vec![7; 300]);
        let mut all: Vec<Row> = (0..20_000).map(row).collect();
        all.push((vec![34], vec![1]));
        let before = cut(&all);
        assert!(before.len() > 5, "{} chunks", before.len());
        assert_eq!(before.iter().flat_map(|chunk| rows(chunk).expect("whole")).collect::<Vec<_>>(), all);
        let known: BTreeSet<_> = before.iter().cloned().collect();
        let new = |changed: &[Row]| cut(changed).into_iter().filter(|chunk| !known.contains(chunk)).count();
        assert_eq!(new(&all), 0);
        all[9_000].1[0] = 8;
        assert_eq!(new(&all), 1);
        all.remove(9_000);
        assert!(new(&all) <= 2, "{}", new(&all));
        assert_eq!(rows(&before[0][1..]), None);
    }
}
