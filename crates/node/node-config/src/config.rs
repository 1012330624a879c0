//! The configuration of one node: a TOML file, validated in full before anything is opened.
//!
//! Unknown fields are rejected: a misspelt limit must not silently be the default.

mod accounts;
mod acme;
mod backup;
mod buckets;
mod endpoints;
mod event_command;
mod event_webhook;
mod key_stores;
mod network;
mod notifications;
mod process;
mod public_certificates;
#[cfg(test)]
mod reference;
mod regions;
mod reload;
mod rotation;
mod seal;
#[cfg(test)]
mod tests;
mod value;

pub use accounts::admits;
pub use acme::Acme;
pub use backup::Backup;
pub use buckets::{LocalBucket, S3Bucket, SyslogBucket};
pub use endpoints::Endpoint;
pub use event_command::EventCommand;
pub use event_webhook::EventWebhook;
pub use network::{Listen, Tls, TlsVersion};
pub use notifications::Notifications;
pub use process::{Limits, Log, LogFormat, Process, Traces};
pub use public_certificates::PublicCertificates;
pub use regions::{Hosted, PeerCluster};
pub use reload::LiveConfig;
pub use rotation::RotationFunction;
pub use seal::{KmsSeal, SealConfig, Seals};
pub use value::ConfigError;
pub use value::{check_address, require_dns_label};

use crate::limits;
use keystore::SecurityModule;
use rotators::{DatabaseRotator, WebhookRotator};
use serde::{Deserialize, Serialize};
use serde_json::Map;
use state_machine::Region;
use std::path::{Path, PathBuf};
use value::{invalid_value, is_url, require_absolute};

/// Options that may differ between the nodes of a cluster.
const OWN_OPTIONS: [&str; 14] = [
    "name",
    "zone",
    "data_dir",
    "buckets",
    "public_parameters",
    "listen",
    "endpoints",
    "tls",
    "seal",
    "limits",
    "process",
    "log",
    "traces",
    "regions",
];

/// The file that `lockstep server --config` reads.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The node's name: 1 to 63 of `a-z`, `0-9` and `-`. A DNS label, and the name in its certificate.
    pub name: String,
    /// The availability zone of the node, in the same form. Give each voter its own zone.
    pub zone: String,
    /// The Region that its cluster serves.
    pub region: String,
    /// The data directory, on a local disk. No other node may use it.
    pub data_dir: PathBuf,
    /// Allows requests that policies deny, and reports them. Only for development clusters.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub soft_policies: bool,
    /// Hosts of external key store proxies (XKS). Nodes connect to no other, so that a caller cannot send them to an internal address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_store_proxies: Vec<String>,
    /// Authorities of these proxies' certificates, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key_store_ca: Option<PathBuf>,
    /// A directory whose subdirectories replace S3's buckets, for trails and for audit reports of certificate authorities.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub buckets: Option<PathBuf>,
    /// The public parameters, below `/aws/service/`: a document as `aws ssm get-parameters-by-path` prints it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_parameters: Option<PathBuf>,
    /// The images that parameters of the data type `aws:ec2:image` may name: the path or the URL of a document as
    /// `aws ec2 describe-images` prints it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine_images: Option<String>,
    /// The addresses of the node. Required.
    pub listen: Listen,
    /// VPC endpoints: further ports for clients, which policies can require.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub endpoints: Vec<Endpoint>,
    /// The certificate of the clients' port. Without one the port serves plain HTTP, on loopback only unless `clients_in_clear` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<Tls>,
    /// The seal that protects the secrets on disk. Required. For several seals, write `[[seal]]` for each.
    pub seal: Seals,
    /// Limits and timeouts.
    #[serde(default)]
    pub limits: Limits,
    /// Limits and protections of the process.
    #[serde(default)]
    pub process: Process,
    /// The log, on standard error.
    #[serde(default)]
    pub log: Log,
    /// Exports traces by OTLP over gRPC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traces: Option<Traces>,
    /// Identity providers whose keys are in a file, because nodes cannot reach them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub identity_providers: Vec<ProviderKeys>,
    /// Clusters that serve other Regions. They name this one, too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub peer_clusters: Vec<PeerCluster>,
    /// The Region whose cluster is the home of users, roles, policies and access keys. Its peer clusters have the same line, and copy
    /// them. Without it, the cluster has its own and gives them to no other.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identities_from: Option<String>,
    /// Limits directories in `buckets` to some accounts. A directory without an entry serves every account.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub local_buckets: Vec<LocalBucket>,
    /// Buckets on servers with S3's API.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub s3_buckets: Vec<S3Bucket>,
    /// Scheduled backups. Without it, there are only the snapshots that operators save.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<Backup>,
    /// Syslog servers in place of buckets, for trails only.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub syslog_buckets: Vec<SyslogBucket>,
    /// The functions that rotate secrets, or that rules of EventBridge have as targets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rotation_functions: Vec<RotationFunction>,
    /// Functions inside of the node that rotate the passwords of databases.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub database_rotators: Vec<DatabaseRotator>,
    /// Rotation functions inside of the node that get each new value from a webhook.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub webhook_rotators: Vec<WebhookRotator>,
    /// Webhooks that rules of EventBridge can have as targets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub event_webhooks: Vec<EventWebhook>,
    /// Commands on the node that rules of EventBridge can have as targets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub event_commands: Vec<EventCommand>,
    /// Where messages of SNS may go. Without it, topics have no subscriptions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notifications: Option<Notifications>,
    /// ACME servers, which give certificates to machines.
    #[serde(default)]
    pub acme: Acme,
    /// Public certificates. Without it, only development clusters issue some.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_certificates: Option<PublicCertificates>,
    /// PKCS#11 modules for custom key stores of the type `AWS_CLOUDHSM`. Every node of the cluster needs the same.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub security_modules: Vec<SecurityModule>,
    /// Further Regions that the process hosts behind the same clients' port. For development clusters alone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub regions: Vec<Hosted>,
}

/// The keys that an identity provider signs its tokens with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProviderKeys {
    /// The provider, as in `iam create-open-id-connect-provider --url`.
    pub url: String,
    /// Its JSON Web Key Set (RFC 7517), which is read again every ten minutes.
    pub keys: PathBuf,
}

impl Config {
    /// Reads and checks a file.
    ///
    /// # Errors
    /// [`ConfigError`]
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let text =
            textfile::read(path).map_err(|error| ConfigError::Unreadable { path: error.path, cause: error.cause })?;
        Self::parse(&text, path)
    }

    /// A hash of each option that must be equal on all nodes. Otherwise, behaviour depends on which node leads or serves a request.
    pub fn shared_options(&self) -> impl Iterator<Item = (String, Vec<u8>)> {
        // Only a path that is not UTF-8 cannot be serialized.
        let mut options = serde_json::to_value(self).and_then(serde_json::from_value::<Map<_, _>>).unwrap_or_default();
        options.retain(|name, _| !OWN_OPTIONS.contains(&name.as_str()));
        options.insert("request_rates".to_owned(), self.limits.request_rates.into());
        options.insert("audit_days".to_owned(), self.limits.audit_days.into());
        if let Some(days) = self.limits.expired_certificate_days {
            options.insert("expired_certificate_days".to_owned(), days.into());
        }
        options.into_iter().map(|(name, value)| (name, crypto::sha256(value.to_string().as_bytes()).to_vec()))
    }

    /// Parses and validates the contents of the file at `path`.
    ///
    /// # Errors
    /// [`ConfigError::Shape`], [`ConfigError::Value`]
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        let config: Self = toml::from_str(text)
            .map_err(|cause| ConfigError::Shape { path: path.to_owned(), cause: Box::new(cause) })?;
        config.validate()?;
        Ok(config)
    }

    /// The configuration of each Region's node, the first one's first. An idle Region's main cost is heartbeats, and a
    /// development cluster may host a dozen Regions: further Regions send fewer.
    pub fn of_each_region(&self) -> Vec<Self> {
        let heartbeat_ms = self.limits.heartbeat_ms.max(limits::FURTHER_REGION_HEARTBEAT_MILLIS);
        let first = Self { regions: Vec::new(), ..self.clone() };
        let further = self.regions.iter().map(|hosted| Self {
            region: hosted.region.clone(),
            peer_clusters: Vec::new(),
            identities_from: None,
            public_certificates: None,
            name: hosted.name.clone(),
            zone: hosted.zone.clone(),
            data_dir: hosted.data_dir.clone(),
            listen: Listen { peers: hosted.peers, peers_advertised: None, ..self.listen.clone() },
            limits: Limits { heartbeat_ms, ..self.limits.clone() },
            ..first.clone()
        });
        std::iter::once(first.clone()).chain(further).collect()
    }

    /// The same process with one more Region.
    ///
    /// # Errors
    /// [`ConfigError::Value`]
    pub fn with_region(&self, hosted: Hosted) -> Result<Self, ConfigError> {
        let mut config = self.clone();
        config.regions.push(hosted);
        config.validate()?;
        Ok(config)
    }

    /// Where other nodes reach this one.
    pub fn peers_advertised(&self) -> String {
        self.listen.peers_advertised.clone().unwrap_or_else(|| self.listen.peers.to_string())
    }

    /// The Region, parsed.
    pub fn region(&self) -> Region {
        self.region.parse().expect("validate parsed the Region")
    }

    /// See [`Config::identities_from`].
    pub fn home_of_identities(&self) -> Option<Region> {
        self.identities_from.as_ref().map(|region| region.parse().expect("validate parsed the Region"))
    }

    /// Whether every address is on this machine alone, as a dev cluster asks for.
    pub fn loopback_only(&self) -> bool {
        let own =
            [self.listen.clients, self.listen.peers, self.listen.metrics].into_iter().chain(self.listen.revocation);
        let further = self.regions.iter().map(|hosted| hosted.peers);
        let endpoints = self.endpoints.iter().map(|endpoint| endpoint.listen);
        own.chain(further).chain(endpoints).all(|address| address.ip().is_loopback())
    }

    fn validate(&self) -> Result<(), ConfigError> {
        require_dns_label("name", &self.name)?;
        require_dns_label("zone", &self.zone)?;
        if self.region.parse::<Region>().is_err() {
            return Err(invalid_value("region", &self.region, "a Region's name, such as us-east-1"));
        }
        require_absolute("data_dir", &self.data_dir)?;
        self.validate_seals()?;
        self.buckets.iter().try_for_each(|path| require_absolute("buckets", path))?;
        self.validate_addresses()?;
        self.validate_proxies()?;
        self.validate_endpoints()?;
        self.validate_tls()?;
        self.validate_regions()?;
        self.validate_peer_clusters()?;
        if self.soft_policies && self.seal != SealConfig::Dev {
            return Err(invalid_value("soft_policies", "true", "absent without [seal] kind = \"dev\""));
        }
        for ProviderKeys { url, keys } in &self.identity_providers {
            if !url.starts_with("https://") {
                return Err(invalid_value("identity_providers.url", url, "a URL that starts with https://"));
            }
            require_absolute("identity_providers.keys", keys)?;
        }
        if let Some(path) = &self.public_parameters {
            require_absolute("public_parameters", path)?;
        }
        if let Some(place) = self.machine_images.as_ref().filter(|place| !place.starts_with('/') && !is_url(place)) {
            return Err(invalid_value("machine_images", place, "an absolute path or a URL"));
        }
        self.validate_buckets()?;
        self.validate_backup()?;
        self.rotation_functions.iter().try_for_each(rotation::validate_function)?;
        self.validate_rotators()?;
        self.validate_event_webhooks()?;
        self.validate_event_commands()?;
        self.notifications.iter().try_for_each(Notifications::validate)?;
        self.validate_accounts()?;
        self.validate_acme()?;
        self.public_certificates.iter().try_for_each(|public| public.validate(&self.region))?;
        self.key_store_proxies.iter().try_for_each(|host| key_stores::validate_proxy(host))?;
        self.key_store_ca.iter().try_for_each(|path| require_absolute("key_store_ca", path))?;
        self.security_modules.iter().try_for_each(key_stores::validate_module)?;
        self.validate_process()
    }
}

impl Config {
    /// The smallest valid configuration, for the tests of other crates too.
    pub fn for_tests() -> Self {
        let text = "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = \"/data\"\n[seal]\nkind = \"dev\"\n\
                    [listen]\nclients = \"127.0.0.1:1\"\npeers = \"127.0.0.1:2\"\nmetrics = \"127.0.0.1:3\"\n";
        Self::parse(text, Path::new("t.toml")).expect("valid")
    }
}

/// Whether this is a Region's name of the form that AWS gives them, such as `us-east-1`.
pub fn is_aws_region(name: &str) -> bool {
    name.parse::<Region>().is_ok_and(|region| region.is_of_aws_form())
}
