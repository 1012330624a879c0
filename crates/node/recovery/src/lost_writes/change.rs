//! One row in both histories, and the fields that the lost writes have changed in it.

use super::principals::LapsedPrincipals;
use crate::fields::{self, Field, Fields};
use crate::originals::{Original, hash};
use crate::tracked_tables::Tracked;
use state_machine::{AccountId, Table};

/// The fields that the calls of a merge change to revoke access.
pub(super) const REVOCABLE: [&str; 6] = ["policy", "policies.inline", "policies.managed", "groups", "state", "status"];

/// A row that the lost writes have changed, or may have.
#[derive(Clone)]
pub(super) struct Change {
    pub(super) table: Table,
    pub(super) tracked: Tracked,
    /// `None` for a row of the whole cluster.
    pub(super) account: Option<AccountId>,
    pub(super) name: String,
    pub(super) row: Vec<u8>,
    pub(super) past: Option<Vec<u8>>,
    pub(super) present: Option<Vec<u8>>,
    /// The row at the fork. `None` if that is unknown.
    pub(super) original: Option<Original>,
    /// True if the cluster has changed it since, too, or if nobody can tell.
    pub(super) is_contested: bool,
    /// The row as the fork or the last merge has left it. No client has changed a field that matches one of these.
    pub(super) baselines: Vec<Original>,
    /// True if an earlier merge of this state has put the value of this secret or parameter.
    pub(super) is_value_merged: bool,
    /// True if the lost state is known to be later than the fork.
    pub(super) is_after_fork: bool,
    /// True if another lost state of the row was merged. A field that is as at the fork may then have been changed back.
    pub(super) follows_merge: bool,
}

impl Change {
    /// Such as "user ann".
    pub(super) fn title(&self) -> String {
        format!("{} {}", self.tracked.noun, self.name).trim_end().to_owned()
    }

    /// The account of a service's row.
    pub(super) fn owner(&self) -> &AccountId {
        self.account.as_ref().expect("the row of a resource begins with its account")
    }

    /// The fields of the lost row and of the cluster's. A missing row has only defaults.
    pub(super) fn fields(&self) -> [Fields; 2] {
        [&self.past, &self.present].map(|value| Fields::read(&self.tracked, value.as_deref().unwrap_or_default()))
    }

    /// The paths at which the rows differ, unless they are harmless or only the cluster has changed them.
    pub(super) fn differences(&self, principals: &LapsedPrincipals) -> Vec<String> {
        let [lost, own] = self.fields();
        let names_same_principals = |path: &str| {
            let is_policy = matches!(path, "policy" | "policy.text" | "trust_policy");
            is_policy && principals.with_present_ids(lost.bytes(path)) == principals.with_present_ids(own.bytes(path))
        };
        let mut paths = lost.differences(&own);
        paths.retain(|path| self.may_have_lost(path) && !names_same_principals(path));
        paths
    }

    /// False if the lost writes are known to have left a field as it was.
    pub(super) fn may_have_lost(&self, path: &str) -> bool {
        // The merge or the operator may have repeated a change that this state takes back. Versions never go back.
        let is_version = matches!(path, "revision" | "suffix" | "newest");
        let may_be_merged = self.follows_merge && !is_version;
        may_be_merged || self.is_original(self.past.as_deref(), path) != Some(true)
    }

    /// False if the lost writes are known to have changed only harmless fields.
    pub(super) fn may_have_lost_any(&self) -> bool {
        let is_lost = |field: &Field| !self.tracked.is_harmless(field.name) && self.may_have_lost(field.name);
        self.tracked.message.is_none() || self.top_level_fields().any(is_lost)
    }

    /// The lost row, with the cluster's value in each field that the lost writes have left alone.
    pub(super) fn rebased(&self) -> Option<Vec<u8>> {
        let (Some(past), Some(present)) = (&self.past, &self.present) else { return self.past.clone() };
        let untouched = self.numbers_of(|name| !self.may_have_lost(name));
        let lost_fields = fields::select(past, |number| !untouched.contains(&number));
        Some([lost_fields, fields::select(present, |number| untouched.contains(&number))].concat())
    }

    /// True if a client of the cluster has changed a field, or may have. Reads and background jobs write to rows, too,
    /// so a contested row alone says little.
    pub(super) fn contests(&self, path: &str) -> bool {
        let is_unchanged = |baseline| self.matches(baseline, self.present.as_deref(), path) == Some(true);
        self.is_contested && !self.baselines.iter().any(is_unchanged)
    }

    /// The baselines for a later merge, if this one leaves the row with `value`. What is contested stays so.
    pub(super) fn next_baselines(&self, value: Option<&[u8]>, has_fields: bool) -> Vec<Vec<u8>> {
        let mut baselines = Vec::new();
        if !self.is_contested {
            // The merge may be interrupted after it has copied the row.
            baselines.push(hash(self.past.as_deref()));
            baselines.push(if has_fields { Original::of(value).0 } else { hash(value) });
        } else if has_fields && self.top_level_fields().any(|field| !self.contests(field.name)) {
            baselines.push(Original::without(value, &self.numbers_of(|name| self.contests(name))).0);
        }
        baselines
    }

    /// Whether the cluster has left a field as it was. `None` if that is unknown.
    pub(super) fn has_cluster_kept(&self, path: &str) -> Option<bool> {
        self.is_original(self.present.as_deref(), path)
    }

    /// True if the row is known not to have existed at the fork.
    pub(super) fn is_new(&self) -> bool {
        self.original.as_ref().is_some_and(|original| !original.existed())
    }

    fn top_level_fields(&self) -> impl Iterator<Item = &'static Field> {
        fields::SCHEMA.iter().filter(|field| Some(field.message) == self.tracked.message)
    }

    fn numbers_of(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<u32> {
        self.top_level_fields().filter(|field| is_wanted(field.name)).map(|field| field.number).collect()
    }

    fn is_original(&self, value: Option<&[u8]>, path: &str) -> Option<bool> {
        self.matches(self.original.as_ref()?, value, path)
    }

    fn matches(&self, state: &Original, value: Option<&[u8]>, path: &str) -> Option<bool> {
        let top_level = fields::by_name(self.tracked.message?, path.split('.').next()?)?;
        state.has_field_of(value?, top_level.number)
    }
}
