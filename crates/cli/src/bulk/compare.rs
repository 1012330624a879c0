//! `compare`: lists the differences between two places.

use super::open;
use crate::args::CompareValues;
use crate::output::{self, Output};
use crate::values::Kind;
use crate::{one_view, progress};
use anyhow::Result;
use futures::future::try_join;
use serde::Serialize;
use std::collections::BTreeSet;
use transfer::object::quote;
use transfer::place::{Entry, Keep, Tier, ValueType};

/// Exit code of --check for a difference, as that of `lockstep apply --check`.
const DIFFERENT: i32 = 3;

#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    differences: Vec<&'static str>,
    from: Option<Side<'a>>,
    to: Option<Side<'a>>,
}

#[derive(Serialize)]
struct Side<'a> {
    #[serde(rename = "type")]
    value_type: ValueType,
    #[serde(skip_serializing_if = "Option::is_none")]
    tier: Option<Tier>,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<&'a str>,
}

pub async fn run(kind: Kind, arguments: &CompareValues) -> Result<()> {
    let servers = open::servers(kind, &arguments.paths, &arguments.shown.caller)?;
    let [from, to] = open::pair(kind, &arguments.paths, &servers)?;
    let keep = if arguments.show_values { Keep::Value } else { Keep::Digest };
    let reading = progress::count("Reading");
    let advance = |count| reading.inc(count as u64);
    let (source, destination) = try_join(from.read_source(keep, &advance), to.read(keep, &advance)).await?;
    drop(reading);
    one_view::note_place(&from, &source);
    one_view::note_place(&to, &destination);

    let names: BTreeSet<&String> = source.entries.keys().chain(destination.entries.keys()).collect();
    let mut rows = Vec::new();
    for &name in &names {
        let entries = [source.entries.get(name), destination.entries.get(name)];
        let differences = differences(entries);
        if !differences.is_empty() {
            let [from, to] = entries.map(|entry| entry.map(|entry| side(entry, arguments.show_values)));
            rows.push(Row { name, differences, from, to });
        }
    }

    if arguments.shown.output == Output::Json {
        output::print_json_line(&rows)?;
    } else if !rows.is_empty() {
        output::print(&output::table(&["NAME", "DIFFERENCE", "FROM", "TO"], rows.iter().map(cells)))?;
    }
    output::note(&format!("{} different, {} equal.", rows.len(), names.len() - rows.len()));

    if arguments.check && !rows.is_empty() {
        // The output is flushed, and no call is in progress.
        std::process::exit(DIFFERENT);
    }
    Ok(())
}

fn differences([from, to]: [Option<&Entry>; 2]) -> Vec<&'static str> {
    let Some(from) = from else { return vec!["extra"] };
    let Some(to) = to else { return vec!["missing"] };
    let differences = [
        (from.value != to.value).then_some("value"),
        (from.value_type != to.value_type).then_some("type"),
        (from.tier.is_some() && to.tier.is_some() && from.tier != to.tier).then_some("tier"),
    ];
    differences.into_iter().flatten().collect()
}

fn side(entry: &Entry, shows_value: bool) -> Side<'_> {
    Side { value_type: entry.value_type, tier: entry.tier, value: shows_value.then_some(entry.value.as_str()) }
}

fn cells(row: &Row<'_>) -> [String; 4] {
    [row.name.to_owned(), row.differences.join(", "), cell(row.from.as_ref()), cell(row.to.as_ref())]
}

fn cell(side: Option<&Side<'_>>) -> String {
    let Some(side) = side else { return "-".to_owned() };
    let tier = if side.tier == Some(Tier::Advanced) { ", Advanced" } else { "" };
    match side.value {
        Some(value) => format!("{} ({:?}{tier})", quote(value), side.value_type),
        None => format!("{:?}{tier}", side.value_type),
    }
}
