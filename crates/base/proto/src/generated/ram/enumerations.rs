//! AWS's strings for the enumerations of ram, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::enumeration::Enumeration;
use crate::ram::v1;

impl Enumeration for v1::ResourceShareAssociationType {
    const NAMES: &'static [&'static str] = &["", "PRINCIPAL", "RESOURCE", "SOURCE"];
}

impl Enumeration for v1::ResourceShareAssociationStatus {
    const NAMES: &'static [&'static str] = &[
        "",
        "ASSOCIATING",
        "ASSOCIATED",
        "FAILED",
        "DISASSOCIATING",
        "DISASSOCIATED",
        "SUSPENDED",
        "SUSPENDING",
        "RESTORING",
    ];
}

impl Enumeration for v1::ResourceShareStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING", "ACTIVE", "FAILED", "DELETING", "DELETED"];
}

impl Enumeration for v1::ResourceOwner {
    const NAMES: &'static [&'static str] = &["", "SELF", "OTHER-ACCOUNTS"];
}

impl Enumeration for v1::ResourceRegionScopeFilter {
    const NAMES: &'static [&'static str] = &["", "ALL", "REGIONAL", "GLOBAL"];
}

impl Enumeration for v1::PermissionTypeFilter {
    const NAMES: &'static [&'static str] = &["", "ALL", "AWS_MANAGED", "CUSTOMER_MANAGED"];
}

impl Enumeration for v1::PermissionStatus {
    const NAMES: &'static [&'static str] = &["", "ATTACHABLE", "UNATTACHABLE", "DELETING", "DELETED", "DEPRECATED"];
}

impl Enumeration for v1::ResourceShareInvitationStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING", "ACCEPTED", "REJECTED", "EXPIRED"];
}

impl Enumeration for v1::ResourceShareFeatureSet {
    const NAMES: &'static [&'static str] = &["", "CREATED_FROM_POLICY", "PROMOTING_TO_STANDARD", "STANDARD"];
}

impl Enumeration for v1::PermissionTemplateParameterType {
    const NAMES: &'static [&'static str] = &["", "STRING", "STRING_LIST"];
}

impl Enumeration for v1::PermissionType {
    const NAMES: &'static [&'static str] = &["", "CUSTOMER_MANAGED", "AWS_MANAGED"];
}

impl Enumeration for v1::PermissionFeatureSet {
    const NAMES: &'static [&'static str] = &["", "CREATED_FROM_POLICY", "PROMOTING_TO_STANDARD", "STANDARD"];
}

impl Enumeration for v1::ResourceStatus {
    const NAMES: &'static [&'static str] =
        &["", "AVAILABLE", "ZONAL_RESOURCE_INACCESSIBLE", "LIMIT_EXCEEDED", "UNAVAILABLE", "PENDING"];
}

impl Enumeration for v1::ResourceRegionScope {
    const NAMES: &'static [&'static str] = &["", "REGIONAL", "GLOBAL"];
}
