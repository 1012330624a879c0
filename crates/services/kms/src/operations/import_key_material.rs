//! ImportKeyMaterial: imports material into a key of origin EXTERNAL: its first, the same material again, or material
//! for the next rotation.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ImportKeyMaterial.html>. The id of imported material is
//! derived from the material. It therefore identifies a reimport even after the material was deleted
//! ([0054](../../../../../docs/decisions/0054-imported-material-names-itself.md)).

use crate::imported_key::ImportedKey;
use crate::key::{Key, parse_date};
use crate::key_name::{KeyName, KeyPath};
use crate::key_spec::KeyKind;
use crate::key_state::{self, Needs};
use crate::limits::IMPORT_VALID_DAYS_MAX;
use crate::symmetric::key_identity;
use crate::tables::MaterialRecord;
use crate::tables::state::{ImportKeyMaterialCommand, ImportKeyMaterialReply, NewMaterial};
use crate::{Kms, KmsError, multi_region};
use crypto::CryptoError;
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{ExpirationModelType, ImportKeyMaterialRequest, ImportKeyMaterialResponse, ImportType};
use state_machine::{Applied, Command, DAY_MILLIS, Refusal, Timestamp, View, feature_level, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: ImportKeyMaterialRequest,
) -> Result<ImportKeyMaterialResponse, KmsError> {
    let (model, valid_to) = expiration(&request)?;
    let conditions = |key: &str| match key {
        // Policies in AWS's developer guide use the `Null` operator to match requests without this member.
        "kms:ExpirationModel" => request.expiration_model.and_then(|_| one(model.aws_name())),
        "kms:ValidTo" => valid_to.and_then(|valid_to| one(valid_to.as_secs())),
        _ => None,
    };

    let path = KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let arn = path.arn.to_string();
    let name = KeyName::Key(path.clone());
    let decide = |view: &dyn View| {
        let (key, permit) =
            kms.permitted_key(view, &call, "kms:ImportKeyMaterial", &name, Conditions::of(&conditions))?;
        Ok((permit, command(&kms, view, &call, key, &request, valid_to)?))
    };

    let reply = kms.change(&call, decide).await?;
    kms.host.wait_for_standby().await;
    kms.synchronize(&path.account, &path.key_id).await;
    Ok(ImportKeyMaterialResponse {
        key_id: Some(arn),
        key_material_id: (!reply.material_id.is_empty()).then(|| hex::encode(reply.material_id)),
    })
}

/// The expiration model and date; `None` if the material does not expire.
fn expiration(request: &ImportKeyMaterialRequest) -> Result<(ExpirationModelType, Option<Timestamp>), KmsError> {
    use ExpirationModelType::{KeyMaterialDoesNotExpire as Never, KeyMaterialExpires as Expires};
    let invalid = |message: &str| Err(KmsError::Validation { message: message.to_owned() });
    let is_never = request.expiration_model == Some(Never.into());
    match request.valid_to {
        None if is_never => Ok((Never, None)),
        None => invalid("A validTo date must be set if the ExpirationModel is KEY_MATERIAL_EXPIRES"),
        Some(_) if is_never => {
            invalid("A validTo date must not be set if the ExpirationModel is KEY_MATERIAL_DOES_NOT_EXPIRE")
        }
        Some(date) => Ok((Expires, Some(parse_date(date)))),
    }
}

/// Unwraps the material, and seals it for its version of the key.
fn command(
    kms: &Kms,
    view: &dyn View,
    call: &Call,
    key: Key,
    request: &ImportKeyMaterialRequest,
    valid_to: Option<Timestamp>,
) -> Result<ImportKeyMaterialCommand, KmsError> {
    key.check_imported()?;
    check_members(request, key.kind().is_symmetric())?;

    let account = key.account.to_string();
    let key_id = key.record.key_id.clone();
    let identity = |version| key_identity(&call.region, &account, &key_id, version);
    let vault = &kms.host.vault;
    // GetParametersForImport binds every token to version 0, whatever version the material gets.
    let token = vault.open_import_token(&identity(0), request.import_token.as_deref().unwrap_or_default());
    let token = token.map_err(|error| match error {
        CryptoError::InvalidCiphertext => KmsError::InvalidImportToken,
        error => error.into(),
    })?;

    let material = key.kind().material()?;
    let encrypted = request.encrypted_key_material.as_deref().unwrap_or_default();
    if !token.accepts_length(encrypted) {
        return Err(KmsError::Validation { message: "Invalid encrypted key size.".to_owned() });
    }
    let imported = token.unwrap(material, encrypted).map_err(|error| match error {
        CryptoError::Malformed => KmsError::IncorrectMaterial,
        error => error.into(),
    })?;
    // A node of 0.3.0 selects the hash by the length of the material, and would compute wrong MACs. Imported material
    // never leaves its Region, so each Region of a multi-Region key checks its own level.
    if imported.is_long_mac_key && !feature_level::is_reached(view, feature_level::LONG_MAC_KEYS) {
        let message =
            "HMAC material that is longer than its hash needs the new version on every node. Finish the upgrade first.";
        return Err(KmsError::Validation { message: message.to_owned() });
    }
    if let Some(expected) = request.key_material_id.clone().filter(|expected| *expected != hex::encode(imported.id)) {
        return Err(KmsError::UnexpectedMaterial { expected });
    }

    let key = ImportedKey::load(view, key.account, key.record);
    let version = key.version_of(&imported.id).unwrap_or(key.next_version());
    let sealed = vault.seal_imported(&identity(version), &imported)?;
    Ok(ImportKeyMaterialCommand {
        account,
        key_id,
        material: Some(NewMaterial { version, sealed, material_id: imported.id.to_vec() }),
        public_key: imported.public_key,
        valid_to: valid_to.map_or(0, Timestamp::as_millis),
        description: request.key_material_description.clone(),
        is_new: is_new(request),
        token_valid_to: token.valid_to,
    })
}

/// Whether the request requires new material (true) or known material (false). A material id implies known material.
fn is_new(request: &ImportKeyMaterialRequest) -> Option<bool> {
    match request.import_type {
        Some(import_type) => Some(import_type == i32::from(ImportType::NewKeyMaterial)),
        None => request.key_material_id.as_ref().map(|_| false),
    }
}

/// Rejects invalid combinations of members, and members that the key does not support.
fn check_members(request: &ImportKeyMaterialRequest, is_symmetric: bool) -> Result<(), KmsError> {
    if is_new(request) == Some(true) && request.key_material_id.is_some() {
        let message = "You cannot specify a KeyMaterialId with the ImportType NEW_KEY_MATERIAL.".to_owned();
        return Err(KmsError::Validation { message });
    }
    let has_symmetric_only_member = request.import_type.is_some()
        || request.key_material_id.is_some()
        || request.key_material_description.is_some();
    if has_symmetric_only_member && !is_symmetric { Err(KmsError::OfSymmetricKeysOnly) } else { Ok(()) }
}

impl Command for ImportKeyMaterialCommand {
    const KIND: u32 = kind::KMS + 22;
    type Reply = ImportKeyMaterialReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ImportKeyMaterialReply>, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Change)?;
        if at.as_millis() >= self.token_valid_to {
            return Err(KmsError::ExpiredImportToken.into());
        }
        let latest = at.plus_millis(IMPORT_VALID_DAYS_MAX * DAY_MILLIS).as_millis();
        // A `valid_to` of 0 means that the material never expires.
        if self.valid_to != 0 && !(at.as_millis() + 1..=latest).contains(&self.valid_to) {
            return Err(KmsError::InvalidValidTo.into());
        }

        let new = self.material.expect("a command carries its material");
        if self.is_new == Some(true) {
            // New material of a multi-Region key has to be imported into the primary key first.
            multi_region::check_can_change_shared(&record, || key_state::arn(view, &account, &self.key_id))?;
        }

        let mut key = ImportedKey::load(view, account, record);
        let known_version = key.version_of(&new.material_id);
        // The material was sealed for this version. If a concurrent change gives it another, the request starts over.
        if new.version != known_version.unwrap_or(key.next_version()) {
            return Err(KmsError::Moved.into());
        }

        let is_symmetric = KeyKind::of(&key.record).is_symmetric();
        let is_first = key.record.material_version == 0;
        // Unless the request says which it is, the first import must be new material, and later ones known material.
        match (self.is_new.unwrap_or(is_first), known_version) {
            // Known material counts as new only while it is still pending rotation.
            (true, Some(version)) if version != key.next_version() => return Err(KmsError::IncorrectMaterial.into()),
            (true, None) => {
                if let Some(pending) = key.pending() {
                    let material = hex::encode(new.material_id);
                    let pending = hex::encode(&pending.material_id);
                    let arn = key_state::arn(view, &key.account, &self.key_id);
                    return Err(KmsError::MaterialPendsRotation { material, arn, pending }.into());
                }
            }
            (false, None) if is_symmetric && !is_first => {
                return Err(KmsError::UnexpectedMaterial { expected: hex::encode(&key.record.material_id) }.into());
            }
            (false, None) => return Err(KmsError::IncorrectMaterial.into()),
            (_, Some(_)) => {}
        }

        let reply = ImportKeyMaterialReply { material_id: if is_symmetric { new.material_id.clone() } else { vec![] } };
        let imported = MaterialRecord {
            sealed: new.sealed,
            material_id: new.material_id,
            public_key: self.public_key,
            valid_to: self.valid_to,
            ..MaterialRecord::default()
        };
        key.import(at, new.version, imported, self.description);
        Ok(Applied { writes: key.finish(at), reply })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::{KeySpec, KeyUsageType};

    fn symmetric(test: &TestKms) -> String {
        test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt)
    }

    fn date(seconds: i64) -> Option<proto::Timestamp> {
        Some(proto::Timestamp { seconds, nanos: 0 })
    }

    #[test]
    fn the_first_import_enables_the_key() {
        let test = TestKms::new();
        let key = symmetric(&test);
        let request = test.import_request(&key, &[1; 32]);
        expect![[r#"
            {
              "KeyId": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
              "KeyMaterialId": "<material id>"
            }"#]]
        .assert_eq(&test.response(run, request));
        assert_eq!(test.describe(&key).enabled, Some(true));
    }

    #[test]
    fn errors_match_aws_and_change_nothing() {
        let test = TestKms::new();
        let key = symmetric(&test);
        let other = symmetric(&test);
        let generated = test.create_key();
        let good = test.import_request(&key, &[1; 32]);
        let before = test.state();
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        let foreign = ImportKeyMaterialRequest { key_id: Some(other), ..good.clone() };
        check(
            foreign,
            expect![
                "InvalidImportTokenException: The request was rejected because the provided import token is invalid or is associated with a different KMS key."
            ],
        );
        let generated = ImportKeyMaterialRequest { key_id: Some(generated), ..good.clone() };
        check(
            generated,
            expect![
                "UnsupportedOperationException: arn:aws:kms:us-east-1:111122223333:key/<key id> origin is AWS_KMS which is not valid for this operation."
            ],
        );
        let altered = ImportKeyMaterialRequest { encrypted_key_material: Some(vec![1; 256].into()), ..good.clone() };
        check(altered, expect!["InvalidCiphertextException: "]);
        let plain = ImportKeyMaterialRequest { encrypted_key_material: Some(vec![1; 32].into()), ..good.clone() };
        check(plain, expect!["ValidationException: Invalid encrypted key size."]);
        check(
            test.import_request(&key, &[1; 31]),
            expect![
                "IncorrectKeyMaterialException: The request was rejected because the key material in the request is, expired, invalid, or does not meet expectations."
            ],
        );
        let existing = Some(ImportType::ExistingKeyMaterial.into());
        check(
            ImportKeyMaterialRequest { import_type: existing, ..good.clone() },
            expect![
                "IncorrectKeyMaterialException: The request was rejected because the key material in the request is, expired, invalid, or does not meet expectations."
            ],
        );
        let named = ImportKeyMaterialRequest { key_material_id: Some("0".repeat(64)), ..good.clone() };
        check(
            named.clone(),
            expect![
                "IncorrectKeyMaterialException: Imported key material does not have the expected identifier (<material id>)."
            ],
        );
        let new = Some(ImportType::NewKeyMaterial.into());
        check(
            ImportKeyMaterialRequest { import_type: new, ..named },
            expect!["ValidationException: You cannot specify a KeyMaterialId with the ImportType NEW_KEY_MATERIAL."],
        );

        check(
            ImportKeyMaterialRequest { valid_to: date(1), ..good.clone() },
            expect![
                "ValidationException: A validTo date must not be set if the ExpirationModel is KEY_MATERIAL_DOES_NOT_EXPIRE"
            ],
        );
        let expires = ImportKeyMaterialRequest { expiration_model: None, ..good };
        check(
            expires.clone(),
            expect!["ValidationException: A validTo date must be set if the ExpirationModel is KEY_MATERIAL_EXPIRES"],
        );
        let now = i64::try_from(test.now().as_secs()).expect("a date");
        for seconds in [-1, 0, now, now + 366 * 86_400] {
            check(
                ImportKeyMaterialRequest { valid_to: date(seconds), ..expires.clone() },
                expect!["ValidationException: The validTo date must be in the future, and at most 365 days from now."],
            );
        }
        assert_eq!(test.state(), before);
    }

    #[test]
    fn a_policy_may_name_the_expiration() {
        let test = TestKms::new();
        let key = symmetric(&test);
        let request = test.import_request(&key, &[1; 32]);
        let valid_to = date(i64::try_from(test.now().as_secs()).expect("a date") + 5);
        let expires = ImportKeyMaterialRequest { expiration_model: None, valid_to, ..request.clone() };
        let asked = test.asked(&["kms:ExpirationModel", "kms:ValidTo"], || {
            test.run(run, request).expect("imported");
            test.run(run, expires).expect("imported");
        });
        expect![[r#"
            kms:ImportKeyMaterial arn:aws:kms:us-east-1:111122223333:key/<key id> kms:ExpirationModel=KEY_MATERIAL_DOES_NOT_EXPIRE
            kms:ImportKeyMaterial arn:aws:kms:us-east-1:111122223333:key/<key id> kms:ValidTo=1700000005"#]].assert_eq(&asked.join("\n"));
    }

    #[test]
    fn material_that_was_sealed_for_another_version_is_sealed_again() {
        let test = TestKms::new();
        let key = symmetric(&test);
        for (version, expected) in [(2, Err(KmsError::Moved.into())), (1, Ok(()))] {
            let command = ImportKeyMaterialCommand {
                account: crate::tests::ACCOUNT.to_owned(),
                key_id: key.clone(),
                material: Some(NewMaterial { version, sealed: vec![1], material_id: vec![2] }),
                token_valid_to: u64::MAX,
                ..ImportKeyMaterialCommand::default()
            };
            assert_eq!(command.apply(test.now(), &test.tables()).map(drop), expected, "{version}");
        }
    }

    #[test]
    fn the_command_is_pinned() {
        let command = ImportKeyMaterialCommand {
            account: "a".to_owned(),
            key_id: "k".to_owned(),
            material: Some(NewMaterial { version: 2, sealed: vec![3], material_id: vec![4] }),
            public_key: vec![5],
            valid_to: 6,
            description: Some("d".to_owned()),
            is_new: Some(false),
            token_valid_to: 7,
        };
        expect!["0a016112016b1a0808021201031a0104220105280632016438004007"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
