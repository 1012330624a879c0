//! Moves the rows that wait for an account out of the due queue, and back when it is active.

use crate::base::limits;
use state_machine::due::{self, Due, ParkDue, UnparkDue};
use state_machine::{AccountId, Command, Replica, RequestId, Timestamp};
use std::collections::BTreeMap;

/// Rows to park, by the account that they wait for.
#[derive(Default)]
pub(super) struct Waiting(BTreeMap<AccountId, Batch>);

#[derive(Default)]
struct Batch {
    rows: Vec<Vec<u8>>,
    bytes: usize,
}

impl Waiting {
    /// Adds a row. One that does not fit into its account's command is left for the next pass.
    pub(super) fn add(&mut self, account: AccountId, row: &Due) {
        let batch = self.0.entry(account).or_default();
        if batch.bytes < limits::PARKED_BYTES_MAX {
            let key: Vec<u8> = row.key().into();
            batch.bytes += key.len();
            batch.rows.push(key);
        }
    }

    pub(super) async fn park(self, replica: &dyn Replica) {
        for (account, batch) in self.0 {
            if !commit(replica, ParkDue { account: account.to_string(), rows: batch.rows }).await {
                return;
            }
        }
    }
}

/// Returns one batch of rows to the queue for each account that is active again. True if there were any, and all were committed.
pub(crate) async fn unpark(replica: &dyn Replica, now: Timestamp) -> bool {
    let accounts = due::accounts_to_unpark(&*replica.local(), now);
    for account in &accounts {
        if !commit(replica, UnparkDue { account: account.to_string() }).await {
            return false;
        }
    }
    !accounts.is_empty()
}

/// Returns false after a failure. The next pass tries again.
async fn commit(replica: &dyn Replica, command: impl Command<Reply = ()>) -> bool {
    match state_machine::propose(replica, RequestId(crypto::random_bytes()), Vec::new(), command).await {
        Ok(Ok(())) => true,
        failure => {
            tracing::warn!(?failure, "failed to move the scheduled commands of a suspended or resumed account");
            false
        }
    }
}
