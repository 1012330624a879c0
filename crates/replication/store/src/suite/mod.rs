//! Tests that run against both engines. Each is a function of a [`harness::Harness`].

mod harness;
mod log;
mod model;
mod records;
mod snapshots;
mod tables;

pub(crate) use harness::{
    Harness, RocksHarness, SimulatedHarness, append, append_all, copy_directory, files_below, put, receive_all, rows_of,
};

/// Creates one test per engine for each function. RocksDB runs with and without a disk key.
macro_rules! on_both_engines {
    ($($behaviour:ident),* $(,)?) => {
        mod on_simulated {
            $(#[test] fn $behaviour() { super::$behaviour(&mut $crate::suite::harness::SimulatedHarness::new()) })*
        }
        mod on_rocks {
            $(#[test] fn $behaviour() { super::$behaviour(&mut $crate::suite::harness::RocksHarness::new()) })*
        }
        mod on_encrypted_rocks {
            $(#[test] fn $behaviour() { super::$behaviour(&mut $crate::suite::harness::RocksHarness::encrypted()) })*
        }
    };
}
use on_both_engines;
