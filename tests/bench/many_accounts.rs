//! The headline's mix by 1,000 accounts, against the same number of secrets and parameters in four.

use crate::cost::{Servers, memory_mib};
use crate::generator::Pace;
use crate::mix::{LockstepMix, Size};
use crate::report::{Report, median, progress, worst};
use anyhow::Result;
use std::time::Duration;
use tests::Options;

const FEW: Size = Size { tenants: 4, names: 250 };
const MANY: Size = Size { tenants: 1_000, names: 1 };
const SATURATING: Pace = Pace::Callers(16);
const WARM_UP: Duration = Duration::from_secs(10);
/// Nodes record the usage metrics of all accounts at this interval. A shorter round could miss that cost.
const ROUND: Duration = Duration::from_secs(30);

const HEAD: &str = "\
| accounts | calls/s | p99, ms | CPU, µs | peak memory of a node, MiB |
| ---: | ---: | ---: | ---: | ---: |";

/// One cluster runs after the other, so that the periodic work of one does not slow the other.
pub(crate) async fn against_four(report: &mut Report) -> Result<()> {
    let few = measure(report, FEW).await?;
    let many = measure(report, MANY).await?;
    report.note(format!("1,000 accounts reach {:.2} of the rate of four.", many / few));
    Ok(())
}

/// Reports one size, and returns its rate.
async fn measure(report: &mut Report, size: Size) -> Result<f64> {
    progress(&format!("creating {} accounts", size.tenants));
    let mix = LockstepMix::start_with(size, Options::default()).await?;
    let servers = Servers::of(&mix.cluster);
    let load = mix.load()?;
    load.run(SATURATING, WARM_UP).await?;

    let round_count = if report.is_quick() { 1 } else { 3 };
    let before = servers.processor_seconds()?;
    let mut rounds = Vec::new();
    for _ in 0..round_count {
        rounds.push(load.run(SATURATING, ROUND).await?);
    }

    let calls: u64 = rounds.iter().map(|round| round.calls).sum();
    let cpu_us = (servers.processor_seconds()? - before) * 1e6 / calls as f64;
    let rate = median(rounds.iter().map(|round| round.rate).collect());
    let p99_ms = median(rounds.iter().map(|round| round.p99_ms).collect());
    let peaks = mix.cluster.pids().into_iter().map(|pid| memory_mib(pid, "VmHWM:")).collect::<Result<Vec<_>>>()?;
    report.line(HEAD, format!("| {} | {rate:.0} | {p99_ms:.1} | {cpu_us:.0} | {:.0} |", size.tenants, worst(&peaks)));
    Ok(rate)
}
