//! Words a row of ListReaders as access is given: "the group developers, by a read grant on /staging/shop".
//!
//! Only a policy or a role that is exactly as `access grant` creates it counts as one of a grant. Any other has its name in IAM.

use access::review::{Identity, Reader, Route};
use access_grants::{Grantee, Policy, short_name};
use std::collections::{BTreeSet, HashMap};

/// The words for the policies and roles of one account's grants.
pub(crate) struct Summaries<'a> {
    /// By the ARN of the policy.
    grants: HashMap<&'a str, String>,
    /// By the ARN of the role.
    grantees: HashMap<&'a str, String>,
}

impl<'a> Summaries<'a> {
    /// `sign_in_providers` has the URLs of the account's providers of single sign-on.
    pub fn new(identities: &'a [Identity], sign_in_providers: &[String]) -> Self {
        let mut policies = HashMap::new();
        let mut grantees = HashMap::new();
        for identity in identities {
            let rights = &identity.rights;
            policies.extend(rights.policy_names.iter().map(String::as_str).zip(&rights.policies));

            let arn = identity.arn.as_str();
            let grantee = identity.trust_policy().and_then(|text| Grantee::recognize(arn, text, sign_in_providers));
            grantees.extend(grantee.map(|grantee| (arn, format!("the {grantee}"))));
        }

        let grants = policies.into_iter().filter_map(|(arn, policy)| {
            let recognized = Policy::recognize_text(arn, policy.text())?;
            let caveat = if recognized.form.binds_denies { "" } else { " (an older one, which can bypass a Deny)" };
            Some((arn, format!("{}{caveat}", recognized.grant)))
        });
        Self { grants: grants.collect(), grantees }
    }

    /// `None` for the provider of a grantee's role, because the row of that role says who can assume it.
    pub fn of(&self, reader: &Reader) -> Option<String> {
        let mut summary = self.principal(reader);
        match &reader.through {
            Some(role) if self.grantees.contains_key(role.as_str()) => return None,
            Some(role) => summary += &format!(", through the role {}", last_level(role)),
            None => {
                let sources = self.sources(&reader.route);
                if !sources.is_empty() {
                    summary += &format!(", by {}", Vec::from_iter(sources).join(" and "));
                }
            }
        }

        if !reader.route.conditions.is_empty() {
            // A row merges several statements and values, of which some may have none.
            summary += ", at least partly under conditions";
        }
        if let Some(note) = reader.route.row_limit_note() {
            summary += &format!(" {note}");
        }
        Some(summary)
    }

    fn principal(&self, reader: &Reader) -> String {
        let name = reader.principal.as_str();
        if let Some(grantee) = self.grantees.get(name) {
            return grantee.clone();
        }
        match reader.kind {
            "root" => "the root of the account".to_owned(),
            "account" if name == "*" => "any account".to_owned(),
            "federated" => format!("the users of {}", short_name(name).trim_start_matches("oidc-provider/")),
            kind => format!("the {kind} {}", last_level(name)),
        }
    }

    fn sources(&self, route: &Route) -> BTreeSet<String> {
        let mut sources: BTreeSet<String> = route.policies.iter().map(|name| self.policy(name)).collect();
        if route.has_kms_grant() {
            sources.insert("a KMS grant".to_owned());
        }
        sources
    }

    /// `name` is one of [`Route::policies`].
    fn policy(&self, name: &str) -> String {
        if let Some(grant) = self.grants.get(name) {
            return grant.clone();
        }
        // The values of a folder can have a policy or a share each, so these have no name here.
        if let Some(resource) = name.strip_prefix("policy of ") {
            return format!("the {}'s policy", resource.split([':', '/']).next().unwrap_or(resource));
        }
        if name.starts_with("share of ") {
            return "a resource share".to_owned();
        }
        match name.strip_prefix("group/").and_then(|rest| rest.split_once('/')) {
            Some((group, inline)) => format!("the policy {inline} of the IAM group {group}"),
            None => format!("the policy {}", last_level(name)),
        }
    }
}

/// The name of a user, role or policy, without its path.
fn last_level(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GRANT: &str = "arn:aws:iam::1:policy/lockstep-access/read-shop-1";
    const GROUP: &str = "arn:aws:iam::1:role/lockstep-access/sso-developers-1";
    const ROLE: &str = "arn:aws:iam::1:role/apps/deploy";
    const PROVIDER: &str = "arn:aws:iam::1:oidc-provider/example.com/realm";

    fn summary(kind: &'static str, principal: &str, through: Option<&str>, route: Route) -> Option<String> {
        let summaries = Summaries {
            grants: HashMap::from([(GRANT, "a read grant on /shop".to_owned())]),
            grantees: HashMap::from([(GROUP, "the group developers".to_owned())]),
        };
        summaries.of(&Reader { principal: principal.to_owned(), kind, through: through.map(str::to_owned), route })
    }

    #[test]
    fn only_a_recognized_policy_is_called_a_grant() {
        for (policy, expected) in [
            (GRANT, "a read grant on /shop"),
            ("arn:aws:iam::1:policy/lockstep-access/read-edited-2", "the policy read-edited-2"),
            ("role/sso-developers-1/own", "the policy own"),
            ("group/ops/read", "the policy read of the IAM group ops"),
            ("policy of secret:shop/db-AbCdEf", "the secret's policy"),
            ("share of parameter/shop/db", "a resource share"),
        ] {
            let mut route = Route::default();
            route.policies.insert(policy.to_owned());
            assert_eq!(summary("role", GROUP, None, route), Some(format!("the group developers, by {expected}")));
        }
    }

    #[test]
    fn a_provider_is_left_out_only_for_the_role_of_a_grantee() {
        let mut route = Route::default();
        route.conditions.insert("trust policy #1 allows depending on example.com/realm:sub".to_owned());
        assert_eq!(summary("federated", PROVIDER, Some(GROUP), route.clone()), None);

        let expected = "the users of example.com/realm, through the role deploy, at least partly under conditions";
        assert_eq!(summary("federated", PROVIDER, Some(ROLE), route).as_deref(), Some(expected));
    }
}
