//! The commit that the program was built from.
//!
//! The program sets it when it starts. As a constant of this crate, each commit would recompile the crate and its dependents.

use std::sync::OnceLock;

static COMMIT: OnceLock<&str> = OnceLock::new();

/// Sets the commit. Only the first call has an effect.
pub fn set_commit(commit: &'static str) {
    COMMIT.get_or_init(|| commit);
}

/// Returns the commit, if the build was given one.
pub fn commit() -> Option<&'static str> {
    COMMIT.get().copied().filter(|commit| !commit.is_empty())
}

/// Formats a version for people, such as `1.2.0 (commit 0123abcd)`.
pub fn version_with_commit(version: &str, commit: Option<&str>) -> String {
    format!("{version} (commit {})", commit.unwrap_or("unknown"))
}
