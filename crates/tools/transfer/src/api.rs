//! The interface through which this crate calls a server.

use async_trait::async_trait;
use serde_json::Value;

/// Makes calls in one Region with the credentials of one caller. It retries, and waits when it is throttled.
#[async_trait]
pub trait Api: Send + Sync {
    /// Calls an operation. The request and the response are AWS JSON.
    ///
    /// # Errors
    /// `UnsupportedConditionException`, and nothing is written, if the server cannot check the request's condition.
    async fn call(&self, request: Request<'_>) -> Result<Value, CallError>;

    /// Such as `eu-west-1`.
    fn region(&self) -> &str;
}

/// Is told how many more values are done.
pub type Progress<'a> = &'a (dyn Fn(usize) + Send + Sync);

/// A call. It can contain secrets, so it has no Debug.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    /// The name in signatures: `ssm`, `secretsmanager`, or `lockstep` for WriteValues and GetValues.
    pub service: &'a str,
    /// Such as `PutParameter`.
    pub operation: &'a str,
    /// Its members. One that is `null` is absent.
    pub body: &'a Value,
    /// What a write expects to replace.
    pub condition: Option<&'a Condition>,
}

impl<'a> Request<'a> {
    /// Creates a call without a condition.
    pub fn new(service: &'a str, operation: &'a str, body: &'a Value) -> Self {
        Self { service, operation, body, condition: None }
    }
}

/// What a write expects to replace. See `docs/conditional-writes.md`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Condition {
    /// There is no value or policy yet.
    Absent,
    /// The number of a parameter's newest version, or the id of a secret's `AWSCURRENT`.
    Version(String),
    /// The policy, exactly as it was read.
    Policy(String),
}

impl Condition {
    /// Returns the value of the header `lockstep-if-match`.
    pub fn token(&self) -> String {
        match self {
            Self::Absent => "none".to_owned(),
            Self::Version(version) => version.clone(),
            Self::Policy(document) => format!("sha256:{}", sha256_hex(document)),
        }
    }
}

/// Why a call has no response.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// An error of AWS's API.
    #[error("{code}: {message}")]
    Rejected {
        /// Such as `ResourceNotFoundException`.
        code: String,
        /// It may be empty.
        message: String,
    },
    /// No server responded. The call may have taken effect.
    #[error("{0}")]
    NoResponse(String),
}

impl CallError {
    /// True for this code, with or without `Exception`.
    pub fn is(&self, plain_code: &str) -> bool {
        matches!(self, Self::Rejected { code, .. } if code.trim_end_matches("Exception") == plain_code)
    }
}

pub(crate) fn sha256_hex(text: &str) -> String {
    let digest = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes());
    digest.as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}
