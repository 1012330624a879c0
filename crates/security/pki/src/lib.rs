//! X.509: certificates, requests for them, and AWS's templates and names. Knows no state, clock, network or private key.
//!
//! Signed structures are built in two steps, because the keys of authorities never leave KMS: [`Unsigned`] has the bytes to sign
//! and the request for KMS, and then adds the signature.
//!
//! `docs/decisions/0074-certificates-are-signed-in-two-steps.md` has the reasons.

mod algorithm;
mod certificate;
mod content;
mod crl;
mod extension;
mod general_name;
mod name;
mod name_check;
mod name_constraints;
pub mod ocsp;
mod pem_reader;
mod public_key;
mod request;
mod signed;
mod template;
#[cfg(test)]
mod tests;
mod verification;

pub use algorithm::SigningAlgorithm;
pub use certificate::{BasicConstraints, Certificate, pem};
pub use content::{Content, Issuer, Validity};
pub use crl::{RevocationList, Revoked};
pub use extension::{ocsp_responder, of_authority as authority_extensions, revocation_list};
pub use name::{rfc2253, subject};
pub use pem_reader::find_in_pem;
pub use public_key::PublicKey;
pub use request::Request;
pub use signed::{Signed, Unsigned};
pub use template::Template;
pub use verification::Unverified;
pub use x509_cert::ext::Extension;
pub use x509_cert::name::Name;

/// Why something is no certificate, request or name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Malformed(pub String);

impl Malformed {
    pub(crate) fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }
}

/// Returns an object identifier for an error, with its name if it has a known one.
pub(crate) fn oid_name(oid: der::asn1::ObjectIdentifier) -> String {
    der::oid::db::DB.by_oid(&oid).map_or_else(|| oid.to_string(), |name| format!("{name} ({oid})"))
}

/// Keeps the message of an error in encoding or decoding DER.
impl From<der::Error> for Malformed {
    fn from(cause: der::Error) -> Self {
        Self(cause.to_string())
    }
}
