//! AWS's strings for the enumerations of rolesanywhere, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::enumeration::Enumeration;
use crate::rolesanywhere::v1;

impl Enumeration for v1::TipStatus {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::TipSubjectType {
    const NAMES: &'static [&'static str] = &["", "user", "workload"];
}

impl Enumeration for v1::TipSubjectSource {
    const NAMES: &'static [&'static str] = &["", "x509SAN/URI", "x509Subject/CN"];
}

impl Enumeration for v1::TrustAnchorType {
    const NAMES: &'static [&'static str] = &["", "AWS_ACM_PCA", "CERTIFICATE_BUNDLE", "SELF_SIGNED_REPOSITORY"];
}

impl Enumeration for v1::NotificationEvent {
    const NAMES: &'static [&'static str] = &["", "CA_CERTIFICATE_EXPIRY", "END_ENTITY_CERTIFICATE_EXPIRY"];
}

impl Enumeration for v1::NotificationChannel {
    const NAMES: &'static [&'static str] = &["", "ALL"];
}

impl Enumeration for v1::CertificateField {
    const NAMES: &'static [&'static str] = &["", "x509Subject", "x509Issuer", "x509SAN"];
}
