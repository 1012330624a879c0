//! Views: consistent reads of the tables.

use crate::{Key, Timestamp};

/// A row: key and value, as bytes on disk.
pub type Row = (Vec<u8>, Vec<u8>);

/// The tables at one moment.
///
/// Reads do not fail. On a disk error or a wrong checksum the process ends, because a node that cannot read its state must
/// neither apply nor respond.
pub trait View: Send + Sync {
    /// The value at `key`.
    fn get(&self, key: &[u8]) -> Option<Vec<u8>>;

    /// Calls `read` with the value at `key`, if there is one. This can save a copy. `read` must not use the view.
    fn with_value(&self, key: &[u8], read: &mut dyn FnMut(&[u8])) {
        if let Some(value) = self.get(key) {
            read(&value);
        }
    }

    /// The length of the value at `key`. For a row that is about to be replaced, so no cache takes it in.
    fn value_len(&self, key: &[u8]) -> Option<usize> {
        self.get(key).map(|value| value.len())
    }

    /// As [`Self::get`], for a row of a queue whose next rows the next entries will probably read. A batch reads them ahead.
    fn get_sequential(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.get(key)
    }

    /// The values at `keys`, in the same order. For many keys, this is faster than single reads.
    fn get_many(&self, keys: &[Key]) -> Vec<Option<Vec<u8>>> {
        keys.iter().map(|key| self.get(key.as_bytes())).collect()
    }

    /// Rows with `prefix`, with keys not below `from`, ascending, at most `limit`. An empty `from` starts at the prefix.
    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row>;

    /// The time of the last applied entry. Reads compare expiries with the larger of this and the clock.
    fn applied_at(&self) -> Timestamp {
        crate::cluster::last_applied_at(self)
    }

    /// The auth revision: every commit for which [`crate::Writes::change_authorization`] is true raises it. Two views of one
    /// replica with the same revision have the same rows of [`crate::is_under_auth_revision`], such as credentials and access
    /// versions. So data derived from one is valid for the other. `None` if the view does not know its revision.
    fn auth_revision(&self) -> Option<u64> {
        None
    }
}

impl<V: View + ?Sized> View for Box<V> {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        (**self).get(key)
    }

    fn with_value(&self, key: &[u8], read: &mut dyn FnMut(&[u8])) {
        (**self).with_value(key, read);
    }

    fn value_len(&self, key: &[u8]) -> Option<usize> {
        (**self).value_len(key)
    }

    fn get_sequential(&self, key: &[u8]) -> Option<Vec<u8>> {
        (**self).get_sequential(key)
    }

    fn get_many(&self, keys: &[Key]) -> Vec<Option<Vec<u8>>> {
        (**self).get_many(keys)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        (**self).scan(prefix, from, limit)
    }

    fn auth_revision(&self) -> Option<u64> {
        (**self).auth_revision()
    }
}

/// The message stored at `key`.
///
/// # Panics
/// If the bytes are not that message. Only this state machine writes the tables, so that is a bug.
pub fn get_message<M: prost::Message + Default>(view: &(impl View + ?Sized), key: &[u8]) -> Option<M> {
    let mut message = None;
    view.with_value(key, &mut |bytes| {
        message = Some(M::decode(bytes).expect("a table's row decodes as the record that its key names"));
    });
    message
}

/// The number stored at `key`, in big-endian order.
///
/// # Panics
/// If the row does not have eight bytes. Only this state machine writes the tables, so that is a bug.
pub fn get_number(view: &(impl View + ?Sized), key: &Key) -> Option<u64> {
    let mut number = None;
    view.with_value(key.as_bytes(), &mut |bytes| {
        number = Some(u64::from_be_bytes(bytes.try_into().expect("a row with a number has eight bytes")));
    });
    number
}

/// The rows with `prefix`, read in pieces when the iterator needs them. For rows that can be large together, and for counting.
pub fn scan_lazily(view: &(impl View + ?Sized), prefix: Key) -> impl Iterator<Item = Row> {
    const PIECE_ROWS: usize = 64;
    let mut next = Some(Vec::new());
    let pieces = std::iter::from_fn(move || {
        let piece = view.scan(prefix.as_bytes(), &next.take()?, PIECE_ROWS);
        if let Some((last, _)) = piece.last().filter(|_| piece.len() == PIECE_ROWS) {
            next = Some([last.as_slice(), &[0]].concat()); // the smallest key after it
        }
        Some(piece)
    });
    pieces.flatten()
}

/// Every row with `prefix`, read in bounded pieces. For tables whose size is bounded elsewhere.
pub fn scan_all(view: &(impl View + ?Sized), prefix: &[u8]) -> Vec<Row> {
    const PIECE_ROWS: usize = 1_000;
    let mut rows = Vec::new();
    let mut from = Vec::new();
    loop {
        let piece = view.scan(prefix, &from, PIECE_ROWS);
        let full = piece.len() == PIECE_ROWS;
        rows.extend(piece);
        if !full {
            return rows;
        }
        from = rows.last().expect("a full piece has a last row").0.clone();
        from.push(0); // the smallest key after it
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;
    use crate::{Table, Writes};

    #[test]
    fn rows_are_the_same_in_pieces() {
        for count in [0, 1, 63, 64, 65, 128, 200_u32] {
            let mut tables = Tables::default();
            let mut writes = Writes::new();
            let prefix = || Key::cluster(Table::IamUsers);
            for number in 0..count {
                writes.put(prefix().text(&format!("{number:04}")), []);
            }
            writes.put(Key::cluster(Table::IamRoles).text("other"), []);
            tables.commit(&writes);
            let rows: Vec<Row> = scan_lazily(&tables, prefix()).collect();
            assert_eq!(rows.len(), usize::try_from(count).expect("few"));
            assert_eq!(rows, scan_all(&tables, prefix().as_bytes()));
        }
    }
}
