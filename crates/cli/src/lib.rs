//! The commands of `lockstep` that only call a cluster's API, such as `secret`, `exec` and `login`.
//!
//! The crate `lockstep` parses the command line and calls them. This crate depends on no server crate, so it builds without RocksDB.
//!
//! # Invariants
//!
//! - `check` and `bench` change only resources with a run's id in their name or tag, and record keys and secrets before they create
//!   them.

mod access;
pub mod apply;
pub mod args;
pub mod bench;
pub mod bulk;
mod caller;
pub mod certificate;
pub mod check;
pub mod commands;
pub mod copy;
mod denial;
mod endpoints;
pub mod exec;
pub mod files;
pub mod first_connection;
mod follow;
pub mod hardening;
mod key;
pub mod kubernetes_kms;
mod loader_variables;
mod one_view;
pub mod other_regions;
pub mod output;
pub mod progress;
pub mod project;
mod render;
mod sandbox;
mod server;
mod sign_in;
mod signals;
pub mod token;
mod values;
mod watchdog;
