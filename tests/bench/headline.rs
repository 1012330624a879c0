//! The highest fixed rate at which Lockstep and OpenBao serve the mix with a p99 under 50 ms and no failed call.

use crate::cost::Servers;
use crate::generator::{Load, Measured, Pace};
use crate::mix::{LockstepMix, OpenBaoMix};
use crate::report::{Report, progress};
use anyhow::{Context as _, Result};
use std::time::Duration;

const P99_MS_MAX: f64 = 50.0;
/// The number of rates that are tried for each system.
const STEPS: usize = 6;
const TRIAL: Duration = Duration::from_secs(5);
/// A rate is decided by two trials of three, so that one stall of a virtual machine does not mislead the search.
const MAJORITY: usize = 2;
/// A closed loop fills the caches. Its rate is the first one to try.
const WARM_UP: Pace = Pace::Callers(16);

const HEAD: &str = "\
| system | calls/s | p50, ms | p99, ms | CPU, µs | lowest rate missed |
| --- | ---: | ---: | ---: | ---: | ---: |";

/// Searches the rates of both systems in alternating steps.
pub(crate) async fn highest_rates(report: &mut Report) -> Result<()> {
    let lockstep = LockstepMix::start().await?;
    let bao = OpenBaoMix::start().await?;
    let time = if report.is_quick() { report.round_duration() } else { TRIAL };

    let mut ours = Search::start("Lockstep", Servers::of(&lockstep.cluster), &lockstep.load()?, time).await?;
    let mut theirs = Search::start("OpenBao", bao.cluster.servers(), &bao.load()?, time).await?;
    for _ in 0..STEPS {
        // Otherwise the kernel would write the log back during Lockstep's trials.
        bao.cluster.truncate_audit_log()?;
        ours.step(&lockstep.load()?).await;
        theirs.step(&bao.load()?).await;
    }

    let ours = ours.finish(report)?;
    let theirs = theirs.finish(report)?;
    report.note(format!(
        "Lockstep serves {:.1} times the rate of OpenBao.",
        f64::from(ours.rate) / f64::from(theirs.rate)
    ));
    let cores = ours.cpu_us / 1_000.0;
    report.note(format!("Its three nodes together use {cores:.2} cores for each 1,000 calls a second at that rate."));
    Ok(())
}

/// A bisection for one system.
struct Search {
    system: &'static str,
    servers: Servers,
    time: Duration,
    next_rate: u32,
    highest_held: Option<Trial>,
    lowest_missed: Option<u32>,
}

#[derive(Clone, Copy)]
struct Trial {
    rate: u32,
    measured: Measured,
    /// Processor time of all servers per call.
    cpu_us: f64,
}

impl Search {
    async fn start(system: &'static str, servers: Servers, load: &Load, time: Duration) -> Result<Self> {
        let warm_up = load.run(WARM_UP, time).await.with_context(|| format!("failed to warm up {system}"))?;
        Ok(Self { system, servers, time, next_rate: warm_up.rate as u32, highest_held: None, lowest_missed: None })
    }

    /// Tries one rate, and chooses the next.
    async fn step(&mut self, load: &Load) {
        let rate = self.next_rate.max(1).next_multiple_of(10);
        match self.try_rate(load, rate).await {
            Ok(Some(trial)) => self.highest_held = Some(trial),
            Ok(None) => self.lowest_missed = Some(rate),
            Err(error) => {
                progress(&format!("{} at {rate} a second: {error:#}", self.system));
                self.lowest_missed = Some(rate);
            }
        }

        let held = self.highest_held.map_or(0, |trial| trial.rate);
        self.next_rate = self.lowest_missed.map_or(held * 3 / 2, |missed| held.midpoint(missed));
    }

    /// Returns the slower of two trials within the limit, or `None` after two beyond it. A failed call is an error.
    async fn try_rate(&self, load: &Load, rate: u32) -> Result<Option<Trial>> {
        let mut held = Vec::new();
        let mut misses = 0;
        while held.len() < MAJORITY {
            let trial = self.trial(load, rate).await?;
            if trial.measured.p99_ms < P99_MS_MAX {
                held.push(trial);
                continue;
            }

            misses += 1;
            if misses == MAJORITY {
                return Ok(None);
            }
        }
        Ok(held.into_iter().max_by(|a, b| a.measured.p99_ms.total_cmp(&b.measured.p99_ms)))
    }

    async fn trial(&self, load: &Load, rate: u32) -> Result<Trial> {
        let before = self.servers.processor_seconds()?;
        let measured = load.run(Pace::Rate(rate), self.time).await?;
        let cpu_us = (self.servers.processor_seconds()? - before) * 1e6 / measured.calls as f64;

        let Measured { p50_ms, p99_ms, .. } = measured;
        progress(&format!(
            "{} at {rate} a second: p50 {p50_ms:.1} ms, p99 {p99_ms:.1} ms, CPU {cpu_us:.0} µs",
            self.system
        ));
        Ok(Trial { rate, measured, cpu_us })
    }

    /// Reports the highest rate that held, and returns its trial.
    fn finish(self, report: &mut Report) -> Result<Trial> {
        let system = self.system;
        let trial = self.highest_held.with_context(|| format!("{system} missed every rate"))?;
        let Trial { rate, measured: Measured { p50_ms, p99_ms, .. }, cpu_us } = trial;
        let missed = self.lowest_missed.map_or("none".to_owned(), |rate| rate.to_string());
        report.line(HEAD, format!("| {system} | {rate} | {p50_ms:.1} | {p99_ms:.1} | {cpu_us:.0} | {missed} |"));
        Ok(trial)
    }
}
