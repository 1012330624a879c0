//! An OpenID Connect provider on loopback, at which a person completes every device flow at once.

use anyhow::Result;
use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD as BASE64;
use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use rustls_pki_types::PrivatePkcs8KeyDer;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::UNIX_EPOCH;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

/// The lifetime of a flow and of the ID token. It outlasts a script on a busy machine.
const LIFETIME_SECONDS: u64 = 3_600;

/// Responds until the test's runtime ends.
pub(super) struct Provider {
    /// Its URL without the scheme.
    pub(super) host: String,
    /// That of its CA.
    pub(super) thumbprint: String,
}

impl Provider {
    pub(super) async fn start() -> Result<Self> {
        let mut params = rcgen::CertificateParams::default();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        params.distinguished_name.push(rcgen::DnType::CommonName, "provider CA");
        let authority = rcgen::CertifiedIssuer::self_signed(params, rcgen::KeyPair::generate()?)?;
        let key = rcgen::KeyPair::generate()?;
        let certificate = rcgen::CertificateParams::new(["127.0.0.1".to_owned()])?.signed_by(&key, &authority)?;

        let chain = vec![certificate.der().clone(), authority.der().clone()];
        let tls = rustls::ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(chain, PrivatePkcs8KeyDer::from(key.serialize_der()).into())?;
        let acceptor = TlsAcceptor::from(Arc::new(tls));

        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let host = listener.local_addr()?.to_string();
        let body = Bytes::from(response(&format!("https://{host}"))?.to_string());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(acceptor.clone(), stream, body.clone()));
            }
        });
        Ok(Self { host, thumbprint: hex::encode(digest(&SHA1_FOR_LEGACY_USE_ONLY, authority.der())) })
    }
}

async fn serve(acceptor: TlsAcceptor, stream: TcpStream, body: Bytes) -> Result<()> {
    let service = hyper::service::service_fn(move |request: hyper::Request<Incoming>| {
        let response = hyper::Response::new(Full::new(body.clone()));
        async move { request.into_body().collect().await.map(|_| response) }
    });
    let stream = TokioIo::new(acceptor.accept(stream).await?);
    Ok(hyper::server::conn::http1::Builder::new().serve_connection(stream, service).await?)
}

/// The response to every request: metadata, keys, device code and tokens. Clients ignore the members that they do not know.
fn response(url: &str) -> Result<Value> {
    let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING)?;
    let now = UNIX_EPOCH.elapsed()?.as_secs();
    let header = json!({"alg": "ES256", "kid": "1"});
    let claims = json!({"iss": url, "aud": "device", "sub": "ann", "iat": now, "exp": now + LIFETIME_SECONDS});
    let signed = [header, claims].map(|part| BASE64.encode(part.to_string())).join(".");
    let signature = BASE64.encode(key.sign(&SystemRandom::new(), signed.as_bytes())?);

    // An uncompressed point is one byte, and then both coordinates.
    let (x, y) = key.public_key().as_ref()[1..].split_at(32);
    Ok(json!({
        "issuer": url, "jwks_uri": url, "authorization_endpoint": url, "device_authorization_endpoint": url, "token_endpoint": url,
        "keys": [{"kty": "EC", "crv": "P-256", "kid": "1", "x": BASE64.encode(x), "y": BASE64.encode(y)}],
        "device_code": "device", "user_code": "user", "verification_uri": url, "expires_in": LIFETIME_SECONDS,
        "access_token": "access", "token_type": "Bearer", "id_token": format!("{signed}.{signature}"),
    }))
}
