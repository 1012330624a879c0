//! The public API: messages, gRPC clients, and AWS's model of the messages as data.
//!
//! Messages come from the protos in `proto/api`, the model from [`generated`]. `cargo xtask generate` writes both from
//! AWS's own model. Written by hand are the constraints of a model ([`constraints`]), and the [`walk`] over it, which
//! reads, checks and writes every message.

pub mod access_review;
pub mod cluster;
mod codec;
pub mod constraints;
mod document;
pub mod enumeration;
pub mod errors;
pub mod follow;
mod generated;
pub mod import_values;
mod messages;
pub mod model;
mod operation;
mod redaction;
pub mod reference;
pub mod secret_versions;
pub mod secret_watch;
pub mod sign_in;
mod time;
pub mod values;
pub mod walk;
pub mod watch;

pub use codec::{Encoded, Unreadable, from_json, from_protobuf};
pub use document::read_document;
pub use enumeration::Enumeration;
pub use messages::{
    FILE_DESCRIPTOR_SET, acm, acmpca, cloudformation, cloudtrail, cloudwatch, events, iam, kms, ram, rolesanywhere,
    secretsmanager, sns, ssm, sts, tagging, token,
};
use messages::{importvalues, signin};
pub use model::Model;
pub use operation::{
    HttpBinding, Operation, OperationInfo, ServiceInfo, all_own_services, all_services, has_output, json_service,
    operations, own_services, service, services,
};
pub use prost_types::Timestamp;
pub use time::{RFC_3339, format_time, grpc_timeout, maybe_timestamp, timestamp};
