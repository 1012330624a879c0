//! Vault's endpoint that generates random bytes.

use super::calls::{CallError, Calls};
use super::{member, path_part};
use crate::failure::Failure;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Map, Value, json};

impl Calls<'_> {
    /// Generates the number of bytes that the path (`transit/random/N`) or else the body names. The default is 32.
    pub(super) async fn random(&mut self, params: Result<Map<String, Value>, Failure>) -> Result<Value, CallError> {
        let format = params.as_ref().ok().and_then(|params| member(params, "format"));
        let request = params.and_then(|params| {
            let bytes = path_part(&self.raw.head, 2).map(str::to_owned).or_else(|| member(&params, "bytes"));
            match (bytes.map_or(Ok(32), |bytes| bytes.parse::<u16>()), format.as_deref()) {
                (Ok(bytes), None | Some("base64" | "hex")) => Ok(json!({ "NumberOfBytes": bytes })),
                _ => Err(Failure::serialization("bytes must be a number from 1 to 1024, and format base64 or hex")),
            }
        });

        let response = self.call(("kms", "GenerateRandom"), request).await?;
        let text = response["Plaintext"].as_str().unwrap_or_default();
        Ok(match format.as_deref() {
            Some("hex") => {
                json!({ "random_bytes": hex::encode(BASE64_STANDARD.decode(text).expect("KMS writes base64")) })
            }
            _ => json!({ "random_bytes": text }),
        })
    }
}
