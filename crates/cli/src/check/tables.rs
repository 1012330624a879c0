//! The tables of a report, which the text and the HTML page share.

use super::outages::Outage;
use super::report::{Evidence, Report, Violation};
use super::statistics::Operation;
use std::time::Duration;

/// The last cell in the row of a wrong response.
pub const WRONG: &str = "<- wrong";

pub struct Table {
    pub heading: &'static [&'static str],
    pub rows: Vec<Vec<String>>,
}

pub fn operations(report: &Report) -> Table {
    let row = |operation: &Operation| {
        let calls = &operation.calls;
        let counts = [calls.total, calls.rejected, calls.unknown].map(|count| count.to_string());
        let latencies = [operation.p50_ms, operation.p99_ms, operation.max_ms].map(latency);
        [operation.name.to_owned()].into_iter().chain(counts).chain(latencies).collect()
    };
    Table {
        heading: &["OPERATION", "CALLS", "REJECTED", "UNKNOWN", "P50 MS", "P99 MS", "MAX MS"],
        rows: report.measured.operations.iter().map(row).collect(),
    }
}

pub fn outages(report: &Report) -> Table {
    let row = |outage: &Outage| {
        let start = report.run.started_at + Duration::from_millis(outage.start_ms);
        let scope = if outage.only_writes { ", only writes" } else { "" };
        let remark = if outage.recovered { "" } else { ", until the end" };
        vec![
            seconds(outage.start_ms),
            start.strftime("%H:%M:%S").to_string(),
            outage.endpoint.clone(),
            format!("{}{scope}{remark}", seconds(outage.length_ms)),
            outage.served_late.to_string(),
        ]
    };
    Table {
        heading: &["START", "UTC", "ENDPOINT", "LENGTH", "CALLS SERVED LATE"],
        rows: report.measured.outages.iter().map(row).collect(),
    }
}

pub fn evidence(violation: &Violation) -> Table {
    let row = |call: &Evidence| {
        vec![
            format!("{:.4} s", call.start_ms / 1e3),
            format!("{:.4} s", call.end_ms / 1e3),
            call.endpoint.clone(),
            call.request.clone(),
            call.response.clone(),
            if call.wrong { WRONG.to_owned() } else { String::new() },
        ]
    };
    Table {
        heading: &["START", "END", "ENDPOINT", "REQUEST", "RESPONSE", ""],
        rows: violation.calls.iter().map(row).collect(),
    }
}

pub fn seconds(millis: u64) -> String {
    format!("{:.2} s", millis as f64 / 1e3)
}

fn latency(millis: Option<f64>) -> String {
    millis.map_or_else(|| "-".to_owned(), |millis| format!("{millis:.1}"))
}
