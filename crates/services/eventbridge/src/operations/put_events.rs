//! PutEvents: adds events of applications. Each entry has its own result.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutEvents.html>

use crate::limits::{DETAIL_TYPE_CHARS_MAX, ENTRIES_BYTES_MAX};
use crate::tables::state::{NewEvent, PutEventsCommand};
use crate::{EventBridge, EventsError, bus, tables};
use access::one;
use operation::{Call, Conditions};
use proto::events::v1::{PutEventsRequest, PutEventsRequestEntry, PutEventsResponse, PutEventsResultEntry};
use state_machine::event_log::EventRecord;
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The sources of the events that only Lockstep has. Like those that start with `aws.`, they are not for callers.
const RESERVED_SOURCES: [&str; 2] = ["lockstep.backup", "lockstep.kms"];

/// Why one entry of the request was rejected.
struct EntryError {
    code: &'static str,
    message: String,
}

impl EntryError {
    fn new(code: &'static str, message: impl Into<String>) -> Self {
        Self { code, message: message.into() }
    }
}

/// The values of the policy condition keys for the events of one bus.
#[derive(Default)]
struct ConditionValues {
    sources: Vec<String>,
    detail_types: Vec<String>,
}

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: PutEventsRequest,
) -> Result<PutEventsResponse, EventsError> {
    if request.endpoint_id.is_some() {
        return Err(EventsError::invalid("EndpointId is not supported."));
    }
    if request.entries.iter().map(size).sum::<usize>() > ENTRIES_BYTES_MAX {
        return Err(EventsError::invalid("Total size of the entries in the request is over the limit."));
    }

    let mut accepted = Vec::new();
    let mut results = Vec::new();
    for entry in request.entries {
        let (owner, bus) = bus::owner_and_name(&call, entry.event_bus_name.as_deref())?;
        let mut result = PutEventsResultEntry::default();
        match parse_entry(entry, &owner, bus) {
            Ok(event) => {
                result.event_id = Some(event.id.clone());
                accepted.push(event);
            }
            Err(error) => {
                result.error_code = Some(error.code.to_owned());
                result.error_message = Some(error.message);
            }
        }
        results.push(result);
    }

    let failed = results.iter().filter(|result| result.error_code.is_some()).count();
    events.put(&call, accepted).await?;
    let failed_entry_count = Some(i32::try_from(failed).expect("a request has few entries"));
    Ok(PutEventsResponse { failed_entry_count, entries: results })
}

impl EventBridge {
    /// Authorizes the events on each of their buses, and proposes them.
    async fn put(&self, call: &Call, accepted: Vec<NewEvent>) -> Result<(), EventsError> {
        let sender = &call.caller.account;
        let mut buses: BTreeMap<(AccountId, &str), ConditionValues> = BTreeMap::new();
        for event in &accepted {
            let values = buses.entry((event.owner(sender), event.bus.as_str())).or_default();
            values.sources.push(event.source.clone());
            values.detail_types.push(event.detail_type.clone());
        }
        // A call without a valid entry is still authorized, on the default bus.
        if accepted.is_empty() {
            buses.insert((sender.clone(), bus::DEFAULT), Default::default());
        }

        let decide = |view: &dyn View| {
            let mut permit = None;
            for ((owner, bus), ConditionValues { sources, detail_types }) in &buses {
                let conditions = |key: &str| match key {
                    "events:source" => Some(sources.clone()),
                    "events:detail-type" => Some(detail_types.clone()),
                    // True for events that a rule sends from another bus.
                    "events:eventBusInvocation" => one(false),
                    _ => None,
                };
                let permitted =
                    self.permitted_bus(view, call, "events:PutEvents", (owner, bus), Conditions::of(&conditions));
                let (_, bus_permit) = permitted
                    .map_err(|denied| bus::redact_for_caller(denied, call, &bus::arn(&call.region, owner, bus)))?;
                permit = Some(match permit {
                    Some(permit) => bus_permit.and(permit),
                    None => bus_permit,
                });
            }

            let account = call.caller.account.to_string();
            Ok((permit.expect("there is a bus"), PutEventsCommand { account, events: accepted.clone() }))
        };
        self.change(call, decide).await
    }
}

/// Returns the size of an entry by AWS's rules.
///
/// <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-putevent-size.html>
fn size(entry: &PutEventsRequestEntry) -> usize {
    let time = if entry.time.is_some() { 14 } else { 0 };
    let resources: usize = entry.resources.iter().map(String::len).sum();
    time + entry.source().len() + entry.detail_type().len() + entry.detail().len() + resources
}

/// Validates an entry for a bus of `owner`. Returns its event.
fn parse_entry(entry: PutEventsRequestEntry, owner: &AccountId, bus: String) -> Result<NewEvent, EntryError> {
    for (member, value) in [("Source", entry.source()), ("DetailType", entry.detail_type()), ("Detail", entry.detail())]
    {
        if value.is_empty() {
            let text = format!("Parameter {member} is not valid. Reason: {member} is a required argument.");
            return Err(EntryError::new("InvalidArgument", text));
        }
    }
    if entry.detail_type().chars().count() > DETAIL_TYPE_CHARS_MAX {
        let text = "Parameter DetailType is not valid. Reason: DetailType is too long.";
        return Err(EntryError::new("InvalidArgument", text));
    }
    if entry.source().starts_with("aws.") || RESERVED_SOURCES.contains(&entry.source()) {
        return Err(EntryError::new("NotAuthorizedForSourceException", "Not authorized for the source."));
    }

    // Routing expects every logged event to parse with event-pattern, which is stricter than serde_json.
    let is_object = proto::read_document(entry.detail().as_bytes()).is_ok_and(|detail| detail.is_object());
    if !is_object || event_pattern::Event::parse(&format!("{{\"detail\":{}}}", entry.detail())).is_err() {
        return Err(EntryError::new("MalformedDetail", "Detail is malformed."));
    }

    // With 0, the event gets the time of apply.
    let at = entry.time.map_or(0, |time| u64::try_from(time.seconds).unwrap_or_default() * 1_000);
    Ok(NewEvent {
        id: operation::random_uuid().to_string(),
        bus,
        at,
        source: entry.source.unwrap_or_default(),
        detail_type: entry.detail_type.unwrap_or_default(),
        resources: entry.resources,
        detail: entry.detail.unwrap_or_default(),
        owner: owner.to_string(),
        ..NewEvent::default()
    })
}

impl Command for PutEventsCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 7;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Message
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        // As at AWS, events for an unknown bus are accepted and dropped.
        let is_known = |event: &NewEvent| tables::bus(view, &event.owner(&account), &event.bus).is_some();
        let events = self.events.into_iter().filter(is_known);
        events.for_each(|event| writes.emit(event.into_record(at, &account)));
        Ok(writes.into())
    }
}

impl NewEvent {
    /// Returns the account of the event's bus.
    fn owner(&self, sender: &AccountId) -> AccountId {
        if self.owner.is_empty() { sender.clone() } else { self.owner.parse().expect("a bus has an account") }
    }

    /// Returns the event for the event log. `account` is that of the command.
    pub(crate) fn into_record(self, at: Timestamp, account: &AccountId) -> EventRecord {
        let owner = self.owner(account);
        let sender = if self.sender.is_empty() { account.to_string() } else { self.sender };
        // `logged_at`, `sender` and `bus` stay unset if they equal `at`, the owner and the default bus.
        EventRecord {
            format: 1,
            at: if self.at == 0 { at.as_millis() } else { self.at },
            logged_at: if self.at == 0 { 0 } else { at.as_millis() },
            sender: if owner.as_str() == sender { String::new() } else { sender },
            account: owner.to_string(),
            source: self.source,
            detail_type: self.detail_type,
            resources: self.resources,
            detail: self.detail,
            bus: if self.bus == bus::DEFAULT { String::new() } else { self.bus },
            id: self.id,
            from_bus: self.from_bus,
        }
    }
}
