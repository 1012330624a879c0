//! The operator's commands, and the leader's steps as `node` takes them in `reconciler`, `voter_removal` and `voter_change`.

use super::keyrings::Committed;
use super::{Fault, Members, State};
use crate::node_set::NodeSet;
use membership::nodes::{Node, Role};
use membership::reconciler::{self, Step};
use membership::removal;
use membership::voters::{Change, Response};
use state_machine::NodeId;

/// An event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum VoterAction {
    Admit {
        replaces: Option<NodeId>,
    },
    SwitchOver,
    Remove(NodeId),
    Reconcile(Step),
    Respond(NodeId),
    /// The leader takes the next step of its job.
    Continue,
    /// A timeout ends the job.
    GiveUp,
}

/// A change of the voters under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Job {
    to: NodeSet,
    revokes: Option<NodeId>,
    /// False if the voters change only after the revocation, by the reconciler's next step.
    sets_voters: bool,
    phase: Phase,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Phase {
    Asking(Poll),
    Approved { is_justified: bool },
    Joint,
    Changed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Poll {
    /// The tables' keyring when the poll began.
    keyring: Committed,
    responded: NodeSet,
    /// Those that had an older keyring.
    outdated: NodeSet,
    /// The nodes that have run since the poll began. No decision sees this.
    ran: NodeSet,
}

impl Job {
    pub(super) fn is_justified(&self) -> bool {
        self.phase != Phase::Approved { is_justified: false }
    }

    pub(super) fn note_restart(&mut self, node: NodeId) {
        if let Phase::Asking(poll) = &mut self.phase {
            poll.ran = poll.ran.with(node);
        }
    }
}

impl Members {
    pub(super) fn voter_actions(&self, state: &State, leader: NodeId) -> Vec<VoterAction> {
        if let Some(job) = &state.job {
            return self.job_actions(state, job);
        }

        let members = reconciler::Members {
            leader,
            voters: state.voters.ids(),
            learners: state.members.iter().filter(|node| !state.voters.contains(*node)).collect(),
            is_changing: state.next_voters.is_some(),
        };
        let mut actions: Vec<_> =
            reconciler::steps(&state.nodes, &members).into_iter().map(VoterAction::Reconcile).collect();

        if state.budget.removals > 0 && !members.is_changing {
            actions.extend(state.unrevoked().iter().map(VoterAction::Remove));
        }
        if state.budget.admissions > 0 {
            let is_free = |id: &NodeId| state.nodes.iter().all(|node| node.replaces != Some(*id));
            let places = state.unrevoked().iter().filter(is_free).map(Some);
            actions.extend(places.chain([None]).map(|replaces| VoterAction::Admit { replaces }));
        }
        if !state.has_switched && state.nodes.iter().any(|node| node.role == Role::Learner) {
            actions.push(VoterAction::SwitchOver);
        }
        actions
    }

    fn job_actions(&self, state: &State, job: &Job) -> Vec<VoterAction> {
        let mut actions = vec![VoterAction::GiveUp];
        match &job.phase {
            Phase::Asking(poll) if !self.approves(state, job.to, poll) => {
                let asked = state.running.iter().filter(|node| state.voters.contains(*node) || job.to.contains(*node));
                actions.extend(asked.filter(|node| !poll.responded.contains(*node)).map(VoterAction::Respond));
            }
            _ => actions.push(VoterAction::Continue),
        }
        actions
    }

    fn approves(&self, state: &State, to: NodeSet, poll: &Poll) -> bool {
        if self.fault == Some(Fault::StaleListOfVoters) {
            let is_listed_alive = |node: &NodeId| state.running.contains(*node) || state.unnoticed.contains(*node);
            return to.iter().filter(is_listed_alive).count() > to.len() / 2;
        }

        // A node is ready with an old keyring until it applies the commit of the new one.
        let needed = poll.keyring.version();
        let response =
            |node| Response { node, is_ready: true, keyring_version: needed - u64::from(poll.outdated.contains(node)) };
        let responses: Vec<_> = poll.responded.iter().map(response).collect();
        Change { from: state.voters.ids(), to: to.ids() }.check(&responses, needed).is_ok()
    }

    pub(super) fn change_voters(&self, state: &mut State, action: VoterAction) -> Option<()> {
        match action {
            VoterAction::Admit { replaces } => state.admit(replaces),
            VoterAction::SwitchOver => state.switch_over(),
            VoterAction::Remove(node) if state.leader == Some(node) => state.set_leader(None),
            VoterAction::Remove(node) => {
                state.budget.removals -= 1;
                state.begin_removal(node);
            }
            VoterAction::Reconcile(step) => state.reconcile(step)?,
            VoterAction::Respond(node) => {
                let Phase::Asking(poll) = &mut state.job.as_mut()?.phase else { return None };
                poll.responded = poll.responded.with(node);
                if state.keyrings.version_at(node) < poll.keyring.version()
                    && self.fault != Some(Fault::AnyKeyringCounts)
                {
                    poll.outdated = poll.outdated.with(node);
                }
            }
            VoterAction::Continue => self.continue_job(state)?,
            VoterAction::GiveUp => state.job = None,
        }
        Some(())
    }

    fn continue_job(&self, state: &mut State) -> Option<()> {
        let job = state.job.take()?;
        let phase = match job.phase {
            Phase::Asking(poll) => {
                if self.fault != Some(Fault::NoWithdrawal) {
                    state.keyrings.withdraw(poll.keyring)?;
                }
                Phase::Approved { is_justified: poll.ran.has_majority_of(job.to) }
            }
            Phase::Approved { .. } if job.sets_voters => {
                state.next_voters = Some(job.to);
                Phase::Joint
            }
            Phase::Joint => {
                state.voters = state.next_voters.take()?;
                Phase::Changed
            }
            Phase::Approved { .. } | Phase::Changed => {
                job.revokes.into_iter().for_each(|node| state.revoke(node));
                return Some(());
            }
        };
        state.job = Some(Job { phase, ..job });
        Some(())
    }
}

impl State {
    fn admit(&mut self, replaces: Option<NodeId>) {
        let id = NodeId(self.nodes.len() as u64);
        let role = replaces.map_or(Role::Voter, |old| self.nodes[old.0 as usize].role);
        self.budget.admissions -= 1;
        self.nodes.push(Node { id, role, replaces });
        self.running = self.running.with(id);
        self.keyrings.install_committed(id);
    }

    fn switch_over(&mut self) {
        self.has_switched = true;
        for node in self.nodes.iter_mut().filter(|node| node.belongs()) {
            node.role = if node.role == Role::Voter { Role::Learner } else { Role::Voter };
        }
    }

    fn reconcile(&mut self, step: Step) -> Option<()> {
        let leader = self.leader?;
        if step.needs_other_leader(leader) {
            self.set_leader(None);
            return Some(());
        }

        let change = step.change(&self.voters.ids());
        match step {
            Step::AddLearner(node) => self.members = self.members.with(node),
            Step::Promote(_) | Step::Switch(_) => self.begin(change?, None, true),
            Step::Replace { old, .. } => self.begin(change?, Some(old), true),
            Step::Retire(node) => self.begin_removal(node),
            Step::Remove(node) if self.voters.contains(node) => self.next_voters = Some(self.voters.without(node)),
            Step::Remove(node) => self.members = self.members.without(node),
            Step::Settle => {
                self.voters = self.next_voters.take()?;
                self.leader = self.voters.contains(leader).then_some(leader);
            }
            Step::Yield | Step::Update(_) => return None,
        }
        Some(())
    }

    fn begin_removal(&mut self, node: NodeId) {
        match removal::plan(&self.nodes, &self.voters.ids(), node) {
            Some(removal) => self.begin(removal.change, Some(node), removal.demotes_first),
            None => self.revoke(node),
        }
    }

    fn begin(&mut self, change: Change, revokes: Option<NodeId>, sets_voters: bool) {
        let none = NodeSet::default();
        let poll = Poll { keyring: self.keyrings.committed, responded: none, outdated: none, ran: self.running };
        self.job = Some(Job { to: change.to.into_iter().collect(), revokes, sets_voters, phase: Phase::Asking(poll) });
    }

    /// Applies `RemoveNode`, which keeps the last voter. The operator then destroys the node.
    fn revoke(&mut self, id: NodeId) {
        if self.nodes.iter().any(|node| node.role == Role::Voter && node.id != id) {
            self.nodes[id.0 as usize].role = Role::Removed;
            self.stop(id);
            self.keyrings.erase(id);
        }
    }
}
