//! TagResource: adds tags to a key, or replaces the values of existing ones.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_TagResource.html>

use crate::key::Key;
use crate::key_state::Needs;
use crate::tables::state::TagResourceCommand;
use crate::{Kms, KmsError, key_policy, key_state, tables, tags};
use operation::{Call, Conditions, tag};
use proto::kms::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, KmsError> {
    let tags = tags::parse(request.tags)?;
    let conditions = |key: &str| tag::condition(&tags, key);
    let command = |key: Key| {
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        Ok(TagResourceCommand { account, key_id, tags: tags.clone() })
    };
    kms.change_key(&call, "kms:TagResource", request.key_id.as_deref(), Conditions::of(&conditions), command).await?;
    Ok(TagResourceResponse {})
}

impl Command for TagResourceCommand {
    const KIND: u32 = kind::KMS + 11;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, mut record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Change)?;
        tag::add(&mut record.tags, self.tags).map_err(KmsError::from)?;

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
    use proto::kms::v1::Tag;

    fn request(key_id: &str, tags: &[(&str, &str)]) -> TagResourceRequest {
        let tag = |(key, value): &(&str, &str)| Tag {
            tag_key: Some((*key).to_owned()),
            tag_value: Some((*value).to_owned()),
        };
        TagResourceRequest { key_id: Some(key_id.to_owned()), tags: tags.iter().map(tag).collect() }
    }

    fn check(test: &TestKms, request: TagResourceRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn tags_are_added_and_edited() {
        let test = TestKms::new();
        let key = test.create_key();
        check(&test, request(&key, &[("b", "1"), ("a", "")]), expect!["{}"]);
        check(&test, request(&key, &[("b", "2"), ("B", "3")]), expect!["{}"]);
        assert_eq!(test.tags_of(&key), "B=3 a= b=2");
    }

    #[test]
    fn a_key_has_fifty_tags() {
        let test = TestKms::new();
        let key = test.create_key();
        let names: Vec<String> = (0..tag::TAGS_MAX).map(|n| format!("t{n}")).collect();
        let tags: Vec<_> = names.iter().map(|name| (name.as_str(), "")).collect();
        check(&test, request(&key, &tags), expect!["{}"]);

        // At the limit, an existing tag can still be changed.
        check(&test, request(&key, &[("t0", "edited")]), expect!["{}"]);
        check(&test, request(&key, &[("one more", "")]), expect!["TagException: Too many tags"]);
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let key = test.create_key();
        check(&test, request(&key, &[("aws:x", "1")]), expect!["TagException: Tags beginning with aws: are reserved"]);
        check(&test, request(&key, &[("a", "1"), ("a", "2")]), expect!["TagException: Duplicate tag keys"]);
        check(
            &test,
            request(&test.describe("alias/aws/ssm").key_id.expect("named"), &[("a", "1")]),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:TagResource on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:TagResource action"
            ],
        );
        assert_eq!(test.tags_of(&key), "");
    }

    #[test]
    fn the_command_is_pinned() {
        let tags = vec![operation::Tag { key: "t".to_owned(), value: "v".to_owned() }];
        let command = TagResourceCommand { account: "a".to_owned(), key_id: "k".to_owned(), tags };
        expect!["0a016112016b1a060a0174120176"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
