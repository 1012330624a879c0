//! UpdateKeyDescription: replaces the description of a key.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_UpdateKeyDescription.html>

use crate::key::Key;
use crate::key_state::Needs;
use crate::tables::KeyRecord;
use crate::tables::state::UpdateKeyDescriptionCommand;
use crate::{Kms, KmsError, key_state, tables};
use operation::{Call, Conditions};
use proto::kms::v1::{UpdateKeyDescriptionRequest, UpdateKeyDescriptionResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: UpdateKeyDescriptionRequest,
) -> Result<UpdateKeyDescriptionResponse, KmsError> {
    let command = |key: Key| {
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        let description = request.description.clone().unwrap_or_default();
        Ok(UpdateKeyDescriptionCommand { account, key_id, description })
    };
    kms.change_key(&call, "kms:UpdateKeyDescription", request.key_id.as_deref(), Conditions::NONE, command).await?;
    Ok(UpdateKeyDescriptionResponse {})
}

impl Command for UpdateKeyDescriptionCommand {
    const KIND: u32 = kind::KMS + 10;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Change)?;
        let mut writes = Writes::new();
        tables::put_key(&mut writes, &account, &KeyRecord { description: self.description, ..record });
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};

    fn request(key_id: &str, description: &str) -> UpdateKeyDescriptionRequest {
        UpdateKeyDescriptionRequest { key_id: Some(key_id.to_owned()), description: Some(description.to_owned()) }
    }

    fn check(test: &TestKms, key_id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, request(key_id, "new")));
    }

    #[test]
    fn a_description_is_replaced_and_emptied() {
        let test = TestKms::new();
        let key = test.create_key();
        for description in ["first", ""] {
            test.run(run, request(&key, description)).expect("updated");
            assert_eq!(test.describe(&key).description.as_deref(), Some(description));
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        check(
            &test,
            &test.describe("alias/aws/ssm").key_id.expect("named"),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:UpdateKeyDescription on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:UpdateKeyDescription action"
            ],
        );
        check(&test, "x", expect!["NotFoundException: Invalid keyId 'x'"]);
    }

    #[test]
    fn the_command_is_pinned() {
        let command = UpdateKeyDescriptionCommand {
            account: "a".to_owned(),
            key_id: "k".to_owned(),
            description: "d".to_owned(),
        };
        expect!["0a016112016b1a0164"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
