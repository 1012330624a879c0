//! Forks of the history. A restore, a recovery or a promotion begins an incarnation that can lack the last writes of the previous one.
//!
//! A merge must know which side has changed a row. So for [`ORIGINALS_MILLIS`] after a fork, the first change of a row
//! stores hashes of its original value. The crate `recovery` chooses the tables and runs the merge.
//!
//! `docs/decisions/0164-a-fork-keeps-the-keys-of-both-sides.md` has the reasons.

use crate::cluster::{self, setting};
use crate::{Applied, Command, DAY_MILLIS, Key, Refusal, Table, Timestamp, View, Writes};
use crate::{due, event_log, feature_level, get_message, kind, trusted_time};

pub use crate::envelope::state::{ForgetOriginals, Fork, Forks, LogPosition};

/// How long the hashes of original rows are kept. Deleted rows also leave a hash, so without a limit the table would
/// keep growing.
pub const ORIGINALS_MILLIS: u64 = 90 * DAY_MILLIS;
/// Rows that one command deletes.
const FORGOTTEN_AT_ONCE: usize = 1_000;

/// Every fork that led to these tables, oldest first. Releases up to 0.2.0 recorded none.
pub fn all(view: &(impl View + ?Sized)) -> Vec<Fork> {
    get_message::<Forks>(view, setting("forks").as_bytes()).unwrap_or_default().forks
}

/// Records a fork, in the first command of an incarnation. `log_end` is the last entry that it has of the ended one.
pub fn begin(view: &dyn View, writes: &mut Writes, at: Timestamp, ended_id: Vec<u8>, log_end: Option<LogPosition>) {
    let has_level = feature_level::is_reached(view, feature_level::COMPLETE_MERGES);
    let mut forks = all(view);
    let due_at = at.plus_millis(ORIGINALS_MILLIS);
    due::schedule(writes, due_at, &ForgetOriginals { fork: forks.len() as u64, due_at: due_at.as_millis() });

    forks.push(Fork {
        ended_id,
        last_change_at: cluster::last_applied_at(view).as_millis(),
        position: trusted_time::position(view),
        last_event: event_log::next_position(view) - 1,
        first_event: event_log::skip_positions(view, writes, at),
        has_originals: true,
        log_end: log_end.filter(|_| has_level),
        has_fields: has_level,
    });
    writes.put_message(setting("forks"), &Forks { forks });
}

/// True for a position of the event log that a fork skipped. Only the ended incarnation can have an event there.
pub fn is_lost_event(view: &(impl View + ?Sized), position: u64) -> bool {
    all(view).iter().any(|fork| fork.last_event < position && position < fork.first_event)
}

/// Keeps the hashes of those `rows` that change for the first time since the last fork. `hash_row` returns `None` for a row
/// that this fork does not keep.
pub fn keep_originals(
    view: &dyn View,
    writes: &mut Writes,
    rows: &[Vec<u8>],
    hash_row: impl Fn(&Fork, &[u8]) -> Option<Vec<u8>>,
) {
    let forks = all(view);
    let Some(fork) = forks.last().filter(|fork| fork.has_originals) else { return };

    for row in rows {
        let original = original_rows(forks.len() as u64 - 1).bytes(row);
        if view.get(original.as_bytes()).is_none()
            && let Some(hashes) = hash_row(fork, row)
        {
            writes.put(original, hashes);
        }
    }
}

/// The hash that a row had at the fork with this index in [`all`]. `None` if it has not changed since.
pub fn original(view: &dyn View, fork: usize, row: &[u8]) -> Option<Vec<u8>> {
    (fork..all(view).len()).find_map(|later| view.get(original_rows(later as u64).bytes(row).as_bytes()))
}

/// The key under which a merge records how it handled a row. It is deleted together with the original hashes.
pub fn merge_note(fork: u64, row: &[u8]) -> Key {
    original_rows(fork).bytes(&[]).bytes(row)
}

fn original_rows(fork: u64) -> Key {
    Key::cluster(Table::OriginalRows).number(fork)
}

impl Command for ForgetOriginals {
    const KIND: u32 = kind::FORGET_ORIGINALS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let mut forks = all(view);
        // `original` also reads the hashes of all later forks. So without this fork's, earlier forks are incomplete.
        for (fork, _) in forks.iter_mut().zip(0..=self.fork) {
            fork.has_originals = false;
        }
        writes.put_message(setting("forks"), &Forks { forks });

        let rows = view.scan(original_rows(self.fork).as_bytes(), &[], FORGOTTEN_AT_ONCE);
        // While rows may remain, the command stays in the due queue and runs again.
        if rows.len() < FORGOTTEN_AT_ONCE {
            due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);
        }
        rows.into_iter().for_each(|(row, _)| writes.delete(row));
        Ok(writes.into())
    }
}
