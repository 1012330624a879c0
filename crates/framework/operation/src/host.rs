//! The shared dependencies of all services.

use crate::{Call, tag};
use access::{Authority, Conditions, Denied, Permit, Question, Resource, ResourceArn, Tag};
use crypto::Vault;
use state_machine::{Arn, Replica, Unavailable, View, cluster};
use std::sync::Arc;

/// Replicated state, authorization and keys.
#[derive(Clone)]
pub struct Host {
    /// The state of the cluster.
    pub replica: Arc<dyn Replica>,
    /// Authorizes calls.
    pub authority: Authority,
    /// Encrypts and decrypts data with the keyring.
    pub vault: Arc<Vault>,
}

impl Host {
    /// The state behind a read barrier. It includes all changes acknowledged before this call.
    ///
    /// # Errors
    /// [`Unavailable`]
    pub async fn read(&self) -> Result<Box<dyn View + '_>, Unavailable> {
        self.replica.read().await
    }

    /// Lets key material that this call has stored reach the standby site before the caller learns of it.
    pub async fn wait_for_standby(&self) {
        // A follower learns the outcome of its proposal before it applies it. Without a leader, nobody can wait for the standby.
        let Ok(applied_at) = self.read().await.map(|view| view.applied_at()) else { return };
        self.replica.wait_for_standby(applied_at).await;
    }

    /// True in a development cluster. It also accepts receivers and settings that only AWS supports, so that templates for AWS can be
    /// applied. They have no effect.
    pub fn is_dev(&self) -> bool {
        cluster::is_dev(&*self.replica.local())
    }

    /// Rejects a read that the caller may not do. `conditions` are the condition keys of the operation. Those of the
    /// call are added.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn check(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        resource: Resource<'_>,
        conditions: Conditions<'_>,
    ) -> Result<(), Denied> {
        let _span = telemetry::within(|| telemetry::span!("authorize", action)).entered();
        let lookup = |key: &str| call.condition_with(view, resource.arn, conditions, key);
        let checked = self.authority.check(view, &question(call, action, resource, Conditions::of(&lookup)));
        audit(call, resource.arn, checked.is_ok());
        checked
    }

    /// True if a policy explicitly denies the call.
    pub fn denies(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        resource: Resource<'_>,
        conditions: Conditions<'_>,
    ) -> bool {
        let lookup = |key: &str| call.condition_with(view, resource.arn, conditions, key);
        self.authority.denies(view, &question(call, action, resource, Conditions::of(&lookup)))
    }

    /// Like [`Self::check`], for a change. The command is proposed with the returned permission.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn permit(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        resource: Resource<'_>,
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        let _span = telemetry::within(|| telemetry::span!("authorize", action)).entered();
        let lookup = |key: &str| call.condition_with(view, resource.arn, conditions, key);
        let permit = self.authority.permit(view, &question(call, action, resource, Conditions::of(&lookup)));
        audit(call, resource.arn, permit.is_ok());
        permit
    }

    /// The permission to have a function invoked. A Deny on the function in this Region holds whichever Region the ARN names.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn permit_function(&self, view: &dyn View, call: &Call, function: &Arn) -> Result<Permit, Denied> {
        const ACTION: &str = "lambda:InvokeFunction";
        let [given, local] = call.function_arns(function);
        let is_denied = given != local && self.denies(view, call, ACTION, Resource::untagged(&local), Conditions::NONE);
        // If the local ARN is denied, authorize that one, so that the caller gets its error.
        self.permit(view, call, ACTION, Resource::untagged(if is_denied { &local } else { &given }), Conditions::NONE)
    }

    /// The permission to create a resource with these tags. The first action creates it. Tags need the second action, too.
    /// The condition keys of the tags are added.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn permit_new(
        &self,
        view: &dyn View,
        call: &Call,
        [create, add_tags]: [&'static str; 2],
        resource: Resource<'_>,
        tags: &[Tag],
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        let conditions = |key: &str| conditions.get(key).or_else(|| tag::condition(tags, key));
        let permit = |action| self.permit(view, call, action, resource, Conditions::of(&conditions));
        let create_permit = permit(create)?;
        if tags.is_empty() { Ok(create_permit) } else { Ok(create_permit.and(permit(add_tags)?)) }
    }

    /// Like [`Self::check`], for an action without a resource, such as `cloudwatch:ListMetrics`.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn check_any(&self, view: &dyn View, call: &Call, action: &'static str) -> Result<(), Denied> {
        self.check(view, call, action, Resource::untagged(&any(call, action)), Conditions::NONE)
    }

    /// Like [`Self::permit`], for an action without a resource.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn permit_any(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        self.permit(view, call, action, Resource::untagged(&any(call, action)), conditions)
    }
}

/// The endpoint's policy applies to the client's own request, not to calls that a service makes on its behalf.
fn question<'a>(
    call: &'a Call,
    action: &'static str,
    resource: Resource<'a>,
    conditions: Conditions<'a>,
) -> Question<'a> {
    let endpoint = call.endpoint.as_deref().filter(|_| call.via.is_none());
    let endpoint_policy = endpoint.and_then(|endpoint| endpoint.policy.as_ref());
    Question { caller: &call.caller, action, resource, conditions, endpoint_policy }
}

/// Adds an authorized resource to the call's audit record. Another account's resource is left out if it was denied, because its ARN
/// would show that it exists: the key of an alias, or the suffix of a secret.
fn audit(call: &Call, arn: &ResourceArn, is_permitted: bool) {
    if is_permitted || arn.owner().is_none_or(|owner| owner == call.caller.account) {
        call.details.add(arn, is_permitted);
    }
}

/// The ARN that stands for all resources of the action's service.
fn any(call: &Call, action: &str) -> ResourceArn {
    let (service, _) = action.split_once(':').expect("an action begins with its service");
    call.all_resources(service, "*")
}
