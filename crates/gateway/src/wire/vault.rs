//! The transit API of Vault, for clients that encrypt with nothing else: sops, Terraform, and the automatic unsealing of Vault and
//! OpenBao.
//!
//! Each request becomes calls of KMS by the owner of its token. They pass the pipeline of every call, so permissions, request rates
//! and audit records are those of KMS. The transit key `app` is the KMS key with the alias `alias/app`.
//! <https://developer.hashicorp.com/vault/api-docs/secret/transit>

mod calls;
mod keys;

use super::{headers, status};
use crate::Gateway;
use crate::call::run_to_end::RunToEnd;
use crate::failure::Failure;
use crate::overload::refusal_rate::Unanswered;
use crate::server::request::{RawRequest, Target, text};
use access::VaultToken;
use bytes::Bytes;
use calls::{Calls, Ended};
use http::request::Parts;
use http::{Method, Response, StatusCode};
use http_body_util::Full;
use operation::FaultKind;
use serde_json::{Map, Value, json};
use std::sync::Arc;
use tonic::body::Body;

/// The start of every path of Vault's API.
const ROOT: &str = "/v1/";

/// The header with the token.
const TOKEN: &str = "x-vault-token";

/// The start of a transit ciphertext. KMS names the key material inside of the ciphertext, so there is one version.
const CIPHERTEXT: &str = "vault:v1:";

/// The members of a transit request that a ciphertext is bound to, and that Decrypt must repeat. They become its encryption context.
const CONTEXT: [&str; 2] = ["associated_data", "context"];

/// Returns true for a path of Vault's API.
pub(crate) fn is_spoken(head: &Parts) -> bool {
    head.uri.path().starts_with(ROOT)
}

/// Returns the token of a request, not yet verified.
pub(crate) fn token(head: &Parts) -> Option<VaultToken<'_>> {
    VaultToken::parse(text(&head.headers, TOKEN)?)
}

/// The operation of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Task {
    Encrypt,
    Decrypt,
    /// Encrypts a ciphertext again, under the newest key material.
    Rewrap,
    DataKey,
    DataKeyWithoutPlaintext,
    ReadKey,
    CreateKey,
    ConfigureKey,
    DeleteKey,
    LookUpToken,
}

impl Task {
    /// Returns the task of a request, and the alias of its key.
    fn of(head: &Parts) -> Option<(Self, String)> {
        let path = head.uri.path().strip_prefix(ROOT)?;
        let parts: Vec<&str> = path.split('/').collect();
        let is_write = [Method::POST, Method::PUT].contains(&head.method);
        let (task, key) = match (is_write, parts.as_slice()) {
            (true, ["transit", "encrypt", key]) => (Self::Encrypt, key),
            (true, ["transit", "decrypt", key]) => (Self::Decrypt, key),
            (true, ["transit", "rewrap", key]) => (Self::Rewrap, key),
            (true, ["transit", "datakey", "plaintext", key]) => (Self::DataKey, key),
            (true, ["transit", "datakey", "wrapped", key]) => (Self::DataKeyWithoutPlaintext, key),
            (true, ["transit", "keys", key]) => (Self::CreateKey, key),
            (true, ["transit", "keys", key, "config"]) => (Self::ConfigureKey, key),
            (false, ["transit", "keys", key]) if head.method == Method::GET => (Self::ReadKey, key),
            (false, ["transit", "keys", key]) if head.method == Method::DELETE => (Self::DeleteKey, key),
            (false, ["auth", "token", "lookup-self"]) if head.method == Method::GET => (Self::LookUpToken, &""),
            _ => return None,
        };
        Some((task, format!("alias/{key}")))
    }

    /// The first call that it makes.
    fn operation(self) -> (&'static str, &'static str) {
        match self {
            Self::Encrypt => ("kms", "Encrypt"),
            Self::Decrypt => ("kms", "Decrypt"),
            Self::Rewrap => ("kms", "ReEncrypt"),
            Self::DataKey => ("kms", "GenerateDataKey"),
            Self::DataKeyWithoutPlaintext => ("kms", "GenerateDataKeyWithoutPlaintext"),
            Self::ReadKey | Self::CreateKey | Self::ConfigureKey | Self::DeleteKey => ("kms", "DescribeKey"),
            Self::LookUpToken => ("sts", "GetCallerIdentity"),
        }
    }
}

/// Returns the operation that a request calls first.
pub(crate) fn target(head: &Parts) -> Target {
    match Task::of(head).map(|(task, _)| task.operation()) {
        Some((service, operation)) => Target::Known { service, operation },
        None => Target::unknown(head.uri.path()),
    }
}

/// Answers a request of this protocol. It runs to its end, also if the client hangs up: a key would miss its alias.
pub(crate) async fn answer(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, Unanswered> {
    let gateway = gateway.clone();
    RunToEnd::new(async move { process(&gateway, raw).await }).await
}

async fn process(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, Unanswered> {
    let Some((task, key)) = Task::of(&raw.head) else {
        let answer = gateway.answer(raw).await?;
        let failure = answer.outcome.err().unwrap_or_else(Failure::internal);
        return Ok(written(status_of(&failure, true), &errors(&failure), &answer.request_id));
    };
    let mut calls = Calls { gateway, raw: &raw, request_id: String::new() };
    let (status, body) = match run(&mut calls, task, &key).await {
        Ok(Value::Null) => (StatusCode::NO_CONTENT, Value::Null),
        Ok(data) => (StatusCode::OK, secret(&calls.request_id, &data)),
        Err(Ended::Refused(failure)) => (status_of(&failure, task == Task::ReadKey), errors(&failure)),
        Err(Ended::Unanswered(unanswered)) => return Err(unanswered),
    };
    Ok(written(status, &body, &calls.request_id))
}

/// Returns Vault's `data`; null if there is none.
async fn run(calls: &mut Calls<'_>, task: Task, key: &str) -> Result<Value, Ended> {
    let sent = calls.raw.body.clone().and_then(|body| members(&body));
    match task {
        Task::ReadKey => return calls.read_key(key, sent.map(drop)).await,
        Task::CreateKey => return calls.create_key(key, sent).await,
        Task::ConfigureKey => return calls.configure_key(key, sent).await,
        Task::DeleteKey => return calls.delete_key(key, sent.map(drop)).await,
        _ => {}
    }
    let answer = calls.call(task.operation(), sent.and_then(|sent| request(task, key, &sent))).await?;
    Ok(match task {
        Task::Decrypt => json!({ "plaintext": answer["Plaintext"] }),
        Task::DataKey => json!({ "ciphertext": ciphertext(&answer), "plaintext": answer["Plaintext"] }),
        Task::LookUpToken => shown_token(calls, &answer),
        _ => json!({ "ciphertext": ciphertext(&answer) }),
    })
}

/// Returns the request of KMS or STS.
fn request(task: Task, key: &str, sent: &Map<String, Value>) -> Result<Value, Failure> {
    if sent.contains_key("batch_input") {
        return Err(Failure::serialization("batch_input is not supported. Send one request for each item"));
    }
    let context: Map<String, Value> =
        CONTEXT.iter().filter_map(|name| Some(((*name).to_owned(), member(sent, name)?.into()))).collect();
    let blob = || {
        let text = member(sent, "ciphertext").unwrap_or_default();
        let blob = text.strip_prefix(CIPHERTEXT).map(str::to_owned);
        blob.ok_or_else(|| Failure::serialization(format!("The ciphertext does not begin with {CIPHERTEXT}")))
    };
    Ok(match task {
        Task::Encrypt => json!({ "KeyId": key, "Plaintext": member(sent, "plaintext"), "EncryptionContext": context }),
        Task::Decrypt => json!({ "KeyId": key, "CiphertextBlob": blob()?, "EncryptionContext": context }),
        Task::Rewrap => json!({
            "CiphertextBlob": blob()?, "SourceKeyId": key, "SourceEncryptionContext": context,
            "DestinationKeyId": key, "DestinationEncryptionContext": context,
        }),
        Task::DataKey | Task::DataKeyWithoutPlaintext => {
            let bits = member(sent, "bits").unwrap_or_else(|| "256".to_owned());
            let bytes = match bits.as_str() {
                "128" => 16,
                "256" => 32,
                "512" => 64,
                _ => return Err(Failure::serialization("bits must be 128, 256 or 512")),
            };
            json!({ "KeyId": key, "NumberOfBytes": bytes, "EncryptionContext": context })
        }
        _ => json!({}),
    })
}

/// Reads the body. Vault's clients send nothing or `null` in place of an empty object.
fn members(body: &[u8]) -> Result<Map<String, Value>, Failure> {
    match serde_json::from_slice(body) {
        _ if body.trim_ascii().is_empty() => Ok(Map::new()),
        Ok(Value::Null) => Ok(Map::new()),
        Ok(Value::Object(members)) => Ok(members),
        _ => Err(Failure::serialization("The request body is not a JSON object")),
    }
}

/// Returns a member as text. Vault's command line sends all values as texts. An empty text counts as missing.
fn member(sent: &Map<String, Value>, name: &str) -> Option<String> {
    match sent.get(name)? {
        Value::String(text) => (!text.is_empty()).then(|| text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(sent[name].to_string()),
        _ => None,
    }
}

fn ciphertext(answer: &Value) -> String {
    format!("{CIPHERTEXT}{}", answer["CiphertextBlob"].as_str().unwrap_or_default())
}

fn shown_token(calls: &Calls<'_>, caller: &Value) -> Value {
    let expires_at = token(&calls.raw.head).and_then(|token| token.expires_at());
    let left = expires_at.map_or(0, |at| at.millis_since(calls.gateway.clock.now()) / 1000);
    json!({
        "display_name": caller["Arn"], "entity_id": caller["UserId"], "meta": { "account": caller["Account"] },
        "ttl": left, "renewable": false, "type": "batch", "policies": [],
    })
}

/// Returns the envelope of every result.
fn secret(request_id: &str, data: &Value) -> Value {
    json!({
        "request_id": request_id, "lease_id": "", "renewable": false, "lease_duration": 0,
        "data": data, "wrap_info": null, "warnings": null, "auth": null,
    })
}

fn errors(failure: &Failure) -> Value {
    json!({ "errors": [format!("{}: {}", failure.fault.code, failure.fault.message)] })
}

/// Vault's clients retry 429 and 5xx, and take 404 for something that does not exist. `reads` is true if the request reads a thing by
/// its path.
fn status_of(failure: &Failure, reads: bool) -> StatusCode {
    match failure.fault.kind {
        FaultKind::Denied => StatusCode::FORBIDDEN,
        FaultKind::NotFound | FaultKind::Unimplemented if reads => StatusCode::NOT_FOUND,
        _ if failure.is_throttled() => StatusCode::TOO_MANY_REQUESTS,
        _ => status::query(None, failure),
    }
}

fn written(status: StatusCode, body: &Value, request_id: &str) -> Response<Body> {
    let text = if body.is_null() { String::new() } else { body.to_string() };
    let mut response = Response::new(Body::new(Full::new(Bytes::from(text))));
    *response.status_mut() = status;
    headers::insert(response.headers_mut(), "application/json", request_id);
    response
}
