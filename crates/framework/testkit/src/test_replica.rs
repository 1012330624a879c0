//! A one-node replica that keeps all proposals. Its node can be made to lag.

use async_trait::async_trait;
use state_machine::testing::{Local, Tables};
use state_machine::{Machine, Outcome, Proposal, Replica, Timestamp, Unavailable, View};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) struct TestReplica {
    pub(crate) local: Local,
    proposed: Mutex<Vec<Proposal>>,
    /// The stale tables that reads without a barrier see while the node lags.
    frozen: Mutex<Option<Tables>>,
    lacks_quorum: AtomicBool,
    /// The time in the last wait for the standby site.
    pub(crate) standby_awaited_at: Mutex<Option<Timestamp>>,
}

impl TestReplica {
    /// With empty tables, at `at`.
    pub(crate) fn new(machine: Machine, at: Timestamp) -> Self {
        let local = Local::new(machine, at);
        Self {
            local,
            proposed: Mutex::default(),
            frozen: Mutex::default(),
            lacks_quorum: AtomicBool::default(),
            standby_awaited_at: Mutex::default(),
        }
    }

    /// Freezes the node's own tables, so that the node lags behind the cluster.
    pub(crate) fn freeze(&self) {
        *self.frozen.lock().expect("no test panics here") = Some(self.local.tables());
    }

    /// Ends the freeze.
    pub(crate) fn thaw(&self) {
        *self.frozen.lock().expect("no test panics here") = None;
    }

    /// Makes read barriers and proposals fail from now on.
    pub(crate) fn lose_quorum(&self) {
        self.lacks_quorum.store(true, Ordering::SeqCst);
    }

    fn check_quorum(&self) -> Result<(), Unavailable> {
        if self.lacks_quorum.load(Ordering::SeqCst) { Err(Unavailable::NoLeader) } else { Ok(()) }
    }

    /// Whether `passes` is true for any command or row.
    pub(crate) fn any(&self, passes: impl Fn(&[u8]) -> bool) -> bool {
        let rows = self.local.tables().scan(&[], &[], usize::MAX);
        let proposed = self.proposed.lock().expect("no test panics here");
        rows.iter().any(|(key, value)| passes(key) || passes(value)) || proposed.iter().any(|p| passes(&p.body))
    }
}

#[async_trait]
impl Replica for TestReplica {
    fn local(&self) -> Box<dyn View + '_> {
        let frozen = self.frozen.lock().expect("no test panics here").clone();
        Box::new(frozen.unwrap_or_else(|| self.local.tables()))
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.check_quorum()?;
        self.local.read().await
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        self.check_quorum()?;
        self.proposed.lock().expect("no test panics here").push(proposal.clone());
        self.local.propose(proposal).await
    }

    async fn wait_for_standby(&self, created_at: Timestamp) {
        *self.standby_awaited_at.lock().expect("no test panics here") = Some(created_at);
    }
}
