//! Deleted keys, and the shred runs that make copies of their material unreadable.
//!
//! The material of a deleted key stays in logs, snapshots and old files, sealed under an epoch of the keyring. A shred run retires
//! that epoch. The leader ends the run once no node has the epoch any longer. The crate `node` has the steps.

use crate::cluster;
use crate::command::{Applied, Command, Refusal, kind};
use crate::event_log::EventRecord;
use crate::{Arn, Key, Row, Table, Timestamp, View, Writes, get_message, scan_all};
use prost::Message as _;

pub use crate::envelope::state::{BeginShred, BeginShredReply, DeletedKey, EndShred, EndShredReply, ShredRun};

/// Deleted keys that one command marks as shredded. Each is an event, too.
const KEYS_AT_ONCE: usize = 200;

/// Shredded keys stay listed for this long after their deletion: two years, for audits.
const LISTED_MILLIS: u64 = 2 * 366 * 24 * 60 * 60 * 1_000;

/// Rejection kinds of this module's commands.
pub mod refusal {
    /// This run is not under way.
    pub const OTHER_RUN: u32 = 1;
    /// The epochs of this run are not retired.
    pub const EPOCH_IN_USE: u32 = 2;
}

/// Marks the material of a key that is being deleted for the next shred run.
pub fn add(writes: &mut Writes, at: Timestamp, key: DeletedKey) {
    let key = DeletedKey { deleted_at: at.as_millis(), shredded_at: 0, ..key };
    writes.put_message(row(&key), &key);
}

/// Forgets the deletion of a key that was restored.
pub fn forget(view: &(impl View + ?Sized), writes: &mut Writes, arn: &str) {
    for row in scan_all(view, Key::cluster(Table::DeletedKeys).as_bytes()) {
        let key = decode(row);
        if key.arn == arn && !key.is_material {
            writes.delete(self::row(&key));
        }
    }
}

/// Up to `limit` deleted keys whose material is not shredded yet, oldest first.
pub fn waiting(view: &(impl View + ?Sized), limit: usize) -> Vec<DeletedKey> {
    view.scan(waiting_rows().as_bytes(), &[], limit).into_iter().map(decode).collect()
}

/// Up to `limit` deleted keys from a position on, which is empty for the first ones. Returns the next position with them.
pub fn deleted(view: &(impl View + ?Sized), from: &[u8], limit: usize) -> (Vec<DeletedKey>, Option<Vec<u8>>) {
    let found = view.scan(Key::cluster(Table::DeletedKeys).as_bytes(), from, limit);
    let next = found.last().filter(|_| found.len() == limit).map(|(last, _)| [last.as_slice(), &[0]].concat());
    (found.into_iter().map(decode).collect(), next)
}

/// The last shred run; `None` before the first.
pub fn last_run(view: &(impl View + ?Sized)) -> Option<ShredRun> {
    get_message(view, run_row().as_bytes())
}

/// The shred run under way.
pub fn run_under_way(view: &(impl View + ?Sized)) -> Option<ShredRun> {
    last_run(view).filter(|run| run.ended_at == 0)
}

fn waiting_rows() -> Key {
    Key::cluster(Table::DeletedKeys).number(0)
}

fn shredded_rows() -> Key {
    Key::cluster(Table::DeletedKeys).number(1)
}

fn row(key: &DeletedKey) -> Key {
    let prefix = if key.shredded_at > 0 { shredded_rows() } else { waiting_rows() };
    prefix.number(key.deleted_at).text(&key.arn)
}

fn run_row() -> Key {
    Key::cluster(Table::Settings).text("shred")
}

fn decode((_, value): Row) -> DeletedKey {
    DeletedKey::decode(value.as_slice()).expect("a row of deleted keys is one")
}

impl Command for BeginShred {
    const KIND: u32 = kind::BEGIN_SHRED;
    type Reply = BeginShredReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<BeginShredReply>, Refusal> {
        let began_at = at.as_millis();
        let at_once = self.at_once || run_under_way(view).is_some_and(|run| run.at_once);
        let epoch = cluster::keyring(view).unwrap_or_default().newest_epoch;

        let mut writes = Writes::new();
        writes.put_message(run_row(), &ShredRun { began_at, epoch, at_once, ended_at: 0 });
        Ok(Applied { writes, reply: BeginShredReply { began_at } })
    }
}

impl Command for EndShred {
    const KIND: u32 = kind::END_SHRED;
    type Reply = EndShredReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<EndShredReply>, Refusal> {
        let run = run_under_way(view).filter(|run| run.began_at == self.began_at);
        let run = run.ok_or_else(|| Refusal::new(refusal::OTHER_RUN, []))?;
        if cluster::keyring(view).unwrap_or_default().oldest_epoch <= run.epoch {
            return Err(Refusal::new(refusal::EPOCH_IN_USE, []));
        }

        let mut writes = Writes::new();
        // The comparison is strict, because the time stands still while a new leader's clock is behind. A key with
        // the run's own timestamp may have been deleted later, under the new epoch. It waits for the next run.
        let covered = waiting(view, KEYS_AT_ONCE).into_iter().take_while(|key| key.deleted_at < run.began_at);
        let covered: Vec<_> = covered.collect();
        for key in &covered {
            writes.delete(row(key));
            // The time is at least 1, because 0 means not shredded.
            let key = DeletedKey { shredded_at: at.as_millis().max(1), ..key.clone() };
            writes.put_message(row(&key), &key);
            emit(&mut writes, at, &key);
        }

        let more = covered.len() == KEYS_AT_ONCE;
        if !more {
            writes.put_message(run_row(), &ShredRun { ended_at: at.as_millis().max(1), ..run });
        }

        // Prune the shredded keys that have been listed for long enough.
        let is_old = |key: &DeletedKey| key.deleted_at.saturating_add(LISTED_MILLIS) < at.as_millis();
        let oldest = view.scan(shredded_rows().as_bytes(), &[], KEYS_AT_ONCE).into_iter().map(decode);
        oldest.take_while(is_old).for_each(|key| writes.delete(row(&key)));
        Ok(Applied { writes, reply: EndShredReply { more } })
    }
}

/// Emits the event of a shredded key. AWS has none.
fn emit(writes: &mut Writes, at: Timestamp, key: &DeletedKey) {
    let arn: Arn = key.arn.parse().expect("a deleted key has an ARN");
    let key_id = arn.resource().trim_start_matches("key/");
    // An id has letters, digits and hyphens.
    let detail = format!(r#"{{"key-id":"{key_id}"}}"#);
    writes.emit(EventRecord::new(at, "lockstep.kms", "KMS Key Material Shredded", &arn, detail));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Birth, KeyringRecord};
    use crate::testing::Tables;

    fn bootstrapped(newest_epoch: u32, oldest_epoch: u32) -> Tables {
        let mut tables = Tables::default();
        let keyring = Some(KeyringRecord { newest_epoch, oldest_epoch, ..KeyringRecord::default() });
        tables.apply(Timestamp::from_millis(1), Birth { cluster: None, keyring }).expect("born");
        tables
    }

    fn delete(tables: &mut Tables, at: u64, name: &str) {
        let mut writes = Writes::new();
        let arn = format!("arn:aws:kms:us-east-1:111122223333:key/{name}");
        add(&mut writes, Timestamp::from_millis(at), DeletedKey { arn, ..DeletedKey::default() });
        tables.commit(&writes);
    }

    fn begin(tables: &mut Tables, at: u64, at_once: bool) -> u64 {
        tables.apply(Timestamp::from_millis(at), BeginShred { at_once }).expect("begun").began_at
    }

    fn end(tables: &mut Tables, at: u64, began_at: u64) -> Result<bool, u32> {
        let ended = tables.apply(Timestamp::from_millis(at), EndShred { began_at });
        ended.map(|reply| reply.more).map_err(|refusal| refusal.kind)
    }

    fn listed(tables: &Tables) -> Vec<(String, u64)> {
        let name = |key: DeletedKey| (key.arn.rsplit('/').next().expect("a name").to_owned(), key.shredded_at);
        deleted(tables, &[], 1_000).0.into_iter().map(name).collect()
    }

    #[test]
    fn a_run_covers_keys_deleted_before_it_and_ends_with_its_epochs() {
        let mut tables = bootstrapped(3, 1);
        delete(&mut tables, 5, "a");
        let first = begin(&mut tables, 10, false);
        delete(&mut tables, 11, "b");
        assert_eq!(end(&mut tables, 12, first), Err(refusal::EPOCH_IN_USE));
        let keyring = cluster::keyring(&tables).expect("born");
        let mut writes = Writes::new();
        cluster::set_oldest_epoch(&mut writes, keyring, 4);
        tables.commit(&writes);
        assert_eq!(end(&mut tables, 12, first + 1), Err(refusal::OTHER_RUN));
        assert_eq!(end(&mut tables, 12, first), Ok(false));
        assert_eq!(listed(&tables), [("b".to_owned(), 0), ("a".to_owned(), 12)]);
        assert_eq!(end(&mut tables, 13, first), Err(refusal::OTHER_RUN), "once");
        let run = last_run(&tables).expect("a run");
        assert_eq!((run.epoch, run.ended_at, run_under_way(&tables)), (3, 12, None));
    }

    #[test]
    fn a_key_deleted_at_the_time_of_the_beginning_waits_for_the_next_run() {
        let mut tables = bootstrapped(1, 2);
        let run = begin(&mut tables, 10, false);
        delete(&mut tables, 10, "a");
        assert_eq!(end(&mut tables, 11, run), Ok(false));
        assert_eq!(listed(&tables), [("a".to_owned(), 0)]);
    }

    #[test]
    fn an_operator_extends_the_run_under_way() {
        let mut tables = bootstrapped(3, 1);
        begin(&mut tables, 10, true);
        delete(&mut tables, 11, "b");
        let second = begin(&mut tables, 12, false);
        let run = run_under_way(&tables).expect("a run");
        assert_eq!((run.began_at, run.at_once), (second, true));
    }

    #[test]
    fn many_keys_are_marked_in_batches_and_old_ones_are_forgotten() {
        let mut tables = bootstrapped(1, 2);
        (0..KEYS_AT_ONCE + 1).for_each(|number| delete(&mut tables, 5, &number.to_string()));
        let run = begin(&mut tables, 10, false);
        assert_eq!((end(&mut tables, 11, run), end(&mut tables, 12, run)), (Ok(true), Ok(false)));
        assert!(waiting(&tables, 1).is_empty());
        let later = LISTED_MILLIS + 6;
        let run = begin(&mut tables, later, false);
        end(&mut tables, later, run).expect("ended");
        assert_eq!(listed(&tables).len(), 1);
    }

    #[test]
    fn rows_and_messages_are_pinned() {
        let key = DeletedKey {
            arn: "a".to_owned(),
            spec: "s".to_owned(),
            usage: "u".to_owned(),
            created_at: 1,
            deleted_at: 2,
            shredded_at: 3,
            is_material: true,
        };
        assert_eq!(key.encode_to_vec(), b"\x0a\x01a\x12\x01s\x1a\x01u\x20\x01\x28\x02\x30\x03\x38\x01");
        assert_eq!(row(&key).as_bytes(), b"\x0e\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x02a\0\x01");
        let run = ShredRun { began_at: 1, epoch: 2, at_once: true, ended_at: 3 };
        assert_eq!(run.encode_to_vec(), b"\x08\x01\x10\x02\x18\x01\x20\x03");
        let commands = [BeginShred { at_once: true }.encode_to_vec(), EndShred { began_at: 1 }.encode_to_vec()];
        assert_eq!(commands, [b"\x08\x01", b"\x08\x01"]);
    }
}
