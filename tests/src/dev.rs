//! `lockstep dev`, started as a developer does.

use crate::{JsonClient, Process, free_ports, program, scratch, until};
use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process, test_kill_process};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Timeout for the start, on a slow and busy machine. It is a bit longer than that of the command, which says what is missing.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(6 * 60);

/// Where a cluster checks the challenges of ACME clients, on this machine.
#[derive(Debug, Clone, Copy)]
pub struct ChallengePorts {
    /// Port for http-01.
    pub web: u16,
    /// Port for tls-alpn-01.
    pub tls: u16,
    /// Port of the DNS server, for dns-01 and for addresses. Names that end in `localhost` need no server.
    pub dns: u16,
}

/// A running `lockstep dev`, and the nodes that a test restarted.
pub struct Dev {
    process: Process,
    revived: Vec<Process>,
    ready: Value,
    regions: &'static str,
    options: Vec<String>,
    program: PathBuf,
    directory: tempfile::TempDir,
}

impl Dev {
    /// Starts three zones in a new directory.
    pub fn start() -> Result<Self> {
        Self::start_in("us-east-1")
    }

    /// Starts three zones with these Regions, separated by commas. Without any, Regions start on first use.
    pub fn start_in(regions: &'static str) -> Result<Self> {
        Self::start_program(program(), regions)
    }

    /// Starts three zones with further options of the command.
    pub fn start_with(options: &[&str]) -> Result<Self> {
        Self::launch(program(), "us-east-1", options.iter().map(|word| (*word).to_owned()).collect())
    }

    /// Starts three zones with further options of the command. Regions start on first use.
    pub fn start_everywhere(options: &[&str]) -> Result<Self> {
        Self::launch(program(), "", options.iter().map(|word| (*word).to_owned()).collect())
    }

    /// Starts a cluster that checks ACME challenges against the responder of a single test, which also resolves names.
    pub fn start_for_challenges(options: &[&str]) -> Result<(Self, ChallengePorts)> {
        let mut dev = Self::start_with(options)?;
        let [web, tls, dns] = free_ports(3)?[..] else { bail!("three ports") };
        for node in dev.ready["nodes"].as_array().context("nodes")? {
            let config = format!("{}.toml", node["data"].as_str().context("expected the path of a directory")?);
            let text = std::fs::read_to_string(&config)?;
            let usual = "http_port = 5002\ntls_port = 5001";
            let own = format!("http_port = {web}\ntls_port = {tls}");
            ensure!(text.contains(usual), "{config} has no ports for challenges");
            std::fs::write(&config, text.replace(usual, &format!("dns = \"127.0.0.1:{dns}\"\n{own}")))?;
        }
        dev.restart()?;
        Ok((dev, ChallengePorts { web, tls, dns }))
    }

    /// Starts three zones whose configurations end in `more`.
    pub fn start_configured(more: &str) -> Result<Self> {
        let mut dev = Self::start()?;
        for node in dev.ready["nodes"].as_array().context("nodes")? {
            let config = format!("{}.toml", node["data"].as_str().context("expected the path of a directory")?);
            std::fs::write(&config, std::fs::read_to_string(&config)? + more)?;
        }
        dev.restart()?;
        Ok(dev)
    }

    /// Starts another binary than the one under test.
    pub fn start_program(program: PathBuf, regions: &'static str) -> Result<Self> {
        Self::launch(program, regions, Vec::new())
    }

    fn launch(program: PathBuf, regions: &'static str, options: Vec<String>) -> Result<Self> {
        let directory = scratch();
        let (process, ready) = launch(&program, directory.path(), regions, &options)?;
        Ok(Self { process, revived: Vec::new(), ready, regions, options, program, directory })
    }

    /// Restarts the command in the same directory.
    pub fn restart(&mut self) -> Result<()> {
        let _ = self.end(); // it may have ended before
        (self.process, self.ready) = launch(&self.program, self.directory.path(), self.regions, &self.options)?;
        Ok(())
    }

    /// Restarts the command with these Regions.
    pub fn restart_in(&mut self, regions: &'static str) -> Result<()> {
        self.regions = regions;
        self.restart()
    }

    /// Restarts the command with another binary.
    pub fn restart_with_program(&mut self, program: PathBuf) -> Result<()> {
        self.program = program;
        self.restart()
    }

    /// Ends the command by SIGTERM. Returns true if it exited with success.
    pub fn end(&mut self) -> Result<bool> {
        self.end_by(Signal::TERM)
    }

    /// Ends the command by a signal. Returns true if it exited with success.
    pub fn end_by(&mut self, signal: Signal) -> Result<bool> {
        self.process.signal(signal)?;
        let succeeded = self.process.wait()?;
        self.revived.clear();
        Ok(succeeded)
    }

    /// URL of the cluster.
    pub fn endpoint(&self) -> Result<&str> {
        self.ready["endpoint"].as_str().context("an endpoint")
    }

    /// The command's directory, with `data` and `ready.json`.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Content of the ready file.
    pub fn ready(&self) -> &Value {
        &self.ready
    }

    /// A gRPC client with an unknown credential.
    pub fn client(&self) -> Result<client::Client> {
        self.client_in("us-east-1")
    }

    /// A gRPC client for another Region.
    pub fn client_in(&self, region: &str) -> Result<client::Client> {
        Ok(client::Client::builder(region).credentials("anyone", "anything").endpoint(self.endpoint()?).build()?)
    }

    /// Returns a JSON client of one zone, as the root user of an account.
    pub fn json_client(&self, zone: usize, region: &str, account: &str) -> Result<JsonClient> {
        Ok(JsonClient::new(&self.zone_endpoint(zone)?, region, (account, "anything")))
    }

    /// URL of one zone.
    pub fn zone_endpoint(&self, zone: usize) -> Result<String> {
        self.ready["nodes"][zone]["endpoint"].as_str().map(str::to_owned).context("an endpoint")
    }

    /// Number of the leader, from `lockstep status`.
    pub fn wait_leader(&self) -> Result<usize> {
        until("a leader", STARTUP_TIMEOUT, || {
            let status = self.status().ok()?;
            status["nodes"].as_array()?.iter().position(|node| node["role"] == "leader")
        })
    }

    /// Output of `lockstep status --output json`.
    pub fn status(&self) -> Result<Value> {
        let data = self.directory.path().join("data");
        let mut command = std::process::Command::new(&self.program);
        let output = command.args(["status", "--output", "json", "--data"]).arg(data).output()?;
        serde_json::from_slice(&output.stdout).with_context(|| String::from_utf8_lossy(&output.stderr).into_owned())
    }

    /// Kills the process of a node.
    pub fn kill(&self, number: usize) -> Result<()> {
        // A busy node has no pid in the status, because it did not respond in time.
        let pid = until("a pid", STARTUP_TIMEOUT, || self.status().ok()?["nodes"][number]["pid"].as_i64())?;
        let pid = Pid::from_raw(i32::try_from(pid)?).context("a pid")?;
        kill_process(pid, Signal::KILL)?;
        until("the process is gone", STARTUP_TIMEOUT, || {
            let gone = test_kill_process(pid).is_err() || has_ended(pid);
            gone.then_some(())
        })
    }

    /// Restarts a node with the command line from the ready file.
    pub fn revive(&mut self, number: usize) -> Result<()> {
        let words = self.ready["nodes"][number]["start"].as_array().context("a command line")?;
        let argv: Vec<String> = words.iter().filter_map(|word| word.as_str().map(str::to_owned)).collect();
        self.revived.push(Process::start(&argv, &[], &self.directory.path().join("revived.log"))?);
        Ok(())
    }

    /// Waits until `count` nodes serve requests.
    pub fn wait_ready(&self, count: usize) -> Result<()> {
        until("nodes are ready", STARTUP_TIMEOUT, || {
            let status = self.status().ok()?;
            let ready = status["nodes"].as_array()?.iter().filter(|node| node["ready"] == true).count();
            (ready == count).then_some(())
        })
        .with_context(|| std::fs::read_to_string(self.directory.path().join("revived.log")).unwrap_or_default())
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        // Its child processes end with it on SIGTERM.
        let _ = self.process.signal(Signal::TERM);
        let _ = self.process.wait();
    }
}

fn launch(program: &Path, directory: &Path, regions: &str, options: &[String]) -> Result<(Process, Value)> {
    let ready: PathBuf = directory.join("ready.json");
    let _ = std::fs::remove_file(&ready);

    let port = free_ports(1)?[0].to_string();
    let word = |path: &Path| path.display().to_string();
    let mut argv = vec![
        word(program),
        "dev".into(),
        "--data".into(),
        word(&directory.join("data")),
        "--port".into(),
        port,
        "--ready-file".into(),
        word(&ready),
    ];
    if !regions.is_empty() {
        argv.extend(["--regions".into(), regions.to_owned()]);
    }
    argv.extend_from_slice(options);

    let log = directory.join("dev.log");
    let mut process = Process::start(&argv, &[], &log)?;
    let logged = || std::fs::read_to_string(&log).unwrap_or_default();
    let has_settled = || (ready.exists() || !process.is_running()).then_some(());
    until("the ready file", STARTUP_TIMEOUT, has_settled).with_context(logged)?;
    let written = std::fs::read(&ready).with_context(logged)?;
    Ok((process, serde_json::from_slice(&written)?))
}

/// True if a killed process has closed its files and ports. Its first thread is a zombie before the other threads have ended.
fn has_ended(pid: Pid) -> bool {
    let directory = PathBuf::from(format!("/proc/{}", pid.as_raw_nonzero()));
    let stat = std::fs::read_to_string(directory.join("stat")).unwrap_or_default();
    let is_zombie = stat.rsplit(')').next().is_some_and(|rest| rest.trim_start().starts_with('Z'));
    is_zombie && std::fs::read_dir(directory.join("task")).is_ok_and(|threads| threads.count() == 1)
}
