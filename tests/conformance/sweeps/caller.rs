//! Calls any operation in the protocol of its service, at each node in turn.

use super::plan::Request;
use crate::requests::{Entrance, Outcome, Outcomes};
use anyhow::{Context, Result};
use aws_lc_rs::hmac;
use bytes::Bytes;
use client::{CallError, Credentials, Scope, Signing};
use http_body_util::{BodyExt as _, Full};
use hyper::HeaderMap;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use proto::{HttpBinding, OperationInfo, ServiceInfo};
use serde_json::Value;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};
use tests::{Cluster, JsonClient, Refusal};

/// Maximum number of attempts of a call that finds no leader.
const ATTEMPTS_MAX: usize = 10;
/// Lifetime of a bearer token. It outlasts a sweep on a busy machine.
const TOKEN_LIFETIME: Duration = Duration::from_secs(900);

/// The clients of one access key.
pub(super) struct Caller {
    nodes: Vec<Node>,
    rest: Client<HttpConnector, Full<Bytes>>,
    credentials: Credentials,
    region: &'static str,
    calls: AtomicUsize,
}

/// The clients of one node, for AWS JSON and for AWS Query.
#[derive(Clone)]
struct Node {
    endpoint: String,
    json: JsonClient,
    query: client::Client,
}

impl Caller {
    pub(super) fn new(cluster: &Cluster, (access_key_id, secret): (&str, &str)) -> Self {
        let node = |(number, zone): (usize, &tests::Zone)| Node {
            endpoint: zone.endpoint.clone(),
            json: JsonClient::new(&zone.endpoint, cluster.region(), (access_key_id, secret)),
            query: cluster.client_of_key((access_key_id, secret), number),
        };
        Self {
            nodes: cluster.zones().iter().enumerate().map(node).collect(),
            // Nodes close idle connections after five seconds.
            rest: Client::builder(TokioExecutor::new()).pool_idle_timeout(Duration::from_secs(1)).build_http(),
            credentials: Credentials::new(access_key_id, secret),
            region: cluster.region(),
            calls: AtomicUsize::new(0),
        }
    }

    /// Returns a caller with the same access key, who calls only this node.
    pub(super) fn at(&self, cluster: &Cluster, node: usize) -> Self {
        let key = (self.credentials.access_key_id.as_str(), self.credentials.secret_access_key.as_str());
        let mut caller = Self::new(cluster, key);
        caller.nodes = vec![caller.nodes.swap_remove(node)];
        caller
    }

    /// Returns a caller who uses a bearer token for these services in AWS JSON.
    pub(super) fn with_token(&self, services: &[&str]) -> Self {
        let token = self.nodes[0].query.token(TOKEN_LIFETIME, services);
        let node = |node: &Node| Node { json: node.json.with_token(&token), ..node.clone() };
        Self {
            nodes: self.nodes.iter().map(node).collect(),
            rest: self.rest.clone(),
            credentials: self.credentials.clone(),
            region: self.region,
            calls: AtomicUsize::new(0),
        }
    }

    /// Returns the number of its calls.
    pub(super) fn calls(&self) -> usize {
        self.calls.load(Ordering::Relaxed)
    }

    /// Calls an operation. The error of an entry of a batch counts as the error of the call.
    pub(super) async fn call(&self, service: &ServiceInfo, operation: &OperationInfo, body: &Value) -> Result<Outcome> {
        let node = self.next_node();
        let outcome = match operation.http {
            Some(http) => self.call_rest(node, service, http, body).await?,
            // A service without a prefix for `X-Amz-Target` uses AWS Query.
            None if service.target_prefix.is_empty() => match node.query.call(service.name, operation.name, body).await
            {
                Ok(response) => Ok(response),
                Err(CallError::Refused { code, message }) => Err(Refusal { code, message }),
                Err(CallError::NoAnswer(message)) => Err(Refusal { code: "no response".to_owned(), message }),
            },
            None => node.json.call_operation(service, operation.name, body).await?,
        };
        Ok(outcome.and_then(without_entry_error))
    }

    /// Like [`Self::call`], at one entrance.
    pub(super) async fn call_at(&self, entrance: Entrance, request: &Request, body: &Value) -> Result<Outcome> {
        if entrance == Entrance::Single {
            return self.call(request.service, request.operation, body).await;
        }
        let outcome = entrance.call(&self.next_node().json, request.service, request.operation.name, body).await?;
        Ok(outcome.and_then(without_entry_error))
    }

    /// Like [`Self::call`], at each entrance of the operation.
    pub(super) async fn call_everywhere(&self, request: &Request, body: &Value) -> Result<Outcomes> {
        let mut outcomes = Outcomes::default();
        for &entrance in Entrance::all_of(&request.label()) {
            outcomes.0.push((entrance, self.call_at(entrance, request, body).await?));
        }
        Ok(outcomes)
    }

    fn next_node(&self) -> &Node {
        &self.nodes[self.calls.fetch_add(1, Ordering::Relaxed) % self.nodes.len()]
    }

    /// Calls a REST operation, and retries while the cluster is unavailable.
    async fn call_rest(&self, node: &Node, service: &ServiceInfo, http: HttpBinding, body: &Value) -> Result<Outcome> {
        let mut members = body.as_object().context("a request is an object")?.clone();

        // One member can be a part of the path, as `{label}`.
        let mut path = http.path.to_owned();
        if let Some((start, rest)) = http.path.split_once('{') {
            let (label, end) = rest.split_once('}').context("a label has an end")?;
            let value = members.remove(label).unwrap_or_default();
            path = format!("{start}{}{end}", percent_encoded(value.as_str().unwrap_or("-")));
        }

        // The others go into the query, which SigV4 wants sorted, or else into the body.
        let pair = |name: &&str| Some(format!("{name}={}", percent_encoded(members.remove(*name)?.as_str()?)));
        let mut pairs: Vec<String> = http.query.iter().filter_map(pair).collect();
        pairs.sort();
        let query = pairs.join("&");
        let payload =
            Bytes::from(if http.query.is_empty() { Value::Object(members).to_string() } else { String::new() });
        let url = format!("{}{}?{query}", node.endpoint, path);

        let mut attempts = 1;
        loop {
            let request = hyper::Request::builder().method(http.method).uri(url.trim_end_matches('?'));
            let mut request = request.body(Full::new(payload.clone()))?;
            *request.headers_mut() = self.sign(node, service, (http.method, &path), &query, &payload)?;
            let (head, body) = self.rest.request(request).await?.into_parts();
            let response: Value = serde_json::from_slice(&body.collect().await?.to_bytes()).unwrap_or_default();
            if head.status.is_success() {
                return Ok(Ok(response));
            }

            let code = head.headers.get("x-amzn-errortype").context("an error has a code")?.to_str()?.to_owned();
            let error = Refusal { code, message: response.to_string() };
            if !error.is_unavailable() || attempts == ATTEMPTS_MAX {
                return Ok(Err(error));
            }
            attempts += 1;
        }
    }

    /// Returns the headers of a signed request. The crate `client` signs only a POST without a query.
    #[allow(clippy::disallowed_methods, reason = "a client signs with the wall clock")]
    fn sign(
        &self,
        node: &Node,
        service: &ServiceInfo,
        (method, path): (&str, &str),
        query: &str,
        payload: &[u8],
    ) -> Result<HeaderMap> {
        let authority = node.endpoint.trim_start_matches("http://");
        let scope = Scope { region: self.region, service: service.name };
        // SigV4 encodes the path a second time.
        let path = &path.replace('%', "%25");
        let signing = Signing { authority, path, target: None, payload };
        let mut headers = client::sign(&self.credentials, &scope, &signing, SystemTime::now());
        let time = headers["x-amz-date"].to_str()?;
        let hash = headers["x-amz-content-sha256"].to_str()?;

        // Keep the time and the payload's hash, and compute the signature again with the real method and query.
        let canonical =
            format!("{}\n{path}\n{query}\nhost:{authority}\nx-amz-date:{time}\n\nhost;x-amz-date\n{hash}", method);
        let scope = format!("{}/{}/{}/aws4_request", &time[..8], self.region, service.name);
        let to_sign =
            format!("AWS4-HMAC-SHA256\n{time}\n{scope}\n{}", hex::encode(crypto::sha256(canonical.as_bytes())));
        let secret = format!("AWS4{}", self.credentials.secret_access_key.as_str()).into_bytes();
        let mac = |key: Vec<u8>, part: &str| {
            hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), part.as_bytes()).as_ref().to_vec()
        };
        // The fold derives the signing key: one HMAC for each part of the scope.
        let signature = hex::encode(mac(scope.split('/').fold(secret, mac), &to_sign));

        let credential = format!("{}/{scope}", self.credentials.access_key_id);
        let authorization =
            format!("AWS4-HMAC-SHA256 Credential={credential}, SignedHeaders=host;x-amz-date, Signature={signature}");
        headers.remove("x-amz-content-sha256");
        headers.insert("authorization", authorization.parse()?);
        headers.insert("content-type", "application/json".parse()?);
        Ok(headers)
    }
}

fn without_entry_error(response: Value) -> Outcome {
    entry_error(&response).map_or(Ok(response), Err)
}

/// Returns the error of the first entry in the response of a batch.
fn entry_error(response: &Value) -> Option<Refusal> {
    let code = ["/Errors/0/ErrorCode", "/Entries/0/ErrorCode"].iter().find_map(|path| response.pointer(path)?.as_str());
    let code = code.or_else(|| response.pointer("/InvalidParameters/0").map(|_| "ParameterNotFound"))?;
    Some(Refusal { code: code.to_owned(), message: response.to_string() })
}

fn percent_encoded(text: &str) -> String {
    let encoded = |byte: u8| match byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(encoded).collect()
}
