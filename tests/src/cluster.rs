//! A cluster of `lockstep server` processes. It is created by the operator's commands and verifies signatures.

use crate::node_status::{NodeStatus, node_status};
use crate::{Process, checkout, free_ports, program, scratch, until};
use anyhow::{Context, Result, bail, ensure};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::fs::File;
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::time::Duration;

/// The first account of every test cluster.
pub const ACCOUNT: &str = "111122223333";
/// The site of [`Options::standby`].
pub(crate) const STANDBY_SITE: &str = "b";
/// The default Region of a test cluster.
const REGION: &str = "eu-central-1";
/// Timeout for starting a cluster or restarting a node, on a slow and busy machine.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(5 * 60);
/// The last letter of each node's name and zone.
const LETTERS: [&str; NODES_MAX] = ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"];
/// Maximum number of nodes, including spares and nodes that do not vote.
pub(crate) const NODES_MAX: usize = 12;

/// A running cluster. Dropping it ends its processes.
pub struct Cluster {
    zones: Vec<Zone>,
    options: Options,
    credentials: (String, String),
    directory: tempfile::TempDir,
}

/// A node of the cluster.
pub struct Zone {
    /// `zone-a`, `zone-b`, …
    pub name: String,
    /// URL for clients.
    pub endpoint: String,
    /// URL of metrics and health checks.
    pub metrics: String,
    /// Data directory.
    pub data: PathBuf,
    /// Configuration file.
    pub config: PathBuf,
    /// Key file of the seal.
    pub seal: PathBuf,
    /// Standard output and standard error.
    pub log: PathBuf,
    argv: Vec<String>,
    environment: Vec<(String, String)>,
    process: Option<Process>,
}

/// Options of a test cluster.
#[derive(Debug, Clone)]
pub struct Options {
    /// Number of voters, 1 to 5.
    pub nodes: usize,
    /// Number of nodes that are configured but not started. There are at most 12 nodes in total.
    pub spares: usize,
    /// Number of read replicas. They follow the voters.
    pub read_replicas: usize,
    /// Number of standby nodes in the site `b`. They follow the read replicas.
    pub standby: usize,
    /// Loads and [`Cluster::client`] call only this node and later ones.
    pub clients_from: usize,
    /// Replaces the binary under test.
    pub program: Option<PathBuf>,
    /// Options of single nodes, in the order of their names.
    pub each: Vec<NodeOptions>,
    /// Binds every process to this processor.
    pub processor: Option<usize>,
    /// Logs at level `trace`.
    pub trace: bool,
    /// Builds a snapshot after this many log entries, and purges the log below it.
    pub snapshot_entries: Option<u64>,
    /// The cluster's Region.
    pub region: &'static str,
    /// One seal key for all nodes, instead of one each.
    pub seal: Option<[u8; 32]>,
    /// Sections of the configuration with seals, instead of a key file for each node.
    pub seals: Option<String>,
    /// A development cluster that stores secrets unencrypted, to show that a search finds them.
    pub sealing_off: bool,
    /// Enforces AWS's request rates. Off by default, because loads exceed them.
    pub request_rates: bool,
    /// Saves scheduled backups to the directory `buckets/backups`.
    pub backups: bool,
    /// Lets topics deliver to endpoints on 127.0.0.1.
    pub notifications: bool,
    /// Serves clients over TLS, and asks for their certificates. `NODE.pem` in the cluster's directory has the certificate of a node.
    pub tls: bool,
}

/// Options of a single node.
#[derive(Debug, Clone, Default)]
pub struct NodeOptions {
    /// Address to listen on. Default 127.0.0.1.
    pub host: Option<String>,
    /// Words before its command line, such as `nsenter --net=…`.
    pub wrapper: Vec<String>,
    /// Environment variables.
    pub environment: Vec<(String, String)>,
    /// Peer address that it advertises, such as that of a proxy.
    pub peers_advertised: Option<String>,
    /// Peer port. A proxy must know it before the node starts.
    pub peers_port: Option<u16>,
    /// Data directory on its own file system.
    pub data: Option<PathBuf>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            nodes: 3,
            spares: 0,
            read_replicas: 0,
            standby: 0,
            clients_from: 0,
            program: None,
            each: Vec::new(),
            processor: None,
            trace: false,
            snapshot_entries: None,
            region: REGION,
            seal: None,
            seals: None,
            sealing_off: false,
            request_rates: false,
            backups: false,
            notifications: false,
            tls: false,
        }
    }
}

impl Options {
    /// Number of nodes that run from the start.
    pub(crate) fn started(&self) -> usize {
        self.nodes + self.read_replicas + self.standby
    }
}

impl Cluster {
    /// Starts three zones as an operator does: initializes one, joins two, and uses the root credential.
    pub fn start() -> Result<Self> {
        Self::start_with(Options::default())
    }

    /// Starts a cluster with options.
    pub fn start_with(options: Options) -> Result<Self> {
        let mut cluster = Self::prepare(&options)?;
        for number in 0..options.nodes {
            cluster.run(number)?;
        }

        let dev: &[&str] = if options.sealing_off { &["--dev"] } else { &[] };
        let bootstrapped = cluster.operator(0, &[&["init", "--account", ACCOUNT], dev].concat())?;
        // `init` of a development cluster creates no credential.
        let create = || cluster.operator(0, &["credential", "create", "--account", ACCOUNT]);
        let credential = if options.sealing_off { create()? } else { bootstrapped };
        let member = |name: &str| credential[name].as_str().map(str::to_owned).context("a credential has parts");
        cluster.credentials = (member("access_key_id")?, member("secret_access_key")?);

        for number in 1..options.nodes {
            cluster.join(number, 0)?;
        }
        for number in 0..options.nodes {
            cluster.wait_ready(number)?;
        }
        // A joined node becomes a voter after it has caught up.
        cluster.wait_voters(options.nodes)?;

        for _ in 0..options.read_replicas {
            cluster.add_read_replica()?;
        }
        for _ in 0..options.standby {
            cluster.add_standby(STANDBY_SITE)?;
        }
        Ok(cluster)
    }

    /// Configures nodes without starting them.
    pub fn prepare(options: &Options) -> Result<Self> {
        let mut cluster =
            Self { zones: Vec::new(), options: options.clone(), credentials: Default::default(), directory: scratch() };
        for _ in 0..options.nodes + options.spares {
            cluster.prepare_zone()?;
        }
        Ok(cluster)
    }

    /// Configures one more node, and returns its number.
    pub fn prepare_zone(&mut self) -> Result<usize> {
        let number = self.zones.len();
        let letter = LETTERS.get(number).with_context(|| format!("a test cluster has at most {NODES_MAX} nodes"))?;
        let node_options = self.options.each.get(number).cloned().unwrap_or_default();
        self.zones.push(Zone::prepare(self.directory.path(), letter, &free_ports(3)?, &self.options, node_options)?);
        Ok(number)
    }

    /// Adds a node that never votes, and waits until it is ready. Returns its number.
    pub fn add_read_replica(&mut self) -> Result<usize> {
        self.add(&["token", "--read-replica"], "replica")
    }

    /// Adds a standby node in another site, and waits until it is ready. Returns its number.
    pub fn add_standby(&mut self, site: &str) -> Result<usize> {
        self.add(&["token", "--site", site], "standby")
    }

    /// Starts and joins the first spare that never ran, or else a new node.
    fn add(&mut self, token: &[&str], role: &str) -> Result<usize> {
        let through = self.wait_leader()?;
        let number = match self.zones.iter().position(|zone| zone.process.is_none() && !zone.log.exists()) {
            Some(spare) => spare,
            None => self.prepare_zone()?,
        };
        self.run(number)?;
        self.join_by(number, through, token)?;
        self.wait_role(number, role)?;
        Ok(number)
    }

    /// Waits until a node is ready and has this role.
    pub fn wait_role(&self, number: usize, role: &str) -> Result<()> {
        let has_role = || self.status(number).is_ok_and(|status| status.ready && status.role == role).then_some(());
        until(&format!("node {number} is a ready {role}"), STARTUP_TIMEOUT, has_role)
            .with_context(|| self.zones[number].log_tail())
    }

    /// Uses the root credential of the cluster from which this one was restored.
    pub fn take_credentials(&mut self, of: &Self) {
        self.credentials.clone_from(&of.credentials);
    }

    /// Uses a root credential that the nodes' data already has.
    pub fn use_credentials(&mut self, access_key_id: &str, secret: &str) {
        self.credentials = (access_key_id.to_owned(), secret.to_owned());
    }

    /// Names another cluster in the configuration of every node, which reads it at its next start. Nothing listens on the
    /// first address, so the nodes must try the next one.
    pub fn add_peer_cluster(&self, other: &Self) -> Result<()> {
        let document = other.document(0)?;
        let mut addresses = vec![json!(format!("127.0.0.1:{}", free_ports(1)?[0]))];
        addresses.extend(document["members"].as_array().into_iter().flatten().map(|member| member["peers"].clone()));
        let region = other.region();
        let addresses = Value::from(addresses);
        let ca = &document["ca_fingerprint"];
        for zone in &self.zones {
            let mut config = File::options().append(true).open(&zone.config)?;
            writeln!(config, "[[peer_clusters]]\nregion = {region:?}\naddresses = {addresses}\nca_fingerprint = {ca}")?;
        }
        Ok(())
    }

    /// Waits until every member reports this number of voters.
    pub fn wait_voters(&self, count: usize) -> Result<()> {
        let reports_count = |number| self.status(number).is_ok_and(|status| status.voters == count as u64);
        until("so many nodes vote", STARTUP_TIMEOUT, || self.members().all(reports_count).then_some(()))
    }

    /// Joins a running node to the cluster of node `through`.
    pub fn join(&self, number: usize, through: usize) -> Result<()> {
        self.join_by(number, through, &["token"])
    }

    /// Replaces the member `id` by a running node.
    pub fn replace(&self, number: usize, through: usize, id: u64) -> Result<()> {
        self.join_by(number, through, &["replace", "--id", &id.to_string()])
    }

    /// Joins a running node with the token that `lockstep operator` prints for `arguments` at node `through`.
    pub fn join_by(&self, number: usize, through: usize, arguments: &[&str]) -> Result<()> {
        let token = self.operator(through, arguments)?;
        let token = token["token"].as_str().context("token gives a token")?;
        self.operator(number, &["join", "--token", token])?;
        Ok(())
    }

    /// All nodes, in the order of their names.
    pub fn zones(&self) -> &[Zone] {
        &self.zones
    }

    /// The cluster's Region.
    pub fn region(&self) -> &'static str {
        self.options.region
    }

    /// Returns the access key id and secret access key of the root user.
    pub fn credentials(&self) -> (&str, &str) {
        (&self.credentials.0, &self.credentials.1)
    }

    /// The directory with all files of all nodes.
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Keeps that directory after the cluster has ended.
    pub fn keep_directory(&mut self) {
        self.directory.disable_cleanup(true);
    }

    /// Returns a gRPC client that knows all nodes and starts with node `first`.
    pub fn client(&self, first: usize) -> client::Client {
        let zones = self.called_zones();
        self.client_of((0..zones.len()).map(|n| &zones[(first + n) % zones.len()]))
    }

    /// The nodes that loads call.
    pub(crate) fn called_zones(&self) -> &[Zone] {
        &self.zones[self.options.clients_from..]
    }

    /// Returns the node for a load's pinned client with this number.
    pub(crate) fn pinned_node(&self, client: usize) -> usize {
        let first = self.options.clients_from;
        first + client % (self.members().count() - first)
    }

    /// Returns a gRPC client of one node.
    pub fn client_at(&self, number: usize) -> client::Client {
        self.client_of([&self.zones[number]])
    }

    fn client_of<'a>(&self, zones: impl IntoIterator<Item = &'a Zone>) -> client::Client {
        self.client_with(self.credentials(), zones)
    }

    /// Returns a gRPC client of one node, as the root user of another account.
    pub fn client_of_account(&self, account: &str, number: usize) -> Result<client::Client> {
        let (access_key_id, secret) = self.credential_of(account)?;
        Ok(self.client_with((&access_key_id, &secret), [&self.zones[number]]))
    }

    /// Returns a gRPC client of one node with this access key id and secret.
    pub fn client_of_key(&self, key: (&str, &str), number: usize) -> client::Client {
        self.client_with(key, [&self.zones[number]])
    }

    /// Creates an access key for the root user of an account. Returns its id and secret.
    pub fn credential_of(&self, account: &str) -> Result<(String, String)> {
        let created = self.operator(0, &["credential", "create", "--account", account])?;
        let member = |name: &str| created[name].as_str().map(str::to_owned).context("a credential has parts");
        Ok((member("access_key_id")?, member("secret_access_key")?))
    }

    fn client_with<'a>(
        &self,
        (access_key_id, secret): (&str, &str),
        zones: impl IntoIterator<Item = &'a Zone>,
    ) -> client::Client {
        // Nodes in network namespaces also listen without TLS.
        let mut builder = client::Client::builder(self.region()).credentials(access_key_id, secret).in_clear();
        for zone in zones {
            builder = builder.endpoint(&zone.endpoint);
        }
        builder.build().expect("an endpoint and credentials are given")
    }

    /// Starts the process of a node.
    pub fn run(&mut self, number: usize) -> Result<()> {
        let zone = &mut self.zones[number];
        let environment: Vec<_> =
            zone.environment.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let process = zone.process.insert(Process::start(&zone.argv, &environment, &zone.log)?);

        let socket = zone.data.join("admin.sock");
        let came_up = until("the admin socket", STARTUP_TIMEOUT, || match socket.exists() {
            false if process.is_running() => None,
            exists => Some(exists),
        })?;
        ensure!(came_up, "node {number} ended at once: {}", zone.log_tail());
        Ok(())
    }

    /// Replaces the program of a node from its next start on.
    pub fn use_program(&mut self, number: usize, program: &Path) {
        let line = &mut self.zones[number].argv;
        // A wrapper such as nsenter may come first. The program is the word before its subcommand.
        let server = line.iter().position(|word| word == "server").expect("a node runs `server`");
        line[server - 1] = program.display().to_string();
    }

    /// Process ids of the running nodes.
    pub fn pids(&self) -> Vec<u32> {
        self.zones.iter().filter_map(|zone| zone.process.as_ref().map(Process::pid)).collect()
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&mut self, number: usize) -> Result<()> {
        self.zones[number].process.as_mut().context("the node runs")?.kill()
    }

    /// Sends a signal to a node.
    pub fn signal(&self, number: usize, signal: Signal) -> Result<()> {
        self.zones[number].process.as_ref().context("the node runs")?.signal(signal)
    }

    /// Ends a node by SIGTERM. Returns true if it exited with success.
    pub fn terminate(&mut self, number: usize) -> Result<bool> {
        let process = self.zones[number].process.as_mut().context("the node runs")?;
        process.signal(Signal::TERM)?;
        process.wait()
    }

    /// Waits until a node is ready.
    pub fn wait_ready(&self, number: usize) -> Result<()> {
        let ready = || self.status(number).is_ok_and(|status| status.ready).then_some(());
        until("the node is ready", STARTUP_TIMEOUT, ready).with_context(|| self.zones[number].log_tail())
    }

    /// Waits until a node has the key that signs audit trails. A cluster creates it in the background, after its first audit record.
    pub fn wait_audit_key(&self, number: usize) -> Result<()> {
        let public_key = self.zones[number].data.join("audit/public-key.pem");
        until("the audit key", STARTUP_TIMEOUT, || public_key.exists().then_some(()))
    }

    /// Waits until a node has encrypted its database.
    pub fn wait_encrypted(&self, number: usize) -> Result<()> {
        let is_encrypted = || (self.document(number).ok()?["disk_encrypted"] == true).then_some(());
        until("the database is encrypted", STARTUP_TIMEOUT, is_encrypted).with_context(|| self.zones[number].log_tail())
    }

    /// Waits for a leader and returns its number.
    pub fn wait_leader(&self) -> Result<usize> {
        until("a leader", STARTUP_TIMEOUT, || self.leader())
    }

    /// Returns the leader of the highest term.
    pub fn leader(&self) -> Option<usize> {
        let leaders = (0..self.zones.len()).filter_map(|number| {
            let status = self.status(number).ok()?;
            (status.role == "leader").then_some((status.term, number))
        });
        leaders.max().map(|(_, number)| number)
    }

    /// Makes a node the leader. Retries the command, because an election can get in its way on a busy machine.
    pub fn make_leader(&self, number: usize) -> Result<()> {
        let id = self.status(number)?.id.to_string();
        until("the leader that was asked for", STARTUP_TIMEOUT, || {
            let _ = self.operator(number, &["transfer", "--to", &id]);
            (self.leader() == Some(number)).then_some(())
        })
    }

    /// Waits until elections have stopped. Returns at once if the term at `node` is still `before`. Otherwise the term
    /// must stay the same for some seconds: a single election proves nothing, because a busy machine causes some.
    pub fn wait_undisturbed(&self, node: usize, before: u64) -> Result<()> {
        /// A node that disturbs a cluster stands for election several times meanwhile.
        const QUIET: Duration = Duration::from_secs(3);
        let mut before = before;
        until("a time without an election", STARTUP_TIMEOUT, || {
            let now = self.status(node).ok()?.term;
            if now == before {
                return Some(());
            }
            before = now;
            std::thread::sleep(QUIET);
            None
        })
    }

    /// Waits until all nodes have applied the same entries, and returns their statuses.
    pub fn wait_level(&self) -> Result<Vec<NodeStatus>> {
        until("all nodes have applied the same", STARTUP_TIMEOUT, || {
            self.statuses().filter(|all| all.iter().all(|status| status.applied == all[0].applied && status.ready))
        })
    }

    fn statuses(&self) -> Option<Vec<NodeStatus>> {
        self.members().map(|number| self.status(number).ok()).collect()
    }

    /// Returns the nodes that were started and not retired, running or not.
    pub fn members(&self) -> impl Iterator<Item = usize> + '_ {
        self.zones.iter().enumerate().filter(|(_, zone)| zone.process.is_some()).map(|(number, _)| number)
    }

    /// Ends a node's process. It no longer counts as a member.
    pub fn retire(&mut self, number: usize) {
        self.zones[number].process = None;
    }

    /// Exit status of a node, if it has ended.
    pub fn exit(&mut self, number: usize) -> Option<ExitStatus> {
        self.zones[number].process.as_mut().and_then(Process::exit)
    }

    /// Environment variables for the next start of a node.
    pub fn environment(&mut self, number: usize) -> &mut Vec<(String, String)> {
        &mut self.zones[number].environment
    }

    /// Returns the whole status of a node as JSON. It also works for an empty or a quarantined node.
    pub fn document(&self, number: usize) -> Result<Value> {
        let data = self.zones[number].data.to_str().context("a path in UTF-8")?;
        let output =
            Command::new(program()).args(["status", "--local", "--node", data, "--output", "json"]).output()?;
        let mut response: Value = serde_json::from_slice(&output.stdout).context("lockstep prints JSON")?;
        Ok(response["nodes"][0].take())
    }

    /// Makes a node ask every other node for its status. It does not matter which of them respond.
    pub fn ask_peers(&self, number: usize) -> Result<()> {
        Command::new(program())
            .args(["status", "--output", "json", "--node"])
            .arg(&self.zones[number].data)
            .output()?;
        Ok(())
    }

    /// The status of a node.
    pub fn status(&self, number: usize) -> Result<NodeStatus> {
        let zone = &self.zones[number];
        let is_paused = || zone.process.as_ref().is_some_and(Process::is_paused);
        node_status(zone.data.join("admin.sock"), is_paused)
    }

    /// Runs `lockstep operator …` at a node.
    pub fn operator(&self, number: usize, arguments: &[&str]) -> Result<Value> {
        let data = self.zones[number].data.to_str().context("a path in UTF-8")?;
        let mut line = vec!["operator"];
        line.extend(arguments);
        line.extend(["--node", data, "--output", "json"]);
        lockstep(&line).with_context(|| self.zones[number].log_tail())
    }
}

impl Zone {
    /// Writes a node's configuration and key files. `ports` are those for clients, peers and metrics, in this order.
    fn prepare(
        directory: &Path,
        letter: &str,
        ports: &[u16],
        options: &Options,
        node_options: NodeOptions,
    ) -> Result<Self> {
        let name = format!("zone-{letter}");
        let seal = directory.join(format!("{name}.seal"));
        let data = node_options.data.unwrap_or_else(|| directory.join(&name));
        let host = node_options.host.unwrap_or_else(|| "127.0.0.1".to_owned());
        let config = directory.join(format!("{name}.toml"));
        match options.seal {
            None => crypto::KeyFileSeal::make(&seal)?,
            Some(key) => File::options().create_new(true).write(true).mode(0o600).open(&seal)?.write_all(&key)?,
        }

        let region = options.region;
        let buckets = directory.join("buckets");
        std::fs::create_dir_all(buckets.join("reports"))?;
        let mut text = format!(
            "name = \"{name}\"\nzone = \"{region}{letter}\"\nregion = \"{region}\"\ndata_dir = {data:?}\nbuckets = {buckets:?}\n\
             public_parameters = {:?}\n[listen]\nclients = \"{host}:{}\"\npeers = \"{host}:{}\"\nmetrics = \"{host}:{}\"\n",
            checkout().join("deploy/public-parameters.json"),
            ports[0],
            node_options.peers_port.unwrap_or(ports[1]),
            ports[2],
        );
        if let Some(advertised) = &node_options.peers_advertised {
            text += &format!("peers_advertised = \"{advertised}\"\n");
        }
        if host != "127.0.0.1" {
            text += "clients_in_clear = true\n";
        }
        match &options.seals {
            None => text += &format!("[seal]\nkind = \"file\"\npath = {seal:?}\n"),
            Some(seals) => text += seals,
        }

        if let Some(library) = std::env::var_os("LOCKSTEP_TEST_SOFTHSM") {
            text += &format!(
                "[[security_modules]]\ncluster_id = \"cluster-abcdefghijk\"\naccount = \"{ACCOUNT}\"\n\
                 library = {library:?}\ntoken = \"lockstep\"\n"
            );
        }
        if options.backups {
            std::fs::create_dir_all(buckets.join("backups"))?;
            text += "[backup]\nbucket = \"backups\"\n";
        }
        if options.notifications {
            text += "[notifications]\nhosts = [\"127.0.0.1\"]\n";
        }
        if options.tls {
            let certificate = directory.join(format!("{name}.pem"));
            let key = directory.join(format!("{name}.key"));
            let mut params = rcgen::CertificateParams::new([host.clone()])?;
            params.distinguished_name.push(rcgen::DnType::CommonName, &name);
            let pair = rcgen::KeyPair::generate()?;
            std::fs::write(&certificate, params.self_signed(&pair)?.pem())?;
            File::options()
                .create_new(true)
                .write(true)
                .mode(0o600)
                .open(&key)?
                .write_all(pair.serialize_pem().as_bytes())?;
            text += &format!("[tls]\ncertificate = {certificate:?}\nkey = {key:?}\nclient_certificates = true\n");
        }
        if options.trace {
            text += "[log]\nfilter = \"trace\"\n";
        }
        text += &format!("[limits]\nrequest_rates = {}\n", options.request_rates);
        if let Some(entries) = options.snapshot_entries {
            text += &format!("snapshot_entries = {entries}\nlog_tail_entries = 10\n");
        }
        std::fs::write(&config, text)?;

        let program = options.program.clone().unwrap_or_else(program);
        let server = [&program, Path::new("server"), Path::new("--config"), &config];
        let server: Vec<String> = server.iter().map(|word| word.display().to_string()).collect();
        let bind = options.processor.map(|number| ["taskset".to_owned(), "-c".to_owned(), number.to_string()]);
        let mut environment = node_options.environment;
        if options.sealing_off {
            environment.push(("LOCKSTEP_TEST_SEALING_OFF".to_owned(), "1".to_owned()));
        }

        Ok(Self {
            endpoint: format!("{}://{host}:{}", if options.tls { "https" } else { "http" }, ports[0]),
            metrics: format!("http://{host}:{}", ports[2]),
            argv: node_options.wrapper.into_iter().chain(bind.into_iter().flatten()).chain(server).collect(),
            log: directory.join(format!("{name}.log")),
            environment,
            name,
            data,
            config,
            seal,
            process: None,
        })
    }

    fn log_tail(&self) -> String {
        let log = std::fs::read_to_string(&self.log).unwrap_or_default();
        let lines: Vec<&str> = log.lines().collect();
        format!("{} says: {}", self.name, lines[lines.len().saturating_sub(15)..].join("\n"))
    }
}

/// Runs the binary and parses the JSON that it prints.
pub fn lockstep(arguments: &[&str]) -> Result<Value> {
    let output = Command::new(program()).args(arguments).output().context("lockstep cannot be started")?;
    if !output.status.success() {
        bail!("lockstep {}: {}", arguments.join(" "), String::from_utf8_lossy(&output.stderr));
    }
    if output.stdout.trim_ascii().is_empty() {
        return Ok(Value::Null);
    }
    serde_json::from_slice(&output.stdout).context("lockstep prints JSON")
}
