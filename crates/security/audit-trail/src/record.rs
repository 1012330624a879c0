//! The parts of a record that a search looks at. Records are in CloudTrail's JSON, one to a line.

use memchr::memmem::Finder;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use std::sync::LazyLock;

/// Finds the text before a record's time.
static EVENT_TIME: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(br#""eventTime":""#));
/// Length of a time such as `2026-11-21T18:49:03Z`.
const TIME_BYTES: usize = 20;

/// The lines of a string, each with its newline. The last one may have none.
pub(crate) fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let end = memchr::memchr(b'\n', rest).map_or(rest.len(), |end| end + 1);
        let (line, after) = rest.split_at(end);
        rest = after;
        (!line.is_empty()).then_some(line)
    })
}

/// The time of a record, unparsed. A caller cannot forge it, because quotation marks in its strings are escaped.
pub(crate) fn event_time(line: &[u8]) -> Option<&str> {
    let start = EVENT_TIME.find(line)? + EVENT_TIME.needle().len();
    std::str::from_utf8(line.get(start..start + TIME_BYTES)?).ok()
}

/// Seconds since 1970 of such a time.
pub(crate) fn seconds(time: &str) -> Option<i64> {
    time.parse::<jiff::Timestamp>().ok().map(jiff::Timestamp::as_second)
}

/// The common attribute of the records in a search, as in LookupEvents.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Attribute {
    /// The record's own id.
    EventId(String),
    /// Such as `Decrypt`.
    EventName(String),
    /// Whether the operation changes nothing.
    ReadOnly(bool),
    /// As [`FoundRecord::username`] or [`FoundRecord::source_identity`].
    Username(String),
    /// Such as `AWS::KMS::Key`.
    ResourceType(String),
    /// The ARN of a resource, the last part of it, or the name that people use, such as `/shop/url` for a parameter.
    ResourceName(String),
    /// Such as `kms.amazonaws.com`.
    EventSource(String),
    /// The access key that signed.
    AccessKeyId(String),
}

impl Attribute {
    /// A substring of every record with this attribute. Records without it need not be parsed.
    pub(crate) fn needle(&self) -> &str {
        match self {
            Self::ReadOnly(true) => "\"readOnly\":true",
            Self::ReadOnly(false) => "\"readOnly\":false",
            Self::Username(name) if name == ROOT => "\"type\":\"Root\"",
            Self::EventId(text)
            | Self::EventName(text)
            | Self::Username(text)
            | Self::ResourceType(text)
            | Self::ResourceName(text)
            | Self::EventSource(text)
            | Self::AccessKeyId(text) => text,
        }
    }

    pub(crate) fn matches(&self, record: &FoundRecord) -> bool {
        match self {
            Self::EventId(id) => record.event_id == *id,
            Self::EventName(name) => record.event_name == *name,
            Self::ReadOnly(read_only) => record.read_only == *read_only,
            Self::Username(name) => {
                record.username.as_ref() == Some(name) || record.source_identity.as_ref() == Some(name)
            }
            Self::ResourceType(kind) => record.resources.iter().any(|resource| resource.kind == *kind),
            Self::ResourceName(name) => record.resources.iter().any(|resource| resource.is_named(name)),
            Self::EventSource(source) => record.event_source == *source,
            Self::AccessKeyId(id) => record.access_key_id.as_ref() == Some(id),
        }
    }
}

/// CloudTrail's name of an account's root user.
const ROOT: &str = "root";

/// A record that a search found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundRecord {
    /// The record's own id.
    pub event_id: String,
    /// Such as `Decrypt`.
    pub event_name: String,
    /// Such as `kms.amazonaws.com`.
    pub event_source: String,
    /// When the call came in, in seconds since 1970.
    pub event_time: i64,
    /// Whether the operation changes nothing.
    pub read_only: bool,
    /// The access key that signed.
    pub access_key_id: Option<String>,
    /// The name of an IAM user or of a role's session, or `root`.
    pub username: Option<String>,
    /// The person behind a session. It stays the same through a chain of roles, whatever their sessions are named.
    pub source_identity: Option<String>,
    /// The resources of the operation.
    pub resources: Vec<FoundResource>,
    /// The whole record, as JSON.
    pub json: String,
}

/// A resource of an operation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundResource {
    /// Such as `AWS::KMS::Key`.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its ARN.
    #[serde(rename = "ARN")]
    pub arn: String,
}

impl FoundResource {
    /// Returns true for the ARN, its resource part, and the name that the service's own API has for the resource.
    fn is_named(&self, name: &str) -> bool {
        let resource = self.arn.splitn(6, ':').last().unwrap_or_default();
        let (_, after_type) = resource.split_once(['/', ':']).unwrap_or(("", resource));
        let is_own_name = match self.kind.as_str() {
            // The ARN of `/shop/url` ends in `parameter/shop/url`.
            "AWS::SSM::Parameter" => name.strip_prefix('/') == Some(after_type),
            "AWS::SecretsManager::Secret" => after_type.strip_prefix(name).is_some_and(is_secret_suffix),
            // The path of a user and the event bus of a rule come before the name.
            kind if kind.starts_with("AWS::IAM::") || kind == "AWS::Events::Rule" => {
                after_type.rsplit('/').next() == Some(name)
            }
            _ => false,
        };
        self.arn == name || resource == name || after_type == name || is_own_name
    }
}

/// Returns true for the end of a secret's ARN, which follows its name: a hyphen and six random letters and digits.
fn is_secret_suffix(text: &str) -> bool {
    let random = text.strip_prefix('-').unwrap_or_default();
    random.len() == 6 && random.bytes().all(|byte| byte.is_ascii_alphanumeric())
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Stored {
    user_identity: Identity,
    event_time: String,
    event_source: String,
    event_name: String,
    #[serde(rename = "eventID")]
    event_id: String,
    read_only: bool,
    #[serde(default)]
    resources: Vec<FoundResource>,
    recipient_account_id: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Identity {
    #[serde(rename = "type")]
    kind: String,
    arn: Option<String>,
    access_key_id: Option<String>,
    user_name: Option<String>,
    session_context: Option<SessionContext>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct SessionContext {
    source_identity: Option<String>,
}

impl Identity {
    fn username(&self) -> Option<String> {
        match self.kind.as_str() {
            "Root" => Some(ROOT.to_owned()),
            "AssumedRole" => self.arn.as_ref()?.rsplit('/').next().map(str::to_owned),
            _ => self.user_name.clone(),
        }
    }
}

/// The record of a line; `None` if it is not one of `account`.
pub(crate) fn parse(line: &[u8], account: &str) -> Option<FoundRecord> {
    let json: &RawValue = serde_json::from_slice(line).ok()?;
    let stored: Stored = serde_json::from_str(json.get()).ok()?;
    (stored.recipient_account_id == account).then(|| FoundRecord {
        event_time: seconds(&stored.event_time).unwrap_or_default(),
        username: stored.user_identity.username(),
        source_identity: stored.user_identity.session_context.and_then(|context| context.source_identity),
        access_key_id: stored.user_identity.access_key_id,
        event_id: stored.event_id,
        event_name: stored.event_name,
        event_source: stored.event_source,
        read_only: stored.read_only,
        resources: stored.resources,
        json: json.get().to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resource_has_the_names_that_people_use() {
        for (kind, inside, name, expected) in [
            ("AWS::KMS::Key", "key/k1", "key/k1", true),
            ("AWS::KMS::Key", "key/k1", "k1", true),
            ("AWS::KMS::Key", "key/k1", "/k1", false),
            ("AWS::SNS::Topic", "alerts", "alerts", true),
            ("AWS::SSM::Parameter", "parameter/prod/db/password", "/prod/db/password", true),
            ("AWS::SSM::Parameter", "parameter/prod/db/password", "prod/db/password", true),
            ("AWS::SSM::Parameter", "parameter/prod/db/password", "/password", false),
            ("AWS::SecretsManager::Secret", "secret:app/db-JaF5zh", "app/db-JaF5zh", true),
            ("AWS::SecretsManager::Secret", "secret:app/db-JaF5zh", "app/db", true),
            ("AWS::SecretsManager::Secret", "secret:app/db-JaF5zh", "app", false),
            ("AWS::SecretsManager::Secret", "secret:app/db-main-JaF5zh", "app/db", false),
            ("AWS::IAM::User", "user/ops/ann", "ann", true),
            ("AWS::IAM::User", "user/ops/joann", "ann", false),
            ("AWS::Events::Rule", "rule/shop/nightly", "nightly", true),
        ] {
            let arn = format!("arn:aws:service:us-east-1:111122223333:{inside}");
            let resource = FoundResource { kind: kind.to_owned(), arn: arn.clone() };
            assert_eq!(resource.is_named(name), expected, "{name} of {arn}");
            assert!(resource.is_named(&arn));
        }
    }
}
