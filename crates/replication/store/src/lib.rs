//! Log, tables and snapshots behind one trait. There are two engines: RocksDB, and a simulated disk in memory that can lose
//! unsynced writes. This crate does not know the meaning of the bytes.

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
