//! DisableKey: prevents the use of a key. Disabling a disabled key changes nothing.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_DisableKey.html>

use crate::key::Key;
use crate::key_state;
use crate::tables::KeyState;
use crate::tables::state::DisableKeyCommand;
use crate::{Kms, KmsError};
use operation::{Call, Conditions};
use proto::kms::v1::{DisableKeyRequest, DisableKeyResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: DisableKeyRequest) -> Result<DisableKeyResponse, KmsError> {
    let command = |key: Key| Ok(DisableKeyCommand { account: key.account.to_string(), key_id: key.record.key_id });
    let key_id = request.key_id.as_deref();
    // Policies can test `kms:TrailingDaysWithoutKeyUsage`.
    let conditions = |condition: &str| kms.usage_condition(&call, key_id, condition);
    kms.change_key(&call, "kms:DisableKey", key_id, Conditions::of(&conditions), command).await?;
    Ok(DisableKeyResponse {})
}

impl Command for DisableKeyCommand {
    const KIND: u32 = kind::KMS + 3;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        Ok(key_state::switch(at, view, &self.account, &self.key_id, KeyState::Disabled)?.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};

    fn check(test: &TestKms, key_id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, DisableKeyRequest { key_id: Some(key_id.to_owned()) }));
    }

    #[test]
    fn a_disabled_key_is_described_as_such() {
        let test = TestKms::new();
        let key = test.create_key();
        check(&test, &key, expect!["{}"]);
        // Disabling is idempotent.
        check(&test, &key, expect!["{}"]);
        let described = test.describe(&key);
        let disabled = proto::kms::v1::KeyState::Disabled.into();
        assert_eq!((described.enabled, described.key_state), (Some(false), Some(disabled)));
    }

    #[test]
    fn an_aws_managed_key_cannot_be_disabled() {
        let test = TestKms::new();
        let key = test.describe("alias/aws/ssm").key_id.expect("named");
        check(
            &test,
            &key,
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:DisableKey on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:DisableKey action"
            ],
        );
        assert_eq!(test.describe(&key).enabled, Some(true));
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        check(
            &test,
            "1234abcd-12ab-34cd-56ef-1234567890ab",
            expect!["NotFoundException: Key 'arn:aws:kms:us-east-1:111122223333:key/<key id>' does not exist"],
        );
        check(
            &test,
            "arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab",
            expect!["NotFoundException: Invalid arn eu-west-1"],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command = DisableKeyCommand { account: "a".to_owned(), key_id: "k".to_owned() };
        expect!["0a016112016b"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
