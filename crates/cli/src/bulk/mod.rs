//! The commands on many parameters or secrets: `import`, `export`, `compare` and `copy`.
//!
//! The crate `transfer` parses the files, reads the places, and plans and makes the writes.

mod compare;
mod copy;
mod export;
mod import;
mod open;
mod prune;
mod report;

use crate::args::Bulk;
use crate::values::Kind;

/// Runs a command.
///
/// # Errors
/// If a call fails, or an input is invalid.
pub async fn run(kind: Kind, command: Bulk) -> anyhow::Result<()> {
    // Without boxes, these large futures would be part of the future of every command on values.
    match command {
        Bulk::Import(arguments) => Box::pin(import::run(kind, &arguments)).await,
        Bulk::Export(arguments) => Box::pin(export::run(kind, &arguments)).await,
        Bulk::Compare(arguments) => Box::pin(compare::run(kind, &arguments)).await,
        Bulk::Copy(arguments) => Box::pin(copy::run(kind, &arguments)).await,
    }
}
