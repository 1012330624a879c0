//! Advances the time of one Region of a development cluster.
//!
//! `docs/decisions/0058-the-time-of-a-development-cluster-can-be-advanced.md` has the reasons.

use crate::state::member::Member;
use crate::tasks::hosting::due_queue::{self, JobError};
use operation::Fault;
use state_machine::advance::AdvanceTime;
use state_machine::due::{self, Due};
use state_machine::{ProposeError, Replica as _, RequestId, Timestamp, Unavailable, cluster};

/// Advances the time to `to`. On the way it stops at the time of each due command and runs it, so that a key which rotates every 90
/// days rotates four times in a year. Schedules of rules run once at the end: in a year, one could have 500,000 events. On return,
/// nothing is due but commands that failed, or that wait for a suspended account.
pub(crate) async fn advance(member: &Member, to: Timestamp) -> Result<(), Fault> {
    // A command may have scheduled another one for the same time.
    while run_due(member, to).await? > 0 {}
    advance_clock(member, to).await?;
    // Now the commands that have waited for `to`.
    while run_due(member, to).await? > 0 {}
    Ok(())
}

/// Advances the time of a Region that was started after the time of the home Region was advanced.
pub(crate) async fn follow(member: &Member, home: &Member) -> Result<(), Fault> {
    let ahead = |member: &Member| cluster::ahead(&member.node.local());
    if ahead(home) > ahead(member) { advance(member, home.time()).await } else { Ok(()) }
}

/// Runs every command that is due by `to` once, each at its time. Returns how many succeeded. Commands that make up for all missed
/// times wait until the time is `to`.
async fn run_due(member: &Member, to: Timestamp) -> Result<usize, Fault> {
    let jobs = member.jobs.get().ok_or(Unavailable::NotReady)?;
    while due_queue::unpark(&*member.node, member.time()).await {}

    // `last` is a cursor in the due queue, so that a failed or skipped command is not picked again.
    let mut last: Option<Due> = None;
    let mut succeeded = 0;
    loop {
        let next = {
            let view = member.node.read().await?;
            match &last {
                Some(last) => due::behind(&view, last, to, 1).pop(),
                None => due::until(&view, to, 1).pop(),
            }
        };
        let Some(due) = next else { return Ok(succeeded) };
        let must_wait = due.must_wait(&due.account_record(&*member.node.local()), member.time());
        if must_wait || (jobs.catches_up(due.kind) && member.time() < to) {
            last = Some(due);
            continue;
        }

        advance_clock(member, due.at).await?;
        match due_queue::propose(&*member.node, jobs, due.clone()).await {
            Ok(()) => succeeded += 1,
            Err(JobError::Waits(_)) => {}
            Err(JobError::Failed(cause)) => tracing::warn!(kind = due.kind, cause, "failed to run a scheduled command"),
            Err(JobError::Unavailable(_)) => return Err(Unavailable::NotReady.into()),
        }
        last = Some(due);
    }
}

/// Sets the time to `to`, unless it is later already.
async fn advance_clock(member: &Member, to: Timestamp) -> Result<(), Fault> {
    if member.time() >= to {
        return Ok(());
    }
    let id = RequestId(crypto::random_bytes());
    let command = AdvanceTime { to: to.as_millis() };
    match state_machine::propose(&*member.node, id, vec![], command).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(refusal)) => {
            tracing::error!(?refusal, "failed to advance the time of the development cluster");
            Err(Unavailable::Poison.into())
        }
        Err(ProposeError::Unavailable(cause)) => Err(cause.into()),
        Err(ProposeError::Reauthorize | ProposeError::StorageQuota) => Err(Unavailable::Unknown.into()),
    }
}
