//! The console's jobs on many values. They run the parsers and planners of the commands, as the caller.
//!
//! The node keeps no preview. The call that stores plans again, and the token of the dry run shows whether the plan is still the same.

mod change;
mod export;
mod faults;
mod history;
mod import;
mod members;
mod rollback;
mod runner;

pub(crate) use runner::handlers;
