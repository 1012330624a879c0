//! Proves that a program was built without crash points and planted bugs.

use anyhow::{Context as _, Result};
use std::path::Path;

/// Strings that only the feature `inject` leaves in a program: crash points of three crates, and the variables of `lockstep-faulty`.
/// One feature compiles all faults in, so these stand for the others.
const TRACES: [&str; 5] = [
    "store.append.written",
    "raft.apply.committed",
    "node.rotation.announced",
    "LOCKSTEP_CRASH_AT",
    "LOCKSTEP_PLANTED_BUG",
];

/// Returns the traces of fault injection in a program. The test of the packages shows that it finds those of a test build.
pub fn traces(program: &Path) -> Result<Vec<&'static str>> {
    let bytes = std::fs::read(program).with_context(|| format!("cannot read {}", program.display()))?;
    let text = String::from_utf8_lossy(&bytes);
    Ok(TRACES.into_iter().filter(|trace| text.contains(trace)).collect())
}
