//! The certificates of all authorities, ordered by their expiry, and the number of valid ones of each authority.
//!
//! [`crate::expiry`] moves certificates through the index. The counts are not in the authority's record, because a merge after a fork
//! would take their changes for those of a user.
//!
//! `docs/decisions/0177-expired-certificates-stop-counting.md` has the reasons.

use crate::tables::state::{CertificateCountRecord, ExpiryProgressRecord};
use crate::tables::{self, FORMAT, IssuedRecord};
use pki::Certificate;
use prost::Message as _;
use state_machine::{
    AccountId, Key, KeyReader, Row, Table, Timestamp, View, Writes, account, feature_level, get_message,
};
use std::collections::BTreeMap;

/// The queue that a certificate is in. The numbers are in the keys of rows.
#[derive(Clone, Copy)]
pub(crate) enum Queue {
    /// It counts towards the quota.
    Valid = 1,
    /// It waits for its deletion.
    Expired = 2,
    /// Its deletion waits until its account is active. The expiry in these rows is 0, so they are ordered by account.
    Parked = 3,
}

impl Queue {
    fn rows(self) -> Key {
        Key::cluster(Table::CertificateExpiries).number(self as u64)
    }
}

/// A certificate in the index.
#[derive(Clone)]
pub(crate) struct Entry {
    /// Seconds since the Unix epoch. Never before the certificate was issued, so that its requester has time to read it.
    pub(crate) expires_at: u64,
    account: AccountId,
    authority_id: String,
    serial: Vec<u8>,
}

impl Entry {
    pub(crate) fn new(account: &AccountId, authority_id: &str, serial: &[u8], issued: &IssuedRecord) -> Self {
        // One unreadable certificate must not stop the backfill of all accounts. It never expires.
        // The result is in the keys of rows, so a change of what the parser accepts needs a feature level.
        let not_after =
            Certificate::from_der(&issued.certificate).map_or(u64::MAX, |certificate| certificate.not_after());
        Self {
            expires_at: not_after.max(issued.issued_at / 1_000),
            account: account.clone(),
            authority_id: authority_id.to_owned(),
            serial: serial.to_vec(),
        }
    }

    fn of_issued_row((key, value): &Row) -> Self {
        let issued = IssuedRecord::decode(value.as_slice()).expect("a row of certificates is a certificate");
        let read = |mut reader: KeyReader<'_>| {
            Some(Self::new(&reader.text()?.parse().ok()?, &reader.text()?, &reader.bytes()?, &issued))
        };
        KeyReader::new(key, Table::IssuedCertificates).and_then(read).expect("a row names its certificate")
    }

    fn of_index_row((key, _): &Row) -> Self {
        let read = |mut reader: KeyReader<'_>| {
            let _queue = reader.number()?;
            Some(Self {
                expires_at: reader.number()?,
                account: reader.text()?.parse().ok()?,
                authority_id: reader.text()?,
                serial: reader.bytes()?,
            })
        };
        KeyReader::new(key, Table::CertificateExpiries).and_then(read).expect("a row names its certificate")
    }

    fn row(&self, queue: Queue) -> Key {
        let account = self.account.to_string();
        queue.rows().number(self.expires_at).text(&account).text(&self.authority_id).bytes(&self.serial)
    }
}

/// True if the cluster's feature level has the index.
pub(crate) fn exists(view: &dyn View) -> bool {
    feature_level::is_reached(view, feature_level::CERTIFICATE_EXPIRY)
}

/// The counts of an authority.
pub(crate) fn count(view: &dyn View, account: &AccountId, authority_id: &str) -> CertificateCountRecord {
    get_message(view, count_row(account, authority_id).as_bytes()).unwrap_or_default()
}

pub(crate) fn count_row(account: &AccountId, authority_id: &str) -> Key {
    Key::of(Table::CertificateCounts, account).text(authority_id)
}

/// Removes a row of `IssuedCertificates` from the index, during the deletion of its authority.
pub(crate) fn remove(writes: &mut Writes, issued: &Row) {
    let entry = Entry::of_issued_row(issued);
    writes.delete(entry.row(Queue::Valid));
    writes.delete(entry.row(Queue::Expired));
}

/// The one row of the index that belongs to no certificate.
pub(crate) fn progress_row() -> Key {
    Key::cluster(Table::CertificateExpiries).number(0)
}

/// The index, with the changes of one command. Reads of the queues do not see these changes.
pub(crate) struct ExpiryIndex<'a> {
    view: &'a dyn View,
    progress: ExpiryProgressRecord,
    counts: BTreeMap<Key, CertificateCountRecord>,
    writes: Writes,
}

impl<'a> ExpiryIndex<'a> {
    pub(crate) fn open(view: &'a dyn View) -> Self {
        let progress = get_message(view, progress_row().as_bytes()).unwrap_or_else(|| ExpiryProgressRecord {
            format: FORMAT,
            is_complete: view.scan(Key::cluster(Table::IssuedCertificates).as_bytes(), &[], 1).is_empty(),
            ..ExpiryProgressRecord::default()
        });
        Self { view, progress, counts: BTreeMap::new(), writes: Writes::new() }
    }

    /// False while certificates from before the feature level are missing. They do not count until they are added.
    pub(crate) fn is_complete(&self) -> bool {
        self.progress.is_complete
    }

    /// The oldest entries of a queue that expire before `cutoff`, in seconds since the Unix epoch.
    pub(crate) fn before(&self, queue: Queue, cutoff: u64, limit: usize) -> Vec<Entry> {
        let from = match queue {
            Queue::Valid => self.progress.valid_from,
            Queue::Expired => self.progress.expired_from,
            Queue::Parked => 0,
        };
        let rows = self.view.scan(queue.rows().as_bytes(), queue.rows().number(from).as_bytes(), limit);
        rows.iter().map(Entry::of_index_row).take_while(|entry| entry.expires_at < cutoff).collect()
    }

    /// Adds a certificate that is not in the index.
    pub(crate) fn add(&mut self, entry: &Entry, now: Timestamp) {
        if entry.expires_at < now.as_secs() {
            self.push(Queue::Expired, entry);
        } else {
            self.push(Queue::Valid, entry);
            self.count_mut(&entry.account, &entry.authority_id).valid += 1;
        }
    }

    /// Reads the next `limit` stored certificates, and adds those that are missing.
    pub(crate) fn backfill(&mut self, now: Timestamp, limit: usize) {
        let certificates = Key::cluster(Table::IssuedCertificates);
        let rows = self.view.scan(certificates.as_bytes(), &self.progress.backfill_from, limit);
        for entry in rows.iter().map(Entry::of_issued_row) {
            let is_in = |queue| self.view.get(entry.row(queue).as_bytes()).is_some();
            if !is_in(Queue::Valid) && !is_in(Queue::Expired) {
                self.add(&entry, now);
            }
        }

        self.progress.is_complete = rows.len() < limit;
        // The smallest key after the last row.
        self.progress.backfill_from = rows.last().map(|(key, _)| [key.as_slice(), &[0]].concat()).unwrap_or_default();
    }

    /// Stops counting the oldest valid certificate.
    pub(crate) fn expire(&mut self, entry: &Entry) {
        self.writes.delete(entry.row(Queue::Valid));
        self.progress.valid_from = entry.expires_at;
        self.push(Queue::Expired, entry);
        self.count_mut(&entry.account, &entry.authority_id).valid -= 1;
    }

    /// Deletes the oldest expired certificate. Its revocation stays, because the clocks may be wrong.
    pub(crate) fn delete(&mut self, entry: &Entry) {
        self.writes.delete(entry.row(Queue::Expired));
        self.progress.expired_from = entry.expires_at;
        if !account::is_active(self.view, entry.account.as_str()) {
            self.push(Queue::Parked, &Entry { expires_at: 0, ..entry.clone() });
            return;
        }

        self.writes.delete(tables::issued_rows(&entry.account, &entry.authority_id).bytes(&entry.serial));
        self.note_deletion(&entry.account, &entry.authority_id, entry.expires_at);
    }

    /// Parked entries of an account that is active again. Reads one row for each account that is not.
    pub(crate) fn resumed(&self, limit: usize) -> Vec<Entry> {
        let mut from = Vec::new();
        while let Some(row) = self.view.scan(Queue::Parked.rows().as_bytes(), &from, 1).pop() {
            let owner = Entry::of_index_row(&row).account;
            let rows = Queue::Parked.rows().number(0).text(owner.as_str());
            if account::is_active(self.view, owner.as_str()) {
                return self.view.scan(rows.as_bytes(), &[], limit).iter().map(Entry::of_index_row).collect();
            }
            from = rows.number(u64::MAX).into();
        }
        Vec::new()
    }

    /// Returns a parked entry to the expired ones, unless its authority has been deleted.
    pub(crate) fn unpark(&mut self, entry: &Entry) {
        self.writes.delete(entry.row(Queue::Parked));
        let row = tables::issued_rows(&entry.account, &entry.authority_id).bytes(&entry.serial);
        if let Some(issued) = get_message::<IssuedRecord>(self.view, row.as_bytes()) {
            self.push(Queue::Expired, &Entry::new(&entry.account, &entry.authority_id, &entry.serial, &issued));
        }
    }

    /// Records that an authority has deleted a certificate with this expiry.
    pub(crate) fn note_deletion(&mut self, account: &AccountId, authority_id: &str, expires_at: u64) {
        let count = self.count_mut(account, authority_id);
        count.deleted_until = count.deleted_until.max(expires_at);
    }

    pub(crate) fn into_writes(mut self) -> Writes {
        self.writes.put_message(progress_row(), &self.progress);
        for (row, count) in self.counts {
            self.writes.put_message(row, &CertificateCountRecord { format: FORMAT, ..count });
        }
        self.writes
    }

    fn push(&mut self, queue: Queue, entry: &Entry) {
        self.writes.put(entry.row(queue), [FORMAT as u8]);
        let from = match queue {
            Queue::Valid => &mut self.progress.valid_from,
            Queue::Expired => &mut self.progress.expired_from,
            Queue::Parked => return,
        };
        *from = entry.expires_at.min(*from);
    }

    fn count_mut(&mut self, account: &AccountId, authority_id: &str) -> &mut CertificateCountRecord {
        self.counts.entry(count_row(account, authority_id)).or_insert_with(|| count(self.view, account, authority_id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_pinned() {
        let account = "111111111111".parse().expect("an account");
        let entry = Entry { expires_at: 3, account, authority_id: "a".to_owned(), serial: vec![4] };
        let expected = "66 0000000000000002 0000000000000003 3131313131313131313131310001 610001 040001";
        assert_eq!(hex::encode(entry.row(Queue::Expired)), expected.replace(' ', ""));

        let count = CertificateCountRecord { format: FORMAT, valid: 2, deleted_until: 3 };
        assert_eq!(hex::encode(count.encode_to_vec()), "080110021803");
    }
}
