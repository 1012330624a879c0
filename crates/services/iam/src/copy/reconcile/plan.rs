//! The three-way comparison: which changes of a source the target takes, and which are left to the operator.

use super::effect::Effect;
use super::references::References;
use crate::copy::peer::PeerAccount;
use crate::copy::rows;
use crate::revocation;
use crate::tables::named_key;
use crate::tables::state::{AccountVersion, AccountVersionRecord, RevocationRecord, RowState};
use prost::Message as _;
use state_machine::account::{self, AccountRecord, AccountState};
use state_machine::{AccountId, Key, Overlay, Table, View, scan_lazily};
use std::collections::{BTreeMap, BTreeSet};

const CONTESTED: &str = "this cluster has changed it, too";
const SAME_NAME: &str = "this cluster has another one of this name: delete or rename that";
const RENAMED: &str = "it was renamed from one that this cluster has changed or deleted: rename that here";
const NO_BASE: &str = "nothing tells which side is newer. --ignore-revocations adds what only the copy has";
const CLOSED: &str = "this cluster has closed the account";
const WAITS: &str = "it waits until the revocations are repeated, or for --ignore-revocations";

/// A change of identities that a copy has, and its home lacks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostIdentity {
    /// For people: "policy read of user ann".
    pub name: String,
    /// "created", "changed" or "deleted".
    pub happened: &'static str,
    /// True if it may take access away.
    pub is_revocation: bool,
    /// Why a merge leaves it to the operator.
    pub obstacle: Option<String>,
}

/// Which changes the target takes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::copy) enum Mode {
    /// A held copy takes whatever grants nothing, even if it has changed the same part.
    Hold,
    /// The home takes what only the copy has changed, and what grants nothing.
    MergeRevocations,
    /// The home takes what only the copy has changed.
    Merge,
    /// As `Merge`. Without a base, the home also takes what only the copy has.
    MergeAdditions,
}

/// An account in one of the two clusters.
pub(in crate::copy) struct Side<'a> {
    pub view: &'a dyn View,
    pub record: &'a AccountVersionRecord,
    pub base_rows: &'a [RowState],
}

impl<'a> Side<'a> {
    /// The account with only the changes that `other` has too, if this side knows that state.
    pub fn base(&self, other: &AccountVersion) -> Option<Overlay<'a>> {
        let common = self.record.vector().common(other);
        if common == self.record.vector() {
            return Some(Overlay::new(self.view));
        }
        // An unfinished merge has moved rows of the base forward. An older copy would seem to have changed them back.
        let has_merged_rows = self.record.merged_version.as_ref().is_none_or(|merged| other.includes(merged));
        (self.record.base_version == Some(common) && has_merged_rows).then(|| overlay(self.view, self.base_rows))
    }
}

/// `view` with other rows.
pub(in crate::copy) fn overlay<'a>(view: &'a dyn View, rows: &[RowState]) -> Overlay<'a> {
    let mut overlay = Overlay::new(view);
    push(&mut overlay, rows);
    overlay
}

fn push(overlay: &mut Overlay<'_>, rows: &[RowState]) {
    overlay.push(rows.iter().map(RowState::to_write).collect());
}

/// The two sides of an account, and their base.
pub(in crate::copy) struct Comparison<'a> {
    pub account: &'a AccountId,
    pub target: &'a dyn View,
    pub source: &'a dyn View,
    pub base: Option<&'a Overlay<'a>>,
    /// Names the rows that differ.
    pub peer: &'a PeerAccount,
}

#[derive(Default)]
pub(in crate::copy) struct Plan {
    pub changes: Vec<LostIdentity>,
    /// The rows to write. The references of the account are intact after each step.
    pub steps: Vec<Vec<RowState>>,
    /// The keys of the rows with changes that the target does not take.
    pub open_rows: BTreeSet<Vec<u8>>,
}

impl Comparison<'_> {
    pub fn plan(&self, mode: Mode) -> Plan {
        let keys = self.peer.rows.iter().map(|row| &row.key).filter(|key| !rows::is_index(key));
        let mut wanted: Vec<_> = keys.map(|key| RowState::read(self.source, key)).collect();
        wanted.sort_by_key(order);

        let draft = Overlay::new(self.target);
        let mut planner =
            Planner { sides: self, mode, earlier_keys: self.earlier_keys(), draft, plan: Plan::default() };
        wanted.iter().for_each(|row| planner.compare(row));
        planner.plan
    }

    fn base_row(&self, key: &[u8]) -> RowState {
        RowState { key: key.to_vec(), value: self.base.and_then(|base| base.get(key)) }
    }

    /// The keys of the users and groups in the base, or else in the target, by their ids. Roles cannot be renamed.
    fn earlier_keys(&self) -> BTreeMap<String, Vec<u8>> {
        let view: &dyn View = match self.base {
            Some(base) => base,
            None => self.target,
        };
        let mut keys = BTreeMap::new();
        for table in [Table::IamUsers, Table::IamGroups] {
            for (key, value) in scan_lazily(view, Key::of(table, self.account)) {
                let row = RowState { key, value: Some(value) };
                keys.insert(row.entity_id().expect("the row is an entity"), row.key);
            }
        }
        keys
    }

    /// True if the source has the entity in `row` under any name.
    fn source_has(&self, row: &RowState) -> bool {
        let Some(id) = row.entity_id() else { return false };
        let mut all = scan_lazily(self.source, Key::of(row.table(), self.account));
        all.any(|(key, value)| RowState { key, value: Some(value) }.entity_id().as_ref() == Some(&id))
    }

    /// True for an access key or MFA device of a user whom the source has deleted.
    fn is_of_deleted_user(&self, row: &RowState) -> bool {
        let Some((name, _)) = row.holder() else { return false };
        let key = named_key(Table::IamUsers, self.account, &name);
        let user = self.base_row(key.as_bytes());
        user.value.is_some() && self.source.get(key.as_bytes()).is_none() && !self.source_has(&user)
    }
}

/// Rows come before those that refer to them, and go after them. Access keys go first and come last.
fn order(row: &RowState) -> i8 {
    let depth = match row.table() {
        Table::IamGroups => 2,
        Table::IamUsers | Table::IamRoles => 3,
        Table::IamInstanceProfiles | Table::IamSignInProviders => 4,
        Table::IamCredentials | Table::IamMfaDevices if row.value.is_none() => return 0,
        Table::IamCredentials | Table::IamMfaDevices => 5,
        _ => 1,
    };
    if row.value.is_some() { depth } else { i8::MAX - depth }
}

struct Planner<'a> {
    sides: &'a Comparison<'a>,
    mode: Mode,
    earlier_keys: BTreeMap<String, Vec<u8>>,
    /// The target after the steps so far.
    draft: Overlay<'a>,
    plan: Plan,
}

/// One row or part that the source has changed.
struct Change {
    name: String,
    next: RowState,
    is_created: bool,
    is_deleted: bool,
    /// The target has changed it, too.
    is_contested: bool,
}

impl Planner<'_> {
    fn compare(&mut self, wanted: &RowState) {
        let own = RowState::read(&self.draft, &wanted.key);
        match wanted.table() {
            Table::IamAccounts => self.compare_account(&own, wanted),
            Table::IamRevocations => self.join_revocations(&own, wanted),
            _ if own.entity_id().is_some() && own.entity_id() == wanted.entity_id() => self.compare_parts(&own, wanted),
            _ => self.compare_whole(&own, wanted),
        }
    }

    /// The record of an account is never deleted. Its state, name and organization are compared one by one.
    fn compare_account(&mut self, own: &RowState, wanted: &RowState) {
        let Some(source) = wanted.record::<AccountRecord>() else { return };
        let base: AccountRecord = self.sides.base_row(&wanted.key).record().unwrap_or_default();
        let has_base = self.sides.base.is_some();
        let row = |record: AccountRecord| RowState { key: wanted.key.clone(), value: Some(record.encode_to_vec()) };

        // A closure arrives as a suspension: the operator may have restored the target in order to save the account.
        let state = if source.is_active() { AccountState::Active } else { AccountState::Suspended };
        let Some(target) = own.record::<AccountRecord>() else {
            let since = source.state_since;
            return self.compare_whole(own, &row(source.with_state(state, since)));
        };

        let is_decided = |side: &AccountRecord| (side.state, side.state_since) != (base.state, base.state_since);
        let is_closing = |side: &AccountRecord| side.state() >= AccountState::Closing;
        let undoes_closure = is_closing(&base) && is_closing(&target) && !is_closing(&source);
        if (source.is_active() != target.is_active() || undoes_closure) && (!has_base || is_decided(&source)) {
            self.consider(Change {
                name: format!("{} of the account", if undoes_closure { "closure" } else { "suspension" }),
                next: row(target.clone().with_state(state, source.state_since)),
                is_created: target.is_active(),
                is_deleted: !target.is_active(),
                is_contested: is_decided(&target),
            });
        }

        self.compare_account_field("name", wanted, |record| &mut record.name);
        self.compare_account_field("organization", wanted, |record| &mut record.organization);
    }

    fn compare_account_field(&mut self, name: &str, wanted: &RowState, field: fn(&mut AccountRecord) -> &mut String) {
        let own = RowState::read(&self.draft, &wanted.key);
        let read = |row: &RowState| field(&mut row.record().unwrap_or_default()).clone();
        let base = read(&self.sides.base_row(&wanted.key));
        let target = read(&own);
        let source = read(wanted);
        if source == target || (self.sides.base.is_some() && source == base) {
            return;
        }

        let mut next: AccountRecord = own.record().unwrap_or_default();
        field(&mut next).clone_from(&source);
        self.consider(Change {
            name: format!("{name} of the account"),
            next: RowState { key: own.key, value: Some(next.encode_to_vec()) },
            is_created: target.is_empty(),
            is_deleted: source.is_empty(),
            is_contested: target != base,
        });
    }

    fn compare_whole(&mut self, own: &RowState, wanted: &RowState) {
        let base = self.sides.base_row(&wanted.key);
        let is_unchanged = self.sides.base.is_some() && base.parts() == wanted.parts();
        // The home could not delete a key that it has lost, but it has deleted the user.
        let is_orphan = self.mode == Mode::Hold && wanted.value.is_none() && self.sides.is_of_deleted_user(own);
        let is_deleted_key = wanted.table() == Table::IamCredentials && own.value.is_none() && base.value.is_some();
        if own.parts() == wanted.parts() || (is_unchanged && !is_orphan) || is_deleted_key {
            return;
        }

        // No later decision about a key, such as to disable it, speaks against its deletion.
        let deletes_key = wanted.table() == Table::IamCredentials && wanted.value.is_none();
        self.consider(Change {
            name: wanted.name(),
            next: wanted.clone(),
            is_created: own.value.is_none(),
            is_deleted: wanted.value.is_none(),
            is_contested: base.parts() != own.parts() && !deletes_key,
        });
    }

    fn compare_parts(&mut self, own: &RowState, wanted: &RowState) {
        let base_parts = self.sides.base_row(self.key_before_rename(wanted).unwrap_or(&wanted.key)).parts();
        let own_parts = own.parts();
        let wanted_parts = wanted.parts();

        for part in own_parts.keys().chain(wanted_parts.keys()).collect::<BTreeSet<_>>() {
            let is_unchanged = self.sides.base.is_some() && base_parts.get(part) == wanted_parts.get(part);
            if is_unchanged || own_parts.get(part) == wanted_parts.get(part) {
                continue;
            }
            self.consider(Change {
                name: part.name(&wanted.name()),
                next: RowState::read(&self.draft, &wanted.key).with_part(part, wanted),
                is_created: !own_parts.contains_key(part),
                is_deleted: !wanted_parts.contains_key(part),
                is_contested: base_parts.get(part) != own_parts.get(part),
            });
        }
    }

    /// `None` unless the row has a user or group that had another name.
    fn key_before_rename(&self, row: &RowState) -> Option<&[u8]> {
        self.earlier_keys.get(&row.entity_id()?).filter(|key| **key != row.key).map(Vec::as_slice)
    }

    /// True if `next` would escape what the target has decided under its earlier name, such as a Deny or its deletion.
    fn is_contested_rename(&self, own: &RowState, next: &RowState) -> bool {
        let has_changed = |key: &[u8]| self.sides.base_row(key) != RowState::read(self.sides.target, key);
        own.entity_id() != next.entity_id() && self.key_before_rename(next).is_some_and(has_changed)
    }

    /// Revocations of sessions only add up, so they need no base.
    fn join_revocations(&mut self, own: &RowState, wanted: &RowState) {
        let Some(mut joined) = wanted.record::<RevocationRecord>() else { return };
        let stored: RevocationRecord = own.record().unwrap_or_default();
        // A revocation of all sessions covers the earlier sign-outs.
        let is_covered = stored.number > joined.changed_at;
        joined.ended_sign_ins.retain(|id| !is_covered && !stored.ended_sign_ins.contains(id));
        if joined.number <= stored.number && joined.ended_sign_ins.is_empty() {
            return;
        }

        joined.number = joined.number.max(stored.number);
        joined.changed_at = joined.changed_at.max(stored.changed_at);
        joined.ended_sign_ins.extend(stored.ended_sign_ins);
        self.write(vec![RowState { key: wanted.key.clone(), value: Some(joined.encode_to_vec()) }]);
        if wanted.key != revocation::last_key(self.sides.account).as_bytes() {
            let name = wanted.name();
            self.plan.changes.push(LostIdentity { name, happened: "changed", is_revocation: true, obstacle: None });
        }
    }

    fn consider(&mut self, change: Change) {
        let account = self.sides.account;
        let own = RowState::read(&self.draft, &change.next.key);
        let mut effect = Effect::of(&self.draft, account, &change.next);
        // A rename deletes one row and creates another. Neither half goes alone.
        effect.grants |= change.next.value.is_none() && self.sides.source_has(&own);
        // Each side has created a user or role of this name. Neither has taken anything from the other's.
        let is_namesake = matches!(own.table(), Table::IamUsers | Table::IamRoles)
            && self.sides.base_row(&own.key).value.is_none()
            && own.entity_id().zip(change.next.entity_id()).is_some_and(|(own, other)| own != other);

        let references = References { view: &self.draft, source: self.sides.source, account };
        let step = match self.objection(&change, effect) {
            _ if is_namesake => Err(SAME_NAME.to_owned()),
            _ if self.is_contested_rename(&own, &change.next) => Err(RENAMED.to_owned()),
            Some(objection) => Err(objection.to_owned()),
            None => references.replace(&change.next).map_err(|obstacle| obstacle.to_string()),
        };
        let obstacle = step.map(|rows| self.write(rows)).err();
        if obstacle.is_some() {
            self.plan.open_rows.insert(own.key);
        }

        let happened = match (change.is_created || is_namesake, change.is_deleted) {
            (true, _) => "created",
            (false, true) => "deleted",
            (false, false) => "changed",
        };
        let is_revocation = effect.revokes && !is_namesake;
        self.plan.changes.push(LostIdentity { name: change.name, happened, is_revocation, obstacle });
    }

    /// Why the target does not take a change.
    fn objection(&self, change: &Change, effect: Effect) -> Option<&'static str> {
        let is_closed = account::state(self.sides.target, self.sides.account.as_str()) == AccountState::Closed;
        if is_closed && self.mode != Mode::Hold {
            return Some(CLOSED);
        }

        if self.sides.base.is_none() {
            // What the source lacks may be new in the target, so nothing is deleted or replaced.
            let disables_key = change.next.table() == Table::IamCredentials && !change.is_deleted;
            let is_taken = match self.mode {
                Mode::Hold => !effect.grants && (change.is_created || disables_key),
                Mode::MergeAdditions => change.is_created,
                Mode::Merge | Mode::MergeRevocations => false,
            };
            return (!is_taken).then_some(NO_BASE);
        }

        match self.mode {
            Mode::Hold if effect.revokes && !effect.grants => None,
            _ if change.is_contested => Some(CONTESTED),
            Mode::Hold | Mode::MergeRevocations if effect.grants => Some(WAITS),
            _ => None,
        }
    }

    fn write(&mut self, rows: Vec<RowState>) {
        push(&mut self.draft, &rows);
        self.plan.steps.push(rows);
    }
}
