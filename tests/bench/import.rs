//! `lockstep parameter import` at the default request rates: its time, and its effect on the latency of another account.

use crate::flood::{SETTLE, p99_ms};
use crate::h2load::Request;
use crate::parameters;
use crate::report::{Report, median, progress};
use crate::signed::credentials;
use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use tests::{Cluster, Options, program, scratch};
use tokio::process::Command;

const HEAD: &str = "| import | time, s | p99 of another account alone, ms | beside imports, ms | ratio |\n| --- | ---: | ---: | ---: | ---: |";
const FILE: &str = "settings.env";

/// A row of the command's output.
#[derive(Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    name: String,
    action: String,
}

/// A new account, and a file for it to import. No earlier import has used its request rates.
struct Importer {
    account: String,
    access_key_id: String,
    secret: String,
    region: &'static str,
    home: TempDir,
    size: usize,
}

/// Measures at the leader of three nodes.
pub(crate) async fn time_and_latency(report: &mut Report) -> Result<()> {
    let size = if report.is_quick() { 200 } else { 1_000 };
    let cluster = Cluster::start_with(Options { request_rates: true, ..Options::default() })?;
    let leader = cluster.wait_leader()?;
    let term = cluster.status(leader)?.term;
    let endpoint = &cluster.zones()[leader].endpoint;

    let mut seconds = Vec::new();
    for _ in 0..report.rounds() {
        seconds.push(Importer::create(&cluster, size)?.time_import(endpoint).await?);
    }
    let latencies = compare_latencies(report, &cluster, endpoint, size).await?;
    report.line(HEAD, format!("| {size} SecureStrings | {:.2} | {latencies} |", median(seconds)));

    ensure!(cluster.status(leader)?.term == term, "an import has caused an election");
    Ok(())
}

/// Returns the cells about the reads of another account.
async fn compare_latencies(report: &Report, cluster: &Cluster, endpoint: &str, size: usize) -> Result<String> {
    cluster.client(0).ssm().put_parameter(parameters::put_request(0)).await?;
    let time = report.round_duration();
    let mut alone = Vec::new();
    let mut beside = Vec::new();
    for _ in 0..report.rounds() {
        let importer = Importer::create(cluster, size)?;
        let quota = ["quota", "set", "--account", &importer.account, "ssm-standard-parameters", "100000"];
        cluster.operator(0, &quota)?;

        let read = Request::grpc(endpoint, parameters::GET_PATH, &parameters::get_request(0));
        let read = read.signed_by(&credentials(cluster), cluster, "ssm", None).into_call()?;
        alone.push(p99_ms(&read, time).await?);
        beside.push(tokio::try_join!(p99_ms(&read, time), importer.keep_importing(endpoint, SETTLE + time))?.0);
    }

    let ratios: Vec<f64> = beside.iter().zip(&alone).map(|(beside, alone)| beside / alone).collect();
    progress(&format!("p99, ratio in each round: {ratios:.2?}"));
    Ok(format!("{:.1} | {:.1} | {:.2}", median(alone), median(beside), median(ratios)))
}

impl Importer {
    fn create(cluster: &Cluster, size: usize) -> Result<Self> {
        let home = scratch();
        let settings: Vec<String> = (0..size).map(|number| format!("{}={number:0256}\n", name(number))).collect();
        std::fs::write(home.path().join(FILE), settings.concat())?;

        let created = cluster.operator(0, &["account", "create"])?;
        let member =
            |name: &str| created[name].as_str().map(str::to_owned).with_context(|| format!("the output lacks {name}"));
        Ok(Self {
            account: member("account")?,
            access_key_id: member("access_key_id")?,
            secret: member("secret_access_key")?,
            region: cluster.region(),
            home,
            size,
        })
    }

    /// Returns the seconds of one import. A second one must find every value stored.
    async fn time_import(&self, endpoint: &str) -> Result<f64> {
        let begun = Instant::now();
        self.import(endpoint, "/shop", "create").await?;
        let seconds = begun.elapsed().as_secs_f64();

        self.import(endpoint, "/shop", "unchanged").await?;
        Ok(seconds)
    }

    /// Imports to one new path after another, for at least `time`.
    async fn keep_importing(&self, endpoint: &str, time: Duration) -> Result<()> {
        let begun = Instant::now();
        let mut imports = 0;
        while begun.elapsed() < time {
            self.import(endpoint, &format!("/shop{imports}"), "create").await?;
            imports += 1;
        }
        progress(&format!("{imports} imports in {:.1} s", begun.elapsed().as_secs_f64()));
        Ok(())
    }

    /// Runs the command, which must report `action` for every setting.
    async fn import(&self, endpoint: &str, path: &str, action: &str) -> Result<()> {
        let mut command = Command::new(program());
        command.args(["parameter", "import", path, FILE, "--output", "json"]);
        command.args(["--endpoint", endpoint, "--region", self.region]);
        // The developer's profiles and proxies must not apply.
        command.current_dir(self.home.path()).env_clear().env("HOME", self.home.path());
        command.env("AWS_ACCESS_KEY_ID", &self.access_key_id).env("AWS_SECRET_ACCESS_KEY", &self.secret);

        let output = command.kill_on_drop(true).output().await.context("failed to start the import")?;
        ensure!(output.status.success(), "the import failed: {}", String::from_utf8_lossy(&output.stderr));
        let rows = serde_json::from_slice(&output.stdout).context("failed to parse the import's output")?;
        check_rows(rows, (0..self.size).map(|number| Row { name: name(number), action: action.to_owned() }).collect())
    }
}

fn name(number: usize) -> String {
    format!("SETTING_{number}")
}

/// Checks that the command printed exactly the expected rows, in any order.
fn check_rows(mut printed: Vec<Row>, mut expected: Vec<Row>) -> Result<()> {
    printed.sort();
    expected.sort();
    for index in 0..printed.len().max(expected.len()) {
        let printed_row = printed.get(index);
        let expected_row = expected.get(index);
        ensure!(printed_row == expected_row, "wrong result: expected {expected_row:?}, got {printed_row:?}");
    }
    Ok(())
}
