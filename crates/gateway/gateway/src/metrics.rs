//! Metrics of requests: their number by result, and their duration.
//!
//! Labels come from AWS's model and from our own tables, never from a request, so clients cannot create new series.

use crate::server::request::Target;
use metrics::{Counter, Histogram};
use std::sync::OnceLock;
use std::time::Duration;

/// The metrics of successful calls of an operation. A lookup by labels costs more than counting, so it is done once.
pub(crate) struct OperationMetrics {
    succeeded: Counter,
    seconds: Histogram,
}

impl OperationMetrics {
    fn of(target: &Target) -> Self {
        Self { succeeded: requests(target, "OK"), seconds: seconds(target) }
    }
}

/// Counts a completed call. The code is `None` for success.
pub(crate) fn completed(
    target: &Target,
    cached: Option<&OnceLock<OperationMetrics>>,
    code: Option<&'static str>,
    took: Duration,
) {
    match (cached, code) {
        (Some(cached), None) => {
            let cached = cached.get_or_init(|| OperationMetrics::of(target));
            cached.succeeded.increment(1);
            cached.seconds.record(took);
        }
        _ => {
            requests(target, code.unwrap_or("OK")).increment(1);
            seconds(target).record(took);
        }
    }
}

fn requests(target: &Target, code: &'static str) -> Counter {
    let (service, operation) = labels(target);
    metrics::counter!("lockstep_requests_total", "service" => service, "operation" => operation, "code" => code)
}

fn seconds(target: &Target) -> Histogram {
    let (service, operation) = labels(target);
    metrics::histogram!("lockstep_request_seconds", "service" => service, "operation" => operation)
}

/// Counts a call that panicked. That is a defect of this program.
pub(crate) fn panicked(target: &Target) {
    let (service, operation) = labels(target);
    metrics::counter!("lockstep_request_panics_total", "service" => service, "operation" => operation).increment(1);
}

/// Counts a response that was withheld because it could not be recorded.
pub(crate) fn withheld() {
    metrics::counter!("lockstep_answers_withheld_total").increment(1);
}

/// Counts a rejected call that got no response because its caller has too many rejected calls.
pub(crate) fn dropped() {
    metrics::counter!("lockstep_refusals_unanswered_total").increment(1);
}

/// Counts a connection that was closed at once.
pub(crate) fn connection_refused() {
    metrics::counter!("lockstep_connections_refused_total").increment(1);
}

/// Sets the node's load and the resulting limit per account.
#[allow(clippy::cast_precision_loss, reason = "numbers of calls stay far below 2^52")]
pub(crate) fn load(delay: Duration, limit: usize, running: usize, waiting: usize) {
    metrics::gauge!("lockstep_task_delay_seconds").set(delay.as_secs_f64());
    metrics::gauge!("lockstep_calls_per_account_max").set(limit as f64);
    metrics::gauge!("lockstep_calls_running").set(running as f64);
    metrics::gauge!("lockstep_calls_waiting").set(waiting as f64);
}

/// When a call was throttled.
#[derive(Clone, Copy)]
pub(crate) enum ThrottleStage {
    BeforeBody,
    AfterAuthentication,
}

/// Counts a call that was throttled because its account has too many in progress.
pub(crate) fn throttled(stage: ThrottleStage) {
    let when = match stage {
        ThrottleStage::BeforeBody => "early",
        ThrottleStage::AfterAuthentication => "verified",
    };
    metrics::counter!("lockstep_calls_throttled_total", "when" => when).increment(1);
}

/// Creates the counters of rare events with the value 0. Prometheus sees an increase only from a value that it knows.
pub(crate) fn count_from_zero() {
    for name in
        ["lockstep_answers_withheld_total", "lockstep_connections_refused_total", "lockstep_refusals_unanswered_total"]
    {
        metrics::counter!(name).increment(0);
    }
    for when in ["early", "verified"] {
        metrics::counter!("lockstep_calls_throttled_total", "when" => when).increment(0);
    }
}

fn labels(target: &Target) -> (&'static str, &'static str) {
    match target {
        Target::Known { service, operation } => (service, operation),
        Target::Unknown { .. } => ("unknown", "unknown"),
    }
}
