//! `key sign` and `key verify`. Only the digest of a file goes to the cluster, if the algorithm has one.

use super::{call_with, describe};
use crate::args::Signed;
use crate::endpoints::Service;
use crate::{files, output};
use anyhow::{Context as _, Result, bail};
use aws_lc_rs::digest;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use client::Client;
use proto::Enumeration as _;
use proto::kms::v1::{MessageType, SignRequest, SigningAlgorithmSpec, VerifyRequest};
use std::path::Path;

/// The limit of Sign.
const MESSAGE_BYTES_MAX: usize = 4_096;

/// More than the longest signature in base64.
const SIGNATURE_BYTES_MAX: usize = 16_384;

pub(super) async fn sign(key: &str, signed: &Signed) -> Result<()> {
    let client = signed.caller.client_for(&[Service::Kms])?;
    let algorithm = algorithm(&client, key, signed).await?;
    let response = call_with(&client, &request(key, signed, &algorithm)?, "SigningAlgorithm", &algorithm).await?;
    let signature = response.signature.context("the response has no signature")?;
    Ok(output::print(&BASE64_STANDARD.encode(signature))?)
}

pub(super) async fn verify(key: &str, signed: &Signed, signature: &Path) -> Result<()> {
    let client = signed.caller.client_for(&[Service::Kms])?;

    // The file has the signature in base64, as `sign` prints it, or else in raw bytes.
    let bytes = files::read(signature, SIGNATURE_BYTES_MAX)?;
    let text = textfile::decode(&bytes).ok().map(|text| text.split_whitespace().collect::<String>());
    let decoded = text.and_then(|text| BASE64_STANDARD.decode(text).ok());

    let algorithm = algorithm(&client, key, signed).await?;
    let SignRequest { key_id, message, message_type, .. } = request(key, signed, &algorithm)?;
    let signature = Some(decoded.unwrap_or(bytes).into());
    let request = VerifyRequest { key_id, message, message_type, signature, ..Default::default() };
    match call_with(&client, &request, "SigningAlgorithm", &algorithm).await {
        Ok(response) if response.signature_valid() => output::note("The signature is valid."),
        Err(error) if !error.is("KMSInvalidSignature") => return Err(error.into()),
        _ => bail!("the signature is not valid for this file and key"),
    }
    Ok(())
}

async fn algorithm(client: &Client, key: &str, signed: &Signed) -> Result<String> {
    if let Some(algorithm) = &signed.algorithm {
        return Ok(algorithm.clone());
    }
    let metadata = api::required(describe(client, key).await?.key_metadata, "KeyMetadata")?;
    let first = metadata.signing_algorithms.first().with_context(|| format!("{key} is not a signing key"))?;
    let name =
        SigningAlgorithmSpec::name_of(*first).context("the key's algorithm is unknown. Name it with --algorithm")?;
    Ok(name.to_owned())
}

fn request(key: &str, signed: &Signed, algorithm: &str) -> Result<SignRequest> {
    // Despite its name, ED25519_SHA_512 signs the message itself.
    let hashes = [("SHA_256", &digest::SHA256), ("SHA_384", &digest::SHA384), ("SHA_512", &digest::SHA512)];
    let hash = hashes.into_iter().find(|(end, _)| algorithm.ends_with(end) && algorithm != "ED25519_SHA_512");
    let (kind, message) = match hash {
        Some((_, hash)) => (MessageType::Digest, digest_of(&signed.file, hash)?),
        None => (MessageType::Raw, files::read(&signed.file, MESSAGE_BYTES_MAX)?),
    };
    let key_id = Some(key.to_owned());
    Ok(SignRequest { key_id, message_type: Some(kind.into()), message: Some(message.into()), ..Default::default() })
}

fn digest_of(path: &Path, hash: &'static digest::Algorithm) -> Result<Vec<u8>> {
    let mut input = files::open(path)?;
    let mut context = digest::Context::new(hash);
    let mut buffer = vec![0; 1 << 16];
    loop {
        match input.read(&mut buffer).with_context(|| format!("{} cannot be read", files::name(path).display()))? {
            0 => return Ok(context.finish().as_ref().to_vec()),
            count => context.update(&buffer[..count]),
        }
    }
}
