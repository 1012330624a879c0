//! Compares the guards of a saved value with those that it would have in the running cluster.
//!
//! Every difference is named. One "may expose" the value unless it is known to let nobody else read it. Nothing here
//! evaluates a policy, so a harmless difference can count as exposing.

use crate::lost_writes::revocations;
use crate::tracked_tables::{self, Meaning};
use operation::Permission;
use secretsmanager::whole_value::{Guards, ValueKey};
use state_machine::{Key, Table, View, scan_lazily};
use std::collections::BTreeSet;

/// The tables with the policies of identities and keys.
const POLICY_TABLES: [Table; 5] =
    [Table::IamUsers, Table::IamGroups, Table::IamRoles, Table::IamPolicies, Table::KmsKeys];

/// The condition key by which a policy depends on the aliases of a key.
pub(crate) const ALIASES: &str = "kms:ResourceAliases";

/// A guard that is not as it was.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Difference {
    pub(crate) guard: Guard,
    /// For people.
    pub(crate) text: String,
    /// True if somebody may be able to read the value who could not.
    pub(crate) may_expose: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Guard {
    Policy,
    Attribute,
    Replica,
    /// Also the type of a parameter, which decides whether it has a key.
    Key,
}

/// A saved value and its place in the running cluster.
pub(crate) struct Move<'a> {
    pub(crate) saved: &'a Guards,
    pub(crate) destination: &'a Guards,
    /// The key that will encrypt the value. `None` for plaintext.
    pub(crate) key: Option<&'a ValueKey>,
    /// The keys of the saved version, if the destination's history still has it. Its readers can read the value already.
    pub(crate) keys_in_history: Option<&'a [ValueKey]>,
    /// True if the policy of an identity or key contains this string, in the saved or in the running cluster.
    pub(crate) is_mentioned: &'a dyn Fn(&str) -> bool,
}

impl Move<'_> {
    pub(crate) fn differences(&self) -> Vec<Difference> {
        let mut differences = Vec::new();
        // A caller who may read only the current version cannot read the value in the history.
        let limits_versions = || self.saved.version_mention.is_some_and(|mention| self.depends_on(mention));
        let is_new_here = || self.keys_in_history.is_none() || limits_versions();
        let mut add = |guard, text, may_expose| differences.push(Difference { guard, text, may_expose });

        let Guards { policies, attributes, replicas, keys: _, next_key: _, denied_principals: _, version_mention: _ } =
            self.saved;
        for name in BTreeSet::from_iter(policies.keys().chain(self.destination.policies.keys())) {
            let saved = as_permissions(policies.get(name));
            let own = as_permissions(self.destination.policies.get(name));
            if !revocations::between(&saved, &own).is_empty() {
                add(Guard::Policy, format!("its {name} may permit more than it did"), is_new_here());
            } else if !revocations::between(&own, &saved).is_empty() {
                add(Guard::Policy, format!("its {name} permits less than it did"), false);
            }
        }

        for name in BTreeSet::from_iter(attributes.keys().chain(self.destination.attributes.keys())) {
            let sides = [attributes.get(name), self.destination.attributes.get(name)];
            let change = match sides {
                [saved, own] if saved == own => continue,
                [Some(_), None] => "is missing",
                [None, _] => "is new",
                _ => "differs",
            };
            let may_expose = is_new_here() && sides.into_iter().flatten().any(|side| self.depends_on(&side.mention));
            add(Guard::Attribute, format!("its {name} {change}"), may_expose);
        }

        for replica in self.destination.replicas.difference(replicas) {
            add(Guard::Replica, format!("its replica {replica} is new"), is_new_here());
        }

        differences.extend(self.key_difference());
        differences
    }

    fn key_difference(&self) -> Option<Difference> {
        let saved = self.saved.keys.first();
        let own = self.destination.next_key.as_ref();
        let may_expose = saved.is_some() && !self.key.is_some_and(|key| self.is_strict_enough(key));

        let text = match (saved, own) {
            (None, None) => return None,
            (None, Some(_)) => "its type differs: the value was no SecureString".to_owned(),
            (Some(_), None) => "its type differs: the value was a SecureString".to_owned(),
            (Some(saved), Some(own)) if !may_expose && (saved.is(own) || saved.is_default && own.is_default) => {
                return None;
            }
            (Some(saved), Some(own)) => {
                format!("its key differs: the value was under {}, not under {}", describe(saved), describe(own))
            }
        };
        Some(Difference { guard: Guard::Key, text, may_expose })
    }

    /// True if whoever can use `key` could decrypt the saved value.
    fn is_strict_enough(&self, key: &ValueKey) -> bool {
        let mut previous = self.saved.keys.iter().chain(self.keys_in_history.unwrap_or_default());
        if previous.any(|previous| previous.is(key)) {
            return true;
        }

        // After a fork, an account can have two default keys. They have the same policy, but another can single one out.
        let is_plain_default = |key: &ValueKey| key.is_default && !self.depends_on(&format!("key/{}", key.id));
        is_plain_default(key) && self.saved.keys.iter().any(is_plain_default) && !self.depends_on(ALIASES)
    }

    fn depends_on(&self, mention: &str) -> bool {
        let mut own = self.saved.policies.values().chain(self.destination.policies.values());
        own.any(|document| mentions(document, mention)) || (self.is_mentioned)(mention)
    }
}

fn as_permissions(document: Option<&String>) -> Vec<Permission> {
    Vec::from_iter(document.map(|document| Permission::policy(String::new(), document)))
}

fn describe(key: &ValueKey) -> String {
    match key {
        ValueKey { is_default: true, .. } => "the default key".to_owned(),
        ValueKey { id, .. } if id.is_empty() => "an alias without a key".to_owned(),
        ValueKey { id, .. } => format!("key {id}"),
    }
}

/// True if the policy of an identity or of a key may contain this string.
pub(crate) fn is_in_policies(view: &dyn View, mention: &str) -> bool {
    let mut rows = POLICY_TABLES.into_iter().flat_map(|table| scan_lazily(view, Key::cluster(table)));
    rows.any(|(_, value)| mentions(&String::from_utf8_lossy(&value), mention))
}

/// Policies are stored as they were given, so the escapes of JSON are decoded first.
fn mentions(document: &str, mention: &str) -> bool {
    let mut parts = document.split("\\u");
    let mut units: Vec<u16> = parts.next().unwrap_or_default().encode_utf16().collect();
    for part in parts {
        let unit = part.get(..4).and_then(|digits| u16::from_str_radix(digits, 16).ok());
        let rest = if unit.is_some() { &part[4..] } else { part };
        units.extend(unit.into_iter().chain(rest.encode_utf16()));
    }
    String::from_utf16_lossy(&units).replace("\\/", "/").to_lowercase().contains(&mention.to_lowercase())
}

/// The permissions of identities and keys that may permit more in `present` than in `past`. They guard values, but no
/// restore of a value changes them. Those of identities and keys that only one side has are left out.
pub(crate) fn wider_access(past: &dyn View, present: &dyn View) -> Vec<String> {
    let mut names = Vec::new();
    for table in POLICY_TABLES {
        for saved in scan_lazily(past, Key::cluster(table)) {
            let meaning = tracked_tables::of_row(&saved.0).map(|tracked| tracked.meaning);
            let Some(Meaning::Permissions(list)) = meaning else { continue };
            let (Some(account), _) = tracked_tables::split_account(&saved.0) else { continue };
            let Some(own) = present.get(&saved.0).filter(|own| *own != saved.1) else { continue };
            let own = list(present, &account, &(saved.0.clone(), own));
            for wider in revocations::between(&list(past, &account, &saved), &own) {
                names.push(format!("{} in account {account}", wider.name));
            }
        }
    }

    if is_in_policies(past, ALIASES) {
        let moved = scan_lazily(past, Key::cluster(Table::KmsAliases))
            .filter(|(row, saved)| present.get(row).as_ref() != Some(saved))
            .filter_map(|(row, _)| {
                let (account, mut parts) = tracked_tables::split_account(&row);
                account.zip(parts.text())
            });
        names.extend(moved.map(|(account, alias)| format!("{alias} in account {account}")));
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;
    use operation::Tag;
    use serde_json::json;

    /// Words such as `key=a`, `default=a`, `tag=x`, `Deny=ann` or `replica=north`.
    fn guards(words: &str) -> Guards {
        let mut guards = Guards::default();
        for (kind, value) in words.split_whitespace().filter_map(|word| word.split_once('=')) {
            match kind {
                "key" | "default" => guards.keys.push(ValueKey { id: value.to_owned(), is_default: kind == "default" }),
                "tag" => guards.add_tags(&[Tag { key: value.to_owned(), value: String::new() }]),
                "versions" => guards.version_mention = Some("versions/used"),
                "replica" => guards.replicas.extend([value.to_owned()]),
                effect => {
                    let statement = json!({ "Effect": effect, "Principal": { "AWS": value }, "Action": "*" });
                    guards.add_policy(&json!({ "Statement": statement }).to_string(), "");
                }
            }
        }
        guards.next_key = guards.keys.first().cloned();
        guards
    }

    #[test]
    fn a_difference_exposes_unless_it_is_known_to_admit_nobody() {
        for (saved, destination, is_in_history, expected) in [
            ("key=a Deny=ann tag=used", "key=a Deny=ann tag=used", false, "same"),
            ("Deny=ann", "", false, "exposes"),
            ("Deny=ann", "", true, "named"),
            ("Deny=ann versions=limited", "", true, "exposes"),
            ("", "Allow=ann", false, "exposes"),
            ("", "Deny=ann", false, "named"),
            ("tag=used", "", false, "exposes"),
            ("", "tag=used", false, "exposes"),
            ("tag=other", "", false, "named"),
            ("", "replica=north", false, "exposes"),
            ("replica=north", "", false, "same"),
            ("key=a", "key=b", false, "exposes"),
            ("key=a", "key=b", true, "exposes"),
            ("key=a key=b", "key=b", false, "named"),
            ("key=", "key=", false, "exposes"),
            ("key=a", "", false, "exposes"),
            ("", "key=a", false, "named"),
            ("default=a", "default=b", false, "same"),
            ("default=used", "default=b", false, "exposes"),
            ("default=a", "default=used", false, "exposes"),
            ("default=a", "key=b", false, "exposes"),
        ] {
            let (from, to) = (guards(saved), guards(destination));
            let planned = Move {
                saved: &from,
                destination: &to,
                key: to.next_key.as_ref(),
                keys_in_history: is_in_history.then_some(from.keys.as_slice()),
                is_mentioned: &|mention| mention.ends_with("/used"),
            };
            let verdict = match planned.differences().iter().map(|difference| difference.may_expose).max() {
                None => "same",
                Some(false) => "named",
                Some(true) => "exposes",
            };
            assert_eq!(verdict, expected, "from {saved:?} to {destination:?}");
        }
    }

    #[test]
    fn a_mention_is_found_in_any_case_and_behind_escapes() {
        for document in [r"aws:resourcetag/Équipe", r"aws:ResourceTag\/\u00c9quipe", r"\u\uaws:ResourceTag\u002féquipe"]
        {
            assert!(mentions(document, "ResourceTag/équipe"), "{document}");
        }
        assert!(!mentions("aws:RequestTag/équipe", "ResourceTag/équipe"));
    }
}
