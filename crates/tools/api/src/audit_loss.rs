//! The warning that a page of LookupEvents may lack lost records.
//!
//! AWS's model has no member for it, so a node sends it beside the response. A transport attaches it to the members, and
//! [`crate::Pages::audit_loss`] returns it.

use serde_json::Value;

/// Programs see this name in the responses of `client`.
const MEMBER: &str = "AuditLoss";

/// Adds the warning to the members of a response.
pub fn attach(response: &mut Value, loss: &str) {
    response[MEMBER] = loss.into();
}

pub(crate) fn of(response: &Value) -> Option<&str> {
    response[MEMBER].as_str()
}
