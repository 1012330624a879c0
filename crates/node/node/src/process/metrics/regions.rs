//! The gauges of peer clusters.

use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::standing::Standing;
use crate::tasks::cluster::membership::status;
use crate::tasks::identities::other_regions;
use state_machine::Replica as _;
use std::time::Duration;

/// Updates the gauges. A series cannot be removed, so those of a removed Region become NaN.
pub(super) fn measure(member: &Member) {
    let in_use = other_regions::links_in_use(member);
    let lags = if in_use.is_empty() { Vec::new() } else { status::other_regions(member) };
    for (region, link) in member.peer_clusters.links() {
        let is_used = in_use.iter().any(|(used, _)| *used == region);
        let gauge = |name: &'static str, value: f64| {
            metrics::gauge!(name, "peer_region" => region.to_string()).set(if is_used { value } else { f64::NAN });
        };

        let is_up = matches!(link.heard(), Heard::Beat(_) | Heard::OlderVersion);
        gauge("lockstep_region_up", f64::from(u8::from(is_up)));
        let standing = Standing::observed(&*member.node.local(), &member.peer_clusters, region);
        let differs = matches!(standing, Standing::Comparing | Standing::Differs | Standing::Rejected);
        gauge("lockstep_region_differs", f64::from(u8::from(differs)));
        let behind_ms = lags.iter().find(|lag| lag.region == region.as_str()).map_or(0, |lag| lag.behind_ms);
        gauge("lockstep_region_lag_seconds", Duration::from_millis(behind_ms).as_secs_f64());
    }
}
