//! The API of release 0.1.0, as a program can depend on it. This file must compile unchanged with every later release: a new variant or
//! field would break the matches and literals here, so it needs a new type.

use client::proto::watch::v1::ParameterChange;
use client::proto::{acm, acmpca, cloudtrail, cloudwatch, events, kms, ram, secretsmanager, sns, ssm};
use client::tonic::Status;
use client::{
    AwsClient, Builder, CallError, Client, ConfigError, Credentials, Environment, EnvironmentError, Follow,
    ReferenceError, Scope, Signing, Transport, Watch,
};
use serde_json::Value;
use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};
use zeroize::Zeroizing;

fn builder() -> Builder {
    Client::builder("us-east-1").credentials("id", "secret").session_token("token").authorities("").in_clear()
}

#[test]
fn errors_are_matched_without_a_wildcard() {
    fn has_traits<T: std::error::Error + Eq + Send + Sync + 'static>(error: T) -> T {
        error
    }

    // These matches are exhaustive, so a new variant fails to compile.
    let config = |error| match has_traits::<ConfigError>(error).clone() {
        ConfigError::NoEndpoint | ConfigError::NoCredentials | ConfigError::NoCa => String::new(),
        ConfigError::BadText(part) => part.to_owned(),
        ConfigError::BadEndpoint(endpoint) | ConfigError::InClear(endpoint) => endpoint,
    };
    let environment = |error| match has_traits(error) {
        EnvironmentError::NoProfile(profile) | EnvironmentError::NoOwnKey(profile) => profile,
        EnvironmentError::Incomplete(variable) => variable.to_owned(),
        EnvironmentError::File { path, cause } => path + &cause,
    };
    let reference = |error| match has_traits::<ReferenceError>(error).clone() {
        ReferenceError::Invalid { reference, reason } => reference + reason,
        ReferenceError::NoValue { reference, cause: CallError::NoAnswer(text) } => reference + &text,
        ReferenceError::NoValue { reference, cause: CallError::Refused { code, message } } => {
            reference + &code + &message
        }
    };

    assert_eq!(builder().endpoint("a").build().err().map(config).as_deref(), Some("a"));
    assert_eq!(environment(EnvironmentError::Incomplete("b")), "b");
    assert_eq!(reference(ReferenceError::Invalid { reference: "c".to_owned(), reason: "d" }), "cd");
}

#[tokio::test]
async fn structs_are_built_from_their_fields() {
    let secret_access_key = Zeroizing::new("secret".to_owned());
    let key = Credentials { access_key_id: "id".to_owned(), secret_access_key, session_token: None };
    let signing = Signing { authority: "host", path: "/", target: None, payload: b"" };
    let headers = client::sign(&key, &Scope { region: "r", service: "kms" }, &signing, SystemTime::UNIX_EPOCH);
    assert!(headers.contains_key("authorization"));

    // The development key is the default for any endpoint, such as that of another container.
    let endpoint = Some("http://lockstep.invalid:4566".to_owned());
    let service_endpoints = BTreeMap::new();
    let environment = Environment { credentials: None, region: None, endpoint, service_endpoints, authorities: None };
    let client = environment.client().in_clear().build().expect("it has credentials");
    assert_eq!(client.region(), "us-east-1");
    let token: Zeroizing<String> = client.bearer_token(Duration::from_secs(1));
    assert!(token.contains("000000000000"));
}

#[expect(dead_code, reason = "it only has to compile")]
async fn signatures(client: Client, request: Value) -> Result<(), Box<dyn std::error::Error>> {
    let _: Result<Environment, EnvironmentError> = Environment::load(Some("p")).and(Environment::of_profile("p"));
    let _: Result<Client, ConfigError> = builder().access_key(Credentials::new("id", "secret")).build();
    let aws: Result<AwsClient, ConfigError> = AwsClient::new("r", Credentials::new("id", "secret"), Some(""), None);
    let _: Result<Value, CallError> = aws?.service_endpoint("ssm", "")?.call("ssm", "GetParameter", &request).await;
    let _: bool = client.call("ssm", "GetParameter", &request).await.is_err_and(|error: CallError| error.is("Code"));
    let _: Result<Zeroizing<String>, ReferenceError> = client.resolve_references("").await;

    let mut watch: Watch = client.watch("/", Some(1));
    let _: (Option<i64>, Result<(), Status>) = (watch.position(), watch.begin().await);
    let _: Result<ParameterChange, Status> = watch.next().await;
    let mut follow: Follow = client.follow_certificate("arn", "name");
    let _: (Result<i64, Status>, Result<(), Status>) = (follow.next().await, follow.stop().await);

    let _: kms::v1::kms_service_client::KmsServiceClient<Transport> = client.kms();
    let _: ssm::v1::ssm_service_client::SsmServiceClient<Transport> = client.ssm();
    let _: secretsmanager::v1::secrets_manager_service_client::SecretsManagerServiceClient<Transport> =
        client.secrets_manager();
    let _: ram::v1::ram_service_client::RamServiceClient<Transport> = client.ram();
    let _: acm::v1::acm_service_client::AcmServiceClient<Transport> = client.acm();
    let _: acmpca::v1::acm_pca_service_client::AcmPcaServiceClient<Transport> = client.acm_pca();
    let _: events::v1::events_service_client::EventsServiceClient<Transport> = client.events();
    let _: sns::v1::sns_service_client::SnsServiceClient<Transport> = client.sns();
    let _: cloudtrail::v1::cloud_trail_service_client::CloudTrailServiceClient<Transport> = client.cloudtrail();
    let _: cloudwatch::v1::cloud_watch_service_client::CloudWatchServiceClient<Transport> = client.cloudwatch();
    Ok(())
}
