//! One typed call. Only the outermost step is generic, so that an operation costs little compile time.

use crate::{Api, CallError, Condition, Request};
use proto::model::Message;
use proto::{Encoded, Model, Operation};
use serde_json::Value;

/// Calls an operation. The server validates the request. See [`encode`] and [`decode`] for what the messages can hold.
///
/// # Errors
/// [`CallError`]
pub async fn call<R: Operation>(api: &dyn Api, request: &R) -> Result<R::Output, CallError> {
    call_if(api, request, None).await
}

/// Like [`call`], for a write that takes effect only if `condition` holds when the cluster applies it.
///
/// # Errors
/// [`CallError`]. Nothing was written after `PreconditionFailedException` and `UnsupportedConditionException`.
pub async fn call_if<R: Operation>(
    api: &dyn Api,
    request: &R,
    condition: Option<&Condition>,
) -> Result<R::Output, CallError> {
    let body = encode(request);
    let response = api.send(Request { service: R::SERVICE, operation: R::NAME, body: &body, condition }).await?;
    decode::<R>(&response)
}

/// Returns a message as AWS JSON. `None` is absent, and `Some` is present even if it is empty, zero or false. An empty list is
/// absent, unless the message has a field `empty_…` for it that is true.
pub fn encode<M: Model>(message: &M) -> Value {
    to_json(&Encoded::of(message))
}

/// Reads the response of an operation. The server may be AWS or a newer node, so no constraint of the model applies, and unknown
/// members are ignored. An unknown value of an enumeration is a negative number, for which the getter returns `Unspecified`.
/// An absent member is `None`, and an absent list is empty.
///
/// # Errors
/// [`CallError::NoAnswer`] if a member has the wrong type, or if a listing lacks its list. It quotes nothing from the response.
pub fn decode<R: Operation>(response: &Value) -> Result<R::Output, CallError> {
    let protobuf = to_protobuf(R::NAME, R::Output::MODEL, response)?;
    Ok(from_protobuf(&protobuf))
}

/// Returns a member that a response must have. `name` is AWS's, for the error.
///
/// # Errors
/// [`CallError::NoAnswer`] if it is absent.
pub fn required<T>(member: Option<T>, name: &str) -> Result<T, CallError> {
    member.ok_or_else(|| CallError::NoAnswer(format!("the response has no {name}")))
}

fn to_json(message: &Encoded) -> Value {
    serde_json::from_slice(&message.json()).expect("a message is written as JSON")
}

fn to_protobuf(operation: &str, model: &'static Message, response: &Value) -> Result<Vec<u8>, CallError> {
    // AWS Query has no result for an operation without an output.
    if response.is_null() && model.members.is_empty() {
        return Ok(Vec::new());
    }

    let invalid = |cause: String| CallError::NoAnswer(format!("failed to decode the response of {operation}: {cause}"));
    let json = serde_json::to_vec(response).expect("a Vec takes every byte");
    let (protobuf, _notes) = proto::walk::read_json(model, &json).map_err(|cause| invalid(cause.to_string()))?;
    match missing_list(model, response) {
        Some(name) => Err(invalid(format!("it has no {name}"))),
        None => Ok(protobuf),
    }
}

/// Servers send the lists of a listing even if they are empty, so a response without any of them does not say "nothing". One list is
/// enough, because an older node may not know the others.
fn missing_list(model: &Message, response: &Value) -> Option<&'static str> {
    let mut lists = model.members.iter().filter(|member| member.is_written_empty).map(|member| member.name);
    let first = lists.clone().next()?;
    lists.all(|name| response[name].is_null()).then_some(first)
}

fn from_protobuf<M: Model>(protobuf: &[u8]) -> M {
    M::decode(protobuf).expect("the reader writes protobuf of the message")
}
