//! Forwards proposals to the leader in batches. Proposals that arrive during a call go into the next one.
//!
//! Each batch costs every node messages and a sync. So a batch first takes in the requests that have already reached this node.
//!
//! `docs/decisions/0157-writes-and-reads-gather-under-load.md` has the reasons.

use crate::Role;
use crate::batching::let_others_join;
use crate::connections::{ConnectionKind, PeerConnections, cause};
use crate::consensus::Consensus;
use crate::limits::{FORWARD_BYTES_MAX, FORWARD_PROPOSALS_MAX, FORWARD_WAIT_MAX, FORWARDS_MAX, PROPOSE_TIME_MAX};
use crate::wire::{self, exchange_request::Call, exchange_response::Reply, propose_result::Result as ForwardResult};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::runtime::Handle;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

/// Sends proposals of this node to the leader. Clones share one queue.
#[derive(Clone)]
pub(crate) struct Forwarder {
    consensus: Arc<Consensus>,
    connections: Arc<PeerConnections>,
    queue: Arc<Mutex<Queue>>,
    runtime: Handle,
}

#[derive(Default)]
struct Queue {
    waiting: Vec<Forwarded>,
    /// The number of running tasks that send batches.
    senders: usize,
    /// True while a [`Gathering`] exists.
    is_gathering: bool,
}

/// An encoded envelope, and the channel for its result.
struct Forwarded {
    proposal: Vec<u8>,
    result: oneshot::Sender<ForwardResult>,
}

impl Forwarder {
    /// Calls to the leader run in the current runtime.
    pub(crate) fn new(consensus: &Arc<Consensus>, connections: &Arc<PeerConnections>) -> Self {
        let consensus = Arc::clone(consensus);
        let connections = Arc::clone(connections);
        Self { consensus, connections, queue: Arc::default(), runtime: Handle::current() }
    }

    /// Sends a proposal to the leader and returns its result.
    pub(crate) async fn forward(&self, proposal: Vec<u8>) -> ForwardResult {
        let (result, response) = oneshot::channel();
        let needs_sender = {
            let mut queue = self.lock();
            queue.waiting.push(Forwarded { proposal, result });
            let needs_sender = queue.senders < FORWARDS_MAX && !queue.is_gathering;
            queue.is_gathering |= needs_sender;
            needs_sender
        };

        if needs_sender {
            // In the callers' runtime, whose tasks bring the other proposals.
            tokio::spawn(Gathering(self.clone()).wait());
        }
        response.await.unwrap_or(ForwardResult::Unknown(true))
    }

    /// Sends batches until the queue is empty.
    async fn send_all(self) {
        let slot = SenderSlot(&self);
        loop {
            let batch = {
                let mut queue = self.lock();
                let batch = queue.take_batch();
                if batch.is_empty() {
                    // Free the slot under this lock, and disarm the guard. Otherwise `forward` could queue a
                    // proposal in between, and count on a task that is about to end.
                    queue.senders -= 1;
                    std::mem::forget(slot);
                    return;
                }
                batch
            };

            let (proposals, results): (Vec<_>, Vec<_>) =
                batch.into_iter().map(|forwarded| (forwarded.proposal, forwarded.result)).unzip();
            let responses = self.send(proposals).await;

            for (number, result) in results.into_iter().enumerate() {
                let response = match &responses {
                    Ok(responses) => responses.get(number).and_then(|response| response.result.clone()),
                    Err(shared_result) => Some(shared_result.clone()),
                };
                // Fails if the caller gave up waiting.
                let _ = result.send(response.unwrap_or(ForwardResult::Unknown(true)));
            }
        }
    }

    /// Makes one call. An error is the result of every proposal.
    async fn send(&self, proposals: Vec<Vec<u8>>) -> Result<Vec<wire::ProposeResult>, ForwardResult> {
        let mut observed = self.consensus.observed();
        let (term, leader) = {
            let now = observed.borrow_and_update();
            (now.term, now.leader.and_then(|id| now.members.get(&id)).cloned())
        };
        let Some(leader) = leader.filter(|leader| leader.node_id != self.connections.me.0) else {
            return Err(ForwardResult::NotAccepted(true));
        };
        let id = leader.node_id;

        metrics::histogram!("lockstep_raft_forwarded_per_call").record(proposals.len() as f64);
        let request = wire::ProposeRequest { header: Some(self.connections.header(id)), proposals };
        faults::point("raft.propose.forwarding");
        let proposing = self.connections.exchange(&leader, ConnectionKind::Log, Call::Propose(request));
        let proposing = async {
            let reply = proposing.await?;
            // A learner responds only after it has applied the write itself, and `propose.rs` then waits for its disk. The role is
            // read now, because a switchover may have demoted this node during the call.
            let role = self.consensus.observed().borrow().role;
            if let (Reply::Propose(response), Role::Learner) = (&reply, role) {
                let applied =
                    self.consensus.progress().wait_for(|now| now.applied >= Some(response.applied)).await.map(drop);
                applied.map_err(|_| tonic::Status::aborted("the consensus has stopped"))?;
            }
            Ok(reply)
        };

        tokio::select! {
            response = timeout(PROPOSE_TIME_MAX, proposing) => match response {
                Ok(Ok(Reply::Propose(response))) => Ok(response.results),
                Ok(Err(status)) if never_arrived(&status) => Err(ForwardResult::NotAccepted(true)),
                Ok(_) | Err(_) => Err(ForwardResult::Unknown(true)),
            },
            // The leader has changed. The caller retries at the new one.
            _ = observed.wait_for(|now| now.term != term || now.leader != Some(id)) => {
                Err(ForwardResult::Unknown(true))
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Queue {
    /// The next proposals for one call: as many as fit, and at least one if any waits.
    fn take_batch(&mut self) -> Vec<Forwarded> {
        let mut count = 0;
        let mut bytes = 0;
        for forwarded in self.waiting.iter().take(FORWARD_PROPOSALS_MAX) {
            bytes += forwarded.proposal.len();
            if bytes > FORWARD_BYTES_MAX && count > 0 {
                break;
            }
            count += 1;
        }
        self.waiting.drain(..count).collect()
    }
}

/// The wait for further proposals. It starts a sender when it is dropped, so no proposal is left behind if its runtime stops.
struct Gathering(Forwarder);

impl Gathering {
    async fn wait(self) {
        let until = Instant::now() + FORWARD_WAIT_MAX;
        let_others_join(until, || self.0.lock().waiting.len()).await;
    }
}

impl Drop for Gathering {
    fn drop(&mut self) {
        let mut queue = self.0.lock();
        queue.is_gathering = false;
        // A sender whose call has ended may have taken the proposals.
        if queue.waiting.is_empty() {
            return;
        }

        queue.senders += 1;
        drop(queue);
        self.0.runtime.spawn(self.0.clone().send_all());
    }
}

/// Frees the slot of a sending task that was dropped.
struct SenderSlot<'a>(&'a Forwarder);

impl Drop for SenderSlot<'_> {
    fn drop(&mut self) {
        self.0.lock().senders -= 1;
    }
}

/// Returns true if the peer rejected the call before reading it, or if no connection could be opened.
fn never_arrived(status: &tonic::Status) -> bool {
    use tonic::Code as C;
    matches!(status.code(), C::PermissionDenied | C::Unauthenticated | C::InvalidArgument)
        || cause::<tonic::ConnectError>(status).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_is_bounded_and_never_empty_while_something_waits() {
        let check = |sizes: &[usize], batches: &[usize]| {
            let mut queue = Queue::default();
            queue
                .waiting
                .extend(sizes.iter().map(|size| Forwarded { proposal: vec![0; *size], result: oneshot::channel().0 }));
            let mut found = Vec::new();
            while !queue.waiting.is_empty() {
                found.push(queue.take_batch().len());
            }
            assert_eq!(found, batches, "{sizes:?}");
            assert!(queue.take_batch().is_empty());
        };
        check(&[1, 1, 1], &[3]);
        check(&[FORWARD_BYTES_MAX, 1, 1], &[1, 2]);
        check(&[FORWARD_BYTES_MAX * 2, 1], &[1, 1]);
        check(&vec![1; FORWARD_PROPOSALS_MAX + 1], &[FORWARD_PROPOSALS_MAX, 1]);
    }
}
