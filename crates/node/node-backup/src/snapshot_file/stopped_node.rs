//! Saves the data directory of a node that does not run, as far as it can be read. Changes nothing in it.

use super::save::{self, Pieces, Saver};
use super::whole_log::WholeLog;
use crate::shares_mac;
use crypto::{RootSeal, Vault};
use node_base::{NodeError, SystemClock};
use node_config::Config;
use node_disk::{DataDirectory, database};
use node_keys::identity::Identity;
use node_keys::keyring::{self, Sealed};
use node_keys::seal::{self, GivenShares};
use raft::{EngineView, Fatal, LogEnd, SavedState};
use recovery::snapshot_file::INCOMPLETE_HEAD_FORMAT;
use state_machine::history::History;
use state_machine::{Clock as _, Envelope, Machine, Overlay, Table, cluster};
use std::io::Write;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::sync::Arc;
use store::TableView as _;
use store::rocks::{Damage, StoppedDatabase};
use tokio_util::sync::CancellationToken;

/// The open database and seal of a node that does not run.
pub struct StoppedNode {
    name: String,
    identity: Identity,
    seal: Arc<RootSeal>,
    keyring_path: PathBuf,
    database: StoppedDatabase,
    synced_index: Option<u64>,
    machine: Machine,
    /// Only panics, if the database changes while it is read.
    fatal: Fatal,
}

/// The tables with the rest of the log applied.
struct Replayed<'a> {
    view: WholeLog<'a>,
    log_end: LogEnd,
    /// What could not be read or applied, for people.
    unreadable: Vec<String>,
}

impl StoppedNode {
    /// Opens the seal and the database, and reads all rows once.
    ///
    /// # Errors
    /// When the node's identity, seal or database does not open at all.
    pub async fn open(
        config: &Config,
        directory: &DataDirectory,
        shares: &GivenShares,
        machine: Machine,
    ) -> Result<Self, NodeError> {
        let identity = Identity::read_without_checksum(&directory.identity())?;
        let seal = seal::open(config, directory, identity.dev, shares).await?;
        let keys = identity.open_disk_keys(&*seal)?;

        let path = directory.database();
        let options = database::options(config);
        let opening = tokio::task::spawn_blocking(move || StoppedDatabase::open(&path, &options, &keys));
        Ok(Self {
            name: config.name.clone(),
            identity,
            seal,
            keyring_path: directory.keyring(),
            database: opening.await.map_err(|_| NodeError::Refused("failed to read the database".to_owned()))??,
            synced_index: store::rocks::synced_index(&directory.database()),
            machine,
            fatal: Fatal::hook(|_| {}),
        })
    }

    /// True if the database is whole, and has never had the cluster's data.
    pub fn is_empty(&self) -> bool {
        let has_nothing = matches!(self.database.meta(), Ok(None)) && self.database.entries_after(0).0.is_empty();
        has_nothing && self.database.damage().is_empty() && self.synced_index.is_none()
    }

    /// The history up to the end of the log. `None` unless all of the database can be read.
    pub fn history(&self) -> Option<History> {
        let history =
            |replayed: Replayed<'_>| Ok(replayed.unreadable.is_empty().then(|| History::of(&replayed.view.rows)));
        self.replay(history).ok()?
    }

    /// Starts a save. The stream returns the file, and then names what the file lacks.
    pub fn into_pieces(self) -> Pieces {
        save::stream(CancellationToken::new(), move |sink| self.write(sink))
    }

    /// Writes a snapshot file. Returns what it lacks, for people. Runs on a blocking thread.
    ///
    /// # Errors
    /// When the keyring or the cluster's own records cannot be read, or the sink fails.
    pub fn write(&self, sink: impl Write) -> Result<Vec<String>, NodeError> {
        self.replay(|Replayed { view, log_end, unreadable }| {
            let (vault, keyring_held) = self.keyring(&view.rows)?;
            let seal = shares_mac::file_seal_of(&self.seal, &vault, &view.rows)?;
            let bytes = vault.keyring_sealed_by(&seal).map_err(NodeError::crypto("sealing the keyring"))?;

            let saver = Saver { name: &self.name, now: SystemClock.now(), fatal: &self.fatal };
            let mut head = save::head(&view, saver, Some(keyring_held))?;
            head.log_end = Some(log_end.into());
            if !unreadable.is_empty() {
                head.format = INCOMPLETE_HEAD_FORMAT;
                head.unreadable_parts = unreadable.len() as u64;
            }
            save::write(&view, &head, &Sealed { bytes, vault }, sink)?;
            Ok(unreadable)
        })
    }

    /// Applies the rest of the log in memory. No leader says which entries are committed, and any of them may be.
    fn replay<T>(&self, read: impl FnOnce(Replayed<'_>) -> Result<T, NodeError>) -> Result<T, NodeError> {
        let meta = self.database.meta()?;
        let mut log_end = meta.as_deref().and_then(SavedState::read).map(|state| state.log_end()).unwrap_or_default();
        let mut unreadable: Vec<String> = self.database.damage().iter().filter_map(describe).collect();

        let tables = EngineView::new(Box::new(&self.database), &self.fatal);
        let mut rows = Overlay::new(&tables);
        let (entries, failure) = self.database.entries_after(log_end.index);
        unreadable.extend(failure.map(|failure| failure.to_string()));
        for entry in &entries {
            match raft::read_entry(entry) {
                Ok((end, command)) if command.as_ref().is_none_or(|command| self.apply(command, &mut rows)) => {
                    log_end = end
                }
                _ => break,
            }
        }

        let last_index = self.synced_index.max(entries.last().map(|entry| entry.index));
        if let Some(last) = last_index.filter(|last| *last > log_end.index) {
            unreadable.push(format!("the log entries {} to {last}", log_end.index + 1));
        }
        if cluster::record(&rows).is_none() {
            let damage = unreadable.first().map_or("it is empty", String::as_str);
            return Err(NodeError::Refused(format!("the cluster's record cannot be read from the database: {damage}")));
        }
        read(Replayed { view: WholeLog { rows, meta }, log_end, unreadable })
    }

    /// Returns false if the command cannot be applied. It may panic for lack of an unreadable row.
    fn apply(&self, command: &Envelope, rows: &mut Overlay<'_>) -> bool {
        let Ok(Ok(applied)) = catch_unwind(AssertUnwindSafe(|| self.machine.apply(command, rows))) else {
            return false;
        };
        rows.push(applied.writes);
        true
    }

    /// Decrypts the keyring that the tables need, or else the one that the node has. Returns it with its version.
    fn keyring(&self, rows: &Overlay<'_>) -> Result<(Vault, u64), NodeError> {
        let read = |path: PathBuf| {
            let sealed = std::fs::read(&path).map_err(NodeError::file("cannot read", &path))?;
            let cluster = self.identity.cluster.to_string();
            let vault = Vault::of_sealed_keyring(&*self.seal, &self.identity.region, &cluster, &sealed);
            let vault = vault.map_err(NodeError::crypto("opening the keyring"))?;
            let status = vault.status().expect("the vault has a keyring");
            Ok::<_, NodeError>((vault, status))
        };

        let committed = keyring::committed(rows).map(|committed| committed.status);
        let next = read(self.keyring_path.with_extension("next")).ok().filter(|(_, status)| Some(*status) == committed);
        let (vault, status) = next.map_or_else(|| read(self.keyring_path.clone()), Ok)?;
        Ok((vault, status.version))
    }
}

/// Names a damaged part. `None` for a range of keys that no table has.
fn describe(damage: &Damage) -> Option<String> {
    let table = |key: &[u8]| Table::name_of(key.first().copied().unwrap_or(Table::Settings as u8));
    // The parts of a key are names, ids and numbers.
    let name = |key: &[u8]| {
        let text = String::from_utf8_lossy(key.get(1..).unwrap_or_default()).into_owned();
        let parts = text.split(|letter: char| letter.is_control() || letter == char::REPLACEMENT_CHARACTER);
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
    };
    match damage {
        Damage::Row(key) => Some(format!("the row \"{}\" of {}", name(key), table(key).unwrap_or("an unknown table"))),
        Damage::RestOfTable(key) => Some(format!("the rows of {} from \"{}\" on", table(key)?, name(key))),
        Damage::Other(cause) => Some(cause.to_string()),
    }
}
