//! CancelKeyDeletion: cancels the deletion of a key. The key stays disabled until EnableKey, or pending import until
//! its material is imported again.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_CancelKeyDeletion.html>

use crate::imported_key::ImportedKey;
use crate::key::Key;
use crate::tables::state::{CancelKeyDeletionCommand, DeleteKeyCommand};
use crate::tables::{KeyOrigin, KeyRecord, KeyState};
use crate::{Kms, KmsError, key_due, key_state};
use operation::{Call, Conditions};
use proto::kms::v1::{CancelKeyDeletionRequest, CancelKeyDeletionResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, Writes, due, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: CancelKeyDeletionRequest,
) -> Result<CancelKeyDeletionResponse, KmsError> {
    let command =
        |key: Key| Ok(CancelKeyDeletionCommand { account: key.account.to_string(), key_id: key.record.key_id });
    let (key_id, ()) =
        kms.change_key(&call, "kms:CancelKeyDeletion", request.key_id.as_deref(), Conditions::NONE, command).await?;
    Ok(CancelKeyDeletionResponse { key_id: Some(key_id) })
}

impl Command for CancelKeyDeletionCommand {
    const KIND: u32 = kind::KMS + 8;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_pending_deletion(view, &self.account, &self.key_id)?;

        // After the waiting period, the deletion may have begun and removed grants, so it cannot be cancelled.
        let due_at = record.deletion_at;
        let deletion = DeleteKeyCommand { account: self.account.clone(), key_id: self.key_id.clone(), due_at };
        let is_in_time = due::can_cancel(view, Timestamp::from_millis(due_at), &deletion, at);
        if record.state() == KeyState::PendingDeletion && !is_in_time {
            return Err(KmsError::KeyNotPendingDeletion { arn: key_state::arn(view, &account, &self.key_id) }.into());
        }

        let kept =
            KeyRecord { state: KeyState::Disabled.into(), deletion_at: 0, deletion_window_days: 0, ..record.clone() };
        if record.origin() == KeyOrigin::External {
            // `finish` leaves the key pending import if any of its material is missing.
            let mut key = ImportedKey::load(view, account, record);
            key.record = kept;
            return Ok(key.finish(at).into());
        }

        let mut writes = Writes::new();
        key_due::put_key(&mut writes, &account, Some(&record), &kept);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{decrypt, enable_key};
    use crate::tests::{TestKms, context};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{DecryptRequest, EnableKeyRequest};

    fn check(test: &TestKms, key_id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, CancelKeyDeletionRequest { key_id: Some(key_id.to_owned()) }));
    }

    #[test]
    fn a_key_whose_deletion_is_cancelled_is_disabled_and_stays() {
        let test = TestKms::new();
        let key = test.create_key();
        let blob = test.encrypt(&key, b"kept", &context(&[]));
        test.schedule_deletion(&key, 7);
        test.pass_days(6);
        check(
            &test,
            &key,
            expect![[r#"
                {
                  "KeyId": "arn:aws:kms:us-east-1:111122223333:key/<key id>"
                }"#]],
        );

        // The key outlives its original deletion date.
        test.pass_days(30);
        let described = test.describe(&key);
        let disabled = Some(proto::kms::v1::KeyState::Disabled.into());
        assert_eq!((described.key_state, described.deletion_date), (disabled, None));

        // Its material is intact.
        test.run(enable_key::run, EnableKeyRequest { key_id: Some(key) }).expect("enabled");
        let request = DecryptRequest { ciphertext_blob: Some(blob.into()), ..DecryptRequest::default() };
        assert_eq!(test.run(decrypt::run, request).expect("decrypted").plaintext.as_deref(), Some(&b"kept"[..]));
    }

    #[test]
    fn a_key_that_is_not_pending_deletion_is_rejected() {
        let test = TestKms::new();
        check(
            &test,
            &test.create_key(),
            expect![
                "KMSInvalidStateException: arn:aws:kms:us-east-1:111122223333:key/<key id> is not pending deletion."
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command = CancelKeyDeletionCommand { account: "a".to_owned(), key_id: "k".to_owned() };
        expect!["0a016112016b"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
