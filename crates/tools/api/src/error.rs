//! The error of every call. `client` exports it, so it is a part of the released API.

/// Why a call has failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// An error of AWS's API.
    #[error("{code}: {message}")]
    Refused {
        /// AWS's error code, such as `ResourceNotFoundException`.
        code: String,
        /// AWS's error text. It may be empty.
        message: String,
    },
    /// No server responded, every node failed, or the response is invalid. The call may have taken effect.
    #[error("{0}")]
    NoAnswer(String),
}

impl CallError {
    /// True for an error with this code, with or without `Exception` at its end.
    pub fn is(&self, code: &str) -> bool {
        let expected = code.trim_end_matches("Exception");
        matches!(self, Self::Refused { code, .. } if code.trim_end_matches("Exception") == expected)
    }
}

/// Creates an error of AWS's API.
pub fn rejected(code: impl Into<String>, message: impl Into<String>) -> CallError {
    CallError::Refused { code: code.into(), message: message.into() }
}
