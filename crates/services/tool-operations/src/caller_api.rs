//! The calls that a node makes for the caller of a job, such as ImportValues. Each is authorized, limited and recorded as that caller's own.

use crate::limits::{IMPORT_READ_BYTES_MAX, IMPORT_THROTTLED_PAUSE};
use crate::runtime::{Gateway, Runtime};
use api::{Api, CallError, Condition, Request};
use operation::{Call, Details, Fault, FaultKind, Precondition};
use serde_json::Value;
use state_machine::{Attempt, RequestId, Unavailable};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

const THROTTLING: &str = "ThrottlingException";

/// The API for the duration of one outer call.
pub(crate) struct CallerApi {
    runtime: Arc<dyn Runtime>,
    gateway: Arc<dyn Gateway>,
    outer: Call,
    operation: OuterOperation,
    /// No call starts after it. On the clock of [`Runtime::elapsed`].
    deadline: Duration,
    usage: Mutex<Usage>,
}

/// The operation of an outer call.
pub(crate) struct OuterOperation {
    pub name: &'static str,
    /// The services that it may call. The gateway has checked a bearer token only for these.
    pub services: &'static [&'static str],
}

#[derive(Default)]
struct Usage {
    response_bytes: usize,
    /// The kind of each code that a call has failed with.
    kinds: BTreeMap<&'static str, FaultKind>,
}

impl CallerApi {
    /// Fails while the node has no gateway.
    pub(crate) fn new(
        runtime: Arc<dyn Runtime>,
        outer: Call,
        operation: OuterOperation,
        deadline: Duration,
    ) -> Result<Self, Unavailable> {
        let gateway = runtime.gateway().ok_or(Unavailable::NotReady)?;
        Ok(Self { runtime, gateway, outer, operation, deadline, usage: Mutex::default() })
    }

    /// Returns the outer call's error for that of an inner one.
    pub(crate) fn fault(&self, cause: &CallError, message: String) -> Fault {
        let CallError::Refused { code, .. } = cause else { return Fault { message, ..Unavailable::Unknown.into() } };
        match self.usage().kinds.get_key_value(code.as_str()) {
            // Clients would retry a throttled call, which starts over and ends at the same point.
            Some((&THROTTLING, _)) => Fault::new(FaultKind::Exhausted, "LimitExceededException", message),
            Some((code, kind)) => Fault::new(*kind, code, message),
            // Any other code is from a result of GetValues.
            None if cause.is("AccessDenied") => Fault::new(FaultKind::Denied, "AccessDeniedException", message),
            None => Fault::new(FaultKind::State, "InvalidRequestException", message),
        }
    }

    async fn call_until_deadline(&self, request: Request<'_>) -> Result<Value, Fault> {
        let OuterOperation { name: operation, services } = self.operation;
        if !services.contains(&request.service) {
            let message = format!("{operation} makes no calls to {}.", request.service);
            return Err(Fault::new(FaultKind::Denied, "AccessDeniedException", message));
        }

        while self.runtime.elapsed() < self.deadline {
            if self.usage().response_bytes > IMPORT_READ_BYTES_MAX {
                return Err(too_large(operation));
            }

            let body = request.body.to_string().into_bytes();
            let call = self.inner_call(request);
            let details = call.details.clone();
            let response = self.gateway.call(call, request.service, request.operation, body).await;
            match response.ok_or(Unavailable::NotReady)? {
                Err(fault) if fault.code == THROTTLING => self.runtime.pause(IMPORT_THROTTLED_PAUSE).await,
                Err(fault) => return Err(fault),
                Ok(response) => {
                    self.usage().response_bytes += response.len();
                    return Ok(members_of(&response, &details));
                }
            }
        }
        Err(Fault::new(FaultKind::Exhausted, THROTTLING, format!("The time for one call of {operation} is used up.")))
    }

    fn inner_call(&self, request: Request<'_>) -> Call {
        Call {
            event_id: operation::call_uuid(),
            attempt: Attempt { id: inner_id(self.outer.attempt.id, request), ..self.outer.attempt },
            precondition: request.condition.map(|condition| Arc::new(Precondition::new(&condition.token()))),
            received_at: self.runtime.now(),
            details: Details::default(),
            ..self.outer.clone()
        }
    }

    fn usage(&self) -> MutexGuard<'_, Usage> {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[async_trait::async_trait]
impl Api for CallerApi {
    async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
        self.call_until_deadline(request).await.map_err(|Fault { code, message, kind }| {
            self.usage().kinds.insert(code, kind);
            match kind {
                FaultKind::Unavailable | FaultKind::Internal => CallError::NoAnswer(message),
                _ => CallError::Refused { code: code.to_owned(), message },
            }
        })
    }

    fn region(&self) -> &str {
        self.outer.region.as_str()
    }
}

/// Returns a response as the client does, which attaches the warning of lost records from a header.
fn members_of(response: &[u8], details: &Details) -> Value {
    let mut members: Value = serde_json::from_slice(response).expect("a response is JSON");
    if let Some((_, loss)) = details.values().iter().find(|(name, _)| *name == Details::AUDIT_LOSS) {
        api::audit_loss::attach(&mut members, loss);
    }
    members
}

fn too_large(operation: &str) -> Fault {
    let message = format!("{operation} reads up to {} MiB. Use the lockstep command.", IMPORT_READ_BYTES_MAX >> 20);
    Fault::new(FaultKind::Exhausted, "LimitExceededException", message)
}

/// The same write of a retry gets the same id, so it takes effect once. A counter would not do: a retry can make other writes, and
/// would get the response of the one that had their number.
fn inner_id(outer: RequestId, request: Request<'_>) -> RequestId {
    let mut body = request.body.clone();
    remove_request_tokens(&mut body);
    // The retry may reach a node of another version, which can write the members in another order.
    body.sort_all_objects();
    let condition = request.condition.map(Condition::token);
    let input = serde_json::json!([outer.0, request.service, request.operation, condition, body]);

    let mut id = [0; 16];
    id.copy_from_slice(&crypto::sha256(input.to_string().as_bytes())[..16]);
    RequestId(id)
}

/// Each attempt generates its own.
fn remove_request_tokens(value: &mut Value) {
    match value {
        Value::Object(members) => {
            members.shift_remove("ClientRequestToken");
            members.values_mut().for_each(remove_request_tokens);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_request_tokens),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_response_tells_of_lost_audit_records() {
        let details = Details::default();
        assert_eq!(members_of(b"{}", &details), json!({}));

        details.set(Details::AUDIT_LOSS, "a hole".to_owned());
        assert_eq!(members_of(b"{}", &details), json!({"AuditLoss": "a hole"}));
    }

    #[test]
    fn the_order_of_members_does_not_change_the_id() {
        let id = |body: Value| inner_id(RequestId([1; 16]), Request::new("lockstep", "WriteValues", &body));
        assert_eq!(id(json!({"A": [{"C": 1, "D": 2}], "B": 3})), id(json!({"B": 3, "A": [{"D": 2, "C": 1}]})));
    }

    #[test]
    fn only_the_same_write_of_a_retry_has_the_same_id() {
        let id = |outer: u8, name: &str, token: &str| {
            let body = json!({"Writes": [{"CreateSecret": {"Name": name, "ClientRequestToken": token}}]});
            inner_id(RequestId([outer; 16]), Request::new("lockstep", "WriteValues", &body))
        };
        assert_eq!(id(1, "a", "first"), id(1, "a", "second"));
        assert_ne!(id(1, "a", "first"), id(1, "b", "first"));
        assert_ne!(id(1, "a", "first"), id(2, "a", "first"));
    }
}
