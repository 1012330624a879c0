//! When records and messages carry the caller of deferred work, as an [`operation::Requester`].

use state_machine::{View, feature_level};

/// True if every node of the cluster stores the callers of secrets.
pub(crate) fn is_stored(view: &dyn View) -> bool {
    feature_level::of(view) >= feature_level::CALLERS_OF_SECRETS
}
