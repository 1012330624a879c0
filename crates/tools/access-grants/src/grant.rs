//! A grant: checks all that exists, and then creates and attaches what is missing.

use crate::account::Account;
use crate::findings::Findings;
use crate::plan::Change;
use crate::policy::{Form, Policy, Reader};
use crate::scope::Grant;
use crate::subject::Subject;
use anyhow::{Context as _, Result, ensure};
use api::CallError;
use proto::access_review::v1::GetOwnAccessRequest;
use std::collections::BTreeSet;

const UNBOUND: &str =
    "until every node of this Region is upgraded, a grant can bypass a Deny that is added later. Then grant again";

/// The changes that give a subject some grants.
pub struct GrantPlan<'a> {
    account: &'a Account,
    subject: &'a Subject,
    /// The ARN of the user or role.
    pub arn: String,
    /// False if the plan creates it.
    pub subject_exists: bool,
    /// One for each grant.
    pub policies: Vec<Policy>,
    steps: Vec<Step>,
    /// What may block the access, and what could not be checked.
    pub warnings: Vec<String>,
}

impl<'a> GrantPlan<'a> {
    /// Only reads. Fails if a grant would bypass a Deny.
    pub async fn new(
        account: &'a Account,
        subject: &'a Subject,
        grants: &BTreeSet<Grant>,
        reader: Reader,
    ) -> Result<Self> {
        let existing = subject.find_for_grant(account).await?;
        let subject_exists = existing.is_some();
        let attached = if subject_exists { subject.grants(account).await? } else { BTreeSet::new() };
        let (arn, steps) = match existing {
            Some(arn) => (arn, Vec::new()),
            None => (subject.planned_arn(account).await?, vec![Step::CreateSubject]),
        };
        let form = Form { reader, binds_denies: can_bind_denies(account).await.context("nothing was changed")? };
        let policies = grants.iter().map(|grant| Policy::new(account, grant, form)).collect();
        let warnings = if form.binds_denies { Vec::new() } else { vec![UNBOUND.to_owned()] };

        let mut plan = Self { account, subject, arn, subject_exists, policies, steps, warnings };
        for grant in grants {
            plan.add(grant, form, &attached).await?;
        }
        Ok(plan)
    }

    /// Adds the steps and warnings of one grant. `attached` has the ARNs of the subject's grants.
    async fn add(&mut self, grant: &Grant, form: Form, attached: &BTreeSet<String>) -> Result<()> {
        let account = self.account;
        let policy = Policy::new(account, grant, form);
        let mut is_granted = false;
        let mut replaced = Vec::new();
        let mut detachments = Vec::new();
        for other_form in Form::ALL {
            let other = Policy::new(account, grant, other_form);
            is_granted |= attached.contains(&other.arn);
            if attached.contains(&other.arn) && form.replaces(other_form) && other.exists(account).await? {
                let is_conversion = form.binds_denies && !other_form.binds_denies;
                let replaced_policy = Policy::new(account, grant, other_form);
                detachments.push(if is_conversion {
                    Step::DetachOlder(replaced_policy)
                } else {
                    Step::Detach(replaced_policy)
                });
                replaced.push(other);
            }
        }

        let change = Change { account, principal: &self.arn, attached: Some(&policy), detached: &replaced };
        let findings = Findings::of(&change, grant, form).await.context("nothing was changed")?;
        if let Some(bypass) = findings.bypass {
            // Failing would not end a bypass that exists already.
            ensure!(is_granted, "nothing was changed: {bypass}");
            self.warnings.push(bypass);
        }
        self.warnings.extend(findings.warnings);

        if !policy.exists(account).await? {
            self.steps.push(Step::CreatePolicy(Policy::new(account, grant, form)));
        }
        if !attached.contains(&policy.arn) {
            self.steps.push(Step::Attach(policy));
        }
        self.steps.extend(detachments);
        Ok(())
    }

    /// The missing changes, for people. Empty if the subject has the grants already.
    pub fn changes(&self) -> Vec<String> {
        self.steps.iter().map(|step| step.describe(self.subject)).collect()
    }

    /// Makes the changes. An error names those that were made.
    ///
    /// Repeating a grant never needed the permission to detach one. So an older grant that the caller may not detach leaves the changes,
    /// and becomes a warning.
    pub async fn apply(&mut self) -> Result<()> {
        let is_denied =
            |error: &anyhow::Error| error.downcast_ref::<CallError>().is_some_and(|cause| cause.is("AccessDenied"));
        let mut index = 0;
        while let Some(step) = self.steps.get(index) {
            match (step.apply(self.account, self.subject).await, step) {
                (Ok(()), _) => index += 1,
                (Err(error), Step::DetachOlder(older)) if is_denied(&error) => {
                    self.warnings.push(format!(
                        "you may not detach the older grant {}, which can still bypass a Deny",
                        older.name
                    ));
                    self.steps.remove(index);
                }
                (Err(error), _) => return Err(error.context(describe_failure(&self.changes(), index))),
            }
        }
        Ok(())
    }
}

/// False while a node of the Region would deny every call under such a grant.
async fn can_bind_denies(account: &Account) -> Result<bool> {
    match account.call(&GetOwnAccessRequest::default()).await {
        Err(error) if error.is("UnknownOperation") => Ok(false),
        response => Ok(response?.grants_bind_denies()),
    }
}

enum Step {
    CreateSubject,
    CreatePolicy(Policy),
    Attach(Policy),
    Detach(Policy),
    /// A policy of the same grant that does not bind Denies.
    DetachOlder(Policy),
}

impl Step {
    fn describe(&self, subject: &Subject) -> String {
        match self {
            Self::CreateSubject => format!("create the {subject}"),
            Self::CreatePolicy(policy) => format!("create the policy {}", policy.name),
            Self::Attach(policy) => format!("attach {} to the {subject}", policy.name),
            Self::Detach(policy) | Self::DetachOlder(policy) => format!("detach {} from the {subject}", policy.name),
        }
    }

    async fn apply(&self, account: &Account, subject: &Subject) -> Result<()> {
        match self {
            Self::CreateSubject => subject.create(account).await,
            Self::CreatePolicy(policy) => policy.create(account).await,
            Self::Attach(policy) => subject.attach(account, policy).await,
            Self::Detach(policy) | Self::DetachOlder(policy) => subject.detach(account, policy).await,
        }
    }
}

/// The message for a change that failed. The earlier ones stay, so it names them.
pub fn describe_failure(changes: &[String], failed: usize) -> String {
    let mut lines: Vec<String> = changes[..failed].iter().map(|change| format!("done: {change}")).collect();
    lines.push(format!("failed to {}", changes[failed]));
    lines.join("\n")
}

/// An access key has all rights of its user, but it is meant for a program that needs only these grants.
pub async fn warn_of_other_rights(account: &Account, subject: &Subject, grants: &BTreeSet<Grant>) -> Option<String> {
    let arns_of = |grant| Form::ALL.map(|form| Policy::new(account, grant, form).arn);
    let own: BTreeSet<String> = grants.iter().flat_map(arns_of).collect();
    match subject.other_rights(account, &own).await {
        Ok(rights) if rights.is_empty() => None,
        Ok(rights) => Some(format!("the access key also has the other rights of the {subject}: {}", rights.join(", "))),
        Err(cause) => Some(format!("cannot tell whether the access key has other rights of the {subject}: {cause:#}")),
    }
}
