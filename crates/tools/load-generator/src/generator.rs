//! A load generator that cycles through prepared calls and times each of them. h2load has only one body and one set of headers.

use crate::Latencies;
use crate::connection::{Call, Connection};
use crate::limits::{DELAY_SAMPLE_INTERVAL, OPENED_AT_ONCE, OVERRUN_MAX, POOL_CONNECTIONS};
use anyhow::{Context as _, Result, bail};
use futures::{StreamExt as _, TryStreamExt as _};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::TlsConnector;

/// Calls to one or more servers.
#[derive(Clone)]
pub struct Load {
    calls_by_server: Vec<Arc<[Call]>>,
    tls: Option<TlsConnector>,
}

/// When calls are sent.
#[derive(Clone, Copy)]
pub enum Pace {
    /// A closed loop: each server has this many callers, which wait for each response.
    Callers(usize),
    /// An open loop of this many calls a second, in equal shares to the servers. No call is skipped, and latency counts
    /// from the time at which a call was due. So a stall shows in every call that it delays (no coordinated omission).
    Rate(u32),
}

/// The limits of a run.
#[derive(Clone, Copy)]
pub struct Bounds {
    /// The most connections to each server at a fixed rate.
    pub connections: u32,
    /// Timeout for a response, and for a new connection.
    pub call_timeout: Duration,
    /// The run ends when a response arrives this long after its call was due.
    pub backlog_max: Duration,
}

/// The figures of the successful calls.
#[derive(Clone, Copy)]
pub struct Measured {
    /// Their number.
    pub calls: u64,
    /// Responses per second, from the start to the last response.
    pub rate: f64,
    /// The median latency.
    pub p50_ms: f64,
    /// The 99th percentile of the latency.
    pub p99_ms: f64,
}

/// Why a run has ended before its time.
pub enum EarlyEnd {
    /// See [`Run::stop`].
    Stopped,
    /// See [`Bounds::backlog_max`].
    Backlog,
    /// The first failed call or connection. The error of a server is a [`Rejected`](crate::connection::Rejected).
    Failed(anyhow::Error),
}

/// All that a run has observed.
#[derive(Default)]
pub struct Outcome {
    /// `None` if every call was made.
    pub early_end: Option<EarlyEnd>,
    /// From the time at which a call was due to its successful response.
    pub latencies: Latencies,
    /// From the time at which it was sent.
    pub response_times: Latencies,
    /// How late the generator's own timers were. Only measured at a fixed rate.
    pub own_delays: Latencies,
    /// The part of the time in which the generator's thread had work, from 0 to 1.
    pub busy_share: f64,
    /// The number of connections to all servers.
    pub connections: usize,
    /// From the start to the last successful response.
    pub elapsed: Duration,
}

impl Outcome {
    /// `None` if no call has succeeded.
    pub fn measured(&self) -> Option<Measured> {
        let calls = self.latencies.count();
        Some(Measured {
            calls,
            rate: calls as f64 / self.elapsed.as_secs_f64(),
            p50_ms: self.latencies.percentile_ms(50)?,
            p99_ms: self.latencies.percentile_ms(99)?,
        })
    }
}

impl Load {
    /// Each server gets its calls in this order.
    pub fn new(calls: Vec<Call>) -> Self {
        let mut by_server = BTreeMap::<_, Vec<Call>>::new();
        for call in calls {
            by_server.entry(call.server.clone()).or_default().push(call);
        }
        Self { calls_by_server: by_server.into_values().map(Arc::from).collect(), tls: None }
    }

    /// Sets the client for `https` endpoints.
    pub fn over_tls(self, tls: TlsConnector) -> Self {
        Self { tls: Some(tls), ..self }
    }

    /// Sends each call once, one at a time.
    pub async fn send_once(&self) -> Result<()> {
        for calls in &self.calls_by_server {
            let mut connection = Connection::open(&calls[0], self.tls.as_ref()).await?;
            for call in calls.iter() {
                connection.send(call).await?;
            }
        }
        Ok(())
    }

    /// Opens new connections, and then sends the calls in turn for `time`. A failed call fails the load.
    pub async fn run(&self, pace: Pace, time: Duration) -> Result<Measured> {
        let bounds = Bounds { connections: POOL_CONNECTIONS, call_timeout: OVERRUN_MAX, backlog_max: OVERRUN_MAX };
        let outcome = Run::new(self.clone(), bounds).generate(pace, time).await?;
        match outcome.early_end {
            None => outcome.measured().context("a load made no call"),
            Some(EarlyEnd::Failed(error)) => Err(error),
            Some(EarlyEnd::Backlog | EarlyEnd::Stopped) => bail!("a load timed out"),
        }
    }
}

/// One run of a load. Its clones can stop it, and renew its calls.
#[derive(Clone)]
pub struct Run {
    bounds: Bounds,
    state: Arc<Mutex<State>>,
}

struct State {
    load: Load,
    /// The number of calls that the callers of each server have taken.
    turns: Vec<u32>,
    outcome: Outcome,
}

impl Run {
    /// Prepares a run.
    pub fn new(load: Load, bounds: Bounds) -> Self {
        let turns = vec![0; load.calls_by_server.len()];
        Self { bounds, state: Arc::new(Mutex::new(State { load, turns, outcome: Outcome::default() })) }
    }

    /// Opens new connections, and then sends the calls in turn for `time`. Returns when every call has its response or has timed out.
    ///
    /// # Errors
    /// If the generator's thread fails. A failed call is part of the outcome.
    pub async fn generate(self, pace: Pace, time: Duration) -> Result<Outcome> {
        // One thread, like h2load. A runtime with workers would take more processor time from the servers.
        let thread = move || -> Result<Outcome> {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            match runtime.block_on(self.connect_callers(pace)) {
                Ok(callers) => runtime.block_on(self.drive(callers, pace, time)),
                Err(error) => self.end(EarlyEnd::Failed(error)),
            }
            Ok(std::mem::take(&mut self.state().outcome))
        };
        tokio::task::spawn_blocking(thread).await?
    }

    /// Sends no further calls.
    pub fn stop(&self) {
        self.end(EarlyEnd::Stopped);
    }

    /// Replaces the calls without a pause, as before their signatures expire.
    ///
    /// # Panics
    /// If the load has another number of servers.
    pub fn renew(&self, load: Load) {
        assert_eq!(load.calls_by_server.len(), self.state().turns.len());
        // It is dropped after the lock is released, so that no call waits for that.
        let _previous = std::mem::replace(&mut self.state().load, load);
    }

    async fn connect_callers(&self, pace: Pace) -> Result<Vec<Caller>> {
        let connections = match pace {
            Pace::Callers(callers) => callers,
            // At a very low rate, a server would close the connections that wait for their first call.
            Pace::Rate(rate) => self.bounds.connections.min(rate) as usize,
        };
        let servers = self.state().turns.len();
        let openings = (0..servers * connections).map(|number| async move {
            let server = number / connections;
            self.connect(server).await.map(|connection| Caller { run: self.clone(), connection, server })
        });
        futures::stream::iter(openings).buffered(OPENED_AT_ONCE).try_collect().await
    }

    async fn connect(&self, server: usize) -> Result<Connection> {
        let load = self.state().load.clone();
        let call = &load.calls_by_server[server][0];
        let opened = self.with_timeout(Connection::open(call, load.tls.as_ref())).await;
        opened.with_context(|| format!("failed to connect to {}", call.server))
    }

    async fn with_timeout<T>(&self, exchange: impl Future<Output = Result<T>>) -> Result<T> {
        let limit = self.bounds.call_timeout;
        timeout(limit, exchange).await.ok().with_context(|| format!("no response within {limit:?}"))?
    }

    async fn drive(&self, callers: Vec<Caller>, pace: Pace, time: Duration) {
        let metrics = tokio::runtime::Handle::current().metrics();
        let busy_before = metrics.worker_total_busy_duration(0);
        let connections = callers.len();
        let servers = self.state().turns.len() as u32;
        let schedule = Schedule { pace, servers, begun: Instant::now(), time };

        let tasks: JoinSet<_> = callers.into_iter().map(|caller| caller.run(schedule)).collect();
        tokio::select! {
            biased;
            () = self.sample_own_delays(), if matches!(pace, Pace::Rate(_)) => {}
            _ = tasks.join_all() => {}
        }

        let busy = metrics.worker_total_busy_duration(0) - busy_before;
        let mut state = self.state();
        state.outcome.busy_share = busy.div_duration_f64(schedule.begun.elapsed()).min(1.0);
        state.outcome.connections = connections;
    }

    /// Never returns. No sample is skipped, so a stall of this process weighs as much here as in the latencies.
    async fn sample_own_delays(&self) {
        let mut due = Instant::now();
        loop {
            due += DELAY_SAMPLE_INTERVAL;
            wait_until(due).await;
            self.state().outcome.own_delays.record(due.elapsed());
        }
    }

    /// Keeps the first reason, except that nothing hides a failure.
    fn end(&self, reason: EarlyEnd) {
        let mut state = self.state();
        let early_end = &mut state.outcome.early_end;
        let is_first_failure = matches!(reason, EarlyEnd::Failed(_)) && !matches!(early_end, Some(EarlyEnd::Failed(_)));
        if early_end.is_none() || is_first_failure {
            *early_end = Some(reason);
        }
    }

    fn take_turn(&self, server: usize) -> u32 {
        let mut state = self.state();
        state.turns[server] += 1;
        state.turns[server] - 1
    }

    /// Returns the current calls of a server, or `None` if the run has ended.
    fn calls_of(&self, server: usize) -> Option<Arc<[Call]>> {
        let state = self.state();
        state.outcome.early_end.is_none().then(|| Arc::clone(&state.load.calls_by_server[server]))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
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
    run: Run,
    connection: Connection,
    server: usize,
}

impl Caller {
    async fn run(mut self, schedule: Schedule) {
        loop {
            let turn = self.run.take_turn(self.server);
            let Some(due) = schedule.due(self.server as u32, turn) else { return };
            wait_until(due).await;
            let Some(calls) = self.run.calls_of(self.server) else { return };

            let sent = Instant::now();
            if let Err(error) = self.send(&calls[turn as usize % calls.len()]).await {
                self.run.end(EarlyEnd::Failed(error));
                return;
            }
            self.record(schedule, due, sent);
        }
    }

    async fn send(&mut self, call: &Call) -> Result<()> {
        // Proxies close a connection after a number of requests.
        if self.run.with_timeout(self.connection.ready()).await.is_err() {
            self.connection = self.run.connect(self.server).await?;
        }
        let response = self.run.with_timeout(self.connection.send(call)).await;
        response.with_context(|| format!("{} failed at {}", call.operation(), call.server))
    }

    fn record(&self, schedule: Schedule, due: Instant, sent: Instant) {
        let now = Instant::now();
        if now - due > self.run.bounds.backlog_max {
            self.run.end(EarlyEnd::Backlog);
        }

        let mut state = self.run.state();
        state.outcome.latencies.record(now - due);
        state.outcome.response_times.record(now - sent);
        state.outcome.elapsed = now - schedule.begun;
    }
}

/// Tokio's timers round up to a millisecond, even for a time that has just passed.
async fn wait_until(due: Instant) {
    if due > Instant::now() {
        sleep_until(due).await;
    }
}
