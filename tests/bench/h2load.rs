//! Requests that are signed once and sent many times, by the generator or by h2load. h2load uses only a fraction of the
//! server's processor time per call, so it can flood a node on the same cores.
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

/// 1,500 concurrent calls: more than a node runs and queues for one account. Connections (`-c`) times streams (`-m`).
const FLOOD: [&str; 4] = ["-c", "10", "-m", "150"];

/// One request.
pub(crate) struct Request {
    endpoint: String,
    path: String,
    headers: HeaderMap,
    body: Vec<u8>,
    is_grpc: bool,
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

    /// Floods a node with a gRPC call. Some calls must succeed, and the others may be throttled.
    pub(crate) async fn flood(&self, time: Duration) -> Result<()> {
        let summary = self.run_h2load(time).await?;
        ensure!(body_bytes(&summary)? > 0, "no call of the flood succeeded: {summary}");
        Ok(())
    }

    /// Runs for `time`, in whole seconds. Returns h2load's summary.
    async fn run_h2load(&self, time: Duration) -> Result<String> {
        let directory = scratch();
        let body = directory.path().join("body");
        std::fs::write(&body, &self.body)?;

        let mut h2load = tokio::process::Command::new(tool("h2load")?);
        // One thread (`-t`), which posts the file as the body (`-d`).
        h2load.args(["-t", "1", "-d"]).arg(body).args(FLOOD);
        h2load.args(["-D", &time.as_secs().to_string()]);
        for (name, value) in &self.headers {
            h2load.args(["-H", &format!("{name}: {}", value.to_str()?)]);
        }

        let output = h2load.arg(format!("{}{}", self.endpoint, self.path)).kill_on_drop(true).output().await?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }
}

/// Returns the size of all response bodies in h2load's summary. Its line ends like `…, 1.00KB (1024) data`.
fn body_bytes(summary: &str) -> Result<u64> {
    let bytes = summary.split_once(") data").and_then(|(before, _)| before.rsplit_once('('));
    Ok(bytes.with_context(|| summary.to_owned())?.1.parse()?)
}
