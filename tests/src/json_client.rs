//! A client of AWS JSON and AWS Query that calls any operation by its name and sends any body, valid or not.

use anyhow::{Context, Result};
use bytes::Bytes;
use client::{Credentials, Scope, Signing, sign};
use http_body_util::{BodyExt as _, Full};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use proto::ServiceInfo;
use serde_json::Value;
use std::time::{Duration, SystemTime};

/// Maximum number of attempts of a call that finds no leader. A node waits up to three seconds for one.
const ATTEMPTS_MAX: u32 = 10;
/// Pause between two attempts.
const PAUSE: Duration = Duration::from_millis(100);
/// A connection that was idle for this long is not used again. A request that is sent just as the node closes it gets no response.
const IDLE_MAX: Duration = Duration::from_secs(1);

/// Calls one node with one access key.
#[derive(Clone)]
pub struct JsonClient {
    client: Client<HttpConnector, Full<Bytes>>,
    endpoint: String,
    region: String,
    credentials: Credentials,
    /// The `amz-sdk-invocation-id`, and the number of the attempt.
    invocation: Option<(String, u32)>,
    /// A bearer token, which replaces the signature.
    token: Option<String>,
}

/// An error as AWS sends it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    /// The code, such as `AccessDeniedException`.
    pub code: String,
    /// Empty if AWS gives no text.
    pub message: String,
}

impl JsonClient {
    /// A client with this access key id and secret.
    pub fn new(endpoint: &str, region: &str, (access_key_id, secret): (&str, &str)) -> Self {
        Self {
            client: Client::builder(TokioExecutor::new()).pool_idle_timeout(IDLE_MAX).build_http(),
            endpoint: endpoint.to_owned(),
            region: region.to_owned(),
            credentials: Credentials::new(access_key_id, secret),
            invocation: None,
            token: None,
        }
    }

    /// The same client with a bearer token in place of its signature.
    #[must_use]
    pub fn with_token(&self, token: &str) -> Self {
        Self { token: Some(token.to_owned()), ..self.clone() }
    }

    /// Calls an operation of the service with this signing name. Retries a call that finds no leader, as SDKs do: on a busy machine, a cluster
    /// may elect a new leader at any time. Fails if there is no response.
    ///
    /// # Panics
    /// If there is no such service.
    pub async fn call(&self, service: &str, operation: &str, body: Value) -> Result<Result<Value, Refusal>> {
        let info = proto::json_service(service, operation).expect("a service of the model");
        self.call_operation(info, operation, &body).await
    }

    /// Makes attempt number `count` of the call with this `amz-sdk-invocation-id`.
    ///
    /// # Panics
    /// If there is no such service.
    pub async fn attempt(
        &self,
        service: &str,
        operation: &str,
        body: &Value,
        invocation: &str,
        count: u32,
    ) -> Result<Result<Value, Refusal>> {
        let info = proto::json_service(service, operation).expect("a service of the model");
        let attempt = Self { invocation: Some((invocation.to_owned(), count)), ..self.clone() };
        attempt.exchange(info, operation, body).await
    }

    /// Like [`JsonClient::call`], for an operation in AWS JSON, or in AWS Query without members. An XML response is returned as text.
    pub async fn call_operation(
        &self,
        service: &ServiceInfo,
        operation: &str,
        body: &Value,
    ) -> Result<Result<Value, Refusal>> {
        let invocation = uuid::Uuid::new_v4().to_string();
        let mut count = 1;
        loop {
            let attempt = Self { invocation: Some((invocation.clone(), count)), ..self.clone() };
            match attempt.exchange(service, operation, body).await? {
                Err(refusal) if refusal.is_unavailable() && count < ATTEMPTS_MAX => count += 1,
                response => return Ok(response),
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Sends a request and reads its response.
    async fn exchange(&self, service: &ServiceInfo, operation: &str, body: &Value) -> Result<Result<Value, Refusal>> {
        // A service without a target prefix is called in AWS Query.
        if service.target_prefix.is_empty() {
            let body = format!("Action={operation}&Version={}", service.api_version);
            let (is_success, text) = self.send(service, None, "application/x-www-form-urlencoded", body).await?;
            return Ok(if is_success { Ok(Value::String(text)) } else { Err(xml_refusal(&text)) });
        }

        let target = format!("{}.{operation}", service.target_prefix);
        let (is_success, text) =
            self.send(service, Some(&target), "application/x-amz-json-1.1", body.to_string()).await?;
        let response: Value = if text.is_empty() { Value::Null } else { serde_json::from_str(&text).context(text)? };
        Ok(if is_success { Ok(response) } else { Err(json_refusal(&response)) })
    }

    /// Signs and sends a request. Returns whether the HTTP status is a success, and the body.
    async fn send(
        &self,
        service: &ServiceInfo,
        target: Option<&str>,
        content_type: &str,
        body: String,
    ) -> Result<(bool, String)> {
        let scope = Scope { region: &self.region, service: service.name };
        let authority = self.endpoint.trim_start_matches("http://");
        let request = Signing { authority, path: "/", target, payload: body.as_bytes() };
        let headers = sign(&self.credentials, &scope, &request, now());

        let mut request = hyper::Request::post(&self.endpoint).body(Full::new(Bytes::from(body)))?;
        *request.headers_mut() = headers;
        request.headers_mut().insert("content-type", content_type.parse()?);
        if let Some(token) = &self.token {
            request.headers_mut().insert("authorization", format!("Bearer {token}").parse()?);
        }
        if let Some((invocation, count)) = &self.invocation {
            request.headers_mut().insert("amz-sdk-invocation-id", invocation.parse()?);
            request.headers_mut().insert("amz-sdk-request", format!("attempt={count}").parse()?);
        }

        let response = self.client.request(request).await?;
        let is_success = response.status().is_success();
        let body = response.into_body().collect().await?.to_bytes();
        Ok((is_success, String::from_utf8(body.to_vec())?))
    }
}

impl Refusal {
    /// True if the node found no leader in time.
    pub fn is_unavailable(&self) -> bool {
        ["ServiceUnavailableException", "ServiceUnavailable"].contains(&self.code.as_str())
    }
}

fn json_refusal(response: &Value) -> Refusal {
    let text = |name: &str| response[name].as_str().map(str::to_owned);
    let message = text("message").or_else(|| text("Message")).unwrap_or_default();
    Refusal { code: text("__type").unwrap_or_default(), message }
}

fn xml_refusal(response: &str) -> Refusal {
    let between = |from: &str, to: &str| Some(response.split_once(from)?.1.split_once(to)?.0.to_owned());
    Refusal {
        code: between("<Code>", "</Code>").unwrap_or_default(),
        message: between("<Message>", "</Message>").unwrap_or_default(),
    }
}

#[allow(clippy::disallowed_methods, reason = "a client signs with the wall clock")]
fn now() -> SystemTime {
    SystemTime::now()
}
