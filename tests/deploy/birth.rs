//! `lockstep server --init` and `--join` in the foreground: they can be retried, and say what to do if something is wrong.

use anyhow::{Context as _, Result, ensure};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;
use tests::chaos::shim::Faults;
use tests::{Process, lockstep, program, scratch, until};

/// Timeout for a bootstrap or a join, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A directory and an address for one node.
struct Host {
    directory: PathBuf,
    name: &'static str,
    address: String,
}

/// How a command must exit.
#[derive(PartialEq)]
enum Exit {
    Success,
    Failure,
}

/// A `lockstep server` command that was started.
struct ServerProcess {
    process: Process,
    log: PathBuf,
}

impl Host {
    /// Each host of each test program has its own address, because the ports are always the same.
    fn new(directory: &Path, name: &'static str) -> Self {
        static NEXT: AtomicU8 = AtomicU8::new(1);
        let own = std::process::id();
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        let address = format!("127.{}.{}.{number}", 64 + own / 250 % 128, 1 + own % 250);
        Self { directory: directory.join(name), name, address }
    }

    /// Starts `lockstep server` with these further arguments. Each start gets its own log file.
    fn start(&self, words: &[&str], environment: &[(&str, &str)]) -> Result<ServerProcess> {
        std::fs::create_dir_all(&self.directory)?;
        let runs = std::fs::read_dir(&self.directory)?.count();
        let log = self.directory.join(format!("{runs}.log"));
        let config = self.directory.join("lockstep.toml").display().to_string();
        let program = program().display().to_string();
        let line = [program.as_str(), "server", "--config", &config, "--name", self.name, "--address", &self.address];
        let line: Vec<String> = line.iter().chain(words).map(|word| (*word).to_owned()).collect();
        Ok(ServerProcess { process: Process::start(&line, environment, &log)?, log })
    }

    /// Runs `lockstep server` to its end, and returns its output.
    fn run_to_exit(&self, words: &[&str], environment: &[(&str, &str)], expected: Exit) -> Result<String> {
        let mut started = self.start(words, environment)?;
        until("the command ends", TIMEOUT, || (!started.process.is_running()).then_some(()))
            .with_context(|| started.output())?;
        let exit = if started.process.wait()? { Exit::Success } else { Exit::Failure };
        ensure!(exit == expected, "{words:?}: {}", started.output());
        Ok(started.output())
    }

    /// Bootstraps a cluster. Returns the running node, and the join token that it printed.
    fn init(&self) -> Result<(ServerProcess, String)> {
        let mut started = self.start(&["--init", "--region", "eu-central-1", "--account", "444455556666"], &[])?;
        let mut token = None;
        until("the command for other machines", TIMEOUT, || {
            let has_exited = !started.process.is_running();
            token = started.token();
            (token.is_some() || has_exited).then_some(())
        })?;
        ensure!(started.process.is_running(), "{}", started.output());
        let token = token.with_context(|| started.output())?;
        Ok((started, token))
    }
}

impl ServerProcess {
    /// Returns its output so far.
    fn output(&self) -> String {
        std::fs::read_to_string(&self.log).unwrap_or_default()
    }

    /// Returns the join token, if it has printed one.
    fn token(&self) -> Option<String> {
        let output = self.output();
        output.lines().find_map(|line| line.strip_prefix("lockstep server --join ")).map(str::to_owned)
    }

    fn wait_for(&mut self, text: &str) -> Result<()> {
        let process = &mut self.process;
        let found = || std::fs::read_to_string(&self.log).unwrap_or_default().contains(text);
        until(text, TIMEOUT, || (found() || !process.is_running()).then_some(()))?;
        ensure!(found(), "{}", self.output());
        Ok(())
    }
}

#[test]
fn a_single_node_prints_no_join_token() -> Result<()> {
    let directory = scratch();
    let a = Host::new(directory.path(), "zone-a");
    let mut node =
        a.start(&["--init", "--nodes", "1", "--region", "eu-central-1", "--account", "444455556666"], &[])?;
    node.wait_for("AWS_CA_BUNDLE=")?;
    ensure!(!node.output().contains("--join") && node.output().contains("--init --nodes 3"), "{}", node.output());

    // The command that it suggests instead does print a token.
    let output = a.run_to_exit(&["--init", "--nodes", "3"], &[], Exit::Success)?;
    ensure!(output.contains("each of 2 more machines") && output.contains("lockstep server --join "), "{output}");
    Ok(())
}

#[test]
fn every_step_can_be_retried_and_every_failure_says_what_to_do() -> Result<()> {
    let directory = scratch();
    let host = |name| Host::new(directory.path(), name);
    let a = host("zone-a");
    let b = host("zone-b");
    let c = host("zone-c");
    let d = host("zone-d");

    // A port in use: the command is retried once it is free.
    let taken = TcpListener::bind(format!("{}:8443", a.address))?;
    let output =
        a.run_to_exit(&["--init", "--region", "eu-central-1", "--account", "444455556666"], &[], Exit::Failure)?;
    ensure!(output.contains("a port is in use; stop the program") && output.contains("lockstep.toml"), "{output}");
    drop(taken);
    let output = a.run_to_exit(&["--init"], &[], Exit::Failure)?;
    ensure!(output.contains("this node is empty. To create a new cluster, name its account"), "{output}");
    let (_first, token) = a.init()?;

    // A clock that is behind, by 1,798 seconds and by two days. These failed joins do not use up the token.
    // A slow response makes the difference some seconds shorter, so only its first digits are compared.
    for (seconds, expected) in [
        (1_798, &["clock is 17", " s behind the cluster's. Set it"][..]),
        (48 * 3_600, &["This machine's clock shows 20"]),
    ] {
        std::fs::create_dir_all(&b.directory)?;
        let faults = Faults::new(&directory.path().join(format!("clock-{seconds}")), &b.directory)?;
        faults.shift_clock(-1_000 * seconds);
        let environment = faults.environment();
        let environment: Vec<_> = environment.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let output = b.run_to_exit(&["--join", &token], &environment, Exit::Failure)?;
        ensure!(expected.iter().all(|part| output.contains(part)), "{output}");
    }

    // Two nodes join. The token must not stay in the command line, which every user can read.
    let mut second = b.start(&["--join", &token], &[])?;
    second.wait_for("This is node 2 of the cluster")?;
    let line = std::fs::read(format!("/proc/{}/cmdline", second.process.pid()))?;
    ensure!(!String::from_utf8_lossy(&line).contains("lockstep-join-"), "other users can read the token");
    let mut third = c.start(&["--join", &token], &[])?;
    third.wait_for("This is node 3 of the cluster")?;

    // Running a command again is harmless, but another account is rejected.
    let output = a.run_to_exit(&["--init", "--region", "eu-central-1"], &[], Exit::Success)?;
    ensure!(output.contains("belongs to a cluster already") && output.contains("lockstep server --join "), "{output}");
    ensure!(output.contains("credential create --account 444455556666 "), "{output}");
    let output =
        a.run_to_exit(&["--init", "--region", "eu-central-1", "--account", "111122223333"], &[], Exit::Failure)?;
    ensure!(output.contains("a cluster with the account 444455556666 already"), "{output}");
    let output = b.run_to_exit(&["--join", &token], &[], Exit::Success)?;
    ensure!(output.contains("belongs to the cluster already"), "{output}");

    // A name that is taken. The last member that the token names does not respond.
    let line = a.run_to_exit(&["--init"], &[], Exit::Success)?;
    let later = line.lines().find_map(|line| line.strip_prefix("lockstep server --join ")).context("a token")?;
    third.process.kill()?;
    let twin = Host { name: "zone-a", ..host("zone-e") };
    let output = twin.run_to_exit(&["--join", later], &[], Exit::Failure)?;
    ensure!(output.contains("a node named zone-a belongs to the cluster"), "{output}");

    // A token that is used up, and one that is damaged.
    let output = d.run_to_exit(&["--join", &token], &[], Exit::Failure)?;
    ensure!(
        output.contains("has admitted its nodes already") && output.contains("--init prints one again"),
        "{output}"
    );
    let output = d.run_to_exit(&["--join", &token[..40]], &[], Exit::Failure)?;
    ensure!(output.contains("this is not a join token"), "{output}");

    // A second cluster, and a machine that belongs to the first one.
    std::fs::remove_dir_all(&d.directory)?;
    let (_other, other_token) = d.init()?;
    let output = b.run_to_exit(&["--join", &other_token], &[], Exit::Failure)?;
    ensure!(output.contains("is node 2 of another cluster") && output.contains("operator remove 2"), "{output}");

    // The same command also restarts a node.
    second.process.kill()?;
    let mut second = b.start(&["--join", &token], &[])?;
    second.wait_for("This is node 2 of the cluster, which has 3 now.")?;

    // It does not bring a removed node back.
    let data = a.directory.join("data").display().to_string();
    lockstep(&["operator", "remove", "3", "--node", &data, "--output", "json"])?;
    let output = c.run_to_exit(&["--join", &token], &[], Exit::Failure)?;
    ensure!(output.contains("was removed from its cluster. Stop it, move its data aside"), "{output}");
    Ok(())
}
