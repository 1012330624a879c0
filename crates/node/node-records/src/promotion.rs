//! The stored promotion of a standby site, in the terms of `membership` and `raft`.

use crate::v1::{self, Succession};
use membership::promotion::Promotion;
use raft::{Incarnation, LogEnd};
use state_machine::NodeId;

impl Succession {
    /// The promotion, with the decisions that follow from it. Incarnations are in their wire form.
    pub fn promotion(&self) -> Promotion<Vec<u8>, LogEnd> {
        Promotion {
            incarnation: self.incarnation_id.clone(),
            ended: self.former_ids.clone(),
            founder: NodeId(self.founder_id),
            followers: self.follower_ids.iter().copied().map(NodeId).collect(),
            fork: self.fork(),
        }
    }

    /// True if the promotion has ended this incarnation.
    pub fn ends(&self, incarnation: Incarnation) -> bool {
        self.promotion().ends(&incarnation.to_wire())
    }

    /// The last entry of the previous incarnation that the new one has.
    pub(crate) fn fork(&self) -> LogEnd {
        self.fork.unwrap_or_default().into()
    }
}

impl From<v1::LogEnd> for LogEnd {
    fn from(v1::LogEnd { term, leader, index }: v1::LogEnd) -> Self {
        Self { term, leader, index }
    }
}

impl From<LogEnd> for v1::LogEnd {
    fn from(LogEnd { term, leader, index }: LogEnd) -> Self {
        Self { term, leader, index }
    }
}
