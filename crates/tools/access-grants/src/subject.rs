//! Who gets a grant: an IAM user or role. A group, a service account or a repository has a role of its own.

use crate::account::Account;
use crate::policy::{IAM_PATH, Policy, decode, unique_name};
use crate::scope::is_word;
use anyhow::{Context as _, Result, bail, ensure};
use api::required;
use proto::iam::v1 as iam;
use proto::sign_in::v1::ListSignInProvidersRequest;
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(crate) const GITHUB_ISSUER: &str = "https://token.actions.githubusercontent.com";

/// IAM's limit for users and roles.
const NAME_BYTES_MAX: usize = 64;

/// A subject as people name it. At most one of the first five members is set.
#[derive(Default)]
pub struct Grantee {
    /// The name of an IAM user.
    pub user: Option<String>,
    /// The name of an IAM role.
    pub role: Option<String>,
    /// A group of people, as their provider spells it.
    pub sso_group: Option<String>,
    /// `NAMESPACE/NAME` of a Kubernetes service account.
    pub service_account: Option<String>,
    /// `OWNER/REPOSITORY` of GitHub jobs.
    pub github: Option<String>,
    /// The issuer of the tokens of the last three.
    pub provider: Option<String>,
    /// The claim that lists a person's groups.
    pub claim: Option<String>,
    /// The branch of the GitHub jobs.
    pub branch: Option<String>,
    /// The environment of the GitHub jobs, instead of a branch.
    pub environment: Option<String>,
}

impl Grantee {
    /// True for those who never use the console.
    pub fn is_workload(&self) -> bool {
        self.service_account.is_some() || self.github.is_some()
    }
}

/// The user or role of a grantee, which need not exist.
pub struct Subject {
    /// Its name in IAM.
    pub name: String,
    kind: SubjectKind,
}

enum SubjectKind {
    User,
    Role,
    /// A role for the tokens of an issuer, which is given without `https://`.
    Federated {
        issuer: String,
        trust_policy: Value,
    },
}

/// An existing user or role.
pub(crate) struct Stored {
    pub arn: String,
    role: Option<iam::Role>,
}

impl Subject {
    /// For a command that needs none.
    pub async fn parse_optional(account: &Account, arguments: &Grantee) -> Result<Option<Self>> {
        let Grantee { user, role, sso_group, service_account, github, .. } = arguments;
        if [user, role, sso_group, service_account, github].into_iter().all(Option::is_none) {
            return Ok(None);
        }
        Self::parse(account, arguments).await.map(Some)
    }

    /// Validates the names. Finds the provider of a group, if none is given.
    pub async fn parse(account: &Account, arguments: &Grantee) -> Result<Self> {
        if let Some(name) = arguments.user.as_ref().or(arguments.role.as_ref()) {
            ensure!(
                is_word(name, "_+=,.@-") && name.len() <= NAME_BYTES_MAX,
                "{name:?} is not the name of a user or role: use up to {NAME_BYTES_MAX} letters, digits and _+=,.@-"
            );
            let kind = if arguments.user.is_some() { SubjectKind::User } else { SubjectKind::Role };
            return Ok(Self { name: name.clone(), kind });
        }

        let url = match &arguments.provider {
            Some(url) => url.clone(),
            None if arguments.github.is_some() => GITHUB_ISSUER.to_owned(),
            None => only_sign_in_provider(account).await?,
        };
        let issuer = url.trim_start_matches("https://");
        Self::federated(arguments, issuer, &provider_arn(account, issuer))
    }

    /// The role of a group or workload.
    pub(crate) fn federated(arguments: &Grantee, issuer: &str, provider_arn: &str) -> Result<Self> {
        let Claim { label, operator, name, value } = Claim::parse(arguments)?;
        // StringEquals has no wildcards, but it expands variables.
        ensure!(
            !value.is_empty() && !value.contains("${") && !value.contains(char::is_control),
            "{value:?} must not be empty, or contain ${{ or a control character"
        );

        let key = format!("{issuer}:{name}");
        let name = unique_name(&label, &format!("{key}\n{value}"));
        let statement = json!({
            "Effect": "Allow",
            "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": {"Federated": provider_arn},
            "Condition": {operator: {key: value}},
        });
        let trust_policy = json!({"Version": "2012-10-17", "Statement": [statement]});
        Ok(Self { name, kind: SubjectKind::Federated { issuer: issuer.to_owned(), trust_policy } })
    }

    pub(crate) fn is_user(&self) -> bool {
        matches!(self.kind, SubjectKind::User)
    }

    /// That of the role of a group or workload.
    pub fn trust_policy(&self) -> Option<&Value> {
        match &self.kind {
            SubjectKind::Federated { trust_policy, .. } => Some(trust_policy),
            SubjectKind::User | SubjectKind::Role => None,
        }
    }

    pub(crate) async fn find(&self, account: &Account) -> Result<Option<Stored>> {
        let name = Some(self.name.clone());
        if self.is_user() {
            let Some(response) = account.find(&iam::GetUserRequest { user_name: name }).await? else { return Ok(None) };
            let arn = required(response.user.and_then(|user| user.arn), "Arn")?;
            return Ok(Some(Stored { arn, role: None }));
        }

        let Some(response) = account.find(&iam::GetRoleRequest { role_name: name }).await? else { return Ok(None) };
        let arn = required(response.role.as_ref().and_then(|role| role.arn.clone()), "Arn")?;
        Ok(Some(Stored { arn, role: response.role }))
    }

    /// The ARN, if the subject exists. Fails for a role that would pass the grant on to others than the subject.
    pub(crate) async fn find_for_grant(&self, account: &Account) -> Result<Option<String>> {
        let Some(stored) = self.find(account).await? else { return Ok(None) };
        if let Some(expected) = self.trust_policy() {
            let role = stored.role.expect("only a role has a trust policy");
            ensure!(
                role.path() == IAM_PATH && decode(role.assume_role_policy_document())? == *expected,
                "somebody else has created the {self}, or edited its trust policy. To grant access to all whom it \
                 trusts, use --role {}",
                self.name
            );
        }
        Ok(Some(stored.arn))
    }

    /// The ARN that [`Self::create`] will give the subject. Fails if it cannot be created.
    pub(crate) async fn planned_arn(&self, account: &Account) -> Result<String> {
        let issuer = match &self.kind {
            SubjectKind::User => return Ok(account.arn("iam", &format!("user/{}", self.name))),
            SubjectKind::Role => bail!("the {self} does not exist"),
            SubjectKind::Federated { issuer, .. } => issuer,
        };
        let request =
            iam::GetOpenIdConnectProviderRequest { open_id_connect_provider_arn: Some(provider_arn(account, issuer)) };
        ensure!(
            account.find(&request).await?.is_some(),
            "IAM does not know the provider https://{issuer}. Add it for people with `lockstep sso connect`, or for \
             workloads with `aws iam create-open-id-connect-provider --url https://{issuer} --client-id-list lockstep`"
        );
        Ok(account.arn("iam", &format!("role{IAM_PATH}{}", self.name)))
    }

    pub(crate) async fn create(&self, account: &Account) -> Result<()> {
        let name = Some(self.name.clone());
        if let Some(policy) = self.trust_policy() {
            let request = iam::CreateRoleRequest {
                role_name: name,
                path: Some(IAM_PATH.to_owned()),
                assume_role_policy_document: Some(policy.to_string()),
                ..Default::default()
            };
            account.create(&request).await?;
        } else {
            // `planned_arn` has rejected a role without a trust policy.
            account.create(&iam::CreateUserRequest { user_name: name, ..Default::default() }).await?;
        }
        self.find_for_grant(account).await?.with_context(|| format!("somebody else has deleted the {self}"))?;
        Ok(())
    }

    /// The ARNs of the attached policies that are in the path of grants.
    pub(crate) async fn grants(&self, account: &Account) -> Result<BTreeSet<String>> {
        self.attached(account, IAM_PATH).await
    }

    async fn attached(&self, account: &Account, path: &str) -> Result<BTreeSet<String>> {
        let name = Some(self.name.clone());
        let path_prefix = Some(path.to_owned());
        let policies = if self.is_user() {
            let request = iam::ListAttachedUserPoliciesRequest { user_name: name, path_prefix, ..Default::default() };
            api::pages(account.api(), request).all(|page| page.attached_policies).await?
        } else {
            let request = iam::ListAttachedRolePoliciesRequest { role_name: name, path_prefix, ..Default::default() };
            api::pages(account.api(), request).all(|page| page.attached_policies).await?
        };
        Ok(policies.iter().map(|policy| policy.policy_arn().to_owned()).collect())
    }

    /// A user's groups and policies, for people, except the managed policies with these ARNs.
    pub(crate) async fn other_rights(&self, account: &Account, except: &BTreeSet<String>) -> Result<Vec<String>> {
        let attached = self.attached(account, "/").await?;
        let request = iam::ListUserPoliciesRequest { user_name: Some(self.name.clone()), ..Default::default() };
        let inline = api::pages(account.api(), request).all(|page| page.policy_names).await?;
        let request = iam::ListGroupsForUserRequest { user_name: Some(self.name.clone()), ..Default::default() };
        let groups = api::pages(account.api(), request).all(|page| page.groups).await?;

        let managed = attached.difference(except).filter_map(|arn| arn.rsplit('/').next());
        let policies = managed.chain(inline.iter().map(String::as_str));
        let groups = groups.iter().map(|group| format!("the group {}", group.group_name()));
        Ok(policies.map(|name| format!("the policy {name}")).chain(groups).collect())
    }

    pub(crate) async fn attach(&self, account: &Account, policy: &Policy) -> Result<()> {
        let name = Some(self.name.clone());
        let policy_arn = Some(policy.arn.clone());
        if self.is_user() {
            account.call(&iam::AttachUserPolicyRequest { user_name: name, policy_arn }).await?;
        } else {
            account.call(&iam::AttachRolePolicyRequest { role_name: name, policy_arn }).await?;
        }
        Ok(())
    }

    pub(crate) async fn detach(&self, account: &Account, policy: &Policy) -> Result<()> {
        let name = Some(self.name.clone());
        let policy_arn = Some(policy.arn.clone());
        if self.is_user() {
            account.call(&iam::DetachUserPolicyRequest { user_name: name, policy_arn }).await?;
        } else {
            account.call(&iam::DetachRolePolicyRequest { role_name: name, policy_arn }).await?;
        }
        Ok(())
    }
}

impl std::fmt::Display for Subject {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", if self.is_user() { "user" } else { "role" }, self.name)
    }
}

/// The claim that a token needs for the subject's role.
struct Claim<'a> {
    /// The words in the role's name.
    label: String,
    operator: &'static str,
    name: &'a str,
    value: String,
}

impl<'a> Claim<'a> {
    fn parse(arguments: &'a Grantee) -> Result<Self> {
        if let Some(group) = &arguments.sso_group {
            let name = arguments.claim.as_deref().unwrap_or("groups");
            ensure!(is_word(name, "_.:/-"), "--claim {name:?}: use letters, digits and _.:/-");
            let label = format!("sso {group}");
            return Ok(Self { label, operator: "ForAnyValue:StringEquals", name, value: group.clone() });
        }

        if let Some(account) = &arguments.service_account {
            ensure!(
                is_pair(account, ".-"),
                "--service-account {account:?}: expected NAMESPACE/NAME, without wildcards"
            );
            let value = format!("system:serviceaccount:{}", account.replace('/', ":"));
            return Ok(Self { label: format!("k8s {account}"), operator: "StringEquals", name: "sub", value });
        }

        let repository = arguments.github.as_deref().context("nobody is named")?;
        ensure!(is_pair(repository, "_.@-"), "--github {repository:?}: expected OWNER/REPOSITORY, without wildcards");
        let place = arguments.environment.as_deref().or(arguments.branch.as_deref()).unwrap_or("main");
        ensure!(
            !place.is_empty() && !place.contains(['*', '?', ':']),
            "{place:?}: expected one branch or environment, without wildcards or colons"
        );
        let prefix = if arguments.environment.is_some() { "environment:" } else { "ref:refs/heads/" };
        let value = format!("repo:{repository}:{prefix}{place}");
        Ok(Self { label: format!("github {repository} {place}"), operator: "StringEquals", name: "sub", value })
    }
}

/// True for two words with a slash between them.
fn is_pair(pair: &str, punctuation: &str) -> bool {
    pair.split_once('/').is_some_and(|(first, second)| is_word(first, punctuation) && is_word(second, punctuation))
}

fn provider_arn(account: &Account, issuer: &str) -> String {
    account.arn("iam", &format!("oidc-provider/{issuer}"))
}

async fn only_sign_in_provider(account: &Account) -> Result<String> {
    let response = account.call(&ListSignInProvidersRequest { account: Some(account.id.clone()) }).await?;
    match response.providers.as_slice() {
        [provider] => Ok(provider.url().to_owned()),
        [] => bail!("the account has no single sign-on. Run `lockstep sso connect` first"),
        _ => bail!("the account has several providers. Choose one of `lockstep sso list` with --provider"),
    }
}
