//! Ids of nodes and requests.

use std::fmt;

/// The number of a node. Never reused: a node that lost its disk gets a new one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u64);

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The id of a proposal. Two proposals with the same id take effect once and have the same outcome.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestId(pub [u8; 16]);

/// One attempt at a proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Attempt {
    /// The id of the proposal.
    pub id: RequestId,
    /// True if an earlier attempt may still be under way. Then only the log may reject the proposal, because it stores the
    /// rejection. Otherwise the earlier attempt could take effect after the retry was rejected.
    pub is_retry: bool,
}

impl From<RequestId> for Attempt {
    /// The first attempt.
    fn from(id: RequestId) -> Self {
        Self { id, is_retry: false }
    }
}

impl fmt::Debug for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for byte in self.0 {
            write!(f, "{byte:02x}")?;
        }
        Ok(())
    }
}
