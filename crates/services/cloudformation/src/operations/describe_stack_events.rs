//! DescribeStackEvents: returns a page of a stack's events, the newest first. They never have the properties of resources.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_DescribeStackEvents.html>

use crate::draft::Event;
use crate::shown::{enum_number, non_empty};
use crate::{CloudFormation, StackError};
use operation::{Call, Conditions};
use proto::cloudformation::v1::{DescribeStackEventsRequest, DescribeStackEventsResponse, ResourceStatus, StackEvent};
use proto::timestamp;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<CloudFormation>,
    call: Call,
    request: DescribeStackEventsRequest,
) -> Result<DescribeStackEventsResponse, StackError> {
    let view = service.host.read().await?;
    let (_, draft) =
        service.lookup(&*view, &call, "cloudformation:DescribeStackEvents", request.stack_name(), Conditions::NONE)?;
    // The CDK matches this text.
    let draft = draft.ok_or_else(|| StackError::Invalid(format!("Stack [{}] does not exist", request.stack_name())))?;

    let (rows, next_token) = service.page(&*view, &draft.rows::<Event>(), request.next_token.as_deref())?;
    let shown = |(_, event): (String, Event)| StackEvent {
        stack_id: Some(draft.arn().to_string()),
        event_id: Some(event.id),
        stack_name: Some(draft.record.name.clone()),
        operation_id: non_empty(&event.operation_id),
        logical_resource_id: Some(event.logical_id),
        physical_resource_id: Some(event.physical_id),
        resource_type: Some(event.kind),
        timestamp: Some(timestamp(event.at)),
        resource_status: enum_number::<ResourceStatus>(&event.status),
        resource_status_reason: non_empty(&event.reason),
        client_request_token: non_empty(&event.token),
        ..StackEvent::default()
    };

    let stack_events = rows.iter().map(|row| draft.decrypt_row(row).map(shown)).collect::<Result<_, _>>()?;
    Ok(DescribeStackEventsResponse { stack_events, next_token })
}
