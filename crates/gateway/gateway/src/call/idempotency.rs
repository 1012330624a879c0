//! The id of the change that a call may propose. It is the same for every attempt of an SDK at one call, so a retry on
//! another node does not change anything twice.

use super::precondition::IF_MATCH;
use crate::failure::Failure;
use crate::limits;
use crate::server::request::RawRequest;
use crate::wire::codec::Form;
use http::HeaderName;
use operation::Call;
use state_machine::{Attempt, RequestId};

/// The headers with an SDK's invocation id. The SDK for PHP has its own one.
static INVOCATION_IDS: [HeaderName; 2] =
    [HeaderName::from_static("amz-sdk-invocation-id"), HeaderName::from_static("aws-sdk-invocation-id")];

/// Derives the id from the access key, the operation, the SDK's invocation id, the body, the condition, and the path and the query string
/// if members can be there. The id is random if the SDK sends no invocation id.
pub(super) fn attempt(access_key_id: &str, raw: &RawRequest, service: &str, operation: &str) -> Attempt {
    let Some(invocation) = invocation(raw) else {
        // Mix in the time, because a virtual machine that resumes from a snapshot repeats its random numbers.
        let now = std::time::UNIX_EPOCH.elapsed().unwrap_or_else(|before| before.duration()).as_nanos();
        return RequestId((operation::call_uuid().as_u128() ^ now).to_le_bytes()).into();
    };

    let mut hash_input = Vec::with_capacity(256);
    let parts =
        [access_key_id.as_bytes(), service.as_bytes(), operation.as_bytes(), invocation.as_bytes(), raw.message_hash()];
    let uri = raw.head.uri.path_and_query().filter(|_| matches!(raw.form, Form::Rest | Form::Query(_)));
    let condition = raw.head.headers.get(&IF_MATCH).map(http::HeaderValue::as_bytes);
    for part in parts.into_iter().chain(uri.map(|uri| uri.as_str().as_bytes())).chain(condition) {
        // Each part follows its length, so that two different lists of parts never give the same bytes.
        hash_input.extend_from_slice(&u64::try_from(part.len()).expect("a length fits 64 bits").to_be_bytes());
        hash_input.extend_from_slice(part);
    }
    let mut id = [0; 16];
    id.copy_from_slice(&crypto::sha256(&hash_input)[..16]);

    // A gRPC library retries with the caller's metadata unchanged, so only its own header reveals the retry.
    let is_first = is_first(raw.header("amz-sdk-request"), raw.header("aws-sdk-retry"));
    Attempt { id: RequestId(id), is_retry: !is_first || raw.header("grpc-previous-rpc-attempts").is_some() }
}

/// Rejects a gRPC library's own retry of a write without an id: nobody can tell if an earlier attempt took effect. Signed calls are
/// run again, as in version 0.1.0.
pub(super) fn check_retry(raw: &RawRequest, call: &Call, operation: &str) -> Result<(), Failure> {
    let is_retry_without_id = || raw.header("grpc-previous-rpc-attempts").is_some() && invocation(raw).is_none();
    // Only calls with a bearer token or a certificate have an `auth_type`.
    let is_rejected = call.auth_type().is_some() && is_retry_without_id() && !audit_record::is_read_only(operation);
    if is_rejected { Err(Failure::blind_retry()) } else { Ok(()) }
}

/// The invocation id of a request.
fn invocation(raw: &RawRequest) -> Option<&str> {
    let invocation = INVOCATION_IDS.iter().find_map(|name| raw.header(name));
    invocation.filter(|id| !id.is_empty() && id.len() <= limits::INVOCATION_ID_BYTES_MAX)
}

/// Returns true for the first attempt. Then `amz-sdk-request` is `attempt=1; max=3`, and `aws-sdk-retry` of the SDK for PHP is
/// `0/0`. A request with an invocation id but without an attempt number may be a retry.
fn is_first(request: Option<&str>, retry: Option<&str>) -> bool {
    let mut fields = request.unwrap_or_default().split(';').map(str::trim);
    fields.any(|field| field == "attempt=1") || retry.is_some_and(|retry| retry.starts_with("0/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_attempt_with_number_one_is_the_first() {
        for (header, first) in [
            (Some("attempt=1; max=3"), true),
            (Some("ttl=20261122T040000Z; attempt=1; max=3"), true),
            (Some("attempt=1"), true),
            (Some("attempt=2; max=3"), false),
            (Some("attempt=10"), false),
            (Some(""), false),
            (None, false),
        ] {
            assert_eq!(is_first(header, None), first, "{header:?}");
        }
        assert!(is_first(None, Some("0/0")) && !is_first(None, Some("1/50")), "as the SDK for PHP counts");
    }
}
