//! The leader's pass over the due queue. It reads every row that is due, so that it finds an account's row behind any number of
//! another's, and starts a limited number for each account.

use super::lanes::{Group, Lanes};
use super::parking::{self, Waiting};
use crate::base::limits;
use crate::state::member::Member;
use operation::{Jobs, Lane};
use state_machine::account::{self, AccountRecord};
use state_machine::due::{self, Due};
use state_machine::{AccountId, Replica as _, Timestamp, View, trusted_time};
use std::collections::BTreeMap;
use std::sync::Arc;

/// What a leader remembers from one pass to the next.
#[derive(Default)]
pub(super) struct Passes {
    selection: Selection,
    /// The step back of the cluster's time for which this leader has pulled rows forward.
    pulled_for: u64,
}

impl Passes {
    /// Starts rows that are due, and parks those that wait for their account.
    pub(super) async fn run(&mut self, member: &Member, jobs: &Jobs, lanes: &Arc<Lanes>) {
        parking::unpark(&*member.node, member.time()).await;
        self.pull_forward(&*member.node.local(), jobs, member.time(), lanes);

        // The time of entries may be ahead of this clock, and rows are due by that.
        let now = member.time().max(member.node.local().applied_at());
        // While the cluster's time is in doubt, irreversible commands run only if they were due by `settled`.
        let settled = if member.hold().is_some() { member.settled_time() } else { now };

        let mut records: BTreeMap<AccountId, AccountRecord> = BTreeMap::new();
        let read_record = |id: &AccountId| account::record(&*member.node.local(), id.as_str());
        let mut waiting = Waiting::default();
        let mut rows = due::until(&*member.node.local(), now, limits::DUE_BATCH);
        while let Some(last) = rows.last().cloned() {
            for row in rows {
                let group = Group::of(jobs, &row);
                if let Some(account) = &group.account
                    && row.must_wait(records.entry(account.clone()).or_insert_with_key(read_record), now)
                {
                    waiting.add(account.clone(), &row);
                } else if row.at <= settled || !jobs.is_irreversible(row.kind) {
                    self.selection.offer(group, row, |group| lanes.room(group), |row| lanes.start(row));
                }
            }

            tokio::task::yield_now().await;
            rows = due::behind(&*member.node.local(), &last, now, limits::DUE_BATCH);
        }

        self.selection.end_pass();
        waiting.park(&*member.node).await;
    }

    /// After the cluster's time was set back, retries of deliveries and the events of schedules are due in the future. Starts each of
    /// them once: a delivery is tried, and a schedule finds its next time again.
    fn pull_forward(&mut self, view: &dyn View, jobs: &Jobs, now: Timestamp, lanes: &Arc<Lanes>) {
        let record = trusted_time::record(view).filter(|record| record.set_back_from > now.as_millis());
        let Some(record) = record.filter(|record| record.set_back != self.pulled_for) else { return };
        self.pulled_for = record.set_back;

        // A cursor behind every row that is due by `now`.
        let mut last = Due { at: now, kind: u32::MAX, body: Vec::new() };
        let end = Timestamp::from_millis(u64::MAX);
        while let rows = due::behind(view, &last, end, limits::DUE_BATCH)
            && let Some(next) = rows.last().cloned()
        {
            for row in rows {
                if jobs.catches_up(row.kind) || matches!(jobs.lane(row.kind), Lane::Messages | Lane::Changes) {
                    lanes.start(row);
                }
            }
            last = next;
        }
    }
}

/// Selects the rows that a pass starts. A group with more rows than room continues in the next pass where it has stopped, so rows that
/// keep failing do not starve those behind them.
#[derive(Default)]
struct Selection {
    /// How many more rows each group may start in this pass.
    room: BTreeMap<Group, usize>,
    /// The first row for which a group had no room in the previous pass.
    begins_at: BTreeMap<Group, Due>,
    /// The same for this pass.
    stopped_at: BTreeMap<Group, Due>,
}

impl Selection {
    /// Calls `start` if it is the row's turn. That returns false for a row that takes no room, such as one that runs already.
    fn offer(&mut self, group: Group, row: Due, room: impl FnOnce(&Group) -> usize, start: impl FnOnce(Due) -> bool) {
        if self.begins_at.get(&group).is_some_and(|first| row < *first) {
            return;
        }

        let room = self.room.entry(group.clone()).or_insert_with_key(room);
        if *room == 0 {
            self.stopped_at.entry(group).or_insert(row);
        } else if start(row) {
            *room -= 1;
        }
    }

    fn end_pass(&mut self) {
        self.room.clear();
        self.begins_at = std::mem::take(&mut self.stopped_at);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_that_fail_starve_neither_their_account_nor_another() {
        let mut selection = Selection::default();
        for expected in [[1, 2, 7], [3, 4, 7], [5, 6, 7], [1, 2, 7]] {
            let mut started = Vec::new();
            for at in 1..=7 {
                let account = if at < 7 { "111122223333" } else { "444455556666" };
                let group = Group { lane: Lane::Quick, account: account.parse().ok() };
                let row = Due { at: Timestamp::from_millis(at), kind: 0, body: Vec::new() };
                let start = |row: Due| {
                    started.push(row.at.as_millis());
                    true
                };
                selection.offer(group, row, |_| 2, start);
            }
            selection.end_pass();
            assert_eq!(started, expected);
        }
    }
}
