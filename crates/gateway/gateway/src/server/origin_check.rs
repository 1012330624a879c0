//! Protects a development cluster, which accepts unknown callers, against web pages. An attacker's page can let its own
//! name point to loopback (DNS rebinding). The clients' port then belongs to the page's origin, and the page could read
//! every response.
//!
//! Browsers send `Origin` with every POST. A GET has none if it goes to the page's own origin, or if it loads an image or
//! follows a link of any page. The first has the page's name in `Host`, the others are `cross-site` or `same-site` in
//! `Sec-Fetch-Site`. <https://fetch.spec.whatwg.org/#origin-header> <https://www.w3.org/TR/fetch-metadata/>
//!
//! `docs/decisions/0011-several-regions-in-one-process.md` has the reasons.

use crate::failure::Failure;
use crate::server::request::text;
use http::Method;
use http::request::Parts;
use http::uri::{Authority, Uri};
use std::net::IpAddr;

/// Returns why a request is rejected; `None` for a request that no page of another origin can have sent. Pages of every
/// origin may link to what `is_page` returns true for.
pub(crate) fn rejection(head: &Parts, is_page: impl FnOnce() -> bool) -> Option<Failure> {
    let origin = head.headers.get("origin").map(|origin| origin.to_str().unwrap_or_default());
    let by_foreign_page = origin.is_some_and(|origin| !is_loopback_origin(origin));
    let is_get_or_head = matches!(head.method, Method::GET | Method::HEAD);
    let may_be_dns_rebinding = is_get_or_head && !names_this_machine(head);
    let by_other_origin = || is_by_other_origin(head) && !(is_get_or_head && is_page());
    (by_foreign_page || may_be_dns_rebinding || by_other_origin()).then(Failure::foreign_page)
}

/// Returns true if a request names this machine, and no page of another origin can have sent it. A reset needs the same.
pub fn is_local_request(head: &Parts) -> bool {
    names_this_machine(head) && rejection(head, || false).is_none()
}

/// Returns true if the browser says that a page of another origin caused the request. Another port of this machine is
/// another origin of the `same-site`. `none` is an address that a person typed. Programs do not send this header.
///
/// Browsers omit it on plain HTTP to addresses other than loopback, such as `0.0.0.0`, which also reaches this machine. There,
/// a GET of a browser may come from any page.
fn is_by_other_origin(head: &Parts) -> bool {
    match head.headers.get("sec-fetch-site") {
        Some(site) => site != "same-origin" && site != "none",
        None => head.method == Method::GET && is_browser(head),
    }
}

/// Returns true for the `User-Agent` of a browser. A page cannot change it in a request to another origin.
fn is_browser(head: &Parts) -> bool {
    text(&head.headers, "user-agent").is_some_and(|agent| agent.starts_with("Mozilla/"))
}

/// Returns true if the request names this machine by an address, or by a name that always means this machine. A page
/// can let any other name point here.
pub(crate) fn names_this_machine(head: &Parts) -> bool {
    let authority = head.uri.authority().map(Authority::as_str).or_else(|| text(&head.headers, "host"));
    authority.and_then(|authority| authority.parse::<Authority>().ok()).is_some_and(|authority| {
        let host = strip_brackets(authority.host());
        is_localhost(host) || host.parse::<IpAddr>().is_ok()
    })
}

/// Returns true if an `Origin` is a page of this machine. The `Origin` of a sandboxed page is `null` and says nothing.
fn is_loopback_origin(origin: &str) -> bool {
    let origin = origin.parse::<Uri>().ok();
    origin.as_ref().and_then(Uri::host).map(strip_brackets).is_some_and(|host| {
        is_localhost(host) || host.parse::<IpAddr>().is_ok_and(|address| address.to_canonical().is_loopback())
    })
}

fn is_localhost(host: &str) -> bool {
    let host = host.to_ascii_lowercase();
    host == "localhost" || host.ends_with(".localhost")
}

/// Removes the brackets of an IPv6 address.
fn strip_brackets(host: &str) -> &str {
    host.trim_matches(['[', ']'])
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::Request;

    #[test]
    fn requests_of_foreign_pages_are_rejected() {
        // Method, Host, Origin, and whether the request is accepted.
        let rows = [
            ("POST", "127.0.0.1:4566", None, true),
            ("POST", "lockstep.test:4566", None, true), // a program that uses another name of this machine
            ("POST", "evil.example:4566", Some("http://evil.example:4566"), false),
            ("POST", "127.0.0.1:4566", Some("https://evil.example"), false),
            ("POST", "127.0.0.1:4566", Some("null"), false),
            ("POST", "127.0.0.1:4566", Some(""), false),
            ("POST", "127.0.0.1:4566", Some("http://localhost.evil.example"), false),
            ("POST", "127.0.0.1:4566", Some("http://192.0.2.1"), false),
            ("POST", "127.0.0.1:4566", Some("http://localhost:3000"), true),
            ("POST", "127.0.0.1:4566", Some("http://127.0.0.1:3000"), true),
            ("POST", "127.0.0.1:4566", Some("http://[::1]:3000"), true),
            ("GET", "evil.example:4566", None, false),
            ("HEAD", "evil.example:4566", None, false),
            ("GET", "", None, false),
            ("GET", "a b", None, false),
            ("GET", "notlocalhost", None, false),
            ("GET", "localhost.evil.example", None, false),
            ("GET", "127.0.0.1:4566", Some("http://evil.example"), false),
            ("GET", "127.0.0.1:4566", None, true),
            ("GET", "[::1]:4566", None, true),
            ("GET", "localhost", None, true),
            ("GET", "KMS.localhost:4566", None, true),
        ];
        for (method, host, origin, is_accepted) in rows {
            let mut request = Request::builder().method(method).uri("/").header("host", host);
            if let Some(origin) = origin {
                request = request.header("origin", origin);
            }
            let (head, ()) = request.body(()).unwrap().into_parts();
            assert_eq!(rejection(&head, || false).is_none(), is_accepted, "{method} of {host} by {origin:?}");
        }
    }

    #[test]
    fn pages_of_other_origins_can_only_link_to_pages() {
        // Method, Sec-Fetch-Site, whether the request is for a page, and whether it is accepted.
        for (method, site, is_page, is_accepted) in [
            ("GET", "same-origin", false, true),
            ("GET", "none", false, true),
            ("GET", "cross-site", false, false),
            ("GET", "same-site", false, false),
            ("GET", "", false, false),
            ("GET", "cross-site", true, true),
            ("HEAD", "same-site", true, true),
            ("POST", "same-origin", true, true),
            ("POST", "cross-site", true, false),
            ("POST", "same-site", false, false),
        ] {
            let request = Request::builder().method(method).uri("/").header("host", "127.0.0.1:4566");
            let (head, ()) = request.header("sec-fetch-site", site).body(()).unwrap().into_parts();
            assert_eq!(rejection(&head, || is_page).is_none(), is_accepted, "{method} of {site}, a page: {is_page}");
        }
    }

    #[test]
    fn a_get_of_a_browser_that_does_not_name_its_source_is_only_for_pages() {
        for (method, agent, is_page, is_accepted) in [
            ("GET", "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", false, false),
            ("GET", "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", true, true),
            ("GET", "curl/8.14.1", false, true),
            ("POST", "Mozilla/5.0", false, true), // a browser's POST has an `Origin`
        ] {
            let request = Request::builder().method(method).uri("/").header("host", "0.0.0.0:4566");
            let (head, ()) = request.header("user-agent", agent).body(()).unwrap().into_parts();
            assert_eq!(rejection(&head, || is_page).is_none(), is_accepted, "{method} by {agent}, a page: {is_page}");
        }
    }
}
