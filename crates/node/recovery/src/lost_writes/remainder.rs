//! The comparison after a merge. It names every lost change that the cluster still lacks, whatever the plan has foreseen.
//!
//! A difference is left out only if `tracked_tables` declares its field harmless, or a rule here finds both sides equivalent.

use super::change::{Change, REVOCABLE};
use super::histories::Histories;
use super::plan::{Item, Step};
use super::principals::LapsedPrincipals;
use super::{accounts, labels, nodes, values};
use crate::fields::Fields;
use crate::tracked_tables::{self, Meaning};
use access::quota::Quota;
use state_machine::account::AccountState;
use state_machine::{Key, Table, View, scan_lazily};
use std::collections::BTreeSet;

/// `KEY_STATE_ENABLED` of `kms.proto`.
const KEY_ENABLED: u64 = 1;

/// The rows for which the report has a line already.
#[derive(Default)]
pub(super) struct Reported {
    /// Their steps have not been taken.
    pub(super) open: BTreeSet<Vec<u8>>,
    /// A dry run would have changed them by a call, so their policies and states afterwards are unknown.
    pub(super) would_change: BTreeSet<Vec<u8>>,
}

struct Remainder<'a> {
    histories: &'a Histories<'a>,
    principals: LapsedPrincipals,
    reported: &'a Reported,
}

pub(super) fn find(histories: &Histories<'_>, reported: &Reported) -> Vec<Item> {
    if histories.is_settled() {
        return Vec::new();
    }

    let remainder = Remainder { histories, principals: LapsedPrincipals::find(histories), reported };
    let mut items = remainder.principals.stale_references(histories);
    for change in histories.changes().filter(|change| !remainder.is_covered(change)) {
        let Some(detail) = remainder.describe(&change) else { continue };
        let step = if has_key_at_risk(&change) { Step::KeyByHand(detail) } else { Step::Other(detail) };
        items.push(Item::of(&change, title(&change), step));
    }
    items
}

impl Remainder<'_> {
    /// True if the row needs no line of its own.
    fn is_covered(&self, change: &Change) -> bool {
        let Histories { past, present, .. } = *self.histories;
        let [lost, own] = change.fields();
        let is_open = self.reported.open.contains(&change.row);
        let lacks_key = || [past, present].iter().any(|view| view.get(&key_row(change)).is_none());

        match (change.table, change.past.is_some(), change.present.is_some()) {
            (_, true, false) if is_open => true,
            (Table::KmsGrants | Table::IamCredentials, false, _) if is_open => true,
            (_, false, _) if is_open && matches!(change.tracked.meaning, Meaning::Access) => true,
            // `sessions` names those that are left.
            (Table::IamRevocations, ..) => true,
            // Nothing deletes these, so the cluster has created them.
            (Table::AuditTrails | Table::TrailKeys, false, _) => true,

            // A merge disables a deleted access key.
            (Table::IamCredentials, false, _) => {
                self.histories.has_changed(&change.row) && !permits_anything(present, change)
            }
            // The line of a key stands for its parts.
            (Table::KmsGrants | Table::KmsMaterial, ..) if lacks_key() => true,
            (Table::KmsAliases, true, false) => {
                let target = row_of_key(change, &lost.text("target_key_id"));
                present.get(&target).is_none() && self.reported.open.contains(&target)
            }
            (Table::KmsMaterial, true, _) => {
                let is_other_material = lost.bytes("material_id") != own.bytes("material_id");
                let is_merged = forked_material(present, change, material_version(change))
                    .any(|material| material.bytes("material_id") == lost.bytes("material_id"));
                is_other_material && (is_merged || self.reported.open.contains(&key_row(change)))
            }
            // The row of material that was ever in use is never deleted, so the cluster has added it.
            (Table::KmsMaterial, false, _) => {
                material_version(change) <= read(present, &key_row(change)).number("material_version")
            }
            // Each side has created a service's default key. Both decrypt, and nobody can move the alias.
            (Table::KmsAliases, true, true) => change.name.starts_with("alias/aws/"),
            // A client orders again. The certificate of an order has its own row.
            (Table::AcmeRecords, ..) => [lost, own].iter().any(|record| !record.bytes("order.order_id").is_empty()),
            (Table::Secrets, ..) => values::follows_primary(change),
            _ => false,
        }
    }

    /// What is left of a change. `None` if nothing is.
    fn describe(&self, change: &Change) -> Option<String> {
        let is_known = change.original.is_some();
        let text = match (&change.past, &change.present) {
            (Some(_), Some(_)) => return self.describe_fields(change),
            (None, _) if is_known => "it was deleted in the lost writes",
            (None, _) => "it was deleted in the lost writes, or the cluster has created it since",
            _ if change.table == Table::IamAccounts => {
                "it was created in the lost writes. `lockstep operator credential create --account` creates it again"
            }
            _ if change.is_new() => "it was created in the lost writes",
            _ if !is_known => "it was created in the lost writes, or the cluster has deleted it since",
            _ if change.may_have_lost_any() => "it was changed in the lost writes, and the cluster has deleted it",
            _ => return None,
        };
        Some(text.to_owned())
    }

    fn describe_fields(&self, change: &Change) -> Option<String> {
        let [lost, own] = change.fields();
        let mut paths = change.differences(&self.principals);
        paths.retain(|path| !self.is_equivalent(change, path, &lost, &own));

        let mut differences: Vec<String> = paths.iter().map(|path| explain(change.table, path, &lost)).collect();
        differences.extend(labels::lost(self.histories, change).iter().map(|label| format!("label {label}")));
        if differences.is_empty() {
            return None;
        }
        let cause =
            if change.is_contested { "it differs from the lost writes" } else { "it was changed in the lost writes" };
        Some(format!("{cause}: {}", differences.join(", ")))
    }

    /// True if a field differs only because the lost write was repeated, by the merge or by the operator.
    fn is_equivalent(&self, change: &Change, path: &str, lost: &Fields, own: &Fields) -> bool {
        let has_caught_up = own.number(path) >= lost.number(path);
        let is_renewed = change.is_new() || change.has_cluster_kept(path) == Some(false);
        let would_change = self.reported.would_change.contains(&change.row);
        let is_of_deletion = path.starts_with("deletion_") || path == "former_status";
        match (change.table, path) {
            _ if would_change && REVOCABLE.contains(&path) => true,
            (Table::KmsKeys | Table::Authorities, _) if would_change && is_of_deletion && lost.number(path) == 0 => {
                true
            }
            // It has a line among the revocations.
            (Table::IamAccounts, "state") => accounts::is_suspension_lost(change),
            // What is created again gets another id. `principals` names the resources that have the lost one.
            (_, "id") => is_renewed,
            // A deletion that is scheduled again comes later.
            (_, "deletion_at" | "deletion_due_at") => lost.number(path) != 0 && has_caught_up,
            (Table::KmsKeys, "material_version") => {
                let is_merged = forked_material(self.histories.present, change, lost.number(path)).next().is_some();
                has_caught_up || is_merged || self.reported.open.contains(&change.row)
            }
            // One key can be named by its id or by its ARN.
            (Table::SsmParameters, "newest.key_id") => {
                lost.text(path).rsplit(":key/").next() == own.text(path).rsplit(":key/").next()
            }
            // Material is sealed again under the cluster's keyring. Deleted material has no bytes.
            (Table::KmsMaterial, "sealed") => lost.bytes(path).is_empty() == own.bytes(path).is_empty(),
            (Table::Settings, "newest_epoch") | (Table::KmsKeyStores, "revision") => has_caught_up,
            // Without an original, the nodes tell: a rotation gives each of them a new key.
            (Table::Settings, "ca_certificate") => {
                is_renewed || (change.original.is_none() && nodes::have_same_keys(self.histories))
            }
            (Table::AuditTrails, "public_key" | "replaced") => {
                is_renewed || own.messages("replaced").count() >= lost.messages("replaced").count()
            }
            (Table::Trails, "started_at" | "stopped_at") => is_renewed && is_logging(lost) == is_logging(own),
            _ => false,
        }
    }
}

/// A field for people. Most values are not shown, because any field may hold a secret.
fn explain(table: Table, path: &str, lost: &Fields) -> String {
    match (table, path) {
        (Table::KmsAliases, "target_key_id") => format!("it named key {}", lost.text(path)),
        (_, "deletion_at" | "deletion_due_at") => match lost.number(path) {
            0 => "it was not to be deleted".to_owned(),
            due_at => format!("its deletion was scheduled for {}", crate::time(due_at)),
        },
        (Table::KmsMaterial, "sealed") if lost.bytes(path).is_empty() => "its imported material was deleted".to_owned(),
        (Table::KmsMaterial, "sealed") => "its material was imported".to_owned(),
        (Table::Settings, "newest_epoch") => "run `lockstep operator rotate-keyring`".to_owned(),
        (Table::Settings, "ca_certificate") => "its CA (`lockstep operator rotate-ca`)".to_owned(),
        (Table::KmsKeys, "state") if lost.number(path) == KEY_ENABLED => "it was enabled".to_owned(),
        (Table::IamAccounts, "state") => {
            let state = i32::try_from(lost.number(path)).ok().and_then(|number| AccountState::try_from(number).ok());
            state.map_or_else(|| path.to_owned(), |state| format!("it was {state}"))
        }
        (Table::Secrets, "suffix") => "ARN".to_owned(),
        _ => path.trim_start_matches("newest.").trim_end_matches(".empty").replace(['.', '_'], " "),
    }
}

fn title(change: &Change) -> String {
    // These rows are stored by their ids.
    if matches!(change.table, Table::Stacks | Table::Shares | Table::TrustResources | Table::KmsKeyStores) {
        let [lost, own] = change.fields().map(|record| record.text("name"));
        return format!("{} ({})", change.title(), if lost.is_empty() { own } else { lost });
    }

    let is_limit = change.table == Table::QuotaLimits && change.account.is_some();
    let quota = is_limit.then(|| tracked_tables::split_account(&change.row).1.number()).flatten();
    match quota.and_then(|number| Quota::numbered(number.try_into().ok()?)) {
        Some(quota) => format!("quota {}", quota.name()),
        None => change.title(),
    }
}

/// True if the source has key material that the cluster lacks, or will delete earlier.
fn has_key_at_risk(change: &Change) -> bool {
    let [lost, own] = change.fields();
    let is_deleted_earlier = |path| own.number(path) != 0 && !(1..=own.number(path)).contains(&lost.number(path));
    match change.table {
        _ if change.past.is_none() => false,
        Table::KmsKeys => change.present.is_none() || is_deleted_earlier("deletion_at"),
        Table::IamAccounts => accounts::is_closing_only_here(change),
        Table::Authorities => change.present.is_none() || is_deleted_earlier("deletion_due_at"),
        _ => false,
    }
}

fn permits_anything(present: &dyn View, change: &Change) -> bool {
    let (Some(account), Some(value)) = (&change.account, &change.present) else { return false };
    !iam::row_permissions::of_credential(present, account, &(change.row.clone(), value.clone())).is_empty()
}

fn is_logging(trail: &Fields) -> bool {
    trail.number("started_at") > trail.number("stopped_at")
}

fn read(view: &dyn View, row: &[u8]) -> Fields {
    Fields::read(&tracked_tables::of_row(row).expect("the row is tracked"), &view.get(row).unwrap_or_default())
}

/// The id of the key in a row of keys, grants or material.
fn key_id(change: &Change) -> &str {
    change.name.split(' ').next().unwrap_or_default()
}

fn key_row(change: &Change) -> Vec<u8> {
    row_of_key(change, key_id(change))
}

fn row_of_key(change: &Change, key_id: &str) -> Vec<u8> {
    Key::of(Table::KmsKeys, change.owner()).text("key").text(key_id).into()
}

fn material_version(change: &Change) -> u64 {
    u64::from_be_bytes(*change.row.last_chunk().expect("a row of material ends with its version"))
}

/// The material that merges have added to a version of the key.
fn forked_material(present: &dyn View, change: &Change, version: u64) -> impl Iterator<Item = Fields> {
    let rows = Key::of(Table::KmsForkedMaterial, change.owner()).text(key_id(change)).number(version);
    let record = tracked_tables::record("material", "kms.MaterialRecord");
    scan_lazily(present, rows).map(move |(_, value)| Fields::read(&record, &value))
}
