//! AWS's strings for the enumerations of cloudtrail, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudtrail::v1;
use crate::enumeration::Enumeration;

impl Enumeration for v1::LookupAttributeKey {
    const NAMES: &'static [&'static str] = &[
        "",
        "EventId",
        "EventName",
        "ReadOnly",
        "Username",
        "ResourceType",
        "ResourceName",
        "EventSource",
        "AccessKeyId",
    ];
}

impl Enumeration for v1::EventCategory {
    const NAMES: &'static [&'static str] = &["", "insight"];
}

impl Enumeration for v1::ReadWriteType {
    const NAMES: &'static [&'static str] = &["", "ReadOnly", "WriteOnly", "All"];
}
