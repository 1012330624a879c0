//! RestoreSecret: cancels the scheduled deletion of a secret. It succeeds if none is scheduled.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_RestoreSecret.html>

use super::delete_secret::cancel_removal;
use crate::secret_event::{self, DELETION_CANCELLED};
use crate::secret_id::SecretId;
use crate::service::Changed;
use crate::tables::state::RestoreSecretCommand;
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, replication};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{RestoreSecretRequest, RestoreSecretResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: RestoreSecretRequest,
) -> Result<RestoreSecretResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let find = |view: &dyn View| secrets.permitted(view, &call, "secretsmanager:RestoreSecret", &id, Conditions::NONE);
    let command = |record: &SecretRecord| RestoreSecretCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
    };

    let was_scheduled = secrets.is_scheduled_for_deletion(&id).await?;
    let Changed { arn, name, reply: () } = secrets.change(&call, find, command).await?;
    if was_scheduled {
        secrets.record_caused(&call, DELETION_CANCELLED, &arn)?;
    }
    Ok(RestoreSecretResponse { arn: Some(arn), name: Some(name) })
}

impl Command for RestoreSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 4;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::same_secret(view, &account, &self.name, &self.suffix)?;
        replication::check_primary(&record)?;

        let mut writes = Writes::new();
        if record.deletion_due_at != 0 {
            secret_event::emit(view, &mut writes, at, &account, &record, DELETION_CANCELLED);
            cancel_removal(&mut writes, &account, &record);
            let changed_at = at.as_millis();
            let restored = SecretRecord { deleted_at: 0, deletion_due_at: 0, changed_at, ..record.clone() };
            tables::put_secret(&mut writes, &account, Some(&record), &restored);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestSecrets;
    use expect_test::expect;

    #[test]
    fn restoring_a_secret_that_is_not_deleted_changes_nothing() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let before = test.record("a");
        let request = |id: &str| RestoreSecretRequest { secret_id: Some(id.to_owned()) };
        expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a"
            }"#]]
        .assert_eq(&test.response(run, request("a")));
        assert_eq!(test.record("a"), before);
        expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."]
            .assert_eq(&test.response(run, request("nobody")));
    }

    #[test]
    fn the_command_is_pinned() {
        let account = "a".to_owned();
        let name = "n".to_owned();
        let suffix = "s".to_owned();
        let command = RestoreSecretCommand { account, name, suffix };
        expect!["0a016112016e1a0173"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
