//! EnableKey: allows the use of a disabled key again. Enabling an enabled key changes nothing.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_EnableKey.html>

use crate::key::Key;
use crate::key_state;
use crate::tables::KeyState;
use crate::tables::state::EnableKeyCommand;
use crate::{Kms, KmsError};
use operation::{Call, Conditions};
use proto::kms::v1::{EnableKeyRequest, EnableKeyResponse};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: EnableKeyRequest) -> Result<EnableKeyResponse, KmsError> {
    let command = |key: Key| Ok(EnableKeyCommand { account: key.account.to_string(), key_id: key.record.key_id });
    kms.change_key(&call, "kms:EnableKey", request.key_id.as_deref(), Conditions::NONE, command).await?;
    Ok(EnableKeyResponse {})
}

impl Command for EnableKeyCommand {
    const KIND: u32 = kind::KMS + 2;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        Ok(key_state::switch(at, view, &self.account, &self.key_id, KeyState::Enabled)?.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::disable_key;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::DisableKeyRequest;

    fn check(test: &TestKms, key_id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, EnableKeyRequest { key_id: Some(key_id.to_owned()) }));
    }

    #[test]
    fn a_disabled_key_is_enabled_again() {
        let test = TestKms::new();
        let key = test.create_key();
        // The call also succeeds if the key is enabled already.
        check(&test, &key, expect!["{}"]);

        test.run(disable_key::run, DisableKeyRequest { key_id: Some(key.clone()) }).expect("disabled");
        assert_eq!(test.describe(&key).enabled, Some(false));
        check(&test, &key, expect!["{}"]);
        assert_eq!(test.describe(&key).enabled, Some(true));
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        check(
            &test,
            &test.describe("alias/aws/ssm").key_id.expect("named"),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:EnableKey on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:EnableKey action"
            ],
        );
        check(
            &test,
            "1234abcd-12ab-34cd-56ef-1234567890ab",
            expect!["NotFoundException: Key 'arn:aws:kms:us-east-1:111122223333:key/<key id>' does not exist"],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command = EnableKeyCommand { account: "a".to_owned(), key_id: "k".to_owned() };
        expect!["0a016112016b"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
