//! The data directory of a node: its files, database, free space and corruption checks.
//!
//! It knows no peer, and does not decrypt the keys in the files.

pub mod checked_view;
pub mod database;
mod directory;
pub mod limits;
pub mod quarantine;
pub mod row_bytes;
pub mod scrub;
pub mod space;

pub use directory::DataDirectory;
