//! Traces: the spans of a call, and their context in messages between nodes and in log entries.
//!
//! Spans are those of `tracing`, with the target [`TARGET`]. Only the exporter takes them, and it runs only if the configuration names a
//! collector. Otherwise a span costs the comparison of its level with the highest one that is logged, and nothing else here has an
//! effect. A span must not have secrets, names of resources, or anything else that a caller has chosen.

use opentelemetry::propagation::TextMapPropagator as _;
use opentelemetry::trace::TraceContextExt as _;
use opentelemetry_sdk::propagation::TraceContextPropagator;
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use tracing::Span;
use tracing_opentelemetry::OpenTelemetrySpanExt as _;

/// The target of every span of a trace, and of nothing else.
pub const TARGET: &str = "lockstep_trace";

/// The header of W3C's trace context. <https://www.w3.org/TR/trace-context/#traceparent-header>
pub const TRACEPARENT: &str = "traceparent";

/// True if this process exports traces.
static IS_ON: AtomicBool = AtomicBool::new(false);

/// Creates a span of a trace: its name, and its fields.
#[macro_export]
macro_rules! span {
    ($name:literal $(, $($fields:tt)*)?) => {
        ::tracing::trace_span!(target: "lockstep_trace", $name $(, $($fields)*)?)
    };
}

/// Called by the exporter before it takes the first span.
pub fn turn_on() {
    IS_ON.store(true, Ordering::Relaxed);
}

/// True if this process exports traces.
pub fn is_on() -> bool {
    IS_ON.load(Ordering::Relaxed)
}

/// The context of the current span, as `traceparent`. Empty if the call is not traced.
pub fn context() -> String {
    if !is_on() {
        return String::new();
    }

    let context = Span::current().context();
    let span = context.span().span_context().clone();
    if !span.is_valid() || !span.is_sampled() {
        return String::new();
    }

    // `00` is the format's version, and `01` the flag "sampled".
    format!("00-{}-{}-01", span.trace_id(), span.span_id())
}

/// A span below that of a `traceparent`, which may be of another node. No span if the text is empty or malformed.
pub fn below(traceparent: &str, span: impl FnOnce() -> Span) -> Span {
    if !is_on() || traceparent.is_empty() {
        return Span::none();
    }

    let header = HashMap::from([(TRACEPARENT.to_owned(), traceparent.to_owned())]);
    let parent = TraceContextPropagator::new().extract(&header);
    if !parent.span().span_context().is_valid() {
        return Span::none();
    }

    let span = span();
    // Fails only for a span that has begun.
    let _ = span.set_parent(parent);
    span
}

/// A span within the current one. No span for work that belongs to no call.
pub fn within(span: impl FnOnce() -> Span) -> Span {
    if is_on() && !Span::current().is_none() { span() } else { Span::none() }
}
