//! Tables of every service.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

pub(crate) mod acm;
pub(crate) mod acmpca;
pub(crate) mod cloudformation;
pub(crate) mod cloudtrail;
pub(crate) mod cloudwatch;
pub(crate) mod events;
pub(crate) mod iam;
pub(crate) mod kms;
pub(crate) mod ram;
pub(crate) mod rolesanywhere;
pub(crate) mod secretsmanager;
pub(crate) mod sns;
pub(crate) mod ssm;
pub(crate) mod sts;
pub(crate) mod tagging;
