//! The first command of a restored cluster, and the wait of new key material for the standby site. `node-backup` has the backups.

pub(crate) mod new_material;
mod restore_command;
