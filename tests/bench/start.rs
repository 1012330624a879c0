//! The time of the first start of `lockstep dev`, and the size of the program.

use crate::failover::put;
use crate::report::{Report, median, worst};
use anyhow::{Result, ensure};
use std::process::Command;
use std::time::Instant;
use tests::{Dev, program, scratch};

/// Measures the first start, and the size of the program.
pub(crate) async fn first(report: &mut Report) -> Result<()> {
    let mut seconds = Vec::new();
    for _ in 0..report.rounds() {
        let begun = Instant::now();
        let dev = Dev::start()?;
        put(dev.client()?).await?;
        seconds.push(begun.elapsed().as_secs_f64());
    }
    report.note(format!(
        "`lockstep dev` on an empty directory: three nodes have acknowledged a write after {:.2} s, at worst {:.2} s",
        median(seconds.clone()),
        worst(&seconds)
    ));

    // The size is that in the packages, which keep the symbols for backtraces.
    let directory = scratch();
    let program = program();
    let stripped = directory.path().join("lockstep");
    let status = Command::new("strip").args(["--strip-debug", "-o"]).arg(&stripped).arg(&program).status()?;
    ensure!(status.success(), "strip failed");
    report.note(format!("the program has {} MiB without debug information", stripped.metadata()?.len() >> 20));
    Ok(())
}
