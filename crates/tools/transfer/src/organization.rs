//! Warns of a copied policy that names another organization than the destination's. AWS's usual Deny for everybody outside of
//! the organization would lock even the root user out of the copy.

use crate::Note;
use crate::plan::Plan;
use api::Api;
use proto::cluster::v1::DescribeAccountRequest;
use serde_json::Value;
use std::collections::BTreeSet;

/// The organization of the destination's account.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Membership {
    /// It belongs to the one with this id.
    Member(String),
    /// It belongs to none.
    Outside,
    /// The destination does not say, or the caller may not ask.
    Unknown,
}

/// Returns a note for each plan that writes such a policy. Calls the destination only if a policy names an organization.
pub async fn notes(api: &dyn Api, plans: &[&Plan]) -> Vec<Note> {
    let mut naming: Vec<_> = plans.iter().map(|plan| (plan.subject(), named_by(plan))).collect();
    naming.retain(|(_, named)| !named.is_empty());
    if naming.is_empty() {
        return Vec::new();
    }

    let membership = match api::call(api, &DescribeAccountRequest::default()).await {
        Ok(account) => account.organization_id.map_or(Membership::Outside, Membership::Member),
        Err(_) => Membership::Unknown,
    };

    let mut notes = Vec::new();
    for (subject, mut named) in naming {
        if let Membership::Member(own) = &membership {
            // A variable, as in `${aws:ResourceOrgID}`, has the destination's value.
            named.retain(|value| value != own && !value.starts_with("${"));
        }
        if !named.is_empty() {
            notes.push(Note::Organization {
                subject,
                named: named.into_iter().collect(),
                membership: membership.clone(),
            });
        }
    }
    notes
}

/// The organizations and paths of units in the policy that a plan writes.
fn named_by(plan: &Plan) -> BTreeSet<String> {
    plan.writes.iter().filter_map(|write| write.request.policy()).flat_map(named_in).collect()
}

fn named_in(document: &str) -> Vec<String> {
    // The destination rejects a policy that is not JSON.
    let policy: Value = serde_json::from_str(document).unwrap_or_default();
    let operators =
        items(&policy["Statement"]).iter().filter_map(|statement| statement["Condition"].as_object()).flatten();

    let mut named = Vec::new();
    for (operator, tests) in operators {
        for (key, values) in tests.as_object().into_iter().flatten().filter(|(key, _)| is_of_organization(key)) {
            if operator == "Null" {
                // This compares no id, so any organization will do, as for a variable.
                named.push(format!("${{{key}}}"));
            } else {
                named.extend(items(values).iter().filter_map(Value::as_str).map(str::to_owned));
            }
        }
    }
    named
}

fn is_of_organization(key: &str) -> bool {
    let key = key.to_ascii_lowercase();
    let party = key.strip_suffix("orgid").or(key.strip_suffix("orgpaths"));
    matches!(party, Some("aws:principal" | "aws:resource" | "aws:source"))
}

/// A policy can have one value in place of a list.
fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_conditions_on_organizations_name_one() {
        for (condition, expected) in [
            (json!({"StringNotEquals": {"AWS:principalOrgId": ["o-a", "o-b"]}}), "o-a o-b"),
            (json!({"ForAnyValue:StringLike": {"aws:ResourceOrgPaths": "o-a/r-1/*"}}), "o-a/r-1/*"),
            (json!({"Null": {"aws:PrincipalOrgID": true}}), "${aws:PrincipalOrgID}"),
            (json!({"StringEquals": {"aws:PrincipalTag/OrgID": "o-a"}}), ""),
        ] {
            let policy = json!({"Statement": {"Condition": condition}});
            assert_eq!(named_in(&policy.to_string()).join(" "), expected);
        }
    }
}
