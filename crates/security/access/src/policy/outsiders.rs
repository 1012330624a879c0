//! Finds the other accounts that the policy of a resource names.
//!
//! Nothing is evaluated: actions, resources and Deny statements do not count. So no forgotten action can hide an account.

use super::condition::Condition;
use super::document::Policy;
use super::statement::{Effect, Statement};
use state_machine::{AccountId, Arn};
use std::collections::BTreeSet;

/// Stands for every account, and for those of an organization.
const ANY: &str = "*";

/// The condition keys that have the caller's account, or an ARN in it.
const CALLER_KEYS: [&str; 3] = ["aws:PrincipalAccount", "aws:PrincipalArn", "kms:CallerAccount"];
/// The same for the resource on whose behalf a service calls.
const SOURCE_KEYS: [&str; 3] = ["aws:SourceAccount", "aws:SourceArn", "aws:SourceOwner"];
const SOURCE_ORGANIZATION_KEYS: [&str; 2] = ["aws:SourceOrgID", "aws:SourceOrgPaths"];

impl Policy {
    /// The accounts other than `owner` that an Allow names, or `*`. A unique id that stands for a user or role is returned as it is.
    pub fn outsiders(&self, owner: &str) -> BTreeSet<String> {
        let allows = self.statements.iter().filter(|statement| statement.effect == Effect::Allow);
        let mut outsiders: BTreeSet<String> = allows.flat_map(accounts_of).collect();
        outsiders.remove(owner);
        outsiders
    }
}

/// The accounts whose callers a statement can allow, and those for which it lets a service call.
fn accounts_of(statement: &Statement) -> Vec<String> {
    let limit = |keys: &[&str]| {
        let on_keys = statement.conditions.iter().filter(|condition| keys.contains(&condition.key.as_str()));
        on_keys.filter_map(Condition::required_accounts).min_by_key(Vec::len)
    };
    if let Some(accounts) = limit(&CALLER_KEYS).or_else(|| limit(&SOURCE_KEYS)) {
        return accounts;
    }

    // A service that no condition binds to a source is how every role trusts Lambda or CloudFormation.
    let services: Vec<&str> = statement.services().collect();
    let is_source = |key: &str| SOURCE_KEYS.contains(&key) || SOURCE_ORGANIZATION_KEYS.contains(&key);
    let names_source = statement.conditions.iter().any(|condition| is_source(&condition.key));

    let account = |name: &str| match name.parse::<Arn>() {
        Ok(arn) => Some(arn.account().to_owned()),
        Err(_) if services.contains(&name) => names_source.then(|| ANY.to_owned()),
        Err(_) if name == ANY || name.parse::<AccountId>().is_ok() => Some(name.to_owned()),
        // A provider that is named by its host belongs to no account.
        Err(_) => (!name.contains('.')).then(|| name.to_owned()),
    };
    statement.principals().filter_map(account).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy::PolicyKind;

    #[test]
    fn an_allow_names_outsiders_unless_a_condition_plainly_limits_it() {
        let everybody = r#""Principal": "*""#;
        let service = r#""Principal": {"Service": "events.amazonaws.com"}"#;
        for (principal, condition, expected) in [
            (r#""Principal": {"AWS": "OWN"}"#, "", ""),
            (r#""Principal": {"AWS": ["arn:aws:iam::OWN:role/a", "arn:aws:iam::OTHER:user/b"]}"#, "", "OTHER"),
            (r#""Principal": {"AWS": "OTHER"}"#, r#""Bool": {"aws:MultiFactorAuthPresent": "true"}"#, "OTHER"),
            (r#""NotPrincipal": {"AWS": "OWN"}"#, "", "*"),
            (everybody, "", "*"),
            (everybody, r#""StringEquals": {"aws:PrincipalOrgID": "o-1"}"#, "*"),
            (everybody, r#""StringEquals": {"kms:CallerAccount": "OWN"}"#, ""),
            (everybody, r#""StringEquals": {"AWS:SourceOwner": "OWN"}"#, ""),
            (everybody, r#""StringEquals": {"aws:PrincipalAccount": ["OWN", "OTHER"]}"#, "OTHER"),
            (everybody, r#""ArnLike": {"aws:PrincipalArn": "arn:aws:iam::OWN:role/*"}"#, ""),
            (everybody, r#""ArnLike": {"aws:PrincipalArn": "arn:aws:iam::*:role/a"}"#, "*"),
            (everybody, r#""StringLike": {"aws:PrincipalArn": "*:*:*::OWN:role/a"}"#, "*"),
            (everybody, r#""StringLike": {"aws:PrincipalAccount": "1111*"}"#, "*"),
            (everybody, r#""StringNotEquals": {"aws:PrincipalAccount": "OWN"}"#, "*"),
            (everybody, r#""StringEqualsIfExists": {"aws:SourceAccount": "OWN"}"#, "*"),
            (everybody, r#""ForAllValues:StringEquals": {"aws:SourceAccount": "OWN"}"#, "*"),
            (service, "", ""),
            (service, r#""ArnLike": {"aws:SourceArn": "arn:aws:events:*:OWN:rule/*"}"#, ""),
            (service, r#""StringEquals": {"aws:SourceAccount": "OTHER"}"#, "OTHER"),
            (service, r#""StringEquals": {"aws:SourceOrgID": "o-1"}"#, "*"),
        ] {
            let outsiders = |effect: &str| {
                let statement = format!(r#""Effect": "{effect}", {principal}, "Condition": {{{condition}}}"#);
                let text = format!(r#"{{"Statement": {{{statement}, "Action": "kms:Sign", "Resource": "*"}}}}"#);
                let text = text.replace("OWN", "111122223333").replace("OTHER", "444455556666");
                let policy = Policy::parse(PolicyKind::Resource, &text).expect("a policy");
                Vec::from_iter(policy.outsiders("111122223333")).join(" ").replace("444455556666", "OTHER")
            };
            assert_eq!(outsiders("Allow"), expected, "{principal} {condition}");
            assert_eq!(outsiders("Deny"), "");
        }
    }
}
