//! Tests that take minutes, or have bounds on elapsed time. `cargo xtask soak --only interop` runs them.

mod image;
mod packages;
mod storage;
