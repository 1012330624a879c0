//! Terraform applies, changes and destroys resources. Without Terraform, `cargo xtask test` leaves out this module, and says so.

use crate::{conform, conform_in_dev, rotate_by_function};
use anyhow::{Context as _, Result};
use tests::{Dev, scripts};

fn require_terraform() -> Result<()> {
    let plugins = std::env::var_os("TF_PLUGIN_DIR");
    plugins.map(drop).context("TF_PLUGIN_DIR does not name a directory with Terraform's AWS provider")
}

fn on_three_servers(script: &str) -> Result<()> {
    require_terraform()?;
    conform(script, 0)
}

fn in_two_regions(script: &str) -> Result<()> {
    require_terraform()?;
    conform_in_dev(script, &Dev::start_in("us-east-1,eu-west-1")?)
}

scripts!(on_three_servers => [
    test_clients_terraform,
    test_clients_terraform_anchors,
    test_clients_terraform_authorities,
    test_clients_terraform_identities,
]);

scripts!(in_two_regions => [
    test_clients_terraform_events,
    test_clients_terraform_replicas,
]);

#[test]
fn applies_rotations() -> Result<()> {
    require_terraform()?;
    rotate_by_function("test_clients_terraform_rotation.py", "/")
}

#[test]
fn applies_certificates() -> Result<()> {
    require_terraform()?;
    conform_in_dev("test_terraform_certificates.py", &Dev::start()?)
}
