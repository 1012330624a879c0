//! Transit keys: KMS keys with an alias. Terraform creates, configures, reads and deletes them.

use super::calls::{Calls, Ended};
use super::member;
use crate::failure::Failure;
use serde_json::{Map, Value, json};

/// The type of transit keys that KMS's symmetric keys correspond to.
const KEY_TYPE: &str = "aes256-gcm96";

/// The tag of keys that may be deleted. Vault refuses to delete others.
const DELETABLE: &str = "vault:deletion_allowed";

/// Settings that no key of KMS has, with the values that ask for nothing.
const ABSENT: [(&str, &[&str]); 7] = [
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
fn possible(sent: Map<String, Value>) -> Result<Map<String, Value>, Failure> {
    let asks = |(name, nothing): &(&'static str, &[&str])| {
        member(&sent, name).is_some_and(|value| !nothing.contains(&value.as_str()))
    };
    match ABSENT.iter().find(|setting| asks(setting)) {
        Some((name, _)) => Err(Failure::serialization(format!("{name} is not supported for keys of KMS"))),
        None => Ok(sent),
    }
}

impl Calls<'_> {
    /// Describes a key. `sent` is the reason why the request is refused, if there is one.
    pub(super) async fn read_key(&mut self, alias: &str, sent: Result<(), Failure>) -> Result<Value, Ended> {
        let metadata = self.metadata(alias, sent).await?;
        let is_deletable = self.is_deletable(&metadata["KeyId"]).await?;
        Ok(shown(alias, &metadata, is_deletable))
    }

    /// Creates a key with an alias, unless there is one.
    pub(super) async fn create_key(
        &mut self,
        alias: &str,
        sent: Result<Map<String, Value>, Failure>,
    ) -> Result<Value, Ended> {
        let is_possible = sent.and_then(possible).and_then(|sent| match member(&sent, "type") {
            Some(kind) if kind != KEY_TYPE => {
                Err(Failure::serialization(format!("Keys of the type {kind} cannot be created. Use {KEY_TYPE}")))
            }
            _ => Ok(()),
        });
        match self.read_key(alias, is_possible).await {
            Err(Ended::Refused(failure)) if failure.fault.code == "NotFoundException" => {}
            ended => return ended,
        }
        let metadata = self.kms("CreateKey", json!({})).await?["KeyMetadata"].take();
        let id = &metadata["KeyId"];
        if let Err(cause) = self.kms("CreateAlias", json!({ "AliasName": alias, "TargetKeyId": id })).await {
            self.kms("ScheduleKeyDeletion", json!({ "KeyId": id, "PendingWindowInDays": UNUSED_DAYS })).await?;
            return Err(cause);
        }
        Ok(shown(alias, &metadata, false))
    }

    /// Notes whether a key may be deleted. That is the only setting.
    pub(super) async fn configure_key(
        &mut self,
        alias: &str,
        sent: Result<Map<String, Value>, Failure>,
    ) -> Result<Value, Ended> {
        let sent = sent.and_then(possible);
        let wanted = sent.as_ref().ok().and_then(|sent| member(sent, "deletion_allowed"));
        let metadata = self.metadata(alias, sent.map(drop)).await?;
        let id = &metadata["KeyId"];
        let was_deletable = self.is_deletable(id).await?;
        let is_deletable = wanted.map_or(was_deletable, |wanted| wanted == "true");
        if is_deletable && !was_deletable {
            let tags = json!([{ "TagKey": DELETABLE, "TagValue": "true" }]);
            self.kms("TagResource", json!({ "KeyId": id, "Tags": tags })).await?;
        } else if was_deletable && !is_deletable {
            self.kms("UntagResource", json!({ "KeyId": id, "TagKeys": [DELETABLE] })).await?;
        }
        Ok(shown(alias, &metadata, is_deletable))
    }

    /// Deletes the alias, and the key after KMS's waiting period.
    pub(super) async fn delete_key(&mut self, alias: &str, sent: Result<(), Failure>) -> Result<Value, Ended> {
        let metadata = self.metadata(alias, sent).await?;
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

    async fn metadata(&mut self, alias: &str, sent: Result<(), Failure>) -> Result<Value, Ended> {
        let request = sent.map(|()| json!({ "KeyId": alias }));
        Ok(self.call(("kms", "DescribeKey"), request).await?["KeyMetadata"].take())
    }

    async fn is_deletable(&mut self, id: &Value) -> Result<bool, Ended> {
        let tags = self.kms("ListResourceTags", json!({ "KeyId": id })).await?;
        Ok(tags["Tags"].as_array().into_iter().flatten().any(|tag| tag["TagKey"] == DELETABLE))
    }
}

/// Describes a key as Vault does.
fn shown(alias: &str, metadata: &Value, is_deletable: bool) -> Value {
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
