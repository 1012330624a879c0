//! PutAccountConfiguration: sets how many days before a certificate expires its expiry events begin.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_PutAccountConfiguration.html>

use crate::limits::TOKEN_MILLIS;
use crate::tables::state::PutAccountConfigurationCommand;
use crate::tables::{self, AccountRecord, FORMAT};
use crate::{Acm, AcmError, expiry_events};
use operation::{Call, Conditions};
use proto::acm::v1::{PutAccountConfigurationRequest, PutAccountConfigurationResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: PutAccountConfigurationRequest,
) -> Result<PutAccountConfigurationResponse, AcmError> {
    let days = request.expiry_events.and_then(|events| events.days_before_expiry);
    let decide = |view: &dyn View| {
        let permit = acm.host.permit_any(view, &call, "acm:PutAccountConfiguration", Conditions::NONE)?;
        let current_days = tables::days_before_expiry(view, &call.caller.account);
        let command = PutAccountConfigurationCommand {
            account: call.caller.account.to_string(),
            days_before_expiry: days.map_or(current_days, |days| u32::try_from(days).expect("the model has a minimum")),
            token: request.idempotency_token.clone().unwrap_or_default(),
        };
        Ok((permit, command))
    };
    acm.host.change::<_, AcmError>(&call, decide).await?;
    Ok(PutAccountConfigurationResponse {})
}

impl Command for PutAccountConfigurationCommand {
    const KIND: u32 = kind::ACM + 5;
    type Reply = ();

    /// A call with the previous call's token is a retry until that token expires, even if its other members differ.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let previous = tables::account(view, &account).unwrap_or_default();
        if previous.token == self.token && at.as_millis() < previous.token_expires_at {
            return Ok(writes.into());
        }

        let old_days = tables::days_before_expiry(view, &account);
        let new_days = self.days_before_expiry;
        // True while the due queue still reschedules expiry events, in batches, after a change of the days.
        let mut moves_events = previous.moves_events;
        if old_days != new_days {
            if moves_events {
                let text = "The configuration is being updated. Wait for the previous update to finish and try again.";
                return Err(AcmError::Conflict(text.to_owned()).into());
            }
            moves_events = expiry_events::move_events(view, &mut writes, at, &account, old_days, new_days, "");
        }

        let record = AccountRecord {
            format: FORMAT,
            days_before_expiry: new_days,
            token: self.token,
            token_expires_at: at.plus_millis(TOKEN_MILLIS).as_millis(),
            moves_events,
        };
        tables::put_account(&mut writes, &account, &record);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::EVENTS_MOVED_MAX;
    use crate::tables::CertificateRecord;
    use crate::tables::state::{MoveExpiryEventsCommand, TellExpiryCommand};
    use prost::Message as _;
    use proto::acm::v1::{CertificateStatus, CertificateType};
    use state_machine::DAY_MILLIS;
    use state_machine::due::{self, Due};
    use state_machine::testing::Tables;
    use testkit::ACCOUNT;

    const EXPIRY: u64 = 100 * DAY_MILLIS;

    fn put(tables: &mut Tables, days: u32, token: &str) -> Result<(), Refusal> {
        let account = ACCOUNT.to_owned();
        let token = token.to_owned();
        let command = PutAccountConfigurationCommand { account, days_before_expiry: days, token };
        tables.apply(Timestamp::from_millis(1), command)
    }

    fn due_of<C: Command>(tables: &Tables) -> Vec<Due> {
        let mut due = due::until(tables, Timestamp::from_millis(EXPIRY), 2 * EVENTS_MOVED_MAX);
        due.retain(|due| due.kind == C::KIND);
        due
    }

    #[test]
    fn a_change_moves_the_events_of_some_certificates_at_a_time() {
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        for number in 0..=EVENTS_MOVED_MAX {
            let record = CertificateRecord {
                format: FORMAT,
                id: format!("{number:04}"),
                r#type: CertificateType::Imported.into(),
                status: CertificateStatus::Issued.into(),
                not_after: EXPIRY,
                ..CertificateRecord::default()
            };
            tables::put_certificate(&tables, &mut writes, &ACCOUNT.parse().expect("an account"), None, &record);
        }
        tables.commit(&writes);
        let moved = |tables: &Tables| {
            let at = Timestamp::from_millis(EXPIRY - 10 * DAY_MILLIS);
            due_of::<TellExpiryCommand>(tables).iter().filter(|due| due.at == at).count()
        };
        put(&mut tables, 10, "a").expect("set");
        assert_eq!(moved(&tables), EVENTS_MOVED_MAX);
        assert!(put(&mut tables, 20, "b").is_err(), "the former change is not done");
        put(&mut tables, 10, "c").expect("the same number");
        let next = due_of::<MoveExpiryEventsCommand>(&tables).pop().expect("a command for the others");
        let next = MoveExpiryEventsCommand::decode(next.body.as_slice()).expect("a command");
        tables.apply(Timestamp::from_millis(2), next).expect("moved");
        assert_eq!(moved(&tables), EVENTS_MOVED_MAX + 1);
        assert!(due_of::<MoveExpiryEventsCommand>(&tables).is_empty());
        put(&mut tables, 20, "d").expect("the former change is done");
    }
}
