//! Prepares and proposes one due command.

use futures::FutureExt as _;
use node_state::account_tasks::while_active;
use operation::{Fault, FaultKind, Jobs};
use state_machine::due::{self, Due};
use state_machine::{AccountId, Outcome, Proposal, Replica, RequestId, Unavailable};
use std::panic::AssertUnwindSafe;

/// Why a row is still due.
#[derive(Debug)]
pub(crate) enum JobError {
    /// The cluster does not commit at present.
    Unavailable(String),
    /// This row alone failed.
    Failed(String),
    /// It has to wait until this account is active.
    Waits(AccountId),
}

impl From<Fault> for JobError {
    fn from(fault: Fault) -> Self {
        if let Some(account) = fault.awaited_account() {
            return Self::Waits(account);
        }
        let cause = format!("{}: {}", fault.code, fault.message);
        if fault.kind == FaultKind::Unavailable { Self::Unavailable(cause) } else { Self::Failed(cause) }
    }
}

/// Has its service prepare a due command, and proposes it.
pub(crate) async fn propose(replica: &dyn Replica, jobs: &Jobs, due: Due) -> Result<(), JobError> {
    let kind = due.kind;
    let body = match due.account().filter(|_| due::needs_active_account(kind)) {
        Some(account) => {
            let prepared = while_active(replica, &account, prepare(jobs, due)).await;
            prepared.ok_or(JobError::Waits(account))??
        }
        None => prepare(jobs, due).await?,
    };

    let proposal = Proposal { id: RequestId(crypto::random_bytes()), is_retry: false, access: Vec::new(), kind, body };
    faults::point("node.due_queue.proposing");
    match replica.propose(proposal).await {
        Ok(Outcome::Reply(_)) => Ok(()),
        Ok(Outcome::Refused(refusal)) => Err(JobError::Failed(format!("refused with {refusal:?}"))),
        Ok(Outcome::Reauthorize) => Err(JobError::Failed("it carried a permission".to_owned())),
        Err(cause @ Unavailable::Poison) => Err(JobError::Failed(cause.to_string())),
        Err(cause) => Err(JobError::Unavailable(cause.to_string())),
    }
}

async fn prepare(jobs: &Jobs, due: Due) -> Result<Vec<u8>, JobError> {
    // The process's hook counts the panic and logs its place.
    let prepared = AssertUnwindSafe(jobs.prepare(due)).catch_unwind().await;
    Ok(prepared.map_err(|_| JobError::Failed("it panicked".to_owned()))??)
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::cluster::Birth;
    use state_machine::{Command as _, Timestamp};
    use std::sync::Arc;

    #[tokio::test]
    async fn a_preparation_that_panics_fails_only_its_row() {
        let mut jobs = Jobs::new();
        jobs.add(Arc::new(()), |_: Arc<()>, command: Birth| async move {
            assert!(command.cluster.is_some(), "a defect");
            Ok(command)
        });
        let row = Due { at: Timestamp::from_millis(1), kind: Birth::KIND, body: Vec::new() };
        assert!(matches!(prepare(&jobs, row).await, Err(JobError::Failed(_))));
    }
}
