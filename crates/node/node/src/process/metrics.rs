//! The metrics port: `/metrics` for Prometheus, `/healthz` and `/readyz` for health checks.
//!
//! Names are `lockstep_*` in base units; labels never hold an id of a key or a caller. They name a bounded number of accounts, and
//! of certificates with the days that AWS counts.

mod accounts;
mod catalogue;
mod regions;
mod replicas;

use crate::base::commit::commit;
use crate::base::{limits, resources};
use crate::lifecycle::host::Host;
use crate::lifecycle::supervisor::Supervisor;
use crate::process::{accept, hardening};
use crate::tasks::disaster_recovery::new_material;
use crate::tasks::hosting::due_queue;
use crate::tasks::security::deleted_values;
use axum::Router;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use hyper_util::service::TowerToHyperService;
use metrics::Label;
use metrics_exporter_prometheus::{Matcher, PrometheusBuilder, PrometheusHandle};
use node_backup::presence;
use node_base::log_writer;
use node_base::problems::Problem;
use node_records::records;
use recovery::backup_catalogue;
use state_machine::{Replica as _, Timestamp, shredding};
use std::fmt::Write as _;
use std::sync::{Arc, OnceLock};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

/// Bounds of every histogram of seconds: from a read out of memory to a request that waited for a leader.
const SECONDS: [f64; 16] =
    [0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0];

/// Bounds of every histogram of batch sizes.
const COUNTS: [f64; 10] = [1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0, 512.0];

/// The metrics recorder, one for the process.
pub(crate) fn recorder() -> PrometheusHandle {
    static RECORDER: OnceLock<PrometheusHandle> = OnceLock::new();
    let install = || {
        let recorder = PrometheusBuilder::new()
            .set_buckets_for_metric(Matcher::Suffix("_seconds".to_owned()), &SECONDS)
            .expect("there are bounds")
            .set_buckets_for_metric(Matcher::Suffix("_per_sync".to_owned()), &COUNTS)
            .expect("there are bounds")
            .set_buckets_for_metric(Matcher::Suffix("_callers".to_owned()), &COUNTS)
            .expect("there are bounds")
            .set_buckets_for_metric(Matcher::Suffix("_per_call".to_owned()), &COUNTS)
            .expect("there are bounds")
            .install_recorder()
            .expect("nobody else in this process records metrics");
        catalogue::describe();
        // Prometheus sees an increase only from a known value.
        metrics::counter!("lockstep_panics_total").increment(0);
        metrics::counter!("lockstep_backup_failures_total").increment(0);
        recorder
    };
    RECORDER.get_or_init(install).clone()
}

/// Serves the port until `stop`.
pub(crate) async fn serve(host: Arc<Host>, listener: TcpListener, stop: CancellationToken) {
    let router = Router::new()
        .route("/metrics", get(render))
        .route("/healthz", get(|| async { "ok\n" }))
        .route("/readyz", get(ready))
        .with_state(host);
    let permits = Arc::new(Semaphore::new(limits::METRICS_CONNECTIONS));
    let mut upkeep = tokio::time::interval(limits::METRICS_UPKEEP_INTERVAL);
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            _ = upkeep.tick() => {
                recorder().run_upkeep();
                continue;
            }
            () = stop.cancelled() => return,
        };

        let Ok((stream, _)) = accept::pause_on_error(accepted).await else { continue };

        // Without a free permit the connection is closed, and the client retries.
        if let Ok(permit) = permits.clone().try_acquire_owned() {
            let router = router.clone();
            let stop = stop.clone();
            tokio::spawn(async move {
                tokio::select! {
                    () = respond(router, stream) => {}
                    () = stop.cancelled() => {}
                }
                drop(permit);
            });
        }
    }
}

async fn respond(router: Router, stream: TcpStream) {
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(limits::METRICS_HEADERS_TIMEOUT);
    let service = TowerToHyperService::new(router);
    if let Err(cause) = builder.serve_connection(TokioIo::new(stream), service).await {
        tracing::debug!(%cause, "a connection to the metrics port ended");
    }
}

async fn render(State(host): State<Arc<Host>>) -> impl IntoResponse {
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], text(&host))
}

/// All metrics, in Prometheus's text format.
pub(crate) fn text(host: &Host) -> String {
    measure(host);
    let recorder = recorder();
    recorder.run_upkeep();
    let by_account = host.supervisors()[0].member().map(|member| accounts::text(member)).unwrap_or_default();
    recorder.render() + &certificates(host) + &by_account
}

/// The days until the end of each certificate of Certificate Manager. They are written here, because the recorder would keep those of
/// deleted certificates.
fn certificates(host: &Host) -> String {
    let mut text = catalogue::gauge_header("lockstep_acm_certificate_days_to_expiry");
    for member in host.supervisors().iter().filter_map(|supervisor| supervisor.member()) {
        for (arn, days) in acm::days_to_expiry(&*member.node.local(), member.time(), limits::CERTIFICATE_GAUGES_MAX) {
            let _ = writeln!(text, "lockstep_acm_certificate_days_to_expiry{{certificate=\"{arn}\"}} {days}");
        }
    }
    text
}

async fn ready(State(host): State<Arc<Host>>) -> (StatusCode, String) {
    let unready = host.unready();
    let problems = host.problems();
    let others = problems.values().filter(|text| Some(*text) != unready.as_ref());
    let warnings: String = others.flat_map(|text| ["warning: ", text, "\n"]).collect();
    match unready {
        None => (StatusCode::OK, format!("ready\n{warnings}")),
        Some(reason) => (StatusCode::SERVICE_UNAVAILABLE, format!("{reason}\n{warnings}")),
    }
}

/// Samples the gauges, at scrape time.
fn measure(host: &Host) {
    metrics::gauge!("lockstep_ready").set(f64::from(u8::from(host.unready().is_none())));
    let commit = commit().unwrap_or("unknown");
    metrics::gauge!("lockstep_build_info", "version" => env!("CARGO_PKG_VERSION"), "commit" => commit).set(1.0);

    let problems = host.problems();
    for problem in Problem::ALL {
        let is_present = problems.contains_key(problem);
        metrics::gauge!("lockstep_problem", "problem" => problem.label()).set(f64::from(u8::from(is_present)));
    }
    metrics::counter!("lockstep_log_lines_lost_total").absolute(log_writer::stderr().lost_lines());

    let supervisors = host.supervisors();
    let (first, further) = supervisors.split_first().expect("a process hosts a Region");
    measure_process(first);
    measure_region(first, Vec::new());
    for supervisor in further {
        measure_region(supervisor, vec![Label::new("region", supervisor.config().region.clone())]);
    }
}

/// Gauges of one Region's node. The first Region has no label: a server cluster has no other.
#[allow(clippy::cast_precision_loss, reason = "positions stay far below 2^52")]
fn measure_region(supervisor: &Supervisor, labels: Vec<Label>) {
    metrics::gauge!("lockstep_quarantined", labels.clone()).set(f64::from(u8::from(supervisor.is_quarantined())));
    let Some(member) = supervisor.member() else {
        return;
    };

    // Raft's own gauges have no label: they are those of the first Region.
    if labels.is_empty() {
        member.node.export_gauges();
    }
    let status = member.node.status();
    let gauge = |name: &'static str, value: f64| metrics::gauge!(name, labels.clone()).set(value);
    gauge("lockstep_raft_snapshot_index", status.snapshot.unwrap_or(0) as f64);
    gauge("lockstep_raft_voters", status.voters.len() as f64);

    let mut replicas = records::nodes(&member.node.local());
    replicas.retain(|node| node.belongs() && !node.votes());
    // Read replicas are learners in Raft too. This gauge counts only those that are to become voters.
    let awaits_vote = |learner: &&raft::Member| replicas.iter().all(|replica| replica.node_id != learner.node_id);
    gauge("lockstep_raft_learners", status.learners.iter().filter(awaits_vote).count() as f64);
    gauge("lockstep_read_replicas", replicas.len() as f64);
    if labels.is_empty() {
        regions::measure(member);
        replicas::measure(member.own_voters().unwrap_or_default().replicas);
    }

    gauge("lockstep_disk_encrypted", f64::from(u8::from(member.disk_encryption().is_encrypted)));
    gauge("lockstep_keyring_version", member.keyring.held().map_or(0, |held| held.version) as f64);
    let needed = node_keys::keyring::committed(&member.node.local()).map_or(0, |needed| needed.status.version);
    gauge("lockstep_keyring_committed_version", needed as f64);
    gauge("lockstep_due_oldest_seconds", due_queue::overdue_seconds(&*member.node.local(), member.time()));

    if let Some(audit) = member.audit.status() {
        gauge("lockstep_audit_bytes", audit.stored_bytes as f64);
        gauge("lockstep_audit_retention_seconds", audit.retention_seconds as f64);
        gauge("lockstep_audit_undelivered_ratio", audit.undelivered_percent as f64 / 100.0);
    }

    let backups = backup_catalogue::backups(&member.node.local());
    let age = |at: u64| member.time().millis_since(Timestamp::from_millis(at)) as f64 / 1_000.0;
    let is_usable = |at: u64| {
        !state_machine::trusted_time::is_future(&member.node.local(), at, member.time())
            && !presence::is_backup_missing(member, at)
    };
    let complete = backups.iter().rfind(|backup| backup_catalogue::is_complete(backup) && is_usable(backup.saved_at));
    // Without any complete backup it is infinite. With 0, the alert would end when the last backup expires.
    let backup_age = match (&supervisor.config().backup, complete) {
        (None, _) => 0.0,
        (Some(_), None) => f64::INFINITY,
        (Some(_), Some(backup)) => age(backup.saved_at),
    };
    gauge("lockstep_backup_age_seconds", backup_age);
    let has_failed_drill = backups.last().is_some_and(|last| !last.drill_failure.is_empty());
    gauge("lockstep_backup_drill_failed", f64::from(u8::from(has_failed_drill)));

    gauge("lockstep_kms_materials_at_one_site", new_material::at_one_site(&member.node.local()) as f64);
    let oldest = shredding::waiting(&member.node.local(), 1).first().map(|key| Timestamp::from_millis(key.deleted_at));
    gauge(
        "lockstep_kms_shred_oldest_seconds",
        oldest.map_or(0.0, |at| member.time().millis_since(at) as f64 / 1_000.0),
    );
    let oldest_value = deleted_values::oldest(&*member.node.local());
    gauge("lockstep_values_shred_oldest_seconds", oldest_value.map_or(0.0, age));
    member.measure_keys(&labels);
}

/// Gauges of memory and disk.
#[allow(clippy::cast_precision_loss, reason = "a gauge is a float")]
fn measure_process(supervisor: &Supervisor) {
    hardening::measure();
    if let Some(bytes) = resources::memory_limit() {
        metrics::gauge!("lockstep_memory_limit_bytes").set(bytes as f64);
    }
    if let Some(bytes) = resident_bytes() {
        metrics::gauge!("process_resident_memory_bytes").set(bytes as f64);
    }
    if let Ok(disk) = rustix::fs::statvfs(supervisor.directory.root()) {
        metrics::gauge!("lockstep_disk_free_bytes").set((disk.f_bavail * disk.f_frsize) as f64);
        metrics::gauge!("lockstep_disk_size_bytes").set((disk.f_blocks * disk.f_frsize) as f64);
    }
}

/// `VmRSS` of proc_pid_status(5), which is in kB.
fn resident_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    Some(line.trim().strip_suffix(" kB")?.parse::<u64>().ok()? * 1024)
}
