//! Starts TLS handshakes a few at a time.
//!
//! When a node fails, its clients bring the others seconds of work. It waits here, and not in the queues of the kernel and the runtime.
//! There it would delay a load balancer's health checks until the balancer cuts all connections of this node, too.

use crate::limits;
use std::io;
use tokio::io::Interest;
use tokio::net::TcpStream;
use tokio::sync::Semaphore;

/// The connections that wait to begin their handshakes, in the order of their first bytes.
#[derive(Debug)]
pub(crate) struct HandshakeQueue(Semaphore);

impl HandshakeQueue {
    /// Creates an empty queue.
    pub fn new() -> Self {
        Self(Semaphore::new(limits::HANDSHAKES_PER_TURN))
    }

    /// Waits until the handshake may begin. No permit is held during I/O, so a slow client delays nobody.
    ///
    /// # Errors
    /// `UnexpectedEof` if the client has given up. Its handshake would make the next client wait too long, too.
    pub async fn wait(&self, stream: &TcpStream) -> io::Result<()> {
        stream.peek(&mut [0]).await?;

        let permit = self.0.acquire().await.expect("the semaphore is never closed");
        tokio::task::yield_now().await;
        drop(permit);

        if stream.ready(Interest::READABLE).await?.is_read_closed() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;
    use std::io::Write as _;
    use tokio::net::TcpListener;

    /// Returns both ends of a connection whose client has sent `bytes`.
    async fn connect(bytes: &[u8]) -> (std::net::TcpStream, TcpStream) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut client = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        client.write_all(bytes).unwrap();
        (client, listener.accept().await.unwrap().0)
    }

    #[tokio::test]
    async fn a_silent_client_delays_nobody() {
        let queue = HandshakeQueue(Semaphore::new(1));
        let (_silent_client, silent) = connect(b"").await;
        let mut waiting = Box::pin(queue.wait(&silent));
        assert!(waiting.as_mut().now_or_never().is_none());

        let (_client, stream) = connect(b"hello").await;
        queue.wait(&stream).await.unwrap();
    }

    #[tokio::test]
    async fn a_client_that_has_given_up_gets_no_handshake() {
        let (client, stream) = connect(b"hello").await;
        drop(client);
        while !stream.ready(Interest::READABLE).await.unwrap().is_read_closed() {
            tokio::task::yield_now().await;
        }

        let error = HandshakeQueue::new().wait(&stream).await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof);
    }
}
