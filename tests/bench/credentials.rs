//! A load of the training: Encrypt over TLS by one role, with a SigV4 signature, a bearer token and a client certificate.

use crate::encrypt;
use crate::load::closed_loop;
use crate::signed::{GrpcCall, assume_role, credentials, now};
use anyhow::{Context as _, Result};
use client::{Client, Credentials, Scope, Signing};
use hyper::HeaderMap;
use hyper_util::rt::TokioIo;
use prost::Message as _;
use proto::kms::v1::{CreateKeyRequest, EncryptRequest, EncryptResponse};
use proto::rolesanywhere::v1::{CreateProfileRequest, CreateTrustAnchorRequest, Source, SourceData, TrustAnchorType};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use tests::{ACCOUNT, Cluster, Options};
use tonic::transport::{Channel, Endpoint};

const CONNECTIONS: usize = 4;
const CALLERS: usize = 64;
/// The length of each load.
const TIME: Duration = Duration::from_secs(1);

/// The node runs on processor 0. The three loads take turns. Returns the running cluster.
pub(crate) async fn one_node() -> Result<Cluster> {
    let cluster = Cluster::start_with(Options { nodes: 1, processor: Some(0), tls: true, ..Options::default() })?;
    let endpoint = &cluster.zones()[0].endpoint;
    // The certificate by which clients verify the node.
    let server_certificate = std::fs::read(cluster.directory().join("zone-a.pem"))?;
    let client = |key| {
        Client::builder(cluster.region())
            .endpoint(endpoint)
            .authorities(server_certificate.clone())
            .access_key(key)
            .build()
    };
    let root = client(credentials(&cluster))?;
    let key = root.kms().create_key(CreateKeyRequest::default()).await?.into_inner().key_metadata;
    let message = encrypt::message(key.context("a key")?.key_id());
    let (role, session) = role(&root, client).await?;

    // The client certificate is part of the TLS configuration.
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_slice(&server_certificate)?)?;
    let tls = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into());
    let tls = tls.with_safe_default_protocol_versions()?.with_root_certificates(roots);
    let (certificate, private_key) = certificate(&root, role).await?;
    let with_certificate = tls.clone().with_client_auth_cert(vec![certificate], private_key)?;

    // The signature and the token are headers, sent over TLS without a client certificate.
    let authority = endpoint.trim_start_matches("https://");
    let payload = &message.encode_to_vec();
    let signing = Signing { authority, path: encrypt::PATH, target: None, payload };
    let signature = client::sign(&session, &Scope { region: cluster.region(), service: "kms" }, &signing, now());
    let token = format!("Bearer {}", *client(session)?.token(Duration::from_secs(3_600), &[]));
    let token = HeaderMap::from_iter([(hyper::header::AUTHORIZATION, token.parse()?)]);
    let plain = tls.with_no_client_auth();

    let no_headers = HeaderMap::new();
    for (tls, headers) in [(&plain, &signature), (&plain, &token), (&with_certificate, &no_headers)] {
        let mut calls: Vec<GrpcCall<EncryptRequest, EncryptResponse>> = Vec::new();
        for _ in 0..CONNECTIONS {
            let call = GrpcCall::plain(&channel(authority, tls).await?, encrypt::PATH, message.clone());
            calls.extend(std::iter::repeat_n(call.with_headers(headers.clone()), CALLERS / CONNECTIONS));
        }
        closed_loop(&cluster, calls, TIME, |call| async { call.send().await.map(drop) }).await?;
    }
    Ok(cluster)
}

/// Creates a role that may encrypt. Returns its ARN and a session.
async fn role(
    root: &Client,
    client: impl Fn(Credentials) -> Result<Client, client::ConfigError>,
) -> Result<(String, Credentials)> {
    let policy = |statement| json!({"Version": "2012-10-17", "Statement": statement}).to_string();
    let principal = json!({"AWS": ACCOUNT, "Service": "rolesanywhere.amazonaws.com"});
    let trust = policy(json!({"Effect": "Allow", "Principal": principal, "Action": "sts:*"}));
    root.call("iam", "CreateRole", &json!({"RoleName": "app", "AssumeRolePolicyDocument": trust})).await?;
    let rights = policy(json!({"Effect": "Allow", "Action": ["kms:Encrypt", "sts:AssumeRole"], "Resource": "*"}));
    root.call("iam", "PutRolePolicy", &json!({"RoleName": "app", "PolicyName": "app", "PolicyDocument": rights}))
        .await?;

    // A root user cannot assume roles, so a new user does it.
    root.call("iam", "CreateUser", &json!({"UserName": "ann"})).await?;
    root.call("iam", "PutUserPolicy", &json!({"UserName": "ann", "PolicyName": "app", "PolicyDocument": rights}))
        .await?;
    let key = root.call("iam", "CreateAccessKey", &json!({"UserName": "ann"})).await?;
    let member = |name: &str| key["AccessKey"][name].as_str().context("an access key");
    let user = client(Credentials::new(member("AccessKeyId")?, member("SecretAccessKey")?))?;

    let role = format!("arn:aws:iam::{ACCOUNT}:role/app");
    let session = assume_role(&user, &role).await?;
    Ok((role, session))
}

/// Registers a new CA and a profile for the role in Roles Anywhere. Returns a client certificate and its key.
async fn certificate(root: &Client, role: String) -> Result<(CertificateDer<'static>, PrivateKeyDer<'static>)> {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, "authority");
    let issuer = CertifiedIssuer::self_signed(params, KeyPair::generate()?)?;
    let key = KeyPair::generate()?;

    let source_data = Some(SourceData { x509_certificate_data: Some(issuer.pem()), acm_pca_arn: None });
    let source = Some(Source { source_type: Some(TrustAnchorType::CertificateBundle.into()), source_data });
    let name = Some("app".to_owned());
    let enabled = Some(true);
    let anchor = CreateTrustAnchorRequest { name: name.clone(), enabled, source, ..Default::default() };
    root.roles_anywhere().create_trust_anchor(anchor).await?;
    root.roles_anywhere()
        .create_profile(CreateProfileRequest { name, enabled, role_arns: vec![role], ..Default::default() })
        .await?;

    Ok((CertificateParams::new(["app.example".to_owned()])?.signed_by(&key, &issuer)?.into(), key.into()))
}

async fn channel(authority: &str, tls: &ClientConfig) -> Result<Channel> {
    let mut tls = tls.clone();
    let address = authority.parse::<std::net::SocketAddr>()?;
    tls.alpn_protocols = vec![b"h2".to_vec()];
    let connector = tokio_rustls::TlsConnector::from(Arc::new(tls));
    let connect = tower::service_fn(move |_| {
        let connector = connector.clone();
        async move {
            let stream = tokio::net::TcpStream::connect(address).await?;
            stream.set_nodelay(true)?;
            connector.connect(ServerName::from(address.ip()), stream).await.map(TokioIo::new)
        }
    });
    Ok(Endpoint::from_shared(format!("https://{authority}"))?.connect_with_connector(connect).await?)
}
