//! A node is killed, and its streams resume at the other two, at default rates and limits.
//!
//! Each stream has its own connection. All connections come from one address, as those of a load balancer do.

use super::fleet::{self, Fleet};
use super::system::{System, Watched};
use crate::connection::{Call, Connection};
use crate::flood::SETTLE;
use crate::report::{Report, progress};
use anyhow::{Result, ensure};
use rustix::process::{Resource, getrlimit};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};
use tests::Options;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsConnector;

/// The pause of each other caller. Together they stay below the default rate of GetParameter.
const PAUSE: Duration = Duration::from_millis(100);
/// A slower call counts as failed. The Rust client gives up an attempt after this time.
const CALL_TIMEOUT: Duration = Duration::from_secs(4);
/// The open files that a process needs beside the connections of the streams.
const SPARE_FILES: usize = 2_000;

const HEAD: &str = "| streams with a connection each | idle, % of a core | KiB a stream | all resumed after, s | errors of streams | \
                    other calls | failed | slowest, ms |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |";

/// How another caller connects.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Connects {
    /// Before the kill, and again after a failure.
    Once,
    /// So it competes with the streams for connections, too.
    ForEachCall,
}

/// A call of another caller.
struct Attempt {
    took: Duration,
    outcome: Result<()>,
}

/// The clients know the nodes, and use no TLS.
pub(crate) async fn after_kill(report: &mut Report) -> Result<()> {
    let system = System::start(Watched::Parameters, 1, with_rates()).await?;
    measure(report, system, "direct").await
}

/// The clients know only HAProxy, which passes their TLS through.
pub(crate) async fn after_kill_behind_haproxy(report: &mut Report) -> Result<()> {
    let system = System::start_behind_balancer(fleet::size(report), with_rates()).await?;
    measure(report, system, "with TLS through HAProxy").await
}

fn with_rates() -> Options {
    Options { request_rates: true, ..Options::default() }
}

/// Measures the time from the kill until every stream has a change that was written after it.
async fn measure(report: &mut Report, mut system: System, label: &str) -> Result<()> {
    let size = fleet::size(report);
    let files = (size + SPARE_FILES) as u64;
    let files_max = getrlimit(Resource::Nofile).maximum.unwrap_or(u64::MAX);
    ensure!(files_max >= files, "{size} connections need a hard limit of {files} open files, and it is {files_max}");

    let survivors = system.other_nodes();
    let empty_kib = system.follower_kib()?;
    let mut links = Vec::new();
    for stream in 0..size {
        links.push(system.connect(Some(survivors[stream % 2])).await?);
    }
    system.set_weight_of_other_nodes(0)?;
    let opening_since = Instant::now();
    let mut fleet = Fleet::open(&links, vec![0; size]).await?;
    progress(&format!("opening the streams took {:.1?}", opening_since.elapsed()));
    system.set_weight_of_other_nodes(1)?;
    fleet.deliver(&system, 0).await?;

    sleep(SETTLE).await;
    let idle_percent = system.idle_percent().await?;
    let stream_kib = (system.follower_kib()? - empty_kib) / size as f64;
    // A client that the follower rejects goes to its other node without an error.
    let held = system.follower_files()?;
    ensure!(held >= size, "the follower has only {held} open files for {size} connections");

    progress(&format!("the streams are open: {stream_kib:.1} KiB each, {idle_percent:.1} % of a core"));

    // The other callers end when this is dropped, also after an error.
    let running = Arc::new(());
    let mut callers = JoinSet::new();
    for connects in [Connects::Once, Connects::ForEachCall] {
        start_callers(&mut callers, &system, connects, &running)?;
    }
    sleep(SETTLE).await;

    fleet.outages = Some(0);
    let killed_at = Instant::now();
    system.kill_follower()?;
    let resumed = fleet.deliver(&system, 0).await;
    let seconds = killed_at.elapsed().as_secs_f64();
    if let Some(note) = system.balancer_note()? {
        progress(&note);
    }
    resumed?;
    progress(&format!("the streams have resumed after {seconds:.1} s"));

    // A change that a resumed stream repeats would arrive before this one.
    sleep(SETTLE).await;
    fleet.deliver(&system, 0).await?;

    drop(running);
    let calls = summarize(callers).await;
    let errors = fleet.outages.unwrap_or_default();
    fleet.close().await?;

    let streams = format!("{idle_percent:.1} | {stream_kib:.1} | {seconds:.1} | {errors}");
    report.line(HEAD, format!("| {size}, {label} | {streams} | {calls} |"));
    Ok(())
}

/// Starts callers of two accounts at each surviving node.
fn start_callers(
    callers: &mut JoinSet<Vec<Attempt>>,
    system: &System,
    connects: Connects,
    running: &Arc<()>,
) -> Result<()> {
    for node in system.other_nodes() {
        for call in [system.read_at(node)?, system.call_of_other_account(node)?] {
            // In the runtime of the streams, a call would wait for their clients, and not for the node.
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            let calls = call_until(call, system.tls()?, connects, Arc::downgrade(running));
            callers.spawn_blocking(move || runtime.block_on(calls));
        }
    }
    Ok(())
}

/// Repeats a call without retries.
async fn call_until(call: Call, tls: Option<TlsConnector>, connects: Connects, running: Weak<()>) -> Vec<Attempt> {
    let mut attempts = Vec::new();
    let mut kept: Option<Connection> = None;
    while running.strong_count() > 0 {
        let begun = Instant::now();
        let send = async {
            let mut connection = match kept.take() {
                Some(connection) => connection,
                None => Connection::open(&call, tls.as_ref()).await?,
            };
            connection.send(&call).await?;
            kept = (connects == Connects::Once).then_some(connection);
            anyhow::Ok(())
        };
        let outcome = timeout(CALL_TIMEOUT, send).await.unwrap_or_else(|elapsed| Err(elapsed.into()));
        attempts.push(Attempt { took: begun.elapsed(), outcome });
        sleep(PAUSE).await;
    }
    attempts
}

/// Returns the cells about the other callers.
async fn summarize(callers: JoinSet<Vec<Attempt>>) -> String {
    let attempts: Vec<Attempt> = callers.join_all().await.into_iter().flatten().collect();
    let errors: Vec<_> = attempts.iter().filter_map(|attempt| attempt.outcome.as_ref().err()).collect();
    if let Some(error) = errors.first() {
        progress(&format!("a failed call: {error:#}"));
    }
    let slowest = attempts.iter().map(|attempt| attempt.took).max().unwrap_or_default();
    format!("{} | {} | {}", attempts.len(), errors.len(), slowest.as_millis())
}
