//! Revoked sessions. Nodes store no sessions, so each one contains the number of its account's last revocation, and a later number
//! for its role or person ends it. No clocks are compared.

use crate::limits::{ENDED_SIGN_INS_MAX, REVOCATION_KEPT_MILLIS, REVOCATIONS_PER_ACCOUNT_MAX};
use crate::tables::state::{RevocationRecord, RevokeSessionsCommand};
use crate::tables::{FORMAT, SessionClaims};
use crate::{IamError, Identities};
use access::{Caller, Revocable, SignIn};
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, access_version, feature_level,
    get_message, kind, scan_all,
};

/// The row with the highest number. It stays for ever.
const LAST: &str = "last";

/// The name of a person's row.
pub(crate) fn of_person(name: &str) -> String {
    format!("person/{}", name.to_lowercase())
}

/// The name of a role's row, by its unique id.
pub(crate) fn of_role(id: &str) -> String {
    format!("role/{id}")
}

fn key(account: &AccountId, subject: &str) -> Key {
    Key::of(Table::IamRevocations, account).text(subject)
}

fn record(view: &dyn View, account: &AccountId, subject: &str) -> Option<RevocationRecord> {
    get_message(view, key(account, subject).as_bytes())
}

/// The number of the account's last revocation, or 0.
pub(crate) fn last(view: &dyn View, account: &AccountId) -> u64 {
    record(view, account, LAST).map_or(0, |last| last.number)
}

/// True if the person has signed out of this sign-in, or it was revoked.
pub(crate) fn has_ended(view: &dyn View, sign_in: &SignIn, person: &str) -> bool {
    record(view, &sign_in.account, &of_person(person))
        .is_some_and(|row| row.number > sign_in.seen || row.ended_sign_ins.contains(&sign_in.id))
}

impl SessionClaims {
    /// Makes the session end with a sign-in.
    pub(crate) fn follow(&mut self, sign_in: &SignIn) {
        (self.sign_in_account, self.sign_in_id) = (sign_in.account.to_string(), sign_in.id);
        self.sign_in_seen = sign_in.seen;
    }

    pub(crate) fn revocable(&self) -> Revocable {
        let sign_in = |account| SignIn { account, id: self.sign_in_id, seen: self.sign_in_seen };
        Revocable { seen: self.seen, sign_in: self.sign_in_account.parse().ok().map(sign_in) }
    }
}

impl Identities {
    /// True if the caller's session of the role with this unique id was revoked.
    pub(crate) fn is_revoked(&self, view: &dyn View, caller: &Caller, role_id: &str) -> bool {
        let Some(session) = &caller.session else { return false };
        let Some(Revocable { seen, sign_in }) = &session.revocable else { return false };
        let last = |account: &AccountId| {
            self.last_revocations.find(view, account.as_str(), || Some(last(view, account))).map_or(0, |last| *last)
        };
        let is_later = |subject: String| record(view, &caller.account, &subject).is_some_and(|row| row.number > *seen);
        let person = session.source_identity.as_deref();
        let has_ended = |(sign_in, person): (&SignIn, &str)| {
            last(&sign_in.account) > sign_in.seen && has_ended(view, sign_in, person)
        };
        (last(&caller.account) > *seen && (is_later(of_role(role_id)) || person.map(of_person).is_some_and(is_later)))
            || sign_in.as_ref().zip(person).is_some_and(has_ended)
    }
}

impl Command for RevokeSessionsCommand {
    const KIND: u32 = kind::IAM + 66;
    const LEVEL: u32 = feature_level::SINGLE_SIGN_ON;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let mut row = match record(view, &account, &self.subject) {
            Some(row) => row,
            None => make_room(view, &mut writes, &account, at).map(|()| RevocationRecord::default())?,
        };
        // With the time, numbers also rise above those that sessions have seen before a restore.
        let number = at.as_millis().max(last(view, &account) + 1);
        match self.sign_in {
            Some(id) if row.ended_sign_ins.len() < ENDED_SIGN_INS_MAX => row.ended_sign_ins.push(id),
            // A full list ends all of the person's sessions, so that a sign-out never fails.
            _ => (row.number, row.ended_sign_ins) = (number, Vec::new()),
        }
        let changed = RevocationRecord { format: FORMAT, changed_at: at.as_millis(), ..RevocationRecord::default() };
        writes.put_message(key(&account, LAST), &RevocationRecord { number, ..changed.clone() });
        let row = RevocationRecord { number: row.number, ended_sign_ins: row.ended_sign_ins, ..changed };
        writes.put_message(key(&account, &self.subject), &row);
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

/// In a full table, deletes a row whose sessions have long expired.
fn make_room(view: &dyn View, writes: &mut Writes, account: &AccountId, at: Timestamp) -> Result<(), IamError> {
    let rows = scan_all(view, Key::of(Table::IamRevocations, account).as_bytes());
    if rows.len() < REVOCATIONS_PER_ACCOUNT_MAX {
        return Ok(());
    }
    let last = key(account, LAST);
    let is_old = |(key, value): &(Vec<u8>, Vec<u8>)| {
        let row = RevocationRecord::decode(value.as_slice()).expect("a row of IamRevocations is a revocation");
        key != last.as_bytes() && row.changed_at + REVOCATION_KEPT_MILLIS < at.as_millis()
    };
    let (old, _) = rows.into_iter().find(is_old).ok_or_else(|| IamError::QuotaExceeded {
        quota: "RevocationsPerAccount".to_owned(),
        max: REVOCATIONS_PER_ACCOUNT_MAX,
    })?;
    writes.delete(old);
    Ok(())
}
