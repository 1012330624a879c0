//! Runs Python tests with third-party servers and clients. Each has a network namespace with only loopback, because
//! several of these programs call public services by default.

use anyhow::Result;
use tests::chaos::net;
use tests::{Dev, Pytest, pytest_in_dev};

/// Runs a script in a development cluster of one node, whose configuration it may change.
fn isolated(test: &str, script: &str) -> Result<()> {
    isolated_on("1", test, script)
}

/// As `isolated`, with this number of nodes. `test` is the calling test's name, by which it is rerun in the namespace.
fn isolated_on(nodes: &str, test: &str, script: &str) -> Result<()> {
    run_isolated(nodes, &format!("real_servers::{test}"), script)
}

/// As `isolated_on`, for a test of any module. `test` is its full name.
pub(crate) fn run_isolated(nodes: &str, test: &str, script: &str) -> Result<()> {
    if !net::is_inside() {
        return net::inside(test);
    }

    net::raise_loopback()?;
    let dev = Dev::start_with(&["--nodes", nodes])?;
    let environment = [("LOCKSTEP_DEV_FOLDER", &*dev.directory().to_string_lossy())];
    pytest_in_dev(
        "us-east-1",
        &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment },
    )?;
    net::done();
    Ok(())
}

#[test]
fn the_current_secret_works_after_rotations() -> Result<()> {
    isolated("the_current_secret_works_after_rotations", "test_real_rotation.py")
}

#[test]
fn a_leaked_password_stops_working() -> Result<()> {
    isolated_on("3", "a_leaked_password_stops_working", "test_real_leak.py")
}

#[test]
fn aws_sam_and_cdk_deploy_stacks_while_leaders_die() -> Result<()> {
    isolated_on("3", "aws_sam_and_cdk_deploy_stacks_while_leaders_die", "test_real_stacks.py")
}

#[test]
fn backups_and_trails_reach_seaweedfs() -> Result<()> {
    isolated("backups_and_trails_reach_seaweedfs", "test_real_buckets.py")
}

#[test]
fn acme_works_with_bind_and_dehydrated() -> Result<()> {
    isolated("acme_works_with_bind_and_dehydrated", "test_real_acme.py")
}

#[test]
fn kubernetes_encrypts_and_vouches_for_service_accounts() -> Result<()> {
    isolated("kubernetes_encrypts_and_vouches_for_service_accounts", "test_real_kubernetes.py")
}

#[test]
fn a_key_store_proxy_is_verified_by_its_ca() -> Result<()> {
    isolated("a_key_store_proxy_is_verified_by_its_ca", "test_real_key_store.py")
}

#[test]
fn secrets_are_imported_from_vault() -> Result<()> {
    isolated("secrets_are_imported_from_vault", "test_real_vault_import.py")
}

#[test]
fn transit_answers_as_vault_does() -> Result<()> {
    isolated("transit_answers_as_vault_does", "test_real_vault.py")
}
