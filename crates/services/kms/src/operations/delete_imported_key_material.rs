//! DeleteImportedKeyMaterial: deletes imported material at once. The key is usable again after the same material is
//! imported again.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_DeleteImportedKeyMaterial.html>

use crate::imported_key::ImportedKey;
use crate::key::Key;
use crate::key_spec::KeyKind;
use crate::tables::KeyState;
use crate::tables::state::{DeleteImportedKeyMaterialCommand, DeleteImportedKeyMaterialReply};
use crate::{Kms, KmsError, key_state};
use operation::{Call, Conditions};
use proto::kms::v1::{DeleteImportedKeyMaterialRequest, DeleteImportedKeyMaterialResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: DeleteImportedKeyMaterialRequest,
) -> Result<DeleteImportedKeyMaterialResponse, KmsError> {
    let command = |key: Key| {
        key.check_imported()?;
        let material_id = request.key_material_id.as_deref().unwrap_or_default();
        let material_id = hex::decode(material_id).expect("the model allows hexadecimal digits only");
        Ok(DeleteImportedKeyMaterialCommand {
            account: key.account.to_string(),
            key_id: key.record.key_id,
            material_id,
        })
    };

    let (key_id, reply) = kms
        .change_key(&call, "kms:DeleteImportedKeyMaterial", request.key_id.as_deref(), Conditions::NONE, command)
        .await?;
    Ok(DeleteImportedKeyMaterialResponse {
        key_id: Some(key_id),
        key_material_id: (!reply.material_id.is_empty()).then(|| hex::encode(reply.material_id)),
    })
}

impl Command for DeleteImportedKeyMaterialCommand {
    const KIND: u32 = kind::KMS + 23;
    type Reply = DeleteImportedKeyMaterialReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<DeleteImportedKeyMaterialReply>, Refusal> {
        let (account, record) = key_state::key_in_any_state(view, &self.account, &self.key_id)?;
        if record.state() == KeyState::Updating {
            return Err(KmsError::KeyUpdating { arn: key_state::arn(view, &account, &self.key_id) }.into());
        }

        let is_symmetric = KeyKind::of(&record).is_symmetric();
        let current = record.material_id.clone();
        let mut key = ImportedKey::load(view, account, record);
        let material_id = if self.material_id.is_empty() { current } else { self.material_id };

        // The material can be one of the key's versions, or be kept from the other side of a fork of the cluster.
        let is_forked = key.delete_forked(|forked| forked.material_id == material_id);
        match key.version_of(&material_id) {
            Some(version) => key.delete(version),
            // The id is empty if the request names none and the key has never had material.
            None if is_forked || material_id.is_empty() => {}
            None => return Err(KmsError::MaterialNotFound { material: hex::encode(material_id) }.into()),
        }

        let reply = DeleteImportedKeyMaterialReply { material_id: if is_symmetric { material_id } else { vec![] } };
        Ok(Applied { writes: key.finish(at), reply })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::expect;
    use proto::kms::v1::{KeySpec, KeyUsageType};

    fn request(key_id: &str, key_material_id: Option<String>) -> DeleteImportedKeyMaterialRequest {
        DeleteImportedKeyMaterialRequest { key_id: Some(key_id.to_owned()), key_material_id }
    }

    #[test]
    fn deletion_names_the_material_and_a_second_one_changes_nothing() {
        let test = TestKms::new();
        let key = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        let before = test.state();
        assert_eq!(test.run(run, request(&key, None)).expect("nothing to do").key_material_id, None);
        assert_eq!(test.state(), before);
        let id = test.import(&key, &[1; 32]);
        assert_eq!(test.run(run, request(&key, None)).expect("deleted").key_material_id, id);
        let deleted = test.state();
        assert_eq!(test.run(run, request(&key, id.clone())).expect("nothing to do").key_material_id, id);
        assert_eq!(test.state(), deleted);
    }

    #[test]
    fn every_node_forgets_the_decrypted_material() {
        let test = TestKms::new();
        let key = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        test.import(&key, &[1; 32]);
        let account = crate::tests::ACCOUNT.parse().expect("an account");
        let sealed = crate::tables::material(&test.tables(), &account, &key, 1).expect("imported").sealed;
        let command =
            DeleteImportedKeyMaterialCommand { account: account.to_string(), key_id: key, material_id: vec![] };
        let applied = command.apply(test.now(), &test.tables()).expect("applied");
        assert_eq!(applied.writes.evictions(), [sealed]);
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        expect!["UnsupportedOperationException: arn:aws:kms:us-east-1:111122223333:key/<key id> origin is AWS_KMS which is not valid for this operation."]
            .assert_eq(&test.response(run, request(&test.create_key(), None)));
        let key = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        expect!["NotFoundException: Key material <material id> is not associated with the KMS key."]
            .assert_eq(&test.response(run, request(&key, Some("0".repeat(64)))));
    }

    #[test]
    fn the_command_is_pinned() {
        let account = "a".to_owned();
        let key_id = "k".to_owned();
        let command = DeleteImportedKeyMaterialCommand { account, key_id, material_id: vec![1] };
        expect!["0a016112016b1a0101"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
