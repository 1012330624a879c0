//! Key management in the emulation of Vault's transit API. A transit key is a KMS key with an alias.
//!
//! Handlers get the parsed request body as a `Result`, `params`. They pass an error on to their first KMS call, which
//! authenticates the caller, and then rejects and audits the request.

use super::calls::{CallError, Calls};
use super::member;
use crate::failure::Failure;
use operation::FaultKind;
use serde_json::{Map, Value, json};

/// The type of transit keys that KMS's symmetric keys correspond to.
const KEY_TYPE: &str = "aes256-gcm96";

/// A type of transit key that signs.
struct SigningType {
    vault_type: &'static str,
    kms_spec: &'static str,
    public_key_name: &'static str,
}

const SIGNING_TYPES: [SigningType; 6] = [
    SigningType { vault_type: "ecdsa-p256", kms_spec: "ECC_NIST_P256", public_key_name: "P-256" },
    SigningType { vault_type: "ecdsa-p384", kms_spec: "ECC_NIST_P384", public_key_name: "P-384" },
    SigningType { vault_type: "ecdsa-p521", kms_spec: "ECC_NIST_P521", public_key_name: "P-521" },
    SigningType { vault_type: "rsa-2048", kms_spec: "RSA_2048", public_key_name: "rsa-2048" },
    SigningType { vault_type: "rsa-3072", kms_spec: "RSA_3072", public_key_name: "rsa-3072" },
    SigningType { vault_type: "rsa-4096", kms_spec: "RSA_4096", public_key_name: "rsa-4096" },
];

/// The tag that says whether a key may be deleted. As in Vault, deletion is rejected unless the value is true.
const DELETABLE: &str = "vault:deletion_allowed";

/// Settings that KMS does not support, each with the values that leave it off.
const UNSUPPORTED_SETTINGS: [(&str, &[&str]); 7] = [
    ("derived", &["false"]),
    ("convergent_encryption", &["false"]),
    ("exportable", &["false"]),
    ("allow_plaintext_backup", &["false"]),
    ("auto_rotate_period", &["0", "0s"]),
    ("min_decryption_version", &["0", "1"]),
    ("min_encryption_version", &["0", "1"]),
];

/// Days until a key is deleted that got no alias. This is KMS's minimum.
const UNUSED_DAYS: u32 = 7;

/// Returns the settings, unless they ask for something that KMS does not have.
fn check_supported(params: Map<String, Value>) -> Result<Map<String, Value>, Failure> {
    let is_turned_on = |(name, off_values): &(&'static str, &[&str])| {
        member(&params, name).is_some_and(|value| !off_values.contains(&value.as_str()))
    };
    match UNSUPPORTED_SETTINGS.iter().find(|setting| is_turned_on(setting)) {
        Some((name, _)) => Err(Failure::serialization(format!("{name} is not supported for keys of KMS"))),
        None => Ok(params),
    }
}

/// Reads a boolean in the spellings that Vault accepts, which are those of Go's `strconv.ParseBool`.
fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "true" | "True" | "TRUE" | "t" | "T" | "1" => Some(true),
        "false" | "False" | "FALSE" | "f" | "F" | "0" => Some(false),
        _ => None,
    }
}

/// Returns the setting `deletion_allowed`, if the request has it.
fn deletion_allowed(params: &Map<String, Value>) -> Result<Option<bool>, Failure> {
    let Some(text) = member(params, "deletion_allowed") else { return Ok(None) };
    parse_bool(&text).map(Some).ok_or_else(|| Failure::serialization("deletion_allowed must be true or false"))
}

/// Returns the request of CreateKey for the key type that the client asks for.
fn create_key_request(params: &Map<String, Value>) -> Result<Value, Failure> {
    let Some(kind) = member(params, "type").filter(|kind| kind != KEY_TYPE) else { return Ok(json!({})) };
    if let Some(signing) = SIGNING_TYPES.iter().find(|signing| signing.vault_type == kind) {
        return Ok(json!({ "KeySpec": signing.kms_spec, "KeyUsage": "SIGN_VERIFY" }));
    }
    let others = SIGNING_TYPES.map(|signing| signing.vault_type).join(", ");
    Err(Failure::serialization(format!("Keys of the type {kind} cannot be created. Use {KEY_TYPE}, {others}")))
}

impl Calls<'_> {
    /// Describes a key. `params` is the reason why the request is rejected, if there is one.
    pub(super) async fn read_key(&mut self, alias: &str, params: Result<(), Failure>) -> Result<Value, CallError> {
        let metadata = self.metadata(alias, params).await?;
        let is_deletable = self.is_deletable(&metadata["KeyId"]).await?;
        self.description(alias, &metadata, is_deletable).await
    }

    /// Lists the aliases that are names of transit keys; null if there is none.
    pub(super) async fn list_keys(&mut self, params: Result<(), Failure>) -> Result<Value, CallError> {
        let mut request = params.map(|()| json!({ "Limit": 100 }));
        let mut names = Vec::new();
        loop {
            let page = self.call(("kms", "ListAliases"), request).await?;
            let aliases = page["Aliases"].as_array().into_iter().flatten();
            let found = aliases.filter_map(|alias| alias["AliasName"].as_str()?.strip_prefix("alias/"));
            names.extend(found.filter(|name| !name.contains('/')).map(str::to_owned));
            if page["NextMarker"].is_null() {
                names.sort();
                return Ok(if names.is_empty() { Value::Null } else { json!({ "keys": names }) });
            }
            request = Ok(json!({ "Limit": 100, "Marker": page["NextMarker"] }));
        }
    }

    /// Gives a key new material.
    pub(super) async fn rotate_key(&mut self, alias: &str, params: Result<(), Failure>) -> Result<Value, CallError> {
        let metadata = self.metadata(alias, params).await?;
        let is_deletable = self.is_deletable(&metadata["KeyId"]).await?;
        self.kms("RotateKeyOnDemand", json!({ "KeyId": metadata["KeyId"] })).await?;
        self.description(alias, &metadata, is_deletable).await
    }

    /// Creates a key with an alias, unless there is one.
    pub(super) async fn create_key(
        &mut self,
        alias: &str,
        params: Result<Map<String, Value>, Failure>,
    ) -> Result<Value, CallError> {
        let request = params.and_then(check_supported).and_then(|params| create_key_request(&params));

        // An existing key is returned unchanged.
        match self.read_key(alias, request.clone().map(drop)).await {
            Err(CallError::Rejected(failure)) if failure.fault.code == "NotFoundException" => {}
            result => return result,
        }

        let metadata = self.kms("CreateKey", request?).await?["KeyMetadata"].take();
        let id = &metadata["KeyId"];
        if let Err(cause) = self.kms("CreateAlias", json!({ "AliasName": alias, "TargetKeyId": id })).await {
            // Vault's API cannot reach a key without an alias.
            self.kms("ScheduleKeyDeletion", json!({ "KeyId": id, "PendingWindowInDays": UNUSED_DAYS })).await?;
            return Err(cause);
        }
        self.description(alias, &metadata, false).await
    }

    /// Notes whether a key may be deleted. That is the only setting.
    pub(super) async fn configure_key(
        &mut self,
        alias: &str,
        params: Result<Map<String, Value>, Failure>,
    ) -> Result<Value, CallError> {
        let wanted = params.and_then(check_supported).and_then(|params| deletion_allowed(&params));
        let metadata = self.metadata(alias, wanted.clone().map(drop)).await?;
        let id = &metadata["KeyId"];
        let was_deletable = self.is_deletable(id).await?;
        let is_deletable = wanted?.unwrap_or(was_deletable);

        if is_deletable && !was_deletable {
            let tags = json!([{ "TagKey": DELETABLE, "TagValue": "true" }]);
            self.kms("TagResource", json!({ "KeyId": id, "Tags": tags })).await?;
        } else if was_deletable && !is_deletable {
            self.kms("UntagResource", json!({ "KeyId": id, "TagKeys": [DELETABLE] })).await?;
        }
        self.description(alias, &metadata, is_deletable).await
    }

    /// Deletes the alias, and the key after KMS's waiting period.
    pub(super) async fn delete_key(&mut self, alias: &str, params: Result<(), Failure>) -> Result<Value, CallError> {
        let metadata = self.metadata(alias, params).await?;
        let id = &metadata["KeyId"];
        let request = if self.is_deletable(id).await? {
            Ok(json!({ "KeyId": id }))
        } else {
            Err(Failure::serialization(format!("{alias} may not be deleted. Set deletion_allowed at its path /config")))
        };
        self.call(("kms", "ScheduleKeyDeletion"), request).await?;
        self.kms("DeleteAlias", json!({ "AliasName": alias })).await?;
        Ok(Value::Null)
    }

    /// Describes a key as Vault does, with its public key if it signs.
    async fn description(&mut self, alias: &str, metadata: &Value, is_deletable: bool) -> Result<Value, CallError> {
        let mut description = common(alias, metadata, is_deletable);
        let signs = metadata["KeyUsage"] == "SIGN_VERIFY";
        let Some(signing) = SIGNING_TYPES.iter().find(|signing| signs && metadata["KeySpec"] == signing.kms_spec)
        else {
            return Ok(description);
        };

        description["type"] = signing.vault_type.into();
        description["supports_signing"] = true.into();
        if let Some(public_key) = self.public_key(metadata).await? {
            // `keys` is indexed by version, and there is only version 1. `common` has put its creation time there.
            let created = jiff::Timestamp::from_second(description["keys"]["1"].as_i64().unwrap_or_default());
            description["keys"]["1"] = json!({
                "name": signing.public_key_name, "creation_time": created.unwrap_or_default().to_string(),
                "certificate_chain": "", "public_key": public_key,
            });
        }
        Ok(description)
    }

    /// Returns the public key as PEM. `None` if the key is not enabled, or if the caller may only describe it.
    async fn public_key(&mut self, metadata: &Value) -> Result<Option<String>, CallError> {
        if metadata["Enabled"] != true {
            return Ok(None);
        }
        let response = match self.kms("GetPublicKey", json!({ "KeyId": metadata["KeyId"] })).await {
            Err(CallError::Rejected(failure)) if failure.fault.kind == FaultKind::Denied => return Ok(None),
            response => response?,
        };
        let lines = response["PublicKey"].as_str().unwrap_or_default().as_bytes().chunks(64);
        let lines = lines.map(String::from_utf8_lossy).collect::<Vec<_>>().join("\n");
        Ok(Some(format!("-----BEGIN PUBLIC KEY-----\n{lines}\n-----END PUBLIC KEY-----\n")))
    }

    /// Calls DescribeKey. If `params` is an error, the call is rejected and recorded with it.
    pub(super) async fn metadata(&mut self, alias: &str, params: Result<(), Failure>) -> Result<Value, CallError> {
        let request = params.map(|()| json!({ "KeyId": alias }));
        Ok(self.call(("kms", "DescribeKey"), request).await?["KeyMetadata"].take())
    }

    /// Reads the tag [`DELETABLE`]. A caller who may not read tags gets that error, and so deletes nothing.
    async fn is_deletable(&mut self, id: &Value) -> Result<bool, CallError> {
        let mut request = json!({ "KeyId": id });
        loop {
            let page = self.kms("ListResourceTags", request).await?;
            if let Some(tag) = page["Tags"].as_array().into_iter().flatten().find(|tag| tag["TagKey"] == DELETABLE) {
                return Ok(tag["TagValue"].as_str().and_then(parse_bool) == Some(true));
            }
            // The tags of a stack can fill a second page.
            if page["NextMarker"].is_null() {
                return Ok(false);
            }
            request = json!({ "KeyId": id, "Marker": page["NextMarker"] });
        }
    }
}

/// The members that describe every kind of key.
fn common(alias: &str, metadata: &Value, is_deletable: bool) -> Value {
    let is_symmetric = metadata["KeySpec"] == "SYMMETRIC_DEFAULT";
    let created = metadata["CreationDate"].as_f64().unwrap_or_default().trunc() as i64;
    json!({
        "name": alias.trim_start_matches("alias/"),
        "type": if is_symmetric { KEY_TYPE.into() } else { metadata["KeySpec"].clone() },
        "keys": { "1": created },
        "latest_version": 1, "min_available_version": 0, "min_decryption_version": 1, "min_encryption_version": 0,
        "supports_encryption": is_symmetric, "supports_decryption": is_symmetric,
        "supports_derivation": false, "supports_signing": false,
        "derived": false, "exportable": false, "allow_plaintext_backup": false, "auto_rotate_period": 0,
        "deletion_allowed": is_deletable, "imported_key": metadata["Origin"] == "EXTERNAL",
    })
}
