//! What an error says about its call: a fact about the resource, that the call had no effect, or nothing.

use super::resource_pool::ResourcePool;
use crate::history::{Outcome, Reply};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

/// The error of an atomic write whose steps take too long, as they do if their node is paused or its clock jumps.
pub const TOO_SLOW: &str = "RequestEntityTooLargeException";

/// Errors that follow from the state of a resource.
const ABOUT_STATE: [&str; 8] = [
    "DisabledException",
    "InvalidCiphertextException",
    "InvalidParameterException",
    "KMSInvalidStateException",
    "NotFoundException",
    "ParameterAlreadyExists",
    "ParameterNotFound",
    "ResourceNotFoundException",
];

/// Errors of a write that has repeatedly lost a race, on a parameter and on a secret.
const CONTENDED: [&str; 2] = ["TooManyUpdates", "InvalidRequestException"];

/// Returns the outcome for a gRPC status. If it `may_be_retry`, an earlier attempt can have taken effect.
pub(super) fn outcome(pool: &ResourcePool, status: &Status, may_be_retry: bool) -> Outcome {
    let details = status.get_error_details();
    let reason = details.error_info().map(|info| info.reason.clone());
    match (status.code(), reason) {
        (Code::Unavailable | Code::DeadlineExceeded, _) | (_, None) => unknown(status),
        (Code::Internal, Some(reason)) => {
            pool.record_defect(format!("{reason}: {}", status.message()));
            unknown(status)
        }
        (_, Some(reason)) if pool.is_production() => outcome_in_production(pool, status, reason, may_be_retry),
        (Code::ResourceExhausted | Code::Unauthenticated, Some(reason)) => Outcome::Failed(reason),
        (_, Some(reason)) if reason == TOO_SLOW => Outcome::Failed(reason),
        (_, Some(reason)) => Outcome::Answered(Reply::Refused(reason)),
    }
}

/// In a chaos test, every unexpected error is a violation. In production it can come from a policy or a setting.
fn outcome_in_production(pool: &ResourcePool, status: &Status, reason: String, may_be_retry: bool) -> Outcome {
    if ABOUT_STATE.contains(&reason.as_str()) {
        return Outcome::Answered(Reply::Refused(reason));
    }
    match status.code() {
        Code::ResourceExhausted | Code::Unauthenticated => {}
        _ if CONTENDED.contains(&reason.as_str()) => {}
        _ => pool.give_up(format!("a call failed with {reason}: {}", status.message())),
    }

    // A node throttles a retry without knowing whether an earlier attempt has taken effect.
    if may_be_retry { unknown(status) } else { Outcome::Failed(reason) }
}

fn unknown(status: &Status) -> Outcome {
    Outcome::Unknown(format!("{:?} {}", status.code(), status.message()))
}
