//! The tasks of a node that run backups, snapshot files and restores. The crate `recovery` handles their data.

pub(crate) mod backup;
mod host;
pub(crate) mod new_material;
pub(crate) mod snapshot_file;
