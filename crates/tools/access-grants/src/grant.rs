//! A grant: checks all that exists, and then creates and attaches what is missing.

use crate::account::Account;
use crate::findings::Findings;
use crate::policy::{Policy, Reader};
use crate::scope::Grant;
use crate::subject::Subject;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeSet;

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
        let policies = grants.iter().map(|grant| Policy::new(account, grant, reader)).collect();
        let mut plan = Self { account, subject, arn, subject_exists, policies, steps, warnings: Vec::new() };

        for grant in grants {
            let policy = Policy::new(account, grant, reader);
            let wider = Policy::new(account, grant, Reader::Console);
            let findings = Findings::of(account, &plan.arn, grant, &policy).await.context("nothing was changed")?;
            if let Some(bypass) = findings.bypass {
                // Failing would not end a bypass that exists already.
                let is_granted = attached.contains(&policy.arn) || attached.contains(&wider.arn);
                ensure!(is_granted, "nothing was changed: {bypass}");
                plan.warnings.push(bypass);
            }
            plan.warnings.extend(findings.warnings);

            if !policy.exists(account).await? {
                plan.steps.push(Step::CreatePolicy(Policy::new(account, grant, reader)));
            }
            if !attached.contains(&policy.arn) {
                plan.steps.push(Step::Attach(policy));
            }

            // A grant without the console narrows an earlier one. The reverse detaches nothing, or two concurrent grants could leave none.
            if reader == Reader::Program && attached.contains(&wider.arn) && wider.exists(account).await? {
                plan.steps.push(Step::Detach(wider));
            }
        }
        Ok(plan)
    }

    /// The missing changes, for people. Empty if the subject has the grants already.
    pub fn changes(&self) -> Vec<String> {
        self.steps.iter().map(|step| step.describe(self.subject)).collect()
    }

    /// Makes the changes. An error names those that were made.
    pub async fn apply(&self) -> Result<()> {
        for (index, step) in self.steps.iter().enumerate() {
            step.apply(self.account, self.subject).await.with_context(|| describe_failure(&self.changes(), index))?;
        }
        Ok(())
    }
}

enum Step {
    CreateSubject,
    CreatePolicy(Policy),
    Attach(Policy),
    Detach(Policy),
}

impl Step {
    fn describe(&self, subject: &Subject) -> String {
        match self {
            Self::CreateSubject => format!("create the {subject}"),
            Self::CreatePolicy(policy) => format!("create the policy {}", policy.name),
            Self::Attach(policy) => format!("attach {} to the {subject}", policy.name),
            Self::Detach(policy) => format!("detach {} from the {subject}", policy.name),
        }
    }

    async fn apply(&self, account: &Account, subject: &Subject) -> Result<()> {
        match self {
            Self::CreateSubject => subject.create(account).await,
            Self::CreatePolicy(policy) => policy.create(account).await,
            Self::Attach(policy) => subject.attach(account, policy).await,
            Self::Detach(policy) => subject.detach(account, policy).await,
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
    let arns_of = |grant| [Reader::Program, Reader::Console].map(|reader| Policy::new(account, grant, reader).arn);
    let own: BTreeSet<String> = grants.iter().flat_map(arns_of).collect();
    match subject.other_rights(account, &own).await {
        Ok(rights) if rights.is_empty() => None,
        Ok(rights) => Some(format!("the access key also has the other rights of the {subject}: {}", rights.join(", "))),
        Err(cause) => Some(format!("cannot tell whether the access key has other rights of the {subject}: {cause:#}")),
    }
}
