//! A load generator that cycles through prepared calls and times each of them. h2load has only one body and one set of headers.

use crate::connection::{Call, Connection};
use crate::report::percentile;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::TlsConnector;

/// Connections to each server at a fixed rate. If all are busy, a call waits, and the wait is part of its latency.
const POOL_CONNECTIONS: usize = 64;
/// A load fails if it outlasts its time by this much.
const OVERRUN_MAX: Duration = Duration::from_secs(60);

/// Calls to one or more servers.
#[derive(Clone)]
pub(crate) struct Load {
    calls_by_server: Vec<Arc<[Call]>>,
    tls: Option<TlsConnector>,
}

/// When calls are sent.
#[derive(Clone, Copy)]
pub(crate) enum Pace {
    /// A closed loop: each server has this many callers, which wait for each response.
    Callers(usize),
    /// An open loop of this many calls a second, in equal shares to the servers. No call is skipped, and latency counts
    /// from the time at which a call was due. So a stall shows in every call that it delays (no coordinated omission).
    Rate(u32),
}

/// The result of a load.
#[derive(Clone, Copy)]
pub(crate) struct Measured {
    pub(crate) calls: u64,
    /// Responses per second, from the start to the last response.
    pub(crate) rate: f64,
    pub(crate) p50_ms: f64,
    pub(crate) p99_ms: f64,
}

impl Load {
    pub(crate) fn new(calls: Vec<Call>) -> Self {
        let mut by_address = BTreeMap::<_, Vec<Call>>::new();
        for call in calls {
            by_address.entry(call.address).or_default().push(call);
        }
        Self { calls_by_server: by_address.into_values().map(Arc::from).collect(), tls: None }
    }

    pub(crate) fn over_tls(self, tls: TlsConnector) -> Self {
        Self { tls: Some(tls), ..self }
    }

    /// Sends each call once, one at a time.
    pub(crate) async fn send_once(&self) -> Result<()> {
        for calls in &self.calls_by_server {
            let mut connection = Connection::open(&calls[0], self.tls.as_ref()).await?;
            for call in calls.iter() {
                connection.send(call).await?;
            }
        }
        Ok(())
    }

    /// Opens new connections, and then sends the calls in turn for `time`. A failed call fails the load.
    pub(crate) async fn run(&self, pace: Pace, time: Duration) -> Result<Measured> {
        let load = self.clone();
        let bounded =
            async move { timeout(time + OVERRUN_MAX, load.generate(pace, time)).await.context("a load timed out")? };

        // One thread, like h2load. A runtime with workers would take more processor time from the servers.
        let thread = move || tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(bounded);
        tokio::task::spawn_blocking(thread).await?
    }

    async fn generate(&self, pace: Pace, time: Duration) -> Result<Measured> {
        let connections = match pace {
            Pace::Callers(callers) => callers,
            Pace::Rate(_) => POOL_CONNECTIONS,
        };
        let mut callers = Vec::new();
        for (server, calls) in (0..).zip(&self.calls_by_server) {
            let turns = Arc::new(AtomicU32::new(0));
            for _ in 0..connections {
                let connection = Connection::open(&calls[0], self.tls.as_ref()).await?;
                callers.push(Caller { connection, server, calls: Arc::clone(calls), turns: Arc::clone(&turns) });
            }
        }

        let servers = u32::try_from(self.calls_by_server.len())?;
        let schedule = Schedule { pace, servers, begun: Instant::now(), time };
        let mut tasks: JoinSet<_> = callers.into_iter().map(|caller| caller.run(schedule)).collect();
        let mut latencies = Vec::new();
        while let Some(ended) = tasks.join_next().await {
            latencies.extend(ended??);
        }

        ensure!(!latencies.is_empty(), "a load made no call");
        Ok(Measured {
            calls: latencies.len() as u64,
            rate: latencies.len() as f64 / schedule.begun.elapsed().as_secs_f64(),
            p50_ms: percentile(latencies.clone(), 50),
            p99_ms: percentile(latencies, 99),
        })
    }
}

#[derive(Clone, Copy)]
struct Schedule {
    pace: Pace,
    servers: u32,
    begun: Instant,
    time: Duration,
}

impl Schedule {
    /// Returns when a server's call is due, or `None` if that is after the end.
    fn due(&self, server: u32, turn: u32) -> Option<Instant> {
        let offset = match self.pace {
            Pace::Callers(_) => self.begun.elapsed(),
            Pace::Rate(rate) => Duration::from_secs(1) * (turn * self.servers + server) / rate,
        };
        (offset < self.time).then(|| self.begun + offset)
    }
}

struct Caller {
    connection: Connection,
    server: u32,
    calls: Arc<[Call]>,
    /// The number of calls that the callers of this server have taken.
    turns: Arc<AtomicU32>,
}

impl Caller {
    /// Returns the latency of each call, in milliseconds.
    async fn run(mut self, schedule: Schedule) -> Result<Vec<f64>> {
        let mut latencies = Vec::new();
        loop {
            let turn = self.turns.fetch_add(1, Ordering::Relaxed);
            let Some(due) = schedule.due(self.server, turn) else {
                return Ok(latencies);
            };
            // Tokio's timers round up to a millisecond, even for a time that has just passed.
            if due > Instant::now() {
                sleep_until(due).await;
            }

            self.connection.send(&self.calls[turn as usize % self.calls.len()]).await?;
            latencies.push(due.elapsed().as_secs_f64() * 1e3);
        }
    }
}
