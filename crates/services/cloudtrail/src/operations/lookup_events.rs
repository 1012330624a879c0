//! LookupEvents: the records of the caller's account from the last 90 days, the latest first.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/API_LookupEvents.html>. A call is found on the node that served it
//! at once, and on the others within a second.

use crate::{CloudTrail, CloudTrailError};
use audit_trail::{Attribute, FoundRecord, Hole, Query, describe_deletion};
use operation::{Call, Details, page};
use proto::cloudtrail::v1::{
    Event, LookupAttribute, LookupAttributeKey, LookupEventsRequest, LookupEventsResponse, Resource as EventResource,
};
use proto::{Enumeration as _, Timestamp};
use std::sync::Arc;

/// AWS's maximum and default.
const PAGE_MAX: usize = 50;
/// Older records may still be there, but AWS finds none.
const AGE_MAX_SECONDS: i64 = 90 * 24 * 3_600;
/// Proxies and gRPC clients limit the size of headers.
const NAMED_LOSSES_MAX: usize = 5;

pub(crate) async fn run(
    cloudtrail: Arc<CloudTrail>,
    call: Call,
    request: LookupEventsRequest,
) -> Result<LookupEventsResponse, CloudTrailError> {
    let host = &cloudtrail.host;
    let view = host.read().await?;
    cloudtrail.host.check_any(&*view, &call, "cloudtrail:LookupEvents")?;
    // Audit records have the time of the nodes' clocks, not the cluster's time, which can be ahead.
    let now = i64::try_from(call.received_at.as_secs()).unwrap_or(i64::MAX);
    drop(view);

    let query = query(&call, &request, now)?;

    // The filters are part of the token's scope, so a token only continues the same search.
    let filters = format!("{:?} {:?} {:?}", query.attribute, request.start_time, request.end_time);
    let scope = ["cloudtrail", "LookupEvents", call.caller.account.as_str(), &filters];
    let pages = host.pages(&scope);
    let from = pages.start(request.next_token.as_deref(), CloudTrailError::InvalidNextToken)?;
    let from =
        if from.is_empty() { None } else { Some(serde_json::from_slice(&from).map_err(CloudTrailError::internal)?) };

    if request.event_category.is_some() {
        return Ok(LookupEventsResponse::default()); // there are no Insights
    }

    let limit = page::limit(request.max_results, PAGE_MAX, PAGE_MAX);
    let page = cloudtrail.trails.search(query, from, limit).await.map_err(|cause| search_failed(&cause))?;
    let deletion = page.deleted_until.map(|until| describe_deletion(call.caller.account.as_str(), until));
    let losses: Vec<String> = deletion.into_iter().chain(page.losses).collect();
    if !losses.is_empty() {
        call.details.set(Details::AUDIT_LOSS, summarize(&losses));
    }

    let next = page.next.map(|next| serde_json::to_vec(&next)).transpose().map_err(CloudTrailError::internal)?;
    Ok(LookupEventsResponse { events: page.records.into_iter().map(event).collect(), next_token: pages.marker(next)? })
}

fn summarize(losses: &[String]) -> String {
    if losses.len() <= NAMED_LOSSES_MAX {
        return losses.join("; ");
    }
    format!("{}; and {} more", losses[..NAMED_LOSSES_MAX].join("; "), losses.len() - NAMED_LOSSES_MAX)
}

fn search_failed(cause: &std::io::Error) -> CloudTrailError {
    match Hole::of(cause) {
        Some(hole) => CloudTrailError::RecordsMissing(hole.search_failure()),
        None => CloudTrailError::internal(cause),
    }
}

/// Builds the search for a request. `now` is in seconds since the Unix epoch.
fn query(call: &Call, request: &LookupEventsRequest, now: i64) -> Result<Query, CloudTrailError> {
    let seconds = |time: &Option<Timestamp>| time.as_ref().map(|time| time.seconds);
    let start = seconds(&request.start_time);
    let end = seconds(&request.end_time);
    if start.zip(end).is_some_and(|(start, end)| start > end) {
        return Err(CloudTrailError::InvalidTimeRange);
    }

    let attribute = match request.lookup_attributes.as_slice() {
        [] => None,
        [one] => Some(attribute(one)?),
        _ => return Err(invalid("You can only specify one attribute to look up events.")),
    };

    let oldest = now - AGE_MAX_SECONDS;
    let times = (start.unwrap_or(oldest).max(oldest), end.unwrap_or(i64::MAX));
    Ok(Query { account: call.caller.account.to_string(), times, attribute, prefilter: None })
}

fn invalid(text: impl Into<String>) -> CloudTrailError {
    CloudTrailError::InvalidLookupAttributes(text.into())
}

fn attribute(asked: &LookupAttribute) -> Result<Attribute, CloudTrailError> {
    let value = asked.attribute_value.clone().unwrap_or_default();
    Ok(match asked.attribute_key() {
        LookupAttributeKey::EventId => Attribute::EventId(value),
        LookupAttributeKey::EventName => Attribute::EventName(value),
        LookupAttributeKey::ReadOnly => match value.as_str() {
            "true" => Attribute::ReadOnly(true),
            "false" => Attribute::ReadOnly(false),
            _ => return Err(invalid("The value of ReadOnly must be true or false.")),
        },
        LookupAttributeKey::Username => Attribute::Username(value),
        LookupAttributeKey::ResourceType => Attribute::ResourceType(value),
        LookupAttributeKey::ResourceName => Attribute::ResourceName(value),
        LookupAttributeKey::EventSource => Attribute::EventSource(value),
        LookupAttributeKey::AccessKeyId => Attribute::AccessKeyId(value),
        other @ LookupAttributeKey::Unspecified => {
            return Err(invalid(format!("{:?} is no attribute.", other.aws_name())));
        }
    })
}

fn event(record: FoundRecord) -> Event {
    let resource = |resource: audit_trail::FoundResource| EventResource {
        resource_type: Some(resource.kind),
        resource_name: Some(resource.arn),
    };
    Event {
        event_id: Some(record.event_id),
        event_name: Some(record.event_name),
        read_only: Some(record.read_only.to_string()),
        access_key_id: record.access_key_id,
        event_time: Some(Timestamp { seconds: record.event_time, nanos: 0 }),
        event_source: Some(record.event_source),
        username: record.username,
        resources: record.resources.into_iter().map(resource).collect(),
        cloud_trail_event: Some(record.json),
    }
}
