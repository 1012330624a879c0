//! Applies changes to the records of ACME endpoints. Each change carries the revision that it is based on.
//!
//! An [`AcmePlace`] is the primary key of a record. A [`Name`] is a unique secondary key, such as an idempotency token.

use crate::acme::limits::{ACCOUNTS_MAX, ENDPOINTS_MAX, ORDERS_PER_ACCOUNT_MAX, PURGED_ROWS, RECORDS_PER_ENDPOINT_MAX};
use crate::acme::tables::{self, Name};
use crate::acme::{AcmeError, certificate, due_jobs};
use crate::tables::state::acme_record::Content;
use crate::tables::state::{
    AcmeKind, AcmePlace, AcmeRecord, AcmeRecordReply, AttendAcmeRecordCommand, DeleteAcmeRecordCommand,
    PurgeAcmeEndpointCommand, PutAcmeRecordCommand,
};
use state_machine::{Applied, Command, Purpose, Refusal, Timestamp, View, Writes, due, kind, scan_lazily};

impl Command for PutAcmeRecordCommand {
    const KIND: u32 = kind::ACM + 40;
    type Reply = AcmeRecordReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        let record = self.record.as_ref().expect("a record");
        match &record.content {
            Some(Content::Binding(binding)) => Purpose::withdrawal_if(binding.revoked_at > 0),
            Some(Content::Account(account)) => Purpose::withdrawal_if(account.status() != acme::AccountStatus::Valid),
            Some(Content::Order(order)) if order.revoked_at > 0 => Purpose::Withdrawal,
            // An order must learn of its certificate, or nobody could revoke that.
            Some(Content::Order(_)) if record.revision > 1 => Purpose::Upkeep,
            _ => Purpose::Storage,
        }
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<AcmeRecordReply>, Refusal> {
        let place = self.place.expect("a place");
        let record = self.record.expect("a record");
        let previous = tables::record(view, &place);
        if previous.is_none() {
            // A retried request gets the existing record. So does a new account whose key already has an account.
            if let Some((place, record)) = find_duplicate(view, &place, &record)? {
                return Ok(Applied { writes: Writes::new(), reply: reply(place, record) });
            }
            check_room(view, &place)?;
        }

        let mut writes = Writes::new();
        let record = put(view, &mut writes, at, &place, previous.as_ref(), record)?;
        Ok(Applied { writes, reply: reply(place, record) })
    }
}

fn reply(place: AcmePlace, record: AcmeRecord) -> AcmeRecordReply {
    AcmeRecordReply { place: Some(place), record: Some(record) }
}

/// The record that already has the idempotency token, the account key or the certificate of the new `record`.
fn find_duplicate(
    view: &dyn View,
    place: &AcmePlace,
    record: &AcmeRecord,
) -> Result<Option<(AcmePlace, AcmeRecord)>, AcmeError> {
    for name in tables::names(place.kind(), record).iter().filter(|name| **name != Name::Owner) {
        let Some(id) = tables::id_by_name(view, place, name) else { continue };
        let endpoint_id = if place.kind() == AcmeKind::Endpoint { id.clone() } else { place.endpoint_id.clone() };
        let place = AcmePlace { id, endpoint_id, ..place.clone() };
        let Some(found) = tables::record(view, &place) else { continue };
        let is_same = !matches!(name, Name::Token(..)) || found.request_hash == record.request_hash;
        return if is_same { Ok(Some((place, found))) } else { Err(AcmeError::TokenReused) };
    }
    Ok(None)
}

/// Rejects a new record if its endpoint was deleted or its quota is used up.
fn check_room(view: &dyn View, place: &AcmePlace) -> Result<(), AcmeError> {
    let owner = place.account();
    let endpoint = AcmePlace::endpoint(&place.owner, &place.endpoint_id);
    let (rows, limit, what) = match place.kind() {
        AcmeKind::Endpoint => (tables::endpoint_rows(&owner), ENDPOINTS_MAX, "ACME endpoints"),
        _ if tables::record(view, &endpoint).is_none() => {
            return Err(AcmeError::NotFound { name: place.endpoint_id.clone() });
        }
        // `put` checks the quotas of these against a stored count.
        AcmeKind::Order | AcmeKind::Account => return Ok(()),
        kind => (tables::rows(&owner, &place.endpoint_id, kind), RECORDS_PER_ENDPOINT_MAX, "records of an endpoint"),
    };

    if scan_lazily(view, rows).take(limit).count() >= limit {
        return Err(AcmeError::Quota { limit: limit as u64, what: what.to_owned() });
    }
    Ok(())
}

/// Writes a record in place of the previous one, with its names and its row of the due queue.
fn put(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    place: &AcmePlace,
    previous: Option<&AcmeRecord>,
    record: AcmeRecord,
) -> Result<AcmeRecord, AcmeError> {
    if record.revision != previous.map_or(0, |previous| previous.revision) + 1 {
        return Err(AcmeError::Changed);
    }
    let created_at = previous.map_or(at.as_millis(), |previous| previous.created_at);
    let record = AcmeRecord { created_at, updated_at: at.as_millis(), ..record };

    let kind = place.kind();
    let old_names = previous.map(|previous| tables::names(kind, previous)).unwrap_or_default();
    let new_names = tables::names(kind, &record);
    old_names.iter().filter(|name| !new_names.contains(name)).for_each(|name| tables::delete_name(writes, place, name));
    for name in new_names.iter().filter(|name| !old_names.contains(name)) {
        if tables::id_by_name(view, place, name).is_some_and(|id| id != place.id) {
            return Err(AcmeError::Taken { what: "The key or certificate".to_owned() });
        }
        tables::put_name(writes, place, name);
    }

    // Clients create accounts and orders without a rate limit, so their count is stored.
    let counted = match kind {
        AcmeKind::Order => Some((ORDERS_PER_ACCOUNT_MAX, "orders of an account")),
        AcmeKind::Account => Some((ACCOUNTS_MAX, "accounts of an endpoint")),
        _ => None,
    };
    if let (None, Some((limit, what))) = (previous, counted) {
        let count = tables::count(view, place) + 1;
        if count > limit {
            return Err(AcmeError::Quota { limit, what: what.to_owned() });
        }
        tables::put_count(writes, place, count);
    }

    certificate::sync_with_order(view, writes, at, place, previous, &record);
    due_jobs::reschedule(writes, place, previous, Some(&record));
    writes.put_message(place.row(), &record);
    Ok(record)
}

/// Deletes a record and its dependent rows.
fn delete(view: &dyn View, writes: &mut Writes, at: Timestamp, place: &AcmePlace, record: &AcmeRecord) {
    for name in tables::names(place.kind(), record) {
        tables::delete_name(writes, place, &name);
    }

    match place.kind() {
        AcmeKind::Endpoint => {
            let owner = place.owner.clone();
            let endpoint_id = place.endpoint_id.clone();
            due::schedule(writes, at, &PurgeAcmeEndpointCommand { owner, endpoint_id, due_at: at.as_millis() });
        }
        AcmeKind::Order | AcmeKind::Account => {
            tables::put_count(writes, place, tables::count(view, place).saturating_sub(1));
        }
        _ => {}
    }

    due_jobs::reschedule(writes, place, Some(record), None);
    writes.delete(place.row());
}

impl Command for DeleteAcmeRecordCommand {
    const KIND: u32 = kind::ACM + 41;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let place = self.place.expect("a place");
        let mut writes = Writes::new();
        if let Some(record) = tables::record(view, &place) {
            delete(view, &mut writes, at, &place, &record);
        }
        Ok(writes.into())
    }
}

impl Command for AttendAcmeRecordCommand {
    const KIND: u32 = kind::ACM + 42;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        // Without `attended`, this is the bare row of the queue: the leader has not run its checks.
        if !self.attended {
            return Ok(writes.into());
        }

        let scheduled = Self { record: None, attended: false, ..self.clone() };
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &scheduled);

        let place = self.place.expect("a place");
        // The result is stale if the record has changed during the checks. That change has scheduled its own row.
        let Some(previous) = tables::record(view, &place).filter(|previous| previous.revision == self.revision) else {
            return Ok(writes.into());
        };
        match self.record {
            Some(record) => drop(put(view, &mut writes, at, &place, Some(&previous), record)?),
            None => delete(view, &mut writes, at, &place, &previous),
        }
        Ok(writes.into())
    }
}

impl Command for PurgeAcmeEndpointCommand {
    const KIND: u32 = kind::ACM + 43;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let owner = self.owner.parse().expect("a command names an account");
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);

        let records = view.scan(tables::all_rows(&owner, &self.endpoint_id).as_bytes(), &[], PURGED_ROWS);
        let names = view.scan(tables::name_rows(&self.endpoint_id).as_bytes(), &[], PURGED_ROWS);
        let may_have_more = records.len() == PURGED_ROWS || names.len() == PURGED_ROWS;
        records.into_iter().chain(names).for_each(|(key, _)| writes.delete(key));
        if may_have_more {
            due::schedule(&mut writes, at, &Self { due_at: at.as_millis(), ..self });
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;

    #[test]
    fn the_accounts_of_an_endpoint_are_counted() {
        let mut tables = Tables::default();
        let at = Timestamp::from_millis(1);
        let owner = "111122223333";
        let account = |id: &str| AcmePlace::within(owner, "e", AcmeKind::Account, id);
        let put = |tables: &mut Tables, place: AcmePlace| {
            let record = AcmeRecord { revision: 1, ..AcmeRecord::default() };
            tables.apply(at, PutAcmeRecordCommand { place: Some(place), record: Some(record) }).map(drop)
        };
        put(&mut tables, AcmePlace::endpoint(owner, "e")).expect("an endpoint");
        for id in ["a", "b", "b"] {
            put(&mut tables, account(id)).ok();
        }
        assert_eq!(tables::count(&tables, &account("c")), 2);
        tables.apply(at, DeleteAcmeRecordCommand { place: Some(account("a")) }).expect("deleted");
        assert_eq!(tables::count(&tables, &account("c")), 1);
        let mut writes = Writes::new();
        tables::put_count(&mut writes, &account("c"), ACCOUNTS_MAX);
        tables.commit(&writes);
        assert!(put(&mut tables, account("c")).is_err(), "one too many");
    }
}
