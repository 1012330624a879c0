//! Clusters that share their identities, and the disasters of their home.

use super::{EU, Key, TIMEOUT, US, ca_fingerprint, client, new_key, peers};
use crate::all_nodes;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use tests::{Cluster, program, until, until_async};

pub(super) struct Regions {
    pub home: Cluster,
    pub copy: Cluster,
    /// The key of the first home's root user.
    pub root: Key,
}

/// How a command has ended.
#[derive(Debug)]
pub(super) struct Ran {
    pub code: Option<i32>,
    pub document: Value,
    pub notes: String,
}

impl Regions {
    pub async fn start(program: Option<PathBuf>) -> Result<Self> {
        let home = all_nodes::start(US, program.clone())?;
        let root = root_key(&home);
        let mut regions = Self { home, copy: all_nodes::start(EU, program)?, root };
        regions.link()?;
        regions.wait_for(&regions.root, "allowed").await?;
        Ok(regions)
    }

    pub fn link(&mut self) -> Result<()> {
        configure(&mut self.home, US, &self.copy)?;
        configure(&mut self.copy, US, &self.home)
    }

    pub fn at_home(&self) -> Client {
        client(&self.home, &self.root)
    }

    pub fn at_copy(&self) -> Client {
        client(&self.copy, &self.root)
    }

    pub async fn iam(&self, operation: &str, request: Value) -> Result<Value> {
        self.at_home().call("iam", operation, &request).await.context(operation.to_owned())
    }

    /// Creates a user who may list keys.
    pub async fn user(&self, name: &str) -> Result<Key> {
        self.iam("CreateUser", json!({"UserName": name})).await?;
        self.iam("PutUserPolicy", inline(name, "Allow", "kms:ListKeys")).await?;
        new_key(&self.at_home(), name).await
    }

    pub fn back_up_home(&self) -> Result<()> {
        self.home.operator(0, &["snapshot", "save", &self.backup_file()]).map(drop)
    }

    pub fn restore_home(&mut self) -> Result<()> {
        let file = self.backup_file();
        all_nodes::kill(&mut self.home)?;
        all_nodes::restore(&mut self.home, &file)
    }

    fn backup_file(&self) -> String {
        self.home.directory().join("backup").display().to_string()
    }

    /// Waits until the copy treats a key as [`access`] says.
    pub async fn wait_for(&self, key: &Key, expected: &str) -> Result<()> {
        until_async(expected, TIMEOUT, async || (access(&self.copy, [key]).await == [expected]).then_some(())).await
    }

    /// Waits until both clusters alert, or neither, and the copy has seen every change.
    pub async fn wait_held(&self, is_held: bool) -> Result<()> {
        let has_seen_all = || {
            let other = other_region(&self.home).ok()?;
            (other["changes"] == 0 && other["failure"].is_null() && other["identities"].is_string() == is_held)
                .then_some(())
        };
        until("the heartbeat of the copy", TIMEOUT, has_seen_all)?;
        for cluster in [&self.home, &self.copy] {
            wait_gauge(cluster, "lockstep_problem{problem=\"identities\"}", is_held).await?;
        }
        Ok(())
    }

    /// Runs a command of the API as the root user.
    pub fn command(&self, cluster: &Cluster, arguments: &[&str]) -> Result<Ran> {
        let mut command = Command::new(program());
        command.args(arguments).args(["--endpoint", &cluster.zones()[0].endpoint, "--region", cluster.region()]);
        command.env("AWS_ACCESS_KEY_ID", &self.root.0).env("AWS_SECRET_ACCESS_KEY", &self.root.1);
        run(command.env_remove("AWS_SESSION_TOKEN"))
    }

    /// A new session at the home revokes the sessions of its own role.
    pub async fn revoke_own_session(&self) -> Result<Ran> {
        let policy = |statement: Value| json!({"Version": "2012-10-17", "Statement": [statement]}).to_string();
        let trust = policy(json!({"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": "sts:AssumeRole"}));
        let role = self.iam("CreateRole", json!({"RoleName": "admin", "AssumeRolePolicyDocument": trust})).await?;
        let all = policy(json!({"Effect": "Allow", "Action": "*", "Resource": "*"}));
        self.iam("PutRolePolicy", json!({"RoleName": "admin", "PolicyName": "all", "PolicyDocument": all})).await?;
        let request = json!({"RoleArn": role["Role"]["Arn"], "RoleSessionName": "own"});
        let session = client(&self.home, &self.user("admin").await?).call("sts", "AssumeRole", &request).await?;

        let mut command = Command::new(program());
        command.args(["sessions", "revoke", "--role", "admin"]);
        command.args(["--endpoint", &self.home.zones()[0].endpoint, "--region", self.home.region()]);
        for (variable, member) in [
            ("AWS_ACCESS_KEY_ID", "AccessKeyId"),
            ("AWS_SECRET_ACCESS_KEY", "SecretAccessKey"),
            ("AWS_SESSION_TOKEN", "SessionToken"),
        ] {
            command.env(variable, session["Credentials"][member].as_str().unwrap_or_default());
        }
        run(&mut command)
    }
}

pub(super) fn root_key(cluster: &Cluster) -> Key {
    (cluster.credentials().0.to_owned(), cluster.credentials().1.to_owned())
}

/// Replaces the home and the peer cluster in the configuration, and restarts the nodes.
pub(super) fn configure(cluster: &mut Cluster, home: &str, other: &Cluster) -> Result<()> {
    let peer = format!(
        "region = {:?}\naddresses = {:?}\nca_fingerprint = {:?}",
        other.region(),
        peers(other)?,
        ca_fingerprint(other)?
    );
    for zone in cluster.zones() {
        let text = fs::read_to_string(&zone.config)?;
        let own_lines = text.lines().take_while(|line| *line != "[[peer_clusters]]");
        let own = own_lines.filter(|line| !line.starts_with("identities_from")).collect::<Vec<_>>().join("\n");
        fs::write(&zone.config, format!("identities_from = {home:?}\n{own}\n[[peer_clusters]]\n{peer}\n"))?;
    }
    all_nodes::restart(cluster)
}

pub(super) fn other_region(cluster: &Cluster) -> Result<Value> {
    Ok(cluster.document(0)?["other_regions"][0].clone())
}

pub(super) async fn wait_gauge(cluster: &Cluster, series: &str, is_set: bool) -> Result<()> {
    let has_value = async || {
        let page = tests::metrics(&cluster.zones()[0].metrics).await.ok()?;
        ((tests::series(&page, series).ok()? > 0.0) == is_set).then_some(())
    };
    until_async(series, TIMEOUT, has_value).await
}

/// What becomes of ListKeys with each key: "allowed", "denied", "rejected", or another error.
pub(super) async fn access<const N: usize>(cluster: &Cluster, keys: [&Key; N]) -> Vec<String> {
    let mut outcomes = Vec::new();
    for key in keys {
        outcomes.push(match client(cluster, key).call("kms", "ListKeys", &json!({})).await {
            Ok(_) => "allowed".to_owned(),
            Err(error) if error.is("AccessDenied") => "denied".to_owned(),
            Err(error) if error.is("UnrecognizedClient") => "rejected".to_owned(),
            Err(error) => error.to_string(),
        });
    }
    outcomes
}

pub(super) fn document(effect: &str, action: &str) -> String {
    json!({"Version": "2012-10-17", "Statement": {"Effect": effect, "Action": action, "Resource": "*"}}).to_string()
}

/// A request of PutUserPolicy. The policy is named after its effect.
pub(super) fn inline(user: &str, effect: &str, action: &str) -> Value {
    json!({"UserName": user, "PolicyName": effect, "PolicyDocument": document(effect, action)})
}

/// Runs an operator's command that must end with `code`. Returns its document.
pub(super) fn operator(cluster: &Cluster, arguments: &[&str], code: i32) -> Result<Value> {
    let mut command = Command::new(program());
    let ran = run(command
        .arg("operator")
        .args(arguments)
        .args(["--output", "json", "--node"])
        .arg(&cluster.zones()[0].data))?;
    ensure!(ran.code == Some(code), "{arguments:?}: {ran:?}");
    Ok(ran.document)
}

fn run(command: &mut Command) -> Result<Ran> {
    let output = command.output()?;
    let document = serde_json::from_slice(&output.stdout).unwrap_or_default();
    Ok(Ran { code: output.status.code(), document, notes: String::from_utf8(output.stderr)? })
}
