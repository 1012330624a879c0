//! The scheduled backups in the tables, with their keys. The schedule itself is in `node-backup`.

use crate::codes::{command, refusal};
use crate::messages::{
    AddBackup, AskForBackup, AskForBackupReply, BackupRecord, BackupState, BranchBackups, ExpireBackup, RecordDrill,
    ReportBackupFailure,
};
use crypto::RecordOwner;
use operation::SealedRecords;
use prost::Message as _;
use state_machine::event_log;
use state_machine::{
    Applied, Arn, Command, Key, Machine, Refusal, Region, SealedRows, Table, Timestamp, View, Writes, cluster,
    feature_level, get_message, scan_all, trusted_time,
};

/// Every backup that has not expired, in the order of their saves. After a wrong clock, that is not the order of
/// their times.
pub fn backups(view: &(impl View + ?Sized)) -> Vec<BackupRecord> {
    let mut backups: Vec<_> =
        scan_all(view, Key::cluster(Table::Backups).as_bytes()).iter().map(|(_, row)| decode(row)).collect();
    if has_trusted_time(view) {
        backups.sort_by_key(|backup| backup.applied);
    }
    backups
}

/// True if the cluster has the feature level from which backups go on while its time is wrong.
pub fn has_trusted_time(view: &(impl View + ?Sized)) -> bool {
    feature_level::of(view) >= feature_level::TRUSTED_TIME
}

/// True if the backup was saved after an operator's request.
pub fn follows(backup: &BackupRecord, asked_at: u64) -> bool {
    // Below the feature level TRUSTED_TIME, a backup records no request, so its time decides.
    asked_at <= if backup.asked_at == 0 { backup.saved_at } else { backup.asked_at }
}

/// The position of a backup that a wrong clock has dated in the future, once a later one is complete. A restore would take it for the
/// newest, and it would outlive its retention.
pub fn next_misdated(view: &(impl View + ?Sized), backups: &[BackupRecord], now: Timestamp) -> Option<usize> {
    let is_future = |backup: &BackupRecord| trusted_time::is_future(view, backup.saved_at, now);
    let replacement = backups.iter().rposition(|backup| is_complete(backup) && !is_future(backup))?;
    backups[..replacement].iter().position(is_future)
}

/// The state of the schedule.
pub fn state(view: &(impl View + ?Sized)) -> BackupState {
    get_message(view, state_row().as_bytes()).unwrap_or_default()
}

/// True if a backup was restored for a test, and was complete.
pub fn is_complete(backup: &BackupRecord) -> bool {
    backup.drilled_at > 0 && backup.drill_failure.is_empty()
}

/// The position of the next backup to delete. The last complete one stays until there is a later one, also after its retention.
pub fn next_expired(backups: &[BackupRecord], now: u64) -> Option<usize> {
    let last_complete = backups.iter().rposition(is_complete);
    (0..backups.len()).find(|at| backups[*at].expires_at <= now && Some(*at) != last_complete)
}

/// True for a row that snapshot files and backups contain: every one outside of the catalogue. With the keys in the catalogue, they
/// would decrypt backups that have expired.
pub fn is_saved(key: &[u8]) -> bool {
    let is_in = |table: Table| key.first() == Some(&(table as u8));
    let is_lost = is_in(Table::SsmParameterVersions) && faults::planted(faults::Bug::LoseRows);
    !(is_in(Table::Backups) || is_in(Table::InheritedBackups) || is_lost)
}

/// The keys of the backups, for the rotation of the keyring.
pub fn sealed(table: Table) -> SealedRecords {
    SealedRecords { rows: SealedRows { prefix: Key::cluster(table), epochs: key_epochs }, records: sealed_keys }
}

fn key_epochs(row: &[u8]) -> Vec<u32> {
    crypto::record_epoch(&decode(row).key_sealed).into_iter().collect()
}

fn sealed_keys(_region: &Region, _row_key: &[u8], row: &[u8]) -> Vec<(RecordOwner, Vec<u8>)> {
    let BackupRecord { saved_at, key_sealed, .. } = decode(row);
    if key_sealed.is_empty() {
        return Vec::new();
    }
    vec![(RecordOwner::BackupKey { backup: saved_at }, key_sealed)]
}

/// Registers the commands.
pub fn register(machine: &mut Machine) {
    machine.register::<AskForBackup>();
    machine.register::<AddBackup>();
    machine.register::<ReportBackupFailure>();
    machine.register::<RecordDrill>();
    machine.register::<ExpireBackup>();
    machine.register::<BranchBackups>();
}

fn row(saved_at: u64) -> Key {
    Key::cluster(Table::Backups).number(saved_at)
}

pub(crate) fn state_row() -> Key {
    Key::cluster(Table::Settings).text("backup")
}

pub(crate) fn decode(row: &[u8]) -> BackupRecord {
    BackupRecord::decode(row).expect("a row of backups is one")
}

fn backup(view: &dyn View, saved_at: u64) -> Result<BackupRecord, Refusal> {
    get_message(view, row(saved_at).as_bytes()).ok_or_else(|| Refusal::new(refusal::NO_SUCH_BACKUP, []))
}

impl Command for AskForBackup {
    const KIND: u32 = command::ASK_FOR_BACKUP;
    type Reply = AskForBackupReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<AskForBackupReply>, Refusal> {
        // Each request gets a higher value than the last, even if the time was set back.
        let asked_at = at.as_millis().max(if has_trusted_time(view) { state(view).asked_at + 1 } else { 0 });
        let mut writes = Writes::new();
        writes.put_message(state_row(), &BackupState { asked_at, ..state(view) });
        Ok(Applied { writes, reply: AskForBackupReply { asked_at } })
    }
}

impl Command for AddBackup {
    const KIND: u32 = command::ADD_BACKUP;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        // The backup must follow the last one: a paused leader may have reused chunks that its successor has deleted.
        if backups(view).last().map_or(0, |last| last.saved_at) != self.former {
            return Err(Refusal::new(refusal::OTHER_BACKUP, []));
        }

        let backup = self.backup.unwrap_or_default();
        let mut writes = Writes::new();
        writes.put_message(row(backup.saved_at), &backup);
        writes.put_message(state_row(), &BackupState { failure: String::new(), failed_at: 0, ..state(view) });
        Ok(writes.into())
    }
}

impl Command for ReportBackupFailure {
    const KIND: u32 = command::REPORT_BACKUP_FAILURE;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        emit(view, &mut writes, at, "Backup Failed", at.as_millis(), &self.failure);
        // Not before the last request, so that the waiting operator sees the failure.
        let failed_at = at.as_millis().max(if has_trusted_time(view) { state(view).asked_at } else { 0 });
        let state = BackupState { failure: self.failure, failed_at, ..state(view) };
        writes.put_message(state_row(), &state);
        Ok(writes.into())
    }
}

impl Command for RecordDrill {
    const KIND: u32 = command::RECORD_DRILL;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let backup = backup(view, self.saved_at)?;
        let event_type = if self.failure.is_empty() { "Backup Drill Succeeded" } else { "Backup Drill Failed" };
        let mut writes = Writes::new();
        emit(view, &mut writes, at, event_type, self.saved_at, &self.failure);
        // 0 would mean "not drilled yet".
        let drilled = BackupRecord { drilled_at: at.as_millis().max(1), drill_failure: self.failure, ..backup };
        writes.put_message(row(self.saved_at), &drilled);
        Ok(writes.into())
    }
}

impl Command for ExpireBackup {
    const KIND: u32 = command::EXPIRE_BACKUP;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        // `at` may itself come from the wrong clock. With a `now` of 0, only the last trusted time is compared.
        let is_misdated = trusted_time::is_future(view, self.saved_at, Timestamp::default());
        if backup(view, self.saved_at)?.expires_at > at.as_millis() && !is_misdated {
            return Err(Refusal::new(refusal::NO_SUCH_BACKUP, []));
        }

        let mut writes = Writes::new();
        writes.delete(row(self.saved_at));
        writes.put_message(state_row(), &BackupState { expired_at: at.as_millis(), ..state(view) });
        Ok(writes.into())
    }
}

impl Command for BranchBackups {
    const KIND: u32 = command::BRANCH_BACKUPS;
    const LEVEL: u32 = feature_level::REVERTS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        // Every node finds the revert by itself.
        if state(view).branch == self.from {
            writes.put_message(state_row(), &BackupState { branch: self.to, ..state(view) });
        }
        Ok(writes.into())
    }
}

/// Emits an event of the cluster's first account.
fn emit(view: &dyn View, writes: &mut Writes, at: Timestamp, event_type: &str, saved_at: u64, failure: &str) {
    let account = cluster::record(view).map(|cluster| cluster.default_account).unwrap_or_default();
    let Ok(account) = account.parse() else { return };
    let detail = serde_json::json!({ "saved-at": saved_at, "failure": failure }).to_string();
    event_log::emit(view, writes, at, "lockstep.backup", event_type, |region| {
        (Arn::new("lockstep", region, &account, format!("backup/{saved_at}")), detail)
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::cluster::{Birth, ClusterRecord};
    use state_machine::testing::Tables;

    fn bootstrapped() -> Tables {
        let mut tables = Tables::default();
        let cluster = ClusterRecord {
            partition: "aws".to_owned(),
            region: "us-east-1".to_owned(),
            default_account: "111122223333".to_owned(),
            ..ClusterRecord::default()
        };
        apply(&mut tables, 1, Birth { cluster: Some(cluster), keyring: None }).expect("born");
        tables
    }

    fn apply<C: Command>(tables: &mut Tables, at: u64, command: C) -> Result<C::Reply, u32> {
        tables.apply(Timestamp::from_millis(at), command).map_err(|refusal| refusal.kind)
    }

    #[test]
    fn a_backup_is_added_drilled_and_expires_with_its_key() {
        let mut tables = bootstrapped();
        let saved = BackupRecord { saved_at: 5, expires_at: 20, key_sealed: vec![7; 9], ..BackupRecord::default() };
        apply(&mut tables, 6, ReportBackupFailure { failure: "full".to_owned() }).expect("reported");
        assert_eq!((state(&tables).failure.as_str(), state(&tables).failed_at), ("full", 6));
        apply(&mut tables, 7, AddBackup { backup: Some(saved.clone()), former: 0 }).expect("added");
        let late = BackupRecord { saved_at: 6, ..saved.clone() };
        let rejected = apply(&mut tables, 7, AddBackup { backup: Some(late), former: 0 });
        assert_eq!(rejected, Err(refusal::OTHER_BACKUP), "a paused leader");
        assert_eq!((backups(&tables), state(&tables)), (vec![saved], BackupState::default()));
        apply(&mut tables, 8, RecordDrill { saved_at: 5, failure: "a row is missing".to_owned() }).expect("drilled");
        let drilled = &backups(&tables)[0];
        assert_eq!((drilled.drilled_at, drilled.drill_failure.as_str()), (8, "a row is missing"));
        assert_eq!(apply(&mut tables, 19, ExpireBackup { saved_at: 5 }), Err(refusal::NO_SUCH_BACKUP), "too early");
        assert_eq!(apply(&mut tables, 20, ExpireBackup { saved_at: 5 }), Ok(()));
        assert_eq!((backups(&tables).len(), state(&tables).expired_at), (0, 20));
        assert_eq!(apply(&mut tables, 21, RecordDrill::default()), Err(refusal::NO_SUCH_BACKUP));
    }

    #[test]
    fn the_last_complete_backup_outlives_its_retention() {
        let backup = |number: u64, drill: Option<&str>| BackupRecord {
            saved_at: number,
            expires_at: 10 * number,
            drilled_at: u64::from(drill.is_some()),
            drill_failure: drill.unwrap_or_default().to_owned(),
            ..BackupRecord::default()
        };
        for (drills, now, expected) in [
            (&[Some(""), Some("")][..], 9, None),
            (&[Some(""), Some("")], 10, Some(0)),
            (&[Some("")], 99, None),
            (&[Some(""), None], 99, Some(1)),
            (&[Some(""), Some("damaged")], 99, Some(1)),
            (&[Some(""), Some("damaged")], 10, None),
            (&[Some("damaged")], 99, Some(0)),
            (&[], 99, None),
        ] {
            let backups: Vec<_> = (1..).zip(drills).map(|(number, drill)| backup(number, *drill)).collect();
            assert_eq!(next_expired(&backups, now), expected, "{drills:?} at {now}");
        }
    }

    #[test]
    fn records_are_pinned() {
        let record = BackupRecord {
            saved_at: 1,
            expires_at: 2,
            key_sealed: vec![3],
            applied: 4,
            chain: vec![5],
            content: vec![6],
            rows: 7,
            bytes: 8,
            new_bytes: 9,
            saved_by: "a".to_owned(),
            drilled_at: 11,
            drill_failure: "b".to_owned(),
            folder: "c".to_owned(),
            asked_at: 14,
            ..BackupRecord::default()
        };
        let expected = "080110021a010320042a01053201063807400848095201 61580b6201626a0163700e".replace(' ', "");
        assert_eq!(hex::encode(record.encode_to_vec()), expected);
        assert_eq!(row(1).as_bytes(), [15, 0, 0, 0, 0, 0, 0, 0, 1]);
        let state = BackupState { asked_at: 1, failure: "f".to_owned(), failed_at: 3, expired_at: 4, branch: 0 };
        assert_eq!(hex::encode(state.encode_to_vec()), "080112016618032004");
    }
}
