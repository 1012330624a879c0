//! Narrows the time in which key material exists at one site only. Replication to the standby is asynchronous, but a lost key costs
//! everything that it has encrypted. So the first use of new material waits for a connected standby, and the rest is reported.

use crate::base::limits;
use crate::base::messages::v1::{AwaitStandbyRequest, ConfirmMaterials, MaterialCounts};
use crate::state::member::Member;
use node_base::pace;
use node_base::problems::Problem;
use node_records::materials::{counts, row};
use node_records::records::{self, command};
use node_records::roles;
use state_machine::{
    Applied, Command, Outcome, Proposal, Refusal, Replica, Table, Timestamp, Unavailable, View, Write, Writes,
    feature_level,
};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use tokio::time::{sleep, timeout};

/// The number of materials that the standby site is not known to have. 0 without such a site.
pub(crate) fn at_one_site(view: &(impl View + ?Sized)) -> u64 {
    let MaterialCounts { added, at_standby } = counts(view);
    if added > at_standby && roles::standby(&records::nodes(view)).next().is_some() { added - at_standby } else { 0 }
}

/// Counts the new material in the writes of any command.
pub(crate) fn count(view: &dyn View, _at: Timestamp, writes: &mut Writes) {
    const TABLES: [u8; 2] = [Table::KmsMaterial as u8, Table::KmsForkedMaterial as u8];
    let rows = writes.as_slice().iter().filter(|write| matches!(write, Write::Put { .. })).map(Write::key);
    let new =
        rows.filter(|row| row.first().is_some_and(|table| TABLES.contains(table)) && view.get(row).is_none()).count();
    if new > 0 && feature_level::is_reached(view, feature_level::FORKS) {
        let mut counts = counts(view);
        counts.added += new as u64;
        writes.put_message(row(), &counts);
    }
}

impl Command for ConfirmMaterials {
    const KIND: u32 = command::CONFIRM_MATERIALS;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut counts = counts(view);
        counts.at_standby = counts.at_standby.max(self.count);
        let mut writes = Writes::new();
        writes.put_message(row(), &counts);
        Ok(writes.into())
    }
}

/// Has the leader record what the standby has, and reports material that stays behind.
pub(crate) async fn watch(member: Arc<Member>) {
    // Only material that lags for two rounds is a problem.
    let mut added_one_round_ago = 0;
    let mut added_two_rounds_ago = 0;
    loop {
        pace::sleep(node_base::limits::IDLE_INTERVAL).await;
        let MaterialCounts { added, at_standby } = counts(&member.node.local());
        let lacking = at_one_site(&member.node.local());
        let is_lagging = lacking > 0 && at_standby < added_two_rounds_ago;
        let text = (is_lagging && member.unready().is_none()).then(|| {
            format!("key material exists at one site only: the standby lacks {lacking}. Until it has caught up: lockstep operator backup now")
        });
        member.problems.set(Problem::KeysAtOneSite, text);
        added_two_rounds_ago = added_one_round_ago;
        added_one_round_ago = added;

        if lacking > 0 && member.leads() && member.await_standby(member.applied_index()).await {
            let _ = member.propose(ConfirmMaterials { count: added }).await;
        }
    }
}

impl Member {
    /// The last entry in the tables. The status of the consensus can lag behind them.
    fn applied_index(&self) -> u64 {
        let meta = self.stored_tables().meta().ok().flatten();
        meta.and_then(|meta| raft::SavedState::read(&meta)).map_or(0, |standing| standing.applied())
    }

    /// On the leader: waits until a majority of the standby nodes has an entry, or all that are connected. Returns true if any has it.
    pub(crate) async fn await_standby(&self, index: u64) -> bool {
        let standby: Vec<u64> = roles::standby(&records::nodes(&self.node.local())).map(|node| node.node_id).collect();
        let replicated = async {
            loop {
                let peers = self.node.status().peers;
                let replicated_to =
                    peers.iter().filter(|peer| standby.contains(&peer.node.0) && peer.matched >= Some(index)).count();
                let learners = self.node.learners().unwrap_or_default();
                let connected = learners
                    .iter()
                    .filter(|learner| learner.is_up && standby.contains(&learner.member.node_id))
                    .count();
                if replicated_to >= connected.min(standby.len() / 2 + 1) {
                    return replicated_to > 0;
                }
                sleep(limits::STANDBY_MATERIAL_POLL).await;
            }
        };
        timeout(limits::STANDBY_MATERIAL_WAIT, replicated).await.unwrap_or(false)
    }

    /// Waits as `await_standby`, by a call to the leader if this node does not lead.
    async fn await_standby_at_leader(&self, index: u64) -> Option<()> {
        let nodes = records::nodes(&self.node.local());
        roles::standby(&nodes).next()?;
        if self.leads() {
            return self.await_standby(index).await.then_some(());
        }
        let leader = self.node.leader()?;
        let leader = nodes.iter().find(|node| node.node_id == leader.0)?;
        self.dial_node(leader).await.ok()?.await_standby(AwaitStandbyRequest { index }).await.ok().map(drop)
    }
}

/// The replica of the services, with [`Replica::wait_for_standby`].
pub(crate) struct WithStandby {
    replica: Arc<dyn Replica>,
    member: Weak<Member>,
    /// The entry for which the last call has waited. Later calls queue here.
    waited_index: tokio::sync::Mutex<u64>,
    /// All material from before this time has had its wait, in milliseconds since the Unix epoch.
    waited_before: AtomicU64,
}

impl WithStandby {
    pub(crate) fn wrap(replica: Arc<dyn Replica>, member: &Arc<Member>) -> Arc<dyn Replica> {
        Arc::new(Self { replica, member: Arc::downgrade(member), waited_index: 0.into(), waited_before: 0.into() })
    }
}

#[async_trait::async_trait]
impl Replica for WithStandby {
    fn local(&self) -> Box<dyn View + '_> {
        self.replica.local()
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.replica.read().await
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        self.replica.propose(proposal).await
    }

    async fn wait_for_standby(&self, created_at: Timestamp) {
        let Some(member) = self.member.upgrade() else { return };
        if created_at.as_millis() < self.waited_before.load(Ordering::Relaxed) {
            return;
        }

        let deadline = tokio::time::Instant::now() + limits::STANDBY_MATERIAL_WAIT;
        let needed = member.applied_index();
        let mut waited_index = self.waited_index.lock().await;
        if *waited_index >= needed {
            return;
        }

        // One wait covers all that is applied by now. The time is read before the index, so that `waited_before`
        // covers no entry after `index`.
        let applied_at = self.local().applied_at();
        let index = member.applied_index();
        let _ = tokio::time::timeout_at(deadline, member.await_standby_at_leader(index)).await;
        *waited_index = index;
        self.waited_before.store(applied_at.as_millis(), Ordering::Relaxed);
    }
}
