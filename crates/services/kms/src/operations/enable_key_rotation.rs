//! EnableKeyRotation: rotates a key's material automatically, or changes the rotation period.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_EnableKeyRotation.html>

use crate::key::Key;
use crate::key_state::Needs;
use crate::limits::{ROTATION_PERIOD_DAYS, ROTATION_PERIOD_DAYS_DEFAULT};
use crate::multi_region::{check_can_change_shared, with_next_revision};
use crate::tables::state::EnableKeyRotationCommand;
use crate::tables::{KeyRecord, Rotation};
use crate::{Kms, KmsError, key_due, key_state};
use operation::{Call, Conditions, one};
use proto::kms::v1::{EnableKeyRotationRequest, EnableKeyRotationResponse};
use state_machine::{Applied, Command, DAY_MILLIS, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: EnableKeyRotationRequest,
) -> Result<EnableKeyRotationResponse, KmsError> {
    let period_days = period_days(request.rotation_period_in_days)?;
    let conditions = |key: &str| if key == "kms:RotationPeriodInDays" { one(period_days) } else { None };
    let command = |key: Key| {
        key.check_rotates_on_schedule()?;
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        Ok(EnableKeyRotationCommand { account, key_id, period_days })
    };

    kms.change_key(&call, "kms:EnableKeyRotation", request.key_id.as_deref(), Conditions::of(&conditions), command)
        .await?;
    Ok(EnableKeyRotationResponse {})
}

/// The gateway already checks the range by the model. This check covers other callers.
fn period_days(asked: Option<i32>) -> Result<u32, KmsError> {
    let days = asked.map_or(Ok(ROTATION_PERIOD_DAYS_DEFAULT), u32::try_from);
    days.ok().filter(|days| ROTATION_PERIOD_DAYS.contains(days)).ok_or_else(|| KmsError::Validation {
        message: "RotationPeriodInDays should be between 90 and 2560.".to_owned(),
    })
}

impl Command for EnableKeyRotationCommand {
    const KIND: u32 = kind::KMS + 13;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Use)?;
        // All keys of a multi-Region key share the rotation, so only the primary key may change it.
        check_can_change_shared(&record, || key_state::arn(view, &account, &self.key_id))?;

        let mut writes = Writes::new();
        // The period counts from the time it was set. Setting the same period again changes nothing.
        if record.rotation.is_none_or(|rotation| rotation.period_days != self.period_days) {
            let next_at = at.plus_millis(u64::from(self.period_days) * DAY_MILLIS).as_millis();
            let rotation = Some(Rotation { period_days: self.period_days, next_at });
            let rotating = with_next_revision(at, KeyRecord { rotation, ..record.clone() });
            key_due::put_key(&mut writes, &account, Some(&record), &rotating);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{Schedule, TestKms};
    use expect_test::{Expect, expect};

    fn request(key_id: &str, days: Option<i32>) -> EnableKeyRotationRequest {
        EnableKeyRotationRequest { key_id: Some(key_id.to_owned()), rotation_period_in_days: days }
    }

    fn check(test: &TestKms, request: EnableKeyRotationRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn the_days_count_from_when_they_were_set() {
        let test = TestKms::new();
        let key = test.create_key();
        check(&test, request(&key, None), expect!["{}"]);
        assert_eq!(test.rotation_of(&key), Some(Schedule { period_days: 365, days_left: 365 }));
        test.pass_days(10);
        check(&test, request(&key, None), expect!["{}"]);
        assert_eq!(test.rotation_of(&key), Some(Schedule { period_days: 365, days_left: 355 }), "as it was");
        check(&test, request(&key, Some(90)), expect!["{}"]);
        assert_eq!(test.rotation_of(&key), Some(Schedule { period_days: 90, days_left: 90 }));
        test.pass_days(89);
        assert_eq!(test.versions_of(&key), 1);
        test.pass_days(1);
        assert_eq!(test.versions_of(&key), 2);
    }

    #[test]
    fn the_period_is_of_90_to_2560_days() {
        for (days, accepted) in [(-1, false), (89, false), (90, true), (2560, true), (2561, false)] {
            let test = TestKms::new();
            let response = test.run(run, request(&test.create_key(), Some(days)));
            assert_eq!(response.is_ok(), accepted, "{days} days: {response:?}");
        }
    }

    #[test]
    fn an_aws_managed_key_is_rotated_by_aws_alone() {
        let test = TestKms::new();
        check(
            &test,
            request(&test.describe("alias/aws/ssm").key_id.expect("named"), None),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:EnableKeyRotation on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:EnableKeyRotation action"
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command = EnableKeyRotationCommand { account: "a".to_owned(), key_id: "k".to_owned(), period_days: 90 };
        expect!["0a016112016b185a"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
