//! Recovers authorities, certificates and revocations from lost writes. The private key of an authority is a key of
//! `kms`.

use crate::expiry_index::{self, Entry, ExpiryIndex};
use crate::tables::state::{MergeAuthorityCommand, MergedCertificate, RestoreAuthorityCommand};
use crate::{tables, trust_anchors};
use operation::{Permission, Terms};
use proto::acmpca::v1::CertificateAuthorityStatus as Status;
use state_machine::{
    AccountId, Applied, Command, Refusal, Row, Table, Timestamp, View, Writes, feature_level, kind, scan_lazily,
};
use std::collections::BTreeSet;

/// Certificates in one command.
const CERTIFICATES_AT_ONCE: usize = 16;

/// The lost writes of one authority: what the `past` tables contain of it, and the `present` ones lack.
pub struct LostAuthority {
    /// The owner.
    pub account: AccountId,
    /// The id of its private key.
    pub key_id: String,
    /// Everything that is missing, as one command. [`Self::commands`] splits it for the log.
    pub lost: MergeAuthorityCommand,
}

impl LostAuthority {
    /// Makes an active authority come back disabled.
    pub fn disable(&mut self) {
        if let Some(record) = self.lost.authority.as_mut().filter(|record| record.status == Status::Active as i32) {
            record.status = Status::Disabled.into();
        }
    }

    /// The commands that merge it. The authority comes last, so that it never appears without its revocations.
    pub fn commands(&self) -> Vec<MergeAuthorityCommand> {
        let last = MergeAuthorityCommand { certificates: Vec::new(), ..self.lost.clone() };
        let pieces = self.lost.certificates.chunks(CERTIFICATES_AT_ONCE);
        let pieces =
            pieces.map(|piece| MergeAuthorityCommand { certificates: piece.to_vec(), authority: None, ..last.clone() });
        pieces.chain([last.clone()]).collect()
    }
}

/// Compares the authorities of `past` with those of `present`.
pub fn lost(past: &dyn View, present: &dyn View) -> Vec<LostAuthority> {
    let mut authorities = Vec::new();
    for (account, record) in tables::all_authorities(past) {
        let id = record.authority_id.clone();
        let is_missing = tables::authority(present, &account, &id).is_none();
        if is_missing && record.status == Status::Deleted as i32 {
            continue;
        }

        let certificates = lost_certificates(past, present, &account, &id);
        if is_missing || !certificates.is_empty() {
            let key_id = record.key_id.clone();
            let authority = is_missing.then_some(record);
            let deleted_until = expiry_index::count(past, &account, &id).deleted_until;
            let lost = MergeAuthorityCommand {
                account: account.to_string(),
                authority_id: id,
                certificates,
                authority,
                deleted_until,
            };
            authorities.push(LostAuthority { account, key_id, lost });
        }
    }
    authorities
}

/// The certificates and revocations of an authority that only `past` has.
fn lost_certificates(past: &dyn View, present: &dyn View, account: &AccountId, id: &str) -> Vec<MergedCertificate> {
    // A revocation can be there without its certificate.
    let mut serials = BTreeSet::new();
    for (table, rows) in [
        (Table::IssuedCertificates, tables::issued_rows(account, id)),
        (Table::RevokedCertificates, tables::revoked_rows(account, id)),
    ] {
        let missing = scan_lazily(past, rows).filter(|(row, _)| present.get(row).is_none());
        serials.extend(missing.map(|(row, _)| tables::serial_of_row(table, &row)));
    }

    // A certificate that was deleted after its expiry is not lost. One that wrong clocks have deleted early is.
    let deleted_until = expiry_index::count(present, account, id).deleted_until.min(present.applied_at().as_secs());
    let mut certificates = Vec::new();
    for serial in serials {
        let issued = tables::issued(past, account, id, &serial)
            .filter(|_| tables::issued(present, account, id, &serial).is_none())
            .filter(|issued| Entry::new(account, id, &serial, issued).expires_at > deleted_until);
        let revoked = tables::revoked(past, account, id, &serial)
            .filter(|_| tables::revoked(present, account, id, &serial).is_none());
        if issued.is_some() || revoked.is_some() {
            certificates.push(MergedCertificate { serial, issued, revoked });
        }
    }
    certificates
}

/// The command of RestoreCertificateAuthority. No permission of an authority lets a service call that operation.
pub fn cancel_deletion(account: &AccountId, authority_id: &str) -> RestoreAuthorityCommand {
    RestoreAuthorityCommand { account: account.to_string(), authority_id: authority_id.to_owned() }
}

/// What a row of `Authorities` permits.
pub fn permissions(_view: &dyn View, _account: &AccountId, (_, value): &Row) -> Vec<Permission> {
    let record = tables::read_authority(value);
    let id = &record.authority_id;
    let mut permissions = Vec::new();
    if record.status == Status::Active as i32 {
        permissions.push(Permission::new(format!("use of CA {id}"), Terms::Access));
    }
    if !record.permissions.is_empty() {
        permissions.push(Permission::new(format!("use of CA {id} by Certificate Manager"), Terms::Access));
    }
    if !record.policy.is_empty() {
        permissions.push(Permission::policy(format!("policy of CA {id}"), &record.policy));
    }
    permissions
}

impl Command for MergeAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 30;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let id = &self.authority_id;
        let mut writes = Writes::new();

        let mut index = ExpiryIndex::open(view);
        index.note_deletion(&account, id, self.deleted_until);
        for MergedCertificate { serial, issued, revoked } in self.certificates {
            if let Some(issued) = issued.filter(|_| tables::issued(view, &account, id, &serial).is_none()) {
                writes.put_message(tables::issued_rows(&account, id).bytes(&serial), &issued);
                index.add(&Entry::new(&account, id, &serial, &issued), at);
            }
            if let Some(revoked) = revoked.filter(|_| tables::revoked(view, &account, id, &serial).is_none()) {
                writes.put_message(tables::revoked_rows(&account, id).bytes(&serial), &revoked);
            }
        }
        writes.extend(index.into_writes());

        if let Some(record) = self.authority.filter(|record| !tables::is_id_or_key_taken(view, record)) {
            tables::put_authority(&mut writes, &account, &record);
            tables::put_names(&mut writes, &account, &record);
        }

        // A merged revocation can invalidate a client certificate, so its callers are checked again.
        trust_anchors::reauthorize(view, &mut writes, &account);
        Ok(writes.into())
    }
}
