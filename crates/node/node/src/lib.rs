//! A whole node as a library. `lockstep server` and `lockstep dev` start it; no other crate depends on it.
//!
//! A node is empty until an operator bootstraps or joins a cluster over the admin socket. The result is in its data directory,
//! and the next start finds it there. The crates `node-*` beside this one have its configuration, disk, keys, backups and audit upkeep.
//!
//! The modules are layered, from top to bottom: `process`, `lifecycle`, `tasks`, `state`, `base`. No module uses a layer
//! above its own, and no two use each other.

mod base;
mod lifecycle;
mod process;
mod state;
mod tasks;

pub use access::quota::{Quota, UNLIMITED};
pub use base::commit::{commit, set_commit, version_with_commit};
pub use base::messages::v1;
pub use gateway::is_local_request;
pub use node_audit::fetch::fetch_audit_trails;
pub use node_base::NodeError;
pub use node_base::SystemClock;
pub use node_config::{
    Acme, Backup, Config, ConfigError, EventWebhook, Hosted, KmsSeal, Limits, Listen, Log, LogFormat, Notifications,
    Process, ProviderKeys, PublicCertificates, RotationFunction, SealConfig, Seals, Tls, TlsVersion, Traces,
    is_aws_region,
};
pub use node_disk::DataDirectory;
pub use node_keys::seal::make_seal_key;
pub use node_peers::join_token::JoinToken;
pub use node_peers::relay;
pub use process::admin;
pub use process::config_check::check;
pub use process::hardening::{die_with_parent, harden};
pub use process::logging::{Logging, start as start_logging};
pub use process::run::serve;
pub use recovery::snapshot_file;
pub use rotators::DatabaseRotator;
pub use state::soft_policies::SoftDenial;
pub use state_machine::feature_level::newest as newest_feature_level;
