//! A report as one HTML page, which has no script and loads nothing.

use super::chart;
use super::report::{Report, Violation};
use super::tables::{self, Table};
use consistency::Property;

const STYLE: &str = include_str!("report.css");

pub fn render(report: &Report) -> String {
    let headline = report.headline();
    let class = headline.to_lowercase();
    let run = &report.run;
    let started_at = run.started_at.strftime("%Y-%m-%d %H:%M:%S UTC");
    let origin = escape(&format!("lockstep check · {} · {started_at} · run {}", run.region, run.id));
    let findings = findings(report);

    let chart = chart::render(report);
    let violations: String = report.violations.iter().map(violation).collect();
    let outages_summary = report.outages_summary();
    let outages = table("outages", &tables::outages(report));
    let calls_summary = escape(&report.calls_summary());
    let operations = table("operations", &tables::operations(report));

    format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>{headline} · lockstep check</title>
<style>{STYLE}</style>
<main>
<header class="{class}">
<small>{origin}</small>
<h1>{headline}</h1>
<p>{calls_summary}</p>
{findings}
</header>
<section><h2>Latency and outages</h2>{chart}<p>{outages_summary}</p>{outages}</section>
{violations}
<section><h2>Calls</h2>{operations}</section>
</main>
</html>
"#
    )
}

fn findings(report: &Report) -> String {
    let item = |property: Property| {
        let status = report.status_of(property);
        format!(r#"<li><b class="{status}">{status}</b> {property}</li>"#)
    };
    let mut html = format!("<ul>{}</ul>", Property::ALL.map(item).concat());
    for reason in &report.undecided {
        html += &element("p", &format!("Incomplete: {reason}"));
    }
    html
}

fn violation(violation: &Violation) -> String {
    let title = element("h2", &violation.title());
    let summary = element("p", &format!("{}.", violation.summary));
    let calls = table("evidence", &tables::evidence(violation));
    format!("<section>{title}{summary}{calls}</section>\n")
}

fn table(class: &str, table: &Table) -> String {
    if table.rows.is_empty() {
        return String::new();
    }

    let heading: String = table.heading.iter().map(|name| element("th", name)).collect();
    let mut rows = String::new();
    for row in &table.rows {
        let is_wrong = row.last().is_some_and(|cell| cell == tables::WRONG);
        rows += if is_wrong { r#"<tr class="wrong">"# } else { "<tr>" };
        rows.extend(row.iter().map(|cell| element("td", cell)));
        rows += "</tr>\n";
    }
    format!(r#"<table class="{class}"><tr>{heading}</tr>{rows}</table>"#)
}

fn element(name: &str, text: &str) -> String {
    format!("<{name}>{}</{name}>", escape(text))
}

/// Escapes the content of an element. Error messages come from other machines.
pub fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_cannot_add_markup() {
        let html = table("evidence", &Table { heading: &["RESPONSE"], rows: vec![vec!["<b>&".to_owned()]] });
        assert!(html.contains("<td>&lt;b&gt;&amp;</td>"), "{html}");
    }
}
