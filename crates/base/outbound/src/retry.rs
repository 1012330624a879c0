//! The retry policy of outbound requests.

use crate::HttpError;
use crate::limits::FIRST_PAUSE;
use http::{HeaderMap, Response, header};
use std::time::{Duration, SystemTime};

/// Returns the exponential backoff before the next attempt, or `None` for no retry. `attempt` counts from 0.
pub(crate) fn pause(
    outcome: &Result<Response<Vec<u8>>, HttpError>,
    attempt: u32,
    is_idempotent: bool,
) -> Option<Duration> {
    let backoff = FIRST_PAUSE * (1 << attempt);
    let response = match outcome {
        Ok(response) => response,
        Err(cause) => return (is_idempotent && cause.is_transient()).then_some(backoff),
    };

    match (response.status().as_u16(), retry_after(response.headers())) {
        // The server says that it has not processed the request.
        (429 | 503, Some(asked)) => Some(asked.max(backoff)),
        // The server may have processed the request, so only an idempotent one is safe to send again.
        (408 | 429 | 500 | 502..=504, _) => is_idempotent.then_some(backoff),
        _ => None,
    }
}

/// The pause that `Retry-After` asks for, in seconds or until a date (RFC 9110, section 10.2.3).
#[allow(clippy::disallowed_methods, reason = "the date is of another server's clock, not of the cluster's time")]
pub fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let text = headers.get(header::RETRY_AFTER)?.to_str().ok()?.trim();
    if let Ok(seconds) = text.parse::<u32>() {
        return Some(Duration::from_secs(seconds.into()));
    }
    Some(httpdate::parse_http_date(text).ok()?.duration_since(SystemTime::now()).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_safe_requests_are_retried() {
        // Status, `Retry-After`, and the pause in milliseconds for an idempotent request and for any other.
        // 400 is the plain backoff after attempt 1: twice `FIRST_PAUSE`.
        for (status, asked, of_idempotent, of_other) in [
            (200, "1", None, None),
            (403, "1", None, None),
            (500, "", Some(400), None),
            (503, "", Some(400), None),
            (503, "soon", Some(400), None),
            (503, "7", Some(7_000), Some(7_000)),
            (429, "Sun, 06 Nov 1994 08:49:37 GMT", Some(400), Some(400)),
        ] {
            let response =
                Ok(Response::builder().status(status).header("retry-after", asked).body(Vec::new()).unwrap());
            let millis = |is_idempotent| pause(&response, 1, is_idempotent).map(|pause| pause.as_millis());
            assert_eq!((millis(true), millis(false)), (of_idempotent, of_other), "{status} {asked}");
        }
    }
}
