//! The status of an error: one for AWS JSON, one for AWS Query and REST-JSON, and one for gRPC.

use crate::failure::{self, Failure};
use http::StatusCode;
use operation::FaultKind;
use tonic::Code;

/// On AWS JSON nearly every error has the status 400. AWS's model has the exceptions.
pub(crate) fn json(service: Option<&str>, failure: &Failure) -> StatusCode {
    modelled(service, failure).or_else(|| transport(failure)).unwrap_or(match failure.fault.kind {
        FaultKind::Unavailable | FaultKind::Reauthorize => StatusCode::SERVICE_UNAVAILABLE,
        FaultKind::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::BAD_REQUEST,
    })
}

/// AWS Query and REST-JSON use 403 for unknown callers and missing permissions, and 400 for a signature that cannot be
/// parsed. AWS's model has the other statuses, such as 404 for IAM's NoSuchEntity.
/// <https://docs.aws.amazon.com/STS/latest/APIReference/CommonErrors.html>
pub(crate) fn query(service: Option<&str>, failure: &Failure) -> StatusCode {
    match failure.fault.kind {
        FaultKind::Unauthenticated if failure.fault.code == "IncompleteSignatureException" => StatusCode::BAD_REQUEST,
        FaultKind::Unauthenticated => StatusCode::FORBIDDEN,
        FaultKind::Denied => modelled(service, failure).unwrap_or(StatusCode::FORBIDDEN),
        _ => json(service, failure),
    }
}

/// On gRPC the kind of the error decides.
pub(crate) fn grpc(failure: &Failure) -> Code {
    match failure.fault.code {
        failure::TOO_LARGE | failure::TOO_MANY_HEADERS => return Code::ResourceExhausted,
        failure::DEADLINE => return Code::DeadlineExceeded,
        failure::BLIND_RETRY => return Code::Aborted,
        _ => {}
    }
    match failure.fault.kind {
        FaultKind::Invalid => Code::InvalidArgument,
        FaultKind::NotFound => Code::NotFound,
        FaultKind::AlreadyExists => Code::AlreadyExists,
        FaultKind::State => Code::FailedPrecondition,
        FaultKind::Denied => Code::PermissionDenied,
        FaultKind::Unauthenticated => Code::Unauthenticated,
        FaultKind::Exhausted => Code::ResourceExhausted,
        FaultKind::Unimplemented => Code::Unimplemented,
        FaultKind::Unavailable | FaultKind::Reauthorize => Code::Unavailable,
        FaultKind::Internal => Code::Internal,
    }
}

/// Returns the status that AWS's model gives the error, if it lists the error.
fn modelled(service: Option<&str>, failure: &Failure) -> Option<StatusCode> {
    let shape = proto::errors::lookup(service?, failure.fault.code)?;
    StatusCode::from_u16(shape.http_status).ok()
}

/// Errors with their own HTTP status.
fn transport(failure: &Failure) -> Option<StatusCode> {
    match failure.fault.code {
        failure::TOO_LARGE => Some(StatusCode::PAYLOAD_TOO_LARGE),
        failure::TOO_MANY_HEADERS => Some(StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE),
        failure::TOO_SLOW => Some(StatusCode::REQUEST_TIMEOUT),
        failure::UNSUPPORTED_MEDIA_TYPE => Some(StatusCode::UNSUPPORTED_MEDIA_TYPE),
        _ => None,
    }
}
