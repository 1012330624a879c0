//! Reconciles an account that a copy and its home have changed apart.
//!
//! [`plan`] compares both sides with their base, by rows and their [`parts`]. It judges each change by its [`effect`] on
//! access, keeps the [`references`] between rows intact, and hands the new rows to the [`command`].

pub(super) mod command;
pub(super) mod effect;
mod parts;
pub(super) mod plan;
mod references;
