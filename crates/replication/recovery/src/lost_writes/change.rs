//! One row in both histories, and the fields that the lost writes have changed in it.

use super::principals::LapsedPrincipals;
use crate::fields::{self, Fields};
use crate::originals::Original;
use crate::tracked_tables::Tracked;
use state_machine::{AccountId, Table};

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
        self.follows_merge || self.is_original(self.past.as_deref(), path) != Some(true)
    }

    /// False if the lost writes are known to have changed only harmless fields.
    pub(super) fn may_have_lost_any(&self) -> bool {
        let Some(message) = self.tracked.message else { return true };
        let mut own_fields = fields::SCHEMA.iter().filter(|field| field.message == message);
        own_fields.any(|field| !self.tracked.is_harmless(field.name) && self.may_have_lost(field.name))
    }

    /// Whether the cluster has left a field as it was. `None` if that is unknown.
    pub(super) fn has_cluster_kept(&self, path: &str) -> Option<bool> {
        self.is_original(self.present.as_deref(), path)
    }

    /// True if the row is known not to have existed at the fork.
    pub(super) fn is_new(&self) -> bool {
        self.original.as_ref().is_some_and(|original| !original.existed())
    }

    fn is_original(&self, value: Option<&[u8]>, path: &str) -> Option<bool> {
        let top_level = fields::by_name(self.tracked.message?, path.split('.').next()?)?;
        self.original.as_ref()?.has_field_of(value?, top_level.number)
    }
}
