//! CreateEventBus: creates a bus for events of the account's own applications.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_CreateEventBus.html>

use crate::limits::BUSES_MAX;
use crate::tables::state::CreateBusCommand;
use crate::tables::{BusRecord, FORMAT};
use crate::{EventBridge, EventsError, bus, tables, tags};
use operation::{Call, Conditions, tag};
use prost::Message as _;
use proto::events::v1::{CreateEventBusRequest, CreateEventBusResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: CreateEventBusRequest,
) -> Result<CreateEventBusResponse, EventsError> {
    if request.event_source_name.is_some() {
        return Err(EventsError::invalid("EventSourceName is not supported."));
    }
    let CreateEventBusRequest { name, description, tags, kms_key_identifier, dead_letter_config, log_config, .. } =
        request;
    let aws_only = bus::aws_only_settings(events.host.is_dev(), kms_key_identifier, dead_letter_config, log_config)?;

    let name = name.unwrap_or_default();
    if name.starts_with("aws.") {
        return Err(EventsError::invalid("EventBus name starting with 'aws.' is not valid."));
    }
    if name.contains('/') {
        return Err(EventsError::invalid("Event bus name must not contain '/'."));
    }

    let tags = tag::parse(tags)?;
    let record = BusRecord {
        format: FORMAT,
        name: name.clone(),
        description: description.clone().unwrap_or_default(),
        tags: call.with_stack_tags(&tags),
        aws_only: aws_only.encode_to_vec(),
        ..BusRecord::default()
    };

    let decide = |view: &dyn View| {
        let conditions = |key: &str| tag::condition(&tags, key);
        let bus = (&call.caller.account, name.as_str());
        let permit = |action| Ok(events.permitted_bus(view, &call, action, bus, Conditions::of(&conditions))?.1);
        let permit = tags::permit_new("events:CreateEventBus", &tags, permit)?;
        Ok((permit, CreateBusCommand { account: call.caller.account.to_string(), bus: Some(record.clone()) }))
    };
    events.change(&call, decide).await?;

    let event_bus_arn = Some(bus::arn(&call.region, &call.caller.account, &name).to_string());
    Ok(CreateEventBusResponse { event_bus_arn, description, ..aws_only })
}

impl Command for CreateBusCommand {
    const KIND: u32 = kind::EVENTBRIDGE;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut record = self.bus.expect("a command has its bus");
        if tables::bus(view, &account, &record.name).is_some() {
            return Err(EventsError::BusExists { name: record.name }.into());
        }
        // The list includes the default bus, which does not count towards the limit. Hence `>` and not `>=`.
        if tables::buses(view, &account).len() > BUSES_MAX {
            return Err(EventsError::Limit.into());
        }

        record.created_at = at.as_millis();
        record.changed_at = at.as_millis();
        let mut writes = Writes::new();
        tables::put_bus(&mut writes, &account, &record);
        Ok(writes.into())
    }
}
