//! DescribeEventBus: returns a bus, by default the default bus.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_DescribeEventBus.html>

use crate::operations::list_event_buses::shown;
use crate::{EventBridge, EventsError, bus};
use operation::{Call, Conditions};
use prost::Message as _;
use proto::events::v1::{CreateEventBusResponse, DescribeEventBusRequest, DescribeEventBusResponse, EventBus};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: DescribeEventBusRequest,
) -> Result<DescribeEventBusResponse, EventsError> {
    let name = bus::name(&call, request.name.as_deref())?;
    let view = events.host.read().await?;
    let bus = (&call.caller.account, name.as_str());
    let (found, _) = events.permitted_bus(&*view, &call, "events:DescribeEventBus", bus, Conditions::NONE)?;
    let record = found.ok_or(EventsError::UnknownBus { name })?;

    // A development cluster stores the settings of unsupported features as an encoded `CreateEventBusResponse`.
    let aws_only = CreateEventBusResponse::decode(record.aws_only.as_slice()).expect("a bus has sound settings");
    let policy = events.shown_policy(&*view, &call, &record);
    let EventBus { name, arn, description, creation_time, last_modified_time, .. } = shown(&call, record);
    Ok(DescribeEventBusResponse {
        name,
        arn,
        description,
        kms_key_identifier: aws_only.kms_key_identifier,
        dead_letter_config: aws_only.dead_letter_config,
        log_config: aws_only.log_config,
        policy,
        creation_time,
        last_modified_time,
        ..DescribeEventBusResponse::default()
    })
}
