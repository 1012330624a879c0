//! Tables in memory, and a replica with one node, for the unit tests of services.

use crate::{
    Applied, Command, Envelope, Machine, NodeId, Outcome, Proposal, Refusal, Replica, Row, Timestamp, Unavailable,
    View, Write, Writes,
};
use async_trait::async_trait;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Tables in memory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tables(BTreeMap<Vec<u8>, Vec<u8>>);

impl Tables {
    /// Applies `writes`.
    pub fn commit(&mut self, writes: &Writes) {
        for write in writes.as_slice() {
            match write {
                Write::Put { key, value } => self.0.insert(key.clone(), value.clone()),
                Write::Delete { key } => self.0.remove(key),
            };
        }
    }

    /// Applies a command without the log, and commits what it changes.
    ///
    /// # Errors
    /// The command's rejection.
    pub fn apply<C: Command>(&mut self, at: Timestamp, command: C) -> Result<C::Reply, Refusal> {
        let Applied { writes, reply } = command.apply(at, &*self)?;
        self.commit(&writes);
        Ok(reply)
    }

    /// Sets the feature level.
    #[cfg(test)]
    pub(crate) fn set_level(&mut self, feature_level: u32) {
        let record = crate::cluster::ClusterRecord { feature_level, ..Default::default() };
        self.0.insert(crate::cluster::record_row().into(), prost::Message::encode_to_vec(&record));
    }

    /// Number of rows.
    pub fn rows(&self) -> usize {
        self.0.len()
    }
}

impl View for Tables {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.0.get(key).cloned()
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        let start = if from > prefix { from } else { prefix };
        let rows = self.0.range(start.to_vec()..).take_while(|(key, _)| key.starts_with(prefix));
        rows.take(limit).map(|(key, value)| (key.clone(), value.clone())).collect()
    }
}

/// A replica with one node, in memory, with a clock that tests set.
pub struct Local {
    machine: Machine,
    state: Mutex<State>,
    discards_rejections: AtomicBool,
}

struct State {
    tables: Tables,
    auth_revision: u64,
    at: Timestamp,
}

impl State {
    fn commit(&mut self, writes: &Writes) {
        self.tables.commit(writes);
        self.auth_revision += u64::from(writes.change_authorization());
    }
}

/// The tables at one moment, with their auth revision.
struct LocalView {
    tables: Tables,
    auth_revision: u64,
}

impl View for LocalView {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.tables.get(key)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.tables.scan(prefix, from, limit)
    }

    fn auth_revision(&self) -> Option<u64> {
        Some(self.auth_revision)
    }
}

impl Local {
    /// Empty tables, with the clock at `at`.
    pub fn new(machine: Machine, at: Timestamp) -> Self {
        let state = State { tables: Tables::default(), auth_revision: 0, at };
        Self { machine, state: Mutex::new(state), discards_rejections: AtomicBool::new(false) }
    }

    /// From now on, rejections are returned like those of a dry run after a read barrier: without the log, and not stored.
    pub fn reject_in_dry_run(&self) {
        self.discards_rejections.store(true, Ordering::SeqCst);
    }

    /// Sets the leader's clock.
    pub fn set_time(&self, at: Timestamp) {
        self.lock().at = at;
    }

    /// Changes the tables without a command.
    pub fn commit(&self, writes: &Writes) {
        self.lock().commit(writes);
    }

    /// A copy of the tables.
    pub fn tables(&self) -> Tables {
        self.lock().tables.clone()
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[async_trait]
impl Replica for Local {
    fn local(&self) -> Box<dyn View + '_> {
        let state = self.lock();
        Box::new(LocalView { tables: state.tables.clone(), auth_revision: state.auth_revision })
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        Ok(self.local())
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        let mut state = self.lock();
        let envelope =
            Envelope { proposal, origin: NodeId(1), stamped_at: state.at, term: 0, traceparent: String::new() };
        let entry = self.machine.apply(&envelope, &state.tables).map_err(|_| Unavailable::Poison)?;
        let is_discarded =
            matches!(entry.outcome, Outcome::Refused(_)) && self.discards_rejections.load(Ordering::SeqCst);
        if !is_discarded {
            state.commit(&entry.writes);
        }
        Ok(entry.outcome)
    }
}
