//! The time of the first start of `lockstep dev`.

use crate::failover::put;
use crate::report::{Report, median};
use crate::size::SCALE_HEAD;
use anyhow::Result;
use std::time::Instant;
use tests::Dev;

/// Measures the first start.
pub(crate) async fn first(report: &mut Report) -> Result<()> {
    let mut seconds = Vec::new();
    for _ in 0..report.rounds() {
        let begun = Instant::now();
        let dev = Dev::start()?;
        put(dev.client()?).await?;
        seconds.push(begun.elapsed().as_secs_f64());
    }

    let seconds = median(seconds);
    report
        .line(SCALE_HEAD, format!("| `lockstep dev` on an empty directory | first write after, s | {seconds:.2} | |"));
    Ok(())
}
