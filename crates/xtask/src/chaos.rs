//! `cargo xtask chaos`: builds and runs the program `chaos`.

use crate::builds::Build;
use crate::debian_tools;
use crate::environment::{cache, checkout, note, run};
use crate::version::seed_variables;
use anyhow::Result;
use std::process::Command;

/// Runs scenarios. Each run appends its report to a file in the cache directory, unless `--record` names another.
pub fn chaos(arguments: &[String]) -> Result<()> {
    let (build, arguments) = Build::of_campaign(arguments);
    let mut chaos = command(build)?;
    chaos.args(&arguments);
    if !arguments.iter().any(|word| word == "--record") {
        let record = cache()?.join("chaos.jsonl");
        note(&format!("each run adds a line to {}", record.display()));
        chaos.arg("--record").arg(record);
    }
    run(&mut chaos)
}

/// Builds `chaos` and the programs that it tests, and returns its command.
pub fn command(build: Build) -> Result<Command> {
    build.compile(&["lockstep", "lockstep-faulty", "chaos"])?;
    let mut chaos = Command::new(build.path("chaos")?);
    chaos.envs(build.variables()?).envs(debian_tools::fetch(debian_tools::NETWORKS)?);
    chaos.envs(seed_variables(&checkout()));
    Ok(chaos)
}
