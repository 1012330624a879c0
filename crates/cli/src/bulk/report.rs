//! Runs the job of `import` or `copy`, and prints what it has done.

use crate::args::BulkWrite;
use crate::output::{self, Output};
use crate::progress;
use anyhow::Result;
use serde_json::json;
use std::collections::BTreeSet;
use transfer::describe_change;
use transfer::place::Place;
use transfer::update::{Action, Existing, Job, Options, Rejection, Row, Stored};

pub fn options(arguments: &BulkWrite) -> Options {
    let existing = match (arguments.overwrite, arguments.skip_existing) {
        (true, _) => Existing::Overwrite,
        (false, true) => Existing::Skip,
        (false, false) => Existing::Reject,
    };
    Options { existing, key: arguments.key.clone(), new_type: None, prunes: arguments.prune }
}

/// Prints the notes, unless the job has a problem. They come first: a job that stops halfway has already moved some values.
pub fn announce(job: &Job<'_>) -> Result<()> {
    job.check()?;
    for note in &job.notes {
        output::note(&note.to_string());
    }
    Ok(())
}

pub async fn run(job: &Job<'_>, place: &Place<'_>, arguments: &BulkWrite, form: Output) -> Result<()> {
    let mut stored = Stored::default();
    if arguments.dry_run {
        warn_of_failures(job).await;
    } else {
        let storing = progress::items("Storing", job.values());
        stored = job.run(&|count| storing.inc(count as u64)).await?;
        drop(storing);
        for note in stored.notes.iter().filter(|note| !job.notes.contains(note)) {
            output::note(&note.to_string());
        }
    }

    print_rows(job, place, &stored, form)?;
    stored.check()?;
    if !arguments.dry_run {
        output::note(&describe_change(&stored.distinct_change_ids()));
    }

    let count = |wanted: Action| job.rows.iter().filter(|row| row.action == wanted).count();
    let prefix = if arguments.dry_run { "Dry run, nothing was stored: " } else { "" };
    let deleted = if arguments.prune { format!(", {} deleted", count(Action::Delete)) } else { String::new() };
    output::note(&format!(
        "{prefix}{} new, {} changed, {} unchanged, {} skipped{deleted}.",
        count(Action::Create),
        count(Action::Update),
        count(Action::Unchanged),
        count(Action::Skip)
    ));
    if count(Action::Empty) > 0 {
        output::note(&format!("{} left out: only the members of a JSON secret can be empty.", count(Action::Empty)));
    }
    Ok(())
}

fn print_rows(job: &Job<'_>, place: &Place<'_>, stored: &Stored, form: Output) -> std::io::Result<()> {
    let overtaken: BTreeSet<&String> = stored.overtaken.iter().collect();
    let action =
        |row: &Row| if overtaken.contains(&place.full_name(&row.name)) { "conflict" } else { row.action.name() };
    if form == Output::Table {
        let rows = job.rows.iter().map(|row| [json!(row.name), json!(action(row))]);
        return output::print_list(form, ["NAME", "ACTION"], rows.collect());
    }

    let change_id = |row: &Row| stored.change_ids.get(&place.full_name(&row.name));
    let entry = |row: &Row| json!({"name": row.name, "action": action(row), "change_id": change_id(row)});
    output::print_json_line(&job.rows.iter().map(entry).collect::<Vec<_>>())
}

/// These are only warnings, because a caller who may not write can make a dry run.
async fn warn_of_failures(job: &Job<'_>) {
    let warnings: Vec<String> = match job.dry_run().await {
        Ok(rejections) => {
            let warning =
                |rejection: Rejection| format!("warning: {} would fail: {}", rejection.full_name, rejection.cause);
            rejections.into_iter().map(warning).collect()
        }
        Err(cause) => vec![format!("warning: {cause}")],
    };
    if !warnings.is_empty() {
        output::note(&transfer::abridged(&warnings, "\n"));
    }
}
