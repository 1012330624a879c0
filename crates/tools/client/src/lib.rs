//! The Rust client: gRPC with signatures, and failover between nodes.
//!
//! ```no_run
//! # async fn demo() -> Result<(), Box<dyn std::error::Error>> {
//! let client = client::Client::builder("us-east-1")
//!     .endpoint("https://zone-a.example.com:8443")
//!     .endpoint("https://zone-b.example.com:8443")
//!     .credentials("AKIDEXAMPLE", "secret")
//!     .build()?;
//! let key = client.kms().create_key(proto::kms::v1::CreateKeyRequest::default()).await?;
//! # Ok(()) }
//! ```
//!
//! The client tries the nodes one after the other until one responds. A call takes effect at most once, even if it is sent several
//! times. Two errors do not say if the call took effect. If the caller calls again after one of them, the operation may take
//! effect twice:
//! - UNAVAILABLE: no node responded, or no node reached a majority.
//! - DEADLINE_EXCEEDED: the timeout has passed, which is that of [`tonic::Request::set_timeout`] or 15 seconds.
//!
//! Every other status is an error of AWS's API.
//!
//! [`Client::call`] uses AWS JSON and AWS Query instead. It is for services without gRPC and for operations by name. [`AwsClient`]
//! calls servers that need not be Lockstep. [`Settings`] finds the endpoint and the credentials as the AWS CLI does.

mod aws;
mod certificate;
mod client;
mod condition;
mod environment;
mod follow;
mod json;
mod limits;
mod node;
mod one_view;
mod pages;
mod provider;
mod references;
mod resumed;
mod retry;
mod secret_cache;
mod secret_watch;
mod settings;
mod signature;
mod tls;
mod transport;
mod watch;

pub use api::CallError;
pub use aws::AwsClient;
pub use certificate::{CertificateError, ClientCertificate};
pub use client::{Builder, Client, ConfigError};
pub use condition::Condition;
pub use environment::{Environment, EnvironmentError};
pub use follow::Follow;
pub use one_view::{Consistency, ValueRead, ValuesRead};
pub use pages::Pages;
pub use provider::{CredentialProvider, CredentialsError, Session};
pub use references::{ReferenceError, ReferenceReads, Referenced, ReferencedValues, ResolvedPart, referenced};
pub use retry::FailureKind;
pub use secret_cache::SecretCache;
pub use secret_watch::SecretWatch;
pub use settings::Settings;
pub use signature::{Credentials, Scope, Signing, sign};
pub use transport::{Transport, was_retried};
pub use watch::Watch;
pub use {proto, tonic};
