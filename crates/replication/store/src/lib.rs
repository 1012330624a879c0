//! Log, tables and snapshots behind one trait. There are two engines: RocksDB, and a simulated disk in memory that can lose
//! unsynced writes. This crate does not know the meaning of the bytes.
//!
//! # Invariants
//!
//! - A sync counts only after a check that the database's files still exist. (Decision 202)
//! - Log and tables share one write-ahead log, so the tables need no sync of their own.
//! - The tables are never older than the snapshot, so a damaged snapshot is built again.
//! - With a disk key, this crate encrypts each value, bound to its key. One that does not decrypt quarantines the node. (Decision 216)

mod checksum;
mod engine;
mod error;
mod limits;
pub mod rocks;
pub mod simulated;
mod snapshot;
#[cfg(test)]
mod suite;

pub use engine::{
    Change, DiskUsage, Done, Engine, LogEntry, RekeyOutcome, RestoredFiles, Row, SnapshotInfo, TableView,
};
pub use error::StoreError;
pub use snapshot::SnapshotWriter;
