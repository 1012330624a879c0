//! `lockstep access list`: the attached policies of grants. It evaluates no policy: `who` says who can read.

use super::connection::{Connection, grantee};
use crate::args::ListGrants;
use crate::output::{self, Output};
use access_grants::{AttachedGrant, Reader, Recognized, Scope, Subject, list_grants, short_name};
use anyhow::Result;
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(super) async fn run(arguments: &ListGrants) -> Result<()> {
    let scope = arguments.path.as_deref().map(|path| Scope::parse(path, "--path")).transpose()?;
    let Connection { account, .. } = Connection::of(&arguments.shown.caller).await?;
    let subject = Subject::parse_optional(&account, &grantee(&arguments.grantee)).await?;
    let mut rows = list_grants(&account, subject.as_ref()).await?;
    if let Some(scope) = &scope {
        rows.retain(|row| row.may_overlap(scope));
    }

    let form = arguments.shown.output;
    let heading = ["PRINCIPAL", "ACCESS", "PATH", "REGION", "CONSOLE", "POLICY", "BINDS_DENIES"];
    output::print_list(form, heading, rows.iter().map(|row| cells(row, form)).collect())?;

    let edited: BTreeSet<&String> = rows.iter().filter(|row| row.recognized.is_none()).map(|row| &row.policy).collect();
    for policy in edited {
        output::warn(&format!("somebody else has written or edited {policy}. It can allow anything"));
    }
    if rows.iter().flat_map(|row| &row.recognized).any(|recognized| !recognized.form.binds_denies) {
        output::warn("a grant without BINDS_DENIES can bypass a Deny on a parameter. Grant it again to convert it");
    }
    Ok(())
}

fn cells(row: &AttachedGrant, output: Output) -> [Value; 7] {
    let (principal, policy) = match output {
        Output::Json => (json!(row.principal), json!(row.policy)),
        Output::Table => (json!(short_name(&row.principal)), json!(row.policy.rsplit('/').next())),
    };
    let Some(Recognized { grant, form, region }) = &row.recognized else {
        return [principal, json!("unknown"), Value::Null, Value::Null, Value::Null, policy, Value::Null];
    };
    let access = json!(grant.permission.name());
    let has_console = json!(form.reader == Reader::Console);
    [principal, access, json!(grant.scope.name()), json!(region), has_console, policy, json!(form.binds_denies)]
}
