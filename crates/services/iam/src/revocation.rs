//! Revokes sessions, although nodes store none.
//!
//! Each revocation gets a number above all earlier ones of its account, and stores it in the row of its role or person. A session
//! token carries `seen`: the account's last number in the view that issued it. A row with a higher number was therefore written
//! after that view, and ends the session. No clocks are compared. A sign-out adds the id of its one sign-in to the row instead.
//!
//! Role chaining does not escape a revocation: a session also carries its origin, its sign-in and the earlier roles of its chain,
//! each with its own `seen`. A row is deleted only after the sessions that it ended have expired.

use crate::limits::{ANCESTORS_MAX, ENDED_SIGN_INS_MAX, REVOCATION_KEPT_MILLIS, REVOCATIONS_PER_ACCOUNT_MAX};
use crate::sso::provider;
use crate::tables::state::{RevocationRecord, RevokeSessionsCommand};
use crate::tables::{FORMAT, SessionClaims};
use crate::{IamError, Identities};
use access::{Ancestor, Caller, CallerKind, Origin, Revocable, SignIn};
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, Purpose, Refusal, Table, Timestamp, View, Writes, access_version, feature_level,
    get_message, kind, scan_all,
};

/// The name of the row with the account's last revocation number. It is never deleted.
const LAST: &str = "last";

/// The name of the row that revokes all sessions of the account.
const ALL: &str = "all";

/// The name of a person's row. An IAM user's row has the user's unique id as `name`.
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

/// The row with the account's last revocation number.
pub(crate) fn last_key(account: &AccountId) -> Key {
    key(account, LAST)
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
    let aliases = sign_in.terms.iter().flat_map(|terms| &terms.aliases).map(String::as_str);
    let subjects = aliases.chain([person]).map(of_person).chain([ALL.to_owned()]);
    let mut rows = subjects.filter_map(|subject| record(view, &sign_in.account, &subject));
    rows.any(|row| row.number > sign_in.seen || row.ended_sign_ins.contains(&sign_in.id))
}

impl SessionClaims {
    /// Makes the session end with a sign-in.
    pub(crate) fn follow(&mut self, sign_in: &SignIn) {
        self.sign_in_account = sign_in.account.to_string();
        self.sign_in_id = sign_in.id;
        self.sign_in_seen = sign_in.seen;
        self.sign_in_terms.clone_from(&sign_in.terms);
    }

    /// Chains this session to the caller's role session, so that whatever revokes that one ends both. If the chain began with a
    /// sign-in, returns the latest time at which this session may expire.
    pub(crate) fn inherit(&mut self, view: &dyn View, caller: &Caller) -> Result<Option<Timestamp>, IamError> {
        let CallerKind::Role { role } = &caller.kind else { return Ok(None) };
        let Some(session) = &caller.session else { return Ok(None) };

        // A caller with a client certificate has no `seen`: each call begins a new session, so use the current number.
        let parent = session
            .revocable
            .clone()
            .unwrap_or_else(|| Revocable { seen: last(view, &caller.account), ..Revocable::default() });

        self.ancestors = parent.ancestors;
        // The user id of a role session is `<role id>:<session name>`.
        let role_id = caller.user_id.split(':').next().unwrap_or_default().to_owned();
        // A role that is already in the chain keeps its earlier `seen`, which covers the later one.
        let is_new_role = self.ancestors.iter().all(|ancestor| ancestor.role_id != role_id);
        if is_new_role && !faults::planted(faults::Bug::ForgetAncestors) {
            let role_name = role.rsplit('/').next().unwrap_or_default().to_owned();
            self.ancestors.push(Ancestor {
                account: caller.account.to_string(),
                role_id,
                seen: parent.seen,
                role_name,
            });
        }
        if self.ancestors.len() > ANCESTORS_MAX {
            return Err(IamError::Validation {
                reason: format!("A chain can pass through at most {ANCESTORS_MAX} different roles."),
            });
        }

        let Some(sign_in) = parent.sign_in else { return Ok(None) };
        self.follow(&sign_in);
        Ok(Some(sign_in.terms.map_or(session.expires_at, |terms| Timestamp::from_millis(terms.expires_at))))
    }

    /// The claims that `is_revoked` checks. Without a sign-in, `sign_in_account` is empty and does not parse.
    pub(crate) fn revocable(&self) -> Revocable {
        let sign_in = self.sign_in_account.parse().ok().map(|account| SignIn {
            account,
            id: self.sign_in_id,
            seen: self.sign_in_seen,
            terms: self.sign_in_terms.clone(),
        });
        Revocable { seen: self.seen, sign_in, ancestors: self.ancestors.clone() }
    }
}

impl Identities {
    /// True if the caller's session of the role with this unique id was revoked, or a session or sign-in that it comes from.
    pub(crate) fn is_revoked(&self, view: &dyn View, caller: &Caller, role_id: &str) -> bool {
        let Some(session) = &caller.session else { return false };
        let Some(Revocable { seen, sign_in, ancestors }) = &session.revocable else { return false };
        let person = session.source_identity.as_deref();

        if let Some(sign_in) = sign_in
            && let Some(person) = person
            && self.is_sign_in_revoked(view, sign_in, person)
        {
            return true;
        }

        // Each account of the chain can end it by either name.
        let names = [person, caller.inherited_origin.as_ref().map(Origin::name)];
        if self.has_revoked_since(view, &caller.account, *seen, role_id, &names) {
            return true;
        }
        ancestors.iter().any(|ancestor| self.is_ancestor_revoked(view, ancestor, &names))
    }

    /// True if the sessions of this user or web identity were revoked after the chain began.
    pub(crate) fn is_origin_revoked(&self, view: &dyn View, origin: &Origin) -> bool {
        let Ok(account) = origin.account.parse::<AccountId>() else { return false };
        let has_revoked = |subject: &str| record(view, &account, subject).is_some_and(|row| row.number > origin.seen);
        self.last_revocation(view, &account) > origin.seen
            && (has_revoked(&of_person(origin.name())) || has_revoked(ALL))
    }

    fn is_sign_in_revoked(&self, view: &dyn View, sign_in: &SignIn, person: &str) -> bool {
        if let Some(terms) = &sign_in.terms
            && !provider::is_connected(view, &sign_in.account, terms.provider_id)
        {
            return true;
        }

        // A sign-out also raises the account's last number, so the person's rows matter only if that has risen.
        self.last_revocation(view, &sign_in.account) > sign_in.seen && has_ended(view, sign_in, person)
    }

    fn is_ancestor_revoked(&self, view: &dyn View, ancestor: &Ancestor, names: &[Option<&str>]) -> bool {
        let Ok(account) = ancestor.account.parse::<AccountId>() else { return true };

        // Nobody could revoke the sessions of a deleted role, so its deletion ends them.
        let role = crate::tables::role(view, &account, &ancestor.role_name);
        if role.is_none_or(|role| role.id != ancestor.role_id) {
            return true;
        }

        self.has_revoked_since(view, &account, ancestor.seen, &ancestor.role_id, names)
    }

    /// True if the account, the role or the person has a revocation with a number above `seen`.
    fn has_revoked_since(
        &self,
        view: &dyn View,
        account: &AccountId,
        seen: u64,
        role_id: &str,
        names: &[Option<&str>],
    ) -> bool {
        if self.last_revocation(view, account) <= seen {
            return false;
        }
        let subjects = names.iter().flatten().copied().map(of_person).chain([of_role(role_id), ALL.to_owned()]);
        subjects.filter_map(|subject| record(view, account, &subject)).any(|row| row.number > seen)
    }

    /// As [`last`], but cached.
    fn last_revocation(&self, view: &dyn View, account: &AccountId) -> u64 {
        self.last_revocations.find(view, account.as_str(), || Some(last(view, account))).map_or(0, |last| *last)
    }
}

impl RevokeSessionsCommand {
    /// Ends all sessions of an account. Nodes ignore it below [`feature_level::ACCOUNT_REVOCATIONS`].
    pub fn of_account(account: &AccountId) -> Self {
        Self { account: account.to_string(), subject: ALL.to_owned(), sign_in: None }
    }
}

impl Command for RevokeSessionsCommand {
    const KIND: u32 = kind::IAM + 66;
    const LEVEL: u32 = feature_level::SINGLE_SIGN_ON;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let mut row = match record(view, &account, &self.subject) {
            Some(row) => row,
            // Whoever has filled the table must not keep the operator out.
            None if self.subject == ALL => RevocationRecord::default(),
            None => {
                make_room(view, &mut writes, &account, at)?;
                RevocationRecord::default()
            }
        };

        // A restore can set the last number back. Using the time keeps new numbers above the `seen` of older sessions.
        let number = at.as_millis().max(last(view, &account) + 1);
        match self.sign_in {
            Some(id) if row.ended_sign_ins.len() < ENDED_SIGN_INS_MAX => row.ended_sign_ins.push(id),
            // A revocation ends all sessions of the subject. So does a sign-out with a full list, which must not fail.
            _ => {
                row.number = number;
                row.ended_sign_ins = Vec::new();
            }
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

    let last_key = key(account, LAST);
    for (row_key, value) in rows {
        let row = RevocationRecord::decode(value.as_slice()).expect("a row of IamRevocations is a revocation");
        if row_key.as_slice() != last_key.as_bytes() && row.changed_at + REVOCATION_KEPT_MILLIS < at.as_millis() {
            writes.delete(row_key);
            return Ok(());
        }
    }
    Err(IamError::QuotaExceeded { quota: "RevocationsPerAccount".to_owned(), max: REVOCATIONS_PER_ACCOUNT_MAX })
}
