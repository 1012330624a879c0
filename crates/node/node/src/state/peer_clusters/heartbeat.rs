//! What a heartbeat tells about a peer cluster. Nothing of it is stored, so it never outlives the peer's incarnation.

use crate::base::messages::v1::HeartbeatResponse;
use node_state::succession;
use state_machine::{Region, View, cluster, feature_level};

/// The result of a heartbeat.
#[derive(Clone)]
pub(crate) enum Heard {
    NotYet,
    /// With the cause, for people.
    Failed(String),
    /// A node of release 0.3.0 or older has responded.
    OlderVersion,
    Beat(HeartbeatResponse),
}

/// This cluster's response. `position` is the applied index, and `home` is `identities_from` of the configuration.
pub(super) fn respond(view: &dyn View, position: u64, home: Option<&Region>) -> HeartbeatResponse {
    let cluster = cluster::record(view).unwrap_or_default();
    let is_copy = home.is_some_and(|home| home.as_str() != cluster.region);
    let held_accounts = if is_copy { iam::held_accounts(view) } else { Vec::new() };
    let copied = iam::CopyPosition::of_copy(view);
    HeartbeatResponse {
        region: cluster.region,
        home: home.map(Region::to_string).unwrap_or_default(),
        cluster_id: cluster.cluster_id,
        incarnation_id: succession::incarnation(view).id,
        position,
        has_removed_caller: false,
        feature_level: feature_level::of(view),
        copied_history: copied.history,
        copied_change: copied.change,
        held_accounts: held_accounts.iter().map(ToString::to_string).collect(),
    }
}
