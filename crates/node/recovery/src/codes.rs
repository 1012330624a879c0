//! The numbers of this crate's commands and of their errors. Append-only. They share their ranges with those of `node`.

pub(crate) mod command {
    use state_machine::kind;

    pub(crate) const SETTLE_LOST_WRITES: u32 = kind::NODE + 17;
    pub(crate) const ASK_FOR_BACKUP: u32 = kind::NODE + 40;
    pub(crate) const ADD_BACKUP: u32 = kind::NODE + 41;
    pub(crate) const REPORT_BACKUP_FAILURE: u32 = kind::NODE + 42;
    pub(crate) const RECORD_DRILL: u32 = kind::NODE + 43;
    pub(crate) const EXPIRE_BACKUP: u32 = kind::NODE + 44;
    pub(crate) const INHERIT_BACKUPS: u32 = kind::NODE + 45;
    pub(crate) const JUDGE_INHERITANCE: u32 = kind::NODE + 46;
    pub(crate) const EXPIRE_INHERITED_BACKUP: u32 = kind::NODE + 47;
    pub(crate) const NOTE_MERGED_ROWS: u32 = kind::NODE + 49;
    pub(crate) const BRANCH_BACKUPS: u32 = kind::NODE + 39;
}

/// The codes with which apply rejects the commands.
pub mod refusal {
    /// There is no such backup, or it has not expired yet.
    pub const NO_SUCH_BACKUP: u32 = 40;
    /// Another leader has saved or deleted a backup meanwhile.
    pub const OTHER_BACKUP: u32 = 41;
}
