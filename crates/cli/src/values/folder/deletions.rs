//! Searches the cluster's event log for deletions below a path. A deleted parameter leaves no other trace that its readers can see.
//!
//! The log is read by Watch, which needs the permission for GetParametersByPath.

use client::Client;
use proto::watch::v1::ParameterChange;
use std::time::Duration;
use tonic::{Code, Status};

/// How many events a Region keeps at most, of all accounts and services.
const EVENTS_MAX: i64 = 100_000;

/// A stream without further changes reports the end of the log only with its next heartbeat, after up to five seconds.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(20);

/// Returns the name of a parameter below `path` that was deleted after this time, in milliseconds since the Unix epoch.
///
/// # Errors
/// If the caller may not watch the path, or no node serves the stream.
pub(super) async fn find_after(client: &Client, path: &str, time_ms: i64) -> Result<Option<String>, Status> {
    let searched = tokio::time::timeout(SEARCH_TIMEOUT, search(client, path, time_ms)).await;
    searched.unwrap_or_else(|_| Err(Status::deadline_exceeded("timed out")))
}

async fn search(client: &Client, path: &str, time_ms: i64) -> Result<Option<String>, Status> {
    let mut newest = client.watch(path, None);
    newest.begin().await?;
    let end = newest.position().expect("a watch that has begun has a position");
    drop(newest);

    // No operation returns the oldest position that is kept, so the range is halved until the cluster accepts its start.
    let mut events = end.min(EVENTS_MAX);
    let mut watch = client.watch(path, Some(end - events));
    loop {
        match watch.next_up_to(end).await {
            Ok(Some(change)) if is_deletion_after(&change, time_ms) => return Ok(change.name),
            Ok(Some(_)) => {}
            Ok(None) => return Ok(None),
            Err(status) if status.code() == Code::InvalidArgument && events > 1 => {
                events /= 2;
                watch = client.watch(path, Some(end - events));
            }
            Err(status) => return Err(status),
        }
    }
}

/// A deletion at the very time of a change is a part of that change.
fn is_deletion_after(change: &ParameterChange, time_ms: i64) -> bool {
    let changed_at_ms = change.time.map(|time| time.seconds * 1_000 + i64::from(time.nanos / 1_000_000));
    change.operation() == "Delete" && changed_at_ms > Some(time_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_later_deletion_counts() {
        let rows =
            [("Delete", 1_501, true), ("Delete", 1_500, false), ("Delete", 999, false), ("Update", 2_000, false)];
        for (operation, at_ms, counts) in rows {
            let time = Some(proto::timestamp(at_ms));
            let change = ParameterChange { operation: Some(operation.to_owned()), time, ..ParameterChange::default() };
            assert_eq!(is_deletion_after(&change, 1_500), counts, "{operation} at {at_ms}");
        }
    }
}
