//! `lockstep key`: creates KMS keys, and encrypts and signs files with them.

mod encryption;
mod message;
mod signature;

use crate::args::{Key, Shown};
use crate::endpoints::Service;
use crate::output::{self, Output};
use anyhow::{Context as _, Result, bail};
use api::{Api as _, CallError, Request};
use client::Client;
use proto::Operation;
use proto::kms::v1::{self as kms, KeyUsageType};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Runs a command.
///
/// # Errors
/// If a call fails, or an input is invalid.
pub async fn run(command: Key) -> Result<()> {
    match command {
        Key::List(shown) => list(&shown).await,
        Key::Create { name, spec, description, shown } => create(&name, &spec, description, &shown).await,
        Key::Encrypt { key, stream } => encryption::encrypt(&id(&key), &stream).await,
        Key::Decrypt { key, stream } => encryption::decrypt(key.as_deref().map(id), &stream).await,
        Key::Sign(signed) => signature::sign(&id(&signed.key), &signed).await,
        Key::Verify { signed, signature } => signature::verify(&id(&signed.key), &signed, &signature).await,
    }
}

/// Returns the `KeyId` for a name on the command line. A name that is no id or ARN is an alias.
pub(crate) fn id(name: &str) -> String {
    // A UUID has 36 characters, and so has `mrk-` with its 32 hex digits.
    let is_id = name.len() == 36 && uuid::Uuid::try_parse(name.trim_start_matches("mrk-")).is_ok();
    if is_id || name.starts_with("arn:") || name.starts_with("alias/") {
        name.to_owned()
    } else {
        format!("alias/{name}")
    }
}

async fn list(shown: &Shown) -> Result<()> {
    let client = shown.caller.client_for(&[Service::Kms])?;
    let request = kms::ListAliasesRequest { limit: Some(100), ..Default::default() };
    let mut aliases: BTreeMap<Option<String>, Vec<Value>> = BTreeMap::new();
    for alias in api::pages(&client, request).all(|page| page.aliases).await? {
        aliases.entry(alias.target_key_id).or_default().push(alias.alias_name.into());
    }

    let request = kms::ListKeysRequest { limit: Some(1_000), ..Default::default() };
    let keys = api::pages(&client, request).all(|page| page.keys).await?;
    let row = |key: kms::KeyListEntry| {
        let aliases = aliases.remove(&key.key_id).unwrap_or_default();
        [key.key_id.into(), aliases.into()]
    };
    Ok(output::print_list(shown.output, ["ID", "ALIASES"], keys.into_iter().map(row).collect())?)
}

async fn create(name: &str, spec: &str, description: Option<String>, shown: &Shown) -> Result<()> {
    let client = shown.caller.client_for(&[Service::Kms])?;
    let alias = format!("alias/{}", name.trim_start_matches("alias/"));
    check_free(&client, &alias).await?;

    let usage = match spec {
        "SYMMETRIC_DEFAULT" => KeyUsageType::EncryptDecrypt,
        _ if spec.starts_with("HMAC_") => KeyUsageType::GenerateVerifyMac,
        _ => KeyUsageType::SignVerify,
    };
    let request = kms::CreateKeyRequest { key_usage: Some(usage.into()), description, ..Default::default() };
    let key = api::required(call_with(&client, &request, "KeySpec", spec).await?.key_metadata, "KeyMetadata")?;
    let arn = key.arn();

    let request = kms::CreateAliasRequest { alias_name: Some(alias.clone()), target_key_id: Some(arn.to_owned()) };
    let named = api::call(&client, &request).await;
    named.with_context(|| format!("the key {arn} was created, but has no alias"))?;

    Ok(match shown.output {
        Output::Json => output::print_json_line(&json!({"id": key.key_id, "arn": arn, "alias": alias})),
        Output::Table => output::print(arn),
    }?)
}

/// Checks that an alias is valid and unused before its key is created, because a key cannot be deleted at once.
async fn check_free(client: &Client, alias: &str) -> Result<()> {
    let is_plain = alias.chars().all(|letter| letter.is_ascii_alphanumeric() || "/_-".contains(letter));
    // The length includes the six characters of `alias/`.
    if !is_plain || !(7..=256).contains(&alias.len()) || alias.starts_with("alias/aws/") {
        bail!("an alias has up to 250 letters, digits and /_-, and does not begin with aws/");
    }

    match describe(client, alias).await {
        Ok(_) => bail!("{alias} exists"),
        Err(error) if error.is("NotFound") || error.is("AccessDenied") => Ok(()),
        Err(error) => Err(error.into()),
    }
}

async fn describe(client: &Client, key: &str) -> Result<kms::DescribeKeyResponse, CallError> {
    api::call(client, &kms::DescribeKeyRequest { key_id: Some(key.to_owned()), ..Default::default() }).await
}

/// Calls an operation with the user's word for an enumeration. The server validates it, and may know more values than this program.
async fn call_with<R: Operation>(
    client: &Client,
    request: &R,
    member: &str,
    word: &str,
) -> Result<R::Output, CallError> {
    let mut body = api::encode(request);
    body[member] = word.into();
    api::decode::<R>(&client.send(Request::new(R::SERVICE, R::NAME, &body)).await?)
}
