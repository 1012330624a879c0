//! Tests that take minutes, or have bounds on elapsed time. `cargo xtask soak --only interop` runs them.

mod chart;
mod image;
mod oldest_clients;
mod packages;
mod storage;
