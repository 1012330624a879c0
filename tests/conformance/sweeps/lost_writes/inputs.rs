//! Values that a request needs, and that no response has.

use super::provider::Provider;
use crate::sweeps::fixture::Fixture;
use crate::sweeps::subscriber::Subscriber;
use anyhow::{Context as _, Result};
use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use bytes::Bytes;
use hyper_util::client::legacy::{Client, connect::HttpConnector};
use hyper_util::rt::TokioExecutor;
use instant_acme::{Account, BodyWrapper, BytesResponse, Error, ExternalAccountKey, HttpClient, NewAccount};
use serde::Deserialize;
use std::pin::Pin;
use std::time::UNIX_EPOCH;

/// The lifetime of a code of an MFA device.
const CODE_SECONDS: u64 = 30;

/// Computes placeholders from others.
#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Input {
    /// `<code0>` to `<code3>`: consecutive codes of the device with `<seed>`. The first is the current one.
    MfaCodes,
    /// `<material>`: key material under `<wrapping_key>`.
    Material,
    /// `<confirmation>`: the token of the last subscription to `<topic>`.
    Confirmation,
    /// `<acme_account>`: the URL of a new account at `<acme_url>`, bound by `<binding_id>` and `<binding_key>`.
    AcmeAccount,
    /// `<issuer>` and `<thumbprint>`: a new identity provider.
    Provider,
}

impl Input {
    pub(super) async fn compute(self, fixture: &mut Fixture, subscriber: &mut Subscriber) -> Result<()> {
        match self {
            Self::MfaCodes => {
                let seed = from_base32(&BASE64_STANDARD.decode(fixture.expand_string("<seed>"))?)?;
                let current = UNIX_EPOCH.elapsed()?.as_secs() / CODE_SECONDS;
                fixture.values.extend((0..4).map(|ahead| (format!("code{ahead}"), mfa_code(&seed, current + ahead))));
            }
            Self::Material => {
                let wrapping_key = BASE64_STANDARD.decode(fixture.expand_string("<wrapping_key>"))?;
                let material = crate::wycheproof::encrypt_key(&wrapping_key, &[7; 32])?;
                fixture.values.insert("material".to_owned(), BASE64_STANDARD.encode(material));
            }
            Self::Confirmation => {
                let token = subscriber.token(&fixture.expand_string("<topic>")).await?;
                fixture.values.insert("confirmation".to_owned(), token);
            }
            Self::Provider => {
                let provider = Provider::start().await?;
                fixture.values.insert("issuer".to_owned(), provider.host);
                fixture.values.insert("thumbprint".to_owned(), provider.thumbprint);
            }
            Self::AcmeAccount => {
                let url = register_acme_account(fixture).await?;
                fixture.values.insert("acme_account".to_owned(), url);
            }
        }
        Ok(())
    }
}

/// The one-time password of RFC 4226, section 5.3.
fn mfa_code(seed: &[u8], counter: u64) -> String {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, seed), &counter.to_be_bytes());
    let mac = tag.as_ref();
    let offset = usize::from(mac[19] & 0xf);
    let number = u32::from_be_bytes([mac[offset] & 0x7f, mac[offset + 1], mac[offset + 2], mac[offset + 3]]);
    format!("{:06}", number % 1_000_000)
}

/// Decodes whole groups of eight characters.
fn from_base32(text: &[u8]) -> Result<Vec<u8>> {
    const ALPHABET: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    let mut bytes = Vec::new();
    for group in text.chunks(8) {
        let mut bits = 0_u64;
        for &character in group {
            let digit = ALPHABET.find(char::from(character)).context("a seed is in base32")?;
            bits = (bits << 5) | digit as u64;
        }
        bytes.extend_from_slice(&bits.to_be_bytes()[3..]);
    }
    Ok(bytes)
}

async fn register_acme_account(fixture: &Fixture) -> Result<String> {
    let http = PlainHttp(Client::builder(TokioExecutor::new()).build_http());
    let mac_key = BASE64_URL_SAFE_NO_PAD.decode(fixture.expand_string("<binding_key>"))?;
    let binding = ExternalAccountKey::new(fixture.expand_string("<binding_id>"), &mac_key);
    let new = NewAccount { contact: &[], terms_of_service_agreed: true, only_return_existing: false };
    let url = fixture.expand_string("<acme_url>");
    let (account, _) = Account::builder_with_http(Box::new(http)).create(&new, url, Some(&binding)).await?;
    Ok(account.id().to_owned())
}

struct PlainHttp(Client<HttpConnector, BodyWrapper<Bytes>>);

impl HttpClient for PlainHttp {
    fn request(
        &self,
        request: hyper::Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let response = self.0.request(request);
        Box::pin(async move { response.await.map(BytesResponse::from).map_err(|cause| Error::Other(Box::new(cause))) })
    }
}
