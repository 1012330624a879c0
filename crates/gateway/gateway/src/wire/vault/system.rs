//! The endpoint behind `vault status`. Like `/readyz`, it needs no token and reaches no service.

use crate::Gateway;
use crate::server::request::RawRequest;
use serde_json::{Value, json};

/// Handles a request for the status. A node that is not ready counts as sealed.
pub(super) fn respond(gateway: &Gateway, raw: &RawRequest) -> Option<Value> {
    if raw.head.method != http::Method::GET || raw.body.is_err() {
        return None;
    }
    match raw.head.uri.path() {
        "/v1/sys/seal-status" => Some(json!({
            "type": "lockstep", "initialized": true, "sealed": gateway.readiness.ready().is_err(), "t": 0, "n": 0,
            "progress": 0, "nonce": "", "version": "lockstep", "migration": false, "recovery_seal": false,
            "storage_type": "lockstep",
        })),
        // Every node serves every request, so clients need not look for a leader.
        "/v1/sys/leader" => Some(json!({ "ha_enabled": false, "is_self": false, "leader_address": "" })),
        _ => None,
    }
}
