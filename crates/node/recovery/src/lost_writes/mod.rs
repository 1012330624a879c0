//! Lost writes: what a snapshot file or a backup of another incarnation has, and the cluster lacks.
//!
//! `histories` tells which side has changed a row, `plan` lists what can be brought back, and `merge` does that. Then
//! `remainder` compares again, and names every difference that is left. A retry finds what is still missing.
//!
//! `docs/decisions/0164-a-fork-keeps-the-keys-of-both-sides.md` has the reasons.

mod accounts;
mod change;
mod histories;
mod labels;
mod merge;
mod nodes;
mod notes;
mod plan;
mod position;
mod principals;
mod remainder;
pub(crate) mod revocations;
mod sessions;
mod values;

pub use merge::{Mode, merge};
pub use notes::note_copied_rows;
pub(crate) use notes::{rows_of_lost_key, rows_of_lost_value};
pub(crate) use plan::check_manageable;
pub use plan::{Plan, examine, plan};
pub use position::Position;
