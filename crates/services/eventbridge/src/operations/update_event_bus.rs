//! UpdateEventBus: changes the description of a bus. It stays if the request has none.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_UpdateEventBus.html>

use crate::operations::list_event_buses::shown;
use crate::tables::BusRecord;
use crate::tables::state::UpdateBusCommand;
use crate::{EventBridge, EventsError, bus, tables};
use operation::{Call, Conditions};
use prost::Message as _;
use proto::events::v1::{EventBus, UpdateEventBusRequest, UpdateEventBusResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: UpdateEventBusRequest,
) -> Result<UpdateEventBusResponse, EventsError> {
    let UpdateEventBusRequest { name, description, kms_key_identifier, dead_letter_config, log_config } = request;
    let name = name.unwrap_or_else(|| bus::DEFAULT.to_owned());
    let aws_only = bus::aws_only_settings(events.host.is_dev(), kms_key_identifier, dead_letter_config, log_config)?;

    let decide = |view: &dyn View| {
        let bus = (&call.caller.account, name.as_str());
        let (_, permit) = events.permitted_bus(view, &call, "events:UpdateEventBus", bus, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        let name = name.clone();
        let description = description.clone();
        Ok((permit, UpdateBusCommand { account, name, description, aws_only: aws_only.encode_to_vec() }))
    };
    let record = events.change(&call, decide).await?;

    let EventBus { name, arn, description, .. } = shown(&call, record);
    Ok(UpdateEventBusResponse {
        arn,
        name,
        kms_key_identifier: aws_only.kms_key_identifier,
        description,
        dead_letter_config: aws_only.dead_letter_config,
        log_config: aws_only.log_config,
    })
}

impl Command for UpdateBusCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 13;
    type Reply = BusRecord;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<BusRecord>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut record = bus::existing(view, &account, &self.name)?;
        record.description = self.description.unwrap_or(record.description);
        record.aws_only = self.aws_only;
        record.changed_at = at.as_millis();

        let mut writes = Writes::new();
        tables::put_bus(&mut writes, &account, &record);
        Ok(Applied { writes, reply: record })
    }
}
