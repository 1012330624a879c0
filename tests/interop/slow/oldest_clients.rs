//! The packages for Python and Node, with the oldest interpreters and libraries that they allow.

use crate::packages::run_scenarios;
use anyhow::Result;

#[test]
#[ignore = "runs in cargo xtask soak"]
fn packages_work_with_their_oldest_dependencies() -> Result<()> {
    run_scenarios(
        "slow::oldest_clients::packages_work_with_their_oldest_dependencies",
        "test_packages_oldest.py",
        &["test_packages_quick.py", "test_packages_streams.py"],
    )
}
