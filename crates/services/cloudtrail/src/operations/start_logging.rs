//! StartLogging: starts the delivery of records of later calls.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/API_StartLogging.html>

use crate::limits::PERIODS_MAX;
use crate::service::no_trail;
use crate::tables::state::SetLoggingCommand;
use crate::tables::{self, Period};
use crate::{CloudTrail, CloudTrailError, trail_name};
use operation::Call;
use proto::cloudtrail::v1::{StartLoggingRequest, StartLoggingResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, cluster, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudtrail: Arc<CloudTrail>,
    call: Call,
    request: StartLoggingRequest,
) -> Result<StartLoggingResponse, CloudTrailError> {
    set(&cloudtrail, &call, "cloudtrail:StartLogging", request.name.as_deref(), true).await?;
    Ok(StartLoggingResponse {})
}

/// Turns a trail on or off.
pub(crate) async fn set(
    cloudtrail: &CloudTrail,
    call: &Call,
    action: &'static str,
    name: Option<&str>,
    is_on: bool,
) -> Result<(), CloudTrailError> {
    let arn = trail_name::resolve(call, name)?;
    let decide = |view: &dyn View| {
        let (trail, permit) = cloudtrail.find(view, call, action, &arn)?;
        Ok((permit, SetLoggingCommand { account: call.caller.account.to_string(), name: trail.name, is_on }))
    };
    cloudtrail.change(call, decide).await
}

impl Command for SetLoggingCommand {
    const KIND: u32 = kind::CLOUDTRAIL + 3;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(!self.is_on)
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut trail = tables::trail(view, &account, &self.name).ok_or_else(|| no_trail(&self.name, &self.account))?;
        let mut writes = Writes::new();
        if trail.is_on() == self.is_on {
            return Ok(writes.into());
        }

        // Periods are compared with the times of audit records, which come from the nodes' clocks. The cluster's time
        // can be ahead of those.
        let clock_seconds = Timestamp::from_millis(at.as_millis().saturating_sub(cluster::ahead(view))).as_secs();
        if self.is_on {
            trail.started_at = at.as_millis();
            // `to` is 0 while the period is open.
            trail.periods.push(Period { from: clock_seconds, to: 0 });
            let excess = trail.periods.len().saturating_sub(PERIODS_MAX);
            trail.periods.drain(..excess);
        } else {
            trail.stopped_at = at.as_millis();
            trail.periods.last_mut().expect("it is on").to = clock_seconds;
        }

        writes.put_message(tables::trail_row(&account, &trail.name), &trail);
        Ok(writes.into())
    }
}
