//! Whether a node's tables are the same as its peers'.

use serde::Serialize;

/// A node's last comparison.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TableComparison {
    /// `equal`, `disputed`, `unknown`, or `alone` in a cluster of one node.
    pub result: String,
    /// The applied index at which the tables were compared.
    pub index: Option<u64>,
    /// Milliseconds since the Unix epoch.
    pub compared_at_ms: Option<u64>,
}

/// For a node that does not respond, or whose version compares nothing.
impl Default for TableComparison {
    fn default() -> Self {
        Self { result: "unknown".to_owned(), index: None, compared_at_ms: None }
    }
}

impl From<node::v1::TableComparison> for TableComparison {
    fn from(comparison: node::v1::TableComparison) -> Self {
        Self { result: comparison.result, index: comparison.index, compared_at_ms: comparison.compared_at }
    }
}
