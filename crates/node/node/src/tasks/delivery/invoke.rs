//! Calls a function outside of the node as Lambda's Invoke does.
//!
//! <https://docs.aws.amazon.com/lambda/latest/api/API_Invoke.html>

use crate::base::limits;
use fair_share::Pool;
use http::{Request, Response, header};
use node_config::RotationFunction;
use outbound::Call;
use serde_json::Value;
use std::collections::BTreeMap;
use std::num::NonZeroU16;
use std::sync::{Mutex, PoisonError};

/// The concurrent invocations of functions, by URL and concurrency. All Regions of a process share them.
static POOLS: Mutex<BTreeMap<(String, u16), Pool<String>>> = Mutex::new(BTreeMap::new());

/// Longest name of an exception that is shown, in bytes.
const ERROR_TYPE_BYTES_MAX: usize = 64;

/// A function that runs elsewhere.
pub(crate) struct ExternalFunction {
    pub(crate) entry: RotationFunction,
    /// True if several accounts can invoke its URL.
    pub(crate) is_shared: bool,
}

/// Invokes a function once it has room for an invocation by this account, and waits for its end.
///
/// # Errors
/// Why it failed, without the message of an exception: that could contain a secret.
pub(crate) async fn invoke(function: &ExternalFunction, account: &str, event: Vec<u8>) -> Result<(), String> {
    let request = Request::post(&function.entry.url).header(header::CONTENT_TYPE, "application/json").body(event);
    let request = request.map_err(|cause| cause.to_string())?;
    let call = Call::new(limits::ROTATION_FUNCTION_TIMEOUT, limits::ROTATION_RESPONSE_BYTES_MAX)
        .ca(function.entry.ca.as_deref());

    let permit = pool_of(function).acquire(account.to_owned()).await;
    // The function runs on if the caller gives up. So a separate task holds the permit until the response arrives.
    let running = tokio::spawn(async move {
        let response = call.ask(request).await;
        drop(permit);
        response
    });
    outcome(&running.await.map_err(|_| "the node stops")??)
}

fn pool_of(function: &ExternalFunction) -> Pool<String> {
    let concurrency = function.entry.concurrency.map_or(1, NonZeroU16::get);
    // An invocation cannot be taken back, and the server takes no excess. So places must be free before another account needs them.
    let reserved = if function.is_shared { concurrency.div_ceil(limits::FUNCTION_PLACES_PER_RESERVED) } else { 0 };
    let create = || Pool::with_reserve(concurrency.into(), reserved.into());

    let mut pools = POOLS.lock().unwrap_or_else(PoisonError::into_inner);
    pools.retain(|_, pool| !pool.is_unused());
    pools.entry((function.entry.url.clone(), concurrency)).or_insert_with(create).clone()
}

/// Lambda marks a failure with a header. AWS's emulator returns 200 without it, and only the body shows an exception or a timeout.
fn outcome(response: &Response<Vec<u8>>) -> Result<(), String> {
    let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    let text = body["errorMessage"].as_str().map_or_else(|| String::from_utf8_lossy(response.body()), Into::into);
    let is_name = |name: &&str| {
        name.len() <= ERROR_TYPE_BYTES_MAX && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"._:".contains(&b))
    };
    let has_error = !body["errorType"].is_null() || !body["errorMessage"].is_null();

    if !response.status().is_success() {
        Err(format!("it answered {}", response.status()))
    } else if (body.is_null() || has_error) && text.contains("Task timed out") {
        Err("the function timed out".to_owned())
    } else if has_error || response.headers().contains_key("x-amz-function-error") {
        let name = body["errorType"].as_str().filter(is_name).unwrap_or("an error");
        Err(format!("the function ended with {name}. Its own log has the details"))
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_is_found_without_the_header_and_shows_no_message() {
        for (body, expected) in [
            ("null", ""),
            ("", ""),
            (r#"{"statusCode": 200, "errorMessage": null}"#, ""),
            ("Task timed out after 3.00 seconds", "timed out"),
            (r#"{"errorType": "ValueError", "errorMessage": "hunter2"}"#, "ended with ValueError."),
            (r#"{"errorMessage": "hunter2"}"#, "ended with an error."),
            (r#"{"errorType": "it is hunter2"}"#, "ended with an error."),
        ] {
            let cause = outcome(&Response::new(body.into())).err().unwrap_or_default();
            assert!(cause.contains(expected) && cause.is_empty() == expected.is_empty(), "{body}: {cause}");
            assert!(!cause.contains("hunter2"));
        }
    }
}
