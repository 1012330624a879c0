//! The two sides of a fork: the cluster that takes the writes, and the one that has lost them.

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use std::io::Write as _;
use std::net::{TcpListener, UdpSocket};
use std::os::unix::fs::DirBuilderExt as _;
use std::process::Command;
use std::time::Duration;
use tests::{ACCOUNT, Cluster, Options, until};

/// Timeout for work in the background, on a busy machine.
pub(super) const TIMEOUT: Duration = Duration::from_secs(120);
/// The exit code of a command whose check has found something.
const EXIT_FINDING: i32 = 3;
/// The key of a development cluster's seal, in the data directory.
const DEVELOPMENT_SEAL: &str = "dev-seal.INSECURE";

/// The clusters of a run. All nodes have the same seal, so each opens the files of the others.
pub(super) struct Histories {
    /// Takes the writes, at node 0.
    pub(super) original: Cluster,
    /// One node, which is emptied and restored for each fork.
    restored: Cluster,
    other_region: Option<Cluster>,
    /// The node of `original` that a promotion has made the active site.
    promoted: Option<usize>,
    /// A DNS server that never responds, so that no lookup leaves the machine.
    dns: UdpSocket,
    /// A mail server that never responds either.
    pub(super) mail: TcpListener,
}

/// One node of a cluster.
#[derive(Clone, Copy)]
pub(super) struct Node<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) number: usize,
}

/// What a command has printed.
pub(super) struct Output {
    pub(super) json: Value,
    /// True for exit code 3, and false for 0.
    pub(super) has_finding: bool,
}

impl Histories {
    pub(super) fn start(is_development: bool) -> Result<Self> {
        let seals = is_development.then(|| "[seal]\nkind = \"dev\"\n".to_owned());
        let options = Options { nodes: 1, seal: Some([7; 32]), seals, notifications: true, ..Options::default() };
        let mut histories = Self {
            restored: Cluster::prepare(&options)?,
            original: Cluster::prepare(&options)?,
            other_region: None,
            promoted: None,
            dns: UdpSocket::bind("127.0.0.1:0")?,
            mail: TcpListener::bind("127.0.0.1:0")?,
        };

        std::fs::create_dir(histories.original.directory().join("buckets/backups"))?;
        configure(&histories.original, 0, &histories.dns_section()?)?;
        configure(&histories.restored, 0, &histories.dns_section()?)?;
        bootstrap(&mut histories.original, is_development)?;

        let restored_data = &histories.restored.zones()[0].data;
        std::fs::DirBuilder::new().mode(0o700).create(restored_data)?;
        if is_development {
            let seal = histories.original.zones()[0].data.join(DEVELOPMENT_SEAL);
            std::fs::copy(seal, restored_data.join(DEVELOPMENT_SEAL))?;
        }
        Ok(histories)
    }

    fn dns_section(&self) -> Result<String> {
        Ok(format!("[acme]\ndns = \"{}\"", self.dns.local_addr()?))
    }

    /// The node at which the original cluster serves.
    pub(super) fn active(&self) -> Node<'_> {
        Node { cluster: &self.original, number: self.promoted.unwrap_or(0) }
    }

    /// Starts a cluster in another Region. The original one knows it from its next start on.
    pub(super) fn add_other_region(&mut self) -> Result<()> {
        let other = Cluster::start_with(Options { nodes: 1, region: "eu-west-1", ..Options::default() })?;
        self.original.add_peer_cluster(&other)?;
        other.add_peer_cluster(&self.original)?;
        self.other_region = Some(other);
        self.set_other_region_running(false)?;
        self.set_other_region_running(true)
    }

    pub(super) fn set_other_region_running(&mut self, is_running: bool) -> Result<()> {
        let other = self.other_region.as_mut().context("the script has no other Region")?;
        if !is_running {
            return other.terminate(0).map(drop);
        }
        other.run(0)?;
        other.wait_ready(0)
    }

    /// Starts an empty node that can join the original cluster, and returns its number.
    pub(super) fn start_node(&mut self) -> Result<usize> {
        let number = self.original.prepare_zone()?;
        configure(&self.original, number, &self.dns_section()?)?;
        self.original.run(number)?;
        Ok(number)
    }

    /// Saves the original cluster, and returns the path of the file.
    pub(super) fn save(&self, name: &str) -> Result<String> {
        let file = self.original.directory().join(name).display().to_string();
        self.active().run_with_retries(&["operator", "snapshot", "save", "--replace", &file])?;
        Ok(file)
    }

    /// Restores a file beside the original cluster.
    pub(super) fn restore(&mut self, file: &str, options: &[&str]) -> Result<Node<'_>> {
        restore(&mut self.restored, file, options)?;
        Ok(Node { cluster: &self.restored, number: 0 })
    }

    /// Restores a file in place of the original cluster, with further sections in its configuration.
    pub(super) fn restore_original(&mut self, file: &str, sections: &str) -> Result<()> {
        configure(&self.original, 0, sections)?;
        restore(&mut self.original, file, &["--keep-ca"])
    }

    /// Adds a standby node that has all writes so far, and gets no later one. Returns its number.
    pub(super) async fn add_stopped_standby(&mut self) -> Result<usize> {
        let standby = self.start_node()?;
        self.original.join_by(standby, 0, &["token", "--site", "north"])?;
        self.original.wait_role(standby, "standby")?;

        // A read waits until the node has caught up.
        self.original.client_at(standby).call("kms", "ListKeys", &json!({})).await?;
        self.original.terminate(standby)?;
        Ok(standby)
    }

    /// Ends all other nodes, and promotes that standby.
    pub(super) fn promote(&mut self, standby: usize) -> Result<Node<'_>> {
        for number in 0..self.original.zones().len() {
            self.original.retire(number);
        }
        self.original.run(standby)?;
        self.promoted = Some(standby);
        self.active().run_with_retries(&["operator", "site", "promote", "--yes"])?;
        self.original.wait_ready(standby)?;
        Ok(self.active())
    }
}

impl Node<'_> {
    /// Runs a command of the program at this node.
    pub(super) fn run(self, words: &[impl AsRef<str>]) -> Result<Output> {
        let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();
        let data = &self.cluster.zones()[self.number].data;
        let output =
            Command::new(tests::program()).args(&words).args(["--output", "json", "--node"]).arg(data).output()?;
        let has_finding = output.status.code() == Some(EXIT_FINDING);
        if !output.status.success() && !has_finding {
            bail!("{} failed: {}", words.join(" "), String::from_utf8_lossy(&output.stderr));
        }

        let is_silent = output.stdout.trim_ascii().is_empty();
        let json =
            if is_silent { Value::Null } else { serde_json::from_slice(&output.stdout).context("it prints JSON")? };
        Ok(Output { json, has_finding })
    }

    /// Fails unless the bytes of every account equal a recount.
    pub(super) fn check_bytes(self) -> Result<()> {
        let recount = self.run_with_retries(&["operator", "quota", "recount"])?;
        ensure!(!recount.has_finding, "the bytes differ from a recount: {}", recount.json);
        Ok(())
    }

    /// Like [`Self::run`], until the command succeeds.
    fn run_with_retries(self, words: &[impl AsRef<str>]) -> Result<Output> {
        // The last attempt is for its error.
        until("the command succeeds", TIMEOUT, || self.run(words).ok()).or_else(|_| self.run(words))
    }
}

fn configure(cluster: &Cluster, node: usize, sections: &str) -> Result<()> {
    let mut config = std::fs::File::options().append(true).open(&cluster.zones()[node].config)?;
    Ok(writeln!(config, "{sections}")?)
}

fn bootstrap(cluster: &mut Cluster, is_development: bool) -> Result<()> {
    let mut init = vec!["init", "--account", ACCOUNT];
    init.extend(is_development.then_some("--dev"));
    cluster.run(0)?;
    cluster.operator(0, &init)?;

    let (access_key_id, secret) = cluster.credential_of(ACCOUNT)?;
    cluster.use_credentials(&access_key_id, &secret);
    cluster.wait_ready(0)
}

/// Empties node 0, except for its seal, and restores a file there.
fn restore(cluster: &mut Cluster, file: &str, options: &[&str]) -> Result<()> {
    cluster.retire(0);
    for entry in std::fs::read_dir(&cluster.zones()[0].data)? {
        let path = entry?.path();
        if path.is_dir() {
            std::fs::remove_dir_all(path)?;
        } else if !path.ends_with(DEVELOPMENT_SEAL) {
            std::fs::remove_file(path)?;
        }
    }

    let mut words = vec!["snapshot", "restore", "--force", file];
    words.extend(options);
    cluster.run(0)?;
    cluster.operator(0, &words)?;
    cluster.wait_ready(0)
}
