//! Requests that are signed once and sent many times by h2load. h2load uses only a fraction of the server's processor
//! time per call. So a server on one core limits the throughput, not its load generator.
//!
//! AWS and Lockstep accept a signature for five minutes. The servers verify it at every call.

use crate::connection::{Call, authority};
use anyhow::{Context, Result, ensure};
use client::{Credentials, Scope, Signing};
use hyper::header::HeaderValue;
use hyper::{HeaderMap, Method};
use prost::Message;
use std::time::Duration;
use tests::{Cluster, scratch, tool};

/// Calls in flight, over either protocol. h2load aborts them at the end of a timed load, so the server may count up to
/// this many as failed.
pub(crate) const CALLS_IN_FLIGHT: f64 = 64.0;
// Connections (`-c`) times concurrent streams per connection (`-m`) equals `CALLS_IN_FLIGHT`.
const HTTP1: [&str; 5] = ["--h1", "-c", "64", "-m", "1"];
const HTTP2: [&str; 4] = ["-c", "4", "-m", "16"];
/// 1,500 concurrent calls: more than a node runs and queues for one account.
const FLOOD: [&str; 4] = ["-c", "10", "-m", "150"];

/// One request.
pub(crate) struct Request {
    endpoint: String,
    path: String,
    headers: HeaderMap,
    body: Vec<u8>,
    is_grpc: bool,
}

/// The end of a load.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Until {
    /// After this many calls.
    Calls(usize),
    /// After this time, in whole seconds.
    Time(Duration),
}

impl Request {
    /// Returns a gRPC call.
    pub(crate) fn grpc(endpoint: &str, path: &str, message: &impl Message) -> Self {
        let length = u32::try_from(message.encoded_len()).expect("a request has less than 4 GiB");
        // A frame: the flag "not compressed", the length, the message.
        let body = [&[0], length.to_be_bytes().as_slice(), &message.encode_to_vec()].concat();
        let mut headers = HeaderMap::new();
        headers.insert("content-type", HeaderValue::from_static("application/grpc"));
        headers.insert("te", HeaderValue::from_static("trailers"));
        Self { endpoint: endpoint.to_owned(), path: path.to_owned(), headers, body, is_grpc: true }
    }

    /// Returns a call of AWS JSON.
    pub(crate) fn json(endpoint: &str, body: &serde_json::Value) -> Self {
        let mut headers = HeaderMap::new();
        headers.insert("content-type", HeaderValue::from_static("application/x-amz-json-1.1"));
        let body = body.to_string().into_bytes();
        Self { endpoint: endpoint.to_owned(), path: "/".to_owned(), headers, body, is_grpc: false }
    }

    /// Returns a JSON request with a header, for baselines.
    pub(crate) fn post(endpoint: &str, path: &str, header: (&'static str, &str), body: &serde_json::Value) -> Self {
        let mut request = Self { path: path.to_owned(), ..Self::json(endpoint, body) };
        request.headers.insert(header.0, header.1.parse().expect("a token is ASCII"));
        request
    }

    /// Signs the request as the cluster's root user. `target` is the operation of AWS JSON.
    pub(crate) fn signed(self, cluster: &Cluster, service: &str, target: Option<&str>) -> Self {
        self.signed_by(&crate::signed::credentials(cluster), cluster, service, target)
    }

    /// Like [`Self::signed`], as any caller.
    pub(crate) fn signed_by(
        mut self,
        caller: &Credentials,
        cluster: &Cluster,
        service: &str,
        target: Option<&str>,
    ) -> Self {
        // The first five bytes of a gRPC frame are not signed.
        let payload = if self.is_grpc { &self.body[5..] } else { &self.body };
        let authority = authority(&self.endpoint);
        let signing = Signing { authority, path: &self.path, target, payload };
        let scope = Scope { region: cluster.region(), service };
        let signature = client::sign(caller, &scope, &signing, crate::signed::now());
        self.headers.extend(signature);
        self
    }

    /// Returns the same request for [`crate::generator`].
    pub(crate) fn into_call(self) -> Result<Call> {
        Call::new(Method::POST, &self.endpoint, &self.path, self.headers, self.body)
    }

    /// Sends the request repeatedly. Returns the number of calls. All of them returned HTTP 200.
    pub(crate) async fn send(&self, until: Until) -> Result<u64> {
        let summary = self.run(if self.is_grpc { HTTP2.as_slice() } else { &HTTP1 }, until).await?;
        let calls = completed_calls(&summary)?;
        // A gRPC error also has HTTP status 200, but no body. Each success has at least the five bytes of a frame header.
        ensure!(!self.is_grpc || body_bytes(&summary)? >= 5 * calls, "gRPC calls failed: {summary}");
        Ok(calls)
    }

    /// Floods a node with a gRPC call. Some calls must succeed, and the others may be throttled.
    pub(crate) async fn flood(&self, time: Duration) -> Result<()> {
        let summary = self.run(&FLOOD, Until::Time(time)).await?;
        ensure!(body_bytes(&summary)? > 0, "no call of the flood succeeded: {summary}");
        Ok(())
    }

    /// Returns h2load's summary.
    async fn run(&self, concurrency: &[&str], until: Until) -> Result<String> {
        let directory = scratch();
        let body = directory.path().join("body");
        std::fs::write(&body, &self.body)?;

        let mut h2load = tokio::process::Command::new(tool("h2load")?);
        // One thread (`-t`), which posts the file as the body (`-d`).
        h2load.args(["-t", "1", "-d"]).arg(body).args(concurrency);
        match until {
            Until::Calls(calls) => h2load.args(["-n", &calls.to_string()]),
            Until::Time(time) => h2load.args(["-D", &time.as_secs().to_string()]),
        };
        for (name, value) in &self.headers {
            h2load.args(["-H", &format!("{name}: {}", value.to_str()?)]);
        }

        let output = h2load.arg(format!("{}{}", self.endpoint, self.path)).kill_on_drop(true).output().await?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }
}

/// Returns the number of calls in h2load's summary. Its lines are like `requests: 9 total, 9 started, 9 done, …` and
/// `status codes: 9 2xx, 0 3xx, …`.
fn completed_calls(summary: &str) -> Result<u64> {
    let count = |line: &str, what: &str| -> Result<u64> {
        let line = summary.lines().find_map(|text| text.strip_prefix(line)).with_context(|| summary.to_owned())?;
        let part = line.split(',').find_map(|part| part.trim().strip_suffix(what)).with_context(|| line.to_owned())?;
        Ok(part.trim().parse()?)
    };
    let failed = ["3xx", "4xx", "5xx"].map(|class| count("status codes: ", class));
    let failed: u64 = failed.into_iter().sum::<Result<u64>>()?;
    // At the end of a timed load some responses have begun. They do not count as done.
    let done = count("requests: ", "done")?;
    ensure!(failed == 0 && done > 0, "{failed} calls failed: {summary}");
    Ok(done)
}

/// Returns the size of all response bodies in h2load's summary. Its line ends like `…, 1.00KB (1024) data`.
fn body_bytes(summary: &str) -> Result<u64> {
    let bytes = summary.split_once(") data").and_then(|(before, _)| before.rsplit_once('('));
    Ok(bytes.with_context(|| summary.to_owned())?.1.parse()?)
}
