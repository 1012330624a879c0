//! One node's part of the trail. It stands for the files of `audit_trail::Archive`; a record takes one byte of a journal.

use audit_trail::{Holding, Ranges};
use std::collections::BTreeMap;

/// A set of records, with one bit for each.
pub type Records = u32;

/// The records in the first `length` bytes of a journal.
fn records_of(number: u64, length: u64) -> Records {
    ((1 << length) - 1) << (4 * number)
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub holding: Holding,
    /// The records of each intact block.
    pub blocks: BTreeMap<u64, Records>,
}

impl Disk {
    pub fn records(&self) -> Records {
        self.blocks.values().fold(self.unsigned_from(0), |all, block| all | block)
    }

    pub fn has_holes(&self) -> bool {
        !self.holding.ledger.holes(&self.holding.blocks).is_empty()
    }

    /// The number of the next block.
    pub fn next(&self) -> u64 {
        self.holding.signed() + 1
    }

    /// Makes the next block of the last journals, and returns its records.
    pub fn sign(&mut self, is_end: bool) -> Records {
        let records = self.unsigned_from(self.next());
        self.insert(self.next(), records, is_end);
        records
    }

    pub fn damage(&mut self, number: u64) {
        self.holding.ledger.signed = self.holding.signed();
        self.holding.has_ended &= number != self.holding.blocks.last();
        self.holding.blocks = self.holding.blocks.without(&Ranges::span(number, number));
        self.blocks.remove(&number);
    }

    /// Stores the block or the journal that `peer` has under this number now.
    pub fn copy(&mut self, peer: &Self, number: u64) {
        if let Some(records) = peer.blocks.get(&number) {
            self.insert(number, *records, peer.holding.has_ended && number == peer.holding.blocks.last());
        } else if let Some(length) = peer.holding.journals.get(&number) {
            let own = self.holding.journals.entry(number).or_default();
            *own = (*own).max(*length);
        }
    }

    pub fn learn(&mut self, peer: &Holding) {
        self.holding.ledger.learn(&self.holding.blocks, peer);
    }

    /// A whole exchange that nothing disturbs.
    pub fn catch_up(&mut self, peer: &Self) {
        let mut from = 0;
        while let Some((number, _)) = self.holding.next_wanted(&peer.holding, from) {
            self.copy(peer, number);
            from = number + 1;
        }
        self.learn(&peer.holding);
    }

    fn insert(&mut self, number: u64, records: Records, is_end: bool) {
        self.blocks.insert(number, records);
        self.holding.blocks.insert(number, number);
        self.holding.journals.retain(|journal, _| *journal < number || (*journal > number && !is_end));
        if number == self.holding.blocks.last() {
            self.holding.has_ended = is_end;
        }
        // The blocks say as much, so both states are the same one.
        if self.holding.ledger.signed <= number {
            self.holding.ledger.signed = 0;
        }
    }

    fn unsigned_from(&self, first: u64) -> Records {
        self.holding.journals.range(first..).fold(0, |all, (number, length)| all | records_of(*number, *length))
    }
}
