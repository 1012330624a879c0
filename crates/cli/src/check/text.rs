//! A report for the terminal. The verdict comes last, where it stays in view.

use super::report::Report;
use super::tables::{self, Table};
use crate::output;
use consistency::Property;

pub fn render(report: &Report) -> String {
    let mut sections = vec![
        section(report.calls_summary(), tables::operations(report)),
        section(report.outages_summary(), tables::outages(report)),
    ];
    for violation in &report.violations {
        sections.push(section(format!("{}\n{}.", violation.title(), violation.summary), tables::evidence(violation)));
    }

    let mut verdict = vec![format!("Verdict: {}", report.headline().to_lowercase())];
    verdict.extend(Property::ALL.map(|property| format!(" {:<9} {property}", report.status_of(property))));
    verdict.extend(report.undecided.iter().map(|reason| format!("Incomplete: {reason}")));
    sections.push(verdict.join("\n"));
    sections.join("\n\n")
}

fn section(title: String, table: Table) -> String {
    if table.rows.is_empty() {
        return title;
    }
    format!("{title}\n{}", output::table(table.heading, table.rows))
}
