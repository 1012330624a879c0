//! The queue of callers that wait for an RSA key pair. Generating one takes up to some seconds, so a separate thread does it.
//!
//! None is generated in advance: a machine that is cloned with its memory would give it to two callers.

use super::{Encoded, KeyPairSpec, generate_key_pair};
use crate::CryptoError;
use crate::limits::SERVED_ACCOUNTS_MAX;
use futures::channel::oneshot;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

/// The callers that wait for a key pair. The thread starts with the first one, and ends after the last.
#[derive(Default)]
pub(crate) struct KeyPairQueue(Arc<Mutex<Inner>>);

#[derive(Default)]
struct Inner {
    waiting: VecDeque<Waiting>,
    /// The accounts that have waited for a key pair and got it, the latest one last.
    served: VecDeque<String>,
    is_generating: bool,
}

struct Waiting {
    account: String,
    spec: KeyPairSpec,
    caller: oneshot::Sender<Encoded>,
}

impl KeyPairQueue {
    /// Waits until a key pair is generated. None is generated for callers that stopped waiting.
    pub(super) async fn take(&self, account: &str, spec: KeyPairSpec) -> Result<Encoded, CryptoError> {
        let (caller, key_pair) = oneshot::channel();
        self.request(account, spec, caller);
        key_pair.await.map_err(|_| CryptoError::Malformed)
    }

    fn request(&self, account: &str, spec: KeyPairSpec, caller: oneshot::Sender<Encoded>) {
        let mut inner = lock(&self.0);
        inner.request(account, spec, caller);

        if !inner.is_generating {
            let shared = self.0.clone();
            let thread = std::thread::Builder::new().name("key-pairs".to_owned());
            thread.spawn(move || serve_callers(&shared)).expect("the system starts a thread");
            inner.is_generating = true;
        }
    }
}

fn serve_callers(shared: &Mutex<Inner>) {
    loop {
        let Some(spec) = lock(shared).next_spec() else { return };
        let generated = generate_key_pair(spec);
        lock(shared).deliver(spec, generated);
    }
}

fn lock(shared: &Mutex<Inner>) -> std::sync::MutexGuard<'_, Inner> {
    // Only the allocator could panic under this lock, and the lists are consistent at every step.
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Inner {
    fn request(&mut self, account: &str, spec: KeyPairSpec, caller: oneshot::Sender<Encoded>) {
        self.waiting.push_back(Waiting { account: account.to_owned(), spec, caller });
    }

    /// The place of the next caller to serve. Accounts take turns, because one account may create five keys per second, and an RSA key
    /// pair takes half a second.
    fn next_caller(&self, is_eligible: impl Fn(&Waiting) -> bool) -> Option<usize> {
        // `None` sorts first, so an account without a recent turn wins. Otherwise the least recently served one does.
        let last_turn = |waiting: &Waiting| self.served.iter().position(|account| *account == waiting.account);
        let eligible = self.waiting.iter().enumerate().filter(|(_, waiting)| is_eligible(waiting));
        eligible.min_by_key(|(_, waiting)| last_turn(waiting)).map(|(at, _)| at)
    }

    /// The spec of the next caller.
    /// With `None` the thread ends. That is noted under the same lock, so that the next request starts another one.
    fn next_spec(&mut self) -> Option<KeyPairSpec> {
        self.waiting.retain(|waiting| !waiting.caller.is_canceled());
        let next_spec = self.next_caller(|_| true).map(|at| self.waiting[at].spec);
        self.is_generating = next_spec.is_some();
        next_spec
    }

    /// Gives a key pair to the next caller that still waits for this spec, or else discards it.
    fn deliver(&mut self, spec: KeyPairSpec, generated: Result<Encoded, CryptoError>) {
        let Ok(mut key_pair) = generated else {
            // The waiting callers get an error.
            return self.waiting.retain(|waiting| waiting.spec != spec);
        };

        while let Some(at) = self.next_caller(|waiting| waiting.spec == spec) {
            let Waiting { account, caller, .. } = self.waiting.remove(at).expect("it was just found");
            match caller.send(key_pair) {
                Ok(()) => return self.mark_served(account),
                Err(returned) => key_pair = returned,
            }
        }
    }

    fn mark_served(&mut self, account: String) {
        self.served.retain(|served| *served != account);
        self.served.push_back(account);
        if self.served.len() > SERVED_ACCOUNTS_MAX {
            self.served.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use KeyPairSpec::{P256, P384};
    use futures::executor::block_on;

    #[test]
    fn each_caller_gets_its_own_key_pair_and_the_thread_ends() {
        let queue = KeyPairQueue::default();
        let mut seen = std::collections::BTreeSet::new();
        for spec in [P256, P384, P256] {
            let (pkcs8, public_key) = block_on(queue.take("a", spec)).unwrap();
            assert!(super::super::PrivateKey::read(spec, pkcs8.expose_secret()).is_some());
            assert!(seen.insert(public_key));
            while lock(&queue.0).is_generating {
                std::thread::yield_now();
            }
        }
    }

    #[test]
    fn callers_that_went_away_are_skipped_and_failures_reach_those_that_wait() {
        let mut inner = Inner::default();
        let (gone, receiver) = oneshot::channel();
        let (first, mut first_receiver) = oneshot::channel();
        let (second, mut second_receiver) = oneshot::channel();
        drop(receiver);
        for caller in [gone, first, second] {
            inner.request("a", P256, caller);
        }
        assert_eq!((inner.next_spec(), inner.waiting.len()), (Some(P256), 2));
        inner.deliver(P256, generate_key_pair(P256));
        assert!(first_receiver.try_recv().unwrap().is_some());
        assert!(second_receiver.try_recv().unwrap().is_none(), "it still waits");
        inner.deliver(P256, Err(CryptoError::Malformed));
        assert!(second_receiver.try_recv().is_err());
        assert_eq!(inner.next_spec(), None);
    }

    #[test]
    fn an_account_with_many_requests_does_not_delay_others() {
        let mut inner = Inner::default();
        let mut callers = Vec::new();
        for account in ["a", "a", "a", "b", "a", "b"] {
            let (caller, receiver) = oneshot::channel();
            inner.request(account, P256, caller);
            callers.push(receiver);
        }
        let mut served = Vec::new();
        while !inner.waiting.is_empty() {
            inner.deliver(P256, generate_key_pair(P256));
            served.extend(callers.iter_mut().position(|caller| matches!(caller.try_recv(), Ok(Some(_)))));
        }
        // The indexes of the requests: the accounts alternate until "b" has none left.
        assert_eq!(served, [0, 3, 1, 5, 2, 4]);
    }
}
