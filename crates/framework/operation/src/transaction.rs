//! Transactions of calls: ordinary operations run on one view, and their changes commit together or not at all.
//!
//! An operation needs no code for this. Its [`crate::Host`] has a [`Transactions`] as its replica. While [`Transaction::run`] polls
//! the operation, that replica returns the transaction's view and stages the proposals. Every other task sees the real replica.
//! See `docs/decisions/0187-an-atomic-write-stages-ordinary-operations.md`.

use crate::Call;
use async_trait::async_trait;
use state_machine::{
    Attempt, Draft, Machine, Outcome, Proposal, ProposeError, Replica, Row, Timestamp, Unavailable, View,
};
use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

thread_local! {
    /// The transaction of the future that this thread is polling.
    static CURRENT: RefCell<Option<Transaction>> = const { RefCell::new(None) };
}

/// A replica on which calls can run in transactions.
pub struct Transactions {
    replica: Arc<dyn Replica>,
    machine: Arc<Machine>,
}

/// An open transaction. As a view, it shows the tables at its start with its own changes. Dropping it discards them.
#[derive(Clone)]
pub struct Transaction {
    owner: Arc<Transactions>,
    draft: Arc<Mutex<Draft>>,
}

impl Transactions {
    /// Wraps a replica whose log `machine` applies.
    pub fn new(replica: Arc<dyn Replica>, machine: Arc<Machine>) -> Arc<Self> {
        Arc::new(Self { replica, machine })
    }

    /// Begins the transaction of a call, behind a read barrier.
    ///
    /// # Errors
    /// [`Unavailable`]
    pub async fn begin(self: &Arc<Self>, call: &Call) -> Result<Transaction, Unavailable> {
        drop(self.replica.read().await?);
        let view = PinnedView::new(self.replica.clone(), |replica| replica.local());
        let draft = Draft::new(Box::new(view), &call.caller.account, call.received_at);
        Ok(Transaction { owner: self.clone(), draft: Arc::new(Mutex::new(draft)) })
    }

    /// The transaction of the running call. One of another Region's replica in the same process does not count.
    fn current(&self) -> Option<Transaction> {
        CURRENT.with_borrow(|current| current.as_ref().filter(|open| std::ptr::eq(&*open.owner, self)).cloned())
    }
}

#[async_trait]
impl Replica for Transactions {
    fn local(&self) -> Box<dyn View + '_> {
        match self.current() {
            Some(transaction) => Box::new(transaction),
            None => self.replica.local(),
        }
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        match self.current() {
            Some(transaction) => Ok(Box::new(transaction)),
            None => self.replica.read().await,
        }
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        let Some(transaction) = self.current() else { return self.replica.propose(proposal).await };
        let staged = transaction.draft().stage(&self.machine, proposal);
        staged.map_err(|malformed| {
            tracing::error!(%malformed, "failed to stage a command");
            Unavailable::Poison
        })
    }

    async fn wait_for_standby(&self, created_at: Timestamp) {
        self.replica.wait_for_standby(created_at).await;
    }
}

impl Transaction {
    /// Runs an operation in this transaction. A task that the operation spawns is outside of it.
    pub async fn run<T>(&self, operation: impl Future<Output = T>) -> T {
        let mut operation = pin!(operation);
        poll_fn(|context| {
            let _entered = Entered(CURRENT.replace(Some(self.clone())));
            operation.as_mut().poll(context)
        })
        .await
    }

    /// The size of the staged commands, in bytes.
    pub fn bytes(&self) -> usize {
        self.draft().bytes()
    }

    /// Commits the staged changes, and returns `reply`. If an earlier attempt of the call has committed, returns its reply instead.
    /// Replies are stored, so they must not contain secrets.
    ///
    /// # Errors
    /// [`ProposeError::Reauthorize`] if something has changed on which an operation had decided. The call must then start over.
    pub async fn commit<R: prost::Message + Default>(self, attempt: Attempt, reply: &R) -> Result<R, ProposeError> {
        let proposal = self.draft().take_proposal(attempt, reply.encode_to_vec());
        let Self { owner, draft } = self;
        drop(draft); // a view keeps RocksDB from dropping old rows

        let outcome = owner.replica.propose(proposal).await?;
        state_machine::reply_of(outcome)?.map_err(|_| ProposeError::Reauthorize)
    }

    fn draft(&self) -> MutexGuard<'_, Draft> {
        self.draft.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl View for Transaction {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.draft().get(key)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.draft().scan(prefix, from, limit)
    }

    fn auth_revision(&self) -> Option<u64> {
        self.draft().auth_revision()
    }
}

/// Restores the thread's previous transaction, also after a panic.
struct Entered(Option<Transaction>);

impl Drop for Entered {
    fn drop(&mut self) {
        CURRENT.set(self.0.take());
    }
}

type BorrowedView<'a> = Box<dyn View + 'a>;

self_cell::self_cell!(
    /// A view together with the replica that it borrows.
    struct PinnedView {
        owner: Arc<dyn Replica>,
        #[covariant]
        dependent: BorrowedView,
    }
);

impl View for PinnedView {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.borrow_dependent().get(key)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.borrow_dependent().scan(prefix, from, limit)
    }

    fn auth_revision(&self) -> Option<u64> {
        self.borrow_dependent().auth_revision()
    }
}
