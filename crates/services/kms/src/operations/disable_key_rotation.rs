//! DisableKeyRotation: stops automatic rotation. Existing versions of the material stay.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_DisableKeyRotation.html>

use crate::key::Key;
use crate::key_state::Needs;
use crate::multi_region::{check_can_change_shared, with_next_revision};
use crate::tables::KeyRecord;
use crate::tables::state::DisableKeyRotationCommand;
use crate::{Kms, KmsError, key_due, key_state};
use operation::{Call, Conditions};
use proto::kms::v1::{DisableKeyRotationRequest, DisableKeyRotationResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: DisableKeyRotationRequest,
) -> Result<DisableKeyRotationResponse, KmsError> {
    let command = |key: Key| {
        // As in AWS, the spec is not checked: a key pair or an HMAC key has no rotation to disable, and that is no error.
        key.check_generated()?;
        key.check_state(Needs::Use)?;
        Ok(DisableKeyRotationCommand { account: key.account.to_string(), key_id: key.record.key_id })
    };
    kms.change_key(&call, "kms:DisableKeyRotation", request.key_id.as_deref(), Conditions::NONE, command).await?;
    Ok(DisableKeyRotationResponse {})
}

impl Command for DisableKeyRotationCommand {
    const KIND: u32 = kind::KMS + 14;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Use)?;
        // Rotation is a shared property of multi-Region keys: a replica is rejected, and a new revision updates it.
        check_can_change_shared(&record, || key_state::arn(view, &account, &self.key_id))?;

        let mut writes = Writes::new();
        let without_rotation = with_next_revision(at, KeyRecord { rotation: None, ..record.clone() });
        key_due::put_key(&mut writes, &account, Some(&record), &without_rotation);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{Schedule, TestKms};
    use expect_test::{Expect, expect};

    fn check(test: &TestKms, key_id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, DisableKeyRotationRequest { key_id: Some(key_id.to_owned()) }));
    }

    #[test]
    fn a_key_with_disabled_rotation_does_not_rotate() {
        let test = TestKms::new();
        let key = test.create_key();
        // The call also succeeds if rotation was never enabled.
        check(&test, &key, expect!["{}"]);

        test.enable_rotation(&key, 90);
        check(&test, &key, expect!["{}"]);
        assert_eq!(test.rotation_of(&key), None);
        test.pass_days(1_000);
        assert_eq!(test.versions_of(&key), 1);
    }

    #[test]
    fn an_aws_managed_key_keeps_rotating() {
        let test = TestKms::new();
        let managed = test.describe("alias/aws/ssm").key_id.expect("named");
        check(
            &test,
            &managed,
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:DisableKeyRotation on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:DisableKeyRotation action"
            ],
        );
        // Rotation is still enabled, with a period of 365 days and 365 days to go.
        assert_eq!(test.rotation_of(&managed), Some(Schedule { period_days: 365, days_left: 365 }));
    }

    #[test]
    fn the_command_is_pinned() {
        let command = DisableKeyRotationCommand { account: "a".to_owned(), key_id: "k".to_owned() };
        expect!["0a016112016b"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
