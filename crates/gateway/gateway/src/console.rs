//! The console's pages for browsers. They are the same for everybody and contain no data, so they need no signature and no
//! audit record, like `/healthz`. The page then calls the API with signed requests.

use crate::Gateway;
use crate::server::request::{RawRequest, text};
use crate::wire::status;
use console::{Cluster, PATH, SECURITY_POLICY};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Method, Response, StatusCode, header};
use http_body_util::Full;
use tonic::body::Body;

/// The path of the console without its slash at the end.
const SHORT_PATH: &str = "/console";

/// Returns true for a request for a page. A browser that opens `/` is redirected to the console.
pub(crate) fn takes(head: &Parts) -> bool {
    let path = head.uri.path();
    let is_browser = || text(&head.headers, header::ACCEPT).is_some_and(|types| types.contains("text/html"));
    let is_browser_at_root = path == "/" && head.uri.query().is_none() && is_browser();
    matches!(head.method, Method::GET | Method::HEAD)
        && (is_browser_at_root || path == SHORT_PATH || path.starts_with(PATH))
}

/// Handles a request that [`takes`] accepts.
pub(crate) fn respond(gateway: &Gateway, raw: &RawRequest) -> Response<Body> {
    let respond = |status: StatusCode, body: Vec<u8>| {
        let body = if raw.head.method == Method::HEAD { Vec::new() } else { body };
        let mut response = Response::new(Body::new(Full::from(body)));
        *response.status_mut() = status;
        protect(response.headers_mut());
        response
    };

    // Browsers would cache a permanent redirect, although a node of an older release has only the previous path.
    let redirect = |location: &str| {
        let location = HeaderValue::from_str(location).expect("the console's paths are ASCII");
        let mut response = respond(StatusCode::FOUND, Vec::new());
        response.headers_mut().insert(header::LOCATION, location);
        response
    };

    if let Err(failure) = &raw.body {
        return respond(status::query(None, failure), failure.fault.message.clone().into_bytes());
    }
    let Some(path) = raw.head.uri.path().strip_prefix(PATH) else {
        return redirect(PATH);
    };
    if let Some(location) = console::redirect(path) {
        return redirect(&location);
    }

    let cluster = Cluster { regions: gateway.hosted(), is_for_development: gateway.is_for_development() };
    let Some(page) = console::page(path, &cluster) else {
        return respond(StatusCode::NOT_FOUND, Vec::new());
    };

    let mut response = respond(StatusCode::OK, page.body);
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(page.content_type));
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(page.cache_control));
    response
}

/// Inserts the headers that keep other origins away from a page.
fn protect(headers: &mut HeaderMap) {
    for (name, value) in [
        (header::CONTENT_SECURITY_POLICY, SECURITY_POLICY),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "same-origin"),
        (header::HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
        (header::HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
}
