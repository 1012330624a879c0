//! Records whether deleted values of parameters and secrets wait for a shred run.
//!
//! Retiring an epoch does not end them: a String parameter is under no epoch, and a secret is under a KMS key that stays. Their copies
//! end with the disk keys. A rekey rewrites every disk, so a scheduled run requests one only if a value was deleted.

use crate::base::messages::v1::{DeletedValues, NodeRecord, ShredValues};
use crate::tasks::security::rekey;
use state_machine::shredding::{self, ShredRun};
use state_machine::{
    Applied, Command, Key, Refusal, Table, Timestamp, View, Write, Writes, feature_level, get_message,
};

/// The tables with values. The parts of stacks have copies of them, and the originals of a fork have hashes.
const TABLES: [Table; 5] =
    [Table::SsmParameters, Table::SsmParameterVersions, Table::SecretVersions, Table::StackParts, Table::OriginalRows];

/// Runs on the writes of every command, and notes the first deletion since the last rekey of a shred run.
pub(crate) fn note(view: &dyn View, at: Timestamp, writes: &mut Writes) {
    if !writes.as_slice().iter().any(deletes_value) || !feature_level::is_reached(view, feature_level::DISK_KEYS) {
        return;
    }

    // Later deletions write nothing, because a change of a setting empties the caches of authorization. A noted time is in
    // the future if the cluster's time was set back.
    let record = record(view);
    if record.waiting_since.is_none_or(|since| since > at.as_millis()) {
        writes.put_message(row(), &DeletedValues { waiting_since: Some(at.as_millis()), ..record });
    }
}

fn deletes_value(write: &Write) -> bool {
    let Write::Delete { key } = write else { return false };
    Table::of_row(key).is_some_and(|table| TABLES.contains(&table))
}

/// When the oldest value was deleted that a node's files may still have, in milliseconds since the Unix epoch.
pub(crate) fn oldest(view: &dyn View) -> Option<u64> {
    let record = record(view);
    record.covered_since.filter(|_| !rekey::is_done(view, record.round)).or(record.waiting_since)
}

/// As [`oldest`], of the values for which no rekey is requested yet.
pub(crate) fn waiting_since(view: &dyn View) -> Option<u64> {
    record(view).waiting_since
}

/// True if this run has to propose [`ShredValues`] before it ends. An operator's run always does.
pub(crate) fn needs_rekey(view: &dyn View, run: &ShredRun) -> bool {
    let is_wanted = run.at_once || record(view).waiting_since.is_some();
    is_wanted && !has_requested_rekey(view, run) && feature_level::is_reached(view, feature_level::DISK_KEYS)
}

/// True if this run has requested a rekey.
pub(crate) fn has_requested_rekey(view: &dyn View, run: &ShredRun) -> bool {
    // Two runs can begin at the same time, while a leader's clock is behind. But a run requests its rekey only after it has
    // added an epoch, so any run that begins later has a higher one.
    record(view).epoch >= run.epoch
}

/// The nodes that have not finished the last rekey that a shred run has requested.
pub(crate) fn pending_nodes(view: &dyn View) -> Vec<NodeRecord> {
    match record(view).round {
        0 => Vec::new(),
        round => rekey::pending_nodes(view, round),
    }
}

fn record(view: &dyn View) -> DeletedValues {
    get_message(view, row().as_bytes()).unwrap_or_default()
}

fn row() -> Key {
    Key::cluster(Table::Settings).text("deleted-values")
}

impl Command for ShredValues {
    const KIND: u32 = 1568;
    const LEVEL: u32 = feature_level::DISK_KEYS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        if shredding::run_under_way(view).is_some_and(|run| run.epoch == self.epoch && needs_rekey(view, &run)) {
            let round = rekey::request(view, &mut writes);
            let record = DeletedValues { waiting_since: None, epoch: self.epoch, round, covered_since: oldest(view) };
            writes.put_message(row(), &record);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prost::Message as _;
    use state_machine::cluster::{Birth, ClusterRecord, KeyringRecord};
    use state_machine::shredding::BeginShred;
    use state_machine::testing::Tables;

    const EPOCH: u32 = 3;
    const AT: Timestamp = Timestamp::from_millis(1);

    fn at_level(feature_level: u32) -> Tables {
        let mut tables = Tables::default();
        let cluster = Some(ClusterRecord { feature_level, ..ClusterRecord::default() });
        let keyring = Some(KeyringRecord { newest_epoch: EPOCH, ..KeyringRecord::default() });
        tables.apply(AT, Birth { cluster, keyring }).expect("bootstrapped");
        tables
    }

    fn delete(tables: &mut Tables, at: u64, table: Table) {
        let mut writes = Writes::new();
        writes.delete(Key::cluster(table).text("row"));
        note(&*tables, Timestamp::from_millis(at), &mut writes);
        tables.commit(&writes);
    }

    fn begin(tables: &mut Tables, at_once: bool) -> ShredRun {
        tables.apply(AT, BeginShred { at_once }).expect("begun");
        shredding::run_under_way(&*tables).expect("a run")
    }

    #[test]
    fn a_run_rekeys_for_deleted_values_or_for_an_operator() {
        for (level, table, at_once, expected) in [
            (4, Table::KmsMaterial, false, false),
            (4, Table::KmsMaterial, true, true),
            (4, Table::SsmParameters, false, true),
            (4, Table::SsmParameterVersions, false, true),
            (4, Table::SecretVersions, false, true),
            (3, Table::SecretVersions, true, false),
        ] {
            let mut tables = at_level(level);
            delete(&mut tables, 5, table);
            let run = begin(&mut tables, at_once);
            assert_eq!(needs_rekey(&tables, &run), expected, "{table:?} at level {level}, at once: {at_once}");
        }
    }

    #[test]
    fn a_value_deleted_after_the_request_waits_for_the_next_run() {
        let mut tables = at_level(4);
        delete(&mut tables, 5, Table::SecretVersions);
        delete(&mut tables, 6, Table::SecretVersions);
        let run = begin(&mut tables, false);
        tables.apply(AT, ShredValues { epoch: EPOCH }).expect("requested");

        delete(&mut tables, 7, Table::SecretVersions);
        tables.apply(AT, ShredValues { epoch: EPOCH }).expect("repeated");
        assert_eq!((record(&tables).covered_since, record(&tables).waiting_since), (Some(5), Some(7)));
        assert!(!needs_rekey(&tables, &run));
        assert!(needs_rekey(&tables, &ShredRun { epoch: EPOCH + 1, ..run }));
    }

    #[test]
    fn the_row_and_the_command_are_pinned() {
        let record = DeletedValues { waiting_since: Some(1), epoch: 2, round: 3, covered_since: Some(4) };
        assert_eq!(record.encode_to_vec(), b"\x08\x01\x10\x02\x18\x03\x20\x04");
        assert_eq!(row().as_bytes(), b"\x01deleted-values\0\x01");
        assert_eq!(ShredValues { epoch: 2 }.encode_to_vec(), b"\x08\x02");
    }
}
