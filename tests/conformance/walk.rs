//! The walk of `tests/python/walk`: random steps of an administrator and a denied user. Those that need OpenBao are in `programs`.

use crate::on_one_node;
use anyhow::Result;
use tests::{Pytest, pytest_in_dev};

/// Runs a script of the walk. It starts a cluster of its own, because it serves that cluster's rotation function.
pub(crate) fn run(script: &str, arguments: &[&str], environment: &[(&str, &str)]) -> Result<()> {
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: "", arguments, environment })
}

#[test]
fn walks_open_and_lose_no_value() -> Result<()> {
    run("test_walk.py", &["-k", "not vault"], &[])
}

#[test]
fn every_operation_and_command_is_a_step_or_exempt() -> Result<()> {
    on_one_node("test_walk_steps.py")
}
