//! What a call has shown of a value, and whether that is still in use.

use crate::Record;
use crate::limits::CALL_SECONDS_MAX;
use crate::record::text;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

/// What has become of a value that a person has read or written, the most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// The person knows a version that is in use.
    Current,
    /// The records or the caller's permissions do not suffice.
    Unknown,
    /// The person knows only other versions.
    NewVersion,
    /// It was deleted.
    NotFound,
    /// The person got only ciphertexts.
    NotDecrypted,
}

impl State {
    /// The word in responses and output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Current => "current",
            Self::Unknown => "unknown",
            Self::NewVersion => "new-version",
            Self::NotFound => "not-found",
            Self::NotDecrypted => "not-decrypted",
        }
    }
}

/// The service of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueKind {
    /// Parameter Store.
    Parameter,
    /// Secrets Manager.
    Secret,
}

impl ValueKind {
    /// The kind and the name in an ARN. `None` for other resources, and for public parameters.
    pub(crate) fn of(arn: &str) -> Option<(Self, &str)> {
        let resource = arn.splitn(6, ':').nth(5)?;
        if let Some(name) = resource.strip_prefix("parameter") {
            return (!name.starts_with("/aws/")).then_some((Self::Parameter, name));
        }
        let (name, _suffix) = resource.strip_prefix("secret:")?.rsplit_once('-')?;
        Some((Self::Secret, name))
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Parameter => "parameter",
            Self::Secret => "secret",
        }
    }
}

/// A value as it is now.
#[derive(Debug, Clone)]
pub enum Stored {
    /// It exists.
    Found(Versions),
    /// It does not exist.
    Missing,
    /// It cannot be looked up, for this reason.
    Unknown(String),
}

/// The versions of a value.
#[derive(Debug, Clone, Default)]
pub struct Versions {
    /// Those that applications can be using, or whose password still works.
    pub in_use: BTreeSet<String>,
    /// Those that are known to be out of use. Only the versions that were asked for need to be here.
    pub ended: BTreeSet<String>,
    /// When the oldest version in use was written, in seconds since 1970 by the nodes' clocks.
    pub in_use_since: i64,
}

/// One value in one call.
pub(crate) struct Exposure<'a> {
    pub arn: &'a str,
    pub is_write: bool,
    pub knowledge: Knowledge,
}

/// What the caller knows after a call.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Knowledge {
    /// The plaintext of this version.
    Version(String),
    /// A ciphertext.
    Ciphertext,
    /// The plaintext of some version that existed when the call ended.
    SomeVersion,
    /// An older record, whose call has certainly shown a plaintext.
    UnrecordedPlaintext,
    /// An older record, whose call has shown a plaintext or a ciphertext.
    Unrecorded,
}

impl Knowledge {
    /// The state, if the last call with this knowledge arrived in `second`.
    pub(crate) fn state(&self, second: i64, stored: &Stored) -> State {
        let versions = match (self, stored) {
            (Self::Ciphertext, _) => return State::NotDecrypted,
            (_, Stored::Missing) => return State::NotFound,
            (_, Stored::Unknown(_)) => return State::Unknown,
            (_, Stored::Found(versions)) => versions,
        };
        match self {
            Self::Version(id) if versions.in_use.contains(id) => State::Current,
            Self::Version(id) if versions.ended.contains(id) => State::NewVersion,
            Self::SomeVersion if versions.in_use_since > second + CALL_SECONDS_MAX => State::NewVersion,
            Self::SomeVersion | Self::UnrecordedPlaintext if versions.in_use_since <= second => State::Current,
            _ => State::Unknown,
        }
    }
}

/// The values that a call has returned or written.
pub(crate) fn exposures(record: &Record) -> Vec<Exposure<'_>> {
    // A failed call names versions only if it may have written them.
    if let Some(versions) = record.value_versions() {
        return versions.iter().map(recorded).collect();
    }
    if record.has_failed() {
        return Vec::new();
    }
    if let Some(arn) = decrypted_parameter(record) {
        return vec![Exposure { arn, is_write: false, knowledge: Knowledge::SomeVersion }];
    }

    // Each release that records origins also records versions.
    if record.origin().is_some() { Vec::new() } else { unrecorded(record) }
}

fn recorded(entry: &Value) -> Exposure<'_> {
    let knowledge = match entry["version"].as_str() {
        _ if entry["access"] == "ReadCiphertext" => Knowledge::Ciphertext,
        Some(id) => Knowledge::Version(id.to_owned()),
        None => Knowledge::SomeVersion,
    };
    Exposure { arn: text(&entry["ARN"]), is_write: entry["access"] == "Write", knowledge }
}

/// The SecureString whose ciphertext the caller has taken to KMS.
fn decrypted_parameter(record: &Record) -> Option<&str> {
    let context = match record.operation() {
        _ if record.identity()["invokedBy"].is_string() => return None,
        "Decrypt" => "encryptionContext",
        "ReEncrypt" => "sourceEncryptionContext",
        _ => return None,
    };
    record.request()[context]["PARAMETER_ARN"].as_str()
}

/// Infers the values from a record of 0.3.0 or older. These are all operations of those releases that read or write one.
fn unrecorded(record: &Record) -> Vec<Exposure<'_>> {
    let (kind, is_write) = match record.operation() {
        // A secret that is read in a batch or through Parameter Store has such a record of its own.
        "GetSecretValue" => (ValueKind::Secret, false),
        "CreateSecret" | "PutSecretValue" | "UpdateSecret" => (ValueKind::Secret, true),
        "GetParameter" | "GetParameters" | "GetParametersByPath" | "GetParameterHistory" => {
            (ValueKind::Parameter, false)
        }
        "PutParameter" => (ValueKind::Parameter, true),
        _ => return Vec::new(),
    };
    let is_plaintext = is_write || kind == ValueKind::Secret || record.request()["withDecryption"] == true;
    let knowledge = if is_plaintext { Knowledge::UnrecordedPlaintext } else { Knowledge::Unrecorded };

    // GetParametersByPath lists its path among the resources.
    let path = text(&record.request()["path"]).trim_matches('/');
    let is_value =
        |arn: &&str| ValueKind::of(arn).is_some_and(|(of, name)| of == kind && name.trim_matches('/') != path);
    record.resources().filter(is_value).map(|arn| Exposure { arn, is_write, knowledge: knowledge.clone() }).collect()
}
