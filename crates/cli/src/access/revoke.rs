//! `lockstep access revoke`: detaches the policies of grants, and reports the access that remains.

use super::account::{Account, text};
use super::plan::{self, Change, NoPlan, Planned};
use super::policy::{Policy, Reader};
use super::scope::{Grant, Permission, Scope};
use super::subject::Subject;
use crate::args::AccessChange;
use crate::other_regions;
use crate::output::{self, Output};
use anyhow::{Context as _, Result, bail, ensure};
use proto::access_review::v1::Access;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::process::ExitCode;

/// A wide policy allows every read in the scope. The table shows this many, and JSON has all.
const ROWS_MAX: usize = 20;

pub(super) async fn run(arguments: &AccessChange) -> Result<ExitCode> {
    let grants = Grant::parse_all(arguments)?;
    let account = Account::of(&arguments.shown.caller).await?;
    let subject = Subject::parse(&account, &arguments.grantee).await?;
    let stored = subject.find(&account).await?;
    let stored =
        stored.with_context(|| format!("the {subject} does not exist. Use the same options as for `grant`"))?;
    let policies = granted_policies(&account, &subject, &grants).await?;

    let confirmation = other_regions::Confirmation::begin(&account.client).await;
    for policy in &policies {
        if arguments.dry_run {
            output::note(&format!("Would detach {} from the {subject}.", policy.name));
        } else {
            subject.detach(&account, policy).await.with_context(|| format!("failed to detach {}", policy.name))?;
            output::note(&format!("Detached {} from the {subject}.", policy.name));
        }
    }
    let code = if arguments.dry_run { ExitCode::SUCCESS } else { confirmation.report().await };

    // A real run plans no change, so that it reports the state that it has left, with any concurrent grant.
    let detached: &[Policy] = if arguments.dry_run { &policies } else { &[] };
    let change = Change { account: &account, principal: text(&stored["Arn"]), attached: None, detached };
    let Remaining { calls, not_checked, warnings } = Remaining::after(&change, &grants).await?;

    if arguments.shown.output == Output::Json {
        output::print_json_line(&json!({
            "principal": change.principal,
            "detached": policies,
            "remaining": calls.iter().map(entry).collect::<Vec<_>>(),
            "not_checked": not_checked,
            "warnings": warnings,
            "dry_run": arguments.dry_run,
        }))?;
    } else if !calls.is_empty() {
        print_table(&calls)?;
    }
    for warning in &warnings {
        output::complain(&format!("warning: {warning}"));
    }

    let verbs: BTreeSet<&str> = grants.iter().map(|grant| grant.permission.name()).collect();
    let verbs = Vec::from_iter(verbs);
    ensure!(calls.is_empty(), "the {subject} may still {} values through other policies", verbs.join(" or "));
    output::note(&format!(
        "No other policy allows the {subject} these {}s. Not checked: {}. `lockstep access who` lists all readers.",
        verbs.join("s and "),
        Vec::from_iter(not_checked).join(", and ")
    ));
    Ok(code)
}

/// The access that other policies allow.
#[derive(Default)]
struct Remaining {
    /// Those of the revoked kind.
    calls: Vec<Access>,
    not_checked: BTreeSet<String>,
    warnings: Vec<String>,
}

impl Remaining {
    async fn after(change: &Change<'_>, grants: &BTreeSet<Grant>) -> Result<Self> {
        let mut remaining = Self::default();
        for Grant { scope, permission } in grants {
            let planned = complete_plan(change, scope, *permission).await?;
            remaining.calls.extend(planned.scope.possible);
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

/// Fails unless the plan covers every value, because only then does an empty list mean that nothing remains.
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
        for reader in [Reader::Program, Reader::Console] {
            let policy = Policy::new(account, grant, reader);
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
            account.client.region()
        );
    }
    Ok(policies)
}

fn entry(call: &Access) -> Value {
    json!({"action": call.action, "resource": call.resource, "policies": call.policies, "depends_on": call.depends_on})
}

fn print_table(remaining: &[Access]) -> std::io::Result<()> {
    let rows = remaining.iter().take(ROWS_MAX).map(|call| {
        [call.action().to_owned(), call.resource().to_owned(), call.policies.join(", "), call.depends_on.join(", ")]
    });
    output::print(&output::table(&["ACTION", "RESOURCE", "ALLOWED BY", "DEPENDS ON"], rows))?;
    if remaining.len() > ROWS_MAX {
        output::print(&format!("and {} more", remaining.len() - ROWS_MAX))?;
    }
    Ok(())
}
