//! A cluster whose first node loses writes to a standby site, and the report of their merge.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tests::{Cluster, Options, program, until};

pub(super) const TIMEOUT: Duration = Duration::from_secs(120);
/// The node of the active site.
pub(super) const FIRST: usize = 0;
/// The node of the standby site.
pub(super) const NORTH: usize = 1;

pub(super) struct Sites {
    pub(super) cluster: Cluster,
    /// The node that serves.
    pub(super) active: usize,
}

/// The lines of a merge.
#[derive(Debug)]
pub(super) struct Report(Vec<Value>);

impl Sites {
    pub(super) fn start() -> Result<Self> {
        Self::with_standby(Cluster::start_with(Options { nodes: 1, ..Options::default() })?)
    }

    pub(super) fn with_standby(mut cluster: Cluster) -> Result<Self> {
        cluster.add_standby("north")?;

        // After the cut, the key would be a lost write.
        cluster.wait_audit_key(FIRST)?;
        Ok(Self { cluster, active: FIRST })
    }

    /// Calls an action such as `kms:CreateKey` at the active site.
    pub(super) async fn call(&self, action: &str, request: Value) -> Result<Value> {
        let (service, operation) = action.split_once(':').context("an action")?;
        self.cluster.client_at(self.active).call(service, operation, &request).await.with_context(|| action.to_owned())
    }

    pub(super) async fn create_key(&self) -> Result<Value> {
        Ok(self.call("kms:CreateKey", json!({})).await?["KeyMetadata"]["KeyId"].take())
    }

    pub(super) async fn key_state(&self, key: &Value) -> Result<Value> {
        Ok(self.call("kms:DescribeKey", json!({ "KeyId": key })).await?["KeyMetadata"]["KeyState"].take())
    }

    pub(super) async fn put_secret(&self, name: &str, value: &str) -> Result<()> {
        let request = json!({ "SecretId": name, "SecretString": value, "ClientRequestToken": format!("{value:0>32}") });
        self.call("secretsmanager:PutSecretValue", request).await.map(drop)
    }

    pub(super) async fn secret(&self, name: &str) -> Result<Value> {
        Ok(self.call("secretsmanager:GetSecretValue", json!({ "SecretId": name })).await?["SecretString"].take())
    }

    /// Stops the standby once it has everything. Later writes will be lost.
    pub(super) async fn cut_off(&mut self) -> Result<()> {
        self.cluster.client_at(NORTH).call("kms", "ListKeys", &json!({})).await?;
        self.cluster.kill(NORTH)
    }

    /// Promotes the standby, and lets the first node rejoin with its file.
    pub(super) fn promote(&mut self) -> Result<()> {
        self.take_over(&["site", "promote", "--yes"])?;
        self.cluster.wait_role(FIRST, "standby")
    }

    /// Continues at the standby by this command, and starts the first node again.
    pub(super) fn take_over(&mut self, command: &[&str]) -> Result<()> {
        self.cluster.kill(FIRST)?;
        self.cluster.run(NORTH)?;
        until("the standby takes over", TIMEOUT, || self.cluster.operator(NORTH, command).ok())?;
        self.cluster.wait_ready(NORTH)?;
        self.active = NORTH;
        self.cluster.run(FIRST)
    }

    /// Merges the first node's file, which must stay exactly as long as something is left.
    pub(super) fn merge(&self) -> Result<Report> {
        self.merge_with(&[])
    }

    pub(super) fn merge_with(&self, options: &[&str]) -> Result<Report> {
        let data = &self.cluster.zones()[FIRST].data;
        let report = Report::of_merge(data, options)?;
        ensure!(data.join("superseded.snapshot").exists() != report.left().is_empty(), "{report:?}");
        Ok(report)
    }
}

impl Report {
    /// Merges at the node with this data directory.
    pub(super) fn of_merge(data: &Path, options: &[&str]) -> Result<Self> {
        let mut command = Command::new(program());
        command.args(["operator", "lost-writes", "merge", "--output", "json", "--node"]).arg(data).args(options);
        let output = command.output()?;
        let document: Value = serde_json::from_slice(&output.stdout).with_context(|| format!("{output:?}"))?;
        let sources = document["sources"].as_array().context("sources")?;
        let report = Self(sources.iter().filter_map(|source| source["writes"].as_array()).flatten().cloned().collect());

        let is_complete = report.left().is_empty() && document["elsewhere"][0].is_null();
        ensure!(output.status.code() == Some(if is_complete { 0 } else { 3 }), "{output:?}");
        Ok(report)
    }

    /// The lines that are not merged, as "state name: detail".
    pub(super) fn left(&self) -> Vec<String> {
        let open = self.0.iter().filter(|line| line["state"] != "merged");
        open.map(|line| format!("{} {}: {}", line["state"], line["name"], line["detail"]).replace('"', "")).collect()
    }

    /// Checks that these lines are left to the operator, and no others. Each is given by a part.
    pub(super) fn leaves(&self, expected: &[&str]) -> Result<()> {
        let left = self.left();
        let is_named = |part: &&str| left.iter().any(|line| line.starts_with("manual") && line.contains(part));
        ensure!(left.len() == expected.len() && expected.iter().all(is_named), "not {expected:?}: {self:#?}");
        Ok(())
    }
}
