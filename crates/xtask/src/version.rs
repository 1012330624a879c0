//! The version of the workspace as each package format spells it, and the commit of the checkout.

use std::path::Path;
use std::process::Command;

/// The version in Cargo.toml. npm, Helm and Maven take it as it is.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The suffix of the version between two releases.
pub const DEVELOPMENT: &str = "-dev";
/// The variable from which the compiler takes the program's commit.
pub const COMMIT_VARIABLE: &str = "LOCKSTEP_COMMIT";

/// Returns the normal form of PEP 440. In the name of a wheel, a hyphen would end the version.
pub fn for_python(version: &str) -> String {
    version.replace(DEVELOPMENT, ".dev0")
}

/// Returns Debian's form. A tilde sorts before the release, whereas a hyphen would begin a later revision of it.
pub fn for_debian(version: &str) -> String {
    version.replace('-', "~")
}

/// Returns the abbreviated commit of a checkout, or `None` without git or a repository.
pub fn commit_of(checkout: &Path) -> Option<String> {
    // Without `--git-dir`, git would find any repository in which a source archive was unpacked.
    let mut git = Command::new("git");
    git.arg("--git-dir").arg(checkout.join(".git")).args(["rev-parse", "--short=8", "HEAD"]);
    let output = git.output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Returns the variables from which tests take their seeds, so that a rerun of a commit repeats them: see `tests/src/seed.rs`.
pub fn seed_variables(checkout: &Path) -> Vec<(&'static str, String)> {
    let commit = std::env::var(COMMIT_VARIABLE).ok().or_else(|| commit_of(checkout));
    let of_commit = commit.as_ref().and_then(|commit| u64::from_str_radix(commit.get(..8)?, 16).ok());
    let chosen = ["PROPTEST_RNG_SEED", "LOCKSTEP_TEST_SEED"].into_iter().find_map(|name| std::env::var(name).ok());

    let mut variables = vec![("PROPTEST_RNG_SEED", chosen.unwrap_or_else(|| of_commit.unwrap_or(1).to_string()))];
    variables.extend(commit.map(|commit| (COMMIT_VARIABLE, commit)));
    variables
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_package_format_has_its_spelling_of_a_development_version() {
        for (version, python, debian) in [("0.3.0-dev", "0.3.0.dev0", "0.3.0~dev"), ("0.3.0", "0.3.0", "0.3.0")] {
            assert_eq!(for_python(version), python);
            assert_eq!(for_debian(version), debian);
        }
    }

    #[test]
    fn commit_of_ignores_an_enclosing_repository() {
        let repository = std::env::temp_dir().join(format!("lockstep-commit-{}", std::process::id()));
        for directory in [".git/objects", ".git/refs", "unpacked"] {
            std::fs::create_dir_all(repository.join(directory)).unwrap();
        }
        // A minimal repository: a detached HEAD with a commit id of 40 digits.
        std::fs::write(repository.join(".git/HEAD"), "0123abcd".repeat(5)).unwrap();

        assert_eq!(commit_of(&repository).as_deref(), Some("0123abcd"));
        assert_eq!(commit_of(&repository.join("unpacked")), None);
        std::fs::remove_dir_all(repository).unwrap();
    }
}
