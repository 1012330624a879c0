//! The span of a call in its trace. Its attributes come from AWS's model and from this node, and never from the request.
//!
//! <https://opentelemetry.io/docs/specs/semconv/rpc/aws/>

use crate::server::request::{RawRequest, Target};
use tracing::{Span, field};

/// Begins the span of a call. It belongs to the trace of the client, if the request names one.
pub(super) fn of_call(raw: &RawRequest) -> Span {
    if !telemetry::is_on() {
        return Span::none();
    }

    let (service, operation) = match raw.target {
        Target::Known { service, operation } => (service, operation),
        Target::Unknown { .. } => ("unknown", "unknown"),
    };
    let span = || {
        telemetry::span!(
            "call",
            otel.name = format!("{service}.{operation}"),
            otel.kind = "server",
            otel.status_code = field::Empty,
            rpc.system = "aws-api",
            rpc.service = service,
            rpc.method = operation,
            aws.request_id = field::Empty,
            "error.type" = field::Empty,
        )
    };

    // Without a valid `traceparent`, `below` returns no span, and the call starts its own trace.
    let parent = raw.header(telemetry::TRACEPARENT).unwrap_or_default();
    let below = telemetry::below(parent, span);
    if below.is_none() { span() } else { below }
}

/// Adds the result of the call to its span, which is the current one.
pub(super) fn end_call(request_id: &str, code: Option<&'static str>) {
    if !telemetry::is_on() {
        return;
    }
    let span = Span::current();
    span.record("aws.request_id", request_id);
    if let Some(code) = code {
        span.record("error.type", code);
        span.record("otel.status_code", "ERROR");
    }
}
