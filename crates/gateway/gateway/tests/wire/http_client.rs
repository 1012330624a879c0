//! An HTTP/1.1 client that can also send invalid requests.

use crate::signing::Signing;
use crate::world::World;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// A request in parts, so that tests can change them.
pub struct Request {
    pub line: &'static str,
    pub headers: Vec<(String, String)>,
    pub body: Vec<u8>,
}

/// A response.
#[derive(Debug)]
pub struct Response {
    pub status: u16,
    /// By their names in lower case.
    pub headers: BTreeMap<String, String>,
    /// As the server spelled them.
    pub header_names: BTreeSet<String>,
    pub body: String,
}

impl World {
    /// Returns a signed AWS JSON request.
    pub fn json(&self, target: &str, body: impl AsRef<[u8]>) -> Request {
        let service = match target.split('.').next() {
            Some("AmazonSSM") => "ssm",
            _ => "kms",
        };
        self.json_signed(target, body, |_| {}, service)
    }

    /// Like [`Self::json`], with a signature that `modify` changes.
    pub fn json_signed<'a>(
        &self,
        target: &'a str,
        body: impl AsRef<[u8]>,
        modify: impl FnOnce(&mut Signing<'a>),
        service: &'a str,
    ) -> Request {
        let mut signing = Signing::of(service);
        signing.headers = vec![("content-type", "application/x-amz-json-1.1"), ("x-amz-target", target)];
        modify(&mut signing);
        let body = body.as_ref().to_vec();
        Request { line: "POST / HTTP/1.1", headers: signing.headers(&self.address.to_string(), &body), body }
    }

    /// Sends a request and reads the whole response.
    pub async fn send(&self, request: Request) -> Response {
        let mut head = format!("{}\r\nhost: {}\r\nconnection: close\r\n", request.line, self.address);
        let is_framed = request.headers.iter().any(|(name, _)| name == "content-length" || name == "transfer-encoding");
        if !is_framed {
            head += &format!("content-length: {}\r\n", request.body.len());
        }
        for (name, value) in &request.headers {
            head += &format!("{name}: {value}\r\n");
        }

        let mut stream = TcpStream::connect(self.address).await.unwrap();
        stream.write_all(format!("{head}\r\n").as_bytes()).await.unwrap();
        stream.write_all(&request.body).await.unwrap();
        let mut response = Vec::new();
        stream.read_to_end(&mut response).await.unwrap();
        Response::read(&String::from_utf8_lossy(&response))
    }
}

impl Request {
    /// Sets a header.
    pub fn header(mut self, name: &str, value: &str) -> Self {
        self.headers.retain(|(present, _)| present != name);
        self.headers.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Removes a header.
    pub fn without(mut self, name: &str) -> Self {
        self.headers.retain(|(present, _)| present != name);
        self
    }
}

impl Response {
    fn read(text: &str) -> Self {
        let (head, body) = text.split_once("\r\n\r\n").unwrap_or_else(|| panic!("no answer: {text:?}"));
        let mut lines = head.split("\r\n");
        let status = lines.next().unwrap().split(' ').nth(1).unwrap().parse().unwrap();
        let fields: Vec<_> = lines.filter_map(|line| line.split_once(": ")).collect();
        let headers = fields.iter().map(|&(name, value)| (name.to_lowercase(), value.to_owned())).collect();
        let header_names = fields.iter().map(|&(name, _)| name.to_owned()).collect();
        Self { status, headers, header_names, body: body.to_owned() }
    }

    /// Returns the status and the content of the body in one line. Every error must have its code, and every response its id.
    pub fn summary(&self) -> String {
        let id = self.headers.get("x-amzn-requestid").expect("every answer has an id");
        assert_eq!(id.len(), 36, "{id}");
        let body: Value = serde_json::from_str(&self.body).expect("every answer is JSON");
        let Some(code) = body.get("__type") else { return format!("{} {body}", self.status) };
        let text = body.get("message").or(body.get("Message")).and_then(Value::as_str).unwrap_or("-");
        format!("{} {}: {text}", self.status, code.as_str().unwrap())
    }
}
