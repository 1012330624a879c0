//! The layout of a development cluster: its zones, their ports and configurations. It is stored in the cluster's directory for the
//! next start.

use crate::args::{self, PolicyMode};
use crate::dev::{limits, ports};
use crate::status::Named;
use anyhow::{Context as _, Result, bail};
use node::{
    Acme, Config, DatabaseRotator, Hosted, Limits, Listen, Log, LogFormat, Notifications, Process, RotationFunction,
    SealConfig, Traces,
};
use serde::{Deserialize, Serialize};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

const FILE: &str = "dev.json";
const NODES_DEFAULT: u8 = 3;
const REGION_DEFAULT: &str = "us-east-1";
const ACCOUNT_DEFAULT: &str = "000000000000";
/// Maximum number of Regions. AWS has 39. Each Region adds a database and a Raft group to every zone's process.
const REGIONS_MAX: usize = 40;
/// Ports of one zone: clients, peers, metrics, revocation lists.
const PORTS_PER_ZONE: usize = 4;
/// The names of this machine. They are the allowed hosts of external key store proxies and databases: callers are also on this machine,
/// so they could reach these hosts themselves.
const LOCAL_HOSTS: [&str; 2] = ["localhost", "127.0.0.1"];
/// The public parameters of a new cluster.
const PUBLIC_PARAMETERS: &[u8] = include_bytes!("../../../../deploy/public-parameters.json");

/// The path of this program when the first zone started. The system forgets it once a build or an upgrade replaces the file.
static PROGRAM: LazyLock<Option<PathBuf>> = LazyLock::new(|| std::env::current_exe().ok());

/// The layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    /// The first Region, which is in the commands on the screen.
    pub region: String,
    pub account: String,
    /// True if accounts are limited to AWS's request rates. Each start may change it.
    #[serde(default)]
    pub request_rates: bool,
    /// True if policies are not enforced. Each start may change it.
    #[serde(default)]
    pub soft_policies: bool,
    /// The URL of the function that rotates secrets. Each start may change it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rotation_function: Option<String>,
    /// The file or URL with the machine images. Each start may change it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine_images: Option<String>,
    /// The URL of the collector of traces. Each start may change it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traces: Option<String>,
    /// Where clients reach the cluster, in the URLs of ACME endpoints. Each start may change it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    pub zones: Vec<Zone>,
}

/// One zone: a process with a node of every Region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Zone {
    pub name: String,
    pub zone: String,
    /// The node's data directory.
    pub data: PathBuf,
    /// The node's configuration.
    pub config: PathBuf,
    /// The process's log.
    pub log: PathBuf,
    pub clients: SocketAddr,
    pub peers: SocketAddr,
    pub metrics: SocketAddr,
    /// Revocation lists and OCSP. A cluster of an older version has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revocation: Option<SocketAddr>,
    /// Its nodes in the other Regions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub further: Vec<Hosted>,
}

impl Layout {
    /// True if the directory has a cluster.
    pub fn is_at(data: &Path) -> bool {
        data.join(FILE).is_file()
    }

    /// Reads the layout of a directory.
    ///
    /// # Errors
    /// If there is none.
    pub fn read(data: &Path) -> Result<Self> {
        let path = data.join(FILE);
        let text = std::fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
        let layout: Self = serde_json::from_slice(&text).with_context(|| format!("{} is damaged", path.display()))?;
        Ok(layout.placed_in(data))
    }

    /// Sets all paths to `data`, because the directory may have been moved or copied.
    fn placed_in(mut self, data: &Path) -> Self {
        for zone in &mut self.zones {
            zone.data = data.join(&zone.name);
            zone.config = data.join(format!("{}.toml", zone.name));
            zone.log = data.join(format!("{}.log", zone.name));
            for hosted in &mut zone.further {
                hosted.data_dir = data.join(&hosted.name);
            }
        }
        self
    }

    /// Reads the layout of a directory, or creates one from `options`.
    ///
    /// # Errors
    /// If `options` contradicts the existing cluster, or is not supported.
    pub fn open(data: &Path, options: &args::Dev) -> Result<Self> {
        check(options)?;
        if !Self::is_at(data) {
            let layout = Self::new(data, options)?;
            layout.check_chaos(options)?;
            layout.write(data)?;
            return Ok(layout);
        }

        let mut layout = Self::read(data)?;
        layout.check_compatible(data, options)?;
        layout.check_chaos(options)?;

        let new: Vec<&String> = options.regions.iter().filter(|region| !layout.hosts(region)).collect();
        // The configuration may come from another directory, or from a version without request rates.
        let soft_policies = options.policies == PolicyMode::Soft;
        let differs = |zone: &Zone| {
            Config::load(&zone.config).is_ok_and(|config| {
                config.limits.request_rates != options.request_rates
                    || config.soft_policies != soft_policies
                    || config.rotation_functions != rotation_functions(options.rotation_function.as_ref())
                    || config.machine_images != options.machine_images
                    || config.traces != traces(options.traces.as_ref())
                    || config.acme.url != url(options)
                    || config.public_parameters != Some(zone.public_parameters())
                    || config.data_dir != zone.data
            })
        };

        let is_outdated = options.request_rates != layout.request_rates || layout.zones.iter().any(differs);
        if !new.is_empty() || is_outdated {
            new.into_iter().try_for_each(|region| layout.add(data, region))?;
            layout.request_rates = options.request_rates;
            layout.soft_policies = soft_policies;
            layout.rotation_function = options.rotation_function.clone();
            layout.machine_images = options.machine_images.clone();
            layout.traces = options.traces.clone();
            layout.url = url(options);
            layout.write(data)?;
        }
        Ok(layout)
    }

    /// Rejects options that an existing cluster cannot change.
    fn check_compatible(&self, data: &Path, options: &args::Dev) -> Result<()> {
        let path = data.display();
        if options.nodes.is_some_and(|nodes| usize::from(nodes) != self.zones.len()) {
            bail!("the cluster in {path} has this number of nodes: {}; a cluster cannot change it", self.zones.len());
        }
        if options.account.as_ref().is_some_and(|account| *account != self.account) {
            bail!("the cluster in {path} has the account {}; a cluster cannot change it", self.account);
        }

        // If Regions are given, they must include all existing ones.
        let existing = self.regions();
        let includes_all = existing.iter().all(|region| options.regions.iter().any(|given| given == region));
        if !options.regions.is_empty() && !includes_all {
            let existing = existing.join(",");
            bail!("the cluster in {path} has the Regions {existing} and keeps them; --regions may add others");
        }
        Ok(())
    }

    /// Rejects `--chaos` if any fault would cost the majority, unless that is allowed.
    fn check_chaos(&self, options: &args::Dev) -> Result<()> {
        let zones_min = limits::CHAOS_ZONES_MIN;
        if options.chaos.is_some() && !options.lose_majority && self.zones.len() < zones_min {
            bail!("--chaos needs {zones_min} zones to keep a majority: use more, or add --lose-majority");
        }
        Ok(())
    }

    /// Returns every Region. The cluster's first Region comes first.
    pub fn regions(&self) -> Vec<&str> {
        let further = self.zones.iter().take(1).flat_map(|zone| &zone.further);
        std::iter::once(self.region.as_str()).chain(further.map(|hosted| hosted.region.as_str())).collect()
    }

    /// Returns every node, for status requests. The nodes are ordered by Region.
    pub fn nodes(&self) -> Vec<Named> {
        let nodes_in_region = |region_index| self.zones.iter().map(move |zone: &Zone| zone.node(region_index));
        (0..self.regions().len()).flat_map(nodes_in_region).collect()
    }

    /// True if clients reach the cluster at this URL. False if its port changes with every start.
    pub fn is_reached_at(&self, endpoint: &str) -> bool {
        let port = |url: &str| {
            let (host, port) = url.strip_prefix("http://")?.trim_end_matches('/').rsplit_once(':')?;
            LOCAL_HOSTS.contains(&host).then(|| port.parse::<u16>().ok())?
        };
        port(endpoint).is_some_and(|endpoint_port| self.url.as_deref().and_then(port) == Some(endpoint_port))
    }

    /// Returns the ports of all zones.
    pub fn ports(&self) -> Vec<u16> {
        let ports_of_zone = |zone: &Zone| {
            let further = zone.further.iter().map(|hosted| hosted.peers.port());
            let own = [Some(zone.clients), Some(zone.peers), Some(zone.metrics), zone.revocation];
            own.into_iter().flatten().map(|address| address.port()).chain(further).collect::<Vec<_>>()
        };
        self.zones.iter().flat_map(ports_of_zone).collect()
    }

    /// Returns the index of the zone with this address for peers, in any Region.
    pub fn zone_at(&self, peers: SocketAddr) -> Option<usize> {
        let listens = |zone: &Zone| zone.peers == peers || zone.further.iter().any(|hosted| hosted.peers == peers);
        self.zones.iter().position(listens)
    }

    fn hosts(&self, region: &str) -> bool {
        self.regions().contains(&region)
    }

    /// Returns the index of a Region. A new Region is added, and stored before its nodes start.
    ///
    /// # Errors
    /// If the directory cannot be written, or the machine has no free ports.
    pub fn find_or_add_region(&mut self, data: &Path, region: &str) -> Result<usize> {
        if !self.hosts(region) {
            // Change a copy, so that an error leaves this layout as it was.
            let mut grown = self.clone();
            grown.add(data, region)?;
            grown.write(data)?;
            *self = grown;
        }
        let region_index = self.regions().iter().position(|name| *name == region);
        region_index.context("the new Region is missing from the layout")
    }

    /// Adds a Region with an empty node in each zone.
    fn add(&mut self, data: &Path, region: &str) -> Result<()> {
        let ports = ports::free_beside(self.zones.len(), &self.ports())?;
        for ((zone, letter), port) in self.zones.iter_mut().zip('a'..).zip(ports) {
            let name = format!("{region}{letter}");
            zone.further.push(Hosted {
                region: region.to_owned(),
                zone: name.clone(),
                data_dir: data.join(&name),
                name,
                peers: SocketAddr::from((Ipv4Addr::LOCALHOST, port)),
            });
        }
        Ok(())
    }

    fn new(data: &Path, options: &args::Dev) -> Result<Self> {
        let nodes = options.nodes.unwrap_or(NODES_DEFAULT);
        let (region, further) = match options.regions.split_first() {
            Some((first, further)) => (first.clone(), further),
            None => (REGION_DEFAULT.to_owned(), &[][..]),
        };
        let ports = ports::free(usize::from(nodes) * PORTS_PER_ZONE)?;
        let zones =
            ports.chunks(PORTS_PER_ZONE).zip('a'..).map(|(ports, letter)| Zone::new(data, &region, letter, ports));
        let mut layout = Self {
            zones: zones.collect(),
            account: options.account.clone().unwrap_or_else(|| ACCOUNT_DEFAULT.to_owned()),
            request_rates: options.request_rates,
            soft_policies: options.policies == PolicyMode::Soft,
            rotation_function: options.rotation_function.clone(),
            machine_images: options.machine_images.clone(),
            traces: options.traces.clone(),
            url: url(options),
            region,
        };
        further.iter().try_for_each(|region| layout.add(data, region))?;
        Ok(layout)
    }

    /// Writes the configurations first. The directory counts as a cluster as soon as it has the list of zones.
    fn write(&self, data: &Path) -> Result<()> {
        for zone in &self.zones {
            let mut config = zone.configuration(self);
            if zone.config.exists() {
                // Keeps manual edits, except for the options of this command.
                let limits = Limits { request_rates: self.request_rates, ..Config::load(&zone.config)?.limits };
                let kept = Config::load(&zone.config)?;
                config = Config {
                    limits,
                    regions: config.regions,
                    data_dir: config.data_dir,
                    soft_policies: config.soft_policies,
                    rotation_functions: config.rotation_functions,
                    machine_images: config.machine_images,
                    traces: config.traces,
                    acme: Acme { url: config.acme.url, ..kept.acme },
                    public_parameters: config.public_parameters,
                    ..kept
                };
            }

            if !zone.public_parameters().exists() {
                node::DataDirectory::replace(&zone.public_parameters(), PUBLIC_PARAMETERS)?;
            }
            node::DataDirectory::replace(&zone.config, toml::to_string(&config)?.as_bytes())?;
        }

        Ok(node::DataDirectory::replace(&data.join(FILE), serde_json::to_string_pretty(self)?.as_bytes())?)
    }
}

/// Where clients reach the cluster. `None` if the port changes with every start.
fn url(options: &args::Dev) -> Option<String> {
    (options.port != 0).then(|| format!("http://localhost:{}", options.port))
}

/// Returns the export of all calls to a collector.
fn traces(collector: Option<&String>) -> Option<Traces> {
    collector.map(|collector| Traces { collector: collector.clone(), one_in: 1 })
}

/// Returns one function for every ARN.
fn rotation_functions(url: Option<&String>) -> Vec<RotationFunction> {
    url.map(|url| RotationFunction { arn: "*".to_owned(), url: url.clone(), ..RotationFunction::default() })
        .into_iter()
        .collect()
}

/// Returns the function `lockstep-databases`, for databases on this machine.
fn database_rotator() -> DatabaseRotator {
    let hosts = LOCAL_HOSTS.map(str::to_owned).to_vec();
    DatabaseRotator { function: "lockstep-databases".to_owned(), role: None, hosts, ca: None, accounts: None }
}

impl Zone {
    fn new(data: &Path, region: &str, letter: char, ports: &[u16]) -> Self {
        let name = format!("{region}{letter}");
        let address = |port: u16| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        Self {
            data: data.join(&name),
            config: data.join(format!("{name}.toml")),
            log: data.join(format!("{name}.log")),
            clients: address(ports[0]),
            peers: address(ports[1]),
            metrics: address(ports[2]),
            revocation: Some(address(ports[3])),
            zone: name.clone(),
            name,
            further: Vec::new(),
        }
    }

    /// Returns the endpoint of this zone alone.
    pub fn endpoint(&self) -> String {
        format!("http://{}", self.clients)
    }

    /// Returns the file with the public parameters of all zones. It may be edited.
    fn public_parameters(&self) -> PathBuf {
        self.config.with_file_name("public-parameters.json")
    }

    fn configuration(&self, layout: &Layout) -> Config {
        Config {
            name: self.name.clone(),
            zone: self.zone.clone(),
            region: layout.region.clone(),
            data_dir: self.data.clone(),
            soft_policies: layout.soft_policies,
            key_store_proxies: LOCAL_HOSTS.map(str::to_owned).to_vec(),
            key_store_ca: None,
            buckets: None,
            backup: None,
            public_parameters: Some(self.public_parameters()),
            machine_images: layout.machine_images.clone(),
            endpoints: Vec::new(),
            listen: Listen {
                trusted_proxies: Vec::new(),
                proxy_protocol: false,
                clients: self.clients,
                peers: self.peers,
                peers_advertised: None,
                metrics: self.metrics,
                revocation: self.revocation,
                clients_in_clear: false,
            },
            tls: None,
            seal: SealConfig::Dev.into(),
            limits: Limits { request_rates: layout.request_rates, ..Limits::default() },
            process: Process::default(),
            log: Log { format: LogFormat::Text, ..Log::default() },
            traces: traces(layout.traces.as_ref()),
            rotation_functions: rotation_functions(layout.rotation_function.as_ref()),
            database_rotators: vec![database_rotator()],
            webhook_rotators: Vec::new(),
            event_webhooks: Vec::new(),
            event_commands: Vec::new(),
            notifications: Some(Notifications {
                hosts: LOCAL_HOSTS.map(str::to_owned).to_vec(),
                ..Notifications::default()
            }),
            local_buckets: Vec::new(),
            s3_buckets: Vec::new(),
            syslog_buckets: Vec::new(),
            // The ports of Pebble, because a developer's web server has no privileges.
            acme: Acme { url: layout.url.clone(), http_port: 5002, tls_port: 5001, ..Acme::default() },
            public_certificates: None,
            identity_providers: Vec::new(),
            peer_clusters: Vec::new(),
            identities_from: None,
            security_modules: Vec::new(),
            regions: self.further.clone(),
        }
    }

    /// Returns the zone's node in the Region with this index, for status requests.
    ///
    /// # Panics
    /// If there is no such Region.
    pub fn node(&self, region_index: usize) -> Named {
        // Index 0 is the first Region, which is not in `further`.
        let (name, zone, data) = match region_index.checked_sub(1).map(|further| &self.further[further]) {
            None => (&self.name, &self.zone, &self.data),
            Some(hosted) => (&hosted.name, &hosted.zone, &hosted.data_dir),
        };
        Named { name: name.clone(), zone: zone.clone(), socket: node::DataDirectory::admin_socket_in(data) }
    }

    /// Returns the command line that starts the node.
    ///
    /// # Errors
    /// If a path is not UTF-8. The ready file cannot contain such a path.
    pub fn start_line(&self) -> Result<Vec<String>> {
        let program = PROGRAM.as_deref().context("failed to find the path of this program")?;
        let word = |path: &Path| path.to_str().map(str::to_owned).context("a path is not UTF-8");
        Ok(vec![word(program)?, "server".to_owned(), "--config".to_owned(), word(&self.config)?])
    }
}

fn check(options: &args::Dev) -> Result<()> {
    if options.regions.len() > REGIONS_MAX {
        bail!("--regions names {} Regions; a cluster has at most {REGIONS_MAX}", options.regions.len());
    }
    for (number, name) in options.regions.iter().enumerate() {
        if !node::is_aws_region(name) {
            bail!("--regions names {name:?}, which is not a Region name such as us-east-1");
        }
        if options.regions[..number].contains(name) {
            bail!("--regions names {name} twice");
        }
    }
    if let Some(account) = &options.account {
        let digits = account.len() == 12 && account.bytes().all(|byte| byte.is_ascii_digit());
        if !digits {
            bail!("--account is {account:?}, but must be twelve digits");
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(nodes: Option<u8>, account: Option<&str>, regions: &[&str]) -> args::Dev {
        args::Dev {
            nodes,
            account: account.map(str::to_owned),
            regions: regions.iter().map(|region| (*region).to_owned()).collect(),
            ..args::Dev::default()
        }
    }

    fn check_rejected(data: &Path, options: &args::Dev, expected: &str) {
        let error = Layout::open(data, options).expect_err(expected).to_string();
        assert!(error.contains(expected), "{error}");
    }

    #[test]
    fn a_directory_holds_the_same_cluster_next_time() {
        let temp = tempfile::tempdir().expect("temp");
        let created = Layout::open(temp.path(), &options(None, None, &[])).expect("new");
        assert_eq!(
            (created.zones.len(), created.region.as_str(), created.account.as_str()),
            (3, "us-east-1", "000000000000")
        );
        assert_eq!(Layout::open(temp.path(), &options(Some(3), None, &["us-east-1"])).expect("there"), created);
        check_rejected(temp.path(), &options(Some(5), None, &[]), "number of nodes: 3");
        check_rejected(temp.path(), &options(None, Some("111122223333"), &[]), "the account 000000000000");
        check_rejected(temp.path(), &options(None, None, &["eu-west-1"]), "has the Regions us-east-1 and keeps them");
    }

    #[test]
    fn a_copied_directory_leaves_the_original_alone() {
        let temp = tempfile::tempdir().expect("temp");
        let original = temp.path().join("original");
        let copy = temp.path().join("copy");
        std::fs::create_dir_all(&original).expect("made");
        let two = options(None, None, &["us-east-1", "eu-west-1"]);
        Layout::open(&original, &two).expect("new");
        std::fs::create_dir(&copy).expect("made");
        for file in std::fs::read_dir(&original).expect("listed").map(|file| file.expect("a file")) {
            std::fs::copy(file.path(), copy.join(file.file_name())).expect("copied");
        }
        let opened = Layout::open(&copy, &options(None, None, &[])).expect("there");
        for zone in &opened.zones {
            let config = Config::load(&zone.config).expect("valid");
            let paths = [&zone.data, &zone.config, &zone.log, &config.data_dir, &config.regions[0].data_dir];
            assert!(paths.iter().all(|path| path.starts_with(&copy)), "{paths:?}");
        }
    }

    #[test]
    fn a_region_is_added_and_none_is_lost() {
        let temp = tempfile::tempdir().expect("temp");
        let created = Layout::open(temp.path(), &options(Some(2), None, &["us-east-1", "eu-west-1"])).expect("new");
        assert_eq!(created.regions(), ["us-east-1", "eu-west-1"]);
        let named: Vec<String> = created.nodes().into_iter().map(|node| node.zone).collect();
        assert_eq!(named, ["us-east-1a", "us-east-1b", "eu-west-1a", "eu-west-1b"]);
        check_rejected(temp.path(), &options(None, None, &["us-east-1"]), "has the Regions us-east-1,eu-west-1");
        let config = Config::load(&created.zones[0].config).expect("valid");
        let limits = Limits { connections: 77, ..config.limits.clone() };
        let edited = toml::to_string(&Config { limits, ..config }).expect("serialises");
        std::fs::write(&created.zones[0].config, edited).expect("written");
        let more = options(None, None, &["eu-west-1", "us-east-1", "ap-south-1"]);
        let grown = Layout::open(temp.path(), &more).expect("one more");
        assert_eq!(grown.regions(), ["us-east-1", "eu-west-1", "ap-south-1"]);
        assert_eq!(Layout::open(temp.path(), &options(None, None, &[])).expect("there"), grown);
        assert_eq!(grown.ports()[..5], created.ports()[..5]);
        let mut ports = grown.ports();
        ports.sort_unstable();
        ports.dedup();
        assert_eq!(ports.len(), 2 * (4 + 2), "each port is one part's");
        let config = Config::load(&grown.zones[0].config).expect("valid");
        assert_eq!((config.limits.connections, config.regions.len()), (77, 2), "an edited configuration stays");
    }

    #[test]
    fn every_zone_has_a_configuration_that_a_node_takes() {
        let temp = tempfile::tempdir().expect("temp");
        let created = Layout::open(temp.path(), &options(Some(5), None, &["eu-west-1"])).expect("new");
        for zone in &created.zones {
            let config = Config::load(&zone.config).expect("valid");
            assert!(config.loopback_only());
            assert_eq!((config.name, config.data_dir), (zone.name.clone(), zone.data.clone()));
        }
        let named: Vec<&str> = created.zones.iter().map(|zone| zone.zone.as_str()).collect();
        assert_eq!(named, ["eu-west-1a", "eu-west-1b", "eu-west-1c", "eu-west-1d", "eu-west-1e"]);
    }

    #[test]
    fn request_rates_and_soft_policies_are_on_for_as_long_as_they_are_asked_for() {
        let temp = tempfile::tempdir().expect("temp");
        for (request_rates, is_soft) in [(false, false), (true, false), (true, true), (false, true), (false, false)] {
            let policies = if is_soft { PolicyMode::Soft } else { PolicyMode::Enforced };
            let options = args::Dev { request_rates, policies, ..options(None, None, &[]) };
            let created = Layout::open(temp.path(), &options).expect("a layout");
            for zone in &created.zones {
                let config = Config::load(&zone.config).expect("valid");
                assert_eq!((config.limits.request_rates, config.soft_policies), (request_rates, is_soft));
            }
        }
    }

    #[test]
    fn a_directory_of_before_there_were_rates_gets_none() {
        let temp = tempfile::tempdir().expect("temp");
        let created = Layout::open(temp.path(), &options(None, None, &[])).expect("new");
        let rates = || Config::load(&created.zones[1].config).expect("valid").limits.request_rates;
        let text = std::fs::read_to_string(&created.zones[1].config).expect("there");
        let previous: Vec<&str> = text.lines().filter(|line| !line.starts_with("request_rates")).collect();
        std::fs::write(&created.zones[1].config, previous.join("\n")).expect("written");
        assert!(rates(), "what is not said is a server's");
        Layout::open(temp.path(), &options(None, None, &[])).expect("there");
        assert!(!rates());
    }

    #[test]
    fn invalid_regions_and_accounts_are_rejected() {
        let temp = tempfile::tempdir().expect("temp");
        for (regions, expected) in [
            (&["nope"][..], "\"nope\", which is not a Region name"),
            (&["us-east-1", ""], "\"\", which is not a Region name"),
            (&["us-east-1", "../x"], "not a Region name"),
            (&["us-east-1", "eu-west-1", "us-east-1"], "us-east-1 twice"),
            (&["us-east-1"; 41], "at most 40"),
        ] {
            check_rejected(temp.path(), &options(None, None, regions), expected);
        }
        check_rejected(temp.path(), &options(None, Some("1234"), &[]), "twelve digits");
        assert!(!Layout::is_at(temp.path()));
    }
}
