//! An account with resources of every service, and the user who must not reach them.

use super::caller::Caller;
use super::plan::{Plan, Resource, Step};
use super::subscriber::Subscriber;
use crate::requests::Account;
use anyhow::{Context, Result, anyhow};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use tests::Cluster;

/// The name of the user who makes the calls of a sweep.
pub(super) const USER: &str = "sweeper";

/// The resources of one account, and its callers.
pub(super) struct Fixture {
    pub(super) account: Account,
    pub(super) root: Caller,
    /// The root user of a second account.
    pub(super) other: Caller,
    /// Has no policy until [`Self::deny`].
    pub(super) user: Caller,
    /// The values of the placeholders in `requests.toml`.
    pub(super) values: BTreeMap<String, String>,
    /// The user's policy.
    policy: Value,
}

impl Fixture {
    /// Creates the resources and the user in a new account, whose id ends in `number`.
    pub(super) async fn create(
        cluster: &Cluster,
        plan: &Plan,
        subscriber: &mut Subscriber,
        number: usize,
    ) -> Result<Self> {
        let id = format!("4444{number:08}");
        let other_id = format!("5555{number:08}");
        let mut account = Account::new(cluster, &id, "canary")?;
        account.fill().await?;
        let root_of = |id: &str| cluster.credential_of(id).map(|(key, secret)| Caller::new(cluster, (&key, &secret)));
        let root = root_of(&id)?;
        let other = root_of(&other_id)?;

        call_ok(&root, "iam:CreateUser", &json!({"UserName": USER})).await?;
        let key = call_ok(&root, "iam:CreateAccessKey", &json!({"UserName": USER})).await?;
        let key = (string(&key, "/AccessKey/AccessKeyId")?, string(&key, "/AccessKey/SecretAccessKey")?);

        let mut values = values_of(&account);
        let further = [("region", cluster.region()), ("other_account", &other_id), ("endpoint", &subscriber.url)];
        values.extend(further.map(|(name, value)| (name.to_owned(), value.to_owned())));
        values.extend(outside_authority()?);

        let user = Caller::new(cluster, (&key.0, &key.1));
        let mut fixture = Self { account, root, other, user, values, policy: Value::Null };
        for step in &plan.setup {
            fixture.run(step, subscriber).await?;
        }
        Ok(fixture)
    }

    /// Makes a setup call, and keeps values of its response as placeholders.
    async fn run(&mut self, step: &Step, subscriber: &mut Subscriber) -> Result<()> {
        let caller = if step.by_other_account { &self.other } else { &self.root };
        let request = self.expand(&step.request);
        let response = call_ok(caller, &step.call, &request).await?;
        for (name, pointer) in &step.keep {
            self.values.insert(name.clone(), string(&response, pointer)?);
        }

        // The confirmation token is sent to the subscribed endpoint, not in the response.
        if step.call == "sns:Subscribe" {
            let token = subscriber.token(&string(&request, "/TopicArn")?).await?;
            self.values.insert("confirmation".to_owned(), token);
        }
        Ok(())
    }

    /// Allows the user everything but this resource.
    pub(super) async fn deny(&mut self, resource: &Resource) -> Result<()> {
        let mut deny = json!({"Effect": "Deny", "Action": "*", "Resource": resource.denied});
        if let Some(key) = &resource.condition_key {
            deny["Condition"] = json!({"StringEquals": {key.as_str(): resource.names[0]}});
        }
        self.allow_all_but(deny).await
    }

    /// Allows the user everything that this statement does not deny.
    pub(super) async fn allow_all_but(&mut self, deny: Value) -> Result<()> {
        let allow = json!({"Effect": "Allow", "Action": "*", "Resource": "*"});
        let policy = json!({"Version": "2012-10-17", "Statement": [allow, deny]});

        if policy != self.policy {
            let put = json!({"UserName": USER, "PolicyName": "sweep", "PolicyDocument": policy.to_string()});
            call_ok(&self.root, "iam:PutUserPolicy", &put).await?;
            self.policy = policy;
        }
        Ok(())
    }

    /// Replaces the placeholders in all strings of a value.
    pub(super) fn expand(&self, value: &Value) -> Value {
        match value {
            Value::String(text) => json!(self.expand_string(text)),
            Value::Array(items) => items.iter().map(|item| self.expand(item)).collect(),
            Value::Object(members) => members.iter().map(|(name, value)| (name.clone(), self.expand(value))).collect(),
            other => other.clone(),
        }
    }

    /// Replaces each `<name>` by its value, and `<new>` by an unused name.
    pub(super) fn expand_string(&self, text: &str) -> String {
        let Some((before, rest)) = text.split_once('<') else { return text.to_owned() };
        let (name, after) = rest.split_once('>').expect("a placeholder has an end");
        let value = if name == "new" { Some(self.account.new_name()) } else { self.values.get(name).cloned() };
        let value = value.unwrap_or_else(|| panic!("<{name}> has no value"));
        format!("{before}{value}{}", self.expand_string(after))
    }
}

/// Returns the placeholders for the resources that the account has created itself.
fn values_of(account: &Account) -> BTreeMap<String, String> {
    let mut values = BTreeMap::new();
    let mut add = |name: &str, value: &str| values.insert(name.to_owned(), value.to_owned());
    add("account", &account.id);
    add("value", &account.value());
    add("key", &account.key_arn);
    add("key_id", &account.key_id);
    add("alias", &account.alias);
    add("ciphertext", &account.ciphertext);
    add("parameter", &account.parameter_arn);
    add("parameter_name", &account.parameter);
    add("secret", &account.secret_arn);
    add("secret_name", &account.secret_name);
    add("secret_version", &account.version_id);
    add("certificate", &account.certificate_arn);
    add("authority", &account.authority.arn);
    add("issued", &account.authority.certificate_arn);
    add("acme_endpoint", &account.acme.endpoint);
    add("acme_domain", &account.acme.domain);
    add("acme_binding", &account.acme.binding);
    add("acme_role", &account.acme.role);
    add("trail", &account.trail_arn());
    add("trail_name", &account.trail);
    add("alarm", &account.alarm_arn());
    add("events", &account.events_arn(""));
    for (usage, key) in &account.special_keys {
        add(&format!("key_{usage}"), &key.arn);
    }
    values
}

/// Returns the placeholders for a CA that is not the cluster's: its certificate, and its revocation list.
fn outside_authority() -> Result<[(String, String); 2]> {
    let mut params = rcgen::CertificateParams::default();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let issuer = rcgen::CertifiedIssuer::self_signed(params, rcgen::KeyPair::generate()?)?;
    let list = rcgen::CertificateRevocationListParams {
        this_update: rcgen::date_time_ymd(2026, 1, 1),
        next_update: rcgen::date_time_ymd(2027, 1, 1),
        crl_number: 1.into(),
        issuing_distribution_point: None,
        revoked_certs: Vec::new(),
        key_identifier_method: rcgen::KeyIdMethod::Sha256,
    };
    let list = base64::Engine::encode(&base64::engine::general_purpose::STANDARD, list.signed_by(&issuer)?.der());
    Ok([("outside_authority".to_owned(), issuer.pem()), ("outside_crl".to_owned(), list)])
}

/// Calls an operation such as `iam:CreateUser`, which has to succeed.
pub(super) async fn call_ok(caller: &Caller, label: &str, body: &Value) -> Result<Value> {
    let (service, name) = label.split_once(':').context("a service and an operation")?;
    let service = proto::service(service).with_context(|| format!("the service of {label}"))?;
    let operation = service.operations.iter().find(|operation| operation.name == name).context(label.to_owned())?;
    caller.call(service, operation, body).await?.map_err(|error| anyhow!("{label} failed: {error:?}"))
}

fn string(value: &Value, pointer: &str) -> Result<String> {
    value.pointer(pointer).and_then(Value::as_str).map(str::to_owned).with_context(|| format!("{pointer} in {value}"))
}
