//! Requests of Encrypt and Decrypt.

use anyhow::{Context, Result};
use base64::Engine as _;
use proto::kms::v1::{CreateKeyRequest, EncryptRequest};
use serde_json::{Value, json};
use tests::Cluster;

/// The operation's path in gRPC.
pub(crate) const PATH: &str = "/lockstep.kms.v1.KmsService/Encrypt";

const PLAINTEXT: [u8; 256] = [7; 256];

/// Returns the request as a message.
pub(crate) fn message(key_id: &str) -> EncryptRequest {
    EncryptRequest { key_id: Some(key_id.to_owned()), plaintext: Some(PLAINTEXT.to_vec().into()), ..Default::default() }
}

/// Returns the request as AWS JSON.
pub(crate) fn json(key_id: &str) -> Value {
    json!({ "KeyId": key_id, "Plaintext": base64::engine::general_purpose::STANDARD.encode(PLAINTEXT) })
}

/// Returns a request of Decrypt as AWS JSON, for a data key with an encryption context.
pub(crate) async fn decryption(cluster: &Cluster, key_id: &str) -> Result<Value> {
    let context = json!({"purpose": "benchmark"});
    let request = json!({"KeyId": key_id, "KeySpec": "AES_256", "EncryptionContext": context});
    let generated = cluster.client(0).call("kms", "GenerateDataKey", &request).await?;
    Ok(json!({"CiphertextBlob": generated["CiphertextBlob"], "EncryptionContext": context}))
}

/// Creates a key and returns its id.
pub(crate) async fn make_key(cluster: &Cluster) -> Result<String> {
    let created = cluster.client(0).kms().create_key(CreateKeyRequest::default()).await?.into_inner();
    created.key_metadata.and_then(|metadata| metadata.key_id).context("a key id")
}
