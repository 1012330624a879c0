//! The mix as AWS JSON. A tenant is an account, and calls with the session of a role.

use super::{HEADLINE, Operation, Size, Step, plaintext, steps, value};
use crate::connection::{Call, trusting};
use crate::generator::Load;
use crate::h2load::Request;
use crate::signed::{access_key, assume_role};
use anyhow::{Context as _, Result};
use client::{Client, Credentials};
use futures::{StreamExt as _, TryStreamExt as _};
use serde_json::{Value, json};
use tests::{Cluster, Options};

const CREATED_AT_ONCE: usize = 16;

/// A cluster with the data of the mix.
pub(crate) struct LockstepMix {
    pub(crate) cluster: Cluster,
    /// The certificates of all nodes, in PEM.
    certificates: Vec<u8>,
    size: Size,
    tenants: Vec<Tenant>,
}

struct Tenant {
    session: Credentials,
    key_arn: Value,
    ciphertext: Value,
}

impl LockstepMix {
    pub(crate) async fn start() -> Result<Self> {
        Self::start_with(HEADLINE).await
    }

    pub(crate) async fn start_with(size: Size) -> Result<Self> {
        let cluster = Cluster::start_with(Options { tls: true, ..Options::default() })?;
        let mut certificates = Vec::new();
        for zone in cluster.zones() {
            certificates.extend(std::fs::read(cluster.directory().join(format!("{}.pem", zone.name)))?);
        }

        let mut mix = Self { cluster, certificates, size, tenants: Vec::new() };
        let creations = futures::stream::iter(0..size.tenants).map(|tenant| mix.create_tenant(tenant));
        let tenants = creations.buffered(CREATED_AT_ONCE).try_collect().await?;
        mix.tenants = tenants;
        Ok(mix)
    }

    /// Returns the load. Its signatures are valid for five minutes.
    pub(crate) fn load(&self) -> Result<Load> {
        let calls = steps(self.size).into_iter().map(|step| self.call(step)).collect::<Result<_>>()?;
        Ok(Load::new(calls).over_tls(trusting(&self.certificates)?))
    }

    fn call(&self, Step { operation, node, tenant, name }: Step) -> Result<Call> {
        let Tenant { session, key_arn, ciphertext } = &self.tenants[tenant];
        let signed = |service: &str, target: &str, body: Value| {
            let request = Request::json(&self.cluster.zones()[node].endpoint, &body);
            request.signed_by(session, &self.cluster, service, Some(target)).into_call()
        };

        Ok(match operation {
            Operation::ReadSecret => {
                let body = json!({"SecretId": format!("app/{name}")});
                signed("secretsmanager", "secretsmanager.GetSecretValue", body)?.expecting(&value(tenant, name))
            }
            Operation::ReadParameter => {
                let body = json!({"Name": format!("/app/{name}"), "WithDecryption": true});
                signed("ssm", "AmazonSSM.GetParameter", body)?.expecting(&value(tenant, name))
            }
            Operation::WriteParameter => {
                signed("ssm", "AmazonSSM.PutParameter", parameter(tenant, name))?.expecting("Version")
            }
            Operation::Encrypt => {
                let body = json!({"KeyId": key_arn, "Plaintext": plaintext(tenant)});
                signed("kms", "TrentService.Encrypt", body)?.expecting("CiphertextBlob")
            }
            Operation::Decrypt => {
                let body = json!({"CiphertextBlob": ciphertext});
                signed("kms", "TrentService.Decrypt", body)?.expecting(&plaintext(tenant))
            }
        })
    }

    async fn create_tenant(&self, tenant: usize) -> Result<Tenant> {
        let created = self.cluster.operator(0, &["account", "create"])?;
        let account = created["account"].as_str().context("an account id")?;
        // A root user cannot assume roles.
        let user = self.cluster.operator(0, &["user", "create", "--account", account, "admin", "--admin"])?;
        let admin = Client::builder(self.cluster.region())
            .endpoint(&self.cluster.zones()[0].endpoint)
            .authorities(self.certificates.clone())
            .access_key(access_key(&user)?)
            .build()?;

        for name in 0..self.size.names {
            let token = format!("{name:032}");
            let secret = json!({"Name": format!("app/{name}"), "SecretString": value(tenant, name), "ClientRequestToken": token});
            admin.call("secretsmanager", "CreateSecret", &secret).await?;
            admin.call("ssm", "PutParameter", &parameter(tenant, name)).await?;
        }

        let key_arn = admin.call("kms", "CreateKey", &json!({})).await?["KeyMetadata"]["Arn"].take();
        let encryption = json!({"KeyId": key_arn, "Plaintext": plaintext(tenant)});
        let ciphertext = admin.call("kms", "Encrypt", &encryption).await?["CiphertextBlob"].take();

        let role_arn = create_role(&admin, account, &key_arn).await?;
        Ok(Tenant { session: assume_role(&admin, &role_arn).await?, key_arn, ciphertext })
    }
}

/// Creates a role that may make only the calls of the mix. Returns its ARN.
async fn create_role(admin: &Client, account: &str, key_arn: &Value) -> Result<String> {
    let policy = |statements| json!({"Version": "2012-10-17", "Statement": statements}).to_string();
    let trust = policy(json!({"Effect": "Allow", "Principal": {"AWS": account}, "Action": "sts:AssumeRole"}));
    admin.call("iam", "CreateRole", &json!({"RoleName": "app", "AssumeRolePolicyDocument": trust})).await?;

    let permissions = policy(json!([
        {"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": "arn:aws:secretsmanager:*:*:secret:app/*"},
        {"Effect": "Allow", "Action": ["ssm:GetParameter", "ssm:PutParameter"], "Resource": "arn:aws:ssm:*:*:parameter/app/*"},
        {"Effect": "Allow", "Action": ["kms:Encrypt", "kms:Decrypt"], "Resource": key_arn},
    ]));
    let request = json!({"RoleName": "app", "PolicyName": "app", "PolicyDocument": permissions});
    admin.call("iam", "PutRolePolicy", &request).await?;
    Ok(format!("arn:aws:iam::{account}:role/app"))
}

fn parameter(tenant: usize, name: usize) -> Value {
    json!({"Name": format!("/app/{name}"), "Value": value(tenant, name), "Type": "SecureString", "Overwrite": true})
}
