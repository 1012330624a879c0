//! The console's jobs on many values. They run the parsers and planners of the commands, as the caller.
//!
//! The node keeps no preview. The call that stores plans again, and the token of the dry run shows whether the plan is still the same.
//!
//! `docs/decisions/0189-the-node-plans-the-consoles-imports.md` has the reasons.

mod change;
mod export;
mod faults;
mod history;
mod import;
mod members;
mod rollback;
mod runner;

pub(crate) use runner::handlers;
