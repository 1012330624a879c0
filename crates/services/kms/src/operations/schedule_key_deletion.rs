//! ScheduleKeyDeletion: makes a key unusable, and deletes it after the waiting period.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ScheduleKeyDeletion.html>

use crate::key::Key;
use crate::key_state::Needs;
use crate::limits::{DELETION_WINDOW_DAYS, DELETION_WINDOW_DAYS_DEFAULT};
use crate::multi_region::await_replicas;
use crate::tables::state::{ScheduleKeyDeletionCommand, ScheduleKeyDeletionReply};
use crate::tables::{KeyRecord, KeyState};
use crate::{Kms, KmsError, key_due, key_state, record_details};
use operation::{Call, Conditions, one};
use proto::kms::v1::{KeyState as PublicState, ScheduleKeyDeletionRequest, ScheduleKeyDeletionResponse};
use proto::timestamp;
use state_machine::{Applied, Command, DAY_MILLIS, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: ScheduleKeyDeletionRequest,
) -> Result<ScheduleKeyDeletionResponse, KmsError> {
    let window_days = window_days(request.pending_window_in_days)?;
    let conditions = |condition: &str| match condition {
        "kms:ScheduleKeyDeletionPendingWindowInDays" => one(window_days),
        _ => kms.usage_condition(&call, request.key_id.as_deref(), condition),
    };
    let command = |key: Key| {
        record_details::of_deletion(&key).into_iter().for_each(|(name, value)| call.details.set(name, value));
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        Ok(ScheduleKeyDeletionCommand { account, key_id, window_days })
    };

    let (key_id, reply) = kms
        .change_key(&call, "kms:ScheduleKeyDeletion", request.key_id.as_deref(), Conditions::of(&conditions), command)
        .await?;

    // The waiting period of a primary key begins when its last replica is deleted.
    let waits_for_replicas = reply.deletion_at == 0;
    let state = if waits_for_replicas { PublicState::PendingReplicaDeletion } else { PublicState::PendingDeletion };
    Ok(ScheduleKeyDeletionResponse {
        key_id: Some(key_id),
        deletion_date: (!waits_for_replicas).then(|| timestamp(reply.deletion_at)),
        key_state: Some(state.into()),
        pending_window_in_days: i32::try_from(window_days).ok(),
    })
}

fn window_days(asked: Option<i32>) -> Result<u32, KmsError> {
    let days = asked.map_or(Ok(DELETION_WINDOW_DAYS_DEFAULT), u32::try_from);
    days.ok().filter(|days| DELETION_WINDOW_DAYS.contains(days)).ok_or_else(|| KmsError::Validation {
        message: format!("PendingWindowInDays should be between 7 and 30, but it is {}", asked.unwrap_or_default()),
    })
}

impl Command for ScheduleKeyDeletionCommand {
    const KIND: u32 = kind::KMS + 7;
    type Reply = ScheduleKeyDeletionReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ScheduleKeyDeletionReply>, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Settled)?;
        let deletion_at = at.plus_millis(u64::from(self.window_days) * DAY_MILLIS).as_millis();
        let scheduled = KeyRecord { state: KeyState::PendingDeletion.into(), deletion_at, ..record.clone() };
        // A primary key that still has replicas becomes PendingReplicaDeletion instead, with `deletion_at` 0.
        let scheduled = await_replicas(at, scheduled);

        let mut writes = Writes::new();
        key_due::put_key(&mut writes, &account, Some(&record), &scheduled);
        Ok(Applied { writes, reply: ScheduleKeyDeletionReply { deletion_at: scheduled.deletion_at } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestKms};
    use expect_test::{Expect, expect};

    fn request(key_id: &str, days: Option<i32>) -> ScheduleKeyDeletionRequest {
        ScheduleKeyDeletionRequest { key_id: Some(key_id.to_owned()), pending_window_in_days: days }
    }

    fn check(test: &TestKms, request: ScheduleKeyDeletionRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn a_key_waits_thirty_days_by_default() {
        let test = TestKms::new();
        let key = test.create_key();
        check(
            &test,
            request(&key, None),
            expect![[r#"
                {
                  "KeyId": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
                  "DeletionDate": 1702592000.123,
                  "KeyState": "PendingDeletion",
                  "PendingWindowInDays": 30
                }"#]],
        );
        let described = test.describe(&key);
        assert_eq!(described.deletion_date, Some(timestamp(1_702_592_000_123)));
        assert_eq!(described.enabled, Some(false));
    }

    #[test]
    fn a_retry_gets_the_first_response() {
        let test = TestKms::new();
        let key = test.create_key();
        let call = test.call(ACCOUNT);
        let first = test.run_as(&call, run, request(&key, Some(7))).expect("scheduled");
        test.pass_millis(5);
        assert_eq!(test.run_as(&call, run, request(&key, Some(7))), Ok(first));
    }

    #[test]
    fn the_waiting_period_is_of_7_to_30_days() {
        for (days, accepted) in [(1, false), (6, false), (7, true), (30, true), (31, false), (365, false)] {
            let test = TestKms::new();
            let response = test.run(run, request(&test.create_key(), Some(days)));
            assert_eq!(response.is_ok(), accepted, "{days} days: {response:?}");
        }
        let test = TestKms::new();
        check(
            &test,
            request(&test.create_key(), Some(6)),
            expect!["ValidationException: PendingWindowInDays should be between 7 and 30, but it is 6"],
        );
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        check(
            &test,
            request(&test.describe("alias/aws/ssm").key_id.expect("named"), None),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:ScheduleKeyDeletion on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:ScheduleKeyDeletion action"
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command = ScheduleKeyDeletionCommand { account: "a".to_owned(), key_id: "k".to_owned(), window_days: 7 };
        expect!["0a016112016b1807"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
