//! Smithy RPC v2 with CBOR: `POST /service/NAME/operation/OPERATION`. AWS's newer SDKs use it for CloudWatch and tagging.
//!
//! <https://smithy.io/2.0/additional-specs/protocols/smithy-rpc-v2.html>. The crate `proto` reads and writes the CBOR itself.

use super::{envelope, headers, status};
use crate::Gateway;
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::server::request::{RawRequest, Target, text};
use bytes::Bytes;
use http::request::Parts;
use http::{HeaderValue, Method, Response, StatusCode};
use http_body_util::Full;
use proto::walk::{cbor_map, cbor_text};
use std::sync::Arc;
use tonic::body::Body;

const PROTOCOL_HEADER: &str = "smithy-protocol";
const PROTOCOL: &str = "rpc-v2-cbor";
const CONTENT_TYPE: &str = "application/cbor";

/// Returns true for a request of this protocol.
pub(crate) fn matches(head: &Parts) -> bool {
    head.method == Method::POST && text(&head.headers, PROTOCOL_HEADER) == Some(PROTOCOL)
}

/// Returns the operation that a path names: that of the service whose target in AWS JSON has this name. The path begins with two
/// slashes if the endpoint ends with one: the SDK for PHP joins them as they are.
pub(crate) fn target(head: &Parts) -> Target {
    let path = head.uri.path();
    let named = path.trim_start_matches('/').strip_prefix("service/").and_then(|rest| rest.split_once("/operation/"));
    let Some((name, operation)) = named else { return Target::unknown(path) };
    let has_prefix = |info: &&proto::ServiceInfo| !name.is_empty() && info.target_prefix == name;
    match proto::all_services().iter().copied().find(has_prefix) {
        Some(info) => Target::of(info, operation),
        None => Target::unknown(path),
    }
}

/// Handles a request of this protocol.
pub(crate) async fn respond(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let query_mode = envelope::QueryMode::of(&raw);
    let reply = gateway.respond(raw).await?;
    let query_error = query_mode.error(&reply);
    let (status, body) = match reply.outcome {
        Ok(body) => (StatusCode::OK, body),
        Err(failure) => {
            let service = reply.target.service();
            (status::json(service, &failure), error(service, &failure))
        }
    };

    let mut response = Response::new(Body::new(Full::new(body)));
    *response.status_mut() = status;
    headers::insert(response.headers_mut(), CONTENT_TYPE, &reply.request_id);
    headers::insert_soft_denials(response.headers_mut(), &reply.soft_denials);
    response.headers_mut().insert(PROTOCOL_HEADER, HeaderValue::from_static(PROTOCOL));
    response.headers_mut().extend(query_error);
    Ok(response)
}

fn error(service: Option<&str>, failure: &Failure) -> Bytes {
    let mut out = Vec::new();
    cbor_map(&mut out, 2);
    let name = envelope::type_name(service, failure.fault.code);
    for (name, value) in [("__type", name), ("message", &failure.fault.message)] {
        cbor_text(&mut out, name);
        cbor_text(&mut out, value);
    }
    out.into()
}
