//! Starts and ends the command.

use super::relay::{Relay, TIMEOUT};
use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use std::process::Stdio;
use std::sync::Arc;
use tests::{Cluster, Options, program, until_async};
use tokio::process::{Child, Command};

pub fn one_node() -> Result<Cluster> {
    Cluster::start_with(Options { nodes: 1, request_rates: true, ..Options::default() })
}

/// A process of `lockstep check`. Its load runs until the test ends it.
pub struct Check(Child);

pub struct Printed {
    pub stdout: String,
    pub stderr: String,
}

impl Check {
    pub fn start(cluster: &Cluster, endpoint: &str, arguments: &[&str]) -> Result<Self> {
        Self::start_as(cluster, cluster.credentials(), endpoint, arguments)
    }

    pub fn start_as(cluster: &Cluster, key: (&str, &str), endpoint: &str, arguments: &[&str]) -> Result<Self> {
        let (access_key_id, secret) = key;
        let mut command = Command::new(program());
        command.args(["check", "--region", cluster.region(), "--endpoint", endpoint]).args(arguments);
        if !arguments.contains(&"--seconds") {
            command.args(["--seconds", "3600"]);
        }
        command.env_clear().env("AWS_ACCESS_KEY_ID", access_key_id).env("AWS_SECRET_ACCESS_KEY", secret);
        command.env("HOME", cluster.directory()).env("AWS_EC2_METADATA_DISABLED", "true");
        command.current_dir(cluster.directory()).stdout(Stdio::piped()).stderr(Stdio::piped());
        Ok(Self(command.kill_on_drop(true).spawn()?))
    }

    /// Presses Ctrl-C, and expects this exit code.
    pub async fn interrupt(self, code: i32) -> Result<Printed> {
        let pid = self.0.id().and_then(|id| Pid::from_raw(id.cast_signed())).context("the command has ended")?;
        kill_process(pid, Signal::INT)?;
        self.exits_with(code).await
    }

    pub async fn exits_with(self, code: i32) -> Result<Printed> {
        let output = tokio::time::timeout(TIMEOUT, self.0.wait_with_output()).await??;
        let stdout = String::from_utf8(output.stdout)?;
        let stderr = String::from_utf8(output.stderr)?;
        ensure!(output.status.code() == Some(code), "{} instead of {code}:\n{stderr}\n{stdout}", output.status);
        Ok(Printed { stdout, stderr })
    }

    /// Kills the process, and returns the id of its run.
    pub async fn crash(mut self) -> Result<String> {
        self.0.start_kill()?;
        let stderr = String::from_utf8(self.0.wait_with_output().await?.stderr)?;
        let id = stderr.strip_prefix("Run ").and_then(|rest| rest.split(' ').next());
        id.map(str::to_owned).with_context(|| format!("no run is named: {stderr}"))
    }
}

impl Printed {
    pub fn json(&self) -> Result<Value> {
        serde_json::from_str(&self.stdout).with_context(|| self.stderr.clone())
    }
}

/// Waits until a run has made the calls that a verdict needs.
pub async fn wait_for_enough_calls(relays: &[Arc<Relay>]) -> Result<()> {
    // The counts include the set-up and the renewals of the run's record.
    for (operation, needed) in [(Relay::ANY, 200), ("GetParameter", 30), ("PutSecretValue", 5)] {
        let has_enough = || async {
            let mut total = 0;
            for relay in relays {
                total += relay.count(operation).await;
            }
            (total >= needed).then_some(())
        };
        until_async(operation, TIMEOUT, has_enough).await?;
    }
    Ok(())
}
