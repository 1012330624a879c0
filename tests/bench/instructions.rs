//! Instructions that one node executes per call, counted by valgrind's callgrind. On a busy machine they vary by a few
//! percent, while a throughput varies by a third. valgrind has no SHA instructions, so about 40,000 instructions of a
//! signed call are SHA-256 in software.

use crate::cost::Servers;
use crate::echo::{Echo, Kind};
use crate::encrypt;
use crate::h2load::{Request, Until};
use crate::parameters;
use crate::report::Report;
use anyhow::{Context, Result, ensure};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tests::{Cluster, NodeOptions, Options, scratch, tool, until_async};

/// Calls that fill caches before the measurement.
const WARM_UP: Until = Until::Calls(400);
const CALLS: usize = 300;
/// The symbol, as callgrind prints it, of the function that records a call's CloudWatch metrics.
const METRICS_SYMBOL: &str = "for cloudwatch::service::CloudWatch>::measure";
/// The function that seals a block of the audit trail. It runs about once a minute, and so in only some measurements.
/// Its instructions are subtracted.
const SEAL_BLOCK_SYMBOL: &str = "trail::archive::Archive::seal";
/// The functions that count the bytes of accounts: in apply, and in the dry run.
const COUNTING_SYMBOLS: [&str; 2] = ["stored_bytes::update", "stored_bytes::is_limited"];
/// Timeout for callgrind to write its counts.
const DUMP_TIMEOUT: Duration = Duration::from_secs(60);

/// Counts the instructions of Encrypt, PutParameter and GetParameter, and of the bare echoes.
pub(crate) async fn per_call(report: &mut Report) -> Result<()> {
    for kind in [Kind::Grpc, Kind::Json] {
        let directory = scratch();
        let echo = Echo::start(kind, &command(directory.path())?)?;
        let (thousands, _) = count(&echo.servers(), echo.pid(), directory.path(), &echo.request()).await?;
        report.instructions(kind.name(), thousands);
    }

    let directory = scratch();
    let node = NodeOptions { wrapper: command(directory.path())?, ..NodeOptions::default() };
    let cluster = Cluster::start_with(Options { nodes: 1, each: vec![node], ..Options::default() })?;
    let servers = Servers::of(&cluster);
    let pid = cluster.pids()[0];
    let endpoint = &cluster.zones()[0].endpoint;
    let key = encrypt::make_key(&cluster).await?;

    // GetParameter reads the parameter that was written before.
    for (what, service, target, request) in [
        (encrypt::GRPC, "kms", None, Request::grpc(endpoint, encrypt::PATH, &encrypt::message(&key))),
        (encrypt::JSON, "kms", Some(encrypt::TARGET), Request::json(endpoint, &encrypt::json(&key))),
        (parameters::PUT, "ssm", None, Request::grpc(endpoint, parameters::PUT_PATH, &parameters::put_request(0))),
        (parameters::GET, "ssm", None, Request::grpc(endpoint, parameters::GET_PATH, &parameters::get_request(0))),
    ] {
        let request = request.signed(&cluster, service, target);
        let (thousands, counts) = count(&servers, pid, directory.path(), &request).await?;
        report.instructions(what, thousands);
        if what == encrypt::GRPC {
            let metrics = inclusive(&counts, METRICS_SYMBOL)? / CALLS as f64;
            ensure!(metrics > 0.0, "{METRICS_SYMBOL} did not run");
            report.note(format!("the metrics of CloudWatch take {metrics:.0} instructions of each call"));
        }
    }
    Ok(())
}

/// Finds the share of PutParameter's instructions that count bytes. It is the cheapest write, and replaces two rows that it has not read.
pub(crate) async fn counting(report: &mut Report) -> Result<()> {
    let directory = scratch();
    let node = NodeOptions { wrapper: command(directory.path())?, ..NodeOptions::default() };
    let cluster = Cluster::start_with(Options { nodes: 1, each: vec![node], ..Options::default() })?;
    let request = Request::grpc(&cluster.zones()[0].endpoint, parameters::PUT_PATH, &parameters::put_request(0));
    let request = request.signed(&cluster, "ssm", None);
    let (thousands, counts) = count(&Servers::of(&cluster), cluster.pids()[0], directory.path(), &request).await?;

    let mut counting = 0.0;
    for symbol in COUNTING_SYMBOLS {
        let instructions = inclusive(&counts, symbol)?;
        ensure!(instructions > 0.0, "{symbol} did not run");
        counting += instructions / CALLS as f64;
    }
    let percent = 100.0 * counting / (thousands * 1e3);
    report.note(format!("counting bytes takes {counting:.0} instructions of each PutParameter: {percent:.1} %"));
    Ok(())
}

/// Returns the words before a command line that let callgrind count its instructions. Counting starts only on request.
fn command(directory: &Path) -> Result<Vec<String>> {
    let valgrind = tool("valgrind")?.display().to_string();
    let file = format!("--callgrind-out-file={}", directory.join("counts").display());
    let words = [&valgrind, "--tool=callgrind", "--instr-atstart=no", "--fair-sched=yes", &file, &pipes(directory)];
    Ok(words.map(str::to_owned).to_vec())
}

/// Returns the instructions of a process per call, in thousands, and callgrind's file. An idle period of the same
/// length is subtracted, because background work grows with the time that the calls take.
async fn count(servers: &Servers, pid: u32, directory: &Path, request: &Request) -> Result<(f64, PathBuf)> {
    servers.cost(request.send(WARM_UP)).await?;

    let load = async {
        let begun = Instant::now();
        Ok((request.send(Until::Calls(CALLS)).await?, begun.elapsed()))
    };
    let busy = count_during(pid, directory, load).await?;
    let (calls, took) = busy.result;

    let pause = async {
        tokio::time::sleep(took).await;
        Ok(())
    };
    let idle = count_during(pid, directory, pause).await?;
    let thousands_per_call = (busy.instructions - idle.instructions) / 1e3 / calls as f64;
    Ok((thousands_per_call, busy.callgrind_file))
}

/// The result of a load, and what callgrind counted during it.
struct Profile<T> {
    result: T,
    instructions: f64,
    callgrind_file: PathBuf,
}

/// Counts the instructions that the process executes during `load`.
/// The instructions of [`SEAL_BLOCK_SYMBOL`] are excluded.
async fn count_during<T>(pid: u32, directory: &Path, load: impl Future<Output = Result<T>>) -> Result<Profile<T>> {
    monitor(pid, directory, &["zero"]).await?;
    monitor(pid, directory, &["instrumentation", "on"]).await?;
    let result = load.await?;
    monitor(pid, directory, &["instrumentation", "off"]).await?;

    // Each dump is a new file. Wait until it is complete.
    let before = dumps(directory)?;
    monitor(pid, directory, &["dump"]).await?;
    let total = || async {
        let new = dumps(directory).ok()?.into_iter().find(|dump| !before.contains(dump))?;
        Some((total(&new)?, new))
    };
    let (total, counts) = until_async("callgrind writes its counts", DUMP_TIMEOUT, total).await?;
    let instructions = total - inclusive(&counts, SEAL_BLOCK_SYMBOL)?;
    Ok(Profile { result, instructions, callgrind_file: counts })
}

/// Returns the instructions of a function and of what it calls: 0 if it did not run.
fn inclusive(counts: &Path, function: &str) -> Result<f64> {
    let mut annotate = std::process::Command::new(tool("callgrind_annotate")?);
    let output = annotate.args(["--inclusive=yes", "--threshold=100"]).arg(counts).output()?;
    let lines = String::from_utf8_lossy(&output.stdout);
    // Lines are sorted by cost, so the first match is the largest. A line begins like `1,234 (5.6%)`.
    let Some(line) = lines.lines().find(|line| line.contains(function)) else { return Ok(0.0) };
    let number: String = line.chars().take_while(|letter| *letter != '(').filter(char::is_ascii_digit).collect();
    Ok(number.parse()?)
}

/// Returns the sum in callgrind's file; `None` while callgrind still writes it.
pub(crate) fn total(counts: &Path) -> Option<f64> {
    let counts = std::fs::read_to_string(counts).ok()?;
    counts.lines().find_map(|line| line.strip_prefix("totals: ")?.trim().parse().ok())
}

fn dumps(directory: &Path) -> Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(directory)?.collect::<std::io::Result<Vec<_>>>()?;
    Ok(entries.into_iter().map(|entry| entry.path()).collect())
}

/// Returns the option that puts valgrind's pipes into a directory that is deleted later. A killed process does not delete its pipes.
fn pipes(directory: &Path) -> String {
    format!("--vgdb-prefix={}", directory.join("vgdb").display())
}

/// Sends a command to callgrind.
async fn monitor(pid: u32, directory: &Path, words: &[&str]) -> Result<()> {
    let mut vgdb = tokio::process::Command::new(tool("vgdb")?);
    let output = vgdb
        .arg(format!("--pid={pid}"))
        .arg(pipes(directory))
        .args(words)
        .output()
        .await
        .context("vgdb cannot be started")?;
    ensure!(output.status.success(), "vgdb {words:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}
