//! `lockstep access who`: everybody who can read a secret, a parameter or a folder, or use a key. The cluster computes the list.

use crate::args::Caller;
use crate::output::{self, Output};
use access_grants::{Scope, short_name};
use anyhow::{Result, bail, ensure};
use clap::{ArgGroup, Args};
use proto::access_review::v1::{ListReadersRequest, Reader};
use serde_json::{Value, json};
use tonic::Code;

const HELP: &str = "With --details, THROUGH is a role that the principal can assume.
CONDITIONS is what the access depends on, such as the caller's address.
VALUES is how many values of a folder it can read. JSON names them, unless it can read all.
A user or role has at most 10 rows, even if it can assume more roles.
You need iam:GetAccountAuthorizationDetails, and the permission to describe the resource.";

/// What a node responds that does not know `Path`, and so sees an empty request.
const NO_FOLDERS: &str = "Specify exactly one of SecretId, ParameterName and KeyId.";

/// Lists everybody who can read a secret, a parameter or a folder, or use a key, and why.
#[derive(Args)]
#[command(group(ArgGroup::new("resource").required(true)), after_help = HELP)]
pub struct Who {
    /// The name or ARN of a secret.
    #[arg(long, value_name = "NAME", group = "resource")]
    secret: Option<String>,
    /// The name or ARN of a parameter.
    #[arg(long, value_name = "NAME", group = "resource")]
    parameter: Option<String>,
    /// A folder: the parameters and secrets that a grant of this path covers.
    #[arg(long, group = "resource")]
    path: Option<String>,
    /// The id, ARN or alias/NAME of a key. Lists who can decrypt or sign with it.
    #[arg(long, group = "resource")]
    key: Option<String>,
    /// Prints a table with the roles, statements and conditions.
    #[arg(long)]
    details: bool,
    /// The format of the result.
    #[arg(short, long, value_enum, default_value = "table")]
    output: Output,
    #[command(flatten)]
    caller: Caller,
}

/// Prints the readers.
///
/// # Errors
/// If the resource does not exist, or the caller may not review it.
pub async fn run(who: Who) -> Result<()> {
    if let Some(path) = &who.path {
        Scope::parse(path, "--path")?;
    }
    let client = who.caller.client()?;
    let name =
        [&who.secret, &who.parameter, &who.path, &who.key].into_iter().find_map(Clone::clone).unwrap_or_default();
    let mut request = ListReadersRequest::default();
    request.secret_id = who.secret;
    request.parameter_name = who.parameter;
    request.path = who.path;
    request.key_id = who.key;

    let response = match client.access_review().list_readers(request).await {
        Ok(response) => response.into_inner(),
        Err(status) if status.code() == Code::NotFound => bail!("{name} does not exist"),
        Err(status) if status.code() == Code::Unimplemented => {
            bail!("this server cannot list readers. Upgrade the cluster")
        }
        Err(status) if status.message().contains(NO_FOLDERS) => {
            bail!("this server cannot list the readers of a folder. Upgrade the cluster")
        }
        Err(status) => bail!("failed to list the readers of {name}: {}", status.message()),
    };

    // An empty list would say that nobody can read a folder whose name is mistyped.
    ensure!(response.value_count != Some(0), "{name} matches no parameter or secret in {}", client.region());

    // An older node sends no summaries.
    let summaries: Vec<&str> = response.readers.iter().filter_map(|reader| reader.summary.as_deref()).collect();
    if who.output == Output::Table && !who.details && !summaries.is_empty() {
        output::print(&summaries.join("\n"))?;
        output::note("--details shows the roles, statements and conditions.");
    } else if let Some(value_count) = response.value_count {
        print_folder(who.output, &response.readers, value_count)?;
    } else {
        print_resource(who.output, &response.readers)?;
    }
    for warning in &response.warnings {
        output::warn(warning);
    }
    Ok(())
}

fn print_resource(form: Output, readers: &[Reader]) -> std::io::Result<()> {
    if form == Output::Json {
        let heading = ["PRINCIPAL", "KIND", "THROUGH", "ACTIONS", "REASONS", "CONDITIONS"];
        return output::print_list(form, heading, readers.iter().map(entry).collect());
    }
    output::print(&output::table(&["PRINCIPAL", "THROUGH", "WHY", "CONDITIONS"], readers.iter().flat_map(lines)))
}

fn print_folder(form: Output, readers: &[Reader], value_count: i32) -> std::io::Result<()> {
    if form == Output::Json {
        let heading = ["PRINCIPAL", "KIND", "THROUGH", "ACTIONS", "REASONS", "CONDITIONS", "VALUE_COUNT", "RESOURCES"];
        let folder_entry = |reader: &Reader| {
            let [principal, kind, through, actions, reasons, conditions] = entry(reader);
            let resources = (reader.value_count() < value_count).then_some(&reader.resources);
            [principal, kind, through, actions, reasons, conditions, json!(reader.value_count), json!(resources)]
        };
        return output::print_list(form, heading, readers.iter().map(folder_entry).collect());
    }

    let mut rows = Vec::new();
    for reader in readers {
        let mut share = Some(format!("{} of {value_count}", reader.value_count()));
        for [principal, through, reason, condition] in lines(reader) {
            rows.push([principal, through, share.take().unwrap_or_default(), reason, condition]);
        }
    }
    output::print(&output::table(&["PRINCIPAL", "THROUGH", "VALUES", "WHY", "CONDITIONS"], rows))
}

fn entry(reader: &Reader) -> [Value; 6] {
    let Reader { principal, kind, through, actions, reasons, conditions, .. } = reader;
    [json!(principal), json!(kind), json!(through), json!(actions), json!(reasons), json!(conditions)]
}

/// A reader's lines of the table, each with one reason and one condition.
fn lines(reader: &Reader) -> Vec<[String; 4]> {
    let principal = match (reader.kind(), reader.principal()) {
        ("account", "*") => "any account".to_owned(),
        ("account", id) => format!("account {id}"),
        (_, name) => short_name(name),
    };
    let principal = [principal];
    let through = [short_name(reader.through())];
    let columns: [&[String]; 4] = [&principal, &through, &reader.reasons, &reader.conditions];
    let height = reader.reasons.len().max(reader.conditions.len()).max(1);
    (0..height).map(|line| columns.map(|column| column.get(line).cloned().unwrap_or_default())).collect()
}
