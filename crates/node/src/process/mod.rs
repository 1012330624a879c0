//! The process around the nodes: its start and end, its operator's socket, metrics, logs, memory protection.

pub mod admin;
pub(crate) mod config_check;
pub(crate) mod hardening;
pub(crate) mod logging;
pub(crate) mod metrics;
mod reload;
pub(crate) mod run;
mod traces;
