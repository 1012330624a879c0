//! Runs the scenarios that the client packages of all languages must pass. `agents/README.md` describes the programs that they drive.

use anyhow::Result;
use tests::chaos::net;
use tests::{ACCOUNT, Dev, Pytest, pytest_in_dev};

/// The scenarios that take minutes, or have bounds on time.
pub(crate) const SLOW_SCRIPT: &str = "test_packages_slow.py";

/// Runs a script in namespaces of its own, where it sets host names. `test` is the full name of the calling test.
pub(crate) fn run_scenarios(test: &str, script: &str, arguments: &[&str]) -> Result<()> {
    if !net::is_inside() {
        return net::inside(test);
    }

    net::raise_loopback()?;
    let dev = Dev::start_with(&["--account", ACCOUNT])?;
    let rust_agent = std::env::current_exe()?;
    let environment = [
        ("LOCKSTEP_DEV_FOLDER", &*dev.directory().to_string_lossy()),
        ("LOCKSTEP_TEST_RUST_AGENT", &*rust_agent.to_string_lossy()),
    ];

    // The script gives the other nodes TLS, so it cannot use the endpoint in front of all three.
    let endpoint = dev.zone_endpoint(0)?;
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: &endpoint, arguments, environment: &environment })?;
    net::done();
    Ok(())
}

#[test]
fn every_language_passes_the_scenarios() -> Result<()> {
    run_scenarios("packages::every_language_passes_the_scenarios", "test_packages_quick.py", &[])
}

#[test]
fn every_language_follows_streams() -> Result<()> {
    run_scenarios("packages::every_language_follows_streams", "test_packages_streams.py", &[])
}
