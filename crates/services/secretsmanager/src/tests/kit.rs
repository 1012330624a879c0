//! The test environment of operations: the service on a one-node cluster, with a KMS.

use crate::SecretsManager;
use crate::operations::{create_secret, get_secret_value, put_secret_value};
use crate::tables::{self, SecretRecord};
use crypto::Secret;
use kms::Kms;
use operation::{Call, Functions, RotatedSecret, Service as _};
use proto::secretsmanager::v1::{CreateSecretRequest, GetSecretValueRequest, PutSecretValueRequest};
use serde_json::{Value, json};
use state_machine::{AccountId, Machine, Timestamp};
use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
pub(crate) use testkit::{ACCOUNT, OTHER_ACCOUNT, call_of};
use testkit::{TestCluster, TestRegions, TestService};

/// The ClientRequestToken, and so the version id, of a secret's first version.
pub(crate) const TOKEN: &str = "00000000-0000-4000-8000-000000000001";
/// Another token.
pub(crate) const TOKEN_2: &str = "00000000-0000-4000-8000-000000000002";
/// A third token.
pub(crate) const TOKEN_3: &str = "00000000-0000-4000-8000-000000000003";

/// A fake of the rotation function [`FUNCTION`]. By default it only records its calls, and the test changes the secret.
#[derive(Default)]
pub(crate) struct TestFunctions {
    /// The invocations so far, each as `<step> <token>`.
    pub(crate) steps: Mutex<Vec<String>>,
    /// If true, every invocation returns an error.
    pub(crate) fails: AtomicBool,
    /// If true, it runs inside the node and changes the secret itself.
    pub(crate) is_inside: AtomicBool,
}

impl TestFunctions {
    /// Runs one rotation step. The value `1` is rotated to `2`. Any other value is the name of another secret, whose
    /// value becomes the new one.
    async fn rotate(&self, step: &str, secret: &dyn RotatedSecret) -> Result<(), String> {
        match step {
            "createSecret" => {
                let current = secret.current().await?;
                let name = std::str::from_utf8(current.expose_secret()).expect("text");
                let other = if name == "1" { Secret::new(b"2".to_vec()) } else { secret.other(name).await? };
                assert!(secret.pending().await?.is_none() && secret.previous().await?.is_none());
                secret.put_pending(other).await?;
                // A deposed leader may still run the same step, so the write is repeated with another value.
                secret.put_pending(Secret::new(b"of a slow leader".to_vec())).await
            }
            "finishSecret" => {
                secret.check_step().await?;
                secret.make_current().await?;
                // The step must be idempotent.
                secret.make_current().await
            }
            _ => secret.pending().await.map(|pending| assert!(pending.is_some())),
        }
    }
}

/// The ARN that [`TestFunctions`] knows, for its own account.
pub(crate) const FUNCTION: &str = "arn:aws:lambda:us-east-1:111122223333:function:rotate";
/// Another one that it knows.
pub(crate) const OTHER_FUNCTION: &str = "arn:aws:lambda:us-east-1:111122223333:function:other";

#[async_trait::async_trait]
impl Functions for TestFunctions {
    fn knows(&self, arn: &str, account: &AccountId) -> bool {
        [FUNCTION, OTHER_FUNCTION].contains(&arn) && account.as_str() == ACCOUNT
    }

    fn role(&self, _arn: &str) -> Option<String> {
        None
    }

    async fn invoke(&self, _arn: &str, event: Vec<u8>, secret: &dyn RotatedSecret) -> Result<(), String> {
        let event: Value = serde_json::from_slice(&event).expect("JSON");
        let step = format!("{} {}", event["Step"].as_str().expect("a step"), event["ClientRequestToken"]);
        self.steps.lock().expect("sound").push(step.replace('"', ""));
        if self.is_inside.load(Ordering::Relaxed) {
            self.rotate(event["Step"].as_str().expect("a step"), secret).await?;
        }
        if self.fails.load(Ordering::Relaxed) { Err("a defect".to_owned()) } else { Ok(()) }
    }

    fn logins(&self, _arn: &str) -> Result<Box<dyn operation::Logins>, String> {
        Err("the values of tests are no logins".to_owned())
    }
}

const COMMANDS: [fn(&mut Machine); 2] = [SecretsManager::register, Kms::register];

/// The service under test, with a KMS.
pub(crate) struct TestSecrets {
    test: TestService<SecretsManager>,
    kms: Arc<Kms>,
}

impl Deref for TestSecrets {
    type Target = TestService<SecretsManager>;

    fn deref(&self) -> &Self::Target {
        &self.test
    }
}

impl TestSecrets {
    /// Without secrets.
    pub(crate) fn new() -> Self {
        Self::with_functions(Arc::default())
    }

    /// With rotation functions.
    pub(crate) fn with_functions(functions: Arc<TestFunctions>) -> Self {
        Self::on(TestCluster::new(&COMMANDS), functions)
    }

    /// In one of several Regions.
    pub(crate) fn in_region(region: &str, regions: &Arc<TestRegions>) -> Self {
        Self::on(TestCluster::in_region(region, regions, &COMMANDS), Arc::default())
    }

    fn on(cluster: TestCluster, functions: Arc<TestFunctions>) -> Self {
        let kms = Arc::new(Kms::new(cluster.host(), cluster.recorder(), cluster.regions()));
        let secrets = SecretsManager::new(cluster.host(), Arc::clone(&kms), cluster.recorder(), cluster.regions());
        let secrets = Arc::new(secrets.with_functions(functions));
        Self { test: TestService::new(cluster, secrets).hiding(hide_suffix), kms }
    }

    /// Creates a secret with a value; returns its ARN.
    pub(crate) fn create(&self, name: &str, value: &str) -> String {
        self.run(create_secret::run, create_request(name, TOKEN, value)).expect("made").arn.expect("named")
    }

    /// Adds a version to a secret.
    pub(crate) fn put(&self, name: &str, token: &str, value: &str) {
        let request = PutSecretValueRequest {
            secret_id: Some(name.to_owned()),
            client_request_token: Some(token.to_owned()),
            secret_string: Some(value.to_owned()),
            ..PutSecretValueRequest::default()
        };
        self.run(put_secret_value::run, request).expect("put");
    }

    /// Reads a version of a secret, or the current one, at `at` on this node's clock.
    pub(crate) fn read(&self, name: &str, version_id: Option<&str>, at: Timestamp) {
        let request = GetSecretValueRequest {
            secret_id: Some(name.to_owned()),
            version_id: version_id.map(str::to_owned),
            version_stage: None,
        };
        let call = Call { received_at: at, ..self.call(ACCOUNT) };
        self.run_as(&call, get_secret_value::run, request).expect("read");
    }

    /// The record of a secret.
    pub(crate) fn record(&self, name: &str) -> Option<SecretRecord> {
        tables::secret(&self.tables(), &ACCOUNT.parse().expect("an account"), name)
    }

    /// Runs a KMS operation by name, with an AWS JSON body.
    pub(crate) fn kms(&self, operation: &str, body: Value) -> Value {
        self.kms_in(ACCOUNT, operation, body)
    }

    /// The same in any account.
    pub(crate) fn kms_in(&self, account: &str, operation: &str, body: Value) -> Value {
        let response = testkit::one(operation, &self.kms, self.call(account), body);
        response.expect("the operation succeeds")
    }

    /// Creates a customer managed key; returns its ARN.
    pub(crate) fn create_key(&self) -> String {
        self.kms("CreateKey", json!({}))["KeyMetadata"]["Arn"].as_str().expect("an ARN").to_owned()
    }
}

/// A resource policy that allows an account, or `*`, all actions of Secrets Manager.
pub(crate) fn open_to(account: &str) -> String {
    let principal = json!({"AWS": account});
    json!({"Statement": {"Effect": "Allow", "Principal": principal, "Action": "secretsmanager:*", "Resource": "*"}})
        .to_string()
}

/// A request that creates a secret.
pub(crate) fn create_request(name: &str, token: &str, value: &str) -> CreateSecretRequest {
    CreateSecretRequest {
        name: Some(name.to_owned()),
        client_request_token: Some(token.to_owned()),
        secret_string: Some(value.to_owned()),
        ..CreateSecretRequest::default()
    }
}

/// The text with the random suffixes of ARNs replaced.
fn hide_suffix(text: &str) -> String {
    let mut pieces = text.split(":secret:");
    let mut shown = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let end = piece.find(['"', ' ']).unwrap_or(piece.len());
        let (resource, rest) = piece.split_at(end);
        // An ARN in an error message can be followed by the sentence's full stop, which is kept.
        let dot = if resource.ends_with('.') { "." } else { "" };
        let name = resource.trim_end_matches('.').rsplit_once('-').map_or(resource, |(name, _)| name);
        shown += &format!(":secret:{name}-<suffix>{dot}{rest}");
    }
    shown
}
