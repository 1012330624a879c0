//! A grantee in words, and the grantee that a stored role stands for.

use crate::policy::IAM_PATH;
use crate::scope::is_word;
use crate::subject::{GITHUB_ISSUER, Grantee, Subject};
use serde_json::Value;
use std::fmt;

impl Grantee {
    /// `None` unless `grant` would create exactly this role. The result has a provider only if `grant` would need one:
    /// `sign_in_providers` has the URLs of the account's providers of single sign-on.
    pub fn recognize(role_arn: &str, trust_policy: &str, sign_in_providers: &[String]) -> Option<Self> {
        let (iam, role_name) = role_arn.split_once(&format!(":role{IAM_PATH}"))?;
        let trust_policy: Value = serde_json::from_str(trust_policy).ok()?;
        let statement = &trust_policy["Statement"][0];
        let provider_arn = statement["Principal"]["Federated"].as_str()?;
        let issuer = provider_arn.strip_prefix(iam)?.strip_prefix(":oidc-provider/")?;

        let (operator, comparison) = statement["Condition"].as_object()?.iter().next()?;
        let (key, value) = comparison.as_object()?.iter().next()?;
        let claim = key.strip_prefix(issuer)?.strip_prefix(':')?;
        let mut grantee = match operator.as_str() {
            "StringEquals" => Self::of_workload(value.as_str()?)?,
            _ => Self { sso_group: Some(value.as_str()?.to_owned()), claim: Some(claim.to_owned()), ..Self::default() },
        };

        // Up to here it is a guess, which has ignored most of the policy.
        let subject = Subject::federated(&grantee, issuer, provider_arn).ok()?;
        if subject.name != role_name || subject.trust_policy() != Some(&trust_policy) {
            return None;
        }

        let url = format!("https://{issuer}");
        let is_default = match grantee {
            Self { github: Some(_), .. } => url == GITHUB_ISSUER,
            Self { sso_group: Some(_), .. } => sign_in_providers == [url.as_str()],
            _ => false,
        };
        grantee.provider = (!is_default).then_some(url);
        Some(grantee)
    }

    /// The service account or the repository whose tokens have this `sub`.
    fn of_workload(subject: &str) -> Option<Self> {
        if let Some(account) = subject.strip_prefix("system:serviceaccount:") {
            return Some(Self { service_account: Some(account.replace(':', "/")), ..Self::default() });
        }
        let (repository, place) = subject.strip_prefix("repo:")?.split_once(':')?;
        Some(Self {
            github: Some(repository.to_owned()),
            branch: place.strip_prefix("ref:refs/heads/").map(str::to_owned),
            environment: place.strip_prefix("environment:").map(str::to_owned),
            ..Self::default()
        })
    }
}

/// Without an article, such as `group developers`.
impl fmt::Display for Grantee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self { user: Some(name), .. } => write!(f, "user {name}")?,
            Self { role: Some(name), .. } => write!(f, "role {name}")?,
            Self { sso_group: Some(name), .. } => write!(f, "group {}", quoted(name))?,
            Self { service_account: Some(name), .. } => write!(f, "service account {name}")?,
            Self { github: Some(repository), environment: Some(name), .. } => {
                write!(f, "environment {} of the repository {repository}", quoted(name))?;
            }
            Self { github: Some(repository), branch, .. } => {
                write!(f, "branch {} of the repository {repository}", quoted(branch.as_deref().unwrap_or("main")))?;
            }
            _ => f.write_str("nobody")?,
        }
        if let Some(claim) = self.claim.as_deref().filter(|claim| *claim != "groups") {
            write!(f, " in the claim {claim}")?;
        }
        match &self.provider {
            Some(url) => write!(f, " at {}", url.trim_start_matches("https://")),
            None => Ok(()),
        }
    }
}

/// Quotes a name that could be taken for a part of the sentence around it.
fn quoted(name: &str) -> String {
    if is_word(name, "_.@/-") { name.to_owned() } else { format!("{name:?}") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const LOGIN: &str = "login.example.com";
    const GITHUB: &str = "token.actions.githubusercontent.com";

    fn group(name: &str) -> Grantee {
        Grantee { sso_group: Some(name.to_owned()), ..Grantee::default() }
    }

    /// The ARN and the trust policy.
    fn role_of(grantee: &Grantee, issuer: &str) -> (String, Value) {
        let provider = format!("arn:aws:iam::111122223333:oidc-provider/{issuer}");
        let subject = Subject::federated(grantee, issuer, &provider).unwrap();
        let arn = format!("arn:aws:iam::111122223333:role{IAM_PATH}{}", subject.name);
        (arn, subject.trust_policy().unwrap().clone())
    }

    fn words(arn: &str, trust_policy: &Value) -> Option<String> {
        let grantee = Grantee::recognize(arn, &trust_policy.to_string(), &[format!("https://{LOGIN}")])?;
        Some(grantee.to_string())
    }

    #[test]
    fn a_role_has_the_words_of_its_grant() {
        let repository = || Grantee { github: Some("example/shop".to_owned()), ..Grantee::default() };
        let production = Grantee { environment: Some("prod".to_owned()), ..repository() };
        let pod = Grantee { service_account: Some("shop/app".to_owned()), ..Grantee::default() };
        for (grantee, issuer, expected) in [
            (group("developers"), LOGIN, "group developers"),
            (group("developers"), "other.example.com", "group developers at other.example.com"),
            (group("a, by b"), LOGIN, r#"group "a, by b""#),
            (Grantee { claim: Some("roles".to_owned()), ..group("ops") }, LOGIN, "group ops in the claim roles"),
            (repository(), GITHUB, "branch main of the repository example/shop"),
            (production, LOGIN, "environment prod of the repository example/shop at login.example.com"),
            (pod, "k8s.example.com", "service account shop/app at k8s.example.com"),
        ] {
            let (arn, trust_policy) = role_of(&grantee, issuer);
            assert_eq!(words(&arn, &trust_policy).as_deref(), Some(expected));
        }
    }

    #[test]
    fn an_edited_role_is_not_recognized() {
        let (arn, trust_policy) = role_of(&group("developers"), LOGIN);
        assert_eq!(words(&arn.replace(IAM_PATH, "/"), &trust_policy), None);
        assert_eq!(words(&arn, &role_of(&group("guests"), LOGIN).1), None);

        let mut wider = trust_policy;
        let everybody = json!({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "*"}});
        wider["Statement"].as_array_mut().unwrap().push(everybody);
        assert_eq!(words(&arn, &wider), None);
    }
}
