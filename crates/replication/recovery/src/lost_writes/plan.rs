//! Lists lost writes in the order of their merge: revocations first, so that nothing comes back to somebody who had lost access to it.

use super::histories::{Change, Histories};
use super::revocations;
use crate::Host;
use crate::Past;
use crate::RestoreError;
use crate::messages::{Inheritance, NoteMergedRows};
use crate::restore::guard_comparison::{ALIASES, is_in_policies};
use crate::tracked_tables::{Meaning, TRACKED, Tracked};
use acmpca::merge::LostAuthority;
use kms::SavedKey;
use operation::{ApiCall, Terms};
use state_machine::{AccountId, Replica as _, Table, View, shredding};
use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The lost writes of one source.
#[derive(Default)]
pub struct Plan {
    pub(super) items: Vec<Item>,
    pub(super) notes: NoteMergedRows,
}

/// One lost write.
pub(crate) struct Item {
    pub(super) account: AccountId,
    pub(super) name: String,
    pub(super) step: Step,
}

/// What brings it back.
pub(super) enum Step {
    /// A call, if the row is still as it was seen.
    Revoke(ApiCall, Change),
    /// The operator has to reapply it, for this reason.
    RevokeByHand(&'static str),
    /// A key that the cluster lacks.
    Key(Box<SavedKey>),
    /// A key that the cluster has, but without some of its material.
    Material(Box<SavedKey>),
    /// Each history has imported other material into a key that can use only one.
    Conflict,
    /// The cluster is about to delete a key whose owner has taken that back.
    CancelDeletion,
    /// Key material that the cluster has deleted, or will delete. Only `restore --key` keeps it. With the reason.
    MaterialAtRisk(&'static str),
    Authority(Box<LostAuthority>),
    /// With the time of the fork.
    Secret(Change, Option<u64>),
    Parameter(Change),
    /// Something that no merge brings back. With what happened to it.
    Other(&'static str, Table),
}

/// Compares a state with the cluster's. `only_keys` limits the plan to keys and CAs, for when a later state of the
/// same history covers everything else.
pub async fn plan(host: Arc<dyn Host>, past: Arc<Past>, only_keys: bool) -> Result<Plan, RestoreError> {
    // A read barrier, so that the local view below is current.
    drop(host.replica().read().await?);
    let compared = tokio::task::spawn_blocking(move || {
        let past = past.local();
        let present = host.replica().local();
        compare(&Histories::new(&*past, &*present), only_keys)
    });
    compared.await.map_err(|_| RestoreError::Panicked)
}

/// What a backup has that the cluster lacks.
pub async fn examine(host: Arc<dyn Host>, past: Arc<Past>) -> Result<Inheritance, RestoreError> {
    let items = plan(host, past, false).await?.items;
    let has_keys = items.iter().any(|item| {
        matches!(
            item.step,
            Step::Key(_)
                | Step::Material(_)
                | Step::CancelDeletion
                | Step::Conflict
                | Step::MaterialAtRisk(_)
                | Step::Authority(_)
                | Step::Other(_, Table::AcmKeys)
        )
    });
    Ok(match (has_keys, items.is_empty()) {
        (true, _) => Inheritance::Keys,
        (false, false) => Inheritance::OtherChanges,
        (false, true) => Inheritance::Settled,
    })
}

fn compare(histories: &Histories<'_>, only_keys: bool) -> Plan {
    if histories.is_ancestor() {
        return Plan::default();
    }

    let deleted = deleted_keys(histories.present);
    let mut items = key_items(histories, &deleted);
    for lost in acmpca::merge::lost(histories.past, histories.present) {
        if !deleted.contains(&lost.key_id) {
            let name = lost.lost.authority_id.clone();
            items.push(Item { account: lost.account.clone(), name, step: Step::Authority(Box::new(lost)) });
        }
    }

    let tables = TRACKED.iter().filter(|_| !only_keys && !histories.is_settled());
    let changes: Vec<_> = tables.flat_map(|table| std::iter::repeat(table).zip(histories.changes(table))).collect();
    let notes = histories.notes(changes.iter().map(|(_, change)| change));

    // If a policy has a condition on aliases, moving an alias may have revoked access.
    let policies_use_aliases = LazyCell::new(|| is_in_policies(histories.past, ALIASES));
    for (table, change) in changes {
        if table.table == Table::KmsAliases && moves_alias(histories, &change) && *policies_use_aliases {
            items.push(Item {
                account: change.account,
                name: change.name,
                step: Step::RevokeByHand("policies depend on the aliases of keys"),
            });
            continue;
        }
        items.extend(revocations_in(histories, table, &change));
        if table.table == Table::Secrets {
            items.extend(destructions_in(histories, &change));
        }
        items.extend(remaining_item(histories, table, change));
    }

    // Revocations first. The sort is stable, so keys stay ahead of the secrets and parameters that need them.
    items.sort_by_key(|item| !matches!(item.step, Step::Revoke(..) | Step::RevokeByHand(_)));
    Plan { items, notes }
}

/// True if a key that the cluster has gains or loses the alias.
fn moves_alias(histories: &Histories<'_>, change: &Change) -> bool {
    let [lost, own] =
        [histories.past, histories.present].map(|view| kms::saved_key(view, &change.account, &change.name));
    let is_same = lost.as_ref().map(SavedKey::key_id) == own.as_ref().map(SavedKey::key_id);
    !is_same && (own.is_some() || !comes_with_key(histories, change))
}

/// The ids of the keys that somebody has deleted on purpose.
fn deleted_keys(view: &dyn View) -> BTreeSet<String> {
    let (deleted, _) = shredding::deleted(view, &[], usize::MAX);
    let whole = deleted.iter().filter(|key| !key.is_material);
    whole.filter_map(|key| Some(key.arn.rsplit_once(":key/")?.1.to_owned())).collect()
}

/// The steps for KMS keys and their material. `deleted` has the ids of keys that were deleted on purpose.
fn key_items(histories: &Histories<'_>, deleted: &BTreeSet<String>) -> Vec<Item> {
    let mut items = Vec::new();
    for (account, name) in kms::all_keys(histories.past) {
        let mut saved = kms::saved_key(histories.past, &account, &name).expect("it is listed");
        if !saved.is_missing_in(histories.present) {
            // The cluster has the key, but may lack some of its material.
            let only_cluster_changed = histories.has_changed(&saved.row()) && !histories.has_lost_change(&saved.row());
            if !only_cluster_changed && !saved.lost_imports(histories.past, histories.present).materials.is_empty() {
                let step = Step::MaterialAtRisk(
                    "the lost writes have imported material that the cluster lacks, or lets expire",
                );
                items.push(Item { account: account.clone(), name: name.clone(), step });
            }
            if !saved.lost_material(histories.past, histories.present).materials.is_empty() {
                let step = if saved.takes_more_material(histories.present) {
                    Step::Material(Box::new(saved))
                } else {
                    Step::Conflict
                };
                items.push(Item { account, name, step });
            }
        } else if !deleted.contains(&name) {
            // The key is lost. It returns with those aliases that the cluster neither has nor has changed.
            saved.for_merge(false, |alias| !histories.has_changed(alias) && histories.present.get(alias).is_none());
            items.push(Item { account, name, step: Step::Key(Box::new(saved)) });
        } else if !saved.is_pending_deletion() && histories.has_lost_change(&saved.row()) {
            // The cluster may have carried out a deletion that the lost writes had cancelled.
            items.push(Item { account, name, step: Step::MaterialAtRisk("the cluster has deleted it") });
        }
    }
    items
}

fn revocations_in(histories: &Histories<'_>, table: &Tracked, change: &Change) -> Vec<Item> {
    let item = |name, step| Item { account: change.account.clone(), name, step };
    let resource_name = format!("{} {}", table.noun, change.name);
    let mut items = Vec::new();
    match (&table.meaning, &change.present) {
        (Meaning::Permissions(list), Some(present)) => {
            let mut own = list(histories.present, &change.account, &(change.row.clone(), present.clone()));
            // A deletion is listed by itself, and not as a change of tags.
            own.retain(|permission| change.past.is_some() || !matches!(permission.terms, Terms::Opaque(_)));
            let lost =
                change.past.clone().map(|value| list(histories.past, &change.account, &(change.row.clone(), value)));
            for revocation in revocations::between(&lost.unwrap_or_default(), &own) {
                let step = match revocation.call {
                    _ if change.is_contested => Step::RevokeByHand("the cluster may have a newer decision"),
                    Some(call) => Step::Revoke(call, change.clone()),
                    None => Step::RevokeByHand("the lost writes changed or removed it"),
                };
                items.push(item(revocation.name, step));
            }
        }
        (Meaning::Access, Some(_)) => {
            items.push(item(resource_name, Step::RevokeByHand("the lost writes changed or removed it")))
        }
        (Meaning::Revocations, _) if change.past.is_some() => {
            items.push(item(resource_name, Step::RevokeByHand("it is in the lost writes")))
        }
        _ => {}
    }
    items
}

/// The versions of a secret that only the lost writes have destroyed. These do not count as revocations, which would
/// hold back the new value that has to replace such a version first.
fn destructions_in(histories: &Histories<'_>, change: &Change) -> Vec<Item> {
    let versions = secretsmanager::lost_destructions(histories.past, histories.present, &change.account, &change.name);
    let item = |version_id: String| Item {
        account: change.account.clone(),
        name: format!("version {version_id} of secret {}", change.name),
        step: Step::Other("it was destroyed", Table::Secrets),
    };
    versions.into_iter().map(item).collect()
}

/// The part of a change that is neither a revocation nor key material.
fn remaining_item(histories: &Histories<'_>, table: &Tracked, change: Change) -> Option<Item> {
    use kms::row_permissions::{is_pending_deletion, is_pending_import};
    let account = change.account.clone();
    let happened = match (table.table, &change.past, &change.present) {
        (Table::Secrets, Some(_), _) => {
            return Some(Item {
                account,
                name: change.name.clone(),
                step: Step::Secret(change, histories.forked_at()),
            });
        }
        (Table::SsmParameters, Some(_), _) => {
            return Some(Item { account, name: change.name.clone(), step: Step::Parameter(change) });
        }
        (Table::KmsKeys, Some(past), Some(present)) if is_pending_deletion(past) != is_pending_deletion(present) => {
            match (is_pending_deletion(past), change.is_contested) {
                (true, _) => "its deletion was scheduled",
                (false, true) => {
                    return Some(Item {
                        account,
                        name: change.name,
                        step: Step::MaterialAtRisk("only the cluster waits for its deletion"),
                    });
                }
                (false, false) => return Some(Item { account, name: change.name, step: Step::CancelDeletion }),
            }
        }
        (Table::KmsKeys, Some(past), Some(present)) if is_pending_import(past) && !is_pending_import(present) => {
            "its imported material was deleted"
        }
        (Table::Secrets | Table::SsmParameters | Table::IamUsers | Table::IamRoles, None, _)
            if histories.has_lost_change(&change.row) =>
        {
            "it was deleted"
        }
        // Skip contested rows, except for keys of ACM that the lost history has. Without a known fork every difference
        // is contested, so the list would have everything that the cluster has done since.
        (other, ..) if change.is_contested && (other != Table::AcmKeys || change.past.is_none()) => return None,
        // The steps for keys, CAs and revocations cover these.
        (Table::KmsKeys | Table::Authorities, Some(_), _) | (Table::KmsGrants | Table::IamCredentials, None, _) => {
            return None;
        }
        (Table::KmsGrants | Table::KmsAliases, Some(_), None) if comes_with_key(histories, &change) => return None,
        (_, Some(_), None) if !matches!(table.meaning, Meaning::Revocations) => "it was created",
        (_, None, _) if !matches!(table.meaning, Meaning::Access | Meaning::Revocations) => "it was deleted",
        (Table::KmsAliases | Table::AcmKeys, ..) => "it was changed",
        _ => return None,
    };
    Some(Item { account, name: format!("{} {}", table.noun, change.name), step: Step::Other(happened, table.table) })
}

/// True for a grant or an alias of a key that the cluster lacks.
fn comes_with_key(histories: &Histories<'_>, change: &Change) -> bool {
    let name = change.name.split(' ').next().unwrap_or_default();
    kms::is_lost(histories.past, histories.present, &change.account, name)
}
