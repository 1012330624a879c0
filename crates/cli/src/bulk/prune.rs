//! `--prune`: the preview and the confirmation of a job that deletes.

use crate::args::BulkWrite;
use crate::output;
use anyhow::{Result, ensure};
use transfer::abridged;
use transfer::place::{Layout, Place};
use transfer::update::{Action, Job, Rejection, Row};

/// Whether a person was asked, which can take long.
#[derive(PartialEq, Eq)]
pub enum Confirmation {
    Asked,
    NotNeeded,
}

/// Lists the writes of a job that deletes. Asks for them, and only about what the server would do.
pub async fn confirm(job: &Job<'_>, place: &Place<'_>, arguments: &BulkWrite) -> Result<Confirmation> {
    let deletions = job.rows.iter().filter(|row| row.action == Action::Delete).count();
    if deletions == 0 || arguments.dry_run {
        return Ok(Confirmation::NotNeeded);
    }
    output::note(&output::table(&[], job.rows.iter().filter_map(|row| preview(row, place.layout))));

    let describe = |rejection: &Rejection| format!("{}: {}", rejection.full_name, rejection.cause);
    let rejections: Vec<String> = job.dry_run().await?.iter().map(describe).collect();
    ensure!(rejections.is_empty(), "nothing was changed:\n{}", abridged(&rejections, "\n"));
    if arguments.yes {
        return Ok(Confirmation::NotNeeded);
    }

    let question = format!("Make these changes, and delete {deletions} from {}?", place.path);
    ensure!(output::confirm(&question)?, "nothing was changed");
    Ok(Confirmation::Asked)
}

/// Finds what the conditions of the writes cannot: a changed source, and a parameter that was created again with the same version number.
pub fn check_same(confirmed: &Job<'_>, current: &Job<'_>) -> Result<()> {
    ensure!(
        confirmed.fingerprint == current.fingerprint,
        "nothing was changed: someone else has changed the values since the preview"
    );
    Ok(())
}

fn preview(row: &Row, layout: Layout) -> Option<[String; 3]> {
    let (verb, detail) = match (row.action, layout) {
        (Action::Create, _) => ("create", ""),
        (Action::Update, _) => ("update", ""),
        (Action::Delete, Layout::Parameters) => ("delete", "with all of its versions, for good"),
        (Action::Delete, Layout::Secrets) => ("delete", "after its recovery window"),
        (Action::Delete, Layout::Members) => ("delete", "from the next version"),
        (Action::Unchanged | Action::Skip | Action::Empty, _) => return None,
    };
    Some([verb.to_owned(), row.name.clone(), detail.to_owned()])
}
