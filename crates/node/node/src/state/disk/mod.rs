//! The data directory: its files, database, free space and corruption checks.

pub(crate) mod checked_view;
pub(crate) mod database;
pub(crate) mod directory;
pub(crate) mod quarantine;
pub(crate) mod row_bytes;
pub(crate) mod scrub;
pub(crate) mod space;
