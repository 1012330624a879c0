//! The trait of service errors. The attributes of each variant declare its AWS code, message and stored number.

use crate::Fault;
use state_machine::{ProposeError, Refusal, Unavailable};

/// An error of a service. Derived:
///
/// ```ignore
/// #[derive(Debug, thiserror::Error, ServiceError)]
/// pub enum KmsError {
///     /// The key is disabled.
///     #[error("{arn} is disabled.")]
///     #[aws(State, "DisabledException", refusal = 5)]
///     KeyDisabled { arn: String },
/// ```
///
/// - `State` is the [`FaultKind`](crate::FaultKind), `"DisabledException"` AWS's code, and `#[error(…)]` AWS's text.
/// - `refusal = 5` allows apply to reject a command with the error: `?` converts it to a [`Refusal`] with the fields as strings,
///   and the proposer gets the same error back. The number is on disk. It must never be changed or reused.
/// - `refusal = 5, starts_over` makes the call decide again ([`change`](crate::change)) before the caller gets the error.
/// - `#[aws(Internal, "InternalFailure", crypto)]` derives the conversion from [`CryptoError`](crate::CryptoError). The
///   variant has the field `cause` with its text. Keys that this node cannot open yet make the service unavailable instead.
/// - `#[aws(transparent)]` returns the value in the variant, which is a [`Fault`] or can be converted to one.
/// - One variant has `#[from] ProposeError`. The derived conversion from [`Unavailable`] uses it.
///   `#[aws(transparent, limit = "LimitExceeded")]` gives it another code than LimitExceededException for the quota `storage-bytes`.
pub trait ServiceError: From<ProposeError> + From<Unavailable> + Into<Fault> + Into<Refusal> {
    /// The error with which apply rejected a command; `None` if only a newer version of this program knows it.
    fn read(refusal: &Refusal) -> Option<Self>;

    /// Like [`Self::read`], but returns [`Unavailable::Unknown`] for an error that this version cannot decode.
    fn of_refusal(refusal: &Refusal) -> Self {
        Self::read(refusal).unwrap_or_else(|| Unavailable::Unknown.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{CryptoError, FaultKind, ServiceError};

    #[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
    enum ToyError {
        #[error("{0} of {of} is gone.", of = .1)]
        #[aws(NotFound, "GoneException", refusal = 1)]
        Gone(u32, String),
        #[error("It moved.")]
        #[aws(State, "MovedException", refusal = 7, starts_over)]
        Moved,
        #[error("{message}")]
        #[aws(Invalid, "ValidationException")]
        Invalid { message: &'static str },
        #[error("It failed.")]
        #[aws(Internal, "InternalFailure", crypto)]
        Internal { cause: String },
        #[error(transparent)]
        #[aws(transparent)]
        NotProposed(#[from] ProposeError),
    }

    #[test]
    fn an_error_has_its_code_kind_and_message() {
        for (error, fault) in [
            (ToyError::Gone(3, "x".to_owned()), Fault::new(FaultKind::NotFound, "GoneException", "3 of x is gone.")),
            (ToyError::Invalid { message: "no" }, Fault::validation("no")),
            (Unavailable::Overloaded.into(), Unavailable::Overloaded.into()),
            (CryptoError::Damaged.into(), Fault::new(FaultKind::Internal, "InternalFailure", "It failed.")),
            (CryptoError::Locked.into(), Unavailable::NotReady.into()),
        ] {
            assert_eq!(Fault::from(error), fault);
        }
    }

    #[test]
    fn apply_rejects_with_an_error_and_the_proposer_gets_it_back() {
        for (error, expected) in [
            (ToyError::Gone(3, "x".to_owned()), Refusal::new(1, ["3".to_owned(), "x".to_owned()])),
            (ToyError::Moved, Refusal { starts_over: true, ..Refusal::new(7, []) }),
        ] {
            let refusal = Refusal::from(error.clone());
            assert_eq!(refusal, expected);
            assert_eq!(ToyError::of_refusal(&refusal), error);
        }
    }

    #[test]
    fn a_rejection_by_a_newer_version_leaves_the_outcome_unknown() {
        // An unknown number, a missing field, and a field of the wrong type.
        for refusal in
            [Refusal::new(2, []), Refusal::new(1, ["3".to_owned()]), Refusal::new(1, ["x", "y"].map(Into::into))]
        {
            assert_eq!(ToyError::of_refusal(&refusal), Unavailable::Unknown.into());
        }
    }

    #[test]
    #[should_panic(expected = "it has no number on disk")]
    fn apply_cannot_reject_with_an_error_that_has_no_number() {
        let _ = Refusal::from(ToyError::Invalid { message: "no" });
    }
}
