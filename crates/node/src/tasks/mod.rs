//! The tasks of a member.

pub(crate) mod accounts;
pub(crate) mod acme;
pub(crate) mod advance;
pub(crate) mod audit_upkeep;
pub(crate) mod backup;
pub(crate) mod backup_catalogue;
pub(crate) mod buckets;
pub(crate) mod cluster_api;
pub(crate) mod cluster_time;
pub(crate) mod domain_approval_page;
pub(crate) mod due_queue;
pub(crate) mod event_targets;
pub(crate) mod home;
pub(crate) mod identity_copy;
pub(crate) mod key_inventory;
pub(crate) mod membership;
pub(crate) mod problem_watch;
pub(crate) mod public_parameters;
pub(crate) mod reset;
pub(crate) mod revocation_port;
pub(crate) mod rotation;
pub(crate) mod rotation_functions;
pub(crate) mod sending;
pub(crate) mod services;
pub mod snapshot_file;
pub(crate) mod sns_endpoints;
