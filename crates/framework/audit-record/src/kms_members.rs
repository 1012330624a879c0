//! Members of KMS's records that neither the request nor the response has.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/understanding-kms-entries.html>

use crate::Event;

/// Changes whose records name the key in `responseElements`, although their responses do not.
const CHANGES: [&str; 8] = [
    "CreateAlias",
    "CreateGrant",
    "DisableKey",
    "EnableKey",
    "EnableKeyRotation",
    "UntagResource",
    "UpdateAlias",
    "UpdatePrimaryRegion",
];

/// The value of a member that only the record has.
#[derive(Clone, Copy)]
pub(crate) enum Added<'a> {
    Text(&'a str),
    False,
}

/// The members that the request omits, with their defaults. AWS records them for these operations.
pub(crate) fn defaults(event: &Event<'_>) -> impl Iterator<Item = (&'static str, Added<'static>)> {
    use Added::{False, Text};
    const SYMMETRIC: Added<'static> = Text("SYMMETRIC_DEFAULT");

    // Each row has the member's name in the API, its name in records, and its default.
    let members: &[(&str, &str, Added<'_>)] = match (event.service, event.operation) {
        ("kms", "Encrypt" | "Decrypt") => &[("EncryptionAlgorithm", "encryptionAlgorithm", SYMMETRIC)],
        ("kms", "ReEncrypt") => &[
            ("SourceEncryptionAlgorithm", "sourceEncryptionAlgorithm", SYMMETRIC),
            ("DestinationEncryptionAlgorithm", "destinationEncryptionAlgorithm", SYMMETRIC),
        ],
        ("kms", "CreateKey") => &[
            ("Description", "description", Text("")),
            ("Origin", "origin", Text("AWS_KMS")),
            ("BypassPolicyLockoutSafetyCheck", "bypassPolicyLockoutSafetyCheck", False),
            ("CustomerMasterKeySpec", "customerMasterKeySpec", SYMMETRIC),
            ("KeySpec", "keySpec", SYMMETRIC),
            ("KeyUsage", "keyUsage", Text("ENCRYPT_DECRYPT")),
        ],
        ("kms", "PutKeyPolicy") => &[
            ("PolicyName", "policyName", Text("default")),
            ("BypassPolicyLockoutSafetyCheck", "bypassPolicyLockoutSafetyCheck", False),
        ],
        ("kms", "ReplicateKey") => &[
            ("BypassPolicyLockoutSafetyCheck", "bypassPolicyLockoutSafetyCheck", False),
            ("Description", "description", Text("")),
        ],
        _ => &[],
    };

    let request = event.request;
    let is_omitted = move |member: &str| request.is_some_and(|request| request.text(member).is_none());
    let added = members.iter().filter(move |(member, ..)| match *member {
        // A key spec has two names.
        "CustomerMasterKeySpec" | "KeySpec" => is_omitted("CustomerMasterKeySpec") && is_omitted("KeySpec"),
        member => is_omitted(member),
    });
    added.map(|&(_, name, default)| (name, default))
}

/// The key that a change names only in its record.
pub(crate) fn changed_key<'a>(event: &'a Event<'_>) -> Option<(&'static str, Added<'a>)> {
    let is_change = match event.operation {
        // No call makes this event, so it has no response.
        "SynchronizeMultiRegionKey" => true,
        operation => event.response.is_some() && CHANGES.contains(&operation),
    };
    if event.service != "kms" || !is_change {
        return None;
    }
    let key = event.resources.iter().find(|resource| resource.kind == "AWS::KMS::Key")?;
    Some(("keyId", Added::Text(&key.arn)))
}

/// True for events whose details are in `serviceEventDetails`, and not in `additionalEventData`.
pub(crate) fn has_event_details(event: &Event<'_>) -> bool {
    event.service == "kms" && ["RotateKey", "DeleteExpiredKeyMaterial"].contains(&event.operation)
}
