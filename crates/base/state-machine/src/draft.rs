//! The draft of a transaction: proposals run on one view and on each other's writes, and none reaches the log.
//!
//! The claim: if the finished transaction commits, its proposers would have decided the same on the tables at its commit.
//!
//! - They decide on parameters, secrets and keys. Every such row that is read goes into the transaction with its checksum.
//! - They decide on permissions. The transaction has every access version that a proposal had.
//! - Everything else, such as a quota, is decided by apply, which runs again at the commit.

use crate::envelope::state::{ReadRow, Transaction, TransactionStep};
use crate::machine::Accounting;
use crate::{
    AccessVersion, AccountId, Attempt, Machine, Malformed, Outcome, Overlay, Proposal, Row, SharedRows, Table,
    Timestamp, View, Writes, access_version, cluster, guard, kind,
};
use prost::Message as _;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A transaction that is being built. As a view, it shows the tables with its writes.
pub struct Draft {
    base: Arc<Watched>,
    tables: Overlay<'static>,
    auth_revision: Option<u64>,
    at: Timestamp,
    /// The caller's account first.
    access: Vec<AccessVersion>,
    steps: Vec<TransactionStep>,
    bytes: usize,
}

impl Draft {
    /// An empty draft of a caller of `account`. `view` must be from a read barrier, and `now` is this node's clock.
    pub fn new(view: Box<dyn View>, account: &AccountId, now: Timestamp) -> Self {
        let at = cluster::time(&*view, now).max(view.applied_at());
        let access = vec![AccessVersion { account: account.clone(), version: access_version::read(&*view, account) }];
        let auth_revision = view.auth_revision();

        let base = Arc::new(Watched { view, checksums: Mutex::default() });
        let tables = Overlay::shared(base.clone());
        Self { base, tables, auth_revision, at, access, steps: Vec::new(), bytes: 0 }
    }

    /// Runs a proposal as apply would, and adds its command if it succeeds.
    ///
    /// # Errors
    /// As [`Machine::apply`].
    pub fn stage(&mut self, machine: &Machine, proposal: Proposal) -> Result<Outcome, Malformed> {
        let mut accounting = Accounting::trial(&proposal);
        let (writes, outcome) = machine.run_proposal(&proposal, self.at, &self.tables, &mut accounting)?;
        if !matches!(outcome, Outcome::Reply(_)) {
            return Ok(outcome);
        }

        // A guard may have compared a row of an earlier step, which gets another time at the commit. The checksums of the base's
        // rows replace it.
        let step = match guard::decode(&proposal, &self.tables)? {
            Some(guarded) => TransactionStep { kind: guarded.kind, body: guarded.body },
            None => TransactionStep { kind: proposal.kind, body: proposal.body },
        };
        self.bytes += step.body.len();
        self.steps.push(step);

        for seen in proposal.access {
            if !self.access.contains(&seen) {
                self.access.push(seen);
            }
        }
        self.push(writes);
        Ok(outcome)
    }

    /// The size of the commands so far, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Takes the commands, and returns the proposal that commits them with this reply.
    pub fn take_proposal(&mut self, attempt: Attempt, reply: Vec<u8>) -> Proposal {
        let checksums = std::mem::take(&mut *self.base.checksums());
        let rows = checksums.into_iter().map(|(row, checksum)| ReadRow { row, checksum }).collect();
        let transaction = Transaction { rows, steps: std::mem::take(&mut self.steps), reply };
        Proposal {
            id: attempt.id,
            is_retry: attempt.is_retry,
            access: self.access.clone(),
            kind: kind::TRANSACTION,
            body: transaction.encode_to_vec(),
        }
    }

    fn push(&mut self, writes: Writes) {
        // Apply compares the access versions once, before the first command. So later steps must see those of the base.
        let mut list = writes.into_list();
        list.retain(|write| write.key().first() != Some(&(Table::AccessVersions as u8)));
        let writes: Writes = list.into_iter().collect();

        // Caches of other calls must not learn anything from rows that may never be committed.
        if writes.change_authorization() {
            self.auth_revision = None;
        }
        self.tables.push(writes);
    }
}

impl View for Draft {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.tables.get(key)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.tables.scan(prefix, from, limit)
    }

    fn auth_revision(&self) -> Option<u64> {
        self.auth_revision
    }
}

/// A view that notes which rows of parameters, secrets and keys are read.
struct Watched {
    view: Box<dyn View>,
    checksums: Mutex<BTreeMap<Vec<u8>, Option<u64>>>,
}

impl Watched {
    fn checksums(&self) -> MutexGuard<'_, BTreeMap<Vec<u8>, Option<u64>>> {
        self.checksums.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl View for Watched {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        let value = self.view.get(key);
        if matches!(SharedRows::of(key), Some(SharedRows::Parameters | SharedRows::Secrets | SharedRows::Keys)) {
            self.checksums().insert(key.to_vec(), value.as_deref().map(guard::checksum_of));
        }
        value
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.view.scan(prefix, from, limit)
    }
}

#[cfg(test)]
mod tests;
