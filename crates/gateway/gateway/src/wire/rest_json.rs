//! REST-JSON: an operation is a method and a path. Its members are in the path, in the query string and in a JSON body.
//! RAM and Roles Anywhere use it.
//!
//! <https://smithy.io/2.0/aws/protocols/aws-restjson1-protocol.html>. The tables in the crate `proto` say where each member is.
//!
//! `docs/decisions/0039-one-walk-over-tables.md` has the reasons.

use super::{aws_json, form, status};
use crate::call::signature;
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::server::request::{RawRequest, Target};
use crate::{Gateway, limits};
use bytes::Bytes;
use http::request::Parts;
use http::{HeaderValue, Response, StatusCode};
use proto::{HttpBinding, OperationInfo, ServiceInfo};
use serde_json::{Map, Value};
use std::sync::Arc;
use tonic::body::Body;

const CONTENT_TYPE: &str = "application/json";

/// Returns true for a request of this protocol. Several services may have the same paths, so the signature's service
/// decides. An unsigned request belongs to this protocol if any service has its path.
pub(crate) fn matches(head: &Parts) -> bool {
    // AWS's other protocols use this path.
    head.uri.path() != "/"
        && match signature::claimed(head) {
            Some(claimed) => services().any(|info| info.name == claimed.service),
            None => find(head).is_some(),
        }
}

/// Returns the services that use this protocol.
fn services() -> impl Iterator<Item = &'static ServiceInfo> {
    let is_rest = |info: &&ServiceInfo| info.operations.first().is_some_and(|operation| operation.http.is_some());
    proto::all_services().iter().copied().filter(is_rest)
}

/// Returns the operation that a request names.
pub(crate) fn target(head: &Parts) -> Target {
    match find(head) {
        Some((service, operation, _)) => Target::Known { service: service.name, operation: operation.name },
        None => Target::unknown(head.uri.path()),
    }
}

fn find(head: &Parts) -> Option<(&'static ServiceInfo, &'static OperationInfo, HttpBinding)> {
    let signed_for = signature::claimed(head).map(|claimed| claimed.service);
    for service in services().filter(|service| signed_for.is_none_or(|name| name == service.name)) {
        for operation in service.operations {
            if let Some(http) = operation.http
                && http.method == head.method.as_str()
                && labels(http.path, head.uri.path()).is_some()
            {
                return Some((service, operation, http));
            }
        }
    }
    None
}

/// Returns the members in a path, by its template, such as `/tags/{resourceArn}`. `None` if the path does not match.
fn labels<'p>(template: &'static str, path: &'p str) -> Option<Vec<(&'static str, &'p str)>> {
    let mut segments = path.split('/');
    let mut labels = Vec::new();
    for wanted in template.split('/') {
        let segment = segments.next()?;
        match wanted.strip_prefix('{').and_then(|name| name.strip_suffix('}')) {
            Some(member) if !segment.is_empty() => labels.push((member, segment)),
            None if segment == wanted => {}
            _ => return None,
        }
    }
    segments.next().is_none().then_some(labels)
}

/// Handles a request of this protocol.
pub(crate) async fn respond(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let success = find(&raw.head).and_then(|(_, _, http)| StatusCode::from_u16(http.status).ok());
    let reply = gateway.respond(raw).await?;
    let error = reply.outcome.as_ref().err().map(|failure| {
        let is_unknown = reply.target.service().is_none() && failure.fault.code == crate::failure::UNKNOWN_OPERATION;
        let status = if is_unknown { StatusCode::NOT_FOUND } else { status::query(reply.target.service(), failure) };
        (status, failure.fault.code)
    });

    let mut response = aws_json::http_response(reply, CONTENT_TYPE);
    if let Some((status, code)) = error {
        *response.status_mut() = status;
        response.headers_mut().insert("x-amzn-errortype", HeaderValue::from_static(code));
    } else if let Some(status) = success {
        *response.status_mut() = status;
    }
    Ok(response)
}

/// Returns all members of a request as one JSON object.
///
/// # Errors
/// The reason why there is no body. Also if the body or the query string is malformed, or a member is given twice.
pub(crate) fn members(raw: &RawRequest) -> Result<Bytes, Failure> {
    let body = raw.body.clone()?;
    match find(&raw.head) {
        Some((_, _, http)) => {
            merge_url_members(&http, raw.head.uri.path(), raw.head.uri.query().unwrap_or_default(), body)
        }
        None => Ok(body),
    }
}

/// Adds the members in the path and in the query string to the JSON body.
fn merge_url_members(http: &HttpBinding, path: &str, query: &str, body: Bytes) -> Result<Bytes, Failure> {
    let labels = labels(http.path, path).unwrap_or_default();
    if labels.is_empty() && http.query.is_empty() {
        return Ok(body);
    }

    let malformed = || Failure::serialization("The query string is malformed");
    let mut url_members = Vec::new();
    for (member, text) in labels {
        url_members.push((member.to_owned(), form::segment(text).ok_or_else(malformed)?));
    }
    for (index, pair) in form::pairs(query.as_bytes()).enumerate() {
        if index == limits::QUERY_STRING_PAIRS_MAX {
            return Err(Failure::serialization("The query string has too many members"));
        }
        url_members.push(pair.ok_or_else(malformed)?);
    }

    let mut members: Map<String, Value> = match body.trim_ascii() {
        b"" => Map::new(),
        body => {
            serde_json::from_slice(body).map_err(|_| Failure::serialization("The request body is not valid JSON"))?
        }
    };

    let is_member = |name: &str| http.query.contains(&name) || http.path.contains(&format!("{{{name}}}"));
    // A list repeats its name in the query string, once per entry.
    let (list_entries, single): (Vec<_>, _) = url_members
        .into_iter()
        .filter(|(name, _)| is_member(name))
        .partition(|(name, _)| http.lists.contains(&name.as_str()));
    let single = single.into_iter().map(|(name, text)| {
        // The reader rejects an integer that stays text.
        let integer = text.parse::<i64>().ok().filter(|_| http.integers.contains(&name.as_str()));
        (name, integer.map_or(Value::from(text), Value::from))
    });
    let lists = http.lists.iter().filter_map(|list| {
        let values: Vec<_> =
            list_entries.iter().filter(|(name, _)| name == list).map(|(_, text)| text.as_str()).collect();
        (!values.is_empty()).then(|| ((*list).to_owned(), Value::from(values)))
    });

    for (name, value) in single.chain(lists) {
        if members.insert(name, value).is_some() {
            return Err(Failure::serialization("A member is given twice"));
        }
    }
    Ok(Value::Object(members).to_string().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    const HTTP: HttpBinding = HttpBinding {
        method: "POST",
        path: "/things/{id}/parts",
        query: &["max", "next", "part"],
        integers: &["max"],
        lists: &["part"],
        status: 200,
    };

    #[test]
    fn paths_are_matched_by_their_segments() {
        for (path, expected) in [
            ("/things/a%2Fb/parts", Some("a%2Fb")),
            ("/things//parts", None),
            ("/things/a/b/parts", None),
            ("/things/a", None),
            ("/things/a/parts/", None),
            ("/Things/a/parts", None),
        ] {
            let found = labels(HTTP.path, path).map(|labels| labels[0]);
            assert_eq!(found, expected.map(|segment| ("id", segment)), "{path}");
        }
    }

    #[test]
    fn members_come_from_the_path_the_query_string_and_the_body() {
        let rejected = |text: &str| Err(Failure::serialization(text));
        for (path, query, body, expected) in [
            ("/things/a+b%20c/parts", "max=x%2By&other=1", "", Ok(r#"{"id":"a+b c","max":"x+y"}"#)),
            ("/things/a/parts", "", r#"{"name": "n"}"#, Ok(r#"{"name":"n","id":"a"}"#)),
            ("/things/1/parts", "max=2&next=3", "", Ok(r#"{"id":"1","max":2,"next":"3"}"#)),
            ("/things/a/parts", "part=x&part=y", "", Ok(r#"{"id":"a","part":["x","y"]}"#)),
            ("/things/a/parts", "part=x", r#"{"part": ["y"]}"#, rejected("A member is given twice")),
            ("/things/a/parts", "max=1&max=2", "", rejected("A member is given twice")),
            ("/things/a/parts", "max=1", r#"{"max": "2"}"#, rejected("A member is given twice")),
            ("/things/a/parts", "id=b", "", rejected("A member is given twice")),
            ("/things/a/parts", "max=%", "", rejected("The query string is malformed")),
            ("/things/%ff/parts", "", "", rejected("The query string is malformed")),
            ("/things/a/parts", "", "[]", rejected("The request body is not valid JSON")),
        ] {
            let found = merge_url_members(&HTTP, path, query, Bytes::from_static(body.as_bytes()));
            assert_eq!(found, expected.map(|text: &str| Bytes::from_static(text.as_bytes())), "{path} {query} {body}");
        }
    }

    #[test]
    fn a_request_that_has_all_in_its_body_keeps_it() {
        let http = HttpBinding { path: "/things", query: &[], ..HTTP };
        let body = Bytes::from_static(b"{\"a\": 1, \"a\": 2}");
        assert_eq!(merge_url_members(&http, "/things", "a=1", body.clone()), Ok(body), "the reader refuses it");
    }
}
