//! A revocation: detaches the policies of grants, and finds the access that remains.

use crate::account::Account;
use crate::plan::{self, Change, NoPlan, Planned};
use crate::policy::{Form, Policy};
use crate::scope::{Grant, Permission, Scope};
use crate::subject::Subject;
use anyhow::{Context as _, Result, bail, ensure};
use proto::access_review::v1;
use serde::Serialize;
use std::collections::BTreeSet;

/// The end of some grants of a subject.
pub struct Revocation<'a> {
    account: &'a Account,
    subject: &'a Subject,
    grants: &'a BTreeSet<Grant>,
    /// The ARN of the user or role.
    pub principal: String,
    /// The policies to detach.
    pub policies: Vec<Policy>,
}

impl<'a> Revocation<'a> {
    /// Only reads. Fails unless the subject has every grant.
    pub async fn new(account: &'a Account, subject: &'a Subject, grants: &'a BTreeSet<Grant>) -> Result<Self> {
        let stored = subject.find(account).await?;
        let stored = stored.with_context(|| format!("the {subject} does not exist. Name it as in its grant"))?;
        let policies = granted_policies(account, subject, grants).await?;
        Ok(Self { account, subject, grants, principal: stored.arn, policies })
    }

    /// Detaches one of the policies.
    pub async fn detach(&self, policy: &Policy) -> Result<()> {
        self.subject.detach(self.account, policy).await.with_context(|| format!("failed to detach {}", policy.name))
    }

    /// Fails if it cannot tell what remains.
    pub async fn remaining(&self, is_dry_run: bool) -> Result<Remaining> {
        // A real run plans no change, so that it reports the state that it has left, with any concurrent grant.
        let detached: &[Policy] = if is_dry_run { &self.policies } else { &[] };
        let change = Change { account: self.account, principal: &self.principal, attached: None, detached };
        Remaining::after(&change, self.grants).await
    }
}

/// The access that other policies allow.
#[derive(Default)]
pub struct Remaining {
    /// Those of the revoked kind.
    pub calls: Vec<Access>,
    /// What no plan covers, for people.
    pub not_checked: BTreeSet<String>,
    /// The reads that remain after the end of a write grant.
    pub warnings: Vec<String>,
}

/// A call on a value, or on a pattern of future values.
#[derive(Serialize)]
pub struct Access {
    /// Such as `ssm:GetParameter`.
    pub action: String,
    /// An ARN.
    pub resource: String,
    /// The policies that allow it, for people.
    pub policies: Vec<String>,
    /// The condition keys that decide it.
    pub depends_on: Vec<String>,
}

impl Access {
    fn of(call: v1::Access) -> Self {
        let action = call.action().to_owned();
        let resource = call.resource().to_owned();
        Self { action, resource, policies: call.policies, depends_on: call.depends_on }
    }
}

impl Remaining {
    async fn after(change: &Change<'_>, grants: &BTreeSet<Grant>) -> Result<Self> {
        let mut remaining = Self::default();
        for Grant { scope, permission } in grants {
            let planned = complete_plan(change, scope, *permission).await?;
            remaining.calls.extend(planned.scope.possible.into_iter().map(Access::of));
            remaining.not_checked.extend(planned.not_checked);

            // The write grant allowed reads too. Those that remain are no failure: a writer may become a reader.
            if !grants.contains(&Grant { scope: scope.clone(), permission: Permission::Read }) {
                let reads = complete_plan(change, scope, Permission::Read).await?.scope.possible;
                let policies: BTreeSet<&str> =
                    reads.iter().flat_map(|read| &read.policies).map(String::as_str).collect();
                if !reads.is_empty() {
                    let policies = Vec::from_iter(policies).join(", ");
                    remaining.warnings.push(format!("reads of {} remain possible through {policies}", scope.name()));
                }
            }
        }
        Ok(remaining)
    }
}

/// Fails unless the plan covers every value, because an empty list would hide the others.
async fn complete_plan(change: &Change<'_>, scope: &Scope, permission: Permission) -> Result<Planned> {
    let cause = match change.plan(scope, permission).await {
        Ok(planned) => match plan::gap(&planned.scope) {
            None => return Ok(planned),
            Some(cause) => cause,
        },
        Err(NoPlan::Impossible(cause) | NoPlan::Failed(cause)) => cause,
    };
    bail!("cannot tell whether access to {} remains: {cause}", scope.name())
}

/// Fails unless every grant exists, so that a mistyped path does not look like a success.
async fn granted_policies(account: &Account, subject: &Subject, grants: &BTreeSet<Grant>) -> Result<Vec<Policy>> {
    let attached = subject.grants(account).await?;
    let names: Vec<&str> = attached.iter().filter_map(|arn| arn.rsplit('/').next()).collect();
    let names = if names.is_empty() { "none".to_owned() } else { names.join(", ") };

    let mut policies = Vec::new();
    for grant in grants {
        let count_before = policies.len();
        for form in Form::ALL {
            let policy = Policy::new(account, grant, form);
            if attached.contains(&policy.arn) && policy.exists(account).await? {
                policies.push(policy);
            }
        }
        ensure!(
            policies.len() > count_before,
            "nothing was changed: the {subject} has no grant of exactly --{} {} in {}. Its grants: {names}. \
             `lockstep access who` shows whether it can read a value in another way",
            grant.permission.name(),
            grant.scope.name(),
            account.region()
        );
    }
    Ok(policies)
}
