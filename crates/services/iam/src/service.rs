//! The service and its dependencies.

use crate::error::IamError;
use crate::limits::PROVIDER_CALLS_MAX;
use crate::{Identities, IdentityProviders};
use access::credential_stands;
use fair_share::{Place, Pool};
use operation::{Call, Conditions, Host, Permit, Regions, Resource, ResourceArn};
use state_machine::{AccountId, Command, Region, View};
use std::sync::{Arc, OnceLock};

/// Accounts, identities and their policies, and temporary credentials.
pub struct Iam {
    pub(crate) host: Host,
    /// The directory that `host` uses for authorization.
    pub(crate) identities: Arc<Identities>,
    pub(crate) identity_providers: Arc<dyn IdentityProviders>,
    /// The calls that may wait for an identity provider, by the provider's account.
    provider_calls: Pool<AccountId>,
    /// The Region of the home cluster, if this cluster has a copy of its identities.
    pub(crate) home: Option<Region>,
    /// Empty until the node's services run.
    pub(crate) regions: OnceLock<Arc<dyn Regions>>,
}

impl Iam {
    /// The service on `host`, with the callers in `identities`.
    pub fn new(host: Host, identities: Arc<Identities>, identity_providers: Arc<dyn IdentityProviders>) -> Self {
        let provider_calls = Pool::elastic(PROVIDER_CALLS_MAX);
        Self { host, identities, identity_providers, provider_calls, home: None, regions: OnceLock::new() }
    }

    /// A place for a call to an identity provider of this account. It does not wait: unsigned calls of all accounts share their slots
    /// in the gateway, which the callers of one provider that hangs must not fill.
    pub(crate) fn provider_call(&self, account: &AccountId) -> Result<Place<AccountId>, IamError> {
        self.provider_calls.try_acquire(account.clone()).ok_or(IamError::ProviderUnreachable)
    }

    /// The same service in a cluster that copies its identities from the Region `home`, if given. It rejects changes to them,
    /// except for revocations that the home cannot take.
    #[must_use]
    pub fn copied_from(self, home: Option<Region>) -> Self {
        Self { home, ..self }
    }

    /// Lets the service reach its home, or its copies.
    pub fn connect(&self, regions: Arc<dyn Regions>) {
        self.regions.get_or_init(|| regions);
    }

    /// The host of the service.
    pub fn host(&self) -> &Host {
        &self.host
    }

    /// The identities and their permissions.
    pub fn identities(&self) -> &Arc<Identities> {
        &self.identities
    }

    /// Decides on a command and proposes it; see [`Host::change_reauthorized`]. Most changes raise the account's access
    /// version. Of several such concurrent changes only one succeeds, and the others are decided again.
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), IamError>,
    ) -> Result<C::Reply, IamError> {
        let account = &call.caller.account;
        self.check_home_or_cut_off(account).await?;
        let decide = move |view: &dyn View| -> Result<(Permit, C), IamError> {
            let (permit, command) = decide(view)?;
            self.check_home_or_revocation(view, account, &command)?;
            Ok((permit, command))
        };

        let first = self.host.decide(&decide).await?;
        self.host.change_reauthorized(call, first, decide).await
    }

    /// Authorizes a read of the whole account, such as `iam:GetAccountSummary`. AWS allows such actions only on `*`.
    ///
    /// # Errors
    /// [`IamError::Denied`]
    pub(crate) fn check_account(&self, view: &dyn View, call: &Call, action: &'static str) -> Result<(), IamError> {
        let arn = self.wildcard_arn(&call.caller.account, "*");
        Ok(self.host.check(view, call, action, Resource::untagged(&arn), Conditions::NONE)?)
    }

    /// Like [`Self::check_account`], for a change.
    ///
    /// # Errors
    /// [`IamError::Denied`]
    pub(crate) fn permit_account(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
    ) -> Result<Permit, IamError> {
        let arn = self.wildcard_arn(&call.caller.account, "*");
        Ok(self.host.permit(view, call, action, Resource::untagged(&arn), Conditions::NONE)?)
    }

    /// Rejects a caller whose credential has ended, for a call that needs no permission.
    ///
    /// # Errors
    /// [`IamError::CredentialGone`], [`IamError::Propose`]
    pub async fn check_credential(&self, call: &Call) -> Result<(), IamError> {
        let view = self.host.read().await?;
        credential_stands(&*self.identities, &*view, &call.caller).map_err(IamError::of_credential)?;
        Ok(())
    }

    /// Stands in for the resource of an action that has none: `*`, or the path of a listing.
    pub(crate) fn wildcard_arn(&self, account: &state_machine::AccountId, pattern: &str) -> ResourceArn {
        ResourceArn::all_global("iam", &self.identities.partition, account, pattern)
    }

    /// Rejects changes of identities in a cluster that has only a copy.
    ///
    /// # Errors
    /// [`IamError::ManagedElsewhere`]
    pub(crate) fn check_home(&self) -> Result<(), IamError> {
        match &self.home {
            Some(home) => Err(IamError::ManagedElsewhere { region: home.to_string() }),
            None => Ok(()),
        }
    }

    /// Proposes a command that no policy authorizes, such as that of an operator or of a background job.
    pub(crate) async fn propose<C: Command>(&self, command: C) -> Result<C::Reply, IamError> {
        self.host.propose_without_call(command).await
    }
}
