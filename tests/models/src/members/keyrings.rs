//! The keyrings on the disks and in the tables, and the steps of `new_keyring`, `epoch_retirement` and `shredding` in `node`.
//!
//! There are two live rows: an old one that has to be sealed anew, and one that a client writes as soon as an epoch is committed.

use super::{Fault, Members, State};
use crate::node_set::NodeSet;
use membership::keyring::{self, Distribution, ShredStep};
use state_machine::cluster::{self, AnnounceKeyring, AnnouncedKeyring, CommitKeyring, KeyringRecord};
use state_machine::sealed::{RetireEpochs, SealedRecords};
use state_machine::testing::Tables;
use state_machine::{Command, Key, NodeId, Table, Timestamp, Writes};

const NODES_MAX: usize = 6;
const EPOCHS_MAX: usize = 4;

/// An event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KeyringAction {
    /// Any node announces a version, with a new epoch or only without the retired ones.
    Announce {
        adds_epoch: bool,
    },
    /// A node stores the announced version, and confirms it.
    Store(NodeId),
    /// The holders are counted, and the commit is proposed.
    Count,
    /// The commit reaches the log, possibly much later.
    Commit,
    /// A node makes the committed version its own.
    Adopt(NodeId),
    Reseal,
    Retire {
        oldest_epoch: u32,
    },
    BeginShred,
    EndShred,
}

/// A version of the keyring.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Keyring {
    version: u8,
    /// Differs between rivals with one version, and so do their new keys. Never 0.
    hash: u8,
    /// The key of each epoch, or 0.
    keys: [u8; EPOCHS_MAX],
}

/// What the tables say about the keyring.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Committed {
    keyring: Keyring,
    announced: Option<Keyring>,
    oldest_epoch: u32,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Disk {
    current: Keyring,
    next: Option<Keyring>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Shred {
    NotBegun,
    Running { epoch: u32 },
    Ended { epoch: u32 },
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Keyrings {
    pub(super) committed: Committed,
    disks: [Disk; NODES_MAX],
    /// The nodes that have confirmed the announced version, until they are counted.
    holders: Option<NodeSet>,
    /// The hash in a commit that is on its way.
    proposed: Option<u8>,
    old_row_epoch: u32,
    shred: Shred,
}

impl Members {
    pub(super) fn keyring_actions(&self, state: &State, leader: NodeId) -> Vec<KeyringAction> {
        let keyrings = &state.keyrings;
        let committed = keyrings.committed.keyring;
        let is_current = |node: &NodeId| keyrings.disk(*node).current == committed;
        let is_available = state.running.iter().any(|node| is_current(&node));

        let outdated = state.running.iter().filter(|node| !is_current(node));
        let can_adopt = |node: &NodeId| is_available || keyrings.disk(*node).next == Some(committed);
        let mut actions: Vec<_> = outdated.filter(can_adopt).map(KeyringAction::Adopt).collect();

        if let Some(holders) = keyrings.holders {
            let leader_waits = state.job.is_some() && self.fault != Some(Fault::LeaderConfirmsAtOnce);
            let receivers = if leader_waits { state.running.without(leader) } else { state.running };
            actions.extend(receivers.iter().filter(|node| !holders.contains(*node)).map(KeyringAction::Store));
            actions.push(KeyringAction::Count);
        }
        if keyrings.proposed.is_some() {
            actions.push(KeyringAction::Commit);
        }

        if !self.shreds && is_available {
            actions.push(KeyringAction::Announce { adds_epoch: true });
        }
        if self.shreds && is_current(&leader) {
            actions.extend(self.shred_actions(state));
        }
        actions
    }

    /// The steps of a leader that has the committed keyring.
    fn shred_actions(&self, state: &State) -> Vec<KeyringAction> {
        let keyrings = &state.keyrings;
        let epoch = match keyrings.shred {
            Shred::NotBegun => return vec![KeyringAction::BeginShred],
            Shred::Running { epoch } => epoch,
            Shred::Ended { .. } => return Vec::new(),
        };
        let record = keyrings.committed.record();
        let oldest_held = keyrings.committed.keyring.oldest_epoch();

        let mut actions = Vec::new();
        if keyrings.old_row_epoch < record.newest_epoch {
            actions.push(KeyringAction::Reseal);
        }
        if let Some(oldest_epoch) = keyring::retire_before(&record, 0, Some(epoch)) {
            actions.push(KeyringAction::Retire { oldest_epoch });
        }
        if oldest_held < Some(record.oldest_epoch) {
            actions.push(KeyringAction::Announce { adds_epoch: false });
        }

        let asked = if self.fault == Some(Fault::ShredUnasked) { state.running } else { state.unrevoked() };
        let reported = |node| keyrings.disk(node).oldest_epoch().filter(|_| state.running.contains(node));
        let is_held = asked.iter().any(|node| keyring::may_hold(reported(node), epoch));
        match keyring::shred_step(&record, epoch, oldest_held) {
            ShredStep::AddEpoch => actions.push(KeyringAction::Announce { adds_epoch: true }),
            ShredStep::AskMembers if !is_held => actions.push(KeyringAction::EndShred),
            ShredStep::AskMembers | ShredStep::AwaitRetirement => {}
        }
        actions
    }

    pub(super) fn change_keyrings(&self, state: &mut State, action: KeyringAction) -> Option<()> {
        let keyrings = &mut state.keyrings;
        let newest_epoch = keyrings.committed.keyring.newest_epoch();
        match action {
            KeyringAction::Announce { adds_epoch } => {
                let unused_hash = state.budget.versions;
                state.budget.versions = state.budget.versions.checked_sub(1)?;
                keyrings.announce(unused_hash, adds_epoch)?;
            }
            KeyringAction::Store(node) => {
                if keyrings.disk(node).next == Some(keyrings.committed.keyring) {
                    keyrings.install_committed(node);
                }
                keyrings.disks[node.0 as usize].next = keyrings.committed.announced;
                keyrings.holders = Some(keyrings.holders?.with(node));
            }
            KeyringAction::Count => {
                let holders: Vec<_> = keyrings.holders.take()?.iter().collect();
                let is_changing = state.next_voters.is_some();
                Distribution { holders: &holders, voters: &state.voters.ids(), is_changing, leader: state.leader }
                    .check()
                    .ok()?;
                keyrings.proposed = Some(keyrings.committed.announced?.hash);
            }
            KeyringAction::Commit => {
                let hash = vec![keyrings.proposed.take()?; 32];
                if keyrings.apply(CommitKeyring { hash }).is_some() {
                    keyrings.committed.keyring = keyrings.committed.announced.take()?;
                }
            }
            KeyringAction::Adopt(node) => keyrings.install_committed(node),
            KeyringAction::Reseal => keyrings.old_row_epoch = newest_epoch,
            KeyringAction::Retire { oldest_epoch } => {
                keyrings.committed.oldest_epoch = keyrings.apply(RetireEpochs { oldest_epoch })?.oldest_epoch;
            }
            KeyringAction::BeginShred => keyrings.shred = Shred::Running { epoch: newest_epoch },
            KeyringAction::EndShred => {
                let Shred::Running { epoch } = keyrings.shred else { return None };
                keyrings.shred = Shred::Ended { epoch };
            }
        }
        Some(())
    }
}

impl Keyrings {
    pub(super) fn new(nodes: NodeSet) -> Self {
        let keyring = Keyring { version: 1, hash: u8::MAX, keys: [u8::MAX, 0, 0, 0] };
        let mut keyrings = Self {
            committed: Committed { keyring, announced: None, oldest_epoch: 0 },
            disks: Default::default(),
            holders: None,
            proposed: None,
            old_row_epoch: 0,
            shred: Shred::NotBegun,
        };
        nodes.iter().for_each(|node| keyrings.install_committed(node));
        keyrings
    }

    pub(super) fn decrypts_rows(&self, node: NodeId) -> bool {
        let committed = self.committed.keyring;
        let has_key = |epoch: usize| {
            committed.keys[epoch] != 0
                && self.disk(node).versions().any(|held| held.keys[epoch] == committed.keys[epoch])
        };
        has_key(self.old_row_epoch as usize) && has_key(committed.newest_epoch() as usize)
    }

    pub(super) fn has_shredded(&self) -> bool {
        matches!(self.shred, Shred::Ended { .. })
    }

    pub(super) fn holds_shredded_key(&self) -> bool {
        let Shred::Ended { epoch } = self.shred else { return false };
        self.disks.iter().flat_map(|disk| disk.versions()).any(|held| held.keys[epoch as usize] != 0)
    }

    pub(super) fn version_at(&self, node: NodeId) -> u64 {
        self.disk(node).current.version.into()
    }

    pub(super) fn install_committed(&mut self, node: NodeId) {
        let current = self.committed.keyring;
        let next = self.disk(node).next.filter(|next| next.version > current.version);
        self.disks[node.0 as usize] = Disk { current, next };
    }

    pub(super) fn erase(&mut self, node: NodeId) {
        self.disks[node.0 as usize] = Disk::default();
    }

    /// Withdraws the version that was announced in `seen`. `None` if apply rejects that.
    pub(super) fn withdraw(&mut self, seen: Committed) -> Option<()> {
        if let Some(withdrawal) = keyring::withdrawal(&seen.record())
            && keyring::announced(&self.apply(withdrawal)?).is_none()
        {
            self.committed.announced = None;
            self.holders = None;
        }
        Some(())
    }

    fn announce(&mut self, hash: u8, adds_epoch: bool) -> Option<()> {
        let previous = self.committed.keyring;
        let mut next = Keyring { version: previous.version + 1, hash, keys: previous.keys };
        next.keys[..self.committed.oldest_epoch as usize].fill(0);
        if adds_epoch {
            next.keys[previous.newest_epoch() as usize + 1] = hash;
        }

        self.apply(AnnounceKeyring { keyring: Some(next.announcement()) })?;
        self.committed.announced = Some(next);
        self.holders = Some(NodeSet::default());
        Some(())
    }

    /// Runs the product's apply on tables with this state. Returns their keyring afterwards, or `None` for an error.
    fn apply(&self, command: impl Command) -> Option<KeyringRecord> {
        let setting = |name| Key::cluster(Table::Settings).text(name);
        let mut rows = Writes::new();
        rows.put_message(setting("keyring"), &self.committed.record());
        rows.put_message(setting("sealed"), &SealedRecords { by_epoch: [(self.old_row_epoch, 1)].into() });

        let mut tables = Tables::default();
        tables.commit(&rows);
        tables.apply(Timestamp::from_millis(0), command).ok()?;
        cluster::keyring(&tables)
    }

    fn disk(&self, node: NodeId) -> Disk {
        self.disks[node.0 as usize]
    }
}

impl Committed {
    pub(super) fn version(&self) -> u64 {
        self.keyring.version.into()
    }

    fn record(&self) -> KeyringRecord {
        let AnnouncedKeyring { version, hash, newest_epoch } = self.keyring.announcement();
        let next = self.announced.map(Keyring::announcement);
        KeyringRecord { version, hash, newest_epoch, oldest_epoch: self.oldest_epoch, sealing_since: 0, next }
    }
}

impl Keyring {
    fn oldest_epoch(self) -> Option<u32> {
        self.keys.iter().position(|key| *key != 0).map(|epoch| epoch as u32)
    }

    fn newest_epoch(self) -> u32 {
        self.keys.iter().rposition(|key| *key != 0).expect("the newest epoch is never retired") as u32
    }

    fn announcement(self) -> AnnouncedKeyring {
        AnnouncedKeyring { version: self.version.into(), hash: vec![self.hash; 32], newest_epoch: self.newest_epoch() }
    }
}

impl Disk {
    fn versions(self) -> impl Iterator<Item = Keyring> {
        self.next.into_iter().chain([self.current])
    }

    fn oldest_epoch(self) -> Option<u32> {
        self.versions().filter_map(Keyring::oldest_epoch).min()
    }
}
