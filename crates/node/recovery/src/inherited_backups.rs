//! The records of backups that previous incarnations saved without this one. `node-backup` finds and examines them.

use crate::backup_catalogue;
use crate::codes::command;
use crate::messages::{
    BackupRecord, BackupState, ExpireInheritedBackup, InheritBackups, Inheritance, JudgeInheritance,
};
use state_machine::{
    Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, feature_level, get_message, scan_all,
};

/// All inherited backups, oldest first.
pub fn all(view: &(impl View + ?Sized)) -> Vec<BackupRecord> {
    let rows = scan_all(view, Key::cluster(Table::InheritedBackups).as_bytes());
    rows.iter().map(|(_, row)| backup_catalogue::decode(row)).collect()
}

impl BackupRecord {
    /// True if this inherited backup must not expire.
    pub fn is_held(&self) -> bool {
        matches!(self.inheritance(), Inheritance::Unexamined | Inheritance::Keys)
    }

    /// True if `other` is this backup, or an earlier one of its incarnation. After the clocks were set back, a later one
    /// can have an earlier time. Only a backup that no catalogue lists lacks its log index.
    pub fn includes(&self, other: &Self) -> bool {
        let is_later_in_log = self.applied != 0 && other.applied > self.applied;
        other.folder == self.folder && other.saved_at <= self.saved_at && !is_later_in_log
    }

    /// Its name as a source of lost writes.
    pub fn source_name(&self) -> String {
        format!("backup:{}", jiff::Timestamp::from_millisecond(self.saved_at.cast_signed()).unwrap_or_default())
    }

    /// The command that sets its state, and that of the earlier backups of its incarnation.
    pub fn judged(&self, inheritance: Inheritance) -> JudgeInheritance {
        JudgeInheritance { folder: self.folder.clone(), saved_at: self.saved_at, inheritance: inheritance.into() }
    }
}

fn row(saved_at: u64, folder: &str) -> Key {
    Key::cluster(Table::InheritedBackups).number(saved_at).text(folder)
}

impl Command for InheritBackups {
    const KIND: u32 = command::INHERIT_BACKUPS;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        for backup in self.backups {
            let row = row(backup.saved_at, &backup.folder);
            let known: BackupRecord = get_message(view, row.as_bytes()).unwrap_or_default();
            // The backup is new, or was recorded without its key. Its state stays as it is.
            if known.key_sealed.is_empty() {
                writes.put_message(row, &BackupRecord { inheritance: known.inheritance, ..backup });
            }
        }
        Ok(writes.into())
    }
}

impl Command for JudgeInheritance {
    const KIND: u32 = command::JUDGE_INHERITANCE;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let stored = get_message(view, row(self.saved_at, &self.folder).as_bytes());
        let by_time_only = BackupRecord { folder: self.folder, saved_at: self.saved_at, ..BackupRecord::default() };
        let has_level = feature_level::is_reached(view, feature_level::COMPLETE_MERGES);
        let judged = stored.filter(|_| has_level).unwrap_or(by_time_only);

        for backup in all(view) {
            // A state only rises, so a slow examination does not undo a merge.
            if judged.includes(&backup) && backup.inheritance < self.inheritance {
                let row = row(backup.saved_at, &backup.folder);
                writes.put_message(row, &BackupRecord { inheritance: self.inheritance, ..backup });
            }
        }
        Ok(writes.into())
    }
}

impl Command for ExpireInheritedBackup {
    const KIND: u32 = command::EXPIRE_INHERITED_BACKUP;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        writes.delete(row(self.saved_at, &self.folder));
        let state = BackupState { expired_at: at.as_millis(), ..backup_catalogue::state(view) };
        writes.put_message(backup_catalogue::state_row(), &state);
        Ok(writes.into())
    }
}
