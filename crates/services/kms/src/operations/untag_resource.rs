//! UntagResource: removes tags from a key. Missing tags are ignored.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_UntagResource.html>

use crate::key::Key;
use crate::key_state::Needs;
use crate::tables::state::UntagResourceCommand;
use crate::{Kms, KmsError, key_policy, key_state, tables};
use operation::{Call, Conditions, tag};
use proto::kms::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, KmsError> {
    let tag_keys = request.tag_keys;
    tag_keys.iter().try_for_each(|key| tag::check_key(key))?;

    let conditions = |key: &str| tag::keys_condition(tag_keys.iter(), key);
    let command = |key: Key| {
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        Ok(UntagResourceCommand { account, key_id, tag_keys: tag_keys.clone() })
    };
    kms.change_key(&call, "kms:UntagResource", request.key_id.as_deref(), Conditions::of(&conditions), command).await?;
    Ok(UntagResourceResponse {})
}

impl Command for UntagResourceCommand {
    const KIND: u32 = kind::KMS + 12;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, mut record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Change)?;
        record.tags.retain(|tag| !self.tag_keys.contains(&tag.key));

        let mut writes = Writes::new();
        tables::put_key(&mut writes, &account, &record);
        // Policies can depend on tags, so proposals in flight may have to be authorized again.
        key_policy::conditions_changed(view, &mut writes, &account, &record);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};

    fn request(key_id: &str, keys: &[&str]) -> UntagResourceRequest {
        let tag_keys = keys.iter().map(|key| (*key).to_owned()).collect();
        UntagResourceRequest { key_id: Some(key_id.to_owned()), tag_keys }
    }

    fn check(test: &TestKms, request: UntagResourceRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn named_tags_go_and_the_others_stay() {
        let test = TestKms::new();
        let key = test.create_key();
        test.tag(&key, &["a", "b", "c"]);
        // Tag keys are case-sensitive, so "B" does not remove "b".
        check(&test, request(&key, &["a", "c", "never there", "B"]), expect!["{}"]);
        assert_eq!(test.tags_of(&key), "b=");
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        check(
            &test,
            request(&test.create_key(), &["aws:x"]),
            expect!["TagException: Tags beginning with aws: are reserved"],
        );
        check(
            &test,
            request(&test.describe("alias/aws/ssm").key_id.expect("named"), &["a"]),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:UntagResource on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:UntagResource action"
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command =
            UntagResourceCommand { account: "a".to_owned(), key_id: "k".to_owned(), tag_keys: vec!["t".to_owned()] };
        expect!["0a016112016b1a0174"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
