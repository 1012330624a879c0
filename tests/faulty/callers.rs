//! Runs the Python suites of generated tests against the faulty program, with the planted bugs that they must find.
//! They cover CloudFormation stacks, the ways into the API (entrances), and the verdicts of grants and revocations.

use anyhow::Result;
use tests::chaos::faulty;
use tests::{Dev, Pytest, pytest_in_dev};

fn run(script: &str, regions: &'static str) -> Result<()> {
    let dev = Dev::start_program(faulty::program()?, regions)?;
    let directory = dev.directory().display().to_string();
    let environment = [("LOCKSTEP_DEV_FOLDER", directory.as_str())];
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment })
}

#[test]
fn stacks_change_what_the_template_says_and_nothing_else() -> Result<()> {
    run("test_stack_properties.py", "us-east-1,eu-west-1")
}

#[test]
fn every_entrance_yields_the_same_caller() -> Result<()> {
    run("test_entrances.py", "us-east-1")
}

#[test]
fn verdicts_of_grants_and_revocations_agree_with_real_calls() -> Result<()> {
    run("test_access_verdicts.py", "us-east-1")
}
