//! CreateTrail: creates a trail, which delivers the records of the account's calls to a bucket after StartLogging.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/API_CreateTrail.html>

use crate::limits::TRAILS_MAX;
use crate::settings::{aws_only, check_scope, parse_prefix, response, shown};
use crate::tables::state::{CreateTrailCommand, TrailReply};
use crate::tables::{self, FORMAT, TrailRecord};
use crate::{CloudTrail, CloudTrailError, trail_name};
use operation::{Call, Conditions, Resource, tag};
use proto::cloudtrail::v1::{CreateTrailRequest, CreateTrailResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudtrail: Arc<CloudTrail>,
    call: Call,
    request: CreateTrailRequest,
) -> Result<CreateTrailResponse, CloudTrailError> {
    let name = trail_name::parse(request.name.as_deref().unwrap_or_default())?;
    let tags = tag::parse(request.tags_list)?;
    let trail = TrailRecord {
        format: FORMAT,
        name,
        bucket: request.s3_bucket_name.clone().unwrap_or_default(),
        key_prefix: parse_prefix(request.s3_key_prefix.as_deref().unwrap_or_default(), &call.caller.account)?,
        has_global_events: request.include_global_service_events.unwrap_or(true),
        is_multi_region: request.is_multi_region_trail.unwrap_or_default(),
        is_validated: request.enable_log_file_validation.unwrap_or_default(),
        tags,
        aws_only: aws_only!(request).accepted(cloudtrail.host.is_dev())?,
        ..TrailRecord::default()
    };
    check_scope(request.is_organization_trail)?;

    let arn = trail_name::arn(&call, &trail.name);
    let decide = |view: &dyn View| {
        let actions = ["cloudtrail:CreateTrail", "cloudtrail:AddTags"];
        let resource = Resource::untagged(&arn);
        let permit = cloudtrail.host.permit_new(view, &call, actions, resource, &trail.tags, Conditions::NONE)?;
        cloudtrail.check_bucket(&trail.bucket, &call.caller.account)?;
        let aws_only = trail.aws_only.clone().map(|settings| settings.with_key_arn(view, &call));
        let trail = Some(TrailRecord { aws_only, tags: call.with_stack_tags(&trail.tags), ..trail.clone() });
        Ok((permit, CreateTrailCommand { account: call.caller.account.to_string(), trail }))
    };
    let created = cloudtrail.change(&call, decide).await?.trail.expect("the reply has the trail");
    Ok(response!(CreateTrailResponse, shown(&call, created)))
}

/// Rejects a multi-Region trail that excludes global service events.
pub(crate) fn check(trail: &TrailRecord) -> Result<(), CloudTrailError> {
    if trail.is_multi_region && !trail.has_global_events { Err(CloudTrailError::NoGlobalEvents) } else { Ok(()) }
}

impl Command for CreateTrailCommand {
    const KIND: u32 = kind::CLOUDTRAIL;
    type Reply = TrailReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<TrailReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let trail = self.trail.expect("a command has its trail");
        check(&trail)?;

        let trails = tables::trails(view, &account);
        if trails.iter().any(|other| other.name == trail.name) {
            return Err(CloudTrailError::TrailExists { name: trail.name, account: self.account }.into());
        }
        if trails.len() >= TRAILS_MAX {
            return Err(CloudTrailError::TooManyTrails { account: self.account, limit: TRAILS_MAX }.into());
        }

        let mut writes = Writes::new();
        writes.put_message(tables::trail_row(&account, &trail.name), &trail);
        Ok(Applied { writes, reply: TrailReply { trail: Some(trail) } })
    }
}
