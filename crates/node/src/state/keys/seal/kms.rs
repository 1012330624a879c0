//! A seal whose key another KMS encrypts: AWS's, or another cluster's.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_Encrypt.html>

use crate::SystemClock;
use crate::base::config::KmsSeal;
use crate::base::{access_key, limits};
use aws_sigv4::http_request::{SignableBody, SignableRequest, SigningSettings, sign};
use aws_sigv4::sign::v4;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use crypto::Secret;
use http::Request;
use replica::Clock as _;
use serde_json::{Value, json};
use std::error::Error;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

type Failure = Box<dyn Error + Send + Sync>;

/// Encrypts a key of a seal.
///
/// # Errors
/// The reason, for the operator.
pub(super) async fn encrypt(kms: &KmsSeal, key: &Secret) -> Result<Vec<u8>, String> {
    let plaintext = BASE64_STANDARD.encode(key.expose_secret());
    let answer = call(kms, "Encrypt", json!({ "KeyId": kms.key_id, "Plaintext": plaintext })).await?;
    member(&answer, "CiphertextBlob")
}

/// Decrypts a key of a seal.
///
/// # Errors
/// The reason, for the operator.
pub(super) async fn decrypt(kms: &KmsSeal, blob: &[u8]) -> Result<Secret, String> {
    let blob = BASE64_STANDARD.encode(blob);
    let answer = call(kms, "Decrypt", json!({ "KeyId": kms.key_id, "CiphertextBlob": blob })).await?;
    member(&answer, "Plaintext").map(Secret::new)
}

async fn call(kms: &KmsSeal, operation: &str, mut input: Value) -> Result<Value, String> {
    // Policies can allow the access key this context alone.
    input["EncryptionContext"] = json!({ "lockstep": "seal" });
    let calling = async {
        let now = UNIX_EPOCH + Duration::from_millis(SystemClock.now().as_millis());
        let request = request(kms, operation, input.to_string().into_bytes(), now)?;
        let answer = rotators::send(request, kms.ca.as_deref()).await?;
        match answer.status().is_success() {
            true => Ok::<Value, Failure>(serde_json::from_slice(answer.body())?),
            // The text names the KMS's error.
            false => Err(format!("{}: {}", answer.status(), String::from_utf8_lossy(answer.body())).into()),
        }
    };
    let called = tokio::time::timeout(limits::SEAL_TIMEOUT, calling).await;
    called.map_err(|_| format!("{} does not answer", kms.url))?.map_err(|cause: Failure| cause.to_string())
}

/// The signed request.
fn request(kms: &KmsSeal, operation: &str, body: Vec<u8>, now: SystemTime) -> Result<Request<Vec<u8>>, Failure> {
    let url = format!("{}/", kms.url.trim_end_matches('/'));
    let target = format!("TrentService.{operation}");
    let headers = [("content-type", "application/x-amz-json-1.1"), ("x-amz-target", &target)];
    let identity = access_key::read(&kms.credentials)?.into();
    let signing = v4::SigningParams::builder().identity(&identity).region(&kms.region).name("kms").time(now);
    let signing = signing.settings(SigningSettings::default()).build()?.into();
    let signable = SignableRequest::new("POST", &url, headers.into_iter(), SignableBody::Bytes(&body))?;
    let (instructions, _signature) = sign(signable, &signing)?.into_parts();
    let request = headers.into_iter().fold(Request::post(&url), |request, (name, value)| request.header(name, value));
    let signed = instructions.headers().fold(request, |request, (name, value)| request.header(name, value));
    Ok(signed.body(body)?)
}

fn member(answer: &Value, name: &str) -> Result<Vec<u8>, String> {
    let bytes = answer[name].as_str().and_then(|text| BASE64_STANDARD.decode(text).ok());
    bytes.ok_or_else(|| format!("the KMS's answer has no {name}"))
}
