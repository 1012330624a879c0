//! A whole node as a library. `lockstep server` and `lockstep dev` start it; no other crate knows it.
//!
//! A node is empty until an operator has it make a cluster or join one, over the admin socket. The result is in its data folder,
//! and the next start finds it there.
//!
//! A start reads downwards through the groups of modules below. No module uses one of a group above its own, and no two use each
//! other.

// The process, and its operator's end.
pub mod admin;
mod config_check;
mod process;

// Every node of the process, and each from its empty folder to a running member.
mod host;
mod ports;
mod start;
mod supervisor;

// The tasks of a member.
mod accounts;
mod acme;
mod advance;
mod audit_upkeep;
mod backup;
mod backup_catalogue;
mod buckets;
mod cluster_api;
mod domain_approval_page;
mod due_queue;
mod event_targets;
mod home;
mod identity_copy;
mod key_inventory;
mod membership;
mod public_parameters;
mod reset;
mod revocation_port;
mod rotation;
mod rotation_functions;
mod sending;
mod services;
pub mod snapshot_file;
mod sns_endpoints;

// The state of a member.
mod audit;
mod disk;
mod identity_providers;
mod keys;
mod member;
mod peer_clusters;
mod peers;
mod recovery_claim;
mod soft_policies;
mod threads;
mod trigger;

// Shared by every module.
mod access_key;
mod aws_regions;
mod clock;
mod config;
mod error;
mod limits;
mod messages;

pub use clock::SystemClock;
pub use config::{
    Acme, Backup, Config, ConfigError, EventWebhook, Hosted, KmsSeal, Limits, Listen, Log, LogFormat, Notifications,
    Process, ProviderKeys, PublicCertificates, RotationFunction, SealConfig, Seals, Tls, TlsVersion, Traces,
    is_aws_region,
};
pub use config_check::check;
pub use disk::folder::Folder;
pub use error::NodeError;
pub use keys::seal::make_seal_key;
pub use messages::v1;
pub use peers::join_token::JoinToken;
pub use process::hardening::{die_with_parent, harden};
pub use process::logging::{Logging, start as start_logging};
pub use process::run::serve;
pub use replica::feature_level::newest as newest_feature_level;
pub use rotators::DatabaseRotator;
pub use soft_policies::SoftDenial;
