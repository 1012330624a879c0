//! Faults that heartbeats and syncs do not show: a link that works one way, a slow link, and deleted files.

mod deleted_files;
mod links;
mod standby_sync;
