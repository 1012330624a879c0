//! Bounds the memory of streams whose clients do not read.
//!
//! HTTP/2 would buffer hundreds of kilobytes for each stream, and never gives them back. So it gets one small chunk at a time, and a
//! stream is asked for its next message only when the last one has been written. The rest of a long message waits in the outbox.
//!
//! A full outbox drops a message of the account that holds the most: the one that has not advanced for the longest time. Its stream
//! is reset, and the client resumes after the last message that it has received whole.

use crate::limits;
use bytes::Bytes;
use futures::stream;
use http_body::Frame;
use http_body_util::{BodyExt as _, StreamBody};
use state_machine::AccountId;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::oneshot;
use tonic::Status;
use tonic::body::Body;

const RESETS: &str = "lockstep_change_stream_resets_total";

/// The partly sent messages of a gateway's streams.
#[derive(Debug)]
pub(crate) struct Outbox {
    bytes_max: usize,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    bytes: usize,
    last_ticket: u64,
    /// Only those with messages.
    accounts: BTreeMap<AccountId, Messages>,
}

#[derive(Debug, Default)]
struct Messages {
    bytes: usize,
    /// A message gets a new ticket with each chunk.
    by_ticket: BTreeMap<u64, Bytes>,
}

/// Sends the body of one stream.
struct Sender {
    outbox: Arc<Outbox>,
    account: AccountId,
    body: Body,
    partly_sent: Option<PartlySent>,
    /// Closed when the connection has written the last chunk.
    written: Option<oneshot::Receiver<()>>,
}

/// Refers to a message in the outbox.
struct PartlySent {
    ticket: u64,
    sent_bytes: usize,
}

/// The connection drops a chunk when it has written it.
struct Chunk {
    bytes: Bytes,
    _written: oneshot::Sender<()>,
}

impl Outbox {
    /// Creates an empty outbox.
    pub fn new(bytes_max: usize) -> Arc<Self> {
        metrics::counter!(RESETS).increment(0);
        Arc::new(Self { bytes_max, state: Mutex::default() })
    }

    /// Returns a body with the same bytes, which polls `body` no faster than the client reads.
    pub fn pace(self: &Arc<Self>, account: AccountId, body: Body) -> Body {
        let sender = Sender { outbox: self.clone(), account, body, partly_sent: None, written: None };
        let frames = stream::try_unfold(sender, |mut sender| async move {
            sender.next_frame().await.map(|frame| frame.zip(Some(sender)))
        });
        Body::new(StreamBody::new(frames))
    }

    /// Stores a message, at the cost of others if there is no room. Returns its ticket.
    fn store(&self, account: &AccountId, message: Bytes) -> u64 {
        let mut state = self.lock();
        while state.bytes + message.len() > self.bytes_max && state.evict().is_some() {
            metrics::counter!(RESETS).increment(1);
        }
        state.insert(account, message)
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn insert(&mut self, account: &AccountId, message: Bytes) -> u64 {
        self.last_ticket += 1;
        self.bytes += message.len();
        let messages = self.accounts.entry(account.clone()).or_default();
        messages.bytes += message.len();
        messages.by_ticket.insert(self.last_ticket, message);
        self.last_ticket
    }

    /// `None` if the message was evicted.
    fn remove(&mut self, account: &AccountId, ticket: u64) -> Option<Bytes> {
        let messages = self.accounts.get_mut(account)?;
        let message = messages.by_ticket.remove(&ticket)?;
        messages.bytes -= message.len();
        self.bytes -= message.len();
        if messages.by_ticket.is_empty() {
            self.accounts.remove(account);
        }
        Some(message)
    }

    /// `None` if the outbox is empty.
    fn evict(&mut self) -> Option<Bytes> {
        let (account, messages) = self.accounts.iter().max_by_key(|(_, messages)| messages.bytes)?;
        let account = account.clone();
        let oldest = *messages.by_ticket.keys().next()?;
        self.remove(&account, oldest)
    }
}

impl Sender {
    async fn next_frame(&mut self) -> Result<Option<Frame<Bytes>>, Status> {
        if let Some(written) = self.written.take() {
            let _closed = written.await;
        }

        if let Some(PartlySent { ticket, sent_bytes }) = self.partly_sent.take() {
            let message = self.outbox.lock().remove(&self.account, ticket);
            let message = message.ok_or_else(|| Status::unavailable("the client reads too slowly"))?;
            return Ok(Some(Frame::data(self.next_chunk(message, sent_bytes))));
        }

        let frame = self.body.frame().await.transpose()?;
        Ok(frame.map(|frame| frame.map_data(|message| self.next_chunk(message, 0))))
    }

    /// Returns the chunk that begins at `start`. Stores the message if more of it remains.
    fn next_chunk(&mut self, message: Bytes, start: usize) -> Bytes {
        let end = message.len().min(start + limits::CHUNK_BYTES);
        // A slice would keep the whole message in memory.
        let bytes = Bytes::copy_from_slice(&message[start..end]);
        if end < message.len() {
            let ticket = self.outbox.store(&self.account, message);
            self.partly_sent = Some(PartlySent { ticket, sent_bytes: end });
        }

        let (sender, receiver) = oneshot::channel();
        self.written = Some(receiver);
        Bytes::from_owner(Chunk { bytes, _written: sender })
    }
}

impl Drop for Sender {
    fn drop(&mut self) {
        if let Some(partly_sent) = &self.partly_sent {
            self.outbox.lock().remove(&self.account, partly_sent.ticket);
        }
    }
}

impl AsRef<[u8]> for Chunk {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;
    use http_body_util::Full;

    const MESSAGE_BYTES: usize = 4 * limits::CHUNK_BYTES;
    const BUSY: &str = "111122223333";

    /// Returns a stream of one message, after its first chunk.
    async fn begin(outbox: &Arc<Outbox>, account: &str) -> Body {
        let message = Full::new(Bytes::from(vec![7; MESSAGE_BYTES]));
        let mut body = outbox.pace(account.parse().unwrap(), Body::new(message));
        assert!(advances(&mut body).await);
        body
    }

    async fn advances(body: &mut Body) -> bool {
        body.frame().await.unwrap().is_ok()
    }

    #[tokio::test]
    async fn a_chunk_waits_until_the_last_one_is_written() {
        let mut body = begin(&Outbox::new(0), BUSY).await;
        let unwritten = body.frame().await;
        assert!(body.frame().now_or_never().is_none());
        drop(unwritten);
        assert!(advances(&mut body).await);
    }

    #[tokio::test]
    async fn a_full_outbox_evicts_the_stalled_message_of_the_largest_account() {
        let outbox = Outbox::new(3 * MESSAGE_BYTES);
        let mut quiet = begin(&outbox, "444455556666").await;
        let mut reading = begin(&outbox, BUSY).await;
        let mut stalled = begin(&outbox, BUSY).await;
        assert!(advances(&mut reading).await);

        let newest = begin(&outbox, BUSY).await;
        assert!(!advances(&mut stalled).await);
        assert!(advances(&mut quiet).await && advances(&mut reading).await);

        drop((quiet, reading, newest));
        assert_eq!(outbox.lock().bytes, 0);
    }
}
