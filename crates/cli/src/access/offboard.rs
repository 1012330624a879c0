//! `lockstep access offboard`: prints the report of an offboarding, and exits with the code that follows from it.

use super::connection::Connection;
use super::history;
use crate::args::Offboard;
use crate::output::{self, Output};
use access_grants::{Finding, Offboarding, Report, offboard};
use anyhow::{Result, ensure};
use jiff::Timestamp;
use std::process::ExitCode;

/// The exit code while something is valid or unknown.
const ACCESS_REMAINS: u8 = 3;

pub(super) async fn run(arguments: &Offboard) -> Result<ExitCode> {
    let person = arguments.person.as_str();
    ensure!(!person.is_empty(), "--person is empty");
    let connection = Connection::of(&arguments.shown.caller).await?;
    let offboarding =
        Offboarding { person, accepted: &arguments.accept, dry_run: arguments.dry_run, now: Timestamp::now() };
    let report = offboard(&connection.account, &offboarding, async || history::of(&connection, person).await).await?;

    match arguments.shown.output {
        Output::Json => output::print_json_line(&report)?,
        Output::Table => print_tables(&report)?,
    }
    for warning in &report.warnings {
        output::warn(warning);
    }
    for error in &report.errors {
        output::complain(error);
    }

    if !report.errors.is_empty() {
        return Ok(ExitCode::FAILURE);
    }
    output::note(&report.summary());
    if report.remaining > 0 {
        output::note(&format!(
            "Still valid or unknown: {}. End each and run the command again. For one that you have checked \
             yourself, add --accept ID.",
            report.remaining
        ));
        return Ok(ACCESS_REMAINS.into());
    }
    Ok(ExitCode::SUCCESS)
}

fn print_tables(report: &Report) -> std::io::Result<()> {
    if let Some(values) = report.values.as_ref().filter(|values| !values.is_empty()) {
        output::print(&format!("{}\n", history::table(values)))?;
    }
    output::print(&output::table(&["KIND", "ID", "STATE", "DETAIL"], report.findings.iter().map(cells)))?;
    output::note(&format!("Not checked:\n  {}", report.not_checked.join("\n  ")));
    Ok(())
}

fn cells(finding: &Finding) -> [String; 4] {
    let state = finding.state_name() + if finding.accepted { ", accepted" } else { "" };
    [finding.kind_name(), finding.id.clone(), state, finding.detail.clone()]
}
