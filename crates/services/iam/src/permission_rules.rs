//! Compares what two states of a row permit.
//!
//! A policy counts as a set of rules, each for one action, resource and principal. Rules are compared as text. So an
//! equivalent policy can look like a wider one, but no wider one is missed.

use operation::{Permission, Terms};
use serde_json::Value;
use std::collections::BTreeSet;

/// The most rules into which a statement is split. A larger one is compared as a whole.
const RULES_PER_STATEMENT_MAX: usize = 10_000;

/// True if `permissions` may permit something that `others` do not. Those with the same name are compared.
pub fn permits_more(permissions: &[Permission], others: &[Permission]) -> bool {
    let names: BTreeSet<&String> = permissions.iter().chain(others).map(|permission| &permission.name).collect();
    names.into_iter().any(|name| {
        let rules = |list: &[Permission]| Rules::of(list.iter().find(|permission| permission.name == *name));
        rules(permissions).exceed(&rules(others))
    })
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
