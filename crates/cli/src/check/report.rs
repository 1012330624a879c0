//! The result of a check. `-o json` prints it, and the text and the HTML page show nothing else.

use super::statistics::{Measurements, millis};
use consistency::{Findings, Options, Property, Record, Verdict};
use jiff::Timestamp;
use serde::{Serialize, Serializer};

#[derive(Serialize)]
pub struct Report {
    pub verdict: Verdict,
    pub violations: Vec<Violation>,
    /// The reasons why the check is incomplete.
    pub undecided: Vec<String>,
    #[serde(flatten)]
    pub run: Run,
    #[serde(flatten)]
    pub measured: Measurements,
}

#[derive(Serialize)]
pub struct Run {
    #[serde(rename = "run")]
    pub id: String,
    pub region: String,
    pub endpoints: Vec<String>,
    /// The start of the load. All other times count from it.
    #[serde(serialize_with = "rfc3339")]
    pub started_at: Timestamp,
    pub interrupted: bool,
}

#[derive(Serialize)]
pub struct Violation {
    pub property: Property,
    pub resource: String,
    pub summary: String,
    pub calls: Vec<Evidence>,
}

/// One of the calls that show a violation.
#[derive(Serialize)]
pub struct Evidence {
    pub start_ms: f64,
    pub end_ms: f64,
    pub endpoint: String,
    pub request: String,
    pub response: String,
    /// True for the response that a correct cluster cannot give.
    pub wrong: bool,
}

impl Report {
    pub fn new(run: Run, options: &Options, findings: Findings, measured: Measurements) -> Self {
        let verdict = findings.verdict();
        let violations = findings.violations.into_iter().map(|found| Violation::new(found, &run, options)).collect();
        Self { verdict, violations, undecided: findings.undecided, run, measured }
    }

    /// The verdict in one word.
    pub fn headline(&self) -> &'static str {
        match self.verdict {
            Verdict::Ok => "Consistent",
            Verdict::Violation => "Violation",
            Verdict::Undecided => "Undecided",
        }
    }

    /// A resource is checked only up to its first violation, so one violation leaves the other properties open.
    pub fn status_of(&self, property: Property) -> &'static str {
        let breaks_it = |violation: &Violation| property == violation.property || property == Property::Linearizable;
        match self.verdict {
            Verdict::Ok => "holds",
            _ if self.violations.iter().any(breaks_it) => "violated",
            _ => "unknown",
        }
    }

    pub fn calls_summary(&self) -> String {
        let calls = &self.measured.calls;
        let mut summary = format!(
            "{} calls in {:.1} s: {} responses, {} rejected, {} with an unknown outcome.",
            calls.total,
            self.measured.duration_ms as f64 / 1e3,
            calls.succeeded + calls.state_errors,
            calls.rejected,
            calls.unknown,
        );
        for (code, count) in &self.measured.rejections {
            summary += &format!(" {code}: {count}.");
        }
        if self.run.interrupted {
            summary += " The run was interrupted.";
        }
        summary
    }

    pub fn outages_summary(&self) -> String {
        let listed = self.measured.outages.len();
        let count = match self.measured.outage_count {
            0 => "No outage".to_owned(),
            1 => "1 outage".to_owned(),
            count if count > listed => format!("{count} outages, of which {listed} are listed"),
            count => format!("{count} outages"),
        };
        format!("{count} (an endpoint serves no call, or no write, within {} ms).", self.measured.outage_threshold_ms)
    }
}

impl Violation {
    fn new(violation: consistency::Violation, run: &Run, options: &Options) -> Self {
        let evidence = |(index, record): (usize, &Record)| Evidence {
            start_ms: millis(record.invoked),
            end_ms: millis(record.ended.expect("only ended calls are checked")),
            endpoint: run.endpoints[record.node.expect("each client is pinned to an endpoint")].clone(),
            request: record.call.to_string(),
            response: record.outcome.as_ref().map(ToString::to_string).unwrap_or_default(),
            wrong: index == violation.culprit,
        };
        let calls = violation.calls.iter().enumerate().map(evidence).collect();
        let resource = options.name_of(violation.resource);
        Self { property: violation.property, resource, summary: violation.summary, calls }
    }

    pub fn title(&self) -> String {
        let kind = match self.property {
            Property::Linearizable => "Not linearizable",
            Property::NoLostWrite => "Lost write",
            Property::CiphertextsDecrypt => "Failed decryption",
            Property::NoDisabledKeyUsed => "Use of a disabled key",
        };
        format!("{kind}: {}", self.resource)
    }
}

fn rfc3339<S: Serializer>(time: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(time)
}
