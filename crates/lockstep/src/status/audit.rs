//! How long the nodes really keep audit records.

use super::NodeStatus;
use serde::Serialize;
use std::collections::BTreeSet;

/// The threshold of the alert `LockstepAuditUndelivered`.
const UNDELIVERED_PERCENT_MAX: u64 = 50;

/// The audit records on a node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct AuditStatus {
    /// True if it stores the records of all nodes.
    pub has_all_trails: bool,
    /// The size of its signed records.
    pub bytes: u64,
    /// No record from this time on has been deleted. Milliseconds since the Unix epoch.
    pub kept_since_ms: Option<i64>,
    /// The age at which records are deleted, at the rate of the last day.
    pub retention_seconds: u64,
    /// `audit_days` of its configuration.
    pub configured_seconds: u64,
    /// How much of its retention the oldest undelivered record has used.
    pub undelivered_percent: u64,
}

impl From<node::v1::AuditStatus> for AuditStatus {
    fn from(audit: node::v1::AuditStatus) -> Self {
        Self {
            has_all_trails: audit.has_all_trails,
            bytes: audit.stored_bytes,
            kept_since_ms: audit.kept_since.map(|seconds| seconds.saturating_mul(1_000)),
            retention_seconds: audit.retention_seconds,
            configured_seconds: audit.configured_seconds,
            undelivered_percent: audit.undelivered_percent,
        }
    }
}

/// Returns one line for each Region, about the keeper with the shortest retention.
pub fn lines(nodes: &[NodeStatus]) -> Vec<String> {
    let regions: BTreeSet<&String> = nodes.iter().filter_map(|node| node.region.as_ref()).collect();
    let mut lines = Vec::new();
    for region in &regions {
        let of_region = nodes.iter().filter(|node| node.region.as_ref() == Some(*region));
        let keepers = of_region.filter_map(|node| node.audit.as_ref()).filter(|audit| audit.has_all_trails);
        let Some(shortest) = keepers.min_by_key(|audit| audit.retention_seconds) else { continue };

        let subject = if regions.len() > 1 { format!("Audit records of {region}") } else { "Audit records".to_owned() };
        lines.push(describe(&subject, shortest));
    }
    lines
}

fn describe(subject: &str, audit: &AuditStatus) -> String {
    let configured = duration(audit.configured_seconds);
    let mut sentences = Vec::new();
    if audit.retention_seconds < audit.configured_seconds {
        let expected = duration(audit.retention_seconds);
        sentences.push(format!("{subject} are kept for about {expected}, not {configured}."));
        sentences.push("At the recent rate, [limits] audit_bytes holds no more.".to_owned());
    } else {
        sentences.push(format!("{subject} are kept for {configured}."));
    }

    if let Some(since) = audit.kept_since_ms.and_then(|millis| jiff::Timestamp::from_millisecond(millis).ok()) {
        sentences.push(format!("They go back to {since}."));
    }
    if audit.undelivered_percent > UNDELIVERED_PERCENT_MAX {
        sentences.push(format!("Undelivered records have used {} % of their retention.", audit.undelivered_percent));
    }
    sentences.join(" ")
}

/// Rounds down to the largest unit of which there are at least two.
fn duration(seconds: u64) -> String {
    let units = [(86_400, "days"), (3_600, "hours"), (60, "minutes")];
    let (length, unit) = units.into_iter().find(|&(length, _)| seconds >= 2 * length).unwrap_or((1, "seconds"));
    format!("{} {unit}", seconds / length)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 86_400;

    fn node_with(audit: AuditStatus) -> NodeStatus {
        NodeStatus { region: Some("r".to_owned()), audit: Some(audit), ..NodeStatus::default() }
    }

    #[test]
    fn status_shows_the_shortest_retention_of_the_keepers() {
        let roomy = AuditStatus {
            has_all_trails: true,
            retention_seconds: 90 * DAY,
            configured_seconds: 90 * DAY,
            ..AuditStatus::default()
        };
        let read_replica = AuditStatus { has_all_trails: false, retention_seconds: DAY, ..roomy };
        let tight =
            AuditStatus { retention_seconds: 4 * DAY, kept_since_ms: Some(0), undelivered_percent: 60, ..roomy };
        let nodes = [roomy, read_replica, tight].map(node_with);

        assert_eq!(lines(&nodes[..2]), ["Audit records are kept for 90 days."]);
        let expected = "Audit records are kept for about 4 days, not 90 days. \
                        At the recent rate, [limits] audit_bytes holds no more. \
                        They go back to 1970-01-01T00:00:00Z. \
                        Undelivered records have used 60 % of their retention.";
        assert_eq!(lines(&nodes), [expected]);
    }
}
