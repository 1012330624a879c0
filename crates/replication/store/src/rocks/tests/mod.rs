//! Tests of RocksDB alone: interrupted installations and rekeys, damage, lost tails, and the bytes on disk.

mod damage;
mod deleted_files;
mod encryption;
mod form;
mod install;
mod preview;
mod rekey;
mod rekey_model;
mod stopped;
