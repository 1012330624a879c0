//! The sections `[limits]`, `[process]`, `[log]` and `[traces]`.

use super::Config;
use super::value::{ConfigError, invalid_value, is_url, require_range};
use crate::limits;
use serde::{Deserialize, Serialize};

/// Bounds that an operator may move.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// Connections of clients at one time. The node lowers it to fit its memory and its limit of open files.
    pub connections: usize,
    /// Connections from one IPv4 address or /64 of IPv6, except loopback and trusted proxies. Without it, three quarters of all, or 4,096 if that is more.
    pub connections_per_address: Option<usize>,
    /// How long an idle connection stays open, in milliseconds. Keep it above the idle timeout of a load balancer.
    pub idle_timeout_ms: u64,
    /// How long a stopping node waits for running calls, in milliseconds.
    pub drain_ms: u64,
    /// Log entries between two snapshots. Above 16 MiB, a snapshot also waits until the log has grown by about its size.
    pub snapshot_entries: u64,
    /// How many log entries that a snapshot covers are kept, for followers that are a little behind.
    pub log_tail_entries: u64,
    /// Time between the leader's heartbeats, in milliseconds. A leader that is gone is replaced after four to seven of them.
    pub heartbeat_ms: u64,
    /// Whether accounts are held to their request rates.
    pub request_rates: bool,
    /// With less free disk space than this, in bytes, the node rejects new data.
    pub disk_reserve_bytes: u64,
    /// How long audit records are kept, in days.
    pub audit_days: u64,
    /// How much disk space audit records may take, in bytes.
    pub audit_bytes: u64,
    /// How long private CAs keep a certificate after it expires, in days. Without it, they keep all.
    pub expired_certificate_days: Option<u64>,
}

/// Limits and protections of the process.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Process {
    /// Do not start where the memory of keys cannot be locked, instead of warning.
    pub require_locked_memory: bool,
}

/// How the node logs, to standard error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    /// Plain text, or one JSON object per line.
    pub format: LogFormat,
    /// A filter such as `info` or `info,raft=debug`.
    pub filter: String,
    /// Whether the log has a copy of each audit record. The signed trail has them in any case.
    pub audit: bool,
}

/// How the node exports traces of calls, by OTLP over gRPC.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Traces {
    /// The URL of the collector, in clear: one on the same machine, or in a private network.
    pub collector: String,
    /// One of this many calls is traced. All nodes need the same number, so that they trace the same calls.
    #[serde(default = "every_call")]
    pub one_in: u32,
}

fn every_call() -> u32 {
    1
}

/// The form of a log line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// For people.
    Text,
    /// One JSON object a line.
    Json,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            connections: limits::CONNECTIONS_DEFAULT,
            connections_per_address: None,
            idle_timeout_ms: limits::IDLE_MILLIS_DEFAULT,
            drain_ms: limits::DRAIN_MILLIS_DEFAULT,
            snapshot_entries: raft::SNAPSHOT_EVERY,
            log_tail_entries: raft::LOG_TAIL_KEPT,
            heartbeat_ms: limits::HEARTBEAT_MILLIS_DEFAULT,
            request_rates: true,
            disk_reserve_bytes: limits::DISK_RESERVE_DEFAULT,
            audit_days: limits::AUDIT_DAYS_DEFAULT,
            audit_bytes: limits::AUDIT_BYTES_DEFAULT,
            expired_certificate_days: None,
        }
    }
}

impl Default for Log {
    fn default() -> Self {
        // openraft logs a warning for each heartbeat that a dead peer does not acknowledge, twenty times a second. Metrics and status
        // show the same fact. `raft_inner` logs an error for each message to a node that is stopping, and `management` one for each
        // attempt to change the membership while another change waits for a majority.
        let filter = "info,openraft=error,openraft::raft::raft_inner=off,openraft::raft::api::management=off";
        Self { format: LogFormat::Text, filter: filter.to_owned(), audit: true }
    }
}

impl Config {
    pub(super) fn validate_process(&self) -> Result<(), ConfigError> {
        require_range("limits.connections", self.limits.connections as u64, 1, limits::CONNECTIONS_MAX as u64)?;
        if let Some(per_address) = self.limits.connections_per_address {
            require_range("limits.connections_per_address", per_address as u64, 1, limits::CONNECTIONS_MAX as u64)?;
        }
        require_range(
            "limits.idle_timeout_ms",
            self.limits.idle_timeout_ms,
            limits::IDLE_MILLIS_MIN,
            limits::IDLE_MILLIS_MAX,
        )?;
        require_range("limits.drain_ms", self.limits.drain_ms, 0, limits::DRAIN_MILLIS_MAX)?;
        require_range("limits.snapshot_entries", self.limits.snapshot_entries, 100, limits::LOG_ENTRIES_MAX)?;
        require_range("limits.disk_reserve_bytes", self.limits.disk_reserve_bytes, 0, limits::DISK_RESERVE_MAX)?;
        require_range("limits.audit_days", self.limits.audit_days, 1, limits::AUDIT_DAYS_MAX)?;
        require_range("limits.audit_bytes", self.limits.audit_bytes, limits::AUDIT_BYTES_MIN, limits::AUDIT_BYTES_MAX)?;
        if let Some(days) = self.limits.expired_certificate_days {
            require_range("limits.expired_certificate_days", days, 1, limits::EXPIRED_CERTIFICATE_DAYS_MAX)?;
        }
        require_range("limits.log_tail_entries", self.limits.log_tail_entries, 0, limits::LOG_ENTRIES_MAX)?;
        require_range(
            "limits.heartbeat_ms",
            self.limits.heartbeat_ms,
            limits::HEARTBEAT_MILLIS_MIN,
            limits::HEARTBEAT_MILLIS_MAX,
        )?;
        if let Some(Traces { collector, one_in }) = &self.traces {
            if !collector.starts_with("http://") || !is_url(collector) {
                return Err(invalid_value("traces.collector", collector, "a URL that starts with http://"));
            }
            require_range("traces.one_in", u64::from(*one_in), 1, u64::from(u32::MAX))?;
        }
        if self.log.filter.parse::<tracing_subscriber::EnvFilter>().is_err() {
            return Err(invalid_value("log.filter", &self.log.filter, "a filter such as info or info,raft=debug"));
        }
        Ok(())
    }
}
