//! Limits the memory of requests before their signatures are verified.
//!
//! A network may hold a multiple of the free memory. A claimed access key within a network may hold as much as is free.
//! So a sender of large requests leaves memory for others. The rule is that of [`crate::overload::admission`].

use crate::limits;
use crate::overload::network::Network;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The memory that the requests of a gateway use, in bytes.
#[derive(Debug)]
pub(crate) struct RequestMemory {
    bytes_max: usize,
    used: Mutex<Used>,
}

/// The sender of a request: its network, and the access key that it claims.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Sender {
    network: Network,
    access_key_id: Box<str>,
}

#[derive(Debug, Default)]
struct Used {
    total: usize,
    by_network: HashMap<Network, usize>,
    by_sender: HashMap<Arc<Sender>, usize>,
}

/// The memory of one request, or the additional memory of its body. Dropping it returns it.
#[derive(Debug)]
pub(crate) struct Reservation {
    memory: Arc<RequestMemory>,
    sender: Arc<Sender>,
    bytes: usize,
}

impl RequestMemory {
    /// Creates the state with all memory free.
    pub fn new(bytes_max: usize) -> Arc<Self> {
        Arc::new(Self { bytes_max, used: Mutex::default() })
    }

    /// Reserves memory for a request with a short body. `None` if its sender already holds too much.
    pub fn reserve(self: &Arc<Self>, network: Network, access_key_id: &str) -> Option<Reservation> {
        let sender = Arc::new(Sender { network, access_key_id: access_key_id.into() });
        let mut reservation = Reservation { memory: self.clone(), sender, bytes: 0 };
        reservation.grow_to(limits::REQUEST_BYTES_RESERVED).then_some(reservation)
    }

    fn lock(&self) -> MutexGuard<'_, Used> {
        self.used.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Reservation {
    /// Returns an empty reservation for the same sender.
    pub fn sibling(&self) -> Self {
        Self { memory: self.memory.clone(), sender: self.sender.clone(), bytes: 0 }
    }

    /// Grows the reservation to `bytes` in total. Returns `false` if there is not enough memory for the sender.
    pub fn grow_to(&mut self, bytes: usize) -> bool {
        if bytes <= self.bytes {
            return true;
        }
        let more = bytes - self.bytes;
        let is_granted = self.memory.lock().try_reserve(&self.sender, more, self.memory.bytes_max);
        if is_granted {
            self.bytes = bytes;
        }
        is_granted
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        if self.bytes > 0 {
            self.memory.lock().release(&self.sender, self.bytes);
        }
    }
}

impl Used {
    /// Counts `more` bytes for the sender. Returns false if it or its network would exceed its share.
    fn try_reserve(&mut self, sender: &Arc<Sender>, more: usize, bytes_max: usize) -> bool {
        let free = bytes_max - self.total;
        let network_bytes = self.by_network.entry(sender.network).or_default();
        let sender_bytes = self.by_sender.entry(sender.clone()).or_default();
        let is_granted =
            *sender_bytes + more <= free && *network_bytes + more <= free.saturating_mul(limits::NETWORK_MEMORY_FACTOR);
        if is_granted {
            self.total += more;
            *network_bytes += more;
            *sender_bytes += more;
        } else {
            self.release(sender, 0); // removes the entry of a sender that holds nothing
        }
        is_granted
    }

    fn release(&mut self, sender: &Arc<Sender>, bytes: usize) {
        self.total -= bytes;
        let counted = "what is returned was taken";
        let network_bytes = self.by_network.get_mut(&sender.network).expect(counted);
        *network_bytes -= bytes;
        if *network_bytes == 0 {
            self.by_network.remove(&sender.network);
        }

        let sender_bytes = self.by_sender.get_mut(sender).expect(counted);
        *sender_bytes -= bytes;
        if *sender_bytes == 0 {
            self.by_sender.remove(sender);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reserves `each` bytes again and again until there is no more memory. Returns the total.
    fn fill(memory: &Arc<RequestMemory>, address: &str, access_key_id: &str, each: usize) -> (Vec<Reservation>, usize) {
        let mut held = Vec::new();
        while let Some(mut reservation) = memory.reserve(Network::of(address.parse().unwrap()), access_key_id) {
            if !reservation.grow_to(each) {
                break;
            }
            held.push(reservation);
        }
        let bytes = held.iter().map(|reservation| reservation.bytes).sum();
        (held, bytes)
    }

    #[test]
    fn a_large_sender_leaves_memory_for_others() {
        const MIB: usize = 1024 * 1024;
        const ALL: usize = 128 * MIB;
        let memory = RequestMemory::new(ALL);
        let (greedy, bytes) = fill(&memory, "192.0.2.1", "A", MIB);
        assert_eq!(bytes, ALL / 2, "one key takes half");
        let (another, bytes) = fill(&memory, "192.0.2.1", "B", MIB);
        assert_eq!(bytes, ALL / 4, "another at the same address half of what is left");
        assert_eq!(fill(&memory, "192.0.2.1", "C", MIB).1, 0, "an address takes three quarters");
        let (other_address, bytes) = fill(&memory, "192.0.2.2", "A", MIB);
        assert_eq!(bytes, ALL / 8, "another address has memory");
        drop((greedy, another, other_address));
        let used = memory.lock();
        assert_eq!((used.total, used.by_network.len(), used.by_sender.len()), (0, 0, 0), "all is returned");
    }
}
