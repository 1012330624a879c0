//! CloudTrail's member `readOnly`, which follows from an operation's name.

/// Name prefixes of read-only operations. For CloudTrail the use of a key is read-only.
const READ_ONLY_PREFIXES: &[&str] = &[
    "AssumeRole",
    "BatchGet",
    "CheckPolicy",
    "Decapsulate",
    "DecodeAuthorizationMessage",
    "Decrypt",
    "DeriveSharedSecret",
    "Describe",
    "Encapsulate",
    "Encrypt",
    "GenerateDataKey",
    "GenerateMac",
    "GenerateRandom",
    "Get",
    "List",
    "Lookup",
    "PlanAccess",
    "ReEncrypt",
    "Sign",
    "Simulate",
    "Validate",
    "Verify",
    "Watch",
];

/// True if the operation changes nothing. This is `readOnly` in its record.
pub fn is_read_only(operation: &str) -> bool {
    READ_ONLY_PREFIXES.iter().any(|prefix| operation.starts_with(prefix))
}

/// True if the record of the operation has `responseElements`. All changes have them. So do read-only operations that
/// issue temporary credentials, so that later calls can be traced back by their access key id.
pub fn has_response(operation: &str) -> bool {
    !is_read_only(operation)
        || operation.starts_with("AssumeRole")
        || ["GetFederationToken", "GetSessionToken"].contains(&operation)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uses_and_reads_are_read_only_and_changes_are_not() {
        let rows = [
            ("Encrypt", true),
            ("GenerateDataKeyWithoutPlaintext", true),
            ("DescribeKey", true),
            ("PlanAccess", true),
            ("GetParametersByPath", true),
            ("AssumeRoleWithWebIdentity", true),
            ("CreateKey", false),
            ("SimulatePrincipalPolicy", true),
            ("PutParameter", false),
            ("DisableKey", false),
            ("UpdateKeyDescription", false),
        ];
        for (operation, expected) in rows {
            assert_eq!(is_read_only(operation), expected, "{operation}");
        }
    }
}
