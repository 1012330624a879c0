//! The transit API of Vault, for clients that encrypt with nothing else: sops, Terraform, and the automatic unsealing of Vault and
//! OpenBao.
//!
//! Each request becomes calls of KMS by the owner of its token. They pass the pipeline of every call, so permissions, request rates
//! and audit records are those of KMS. The transit key `app` is the KMS key with the alias `alias/app`.
//! <https://developer.hashicorp.com/vault/api-docs/secret/transit>
//!
//! `docs/decisions/0113-a-vault-token-is-a-signature.md` has the reasons.

mod calls;
mod cleartext;
mod keys;
mod random;
mod signatures;
mod system;

pub(crate) use cleartext::CleartextTokens;

use super::{headers, status};
use crate::Gateway;
use crate::call::run_to_end::RunToEnd;
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::server::request::{RawRequest, Target, text};
use access::VaultToken;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use calls::{CallError, Calls};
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

/// KMS encrypts no empty plaintext. A zero byte stands for it, with this member in the encryption context.
const EMPTY_CONTEXT: &str = "vault:empty";

/// Precedes the blob of an empty plaintext, so that Decrypt adds [`EMPTY_CONTEXT`]. It is three zero bytes in base64,
/// and no blob of KMS begins with zeros.
const EMPTY_MARK: &str = "AAAA";

/// The members of a transit request that a ciphertext is bound to, and that Decrypt must repeat. They become its encryption context.
const CONTEXT: [&str; 2] = ["associated_data", "context"];

/// Returns true for a path of Vault's API.
pub(crate) fn matches(head: &Parts) -> bool {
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
    ListKeys,
    RotateKey,
    Sign,
    Verify,
    Random,
    LookUpToken,
}

impl Task {
    /// Returns the task of a request, and the alias of its key.
    fn of(head: &Parts) -> Option<(Self, String)> {
        let path = head.uri.path().strip_prefix(ROOT)?;
        let parts: Vec<&str> = path.trim_end_matches('/').split('/').collect();
        let asks_for_list = head.uri.query().is_some_and(|query| query.split('&').any(|pair| pair == "list=true"));
        let lists = head.method == "LIST" || head.method == Method::GET && asks_for_list;
        let is_write = [Method::POST, Method::PUT].contains(&head.method);

        let (task, key) = match (is_write, parts.as_slice()) {
            (true, ["transit", "encrypt", key]) => (Self::Encrypt, key),
            (true, ["transit", "decrypt", key]) => (Self::Decrypt, key),
            (true, ["transit", "rewrap", key]) => (Self::Rewrap, key),
            (true, ["transit", "datakey", "plaintext", key]) => (Self::DataKey, key),
            (true, ["transit", "datakey", "wrapped", key]) => (Self::DataKeyWithoutPlaintext, key),
            (true, ["transit", "keys", key]) => (Self::CreateKey, key),
            (true, ["transit", "keys", key, "config"]) => (Self::ConfigureKey, key),
            (true, ["transit", "keys", key, "rotate"]) => (Self::RotateKey, key),
            (true, ["transit", "sign", key] | ["transit", "sign", key, _]) => (Self::Sign, key),
            (true, ["transit", "verify", key] | ["transit", "verify", key, _]) => (Self::Verify, key),
            (true, ["transit", "random"] | ["transit", "random", _]) => (Self::Random, &""),
            (false, ["transit", "keys"]) if lists => (Self::ListKeys, &""),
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
            Self::RotateKey | Self::Sign | Self::Verify => ("kms", "DescribeKey"),
            Self::ListKeys => ("kms", "ListAliases"),
            Self::Random => ("kms", "GenerateRandom"),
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

/// Handles a request of this protocol. It runs to its end, also if the client hangs up: a key would miss its alias.
pub(crate) async fn respond(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let gateway = gateway.clone();
    RunToEnd::new(async move { process(&gateway, raw).await }).await
}

async fn process(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    gateway.cleartext_tokens.observe(&raw);
    if let Some(body) = system::respond(gateway, &raw) {
        return Ok(http_response(StatusCode::OK, &body, ""));
    }

    let Some((task, key)) = Task::of(&raw.head) else {
        // The pipeline rejects and records the unknown operation.
        let response = gateway.respond(raw).await?;
        let failure = response.outcome.err().unwrap_or_else(Failure::internal);
        return Ok(http_response(status_of(&failure, true), &errors(&failure), &response.request_id));
    };

    let mut calls = Calls { gateway, raw: &raw, request_id: String::new() };
    let (status, body) = match run(&mut calls, task, &key).await {
        Ok(Value::Null) if task == Task::ListKeys => (StatusCode::NOT_FOUND, json!({ "errors": [] })),
        Ok(Value::Null) => (StatusCode::NO_CONTENT, Value::Null),
        Ok(data) => (StatusCode::OK, success_body(&calls.request_id, &data)),
        Err(CallError::Rejected(failure)) => (status_of(&failure, task == Task::ReadKey), errors(&failure)),
        Err(CallError::Dropped(dropped)) => return Err(dropped),
    };
    Ok(http_response(status, &body, &calls.request_id))
}

/// Returns Vault's `data`; null if there is none.
async fn run(calls: &mut Calls<'_>, task: Task, key: &str) -> Result<Value, CallError> {
    // A parse error is passed on to the first call, so that the pipeline rejects and records it.
    let params = calls.raw.body.clone().and_then(|body| members(&body));
    match task {
        Task::ReadKey => return calls.read_key(key, params.map(drop)).await,
        Task::CreateKey => return calls.create_key(key, params).await,
        Task::ConfigureKey => return calls.configure_key(key, params).await,
        Task::DeleteKey => return calls.delete_key(key, params.map(drop)).await,
        Task::ListKeys => return calls.list_keys(params.map(drop)).await,
        Task::RotateKey => return calls.rotate_key(key, params.map(drop)).await,
        Task::Sign | Task::Verify => return calls.sign_or_verify(key, task, params).await,
        Task::Random => return calls.random(params).await,
        _ => {}
    }

    // Each remaining task is a single call.
    let is_empty = params.as_ref().is_ok_and(|params| is_empty(task, params));
    let response = calls.call(task.operation(), params.and_then(|params| request(task, key, &params))).await?;
    let mark = if is_empty { EMPTY_MARK } else { "" };
    let ciphertext = format!("{CIPHERTEXT}{mark}{}", response["CiphertextBlob"].as_str().unwrap_or_default());
    Ok(match task {
        Task::Decrypt if is_empty => json!({ "plaintext": "" }),
        Task::Decrypt => json!({ "plaintext": response["Plaintext"] }),
        Task::DataKey => json!({ "ciphertext": ciphertext, "key_version": 1, "plaintext": response["Plaintext"] }),
        Task::LookUpToken => describe_token(calls, &response),
        _ => json!({ "ciphertext": ciphertext, "key_version": 1 }),
    })
}

/// Returns true if a request is about an empty plaintext.
fn is_empty(task: Task, params: &Map<String, Value>) -> bool {
    match task {
        Task::Encrypt => params.get("plaintext").is_some_and(|plaintext| plaintext == ""),
        Task::Decrypt | Task::Rewrap => {
            member(params, "ciphertext").is_some_and(|text| text.starts_with(&[CIPHERTEXT, EMPTY_MARK].concat()))
        }
        _ => false,
    }
}

/// Returns a part of the request's path, counted from `transit`.
fn path_part(head: &Parts, place: usize) -> Option<&str> {
    head.uri.path().strip_prefix(ROOT)?.split('/').nth(place).filter(|part| !part.is_empty())
}

/// Returns the request of KMS or STS.
fn request(task: Task, key: &str, params: &Map<String, Value>) -> Result<Value, Failure> {
    if params.contains_key("batch_input") {
        return Err(Failure::serialization("batch_input is not supported. Send one request for each item"));
    }

    let mut context: Map<String, Value> =
        CONTEXT.iter().filter_map(|name| Some(((*name).to_owned(), member(params, name)?.into()))).collect();
    let mut plaintext = member(params, "plaintext");
    if is_empty(task, params) {
        context.insert(EMPTY_CONTEXT.to_owned(), "true".into());
        // One zero byte, in base64.
        plaintext = Some("AA==".to_owned());
    }

    let blob = || {
        let text = member(params, "ciphertext").unwrap_or_default();
        let blob = text.strip_prefix(CIPHERTEXT).map(|blob| blob.strip_prefix(EMPTY_MARK).unwrap_or(blob).to_owned());
        let malformed = || Failure::serialization(format!("The ciphertext does not begin with {CIPHERTEXT}"));
        checked_base64("ciphertext", blob.ok_or_else(malformed)?)
    };

    Ok(match task {
        Task::Encrypt => {
            let plaintext = plaintext.map(|text| checked_base64("plaintext", text)).transpose()?;
            json!({ "KeyId": key, "Plaintext": plaintext, "EncryptionContext": context })
        }
        Task::Decrypt => json!({ "KeyId": key, "CiphertextBlob": blob()?, "EncryptionContext": context }),
        Task::Rewrap => json!({
            "CiphertextBlob": blob()?, "SourceKeyId": key, "SourceEncryptionContext": context,
            "DestinationKeyId": key, "DestinationEncryptionContext": context,
        }),
        Task::DataKey | Task::DataKeyWithoutPlaintext => {
            let bits = member(params, "bits").unwrap_or_else(|| "256".to_owned());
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

/// Returns a member as a string. Vault's command line sends all values as strings. An empty string counts as missing.
fn member(params: &Map<String, Value>, name: &str) -> Option<String> {
    match params.get(name)? {
        Value::String(text) => (!text.is_empty()).then(|| text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(params[name].to_string()),
        _ => None,
    }
}

/// Rejects a member that is not base64. KMS would reject it too, but without its name.
fn checked_base64(name: &str, text: String) -> Result<String, Failure> {
    match BASE64_STANDARD.decode(&text) {
        Ok(_) => Ok(text),
        Err(_) => Err(Failure::serialization(format!("{name} is not valid base64"))),
    }
}

/// Describes the request's token as Vault does. `caller` is the response of GetCallerIdentity.
fn describe_token(calls: &Calls<'_>, caller: &Value) -> Value {
    let expires_at = token(&calls.raw.head).and_then(|token| token.expires_at());
    let seconds_left = expires_at.map_or(0, |at| at.millis_since(calls.gateway.clock.now()) / 1000);
    json!({
        "display_name": caller["Arn"], "entity_id": caller["UserId"], "meta": { "account": caller["Account"] },
        "ttl": seconds_left, "renewable": false, "type": "batch", "policies": [],
    })
}

/// Returns the envelope of every result.
fn success_body(request_id: &str, data: &Value) -> Value {
    json!({
        "request_id": request_id, "lease_id": "", "renewable": false, "lease_duration": 0,
        "data": data, "wrap_info": null, "warnings": null, "auth": null,
    })
}

fn errors(failure: &Failure) -> Value {
    // A node that lags accepts the signature of a revoked key, and STS then rejects the call with its own code.
    let code = match failure.fault.code {
        "InvalidClientTokenId" => "UnrecognizedClientException",
        other => other,
    };
    json!({ "errors": [format!("{code}: {}", failure.fault.message)] })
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

fn http_response(status: StatusCode, body: &Value, request_id: &str) -> Response<Body> {
    let text = if body.is_null() { String::new() } else { body.to_string() };
    let mut response = Response::new(Body::new(Full::new(Bytes::from(text))));
    *response.status_mut() = status;
    headers::insert(response.headers_mut(), "application/json", request_id);
    response
}

#[cfg(test)]
mod tests {
    use super::*;
    use access::AuthError;
    use operation::Fault;

    #[test]
    fn a_revoked_key_has_one_error_whichever_layer_rejects_it() {
        let of_gateway = Failure::from(AuthError::UnknownKey);
        let message = AuthError::UnknownKey.to_string();
        let of_sts = Failure::from(Fault::new(FaultKind::Unauthenticated, "InvalidClientTokenId", message));

        assert_eq!(errors(&of_sts), errors(&of_gateway));
        assert_eq!(status_of(&of_sts, true), status_of(&of_gateway, true));
    }
}
