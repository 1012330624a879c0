//! The state that all operations of Parameter Store share, and how they find and authorize a parameter.

use crate::catalogue::{Catalogue, NoCatalogue};
use crate::parameter_name::{ParameterName, arn_of};
use crate::path::ParameterPath;
use crate::public_parameter::WithPublic;
use crate::tables::{self, ParameterRecord};
use crate::{SsmError, bypass, sharing};
use access::policy::{PolicyKind, reads_parameters};
use access::{Denied, ResourcePolicy};
use kms::Kms;
use operation::{Call, Conditions, Host, Permit, Resource, ResourceArn, one, tag};
use secretsmanager::SecretsManager;
use state_machine::{AccountId, Command, View};
use std::sync::Arc;

/// The Parameter Store of one cluster.
pub struct Ssm {
    pub(crate) host: Host,
    pub(crate) kms: Arc<Kms>,
    pub(crate) secrets: Arc<SecretsManager>,
    pub(crate) catalogue: Arc<dyn Catalogue>,
}

impl Ssm {
    /// The service on `host`. `kms` encrypts values, or the vault does with data keys from `kms`. Secrets that are read
    /// as parameters come from `secrets`.
    pub fn new(host: Host, kms: Arc<Kms>, secrets: Arc<SecretsManager>) -> Self {
        Self { host, kms, secrets, catalogue: Arc::new(NoCatalogue::default()) }
    }

    /// The same service with public parameters and a list of machine images.
    #[must_use]
    pub fn with_catalogue(self, catalogue: Arc<dyn Catalogue>) -> Self {
        Self { catalogue, ..self }
    }

    /// The tables behind a read barrier, plus the public parameters.
    pub(crate) async fn read(&self, call: &Call) -> Result<WithPublic<'_>, SsmError> {
        let tables = self.host.read().await?;
        Ok(WithPublic::new(tables, self.catalogue.public_parameters(), &call.caller.account))
    }

    /// Rejects a caller who may not do `action`, if it concerns no parameter or several.
    pub(crate) fn check(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &ResourceArn,
        conditions: Conditions<'_>,
    ) -> Result<(), SsmError> {
        Ok(self.host.check(view, call, action, Resource::untagged(arn), conditions)?)
    }

    /// Rejects a caller who may not list the parameters below a path. Like AWS, it asks for the path as it was given:
    /// `parameter/app/*` in a policy covers `/app/`, but not `/app`. A Deny of `parameter/app` holds for both.
    ///
    /// `returned` are the parameters whose values the call returns.
    pub(crate) fn check_path(
        &self,
        view: &dyn View,
        call: &Call,
        path: &ParameterPath,
        recursive: bool,
        returned: &[ParameterRecord],
    ) -> Result<(), SsmError> {
        let action = "ssm:GetParametersByPath";
        let conditions = |key: &str| if key == "ssm:Recursive" { one(recursive) } else { None };
        let [given, bare] = path.arns(&call.region, &call.caller.account);
        let denied_read = |resource: Resource<'_>| self.denied_read(view, call, resource, Conditions::of(&conditions));
        let find = || returned.iter().find_map(|parameter| with_resource(call, parameter, denied_read));

        let check = |conditions: Conditions<'_>| {
            self.host.check(view, call, action, Resource::untagged(&given), conditions)?;

            // The path without its slash needs no Allow. If it is explicitly denied, the second check produces the error.
            let has_trailing_slash = given.as_str() != bare.as_str();
            if has_trailing_slash && self.host.denies(view, call, action, Resource::untagged(&bare), conditions) {
                self.host.check(view, call, action, Resource::untagged(&bare), conditions)?;
            }
            Ok(())
        };
        Ok(bypass::authorize(Conditions::of(&conditions), find, check)?)
    }

    /// Rejects a caller who may not do `action` to a parameter or to the reference of a secret, which changes nothing.
    pub(crate) fn check_named(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        resource: Resource<'_>,
    ) -> Result<(), Denied> {
        let find = || reads_parameters(action).then(|| self.denied_read(view, call, resource, Conditions::NONE))?;
        bypass::authorize(Conditions::NONE, find, |conditions| {
            self.host.check(view, call, action, resource, conditions)
        })
    }

    /// The parameter, if it exists and the caller may read it by `action`.
    pub(crate) fn readable_parameter(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        account: &AccountId,
        name: &ParameterName,
    ) -> Result<Option<ParameterRecord>, SsmError> {
        let check = |resource: Resource<'_>| self.check_named(view, call, action, resource);
        let (parameter, ()) = resolve(view, call, action, account, name, check)?;
        Ok(parameter)
    }

    /// The permission to change a parameter of the caller's account by `action`.
    pub(crate) fn permit_parameter(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &ParameterName,
        conditions: Conditions<'_>,
    ) -> Result<Permit, SsmError> {
        let own = &call.caller.account;
        self.permitted_parameter(view, call, action, own, name, conditions).map(|(_, permit)| permit)
    }

    /// A parameter of any account, if it exists, and the permission to change it by `action`.
    pub(crate) fn permitted_parameter(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        account: &AccountId,
        name: &ParameterName,
        conditions: Conditions<'_>,
    ) -> Result<(Option<ParameterRecord>, Permit), SsmError> {
        let permit = |resource: Resource<'_>| self.host.permit(view, call, action, resource, conditions);
        resolve(view, call, action, account, name, permit)
    }

    /// As [`Self::permitted_parameter`], for a write that can remove a guard from a parameter of the caller's account. `find` names a
    /// guard that stops the caller, and that the write would remove.
    pub(crate) fn permitted_write(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &ParameterName,
        conditions: Conditions<'_>,
        find: impl Fn(&ParameterRecord) -> Option<String> + Send + Sync,
    ) -> Result<(Option<ParameterRecord>, Permit), SsmError> {
        let account = &call.caller.account;
        let find = || find(&tables::parameter(view, account, name.as_str())?);
        resolve(view, call, action, account, name, |resource| {
            bypass::authorize(conditions, find, |conditions| self.host.permit(view, call, action, resource, conditions))
        })
    }

    /// Decides on a command and proposes it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), SsmError>,
    ) -> Result<C::Reply, SsmError> {
        self.host.change(call, decide).await
    }
}

/// Actions that a parameter's policy can allow to other accounts.
///
/// <https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-shared-parameters.html#sharing-permissions>
const ACTIONS_ACROSS_ACCOUNTS: [&str; 3] = ["ssm:GetParameter", "ssm:GetParameterHistory", "ssm:GetParameters"];

/// Calls `ask` with what policies see of a stored parameter of the caller's account.
pub(crate) fn with_resource<T>(call: &Call, parameter: &ParameterRecord, ask: impl FnOnce(Resource<'_>) -> T) -> T {
    let arn = arn_of(&call.region, &call.caller.account, &parameter.name);
    let tag = |key: &str| tag::values(&parameter.tags, key);
    ask(Resource { policy: policy_of(parameter), tag: &tag, ..Resource::untagged(&arn) })
}

fn policy_of(parameter: &ParameterRecord) -> Option<ResourcePolicy<'_>> {
    parameter.policy.as_ref().map(|policy| ResourcePolicy { kind: PolicyKind::Resource, text: &policy.text })
}

/// Finds a parameter, and checks whether the caller may do `action`. A rejection does not reveal whether another account
/// has the parameter.
fn resolve<T>(
    view: &dyn View,
    call: &Call,
    action: &'static str,
    account: &AccountId,
    name: &ParameterName,
    authorize: impl FnOnce(Resource<'_>) -> Result<T, Denied>,
) -> Result<(Option<ParameterRecord>, T), SsmError> {
    let is_own_account = account == &call.caller.account;
    let visible = is_own_account || ACTIONS_ACROSS_ACCOUNTS.contains(&action);
    let parameter = if visible { tables::parameter(view, account, name.as_str()) } else { None };

    let arn = name.arn(&call.region, account);
    let tag = |key: &str| tag::values(&parameter.as_ref()?.tags, key);
    let policy = parameter.as_ref().and_then(policy_of);

    // Shares apply to other accounts only.
    let shared = if parameter.is_some() && !is_own_account {
        sharing::resource(account, name.as_str()).policy(view, |principal| principal.id.clone())
    } else {
        None
    };
    let shared = shared.as_deref().map(|text| ResourcePolicy { kind: PolicyKind::Resource, text });

    let response = authorize(Resource { policy, shared, tag: &tag, ..Resource::untagged(&arn) });
    let response = response.map_err(|denied| if is_own_account { denied } else { denied.across_accounts(&arn) })?;
    Ok((parameter, response))
}
