//! Watch: the changes of parameters below a path. AWS has no such operation. The call returns the first message of a stream, and
//! [`operation::watch`] says how it continues.

use crate::change_event::{DETAIL_TYPE, SOURCE};
use crate::path::ParameterPath;
use crate::{Ssm, SsmError};
use operation::watch::{Change, Progress, Reach, Source, Subscription, Topic, Watcher};
use operation::{Call, Fault, Service};
use prost::Message as _;
use proto::watch::v1::{ParameterChange, WatchRequest, WatchResponse};
use serde_json::Value;
use state_machine::event_log::EventRecord;
use state_machine::{Timestamp, View};
use std::sync::Arc;

pub(crate) async fn run(ssm: Arc<Ssm>, call: Call, request: WatchRequest) -> Result<WatchResponse, SsmError> {
    let watcher = PathWatcher::new(ssm.clone(), &request)?;
    let view = ssm.host.read().await?;
    watcher.authorize(&*view, &call)?;

    let from = request.from_position.map(i64::cast_unsigned);
    let progress = Progress::first(&*ssm, &*view, &call, &watcher.topics(&call), from);
    let progress = progress.ok_or_else(|| position_lost(from.unwrap_or_default()))?;
    Ok(watcher.response(&call, &progress))
}

impl Source for Ssm {
    fn service(&self) -> &'static str {
        <Self as Service>::NAME
    }

    fn change(&self, position: u64, event: &EventRecord) -> Option<Change> {
        change(position, event)
    }

    fn subscribe(self: Arc<Self>, call: &Call, request: &[u8], response: &[u8]) -> Result<Option<Subscription>, Fault> {
        let request = WatchRequest::decode(request).map_err(|cause| Fault::validation(cause.to_string()))?;
        let response = WatchResponse::decode(response).expect("the operation's own response");
        let watcher = PathWatcher::new(self, &request)?;
        let position = Some(response.position().cast_unsigned());
        Ok(Some(Subscription { topics: watcher.topics(call), position, watcher: Box::new(watcher) }))
    }
}

struct PathWatcher {
    ssm: Arc<Ssm>,
    path: ParameterPath,
    recursive: bool,
}

impl PathWatcher {
    fn new(ssm: Arc<Ssm>, request: &WatchRequest) -> Result<Self, SsmError> {
        Ok(Self { ssm, path: ParameterPath::parse(request.path())?, recursive: request.recursive() })
    }

    fn authorize(&self, view: &dyn View, call: &Call) -> Result<(), SsmError> {
        // A watch returns names, and no values.
        self.ssm.check_path(view, call, &self.path, self.recursive, &[])
    }

    fn topics(&self, call: &Call) -> Vec<Topic> {
        let reach = if self.recursive { Reach::Prefix } else { Reach::Children };
        let topic = |name: &str| Topic { account: call.caller.account.clone(), reach, name: name.to_owned() };
        match self.path.as_str() {
            // A name of one level may lack its leading slash.
            "/" => vec![topic("/"), topic("")],
            path => vec![topic(path)],
        }
    }

    fn response(&self, call: &Call, progress: &Progress) -> WatchResponse {
        let own = progress.changes.iter().filter(|change| change.account == call.caller.account.as_str());
        let below = own.filter(|change| self.path.has_below(&change.name, self.recursive));
        let changes = below.map(|change| ParameterChange {
            name: Some(change.name.clone()),
            operation: Some(change.operation.clone()),
            time: Some(proto::timestamp(change.at.as_millis())),
            position: Some(change.position.cast_signed()),
        });
        WatchResponse { position: Some(progress.position.cast_signed()), changes: changes.collect() }
    }
}

impl Watcher for PathWatcher {
    fn message(&mut self, view: &dyn View, call: &Call, progress: &Progress) -> Result<Option<Vec<u8>>, Fault> {
        self.authorize(view, call)?;
        let response = self.response(call, progress);
        let is_due = progress.is_heartbeat || !response.changes.is_empty();
        Ok(is_due.then(|| response.encode_to_vec()))
    }

    fn position_lost(&self, position: u64) -> Fault {
        position_lost(position).into()
    }
}

fn position_lost(position: u64) -> SsmError {
    SsmError::validation(format!(
        "The changes behind position {position} are not kept any longer. Read the parameters, and watch without a position."
    ))
}

/// The change in an event; `None` for other events.
fn change(position: u64, event: &EventRecord) -> Option<Change> {
    // Applications can send events with the same detail type, but not with this source.
    if event.source != SOURCE || event.detail_type != DETAIL_TYPE || event.is_forwarded() {
        return None;
    }

    let detail: Value = serde_json::from_str(&event.detail).expect("the detail of an event is JSON");
    // A change that failed.
    if detail.get("exception").is_some() {
        return None;
    }

    Some(Change {
        position,
        at: Timestamp::from_millis(event.at),
        account: event.account.clone(),
        name: detail["name"].as_str()?.to_owned(),
        arn: None,
        operation: detail["operation"].as_str()?.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestSsm;
    use proto::ssm::v1::ParameterType;

    /// A short form of the response after a position.
    fn watched(test: &TestSsm, path: &str, recursive: bool, from_position: Option<i64>) -> (i64, Vec<String>) {
        let request = WatchRequest { path: Some(path.to_owned()), recursive: Some(recursive), from_position };
        let call = Call { received_at: test.now(), ..test.call(testkit::ACCOUNT) };
        let response = test.run_as(&call, run, request).expect("a response");
        let changes = response.changes.iter().map(|change| format!("{} {}", change.operation(), change.name()));
        (response.position(), changes.collect())
    }

    #[test]
    fn changes_below_the_path_come_in_order_behind_a_position() {
        let test = TestSsm::new();
        test.put("/app/old", ParameterType::String, "v");
        let (begin, none) = watched(&test, "/app", true, None);
        assert_eq!(none, [""; 0]);
        for name in ["/app/a", "/other", "/app/deep/b", "/application", "/app/a"] {
            test.put(name, ParameterType::String, "v");
        }
        let (end, all) = watched(&test, "/app", true, Some(begin));
        assert_eq!(all, ["Create /app/a", "Create /app/deep/b", "Update /app/a"]);
        assert_eq!(watched(&test, "/app/", false, Some(begin)).1, ["Create /app/a", "Update /app/a"]);
        assert_eq!(watched(&test, "/", false, Some(begin)).1, ["Create /other", "Create /application"]);
        assert_eq!(watched(&test, "/app", true, Some(end)), (end, vec![]));

        let beyond = WatchRequest { path: Some("/app".to_owned()), recursive: None, from_position: Some(end + 5) };
        assert_eq!(test.run(run, beyond).expect_err("it would skip five events").code, "ValidationException");
    }

    #[test]
    fn the_first_message_has_no_change_that_is_newer_than_its_authorization() {
        let test = TestSsm::new();
        let arrival = test.now();
        test.put("/app/early", ParameterType::String, "v");
        test.set_time(arrival.plus_millis(1));
        test.put("/app/late", ParameterType::String, "v");

        test.set_time(arrival);
        let (position, changes) = watched(&test, "/app", true, Some(0));
        assert_eq!(changes, ["Create /app/early"]);
        test.set_time(arrival.plus_millis(1));
        assert_eq!(watched(&test, "/app", true, Some(position)).1, ["Create /app/late"]);
    }

    #[test]
    fn an_event_of_an_application_is_no_change() {
        let arn = "arn:aws:ssm:us-east-1:111122223333:parameter/a".parse().expect("an ARN");
        let detail = r#"{"name": "/a", "operation": "Create"}"#;
        let event = |source| EventRecord::new(Timestamp::default(), source, DETAIL_TYPE, &arn, detail.to_owned());
        assert!(change(1, &event(SOURCE)).is_some() && change(1, &event("shop")).is_none());
    }

    #[test]
    fn it_needs_the_permission_to_read_the_path() {
        let test = TestSsm::new();
        let request =
            |from_position| WatchRequest { path: Some("/app".to_owned()), recursive: Some(true), from_position };
        let asked = test.asked(&["ssm:Recursive"], || {
            test.run(run, request(None)).expect("a response");
            test.run(run, request(Some(0))).expect("a response");
        });
        let question = "ssm:GetParametersByPath arn:aws:ssm:us-east-1:111122223333:parameter/app ssm:Recursive=true";
        assert_eq!(asked, [question; 2]);
    }
}
