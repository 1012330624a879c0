//! Quarantine of a node whose disk is damaged or was rolled back.
//!
//! Such a node must neither vote nor serve clients: it could undo acknowledged changes, or return old data. The finding is
//! written beside the database, so that it survives restarts. The node then serves its admin socket and the metrics port alone,
//! and waits to be rebuilt from its peers.
//!
//! `docs/decisions/0013-a-disk-that-cannot-be-trusted.md` has the reasons.

use crate::directory::DataDirectory;
use node_base::{NodeError, log_writer};
use raft::Fatal;
use serde::{Deserialize, Serialize};
use state_machine::{Clock as _, NodeId};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

/// The format of the file.
pub const FORMAT: u32 = 1;

/// The reason for a quarantine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Finding {
    format: u32,
    /// The damage, in words for the operator.
    pub what: String,
    /// Milliseconds since 1970.
    pub(crate) found_at: u64,
    /// The id that the node gets by a rebuild under way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    rebuilt_as: Option<u64>,
    /// True once a rebuild has saved the database, or found that it need not. It may have replaced the keyring since.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_delete_database: bool,
}

impl Finding {
    /// A finding of this moment.
    pub fn new(what: &str) -> Self {
        let found_at = node_base::SystemClock.now().as_millis();
        Self { format: FORMAT, what: what.to_owned(), found_at, rebuilt_as: None, may_delete_database: false }
    }

    /// This finding, with the id that the rebuild gives the node.
    pub fn rebuilt_as(self, node: NodeId) -> Self {
        Self { rebuilt_as: Some(node.0), ..self }
    }

    /// True if a rebuild as `node` was interrupted in its last step.
    pub fn is_of_rebuilt(&self, node: NodeId) -> bool {
        self.rebuilt_as == Some(node.0)
    }
}

/// Reads the finding; `None` when there is none. An unreadable file counts as a finding.
///
/// # Errors
/// [`NodeError::File`]
pub fn read(directory: &DataDirectory) -> Result<Option<Finding>, NodeError> {
    let path = directory.quarantine();
    match std::fs::read(&path) {
        Ok(bytes) => {
            let found: Option<Finding> = serde_json::from_slice(&bytes).ok();
            let known = found.filter(|found| found.format == FORMAT);
            Ok(Some(known.unwrap_or_else(|| Finding::new("the finding of an earlier start does not read"))))
        }
        Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(cause) => Err(NodeError::file("cannot read", &path)(cause)),
    }
}

/// Writes a finding. Durable on return.
///
/// # Errors
/// [`NodeError::File`]
pub fn write(root: &Path, finding: &Finding) -> Result<(), NodeError> {
    let text = serde_json::to_string_pretty(finding).expect("strings and numbers serialise");
    DataDirectory::replace(&DataDirectory::quarantine_in(root), text.as_bytes())
}

/// Writes a finding, unless there is an earlier one.
pub fn note(root: &Path, what: &str) {
    // Several scans can meet the same damage at once, and would share one temporary file.
    static WRITING: Mutex<()> = Mutex::new(());
    let _writing = WRITING.lock().unwrap_or_else(PoisonError::into_inner);

    tracing::error!(what, "quarantined the node: its data is damaged or outdated");
    if DataDirectory::quarantine_in(root).exists() {
        return;
    }
    if let Err(cause) = write(root, &Finding::new(what)) {
        // The next start finds the damage again.
        tracing::error!(%cause, "failed to write quarantine.json");
    }
}

/// Ends the process of a node that must not go on. Writes a finding first when the disk is the reason.
pub fn fatal(root: &Path) -> Fatal {
    let root = root.to_owned();
    let abort = |_: &str| {
        log_writer::stderr().flush(node_base::limits::LOG_FLUSH_TIMEOUT);
        std::process::abort()
    };
    Fatal::hook(abort).on_distrust(move |what| note(&root, what))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn directory() -> (tempfile::TempDir, DataDirectory) {
        let temp = tempfile::tempdir().expect("temp");
        let directory = DataDirectory::open(&temp.path().join("data")).expect("free");
        (temp, directory)
    }

    #[test]
    fn the_first_cause_of_a_quarantine_is_kept() {
        let (_temp, directory) = directory();
        assert_eq!(read(&directory).expect("read"), None);
        note(directory.root(), "log entry 7 is damaged");
        note(directory.root(), "the record vote is damaged");
        let found = read(&directory).expect("read").expect("found");
        assert_eq!((found.what.as_str(), found.rebuilt_as), ("log entry 7 is damaged", None));
        assert!(!found.is_of_rebuilt(NodeId(3)));
        let resumed = found.rebuilt_as(NodeId(3));
        write(directory.root(), &resumed).expect("written");
        let found = read(&directory).expect("read").expect("found");
        assert!(found == resumed && found.is_of_rebuilt(NodeId(3)) && !found.is_of_rebuilt(NodeId(2)));
    }

    #[test]
    fn an_unreadable_finding_still_quarantines_the_node() {
        let (_temp, directory) = directory();
        for text in ["", "{}", "{\"format\":2,\"what\":\"x\",\"found_at\":1}"] {
            std::fs::write(directory.quarantine(), text).expect("written");
            let found = read(&directory).expect("read").expect("a finding");
            assert_eq!(found.what, "the finding of an earlier start does not read");
        }
    }

    #[test]
    fn finding_format_1_is_pinned() {
        let finding = Finding { found_at: 5, ..Finding::new("x") };
        let text = |finding: &Finding| serde_json::to_string(finding).expect("serialises");
        assert_eq!(text(&finding), r#"{"format":1,"what":"x","found_at":5}"#);
        let resumed = finding.rebuilt_as(NodeId(4));
        assert_eq!(text(&resumed), r#"{"format":1,"what":"x","found_at":5,"rebuilt_as":4}"#);
    }
}
