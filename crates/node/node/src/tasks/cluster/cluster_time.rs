//! Guards against wrong clocks. The leader commits ticks with the elapsed monotonic time, which reveal a jump of the
//! wall clock. A hold then delays deletions and expiries, and the operator can confirm or reset the time.
//! See [`state_machine::trusted_time`].

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{ChangeTimeRequest, GetTimeResponse, TimeChange};
use crate::state::member::Member;
use state_machine::trusted_time::{self, ConfirmTime, Hold, ResetTime, TICK_MILLIS, TickTime};
use state_machine::{DAY_MILLIS, HOUR_MILLIS, MINUTE_MILLIS, Replica as _, View as _, feature_level, shredding};
use std::sync::Arc;
use tokio::time::Instant;

/// Ticks while this node leads, until it stops.
pub(crate) async fn tick(member: Arc<Member>) {
    let mut trigger = member.trigger();
    let mut since = Instant::now();
    while !member.identity.dev
        && trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await
    {
        let elapsed = u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX).min(2 * TICK_MILLIS);
        let (has_feature_level, is_due) = {
            let view = member.node.local();
            (feature_level::of(&view) >= feature_level::TRUSTED_TIME, trusted_time::needs_tick(&view, member.time()))
        };

        // A tick would make a time in the future trusted.
        let is_ahead = matches!(member.hold(), Some(Hold::Ahead { .. }));
        if member.leads() && has_feature_level && !is_ahead {
            // Until a tick commits, `since` stays, so that no elapsed time is lost.
            if !is_due {
                continue;
            }
            let outcome = member.stopping().run_until_cancelled(member.propose(TickTime { elapsed })).await;
            if !matches!(outcome, Some(Ok(()))) {
                continue;
            }
        }
        since = Instant::now();
    }
}

/// Describes a hold, and names the fix.
pub(crate) fn describe(hold: Hold) -> String {
    match hold {
        Hold::Jumped { by, left } => format!(
            "the clocks jumped ahead by {}, or the cluster was down that long: deletions and expiries wait for {}. If the time is \
             right: lockstep operator time confirm",
            duration(by),
            duration(left)
        ),
        Hold::Ahead { by } => format!(
            "cluster time is {} ahead of the clocks: deletions and expiries wait. If the clocks are right: lockstep operator time reset",
            duration(by)
        ),
    }
}

fn duration(millis: u64) -> String {
    let in_unit = |unit: u64, name: &str| format!("{} {name}", (millis + unit / 2) / unit);
    match millis {
        _ if millis >= 2 * DAY_MILLIS => in_unit(DAY_MILLIS, "days"),
        _ if millis >= 2 * HOUR_MILLIS => in_unit(HOUR_MILLIS, "hours"),
        _ => in_unit(MINUTE_MILLIS, "minutes"),
    }
}

impl Member {
    /// This node's clock, the cluster's time, and why irreversible work waits.
    pub(crate) fn describe_time(&self) -> GetTimeResponse {
        let now = self.time();
        GetTimeResponse {
            clock: self.clock.now().as_millis(),
            cluster_time: now.max(self.node.local().applied_at()).as_millis(),
            hold: self.hold().map(describe).unwrap_or_default(),
        }
    }

    /// Confirms the clocks after a jump, or sets the cluster's time back to them.
    ///
    /// # Errors
    /// [`NodeError::Refused`] if the change does not fit the state of the time, or this node's clock is off.
    pub(crate) async fn change_time(&self, request: ChangeTimeRequest) -> Result<GetTimeResponse, NodeError> {
        let reject = |text: &str| Err(NodeError::Refused(text.to_owned()));
        // A read barrier, so that the checks below see current tables.
        drop(self.node.read().await.map_err(state_machine::ProposeError::from)?);
        if self.node.clock_off().is_some() {
            return reject("this node's clock differs from the leader's: set the clocks first");
        }

        let is_ahead =
            self.node.local().applied_at() > self.time().plus_millis(limits::CLOCK_DIFFERENCE_MAX.as_secs() * 1_000);
        match (request.change(), self.hold()) {
            (TimeChange::Confirm, Some(hold @ Hold::Ahead { .. })) => return reject(&describe(hold)),
            (TimeChange::Confirm, Some(Hold::Jumped { .. })) => self.propose(ConfirmTime {}).await?,
            (TimeChange::Confirm, None) => {}
            (TimeChange::Reset, _) if !is_ahead => return reject("cluster time is not ahead of the clocks"),
            (TimeChange::Reset, _) => {
                let run = shredding::run_under_way(&self.node.local());
                if run.is_some_and(|run| run.began_at > self.time().as_millis()) {
                    return reject("a shred run is under way: finish it with lockstep operator shred, and try again");
                }
                self.propose(ResetTime {}).await?;
            }
            (TimeChange::Unspecified, _) => return reject("the request names no change"),
        }

        // Another barrier, so that the response shows the change.
        drop(self.node.read().await.map_err(state_machine::ProposeError::from)?);
        Ok(self.describe_time())
    }
}
