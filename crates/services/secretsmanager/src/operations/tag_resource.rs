//! TagResource: adds tags to a secret, or replaces the values of existing ones.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_TagResource.html>

use crate::secret_id::SecretId;
use crate::tables::SecretRecord;
use crate::tables::state::TagSecretCommand;
use crate::{SecretsError, SecretsManager, tables, tags};
use operation::{Call, Conditions, tag};
use proto::secretsmanager::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let tags = tags::parse(request.tags)?;

    let conditions = |key: &str| tag::condition(&tags, key);
    let action = "secretsmanager:TagResource";
    let find = |view: &dyn View| {
        let secret = secrets.permitted(view, &call, action, &id, Conditions::of(&conditions))?.configurable()?;
        let mut tagged = secret.record.clone();
        tag::add(&mut tagged.tags, tags.clone())?;
        secrets.check_lockout(view, &call, action, &id, &tagged, Conditions::of(&conditions))?;
        Ok(secret)
    };

    let command = |record: &SecretRecord| TagSecretCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        tags: tags.clone(),
    };
    secrets.change(&call, find, command).await?;
    Ok(TagResourceResponse {})
}

impl Command for TagSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 7;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::configurable_secret(view, &account, &self.name, &self.suffix)?;
        let mut changed = record.clone();
        tag::add(&mut changed.tags, self.tags).map_err(SecretsError::from)?;
        let mut writes = Writes::new();
        if changed.tags != record.tags {
            changed.changed_at = at.as_millis();
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        } else {
            crate::replica_divergence::resend(view, &mut writes, at, &account, &record);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::untag_resource;
    use crate::tests::TestSecrets;
    use expect_test::expect;
    use operation::Fault;
    use proto::secretsmanager::v1::{Tag, UntagResourceRequest};
    use serde_json::json;

    fn tag(test: &TestSecrets, tags: &[(&str, &str)]) -> Result<TagResourceResponse, Fault> {
        let tag = |(key, value): &(&str, &str)| Tag { key: Some((*key).into()), value: Some((*value).into()) };
        let request = TagResourceRequest { secret_id: Some("a".to_owned()), tags: tags.iter().map(tag).collect() };
        test.run(run, request)
    }

    fn untag(test: &TestSecrets, keys: &[&str]) -> Result<proto::secretsmanager::v1::UntagResourceResponse, Fault> {
        let tag_keys = keys.iter().map(|key| (*key).to_owned()).collect();
        test.run(untag_resource::run, UntagResourceRequest { secret_id: Some("a".to_owned()), tag_keys })
    }

    fn tags(test: &TestSecrets) -> String {
        let tags = test.record("a").expect("there").tags;
        tags.iter().map(|tag| format!("{}={}", tag.key, tag.value)).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn tags_are_added_replaced_and_taken_away() {
        let test = TestSecrets::new();
        test.create("a", "1");
        tag(&test, &[("k", "1"), ("l", "2")]).expect("tagged");
        tag(&test, &[("k", "3"), ("m", "")]).expect("tagged");
        assert_eq!(tags(&test), "k=3 l=2 m=");
        untag(&test, &["l", "nobody"]).expect("untagged");
        assert_eq!(tags(&test), "k=3 m=");
    }

    #[test]
    fn a_secret_that_lost_its_last_tag_shows_an_empty_list() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let shown = || {
            let response = |operation, body| {
                let call = test.call(crate::tests::ACCOUNT);
                testkit::one(operation, &test.service(), call, body).expect(operation)
            };
            let described = response("DescribeSecret", json!({"SecretId": "a"}));
            let listed = response("ListSecrets", json!({}));
            assert_eq!(described.get("Tags"), listed["SecretList"][0].get("Tags"));
            described.get("Tags").cloned()
        };
        assert_eq!(shown(), None);
        untag(&test, &["nobody"]).expect("untagged");
        assert_eq!(shown(), None);
        tag(&test, &[("k", "1")]).expect("tagged");
        untag(&test, &["k"]).expect("untagged");
        assert_eq!(shown(), Some(json!([])));
        tag(&test, &[("l", "1")]).expect("tagged");
        assert_eq!(shown(), Some(json!([{"Key": "l", "Value": "1"}])));
    }

    #[test]
    fn a_secret_has_fifty_tags_at_most() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let keys: Vec<String> = (0..50).map(|n| n.to_string()).collect();
        let fifty: Vec<(&str, &str)> = keys.iter().map(|key| (key.as_str(), "")).collect();
        tag(&test, &fifty).expect("tagged");
        tag(&test, &[("7", "again")]).expect("no new key");
        assert_eq!(tag(&test, &[("x", "")]).expect_err("one too many").code, "InvalidParameterException");
        let reserved = tag(&test, &[("x", ""), ("aws:x", "")]).expect_err("AWS's own");
        let text = "You can't modify system tags. Tag key: 'aws:x'.";
        assert_eq!((reserved.code, reserved.message.as_str()), ("InvalidParameterException", text));
        assert_eq!(untag(&test, &["aws:x"]).expect_err("AWS's own"), reserved);
    }

    #[test]
    fn the_command_is_pinned() {
        let tags = vec![operation::Tag { key: "k".to_owned(), value: "v".to_owned() }];
        let account = "a".to_owned();
        let name = "n".to_owned();
        let suffix = "s".to_owned();
        let command = TagSecretCommand { account, name, suffix, tags };
        expect!["0a016112016e1a017322060a016b120176"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
