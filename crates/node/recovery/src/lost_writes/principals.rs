//! Users and roles whose unique ids have "lapsed": the lost writes have them, and the cluster does not.
//!
//! A resource's policy names principals by these ids, and one that is created again gets another. So it would escape a
//! merged Deny. A merge moves a Deny to the new id where it can. It moves an Allow only on request: the name may be somebody else's now.

use super::histories::Histories;
use super::plan::{Item, Step};
use crate::fields::Fields;
use crate::tracked_tables::{self, Meaning};
use operation::Terms;
use serde_json::Value;
use state_machine::{Key, Table, View, scan_lazily};
use std::collections::{BTreeMap, BTreeSet};

/// The length of a unique id, such as `AIDACKCEVSQ6C2EXAMPLE`.
const ID_BYTES: usize = 21;

/// The tables whose rows a merge copies with the ids in them.
const COPIED_TABLES: [Table; 5] =
    [Table::KmsKeys, Table::KmsGrants, Table::Secrets, Table::SsmParameters, Table::Authorities];

/// By their ids.
pub(super) struct LapsedPrincipals(BTreeMap<Vec<u8>, Lapsed>);

struct Lapsed {
    id: String,
    /// Such as "user ann of account 111122223333".
    title: String,
    /// The id of the cluster's principal with this name.
    successor: Option<String>,
}

/// How often the policies of a row contain an id.
#[derive(Default)]
struct Mentions {
    all: usize,
    /// As the principal of an Allow.
    allowed: usize,
    /// As the principal of a Deny.
    denied: usize,
}

impl LapsedPrincipals {
    pub(super) fn find(histories: &Histories<'_>) -> Self {
        let mut lapsed = BTreeMap::new();
        let tables = [Table::IamUsers, Table::IamRoles].into_iter();
        for (row, value) in tables.flat_map(|table| scan_lazily(histories.past, Key::cluster(table))) {
            let tracked = tracked_tables::of_row(&row).expect("users and roles are tracked");
            let id = Fields::read(&tracked, &value).text("id");
            let successor = histories.present.get(&row).map(|own| Fields::read(&tracked, &own).text("id"));
            let has_lapsed = match &successor {
                Some(successor) => *successor != id,
                // Nobody is asked to create a principal again that only the cluster has deleted.
                None => !histories.original(&row).is_some_and(|original| original.is(Some(&value))),
            };
            if has_lapsed && let (Some(account), name) = tracked.parse(&row) {
                let title = format!("{} {name} of account {account}", tracked.noun);
                lapsed.insert(id.clone().into_bytes(), Lapsed { id, title, successor });
            }
        }
        Self(lapsed)
    }

    /// The lapsed ids in a value, with their offsets.
    fn occurrences<'a>(&'a self, value: &'a [u8]) -> impl Iterator<Item = (usize, &'a Lapsed)> {
        value.windows(ID_BYTES).enumerate().filter_map(|(offset, window)| Some((offset, self.0.get(window)?)))
    }

    /// A value with the ids of all successors, to compare it with one that the operator has written again.
    pub(super) fn with_present_ids(&self, value: &[u8]) -> Vec<u8> {
        let mut translated = value.to_vec();
        self.occurrences(value).for_each(|(offset, lapsed)| lapsed.replace(&mut translated, offset));
        translated
    }

    /// The value of a row, with the successors in its Deny statements.
    pub(super) fn with_moved_denies(&self, past: &dyn View, row: &[u8], value: &[u8]) -> Vec<u8> {
        let mut moved = value.to_vec();
        for (offset, lapsed) in self.occurrences(value) {
            // The policy must keep its text. So each occurrence is tried, to see whether it is the principal of a Deny.
            let mut candidate = moved.clone();
            lapsed.replace(&mut candidate, offset);
            if lapsed.mentions(past, row, &candidate).denied < lapsed.mentions(past, row, &moved).denied {
                moved = candidate;
            }
        }
        moved
    }

    /// A principal whom the policies of a row restrict by a lapsed id.
    pub(super) fn escaping(&self, past: &dyn View, row: &[u8], value: &[u8]) -> Option<String> {
        self.occurrences(value).find_map(|(_, lapsed)| {
            let mentions = lapsed.mentions(past, row, value);
            (mentions.all > mentions.allowed).then(|| lapsed.title.clone())
        })
    }

    /// The principals of a key's policy, if only lapsed ones are sure to be allowed to change it. Nobody could repair that.
    pub(super) fn sole_managers(&self, past: &dyn View, row: &[u8], value: &[u8]) -> Option<String> {
        let allowed = self.occurrences(value).filter(|(_, lapsed)| lapsed.mentions(past, row, value).allowed > 0);
        let titles: BTreeSet<&str> = allowed.map(|(_, lapsed)| lapsed.title.as_str()).collect();
        if titles.is_empty() {
            return None;
        }

        let is_present = |principal: &Value| self.occurrences(principal.to_string().as_bytes()).next().is_none();
        let has_manager = |statement: &Value| {
            let principals = statement["Principal"].get("AWS").map(one_or_many).unwrap_or_default();
            let is_unconditional_allow = statement["Effect"] == "Allow" && statement["Condition"].is_null();
            is_unconditional_allow
                && one_or_many(&statement["Action"]).iter().any(includes_put_key_policy)
                && principals.iter().any(is_present)
        };
        let policy: Value = serde_json::from_str(&policies(past, row, value).concat()).unwrap_or_default();
        (!one_or_many(&policy["Statement"]).iter().any(has_manager)).then(|| Vec::from_iter(titles).join(", "))
    }

    /// Why the policies of a row cannot be put by the names of their principals.
    pub(super) fn obstacle_to_put(&self, past: &dyn View, row: &[u8], value: &[u8]) -> Option<String> {
        self.occurrences(value).find_map(|(_, lapsed)| {
            let mentions = lapsed.mentions(past, row, value);
            let title = &lapsed.title;
            match lapsed.successor {
                None if mentions.all > 0 => Some(format!("it names {title}: create that first, and merge again")),
                Some(_) if mentions.all > mentions.denied => Some(format!("it names a previous {title}")),
                _ => None,
            }
        })
    }

    /// The resources that a merge has brought back with a lapsed id. Their rows can be equal in both histories.
    pub(super) fn stale_references(&self, histories: &Histories<'_>) -> Vec<Item> {
        let mut items = Vec::new();
        let tables = COPIED_TABLES.into_iter().filter(|_| !self.0.is_empty());
        for (row, value) in tables.flat_map(|table| scan_lazily(histories.present, Key::cluster(table))) {
            let Some(tracked) = tracked_tables::of_row(&row) else { continue };
            let named: BTreeMap<_, _> = self.occurrences(&value).map(|(_, lapsed)| (&lapsed.id, lapsed)).collect();
            if named.is_empty() || histories.original(&row).is_some_and(|original| original.existed()) {
                continue;
            }

            let (account, name) = tracked.parse(&row);
            for Lapsed { id, title, .. } in named.into_values() {
                let advice = format!(
                    "it names the lost {title} as {id}, and neither allows nor denies a new one. Once that exists, write \
                     the policy or grant again with its ARN"
                );
                let name = format!("{} {name}", tracked.noun);
                items.push(Item { account: account.clone(), name, row: row.clone(), step: Step::Other(advice) });
            }
        }
        items
    }
}

impl Lapsed {
    /// All ids have one length, so an encoded record stays valid.
    fn replace(&self, value: &mut [u8], offset: usize) {
        if let Some(successor) = &self.successor {
            value[offset..offset + ID_BYTES].copy_from_slice(successor.as_bytes());
        }
    }

    fn mentions(&self, past: &dyn View, row: &[u8], value: &[u8]) -> Mentions {
        let mut mentions = Mentions::default();
        for document in policies(past, row, value) {
            mentions.all += document.matches(&self.id).count();
            let document: Value = serde_json::from_str(&document).unwrap_or_default();
            for statement in one_or_many(&document["Statement"]) {
                let count = if statement["Effect"] == "Allow" { &mut mentions.allowed } else { &mut mentions.denied };
                *count += statement["Principal"].to_string().matches(&self.id).count();
            }
        }
        mentions
    }
}

fn includes_put_key_policy(action: &Value) -> bool {
    const ACTION: &str = "kms:putkeypolicy";
    let pattern = action.as_str().unwrap_or_default().to_lowercase();
    pattern == ACTION || pattern.strip_suffix('*').is_some_and(|prefix| ACTION.starts_with(prefix))
}

fn one_or_many(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

fn policies(view: &dyn View, row: &[u8], value: &[u8]) -> Vec<String> {
    let meaning = tracked_tables::of_row(row).map(|tracked| tracked.meaning);
    let (account, _) = tracked_tables::split_account(row);
    let (Some(Meaning::Permissions(list)), Some(account)) = (meaning, account) else { return Vec::new() };
    let permissions = list(view, &account, &(row.to_vec(), value.to_vec())).into_iter();
    let documents = permissions.flat_map(|permission| match permission.terms {
        Terms::Policies(documents) => documents,
        Terms::Access | Terms::Limit | Terms::Opaque(_) => Vec::new(),
    });
    documents.collect()
}
