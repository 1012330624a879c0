//! Calls and responses in words. Values appear only as their numbers.

use crate::history::{Call, Outcome, Reply};
use std::fmt;

impl Call {
    /// The name of its operation in the API.
    pub fn operation(&self) -> &'static str {
        match self {
            Self::DescribeKey | Self::ResolveAlias => "DescribeKey",
            Self::EnableKey => "EnableKey",
            Self::DisableKey => "DisableKey",
            Self::ScheduleKeyDeletion => "ScheduleKeyDeletion",
            Self::CancelKeyDeletion => "CancelKeyDeletion",
            Self::RotateKey => "RotateKeyOnDemand",
            Self::UseKey(operation) | Self::Discard(operation) => operation,
            Self::DecryptElsewhere => "Decrypt",
            Self::CreateAlias(_) => "CreateAlias",
            Self::UpdateAlias(_) => "UpdateAlias",
            Self::DeleteAlias => "DeleteAlias",
            Self::PutParameter { .. } => "PutParameter",
            Self::GetParameter => "GetParameter",
            Self::DeleteParameter => "DeleteParameter",
            Self::GetParameterHistory => "GetParameterHistory",
            Self::PutSecretValue(_) => "PutSecretValue",
            Self::GetCurrent | Self::GetPrevious => "GetSecretValue",
            Self::MoveCurrent { .. } => "UpdateSecretVersionStage",
            Self::DescribeSecret => "DescribeSecret",
            Self::ListVersions => "ListSecretVersionIds",
            Self::WriteValues { .. } | Self::DeleteValues => "WriteValues",
            Self::GetValues => "GetValues",
        }
    }
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.operation())?;
        match self {
            Self::PutParameter { value, overwrite: true } => write!(f, "(value {value})"),
            Self::PutParameter { value, overwrite: false } => write!(f, "(value {value}, no overwrite)"),
            Self::PutSecretValue(version) => write!(f, "(version {version})"),
            Self::GetPrevious => f.write_str("(AWSPREVIOUS)"),
            Self::MoveCurrent { from, to } => write!(f, "(AWSCURRENT from version {from} to {to})"),
            _ => Ok(()),
        }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => f.write_str("success"),
            Self::State(text) | Self::Refused(text) => f.write_str(text),
            Self::Target(key) => write!(f, "key {key}"),
            Self::Version(version) => write!(f, "version {version}"),
            Self::SecretVersion(version) => write!(f, "version {version}"),
            Self::Value { version, value } => write!(f, "version {version} with value {value}"),
            Self::Values(values) => write!(f, "the values {values:?}"),
            Self::SecretVersions(versions) => write!(f, "{} versions", versions.len()),
            Self::Stages { current, previous: None } => write!(f, "AWSCURRENT at version {current}"),
            Self::Stages { current, previous: Some(previous) } => {
                write!(f, "AWSCURRENT at version {current} and AWSPREVIOUS at {previous}")
            }
            Self::Folder(folder) => write!(f, "{folder:?}"),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Answered(reply) => write!(f, "{reply}"),
            Self::Failed(code) => write!(f, "{code} (no effect)"),
            Self::Unknown(cause) => write!(f, "unknown outcome ({cause})"),
        }
    }
}
