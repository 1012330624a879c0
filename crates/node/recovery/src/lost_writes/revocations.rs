//! Finds the access that lost writes have taken away, and that the cluster still gives.

use operation::{ApiCall, Permission};
use std::collections::BTreeSet;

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
        if !exceeds(own, lost) {
            continue;
        }

        let call = match lost {
            Some(lost) => lost.put.clone(),
            None => own.and_then(|own| own.remove.clone()),
        };
        let widens = exceeds(lost, own);
        revocations.push(Revocation { name: name.clone(), call: call.filter(|_| !widens) });
    }
    revocations
}

fn exceeds(permission: Option<&Permission>, other: Option<&Permission>) -> bool {
    iam::permits_more(permission.cloned().as_slice(), other.cloned().as_slice())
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
