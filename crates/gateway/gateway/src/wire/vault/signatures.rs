//! Signatures with transit keys, as cosign makes them.

use super::calls::{CallError, Calls};
use super::{CIPHERTEXT, Task, checked_base64, member, path_part};
use crate::failure::Failure;
use serde_json::{Map, Value, json};

impl Calls<'_> {
    /// Signs an input, or verifies its signature.
    pub(super) async fn sign_or_verify(
        &mut self,
        alias: &str,
        task: Task,
        params: Result<Map<String, Value>, Failure>,
    ) -> Result<Value, CallError> {
        let metadata = self.metadata(alias, params.clone().map(drop)).await?;
        let is_rsa = metadata["KeySpec"].as_str().is_some_and(|spec| spec.starts_with("RSA"));
        // The path is `transit/sign/KEY/HASH`, or the same with `verify`.
        let hash = path_part(&self.raw.head, 3);
        let request = params.and_then(|params| request(alias, task, is_rsa, hash, &params));

        if task == Task::Sign {
            let response = self.call(("kms", "Sign"), request).await?;
            let signature = format!("{CIPHERTEXT}{}", response["Signature"].as_str().unwrap_or_default());
            return Ok(json!({ "signature": signature, "key_version": 1 }));
        }

        match self.call(("kms", "Verify"), request).await {
            Err(CallError::Rejected(failure)) if failure.fault.code == "KMSInvalidSignatureException" => {
                Ok(json!({ "valid": false }))
            }
            response => Ok(json!({ "valid": response?["SignatureValid"] })),
        }
    }
}

/// The request of Sign or Verify. `hash` is the algorithm in the path.
fn request(
    alias: &str,
    task: Task,
    is_rsa: bool,
    hash: Option<&str>,
    params: &Map<String, Value>,
) -> Result<Value, Failure> {
    let unsupported = |what: &str| Err(Failure::serialization(format!("{what} is not supported for keys of KMS")));
    let param_or = |name: &str, default: &str| member(params, name).unwrap_or_else(|| default.to_owned());

    let bits = match hash.map_or_else(|| param_or("hash_algorithm", "sha2-256"), str::to_owned).as_str() {
        "sha2-256" => 256,
        "sha2-384" => 384,
        "sha2-512" => 512,
        _ => return unsupported("This hash_algorithm"),
    };
    let scheme = match (is_rsa, param_or("signature_algorithm", "pss").as_str()) {
        (false, _) => "ECDSA",
        (true, "pss") => "RSASSA_PSS",
        (true, "pkcs1v15") => "RSASSA_PKCS1_V1_5",
        _ => return unsupported("This signature_algorithm"),
    };
    if params.contains_key("batch_input") || param_or("marshaling_algorithm", "asn1") != "asn1" {
        return unsupported("batch_input, or another marshaling_algorithm than asn1,");
    }

    let input = member(params, "input").map(|text| checked_base64("input", text)).transpose()?;
    let mut request = json!({
        "KeyId": alias, "Message": input, "SigningAlgorithm": format!("{scheme}_SHA_{bits}"),
        "MessageType": if param_or("prehashed", "false") == "true" { "DIGEST" } else { "RAW" },
    });
    if task == Task::Verify {
        let signature = param_or("signature", "");
        let malformed = || Failure::serialization(format!("The signature does not begin with {CIPHERTEXT}"));
        let signature = signature.strip_prefix(CIPHERTEXT).ok_or_else(malformed)?;
        request["Signature"] = checked_base64("signature", signature.to_owned())?.into();
    }
    Ok(request)
}
