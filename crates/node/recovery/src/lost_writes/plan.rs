//! Lists the steps of a merge in their order: revocations first, so that nothing comes back to somebody who had lost
//! access to it. A lost write without a step is left to `remainder`.

use super::change::{Change, REVOCABLE};
use super::histories::Histories;
use super::position::Position;
use super::principals::LapsedPrincipals;
use super::remainder::{self, Reported};
use super::values::{self, LostValue};
use super::{accounts, nodes, revocations, sessions};
use crate::messages::{Inheritance, NoteMergedRows};
use crate::restore::guard_comparison::{ALIASES, is_in_policies};
use crate::tracked_tables::Meaning;
use crate::{Host, Past, RestoreError};
use acmpca::merge::LostAuthority;
use kms::SavedKey;
use operation::{ApiCall, Terms};
use state_machine::{AccountId, Key, Overlay, Replica as _, Table, View, Writes, shredding};
use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The lost writes of one source.
pub struct Plan {
    pub(super) sides: Sides,
    pub(super) steps: Steps,
}

#[derive(Default)]
pub(super) struct Steps {
    pub(super) items: Vec<Item>,
    pub(super) changes: Vec<Change>,
    pub(super) notes: NoteMergedRows,
}

/// A source and the running cluster.
#[derive(Clone)]
pub(super) struct Sides {
    host: Arc<dyn Host>,
    past: Arc<Past>,
    only_keys: bool,
}

/// One lost write.
pub(super) struct Item {
    /// `None` if it concerns the whole cluster.
    pub(super) account: Option<AccountId>,
    pub(super) name: String,
    pub(super) row: Vec<u8>,
    pub(super) step: Step,
}

/// What brings it back.
pub(super) enum Step {
    /// A call, if the row is still as it was seen.
    Revoke(ApiCall, Box<Change>),
    /// The operator has to reapply it, for this reason.
    RevokeByHand(String),
    Key(Box<LostKey>),
    /// A key that the cluster has, but without some of its material.
    Material(Box<SavedKey>),
    /// The cluster is about to delete a key whose owner has taken that back.
    CancelKeyDeletion,
    /// The same for a CA.
    CancelAuthorityDeletion,
    /// Key material that only the operator can save, and how.
    KeyByHand(String),
    /// A CA or its certificates, and a principal who could escape its policy.
    Authority(Box<LostAuthority>, Option<String>),
    Secret(Box<LostValue>),
    Parameter(Box<LostValue>),
    /// Something that no merge brings back, and what happened to it.
    Other(String),
}

/// A key that the cluster lacks.
pub(super) struct LostKey {
    pub(super) saved: SavedKey,
    /// A principal who could escape its policy.
    pub(super) escaping: Option<String>,
    /// The principals of the cluster who get the key for their names, because only lost ones could manage it.
    pub(super) heirs: Option<String>,
}

/// Compares a state with the cluster's. `only_keys` limits the plan to keys and CAs, for when a later state of the
/// same history covers everything else.
pub async fn plan(host: Arc<dyn Host>, past: Arc<Past>, only_keys: bool) -> Result<Plan, RestoreError> {
    let sides = Sides { host, past, only_keys };
    let steps = sides.compare(move |histories| steps(histories, only_keys)).await?;
    Ok(Plan { sides, steps })
}

/// What a backup has that the cluster lacks.
pub async fn examine(host: Arc<dyn Host>, past: Arc<Past>) -> Result<Inheritance, RestoreError> {
    let Plan { sides, steps: Steps { mut items, .. } } = plan(host, past.clone(), false).await?;
    items.extend(sides.remainder(Reported::default()).await?);

    let has_keys = items.iter().any(|item| match item.step {
        Step::Key(..)
        | Step::Material(_)
        | Step::CancelKeyDeletion
        | Step::CancelAuthorityDeletion
        | Step::KeyByHand(_)
        | Step::Authority(..) => true,
        Step::Other(_) => Table::of_row(&item.row) == Some(Table::AcmKeys) && past.local().get(&item.row).is_some(),
        Step::Revoke(..) | Step::RevokeByHand(_) | Step::Secret(_) | Step::Parameter(_) => false,
    });
    Ok(match (has_keys, items.is_empty()) {
        (true, _) => Inheritance::Keys,
        (false, false) => Inheritance::OtherChanges,
        (false, true) => Inheritance::Settled,
    })
}

/// Rejects the restore of a lost key that nobody could manage afterwards. Only a merge can give it to other principals.
pub(crate) fn check_manageable(host: &dyn Host, past: &Past, key: &SavedKey) -> Result<(), RestoreError> {
    let lost = past.local();
    let present = host.replica().local();
    let histories = Histories::new(&*lost, Position::of(past, &*present), &*present);
    if histories.is_ancestor() || deleted_keys(&*present).contains(key.key_id()) {
        return Ok(());
    }

    let record = lost.get(&key.row()).expect("the source has the key");
    let managers = LapsedPrincipals::find(&histories).sole_managers(&*lost, &key.row(), &record);
    managers.map_or(Ok(()), |managers| Err(RestoreError::UnmanageableKey { managers }))
}

impl Sides {
    /// The lost changes that the cluster lacks now.
    pub(super) async fn remainder(&self, reported: Reported) -> Result<Vec<Item>, RestoreError> {
        if self.only_keys {
            return Ok(Vec::new());
        }
        self.compare(move |histories| remainder::find(histories, &reported)).await
    }

    async fn compare<T: Send + 'static>(
        &self,
        compare: impl FnOnce(&Histories<'_>) -> T + Send + 'static,
    ) -> Result<T, RestoreError> {
        let Self { host, past, .. } = self.clone();
        // A read barrier, so that the local view below is current.
        drop(host.replica().read().await?);
        let compared = tokio::task::spawn_blocking(move || {
            let lost = past.local();
            let present = host.replica().local();
            compare(&Histories::new(&*lost, Position::of(&past, &*present), &*present))
        });
        compared.await.map_err(|_| RestoreError::Panicked)
    }
}

impl Item {
    pub(super) fn of(change: &Change, name: String, step: Step) -> Self {
        Self { account: change.account.clone(), name, row: change.row.clone(), step }
    }
}

fn steps(histories: &Histories<'_>, only_keys: bool) -> Steps {
    if histories.is_ancestor() {
        return Steps::default();
    }

    let principals = LapsedPrincipals::find(histories);
    let deleted = deleted_keys(histories.present);
    let mut items = key_items(histories, &principals, &deleted);
    items.extend(authority_items(histories, &principals, &deleted));
    if only_keys || histories.is_settled() {
        return Steps { items, ..Steps::default() };
    }

    items.extend(nodes::lost_changes(histories));
    let changes: Vec<Change> = histories.changes().filter(|change| !values::follows_primary(change)).collect();
    // If a policy has a condition on aliases, moving an alias may have revoked access.
    let policies_use_aliases = LazyCell::new(|| is_in_policies(histories.past, ALIASES));
    for change in &changes {
        if change.table == Table::KmsAliases && moves_alias(histories, change) && *policies_use_aliases {
            let step = Step::RevokeByHand("policies depend on the aliases of keys".to_owned());
            items.push(Item::of(change, change.name.clone(), step));
        }
        items.extend(revocations_in(histories, &principals, change));
        if change.table == Table::Secrets {
            items.extend(destructions_in(histories, change));
        }
        let step = cancelled_deletion(change).or_else(|| values::step(histories, &principals, change));
        items.extend(step.map(|step| Item::of(change, change.name.clone(), step)));
    }

    // Revocations first. The sort is stable, so keys stay ahead of the secrets and parameters that need them.
    items.sort_by_key(|item| !matches!(item.step, Step::Revoke(..) | Step::RevokeByHand(_)));
    Steps { items, notes: histories.notes(&changes), changes }
}

/// True if a key that the cluster has gains or loses the alias.
fn moves_alias(histories: &Histories<'_>, change: &Change) -> bool {
    let [lost, own] = change.fields().map(|alias| alias.text("target_key_id"));
    let comes_with_key = own.is_empty() && kms::is_lost(histories.past, histories.present, change.owner(), &lost);
    lost != own && !comes_with_key
}

/// The ids of the keys that somebody has deleted on purpose.
fn deleted_keys(view: &dyn View) -> BTreeSet<String> {
    let (deleted, _) = shredding::deleted(view, &[], usize::MAX);
    let whole = deleted.iter().filter(|key| !key.is_material);
    whole.filter_map(|key| Some(key.arn.rsplit_once(":key/")?.1.to_owned())).collect()
}

/// The steps for KMS keys and their material. `deleted` has the ids of keys that were deleted on purpose.
fn key_items(histories: &Histories<'_>, principals: &LapsedPrincipals, deleted: &BTreeSet<String>) -> Vec<Item> {
    let Histories { past, present, .. } = *histories;
    let mut items = Vec::new();
    for (account, name) in kms::all_keys(past) {
        let saved = kms::saved_key(past, &account, &name).expect("it is listed");
        let row = saved.row();
        let mut add =
            |step| items.push(Item { account: Some(account.clone()), name: name.clone(), row: row.clone(), step });

        if !saved.is_missing_in(present) {
            // The cluster has the key, but may lack some of its material.
            let only_cluster_changed = histories.has_changed(&row) && !histories.has_lost_change(&row);
            if !only_cluster_changed && !saved.lost_imports(past, present).materials.is_empty() {
                add(at_risk("the lost writes have imported material that the cluster lacks, or lets expire", &name));
            }
            if !saved.lost_material(past, present).materials.is_empty() {
                add(match saved.takes_more_material(present) {
                    true => Step::Material(Box::new(saved)),
                    false => Step::KeyByHand(RestoreError::ConflictingMaterial.to_string()),
                });
            }
        } else if !deleted.contains(&name) {
            add(lost_key(histories, principals, &account, saved));
        } else if !saved.is_pending_deletion() && histories.has_lost_change(&row) {
            // The cluster may have carried out a deletion that the lost writes had cancelled.
            add(at_risk("the cluster has deleted it", &name));
        }
    }
    items
}

fn lost_key(
    histories: &Histories<'_>,
    principals: &LapsedPrincipals,
    account: &AccountId,
    mut saved: SavedKey,
) -> Step {
    let Histories { past, present, .. } = *histories;
    let row = saved.row();
    let mut record = past.get(&row).expect("the lost writes have the key");

    let heirs = principals.sole_managers(past, &row, &record);
    if heirs.is_some() {
        record = principals.with_present_ids(&record);
        if let Some(missing) = principals.sole_managers(past, &row, &record) {
            return Step::KeyByHand(format!(
                "only the lost {missing} can manage it. Create that, and merge with --trust-names"
            ));
        }
        let mut writes = Writes::new();
        writes.put(row.clone(), record.clone());
        let mut renamed = Overlay::new(past);
        renamed.push(writes);
        saved = kms::saved_key(&renamed, account, saved.key_id()).expect("only its policy has changed");
    }

    // It returns with those aliases that the cluster neither has nor has changed.
    saved.for_merge(false, |alias| !histories.has_changed(alias) && present.get(alias).is_none());
    Step::Key(Box::new(LostKey { saved, escaping: principals.escaping(past, &row, &record), heirs }))
}

fn authority_items(histories: &Histories<'_>, principals: &LapsedPrincipals, deleted: &BTreeSet<String>) -> Vec<Item> {
    let Histories { past, present, .. } = *histories;
    let mut items = Vec::new();
    for lost in acmpca::merge::lost(past, present) {
        let name = lost.lost.authority_id.clone();
        let row: Vec<u8> = Key::of(Table::Authorities, &lost.account).text(&name).into();
        let account = Some(lost.account.clone());
        let step = if !deleted.contains(&lost.key_id) {
            Step::Authority(Box::new(lost), principals.escaping(past, &row, &past.get(&row).unwrap_or_default()))
        } else if histories.has_lost_change(&row) {
            at_risk("the cluster has deleted this CA with its key", &lost.key_id)
        } else {
            continue;
        };
        items.push(Item { account, name, row, step });
    }
    items
}

fn at_risk(reason: &str, key_id: &str) -> Step {
    Step::KeyByHand(format!("{reason}. `operator restore --key {key_id} --from` keeps it; then merge again"))
}

/// The step for a key or CA that only the cluster is about to delete.
fn cancelled_deletion(change: &Change) -> Option<Step> {
    let rows = [change.past.as_deref()?, change.present.as_deref()?];
    let (is_pending, [state, deadline], step, operation) = match change.table {
        Table::KmsKeys => {
            let is_pending = rows.map(kms::row_permissions::is_pending_deletion);
            (is_pending, ["state", "deletion_at"], Step::CancelKeyDeletion, "CancelKeyDeletion")
        }
        Table::Authorities => {
            let is_pending = change.fields().map(|authority| authority.number("deletion_due_at") != 0);
            (is_pending, ["status", "deletion_due_at"], Step::CancelAuthorityDeletion, "RestoreCertificateAuthority")
        }
        _ => return None,
    };
    if is_pending != [false, true] {
        return None;
    }
    if !change.contests(deadline) && !change.contests(state) {
        return Some(step);
    }
    let advice = format!("only the cluster waits for its deletion. {operation} keeps it");
    change.may_have_lost(deadline).then_some(Step::KeyByHand(advice))
}

fn revocations_in(histories: &Histories<'_>, principals: &LapsedPrincipals, change: &Change) -> Vec<Item> {
    if change.table == Table::IamAccounts {
        return accounts::lost_revocations(change);
    }
    if change.table == Table::IamRevocations {
        return Vec::from_iter(sessions::lost_revocation(histories, change));
    }
    let differences = change.differences(principals);
    if change.past.is_some() && change.present.is_some() && differences.is_empty() {
        return Vec::new();
    }
    let is_contested = match change.past {
        Some(_) => differences.iter().any(|path| REVOCABLE.contains(&path.as_str()) && change.contests(path)),
        None => change.is_contested,
    };

    let by_hand = |reason: &str| Step::RevokeByHand(reason.to_owned());
    let whole_row = |reason| vec![Item::of(change, change.title(), by_hand(reason))];
    let list = match change.tracked.meaning {
        Meaning::Permissions(list) if change.present.is_some() => list,
        Meaning::Access if change.present.is_some() => return whole_row("the lost writes changed or removed it"),
        Meaning::Revocations if change.past.is_some() => return whole_row("it is in the lost writes"),
        _ => return Vec::new(),
    };

    let permissions = |view: &dyn View, value: &Option<Vec<u8>>| match value {
        Some(value) => list(view, change.owner(), &(change.row.clone(), principals.with_present_ids(value))),
        None => Vec::new(),
    };
    let lost = permissions(histories.past, &change.rebased());
    let mut own = permissions(histories.present, &change.present);
    // A deletion is listed by itself, and not as a change of tags.
    own.retain(|permission| change.past.is_some() || !matches!(permission.terms, Terms::Opaque(_)));

    let obstacle =
        change.past.as_ref().and_then(|value| principals.obstacle_to_put(histories.past, &change.row, value));
    let items = revocations::between(&lost, &own).into_iter().map(|revocation| {
        let step = match (revocation.call, &obstacle) {
            _ if is_contested => by_hand("the cluster may have a newer decision"),
            (Some(call), Some(obstacle)) if call.action.contains(":Put") => by_hand(obstacle),
            (Some(call), _) => Step::Revoke(call, Box::new(change.clone())),
            (None, _) => by_hand("the lost writes changed or removed it"),
        };
        Item::of(change, revocation.name, step)
    });

    // Policies can depend on these fields, which their services do not list as permissions.
    let attributes = differences.iter().filter(|path| {
        let is_attribute =
            matches!((change.table, path.as_str()), (Table::IamUsers, "path") | (Table::Authorities, "tags"));
        is_attribute && change.past.is_some()
    });
    let attributes = attributes
        .map(|path| Item::of(change, format!("{path} of {}", change.title()), by_hand("policies can depend on it")));
    items.chain(attributes).collect()
}

/// The versions of a secret that only the lost writes have destroyed. These do not count as revocations, which would
/// hold back the new value that has to replace such a version first.
fn destructions_in(histories: &Histories<'_>, change: &Change) -> Vec<Item> {
    let versions = secretsmanager::lost_destructions(histories.past, histories.present, change.owner(), &change.name);
    let item = |version_id: String| {
        let name = format!("version {version_id} of secret {}", change.name);
        Item::of(change, name, Step::Other("it was destroyed in the lost writes".to_owned()))
    };
    versions.into_iter().map(item).collect()
}
