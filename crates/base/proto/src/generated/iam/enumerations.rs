//! AWS's strings for the enumerations of iam, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::enumeration::Enumeration;
use crate::iam::v1;

impl Enumeration for v1::EntityType {
    const NAMES: &'static [&'static str] = &["", "User", "Role", "Group", "LocalManagedPolicy", "AWSManagedPolicy"];
}

impl Enumeration for v1::PolicyUsageType {
    const NAMES: &'static [&'static str] = &["", "PermissionsPolicy", "PermissionsBoundary"];
}

impl Enumeration for v1::PolicyScopeType {
    const NAMES: &'static [&'static str] = &["", "All", "AWS", "Local"];
}

impl Enumeration for v1::AssignmentStatusType {
    const NAMES: &'static [&'static str] = &["", "Assigned", "Unassigned", "Any"];
}

impl Enumeration for v1::GlobalEndpointTokenVersion {
    const NAMES: &'static [&'static str] = &["", "v1Token", "v2Token"];
}

impl Enumeration for v1::ContextKeyTypeEnum {
    const NAMES: &'static [&'static str] = &[
        "",
        "string",
        "stringList",
        "numeric",
        "numericList",
        "boolean",
        "booleanList",
        "ip",
        "ipList",
        "binary",
        "binaryList",
        "date",
        "dateList",
    ];
}

impl Enumeration for v1::PolicyIdentifierPolicyType {
    const NAMES: &'static [&'static str] =
        &["", "inline", "aws-managed", "user-managed", "permission-boundary", "scp", "rcp"];
}

impl Enumeration for v1::AttachmentType {
    const NAMES: &'static [&'static str] = &["", "user", "group", "role"];
}

impl Enumeration for v1::StatusType {
    const NAMES: &'static [&'static str] = &["", "Active", "Inactive", "Expired"];
}

impl Enumeration for v1::PermissionsBoundaryAttachmentType {
    const NAMES: &'static [&'static str] = &["", "Policy"];
}

impl Enumeration for v1::ReportStateType {
    const NAMES: &'static [&'static str] = &["", "STARTED", "INPROGRESS", "COMPLETE"];
}

impl Enumeration for v1::ReportFormatType {
    const NAMES: &'static [&'static str] = &["", "text/csv"];
}

impl Enumeration for v1::DeletionTaskStatusType {
    const NAMES: &'static [&'static str] = &["", "SUCCEEDED", "IN_PROGRESS", "FAILED", "NOT_STARTED"];
}

impl Enumeration for v1::PolicyType {
    const NAMES: &'static [&'static str] = &["", "INLINE", "MANAGED"];
}

impl Enumeration for v1::PolicyOwnerEntityType {
    const NAMES: &'static [&'static str] = &["", "USER", "ROLE", "GROUP"];
}

impl Enumeration for v1::PolicyEvaluationDecisionType {
    const NAMES: &'static [&'static str] = &["", "allowed", "explicitDeny", "implicitDeny"];
}

impl Enumeration for v1::PolicySourceType {
    const NAMES: &'static [&'static str] =
        &["", "IAM Policy", "IAM Policy", "IAM Policy", "IAM Policy", "IAM Policy", "resource", "IAM Policy"];
}
