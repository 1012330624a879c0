//! `lockstep access grant`: makes the changes of a grant, says what it has given, and can create an access key.

use super::connection::{Connection, grantee, grants};
use super::credentials_file::CredentialsFile;
use crate::args::GrantAccess;
use crate::output::{self, Output};
use access_grants::{Grant, GrantPlan, Grantee, Policy, Reader, Subject, describe_failure, warn_of_other_rights};
use anyhow::{Context as _, Result};
use serde_json::json;
use std::collections::BTreeSet;

pub(super) async fn run(arguments: &GrantAccess) -> Result<()> {
    let change = &arguments.change;
    let grants = grants(change)?;
    let grantee = grantee(&change.grantee);
    let Connection { account, .. } = Connection::of(&change.shown.caller).await?;
    let subject = Subject::parse(&account, &grantee).await?;
    let is_program = arguments.no_console || grantee.is_workload();
    let reader = if is_program { Reader::Program } else { Reader::Console };

    let mut plan = GrantPlan::new(&account, &subject, &grants, reader).await?;
    arguments.credentials_out.as_deref().map_or(Ok(()), CredentialsFile::check)?;
    if arguments.credentials_out.is_some() && plan.subject_exists {
        plan.warnings.extend(warn_of_other_rights(&account, &subject, &grants).await);
    }

    let mut file = None;
    if !change.dry_run {
        file = arguments.credentials_out.as_deref().map(CredentialsFile::create).transpose()?;
        plan.apply().await?;
    }

    let mut changes = plan.changes();
    changes.extend(arguments.credentials_out.iter().map(|path| format!("write an access key to {}", path.display())));
    if let Some(file) = file {
        let written = file.write_new_key(&account, &subject.name).await;
        written.with_context(|| describe_failure(&changes, changes.len() - 1))?;
    }

    if change.shown.output == Output::Json {
        output::print_json_line(&json!({
            "principal": plan.arn,
            "trust_policy": subject.trust_policy(),
            "policies": plan.policies,
            "changes": changes,
            "warnings": plan.warnings,
            "dry_run": change.dry_run,
        }))?;
    } else {
        if arguments.details {
            print_policies(&subject, &plan.policies)?;
        }
        if arguments.details || change.dry_run {
            let prefix = if change.dry_run { "Would" } else { "Done:" };
            changes.iter().try_for_each(|step| output::print(&format!("{prefix} {step}")))?;
        }
        output::print(&sentence(&grantee, &grants, &plan, change.dry_run))?;

        let advice = if change.dry_run {
            (!arguments.details).then(|| "--details prints the policies.".to_owned())
        } else {
            credentials_advice(arguments, &subject, &plan.arn)
        };
        if let Some(advice) = advice {
            output::note(&advice);
        }
    }
    for warning in &plan.warnings {
        output::warn(warning);
    }
    Ok(())
}

fn print_policies(subject: &Subject, policies: &[Policy]) -> std::io::Result<()> {
    if let Some(policy) = subject.trust_policy() {
        output::print(&format!("Trust policy of the {subject}:\n{policy:#}\n"))?;
    }
    policies.iter().try_for_each(|policy| output::print(&format!("Policy {}:\n{:#}\n", policy.name, policy.document)))
}

/// Says what was given. It does not say that the grantee can read, because a Deny can prevent that.
fn sentence(grantee: &Grantee, grants: &BTreeSet<Grant>, plan: &GrantPlan<'_>, dry_run: bool) -> String {
    let grants = grants.iter().map(Grant::to_string).collect::<Vec<_>>().join(" and ");
    if plan.changes().is_empty() {
        return format!("The {grantee} already has {grants}.");
    }
    let verb = if dry_run { "Would give" } else { "Gave" };
    // A mistyped name creates a user.
    let article = if grantee.user.is_some() && !plan.subject_exists { "the new" } else { "the" };
    format!("{verb} {article} {grantee} {grants}.")
}

fn credentials_advice(arguments: &GrantAccess, subject: &Subject, arn: &str) -> Option<String> {
    if let Some(path) = &arguments.credentials_out {
        return Some(format!(
            "{} has a new access key. Give it to the application as ~/.aws/credentials, or name it in AWS_SHARED_CREDENTIALS_FILE.\n\
             To try it here, also pass `--profile default` to `lockstep exec`. Otherwise your own credentials may be used.",
            path.display()
        ));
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
