//! Saves everything that a node has of an incarnation that has ended. No leader can say any longer which entries are committed, so the
//! rest of the log is applied in memory. The node's database stays as it is.

use super::save;
use futures::future::BoxFuture;
use node_base::NodeError;
use node_disk::DataDirectory;
use node_keys::keyring;
use node_state::MemberState;
use raft::{EngineView, SavedState};
use state_machine::{Overlay, View as _};
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use store::{Row, StoreError, TableView};

/// Replaces a file. Durable on return.
///
/// # Errors
/// When the node has no keyring, or the disk fails.
pub fn save_to(member: Arc<MemberState>, path: PathBuf) -> BoxFuture<'static, Result<(), NodeError>> {
    Box::pin(async move {
        let saving = move || DataDirectory::replace_by(&path, |file| write(&member, file));
        tokio::task::spawn_blocking(saving).await.map_err(failed)?
    })
}

/// Writes the tables with the rest of the log applied.
pub(super) fn write(member: &MemberState, sink: impl Write) -> Result<(), NodeError> {
    let tables = member.stored_tables();
    let meta = tables.meta()?;
    let applied = meta.as_deref().and_then(SavedState::read).map_or(0, |standing| standing.applied());
    let tables = EngineView::new(tables, &member.fatal);

    let log_end = raft::log_end(&member.engine, &member.fatal)?;
    let machine = (member.machine)();
    let mut rows = Overlay::new(&tables);
    for command in raft::commands_after(&member.engine, &member.fatal, applied).map_err(failed)? {
        let entry = machine.apply(&command, &rows).map_err(failed)?;
        rows.push(entry.writes);
    }

    // A node that has missed the last keyring saves the one that it has, which decrypts all older records.
    if let Some(committed) = keyring::committed(&rows) {
        member.keyring.open_file(&committed)?;
    }
    member.keyring.open_own()?;

    let view = WholeLog { rows, meta };
    let (mut head, keyring) = save::head_and_keyring(member, &view, member.keyring.held().map(|held| held.version))?;
    // If the log has changed meanwhile, nobody knows where the rows end.
    head.log_end = (raft::log_end(&member.engine, &member.fatal)? == log_end).then(|| log_end.into());
    save::write(&view, &head, &keyring, sink)
}

fn failed(cause: impl std::fmt::Display) -> NodeError {
    NodeError::Refused(format!("failed to save the node's log: {cause}"))
}

/// The tables with the rest of the log applied.
pub(super) struct WholeLog<'a> {
    pub(super) rows: Overlay<'a>,
    pub(super) meta: Option<Vec<u8>>,
}

impl TableView for WholeLog<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self.rows.get(key))
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError> {
        Ok(self.rows.scan(prefix, from, limit))
    }

    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self.meta.clone())
    }
}
