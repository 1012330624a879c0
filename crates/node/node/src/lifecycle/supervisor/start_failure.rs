//! Startup failures that an operator has to fix.

use crate::base::limits;
use crate::base::messages::v1::Phase;
use node_disk::quarantine::Finding;
use std::time::Duration;

/// Why a node does not start. The process stays up: it would fail again after each restart, and could not respond to its operator.
#[derive(Clone)]
pub(super) enum StartFailure {
    /// The disk is not trusted until the node is rebuilt. The string is advice for the operator.
    Quarantined(Finding, &'static str),
    /// The node waits for room on the disk.
    DiskFull,
    /// The node waits until one of its seals decrypts its secrets.
    Sealed(String),
    /// The node waits until a node of the promoted site admits it.
    Rejoining(String),
    /// Another process already runs as this member. There is no retry, which could take that process's place while it
    /// restarts.
    Clone(String),
}

impl StartFailure {
    /// The pause before the next attempt to start; `None` if that would not help.
    pub(super) fn retry(&self) -> Option<Duration> {
        match self {
            StartFailure::Quarantined(..) | StartFailure::Clone(_) => None,
            StartFailure::DiskFull => Some(limits::DISK_FULL_RETRY),
            StartFailure::Sealed(_) | StartFailure::Rejoining(_) => Some(node_base::limits::UNSEAL_RETRY),
        }
    }

    pub(super) fn phase(&self) -> Phase {
        match self {
            StartFailure::Quarantined(..) => Phase::Quarantined,
            StartFailure::DiskFull | StartFailure::Rejoining(_) | StartFailure::Clone(_) => Phase::Starting,
            StartFailure::Sealed(_) => Phase::Sealed,
        }
    }

    pub(super) fn reason(&self) -> String {
        match self {
            StartFailure::Quarantined(finding, advice) => format!("quarantined: {}. {advice}", finding.what),
            StartFailure::DiskFull => "the disk is full: the node starts when there is room".to_owned(),
            StartFailure::Sealed(reason) | StartFailure::Rejoining(reason) | StartFailure::Clone(reason) => {
                reason.clone()
            }
        }
    }
}
