//! `lockstep access grant`: checks all that exists, and then creates and attaches what is missing.

use super::account::Account;
use super::credentials_file::CredentialsFile;
use super::findings::Findings;
use super::policy::{Policy, Reader};
use super::scope::Grant;
use super::subject::Subject;
use crate::args::GrantAccess;
use crate::output::{self, Output};
use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use std::collections::BTreeSet;

pub(super) async fn run(arguments: &GrantAccess) -> Result<()> {
    let change = &arguments.change;
    let grants = Grant::parse_all(change)?;
    let account = Account::of(&change.shown.caller).await?;
    let subject = Subject::parse(&account, &change.grantee).await?;
    let is_program =
        arguments.no_console || change.grantee.service_account.is_some() || change.grantee.github.is_some();
    let reader = if is_program { Reader::Program } else { Reader::Console };

    let plan = Plan::new(&account, &subject, &grants, reader).await?;
    let mut changes: Vec<String> = plan.steps.iter().map(|step| step.describe(&subject)).collect();
    changes.extend(arguments.credentials_out.iter().map(|path| format!("write an access key to {}", path.display())));

    arguments.credentials_out.as_deref().map_or(Ok(()), CredentialsFile::check)?;
    let mut warnings = plan.warnings.clone();
    if arguments.credentials_out.is_some() && plan.subject_exists {
        warnings.extend(warn_of_other_rights(&account, &subject, &grants).await);
    }

    if !change.dry_run {
        let file = arguments.credentials_out.as_deref().map(CredentialsFile::create).transpose()?;
        for (index, step) in plan.steps.iter().enumerate() {
            step.apply(&account, &subject).await.with_context(|| failure(&changes, index))?;
        }
        if let Some(file) = file {
            file.write_new_key(&account, &subject.name).await.with_context(|| failure(&changes, plan.steps.len()))?;
        }
    }

    let policies: Vec<Policy> = grants.iter().map(|grant| Policy::new(&account, grant, reader)).collect();
    if change.shown.output == Output::Json {
        output::print_json_line(&json!({
            "principal": plan.arn,
            "trust_policy": subject.trust_policy(),
            "policies": policies,
            "changes": changes,
            "warnings": warnings,
            "dry_run": change.dry_run,
        }))?;
    } else {
        print_text(&subject, &policies, &changes, change.dry_run)?;
        if let Some(advice) = credentials_advice(arguments, &subject, &plan.arn).filter(|_| !change.dry_run) {
            output::note(&advice);
        }
    }
    for warning in &warnings {
        output::complain(&format!("warning: {warning}"));
    }
    Ok(())
}

struct Plan {
    /// The ARN of the user or role.
    arn: String,
    subject_exists: bool,
    steps: Vec<Step>,
    warnings: Vec<String>,
}

impl Plan {
    async fn new(account: &Account, subject: &Subject, grants: &BTreeSet<Grant>, reader: Reader) -> Result<Self> {
        let existing = subject.find_for_grant(account).await?;
        let subject_exists = existing.is_some();
        let attached = if subject_exists { subject.grants(account).await? } else { BTreeSet::new() };
        let (arn, steps) = match existing {
            Some(arn) => (arn, Vec::new()),
            None => (subject.planned_arn(account).await?, vec![Step::CreateSubject]),
        };
        let mut plan = Self { arn, subject_exists, steps, warnings: Vec::new() };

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

            // --no-console narrows an earlier grant. The reverse detaches nothing, or two concurrent grants could leave none.
            if reader == Reader::Program && attached.contains(&wider.arn) && wider.exists(account).await? {
                plan.steps.push(Step::Detach(wider));
            }
        }
        Ok(plan)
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
fn failure(changes: &[String], failed: usize) -> String {
    let mut lines: Vec<String> = changes[..failed].iter().map(|change| format!("done: {change}")).collect();
    lines.push(format!("failed to {}", changes[failed]));
    lines.join("\n")
}

/// An access key has all rights of its user, but the file is meant for a program that needs only these grants.
async fn warn_of_other_rights(account: &Account, subject: &Subject, grants: &BTreeSet<Grant>) -> Option<String> {
    let arns_of = |grant| [Reader::Program, Reader::Console].map(|reader| Policy::new(account, grant, reader).arn);
    let own: BTreeSet<String> = grants.iter().flat_map(arns_of).collect();
    match subject.other_rights(account, &own).await {
        Ok(rights) if rights.is_empty() => None,
        Ok(rights) => Some(format!("the access key also has the other rights of the {subject}: {}", rights.join(", "))),
        Err(cause) => Some(format!("cannot tell whether the access key has other rights of the {subject}: {cause:#}")),
    }
}

fn print_text(subject: &Subject, policies: &[Policy], changes: &[String], dry_run: bool) -> std::io::Result<()> {
    if let Some(policy) = subject.trust_policy() {
        output::print(&format!("Trust policy of the {subject}:\n{policy:#}\n"))?;
    }
    for policy in policies {
        output::print(&format!("Policy {}:\n{:#}\n", policy.name, policy.document))?;
    }
    if changes.is_empty() {
        return output::print(&format!("The {subject} has this grant already."));
    }
    let prefix = if dry_run { "Would" } else { "Done:" };
    changes.iter().try_for_each(|change| output::print(&format!("{prefix} {change}")))
}

fn credentials_advice(arguments: &GrantAccess, subject: &Subject, arn: &str) -> Option<String> {
    if arguments.credentials_out.is_some() {
        return Some(
            "Give the application the file as ~/.aws/credentials, or name it in AWS_SHARED_CREDENTIALS_FILE.\n\
             To try it here, also pass `--profile default` to `lockstep exec`. Otherwise your own credentials may be used."
                .to_owned(),
        );
    }
    if arguments.change.grantee.user.is_some() {
        return Some("If the user needs an access key, run this again with --credentials-out FILE.".to_owned());
    }
    if arguments.change.grantee.sso_group.is_some() {
        return Some(format!("Members sign in to the console, or with `lockstep login --role {}`.", subject.name));
    }
    subject.trust_policy().map(|_| {
        format!("Give the workload AWS_ROLE_ARN={arn}, and the path of its token in AWS_WEB_IDENTITY_TOKEN_FILE.")
    })
}
