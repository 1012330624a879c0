//! What one node has on its disk.

use super::Incarnation;
use membership::rejoin::Rejoin;

/// A set of keys, with one bit for each.
pub(super) type Keys = u8;

/// A key that every node has at the start.
pub(super) const FIRST_KEY: Keys = 1;

/// The last entry of a log, ordered as in `raft`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct LogEnd {
    pub(super) term: u8,
    pub(super) leader: u8,
    pub(super) index: u8,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Log {
    pub(super) keys: Keys,
    pub(super) end: LogEnd,
    /// The incarnation that its tables name.
    pub(super) incarnation: Incarnation,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Stage {
    Leading,
    Following,
    /// Fenced by the attempt with this number. The save has not ended.
    Fenced(usize),
    /// The save has ended. A crash repeats it.
    Saved(usize),
    /// The next start rejoins.
    Waiting(usize),
    Destroyed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    pub(super) stage: Stage,
    pub(super) incarnation: Incarnation,
    pub(super) log: Log,
    /// True after a rejoin. A promotion among nodes from before it does not know the new id.
    pub(super) has_new_id: bool,
    pub(super) has_caught_up: bool,
    /// `rejoin.snapshot`.
    pub(super) rejoin_file: Option<Log>,
    /// The keys in the files `superseded*.snapshot`, which stay until a merge.
    pub(super) kept: Keys,
}

impl Disk {
    pub(super) fn new(stage: Stage) -> Self {
        let log = Log { keys: if stage == Stage::Destroyed { 0 } else { FIRST_KEY }, ..Log::default() };
        Self { stage, incarnation: 0, log, has_new_id: false, has_caught_up: true, rejoin_file: None, kept: 0 }
    }

    pub(super) fn keys(&self) -> Keys {
        self.log.keys | self.kept | self.rejoin_file.map_or(0, |file| file.keys)
    }

    pub(super) fn is_fenced(&self) -> bool {
        !matches!(self.stage, Stage::Leading | Stage::Following)
    }

    pub(super) fn rejoin(&self) -> Option<Rejoin> {
        let has_left = self.rejoin_file?.incarnation != self.incarnation;
        Some(Rejoin { has_left, has_caught_up: self.has_caught_up })
    }

    pub(super) fn keep_rejoin_file(&mut self) {
        self.kept |= self.rejoin_file.map_or(0, |file| file.keys);
    }

    /// Begins an incarnation with this node as its leader.
    pub(super) fn lead(&mut self, leader: u8, incarnation: Incarnation) {
        let end = LogEnd { term: self.log.end.term + 1, leader, index: self.log.end.index + 1 };
        self.log = Log { end, incarnation, ..self.log };
        self.incarnation = incarnation;
        self.stage = Stage::Leading;
        self.has_caught_up = true;
    }
}
