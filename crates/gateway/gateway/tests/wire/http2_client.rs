//! An HTTP/2 client in which a test controls how bodies are sent and how responses are read.

use crate::world::World;
use bytes::Bytes;
use futures::stream::{self, Stream, StreamExt as _};
use http::{Request, Response};
use http_body::Frame;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full, StreamBody};
use hyper::body::Incoming;
use hyper::client::conn::http2::{Builder, SendRequest};
use hyper_util::rt::{TokioExecutor, TokioIo};
use std::convert::Infallible;
use tokio::net::TcpStream;

pub type Body = UnsyncBoxBody<Bytes, Infallible>;

/// Opens a connection with this flow-control window per response, in bytes. With 0, the server can send no body.
pub async fn connect(world: &World, window: u32) -> SendRequest<Body> {
    let stream = TokioIo::new(TcpStream::connect(world.address).await.unwrap());
    let builder = Builder::new(TokioExecutor::new()).initial_stream_window_size(window).clone();
    let (sender, connection) = builder.handshake(stream).await.unwrap();
    tokio::spawn(connection);
    sender
}

/// A body that is sent at once.
pub fn whole(bytes: impl Into<Bytes>) -> Body {
    Full::new(bytes.into()).boxed_unsync()
}

/// A body that is never sent.
pub fn silent() -> Body {
    streamed(stream::pending())
}

/// An endless body in pieces of 16 KiB. `sent` is called for each piece.
pub fn endless(mut sent: impl FnMut() + Send + 'static) -> Body {
    streamed(stream::repeat(Bytes::from(vec![0; 16 * 1024])).inspect(move |_| sent()))
}

fn streamed(pieces: impl Stream<Item = Bytes> + Send + 'static) -> Body {
    StreamBody::new(pieces.map(|piece| Ok(Frame::data(piece)))).boxed_unsync()
}

/// Returns how a request ended, as its protocol names it: `200`, `413`, `grpc 0`.
pub async fn outcome(response: hyper::Result<Response<Incoming>>) -> String {
    let Ok(response) = response else { return "reset".to_owned() };
    let (head, body) = response.into_parts();
    let trailers = match body.collect().await {
        Ok(body) => body.trailers().cloned().unwrap_or_default(),
        Err(_) => return "reset".to_owned(),
    };
    match head.headers.get("grpc-status").or(trailers.get("grpc-status")) {
        Some(status) => format!("grpc {}", status.to_str().unwrap()),
        None => head.status.as_str().to_owned(),
    }
}

/// Returns a request to the port, with its address as the host.
pub fn request(world: &World, method: &str, path: &str, headers: &[(&str, &str)], body: Body) -> Request<Body> {
    let mut request = Request::builder().method(method).uri(format!("http://{}{path}", world.address));
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    request.body(body).unwrap()
}
