//! Upgrade gates for storing a [`Requester`]: the caller of deferred work, such as the replication of a secret, who
//! is authorized when the work runs.

use access::Authority;
use operation::{Call, Requester};
use state_machine::{View, feature_level};

/// True if the feature level allows storing requesters, which means that every node knows the field.
pub(crate) fn can_be_stored(view: &dyn View) -> bool {
    feature_level::of(view) >= feature_level::CALLERS_OF_SECRETS
}

/// The requester of a call, limited to the fields that every node knows. An older node would drop unknown fields,
/// and so write different bytes to its tables.
pub(crate) fn of(view: &dyn View, authority: &Authority, call: &Call) -> Requester {
    let mut requester = Requester::of(call);
    // Without its claims, the requester withholds them.
    if feature_level::of(view) < feature_level::CLAIMS_OF_REQUESTERS
        && let Some(session) = &mut requester.session
    {
        session.claims = None;
    }
    if feature_level::of(view) >= feature_level::REVOCABLE_REQUESTERS {
        return requester;
    }

    // Older nodes know neither session revocations nor policy ARNs. Omit the first, and inline the session policies.
    if let Some(session) = &mut requester.session {
        session.revocable = None;
    }
    match authority.rights(view, &call.caller) {
        Some(rights) => requester.with_documents(&rights),
        None => requester,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use access::{ProviderClaims, Revocable, Session};
    use state_machine::Command as _;
    use state_machine::feature_level::RaiseFeatureLevel;
    use std::sync::Arc;

    #[test]
    fn revocations_and_claims_are_stored_from_their_feature_levels_on() {
        let mut call = testkit::call_of(testkit::ACCOUNT);
        let revocable = Some(Revocable { seen: 1, ..Revocable::default() });
        let claims = Some(ProviderClaims::default());
        Arc::make_mut(&mut call.caller).session = Some(Session { revocable, claims, ..Session::default() });

        let authority = testkit::TestCluster::new(&[]).host().authority;
        let mut tables = crate::tests::TestSecrets::new().tables();
        for (level, expected) in [(2, (false, false)), (3, (true, false)), (4, (true, true))] {
            let raised = RaiseFeatureLevel { level }.apply(call.received_at, &tables).expect("the next level");
            tables.commit(&raised.writes);
            let session = of(&tables, &authority, &call).session.expect("a session");
            assert_eq!((session.revocable.is_some(), session.claims.is_some()), expected, "level {level}");
        }
    }
}
