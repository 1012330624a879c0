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
    let heading = ["PRINCIPAL", "ACCESS", "PATH", "REGION", "CONSOLE", "POLICY"];
    output::print_list(form, heading, rows.iter().map(|row| cells(row, form)).collect())?;

    let edited: BTreeSet<&String> = rows.iter().filter(|row| row.recognized.is_none()).map(|row| &row.policy).collect();
    for policy in edited {
        output::complain(&format!("warning: somebody else has written or edited {policy}. It can allow anything"));
    }
    Ok(())
}

fn cells(row: &AttachedGrant, form: Output) -> [Value; 6] {
    let (principal, policy) = match form {
        Output::Json => (json!(row.principal), json!(row.policy)),
        Output::Table => (json!(short_name(&row.principal)), json!(row.policy.rsplit('/').next())),
    };
    let Some(Recognized { grant, reader, region }) = &row.recognized else {
        return [principal, json!("unknown"), Value::Null, Value::Null, Value::Null, policy];
    };
    let has_console = *reader == Reader::Console;
    [principal, json!(grant.permission.name()), json!(grant.scope.name()), json!(region), json!(has_console), policy]
}
