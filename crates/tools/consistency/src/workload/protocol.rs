//! Sends a request over gRPC or as the SDKs do. Either way, an error is a gRPC status.

use client::{CallError, Client};
use proto::Operation;
use std::collections::HashMap;
use std::time::Duration;
use tonic::{Code, Request, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

/// The errors of AWS's protocol that reject a caller's credentials.
const UNAUTHENTICATED: [&str; 3] =
    ["ExpiredTokenException", "InvalidSignatureException", "UnrecognizedClientException"];

/// A protocol of the nodes. A proxy can be faulty in only one of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Grpc,
    AwsJson,
}

impl Protocol {
    pub(super) async fn send<R: Operation>(
        self,
        client: &Client,
        timeout: Duration,
        message: R,
    ) -> Result<R::Output, Status> {
        if self == Self::Grpc {
            let mut request = Request::new(message);
            request.set_timeout(timeout);
            return client.unary(request).await;
        }

        let timed_out = |_| Status::deadline_exceeded("no node responded before the deadline");
        tokio::time::timeout(timeout, api::call(client, &message)).await.map_err(timed_out)?.map_err(status_of)
    }
}

/// Only the status codes that decide an outcome are those of gRPC.
fn status_of(error: CallError) -> Status {
    let CallError::Refused { code: reason, message } = error else { return Status::unavailable(error.to_string()) };
    let code = if reason.contains("Throttling") || reason.contains("LimitExceeded") {
        Code::ResourceExhausted
    } else if UNAUTHENTICATED.contains(&reason.as_str()) {
        Code::Unauthenticated
    } else {
        Code::FailedPrecondition
    };
    Status::with_error_details(code, message, ErrorDetails::with_error_info(reason, "", HashMap::new()))
}

#[cfg(test)]
mod tests {
    use super::super::errors::outcome;
    use super::super::resource_pool::ResourcePool;
    use super::*;

    #[test]
    fn an_error_of_aws_has_the_outcome_that_it_has_over_grpc() {
        for (reason, may_be_retry, expected, ends_run) in [
            ("ParameterNotFound", true, "ParameterNotFound", false),
            ("ThrottlingException", false, "ThrottlingException (no effect)", false),
            ("ParameterLimitExceeded", true, "unknown outcome (ResourceExhausted text)", false),
            ("ExpiredTokenException", false, "ExpiredTokenException (no effect)", false),
            ("AccessDeniedException", false, "AccessDeniedException (no effect)", true),
        ] {
            let pool = ResourcePool::for_production("test", &[], "values");
            let status = status_of(api::rejected(reason, "text"));
            assert_eq!(outcome(&pool, &status, may_be_retry).to_string(), expected);
            assert_eq!(pool.obstacle().is_some(), ends_run, "{reason}");
        }
    }
}
