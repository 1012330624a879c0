//! The gauges of read replicas and standby nodes.

use crate::base::messages::v1::ReplicaStanding;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

const NAMES: [&str; 3] = ["lockstep_replica_up", "lockstep_replica_lag_entries", "lockstep_replica_lag_seconds"];

/// The series that the process has exported. They cannot be removed, so those of previous replicas become NaN.
/// The key is the labels `[peer, site, role]`. The values are in the order of `NAMES`.
static SERIES: Mutex<BTreeMap<[String; 3], [f64; 3]>> = Mutex::new(BTreeMap::new());

/// Updates the gauges. `replicas` is empty unless this node is the leader.
#[allow(clippy::cast_precision_loss, reason = "lags stay far below 2^52")]
pub(super) fn measure(replicas: Vec<ReplicaStanding>) {
    let mut series = SERIES.lock().unwrap_or_else(PoisonError::into_inner);
    series.values_mut().for_each(|values| *values = [f64::NAN; 3]);
    for replica in replicas {
        let member = replica.member.unwrap_or_default();
        let values = [f64::from(u8::from(replica.up)), replica.lag as f64, replica.lag_ms as f64 / 1_000.0];
        series.insert([member.node_id.to_string(), member.site, member.role], values);
    }

    for ([peer, site, role], values) in &*series {
        for (name, value) in NAMES.into_iter().zip(values) {
            metrics::gauge!(name, "peer" => peer.clone(), "site" => site.clone(), "role" => role.clone()).set(*value);
        }
    }
}
