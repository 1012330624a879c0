//! Runs the jobs of the services. The leader proposes the commands of the due queue when their time has come.
//!
//! A new leader continues where the last one died. Two leaders may propose the same command: apply checks whether it is still
//! due.

mod lanes;
mod parking;
mod pass;
mod proposal;

use crate::base::limits;
use crate::state::member::Member;
use lanes::Lanes;
use node_base::pace;
use node_records::isolation;
use node_state::account_tasks::AccountTasks;
use operation::Jobs;
use pass::Passes;
use state_machine::{Timestamp, View, due, trusted_time};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

pub(crate) use parking::unpark;
pub(crate) use proposal::{JobError, propose};

/// Runs until the node stops. Only the leader reads the due queue; every node runs the periodic jobs.
pub(crate) async fn run_jobs(member: Arc<Member>) {
    let jobs = member.jobs.get().expect("the services run");
    // A task of its own: these jobs can compute for some time between two waits.
    member.tasks.spawn(run_slow_jobs(member.clone()));
    let running = futures::future::join(lead(&member, jobs), repeat(jobs, node_base::limits::JOB_INTERVAL));
    member.stopping().run_until_cancelled(running).await;
}

/// Runs the leader's jobs and a pass over the queue, once per second.
async fn lead(member: &Arc<Member>, jobs: &Jobs) {
    let lanes = Arc::new(Lanes::new(member.clone()));
    let mut account_jobs: BTreeMap<usize, AccountTasks> = BTreeMap::new();
    let mut passes = Passes::default();
    loop {
        pace::sleep(node_base::limits::JOB_INTERVAL).await;
        if !member.leads() {
            passes = Passes::default();
            continue;
        }

        for (job, tasks) in jobs.plan_account_tasks().into_iter().enumerate() {
            let running = account_jobs.entry(job).or_default();
            tasks.into_iter().for_each(|task| running.start(&member.state, task));
        }
        jobs.run_leader_tasks().await;
        passes.run(member, jobs, &lanes).await;
    }
}

/// Runs the leader's slow jobs until the node stops.
async fn run_slow_jobs(member: Arc<Member>) {
    let jobs = member.jobs.get().expect("the services run");
    let rounds = async {
        loop {
            pace::sleep(node_base::limits::JOB_INTERVAL).await;
            if member.leads() {
                jobs.run_slow_leader_tasks().await;
            }
        }
    };
    member.stopping().run_until_cancelled(rounds).await;
}

/// Runs the periodic jobs after every pause.
async fn repeat(jobs: &Jobs, pause: Duration) {
    loop {
        pace::sleep(pause).await;
        jobs.run_repeated().await;
    }
}

/// Delay of the oldest due row, in seconds; 0 when nothing is due.
#[allow(clippy::cast_precision_loss, reason = "a gauge is a float")]
pub(crate) fn overdue_seconds(view: &(impl View + ?Sized), now: Timestamp) -> f64 {
    if trusted_time::hold(view, now).is_some() || isolation::is_isolated(view) {
        return 0.0; // these rows wait on purpose
    }
    let rows = due::until(view, now, limits::DUE_BATCH);
    // The time for which a row has waited for its account is no delay.
    let oldest = rows.iter().filter_map(|row| row.runs_from(&row.account_record(view))).min();
    oldest.map_or(0.0, |from| now.millis_since(from) as f64 / 1_000.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::due::Due;
    use state_machine::testing::Tables;
    use state_machine::{Writes, kind};

    #[tokio::test]
    async fn a_periodic_job_that_panics_runs_again() {
        let mut jobs = Jobs::new();
        let runs = Arc::new(tokio::sync::Semaphore::new(0));
        jobs.repeat(runs.clone(), |runs| async move {
            runs.add_permits(1);
            assert!(runs.is_closed(), "a defect");
        });
        tokio::select! {
            () = repeat(&jobs, Duration::from_millis(1)) => {}
            twice = runs.acquire_many(2) => drop(twice.unwrap()),
        }
    }

    #[test]
    fn the_queue_is_as_late_as_its_oldest_row() {
        let mut tables = Tables::default();
        assert_eq!(overdue_seconds(&tables, Timestamp::from_millis(2_501)), 0.0);

        let mut writes = Writes::new();
        for at in [1, 2, 3].map(Timestamp::from_millis) {
            writes.put(Due { at, kind: kind::FORGET_ORIGINALS, body: Vec::new() }.key(), [1]);
        }
        tables.commit(&writes);
        assert_eq!(overdue_seconds(&tables, Timestamp::from_millis(0)), 0.0);
        assert_eq!(overdue_seconds(&tables, Timestamp::from_millis(2_501)), 2.5);
    }
}
