//! The leader's task that takes closures from one stage to the next.

use super::erasure::Pass;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{AccountDependent, ClosureStep};
use crate::state::closure::{Closure, Stage};
use crate::state::member::Member;
use audit_record::{Event, Record, Recorder};
use node_base::pace;
use operation::Call;
use state_machine::{AccountId, ProposeError, Replica as _, Unavailable, account, cluster};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::time::Instant;

/// Starts the task. `is_first` is false in the further Regions of a development cluster.
pub(crate) fn start(member: &Arc<Member>, recorder: Arc<dyn Recorder>, is_first: bool) {
    let is_home = is_first && member.peer_clusters.copied_from().is_none();
    let closer = Closer { member: member.clone(), recorder, is_home, blocked: BTreeMap::new() };
    member.tasks.spawn(member.stop.clone().run_until_cancelled_owned(closer.run()));
}

struct Closer {
    member: Arc<Member>,
    recorder: Arc<dyn Recorder>,
    /// True if this Region decides on the states of accounts.
    is_home: bool,
    blocked: BTreeMap<AccountId, Blocked>,
}

/// A due closure that has dependents. The search for them is expensive, so its pauses double.
struct Blocked {
    since: Instant,
    retry_at: Instant,
}

impl Closer {
    async fn run(mut self) {
        loop {
            pace::sleep(node_base::limits::IDLE_INTERVAL).await;
            if !self.member.leads() {
                continue;
            }
            let inactive = account::inactive(&*self.member.node.local());
            for (account, _) in inactive {
                if let Err(cause) = self.advance(&account).await {
                    tracing::warn!(%account, %cause, "failed to continue the closure of an account; retrying");
                }
            }
        }
    }

    async fn advance(&mut self, account: &AccountId) -> Result<(), NodeError> {
        let closure = Closure::read(&*self.member.node.local(), account, self.member.time());
        if closure.stage != Stage::Due {
            self.blocked.remove(account);
        }

        let may_delete = if self.is_home { closure.is_authorized() } else { closure.is_final() };
        match closure.stage {
            Stage::Unconfirmed if !self.is_home => self.member.propose(closure.command(ClosureStep::Follow)).await,
            Stage::Due if may_delete => self.begin(&closure).await,
            Stage::Deleting => self.delete(&closure).await,
            _ => Ok(()),
        }
    }

    async fn begin(&mut self, closure: &Closure) -> Result<(), NodeError> {
        let account = &closure.id;
        let is_paused = self.blocked.get(account).is_some_and(|blocked| Instant::now() < blocked.retry_at);
        if is_paused && !closure.account.is_close_forced {
            return Ok(());
        }

        if obstacles(&self.member, closure).await?.is_empty() {
            return self.member.propose(closure.command(ClosureStep::BeginDeletion)).await;
        }

        tracing::warn!(%account, "dependents block the closure of an account: see `lockstep operator account closure`");
        let now = Instant::now();
        let blocked = self.blocked.entry(account.clone()).or_insert(Blocked { since: now, retry_at: now });
        blocked.retry_at = now + (now - blocked.since).min(limits::CLOSURE_RETRY_MAX);
        Ok(())
    }

    /// Runs one pass. A deletion can write rows, such as its event, so only a pass that finds nothing is the last.
    async fn delete(&self, closure: &Closure) -> Result<(), NodeError> {
        if self.erase_rows(&closure.id).await? > 0 {
            return Ok(());
        }
        // The further Regions of a development cluster wait to see that the closure is final.
        self.member.mirror_accounts().await?;
        self.record_deletion(&closure.id)?;
        self.member.propose(closure.command(ClosureStep::EndDeletion)).await?;
        tracing::info!(account = %closure.id, "deleted a closed account");
        Ok(())
    }

    /// Returns the number of rows that it has found.
    async fn erase_rows(&self, account: &AccountId) -> Result<usize, NodeError> {
        let mut pass = Pass::new(account, self.member.peer_clusters.copied_from().is_some());
        let mut rows = 0;
        loop {
            // A read barrier, so that the local view below is current.
            drop(self.member.node.read().await.map_err(ProposeError::from)?);
            let node = self.member.node.clone();
            let reading = tokio::task::spawn_blocking(move || {
                let batch = pass.next_batch(&*node.local());
                batch.map(|batch| (batch, pass))
            });
            let read = reading.await.map_err(|_| ProposeError::from(Unavailable::Poison))?;
            let Some((batch, rest)) = read else { return Ok(rows) };

            rows += batch.keys.len();
            self.member.propose(batch).await?;
            pass = rest;
            tokio::time::sleep(limits::ERASURE_PAUSE).await;
        }
    }

    fn record_deletion(&self, account: &AccountId) -> Result<(), NodeError> {
        let region = cluster::region(&*self.member.node.local());
        let call = Call::by_service("lockstep", &region, account.clone(), self.member.clock.now());
        let event = Event {
            service: "lockstep",
            operation: "DeleteAccount",
            request: None,
            response: None,
            resources: Vec::new(),
            error: None,
        };
        let recorded = self.recorder.record(&Record::of_service_event(&call, event));
        recorded.map_err(|cause| NodeError::Refused(cause.to_string()))
    }
}

/// The dependents that keep a due closure from deleting. Once it is final, each Region only protects its own.
pub(super) async fn obstacles(member: &Member, closure: &Closure) -> Result<Vec<AccountDependent>, NodeError> {
    if closure.account.is_close_forced {
        Ok(Vec::new())
    } else if closure.is_final() {
        Ok(member.local_dependents(&closure.id).await?)
    } else {
        member.account_dependents(&closure.id).await
    }
}
