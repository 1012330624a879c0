//! AWS JSON 1.0 and 1.1: `POST /` with `X-Amz-Target`.
//!
//! <https://smithy.io/2.0/aws/protocols/aws-json-1_1-protocol.html>. The crate `proto` reads and validates the JSON itself.

use super::{envelope, headers, status};
use crate::Gateway;
use crate::call::pipeline::Reply;
use crate::call::{precondition, signature};
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::server::request::{RawRequest, Target, text};
use bytes::Bytes;
use http::request::Parts;
use http::{HeaderName, HeaderValue, Method, Response, StatusCode, header};
use http_body_util::Full;
use serde_json::{Map, Value};
use std::sync::Arc;
use tonic::body::Body;

/// The header that names the operation.
static TARGET: HeaderName = HeaderName::from_static("x-amz-target");

/// The content types of requests. The response has the same type.
const CONTENT_TYPES: [&str; 2] = ["application/x-amz-json-1.1", "application/x-amz-json-1.0"];

/// Handles a request of this protocol, and a request of no known protocol.
pub(crate) async fn respond(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let is_api = is_api(&raw.head);
    let is_s3 = is_s3(&raw.head);
    let content_type = content_type(&raw.head).unwrap_or(CONTENT_TYPES[0]);
    let query_mode = envelope::QueryMode::of(&raw);

    let reply = gateway.respond(raw).await?;
    let query_error = query_mode.error(&reply);
    let s3_error = match &reply.outcome {
        Err(failure) if is_s3 => Some(envelope::s3_error(failure, &reply.request_id)),
        _ => None,
    };

    let mut response = http_response(reply, content_type);
    response.headers_mut().extend(query_error);
    if let Some(body) = s3_error {
        *response.body_mut() = Body::new(Full::new(Bytes::from(body)));
        response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/xml"));
    }
    if !is_api {
        *response.status_mut() = StatusCode::NOT_FOUND;
    }
    Ok(response)
}

/// Returns the operation that a request names.
pub(crate) fn target(head: &Parts) -> Target {
    match (is_api(head), content_type(head)) {
        (true, Some(_)) => named(head),
        (true, None) => Target::unknown(""),
        (false, _) if is_s3(head) => Target::unknown("S3"),
        (false, _) => Target::unknown(head.uri.path()),
    }
}

fn is_api(head: &Parts) -> bool {
    head.method == Method::POST && head.uri.path() == "/"
}

/// Returns true for a client of S3, such as a Terraform backend. It gets its rejection in S3's XML, which it can read.
fn is_s3(head: &Parts) -> bool {
    !is_api(head) && signature::claimed(head).is_some_and(|claimed| claimed.service == "s3")
}

fn content_type(head: &Parts) -> Option<&'static str> {
    let sent = text(&head.headers, header::CONTENT_TYPE)?;
    let essence = sent.split(';').next().unwrap_or_default().trim();
    CONTENT_TYPES.into_iter().find(|known| essence.eq_ignore_ascii_case(known))
}

/// Reads a target such as `TrentService.Encrypt`.
fn named(head: &Parts) -> Target {
    let named = text(&head.headers, &TARGET).unwrap_or_default();
    let Some((prefix, operation)) = named.rsplit_once('.') else { return Target::unknown(named) };
    let has_prefix = |info: &&proto::ServiceInfo| info.is_target(prefix);
    match proto::all_services().iter().chain(proto::all_own_services()).copied().find(has_prefix) {
        Some(info) => Target::of(info, precondition::plain_name(operation, &head.headers)),
        None => Target::unknown(named),
    }
}

/// Writes the response in JSON.
pub(super) fn http_response(reply: Reply, content_type: &'static str) -> Response<Body> {
    let service = reply.target.service();
    let (status, body) = match reply.outcome {
        Ok(body) => (StatusCode::OK, body),
        Err(failure) => (status::json(service, &failure), error(service, &failure)),
    };

    let mut response = Response::new(Body::new(Full::new(body)));
    *response.status_mut() = status;
    headers::insert(response.headers_mut(), content_type, &reply.request_id);
    headers::insert_soft_denials(response.headers_mut(), &reply.soft_denials);
    headers::insert_audit_loss(response.headers_mut(), reply.audit_loss.as_deref());
    if status == StatusCode::REQUEST_TIMEOUT {
        response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    response
}

/// Writes `__type` and the text. The service's model names the text's member. If no model lists the error, the text is
/// under both usual names. Errors without a message have no such member, like AWS's InvalidCiphertextException.
fn error(service: Option<&str>, failure: &Failure) -> Bytes {
    let fault = &failure.fault;
    let mut members = Map::new();
    members.insert("__type".to_owned(), Value::from(envelope::type_name(service, fault.code)));
    let shape = service.and_then(|service| proto::errors::lookup(service, fault.code));
    let names = shape.map_or(vec!["message", "Message"], |shape| vec![shape.message_member]);
    for name in names.into_iter().filter(|_| !fault.message.is_empty()) {
        members.insert(name.to_owned(), Value::from(fault.message.as_str()));
    }
    Bytes::from(Value::Object(members).to_string())
}
