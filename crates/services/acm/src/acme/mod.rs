//! ACME endpoints: servers that issue certificates to machines without AWS credentials.
//!
//! Follows <https://docs.aws.amazon.com/acm/latest/userguide/acm-acme.html>. The crate `acme` implements the protocol. A private
//! CA issues the certificates: the endpoint's tag `lockstep:certificate-authority` names it. Without the tag, development clusters use
//! their issuer of public certificates. As in AWS, a name needs no challenge once its domain validation has found the DNS record.
//!
//! `docs/decisions/0080-domain-validations-say-which-names-acme-clients-get.md` has the reasons.

mod allowed_names;
mod apply;
mod backend;
mod certificate;
mod due_jobs;
mod error;
mod find;
mod issue;
pub(crate) mod limits;
mod private_ca_calls;
pub(crate) mod responses;
mod settings;
pub(crate) mod tables;

pub(crate) use allowed_names::set_scope;
pub use backend::AcmeBackend;
pub(crate) use certificate::check_has_key;
pub(crate) use error::AcmeError;
pub(crate) use find::new_record;
pub(crate) use issue::SERVICE;
pub(crate) use settings::Settings;
pub(crate) use tables::sealed;
