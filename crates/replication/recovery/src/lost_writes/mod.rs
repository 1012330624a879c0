//! Lost writes: what a snapshot file or a backup of another incarnation has, and the cluster lacks.
//!
//! `histories` tells which side has changed a row, `plan` lists the differences, and `merge` brings them back. Nothing is recorded
//! between the steps of a merge: a retry finds what is still missing.

mod histories;
mod merge;
mod plan;
pub(crate) mod revocations;
mod values;

pub use histories::settlement;
pub use merge::{Mode, merge};
pub use plan::{Plan, examine, plan};
