//! Lets the messages of a connection's streams share a write to its socket.
//!
//! tokio runs a woken task right after the one that woke it. So a connection would write each message before the next stream has run.

use crate::server::timeouts::Activity;
use std::future::{Future, poll_fn};
use std::pin::Pin;
use std::task::Poll;

/// Runs `connection`. While it has many streams, it goes to the back of its thread's queue whenever it is woken.
pub(super) async fn drive<F: Future>(mut connection: Pin<&mut F>, activity: &Activity) -> F::Output {
    let mut has_yielded = false;
    poll_fn(|context| {
        if !has_yielded && activity.should_batch_writes() {
            has_yielded = true;
            context.waker().wake_by_ref();
            return Poll::Pending;
        }

        has_yielded = false;
        connection.as_mut().poll(context)
    })
    .await
}
