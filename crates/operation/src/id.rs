//! Ids of new resources and of events.

use state_machine::Region;
use state_machine::event_log::EventRecord;
use uuid::Uuid;

/// A random UUID, version 4.
pub fn random_uuid() -> Uuid {
    uuid::Builder::from_random_bytes(crypto::random_bytes()).into_uuid()
}

/// The id of an event in a Region's event log. As on AWS, it is a UUID of version 4. Every node computes the same one.
pub fn event_id(region: &Region, position: u64, event: &EventRecord) -> String {
    if !event.id.is_empty() {
        return event.id.clone();
    }
    let hash = crypto::sha256(format!("{region} {position} {}", event.at).as_bytes());
    uuid::Builder::from_random_bytes(std::array::from_fn(|at| hash[at])).into_uuid().to_string()
}
