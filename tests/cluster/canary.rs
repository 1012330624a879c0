//! No file, log or metric of any node contains a secret. After cached keys have expired, no node's memory does either.
//! Each search must first find the secrets in a cluster that stores them unencrypted.

mod memory;
mod places;
pub(crate) mod plain_values;

use anyhow::{Context, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use places::{Secret, search};
use proto::kms::v1::{CreateKeyRequest, DataKeySpec, EncryptRequest, GenerateDataKeyRequest};
use proto::ssm::v1::{GetParameterRequest, ParameterType, PutParameterRequest};
use serde_json::{Value, json};
use std::time::Duration;
use tests::{Cluster, JsonClient, Options, until};

// Canaries: unique values that the tests send to the cluster, and then search for.
const PARAMETER: &str = "canary-parameter-8b1c0e5d6f2349a7";
const PLAINTEXT: &str = "canary-plaintext-2f7a94d1c05be863";
const SECRET: &str = "canary-secret-5d3e9b70a1f84c26";
const BINARY: &str = "canary-binary-c94f17e82ab6d035";
const ATOMIC_PARAMETER: &str = "canary-atomic-parameter-36f0b8d2c7a1e594";
const ATOMIC_SECRET: &str = "canary-atomic-secret-a4c81e6f09d3b257";
const REJECTED: &str = "canary-refused-71e6d2098fb45ac3";
const UNSIGNED: &str = "canary-unsigned-e02b6ac5d79f1384";

/// An idle node caches opened keys for 30 s and sweeps every 5 s. The rest is a margin for a busy machine.
const IDLE: Duration = Duration::from_secs(80);

#[tokio::test(flavor = "multi_thread")]
async fn secrets_are_found_with_sealing_off_and_nowhere_with_sealing_on() -> Result<()> {
    // The positive control: without encryption at rest, the search must find the secrets.
    let mut clear = Cluster::start_with(Options { trace: true, sealing_off: true, ..Options::default() })?;
    let secrets = use_secrets(&clear).await?;
    // A restart makes RocksDB move its write-ahead log into compressed table files (.sst).
    ensure!(clear.terminate(0)?, "the node ends well");
    clear.run(0)?;
    clear.wait_ready(0)?;
    let found = search(&clear, &secrets).await?;
    for name in ["parameter", "plaintext of a stored ciphertext", "secret access key", "secret"] {
        ensure!(found.iter().any(|(what, _)| *what == name), "the search does not find {name}: it proves nothing");
    }
    let in_a_table = found.iter().any(|(_, place)| place.ends_with(".sst"));
    ensure!(in_a_table, "the search finds nothing in tables: it proves nothing there: {found:?}");
    drop(clear);

    // With encryption it finds none, neither before nor after such a restart.
    let mut sealed = Cluster::start_with(Options { trace: true, ..Options::default() })?;
    let secrets = use_secrets(&sealed).await?;
    let found = search(&sealed, &secrets).await?;
    ensure!(found.is_empty(), "in clear: {found:?}");

    ensure!(sealed.terminate(0)?, "the node ends well");
    sealed.run(0)?;
    sealed.wait_ready(0)?;
    let found = search(&sealed, &secrets).await?;
    ensure!(found.is_empty(), "in clear after a restart: {found:?}");
    Ok(())
}

/// A node's memory contains requests and responses only while the node works on them. The remaining keys are in locked
/// pages, which are never swapped.
#[tokio::test(flavor = "multi_thread")]
async fn memory_forgets_values_and_keeps_keys_in_locked_pages() -> Result<()> {
    // An irregular pattern of bytes, so that a match in memory can only be the seal key.
    let seal = std::array::from_fn(|place| u8::try_from(place * 7 % 251).expect("small") ^ 0xa5);
    let cluster = Cluster::start_with(Options { trace: true, seal: Some(seal), ..Options::default() })?;
    let secrets = use_secrets(&cluster).await?;

    // Each node keeps its seal key in memory, and only in locked pages.
    for pid in cluster.pids() {
        let kept = memory::find(pid, &seal)?;
        ensure!(!kept.is_empty(), "the key of the seal is not found in {pid}: the search proves nothing");
        let unlocked: Vec<_> = kept.iter().filter(|found| !found.is_locked).map(|found| &found.mapping).collect();
        ensure!(unlocked.is_empty(), "the key of the seal lies in pages that may be swapped: {unlocked:?}");
    }

    // All other secrets disappear once the caches have expired.
    let mut left = Vec::new();
    let forgotten = until("memory has forgotten", IDLE, || {
        left = memory::count(&cluster, &secrets).ok()?;
        left.is_empty().then_some(())
    });
    forgotten.with_context(|| format!("still there: {left:?}"))?;

    // A node locks 512 KiB for keys when it starts.
    ensure!(memory::locked_bytes(cluster.pids()[0])? >= 512 << 10, "the memory of keys is not locked");
    Ok(())
}

/// True for the file that reserves disk space. It has only zeros, and searching them is slow.
pub(crate) fn is_reserve(path: &std::path::Path) -> bool {
    path.ends_with("reserve")
}

/// Sends secrets through every operation that handles them, over AWS JSON and gRPC, including rejected calls.
async fn use_secrets(cluster: &Cluster) -> Result<Vec<Secret>> {
    let client = cluster.client(1);
    let key = client.kms().create_key(CreateKeyRequest::default()).await?.into_inner();
    let key_id = key.key_metadata.and_then(|metadata| metadata.key_id).context("a key")?;
    let mut request = GenerateDataKeyRequest { key_id: Some(key_id.clone()), ..Default::default() };
    request.set_key_spec(DataKeySpec::Aes256);
    let data_key = client.kms().generate_data_key(request).await?.into_inner();
    let data_key = data_key.plaintext.context("a data key")?.to_vec();

    let plaintext = Some(PLAINTEXT.into());
    let request = EncryptRequest { key_id: Some(key_id.clone()), plaintext, ..Default::default() };
    let blob = client.kms().encrypt(request).await?.into_inner().ciphertext_blob.context("a ciphertext")?;
    // The ciphertext is stored as a parameter. A node that decrypted it would reveal the plaintext on disk.
    put(&client, "/ciphertext", &STANDARD.encode(&blob), ParameterType::String).await?;

    put(&client, "/canary", PARAMETER, ParameterType::SecureString).await?;
    let request = GetParameterRequest { name: Some("/canary".into()), with_decryption: Some(true) };
    let read = client.ssm().get_parameter(request).await?.into_inner().parameter.and_then(|found| found.value);
    ensure!(read.as_deref() == Some(PARAMETER), "the parameter reads back");

    let json_client = JsonClient::new(&cluster.zones()[2].endpoint, cluster.region(), cluster.credentials());
    let (json_data_key, random_bytes) = over_json(&json_client, &key_id, &STANDARD.encode(&blob)).await?;
    in_atomic_calls(&json_client).await?;
    make_rejected_calls(cluster, &json_client).await?;

    Ok(vec![
        ("parameter", PARAMETER.into()),
        ("plaintext of a stored ciphertext", PLAINTEXT.into()),
        ("secret", SECRET.into()),
        ("binary secret", BINARY.into()),
        ("parameter of an atomic write", ATOMIC_PARAMETER.into()),
        ("secret of an atomic write", ATOMIC_SECRET.into()),
        ("value of a refused call", REJECTED.into()),
        ("value of a call with a wrong signature", UNSIGNED.into()),
        ("data key", data_key),
        ("data key over JSON", json_data_key),
        ("random bytes", random_bytes),
        ("secret access key", cluster.credentials().1.into()),
    ])
}

/// Calls the operations over AWS JSON. Returns a data key and random bytes that the node generated.
async fn over_json(json_client: &JsonClient, key_id: &str, blob: &str) -> Result<(Vec<u8>, Vec<u8>)> {
    let binary = STANDARD.encode(BINARY);
    let [first, second] = [1, 2].map(|number| format!("{number:032}"));
    let mut generated = Vec::new();
    for (service, operation, body) in [
        ("kms", "GenerateDataKey", json!({"KeyId": key_id, "KeySpec": "AES_256"})),
        ("kms", "GenerateRandom", json!({"NumberOfBytes": 32})),
        ("kms", "Decrypt", json!({"CiphertextBlob": blob})),
        ("kms", "ReEncrypt", json!({"CiphertextBlob": blob, "DestinationKeyId": key_id})),
        (
            "secretsmanager",
            "CreateSecret",
            json!({"Name": "canary", "SecretString": SECRET, "ClientRequestToken": first}),
        ),
        ("secretsmanager", "GetSecretValue", json!({"SecretId": "canary"})),
        (
            "secretsmanager",
            "PutSecretValue",
            json!({"SecretId": "canary", "SecretBinary": binary, "ClientRequestToken": second}),
        ),
        ("secretsmanager", "BatchGetSecretValue", json!({"SecretIdList": ["canary"]})),
        ("ssm", "GetParametersByPath", json!({"Path": "/", "WithDecryption": true})),
        ("ssm", "GetParameterHistory", json!({"Name": "/canary", "WithDecryption": true})),
    ] {
        let response = json_client.call(service, operation, body).await?;
        let response = response.map_err(|refusal| anyhow::anyhow!("{operation}: {refusal:?}"))?;
        if operation.starts_with("Generate") {
            generated.push(STANDARD.decode(response["Plaintext"].as_str().context("a plaintext")?)?);
        }
    }
    let [data_key, random] = <[Vec<u8>; 2]>::try_from(generated).ok().context("two generated values")?;
    Ok((data_key, random))
}

/// Writes a parameter and a secret in a dry run, then in earnest, and reads both from one view.
async fn in_atomic_calls(json_client: &JsonClient) -> Result<()> {
    let writes = json!([
        {"PutParameter": {"Name": "/atomic/canary", "Value": ATOMIC_PARAMETER, "Type": "SecureString"}},
        {"CreateSecret": {"Name": "atomic", "SecretString": ATOMIC_SECRET, "ClientRequestToken": "4".repeat(32)}},
    ]);
    for is_dry_run in [true, false] {
        let written =
            json_client.call("lockstep", "WriteValues", json!({"Writes": writes, "DryRun": is_dry_run})).await?;
        ensure!(written.is_ok(), "{written:?}");
    }

    let reads = json!([
        {"GetParametersByPath": {"Path": "/atomic", "WithDecryption": true}},
        {"GetSecretValue": {"SecretId": "atomic"}},
    ]);
    let read = format!("{:?}", json_client.call("lockstep", "GetValues", json!({"Reads": reads})).await?);
    ensure!(read.contains(ATOMIC_PARAMETER) && read.contains(ATOMIC_SECRET), "the values read back: {read}");
    Ok(())
}

/// Makes calls that fail at each step: signature, syntax, validation, permission, state.
async fn make_rejected_calls(cluster: &Cluster, json_client: &JsonClient) -> Result<()> {
    let encoded = STANDARD.encode(REJECTED);
    let no_key = "1234abcd-12ab-34cd-56ef-1234567890ab";
    let put = |name: &str, kind: &str| json!({"PutParameter": {"Name": name, "Value": REJECTED, "Type": kind}});
    let rows: [(&str, &str, Value); 8] = [
        ("lockstep", "WriteValues", json!({"Writes": [put("/x", "SecureString"), put("/canary", "SecureString")]})),
        ("lockstep", "WriteValues", json!({"Writes": [put("/x", "Nonsense")]})),
        ("kms", "Encrypt", json!({"KeyId": no_key, "Plaintext": encoded})),
        ("kms", "Encrypt", json!({"KeyId": no_key, "Plaintext": {"a": REJECTED}})),
        ("kms", "Decrypt", json!({"CiphertextBlob": encoded})),
        ("ssm", "PutParameter", json!({"Name": "/canary", "Value": REJECTED, "Type": "SecureString"})),
        ("ssm", "PutParameter", json!({"Name": "/x", "Value": REJECTED, "Type": "Nonsense"})),
        (
            "secretsmanager",
            "CreateSecret",
            json!({"Name": "canary", "SecretString": REJECTED, "ClientRequestToken": "3".repeat(32)}),
        ),
    ];
    for (service, operation, body) in rows {
        ensure!(json_client.call(service, operation, body).await?.is_err(), "{operation} is refused");
    }

    let (access_key_id, _) = cluster.credentials();
    let forger = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), (access_key_id, "wrong"));
    let body = json!({"Name": "/forged", "Value": UNSIGNED, "Type": "SecureString"});
    ensure!(forger.call("ssm", "PutParameter", body).await?.is_err(), "a wrong signature is refused");
    Ok(())
}

async fn put(client: &client::Client, name: &str, value: &str, kind: ParameterType) -> Result<()> {
    let mut request = PutParameterRequest { name: Some(name.into()), value: Some(value.into()), ..Default::default() };
    request.set_type(kind);
    client.ssm().put_parameter(request).await?;
    Ok(())
}
