//! Spells the header names of HTTP/1 responses as AWS does. HTTP ignores their case, but some clients do not:
//! libmongocrypt, in MongoDB's drivers, finds the body only by `Content-Length`.

use futures::FutureExt as _;
use http::{Extensions, Request, Response, Version};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use std::cell::Cell;
use std::convert::Infallible;

/// A request with the names that AWS does not send in lower case. The values only have to be valid.
const SAMPLE: &[u8] = b"GET / HTTP/1.1\r\n\
    Cache-Control: no-cache\r\n\
    Connection: close\r\n\
    Content-Length: 0\r\n\
    Content-Type: -\r\n\
    Date: -\r\n\
    x-amzn-ErrorType: -\r\n\
    x-amzn-RequestId: -\r\n\r\n";

thread_local! {
    /// One per thread, because each clone changes a reference count.
    static SPELLINGS: Extensions = parse_sample();
}

/// Attaches the spellings to the response to a request of this version. HTTP/2 allows only lower case.
pub(super) fn apply<B>(version: Version, mut response: Response<B>) -> Response<B> {
    if version < Version::HTTP_2 {
        response.extensions_mut().extend(SPELLINGS.with(Extensions::clone));
    }
    response
}

/// hyper takes spellings only from an extension of a private type, which its parser creates for proxies to pass on.
/// Its option `title_case_headers` cannot write `x-amzn-RequestId`, and would change `x-amzn-query-error`.
fn parse_sample() -> Extensions {
    let extensions = Cell::new(Extensions::new());
    let service = service_fn(|request: Request<_>| {
        extensions.set(request.extensions().clone());
        std::future::pending::<Result<Response<String>, Infallible>>()
    });

    // The whole request is in memory, so the first poll reaches the service.
    let stream = TokioIo::new(tokio::io::join(SAMPLE, Vec::<u8>::new()));
    let mut builder = http1::Builder::new();
    builder.preserve_header_case(true).header_read_timeout(None);
    let _ = builder.serve_connection(stream, service).now_or_never();
    extensions.take()
}
