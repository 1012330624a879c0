//! DeleteSecret: schedules the deletion of a secret, or deletes it at once. Also the command that deletes it when it is due.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_DeleteSecret.html>

use crate::limits::{RECOVERY_WINDOW_DAYS_MAX, RECOVERY_WINDOW_DAYS_MIN};
use crate::secret_event::{self, DELETION_DONE, DELETION_STARTED};
use crate::secret_id::{SecretId, arn_of_record};
use crate::service::{Changed, Permitted};
use crate::tables::state::{DeleteSecretCommand, DeleteSecretReply, RemoveSecretCommand};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, destroyed_versions, replication};
use access::quota::{self, Quota};
use operation::{Call, Conditions, Fault, one};
use proto::maybe_timestamp;
use proto::secretsmanager::v1::{DeleteSecretRequest, DeleteSecretResponse};
use state_machine::{
    AccountId, Applied, Command, DAY_MILLIS, Purpose, Refusal, Timestamp, View, Writes, cluster, due, feature_level,
    kind,
};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: DeleteSecretRequest,
) -> Result<DeleteSecretResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let window = Window::parse(&request)?;
    let find = |view: &dyn View| find(&secrets, view, &call, &id, window);
    let command = |record: &SecretRecord| DeleteSecretCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        window_millis: window.millis(),
    };

    // If a secret that is already scheduled for deletion is deleted at once, the start must not be recorded twice.
    let has_started = window == Window::AtOnce && secrets.is_scheduled_for_deletion(&id).await?;
    let Changed { arn, name, reply } = match secrets.change(&call, find, command).await {
        Err(SecretsError::SecretNotFound) if window == Window::AtOnce && may_be_missing(&secrets, &call, &id) => {
            return Ok(respond_to_unknown(call.time(&*secrets.host.replica.local()), &id));
        }
        changed => changed?,
    };

    if !has_started && !reply.is_unchanged {
        secrets.record_caused(&call, DELETION_STARTED, &arn)?;
    }
    if window == Window::AtOnce {
        secrets.record_caused(&call, DELETION_DONE, &arn)?;
    }
    let deletion_date = maybe_timestamp(reply.deletion_due_at);
    Ok(DeleteSecretResponse { arn: Some(arn), name: Some(name), deletion_date })
}

/// The time in which a secret can be restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Window {
    AtOnce,
    Days(u64),
}

impl Window {
    fn parse(request: &DeleteSecretRequest) -> Result<Self, SecretsError> {
        let days = request.recovery_window_in_days;
        // AWS checks the number first, also if the request forces the deletion.
        if days.is_some_and(|days| !(RECOVERY_WINDOW_DAYS_MIN..=RECOVERY_WINDOW_DAYS_MAX).contains(&days)) {
            return Err(SecretsError::invalid(
                "The RecoveryWindowInDays value must be between 7 and 30 days (inclusive).",
            ));
        }
        match (request.force_delete_without_recovery.unwrap_or_default(), days) {
            (true, Some(_)) => Err(SecretsError::invalid(
                "You can't use ForceDeleteWithoutRecovery in conjunction with RecoveryWindowInDays.",
            )),
            (true, None) => Ok(Self::AtOnce),
            (false, days) => {
                let days = days.unwrap_or(RECOVERY_WINDOW_DAYS_MAX);
                Ok(Self::Days(u64::try_from(days).expect("a positive number")))
            }
        }
    }

    fn millis(self) -> u64 {
        match self {
            Self::AtOnce => 0,
            Self::Days(days) => days * DAY_MILLIS,
        }
    }

    fn condition(self, key: &str) -> Option<Vec<String>> {
        match (self, key) {
            (Self::AtOnce, "secretsmanager:ForceDeleteWithoutRecovery") => one(true),
            (Self::Days(days), "secretsmanager:RecoveryWindowInDays") => one(days),
            _ => None,
        }
    }
}

fn find(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    id: &SecretId,
    window: Window,
) -> Result<Permitted, SecretsError> {
    // A secret that is already scheduled for deletion is left to apply.
    let secret = secrets.permitted(
        view,
        call,
        "secretsmanager:DeleteSecret",
        id,
        Conditions::of(&|key| window.condition(key)),
    )?;
    replication::check_primary(&secret.record)?;
    secret.if_version_matches(view, call)
}

/// Immediate deletion succeeds for a missing secret, but not for an ARN that no secret here can have. A condition expects the
/// secret, unless an earlier attempt of the call has deleted it.
fn may_be_missing(secrets: &SecretsManager, call: &Call, id: &SecretId) -> bool {
    !id.name().is_empty() && (call.precondition.is_none() || call.has_taken_effect(&*secrets.host.replica.local()))
}

fn respond_to_unknown(at: Timestamp, id: &SecretId) -> DeleteSecretResponse {
    DeleteSecretResponse {
        arn: Some(id.named().to_string()),
        name: Some(id.name().to_owned()),
        deletion_date: maybe_timestamp(at.as_millis()),
    }
}

impl Command for DeleteSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 3;
    type Reply = DeleteSecretReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<DeleteSecretReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::same_secret(view, &account, &self.name, &self.suffix)?;
        replication::check_primary(&record)?;
        record.check_unassociated()?;
        replication::check_unreplicated(
            || arn_of_record(&cluster::region(view), &account, &record).to_string(),
            &record,
        )?;

        let mut writes = Writes::new();
        if self.window_millis == 0 {
            if record.deletion_due_at == 0 {
                secret_event::emit(view, &mut writes, at, &account, &record, DELETION_STARTED);
            }
            remove(view, &mut writes, at, &account, &record);
            let reply = DeleteSecretReply { deletion_due_at: at.as_millis(), is_unchanged: false };
            return Ok(Applied { writes, reply });
        }

        if record.deletion_due_at != 0 {
            if !feature_level::is_reached(view, feature_level::REPEATED_DELETIONS) {
                return Err(SecretsError::MarkedForDeletion.into());
            }
            // The first date stays, so that nobody has less time to restore the secret than they were told.
            let reply = DeleteSecretReply { deletion_due_at: record.deletion_due_at, is_unchanged: true };
            return Ok(Applied { writes, reply });
        }

        let due_at = at.plus_millis(self.window_millis);
        let marked = SecretRecord {
            deleted_at: at.as_millis(),
            deletion_due_at: due_at.as_millis(),
            changed_at: at.as_millis(),
            ..record.clone()
        };

        tables::put_secret(&mut writes, &account, Some(&record), &marked);
        due::schedule(&mut writes, due_at, &removal(&account, &marked));
        secret_event::emit(view, &mut writes, at, &account, &record, DELETION_STARTED);
        Ok(Applied { writes, reply: DeleteSecretReply { deletion_due_at: due_at.as_millis(), is_unchanged: false } })
    }
}

/// Records the end of the recovery window.
pub(crate) async fn prepare_removal(
    secrets: Arc<SecretsManager>,
    command: RemoveSecretCommand,
) -> Result<RemoveSecretCommand, Fault> {
    // The read barrier fails without a quorum. The leader then retries every second, and must not record each attempt.
    let view = secrets.host.read().await?;
    let account: AccountId = command.account.parse().expect("a command names an account");
    let record = tables::same_secret(&*view, &account, &command.name, &command.suffix).ok();
    if let Some(record) = record.filter(|record| record.deletion_due_at == command.deletion_due_at) {
        let secret = arn_of_record(&cluster::region(&*view), &account, &record);
        secrets.record_due(&*view, command.deletion_due_at, DELETION_DONE, &secret)?;
    }
    Ok(command)
}

impl Command for RemoveSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 5;
    type Reply = ();

    /// Deletes the secret if this is still its scheduled deletion. The due row is deleted with the secret, or was
    /// deleted when the secret was restored.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        if at.as_millis() >= self.deletion_due_at {
            match tables::same_secret(view, &account, &self.name, &self.suffix) {
                Ok(record) if record.deletion_due_at == self.deletion_due_at => {
                    remove(view, &mut writes, at, &account, &record);
                }
                _ => due::cancel(&mut writes, Timestamp::from_millis(self.deletion_due_at), &self),
            }
        }
        Ok(writes.into())
    }
}

/// The number of secrets whose recovery window is over at `now`, and whose deletion is still in the due queue.
pub fn overdue_deletions(view: &dyn View, now: Timestamp) -> usize {
    const PAGE: usize = 256;
    let first_page = due::until(view, now, PAGE);
    let pages = std::iter::successors(Some(first_page), |page| Some(due::behind(view, page.last()?, now, PAGE)));
    pages.flatten().filter(|due| due.kind == RemoveSecretCommand::KIND).count()
}

/// Cancels the scheduled deletion of a secret, if there is one.
pub(crate) fn cancel_removal(writes: &mut Writes, account: &AccountId, record: &SecretRecord) {
    if record.deletion_due_at != 0 {
        due::cancel(writes, Timestamp::from_millis(record.deletion_due_at), &removal(account, record));
    }
}

fn removal(account: &AccountId, record: &SecretRecord) -> RemoveSecretCommand {
    RemoveSecretCommand {
        account: account.to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        deletion_due_at: record.deletion_due_at,
    }
}

/// Deletes a secret, and emits the event.
pub(crate) fn remove(view: &dyn View, writes: &mut Writes, at: Timestamp, account: &AccountId, record: &SecretRecord) {
    secret_event::emit(view, writes, at, account, record, DELETION_DONE);
    cancel_removal(writes, account, record);
    tables::delete_secret(writes, account, record);
    destroyed_versions::keep(view, writes, account, record);
    quota::give_back(view, writes, account, Quota::Secrets, 1);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{create_secret, get_secret_value, restore_secret, tag_resource};
    use crate::secret_event::DELETION_CANCELLED;
    use crate::tests::{ACCOUNT, TOKEN, TestSecrets, create_request};
    use expect_test::{Expect, expect};
    use proto::secretsmanager::v1::{GetSecretValueRequest, RestoreSecretRequest, Tag, TagResourceRequest};
    use state_machine::event_log;

    const NOW: u64 = 1_700_000_000_123;

    fn request(days: Option<i64>, force: Option<bool>) -> DeleteSecretRequest {
        DeleteSecretRequest {
            secret_id: Some("a".to_owned()),
            recovery_window_in_days: days,
            force_delete_without_recovery: force,
        }
    }

    fn restore(test: &TestSecrets) {
        let request = RestoreSecretRequest { secret_id: Some("a".to_owned()) };
        test.run(restore_secret::run, request).expect("restored");
    }

    /// The audit records about deletions that no call has.
    fn recorded(test: &TestSecrets) -> Vec<String> {
        let records = test.records().into_iter().filter(|record| record.event_type == "AwsServiceEvent");
        records.map(|record| record.event_name).collect()
    }

    fn check(test: &TestSecrets, request: DeleteSecretRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    fn used(test: &TestSecrets) -> u64 {
        quota::used(&test.tables(), &ACCOUNT.parse().expect("an account"), Quota::Secrets)
    }

    fn after_days(days: u64, millis: i64) -> Timestamp {
        Timestamp::from_millis((NOW + days * DAY_MILLIS).checked_add_signed(millis).expect("a time"))
    }

    #[test]
    fn a_secret_goes_when_it_is_due_and_no_earlier() {
        for (days, window) in [(None, 30), (Some(7), 7), (Some(30), 30)] {
            let test = TestSecrets::new();
            test.create("a", "1");
            // Two events and the next event position.
            let empty = test.tables().rows() + 3;
            test.run(run, request(days, None)).expect("marked");
            assert_eq!(test.run_due(after_days(window, -1)), 0);
            assert!(test.record("a").is_some());
            assert_eq!(test.run_due(after_days(window, 0)), 1);
            assert_eq!((test.record("a"), used(&test)), (None, 0));
            assert_eq!(test.events().last().map(String::as_str), Some("EndSecretVersionDelete "));
            assert!(tables::version(&test.tables(), &ACCOUNT.parse().expect("account"), "a", TOKEN).is_none());
            assert_eq!(test.run_due(after_days(window, 1)), 0, "nothing is left to do");
            assert!(test.tables().rows() < empty + 4);
            test.create("a", "2");
        }
    }

    #[test]
    fn a_restored_secret_stays() {
        let test = TestSecrets::new();
        let arn = test.create("a", "1");
        let made = test.record("a");
        test.run(run, request(Some(7), None)).expect("marked");
        restore(&test);
        assert_eq!(test.record("a"), made);
        assert_eq!(test.run_due(after_days(60, 0)), 0);
        assert_eq!((test.record("a"), used(&test)), (made, 1));
        restore(&test);
        test.run(run, request(Some(7), None)).expect("marked again");
        let get = GetSecretValueRequest { secret_id: Some(arn), ..GetSecretValueRequest::default() };
        assert_eq!(test.run(get_secret_value::run, get).expect_err("marked").code, "InvalidRequestException");
        assert_eq!(recorded(&test), [DELETION_STARTED, DELETION_CANCELLED, DELETION_STARTED]);
    }

    #[test]
    fn a_deletion_and_its_end_are_changes_of_the_secret() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let changed_at = || Timestamp::from_millis(test.record("a").expect("there").changed_at);
        test.set_time(after_days(1, 0));
        test.run(run, request(None, None)).expect("marked");
        assert_eq!(changed_at(), after_days(1, 0));
        test.set_time(after_days(2, 0));
        restore(&test);
        assert_eq!(changed_at(), after_days(2, 0));
    }

    #[test]
    fn a_removal_that_came_too_early_or_for_another_secret_does_nothing() {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.run(run, request(Some(7), None)).expect("marked");
        let tables = test.tables();
        let record = test.record("a").expect("there");
        let account = ACCOUNT.parse().expect("an account");
        let command = removal(&account, &record);
        let early = command.clone().apply(after_days(7, -1), &tables);
        assert_eq!(early, Ok(Writes::new().into()));
        let other = RemoveSecretCommand { suffix: "ZZZZZZ".to_owned(), ..command.clone() };
        let later = RemoveSecretCommand { deletion_due_at: record.deletion_due_at + 1, ..command };
        for stale in [other, later] {
            let mut after = tables.clone();
            after.apply(after_days(8, 0), stale).expect("applied");
            assert_eq!(after, tables, "only a row of the queue that is not there was taken away");
        }
    }

    #[test]
    fn a_secret_is_deleted_at_once_when_forced() {
        let test = TestSecrets::new();
        let first = test.create("a", "1");
        check(
            &test,
            request(None, Some(true)),
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "DeletionDate": 1700000000.123
            }"#]],
        );
        assert_eq!((test.record("a"), used(&test)), (None, 0));
        check(
            &test,
            request(None, Some(true)),
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "DeletionDate": 1700000000.0
            }"#]],
        );
        let elsewhere = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:a".to_owned();
        check(
            &test,
            DeleteSecretRequest { secret_id: Some(elsewhere), ..request(None, Some(true)) },
            expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."],
        );
        let again = test.create("a", "1");
        assert_ne!(first, again, "another secret of the same name has another ARN");
        test.run(run, request(None, None)).expect("marked");
        test.run(run, request(None, Some(true))).expect("deleted");
        assert_eq!((test.record("a"), test.run_due(after_days(60, 0))), (None, 0));
        assert_eq!(recorded(&test), [DELETION_STARTED, DELETION_DONE, DELETION_STARTED, DELETION_DONE]);
        let record = test.records().pop().expect("recorded");
        assert_eq!(record.additional_event_data, Some(serde_json::json!({"SecretId": again})));
    }

    #[test]
    fn errors_match_aws() {
        let test = TestSecrets::new();
        check(
            &test,
            request(None, None),
            expect!["ResourceNotFoundException: Secrets Manager can't find the specified secret."],
        );
        test.create("a", "1");
        check(
            &test,
            request(Some(6), None),
            expect![
                "InvalidParameterException: The RecoveryWindowInDays value must be between 7 and 30 days (inclusive)."
            ],
        );
        check(
            &test,
            request(Some(31), None),
            expect![
                "InvalidParameterException: The RecoveryWindowInDays value must be between 7 and 30 days (inclusive)."
            ],
        );
        check(
            &test,
            request(Some(0), Some(true)),
            expect![
                "InvalidParameterException: The RecoveryWindowInDays value must be between 7 and 30 days (inclusive)."
            ],
        );
        check(
            &test,
            request(Some(7), Some(true)),
            expect![
                "InvalidParameterException: You can't use ForceDeleteWithoutRecovery in conjunction with RecoveryWindowInDays."
            ],
        );
        check(
            &test,
            request(None, None),
            expect![[r#"
            {
              "ARN": "arn:aws:secretsmanager:us-east-1:111122223333:secret:a-<suffix>",
              "Name": "a",
              "DeletionDate": 1702592000.123
            }"#]],
        );
        test.set_feature_level(state_machine::feature_level::REPEATED_DELETIONS - 1);
        check(
            &test,
            request(None, None),
            expect![
                "InvalidRequestException: You can't perform this operation on the secret because it was marked for deletion."
            ],
        );
        test.finish_upgrade();
        let taken = test.run(create_secret::run, create_request("a", TOKEN, "1")).expect_err("taken");
        expect!["InvalidRequestException: You can't create this secret because a secret with this name is already scheduled for deletion."].assert_eq(&format!("{}: {}", taken.code, taken.message));
        let tags = vec![Tag { key: Some("k".to_owned()), value: None }];
        let tag = TagResourceRequest { secret_id: Some("a".to_owned()), tags };
        assert_eq!(test.run(tag_resource::run, tag).expect_err("marked").code, "InvalidRequestException");
    }

    #[test]
    fn deletions_are_in_the_event_log() {
        let test = TestSecrets::new();
        test.create("a", "1");
        test.run(run, request(None, None)).expect("marked");
        restore(&test);
        restore(&test);
        test.run(run, request(Some(7), None)).expect("marked again");
        test.run_due(after_days(7, 0));
        test.create("a", "1");
        test.run(run, request(None, Some(true))).expect("deleted");
        let events = event_log::read(&test.tables(), 0, 100).into_iter().map(|(_, event)| event);
        let events: Vec<_> =
            events.filter(|event| event.is_on_bus() && event.detail_type != crate::label_event::DETAIL_TYPE).collect();
        let name = |event: &event_log::EventRecord| {
            let detail: serde_json::Value = serde_json::from_str(&event.detail).expect("JSON");
            detail["eventName"].as_str().expect("a name").replace("SecretVersionDelete", "")
        };
        let names: Vec<String> = events.iter().map(name).collect();
        assert_eq!(names.join(" "), "Start Cancel Start End Start End");
        assert!(events[0].resources[0].contains(":secret:a-") && events[0].account == ACCOUNT);
    }

    #[test]
    fn a_second_deletion_changes_nothing_and_needs_the_feature_level() {
        let test = TestSecrets::new();
        test.set_feature_level(feature_level::REPEATED_DELETIONS - 1);
        test.create("a", "1");
        let first = test.run(run, request(None, None)).expect("marked");
        let marked = test.record("a");
        test.set_time(after_days(1, 0));
        assert_eq!(test.run(run, request(Some(7), None)).expect_err("not upgraded").code, "InvalidRequestException");

        test.finish_upgrade();
        assert_eq!(test.run(run, request(Some(7), None)), Ok(first));
        assert_eq!(test.record("a"), marked);
        assert_eq!(recorded(&test), [DELETION_STARTED]);
    }

    #[test]
    fn a_retry_gets_the_first_response() {
        let test = TestSecrets::new();
        test.create("a", "1");
        let call = test.call(ACCOUNT);
        let first = test.run_as(&call, run, request(None, None)).expect("marked");
        test.set_time(after_days(1, 0));
        assert_eq!(test.run_as(&call, run, request(None, None)), Ok(first));
    }

    #[test]
    fn the_commands_are_pinned() {
        let account = ACCOUNT.to_owned();
        let name = "n".to_owned();
        let suffix = "s".to_owned();
        let delete = DeleteSecretCommand { account, name, suffix, window_millis: 1 };
        expect!["0a0c31313131323232323333333312016e1a01732001"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&delete)));
        let reply = DeleteSecretReply { deletion_due_at: 1, is_unchanged: false };
        expect!["0801"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&reply)));
        let account = ACCOUNT.to_owned();
        let name = "n".to_owned();
        let suffix = "s".to_owned();
        let remove = RemoveSecretCommand { account, name, suffix, deletion_due_at: 1 };
        expect!["0a0c31313131323232323333333312016e1a01732001"]
            .assert_eq(&hex::encode(prost::Message::encode_to_vec(&remove)));
    }
}
