//! AWS's strings for the enumerations of sts, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::enumeration::Enumeration;
use crate::sts::v1;

impl Enumeration for v1::WebIdentityTokenSubjectModeType {
    const NAMES: &'static [&'static str] = &["", "AWSIdentity", "OriginIdentity"];
}

impl Enumeration for v1::WebIdentityTokenTypeType {
    const NAMES: &'static [&'static str] = &["", "AWSIdentity", "JWT_SVID"];
}
