//! Public parameters: those that AWS publishes below `/aws/service/`, such as the ids of its newest images. Here they
//! come from the operator's document.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-public-parameters.html>. Read
//! operations see them as parameters of the caller's account, which cannot have own parameters with such names.
//!
//! `docs/decisions/0070-public-parameters-are-a-view.md` has the reasons.

use crate::parameter_name::ParameterName;
use crate::tables::{self, FORMAT, ParameterRecord, ParameterType, VersionRecord};
use prost::Message as _;
use serde_json::Value;
use state_machine::{AccountId, Row, Timestamp, View};
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

/// The prefix of their names.
const PREFIX: &str = "/aws/service/";

/// A placeholder account for the rows of a document. Views show them in the caller's account.
static PLACEHOLDER_ACCOUNT: LazyLock<AccountId> = LazyLock::new(|| "000000000000".parse().expect("twelve digits"));
/// The key prefixes under which those rows are stored.
static STORED_PREFIXES: LazyLock<[Vec<u8>; 2]> = LazyLock::new(|| key_prefixes(&PLACEHOLDER_ACCOUNT));

/// Whether a name, or a path with a trailing slash, is public.
pub(crate) fn is_public(name: &str) -> bool {
    name.starts_with(PREFIX)
}

/// The public parameters of a Region.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct PublicParameters {
    rows: BTreeMap<Vec<u8>, Vec<u8>>,
}

impl PublicParameters {
    /// Reads a document as `aws ssm get-parameters-by-path` and `aws ssm get-parameter-history` print it. It may
    /// contain several versions of a parameter.
    ///
    /// # Errors
    /// The problem, for the operator.
    pub fn parse(document: &[u8]) -> Result<Self, String> {
        let document: Value = serde_json::from_slice(document).map_err(|cause| cause.to_string())?;
        let entries = document["Parameters"].as_array().ok_or("it has no list of Parameters")?;

        let mut parameters: BTreeMap<&str, BTreeMap<u64, VersionRecord>> = BTreeMap::new();
        for entry in entries {
            let name = entry["Name"].as_str().unwrap_or_default();
            if !is_public(name) || ParameterName::parse(name).is_err() {
                return Err(format!("{name:?} is no name of a parameter below {PREFIX}"));
            }
            let version = version(entry).ok_or_else(|| format!("{name} has a member that is missing or not valid"))?;
            if parameters.entry(name).or_default().insert(version.version, version).is_some() {
                return Err(format!("{name} is there twice in the same version"));
            }
        }

        Ok(Self { rows: parameters.into_iter().flat_map(|(name, versions)| rows(name, versions)).collect() })
    }
}

/// One version, from the members of AWS's responses.
fn version(entry: &Value) -> Option<VersionRecord> {
    let r#type = match entry["Type"].as_str()? {
        "String" => ParameterType::String,
        "StringList" => ParameterType::StringList,
        _ => return None,
    };
    let text = |member: &str| entry[member].as_str().map(str::to_owned);
    Some(VersionRecord {
        format: FORMAT,
        version: if entry["Version"].is_null() { 1 } else { entry["Version"].as_u64().filter(|number| *number > 0)? },
        value: text("Value").filter(|value| !value.is_empty())?.into_bytes(),
        r#type: r#type.into(),
        description: text("Description").unwrap_or_default(),
        data_type: text("DataType").unwrap_or_else(|| crate::data_type::TEXT.to_owned()),
        modified_at: if entry["LastModifiedDate"].is_null() { 0 } else { millis(&entry["LastModifiedDate"])? },
        ..VersionRecord::default()
    })
}

/// Version 1 of the AWS CLI prints times as seconds, version 2 as text.
fn millis(date: &Value) -> Option<u64> {
    let at = match date.as_str() {
        Some(text) => text.parse().ok()?,
        None => jiff::Timestamp::from_duration(jiff::SignedDuration::try_from_secs_f64(date.as_f64()?).ok()?).ok()?,
    };
    u64::try_from(at.round(jiff::Unit::Millisecond).ok()?.as_millisecond()).ok()
}

/// The rows of a parameter: one for the newest version and one for each older version.
fn rows(name: &str, mut versions: BTreeMap<u64, VersionRecord>) -> Vec<(Vec<u8>, Vec<u8>)> {
    let (_, newest) = versions.pop_last().expect("a parameter has a version");
    let record =
        ParameterRecord { format: FORMAT, name: name.to_owned(), newest: Some(newest), ..ParameterRecord::default() };
    let previous = |(number, version): (u64, VersionRecord)| {
        (tables::previous_version_row(&PLACEHOLDER_ACCOUNT, name, number).into(), version.encode_to_vec())
    };
    let newest = (tables::parameter_row(&PLACEHOLDER_ACCOUNT, name).into(), record.encode_to_vec());
    std::iter::once(newest).chain(versions.into_iter().map(previous)).collect()
}

/// The key prefixes of public parameters in `account`: of their newest versions, and of their previous ones.
fn key_prefixes(account: &AccountId) -> [Vec<u8>; 2] {
    [tables::parameter_rows(account), tables::all_previous_versions(account)]
        .map(|rows| rows.text_prefix(PREFIX).into())
}

/// The tables, plus the public parameters as parameters of an account.
pub(crate) struct WithPublic<'a> {
    tables: Box<dyn View + 'a>,
    public: Arc<PublicParameters>,
    /// The key prefixes in the caller's account. Reads translate them to `STORED_PREFIXES`, and back.
    caller_prefixes: [Vec<u8>; 2],
}

impl<'a> WithPublic<'a> {
    pub(crate) fn new(tables: Box<dyn View + 'a>, public: Arc<PublicParameters>, account: &AccountId) -> Self {
        Self { tables, public, caller_prefixes: key_prefixes(account) }
    }
}

/// Replaces a key's prefix in `from` by the one at the same index in `to`; `None` if it has neither prefix.
fn replace_prefix(key: &[u8], from: &[Vec<u8>; 2], to: &[Vec<u8>; 2]) -> Option<Vec<u8>> {
    let mut pairs = from.iter().zip(to);
    pairs.find_map(|(from, to)| Some([to.as_slice(), key.strip_prefix(from.as_slice())?].concat()))
}

impl View for WithPublic<'_> {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        match replace_prefix(key, &self.caller_prefixes, &STORED_PREFIXES) {
            Some(key) => self.public.rows.get(&key).cloned(),
            None => self.tables.get(key),
        }
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        // A scan with a shorter prefix, such as of the whole account, sees no public parameters.
        let Some(stored_prefix) = replace_prefix(prefix, &self.caller_prefixes, &STORED_PREFIXES) else {
            return self.tables.scan(prefix, from, limit);
        };

        let start = match replace_prefix(from, &self.caller_prefixes, &STORED_PREFIXES) {
            Some(from) => from.max(stored_prefix.clone()),
            None if from <= prefix => stored_prefix.clone(),
            // After the last public parameter.
            None => return Vec::new(),
        };

        let rows = self.public.rows.range(start..).take_while(|(key, _)| key.starts_with(&stored_prefix));
        let in_callers_account = |(key, value): (&Vec<u8>, &Vec<u8>)| {
            Some((replace_prefix(key, &STORED_PREFIXES, &self.caller_prefixes)?, value.clone()))
        };
        rows.take(limit).filter_map(in_callers_account).collect()
    }

    fn applied_at(&self) -> Timestamp {
        self.tables.applied_at()
    }

    fn auth_revision(&self) -> Option<u64> {
        self.tables.auth_revision()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::{Expect, expect};

    fn check(document: &str, expected: Expect) {
        let parsed = PublicParameters::parse(document.as_bytes());
        expected.assert_eq(&parsed.map_or_else(|cause| cause, |parameters| format!("{} rows", parameters.rows.len())));
    }

    #[test]
    fn documents_have_the_format_of_the_aws_cli() {
        check(r#"{"Parameters": []}"#, expect!["0 rows"]);
        check(
            r#"{"Parameters": [
                {"Name": "/aws/service/a", "Type": "String", "Value": "1", "Version": 1,
                 "LastModifiedDate": "2021-01-29T10:25:10.902000-08:00", "ARN": "arn:aws:ssm:us-east-1::parameter/aws/service/a"},
                {"Name": "/aws/service/a", "Type": "String", "Value": "2", "Version": 2, "LastModifiedDate": 1611944710.902},
                {"Name": "/aws/service/b", "Type": "StringList", "Value": "1,2"}
            ]}"#,
            expect!["3 rows"],
        );
        check("{}", expect!["it has no list of Parameters"]);
        check("[", expect!["EOF while parsing a list at line 1 column 1"]);
        let document_with = |entry: &str| format!(r#"{{"Parameters": [{entry}]}}"#);
        for name in ["/app/a", "/aws/service/", "/aws/service/a b", ""] {
            let expected = format!("{name:?} is no name of a parameter below /aws/service/");
            let document = document_with(&format!(r#"{{"Name": "{name}", "Type": "String", "Value": "1"}}"#));
            assert_eq!(PublicParameters::parse(document.as_bytes()), Err(expected));
        }
        for members in [
            r#""Type": "SecureString", "Value": "1""#,
            r#""Type": "String", "Value": """#,
            r#""Type": "String", "Value": "1", "Version": 0"#,
            r#""Type": "String", "Value": "1", "LastModifiedDate": "yesterday""#,
        ] {
            let document = document_with(&format!(r#"{{"Name": "/aws/service/a", {members}}}"#));
            check(&document, expect!["/aws/service/a has a member that is missing or not valid"]);
        }
        let twice = r#"{"Name": "/aws/service/a", "Type": "String", "Value": "1"}"#;
        check(
            &document_with(&format!("{twice}, {twice}")),
            expect!["/aws/service/a is there twice in the same version"],
        );
    }

    #[test]
    fn both_forms_of_a_time_are_one() {
        let text = millis(&Value::from("2021-01-29T10:25:10.902000-08:00"));
        assert_eq!((text, millis(&Value::from(1_611_944_710.902))), (Some(1_611_944_710_902), text));
    }
}
