//! One load at a fixed rate.

use super::bottleneck::Limit;
use super::limits::{BACKLOG_MAX, CALL_TIMEOUT, SIGNING_INTERVAL};
use super::workload::Workload;
use crate::args::Bench;
use crate::progress;
use crate::sandbox::Stop;
use anyhow::{Context as _, Result};
use load_generator::generator::{Bounds, Outcome, Pace, Run};
use serde::Serialize;
use std::convert::Infallible;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The result of a trial. The figures are those of the successful calls, and `None` without any.
#[derive(Clone, Serialize)]
pub struct Trial {
    pub rate: u32,
    pub calls: u64,
    pub seconds: f64,
    pub p50_ms: Option<f64>,
    pub p99_ms: Option<f64>,
    pub max_ms: Option<f64>,
    pub client_busy_percent: u32,
    /// `None` if the trial has held.
    pub limit: Option<Limit>,
}

/// What the trials of a run have in common.
pub struct Runner<'a> {
    pub workload: &'a Workload,
    pub arguments: &'a Bench,
    pub time: Duration,
    pub stop: Stop,
}

impl Runner<'_> {
    pub async fn run(&self, rate: u32) -> Result<Trial> {
        let outcome = self.generate(rate).await?;
        Ok(Trial {
            rate,
            calls: outcome.latencies.count(),
            seconds: outcome.elapsed.as_millis() as f64 / 1e3,
            p50_ms: outcome.latencies.percentile_ms(50),
            p99_ms: outcome.latencies.percentile_ms(99),
            max_ms: outcome.latencies.percentile_ms(100),
            client_busy_percent: (outcome.busy_share * 100.0).round() as u32,
            limit: Limit::of(&outcome, self.arguments.p99_ms.into()),
        })
    }

    async fn generate(&self, rate: u32) -> Result<Outcome> {
        let backlog_max = BACKLOG_MAX.max(Duration::from_millis(self.arguments.p99_ms.into()));
        let bounds = Bounds { connections: self.arguments.connections, call_timeout: CALL_TIMEOUT, backlog_max };
        let run = Run::new(self.workload.sign().await?, bounds);

        let mut generating = std::pin::pin!(run.clone().generate(Pace::Rate(rate), self.time));
        let interruption = tokio::select! {
            outcome = &mut generating => return outcome,
            () = self.stop.requested() => Ok(()),
            Err(error) = self.keep_signing(&run) => Err(error),
            never = self.show_progress(rate) => match never {},
        };

        // A write that is still on its way would create its parameter again after the clean-up.
        run.stop();
        interruption.and(generating.await)
    }

    async fn keep_signing(&self, run: &Run) -> Result<Infallible> {
        loop {
            sleep(SIGNING_INTERVAL).await;
            run.renew(self.workload.sign().await.context("failed to renew the signatures")?);
        }
    }

    async fn show_progress(&self, rate: u32) -> Infallible {
        let bar = progress::seconds("Measuring", self.time.as_secs());
        bar.set_message(format!("{rate} calls a second"));
        let begun = Instant::now();
        loop {
            sleep(Duration::from_secs(1)).await;
            bar.set_position(begun.elapsed().min(self.time).as_secs());
        }
    }
}
