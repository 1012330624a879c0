//! `lockstep-faulty`, the build with crash points and planted bugs, and the list of crash points in the sources.

use anyhow::{Context as _, Result, ensure};
use std::path::{Path, PathBuf};

/// Variable with the crash point and, after a colon, how often it is passed before the crash.
pub const CRASH_VARIABLE: &str = "LOCKSTEP_CRASH_AT";
/// Variable with points at which the process pauses, each with milliseconds.
pub const SLOW_VARIABLE: &str = "LOCKSTEP_SLOW_AT";
/// Variable with the bugs to plant.
pub const BUG_VARIABLE: &str = "LOCKSTEP_PLANTED_BUG";
/// Variable that makes the program stand for the next version.
pub const NEXT_VERSION_VARIABLE: &str = "LOCKSTEP_NEXT_VERSION";
/// Variable with the path of the program.
const PROGRAM_VARIABLE: &str = "LOCKSTEP_TEST_FAULTY";
/// Log line before the crash.
pub const CRASH_MESSAGE: &str = "crashed at the point";

/// Returns the program that `LOCKSTEP_TEST_FAULTY` names, or else the one in the product's directory.
pub fn program() -> Result<PathBuf> {
    let program = match std::env::var_os(PROGRAM_VARIABLE) {
        Some(program) => program.into(),
        None => crate::program().with_file_name("lockstep-faulty"),
    };
    ensure!(program.exists(), "{} is not built: `cargo xtask test` and `cargo xtask chaos` do", program.display());
    Ok(program)
}

/// True if the log reports a crash at this point.
pub fn has_crashed_at(log: &Path, point: &str) -> bool {
    let expected = format!("{CRASH_MESSAGE} {point}");
    std::fs::read_to_string(log).unwrap_or_default().lines().any(|line| line == expected)
}

/// All crash points in the sources, with their files.
pub fn points() -> Result<Vec<(String, PathBuf)>> {
    let crates = crate::checkout().join("crates");
    let mut points = Vec::new();
    let mut directories = vec![crates.clone()];
    while let Some(directory) = directories.pop() {
        for entry in std::fs::read_dir(&directory).with_context(|| directory.display().to_string())? {
            let path = entry?.path();
            if path.is_dir() {
                directories.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs")
                && !path.starts_with(crates.join("framework/faults"))
            {
                let text = std::fs::read_to_string(&path)?;
                let named = text.split("faults::point(\"").skip(1).filter_map(|rest| rest.split('"').next());
                points.extend(named.map(|name| (name.to_owned(), path.clone())));
            }
        }
    }
    points.sort();
    Ok(points)
}
