//! GetOwnAccess: the caller's own grants, and the actions that the caller can never call.
//!
//! It needs no permission, because a caller could find out the same by trying. A resource's policy and tags count only if the
//! caller may describe the resource.

use crate::access_review::{Reviewed, in_turn};
use access::review::{Check, Identity, Impossible};
use access::{ResourceArn, ResourceType};
use access_grants::{AttachedGrant, Policy};
use fair_share::Pool;
use iam::Iam;
use operation::{Call, Details, Fault, Handlers, Operations as _};
use proto::access_review::v1::{AccessGrant, DeniedAction, GetOwnAccessRequest, GetOwnAccessResponse};
use state_machine::{AccountId, View, feature_level};
use std::sync::Arc;

struct OwnAccess {
    services: Reviewed,
    iam: Arc<Iam>,
    /// It has a queue of its own, because it needs no permission.
    turn: Pool<AccountId>,
}

/// The operation for the gateway.
pub(crate) fn handlers(services: Reviewed, iam: Arc<Iam>) -> Handlers {
    operation::handlers(Arc::new(OwnAccess { services, iam, turn: Pool::new(1) }), |list| {
        list.add::<GetOwnAccessRequest, _, _, _>(get_own_access);
    })
}

async fn get_own_access(
    own: Arc<OwnAccess>,
    call: Call,
    request: GetOwnAccessRequest,
) -> Result<GetOwnAccessResponse, Fault> {
    let known = |name: &String| {
        access::known_action(name).ok_or_else(|| Fault::validation(format!("{name:?} is not an action of Lockstep.")))
    };
    let actions = request.actions.iter().map(known).collect::<Result<Vec<&'static str>, Fault>>()?;

    let runtime = own.services.runtime.clone();
    let queue = own.turn.clone();
    let account = call.caller.account.clone();
    let work = async move || -> Result<GetOwnAccessResponse, Fault> {
        let home = own.iam.host().read().await?;
        let region = own.services.host.read().await?;

        // No authorization runs here, so check separately that the credential is still valid.
        access::credential_stands(&**own.iam.identities(), &*home, &call.caller)?;
        let binds_denies = feature_level::of(&*region) >= feature_level::BINDING_GRANTS;
        let response = GetOwnAccessResponse::default().with_grants_bind_denies(binds_denies);
        let Some(identity) = own.iam.own_identity(&*home, &call) else { return Ok(response) };

        let denied = own.denied(&*region, &call, &identity, &actions, request.resource.as_deref().unwrap_or("*"));
        let grants = if request.list_grants() { grants_of(&identity) } else { Vec::new() };
        Ok(response.with_denied(denied).with_grants(grants))
    };
    in_turn(&*runtime, &queue, account, work).await
}

impl OwnAccess {
    fn denied(
        &self,
        view: &dyn View,
        call: &Call,
        identity: &Identity,
        actions: &[&'static str],
        resource: &str,
    ) -> Vec<DeniedAction> {
        let mut denied = Vec::new();
        if let Some(prefix) = resource.strip_suffix('*') {
            for &action in actions {
                let service = action.split(':').next().unwrap_or_default();
                let reason = identity.impossible_below(action, prefix, &call.all_resources(service, "*"));
                denied.extend(reason.map(|reason| public_denial(action, reason)));
            }
        } else if let Some(mut check) = self.check_of(view, call, actions, resource) {
            for &action in actions {
                let reason = identity.impossible_on(action, &mut check);
                denied.extend(reason.map(|reason| public_denial(action, reason)));
            }
        }
        denied
    }

    /// What policies see of a resource. `None` for a key that the caller may not describe, because its policy decides.
    fn check_of(&self, view: &dyn View, call: &Call, actions: &[&'static str], resource: &str) -> Option<Check> {
        let kinds = actions.iter().flat_map(|action| access::resource_types(action)).copied();
        let arn = kinds
            .filter(|kind| *kind != ResourceType::All)
            .find_map(|kind| ResourceArn::parse(kind, &call.region, resource))
            .filter(|arn| arn.account() == call.caller.account.as_str())?;

        // The call is no event in the history of the resource.
        let call = Call { details: Details::default(), ..call.clone() };
        let Reviewed { kms, secrets, ssm, .. } = &self.services;
        let stored = match arn.kind() {
            ResourceType::Key => Some(kms.review(view, &call, resource).ok()?),
            ResourceType::Secret => secrets.review(view, &call, resource).ok(),
            ResourceType::Parameter => ssm.review(view, &call, resource).ok(),
            _ => None,
        };
        if let Some(target) = stored {
            return target.calls.into_iter().next();
        }

        let mut check = Check::new(actions.first().copied()?, &arn, &[]);
        check.has_any_tags = true;
        Some(check)
    }
}

/// The unedited policies of grants that the identity or its groups have.
fn grants_of(identity: &Identity) -> Vec<AccessGrant> {
    let rights = &identity.rights;
    let grants = rights.policy_names.iter().zip(&rights.policies).filter_map(|(arn, policy)| {
        let recognized = Policy::recognize_text(arn, policy.text())?;
        Some(AttachedGrant { principal: identity.arn.to_string(), policy: arn.clone(), recognized: Some(recognized) })
    });
    grants.map(crate::access_grants::public_grant).collect()
}

fn public_denial(action: &str, reason: Impossible) -> DeniedAction {
    DeniedAction::default().with_action(action).with_explicit(reason == Impossible::Denied)
}
