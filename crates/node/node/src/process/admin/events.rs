//! Reads the event log for the operator.

use crate::base::limits;
use crate::base::messages::v1::{FollowEventsRequest, FollowEventsResponse, ListUndeliveredEventsResponse};
use crate::state::member::Member;
use futures::stream::{self, Stream};
use serde_json::json;
use state_machine::delivery::{self, UndeliveredRecord};
use state_machine::event_log::{self, EventRecord};
use state_machine::{Partition, Replica as _, cluster};
use std::collections::VecDeque;
use std::sync::Arc;
use tonic::Status;

/// Streams the applied events after the request's position. Ends at the last one, or waits there for more.
pub(super) fn follow(
    member: Arc<Member>,
    request: &FollowEventsRequest,
) -> impl Stream<Item = Result<FollowEventsResponse, Status>> + Send + 'static {
    let FollowEventsRequest { after, waits, all_positions } = *request;
    stream::unfold((after, VecDeque::new()), move |(mut after, mut ready)| {
        let member = member.clone();
        async move {
            loop {
                if let Some(event) = ready.pop_front() {
                    return Some((Ok(event), (after, ready)));
                }

                let events = read(&member, after);
                let last = events.last().map(|event| event.position);
                ready.extend(events.into_iter().filter(|event| all_positions || !event.is_placeholder));
                match last {
                    Some(last) => after = last,
                    None if waits => tokio::time::sleep(limits::EVENTS_INTERVAL).await,
                    None => return None,
                }
            }
        }
    })
}

/// The events that targets did not get.
pub(super) fn undelivered(
    member: Arc<Member>,
) -> impl Stream<Item = Result<ListUndeliveredEventsResponse, Status>> + Send + 'static {
    let rows = delivery::undelivered_rows(&*member.node.local()).into_iter();
    let documents = rows.filter_map(move |row| state_machine::get_message(&*member.node.local(), &row).map(document));
    stream::iter(documents.map(|document| Ok(ListUndeliveredEventsResponse { document })))
}

/// Returns an undelivered event as JSON, with AWS's names for the attributes of dead letters.
fn document(record: UndeliveredRecord) -> String {
    let event = proto::read_document(record.event.as_bytes()).unwrap_or_default();
    let mut document = json!({
        "time": jiff::Timestamp::from_millisecond(record.given_up_at.cast_signed()).unwrap_or_default().to_string(),
        "RETRY_ATTEMPTS": record.attempts.saturating_sub(1),
        "ERROR_MESSAGE": record.cause,
        "event": event,
    });
    for (name, value) in record.receiver {
        document[&name] = if name == "ENDPOINT" { sns::without_password(&value) } else { value }.into();
    }
    document.to_string()
}

/// Returns the next events, with placeholders for the records that are on no bus.
fn read(member: &Member, after: u64) -> Vec<FollowEventsResponse> {
    let view = member.node.local();
    let region = cluster::region(&*view);
    let public = |(position, event): (u64, EventRecord)| {
        if !event.is_on_bus() {
            return FollowEventsResponse { position, is_placeholder: true, ..FollowEventsResponse::default() };
        }

        let id = operation::event_id(&region, position, &event);
        let name = if event.bus.is_empty() { "default" } else { event.bus.as_str() };
        let bus = format!("arn:{}:events:{region}:{}:event-bus/{name}", Partition::of(&region), event.account);
        let account = event.origin().to_owned();
        let region = event.region(&region).to_owned();
        let EventRecord { at, source, detail_type, resources, detail, .. } = event;
        FollowEventsResponse {
            position,
            at,
            account,
            region,
            source,
            detail_type,
            resources,
            detail,
            id,
            bus,
            is_placeholder: false,
        }
    };
    event_log::read(&*view, after, limits::EVENTS_AT_A_TIME).into_iter().map(public).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undelivered_message_does_not_show_the_password_of_its_endpoint() {
        let receiver = [("ENDPOINT".to_owned(), "https://ann:hunter2@a.example/".to_owned())].into();
        let shown = document(UndeliveredRecord { receiver, ..UndeliveredRecord::default() });
        assert!(shown.contains(r#""ENDPOINT":"https://ann:****@a.example/""#), "{shown}");
    }
}
