//! Recognizes a misspelt safeguard, such as `dry_run` for `DryRun`. See [`crate::Model::SAFEGUARDS`].

/// Wrong, missing, extra or swapped letters that a misspelling can have.
const TYPOS_MAX: usize = 2;
/// No longer key is compared, so the cost of a request stays linear.
const KEY_BYTES_MAX: usize = 64;

/// True if `key` is probably meant as the member `name`. Case and separators do not count.
pub(super) fn resembles(key: &str, name: &str) -> bool {
    if key.len() > KEY_BYTES_MAX {
        return false;
    }
    let key = key.replace(|character: char| !character.is_ascii_alphanumeric(), "").to_ascii_lowercase();
    let name = name.to_ascii_lowercase();
    // Such as `IfNoneMatch` or `IfVersion`.
    let is_other_condition = name.starts_with("if") && key.starts_with("if");
    is_other_condition || key.contains(&name) || strsim::osa_distance(&key, &name) <= TYPOS_MAX
}

#[cfg(test)]
mod tests {
    use crate::values::v1::WriteValuesRequest;
    use crate::{from_json, kms};

    #[test]
    fn write_values_rejects_a_misspelt_or_misplaced_safeguard() {
        for (body, is_valid) in [
            (r#"{"DryRun": true, "Writes": [{"IfMatch": "1", "DeleteParameter": {"Name": "a"}}]}"#, true),
            (r#"{"Comment": 1, "Writes": [{"Later": 1, "DeleteParameter": {"Name": "a", "Force": 1}}]}"#, true),
            (r#"{"dryRun": true}"#, false),
            (r#"{"dry_run": true}"#, false),
            (r#"{"DryRnu": true}"#, false),
            (r#"{"IsDryRun": true}"#, false),
            (r#"{"Options": {"DryRun": true}}"#, false),
            (r#"{"IfMatch": "1"}"#, false),
            (r#"{"Writes": [{"IfVersion": "1", "DeleteParameter": {"Name": "a"}}]}"#, false),
            (r#"{"Writes": [{"DryRun": true, "DeleteParameter": {"Name": "a"}}]}"#, false),
            (r#"{"Writes": [{"lockstep-if-match": "1", "DeleteParameter": {"Name": "a"}}]}"#, false),
            (r#"{"Writes": [{"DeleteParameter": {"Name": "a", "IfMatch": "1"}}]}"#, false),
        ] {
            assert_eq!(from_json::<WriteValuesRequest>(body.as_bytes()).is_ok(), is_valid, "{body}");
        }
    }

    #[test]
    fn operations_of_aws_ignore_it() {
        assert!(from_json::<kms::v1::GenerateDataKeyRequest>(br#"{"KeyId": "a", "dryRun": true}"#).is_ok());
    }
}
