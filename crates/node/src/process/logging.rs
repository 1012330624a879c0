//! Log lines on standard error, as text or JSON, and the export of traces.

use super::traces::TraceExport;
use crate::Config;
use crate::base::config::{Log, LogFormat};
use events::{LineFormat, LogRecorder};
use replica::Clock;
use std::io::{self, Write as _};
use std::sync::Arc;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;
use tracing_subscriber::{EnvFilter, Layer as _, Registry};

/// The running export of traces, if the configuration has one. Drop it before the runtime ends.
pub struct Logging {
    _traces: Option<TraceExport>,
}

/// Starts logging and the export of traces for the whole process. A second call changes nothing. Traces need a runtime.
pub fn start(config: &Config) -> Logging {
    let traces = config.traces.as_ref().map(|traces| TraceExport::new(traces, config)).transpose();
    // A second start in one process, as in tests, keeps the first logger.
    let _is_first = match &traces {
        Ok(Some(traces)) => {
            let lines = tracing_subscriber::fmt::layer::<Registry>().with_writer(io::stderr).with_ansi(false);
            let lines = match config.log.format {
                LogFormat::Text => lines.boxed(),
                LogFormat::Json => lines.json().flatten_event(true).boxed(),
            };
            let lines = lines.with_filter(EnvFilter::new(&config.log.filter));
            tracing_subscriber::registry().with(lines).with(traces.layer()).try_init().is_ok()
        }
        _ => {
            let lines = tracing_subscriber::fmt().with_env_filter(EnvFilter::new(&config.log.filter));
            let lines = lines.with_writer(io::stderr).with_ansi(false);
            match config.log.format {
                LogFormat::Text => lines.try_init().is_ok(),
                LogFormat::Json => lines.json().flatten_event(true).try_init().is_ok(),
            }
        }
    };
    if let Err(cause) = &traces {
        tracing::error!(%cause, "traces are not exported");
    }
    Logging { _traces: traces.ok().flatten() }
}

/// The audit trail. It shares standard error with other lines, and no filter applies to it.
pub(crate) fn audit(log: &Log, clock: Arc<dyn Clock>) -> LogRecorder {
    let format = match log.format {
        LogFormat::Text => LineFormat::Text,
        LogFormat::Json => LineFormat::Json,
    };
    // Both write under one lock, so that lines do not mix.
    LogRecorder::new(format, clock, |line| io::stderr().lock().write_all(line))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SystemClock;
    use events::{Event, Record, Recorder as _, UnauthenticatedCall};
    use std::sync::Mutex;

    fn refused() -> UnauthenticatedCall {
        UnauthenticatedCall {
            request_id: "r".to_owned(),
            received_at: SystemClock.now(),
            region: "us-east-1".parse().unwrap(),
            source_ip: "192.0.2.7".parse().unwrap(),
            user_agent: "says \"x\"".to_owned(),
            access_key_id: None,
        }
    }

    fn record(call: &UnauthenticatedCall) -> Record<'_> {
        let (request, answer) = (None, None);
        let event = Event { service: "kms", operation: "Decrypt", request, answer, resources: Vec::new(), error: None };
        Record::of_unauthenticated(call, event)
    }

    /// The text that `write` logs, with every digit as 0, since two lines have different times.
    fn written(write: impl FnOnce(Arc<Mutex<Vec<u8>>>)) -> String {
        let log = Arc::new(Mutex::new(Vec::new()));
        write(log.clone());
        let bytes = log.lock().unwrap().clone();
        let text = String::from_utf8(bytes).unwrap();
        text.chars().map(|char| if char.is_ascii_digit() { '0' } else { char }).collect()
    }

    #[test]
    fn lines_of_the_audit_trail_look_as_every_other_line() {
        let refused = refused();
        let record = record(&refused);
        let mut json = Vec::new();
        record.write(&mut json);
        let json = String::from_utf8(json).unwrap();
        for format in [LineFormat::Text, LineFormat::Json] {
            let ours = written(|log| {
                let recorder = LogRecorder::new(format, Arc::new(SystemClock), move |line: &[u8]| {
                    log.lock().unwrap().extend_from_slice(line);
                    Ok(())
                });
                recorder.record(&record).unwrap();
            });
            let others = written(|log| {
                let writer = move || Shared(log.clone());
                let lines = tracing_subscriber::fmt().with_writer(writer).with_ansi(false);
                let say = || tracing::info!(target: "audit", record = %json);
                match format {
                    LineFormat::Text => tracing::subscriber::with_default(lines.finish(), say),
                    LineFormat::Json => {
                        tracing::subscriber::with_default(lines.json().flatten_event(true).finish(), say);
                    }
                }
            });
            assert_eq!(ours, others);
        }
    }

    struct Shared(Arc<Mutex<Vec<u8>>>);

    impl io::Write for Shared {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.lock().unwrap().write(bytes)
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }
}
