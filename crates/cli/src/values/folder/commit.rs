//! The steps that all changes of a folder share: the preview, the server's check, the confirmation, and the report.

use crate::args::ChangeOptions;
use crate::output::{self, Output};
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use transfer::folder::{Action, Proposal, Step};
use transfer::place::Place;

/// What a command has done, or would do without `--dry-run`.
pub(super) struct Report {
    /// For `-o json`.
    pub document: Value,
    /// A sentence for people.
    pub summary: String,
}

impl Report {
    pub fn print(&self, options: &ChangeOptions) -> Result<()> {
        match options.shown.output {
            Output::Json => output::print_json_line(&self.document)?,
            Output::Table => output::note(&self.summary),
        }
        Ok(())
    }
}

/// Lists every write, without its value.
pub(super) fn preview(proposal: &Proposal) {
    let row = |step: &Step| {
        let current = proposal.current_version(step).unwrap_or_default();
        let detail = match step.action {
            Action::Create { .. } => "as a SecureString".to_owned(),
            Action::Update { restored_version: Some(restored), .. } => {
                format!("from version {current} to the value of version {restored}")
            }
            Action::Update { .. } => format!("from version {current}"),
            Action::Delete => "with all of its versions, for good".to_owned(),
        };
        [step.action.name().to_owned(), step.name.clone(), detail]
    };
    if !proposal.steps().is_empty() {
        output::note(&output::table(&[], proposal.steps().iter().map(row)));
    }
}

/// Commits a proposal after its preview. Asks first, and only about what the server would do.
pub(super) async fn commit(
    place: &Place<'_>,
    proposal: &Proposal,
    yes: bool,
    options: &ChangeOptions,
) -> Result<Report> {
    let steps = proposal.steps();
    let mut versions = vec![None; steps.len()];
    let counts = counts(steps);
    let path = &place.path;

    let summary = if steps.is_empty() {
        "Nothing has changed.".to_owned()
    } else if options.dry_run {
        proposal.check(place).await?;
        format!("Would {counts} below {path}.")
    } else {
        proposal.check(place).await?;
        ensure!(yes || output::confirm(&format!("Below {path}, {counts}?"))?, "nothing was changed");
        versions = proposal.commit(place).await?;
        format!("Changed {} below {path} in one write.", parameters(steps.len()))
    };

    let entry = |(step, version): (&Step, Option<u64>)| {
        json!({
            "name": step.name,
            "action": step.action.name(),
            "previous_version": proposal.current_version(step).map(|number| number.to_string()),
            "version": version.map(|number| number.to_string()),
        })
    };
    let entries: Vec<Value> = steps.iter().zip(versions).map(entry).collect();
    let document =
        json!({"path": path, "changed": !steps.is_empty(), "dry_run": options.dry_run, "parameters": entries});
    Ok(Report { document, summary })
}

/// Such as `2 parameters`.
pub(super) fn parameters(count: usize) -> String {
    format!("{count} parameter{}", if count == 1 { "" } else { "s" })
}

/// Such as `update 2 parameters and delete 1 parameter`.
fn counts(steps: &[Step]) -> String {
    let phrase = |counted: &str| {
        let count = steps.iter().filter(|step| step.action.name() == counted).count();
        (count > 0).then(|| format!("{counted} {}", parameters(count)))
    };
    ["create", "update", "delete"].into_iter().filter_map(phrase).collect::<Vec<_>>().join(" and ")
}
