//! An account with one resource of each kind that a request can name.

use anyhow::{Context, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use proto::ServiceInfo;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use tests::{Cluster, JsonClient, Refusal};

/// Codes for an operation that is not implemented.
pub(crate) const UNKNOWN: [&str; 2] = ["UnknownOperationException", "InvalidAction"];

/// How to create a [`SpecialKey`].
struct KeyRecipe {
    spec: &'static str,
    usage: &'static str,
    /// An operation to call with the new key.
    operation: &'static str,
    /// Its request, without `KeyId`.
    request: &'static str,
    /// The JSON pointer to the part of its response that becomes [`SpecialKey::output`].
    pointer: &'static str,
}

const SPECIAL_KEYS: [KeyRecipe; 4] = [
    KeyRecipe {
        spec: "HMAC_256",
        usage: "GENERATE_VERIFY_MAC",
        operation: "GenerateMac",
        request: r#"{"Message": "eA==", "MacAlgorithm": "HMAC_SHA_256"}"#,
        pointer: "/Mac",
    },
    KeyRecipe {
        spec: "ECC_NIST_P256",
        usage: "SIGN_VERIFY",
        operation: "Sign",
        request: r#"{"Message": "eA==", "SigningAlgorithm": "ECDSA_SHA_256"}"#,
        pointer: "/Signature",
    },
    KeyRecipe {
        spec: "ECC_NIST_P256",
        usage: "KEY_AGREEMENT",
        operation: "GetPublicKey",
        request: "{}",
        pointer: "/PublicKey",
    },
    KeyRecipe {
        spec: "ML_KEM_512",
        usage: "ENCAPSULATE_DECAPSULATE",
        operation: "Encapsulate",
        request: r#"{"EncapsulationAlgorithm": "ML_KEM"}"#,
        pointer: "/SharedSecretCiphertextBlob",
    },
];

/// A key with another usage than ENCRYPT_DECRYPT.
pub(crate) struct SpecialKey {
    pub(crate) arn: String,
    /// In base64: its MAC or signature of the message "x", its public key, a secret encapsulated for it, or its import token.
    pub(crate) output: String,
}

/// A root authority of Private CA.
#[derive(Default)]
pub(crate) struct Authority {
    pub(crate) arn: String,
    /// The ARN of a certificate that it has issued to another subject.
    pub(crate) certificate_arn: String,
    /// Its own certificate and signing request, in base64.
    pub(crate) certificate: String,
    pub(crate) csr: String,
}

/// An ACME endpoint with a domain validation and an external account binding, each by its ARN, and the role of the binding.
#[derive(Default)]
pub(crate) struct Acme {
    pub(crate) endpoint: String,
    pub(crate) domain: String,
    pub(crate) binding: String,
    pub(crate) role: String,
}

/// The configuration of a new authority.
pub(crate) fn authority_configuration() -> Value {
    json!({"KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": "own"}})
}

/// The name of each account's alarm.
pub(crate) const ALARM: &str = "alarm";

/// The root user of an account, and the account's resources.
pub(crate) struct Account {
    pub(super) client: JsonClient,
    /// For IAM, which speaks AWS Query.
    identities: client::Client,
    pub(crate) id: String,
    /// The prefix of its resources' names.
    name: String,
    /// True while requests are built for KMS, whose tags have `TagKey` and `TagValue` instead of `Key` and `Value`.
    pub(crate) is_kms: bool,
    pub(crate) key_id: String,
    pub(crate) key_arn: String,
    /// The keys with other usages than ENCRYPT_DECRYPT, by their usage. `EXTERNAL` is a key that waits for an import.
    pub(crate) special_keys: BTreeMap<&'static str, SpecialKey>,
    /// A grant for its key.
    pub(crate) grant_id: String,
    /// The alias with its prefix.
    pub(crate) alias: String,
    /// The id of a custom key store.
    pub(crate) key_store: String,
    pub(crate) ciphertext: String,
    pub(crate) parameter: String,
    pub(crate) parameter_arn: String,
    pub(crate) secret_name: String,
    pub(crate) secret_arn: String,
    pub(crate) version_id: String,
    pub(crate) certificate_arn: String,
    pub(crate) authority: Authority,
    pub(crate) acme: Acme,
    /// The name of a trail.
    pub(crate) trail: String,
    /// The counter that makes each new name unique.
    names: AtomicUsize,
}

impl Account {
    /// Returns an account without resources.
    pub(crate) fn new(cluster: &Cluster, account: &str, name: &str) -> Result<Self> {
        let (access_key_id, secret) = cluster.credential_of(account)?;
        let client = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), (&access_key_id, &secret));
        Ok(Self {
            client,
            identities: cluster.client_of_key((&access_key_id, &secret), 0),
            id: account.to_owned(),
            name: name.to_owned(),
            is_kms: false,
            key_id: String::new(),
            key_arn: String::new(),
            special_keys: BTreeMap::new(),
            grant_id: String::new(),
            alias: String::new(),
            key_store: String::new(),
            ciphertext: String::new(),
            parameter: format!("/{name}/parameter"),
            parameter_arn: format!("arn:aws:ssm:{}:{account}:parameter/{name}/parameter", cluster.region()),
            secret_name: String::new(),
            secret_arn: String::new(),
            version_id: String::new(),
            certificate_arn: String::new(),
            authority: Authority::default(),
            acme: Acme::default(),
            trail: String::new(),
            names: AtomicUsize::new(0),
        })
    }

    /// Creates a new resource of each kind.
    pub(crate) async fn fill(&mut self) -> Result<()> {
        self.new_keys().await?;
        self.put_parameter().await?;
        self.new_secret().await?;
        self.import_certificate().await?;
        self.put_alarm().await?;
        self.authority = self.new_authority().await?;
        self.replace_trails().await?;
        self.replace_acme_endpoint().await?;
        self.put_rule().await
    }

    /// Creates the resources of one service, which its operations may have deleted. New keys take the most time.
    pub(crate) async fn refill(&mut self, service: &str) -> Result<()> {
        match service {
            "kms" => self.new_keys().await,
            "ssm" => {
                // An overwritten parameter would keep its resource policy. It may have been deleted already.
                let _ = self.call("ssm", "DeleteParameter", &json!({"Name": self.parameter})).await?;
                self.put_parameter().await
            }
            "secretsmanager" => self.new_secret().await,
            "acm" => {
                self.import_certificate().await?;
                self.replace_acme_endpoint().await
            }
            "acm-pca" => {
                self.authority = self.new_authority().await?;
                Ok(())
            }
            "events" => self.put_rule().await,
            "monitoring" => self.put_alarm().await,
            "cloudtrail" => self.replace_trails().await,
            _ => self.fill().await,
        }
    }

    /// Creates keys, and what belongs to them.
    async fn new_keys(&mut self) -> Result<()> {
        let key = self.call_ok("kms", "CreateKey", &json!({})).await?;
        self.key_id = text(&key, "/KeyMetadata/KeyId")?;
        self.key_arn = text(&key, "/KeyMetadata/Arn")?;

        for KeyRecipe { spec, usage, operation, request, pointer } in SPECIAL_KEYS {
            let create = json!({"KeySpec": spec, "KeyUsage": usage});
            let arn = text(&self.call_ok("kms", "CreateKey", &create).await?, "/KeyMetadata/Arn")?;
            let mut request: Value = serde_json::from_str(request)?;
            request["KeyId"] = json!(arn);
            let output = text(&self.call_ok("kms", operation, &request).await?, pointer)?;
            self.special_keys.insert(usage, SpecialKey { arn, output });
        }

        // A key that waits for imported material, with its import token.
        let external = self.call_ok("kms", "CreateKey", &json!({"Origin": "EXTERNAL"})).await?;
        let arn = text(&external, "/KeyMetadata/Arn")?;
        let wrapping = json!({"KeyId": arn, "WrappingAlgorithm": "RSAES_OAEP_SHA_256", "WrappingKeySpec": "RSA_2048"});
        let output = text(&self.call_ok("kms", "GetParametersForImport", &wrapping).await?, "/ImportToken")?;
        self.special_keys.insert("EXTERNAL", SpecialKey { arn, output });

        // An alias, a grant and a ciphertext of the symmetric key, and a custom key store.
        self.alias = format!("alias/{}-{}", self.name, self.new_name());
        let alias = json!({"AliasName": self.alias, "TargetKeyId": self.key_id});
        self.call_ok("kms", "CreateAlias", &alias).await?;
        let grant = json!({"KeyId": self.key_id, "GranteePrincipal": self.id, "Operations": ["DescribeKey"]});
        self.grant_id = text(&self.call_ok("kms", "CreateGrant", &grant).await?, "/GrantId")?;
        self.key_store = text(&self.replace_key_stores().await?, "/CustomKeyStoreId")?;
        let encrypted = self.call_ok("kms", "Encrypt", &json!({"KeyId": self.key_id, "Plaintext": "Y2FuYXJ5"})).await?;
        self.ciphertext = text(&encrypted, "/CiphertextBlob")?;
        Ok(())
    }

    async fn put_parameter(&self) -> Result<()> {
        let name = &self.parameter;
        let value = self.value();
        // Only advanced parameters with a customer managed key can have a resource policy.
        let put = json!({
            "Name": name, "Value": value, "Type": "SecureString", "Overwrite": true, "Tier": "Advanced", "KeyId": self.key_id,
        });
        self.call_ok("ssm", "PutParameter", &put).await.map(drop)
    }

    async fn new_secret(&mut self) -> Result<()> {
        self.secret_name = format!("{}/{}", self.name, self.new_name());
        let name = &self.secret_name;
        let value = self.value();
        let token = self.new_token();
        let create = json!({"Name": name, "SecretString": value, "ClientRequestToken": token});
        let output = self.call_ok("secretsmanager", "CreateSecret", &create).await?;
        self.secret_arn = text(&output, "/ARN")?;
        self.version_id = text(&output, "/VersionId")?;
        Ok(())
    }

    async fn import_certificate(&mut self) -> Result<()> {
        let parts = ["Certificate", "PrivateKey"];
        let part = |name: &str| {
            let value = super::members::filler("ImportCertificate", name, self).expect("it has a value");
            (name.to_owned(), value)
        };
        let imported =
            self.call_ok("acm", "ImportCertificate", &Value::Object(parts.map(part).into_iter().collect())).await?;
        self.certificate_arn = text(&imported, "/CertificateArn")?;
        Ok(())
    }

    /// Creates its alarm, unless it exists.
    async fn put_alarm(&self) -> Result<()> {
        let alarm = json!({
            "AlarmName": ALARM, "AlarmDescription": self.value(), "Namespace": "Own", "MetricName": "own", "Statistic": "Sum",
            "Period": 60, "EvaluationPeriods": 1, "Threshold": 1, "ComparisonOperator": "GreaterThanThreshold",
        });
        self.call_ok("monitoring", "PutMetricAlarm", &alarm).await.map(drop)
    }

    /// Creates its rule and its event bus, unless they exist.
    pub(crate) async fn put_rule(&self) -> Result<()> {
        let _exists = self.call("events", "CreateEventBus", &json!({"Name": self.name})).await?;
        let rule = json!({"Name": self.rule(), "EventPattern": r#"{"source": ["own"]}"#});
        self.call_ok("events", "PutRule", &rule).await.map(drop)
    }

    fn region(&self) -> &str {
        // The fields are `arn:partition:service:region:...`.
        self.parameter_arn.split(':').nth(3).unwrap_or_default()
    }

    /// The ARN of its trail.
    pub(crate) fn trail_arn(&self) -> String {
        format!("arn:aws:cloudtrail:{}:{}:trail/{}", self.region(), self.id, self.trail)
    }

    /// Creates a trail in place of the previous ones: an account has a limited number.
    async fn replace_trails(&mut self) -> Result<()> {
        let present = self.call_ok("cloudtrail", "ListTrails", &json!({})).await?;
        for trail in present["Trails"].as_array().context("a list")? {
            self.call_ok("cloudtrail", "DeleteTrail", &json!({"Name": trail["Name"]})).await?;
        }
        self.trail = format!("{}-{}", self.name, self.new_name());
        self.call_ok("cloudtrail", "CreateTrail", &json!({"Name": self.trail, "S3BucketName": "reports"})).await?;
        Ok(())
    }

    /// Creates an ACME endpoint in place of the previous one: an account has a limited number.
    async fn replace_acme_endpoint(&mut self) -> Result<()> {
        // Only the first call finds no role, and it has no endpoint to delete.
        if self.acme.role.is_empty() {
            self.acme.role = self.new_role().await?;
        } else {
            self.call_ok("acm", "DeleteAcmeEndpoint", &json!({"AcmeEndpointArn": self.acme.endpoint})).await?;
        }
        self.acme.endpoint = self.make_acme("CreateAcmeEndpoint", "/AcmeEndpointArn").await?;
        self.acme.domain = self.make_acme("CreateAcmeDomainValidation", "/AcmeDomainValidationArn").await?;
        let path = "/ExternalAccountBinding/AcmeExternalAccountBindingArn";
        self.acme.binding = self.make_acme("CreateAcmeExternalAccountBinding", path).await?;
        Ok(())
    }

    /// Creates a role for ACME clients, and returns its ARN.
    async fn new_role(&self) -> Result<String> {
        let service = json!({"Service": "acm-acme.amazonaws.com"});
        let statement = json!({"Effect": "Allow", "Principal": service, "Action": "sts:AssumeRole"});
        let trust = json!({"Version": "2012-10-17", "Statement": statement});
        let role = json!({"RoleName": self.new_name(), "AssumeRolePolicyDocument": trust.to_string()});
        self.identities.call("iam", "CreateRole", &role).await?;
        Ok(format!("arn:aws:iam::{}:role/{}", self.id, role["RoleName"].as_str().context("a name")?))
    }

    /// Calls an operation with the values of `members.rs`. Returns the new ARN, which the JSON pointer `arn` locates.
    async fn make_acme(&self, operation: &str, arn: &str) -> Result<String> {
        let members =
            ["AuthorizationBehavior", "CertificateAuthority", "Tags", "DomainName", "PrevalidationOptions", "RoleArn"];
        let mut body = json!({});
        if operation != "CreateAcmeEndpoint" {
            body["AcmeEndpointArn"] = json!(self.acme.endpoint);
        }
        for member in members {
            if let Some(value) = super::members::filler(operation, member, self) {
                body[member] = value;
            }
        }
        let output = self.call_ok("acm", operation, &body).await?;
        text(&output, arn)
    }

    /// Returns the name of the account's rule.
    pub(crate) fn rule(&self) -> String {
        format!("{}-rule", self.name)
    }

    /// Returns the ARN of a resource of EventBridge.
    pub(crate) fn events_arn(&self, resource: &str) -> String {
        self.parameter_arn.replace(":ssm:", ":events:").replace(&format!("parameter{}", self.parameter), resource)
    }

    /// Returns the ARN of a target that the cluster does not have.
    pub(crate) fn target(&self) -> String {
        self.events_arn("api-destination/none")
    }

    /// Creates a root authority, which signs its own certificate and another one.
    async fn new_authority(&self) -> Result<Authority> {
        let text = |value: &Value, member: &str| value[member].as_str().map(str::to_owned).context("a text");
        let create = json!({
            "CertificateAuthorityType": "ROOT", "CertificateAuthorityConfiguration": authority_configuration(),
        });
        let arn =
            text(&self.call_ok("acm-pca", "CreateCertificateAuthority", &create).await?, "CertificateAuthorityArn")?;

        // Activate the authority: sign its own CSR, and import that certificate.
        let named = json!({"CertificateAuthorityArn": arn});
        let request = text(&self.call_ok("acm-pca", "GetCertificateAuthorityCsr", &named).await?, "Csr")?;
        let mut issue = json!({
            "CertificateAuthorityArn": arn, "Csr": BASE64.encode(request), "SigningAlgorithm": "SHA256WITHECDSA",
            "TemplateArn": "arn:aws:acm-pca:::template/RootCACertificate/V1", "Validity": {"Type": "DAYS", "Value": 30},
        });
        let own = text(&self.call_ok("acm-pca", "IssueCertificate", &issue).await?, "CertificateArn")?;
        let get = json!({"CertificateAuthorityArn": arn, "CertificateArn": own});
        let certificate = BASE64.encode(text(&self.call_ok("acm-pca", "GetCertificate", &get).await?, "Certificate")?);
        let import = json!({"CertificateAuthorityArn": arn, "Certificate": certificate});
        self.call_ok("acm-pca", "ImportCertificateAuthorityCertificate", &import).await?;

        // The second certificate needs another subject, because a self-signed certificate cannot be revoked.
        issue["TemplateArn"] = json!("arn:aws:acm-pca:::template/EndEntityCertificate_APIPassthrough/V1");
        issue["ApiPassthrough"] = json!({"Subject": {"CommonName": "other"}});
        issue["Validity"]["Value"] = json!(1);
        let certificate_arn = text(&self.call_ok("acm-pca", "IssueCertificate", &issue).await?, "CertificateArn")?;
        Ok(Authority { arn, certificate_arn, certificate, csr: text(&issue, "Csr")? })
    }

    /// Creates a custom key store, and deletes the existing ones, because an account has at most ten. The proxy is
    /// behind a VPC endpoint service, so no node contacts it until the store is connected.
    async fn replace_key_stores(&self) -> Result<Value> {
        let present = self.call_ok("kms", "DescribeCustomKeyStores", &json!({})).await?;
        for store in present["CustomKeyStores"].as_array().context("a list")? {
            let named = json!({"CustomKeyStoreId": store["CustomKeyStoreId"]});
            if store["ConnectionState"] != "DISCONNECTED" {
                self.call_ok("kms", "DisconnectCustomKeyStore", &named).await?;
            }
            self.call_ok("kms", "DeleteCustomKeyStore", &named).await?;
        }

        let members = super::members::KEY_STORE_MEMBERS.iter();
        let member = |name: &&str| {
            let value = super::members::filler("CreateCustomKeyStore", name, self).expect("it has a value");
            ((*name).to_owned(), value)
        };
        self.call_ok("kms", "CreateCustomKeyStore", &Value::Object(members.map(member).collect())).await
    }

    /// Returns the value of its parameter and of its secret. No other account has it.
    pub(crate) fn value(&self) -> String {
        format!("value-of-{}", self.id)
    }

    /// Returns an unused name.
    pub(crate) fn new_name(&self) -> String {
        format!("new-{}", self.names.fetch_add(1, Ordering::Relaxed))
    }

    /// Returns an unused client request token.
    pub(crate) fn new_token(&self) -> String {
        format!("{:->32}", self.new_name())
    }

    /// The ARN of its alarm.
    pub(crate) fn alarm_arn(&self) -> String {
        format!("arn:aws:cloudwatch:{}:{}:alarm:{ALARM}", self.region(), self.id)
    }

    /// Calls an operation.
    pub(crate) async fn call(&self, service: &str, operation: &str, body: &Value) -> Result<Result<Value, Refusal>> {
        let service: &ServiceInfo = proto::service(service).context("a service")?;
        self.client.call_operation(service, operation, body).await
    }

    /// Calls an operation that must succeed, and returns its response.
    async fn call_ok(&self, service: &str, operation: &str, body: &Value) -> Result<Value> {
        match self.call(service, operation, body).await? {
            Ok(response) => Ok(response),
            Err(refusal) => bail!("{operation} of {}: {refusal:?}", self.id),
        }
    }

    /// Returns true if the operation is implemented.
    pub(crate) async fn is_implemented(&self, service: &ServiceInfo, operation: &str) -> Result<bool> {
        let response = self.client.call_operation(service, operation, &json!({})).await?;
        Ok(!response.is_err_and(|refusal| UNKNOWN.contains(&refusal.code.as_str())))
    }

    /// Returns everything that can be read about its resources.
    pub(crate) async fn state(&self) -> Result<String> {
        let key = json!({"KeyId": self.key_id});
        let secret = json!({"SecretId": self.secret_arn});
        let tagged = json!({"ResourceType": "Parameter", "ResourceId": self.parameter});
        let parameter = json!({"Name": self.parameter, "WithDecryption": true});
        let shared = json!({"ResourceArn": self.parameter_arn});
        let certificate = json!({"CertificateArn": self.certificate_arn});
        let authority = json!({"CertificateAuthorityArn": self.authority.arn});
        let rule = json!({"Name": self.rule()});
        let trail = json!({"Name": self.trail});
        let alarm = json!({"ResourceARN": self.alarm_arn()});

        let mut state = String::new();
        for (service, operation, body) in [
            ("kms", "DescribeKey", &key),
            ("kms", "ListAliases", &key),
            ("kms", "ListResourceTags", &key),
            ("kms", "GetKeyRotationStatus", &key),
            ("kms", "ListGrants", &key),
            ("ssm", "GetParameter", &parameter),
            ("ssm", "GetParameterHistory", &parameter),
            ("ssm", "ListTagsForResource", &tagged),
            ("ssm", "GetResourcePolicies", &shared),
            ("secretsmanager", "GetSecretValue", &secret),
            ("secretsmanager", "DescribeSecret", &secret),
            ("secretsmanager", "ListSecretVersionIds", &secret),
            ("acm", "DescribeCertificate", &certificate),
            ("acm", "ListTagsForCertificate", &certificate),
            ("acm-pca", "DescribeCertificateAuthority", &authority),
            ("acm-pca", "ListTags", &authority),
            ("acm-pca", "ListPermissions", &authority),
            ("events", "DescribeRule", &rule),
            ("cloudtrail", "GetTrail", &trail),
            ("cloudtrail", "GetTrailStatus", &trail),
            ("monitoring", "ListTagsForResource", &alarm),
        ] {
            let mut response = self.call_ok(service, operation, body).await?;
            forget_last_access(&mut response);
            state += &format!("{operation}: {response}\n");
        }
        Ok(state)
    }
}

/// Removes every `LastAccessedDate`, which the test's own reads would change if it ran across midnight.
fn forget_last_access(response: &mut Value) {
    match response {
        Value::Object(members) => {
            members.remove("LastAccessedDate");
            members.values_mut().for_each(forget_last_access);
        }
        Value::Array(items) => items.iter_mut().for_each(forget_last_access),
        _ => {}
    }
}

/// Returns the text at a JSON pointer.
fn text(value: &Value, path: &str) -> Result<String> {
    value.pointer(path).and_then(Value::as_str).map(str::to_owned).with_context(|| format!("{path} in {value}"))
}
