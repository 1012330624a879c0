//! What open streams cost their node and other callers, and how soon they get a change. Request rates are off.

use super::fleet::{self, Fleet, Latency};
use super::system::{HEARTBEAT_INTERVAL, System, Watched};
use crate::flood::{SETTLE, p99_ms};
use crate::generator::Pace;
use crate::report::{Report, percentile, progress};
use anyhow::Result;
use tests::Options;
use tokio::time::sleep;

const STREAMS_PER_CONNECTION: usize = 20;
const WRITERS: Pace = Pace::Callers(8);
/// One application in this many gets a change of its own.
const SAMPLE_STEP: usize = 20;
/// The number of changes that go to all streams.
const BROADCASTS: usize = 7;

const COST_HEAD: &str = "| streams | idle, % of a core | KiB a stream | writes/s | without streams | ratio | p99 of a read, ms | \
                         without streams | ratio |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |";
const LATENCY_HEAD: &str = "| streams | ms since the write's | one watcher, p50 | p99 | last of all watchers, median | worst |\n\
                            | --- | --- | ---: | ---: | ---: | ---: |";

/// Eight writers of other names at the leader, and one reader at the node of the streams.
#[derive(Debug, Clone, Copy)]
struct Calls {
    write_rate: f64,
    read_p99_ms: f64,
}

/// Measures streams that each follow a name of their own, and then streams that all follow one.
pub(crate) async fn at_one_node(report: &mut Report, watched: Watched) -> Result<()> {
    let size = fleet::size(report);
    let system = System::start(watched, size, Options::default()).await?;
    let mut links = Vec::new();
    for _ in 0..size / STREAMS_PER_CONNECTION {
        let link = system.connect(None).await?;
        link.establish().await?;
        links.push(link);
    }

    // Memory comes first, because streams would reuse what a load has freed.
    sleep(SETTLE).await;
    let connected_kib = system.follower_kib()?;
    let mut separate = Fleet::open(&links, (0..size).collect()).await?;
    sleep(SETTLE).await;
    let idle_percent = system.idle_percent().await?;
    let stream_kib = (system.follower_kib()? - connected_kib) / size as f64;

    let mut to_one = Vec::new();
    for application in (0..size).step_by(SAMPLE_STEP) {
        to_one.push(separate.deliver(&system, application).await?);
    }

    // The round without streams lies between two with them, so that a growing store favours neither side.
    system.unrelated_writes()?.run(WRITERS, SETTLE).await?;
    let before = measure_calls(&system).await?;
    separate.close().await?;
    sleep(SETTLE).await;
    let without = measure_calls(&system).await?;
    let mut together = Fleet::open(&links, vec![0; size]).await?;
    let after = measure_calls(&system).await?;
    progress(&format!("a name each: {before:.1?}, no streams: {without:.1?}, one name: {after:.1?}"));

    let mut to_all = Vec::new();
    for _ in 0..BROADCASTS {
        to_all.push(together.deliver(&system, 0).await?);
    }
    together.close().await?;

    let label = format!("{size}, {}", watched.label());
    let calls = compare_calls([before, after], without);
    report.line(COST_HEAD, format!("| {label} | {idle_percent:.1} | {stream_kib:.1} | {calls} |"));
    let cells = |figure| format!("{} | {}", percentiles(&to_one, figure), percentiles(&to_all, figure));
    report.line(LATENCY_HEAD, format!("| {label} | request | {} |", cells(|latency| latency.since_request_ms)));
    report.line(LATENCY_HEAD, format!("| {label} | response | {} |", cells(|latency| latency.since_response_ms)));
    system.check_same_leader().await
}

async fn measure_calls(system: &System) -> Result<Calls> {
    let writes = system.unrelated_writes()?;
    let read = system.read_at(system.follower())?;
    let (written, read_p99_ms) =
        tokio::try_join!(writes.run(WRITERS, SETTLE + HEARTBEAT_INTERVAL), p99_ms(&read, HEARTBEAT_INTERVAL))?;
    Ok(Calls { write_rate: written.rate, read_p99_ms })
}

/// Returns the cells that compare the mean of two rounds with the round without streams.
fn compare_calls([first, second]: [Calls; 2], without: Calls) -> String {
    let rate = f64::midpoint(first.write_rate, second.write_rate);
    let p99 = f64::midpoint(first.read_p99_ms, second.read_p99_ms);
    let Calls { write_rate, read_p99_ms } = without;
    format!(
        "{rate:.0} | {write_rate:.0} | {:.2} | {p99:.1} | {read_p99_ms:.1} | {:.2}",
        rate / write_rate,
        p99 / read_p99_ms
    )
}

/// Returns the cells of the median and the p99. Of fewer than a hundred figures, that is the worst.
fn percentiles(latencies: &[Latency], figure: fn(&Latency) -> f64) -> String {
    let figures: Vec<f64> = latencies.iter().map(figure).collect();
    format!("{:.2} | {:.2}", percentile(figures.clone(), 50), percentile(figures, 99))
}
