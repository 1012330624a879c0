//! Tests of RocksDB alone: interrupted installations, damage, lost tails, and the bytes on disk.

mod damage;
mod deleted_files;
mod form;
mod install;
mod preview;
