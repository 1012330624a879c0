//! `lockstep access list`: the attached policies of grants. It evaluates no policy: `who` says who can read.

use super::account::{Account, all_entries, entries, short_name, text};
use super::policy::{IAM_PATH, Policy, Reader, Recognized, decode};
use super::scope::Scope;
use super::subject::Subject;
use crate::args::ListGrants;
use crate::output::{self, Output};
use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashMap};

/// IAM's largest page.
pub(super) const PAGE_MAX: usize = 1_000;

/// A policy of a grant, attached to a user, group or role.
struct Row<'a> {
    principal: &'a str,
    policy: &'a str,
    /// `None` if somebody else has written or edited the policy.
    recognized: Option<&'a Recognized>,
}

pub(super) async fn run(arguments: &ListGrants) -> Result<()> {
    let scope = arguments.path.as_deref().map(|path| Scope::parse(path, "path")).transpose()?;
    let account = Account::of(&arguments.shown.caller).await?;
    let subject = Subject::parse_optional(&account, &arguments.grantee).await?;
    let request = json!({"Filter": ["User", "Role", "Group", "LocalManagedPolicy"], "MaxItems": PAGE_MAX});
    let pages = account.pages("GetAccountAuthorizationDetails", request).await?;

    let grants = recognize_all(&account, &pages)?;
    let prefix = account.arn("iam", &format!("policy{IAM_PATH}"));
    let mut rows = Vec::new();
    for identity in identities(&pages, subject.as_ref())? {
        let attached = entries(&identity["AttachedManagedPolicies"]).iter().map(|policy| text(&policy["PolicyArn"]));
        for policy in attached.filter(|arn| arn.starts_with(&prefix)) {
            rows.push(Row { principal: text(&identity["Arn"]), policy, recognized: grants.get(policy) });
        }
    }
    if let Some(scope) = &scope {
        rows.retain(|row| row.may_overlap(scope));
    }
    rows.sort_by_key(|row| (row.principal, row.recognized.map(|recognized| &recognized.grant), row.policy));

    let form = arguments.shown.output;
    let heading = ["PRINCIPAL", "ACCESS", "PATH", "REGION", "CONSOLE", "POLICY"];
    output::print_list(form, heading, rows.iter().map(|row| row.cells(form)).collect())?;

    let edited: BTreeSet<&str> = rows.iter().filter(|row| row.recognized.is_none()).map(|row| row.policy).collect();
    for policy in edited {
        output::complain(&format!("warning: somebody else has written or edited {policy}. It can allow anything"));
    }
    Ok(())
}

/// The policies that are as `grant` creates them, by their ARNs.
pub(super) fn recognize_all<'a>(account: &Account, pages: &'a [Value]) -> Result<HashMap<&'a str, Recognized>> {
    let mut grants = HashMap::new();
    for policy in all_entries(pages, "Policies").filter(|policy| policy["Path"] == IAM_PATH) {
        let arn = text(&policy["Arn"]);
        let mut versions = entries(&policy["PolicyVersionList"]).iter();
        let version = versions.find(|version| version["VersionId"] == policy["DefaultVersionId"]);
        let document = decode(&version.with_context(|| format!("{arn} has no default version"))?["Document"])?;
        grants.extend(Policy::recognize(account, arn, &document).map(|recognized| (arn, recognized)));
    }
    Ok(grants)
}

/// All users, roles and groups, or only the subject and its groups.
fn identities<'a>(pages: &'a [Value], subject: Option<&Subject>) -> Result<Vec<&'a Value>> {
    let groups = all_entries(pages, "GroupDetailList");
    let Some(subject) = subject else {
        return Ok(all_entries(pages, "UserDetailList")
            .chain(all_entries(pages, "RoleDetailList"))
            .chain(groups)
            .collect());
    };

    // IAM ignores the case of names.
    let (list, name) = if subject.is_user() { ("UserDetailList", "UserName") } else { ("RoleDetailList", "RoleName") };
    let identity = all_entries(pages, list).find(|identity| text(&identity[name]).eq_ignore_ascii_case(&subject.name));
    let identity = identity.with_context(|| format!("the {subject} does not exist"))?;
    let is_member = |group: &&Value| {
        let mut names = entries(&identity["GroupList"]).iter().map(text);
        names.any(|name| name.eq_ignore_ascii_case(text(&group["GroupName"])))
    };
    Ok(groups.filter(is_member).chain([identity]).collect())
}

impl Row<'_> {
    fn may_overlap(&self, scope: &Scope) -> bool {
        let Some(Recognized { grant, .. }) = self.recognized else { return true };
        grant.scope.covers(scope.name()) || scope.covers(grant.scope.name())
    }

    fn cells(&self, form: Output) -> [Value; 6] {
        let (principal, policy) = match form {
            Output::Json => (json!(self.principal), json!(self.policy)),
            Output::Table => (json!(short_name(self.principal)), json!(self.policy.rsplit('/').next())),
        };
        let Some(Recognized { grant, reader, region }) = self.recognized else {
            return [principal, json!("unknown"), Value::Null, Value::Null, Value::Null, policy];
        };
        let has_console = *reader == Reader::Console;
        [
            principal,
            json!(grant.permission.name()),
            json!(grant.scope.name()),
            json!(region),
            json!(has_console),
            policy,
        ]
    }
}
