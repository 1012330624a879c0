//! What a command adds to the bytes of accounts, and whether a lack of room may reject it.

use crate::{AccountId, Table, View, Write, Writes, ownership};
use prost::Message as _;
use std::collections::BTreeMap;

/// Why a command writes. The earlier a purpose is listed, the sooner a lack of room rejects it.
///
/// The quota `storage-bytes` rejects only [`Self::Storage`]. So a caller's command with another purpose must create no resource, and add
/// only a bounded number of bytes to an existing one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Purpose {
    /// It stores a caller's data.
    Storage,
    /// It carries data that is limited elsewhere: events, or the values of a replica. Only low disk space rejects it.
    Message,
    /// It keeps existing resources usable. Background work and operator commands have it in place of [`Self::Storage`].
    Upkeep,
    /// It deletes or revokes, or can: any new policy may deny more than the previous one.
    Withdrawal,
}

impl Purpose {
    /// For a command that revokes only in some of its forms.
    pub fn withdrawal_if(withdraws: bool) -> Self {
        if withdraws { Self::Withdrawal } else { Self::Storage }
    }
}

/// What a proposal would add to the disks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Growth {
    /// Never [`Purpose::Message`], which counts as storage here. A command that only frees bytes is a withdrawal.
    pub purpose: Purpose,
    /// The accounts whose rows and events grow, each with the bytes.
    pub accounts: Vec<(AccountId, u64)>,
}

impl Growth {
    /// The growth by the `writes` of commands that have declared this purpose.
    pub(crate) fn of(view: &dyn View, mut writes: Writes, declared: Purpose) -> Self {
        let mut changes = changes(view, &writes, |_| true);
        let frees = changes.values().any(|change| change.live < 0);
        let adds = changes.values().any(|change| change.live > 0);
        let purpose = match declared {
            Purpose::Message => Purpose::Storage,
            _ if frees && !adds => Purpose::Withdrawal,
            declared => declared,
        };

        for event in writes.take_events() {
            if let Ok(account) = event.account.parse() {
                changes.entry(account).or_default().retained += signed(event.encoded_len());
            }
        }

        let grown = changes.into_iter().filter(|(_, change)| change.total() > 0);
        Self { purpose, accounts: grown.map(|(account, change)| (account, change.total().unsigned_abs())).collect() }
    }
}

/// The change of one account's bytes.
#[derive(Clone, Copy, Default)]
pub(crate) struct Change {
    /// In its resources.
    pub(crate) live: i64,
    /// In rows that it cannot delete. A deletion can add some.
    retained: i64,
}

impl Change {
    pub(crate) fn total(self) -> i64 {
        self.live + self.retained
    }

    fn add(&mut self, key: &[u8], bytes: i64) {
        if ownership::is_retained(key) {
            self.retained += bytes;
        } else {
            self.live += bytes;
        }
    }
}

/// The changes by those `writes` whose keys `includes` accepts. `view` has the tables before them.
pub(crate) fn changes(
    view: &dyn View,
    writes: &Writes,
    includes: impl Fn(&[u8]) -> bool,
) -> BTreeMap<AccountId, Change> {
    let is_counted = |key: &[u8]| Table::of_row(key).is_some_and(ownership::is_counted) && includes(key);

    // The last write of a row wins. The sort is stable, so that one comes first.
    let mut rows: Vec<&Write> = writes.as_slice().iter().rev().filter(|write| is_counted(write.key())).collect();
    rows.sort_by(|one, other| one.key().cmp(other.key()));
    rows.dedup_by(|one, other| one.key() == other.key());

    let mut changes: BTreeMap<AccountId, Change> = BTreeMap::new();
    for write in rows {
        if let Some((account, bytes)) = ownership::stored(view, write.key()) {
            changes.entry(account).or_default().add(write.key(), -signed(bytes));
        }
        if let Write::Put { key, value } = write
            && let Some(account) = ownership::counted_for(key, value)
        {
            changes.entry(account).or_default().add(key, signed(key.len() + value.len()));
        }
    }
    changes
}

fn signed(bytes: usize) -> i64 {
    i64::try_from(bytes).expect("a row is in memory")
}
