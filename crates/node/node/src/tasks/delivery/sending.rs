//! Sends messages to servers outside of the cluster, one after the other.

use crate::base::limits;
use http::StatusCode;
use state_machine::delivery::{Failure, Sent};
use std::time::Instant;

/// Sends messages in sequence. Stops at the first failure, or once `EVENT_DELIVERY_TIME` has passed.
pub(crate) async fn in_order<M, F: Future<Output = Result<(), Failure>>>(
    messages: impl Iterator<Item = M>,
    send: impl Fn(M) -> F,
) -> Sent {
    let begin = Instant::now();
    let mut sent = Sent::default();
    for message in messages {
        let late = || retryable_failure("it did not respond in time");
        let sending = tokio::time::timeout(limits::EVENT_TARGET_TIMEOUT, send(message));
        if let Err(failure) = sending.await.unwrap_or_else(|_| Err(late())) {
            sent.failure = Some(failure);
            return sent;
        }

        sent.delivered += 1;
        if begin.elapsed() > limits::EVENT_DELIVERY_TIME {
            return sent;
        }
    }
    sent
}

/// Classifies the status of a response. Some client errors are temporary.
pub(crate) fn check_status(status: StatusCode) -> Result<(), Failure> {
    // These 4xx statuses do not blame the message itself, so a retry may succeed.
    const RETRYABLE: [u16; 6] = [401, 403, 408, 409, 425, 429];
    if status.is_success() {
        return Ok(());
    }
    let cause = format!("it answered {status}");
    let is_permanent = status.is_client_error() && !RETRYABLE.contains(&status.as_u16());
    Err(if is_permanent { permanent_failure(cause) } else { retryable_failure(cause) })
}

/// A failure of the network, the server or the configuration.
pub(crate) fn retryable_failure(cause: impl Into<String>) -> Failure {
    Failure { cause: cause.into(), is_refused: false }
}

/// A rejection of the message itself, which is not retried.
pub(crate) fn permanent_failure(cause: impl Into<String>) -> Failure {
    Failure { cause: cause.into(), is_refused: true }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_response_about_the_message_stops_its_retries() {
        // `None` is a success, `Some(false)` a temporary failure, and `Some(true)` a permanent one.
        for (status, expected) in [(200, None), (204, None), (302, Some(false)), (400, Some(true)), (401, Some(false))]
        {
            let response = check_status(StatusCode::from_u16(status).expect("a status"));
            assert_eq!(response.err().map(|failure| failure.is_refused), expected, "{status}");
        }
        for status in [408, 429, 500, 503] {
            assert_eq!(
                check_status(StatusCode::from_u16(status).expect("a status")).map_err(|failure| failure.is_refused),
                Err(false)
            );
        }
    }

    #[tokio::test]
    async fn a_failure_holds_up_the_messages_behind_it() {
        let send = |number| std::future::ready(if number == 2 { Err(retryable_failure("no")) } else { Ok(()) });
        let sent = in_order([1, 2, 3].into_iter(), send);
        assert_eq!(sent.await, Sent { delivered: 1, failure: Some(retryable_failure("no")) });
    }
}
