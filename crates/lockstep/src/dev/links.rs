//! The links between zones, and their faults. A link carries the bytes that one zone sends to another, whichever opened the connection.

use super::limits;
use std::io;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, timeout_at};

/// The faults of one link.
#[derive(Debug, Clone, Copy, Default)]
pub struct LinkFaults {
    pub is_cut: bool,
    pub delay_ms: u64,
}

/// One direction between two zones.
pub struct Link(watch::Sender<LinkFaults>);

/// The links between all zones, by the zones' indexes.
pub struct Links {
    zones: usize,
    links: Vec<Link>,
}

/// Bytes on their way. An empty chunk is the end of the stream.
struct Chunk {
    sent_at: Instant,
    bytes: Vec<u8>,
}

impl Links {
    /// Creates links without faults.
    pub fn new(zones: usize) -> Self {
        let links = (0..zones * zones).map(|_| Link(watch::Sender::new(LinkFaults::default())));
        Self { zones, links: links.collect() }
    }

    /// Returns the link on which `from` sends to `to`.
    pub fn get(&self, from: usize, to: usize) -> &Link {
        &self.links[from * self.zones + to]
    }

    /// True if neither direction between two zones is cut.
    pub fn are_connected(&self, zone: usize, peer: usize) -> bool {
        !self.get(zone, peer).faults().is_cut && !self.get(peer, zone).faults().is_cut
    }

    /// Returns the number of zones that are connected to `zone`, including itself.
    pub fn reach(&self, zone: usize) -> usize {
        (0..self.zones).filter(|peer| self.are_connected(zone, *peer)).count()
    }

    /// Ends all faults.
    pub fn heal(&self) {
        for link in &self.links {
            link.change(|faults| *faults = LinkFaults::default());
        }
    }
}

impl Link {
    /// Returns the current faults.
    pub fn faults(&self) -> LinkFaults {
        *self.0.borrow()
    }

    /// Changes the faults, also for the bytes that are on their way.
    pub fn change(&self, change: impl FnOnce(&mut LinkFaults)) {
        self.0.send_modify(change);
    }

    /// Returns when something that was sent at `sent_at` arrives. A cut link holds it back, as TCP retransmits lost packets.
    pub async fn arrival(&self, sent_at: Instant) {
        let mut changes = self.0.subscribe();
        loop {
            let faults = *changes.borrow_and_update();
            let due = sent_at + Duration::from_millis(faults.delay_ms);
            if faults.is_cut {
                let _ = changes.changed().await;
            } else if Instant::now() < due {
                let _ = timeout_at(due, changes.changed()).await;
            } else {
                return;
            }
        }
    }

    /// Copies a stream over this link, until either side ends. It reads ahead, so that the delays of its chunks do not add up.
    pub async fn carry(&self, mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin) {
        let (sender, mut in_flight) = mpsc::channel(limits::LINK_CHUNKS_MAX);
        let send = async move {
            let mut buffer = vec![0; limits::LINK_CHUNK_BYTES_MAX];
            loop {
                // A reset crosses the link as the end of the stream.
                let length = from.read(&mut buffer).await.unwrap_or(0);
                let chunk = Chunk { sent_at: Instant::now(), bytes: buffer[..length].to_vec() };
                if sender.send(chunk).await.is_err() || length == 0 {
                    return io::Result::Ok(());
                }
            }
        };
        let deliver = async {
            while let Some(chunk) = in_flight.recv().await {
                self.arrival(chunk.sent_at).await;
                to.write_all(&chunk.bytes).await?;
            }
            to.shutdown().await
        };
        // If the receiver has gone, the sender learns of it by the opposite link.
        let _ = futures::future::try_join(send, deliver).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;

    #[tokio::test]
    async fn a_cut_holds_back_one_direction_and_loses_nothing() {
        let links = Links::new(2);
        links.get(0, 1).change(|faults| faults.is_cut = true);
        let mut received = Vec::new();
        links.get(1, 0).carry(&b"back"[..], &mut received).await;

        let mut held = Box::pin(links.get(0, 1).carry(&b" and forth"[..], &mut received));
        assert!(held.as_mut().now_or_never().is_none());
        links.heal();
        held.await;
        assert_eq!(received, b"back and forth");
    }
}
