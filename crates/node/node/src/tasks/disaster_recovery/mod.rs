//! The tasks of a node that run backups, snapshot files and restores. The crate `recovery` handles their data.

pub(crate) mod backup;
pub(crate) mod new_material;
mod restore_command;
pub(crate) mod snapshot_file;
