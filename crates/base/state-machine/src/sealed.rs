//! Bookkeeping for the rotation of the cluster's encryption key. Each generation of that key is an epoch, and a sealed
//! record is a value encrypted under one. This module counts records by epoch, stores re-encrypted ones, and retires
//! unused epochs.
//!
//! Each kind of row with sealed records is registered with the [`Machine`](crate::Machine), which updates the counts with every
//! write. So apply knows whether an epoch is still in use without a scan of the tables.

use crate::cluster::{self, refusal};
use crate::command::{Applied, Command, Refusal, kind};
use crate::{Key, Table, Timestamp, View, Write, Writes, get_message};
use std::collections::BTreeMap;
use std::sync::LazyLock;

pub use crate::envelope::state::{Reseal, ResealReply, ResealedRecord, RetireEpochs, SealedRecords};

/// Minimum length in bytes of a record that [`Reseal`] replaces. Its random salt makes it unique within a row.
const RECORD_BYTES_MIN: usize = 32;
/// Rows that are counted at once.
const COUNTED_AT_ONCE: usize = 1_000;

/// Rows with sealed records.
#[derive(Debug, Clone)]
pub struct SealedRows {
    /// The prefix of the rows' keys.
    pub prefix: Key,
    /// Returns the epochs of the records in a row's value, one per record.
    pub epochs: fn(&[u8]) -> Vec<u32>,
}

impl SealedRows {
    fn has(&self, key: &[u8]) -> bool {
        let prefix = self.prefix.as_bytes();
        // Nearly all writes are to other tables, which the first byte shows.
        key.first() == prefix.first() && key.starts_with(prefix)
    }
}

/// A write contains a record that is sealed under a retired epoch.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Retired;

/// The number of records per epoch. `None` if the tables are older than these counts and no sealed record was written since.
pub fn records(view: &(impl View + ?Sized)) -> Option<BTreeMap<u32, u64>> {
    get_message::<SealedRecords>(view, counts_row().as_bytes()).map(|counts| counts.by_epoch)
}

/// Adds the new counts to `writes`.
pub(crate) fn count(kinds: &[SealedRows], view: &dyn View, writes: &mut Writes) -> Result<(), Retired> {
    // The last write of a row wins.
    let mut changed = BTreeMap::new();
    for write in writes.as_slice() {
        if let Some(rows) = kinds.iter().find(|rows| rows.has(write.key())) {
            changed.insert(write.key(), (rows, write));
        }
    }
    if changed.is_empty() {
        return Ok(());
    }

    let oldest_epoch = cluster::keyring(view).unwrap_or_default().oldest_epoch;
    let mut by_epoch = current_counts(kinds, view);
    for (key, (rows, write)) in changed {
        // Subtract the records in the row's previous value, then add those in the new one.
        for epoch in view.get(key).map(|value| (rows.epochs)(&value)).unwrap_or_default() {
            by_epoch.entry(epoch).and_modify(|count| *count = count.saturating_sub(1));
        }

        let Write::Put { value, .. } = write else { continue };
        for epoch in (rows.epochs)(value) {
            if epoch < oldest_epoch {
                return Err(Retired);
            }
            *by_epoch.entry(epoch).or_default() += 1;
        }
    }

    by_epoch.retain(|_, count| *count > 0);
    writes.put_message(counts_row(), &SealedRecords { by_epoch });
    Ok(())
}

/// The current counts. Tables without them are scanned once: restored ones, and those from before the counts existed.
fn current_counts(kinds: &[SealedRows], view: &dyn View) -> BTreeMap<u32, u64> {
    if let Some(by_epoch) = records(view) {
        return by_epoch;
    }

    let mut by_epoch = BTreeMap::new();
    for rows in kinds {
        let mut from = Vec::new();
        loop {
            let piece = view.scan(rows.prefix.as_bytes(), &from, COUNTED_AT_ONCE);
            for epoch in piece.iter().flat_map(|(_, value)| (rows.epochs)(value)) {
                *by_epoch.entry(epoch).or_default() += 1;
            }
            let Some((last, _)) = piece.last() else { break };
            from = [last.as_slice(), &[0]].concat(); // the least key above it
        }
    }
    by_epoch
}

/// True for the row with the counts. A restore leaves it out, because a backup lacks some of the counted rows.
pub fn is_counts(key: &[u8]) -> bool {
    static ROW: LazyLock<Key> = LazyLock::new(counts_row);
    key == ROW.as_bytes()
}

fn counts_row() -> Key {
    Key::cluster(Table::Settings).text("sealed")
}

/// Replaces a record only if it has not changed since it was decrypted. A caller's write in between wins.
impl Command for Reseal {
    const KIND: u32 = kind::RESEAL;
    type Reply = ResealReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<ResealReply>, Refusal> {
        let mut writes = Writes::new();
        let mut replaced = 0;
        for ResealedRecord { row, from, to } in self.records {
            let Some(value) = view.get(&row).and_then(|value| substitute(value, &from, &to)) else { continue };
            writes.put(row, value);
            writes.evict(from);
            replaced += 1;
        }
        Ok(Applied { writes, reply: ResealReply { replaced } })
    }
}

/// Replaces `from` by `to` in a value. Both have the same length, so the surrounding message stays valid.
fn substitute(mut value: Vec<u8>, from: &[u8], to: &[u8]) -> Option<Vec<u8>> {
    if from.len() != to.len() || from.len() < RECORD_BYTES_MIN {
        return None;
    }
    let at = value.windows(from.len()).position(|window| window == from)?;
    value[at..at + to.len()].copy_from_slice(to);
    Some(value)
}

/// Retires epochs that no record uses. Afterwards apply rejects records under them, and the next keyring version does not contain
/// them.
impl Command for RetireEpochs {
    const KIND: u32 = kind::RETIRE_EPOCHS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let current = cluster::keyring(view).unwrap_or_default();
        // Without counts, any epoch may be in use.
        let in_use = records(view).is_none_or(|counts| counts.keys().any(|epoch| *epoch < self.oldest_epoch));
        if in_use || self.oldest_epoch > current.newest_epoch {
            return Err(Refusal::new(refusal::EPOCH_IN_USE, []));
        }

        let mut writes = Writes::new();
        cluster::set_oldest_epoch(&mut writes, current, self.oldest_epoch);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Birth, KeyringRecord};
    use crate::testing::Tables;
    use crate::{Envelope, Machine, NodeId, Outcome, Proposal, RequestId};

    /// Writes a row. The first byte of its value is the epoch, and 32 bytes follow.
    #[derive(Clone, PartialEq, prost::Message)]
    struct Store {
        #[prost(string, tag = "1")]
        row: String,
        /// Empty to delete the row.
        #[prost(bytes = "vec", tag = "2")]
        value: Vec<u8>,
    }

    impl Command for Store {
        const KIND: u32 = kind::NODE;
        type Reply = ();

        fn apply(self, _: Timestamp, _: &dyn View) -> Result<Applied, Refusal> {
            let mut writes = Writes::new();
            if self.value.is_empty() {
                writes.delete(row(&self.row));
            } else {
                writes.put(row(&self.row), self.value);
            }
            Ok(writes.into())
        }
    }

    fn row(name: &str) -> Key {
        Key::cluster(Table::KmsMaterial).text(name)
    }

    fn sealed(epoch: u8, content: u8) -> Vec<u8> {
        [vec![epoch], vec![content; 32]].concat()
    }

    struct Cluster {
        machine: Machine,
        tables: Tables,
        next_id: u8,
    }

    impl Cluster {
        /// A cluster that seals under epoch 2, with tables that have no counts yet.
        fn new() -> Self {
            let mut machine = Machine::new();
            machine.register::<Store>();
            let epochs = |value: &[u8]| vec![u32::from(value[0])];
            machine.seals(SealedRows { prefix: Key::cluster(Table::KmsMaterial), epochs });
            let mut writes = Writes::new();
            writes.put(row("old"), sealed(1, 0));
            let mut tables = Tables::default();
            tables.commit(&writes);
            let mut cluster = Self { machine, tables, next_id: 0 };
            let keyring = Some(KeyringRecord { version: 2, newest_epoch: 2, oldest_epoch: 1, ..Default::default() });
            assert!(cluster.accepts(Birth { cluster: None, keyring }));
            cluster
        }

        fn apply<C: Command>(&mut self, command: C) -> Outcome {
            self.next_id += 1;
            let id = RequestId([self.next_id; 16]);
            let body = command.encode_to_vec();
            let proposal = Proposal { id, is_retry: false, access: vec![], kind: C::KIND, body };
            let envelope = Envelope {
                proposal,
                origin: NodeId(1),
                stamped_at: Timestamp::default(),
                term: 0,
                traceparent: String::new(),
            };
            let entry = self.machine.apply(&envelope, &self.tables).expect("known");
            self.tables.commit(&entry.writes);
            entry.outcome
        }

        fn accepts<C: Command>(&mut self, command: C) -> bool {
            matches!(self.apply(command), Outcome::Reply(_))
        }

        fn store(&mut self, name: &str, value: Vec<u8>) -> bool {
            self.accepts(Store { row: name.to_owned(), value })
        }

        fn reseal(&mut self, name: &str, from: Vec<u8>, to: Vec<u8>) {
            assert!(self.accepts(Reseal { records: vec![ResealedRecord { row: row(name).into(), from, to }] }));
        }

        fn counts(&self) -> Vec<(u32, u64)> {
            records(&self.tables).into_iter().flatten().collect()
        }
    }

    #[test]
    fn records_are_counted_with_every_write() {
        let mut cluster = Cluster::new();
        let steps = [
            ("a", sealed(1, 1), vec![(1, 2)]),
            ("b", sealed(2, 1), vec![(1, 2), (2, 1)]),
            ("a", sealed(2, 2), vec![(1, 1), (2, 2)]),
            ("a", sealed(2, 3), vec![(1, 1), (2, 2)]),
            ("old", vec![], vec![(2, 2)]),
            ("never there", vec![], vec![(2, 2)]),
            ("a", vec![], vec![(2, 1)]),
        ];
        for (name, value, counts) in steps {
            assert!(cluster.store(name, value));
            assert_eq!(cluster.counts(), counts, "after {name}");
        }
    }

    #[test]
    fn a_new_record_does_not_raise_the_auth_revision() {
        let epochs = |value: &[u8]| vec![u32::from(value[0])];
        let kinds = [SealedRows { prefix: Key::cluster(Table::KmsMaterial), epochs }];
        let mut writes = Writes::new();
        writes.put(row("a"), sealed(2, 1));
        assert_eq!(count(&kinds, &Tables::default(), &mut writes), Ok(()));
        assert_eq!((writes.as_slice().len(), writes.change_authorization()), (2, false), "the record and the counts");
    }

    #[test]
    fn tables_without_counts_are_counted_to_their_end() {
        let mut cluster = Cluster::new();
        let mut writes = Writes::new();
        for number in 0..=COUNTED_AT_ONCE {
            writes.put(row(&format!("restored {number}")), sealed(1, 0));
        }
        cluster.tables.commit(&writes);
        assert!(cluster.store("a", sealed(2, 0)));
        assert_eq!(cluster.counts(), [(1, COUNTED_AT_ONCE as u64 + 2), (2, 1)]);
    }

    #[test]
    fn a_record_that_was_overwritten_is_not_replaced() {
        let mut cluster = Cluster::new();
        let value = |cluster: &Cluster| cluster.tables.get(row("old").as_bytes()).expect("there");
        let first = sealed(1, 0);
        let second = sealed(2, 9);
        for (from, to) in [(sealed(1, 7), second.clone()), (first.clone(), vec![2; 34]), (vec![1], vec![2])] {
            cluster.reseal("old", from, to);
            assert_eq!(value(&cluster), first);
        }
        cluster.reseal("gone", first.clone(), second.clone());
        cluster.reseal("old", first.clone(), second.clone());
        assert_eq!((value(&cluster), cluster.counts()), (second, vec![(2, 1)]));
    }

    #[test]
    fn an_epoch_is_retired_when_nothing_is_sealed_under_it_and_nothing_will_be() {
        let mut cluster = Cluster::new();
        let retire = |cluster: &mut Cluster, oldest_epoch| cluster.accepts(RetireEpochs { oldest_epoch });
        assert!(!retire(&mut cluster, 2), "nobody has counted");
        assert!(cluster.store("a", sealed(2, 0)));
        assert!(!retire(&mut cluster, 2), "a record is under epoch 1");
        cluster.reseal("old", sealed(1, 0), sealed(2, 0));
        assert!(!retire(&mut cluster, 3), "the newest epoch stays");
        assert!(retire(&mut cluster, 2));
        assert_eq!(cluster::keyring(&cluster.tables).expect("born").oldest_epoch, 2);
        let late = Store { row: "late".to_owned(), value: sealed(1, 0) };
        assert_eq!(cluster.apply(late), Outcome::Reauthorize, "the proposer seals again");
        assert_eq!(cluster.counts(), [(2, 2)]);
    }
}
