//! Cargo.toml has the version. Everything else that names it agrees.

use std::process::Command;
use tests::{checkout, program};

const VERSION: &str = env!("CARGO_PKG_VERSION");

#[test]
fn program_chart_and_changelog_have_the_version_of_the_workspace() {
    let read = |page: &str| std::fs::read_to_string(checkout().join(page)).expect(page);
    let chart = read("deploy/helm/Chart.yaml");
    for line in [format!("version: {VERSION}"), format!("appVersion: \"{VERSION}\"")] {
        assert!(chart.lines().any(|found| found == line), "deploy/helm/Chart.yaml lacks `{line}`");
    }
    let changes = read("CHANGELOG.md");
    let heading =
        if VERSION.ends_with("-dev") { "\n## Unreleased\n".to_owned() } else { format!("\n## {VERSION}, 20") };
    assert!(changes.contains(&heading), "CHANGELOG.md has no entry for {VERSION}");
    let printed = Command::new(program()).arg("--version").output().expect("lockstep starts").stdout;
    assert_eq!(String::from_utf8_lossy(&printed).split_whitespace().nth(1), Some(VERSION));
}
