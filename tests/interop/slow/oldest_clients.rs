//! The packages for Python and Node, with the oldest interpreters and libraries that they allow.

use crate::packages::run_scenarios;
use anyhow::Result;

fn run_script(test: &str, script: &str) -> Result<()> {
    run_scenarios(&format!("slow::oldest_clients::{test}"), script, &[])
}

#[test]
#[ignore = "runs in cargo xtask soak"]
fn packages_work_with_their_oldest_dependencies() -> Result<()> {
    run_script("packages_work_with_their_oldest_dependencies", "test_packages_oldest.py")
}

#[test]
#[ignore = "runs in cargo xtask soak"]
fn oldest_dependencies_pass_the_scenarios() -> Result<()> {
    run_script("oldest_dependencies_pass_the_scenarios", "test_packages_quick.py")
}

#[test]
#[ignore = "runs in cargo xtask soak"]
fn oldest_dependencies_follow_streams() -> Result<()> {
    run_script("oldest_dependencies_follow_streams", "test_packages_streams.py")
}
