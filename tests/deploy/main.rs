//! The files in `deploy/` match the binary. It accepts every sample, and has every command and every metric that they name.

mod birth;
mod build_context;
mod compose;
mod container;
mod dockerfile;
mod files;
mod install;
mod metrics;
mod node;
mod packages;
mod promql;
mod readme;
mod runbook;
mod runbook_outcomes;
mod sample;
mod systemd;
