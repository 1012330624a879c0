//! The configuration of a node: its TOML file, the validation of each section, and what a reload may change.
//!
//! It knows nothing of a running node: no data directory, no keys and no tables.

mod config;
pub mod limits;
pub mod redaction;

pub use config::{
    Acme, Backup, Config, ConfigError, Endpoint, EventCommand, EventWebhook, Hosted, KmsSeal, Limits, Listen,
    LiveConfig, LocalBucket, Log, LogFormat, Notifications, PeerCluster, Process, ProviderKeys, PublicCertificates,
    RotationFunction, S3Bucket, SealConfig, Seals, SyslogBucket, Tls, TlsVersion, Traces, admits, check_address,
    is_aws_region, require_dns_label,
};
