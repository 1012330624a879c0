//! Process-wide concerns: startup and shutdown, the admin socket, metrics, logs and memory protection.

mod accept;
pub mod admin;
pub(crate) mod config_check;
pub(crate) mod hardening;
pub(crate) mod logging;
pub(crate) mod metrics;
mod reload;
pub(crate) mod run;
pub(crate) mod stopped_save;
mod traces;
