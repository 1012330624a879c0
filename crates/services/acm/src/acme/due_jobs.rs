//! The leader's work for due records: looks up the DNS record of a domain validation, checks challenges, and deletes old orders.

use crate::Acm;
use crate::acme::limits::{
    CHALLENGE_ATTEMPTS_MAX, CHALLENGE_PAUSE_MILLIS, DOMAIN_INTERVAL_MILLIS, DOMAIN_MILLIS, DOMAIN_RECHECK_MILLIS,
    KEPT_MILLIS,
};
use crate::acme::responses::resource_record;
use crate::acme::tables;
use crate::tables::state::acme_record::Content;
use crate::tables::state::{AcmeDomainContent, AcmeKind, AcmePlace, AcmeRecord, AttendAcmeRecordCommand};
use acme::{AccountKey, AuthorizationStatus, Order};
use operation::Fault;
use proto::acm::v1::{AcmeDomainValidationFailureReason, AcmeDomainValidationStatus};
use state_machine::{Timestamp, View, Writes, due};
use std::sync::Arc;

/// The row of a record in the due queue.
fn due_command(place: &AcmePlace, record: &AcmeRecord) -> Option<AttendAcmeRecordCommand> {
    (record.due_at != 0).then(|| AttendAcmeRecordCommand {
        place: Some(place.clone()),
        revision: record.revision,
        due_at: record.due_at,
        record: None,
        attended: false,
    })
}

/// Replaces the row of the `previous` record in the due queue by that of the new one.
pub(super) fn reschedule(
    writes: &mut Writes,
    place: &AcmePlace,
    previous: Option<&AcmeRecord>,
    record: Option<&AcmeRecord>,
) {
    if let Some(command) = previous.and_then(|previous| due_command(place, previous)) {
        due::cancel(writes, Timestamp::from_millis(command.due_at), &command);
    }
    if let Some(command) = record.and_then(|record| due_command(place, record)) {
        due::schedule(writes, Timestamp::from_millis(command.due_at), &command);
    }
}

impl Acm {
    /// Prepares the change of a due record. Runs on the leader. The next leader may retry it.
    pub(crate) async fn run_due_checks(
        self: Arc<Self>,
        command: AttendAcmeRecordCommand,
    ) -> Result<AttendAcmeRecordCommand, Fault> {
        let place = command.place.clone().unwrap_or_default();
        let (record, key, now) = {
            let view = self.host.read().await?;
            let record = tables::record(&*view, &place).filter(|record| record.revision == command.revision);
            let key = record.as_ref().and_then(|record| account_key(&*view, &place, record));
            (record, key, view.applied_at().as_millis().max(command.due_at))
        };
        let Some(mut record) = record else { return Ok(AttendAcmeRecordCommand { attended: true, ..command }) };

        record.revision += 1;
        let is_kept = match (&mut record.content, key) {
            (Some(Content::Domain(domain)), _) => {
                record.due_at = self.check_dns_record(&place, domain, now).await;
                true
            }
            (Some(Content::Order(order)), Some(key)) if order.is_processing() => {
                self.check_challenges(order, &key, now).await;
                record.due_at = order_due_at(order, now);
                true
            }
            // An order with no challenge left to check is due for deletion. A command without a record deletes it.
            _ => false,
        };
        Ok(AttendAcmeRecordCommand { record: is_kept.then_some(record), attended: true, ..command })
    }

    /// Looks up the DNS record of a domain validation. Returns when to check again, or 0 for never.
    async fn check_dns_record(&self, place: &AcmePlace, domain: &mut AcmeDomainContent, now: u64) -> u64 {
        let expected = resource_record(&place.endpoint_id, &domain.name);
        let name = expected.name.unwrap_or_default();
        let cname_target = self.acme.network.alias(name.trim_end_matches('.')).await.ok().flatten();
        if cname_target.as_deref() == Some(expected.value.unwrap_or_default().trim_end_matches('.')) {
            domain.status = AcmeDomainValidationStatus::Valid.into();
            domain.missing_since = 0;
            return now + DOMAIN_RECHECK_MILLIS;
        }

        if domain.missing_since == 0 {
            domain.missing_since = now;
        }
        // Keep the status for a grace period: the DNS record may be new, or missing only briefly.
        if now < domain.missing_since + DOMAIN_MILLIS {
            return now + DOMAIN_INTERVAL_MILLIS;
        }

        domain.status = AcmeDomainValidationStatus::Invalid.into();
        domain.failure_reason = AcmeDomainValidationFailureReason::TimedOut.into();
        0
    }

    async fn check_challenges(&self, order: &mut Order, key: &AccountKey, now: u64) {
        for authorization in &mut order.authorizations {
            if authorization.status() != AuthorizationStatus::Processing {
                continue;
            }
            match acme::check(&*self.acme.network, authorization, key).await {
                Ok(()) => {
                    authorization.set_status(AuthorizationStatus::Valid);
                    authorization.validated_at = now;
                }
                Err(error) => {
                    authorization.failures += 1;
                    if authorization.failures >= CHALLENGE_ATTEMPTS_MAX {
                        authorization.set_status(AuthorizationStatus::Invalid);
                        authorization.error = Some(error);
                    }
                }
            }
        }
    }
}

/// The key of the account that an order belongs to.
fn account_key(view: &dyn View, place: &AcmePlace, record: &AcmeRecord) -> Option<AccountKey> {
    let Some(Content::Order(order)) = &record.content else { return None };
    let account = AcmePlace::within(&place.owner, &place.endpoint_id, AcmeKind::Account, &order.account_id);
    match tables::record(view, &account)?.content {
        Some(Content::Account(account)) => Some(AccountKey::stored(&account.key)),
        _ => None,
    }
}

/// When the leader looks at an order again: to check its challenges, or to delete it.
pub(super) fn order_due_at(order: &Order, now: u64) -> u64 {
    let has_failed = order.authorizations.iter().any(|authorization| authorization.failures > 0);
    match order.is_processing() {
        true if has_failed => now + CHALLENGE_PAUSE_MILLIS,
        true => now,
        false => order.useful_until() + KEPT_MILLIS,
    }
}
