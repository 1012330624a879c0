//! Exports the spans of calls to a collector, by OTLP over gRPC.
//!
//! <https://opentelemetry.io/docs/specs/otlp/>
//!
//! `docs/decisions/0100-traces-cross-nodes-in-proposals.md` has the reasons.

use crate::Config;
use crate::base::limits::TRACES_TIMEOUT;
use node_config::Traces;
use opentelemetry::KeyValue;
use opentelemetry::trace::TracerProvider as _;
use opentelemetry_otlp::{ExporterBuildError, SpanExporter, WithExportConfig as _};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::{Sampler, SdkTracerProvider};
use tracing::Subscriber;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::Layer;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::registry::LookupSpan;

/// Exports spans until it is dropped. Then it sends the last ones, while the runtime still runs.
pub(super) struct TraceExport(SdkTracerProvider);

impl TraceExport {
    /// Connects to the collector with the first spans. Needs a runtime.
    ///
    /// # Errors
    /// If the collector's URL is malformed.
    pub(super) fn new(traces: &Traces, config: &Config) -> Result<Self, ExporterBuildError> {
        let exporter =
            SpanExporter::builder().with_tonic().with_endpoint(&traces.collector).with_timeout(TRACES_TIMEOUT);
        let exporter = exporter.build()?;

        // Decides by the trace's id, so that all nodes trace the same calls.
        let sampler = Sampler::TraceIdRatioBased(1.0 / f64::from(traces.one_in));
        let attributes = [
            KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
            KeyValue::new("service.instance.id", config.name.clone()),
            KeyValue::new("cloud.region", config.region.clone()),
            KeyValue::new("cloud.availability_zone", config.zone.clone()),
        ];
        let resource = Resource::builder().with_service_name("lockstep").with_attributes(attributes).build();

        let provider = SdkTracerProvider::builder();
        Ok(Self(provider.with_batch_exporter(exporter).with_sampler(sampler).with_resource(resource).build()))
    }

    /// The layer that takes the spans of calls, and nothing else.
    pub(super) fn layer<S: Subscriber + for<'a> LookupSpan<'a>>(&self) -> impl Layer<S> + use<S> {
        telemetry::turn_on();
        let layer = tracing_opentelemetry::layer().with_tracer(self.0.tracer("lockstep"));
        let layer = layer.with_location(false).with_target(false).with_threads(false).with_tracked_inactivity(false);
        layer.with_filter(Targets::new().with_target(telemetry::TARGET, LevelFilter::TRACE))
    }
}

impl Drop for TraceExport {
    fn drop(&mut self) {
        // A collector that does not respond is no reason to fail.
        let _ = self.0.shutdown();
    }
}
