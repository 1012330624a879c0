//! The steps of one node, as `node` takes them in `promotion`, `fencing`, `kept_history`, `rebuild` and `abandoned_rejoin`.

use super::disk::{Disk, Log, Stage};
use super::{Action, Attempt, Fault, Incarnation, Promotion, Sites, State};
use crate::node_set::NodeSet;
use membership::promotion::{is_agreed, may_found};
use membership::rejoin::Rejoin;
use state_machine::NodeId;

/// Recoveries have the incarnations from this one on. They admit no previous member.
const FIRST_RECOVERY: Incarnation = 100;

impl Sites {
    pub(super) fn actions_of(&self, state: &State, node: NodeId) -> Vec<Action> {
        let disk = state.disk(node);
        let mut actions = match disk.stage {
            Stage::Destroyed => return Vec::new(),
            Stage::Leading => vec![Action::CreateKey],
            Stage::Following if disk.has_caught_up => vec![Action::Replicate],
            Stage::Following => vec![Action::Replicate, Action::ReplicatePart],
            Stage::Fenced(_) => vec![Action::Save],
            Stage::Saved(_) => vec![Action::Save, Action::RecordSave],
            Stage::Waiting(attempt) => {
                let is_successor = |other: &Disk| {
                    other.stage == Stage::Leading
                        && other.incarnation < FIRST_RECOVERY
                        && !state.attempts[attempt].promotion.ends(&other.incarnation)
                };
                self.nodes().filter(|other| is_successor(&state.disk(*other))).map(Action::Rejoin).collect()
            }
        };

        if !disk.is_fenced() {
            actions.extend(self.promotion_actions(state, node));
        }
        if let Some(mut rejoin) = disk.rejoin() {
            rejoin.has_caught_up |= self.fault == Some(Fault::DeleteFileEarly);
            actions.extend(rejoin.may_delete_file(disk.is_fenced()).then_some(Action::EndRejoin));
        }
        if state.budget.recoveries > 0 && (disk.is_fenced() || disk.has_new_id) {
            actions.push(Action::Recover);
        }
        if state.budget.losses > 0 {
            actions.push(Action::Vanish);
        }
        actions
    }

    fn promotion_actions(&self, state: &State, node: NodeId) -> Vec<Action> {
        let disk = state.disk(node);
        let standby = self.standby_nodes();
        let mut actions = Vec::new();

        // The standby's tables call it the standby until they have a promotion. Any responses may be lost, also those with newer logs.
        if state.budget.promotions > 0 && standby.contains(node) && disk.log.incarnation == 0 && !disk.has_new_id {
            let responds = |other: &Disk| other.stage != Stage::Destroyed && other.incarnation == disk.incarnation;
            let mut ends: Vec<_> =
                standby.iter().map(|other| state.disk(other)).filter(responds).map(|other| other.log.end).collect();
            ends.sort();
            if (1..=ends.len()).any(|received| may_found(&disk.log.end, &ends[..received], standby.len())) {
                actions.push(Action::Propose);
            }
        }

        for (number, Attempt { promotion, recorded_by }) in state.attempts.iter().enumerate() {
            let is_told = promotion.followers.contains(&node) || recorded_by.len() > 0;
            if is_told && promotion.fences(node, &disk.incarnation, standby.len()) {
                actions.push(Action::Hear(number));
            }
            if promotion.founder == node
                && promotion.ends(&disk.incarnation)
                && is_agreed(recorded_by.len(), standby.len())
            {
                actions.push(Action::Found(number));
            }
        }
        actions
    }

    pub(super) fn step(&self, state: &mut State, node: NodeId, action: Action) -> Option<()> {
        let mut disk = state.disk(node);
        match (action, disk.stage) {
            (Action::CreateKey, _) => {
                let key = 1 << state.budget.keys;
                state.budget.keys = state.budget.keys.checked_sub(1)?;
                state.owed |= key;
                disk.log.keys |= key;
                disk.log.end.index += 1;
            }
            (Action::Replicate | Action::ReplicatePart, _) => {
                let leads = |other: &&Disk| other.stage == Stage::Leading && other.incarnation == disk.incarnation;
                disk.log = state.disks.iter().find(leads)?.log;
                disk.has_caught_up = action == Action::Replicate;
            }
            (Action::Propose, _) => self.propose(state, node),
            (Action::Found(attempt) | Action::Hear(attempt), _) => self.record(state, node, &mut disk, attempt),
            (Action::Save, Stage::Fenced(attempt) | Stage::Saved(attempt)) => {
                save(&mut disk, &state.attempts[attempt].promotion);
                disk.stage = Stage::Saved(attempt);
            }
            (Action::RecordSave, Stage::Saved(attempt)) => disk.stage = Stage::Waiting(attempt),
            (Action::Rejoin(leader), Stage::Waiting(attempt)) => {
                let incarnation = state.disk(leader).incarnation;
                if !state.attempts[attempt].promotion.speaks_for(&incarnation)
                    && self.fault != Some(Fault::TrustAnySuccessor)
                {
                    disk.keep_rejoin_file();
                }
                let log = Log::default();
                disk =
                    Disk { stage: Stage::Following, incarnation, log, has_new_id: true, has_caught_up: false, ..disk };
            }
            (Action::EndRejoin, _) => disk.rejoin_file = None,
            (Action::Recover, _) => {
                state.budget.recoveries -= 1;
                if disk.rejoin().is_some_and(Rejoin::recovers_from_file) && self.fault != Some(Fault::RecoverDatabase) {
                    disk.kept |= disk.log.keys;
                    disk.log = disk.rejoin_file?;
                }
                disk.lead(node.0 as u8, FIRST_RECOVERY + state.budget.recoveries);
            }
            (Action::Vanish, _) => {
                state.budget.losses -= 1;
                disk = Disk::new(Stage::Destroyed);
            }
            (Action::Save | Action::RecordSave | Action::Rejoin(_), _) => return None,
        }

        state.disks[node.0 as usize] = disk;
        if action == Action::Vanish {
            state.owed &= state.stored();
        }
        Some(())
    }

    fn propose(&self, state: &mut State, founder: NodeId) {
        let disk = state.disk(founder);
        let last = state.attempts.iter().find(|attempt| attempt.promotion.incarnation == disk.incarnation);
        let mut ended = last.map(|last| last.promotion.ended.clone()).unwrap_or_default();
        ended.push(disk.incarnation);

        let incarnation = state.attempts.len() as Incarnation + 1;
        let followers = self.standby_nodes().without(founder).iter().collect();
        let promotion = Promotion { incarnation, ended, founder, followers, fork: disk.log.end };
        state.budget.promotions -= 1;
        state.attempts.push(Attempt { promotion, recorded_by: NodeSet::default() });
    }

    /// Ends the node's incarnation.
    fn record(&self, state: &mut State, node: NodeId, disk: &mut Disk, attempt: usize) {
        let Attempt { promotion, recorded_by } = &mut state.attempts[attempt];
        if self.standby_nodes().contains(node) && !disk.has_new_id {
            *recorded_by = recorded_by.with(node);
        }

        if disk.has_new_id || !promotion.keeps(node, &disk.incarnation, &disk.log.end) {
            disk.stage = Stage::Fenced(attempt);
        } else if promotion.founder == node {
            disk.lead(node.0 as u8, promotion.incarnation);
        } else {
            disk.stage = Stage::Following;
            disk.incarnation = promotion.incarnation;
        }
    }
}

fn save(disk: &mut Disk, promotion: &Promotion) {
    if disk.rejoin().is_some_and(|rejoin| rejoin.has_left) {
        disk.keep_rejoin_file();
    }
    if disk.log == Log::default() {
        return;
    }

    disk.rejoin_file = Some(disk.log);
    if !promotion.covers(&disk.incarnation, &disk.log.end) {
        disk.keep_rejoin_file();
    }
}

impl State {
    fn disk(&self, node: NodeId) -> Disk {
        self.disks[node.0 as usize]
    }
}
