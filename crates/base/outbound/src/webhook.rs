//! Requests to webhooks, signed as <https://www.standardwebhooks.com> describes. Most languages have a library that verifies them.

use crate::Call;
use crate::limits::{WEBHOOK_RESPONSE_BYTES_MAX, WEBHOOK_TIMEOUT};
use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use http::{Request, Response, header};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use std::path::Path;
use std::time::SystemTime;
use zeroize::Zeroizing;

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
    /// Why there is no response, for the operator.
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
        Call::new(WEBHOOK_TIMEOUT, WEBHOOK_RESPONSE_BYTES_MAX).ca(self.ca).ask(request).await
    }

    async fn key(&self) -> Result<Zeroizing<Vec<u8>>, String> {
        let unreadable = |cause: &dyn std::fmt::Display| format!("{} cannot be read: {cause}", self.key.display());
        let bytes = tokio::fs::read(&self.key).await.map(Zeroizing::new);
        let text = bytes.and_then(|bytes| textfile::decode(&bytes)).map_err(|cause| unreadable(&cause))?;
        let key = BASE64
            .decode(text.trim().trim_start_matches("whsec_"))
            .map_err(|_| unreadable(&"it is not valid base64"))?;
        if key.is_empty() {
            return Err(unreadable(&"it has no key, so anybody could sign"));
        }
        Ok(Zeroizing::new(key))
    }
}

/// Returns `ID@SENDER`. Callers can choose the whole body, so the id is the only signed part that can name the sender.
fn webhook_id(id: &str, sender: &str) -> String {
    format!("{}@{}", utf8_percent_encode(id, RESERVED), utf8_percent_encode(sender, RESERVED))
}

fn sign(key: &[u8], id: &str, timestamp: u64, body: &str) -> String {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), format!("{id}.{timestamp}.{body}").as_bytes());
    format!("v1,{}", BASE64.encode(tag))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_cannot_name_another_sender() {
        let id = webhook_id("a@arn:aws:iam::1:root.1\n%", "arn:aws:events:us-east-1:2:rule/b.c");
        assert_eq!(id, "a%40arn:aws:iam::1:root%2E1%0A%25@arn:aws:events:us-east-1:2:rule/b%2Ec");
    }

    #[tokio::test]
    async fn a_file_without_a_key_signs_nothing() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let webhook = Webhook { url: "", key: file.path(), ca: None };
        for text in ["", "\r\n", "whsec_\n"] {
            std::fs::write(&file, text).unwrap();
            assert!(webhook.key().await.is_err_and(|error| error.contains("it has no key")), "{text:?}");
        }
    }

    /// The example of the specification.
    #[test]
    fn a_signature_is_that_of_the_specification() {
        let key = BASE64.decode("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").expect("base64");
        let signature = sign(&key, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330, r#"{"test": 2432232314}"#);
        assert_eq!(signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }
}
