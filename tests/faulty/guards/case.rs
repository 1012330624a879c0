//! One secret or parameter with a password, a user, and the one guard that keeps this user from reading it.

use anyhow::{Context as _, Result};
use client::Client;
use serde_json::{Value, json};
use tests::{ACCOUNT, Cluster};

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Secret,
    Parameter,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Guard {
    /// A Deny of the user on the resource's complete ARN.
    IdentityPolicy,
    ResourcePolicy,
    KeyPolicy,
    /// A tag on which a Deny of the user depends.
    Tag,
    /// The resource names its key by an alias, which moves to a key that denies the user.
    Alias,
    /// A SecureString in place of a String. The user may not decrypt.
    Type,
}

/// What the running cluster has under the resource's name.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Destination {
    Nothing,
    SameResource,
    OtherResource,
}

#[derive(Debug, Clone)]
pub(super) struct Case {
    /// Of the resource, the user and the alias.
    pub(super) name: String,
    pub(super) kind: Kind,
    pub(super) guard: Guard,
    pub(super) destination: Destination,
    /// True if the running cluster has the guard, too.
    pub(super) keeps_guard: bool,
    /// The tier of a parameter.
    pub(super) is_advanced: bool,
}

/// A case with its user and keys.
pub(super) struct Subject {
    pub(super) case: Case,
    /// The user's access key id and secret.
    credential: (String, String),
    /// A key that everybody may use.
    lax_key: String,
    /// The key whose policy can deny the user. Only for [`Guard::KeyPolicy`] and [`Guard::Alias`].
    own_key: Option<String>,
}

/// Calls an action such as `kms:CreateKey`.
pub(super) async fn call(client: &Client, action: &str, request: Value) -> Result<Value> {
    let (service, operation) = action.split_once(':').context("an action")?;
    client.call(service, operation, &request).await.with_context(|| format!("{action} {request}"))
}

pub(super) async fn create_key(root: &Client) -> Result<String> {
    text(&call(root, "kms:CreateKey", json!({})).await?["KeyMetadata"]["KeyId"])
}

fn text(value: &Value) -> Result<String> {
    Ok(value.as_str().context("a string")?.to_owned())
}

fn document(statements: Value) -> String {
    json!({ "Version": "2012-10-17", "Statement": statements }).to_string()
}

impl Subject {
    /// Creates the user and the keys. The guard is off.
    pub(super) async fn prepare(root: &Client, case: Case, lax_key: &str) -> Result<Self> {
        let user = json!({ "UserName": case.name });
        call(root, "iam:CreateUser", user.clone()).await?;
        let access_key = call(root, "iam:CreateAccessKey", user).await?["AccessKey"].take();
        let credential = (text(&access_key["AccessKeyId"])?, text(&access_key["SecretAccessKey"])?);
        let needs_key = matches!(case.guard, Guard::KeyPolicy | Guard::Alias);
        let own_key = if needs_key { Some(create_key(root).await?) } else { None };
        let subject = Self { case, credential, lax_key: lax_key.to_owned(), own_key };

        let allow = json!({ "Effect": "Allow", "Action": ["ssm:*", "secretsmanager:*", "kms:*"], "Resource": "*" });
        subject.put_user_policy(root, "allow", allow).await?;
        match subject.case.guard {
            Guard::Tag => {
                let condition = json!({ "StringEquals": { "aws:ResourceTag/guarded": "yes" } });
                let deny = json!({ "Effect": "Deny", "Action": "*", "Resource": "*", "Condition": condition });
                subject.put_user_policy(root, "deny", deny).await?;
            }
            Guard::Type => {
                let deny = json!({ "Effect": "Deny", "Action": "kms:Decrypt", "Resource": "*" });
                subject.put_user_policy(root, "deny", deny).await?;
            }
            Guard::Alias => {
                subject.put_key_policy(root).await?;
                call(root, "kms:CreateAlias", json!({ "AliasName": subject.key_name(), "TargetKeyId": lax_key }))
                    .await?;
            }
            Guard::IdentityPolicy | Guard::ResourcePolicy | Guard::KeyPolicy => {}
        }
        Ok(subject)
    }

    /// The value that the user must never get.
    pub(super) fn password(&self) -> String {
        format!("password-of-{}", self.case.name)
    }

    /// Creates the resource, without a guard of its own.
    pub(super) async fn create(&self, root: &Client, value: &str) -> Result<()> {
        if self.case.kind == Kind::Secret {
            let request = json!({ "Name": self.case.name, "KmsKeyId": self.key_name() });
            call(root, "secretsmanager:CreateSecret", request).await?;
        }
        self.put(root, value, false).await
    }

    /// Writes a new version. `is_guarded` only matters for [`Guard::Type`].
    pub(super) async fn put(&self, root: &Client, value: &str, is_guarded: bool) -> Result<()> {
        let Case { name, kind, guard, is_advanced, .. } = &self.case;
        if *kind == Kind::Secret {
            let token = uuid::Uuid::new_v4().to_string();
            let request = json!({ "SecretId": name, "SecretString": value, "ClientRequestToken": token });
            return call(root, "secretsmanager:PutSecretValue", request).await.map(drop);
        }

        let tier = if *is_advanced || *guard == Guard::ResourcePolicy { "Advanced" } else { "Standard" };
        let mut request = json!({ "Name": name, "Value": value, "Type": "String", "Tier": tier, "Overwrite": true });
        if is_guarded || *guard != Guard::Type {
            request["Type"] = "SecureString".into();
            request["KeyId"] = self.key_name().into();
        }
        call(root, "ssm:PutParameter", request).await.map(drop)
    }

    /// Turns the guard on. The resource must exist, except for the guards of keys.
    pub(super) async fn set_guard(&self, root: &Client) -> Result<()> {
        let name = &self.case.name;
        let tags = json!([{ "Key": "guarded", "Value": "yes" }]);
        let (action, request) = match (self.case.guard, self.case.kind) {
            (Guard::Type, _) => return Ok(()),
            (Guard::KeyPolicy, _) => return self.put_key_policy(root).await,
            (Guard::Alias, _) => {
                ("kms:UpdateAlias", json!({ "AliasName": self.key_name(), "TargetKeyId": self.own_key }))
            }
            (Guard::IdentityPolicy, _) => {
                let deny = json!({ "Effect": "Deny", "Action": "*", "Resource": self.arn(root).await? });
                return self.put_user_policy(root, "deny", deny).await;
            }
            (Guard::ResourcePolicy, Kind::Secret) => {
                let policy = document(self.deny("secretsmanager:*"));
                ("secretsmanager:PutResourcePolicy", json!({ "SecretId": name, "ResourcePolicy": policy }))
            }
            (Guard::ResourcePolicy, Kind::Parameter) => {
                let policy = document(self.deny("ssm:*"));
                ("ssm:PutResourcePolicy", json!({ "ResourceArn": self.arn(root).await?, "Policy": policy }))
            }
            (Guard::Tag, Kind::Secret) => ("secretsmanager:TagResource", json!({ "SecretId": name, "Tags": tags })),
            (Guard::Tag, Kind::Parameter) => {
                ("ssm:AddTagsToResource", json!({ "ResourceType": "Parameter", "ResourceId": name, "Tags": tags }))
            }
        };
        call(root, action, request).await.map(drop)
    }

    /// The user's client of one node.
    pub(super) fn user(&self, cluster: &Cluster, node: usize) -> Client {
        cluster.client_of_key((&self.credential.0, &self.credential.1), node)
    }

    /// The current value, if `client` can read it.
    pub(super) async fn current(&self, client: &Client) -> Option<String> {
        self.read(client, None).await
    }

    /// True if `client` gets the password from any version. No case has more than four.
    pub(super) async fn reveals_password(&self, client: &Client) -> bool {
        let versions: &[&str] = match self.case.kind {
            Kind::Secret => &["AWSCURRENT", "AWSPREVIOUS"],
            Kind::Parameter => &["1", "2", "3", "4"],
        };
        for version in versions {
            if self.read(client, Some(version)).await == Some(self.password()) {
                return true;
            }
        }
        false
    }

    async fn read(&self, client: &Client, version: Option<&str>) -> Option<String> {
        let name = &self.case.name;
        if self.case.kind == Kind::Secret {
            let request = json!({ "SecretId": name, "VersionStage": version.unwrap_or("AWSCURRENT") });
            return text(&call(client, "secretsmanager:GetSecretValue", request).await.ok()?["SecretString"]).ok();
        }
        let name = version.map_or_else(|| name.clone(), |version| format!("{name}:{version}"));
        let request = json!({ "Name": name, "WithDecryption": true });
        text(&call(client, "ssm:GetParameter", request).await.ok()?["Parameter"]["Value"]).ok()
    }

    async fn arn(&self, root: &Client) -> Result<String> {
        let name = &self.case.name;
        match self.case.kind {
            Kind::Secret => {
                text(&call(root, "secretsmanager:DescribeSecret", json!({ "SecretId": name })).await?["ARN"])
            }
            Kind::Parameter => {
                text(&call(root, "ssm:GetParameter", json!({ "Name": name })).await?["Parameter"]["ARN"])
            }
        }
    }

    /// The key as the resource names it.
    fn key_name(&self) -> String {
        match self.case.guard {
            Guard::Alias => format!("alias/{}", self.case.name),
            _ => self.own_key.as_ref().unwrap_or(&self.lax_key).clone(),
        }
    }

    fn deny(&self, action: &str) -> Value {
        let user = format!("arn:aws:iam::{ACCOUNT}:user/{}", self.case.name);
        json!({ "Effect": "Deny", "Principal": { "AWS": user }, "Action": action, "Resource": "*" })
    }

    async fn put_user_policy(&self, root: &Client, name: &str, statement: Value) -> Result<()> {
        let request = json!({ "UserName": self.case.name, "PolicyName": name, "PolicyDocument": document(statement) });
        call(root, "iam:PutUserPolicy", request).await.map(drop)
    }

    async fn put_key_policy(&self, root: &Client) -> Result<()> {
        let account = json!({ "AWS": format!("arn:aws:iam::{ACCOUNT}:root") });
        let allow = json!({ "Effect": "Allow", "Principal": account, "Action": "kms:*", "Resource": "*" });
        let request = json!({ "KeyId": self.own_key, "Policy": document(json!([allow, self.deny("kms:*")])) });
        call(root, "kms:PutKeyPolicy", request).await.map(drop)
    }
}
