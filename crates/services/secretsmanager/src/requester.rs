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
    let mut requester = with_storable_origin(view, call);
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

/// As [`of`], with only the fields that an audit record needs.
pub(crate) fn for_record(view: &dyn View, call: &Call) -> Requester {
    with_storable_origin(view, call).for_record()
}

fn with_storable_origin(view: &dyn View, call: &Call) -> Requester {
    let mut requester = Requester::of(call);
    if feature_level::of(view) < feature_level::SESSION_ORIGINS {
        requester.origin = None;
    }
    requester
}

#[cfg(test)]
mod tests {
    use super::*;
    use access::{ProviderClaims, Revocable, Session};
    use state_machine::Command as _;
    use state_machine::feature_level::RaiseFeatureLevel;
    use std::sync::Arc;

    #[test]
    fn revocations_claims_and_origins_are_stored_from_their_feature_levels_on() {
        let mut call = testkit::call_of(testkit::ACCOUNT);
        let revocable = Some(Revocable { seen: 1, ..Revocable::default() });
        let claims = Some(ProviderClaims::default());
        Arc::make_mut(&mut call.caller).session = Some(Session { revocable, claims, ..Session::default() });
        Arc::make_mut(&mut call.caller).inherited_origin = Some(access::Origin::person("ann"));

        let authority = testkit::TestCluster::new(&[]).host().authority;
        let test = crate::tests::TestSecrets::new();
        test.set_feature_level(feature_level::FIRST);
        let mut tables = test.tables();
        for (level, expected) in [(2, (false, false)), (3, (true, false)), (4, (true, true))] {
            let raised = RaiseFeatureLevel { level }.apply(call.received_at, &tables).expect("the next level");
            tables.commit(&raised.writes);
            let session = of(&tables, &authority, &call).session.expect("a session");
            assert_eq!((session.revocable.is_some(), session.claims.is_some()), expected, "level {level}");
            for requester in [of(&tables, &authority, &call), for_record(&tables, &call)] {
                assert_eq!(requester.origin.is_some(), level == 4, "level {level}");
            }
        }
    }
}
