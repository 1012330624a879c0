//! AWS's strings for the enumerations of cloudformation, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudformation::v1;
use crate::enumeration::Enumeration;

impl Enumeration for v1::Capability {
    const NAMES: &'static [&'static str] = &["", "CAPABILITY_IAM", "CAPABILITY_NAMED_IAM", "CAPABILITY_AUTO_EXPAND"];
}

impl Enumeration for v1::ChangeSetType {
    const NAMES: &'static [&'static str] = &["", "CREATE", "UPDATE", "IMPORT"];
}

impl Enumeration for v1::OnStackFailure {
    const NAMES: &'static [&'static str] = &["", "DO_NOTHING", "ROLLBACK", "DELETE"];
}

impl Enumeration for v1::DeploymentMode {
    const NAMES: &'static [&'static str] = &["", "REVERT_DRIFT"];
}

impl Enumeration for v1::DeploymentConfigMode {
    const NAMES: &'static [&'static str] = &["", "STANDARD", "EXPRESS"];
}

impl Enumeration for v1::OnFailure {
    const NAMES: &'static [&'static str] = &["", "DO_NOTHING", "ROLLBACK", "DELETE"];
}

impl Enumeration for v1::DeletionMode {
    const NAMES: &'static [&'static str] = &["", "STANDARD", "FORCE_DELETE_STACK"];
}

impl Enumeration for v1::TemplateStage {
    const NAMES: &'static [&'static str] = &["", "Original", "Processed"];
}

impl Enumeration for v1::CallAs {
    const NAMES: &'static [&'static str] = &["", "SELF", "DELEGATED_ADMIN"];
}

impl Enumeration for v1::StackStatus {
    const NAMES: &'static [&'static str] = &[
        "",
        "CREATE_IN_PROGRESS",
        "CREATE_FAILED",
        "CREATE_COMPLETE",
        "ROLLBACK_IN_PROGRESS",
        "ROLLBACK_FAILED",
        "ROLLBACK_COMPLETE",
        "DELETE_IN_PROGRESS",
        "DELETE_FAILED",
        "DELETE_COMPLETE",
        "UPDATE_IN_PROGRESS",
        "UPDATE_COMPLETE_CLEANUP_IN_PROGRESS",
        "UPDATE_COMPLETE",
        "UPDATE_FAILED",
        "UPDATE_ROLLBACK_IN_PROGRESS",
        "UPDATE_ROLLBACK_FAILED",
        "UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS",
        "UPDATE_ROLLBACK_COMPLETE",
        "REVIEW_IN_PROGRESS",
        "IMPORT_IN_PROGRESS",
        "IMPORT_COMPLETE",
        "IMPORT_ROLLBACK_IN_PROGRESS",
        "IMPORT_ROLLBACK_FAILED",
        "IMPORT_ROLLBACK_COMPLETE",
    ];
}

impl Enumeration for v1::ExecutionStatus {
    const NAMES: &'static [&'static str] =
        &["", "UNAVAILABLE", "AVAILABLE", "EXECUTE_IN_PROGRESS", "EXECUTE_COMPLETE", "EXECUTE_FAILED", "OBSOLETE"];
}

impl Enumeration for v1::ChangeSetStatus {
    const NAMES: &'static [&'static str] = &[
        "",
        "CREATE_PENDING",
        "CREATE_IN_PROGRESS",
        "CREATE_COMPLETE",
        "DELETE_PENDING",
        "DELETE_IN_PROGRESS",
        "DELETE_COMPLETE",
        "DELETE_FAILED",
        "FAILED",
    ];
}

impl Enumeration for v1::StackDriftStatus {
    const NAMES: &'static [&'static str] = &["", "DRIFTED", "IN_SYNC", "UNKNOWN", "NOT_CHECKED"];
}

impl Enumeration for v1::ChangeType {
    const NAMES: &'static [&'static str] = &["", "Resource"];
}

impl Enumeration for v1::PolicyAction {
    const NAMES: &'static [&'static str] =
        &["", "Delete", "Retain", "Snapshot", "ReplaceAndDelete", "ReplaceAndRetain", "ReplaceAndSnapshot"];
}

impl Enumeration for v1::ChangeAction {
    const NAMES: &'static [&'static str] = &["", "Add", "Modify", "Remove", "Import", "Dynamic", "SyncWithActual"];
}

impl Enumeration for v1::Replacement {
    const NAMES: &'static [&'static str] = &["", "True", "False", "Conditional"];
}

impl Enumeration for v1::ResourceAttribute {
    const NAMES: &'static [&'static str] = &[
        "",
        "Properties",
        "Metadata",
        "CreationPolicy",
        "UpdatePolicy",
        "DeletionPolicy",
        "UpdateReplacePolicy",
        "Tags",
    ];
}

impl Enumeration for v1::StackResourceDriftStatus {
    const NAMES: &'static [&'static str] =
        &["", "IN_SYNC", "MODIFIED", "DELETED", "NOT_CHECKED", "UNKNOWN", "UNSUPPORTED"];
}

impl Enumeration for v1::DriftIgnoredReason {
    const NAMES: &'static [&'static str] = &["", "MANAGED_BY_AWS", "WRITE_ONLY_PROPERTY", "SENSITIVE_PROPERTY"];
}

impl Enumeration for v1::RequiresRecreation {
    const NAMES: &'static [&'static str] = &["", "Never", "Conditionally", "Always"];
}

impl Enumeration for v1::BeforeValueFrom {
    const NAMES: &'static [&'static str] = &["", "PREVIOUS_DEPLOYMENT_STATE", "ACTUAL_STATE"];
}

impl Enumeration for v1::AfterValueFrom {
    const NAMES: &'static [&'static str] = &["", "TEMPLATE"];
}

impl Enumeration for v1::AttributeChangeType {
    const NAMES: &'static [&'static str] = &["", "Add", "Remove", "Modify", "SyncWithActual"];
}

impl Enumeration for v1::EvaluationType {
    const NAMES: &'static [&'static str] = &["", "Static", "Dynamic"];
}

impl Enumeration for v1::ChangeSource {
    const NAMES: &'static [&'static str] = &[
        "",
        "ResourceReference",
        "ParameterReference",
        "ResourceAttribute",
        "DirectModification",
        "Automatic",
        "NoModification",
    ];
}

impl Enumeration for v1::ResourceStatus {
    const NAMES: &'static [&'static str] = &[
        "",
        "CREATE_IN_PROGRESS",
        "CREATE_FAILED",
        "CREATE_COMPLETE",
        "DELETE_IN_PROGRESS",
        "DELETE_FAILED",
        "DELETE_COMPLETE",
        "DELETE_SKIPPED",
        "UPDATE_IN_PROGRESS",
        "UPDATE_FAILED",
        "UPDATE_COMPLETE",
        "IMPORT_FAILED",
        "IMPORT_COMPLETE",
        "IMPORT_IN_PROGRESS",
        "IMPORT_ROLLBACK_IN_PROGRESS",
        "IMPORT_ROLLBACK_FAILED",
        "IMPORT_ROLLBACK_COMPLETE",
        "EXPORT_FAILED",
        "EXPORT_COMPLETE",
        "EXPORT_IN_PROGRESS",
        "EXPORT_ROLLBACK_IN_PROGRESS",
        "EXPORT_ROLLBACK_FAILED",
        "EXPORT_ROLLBACK_COMPLETE",
        "UPDATE_ROLLBACK_IN_PROGRESS",
        "UPDATE_ROLLBACK_COMPLETE",
        "UPDATE_ROLLBACK_FAILED",
        "ROLLBACK_IN_PROGRESS",
        "ROLLBACK_COMPLETE",
        "ROLLBACK_FAILED",
        "REVIEW_IN_PROGRESS",
        "UPDATE_COMPLETE_CLEANUP_IN_PROGRESS",
        "UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS",
    ];
}

impl Enumeration for v1::HookStatus {
    const NAMES: &'static [&'static str] =
        &["", "HOOK_IN_PROGRESS", "HOOK_COMPLETE_SUCCEEDED", "HOOK_COMPLETE_FAILED", "HOOK_FAILED"];
}

impl Enumeration for v1::HookInvocationPoint {
    const NAMES: &'static [&'static str] = &["", "PRE_PROVISION"];
}

impl Enumeration for v1::HookFailureMode {
    const NAMES: &'static [&'static str] = &["", "FAIL", "WARN"];
}

impl Enumeration for v1::DetailedStatus {
    const NAMES: &'static [&'static str] = &["", "CONFIGURATION_COMPLETE", "VALIDATION_FAILED"];
}

impl Enumeration for v1::OperationType {
    const NAMES: &'static [&'static str] =
        &["", "CREATE_STACK", "UPDATE_STACK", "DELETE_STACK", "CONTINUE_ROLLBACK", "ROLLBACK", "CREATE_CHANGESET"];
}
