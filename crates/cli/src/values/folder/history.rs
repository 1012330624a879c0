//! `history --recursive`: lists the changes below a path.

use crate::args::Shown;
use crate::endpoints::Service;
use crate::output::{self, Output};
use crate::server::Server;
use anyhow::Result;
use serde_json::{Value, json};
use transfer::folder::{Change, History, Written};
use transfer::place::Place;
use transfer::{Kind, abridged};

pub async fn history(path: &str, shown: &Shown) -> Result<()> {
    let server = Server::Cluster(shown.caller.client_for(&[Service::Ssm])?);
    let place = Place::new(Kind::Parameter, path, &server)?;
    let history = History::read(&place).await?;

    let mut rows = Vec::new();
    for change in history.changes() {
        let parameters = match shown.output {
            Output::Json => change.parameters.iter().map(entry).collect(),
            Output::Table => Value::from(cell(&place, &change)),
        };
        rows.push([json!(change.id), json!(time(&change)?), json!(change.author), parameters]);
    }
    output::print_list(shown.output, ["CHANGE", "CREATED", "AUTHOR", "PARAMETERS"], rows)?;

    let truncated: Vec<String> = history.truncated().map(|(name, _)| name.to_owned()).collect();
    if !truncated.is_empty() {
        let names = abridged(&truncated, ", ");
        output::warn(&format!("the first versions of {names} are no longer stored, and are not listed"));
    }
    if shown.output == Output::Table {
        output::note("Deleted parameters have no versions, and are not listed.");
    }
    Ok(())
}

/// To the second, as in the history of one name.
pub(super) fn time(change: &Change) -> Result<String> {
    Ok(jiff::Timestamp::from_second(change.written_at_ms / 1_000)?.to_string())
}

fn entry(written: &Written) -> Value {
    let previous_version = written.previous_version.map(|number| number.to_string());
    json!({"name": written.name, "previous_version": previous_version, "version": written.version.to_string()})
}

/// Such as `db/user:2, port:1 (new)`.
fn cell(place: &Place<'_>, change: &Change) -> String {
    let describe = |Written { name, previous_version, version }: &Written| {
        let name = name.strip_prefix(place.path.as_str()).unwrap_or(name);
        format!("{name}:{version}{}", if previous_version.is_none() { " (new)" } else { "" })
    };
    abridged(&change.parameters.iter().map(describe).collect::<Vec<_>>(), ", ")
}
