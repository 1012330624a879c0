//! Finds the access that lost writes have taken away, and that the cluster still gives.
//!
//! A policy counts as a set of rules, each for one action, resource and principal. Rules are compared as text. So an equivalent policy
//! can look like a revocation, but no revocation is missed.

use operation::{ApiCall, Permission, Terms};
use serde_json::Value;
use std::collections::BTreeSet;

/// The most rules into which a statement is split. A larger one is compared as a whole.
const RULES_PER_STATEMENT_MAX: usize = 10_000;

/// Access that the cluster gives, and the lost writes do not.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Revocation {
    pub(crate) name: String,
    /// The call that reapplies it. `None` if there is none, or if it would also permit something new.
    pub(super) call: Option<ApiCall>,
}

/// Compares what one row permits in the two histories.
pub(crate) fn between(past: &[Permission], present: &[Permission]) -> Vec<Revocation> {
    let names: BTreeSet<&String> = past.iter().chain(present).map(|permission| &permission.name).collect();
    let mut revocations = Vec::new();
    for name in names {
        let lost = past.iter().find(|permission| permission.name == *name);
        let own = present.iter().find(|permission| permission.name == *name);
        if !Rules::of(own).exceed(&Rules::of(lost)) {
            continue;
        }

        let call = match lost {
            Some(lost) => lost.put.clone(),
            None => own.and_then(|own| own.remove.clone()),
        };
        let widens = Rules::of(lost).exceed(&Rules::of(own));
        revocations.push(Revocation { name: name.clone(), call: call.filter(|_| !widens) });
    }
    revocations
}

#[derive(Default)]
struct Rules {
    allows: BTreeSet<String>,
    denies: BTreeSet<String>,
}

impl Rules {
    fn of(permission: Option<&Permission>) -> Self {
        let mut rules = Self::default();
        match permission.map(|permission| &permission.terms) {
            None => {}
            // These count by existing, so one placeholder rule stands for each.
            Some(Terms::Access) => rules.allows.extend([String::new()]),
            Some(Terms::Limit) => rules.denies.extend([String::new()]),
            Some(Terms::Opaque(value)) => {
                // In both sets, so that any change counts as both widening and narrowing access.
                rules.allows.insert(value.clone());
                rules.denies.insert(value.clone());
            }
            Some(Terms::Policies(documents)) => documents.iter().for_each(|document| rules.add(document)),
        }
        rules
    }

    /// True if these may permit something that `other` does not.
    fn exceed(&self, other: &Self) -> bool {
        !self.allows.is_subset(&other.allows) || !self.denies.is_superset(&other.denies)
    }

    fn add(&mut self, document: &str) {
        let parsed: Value = serde_json::from_str(document).unwrap_or_default();
        for mut statement in one_or_many(&parsed["Statement"]) {
            let Some(members) = statement.as_object_mut() else {
                // A malformed document is compared as an opaque value.
                self.allows.insert(document.to_owned());
                self.denies.insert(document.to_owned());
                continue;
            };

            members.remove("Sid");
            // The version decides whether variables are replaced.
            members.insert("Version".to_owned(), parsed["Version"].clone());
            statement.sort_all_objects();
            let set = if statement["Effect"] == "Allow" { &mut self.allows } else { &mut self.denies };
            set.extend(split(statement).iter().map(Value::to_string));
        }
    }
}

/// Splits a statement into one rule for each combination of its actions, resources and AWS principals.
fn split(statement: Value) -> Vec<Value> {
    let mut rules = vec![statement.clone()];
    for pointer in ["/Action", "/Resource", "/Principal/AWS"] {
        let values = statement.pointer(pointer).map(one_or_many).unwrap_or_default();
        if values.is_empty() || rules.len() * values.len() > RULES_PER_STATEMENT_MAX {
            continue;
        }
        for mut rule in std::mem::take(&mut rules) {
            for value in &values {
                *rule.pointer_mut(pointer).expect("the statement has it") = value.clone();
                rules.push(rule.clone());
            }
        }
    }
    rules
}

fn one_or_many(value: &Value) -> Vec<Value> {
    value.as_array().cloned().unwrap_or_else(|| vec![value.clone()])
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// `+a,b` allows two actions, and `-a` denies one. An empty string is no policy.
    fn policy(statements: &str) -> Vec<Permission> {
        let statement = |text: &str| {
            let effect = if text.starts_with('+') { "Allow" } else { "Deny" };
            json!({ "Sid": statements, "Effect": effect, "Action": text[1..].split(',').collect::<Vec<_>>(), "Resource": "*" })
        };
        let document = json!({ "Statement": statements.split_whitespace().map(statement).collect::<Vec<_>>() });
        let permission =
            Permission::policy("p".to_owned(), &document.to_string()).put_by("put", &[]).removed_by("remove", &[]);
        Vec::from_iter((!statements.is_empty()).then_some(permission))
    }

    #[test]
    fn only_a_change_that_permits_nothing_new_is_reapplied() {
        for (present, lost, expected) in [
            ("+a,b", "+b +a", "none"),
            ("+a", "+a,b", "none"),
            ("", "+a", "none"),
            ("-a", "", "none"),
            ("+a,b", "+a", "put"),
            ("+a", "+a -b", "put"),
            ("", "-a", "put"),
            ("+a", "", "remove"),
            ("+a", "+b", "manual"),
            ("+a -b", "", "manual"),
            ("-a", "-b", "manual"),
        ] {
            let found = between(&policy(lost), &policy(present)).pop();
            let found =
                found.as_ref().map_or("none", |found| found.call.as_ref().map_or("manual", |call| &call.action));
            assert_eq!(found, expected, "from {present} to {lost}");
        }
    }
}
