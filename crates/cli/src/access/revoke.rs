//! `lockstep access revoke`: detaches the policies of grants, and reports the access that remains.

use super::connection::{Connection, grantee, grants};
use crate::args::AccessChange;
use crate::other_regions;
use crate::output::{self, Output};
use access_grants::{Access, Remaining, Revocation, Subject};
use anyhow::{Result, ensure};
use serde_json::json;
use std::collections::BTreeSet;
use std::process::ExitCode;

/// A wide policy allows every read in the scope. The table shows this many, and JSON has all.
const ROWS_MAX: usize = 20;

pub(super) async fn run(arguments: &AccessChange) -> Result<ExitCode> {
    let grants = grants(arguments)?;
    let Connection { client, account } = Connection::of(&arguments.shown.caller).await?;
    let subject = Subject::parse(&account, &grantee(&arguments.grantee)).await?;
    let revocation = Revocation::new(&account, &subject, &grants).await?;

    let confirmation = other_regions::Confirmation::begin(&client).await;
    for policy in &revocation.policies {
        if arguments.dry_run {
            output::note(&format!("Would detach {} from the {subject}.", policy.name));
        } else {
            revocation.detach(policy).await?;
            output::note(&format!("Detached {} from the {subject}.", policy.name));
        }
    }
    let code = if arguments.dry_run { ExitCode::SUCCESS } else { confirmation.report().await };

    let Remaining { calls, not_checked, warnings } = revocation.remaining(arguments.dry_run).await?;

    if arguments.shown.output == Output::Json {
        output::print_json_line(&json!({
            "principal": revocation.principal,
            "detached": revocation.policies,
            "remaining": calls,
            "not_checked": not_checked,
            "warnings": warnings,
            "dry_run": arguments.dry_run,
        }))?;
    } else if !calls.is_empty() {
        print_table(&calls)?;
    }
    for warning in &warnings {
        output::warn(warning);
    }

    let verbs: BTreeSet<&str> = grants.iter().map(|grant| grant.permission.name()).collect();
    let verbs = Vec::from_iter(verbs);
    ensure!(calls.is_empty(), "the {subject} may still {} values through other policies", verbs.join(" or "));
    output::note(&format!(
        "Evaluated the present policies of the {subject} on these paths in account {} and {}, and found none that allows \
         {}s. Not checked: {}. `lockstep access who` lists the readers of a value.",
        account.id,
        account.region(),
        verbs.join("s and "),
        Vec::from_iter(not_checked).join(", and ")
    ));
    Ok(code)
}

fn print_table(remaining: &[Access]) -> std::io::Result<()> {
    let rows = remaining
        .iter()
        .take(ROWS_MAX)
        .map(|call| [call.action.clone(), call.resource.clone(), call.policies.join(", "), call.depends_on.join(", ")]);
    output::print(&output::table(&["ACTION", "RESOURCE", "ALLOWED BY", "DEPENDS ON"], rows))?;
    if remaining.len() > ROWS_MAX {
        output::print(&format!("and {} more", remaining.len() - ROWS_MAX))?;
    }
    Ok(())
}
