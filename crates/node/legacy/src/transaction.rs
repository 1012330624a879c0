//! The context of one command: its time, the tables before it, and its writes.

use access::quota::{self, Quota};
use prost::Message;
use state_machine::{AccountId, Key, Refusal, Table, View, Writes, get_message};

/// The format of every legacy record.
pub(crate) const FORMAT: u32 = 1;
/// Maximum number of tags of a key, parameter or secret.
pub(crate) const TAGS_MAX: usize = 50;

/// One command. Reads do not see its writes, and a rejection discards them.
pub(crate) struct Transaction<'a> {
    /// Milliseconds since the Unix epoch.
    pub(crate) at: u64,
    pub(crate) view: &'a dyn View,
    pub(crate) writes: Writes,
}

impl Transaction<'_> {
    pub(crate) fn get<M: Message + Default>(&self, row: &Key) -> Option<M> {
        get_message(self.view, row.as_bytes())
    }

    pub(crate) fn limit(&self, account: &AccountId, quota: Quota) -> u64 {
        quota::limit(self.view, account, quota)
    }

    /// Raises the use of a quota by one. Returns false if it is used up.
    pub(crate) fn take_quota(&mut self, account: &AccountId, quota: Quota) -> bool {
        quota::take(self.view, &mut self.writes, account, quota).is_ok()
    }

    pub(crate) fn release_quota(&mut self, account: &AccountId, quota: Quota) {
        quota::give_back(self.view, &mut self.writes, account, quota, 1);
    }

    /// Replaces a row of the due queue.
    pub(crate) fn reschedule(&mut self, previous: Option<Key>, next: Option<Key>) {
        if previous == next {
            return;
        }
        if let Some(row) = previous {
            self.writes.delete(row);
        }
        if let Some(row) = next {
            self.writes.put(row, [1]);
        }
    }
}

/// The row of a command in the due queue. `at` is in milliseconds since the Unix epoch.
pub(crate) fn due_row(at: u64, kind: u32, command: &impl Message) -> Key {
    Key::cluster(Table::Due).number(at).number(kind.into()).bytes(&command.encode_to_vec())
}

/// The row of a setting of the cluster.
pub(crate) fn setting_row(name: &str) -> Key {
    Key::cluster(Table::Settings).text(name)
}

pub(crate) fn parse_account(account: &str) -> AccountId {
    account.parse().expect("a command names an account")
}

/// Decodes the value of a row.
pub(crate) fn decode<M: Message + Default>(value: &[u8]) -> M {
    M::decode(value).expect("a row decodes as the record of its table")
}

/// A rejection without arguments.
pub(crate) fn refusal(kind: u32) -> Refusal {
    Refusal::new(kind, [])
}

/// A rejection that is not stored, because its proposer retries with the same id.
pub(crate) fn retry(kind: u32) -> Refusal {
    Refusal { starts_over: true, ..refusal(kind) }
}

/// Returns a [`refusal`] unless `condition` is true.
pub(crate) fn ensure(condition: bool, kind: u32) -> Result<(), Refusal> {
    if condition { Ok(()) } else { Err(refusal(kind)) }
}

/// Adds tags, and replaces those with the same key in place.
pub(crate) fn merge_tags<T>(tags: &mut Vec<T>, added: Vec<T>, key: fn(&T) -> &String) {
    for tag in added {
        match tags.iter_mut().find(|existing| key(existing) == key(&tag)) {
            Some(existing) => *existing = tag,
            None => tags.push(tag),
        }
    }
}
