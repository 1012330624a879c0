//! UntagResource: removes tags from a secret. Missing tags are ignored.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_UntagResource.html>

use crate::secret_id::SecretId;
use crate::tables::SecretRecord;
use crate::tables::state::UntagSecretCommand;
use crate::{SecretsError, SecretsManager, tables, tags};
use operation::{Call, Conditions, tag};
use proto::secretsmanager::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let keys = request.tag_keys;
    keys.iter().try_for_each(|key| tags::check_key(key))?;

    let conditions = |key: &str| tag::keys_condition(keys.iter(), key);
    let action = "secretsmanager:UntagResource";
    let find = |view: &dyn View| {
        let secret = secrets.permitted(view, &call, action, &id, Conditions::of(&conditions))?.configurable()?;
        let mut untagged = secret.record.clone();
        untagged.tags.retain(|tag| !keys.contains(&tag.key));
        secrets.check_lockout(view, &call, action, &id, &untagged, Conditions::of(&conditions))?;
        Ok(secret)
    };

    let command = |record: &SecretRecord| UntagSecretCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        keys: keys.clone(),
    };
    secrets.change(&call, find, command).await?;
    Ok(UntagResourceResponse {})
}

impl Command for UntagSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 8;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::configurable_secret(view, &account, &self.name, &self.suffix)?;
        let mut changed = record.clone();
        changed.tags.retain(|tag| !self.keys.contains(&tag.key));

        let mut writes = Writes::new();
        if changed.tags != record.tags {
            // After the last tag is removed, responses have an empty list of tags instead of none.
            changed.untagged = changed.tags.is_empty();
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
    use expect_test::expect;

    #[test]
    fn the_command_is_pinned() {
        let account = "a".to_owned();
        let name = "n".to_owned();
        let suffix = "s".to_owned();
        let command = UntagSecretCommand { account, name, suffix, keys: vec!["k".to_owned()] };
        expect!["0a016112016e1a017322016b"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
