//! Requests to webhooks, signed as <https://www.standardwebhooks.com> describes. Most languages have a library that verifies them.

use crate::limits::WEBHOOK_ANSWER_BYTES_MAX;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use crypto::{Secret, hmac_sha256};
use http::uri::Scheme;
use http::{Request, Response, header};
use http_client::{authorities, trusting};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use std::path::Path;
use std::time::SystemTime;

/// Characters that are percent-encoded in a `webhook-id`. A dot ends the id in the signed string, and `@` starts the sender.
const RESERVED: &AsciiSet = &CONTROLS.add(b' ').add(b'%').add(b'.').add(b'@');

/// A service that receives signed requests.
#[derive(Debug, Clone, Copy)]
pub struct Webhook<'a> {
    /// Where the requests go.
    pub url: &'a str,
    /// File with the key that signs them: `whsec_` and base64. Read for each request, so that a new key takes effect.
    pub key: &'a Path,
    /// Authorities of the service's certificate, as a PEM file; the system's if there is none.
    pub ca: Option<&'a Path>,
}

impl Webhook<'_> {
    /// Sends a JSON document for the resource with the ARN `sender`. A retry has the same id.
    ///
    /// # Errors
    /// Why there is no answer, for the operator.
    pub async fn post(&self, id: &str, sender: &str, body: String) -> Result<Response<Vec<u8>>, String> {
        let id = &webhook_id(id, sender);
        let timestamp = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |elapsed| elapsed.as_secs());
        let request = Request::post(self.url)
            .header(header::CONTENT_TYPE, "application/json")
            .header("webhook-id", id)
            .header("webhook-timestamp", timestamp)
            .header("webhook-signature", sign(&self.key().await?, id, timestamp, &body))
            .body(body.into_bytes())
            .map_err(|cause| cause.to_string())?;
        send(request, self.ca).await
    }

    async fn key(&self) -> Result<Secret, String> {
        let unreadable = |cause: &dyn std::fmt::Display| format!("{} cannot be read: {cause}", self.key.display());
        let text = tokio::fs::read_to_string(&self.key).await.map_err(|cause| unreadable(&cause))?;
        let key =
            BASE64.decode(text.trim().trim_start_matches("whsec_")).map_err(|_| unreadable(&"it is no base64"))?;
        Ok(Secret::new(key))
    }
}

/// Sends a request to its URL. `ca` has the authorities of the server's certificate, as a PEM file; the system's if there is none. It is
/// only read for `https`.
///
/// # Errors
/// Why there is no answer, for the operator.
pub async fn send(request: Request<Vec<u8>>, ca: Option<&Path>) -> Result<Response<Vec<u8>>, String> {
    // The rest of the URL may be a secret.
    let host = request.uri().host().unwrap_or_default().to_owned();
    let ca = ca.filter(|_| request.uri().scheme() == Some(&Scheme::HTTPS));
    let tls = ca.map(|ca| authorities(Some(ca)).map(trusting)).transpose()?;
    let answer = http_client::send(request, tls.as_ref(), WEBHOOK_ANSWER_BYTES_MAX).await;
    answer.map_err(|cause| format!("{host}: {cause}"))
}

/// Returns `ID@SENDER`. Callers can choose the whole body, so the id is the only signed part that can name the sender.
fn webhook_id(id: &str, sender: &str) -> String {
    format!("{}@{}", utf8_percent_encode(id, RESERVED), utf8_percent_encode(sender, RESERVED))
}

fn sign(key: &Secret, id: &str, timestamp: u64, body: &str) -> String {
    format!("v1,{}", BASE64.encode(hmac_sha256(key.expose_secret(), format!("{id}.{timestamp}.{body}").as_bytes())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_error_does_not_show_the_url() {
        let request = Request::post("http://ann:hunter2@127.0.0.1:1/hunter2?token=hunter2").body(Vec::new());
        let cause = send(request.expect("a request"), None).await.expect_err("nobody listens");
        assert!(cause.starts_with("127.0.0.1: ") && !cause.contains("hunter2"), "{cause}");
    }

    #[test]
    fn an_id_cannot_name_another_sender() {
        let id = webhook_id("a@arn:aws:iam::1:root.1\n%", "arn:aws:events:us-east-1:2:rule/b.c");
        assert_eq!(id, "a%40arn:aws:iam::1:root%2E1%0A%25@arn:aws:events:us-east-1:2:rule/b%2Ec");
    }

    /// The example of the specification.
    #[test]
    fn a_signature_is_that_of_the_specification() {
        let key = Secret::new(BASE64.decode("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").expect("base64"));
        let signature = sign(&key, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330, r#"{"test": 2432232314}"#);
        assert_eq!(signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }
}
