//! The order in which streams are woken. Accounts take turns, so a change with 10,000 watchers does not delay another account's.

use crate::index::StreamId;
use state_machine::AccountId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Why a stream is woken. Each cause has its own turn, so a change does not wait for its account's heartbeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    Change,
    Check,
}

type Group = (AccountId, Cause);

/// The streams that wait to be woken.
#[derive(Default)]
pub(crate) struct Turns {
    /// No queue is empty.
    queues: BTreeMap<Group, VecDeque<StreamId>>,
    /// The keys of `queues`, the next one first.
    order: VecDeque<Group>,
    queued: BTreeSet<(StreamId, Cause)>,
}

impl Turns {
    /// Queues a stream, unless it waits for the same cause already.
    pub fn push(&mut self, account: &AccountId, stream: StreamId, cause: Cause) {
        if !self.queued.insert((stream, cause)) {
            return;
        }

        let queue = self.queues.entry((account.clone(), cause)).or_default();
        if queue.is_empty() {
            self.order.push_back((account.clone(), cause));
        }
        queue.push_back(stream);
    }

    pub fn pop(&mut self) -> Option<StreamId> {
        let group = self.order.pop_front()?;
        let queue = self.queues.get_mut(&group).expect("a group in the order has a queue");
        let stream = queue.pop_front().expect("no queue is empty");
        self.queued.remove(&(stream, group.1));

        if queue.is_empty() {
            self.queues.remove(&group);
        } else {
            self.order.push_back(group);
        }
        Some(stream)
    }

    pub fn is_empty(&self) -> bool {
        self.order.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_and_causes_take_turns() {
        let busy = "111122223333".parse().unwrap();
        let quiet = "444455556666".parse().unwrap();
        let mut turns = Turns::default();
        for stream in [1, 2, 3, 2] {
            turns.push(&busy, stream, Cause::Check);
        }
        turns.push(&busy, 4, Cause::Change);
        turns.push(&quiet, 5, Cause::Check);

        assert_eq!(std::iter::from_fn(|| turns.pop()).collect::<Vec<_>>(), [1, 4, 5, 2, 3]);
    }
}
